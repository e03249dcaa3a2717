//! Reads one read or write, without its time. It has one of four shapes.
//!
//! ```text
//! call      W(x)a   W1(x, 1)   r(x=1)   get(x) -> 1   W(0)
//! method    x.write(1)   x.read(1)   x.read() -> 1
//! words     W x=1   R X,7
//! compact   Wx1   Wx(1)
//! ```
//!
//! What a subscript or a lone argument means depends on the other operations, so
//! [`meaning`](super::meaning) decides that.

use std::ops::Range;

use laggard_history::models::Access;

use super::{
    cursor::Cursor,
    error::{Mistake, ReadResult},
};

pub(super) const NIL: &str = "NIL";
/// The result of a read that the exercise asks for.
pub(super) const ASKED: &str = "?";
/// The limit on the characters of an operation or a value.
pub(super) const MAX_LENGTH: usize = 60;

const NIL_SPELLINGS: [&str; 5] = ["nil", "null", "none", "undefined", "⊥"];
const WRITES: [&str; 8] = [
    "w",
    "wr",
    "write",
    "writes",
    "put",
    "set",
    "store",
    "setbalance",
];
const READS: [&str; 7] = ["r", "rd", "read", "reads", "get", "load", "getbalance"];
/// What a write may return.
pub(super) const ACKNOWLEDGEMENTS: [&str; 4] = ["ok", "ack", "void", "done"];
/// What else may follow a verb in the name of a return.
const RETURN_ENDINGS: [&str; 6] = ["return", "ret", "reply", "response", "resp", "result"];
/// What may stand before a value. A sign comes before those with which it begins.
const VALUE_SIGNS: [&str; 16] = [
    "=>", "==", "=", ":=", ":", "-->", "->", "<-", "→", "⟶", "←", "⇒", "▷", "⊳", "returns",
    "returned",
];

/// An operation as the text gives it.
pub(super) struct Operation {
    pub(super) access: Access,
    /// The subscript without underscores. It is empty if there is none.
    pub(super) subscript: String,
    /// A lone word in brackets counts as the key, and a lone number as the value.
    pub(super) key: Option<String>,
    pub(super) value: Option<String>,
    pub(super) spelling: String,
    pub(super) range: Range<usize>,
}

impl Operation {
    /// Adds a value that stands apart from the operation.
    pub(super) fn complete(&mut self, value: String) {
        let sign = match self.access {
            Access::Read => "→",
            Access::Write => "←",
        };
        self.spelling = format!("{} {sign} {value}", self.spelling);
        self.value = Some(value);
    }
}

/// The beginning of an operation, which tells it from any other text.
pub(super) struct Head {
    pub(super) access: Access,
    subscript: String,
    shape: Shape,
}

