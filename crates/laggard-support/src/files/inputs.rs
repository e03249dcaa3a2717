//! Remembers which files this process has read, so that no output replaces one of them.
//!
//! The list is global, because an input can name further inputs that the command never sees.

use std::{
    collections::BTreeSet,
    fs::{self, File, Metadata},
    io,
    path::{Path, PathBuf},
    sync::{Mutex, PoisonError},
};

/// Paths are kept rather than inodes, because a new file may get the inode of an input that was replaced.
static INPUTS: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

/// Opens a file for reading, and [protects](protect_input) it.
///
/// # Errors
///
/// Fails if the file cannot be opened.
pub fn open_input(path: &Path) -> io::Result<File> {
    protect_input(path);
    File::open(path)
}

/// Makes [`check_output`] refuse the file at `path`, under any of its names.
pub fn protect_input(path: &Path) {
    if FileId::of(path).is_some() {
        let mut inputs = INPUTS.lock().unwrap_or_else(PoisonError::into_inner);
        inputs.insert(path.to_owned());
    }
}

/// Checks that an output may be written to `path`. A command can call this before it begins long
/// work.
///
/// # Errors
///
/// Fails if `path` is a folder, lies in no folder, or is a file that this process has read.
pub fn check_output(path: &Path) -> io::Result<()> {
    if path.is_dir() {
        return Err(io::Error::other("it is a folder; name a file instead"));
    }
    if let Some(folder) = path.parent()
        && !folder.as_os_str().is_empty()
        && !folder.is_dir()
    {
        return Err(io::Error::other("its folder does not exist"));
    }
    let inputs = INPUTS.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(id) = FileId::of(path)
        && inputs
            .iter()
            .any(|input| FileId::of(input).as_ref() == Some(&id))
    {
        return Err(io::Error::other(
            "this command reads that file; choose another name for the output",
        ));
    }
    Ok(())
}

/// Returns true if both paths lead to the same regular file.
pub fn is_same_file(one: &Path, other: &Path) -> bool {
    FileId::of(one).is_some_and(|id| FileId::of(other) == Some(id))
}

/// What all names of a regular file have in common.
#[derive(PartialEq, Eq)]
struct FileId {
    #[cfg(unix)]
    device_and_inode: (u64, u64),
    /// Hard links have different paths. That is safe, because an output is renamed into place, so
    /// the other link keeps its contents.
    #[cfg(not(unix))]
    canonical_path: PathBuf,
}

impl FileId {
    #[cfg(unix)]
    fn of(path: &Path) -> Option<Self> {
        use std::os::unix::fs::MetadataExt as _;

        let file = fs::metadata(path).ok().filter(Metadata::is_file)?;
        let device_and_inode = (file.dev(), file.ino());
        Some(Self { device_and_inode })
    }

    #[cfg(not(unix))]
    fn of(path: &Path) -> Option<Self> {
        if cfg!(target_family = "wasm") {
            // The web page has only copies of the user's files.
            return None;
        }
        fs::metadata(path).ok().filter(Metadata::is_file)?;
        let canonical_path = fs::canonicalize(path).ok()?;
        Some(Self { canonical_path })
    }
}
