//! Writes to standard output, standard error and output files. If the reader of a pipe goes away,
//! as in `laggard run … | head`, the rest is discarded quietly, and the command keeps its exit status.

use std::{
    io::{self, BufWriter, Stdout, Write},
    path::{Path, PathBuf},
    sync::{
        LazyLock, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, AtomicU8, Ordering},
    },
};

use laggard_preset::problem::quoted;
use laggard_support::{
    files::{WriteMode, YAML_EXTENSIONS, check_output, has_extension, write_whole_file},
    io::describe_io_error,
};

use super::error::{CliError, CliResult, EXIT_REFUSED};

/// The reason why a file was not written.
#[derive(Debug, thiserror::Error)]
pub(super) enum FileError {
    #[error("{} cannot be written: {}", quoted(&.path.to_string_lossy()), describe_io_error(.source))]
    Write { path: PathBuf, source: io::Error },
    #[error("{} may be a preset or a program, and this result is neither\nhelp: choose another name for the output", quoted(&.0.to_string_lossy()))]
    OtherKind(PathBuf),
    #[error("the file {} already exists\nhelp: {help}", quoted(&.path.to_string_lossy()))]
    Exists { path: PathBuf, help: &'static str },
}

#[derive(Debug, thiserror::Error)]
#[error("standard output could not be written: {0}")]
struct StdoutError(io::Error);

/// The status that a shell reports for a program that SIGPIPE has ended.
const EXIT_CLOSED_PIPE: i32 = 141;
const BUFFER_BYTES: usize = 64 * 1024;
/// The limit of [`REDIRECTED`].
const MAX_REDIRECTED_BYTES: usize = 1 << 30;

static STDOUT: LazyLock<Mutex<BufWriter<Stdout>>> =
    LazyLock::new(|| Mutex::new(BufWriter::with_capacity(BUFFER_BYTES, io::stdout())));
/// The text that has been printed for the file of `-o`, while [`redirect`] runs a command.
static REDIRECTED: Mutex<Option<String>> = Mutex::new(None);
/// True if the command has no further use once nobody reads its output.
static ENDS_WITH_READER: AtomicBool = AtomicBool::new(false);
static IS_READER_GONE: AtomicBool = AtomicBool::new(false);
static FAILED_WRITE_STATUS: AtomicU8 = AtomicU8::new(EXIT_REFUSED);

/// Flushes standard output when it is dropped, even after a panic.
#[derive(Debug)]
pub(super) struct OutputGuard;

impl Drop for OutputGuard {
    fn drop(&mut self) {
        flush();
    }
}

/// Chooses the exit status for the case that standard output cannot be written.
#[cfg(feature = "native")]
pub(super) fn set_failed_write_status(status: u8) {
    FAILED_WRITE_STATUS.store(status, Ordering::Relaxed);
}

/// Lets a command that may never end stop at a closed pipe.
pub(super) fn end_with_reader() {
    ENDS_WITH_READER.store(true, Ordering::Relaxed);
}

/// Prints to standard output. The text is buffered until [`flush`], an error message or the end of
/// the program.
pub(super) fn print(text: &str) {
    write_or_exit(|out| match &mut *redirected() {
        None => out.write_all(text.as_bytes()),
        Some(result) if result.len() + text.len() > MAX_REDIRECTED_BYTES => Err(io::Error::other(
            "-o takes at most 1 GiB; use --format and `> FILE` instead",
        )),
        Some(result) => {
            result.push_str(text);
            Ok(())
        }
    });
}

pub(super) fn flush() {
    write_or_exit(Write::flush);
}

/// Calls `write`, and ends the program if it fails. A closed pipe is no error.
fn write_or_exit(write: impl FnOnce(&mut BufWriter<Stdout>) -> io::Result<()>) {
    if IS_READER_GONE.load(Ordering::Relaxed) {
        return;
    }
    if let Err(error) = write(&mut STDOUT.lock().unwrap_or_else(PoisonError::into_inner)) {
        let is_closed = error.kind() == io::ErrorKind::BrokenPipe;
        if is_closed && !ENDS_WITH_READER.load(Ordering::Relaxed) {
            return IS_READER_GONE.store(true, Ordering::Relaxed);
        }
        #[cfg(feature = "native")]
        laggard_program::end_all_processes();
        if is_closed {
            std::process::exit(EXIT_CLOSED_PIPE);
        }
        let _ = writeln!(io::stderr(), "{}", CliError::from(StdoutError(error)));
        std::process::exit(FAILED_WRITE_STATUS.load(Ordering::Relaxed).into());
    }
}

/// Prints the whole result of a command that has succeeded.
#[expect(
    clippy::unnecessary_wraps,
    reason = "it is the last expression of a command"
)]
pub(super) fn print_result(text: &str) -> CliResult {
    print(text);
    Ok(0)
}

