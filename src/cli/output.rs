//! Standard output and error. A reader that went away (`laggard run … | head`) ends the program quietly.

use std::{
    io::{self, BufWriter, IsTerminal as _, Write},
    path::Path,
};

use crate::{
    scenario::problem::quoted,
    system::describe_io_error,
    system::{WriteMode, write_whole_file},
};

/// The exit status for refused input or arguments.
pub(super) const EXIT_REFUSED: u8 = 2;

#[derive(Debug)]
pub(super) struct ConsoleOutput {
    out: BufWriter<io::Stdout>,
}

impl Default for ConsoleOutput {
    fn default() -> Self {
        Self { out: BufWriter::with_capacity(1 << 16, io::stdout()) }
    }
}

impl ConsoleOutput {
    pub(super) fn print(&mut self, text: &str) {
        self.print_bytes(text.as_bytes());
    }

    pub(super) fn print_bytes(&mut self, bytes: &[u8]) {
        exit_on_error(&self.out.write_all(bytes));
    }

    /// Writes to the file, or to standard output without one. Returns the exit status.
    pub(super) fn write_output(&mut self, text: &str, file: Option<&Path>) -> u8 {
        let Some(path) = file else {
            self.print(text);
            return 0;
        };
        write_whole_file(path, text, WriteMode::Replace)
            .map_or_else(|error| self.refuse_file(path, &error), |()| 0)
    }

    /// Says why a file was not written; returns the exit status.
    pub(super) fn refuse_file(&mut self, path: &Path, error: &io::Error) -> u8 {
        let (path, why) = (quoted(&path.to_string_lossy()), describe_io_error(error));
        self.refuse(&format!("error: {path} cannot be written: {why}"))
    }

    pub(super) fn flush(&mut self) {
        exit_on_error(&self.out.flush());
    }

    /// Prints to standard error, after everything that was printed before.
    pub(super) fn error(&mut self, text: &str) {
        exit_on_error(&self.out.flush());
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
        exit_on_error(&self.out.flush());
    }
}

/// Ends the program: results that nobody can read are useless. A closed pipe is no error.
fn exit_on_error(written: &io::Result<()>) {
    if let Err(error) = written {
        if error.kind() == io::ErrorKind::BrokenPipe {
            std::process::exit(0);
        }
        let _ = writeln!(io::stderr(), "error: standard output could not be written: {error}");
        std::process::exit(i32::from(EXIT_REFUSED));
    }
}

/// True if messages on standard error may have colours.
pub(super) fn is_coloured() -> bool {
    io::stderr().is_terminal() && std::env::var_os("NO_COLOR").is_none_or(|value| value.is_empty())
}
