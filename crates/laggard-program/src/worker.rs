//! One child process. A line of JSON goes in for each call, and one comes out. Nothing that the
//! process does may block laggard for long, or fill its memory.

use std::{
    io::{self, BufRead as _, BufReader, Read as _, Write as _},
    process::{Child, ChildStderr, ChildStdin, ChildStdout, ExitStatus, Stdio},
    sync::{
        Arc, Mutex, MutexGuard, PoisonError, Weak,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    thread,
    time::Duration,
};

use laggard_sim::protocol::program::CallResult;
use thiserror::Error;

use crate::launcher::Launcher;

/// How long a call may take. The Python runner ends a loop much sooner, and names its line.
const MAX_CALL_SECONDS: u64 = 10;
/// The longest result, in bytes.
const MAX_LINE_BYTES: u64 = 16_000_000;
/// How much of the end of standard error is kept, in bytes.
const MAX_COMPLAINT_BYTES: usize = 300;

/// The processes of all programs, for [`end_all_processes`].
static PROCESSES: Mutex<Vec<Weak<Shared>>> = Mutex::new(Vec::new());

/// Ends the processes of all programs. Call it before the exit, which does not drop the programs
/// that other threads still hold.
pub fn end_all_processes() {
    for shared in lock(&PROCESSES).iter().filter_map(Weak::upgrade) {
        shared.end_process();
    }
}

fn register_process(shared: &Arc<Shared>) {
    let mut processes = lock(&PROCESSES);
    processes.retain(|process| process.strong_count() > 0);
    processes.push(Arc::downgrade(shared));
}

/// The reason why a process has given no result.
#[derive(Debug, Error)]
pub(crate) enum WorkerError {
    #[error(
        "it cannot be started: {0}. A program must be an executable file, unless its name ends in .py."
    )]
    NotStarted(io::Error),
    #[error(
        "the call did not return within {MAX_CALL_SECONDS} s. Each call must return immediately."
    )]
    TimedOut,
    #[error("its process has ended ({status}){complaint}")]
    Died { status: String, complaint: String },
    #[error("the result of one call is larger than 16 MB")]
    TooLong,
    #[error("its output is not a result ({0}). Standard output must contain only results.")]
    NotAResult(serde_json::Error),
}

/// A running process. Dropping it ends the process.
#[derive(Debug)]
pub(crate) struct Worker {
    calls: ChildStdin,
    results: BufReader<ChildStdout>,
    shared: Arc<Shared>,
    /// What the process must still read before its first call.
    greeting: String,
    /// The thread that reads standard error.
    listener: thread::JoinHandle<()>,
}

/// What a worker shares with the threads that watch its process.
#[derive(Debug)]
struct Shared {
    /// `None` once the process has been ended, because its id may then be reused.
    child: Mutex<Option<Child>>,
    /// Counts the beginnings and the ends of calls, so it is odd during a call.
    progress: AtomicU64,
    has_timed_out: AtomicBool,
    /// The end of what the process has written to standard error.
    complaint: Mutex<Vec<u8>>,
}

impl Worker {
    pub(crate) fn start(launcher: &Launcher) -> Result<Self, WorkerError> {
        let mut command = launcher.command();
        command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        let mut child = command.spawn().map_err(WorkerError::NotStarted)?;

        let calls = child.stdin.take().expect("standard input is a pipe");
        let results = child.stdout.take().expect("standard output is a pipe");
        let complaints = child.stderr.take().expect("standard error is a pipe");
        let shared = Arc::new(Shared {
            child: Mutex::new(Some(child)),
            progress: AtomicU64::new(0),
            has_timed_out: AtomicBool::new(false),
            complaint: Mutex::default(),
        });
        register_process(&shared);
        let watched = Arc::downgrade(&shared);
        let heard = Arc::downgrade(&shared);
        let spawn = thread::Builder::new;
        let listener = spawn()
            .spawn(move || watch(&watched))
            .and_then(|_| spawn().spawn(move || listen(complaints, &heard)))
            .map_err(WorkerError::NotStarted)?;
        Ok(Self {
            calls,
            results: BufReader::new(results),
            shared,
            greeting: launcher.greeting().to_owned(),
            listener,
        })
    }

