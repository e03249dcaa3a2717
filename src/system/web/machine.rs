//! Processes, files and the clipboard in the web page, where this program is the only process.

use std::{fs::File, io};

/// The program that decides whether we may write to the clipboard.
pub(crate) const CLIPBOARD_OWNER: &str = "browser";

/// Does nothing, because the files of a page are in memory.
#[expect(clippy::unnecessary_wraps, reason = "it can fail on other systems")]
pub(crate) fn sync_file(_: &File) -> io::Result<()> {
    Ok(())
}

/// Returns a fixed id, because `std::process::id` panics under WASI.
pub(crate) fn process_id() -> u32 {
    1
}

pub(crate) fn has_exited(process: u32) -> bool {
    process != process_id()
}
