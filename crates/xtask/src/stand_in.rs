//! Lets xtask stand in for `laggard`, whose library it contains. That saves a second build of the
//! program, and it works when the program is built for another system.

use std::{env, ffi::OsStr, fs, path::PathBuf};

use anyhow::{Context as _, Result};
use tempfile::TempDir;

const NAME: &str = "laggard";

/// Returns whether this executable was started under the program's name.
pub(crate) fn is_running() -> Result<bool> {
    Ok(env::current_exe()?.file_stem() == Some(OsStr::new(NAME)))
}

/// Creates a temporary folder with a link to this executable under the program's name. Returns the
/// folder and the link.
pub(crate) fn link() -> Result<(TempDir, PathBuf)> {
    let executable = env::current_exe()?;
    // A hard link must be on the same file system as its target.
    let build_folder = executable.parent().context("xtask is in no folder")?;
    let folder = tempfile::tempdir_in(build_folder)?;

    let link = folder
        .path()
        .join(NAME)
        .with_extension(env::consts::EXE_EXTENSION);
    fs::hard_link(&executable, &link)?;
    Ok((folder, link))
}
