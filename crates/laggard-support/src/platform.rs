//! The few calls about files and processes that differ between Unix, Windows and the web page.

use std::{fs::File, io, path::Path, process};

pub(crate) const IS_WEB_PAGE: bool = cfg!(target_family = "wasm");

/// Returns the id of this process. It is 1 in the web page, where [`process::id`] would panic.
pub fn process_id() -> u32 {
    if IS_WEB_PAGE { 1 } else { process::id() }
}

/// Makes a write beyond the file size limit fail with an error, as it does on other systems. By
/// default, Unix ends the program with SIGXFSZ.
pub fn survive_file_size_limit() {
    #[cfg(unix)]
    {
        use std::sync::{Arc, Once};

        use signal_hook::{consts::SIGXFSZ, flag};

        static HANDLER: Once = Once::new();
        HANDLER.call_once(|| drop(flag::register(SIGXFSZ, Arc::default())));
    }
}

/// Waits until the file is on the disk. The files of the web page are only in memory.
pub(crate) fn sync_file(file: &File) -> io::Result<()> {
    if IS_WEB_PAGE { Ok(()) } else { file.sync_all() }
}

/// Renames a file in one step that fails if `to` exists. Some file systems cannot do that.
pub(crate) fn rename_exclusively(from: &Path, to: &Path) -> io::Result<()> {
    #[cfg(not(target_family = "wasm"))]
    {
        let mut from = tempfile::TempPath::try_from_path(from)?;
        from.disable_cleanup(true);
        Ok(from.persist_noclobber(to)?)
    }
    #[cfg(target_family = "wasm")]
    {
        std::fs::hard_link(from, to).and_then(|()| std::fs::remove_file(from))
    }
}
