//! Standard output and error. A reader that went away (`laggard run … | head`) ends the program quietly.

use std::{
    io::{self, BufWriter, IsTerminal as _, Stdout, Write},
    path::Path,
    sync::{
        LazyLock, Mutex, PoisonError,
        atomic::{AtomicU8, Ordering},
    },
};

use laggard_preset::{
    io::describe_io_error,
    problem::{DocumentErrors, RenderStyle, quoted},
};

use crate::system::{WriteMode, write_whole_file};

/// The exit status for refused input or arguments.
pub(super) const EXIT_REFUSED: u8 = 2;

/// The exit status, or the message with which the program refuses its input.
pub(super) type CliResult<T = u8> = Result<T, String>;

static STDOUT: LazyLock<Mutex<BufWriter<Stdout>>> =
    LazyLock::new(|| Mutex::new(BufWriter::with_capacity(1 << 16, io::stdout())));
static FAILED_WRITE_STATUS: AtomicU8 = AtomicU8::new(EXIT_REFUSED);

/// Writes what is left of the output when it ends, also after a panic.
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

/// The text waits in a buffer until [`flush`], an error or the end of the program.
pub(super) fn print(text: &str) {
    write_or_exit(|out| out.write_all(text.as_bytes()));
}

pub(super) fn flush() {
    write_or_exit(Write::flush);
}

/// Ends the program after an error: results that nobody can read are useless. A closed pipe is no error.
fn write_or_exit(write: impl FnOnce(&mut BufWriter<Stdout>) -> io::Result<()>) {
    if let Err(error) = write(&mut STDOUT.lock().unwrap_or_else(PoisonError::into_inner)) {
        if error.kind() == io::ErrorKind::BrokenPipe {
            std::process::exit(0);
        }
        let _ = writeln!(
            io::stderr(),
            "error: standard output could not be written: {error}"
        );
        std::process::exit(FAILED_WRITE_STATUS.load(Ordering::Relaxed).into());
    }
}

/// Writes the result of a command to the file, or to standard output without one.
pub(super) fn write_output(text: &str, file: Option<&Path>) -> CliResult {
    match file {
        Some(path) => {
            write_whole_file(path, text, WriteMode::Replace)
                .map_err(|why| file_error(path, &why))?;
        }
        None => print(text),
    }
    Ok(0)
}

/// Prints to standard error, after everything that was printed before.
pub(super) fn print_error(text: &str) {
    flush();
    let newline = if text.ends_with('\n') { "" } else { "\n" };
    let _ = write!(io::stderr(), "{text}{newline}");
}

/// Reports an error after the start; returns the exit status.
pub(super) fn failure(error: &io::Error) -> u8 {
    print_error(&format!("laggard: {error}"));
    1
}

/// Says why a file was not written.
pub(super) fn file_error(path: &Path, error: &io::Error) -> String {
    format!(
        "error: {} cannot be written: {}",
        quoted(&path.to_string_lossy()),
        describe_io_error(error)
    )
}

/// Says that a file is in the way.
pub(super) fn exists_error(path: &Path, help: &str) -> String {
    format!(
        "error: the file {} already exists\nhelp: {help}",
        quoted(&path.to_string_lossy())
    )
}

/// The errors of a document, in colours if standard error may have them.
pub(super) fn document_error(problems: &DocumentErrors) -> String {
    let is_coloured =
        io::stderr().is_terminal() && std::env::var_os("NO_COLOR").is_none_or(|it| it.is_empty());
    problems.render(if is_coloured {
        RenderStyle::Styled
    } else {
        RenderStyle::Plain
    })
}

/// Says why `--watch` has no file to watch.
pub(super) fn watch_error(reason: &str) -> String {
    format!(
        "error: --watch needs the file of a preset, and {reason}\n\
         help: `laggard new mine` writes a file to begin with; then `laggard mine.yaml --watch`"
    )
}
