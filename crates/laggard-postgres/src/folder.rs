//! The temporary folder of one run.
//!
//! A run locks its folder. The kernel releases the lock when the run ends, however it ends, so any
//! folder without a lock is abandoned and the next run removes it.

use std::{
    env,
    fs::{self, DirBuilder, File},
    io,
    os::unix::fs::{DirBuilderExt as _, MetadataExt as _, PermissionsExt as _},
    path::{self, Path, PathBuf},
};

use laggard_process::{CleanupProcess, Process, give_to_unprivileged_user, remove_folder};
use rustix::process::geteuid;

use crate::secret::Secret;

const PREFIX: &str = "laggard-pg-";
/// The number of hexadecimal digits that follow [`PREFIX`].
const SUFFIX_LENGTH: usize = 8;
/// The path of a socket may have only 103 bytes on macOS, and we add 42 to the parent's path.
const MAX_PARENT_LENGTH: usize = 60;

/// A folder that is removed when this value is dropped or the program ends.
#[derive(Debug)]
pub(crate) struct RunFolder {
    path: PathBuf,
    // The cleanup is dropped first, so the lock lasts until the folder is gone.
    _cleanup: CleanupProcess,
    _lock: File,
}

impl RunFolder {
    /// Removes the folders of this user's earlier runs, and creates a new one.
    pub(crate) fn create() -> io::Result<Self> {
        let parent = parent_folder()?;
        remove_abandoned(&parent);
        loop {
            let suffix = Secret::new()?;
            let path = parent.join(format!("{PREFIX}{}", &suffix.as_str()[..SUFFIX_LENGTH]));
            DirBuilder::new()
                .mode(0o700)
                .create(&path)
                .map_err(|error| with_path(&error, &path))?;
            // Until it is locked, the folder looks abandoned to another run that is starting.
            let Some(lock) = try_lock(&path)? else {
                continue;
            };
            if geteuid().is_root() {
                // The servers run as `nobody`, who must get through to their private folders.
                fs::set_permissions(&path, fs::Permissions::from_mode(0o711))?;
            }
            return Ok(Self {
                _cleanup: Process::spawn_cleanup(&path)?,
                _lock: lock,
                path,
            });
        }
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    /// Creates a folder inside this one that only the servers' user can enter.
    pub(crate) fn create_private(&self, name: &str) -> io::Result<PathBuf> {
        let path = self.path.join(name);
        DirBuilder::new().mode(0o700).create(&path)?;
        give_to_unprivileged_user(&path)?;
        Ok(path)
    }
}

fn with_path(error: &io::Error, path: &Path) -> io::Error {
    io::Error::new(error.kind(), format!("{}: {error}", path.display()))
}

/// Returns the temporary folder, or `/tmp` if its path cannot stand in a socket's address or in
/// PostgreSQL's settings.
fn parent_folder() -> io::Result<PathBuf> {
    let folder = path::absolute(env::temp_dir())?;
    let bytes = folder.as_os_str().as_encoded_bytes();
    let is_plain = bytes
        .iter()
        .all(|byte| byte.is_ascii_alphanumeric() || b"/-_.+".contains(byte));
    if is_plain && bytes.len() <= MAX_PARENT_LENGTH {
        Ok(folder)
    } else {
        Ok("/tmp".into())
    }
}

/// Locks a folder. Returns `None` if another run has the lock or has removed the folder.
fn try_lock(folder: &Path) -> io::Result<Option<File>> {
    let file = match File::open(folder) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        result => result?,
    };
    match file.try_lock() {
        Ok(()) if folder.exists() => Ok(Some(file)),
        Ok(()) | Err(fs::TryLockError::WouldBlock) => Ok(None),
        Err(fs::TryLockError::Error(error)) => Err(with_path(&error, folder)),
    }
}

fn remove_abandoned(parent: &Path) {
    let Ok(entries) = fs::read_dir(parent) else {
        return;
    };
    for entry in entries.flatten() {
        // `metadata` does not follow links.
        let is_own = entry
            .metadata()
            .is_ok_and(|folder| folder.is_dir() && folder.uid() == geteuid().as_raw());
        if is_own
            && entry.file_name().to_str().is_some_and(is_run_name)
            && let Ok(Some(_lock)) = try_lock(&entry.path())
        {
            remove_folder(&entry.path());
        }
    }
}

fn is_run_name(name: &str) -> bool {
    name.strip_prefix(PREFIX).is_some_and(|suffix| {
        suffix.len() == SUFFIX_LENGTH && suffix.bytes().all(|digit| digit.is_ascii_hexdigit())
    })
}
