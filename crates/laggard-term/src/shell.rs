//! Quotes arguments for command lines that the user pastes into a shell.

use std::path::Path;

/// Quotes a file name if a shell would split or expand it, or a program would take it for an
/// option.
pub fn shell_quote(word: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_./+:@%,=".contains(c);
    if !word.is_empty() && !word.starts_with('-') && word.chars().all(is_plain) {
        return word.to_owned();
    }
    let prefix = if word.starts_with('-') { "./" } else { "" };
    format!("'{prefix}{}'", word.replace('\'', r"'\''"))
}

/// Formats changes of the form `PATH=VALUE` as options, such as `--set levels=all --set 'a=b c'`.
pub fn set_options(changes: &[String]) -> String {
    changes
        .iter()
        .map(|change| format!("--set {}", shell_quote(change)))
        .collect::<Vec<_>>()
        .join(" ")
}

/// Returns `arguments`, followed by the option `--program` if there is a `program`.
pub fn with_program_option(arguments: &str, program: Option<&Path>) -> String {
    match program.map(Path::to_string_lossy) {
        Some(file) => format!("{arguments} --program {}", shell_quote(&file)),
        None => arguments.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shell_takes_every_name_for_one_word() {
        assert_eq!(shell_quote("favorite-color"), "favorite-color");
        assert_eq!(shell_quote("my presets/a b.yaml"), "'my presets/a b.yaml'");
        assert_eq!(shell_quote("it's"), r"'it'\''s'");
        assert_eq!(shell_quote("--x.yaml"), "'./--x.yaml'");
    }
}
