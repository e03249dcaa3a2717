//! The program's folders, and files that only their owner may read.

use std::{
    env,
    ffi::OsString,
    fs::File,
    io,
    path::{Path, PathBuf},
};

/// The folder for what the program remembers between its runs.
pub fn state_folder() -> Option<PathBuf> {
    user_folder(
        |name| env::var_os(name),
        ["XDG_STATE_HOME", ".local/state", "LOCALAPPDATA"],
    )
}

/// The folder for some kind of the user's own files. The three names are: the variable of the XDG Base
/// Directory Specification (which says to ignore relative paths), its default below the home folder, and the
/// variable on Windows.
pub fn user_folder(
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

/// Creates a file that does not exist yet. On Unix only its owner may read it; Windows gives it the rights of its folder.
pub fn create_private(path: &Path) -> io::Result<File> {
    let mut options = File::options();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options.write(true).create_new(true).open(path)
}
