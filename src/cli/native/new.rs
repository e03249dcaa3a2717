//! `laggard new`: writes a first lesson or the template of a replica to a file, for the user to edit.

use std::path::Path;

use laggard_program::{TEMPLATE, is_python_file};
use laggard_screen::presets::LAB_STAGES;
use laggard_support::{
    files::{YAML_EXTENSIONS, has_extension},
    shell::{shell_quote, with_program_option},
};

use crate::cli::{
    error::CliResult,
    output::{FileError, create_file, print, print_result},
};

/// A short but complete lesson. Its comments say where to change it.
const LESSON: &str = include_str!("../../../assets/first-lesson.yaml");
/// The default file name. The lesson's text mentions it too.
const NAME: &str = "my-lesson.yaml";

pub(super) fn new(name: Option<&str>) -> CliResult {
    let name = name.unwrap_or(NAME);
    if is_python_file(Path::new(name)) {
        new_program(name)
    } else {
        new_lesson(name)
    }
}

fn new_program(name: &str) -> CliResult {
    create(name, TEMPLATE)?;
    let first_stage = with_program_option(LAB_STAGES[0], Some(Path::new(name)));
    let typed = shell_quote(name);
    print(&format!(
        "{name} is a replica that answers clients but sends nothing to its peers.\nWatch it fail \
         the first stage of the lab, then edit it:\n"
    ));
    print_result(&format!(
        "  laggard {first_stage} --watch\n  laggard grade lab {typed}\n"
    ))
}

fn new_lesson(name: &str) -> CliResult {
    let name = if has_extension(name, YAML_EXTENSIONS) {
        name.to_owned()
    } else {
        format!("{name}.yaml")
    };

    create(&name, &LESSON.replace(NAME, &name))?;

    let typed = shell_quote(&name);
    print(&format!(
        "{name} is a complete lesson. Watch it, then edit it:\n"
    ));
    print_result(&format!("  laggard {typed}\n  laggard check {typed}\n"))
}

fn create(name: &str, text: &str) -> Result<(), FileError> {
    create_file(
        Path::new(name),
        text,
        "`laggard new NAME` writes to another file",
    )
}
