//! Starts servers so that none of them outlives this program, however the program ends.
//!
//! To start a server, the program runs itself with a special first argument. That child gives up
//! root's rights, asks Linux for a signal on its parent's death, and replaces itself with the
//! server. Another child waits for the program's end and then removes the servers' folder. A
//! program must therefore call [`run_child_role`] before it does anything else.
//!
//! ```
//! laggard_process::run_child_role();
//!
//! let folder = laggard_process::find_programs(&["sh"], ["/bin".into()]);
//! assert!(folder.is_some());
//! ```
//!
//! The crate is empty on systems other than Unix.

#![cfg(unix)]
#![warn(missing_docs)]

pub mod postgres_remains;
mod process;

use std::{env, path::PathBuf};

pub use process::{
    CleanupProcess, Process, give_to_unprivileged_user, remove_folder, run_child_role,
    run_unprivileged, set_helper_program,
};

/// Returns the first folder that has all of these programs. The folders of `PATH` are searched
/// before the `fallbacks`.
pub fn find_programs(
    names: &[&str],
    fallbacks: impl IntoIterator<Item = PathBuf>,
) -> Option<PathBuf> {
    let path = env::var_os("PATH").unwrap_or_default();
    env::split_paths(&path)
        .chain(fallbacks)
        .find(|folder| names.iter().all(|name| folder.join(name).is_file()))
}
