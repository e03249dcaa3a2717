//! Ends the user's command if this program is killed or its terminal is closed.

use std::{
    os::unix::process::CommandExt as _,
    process::{Child, Command, Stdio},
};

/// Waits until standard input is closed. Then it stops the process `$0`, its descendants, and its
/// process group if it leads one. Only Linux lists the children in `/proc`.
const SCRIPT: &str = r#"
family() {
  echo "$1"
  for child in $(cat /proc/"$1"/task/*/children || pgrep -P "$1"); do family "$child"; done
}
read line
all="$(family "$0") -$0"
kill -TERM $all
sleep 3
kill -KILL $all
"#;

/// A process that outlives this program only if this value is not dropped.
#[derive(Debug)]
pub(super) struct Watchdog(Option<Child>);

impl Watchdog {
    pub(super) fn spawn(command: &Child) -> Self {
        let process = Command::new("/bin/sh")
            .args(["-c", SCRIPT, &command.id().to_string()])
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            // The signals of the terminal must not reach it.
            .process_group(0)
            .spawn()
            .inspect_err(|error| tracing::warn!(%error, "cannot start the command's watchdog"));
        Self(process.ok())
    }
}

impl Drop for Watchdog {
    fn drop(&mut self) {
        if let Some(process) = &mut self.0 {
            drop(process.kill());
            drop(process.wait());
        }
    }
}
