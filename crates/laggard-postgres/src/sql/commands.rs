//! The statements that change the state of a session: its transaction, savepoints and settings.

use super::tokens::{Token, TokenKind, Tokens};

/// The server cuts a name after this many bytes.
const MAX_NAME_LENGTH: usize = 63;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum SessionCommand {
    Commit,
    Rollback,
    Savepoint(String),
    Release(String),
    RollbackTo(String),
    /// `SET`, `RESET`, or a query that calls `set_config`.
    Set(Assignment),
    DiscardAll,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Assignment {
    /// The name in lower case. Several calls of `set_config` have their names joined by spaces.
    pub(crate) name: String,
    /// The first value without its quotes, or `None` for the default.
    pub(crate) value: Option<String>,
    /// Whether it lasts only until the end of the transaction.
    pub(crate) is_local: bool,
}

impl SessionCommand {
    pub(super) fn parse(text: &str) -> Option<Self> {
        let tokens: Vec<Token<'_>> = Tokens::new(text)
            .take_while(|token| token.text != ";")
            .take(12)
            .collect();
        let (first, rest) = tokens.split_first()?;
        let has = |word| rest.iter().any(|token| token.is(word));
        let savepoint = || savepoint_name(*rest.last()?);
        match first.text.to_ascii_lowercase().as_str() {
            "savepoint" => savepoint().map(Self::Savepoint),
            "release" => savepoint().map(Self::Release),
            "rollback" if has("to") => savepoint().map(Self::RollbackTo),
            "rollback" | "abort" if !has("prepared") => Some(Self::Rollback),
            "commit" | "end" if !has("prepared") => Some(Self::Commit),
            "discard" if has("all") => Some(Self::DiscardAll),
            "set" | "reset" => assignment(rest).map(Self::Set),
            _ => None,
        }
    }

    pub(super) fn of_set_config(text: &str) -> Option<Self> {
        let tokens: Vec<Token<'_>> = Tokens::new(text).collect();
        let calls: Vec<_> = tokens
            .windows(5)
            .filter(|call| call[0].is("set_config"))
            .collect();
        let names: Vec<String> = calls.iter().map(|call| unquoted(call[2])).collect();
        let assignment = Assignment {
            name: names.join(" ").to_lowercase(),
            value: Some(unquoted(calls.first()?[4])),
            is_local: tokens.iter().any(|token| token.is("true")),
        };
        tokens[0].is("select").then_some(Self::Set(assignment))
    }
}

fn savepoint_name(token: Token<'_>) -> Option<String> {
    let mut name = token.name()?.to_owned();
    if token.kind == TokenKind::Word {
        name.make_ascii_lowercase();
    }
    while name.len() > MAX_NAME_LENGTH {
        name.pop();
    }
    Some(name)
}

fn assignment(tokens: &[Token<'_>]) -> Option<Assignment> {
    let is_local = tokens.first()?.is("local");
    let mut tokens = tokens
        .iter()
        .skip_while(|token| token.is_any(&["local", "session"]))
        .peekable();
    let mut name = tokens.next()?.name()?.to_owned();
    while tokens.next_if(|token| token.text == ".").is_some() {
        name.push('.');
        name.push_str(tokens.next()?.name()?);
    }
    let value = tokens.find(|token| !token.is_any(&["=", "to", "default"]));
    Some(Assignment {
        name: name.to_lowercase(),
        value: value.copied().map(unquoted),
        is_local,
    })
}

fn unquoted(token: Token<'_>) -> String {
    let quoted = token
        .text
        .split_once('\'')
        .and_then(|(_, rest)| rest.strip_suffix('\''));
    quoted
        .or(token.name())
        .unwrap_or(token.text)
        .replace("''", "'")
}

#[cfg(test)]
mod tests {
    use super::{SessionCommand::*, *};

    #[test]
    fn each_spelling_of_a_command_is_known() {
        let unit = Assignment {
            name: "laggard.unit".into(),
            value: Some("it's".into()),
            is_local: true,
        };
        for (text, expected) in [
            (
                "ROLLBACK WORK TO SAVEPOINT One;",
                Some(RollbackTo("one".into())),
            ),
            (r#"release "One""#, Some(Release("One".into()))),
            ("abort and chain", Some(Rollback)),
            ("rollback prepared 'a'", None),
            ("SET LOCAL laggard.unit TO 'it''s'", Some(Set(unit.clone()))),
        ] {
            assert_eq!(SessionCommand::parse(text), expected, "{text}");
        }
        let call = "select set_config('laggard.unit', 'it''s', true)";
        assert_eq!(SessionCommand::of_set_config(call), Some(Set(unit)));
    }
}
