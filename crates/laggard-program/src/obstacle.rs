//! Recognises the errors that an [`Isolation`] may have caused. A program with such an error may
//! work on its author's machine, so the error must not cost a mark.

use crate::isolation::{Isolation, withheld_variables};

/// The words with which the C library, Python, Node.js and Java report an error, in lower case.
const DENIED: &[&str] = &[
    "permission denied",
    "operation not permitted",
    "accessdeniedexception",
    "eacces",
    "eperm",
    // The names of users and hosts are in files too.
    "getpwuid",
    "getpwnam",
    "getgrgid",
    "uv_os_get_passwd",
    "gaierror",
    "getaddrinfo",
    "unknownhostexception",
    // `getlogin` gives these errors once it cannot read the user's name.
    "inappropriate ioctl for device",
    "no such device or address",
];
const MISSING_MODULE: &[&str] = &[
    "modulenotfounderror",
    "cannot find module",
    "cannot find package",
    "classnotfoundexception",
    "error: package ",
    "unable to access jarfile",
];
const MISSING_FILE: &[&str] = &[
    "no such file or directory",
    "filenotfoundexception",
    "nosuchfileexception",
];

/// What a program lacks while it is graded. Its text gives the cause, and says what to do.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Obstacle {
    /// The kernel has denied it a file or the network.
    #[error(
        "Grading lets a program use only the files in its own folder, and no network. If you have read the program and trust it, grade it with --unconfined."
    )]
    Denied,
    /// It imports a module that it does not have.
    #[error(
        "Grading runs a program with only the files of its submission. Add that module to the submission or install it, and grade again. From Moodle, download the submissions in folders."
    )]
    Module,
    /// It opens a file that its folder does not have.
    #[error(
        "Grading runs a program in a new folder, which has only the files of its submission. Add that file to the submission, and grade again."
    )]
    File,
    /// It reads a variable that it has not inherited.
    #[error(
        "Grading gives a program only a few of your environment variables. Remove the use of that one, and grade again."
    )]
    Variable,
}

impl Isolation {
    /// Returns the obstacle that may have caused a failed call's `error`.
    pub fn obstacle(&self, error: &str) -> Option<Obstacle> {
        let text = error.to_lowercase();
        let has_any = |words: &[&str]| words.iter().any(|word| has_phrase(&text, word));
        if self.is_confined() && has_any(DENIED) {
            Some(Obstacle::Denied)
        } else if has_any(MISSING_MODULE) {
            Some(Obstacle::Module)
        } else if has_any(MISSING_FILE) {
            Some(Obstacle::File)
        } else if withheld_variables().any(|name| error.contains(&format!("KeyError: '{name}'"))) {
            Some(Obstacle::Variable)
        } else {
            None
        }
    }
}

/// Returns true if `phrase` begins a word of `text`, so that `eacces` is not found in `stateaccess`.
fn has_phrase(text: &str, phrase: &str) -> bool {
    text.match_indices(phrase)
        .any(|(start, _)| !text[..start].ends_with(char::is_alphanumeric))
}
