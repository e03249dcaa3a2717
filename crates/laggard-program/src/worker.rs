//! One child process. It gets one call at a time, and returns one result for each. Nothing that the
//! process does may block laggard for long, or fill its memory.

use std::{
    collections::VecDeque,
    io::{self, BufReader, Read as _, Write as _},
    process::{Child, ChildStderr, ChildStdin, ChildStdout, ExitStatus},
    sync::{
        Arc, Mutex, MutexGuard, PoisonError, Weak,
        atomic::{AtomicU64, Ordering},
    },
    thread,
    time::Duration,
};

use laggard_sim::protocol::program::CallResult;
use thiserror::Error;

use crate::{
    complaint::error_message,
    encoding::{Encoding, ReadError},
    isolation::OwnFolder,
    launcher::{LaunchError, Launched, Launcher},
    system::{Ending, cpu_time_of_group, is_fault_of_file},
};

/// The CPU time of one call, which may include the start of a virtual machine. The Python runner
/// ends a loop much sooner, and names its line.
const MAX_CPU_TIME: Duration = Duration::from_secs(20);
/// How long laggard waits for a result. Reaching this limit says nothing about the program.
const MAX_WALL_SECONDS: u64 = 60;
/// How much of the end of standard error is kept, in bytes. Java prints up to 1,024 frames after its
/// message.
const MAX_COMPLAINT_BYTES: usize = 500_000;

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
    NotExecutable(io::Error),
    #[error("this machine could not start its process: {0}")]
    NotStarted(String),
    #[error("the call did not end. Each call must return, and on_tick can do the rest.")]
    Endless,
    #[error(
        "no result came within {MAX_WALL_SECONDS} s, because the machine is too busy or the call waits for something"
    )]
    TimedOut,
    #[error("its process was killed, perhaps because the machine has too little memory")]
    Killed,
    #[error("its process has ended ({status}){complaint}")]
    Died { status: String, complaint: String },
    #[error("the result of one call is larger than 16 MB")]
    TooLong,
    #[error("its output is not a result ({0}). Standard output must contain only results.")]
    NotAResult(String),
}

impl WorkerError {
    pub(crate) fn into_result(self) -> CallResult {
        match self {
            Self::NotStarted(_) | Self::TimedOut | Self::Killed => {
                CallResult::inconclusive(self.to_string())
            }
            Self::NotExecutable(_)
            | Self::Endless
            | Self::Died { .. }
            | Self::TooLong
            | Self::NotAResult(_) => CallResult::failed(self.to_string()),
        }
    }
}

/// A running process. Dropping it ends the process.
#[derive(Debug)]
pub(crate) struct Worker {
    encoding: Encoding,
    calls: ChildStdin,
    results: BufReader<ChildStdout>,
    shared: Arc<Shared>,
    /// The thread that reads standard error.
    listener: thread::JoinHandle<()>,
    /// The path of the process's own folder, if it has one.
    folder_name: Option<String>,
}

/// What a worker shares with the threads that watch its process.
#[derive(Debug)]
struct Shared {
    /// `None` once the process has been ended, because its id may then be reused.
    child: Mutex<Option<Child>>,
    /// The process's own folder, which is removed when the process ends.
    folder: Mutex<Option<OwnFolder>>,
    /// Counts the beginnings and the ends of calls, so it is odd during a call.
    progress: AtomicU64,
    /// The limit because of which the process was ended.
    reached_limit: Mutex<Option<WorkerError>>,
    /// The end of what the process has written to standard error.
    complaint: Mutex<VecDeque<u8>>,
}

