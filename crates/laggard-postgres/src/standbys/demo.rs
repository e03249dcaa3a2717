//! The table that the screen writes and reads.

pub(crate) const DEMO_SETUP: &str = "create table demo (name text primary key, color text); \
    insert into demo values ('ann', 'blue')";
pub(crate) const DEMO_READ: &str = "select color from demo where name = 'ann'";
/// A statement or a value for the screen is cut after this many characters.
pub(super) const MAX_EXCERPT_LENGTH: usize = 500;

/// The content of the demo table.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DemoState {
    /// The value, or `None` if the table has none or cannot be read.
    pub value: Option<String>,
    /// The first value is version 1, and each commit that changes the value adds 1.
    pub version: u64,
}

impl DemoState {
    /// Returns the state with which the servers start.
    pub fn initial() -> Self {
        Self {
            value: Some("blue".to_owned()),
            version: 1,
        }
    }

    pub(crate) fn followed_by(&self, value: Option<String>) -> Self {
        let mut version = self.version;
        if value != self.value {
            version += 1;
        }
        Self { value, version }
    }
}

pub(crate) fn excerpt(text: &str) -> String {
    text.chars().take(MAX_EXCERPT_LENGTH).collect()
}
