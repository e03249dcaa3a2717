//! The diagnostic log that `LAGGARD_LOG=FILE` asks for.
//!
//! The servers and the network actor emit `tracing` events, which this module writes to that file.
//! It never writes to the terminal, because the screen may be drawn there.

use std::{
    env,
    fs::{self, File},
    io::{self, Write},
    path::{Path, PathBuf},
    process,
    sync::Mutex,
};

use tracing::{Level, subscriber::SetGlobalDefaultError};

use crate::{files::protect_input, io::read_limited, text::quoted};

const VARIABLE: &str = "LAGGARD_LOG";
/// The size in bytes at which the log is rotated. That is enough for tens of thousands of requests.
const MAX_BYTES: u64 = 8 * 1_024 * 1_024;

/// The reason why the log cannot be started.
#[derive(Debug, thiserror::Error)]
#[expect(missing_docs, reason = "the message of each variant describes it")]
pub enum LogError {
    #[error(
        "the log file {} cannot be opened: {source}\nhelp: set {VARIABLE} to a file that you can \
         write to, or unset it",
        quoted(&.path.to_string_lossy())
    )]
    Open { path: PathBuf, source: io::Error },
    #[error(
        "{} exists and is not a log\nhelp: set {VARIABLE} to another file, or unset it",
        quoted(&.0.to_string_lossy())
    )]
    NotALog(PathBuf),
    #[error("the log cannot be started: {0}")]
    AlreadyStarted(#[from] SetGlobalDefaultError),
}

/// Sends all later events to the file that `LAGGARD_LOG` names. Does nothing if it names none.
///
/// # Errors
///
/// Fails if the file cannot be opened, or if a log has already been started.
pub fn start() -> Result<(), LogError> {
    let path = PathBuf::from(env::var_os(VARIABLE).unwrap_or_default());
    if path.as_os_str().is_empty() {
        return Ok(());
    }
    if has_other_contents(&path) {
        return Err(LogError::NotALog(path));
    }
    let opened = LogFile::open(&path, MAX_BYTES);
    protect_input(&path);
    let file = opened.map_err(|source| LogError::Open { path, source })?;
    let subscriber = tracing_subscriber::fmt()
        .with_writer(Mutex::new(file))
        .with_max_level(Level::DEBUG)
        // Otherwise a full disk would be reported on the terminal, once for each event.
        .log_internal_errors(false)
        .finish();
    tracing::subscriber::set_global_default(subscriber)?;
    tracing::info!(
        version = env!("CARGO_PKG_VERSION"),
        process = process::id(),
        "program started"
    );
    Ok(())
}

/// Returns true if `path` is a file that does not begin with a time and a level. The log starts
/// before any input is read, so only the contents can show that the file is an input.
fn has_other_contents(path: &Path) -> bool {
    const LEVELS: [&str; 4] = ["DEBUG", "INFO", "WARN", "ERROR"];

    if !path.is_file() {
        return false;
    }
    let start = File::open(path)
        .and_then(|file| read_limited(file, 64))
        .unwrap_or_default();
    let start = String::from_utf8_lossy(&start);
    let level = start.split_whitespace().nth(1).unwrap_or_default();
    !start.is_empty() && !LEVELS.contains(&level)
}

/// A file that is appended to, and whose contents move to `FILE.old` when it is full.
#[derive(Debug)]
struct LogFile {
    file: File,
    path: PathBuf,
    max_bytes: u64,
}

impl LogFile {
    /// Opens or creates the file. Terminals and pipes are refused.
    fn open(path: &Path, max_bytes: u64) -> io::Result<Self> {
        // The check comes first, because opening a named pipe would block.
        if fs::metadata(path).is_ok_and(|metadata| !metadata.is_file()) {
            return Err(io::Error::other("it is not a regular file"));
        }
        let mut options = File::options();
        // The log has the addresses of clients, so only its owner may read it.
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
        Ok(Self {
            file: options.append(true).create(true).open(path)?,
            path: fs::canonicalize(path)?,
            max_bytes,
        })
    }

    /// Copies the log to `FILE.old` and empties it. Unlike renaming, this lets `tail -f` and other
    /// processes that write the same log keep their open file.
    fn rotate(&self) -> io::Result<()> {
        let mut old = self.path.clone().into_os_string();
        old.push(".old");
        // The size limit must hold even if there is no room for the copy.
        drop(fs::copy(&self.path, old));
        // Windows cannot truncate a file through a handle that only appends.
        File::options().write(true).open(&self.path)?.set_len(0)
    }
}

impl Write for LogFile {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        if self.file.metadata()?.len() + line.len() as u64 > self.max_bytes {
            self.rotate()?;
        }
        self.file.write(line)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_log_moves_to_one_older_file() {
        let temporary = tempfile::tempdir().expect("a folder");
        let folder = temporary.path();
        let path = folder.join("log");
        fs::write(&path, "0\n").expect("the log of an earlier process");
        let read = |name| fs::read_to_string(folder.join(name)).expect("a file");

        let mut log = LogFile::open(&path, 4).expect("a log");
        log.write_all(b"1\n").expect("a line");
        assert_eq!(read("log"), "0\n1\n");
        for line in [b"2\n", b"3\n", b"4\n"] {
            log.write_all(line).expect("a line");
        }
        assert_eq!(read("log.old"), "2\n3\n");
        assert_eq!(read("log"), "4\n");
    }
}
