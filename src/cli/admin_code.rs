//! Tells the presenter how to reach the server. The terminal may be on a projector, so the admin
//! code is never printed there.

use std::{
    io::{self, IsTerminal as _},
    path::PathBuf,
};

use laggard_session::ServerInfo;
use laggard_support::{
    files::{WriteMode, state_folder, write_whole_file},
    io::describe_io_error,
};

/// The reason why the admin code was not written to a file.
#[derive(Debug, thiserror::Error)]
enum CodeFileError {
    #[error("you have no home folder; set XDG_STATE_HOME")]
    NoStateFolder,
    #[error("{} ({})", describe_io_error(.source), .path.display())]
    Io { path: PathBuf, source: io::Error },
}

/// Returns the server's addresses and its admin code. If standard output is a terminal, the code
/// goes to a private file, and the text names that file instead.
pub(super) fn startup_text(server: &ServerInfo) -> String {
    let links: Vec<String> = (0..server.addresses.len())
        .map(|index| server.join_url(index))
        .collect();
    let links = links.join("\nor ");
    let Some(codes) = &server.codes else {
        return links;
    };
    if !io::stdout().is_terminal() {
        return format!(
            "{links}\nadmin code, needed to inject faults: {}",
            codes.admin
        );
    }

    let port = server.addresses[0].rsplit(':').next().unwrap_or_default();
    match write_code(&codes.admin, port) {
        Ok(path) => format!(
            "{links}\nthe admin code, needed to inject faults, is in {}",
            path.display()
        ),
        Err(error) => format!("{links}\nthe admin code could not be saved: {error}"),
    }
}

/// Writes the code to a file and returns its path. Each port has its own file, because several
/// servers may be running.
fn write_code(code: &str, port: &str) -> Result<PathBuf, CodeFileError> {
    let folder = state_folder().ok_or(CodeFileError::NoStateFolder)?;
    let path = folder.join(format!("admin-code-{port}"));
    match write_whole_file(&path, &format!("{code}\n"), WriteMode::Private) {
        Ok(()) => Ok(path),
        Err(source) => Err(CodeFileError::Io { path, source }),
    }
}
