//! The platform as a value, so that a decision that depends on it can be tested on any platform.

/// The conventions that the user's terminal and shell follow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Platform {
    /// Linux, macOS and the web page, where the environment describes the terminal.
    Unix,
    /// Windows 10 or later, where every console has Unicode and true colour.
    Windows,
}

impl Platform {
    /// The platform for which the program was built.
    pub const CURRENT: Self = if cfg!(windows) {
        Self::Windows
    } else {
        Self::Unix
    };
}
