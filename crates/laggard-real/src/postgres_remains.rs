//! The remains of a PostgreSQL outside its folder: its System V shared memory, and a server whose Patroni has died.

use std::{fs, path::Path, process::Command};

use rustix::process::{Pid, Signal, kill_process};

/// The folder of a server's data, inside the folder of its host.
pub const DATA_FOLDER: &str = "data";

/// Removes them, and the file that names them. Does nothing on a host of another system.
pub fn remove(host_folder: &Path) {
    let data = host_folder.join(DATA_FOLDER);
    let file = data.join("postmaster.pid");
    let text = fs::read_to_string(&file).unwrap_or_default();
    // The id of a dead server may be another process's by now.
    let is_the_server = |id: &&str| {
        let arguments = fs::read_to_string(format!("/proc/{id}/cmdline")).unwrap_or_default();
        arguments
            .split('\0')
            .any(|argument| Path::new(argument) == data)
    };
    if let Some(id) = text
        .lines()
        .next()
        .filter(is_the_server)
        .and_then(|id| Pid::from_raw(id.parse().ok()?))
    {
        let _ = kill_process(id, Signal::KILL);
    }
    // The seventh line has the key and the id.
    if let Some(id) = text
        .lines()
        .nth(6)
        .and_then(|line| line.split_whitespace().nth(1))
    {
        drop(Command::new("ipcrm").args(["-m", id]).output());
    }
    drop(fs::remove_file(file));
}
