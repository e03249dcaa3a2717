//! Explains common YAML mistakes. The parser names the broken rule; this file says what to write instead. Other mistakes
//! keep the message of the parser.

use super::ByteRange;
use crate::problem::quoted;

/// A message that replaces that of the parser.
pub(super) struct SyntaxMistake {
    pub(super) range: ByteRange,
    pub(super) message: String,
    pub(super) help: String,
}

/// Finds the mistake for which the parser stopped at byte `at` of `text` with the message `why`.
pub(super) fn find_mistake(text: &str, at: usize, why: &str) -> Option<SyntaxMistake> {
    // A line that begins with `%` is a directive. The parser may notice only later that it is invalid.
    let directive = || {
        if text.starts_with('%') {
            Some(0)
        } else {
            text.find("\n%").map(|newline| newline + 1)
        }
    };
    let is_directive = ["directive", "<document start>"]
        .iter()
        .any(|word| why.contains(word));
    let at = if is_directive {
        directive().unwrap_or(at)
    } else {
        at
    };
    let line = SourceLine::around(text, at);
    tab(text, at, why)
        .or_else(|| opening(line, at))
        .or_else(|| colon(line, at))
        .or_else(|| quote(line, at, why))
        .or_else(|| spacing(text, line, why))
        .or_else(|| structure(text, line, at, why))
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

/// One line of the text and where it begins.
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

    /// The nearest line above that is neither blank nor a comment.
    fn above(self, text: &'a str) -> Option<Self> {
        let before = |line: &Self| Some(Self::around(text, line.start.checked_sub(1)?));
        std::iter::successors(before(&self), before).find(|line| {
            let said = line.text.trim_start();
            !said.is_empty() && !said.starts_with('#')
        })
    }

    /// The offset of its first character after blanks and the dashes of list items.
    fn content(self) -> usize {
        let mut rest = self.text.trim_start();
        while let Some(item) = rest.strip_prefix("- ") {
            rest = item.trim_start();
        }
        self.start + self.text.len() - rest.len()
    }

    /// The part before the byte `at`, which may lie in the line break.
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

    /// The value around or after the byte `at`, and its offset.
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
        (
            start + rest.len() - value.len(),
            value[..end.unwrap_or(value.len())].trim_end(),
        )
    }
}

/// Help for a text that needs quotes; shows a short text in its quotes.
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
            "put all of the text in single quotes, and write each `'` in it twice".to_owned()
        }
    }
}

/// A tab where YAML wants blanks. The parser may stop right behind it, or at the end of the line above.
fn tab(text: &str, at: usize, why: &str) -> Option<SyntaxMistake> {
    let line = SourceLine::around(text, at);
    let indents = |tab: usize| SourceLine::around(text, tab).before(tab).trim().is_empty();
    let near = at.saturating_sub(usize::from(text[..at].ends_with('\t')));
    let tab = match line
        .text
        .find('\t')
        .map(|tab| line.start + tab)
        .filter(|tab| indents(*tab))
    {
        Some(tab) if why.contains("tab") => tab,
        _ if text[near..].starts_with('\t') => near,
        _ if why.contains("tab") => near + text[near..].find('\t')?,
        _ => return None,
    };
    let help = if indents(tab) {
        "indent with blanks, two for each level"
    } else {
        "write a blank instead"
    };
    Some(SyntaxMistake::new(
        (tab, tab + 1),
        "a tab stands where YAML takes only blanks",
        help,
    ))
}

