//! Standard output and error. A reader that went away (`laggard run … | head`) ends the program quietly.

use std::{
    io::{self, BufWriter, IsTerminal as _, Write},
    path::Path,
};

use crate::{
    scenario::problem::{DocumentErrors, RenderStyle, quoted},
    system::{WriteMode, describe_io_error, write_whole_file},
};

/// The exit status for refused input or arguments.
pub(super) const EXIT_REFUSED: u8 = 2;

/// The exit status, or the message with which the program refuses its input.
pub(super) type CliResult<T = u8> = Result<T, String>;

#[derive(Debug)]
pub(super) struct ConsoleOutput {
    out: BufWriter<io::Stdout>,
    /// The exit status if standard output cannot be written.
    pub(super) failed_write_status: u8,
}

impl Default for ConsoleOutput {
    fn default() -> Self {
        Self { out: BufWriter::with_capacity(1 << 16, io::stdout()), failed_write_status: EXIT_REFUSED }
    }
}

impl ConsoleOutput {
    pub(super) fn print(&mut self, text: &str) {
        self.print_bytes(text.as_bytes());
    }

    pub(super) fn print_bytes(&mut self, bytes: &[u8]) {
        exit_on_error(&self.out.write_all(bytes), self.failed_write_status);
    }

    /// Writes the result of a command to the file, or to standard output without one.
    pub(super) fn write_output(&mut self, text: &str, file: Option<&Path>) -> CliResult {
        match file {
            Some(path) => {
                write_whole_file(path, text, WriteMode::Replace).map_err(|why| file_error(path, &why))?;
            }
            None => self.print(text),
        }
        Ok(0)
    }

    pub(super) fn flush(&mut self) {
        exit_on_error(&self.out.flush(), self.failed_write_status);
    }

    /// Prints to standard error, after everything that was printed before.
    pub(super) fn error(&mut self, text: &str) {
        self.flush();
        let newline = if text.ends_with('\n') { "" } else { "\n" };
        let _ = write!(io::stderr(), "{text}{newline}");
    }

    /// As [`Self::error`]; returns the exit status.
    pub(super) fn refuse(&mut self, text: &str) -> u8 {
        self.error(text);
        EXIT_REFUSED
    }
}

impl Drop for ConsoleOutput {
    fn drop(&mut self) {
        self.flush();
    }
}

/// Ends the program: results that nobody can read are useless. A closed pipe is no error.
fn exit_on_error(written: &io::Result<()>, status: u8) {
    if let Err(error) = written {
        if error.kind() == io::ErrorKind::BrokenPipe {
            std::process::exit(0);
        }
        let _ = writeln!(io::stderr(), "error: standard output could not be written: {error}");
        std::process::exit(i32::from(status));
    }
}

/// Reports an error after the start; returns the exit status.
pub(super) fn failure(error: &io::Error) -> u8 {
    ConsoleOutput::default().error(&format!("laggard: {error}"));
    1
}

/// Says why a file was not written.
pub(super) fn file_error(path: &Path, error: &io::Error) -> String {
    format!("error: {} cannot be written: {}", quoted(&path.to_string_lossy()), describe_io_error(error))
}

/// The errors of a document, in colours if standard error may have them.
pub(super) fn document_error(problems: &DocumentErrors) -> String {
    let is_coloured =
        io::stderr().is_terminal() && std::env::var_os("NO_COLOR").is_none_or(|it| it.is_empty());
    problems.render(if is_coloured { RenderStyle::Styled } else { RenderStyle::Plain })
}
