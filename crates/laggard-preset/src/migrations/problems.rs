//! The earlier files of the built-in problems, from which homework of earlier versions is made.

use std::collections::BTreeSet;

use super::StoredVersion;

/// A file of `presets/problems`, as it was before a change.
#[derive(Debug, Clone, Copy)]
pub struct EarlierProblems {
    /// The name by which a lesson refers to the file, such as `histories`.
    pub name: &'static str,
    /// The last version that asked these problems.
    pub until: StoredVersion,
    /// The text of the file. It is `[]` for a lesson that had no problems, or did not exist.
    pub text: &'static str,
}

/// The earlier files of all built-in problems, in any order.
#[derive(Debug, Clone, Copy)]
pub struct ProblemHistory(pub &'static [EarlierProblems]);

impl ProblemHistory {
    /// The files that earlier versions of laggard came with. Their texts belong in the folder
    /// `problems` beside this module, with names such as `histories-0.1.0.yaml`.
    pub const BUILT_IN: Self = Self(&[]);

    /// Returns the text that the file `name` had in `version`, or `None` if it has not changed since.
    pub fn text(self, name: &str, version: StoredVersion) -> Option<&'static str> {
        let files = self.0.iter().filter(|file| file.name == name);
        let later = files.filter(|file| version <= file.until);
        later.min_by_key(|file| file.until).map(|file| file.text)
    }

    /// Returns the versions after which a file has changed, the oldest first.
    pub fn last_versions(self) -> BTreeSet<StoredVersion> {
        self.0.iter().map(|file| file.until).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_version_gets_the_file_that_it_came_with() {
        const fn lag(until: StoredVersion, text: &'static str) -> EarlierProblems {
            let name = "lag";
            EarlierProblems { name, until, text }
        }
        const HISTORY: ProblemHistory = ProblemHistory(&[
            lag(StoredVersion::V0_1, "second"),
            lag(StoredVersion::new(0, 0, 5), "first"),
        ]);
        for (version, text) in [
            ("0.0.1", Some("first")),
            ("0.0.5", Some("first")),
            ("0.0.6", Some("second")),
            ("0.1.0", Some("second")),
            ("0.1.1", None),
        ] {
            let version = StoredVersion::parse(version).expect("not newer");
            assert_eq!(HISTORY.text("lag", version), text, "{version}");
            assert_eq!(HISTORY.text("quorum", version), None);
        }
    }
}
