//! Child processes, and the roles in which the program runs itself to start them.

use std::{
    env,
    ffi::OsString,
    fs::{self, File},
    io::{self, BufRead as _, BufReader, Write as _},
    os::unix::{
        fs::chown,
        process::{CommandExt as _, parent_id},
    },
    path::{Path, PathBuf},
    process::{self, Child, Command, Stdio},
    sync::{Arc, OnceLock, atomic::AtomicBool},
    thread,
    time::Duration,
};

use rustix::process::{Pid, Signal, geteuid, kill_process};

use crate::postgres_remains;

/// The first argument that makes this program become a server. It is followed by the parent's
/// process id, the number of the signal that ends the server, the server's program and its
/// arguments.
const SERVER_FLAG: &str = "--serve-for";
/// Like [`SERVER_FLAG`], for a program that must not run as root.
const UNPRIVILEGED_FLAG: &str = "--serve-unprivileged-for";
/// The first argument that makes this program remove a folder once its standard input is closed.
/// That input lists the ids of processes that may be frozen.
const CLEANUP_FLAG: &str = "--sweep";
/// The id of the user `nobody`, and of its group.
const NOBODY: u32 = 65_534;

static HELPER_PROGRAM: OnceLock<PathBuf> = OnceLock::new();

/// Names the program that starts servers and cleans up, in place of the running one. It must call
/// [`run_child_role`], which a test harness cannot do. Only the first call has an effect.
pub fn set_helper_program(program: &Path) {
    HELPER_PROGRAM.get_or_init(|| program.to_owned());
}

fn helper_program() -> io::Result<PathBuf> {
    HELPER_PROGRAM
        .get()
        .cloned()
        .map_or_else(env::current_exe, Ok)
}

