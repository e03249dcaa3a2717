//! Starts servers so that the kernel kills them when this program ends, however it ends.
//!
//! To do so, the program runs itself with a special first argument. That child asks the kernel for
//! a signal on its parent's death, and then replaces itself with the server.

use std::{
    env,
    ffi::OsString,
    fs::{self, File},
    io::{self, BufRead as _, BufReader, Write as _},
    os::unix::{
        fs::chown,
        process::{CommandExt as _, parent_id},
    },
    path::Path,
    process::{self, Child, Command, Stdio},
    thread,
    time::Duration,
};

use rustix::{
    process::{Gid, Pid, Signal, Uid, geteuid, kill_process, set_parent_process_death_signal},
    thread::{set_thread_gid, set_thread_groups, set_thread_uid},
};

use crate::postgres_remains;

/// The first argument that makes this program become a server. It is followed by the parent's
/// process id, the server's program and the server's arguments.
const SERVER_FLAG: &str = "--serve-for";
/// Like [`SERVER_FLAG`], for a program that must not run as root.
const UNPRIVILEGED_FLAG: &str = "--serve-unprivileged-for";
/// The first argument that makes this program remove a folder once its standard input is closed.
/// That input lists the ids of processes that may be frozen.
const CLEANUP_FLAG: &str = "--sweep";
/// The id of the user `nobody`, and of its group.
const NOBODY: u32 = 65_534;

/// If another instance of this program started this process, does the work that the first argument
/// selects, and exits. If the user started it, returns without effect.
pub(crate) fn run_child_role() {
    let mut args = env::args_os().skip(1);
    let Some(role) = args.next() else { return };
    if role == SERVER_FLAG || role == UNPRIVILEGED_FLAG {
        // Changing the user clears the parent-death signal, so the user must be changed before the
        // signal is set.
        let may_run = role == SERVER_FLAG || give_up_root().is_ok();
        process::exit(if may_run { become_server(args) } else { 1 });
    } else if role == CLEANUP_FLAG {
        let is_clean = args
            .next()
            .is_some_and(|folder| clean_up(Path::new(&folder)));
        if !is_clean {
            process::exit(1);
        }
        process::exit(0);
    }
}

/// Switches from root to `nobody`. The switch affects only the calling thread, so the process must
/// have no other threads.
fn give_up_root() -> io::Result<()> {
    if geteuid().is_root() {
        set_thread_groups(&[])?;
        set_thread_gid(Gid::from_raw(NOBODY))?;
        set_thread_uid(Uid::from_raw(NOBODY))?;
    }
    Ok(())
}

/// Replaces this process with the server. It returns, with an exit status, only if that fails.
fn become_server(mut args: impl Iterator<Item = OsString>) -> i32 {
    let parent = args.next().and_then(|id| id.to_string_lossy().parse().ok());
    // If the parent ended before the signal was set, the signal will never come.
    if set_parent_process_death_signal(Some(Signal::KILL)).is_err() || parent != Some(parent_id()) {
        return 1;
    }
    let Some(program) = args.next() else {
        return 1;
    };
    let error = Command::new(&program).args(args).exec();
    drop(writeln!(io::stderr(), "{}: {error}", program.display()));
    error.raw_os_error().unwrap_or(1)
}

/// Waits until standard input is closed, and then removes `folder`. Returns true if it is gone.
fn clean_up(folder: &Path) -> bool {
    let frozen: Vec<String> = io::stdin().lines().map_while(Result::ok).collect();
    // A server's children exit when they notice that the server has ended, but frozen children
    // cannot notice that.
    for id in frozen
        .iter()
        .filter_map(|id| Pid::from_raw(id.parse().ok()?))
    {
        let _ = kill_process(id, Signal::CONT);
    }
    // Servers that are still exiting may create new files, so the removal is retried.
    for _ in 0..50 {
        if let Ok(hosts) = fs::read_dir(folder) {
            for host in hosts.flatten() {
                postgres_remains::remove(&host.path());
            }
        }
        if !folder.exists() || fs::remove_dir_all(folder).is_ok() {
            return true;
        }
        thread::sleep(Duration::from_millis(100));
    }
    false
}

/// Makes `nobody` the owner of a file or folder if this program runs as root.
pub(crate) fn give_to_unprivileged_user(path: &Path) -> io::Result<()> {
    if geteuid().is_root() {
        chown(path, Some(NOBODY), Some(NOBODY))
    } else {
        Ok(())
    }
}

