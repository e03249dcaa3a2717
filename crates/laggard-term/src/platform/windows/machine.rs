//! Finds out about other processes.

use std::process::Command;

/// Returns true if `tasklist` finds no process with this id. If `tasklist` fails, the process
/// counts as running.
pub fn has_exited(process: u32) -> bool {
    let filter = format!("PID eq {process}");
    let output = Command::new("tasklist")
        .args(["/FI", &filter, "/FO", "CSV", "/NH"])
        .output();
    output.is_ok_and(|list| {
        list.status.success() && !String::from_utf8_lossy(&list.stdout).contains('"')
    })
}
