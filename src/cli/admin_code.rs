//! Tells the presenter how to reach the server. A terminal may stand on a projector, so it never shows the admin code.

use std::io::{self, IsTerminal as _};

use laggard_lab::{ServerInfo, files::state_folder};
use laggard_preset::io::describe_io_error;

use crate::system::{WriteMode, write_whole_file};

/// Every address, and the admin code for a program that reads standard output. A terminal gets the name of a private file
/// with the code.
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
    match write_code(
        &codes.admin,
        server.addresses[0].rsplit(':').next().unwrap_or_default(),
    ) {
        Ok(file) => format!("{links}\nthe admin code, needed to inject faults, is in {file}"),
        Err(why) => format!("{links}\nthe admin code could not be saved: {why}"),
    }
}

/// Returns the name of the file. Each port has its own, because several servers may run.
fn write_code(code: &str, port: &str) -> Result<String, String> {
    let folder = state_folder().ok_or("you have no home folder; set XDG_STATE_HOME")?;
    let file = folder.join(format!("admin-code-{port}"));
    let name = file.display().to_string();
    match write_whole_file(&file, &format!("{code}\n"), WriteMode::Private) {
        Ok(()) => Ok(name),
        Err(error) => Err(format!("{} ({name})", describe_io_error(&error))),
    }
}
