//! The program's folders for the user's own files.

use std::{env, ffi::OsString, path::PathBuf};

/// The folder for what the program remembers between its runs.
pub(crate) fn state_folder() -> Option<PathBuf> {
    user_folder(
        |name| env::var_os(name),
        ["XDG_STATE_HOME", ".local/state", "LOCALAPPDATA"],
    )
}

/// The folder for some kind of the user's own files. The three names are: the variable of the XDG Base
/// Directory Specification (which says to ignore relative paths), its default below the home folder, and the
/// variable on Windows.
pub(crate) fn user_folder(
    read: impl Fn(&str) -> Option<OsString>,
    [variable, below_home, on_windows]: [&str; 3],
) -> Option<PathBuf> {
    let absolute = |name: &str| {
        read(name)
            .map(PathBuf::from)
            .filter(|path| path.is_absolute())
    };
    let folder = absolute(variable).or_else(|| Some(absolute("HOME")?.join(below_home)));
    Some(folder.or_else(|| absolute(on_windows))?.join("laggard"))
}
