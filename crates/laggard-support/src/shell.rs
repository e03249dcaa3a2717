//! Quotes arguments for command lines that the user pastes into a shell.
//!
//! On Windows, the environment only hints at the shell. So `cmd` and PowerShell both get double
//! quotes, and a wrong guess matters only for a word with one of the few characters that they treat
//! differently. The crate `shlex` quotes for the other shells.

use std::{env, path::Path};

use crate::platform_kind::Platform;

/// A shell, as far as its rules for quoting differ from those of the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shell {
    /// `sh` and its relatives, including Git Bash on Windows.
    Posix,
    /// The Command Prompt of Windows.
    Cmd,
    /// PowerShell. Before version 7.3, it drops the double quotes inside an argument.
    PowerShell,
}

impl Shell {
    /// Returns the shell that probably started the program.
    pub fn current() -> Self {
        Self::detect(Platform::CURRENT, |name| env::var_os(name).is_some())
    }

    /// Guesses the shell. `cmd` sets the variable `PROMPT`, and Git Bash sets `MSYSTEM`.
    fn detect(platform: Platform, is_set: impl Fn(&str) -> bool) -> Self {
        match platform {
            Platform::Unix => Self::Posix,
            Platform::Windows if is_set("PROMPT") => Self::Cmd,
            Platform::Windows if is_set("MSYSTEM") => Self::Posix,
            Platform::Windows => Self::PowerShell,
        }
    }

    /// Returns the text that continues a command on the next line. It is `None` if the command has
    /// to stay on one line, because `cmd` and PowerShell have no such mark in common.
    pub fn continuation(self) -> Option<&'static str> {
        (self == Self::Posix).then_some(" \\")
    }

    fn quote(self, word: &str) -> String {
        let punctuation = match self {
            Self::Posix => "-_./+:@%,=",
            Self::Cmd | Self::PowerShell => r"-_./+:=\",
        };
        let is_plain = |c: char| c.is_ascii_alphanumeric() || punctuation.contains(c);
        if !word.is_empty() && word.chars().all(is_plain) {
            return word.to_owned();
        }
        match self {
            Self::Posix => {
                let quoted = shlex::Quoter::new().allow_nul(true).quote(word);
                quoted.expect("only a NUL can be refused").into_owned()
            }
            Self::Cmd => format!("\"{}\"", escape_for_cmd(word)),
            Self::PowerShell => format!("\"{}\"", escape_for_powershell(word)),
        }
    }
}

/// Escapes the text between double quotes for `cmd`, and for the program, which splits its own
/// command line on Windows.
fn escape_for_cmd(word: &str) -> String {
    let mut escaped = String::new();
    let mut backslashes = 0;
    for (at, c) in word.char_indices() {
        let replacement = match c {
            '"' => Some("\"\""),
            // `cmd` expands `%NAME%` even in quotes, and a caret escapes only outside them.
            '%' if ends_with_variable(&word[..at]) => Some("\"^%\""),
            _ => None,
        };
        if let Some(replacement) = replacement {
            // The program halves the backslashes that come before a quote.
            escaped += &"\\".repeat(backslashes);
            escaped += replacement;
        } else {
            escaped.push(c);
        }
        backslashes = if c == '\\' { backslashes + 1 } else { 0 };
    }
    escaped + &"\\".repeat(backslashes)
}

/// Returns true if `text` ends with a percent sign and what may be the name of a variable.
fn ends_with_variable(text: &str) -> bool {
    text.rsplit_once('%').is_some_and(|(_, name)| {
        name.starts_with(|c: char| c.is_ascii_alphabetic())
            && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
    })
}

/// Escapes the text between double quotes for PowerShell, which also takes curly quotes for quotes.
fn escape_for_powershell(word: &str) -> String {
    let mut escaped = String::new();
    for c in word.chars() {
        match c {
            '"' => escaped.push('"'),
            '$' | '`' | '“' | '”' | '„' => escaped.push('`'),
            _ => {}
        }
        escaped.push(c);
    }
    escaped
}

/// Quotes an argument if the user's shell would split or expand it. A file name that a program would
/// take for an option gets `./` before it.
pub fn shell_quote(word: &str) -> String {
    let prefix = if word.starts_with('-') { "./" } else { "" };
    Shell::current().quote(&format!("{prefix}{word}"))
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
        let quote = |word| Shell::Posix.quote(word);
        assert_eq!(quote("favorite-color"), "favorite-color");
        assert_eq!(quote("my presets/a b.yaml"), "'my presets/a b.yaml'");
        assert_eq!(quote("it's"), r#""it's""#);
        assert_eq!(quote("{a,b}.yaml"), "'{a,b}.yaml'");
    }

    #[test]
    fn a_name_is_kept_from_looking_like_an_option() {
        assert_eq!(shell_quote("--x.yaml"), "./--x.yaml");
    }

    #[test]
    fn cmd_and_powershell_get_the_same_text_for_common_words() {
        for (word, quoted) in [
            (r"sub\mine.yaml", r"sub\mine.yaml"),
            (r"C:\my files\it's.yaml", r#""C:\my files\it's.yaml""#),
            (
                "network={loss: 1%, a: 2%}",
                r#""network={loss: 1%, a: 2%}""#,
            ),
            ("#a%20b%20c&seed=7", r##""#a%20b%20c&seed=7""##),
            (r#"title="a|b""#, r#""title=""a|b""""#),
            ("@a", r#""@a""#),
            ("", r#""""#),
        ] {
            assert_eq!(Shell::Cmd.quote(word), quoted);
            assert_eq!(Shell::PowerShell.quote(word), quoted);
        }
    }

    #[test]
    fn neither_cmd_nor_powershell_expands_anything() {
        assert_eq!(Shell::Cmd.quote("%PATH%.yaml"), r#""%PATH"^%".yaml""#);
        assert_eq!(Shell::Cmd.quote(r"a b\"), r#""a b\\""#);
        assert_eq!(Shell::PowerShell.quote("$a`.yaml"), r#""`$a``.yaml""#);
    }

    #[test]
    fn the_shell_follows_from_the_platform_and_the_environment() {
        let shell = |platform, set: &[&str]| Shell::detect(platform, |name| set.contains(&name));
        assert_eq!(shell(Platform::Unix, &["PROMPT"]), Shell::Posix);
        assert_eq!(shell(Platform::Windows, &[]), Shell::PowerShell);
        assert_eq!(shell(Platform::Windows, &["MSYSTEM"]), Shell::Posix);
        assert_eq!(shell(Platform::Windows, &["MSYSTEM", "PROMPT"]), Shell::Cmd);
    }
}
