//! The published examples that no preset retells. `laggard list` and the book both print them.

use laggard_preset::file::Citation;
use serde::Deserialize;

/// An example in a textbook or a paper that has no preset.
#[derive(Debug, Deserialize)]
pub struct OtherExample {
    /// Where the example is published.
    #[serde(flatten)]
    pub citation: Citation,
    /// The command that shows the example, or else the nearest one.
    pub command: String,
    /// Whether laggard can show the example.
    #[serde(flatten)]
    pub coverage: Coverage,
}

/// Whether laggard can show an example that has no preset.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Coverage {
    /// Another command shows it, which this page of the book describes.
    Page(String),
    /// It cannot be shown, and this sentence says what is missing.
    Missing(String),
}

/// Returns the examples in the order of the book.
///
/// # Panics
/// Panics if the built-in list is invalid.
pub fn other_examples() -> Vec<OtherExample> {
    serde_yaml::from_str(include_str!("other_examples.yaml")).expect("the built-in list is valid")
}