impl Worker {
    pub(crate) fn start(launcher: &Launcher) -> Result<Self, WorkerError> {
        let Launched {
            mut child,
            greeting,
            folder,
        } = launcher.launch().map_err(|error| match error {
            LaunchError::Spawn(error) if !launcher.is_python() && is_fault_of_file(&error) => {
                WorkerError::NotExecutable(error)
            }
            LaunchError::Spawn(error) | LaunchError::Folder(error) => {
                WorkerError::NotStarted(error.to_string())
            }
        })?;
        let folder_name = folder.as_ref().map(OwnFolder::name);
        let group = child.id();

        let calls = child.stdin.take().expect("standard input is a pipe");
        let results = child.stdout.take().expect("standard output is a pipe");
        let complaints = child.stderr.take().expect("standard error is a pipe");
        let shared = Arc::new(Shared {
            child: Mutex::new(Some(child)),
            folder: Mutex::new(folder),
            progress: AtomicU64::new(0),
            reached_limit: Mutex::default(),
            complaint: Mutex::default(),
        });
        register_process(&shared);
        let watched = Arc::downgrade(&shared);
        let heard = Arc::downgrade(&shared);
        let spawn = thread::Builder::new;
        let listener = spawn()
            .spawn(move || watch(&watched, group))
            .and_then(|_| spawn().spawn(move || listen(complaints, &heard)))
            .map_err(|error| WorkerError::NotStarted(error.to_string()))?;
        let mut worker = Self {
            encoding: launcher.encoding(),
            calls,
            results: BufReader::new(results),
            shared,
            listener,
            folder_name,
        };
        if let Some(greeting) = greeting
            && let Err(error) = worker.call(greeting.as_bytes())
        {
            return Err(WorkerError::NotStarted(error.to_string()));
        }
        Ok(worker)
    }

    /// Sends one encoded call, and returns its result.
    pub(crate) fn call(&mut self, encoded: &[u8]) -> Result<CallResult, WorkerError> {
        self.shared.progress.fetch_add(1, Ordering::Relaxed);
        let result = self.exchange(encoded);
        self.shared.progress.fetch_add(1, Ordering::Relaxed);
        result.map_err(|error| match error {
            ReadError::Closed => self.death(),
            ReadError::TooLong => WorkerError::TooLong,
            ReadError::Malformed(why) => WorkerError::NotAResult(why),
        })
    }

    /// Returns `text` without the path of the process's own folder, which differs between runs.
    pub(crate) fn without_folder(&self, text: &str) -> String {
        match &self.folder_name {
            Some(name) => text.replace(name, "."),
            None => text.to_owned(),
        }
    }

    fn exchange(&mut self, encoded: &[u8]) -> Result<CallResult, ReadError> {
        self.calls.write_all(encoded)?;
        self.encoding.read_result(&mut self.results)
    }

    /// Describes the end of a process that has closed its pipes.
    fn death(&self) -> WorkerError {
        if let Some(limit) = lock(&self.shared.reached_limit).take() {
            return limit;
        }
        // Standard error closes a moment after standard output, unless a grandchild holds it.
        for _ in 0..100 {
            if self.listener.is_finished() {
                break;
            }
            thread::sleep(Duration::from_millis(10));
        }
        let Some(status) = self.shared.end_process() else {
            return WorkerError::Killed;
        };
        match Ending::from(status) {
            Ending::CpuTimer => return WorkerError::Endless,
            Ending::Killed => return WorkerError::Killed,
            Ending::Itself => {}
        }
        let mut complaint = lock(&self.shared.complaint);
        let message = error_message(&String::from_utf8_lossy(complaint.make_contiguous()));
        WorkerError::Died {
            status: status_text(status),
            complaint: message.map_or_else(String::new, |message| format!(": {message}")),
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
        let status = child.wait().ok();
        *lock(&self.folder) = None;
        status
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
fn watch(shared: &Weak<Shared>, group: u32) {
    let mut last_progress = 0;
    let mut seconds = 0;
    let mut earlier_cpu_time = Duration::ZERO;
    loop {
        thread::sleep(Duration::from_secs(1));
        let Some(shared) = shared.upgrade() else {
            return;
        };
        let progress = shared.progress.load(Ordering::Relaxed);
        let is_same_call = progress == last_progress && progress % 2 == 1;
        seconds = if is_same_call { seconds + 1 } else { 0 };
        last_progress = progress;
        if seconds == 0 {
            continue;
        }

        let cpu_time = cpu_time_of_group(group);
        if seconds == 1 || earlier_cpu_time.is_zero() {
            earlier_cpu_time = cpu_time;
        }
        let limit = if cpu_time > earlier_cpu_time + MAX_CPU_TIME {
            WorkerError::Endless
        } else if seconds == MAX_WALL_SECONDS {
            WorkerError::TimedOut
        } else {
            continue;
        };
        *lock(&shared.reached_limit) = Some(limit);
        shared.end_process();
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