/// A text that begins with a character that means something else there.
fn opening(line: SourceLine<'_>, at: usize) -> Option<SyntaxMistake> {
    let (start, value) = line.value(at);
    let before = line.before(at);
    let first = value.chars().next()?;
    let is_text = match first {
        '%' | '@' | '`' => start == at,
        '*' | '&' | '|' | '>' | ',' | ']' | '}' | '?' | '-' => start == at && before.contains(": "),
        // The parser took it for a list or a map, and stops at what follows that.
        '{' | '[' => {
            start < at && !line.is_in_brackets(at) && before.trim_end().ends_with(['}', ']'])
        }
        _ => false,
    };
    if !is_text {
        return None;
    }
    let range = (start, start + 1);
    if first == '-' {
        let help = format!(
            "begin it on the next line; if it is text, {}",
            quoting_help(value)
        );
        return Some(SyntaxMistake::new(
            range,
            "a list does not begin on the line of its setting",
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
        '*' => "; without quotes it stands for a value marked with `&`, and none is marked so",
        '|' | '>' => ", or begin the text on the next line",
        _ => "",
    };
    Some(SyntaxMistake::new(
        range,
        message,
        quoting_help(value) + more,
    ))
}

/// `say: Alice: hello`
fn colon(line: SourceLine<'_>, at: usize) -> Option<SyntaxMistake> {
    let (start, value) = line.value(at);
    let ends_a_name = line
        .from(at)
        .strip_prefix(':')
        .is_some_and(|rest| rest.is_empty() || rest.starts_with(' '));
    let is_in_value = start < at && at < start + value.len() && line.before(at).contains(": ");
    let message = "text that has a `:` before a blank needs quotes";
    (ends_a_name && is_in_value && !value.starts_with(['[', '{']))
        .then(|| SyntaxMistake::new((at, at + 1), message, quoting_help(value)))
}

fn quote(line: SourceLine<'_>, at: usize, why: &str) -> Option<SyntaxMistake> {
    let (message, help) = if why.contains("trailing content after") {
        (
            "the text goes on after its closing quote",
            quoting_help(line.value(at).1),
        )
    } else if why.contains("unknown escape") {
        let help = "write `\\\\` for a backslash, or put the text in single quotes";
        (
            "a `\\` in this text begins no special character that is known, such as `\\n`",
            help.to_owned(),
        )
    } else if why.contains("quoted scalar") {
        let help = "close the quote, or indent every line of the text deeper than its setting";
        (
            "this quote is not closed before the next setting, or the end",
            help.to_owned(),
        )
    } else {
        return None;
    };
    Some(SyntaxMistake::new((at, at + 1), message, help))
}

/// A blank that is missing: `seed:1`, `-say: hello`.
fn spacing(text: &str, line: SourceLine<'_>, why: &str) -> Option<SyntaxMistake> {
    let missing = |at: usize, sign: char, written: String| {
        let message = format!("a blank is missing after this `{sign}`");
        Some(SyntaxMistake::new(
            (at, at + 1),
            message,
            format!("write {}", quoted(&written)),
        ))
    };
    let item = line.text.trim_start();
    if why.contains("'-'") && item.starts_with('-') {
        return missing(
            line.start + line.text.len() - item.len(),
            '-',
            item.replacen('-', "- ", 1),
        );
    }
    if !why.contains("mapping values") && !why.contains("expect ':'") {
        return None;
    }
    // The parser notices it only at the next `:`, or at the end.
    [Some(line), line.above(text)]
        .into_iter()
        .flatten()
        .find_map(|line| {
            let (name, value) = line.from(line.content()).trim_end().split_once(':')?;
            let is_name = !name.is_empty() && name.chars().all(|c| c.is_alphanumeric() || c == '_');
            let is_glued = is_name && !value.is_empty() && !value.starts_with(' ');
            if is_glued {
                missing(line.content() + name.len(), ':', format!("{name}: {value}"))
            } else {
                None
            }
        })
}

/// Lines that do not stand where they belong, brackets that are not closed.
fn structure(text: &str, line: SourceLine<'_>, at: usize, why: &str) -> Option<SyntaxMistake> {
    let begins = line.start + line.text.len() - line.text.trim_start().len();
    let here = |message: &str, help: &str| Some(SyntaxMistake::new((at, at + 1), message, help));
    if why.contains("mapping values") && line.above(text).is_some() {
        let message = "this stands deeper than the setting above, which has its value already";
        let help = "begin it in the column of the setting above; if it is more of a text, put all of that in quotes";
        Some(SyntaxMistake::new((begins, at), message, help))
    } else if why.contains("did not find expected key") && begins == at {
        let help = "begin it in the column of the settings or steps that it belongs with";
        here(
            "this line begins in a column where nothing above it begins",
            help,
        )
    } else if why.contains("expected ','") {
        let help = "close the bracket; text that has one of `, [ ] { }` in it needs quotes here";
        here("a `,` or a closing bracket is missing before this", help)
    } else if why == "invalid indentation" {
        let help = "close the bracket, or indent this line deeper";
        here("a bracket that was opened above is still open here", help)
    } else {
        None
    }
}
