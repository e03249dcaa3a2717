//! `laggard new`: writes a first lesson to a file, for the user to edit.

use std::{io::ErrorKind, path::Path};

use laggard_support::files::{WriteMode, write_whole_file};
use laggard_term::shell::shell_quote;

use super::{
    error::CliResult,
    output::{FileError, print, write_output},
};

/// A short but complete lesson. Its comments say where to change it.
const LESSON: &str = include_str!("../../assets/first-lesson.yaml");
/// The default file name. The lesson's text mentions it too.
const NAME: &str = "my-lesson.yaml";

pub(super) fn new(name: Option<&str>) -> CliResult {
    let name = name.unwrap_or(NAME);
    let is_yaml = Path::new(name)
        .extension()
        .is_some_and(|ending| ending == "yaml" || ending == "yml");
    let name = if is_yaml {
        name.to_owned()
    } else {
        format!("{name}.yaml")
    };

    let path = Path::new(&name);
    write_whole_file(path, &LESSON.replace(NAME, &name), WriteMode::New).map_err(|source| {
        let path = path.to_owned();
        match source.kind() {
            ErrorKind::AlreadyExists => FileError::Exists {
                path,
                help: "`laggard new NAME` writes to another file",
            },
            _ => FileError::Write { path, source },
        }
    })?;

    let typed = shell_quote(&name);
    print(&format!(
        "{name} is a complete lesson. Watch it, then edit it:\n"
    ));
    write_output(
        &format!("  laggard {typed}\n  laggard check {typed}\n"),
        None,
    )
}
