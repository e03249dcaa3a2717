//! Connections to a SQL server, through the server's own command-line client.

use std::{
    collections::BTreeMap,
    io::{self, BufRead as _, BufReader, Write as _},
    process::{Child, Command, Stdio},
    sync::{
        Mutex, MutexGuard, PoisonError,
        mpsc::{self, Receiver, RecvTimeoutError},
    },
    thread,
    time::Duration,
};

use crate::clock::now;

/// The name of an extra column that marks the end of a query's output.
const END_MARK: &str = "end_of_answer";

/// The columns that the statements of a query returned, by name. Each statement may return at most
/// one row.
pub(super) type SqlRow = BTreeMap<String, String>;

/// The connections of one user to one server. They are reused, because connecting takes too long
/// for a read that must follow a write immediately.
#[derive(Debug)]
pub(super) struct SessionPool {
    /// The client program. It must print each column as `name: value` and exit at the first error.
    client: Command,
    idle: Mutex<Vec<SqlSession>>,
}

#[derive(Debug)]
struct SqlSession {
    client: Child,
    /// The lines of the client's standard output and standard error, in their order.
    lines: Receiver<String>,
}

/// The reason why a query failed. The session cannot be used afterwards.
#[derive(Debug)]
pub(super) enum SessionError {
    /// The client exited after printing this text.
    Failed(String),
    TimedOut,
}

impl From<SessionError> for io::Error {
    fn from(error: SessionError) -> Self {
        match error {
            SessionError::Failed(text) => Self::other(text),
            SessionError::TimedOut => io::ErrorKind::TimedOut.into(),
        }
    }
}

impl From<io::Error> for SessionError {
    fn from(error: io::Error) -> Self {
        Self::Failed(error.to_string())
    }
}

impl SessionPool {
    pub(super) fn new(client: Command) -> Self {
        Self {
            client,
            idle: Mutex::default(),
        }
    }

    fn lock_idle(&self) -> MutexGuard<'_, Vec<SqlSession>> {
        self.idle.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn query(&self, sql: &str, timeout: Duration) -> Result<SqlRow, SessionError> {
        let idle = self.lock_idle().pop();
        let mut session = idle.map_or_else(|| SqlSession::open(&self.client), Ok)?;
        let row = session.query(sql, timeout)?;
        self.lock_idle().push(session);
        Ok(row)
    }

    pub(super) fn close_idle(&self) {
        self.lock_idle().clear();
    }
}

impl SqlSession {
    fn open(client: &Command) -> io::Result<Self> {
        let (output, writer) = io::pipe()?;
        let mut command = Command::new(client.get_program());
        command.args(client.get_args()).env("LC_ALL", "C");
        let client = command
            .stdin(Stdio::piped())
            .stdout(writer.try_clone()?)
            .stderr(writer)
            .spawn()?;
        let (sender, lines) = mpsc::channel();
        thread::spawn(move || {
            BufReader::new(output)
                .lines()
                .map_while(Result::ok)
                .try_for_each(|line| sender.send(line))
        });
        Ok(Self { client, lines })
    }

    fn query(&mut self, sql: &str, timeout: Duration) -> Result<SqlRow, SessionError> {
        if let Some(input) = &mut self.client.stdin {
            // If the client has ended, its output says why.
            drop(input.write_all(format!("{sql};\nSELECT 1 AS {END_MARK};\n").as_bytes()));
        }
        let column = |line: &String| {
            line.split_once(": ")
                .map(|(name, value)| (name.trim().to_owned(), value.to_owned()))
        };
        let since = now();
        let mut lines = Vec::new();
        loop {
            match self
                .lines
                .recv_timeout(timeout.saturating_sub(since.elapsed()))
            {
                Ok(line) if line.starts_with(END_MARK) => {
                    return Ok(lines.iter().filter_map(column).collect());
                }
                Ok(line) => lines.push(line),
                Err(RecvTimeoutError::Timeout) => return Err(SessionError::TimedOut),
                Err(RecvTimeoutError::Disconnected) => {
                    return Err(SessionError::Failed(lines.join(" ")));
                }
            }
        }
    }
}

impl Drop for SqlSession {
    fn drop(&mut self) {
        drop(self.client.kill());
        drop(self.client.wait());
    }
}
