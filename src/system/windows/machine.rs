//! Other processes.

use std::process::Command;

/// True if no process has this number. The program `tasklist` knows; if it fails, the process counts as
/// running.
pub(crate) fn has_exited(process: u32) -> bool {
    let filter = format!("PID eq {process}");
    let output = Command::new("tasklist")
        .args(["/FI", &filter, "/FO", "CSV", "/NH"])
        .output();
    output.is_ok_and(|list| {
        list.status.success() && !String::from_utf8_lossy(&list.stdout).contains('"')
    })
}