/// If another instance of this program started this process, does the work that the first argument
/// selects, and exits. If the user started it, returns without effect.
pub fn run_child_role() {
    let mut args = env::args_os().skip(1);
    let Some(role) = args.next() else { return };
    if role == SERVER_FLAG || role == UNPRIVILEGED_FLAG {
        let gives_up_root = role == UNPRIVILEGED_FLAG && geteuid().is_root();
        let error = become_server(args, gives_up_root);
        drop(writeln!(io::stderr(), "{error}"));
        process::exit(error.raw_os_error().unwrap_or(1));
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

/// Replaces this process with the server. It returns only if that fails.
fn become_server(mut args: impl Iterator<Item = OsString>, gives_up_root: bool) -> io::Error {
    let mut number = || args.next()?.to_str()?.parse::<i32>().ok();
    let parent = number().and_then(|id| u32::try_from(id).ok());
    let signal = number().and_then(Signal::from_named_raw);
    let (Some(signal), Some(program)) = (signal, args.next()) else {
        return io::ErrorKind::InvalidInput.into();
    };
    let mut server = Command::new(&program);
    server.args(args);
    if let Err(error) = stop_ignoring(signal) {
        return error;
    }
    if let Err(error) = prepare(&mut server, gives_up_root, signal) {
        return error;
    }
    // If the parent ended before the signal was set, the signal will never come.
    if parent != Some(parent_id()) {
        return io::Error::other("the parent process has ended");
    }

    let error = server.exec();
    drop(write!(io::stderr(), "{}: ", program.display()));
    error
}

/// Makes `signal` end this process, and the server until it has set up its own handlers.
///
/// A shell script starts a background job with SIGQUIT ignored (POSIX, "Signals and Error
/// Handling"). `exec` passes that on, but resets a handled signal to its default action.
fn stop_ignoring(signal: Signal) -> io::Result<()> {
    if signal != Signal::KILL {
        let always = Arc::new(AtomicBool::new(true));
        signal_hook::flag::register_conditional_shutdown(signal.as_raw(), 1, always)?;
    }
    Ok(())
}

/// Switches to `nobody` if asked to, and has the kernel send `signal` when the parent ends.
#[cfg(target_os = "linux")]
fn prepare(_: &mut Command, gives_up_root: bool, signal: Signal) -> io::Result<()> {
    use rustix::{
        process::{Gid, Uid, set_parent_process_death_signal},
        thread::{set_thread_gid, set_thread_groups, set_thread_uid},
    };

    // Changing the user clears the parent-death signal, so it comes first. The change affects only
    // the calling thread, which is the only one in this process.
    if gives_up_root {
        set_thread_groups(&[])?;
        set_thread_gid(Gid::from_raw(NOBODY))?;
        set_thread_uid(Uid::from_raw(NOBODY))?;
    }
    Ok(set_parent_process_death_signal(Some(signal))?)
}

/// Switches to `nobody` if asked to. Only Linux has a parent-death signal, so on other systems the
/// cleanup process alone stops the servers.
#[cfg(not(target_os = "linux"))]
#[expect(clippy::unnecessary_wraps, reason = "it can fail on Linux")]
fn prepare(server: &mut Command, gives_up_root: bool, _: Signal) -> io::Result<()> {
    if gives_up_root {
        server.gid(NOBODY).uid(NOBODY);
    }
    Ok(())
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
    remove_folder(folder)
}

/// Stops the PostgreSQL servers whose hosts' folders lie in `folder`, and removes `folder`. Returns
/// true if it is gone.
pub fn remove_folder(folder: &Path) -> bool {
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
///
/// # Errors
///
/// Fails if the owner cannot be changed, for example because `path` does not exist.
pub fn give_to_unprivileged_user(path: &Path) -> io::Result<()> {
    if geteuid().is_root() {
        chown(path, Some(NOBODY), Some(NOBODY))
    } else {
        Ok(())
    }
}

/// Runs a program and waits for it, as `nobody` if this program runs as root.
///
/// # Errors
///
/// Fails if the program cannot be started or does not exit successfully. In the second case, the
/// error contains its standard error.
pub fn run_unprivileged(command: &Command) -> io::Result<()> {
    let output = unprivileged(command, Signal::KILL)?.output()?;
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

fn unprivileged(command: &Command, last_signal: Signal) -> io::Result<Command> {
    let mut wrapper = wrap(UNPRIVILEGED_FLAG, command, last_signal)?;
    // A separate process group keeps Ctrl-C from killing the program's children before they have
    // released their shared memory.
    wrapper.current_dir("/").env("LC_ALL", "C").process_group(0);
    Ok(wrapper)
}

/// Returns a command that runs this program with `flag`, which in turn runs `command`.
fn wrap(flag: &str, command: &Command, last_signal: Signal) -> io::Result<Command> {
    let mut wrapper = Command::new(helper_program()?);
    wrapper
        .arg(flag)
        .arg(process::id().to_string())
        .arg(last_signal.as_raw().to_string())
        .arg(command.get_program())
        .args(command.get_args());
    for (name, value) in command.get_envs() {
        match value {
            Some(value) => wrapper.env(name, value),
            None => wrapper.env_remove(name),
        };
    }
    wrapper.stdin(Stdio::null());
    Ok(wrapper)
}

/// A child process that is killed when this value is dropped.
#[derive(Debug)]
pub struct Process(Child);

impl Process {
    /// Starts a server, and calls `on_line` for each line that it prints.
    ///
    /// The calling thread must outlive the server, because the kernel sends the parent-death signal
    /// when that thread ends.
    ///
    /// # Errors
    ///
    /// Fails if the child process cannot be started. Success does not mean that the server runs,
    /// because the child executes it later.
    pub fn spawn_server(
        command: &Command,
        mut on_line: impl FnMut(&str) + Send + 'static,
    ) -> io::Result<Self> {
        let mut child = wrap(SERVER_FLAG, command, Signal::KILL)?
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

    /// Starts a server that must not run as root, and writes its output to `log`. The server
    /// gets `last_signal` when the calling thread ends.
    ///
    /// # Errors
    ///
    /// Fails if the handle of `log` cannot be duplicated or the child process cannot be started.
    pub fn spawn_unprivileged(
        command: &Command,
        log: File,
        last_signal: Signal,
    ) -> io::Result<Self> {
        Ok(Self(
            unprivileged(command, last_signal)?
                .stdout(log.try_clone()?)
                .stderr(log)
                .spawn()?,
        ))
    }

    /// Starts a process that removes `folder` when this program ends or the result is dropped.
    ///
    /// # Errors
    ///
    /// Fails if the executable of this program cannot be found or started.
    pub fn spawn_cleanup(folder: &Path) -> io::Result<CleanupProcess> {
        let mut command = Command::new(helper_program()?);
        // A separate process group lets the cleanup survive Ctrl-C.
        let child = command
            .arg(CLEANUP_FLAG)
            .arg(folder)
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .process_group(0)
            .spawn()?;
        Ok(CleanupProcess(child))
    }

    /// Sends a signal to the process.
    ///
    /// # Errors
    ///
    /// Fails if the process no longer exists, or if this program may not signal it.
    pub fn signal(&self, signal: Signal) -> io::Result<()> {
        Ok(kill_process(Pid::from_child(&self.0), signal)?)
    }

    /// Signals the process and its children, which only Linux lists. Returns the children.
    pub fn signal_with_children(&self, signal: Signal) -> Vec<Pid> {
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

    /// Returns true if the process has ended.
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

/// A process that removes a folder. Dropping this value starts the removal and waits for it.
#[derive(Debug)]
pub struct CleanupProcess(Child);

impl CleanupProcess {
    /// Registers frozen processes that must be resumed when this program ends, so that they can
    /// exit.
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
        // `wait` closes the child's standard input, which starts the cleanup.
        drop(self.0.wait());
    }
}
