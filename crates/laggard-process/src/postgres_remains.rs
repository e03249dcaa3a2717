//! Cleans up what a killed PostgreSQL leaves outside its folder: its System V shared memory, and
//! the server process itself if it was started by a Patroni that has been killed.

use std::{fs, path::Path, process::Command, thread, time::Duration};

use rustix::process::{Pid, Signal, kill_process};

/// The name of a server's data folder, inside the folder of its host.
pub const DATA_FOLDER: &str = "data";

/// Stops the server and removes the shared memory that `postmaster.pid` names, and then removes
/// that file. Does nothing if the host has no such file.
pub fn remove(host_folder: &Path) {
    let data = host_folder.join(DATA_FOLDER);
    let file = data.join("postmaster.pid");
    let text = fs::read_to_string(&file).unwrap_or_default();
    // The first line has the process id, which may have been reused if the server has ended.
    if let Some(id) = text.lines().next()
        && has_argument(id, &data)
        && let Some(pid) = id.parse().ok().and_then(Pid::from_raw)
    {
        // Unlike KILL, QUIT lets the server stop its busy children and release its memory.
        let _ = kill_process(pid, Signal::QUIT);
        for _ in 0..100 {
            if !file.exists() {
                return;
            }
            thread::sleep(Duration::from_millis(10));
        }
        if has_argument(id, &data) {
            let _ = kill_process(pid, Signal::KILL);
        }
    }

    // The seventh line has the key and the id of the shared memory segment.
    if let Some(id) = text
        .lines()
        .nth(6)
        .and_then(|line| line.split_whitespace().nth(1))
    {
        drop(Command::new("ipcrm").args(["-m", id]).output());
    }
    drop(fs::remove_file(file));
}

/// Returns true if the process with this `id` has `path` among its arguments.
#[cfg(target_os = "linux")]
fn has_argument(id: &str, path: &Path) -> bool {
    let arguments = fs::read_to_string(format!("/proc/{id}/cmdline")).unwrap_or_default();
    arguments
        .split('\0')
        .any(|argument| Path::new(argument) == path)
}

/// Returns true if the process with this `id` has `path` among its arguments.
#[cfg(not(target_os = "linux"))]
fn has_argument(id: &str, path: &Path) -> bool {
    let listing = Command::new("ps")
        .args(["-ww", "-o", "command=", "-p", id])
        .output();
    listing.is_ok_and(|listing| {
        String::from_utf8_lossy(&listing.stdout).contains(&*path.to_string_lossy())
    })
}
