//! Explains common YAML mistakes.
//!
//! The parser only names the rule that was broken. This module recognises the usual causes and says
//! what to write instead. Any other mistake keeps the parser's message.

use super::ByteRange;
use crate::problem::quoted;

/// An explanation that replaces the parser's message.
pub(super) struct SyntaxMistake {
    pub(super) range: ByteRange,
    pub(super) message: String,
    pub(super) help: String,
}

/// Finds the mistake for which the parser stopped at byte `at` of `text` with the message `why`.
pub(super) fn find_mistake(text: &str, at: usize, why: &str) -> Option<SyntaxMistake> {
    // YAML takes a line that begins with `%` for a directive, and may report the error only later.
    let is_about_directive = why.contains("directive") || why.contains("<document start>");
    let at = if is_about_directive {
        first_directive(text).unwrap_or(at)
    } else {
        at
    };

    let line = SourceLine::around(text, at);
    misplaced_tab(text, at, why)
        .or_else(|| reserved_first_character(line, at))
        .or_else(|| unquoted_colon(line, at))
        .or_else(|| bad_quoting(line, at, why))
        .or_else(|| missing_blank(text, line, why))
        .or_else(|| bad_structure(text, line, at, why))
}

/// Returns the offset of the first line that begins with `%`.
fn first_directive(text: &str) -> Option<usize> {
    if text.starts_with('%') {
        Some(0)
    } else {
        text.find("\n%").map(|newline| newline + 1)
    }
}

impl SyntaxMistake {
    fn new(range: ByteRange, message: impl Into<String>, help: impl Into<String>) -> Self {
        Self {
            range,
            message: message.into(),
            help: help.into(),
        }
    }
}

/// One line of the text. The offsets that its methods take and return refer to the whole text.
#[derive(Clone, Copy)]
struct SourceLine<'a> {
    text: &'a str,
    start: usize,
}

impl<'a> SourceLine<'a> {
    fn around(text: &'a str, at: usize) -> Self {
        let start = text[..at].rfind('\n').map_or(0, |newline| newline + 1);
        Self {
            text: text[start..].lines().next().unwrap_or_default(),
            start,
        }
    }

    /// Returns the nearest line above that is neither blank nor a comment.
    fn above(self, text: &'a str) -> Option<Self> {
        let before = |line: &Self| Some(Self::around(text, line.start.checked_sub(1)?));
        std::iter::successors(before(&self), before).find(|line| {
            let content = line.text.trim_start();
            !content.is_empty() && !content.starts_with('#')
        })
    }

    /// Returns the offset of the first character after the indentation and any list dashes.
    fn content(self) -> usize {
        let mut rest = self.text.trim_start();
        while let Some(item) = rest.strip_prefix("- ") {
            rest = item.trim_start();
        }
        self.start + self.text.len() - rest.len()
    }

    /// Returns the part of the line before the offset `at`, which may point at the line break.
    fn before(self, at: usize) -> &'a str {
        self.text.get(..at - self.start).unwrap_or(self.text)
    }

    fn from(self, at: usize) -> &'a str {
        self.text.get(at - self.start..).unwrap_or_default()
    }

    fn is_in_brackets(self, at: usize) -> bool {
        let before = self.before(at);
        before.matches(['{', '[']).count() > before.matches(['}', ']']).count()
    }

    /// Returns the offset and the text of the value that contains or follows the offset `at`.
    fn value(self, at: usize) -> (usize, &'a str) {
        let before = self.before(at);
        let in_brackets = self.is_in_brackets(at);
        let colon = if in_brackets {
            before.rfind(": ")
        } else {
            before.find(": ")
        };
        let start = colon
            .map_or(self.content(), |colon| self.start + colon + 2)
            .min(at);
        let rest = self.from(start);
        let value = rest.trim_start();
        let end = if in_brackets {
            value.find([',', ']', '}'])
        } else {
            value.find(" #")
        };
        let offset = start + rest.len() - value.len();
        let end = end.unwrap_or(value.len());
        (offset, value[..end].trim_end())
    }
}

