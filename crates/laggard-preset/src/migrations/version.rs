//! The version of laggard that a stored file names.

use std::fmt;

use laggard_support::text::is_unsafe_to_show;
use thiserror::Error;

/// The version of this program, which all crates of the workspace share.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");

/// The version that wrote a file, which is this one or an earlier one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct StoredVersion([u64; 3]);

/// A file was written by a later version, whose format this one cannot know.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
#[error("laggard {0} wrote it, which is newer than this program ({VERSION})")]
pub struct NewerVersion(String);

impl StoredVersion {
    /// The first version. Its saved runs and journals have no result.
    pub const V0_1: Self = Self([0, 1, 0]);

    /// Reads a version such as `0.1.0`. A part that is not a number counts as 0, because only a
    /// newer version is a reason to refuse a file.
    ///
    /// # Errors
    ///
    /// Fails if the version is newer than this program.
    pub fn parse(text: &str) -> Result<Self, NewerVersion> {
        let version = Self::from_text(text);
        if version > Self::current() {
            return Err(NewerVersion(text.replace(is_unsafe_to_show, "")));
        }
        Ok(version)
    }

    /// Returns the version of this program.
    pub fn current() -> Self {
        Self::from_text(VERSION)
    }

    /// Returns the version with these three numbers.
    pub const fn new(major: u64, minor: u64, patch: u64) -> Self {
        Self([major, minor, patch])
    }

    fn from_text(text: &str) -> Self {
        let mut parts = text.trim().split(['.', '-', '+']);
        Self([(); 3].map(|()| parts.next().and_then(|part| part.parse().ok()).unwrap_or(0)))
    }
}

impl fmt::Display for StoredVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self([major, minor, patch]) = self;
        write!(f, "{major}.{minor}.{patch}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_newer_version_is_refused() {
        for earlier in [VERSION, "0.1.0", "0.1.10", "0.0.1", "0.1", "", "unknown"] {
            assert!(StoredVersion::parse(earlier).is_ok(), "{earlier}");
        }
        let StoredVersion([major, minor, patch]) = StoredVersion::current();
        for newer in [
            format!("{major}.{minor}.{}", patch + 1),
            format!("{major}.{}.0-rc.1", minor + 10),
            format!("{}.0", major + 1),
        ] {
            assert_eq!(StoredVersion::parse(&newer), Err(NewerVersion(newer)));
        }
    }
}
