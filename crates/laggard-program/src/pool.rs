//! The processes of one program. A call takes an idle process or starts one, so there are as many
//! as there are threads that call at once.

use std::{collections::VecDeque, path::Path, sync::Mutex};

use laggard_sim::protocol::program::{CallResult, Program, ProgramCall};

use crate::{
    launcher::{Launcher, LoadError},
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
    /// Replaying a run then does not wait for an endless loop again.
    failures: Mutex<VecDeque<FailedCall>>,
}

#[derive(Debug)]
struct FailedCall {
    line: Vec<u8>,
    result: CallResult,
}

impl ChildProgram {
    /// Prepares the program at `path`, without running any of it. A Python file is read now, so
    /// later changes of the file have no effect.
    ///
    /// # Errors
    /// Fails if the file cannot be read, or if it needs Python and none is installed.
    pub fn load(path: &Path) -> Result<Self, LoadError> {
        let name = path.file_name().unwrap_or(path.as_os_str());
        Ok(Self {
            name: name.to_string_lossy().into_owned(),
            launcher: Launcher::of(path)?,
            idle: Mutex::default(),
            failures: Mutex::default(),
        })
    }

    fn earlier_failure(&self, line: &[u8]) -> Option<CallResult> {
        let failures = lock(&self.failures);
        let failure = failures.iter().find(|failure| failure.line == line)?;
        Some(failure.result.clone())
    }

    fn remember_failure(&self, line: Vec<u8>, result: CallResult) {
        let mut failures = lock(&self.failures);
        failures.truncate(MAX_FAILURES - 1);
        failures.push_front(FailedCall { line, result });
    }

    /// Makes one call. A process is not used again after a failure.
    fn call_process(&self, line: &[u8]) -> Result<CallResult, WorkerError> {
        let idle = lock(&self.idle).pop();
        let mut worker = match idle {
            Some(worker) => worker,
            None => Worker::start(&self.launcher)?,
        };
        let result = worker.call(line)?;
        if result.error.is_none() {
            lock(&self.idle).push(worker);
        }
        Ok(result)
    }
}

impl Program for ChildProgram {
    fn name(&self) -> &str {
        &self.name
    }

    fn call(&self, call: &ProgramCall<'_>) -> CallResult {
        let mut line = serde_json::to_vec(call).expect("a call has only texts and numbers");
        line.push(b'\n');
        if let Some(result) = self.earlier_failure(&line) {
            return result;
        }
        let result = self
            .call_process(&line)
            .unwrap_or_else(|error| CallResult::failed(error.to_string()));
        if result.error.is_some() {
            self.remember_failure(line, result.clone());
        }
        result
    }
}