/// Returns the advice to put `text` in quotes. A short text is shown in its quoted form.
fn quoting_help(text: &str) -> String {
    const MAX_SHOWN: usize = 36;
    let bare = ['"', '\'']
        .iter()
        .find_map(|quote| text.strip_prefix(*quote)?.strip_suffix(*quote));
    let text = bare.unwrap_or(text);
    let is_shown = text.chars().count() <= MAX_SHOWN && !text.contains('`');
    match (text.contains(['"', '\\']), is_shown) {
        (false, true) => format!("write {}", quoted(&format!("\"{text}\""))),
        (true, true) => format!(
            "write {}",
            quoted(&format!("'{}'", text.replace('\'', "''")))
        ),
        (false, false) => "put all of the text in double quotes".to_owned(),
        (true, false) => {
            "put all of the text in single quotes, and double each `'` inside it".to_owned()
        }
    }
}

/// Recognises a tab where YAML requires blanks. The parser may stop right after the tab, or at the
/// end of the line above it.
fn misplaced_tab(text: &str, at: usize, why: &str) -> Option<SyntaxMistake> {
    let line = SourceLine::around(text, at);
    let is_indentation = |tab: usize| SourceLine::around(text, tab).before(tab).trim().is_empty();
    let blames_tab = why.contains("tab");
    let near = if text[..at].ends_with('\t') {
        at - 1
    } else {
        at
    };

    let tab = if blames_tab
        && let Some(column) = line.text.find('\t')
        && is_indentation(line.start + column)
    {
        line.start + column
    } else if text[near..].starts_with('\t') {
        near
    } else if blames_tab {
        near + text[near..].find('\t')?
    } else {
        return None;
    };

    let help = if is_indentation(tab) {
        "indent with spaces, two for each level"
    } else {
        "write a space instead"
    };
    Some(SyntaxMistake::new(
        ByteRange::at(tab),
        "YAML allows only spaces here, not a tab",
        help,
    ))
}

/// Recognises unquoted text whose first character has a special meaning in YAML.
fn reserved_first_character(line: SourceLine<'_>, at: usize) -> Option<SyntaxMistake> {
    let (start, value) = line.value(at);
    let before = line.before(at);
    let first = value.chars().next()?;
    let is_text = match first {
        '%' | '@' | '`' => start == at,
        '*' | '&' | '|' | '>' | ',' | ']' | '}' | '?' | '-' => start == at && before.contains(": "),
        // The parser read a list or a map, and stopped at the text after its closing bracket.
        '{' | '[' => {
            start < at && !line.is_in_brackets(at) && before.trim_end().ends_with(['}', ']'])
        }
        _ => false,
    };
    if !is_text {
        return None;
    }

    let range = ByteRange::at(start);
    if first == '-' {
        let help = format!(
            "begin it on the next line; if it is text, {}",
            quoting_help(value)
        );
        return Some(SyntaxMistake::new(
            range,
            "a list cannot begin on the same line as its setting",
            help,
        ));
    }
    if before.trim().is_empty() {
        let help = "begin it with a setting, or with `#` if it is a comment";
        let message = format!("a line cannot begin with {}", quoted(&first.to_string()));
        return Some(SyntaxMistake::new(range, message, help));
    }
    let message = match first {
        '`' => "text that begins with a backquote needs quotes".to_owned(),
        first => format!("text that begins with `{first}` needs quotes"),
    };
    let more = match first {
        '*' => "; without quotes it refers to a value marked with `&`, but no value has that mark",
        '|' | '>' => ", or begin the text on the next line",
        _ => "",
    };
    Some(SyntaxMistake::new(
        range,
        message,
        quoting_help(value) + more,
    ))
}

/// Recognises unquoted text that contains a colon, as in `say: Alice: hello`.
fn unquoted_colon(line: SourceLine<'_>, at: usize) -> Option<SyntaxMistake> {
    let (start, value) = line.value(at);
    let ends_a_name = line
        .from(at)
        .strip_prefix(':')
        .is_some_and(|rest| rest.is_empty() || rest.starts_with(' '));
    let is_in_value = start < at && at < start + value.len() && line.before(at).contains(": ");
    if !ends_a_name || !is_in_value || value.starts_with(['[', '{']) {
        return None;
    }
    let message = "text that contains `:` followed by a space needs quotes";
    Some(SyntaxMistake::new(
        ByteRange::at(at),
        message,
        quoting_help(value),
    ))
}

