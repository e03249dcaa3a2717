//! Words for a command line that a person pastes into a shell.

/// Quotes a file name where a shell, or an option parser, would not take it for one name.
pub fn shell_quote(word: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_./+:@%,=".contains(c);
    if !word.is_empty() && !word.starts_with('-') && word.chars().all(is_plain) {
        return word.to_owned();
    }
    let prefix = if word.starts_with('-') { "./" } else { "" };
    format!("'{prefix}{}'", word.replace('\'', r"'\''"))
}

/// Changes of a preset, each `PATH=VALUE`, as options: `--set levels=all --set 'a=b c'`.
pub fn set_options(changes: &[String]) -> String {
    changes
        .iter()
        .map(|change| format!("--set {}", shell_quote(change)))
        .collect::<Vec<_>>()
        .join(" ")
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
