//! The program's folders, files that only their owner may read, and atomic writes.

mod whole_file;

use std::{
    env,
    ffi::OsString,
    fs::File,
    io,
    path::{Path, PathBuf},
};

pub use whole_file::{WriteMode, write_whole_file};

/// Returns the folder in which the program keeps state between runs, if the system has one.
pub fn state_folder() -> Option<PathBuf> {
    let location = FolderLocation {
        xdg_variable: "XDG_STATE_HOME",
        below_home: ".local/state",
        windows_variable: "LOCALAPPDATA",
    };
    user_folder(|name| env::var_os(name), location)
}

/// The places where one kind of the user's files may be kept, in order of preference.
#[derive(Debug, Clone, Copy)]
pub struct FolderLocation {
    /// The variable of the XDG Base Directory Specification, such as `XDG_STATE_HOME`.
    pub xdg_variable: &'static str,
    /// The default for that variable, relative to the home folder.
    pub below_home: &'static str,
    /// The variable that names the folder on Windows.
    pub windows_variable: &'static str,
}

/// Returns the program's folder at `location`. `read` looks up an environment variable.
///
/// Relative paths are ignored, as the XDG specification demands.
pub fn user_folder(
    read: impl Fn(&str) -> Option<OsString>,
    location: FolderLocation,
) -> Option<PathBuf> {
    let absolute = |name: &str| {
        read(name)
            .map(PathBuf::from)
            .filter(|path| path.is_absolute())
    };
    let base = if let Some(folder) = absolute(location.xdg_variable) {
        folder
    } else if let Some(home) = absolute("HOME") {
        home.join(location.below_home)
    } else {
        absolute(location.windows_variable)?
    };
    Some(base.join("laggard"))
}

/// Creates a file that does not exist yet. On Unix only its owner may read it, and on Windows it
/// inherits the permissions of its folder.
///
/// # Errors
///
/// Fails if the file already exists or cannot be created.
pub fn create_private(path: &Path) -> io::Result<File> {
    let mut options = File::options();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options.write(true).create_new(true).open(path)
}
