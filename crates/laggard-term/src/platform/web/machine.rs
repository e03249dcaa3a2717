//! Processes and the clipboard in the web page, where this program is the only process.

use laggard_support::process_id;

/// The program that decides whether we may write to the clipboard.
pub const CLIPBOARD_OWNER: &str = "browser";

/// Returns true for every process but this one, because a page runs only one.
pub fn has_exited(process: u32) -> bool {
    process != process_id()
}
