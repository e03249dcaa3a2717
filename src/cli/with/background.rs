//! The user's command while the screen has the terminal. Its output goes to a file.

use std::{
    fs::{self, File},
    io,
    os::unix::process::CommandExt as _,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    thread,
    time::Duration,
};

use rustix::process::{
    Pid, Signal, WaitId, WaitIdOptions, kill_process_group, test_kill_process_group, waitid,
};
use tokio::sync::oneshot;

use super::{WithError, exit_code, watchdog::Watchdog};

const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// A command in a process group of its own. Dropping this value kills the group.
#[derive(Debug)]
pub(super) struct BackgroundCommand {
    child: Child,
    output: PathBuf,
    _watchdog: Watchdog,
    /// Whether no process of the group is left. Its id may then belong to another group.
    is_gone: bool,
}

impl BackgroundCommand {
    pub(super) fn spawn(mut command: Command) -> Result<Self, WithError> {
        let (output, file) = create_output_file().map_err(WithError::Output)?;
        command
            .stdin(Stdio::null())
            .stdout(file.try_clone().map_err(WithError::Output)?)
            .stderr(file)
            // Development servers are often scripts, whose children must be stopped with them.
            .process_group(0);
        let child = command.spawn().map_err(|source| {
            drop(fs::remove_file(&output));
            let program = command.get_program().to_owned();
            WithError::Command { program, source }
        })?;
        Ok(Self {
            _watchdog: Watchdog::spawn(&child),
            child,
            output,
            is_gone: false,
        })
    }

    /// Returns the path of the file with the command's output.
    pub(super) fn output(&self) -> &Path {
        &self.output
    }

    /// Returns a channel that gives the exit status when the command ends.
    pub(super) fn watch(&self) -> io::Result<oneshot::Receiver<u8>> {
        let pid = Pid::from_child(&self.child);
        let (sender, receiver) = oneshot::channel();
        let wait = move || {
            if let Some(code) = wait_for_exit(pid) {
                let _ = sender.send(code);
            }
        };
        thread::Builder::new().name("command".into()).spawn(wait)?;
        Ok(receiver)
    }

    /// Asks the command and its children to end, and kills them after `patience`. Returns the exit
    /// status if the command had ended by itself.
    pub(super) fn stop(mut self, patience: Duration) -> Option<u8> {
        let own_status = self.child.try_wait().ok().flatten();
        let group = Pid::from_child(&self.child);
        // A command that has tried to use the terminal is suspended, and must run to end.
        for signal in [Signal::TERM, Signal::CONT] {
            let _ = kill_process_group(group, signal);
        }
        for _ in 0..patience.as_millis() / POLL_INTERVAL.as_millis() {
            drop(self.child.try_wait());
            self.is_gone = test_kill_process_group(group).is_err();
            if self.is_gone {
                break;
            }
            thread::sleep(POLL_INTERVAL);
        }
        own_status.map(exit_code)
    }
}

/// Waits until a process ends, and returns its exit status as a shell would report it.
fn wait_for_exit(pid: Pid) -> Option<u8> {
    // The child is not collected here, which keeps the id of its group from being reused.
    let options = WaitIdOptions::EXITED | WaitIdOptions::NOWAIT;
    let result = rustix::io::retry_on_intr(|| waitid(WaitId::Pid(pid), options));
    let status = result.ok().flatten()?;
    let signal = status.terminating_signal().map(|signal| 128 + signal);
    let code = status.exit_status().or(signal);
    let code = code.and_then(|code| u8::try_from(code).ok());
    Some(code.unwrap_or(u8::MAX))
}

impl Drop for BackgroundCommand {
    fn drop(&mut self) {
        if !self.is_gone {
            let _ = kill_process_group(Pid::from_child(&self.child), Signal::KILL);
        }
        // The command may have left its group.
        drop(self.child.kill());
        drop(self.child.wait());
    }
}

/// Creates a new file that only this user can read. It outlives the servers' folder.
fn create_output_file() -> io::Result<(PathBuf, File)> {
    let temporary = tempfile::Builder::new()
        .prefix("laggard-")
        .suffix(".log")
        .append(true)
        .tempfile()?;
    let (file, path) = temporary.keep()?;
    Ok((path, file))
}