/// Recognises text after a closing quote, an unknown escape, and a quote that is never closed.
fn bad_quoting(line: SourceLine<'_>, at: usize, why: &str) -> Option<SyntaxMistake> {
    let (message, help) = if why.contains("trailing content after") {
        let (_, value) = line.value(at);
        (
            "the text continues after its closing quote",
            quoting_help(value),
        )
    } else if why.contains("unknown escape") {
        let help = "write `\\\\` for a backslash, or put the text in single quotes";
        (
            "a `\\` in this text does not begin a known escape, such as `\\n`",
            help.to_owned(),
        )
    } else if why.contains("escape code") || why.contains("hexadecimal") {
        let help = "write the character itself, or its whole code, as in `\\U0001F389`";
        (
            "an escape in this text is the code of no character",
            help.to_owned(),
        )
    } else if why.contains("quoted scalar") {
        let help = "close the quote, or indent every line of the text deeper than its setting";
        (
            "this quote is not closed before the next setting or the end of the file",
            help.to_owned(),
        )
    } else {
        return None;
    };
    Some(SyntaxMistake::new(ByteRange::at(at), message, help))
}

/// Recognises a missing blank, as in `seed:1` or `-say: hello`.
fn missing_blank(text: &str, line: SourceLine<'_>, why: &str) -> Option<SyntaxMistake> {
    let item = line.text.trim_start();
    if why.contains("'-'") && item.starts_with('-') {
        let at = line.start + line.text.len() - item.len();
        return Some(missing_space(at, '-', &item.replacen('-', "- ", 1)));
    }
    if !why.contains("mapping values") && !why.contains("expect ':'") {
        return None;
    }
    // The parser may notice the mistake only in the next line.
    glued_value(line).or_else(|| glued_value(line.above(text)?))
}

/// Returns the mistake of a `sign` at `at` that no space follows.
fn missing_space(at: usize, sign: char, corrected: &str) -> SyntaxMistake {
    let message = format!("a space is missing after this `{sign}`");
    SyntaxMistake::new(
        ByteRange::at(at),
        message,
        format!("write {}", quoted(corrected)),
    )
}

/// Finds a value that follows the colon of its key without a space.
fn glued_value(line: SourceLine<'_>) -> Option<SyntaxMistake> {
    let (name, value) = line.from(line.content()).trim_end().split_once(':')?;
    let is_name = !name.is_empty() && name.chars().all(|c| c.is_alphanumeric() || c == '_');
    if !is_name || value.is_empty() || value.starts_with(' ') {
        return None;
    }
    Some(missing_space(
        line.content() + name.len(),
        ':',
        &format!("{name}: {value}"),
    ))
}

/// Recognises wrong indentation and brackets that are not closed.
fn bad_structure(text: &str, line: SourceLine<'_>, at: usize, why: &str) -> Option<SyntaxMistake> {
    let begins = line.start + line.text.len() - line.text.trim_start().len();
    let here =
        |message: &str, help: &str| Some(SyntaxMistake::new(ByteRange::at(at), message, help));
    if why.contains("mapping values") && line.above(text).is_some() {
        let message = "this is indented under a setting that already has a value";
        let help = "align it with the setting above; if it continues the previous line, put the \
                    whole text in quotes";
        Some(SyntaxMistake::new(
            ByteRange {
                start: begins,
                end: at,
            },
            message,
            help,
        ))
    } else if why.contains("did not find expected key") && begins == at {
        let help = "align it with the settings or steps that it belongs to";
        here("this line is not aligned with any line above it", help)
    } else if why.contains("expected ','") {
        let help = "close the bracket; text that contains any of `, [ ] { }` needs quotes here";
        here("a `,` or a closing bracket is missing before this", help)
    } else if why == "invalid indentation" {
        let help = "close the bracket, or indent this line deeper";
        here("a bracket that was opened above is still open here", help)
    } else {
        None
    }
}
