//! `laggard new`: a first lesson to change, in a file of its own.

use std::{io::ErrorKind, path::Path};

use crate::{
    system::{WriteMode, write_whole_file},
    terminal::shell::shell_quote,
};

use super::output::{CliResult, exists_error, file_error, print, write_output};

/// A short but complete lesson. Its comments say where to change it.
const LESSON: &str = include_str!("../../assets/first-lesson.yaml");
/// The lesson's own name for its file.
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
    write_whole_file(path, &LESSON.replace(NAME, &name), WriteMode::New).map_err(|error| {
        match error.kind() {
            ErrorKind::AlreadyExists => {
                exists_error(path, "`laggard new NAME` writes to another file")
            }
            _ => file_error(path, &error),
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
