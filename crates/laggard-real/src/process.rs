//! Servers that the kernel kills when this program ends, for any reason.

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

/// The first argument that makes this program start a server. Its parent's id, the server's program and the
/// arguments follow.
const SERVER_FLAG: &str = "--serve-for";
/// The same for a program that must not run as root.
const UNPRIVILEGED_FLAG: &str = "--serve-unprivileged-for";
/// The first argument that makes this program remove a folder, once every holder of its standard input has
/// ended. That input lists processes that may be frozen.
const CLEANUP_FLAG: &str = "--sweep";
/// The id of the user `nobody`, and of its group.
const NOBODY: u32 = 65_534;

/// Does the work for which this program started itself. Returns if a person started it.
pub fn run_child_role() {
    let mut args = env::args_os().skip(1);
    let Some(role) = args.next() else { return };
    if role == SERVER_FLAG || role == UNPRIVILEGED_FLAG {
        // A change of the user clears the death signal, so it comes first.
        let may_run = role == SERVER_FLAG || give_up_root().is_ok();
        process::exit(if may_run { become_server(args) } else { 1 });
    } else if role == CLEANUP_FLAG {
        let is_clean = args
            .next()
            .is_some_and(|folder| clean_up(Path::new(&folder)));
        process::exit(i32::from(!is_clean));
    }
}

/// Call it only while the process has one thread.
fn give_up_root() -> io::Result<()> {
    if geteuid().is_root() {
        set_thread_groups(&[])?;
        set_thread_gid(Gid::from_raw(NOBODY))?;
        set_thread_uid(Uid::from_raw(NOBODY))?;
    }
    Ok(())
}

/// Returns an exit status if that fails.
fn become_server(mut args: impl Iterator<Item = OsString>) -> i32 {
    let parent = args.next().and_then(|id| id.to_string_lossy().parse().ok());
    let lives =
        set_parent_process_death_signal(Some(Signal::KILL)).is_ok() && parent == Some(parent_id());
    let Some(program) = args.next().filter(|_| lives) else {
        return 1;
    };
    let error = Command::new(&program).args(args).exec();
    drop(writeln!(io::stderr(), "{}: {error}", program.display()));
    error.raw_os_error().unwrap_or(1)
}

/// True if the folder is gone.
fn clean_up(folder: &Path) -> bool {
    let frozen: Vec<String> = io::stdin().lines().map_while(Result::ok).collect();
    // A server's children end when they notice its death. Frozen ones notice nothing.
    for id in frozen
        .iter()
        .filter_map(|id| Pid::from_raw(id.parse().ok()?))
    {
        let _ = kill_process(id, Signal::CONT);
    }
    // Dying servers may still write.
    (0..50).any(|_| {
        fs::read_dir(folder)
            .into_iter()
            .flatten()
            .flatten()
            .for_each(|it| postgres_remains::remove(&it.path()));
        !folder.exists() || fs::remove_dir_all(folder).is_ok() || {
            thread::sleep(Duration::from_millis(100));
            false
        }
    })
}

/// Makes a file or folder the property of the user who runs unprivileged programs.
pub fn give_to_unprivileged_user(path: &Path) -> io::Result<()> {
    if geteuid().is_root() {
        chown(path, Some(NOBODY), Some(NOBODY))
    } else {
        Ok(())
    }
}

/// Runs a program to its end, as `nobody` if this is root. The error has the program's output.
pub fn run_unprivileged(command: &Command) -> io::Result<()> {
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
    let mut ours = wrap(UNPRIVILEGED_FLAG, command)?;
    // Ctrl-C must not reach the program's children: they would have no time to give shared memory back.
    ours.current_dir("/").env("LC_ALL", "C").process_group(0);
    Ok(ours)
}

/// The command that starts `command` through this program.
fn wrap(flag: &str, command: &Command) -> io::Result<Command> {
    let mut ours = Command::new(env::current_exe()?);
    ours.arg(flag)
        .arg(process::id().to_string())
        .arg(command.get_program())
        .args(command.get_args());
    ours.envs(
        command
            .get_envs()
            .filter_map(|(name, value)| Some((name, value?))),
    )
    .stdin(Stdio::null());
    Ok(ours)
}

/// A process that dies when this is dropped.
#[derive(Debug)]
pub struct Process(Child);

impl Process {
    /// Starts a server, and passes on each line that it prints. Call it from the main thread: the kernel
    /// takes the end of the starting thread for the end of the parent.
    pub fn spawn_server(
        command: &Command,
        mut line: impl FnMut(&str) + Send + 'static,
    ) -> io::Result<Self> {
        let mut child = wrap(SERVER_FLAG, command)?
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()?;
        if let Some(stdout) = child.stdout.take() {
            thread::spawn(move || {
                BufReader::new(stdout)
                    .lines()
                    .map_while(Result::ok)
                    .for_each(|told| line(&told));
            });
        }
        Ok(Self(child))
    }

    /// The same for a server that must not run as root. It prints into `log`.
    pub fn spawn_unprivileged(command: &Command, log: File) -> io::Result<Self> {
        Ok(Self(
            unprivileged(command)?
                .stdout(log.try_clone()?)
                .stderr(log)
                .spawn()?,
        ))
    }

    /// Removes `folder` after this program has ended; at once if it is dropped.
    pub fn spawn_cleanup(folder: &Path) -> io::Result<CleanupProcess> {
        let mut command = Command::new(env::current_exe()?);
        // Ctrl-C ends this program, but not the process that cleans up.
        let child = command
            .arg(CLEANUP_FLAG)
            .arg(folder)
            .stdin(Stdio::piped())
            .process_group(0)
            .spawn()?;
        Ok(CleanupProcess(child))
    }

    pub fn signal(&self, signal: Signal) -> io::Result<()> {
        Ok(kill_process(Pid::from_child(&self.0), signal)?)
    }

    /// Signals the process and its children. Returns the children.
    pub fn signal_with_children(&self, signal: Signal) -> Vec<Pid> {
        // A stopped process starts no more children.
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

    pub fn has_ended(&mut self) -> bool {
        !matches!(self.0.try_wait(), Ok(None))
    }

    /// Waits until the process has ended.
    pub fn wait(&mut self) {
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
pub struct CleanupProcess(Child);

impl CleanupProcess {
    /// Thaws these processes after this program has ended.
    pub fn thaw_at_exit(&self, processes: &[Pid]) {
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
        // Closes its standard input first.
        drop(self.0.wait());
    }
}