/// Runs a program and waits for it, as `nobody` if this program runs as root. If it fails, the
/// error contains its standard error.
pub(crate) fn run_unprivileged(command: &Command) -> io::Result<()> {
    let output = unprivileged(command)?.output()?;
    if output.status.success() {
        return Ok(());
    }
    let program = Path::new(command.get_program())
        .file_name()
        .unwrap_or_default()
        .display();
    Err(io::Error::other(format!(
        "{program} failed: {}",
        String::from_utf8_lossy(&output.stderr).trim()
    )))
}

fn unprivileged(command: &Command) -> io::Result<Command> {
    let mut wrapper = wrap(UNPRIVILEGED_FLAG, command)?;
    // A separate process group keeps Ctrl-C from killing the program's children before they have
    // released their shared memory.
    wrapper.current_dir("/").env("LC_ALL", "C").process_group(0);
    Ok(wrapper)
}

/// Returns a command that runs this program with `flag`, which in turn runs `command`.
fn wrap(flag: &str, command: &Command) -> io::Result<Command> {
    let mut wrapper = Command::new(env::current_exe()?);
    wrapper
        .arg(flag)
        .arg(process::id().to_string())
        .arg(command.get_program())
        .args(command.get_args());
    wrapper
        .envs(
            command
                .get_envs()
                .filter_map(|(name, value)| Some((name, value?))),
        )
        .stdin(Stdio::null());
    Ok(wrapper)
}

/// A child process that is killed when this value is dropped.
#[derive(Debug)]
pub(crate) struct Process(Child);

impl Process {
    /// Starts a server, and calls `on_line` for each line that it prints.
    ///
    /// The calling thread must outlive the server, because the kernel sends the parent-death signal
    /// when that thread ends.
    pub(crate) fn spawn_server(
        command: &Command,
        mut on_line: impl FnMut(&str) + Send + 'static,
    ) -> io::Result<Self> {
        let mut child = wrap(SERVER_FLAG, command)?
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()?;
        if let Some(stdout) = child.stdout.take() {
            thread::spawn(move || {
                for line in BufReader::new(stdout).lines().map_while(Result::ok) {
                    on_line(&line);
                }
            });
        }
        Ok(Self(child))
    }

    /// Starts a server that must not run as root, and writes its output to `log`.
    pub(crate) fn spawn_unprivileged(command: &Command, log: File) -> io::Result<Self> {
        Ok(Self(
            unprivileged(command)?
                .stdout(log.try_clone()?)
                .stderr(log)
                .spawn()?,
        ))
    }

    /// Starts a process that removes `folder` when this program ends or the result is dropped.
    pub(crate) fn spawn_cleanup(folder: &Path) -> io::Result<CleanupProcess> {
        let mut command = Command::new(env::current_exe()?);
        // A separate process group lets the cleanup survive Ctrl-C.
        let child = command
            .arg(CLEANUP_FLAG)
            .arg(folder)
            .stdin(Stdio::piped())
            .process_group(0)
            .spawn()?;
        Ok(CleanupProcess(child))
    }

    pub(crate) fn signal(&self, signal: Signal) -> io::Result<()> {
        Ok(kill_process(Pid::from_child(&self.0), signal)?)
    }

    /// Signals the process and its children. Returns the children.
    pub(crate) fn signal_with_children(&self, signal: Signal) -> Vec<Pid> {
        // Stop the process first, so that it cannot start more children while they are listed.
        drop(self.signal(Signal::STOP));
        let id = self.0.id();
        let listed =
            fs::read_to_string(format!("/proc/{id}/task/{id}/children")).unwrap_or_default();
        let children: Vec<Pid> = listed
            .split_whitespace()
            .filter_map(|id| Pid::from_raw(id.parse().ok()?))
            .collect();
        for child in &children {
            let _ = kill_process(*child, signal);
        }
        drop(self.signal(signal));
        children
    }

    pub(crate) fn has_ended(&mut self) -> bool {
        !matches!(self.0.try_wait(), Ok(None))
    }

    /// Waits until the process has ended.
    pub(crate) fn wait(&mut self) {
        drop(self.0.wait());
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        drop(self.0.kill());
        self.wait();
    }
}

#[derive(Debug)]
pub(crate) struct CleanupProcess(Child);

impl CleanupProcess {
    /// Registers frozen processes that must be resumed when this program ends, so that they can
    /// exit.
    pub(crate) fn thaw_at_exit(&self, processes: &[Pid]) {
        let Some(mut input) = self.0.stdin.as_ref() else {
            return;
        };
        for id in processes {
            drop(writeln!(input, "{}", id.as_raw_nonzero()));
        }
    }
}

impl Drop for CleanupProcess {
    fn drop(&mut self) {
        // `wait` closes the child's standard input, which starts the cleanup.
        drop(self.0.wait());
    }
}