/// Runs `command`, and writes what it prints to `file`, if there is one. The file stays as it is if
/// the command is refused, is interrupted or prints nothing.
pub(super) fn redirect(file: Option<&Path>, command: impl FnOnce() -> CliResult) -> CliResult {
    let Some(path) = file else { return command() };
    check_file(path)?;
    if path.exists() && (has_extension(path, YAML_EXTENSIONS) || has_extension(path, &["py"])) {
        return Err(FileError::OtherKind(path.to_owned()).into());
    }
    *redirected() = Some(String::new());
    let status = command();
    let text = redirected().take().unwrap_or_default();
    if status.is_ok() && !text.is_empty() {
        write_file(path, &text, WriteMode::Replace)?;
    }
    status
}

fn redirected() -> MutexGuard<'static, Option<String>> {
    REDIRECTED.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Returns true if [`print()`] writes to a terminal.
#[cfg(feature = "native")]
pub(super) fn prints_to_terminal() -> bool {
    redirected().is_none() && io::IsTerminal::is_terminal(&io::stdout())
}

/// Fails if it is already certain that no output can be written to `path`.
pub(super) fn check_file(path: &Path) -> Result<(), FileError> {
    check_output(path).map_err(|source| FileError::Write {
        path: path.to_owned(),
        source,
    })
}

pub(super) fn write_file(path: &Path, text: &str, mode: WriteMode) -> Result<(), FileError> {
    write_whole_file(path, text, mode).map_err(|source| FileError::Write {
        path: path.to_owned(),
        source,
    })
}

/// Writes a file that must not exist yet. If it does, the error ends with `help`.
pub(super) fn create_file(path: &Path, text: &str, help: &'static str) -> Result<(), FileError> {
    write_whole_file(path, text, WriteMode::New).map_err(|source| {
        let path = path.to_owned();
        match source.kind() {
            io::ErrorKind::AlreadyExists => FileError::Exists { path, help },
            _ => FileError::Write { path, source },
        }
    })
}

/// Prints to standard error, after everything that was printed before.
pub(super) fn print_error(text: &str) {
    flush();
    let newline = if text.ends_with('\n') { "" } else { "\n" };
    let _ = write!(io::stderr(), "{text}{newline}");
}

impl CliError {
    /// Prints the error to standard error.
    pub(super) fn print(&self) {
        print_error(&self.to_string());
    }
}

/// Prints an error of a screen or server that was already running. Returns the exit status.
pub(super) fn report_failure(error: &io::Error) -> u8 {
    print_error(&format!("laggard: {error}"));
    1
}

/// Returns where the results are printed.
#[cfg(feature = "native")]
pub(super) fn page() -> laggard_report::figure_tables::Page {
    use laggard_report::figure_tables::Page;

    match laggard_term::platform::terminal_size() {
        Ok((columns @ 1.., _)) if prints_to_terminal() => Page::Terminal(columns.into()),
        _ => Page::Unbounded,
    }
}