    /// Sends one line, which ends in a line break, and returns its result.
    pub(crate) fn call(&mut self, line: &[u8]) -> Result<CallResult, WorkerError> {
        self.shared.progress.fetch_add(1, Ordering::Relaxed);
        let answer = self.exchange(line);
        self.shared.progress.fetch_add(1, Ordering::Relaxed);
        match answer {
            Ok(answer) if answer.ends_with(b"\n") => {
                serde_json::from_slice(&answer).map_err(WorkerError::NotAResult)
            }
            Ok(answer) if answer.len() as u64 == MAX_LINE_BYTES => Err(WorkerError::TooLong),
            _ if self.shared.has_timed_out.load(Ordering::Relaxed) => Err(WorkerError::TimedOut),
            _ => Err(self.death()),
        }
    }

    fn exchange(&mut self, line: &[u8]) -> io::Result<Vec<u8>> {
        self.calls
            .write_all(std::mem::take(&mut self.greeting).as_bytes())?;
        self.calls.write_all(line)?;
        let mut answer = Vec::new();
        let mut results = self.results.by_ref().take(MAX_LINE_BYTES);
        results.read_until(b'\n', &mut answer)?;
        Ok(answer)
    }

    /// Describes the end of a process that has closed its pipes.
    fn death(&self) -> WorkerError {
        // Standard error closes a moment after standard output, unless a grandchild holds it.
        for _ in 0..100 {
            if self.listener.is_finished() {
                break;
            }
            thread::sleep(Duration::from_millis(10));
        }
        let status = self.shared.end_process();
        let complaint = String::from_utf8_lossy(&lock(&self.shared.complaint)).into_owned();
        let last_line = complaint.lines().rfind(|line| !line.trim().is_empty());
        WorkerError::Died {
            status: status.map_or_else(|| "status unknown".into(), status_text),
            complaint: last_line.map_or_else(String::new, |line| format!(": {}", line.trim())),
        }
    }
}

/// Returns the same words for an exit code on every system.
fn status_text(status: ExitStatus) -> String {
    match status.code() {
        Some(code) => format!("exit status {code}"),
        None => status.to_string(),
    }
}

impl Shared {
    /// Ends the process. On Unix, this also ends the processes that it has started, unless they
    /// have left its process group.
    fn end_process(&self) -> Option<ExitStatus> {
        let mut child = lock(&self.child).take()?;
        #[cfg(unix)]
        {
            use rustix::process::{Pid, Signal, kill_process_group};
            let _ = kill_process_group(Pid::from_child(&child), Signal::KILL);
        }
        let _ = child.kill();
        child.wait().ok()
    }
}

impl Drop for Shared {
    fn drop(&mut self) {
        self.end_process();
    }
}

impl Drop for Worker {
    /// A watching thread may hold `shared` for a moment longer, and laggard may exit before that.
    fn drop(&mut self) {
        self.shared.end_process();
    }
}

/// Ends the process if one call lasts too long. Returns once the worker is gone.
fn watch(shared: &Weak<Shared>) {
    let mut last_progress = 0;
    let mut seconds = 0;
    loop {
        thread::sleep(Duration::from_secs(1));
        let Some(shared) = shared.upgrade() else {
            return;
        };
        let progress = shared.progress.load(Ordering::Relaxed);
        let is_same_call = progress == last_progress && progress % 2 == 1;
        seconds = if is_same_call { seconds + 1 } else { 0 };
        last_progress = progress;
        if seconds == MAX_CALL_SECONDS {
            shared.has_timed_out.store(true, Ordering::Relaxed);
            shared.end_process();
        }
    }
}

/// Keeps the end of standard error, until the pipe closes or the worker is gone.
fn listen(mut pipe: ChildStderr, shared: &Weak<Shared>) {
    let mut buffer = [0; 4_096];
    while let Ok(count @ 1..) = pipe.read(&mut buffer)
        && let Some(shared) = shared.upgrade()
    {
        let mut complaint = lock(&shared.complaint);
        complaint.extend(&buffer[..count]);
        let excess = complaint.len().saturating_sub(MAX_COMPLAINT_BYTES);
        complaint.drain(..excess);
    }
}

/// Locks `mutex`. No data here is left inconsistent by a panic.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
