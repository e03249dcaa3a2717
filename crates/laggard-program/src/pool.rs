//! The processes of one program. A call takes an idle process or starts one, so there are as many
//! as there are threads that call at once.

use std::{array, collections::VecDeque, path::Path, sync::Mutex};

use laggard_sim::protocol::program::{CallResult, Program, ProgramCall};

use crate::{
    isolation::Isolation,
    launcher::{Launcher, LoadError},
    reuse::{CallKey, ReusableResults},
    worker::{Worker, WorkerError, lock},
};

/// The number of failed calls whose results are remembered.
const MAX_FAILURES: usize = 16;

/// A program in a file. Its processes end when it is dropped.
#[derive(Debug)]
pub struct ChildProgram {
    name: String,
    launcher: Launcher,
    idle: Mutex<Vec<Worker>>,
    reusable: Mutex<ReusableResults>,
    /// Replaying a run then does not wait for an endless loop again.
    failures: Mutex<VecDeque<FailedCall>>,
}

#[derive(Debug)]
struct FailedCall {
    encoded: Vec<u8>,
    result: CallResult,
}

impl ChildProgram {
    /// Prepares the program at `path`, without running any of it. A Python file is read now, so
    /// later changes of the file have no effect.
    ///
    /// # Errors
    /// Fails if the file cannot be read, or if it needs Python and none is installed.
    pub fn load(path: &Path) -> Result<Self, LoadError> {
        Self::new(path, None)
    }

    /// Like [`load`](Self::load), for somebody else's program. Each of its processes runs in
    /// `isolation`.
    ///
    /// # Errors
    /// Fails if the file cannot be read, or if it needs Python and none is installed.
    pub fn load_isolated(path: &Path, isolation: Isolation) -> Result<Self, LoadError> {
        Self::new(path, Some(isolation))
    }

    fn new(path: &Path, isolation: Option<Isolation>) -> Result<Self, LoadError> {
        let name = path.file_name().unwrap_or(path.as_os_str());
        Ok(Self {
            name: name.to_string_lossy().into_owned(),
            launcher: Launcher::of(path, isolation)?,
            idle: Mutex::default(),
            reusable: Mutex::default(),
            failures: Mutex::default(),
        })
    }

    /// Saves the time for describing states and messages, for runs that nobody looks at. The
    /// verdicts stay the same.
    #[must_use]
    pub fn without_texts(mut self) -> Self {
        self.launcher.omit_texts();
        self
    }

    fn earlier_failure(&self, encoded: &[u8]) -> Option<CallResult> {
        let failures = lock(&self.failures);
        let failure = failures.iter().find(|failure| failure.encoded == encoded)?;
        Some(failure.result.clone())
    }

    fn remember_failure(&self, encoded: Vec<u8>, result: CallResult) {
        let mut failures = lock(&self.failures);
        failures.truncate(MAX_FAILURES - 1);
        failures.push_front(FailedCall { encoded, result });
    }

    /// Makes a call `N` times in one process, unless its results are known.
    fn call_times<const N: usize>(&self, call: &ProgramCall<'_>) -> [CallResult; N] {
        let key = CallKey::new(call);
        if let Some(key) = &key
            && let Some(results) = lock(&self.reusable).get(key)
        {
            return results;
        }

        let encoded = self.launcher.encoding().encode(call);
        let mut worker = lock(&self.idle).pop();
        let results = array::from_fn(|_| self.send(&encoded, &mut worker));
        lock(&self.idle).extend(worker);
        if let Some(key) = key {
            lock(&self.reusable).offer(key, &results);
        }
        results
    }

    /// Makes one call. A process is not used again after a failure.
    fn send(&self, encoded: &[u8], worker: &mut Option<Worker>) -> CallResult {
        if let Some(result) = self.earlier_failure(encoded) {
            return result;
        }
        let result = match worker {
            Some(worker) => worker.call(encoded),
            None => Worker::start(&self.launcher).and_then(|new| worker.insert(new).call(encoded)),
        };
        let mut result = result.unwrap_or_else(WorkerError::into_result);
        if let Some(error) = &mut result.error {
            if let Some(worker) = worker.take() {
                error.text = worker.without_folder(&error.text);
            }
            self.remember_failure(encoded.to_vec(), result.clone());
        }
        result
    }
}

impl Program for ChildProgram {
    fn name(&self) -> &str {
        &self.name
    }

    fn call(&self, call: &ProgramCall<'_>) -> CallResult {
        let [result] = self.call_times(call);
        result
    }

    /// Two processes could differ without the program's fault, because `None` is hashed by its
    /// address before Python 3.12.
    fn call_twice(&self, call: &ProgramCall<'_>) -> [CallResult; 2] {
        self.call_times(call)
    }
}
