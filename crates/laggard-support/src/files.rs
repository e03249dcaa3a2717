//! The program's folders, the user's files and folders, files that only their owner may read, and
//! atomic writes.

mod inputs;
mod whole_file;

use std::{
    collections::BTreeMap,
    env,
    ffi::{OsStr, OsString},
    fs::{self, DirEntry, File},
    io,
    path::{Path, PathBuf},
};

pub use inputs::{check_output, is_same_file, open_input, protect_input};
pub use whole_file::{WriteMode, begin_new_file, write_whole_file};

use crate::encoding::decode;

/// The extensions of a YAML file.
pub const YAML_EXTENSIONS: &[&str] = &["yaml", "yml"];

/// Returns true if `path` has one of the `extensions`, in upper or lower case.
pub fn has_extension(path: impl AsRef<Path>, extensions: &[&str]) -> bool {
    let own = path.as_ref().extension().unwrap_or_default();
    extensions.iter().any(|one| own.eq_ignore_ascii_case(one))
}

/// Returns true if `path` has a wildcard that no shell has expanded. Shells on Windows never expand
/// them, and those on Unix leave a pattern that matches nothing.
pub fn is_pattern(path: &Path) -> bool {
    path.to_string_lossy().contains(['*', '?']) && path.symlink_metadata().is_err()
}

/// Returns true for the files and folders that Python, Windows and the archiver of macOS add.
pub fn is_left_by_tool(name: &OsStr) -> bool {
    const NAMES: [&str; 4] = ["__pycache__", "__MACOSX", "Thumbs.db", "desktop.ini"];
    NAMES.iter().any(|known| name.eq_ignore_ascii_case(known))
}

/// Returns true if a file with this name does not count as part of its folder.
pub fn is_hidden(name: &OsStr) -> bool {
    name.as_encoded_bytes().starts_with(b".") || is_left_by_tool(name)
}

/// Returns the entries of one of the user's folders that are not hidden, sorted by name.
///
/// # Errors
///
/// Fails if `folder` is not a folder or cannot be read.
pub fn list_folder(folder: &Path) -> io::Result<Vec<DirEntry>> {
    let mut by_name = BTreeMap::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        if !is_hidden(&entry.file_name()) {
            by_name.insert(entry.file_name(), entry);
        }
    }
    Ok(by_name.into_values().collect())
}

/// Reads a text file as [`decode`] does.
///
/// # Errors
///
/// Fails if the file cannot be read, or with [`io::ErrorKind::InvalidData`] if it is not UTF-8.
pub fn read_text(path: &Path) -> io::Result<String> {
    protect_input(path);
    decode(&fs::read(path)?)
        .map(String::from)
        .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
}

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
