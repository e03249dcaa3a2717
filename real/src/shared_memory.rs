//! The System V shared memory that a killed PostgreSQL leaves in the kernel.

use std::{fs, path::Path, process::Command};

/// The folder of a server's data, inside the folder of its host.
pub const DATA_FOLDER: &str = "data";

/// Removes the segment of a dead server, and the file that names it. Does nothing on a host of another system.
pub fn release(host_folder: &Path) {
    let file = host_folder.join(DATA_FOLDER).join("postmaster.pid");
    let text = fs::read_to_string(&file).unwrap_or_default();
    // The seventh line has the key and the id.
    if let Some(id) = text.lines().nth(6).and_then(|line| line.split_whitespace().nth(1)) {
        drop(Command::new("ipcrm").args(["-m", id]).output());
    }
    drop(fs::remove_file(file));
}