enum Shape {
    /// The arguments follow, up to this bracket.
    Call { closing: &'static str },
    /// The value follows, inside or after the brackets.
    Method { key: String },
    /// Only the value follows.
    Bare { key: String },
}

pub(super) fn operation(cursor: &mut Cursor<'_>) -> ReadResult<Operation> {
    let start = cursor.offset;
    if cursor.attempt(named_return).is_some() {
        return Err(Mistake::NamedReturn.at(start..cursor.offset));
    }
    let Some(Head {
        access,
        subscript,
        shape,
    }) = cursor.attempt(head)
    else {
        return Err(Mistake::UnknownText.at(cursor.next_word()));
    };
    let (key, value) = match shape {
        Shape::Call { closing } => arguments(cursor, access, closing)?,
        Shape::Method { key } => (Some(key), method_value(cursor)?),
        Shape::Bare { key } => (Some(key), cursor.attempt(value)),
    };
    let range = start..cursor.offset;
    let spelling = cursor.spelling_from(start);
    if spelling.chars().count() > MAX_LENGTH {
        return Err(Mistake::TooLarge(MAX_LENGTH, "characters in an operation").at(range));
    }
    if access == Access::Write {
        skip_acknowledgement(cursor);
    } else if let Some(word) = &value {
        check_key_in_result(*cursor, key.as_deref(), word)?;
    }
    Ok(Operation {
        access,
        subscript: subscript.replace('_', ""),
        key,
        value,
        spelling,
        range,
    })
}

/// Fails if the `word` that was read as a result is the key, as in `read() -> k=0`. The `cursor` is
/// after that word.
fn check_key_in_result(mut cursor: Cursor<'_>, key: Option<&str>, word: &str) -> ReadResult<()> {
    let start = cursor.start_of_last(word);
    if is_word(word)
        && key.is_none_or(|key| key == word)
        && cursor.eat(&["="])
        && let Some(value) = value(&mut cursor)
    {
        let key = word.to_owned();
        return Err(Mistake::KeyInResult { key, value }.at(start..cursor.offset));
    }
    Ok(())
}

/// Reads a word such as `Put_OK` or `GetReply`, which names the return of a call.
fn named_return(cursor: &mut Cursor<'_>) -> Option<()> {
    let verb = cursor.take_while(char::is_alphabetic).to_lowercase();
    let ending = cursor.attempt(|ahead| {
        ahead.take_if(|c| c == '_' || c == '-')?;
        Some(ahead.take_while(char::is_alphabetic).to_lowercase()).filter(|end| !end.is_empty())
    });
    let word = verb + &ending.unwrap_or_default();
    let endings = ACKNOWLEDGEMENTS.iter().chain(&RETURN_ENDINGS);
    let mut verbs = endings.filter_map(|ending| word.strip_suffix(ending));
    // A verb of one letter would match values such as `rack`.
    verbs
        .any(|verb| verb.len() > 2 && access_of(verb).is_some())
        .then_some(())
}

pub(super) fn head(cursor: &mut Cursor<'_>) -> Option<Head> {
    cursor
        .attempt(method_head)
        .or_else(|| cursor.attempt(head_with_verb))
        .or_else(|| cursor.attempt(compact_head))
}

fn method_head(cursor: &mut Cursor<'_>) -> Option<Head> {
    let key = cursor.take_while(char::is_alphabetic);
    // The shorter verbs are left out, because `a.W(y)` may be a value and the next operation.
    let access = if cursor.eat(&[".write("]) {
        Access::Write
    } else {
        cursor.eat(&[".read("]).then_some(Access::Read)?
    };
    (!key.is_empty()).then_some(Head {
        access,
        subscript: String::new(),
        shape: Shape::Method { key },
    })
}

fn head_with_verb(cursor: &mut Cursor<'_>) -> Option<Head> {
    let mut verb = String::new();
    while !cursor.peek_typed().is_some_and(is_subscript_letter)
        && let Some(letter) = cursor.take_if(char::is_alphabetic)
    {
        verb.push(letter);
    }
    let access = access_of(&verb)?;
    let is_braced = cursor.eat(&["_{"]);
    let subscript = cursor.take_while(is_in_name);
    if is_braced && !cursor.eat(&["}"]) {
        return None;
    }
    // `get_and_add` is another operation, and not `get` with a subscript.
    if subscript.chars().filter(|c| c.is_alphabetic()).count() > 1 {
        return None;
    }
    let shape = if cursor.eat(&["("]) {
        Shape::Call { closing: ")" }
    } else if cursor.eat(&["["]) {
        Shape::Call { closing: "]" }
    } else {
        // `name` looks ahead for a head, so calling it here would recurse without a bound.
        cursor.skip_spaces();
        let key = cursor.take_while(is_in_name);
        (!key.is_empty() && eat_key_separator(cursor)).then_some(Shape::Bare { key })?
    };
    Some(Head {
        access,
        subscript,
        shape,
    })
}

fn compact_head(cursor: &mut Cursor<'_>) -> Option<Head> {
    let verb = cursor.take_if(char::is_alphabetic)?;
    let access = access_of(&verb.to_string())?;
    let key = cursor.take_if(char::is_alphabetic)?;
    if verb.is_uppercase() && key.is_lowercase() && cursor.take_if(|c| c == '(').is_some() {
        return Some(Head {
            access,
            subscript: key.into(),
            shape: Shape::Call { closing: ")" },
        });
    }
    let has_value = cursor
        .peek()
        .is_some_and(|c| c.is_ascii_digit() || c == '?')
        || cursor.eat(&["="]);
    has_value.then_some(Head {
        access,
        subscript: String::new(),
        shape: Shape::Bare { key: key.into() },
    })
}

pub(super) fn access_of(verb: &str) -> Option<Access> {
    let verb = verb.to_ascii_lowercase();
    if WRITES.contains(&verb.as_str()) {
        Some(Access::Write)
    } else {
        READS.contains(&verb.as_str()).then_some(Access::Read)
    }
}

/// Reads the rest of a call after its opening bracket. Returns its key and its value.
fn arguments(
    cursor: &mut Cursor<'_>,
    access: Access,
    closing: &str,
) -> ReadResult<(Option<String>, Option<String>)> {
    let start = cursor.offset;
    let first = cursor.attempt(name);
    let has_comma = first.is_some() && cursor.eat(&[","]);
    let has_second = has_comma || (first.is_some() && cursor.eat(&VALUE_SIGNS));
    let second = if has_second || first.is_none() {
        cursor.attempt(value)
    } else {
        None
    };
    let inside = start..cursor.offset;
    if !cursor.eat(&[closing]) {
        return Err(Mistake::Malformed.at(cursor.next_word()));
    }
    let Some(first) = first else {
        return Ok((None, second.or_else(|| cursor.attempt(result))));
    };
    if has_comma
        && is_number(&first)
        && let Some(word) = second.clone().filter(|second| is_word(second))
    {
        return Err(Mistake::NumberBeforeWord {
            number: first,
            word,
        }
        .at(inside));
    }
    if has_second {
        return Ok((Some(first), second));
    }
    if is_word(&first) {
        return Ok((Some(first), cursor.attempt(result)));
    }
    // A number is the value of the only register, unless a value is attached to the call.
    let mut ahead = *cursor;
    let is_acknowledged = access == Access::Write && skip_acknowledgement(&mut ahead);
    let is_attached = ahead.peek() != Some(' ') || ahead.eat(&VALUE_SIGNS);
    if is_attached
        && !is_acknowledged
        && let Some(value) = cursor.attempt(result)
    {
        return Ok((Some(first), Some(value)));
    }
    Ok((None, Some(canonical(first))))
}

/// Reads the rest of a method call after its opening bracket.
fn method_value(cursor: &mut Cursor<'_>) -> ReadResult<Option<String>> {
    let argument = cursor.attempt(value);
    if !cursor.eat(&[")"]) {
        return Err(Mistake::Malformed.at(cursor.next_word()));
    }
    Ok(argument.or_else(|| cursor.attempt(result)))
}

fn eat_key_separator(cursor: &mut Cursor<'_>) -> bool {
    cursor.eat(&[","]) || cursor.eat(&VALUE_SIGNS)
}

/// Skips the `-> ok` after a write, and returns true if there was one.
fn skip_acknowledgement(cursor: &mut Cursor<'_>) -> bool {
    let mut ahead = *cursor;
    let is_there = ahead.eat(&VALUE_SIGNS) && ahead.eat(&ACKNOWLEDGEMENTS);
    if is_there {
        *cursor = ahead;
    }
    is_there
}

/// Reads the value after a call.
pub(super) fn result(cursor: &mut Cursor<'_>) -> Option<String> {
    // Without a sign, underscores draw a line to the next operation.
    if cursor.eat(&VALUE_SIGNS) && cursor.eat(&["__"]) {
        cursor.take_while(|c| c == '_');
        return Some(ASKED.to_owned());
    }
    value(cursor)
}

/// Reads a value, unless the next operation or label stands in its place.
pub(super) fn value(cursor: &mut Cursor<'_>) -> Option<String> {
    cursor.skip_spaces();
    if cursor.is_at(head) || cursor.is_at(named_return) {
        return None;
    }
    if !cursor.take_while(|c| c == '?').is_empty() {
        return Some(ASKED.to_owned());
    }
    let value = name(cursor)?;
    (cursor.peek() != Some(':')).then(|| canonical(value))
}

/// Reads a word or a number, which may be in quotes. It ends where an operation visibly begins, as
/// in `1W(x)2`.
pub(super) fn name(cursor: &mut Cursor<'_>) -> Option<String> {
    let is_quoted = cursor.eat(&["\""]);
    if cursor.eat(&["⊥"]) {
        return (!is_quoted).then(|| NIL.to_owned());
    }
    cursor.skip_spaces();
    let mut name = cursor
        .attempt(|ahead| digit_after('-', ahead))
        .unwrap_or_default();
    while let Some(next) = cursor.peek() {
        let is_boundary = name.chars().count() == 1
            || is_nil(&name)
            || name.ends_with(|last: char| {
                last.is_numeric() || last.is_lowercase() && next.is_uppercase()
            });
        if is_boundary && cursor.is_at(head) {
            break;
        }
        let part = cursor
            .take_if(char::is_alphanumeric)
            .map(String::from)
            .or_else(|| cursor.attempt(|ahead| digit_after('.', ahead)))
            .or_else(|| cursor.attempt(joined_part));
        let Some(part) = part else { break };
        name += &part;
        if name.chars().count() > MAX_LENGTH {
            return None;
        }
    }
    (!name.is_empty() && (!is_quoted || cursor.eat(&["\""]))).then_some(name)
}

fn digit_after(sign: char, cursor: &mut Cursor<'_>) -> Option<String> {
    cursor.take_if(|c| c == sign)?;
    Some(format!("{sign}{}", cursor.take_if(|c| c.is_ascii_digit())?))
}

/// Reads an underscore within a name. Other underscores draw a line between operations.
fn joined_part(cursor: &mut Cursor<'_>) -> Option<String> {
    let underscore = cursor.take_if(|c| c == '_')?;
    (cursor.peek()?.is_alphanumeric() && !cursor.is_at(head)).then(|| underscore.into())
}

pub(super) fn is_in_name(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}

fn is_subscript_letter(c: char) -> bool {
    matches!(c, 'ₐ'..='ₜ' | 'ᵢ'..='ᵥ' | 'ⱼ')
}

pub(super) fn is_number(name: &str) -> bool {
    name.chars().all(|c| c.is_numeric() || c == '-' || c == '.')
}

/// Returns true if `name` looks more like a key than like a value.
pub(super) fn is_word(name: &str) -> bool {
    !is_number(name) && !is_nil(name) && name != ASKED
}

fn is_nil(value: &str) -> bool {
    NIL_SPELLINGS
        .iter()
        .any(|nil| value.eq_ignore_ascii_case(nil))
}

fn canonical(value: String) -> String {
    if is_nil(&value) {
        NIL.to_owned()
    } else {
        value
    }
}
