//! Reads EDN forms in one pass. Limits the nesting.

use crate::{
    formats::{
        place::{Cursor, LineColumn, ParseResult, quoted},
        recording::{MAX_DIGITS, MAX_NESTING},
    },
    history::HistoryValue,
};

#[derive(Debug)]
pub(in super::super) struct EdnReader<'a> {
    pub(in super::super) cursor: Cursor<'a>,
    depth: usize,
}

impl<'a> EdnReader<'a> {
    pub(in super::super) fn new(cursor: Cursor<'a>) -> Self {
        Self { cursor, depth: 0 }
    }

    fn bump(&mut self) -> Option<char> {
        let c = self.cursor.peek()?;
        self.cursor.advance(c.len_utf8());
        Some(c)
    }

    /// Skips blanks, commas, comments and discarded forms.
    pub(in super::super) fn skip(&mut self) -> ParseResult<()> {
        loop {
            match self.cursor.peek() {
                Some(c) if c.is_whitespace() || c == ',' => {
                    self.bump();
                }
                Some(';') => {
                    let rest = self.cursor.rest();
                    self.cursor
                        .advance(rest.find(['\n', '\r']).unwrap_or(rest.len()));
                }
                Some('#') if self.cursor.rest().starts_with("#_") => {
                    self.cursor.advance(2);
                    self.form()?;
                }
                _ => return Ok(()),
            }
        }
    }

    /// Opens the vector or list that holds all events, if there is one, and returns its position.
    pub(in super::super) fn open_history(&mut self) -> Option<LineColumn> {
        self.skip().ok()?;
        let inside = self.cursor.rest().strip_prefix(['[', '('])?;
        let inside = inside.trim_start_matches(|c: char| c.is_whitespace() || c == ',');
        if !inside.is_empty() && !inside.starts_with(['{', '#', '[', '(', ']', ')', ';']) {
            return None;
        }
        let position = self.cursor.position;
        self.bump();
        Some(position)
    }

    pub(in super::super) fn close_history(&mut self) -> bool {
        self.cursor.skip_char(']') || self.cursor.skip_char(')')
    }

    /// The next form, if there is one.
    pub(in super::super) fn next_form(&mut self) -> ParseResult<Option<HistoryValue>> {
        self.skip()?;
        if self.cursor.is_at_end() {
            Ok(None)
        } else {
            self.form().map(Some)
        }
    }

    pub(in super::super) fn form(&mut self) -> ParseResult<HistoryValue> {
        self.depth += 1;
        if self.depth > MAX_NESTING {
            let message = format!("brackets nest more than {MAX_NESTING} deep here");
            let help = "no value of a history is that deep; is this the right file?";
            return Err(self.cursor.position.error(message, help));
        }
        self.skip()?;
        let form = self.form_at(self.cursor.position);
        self.depth -= 1;
        form
    }

    fn form_at(&mut self, position: LineColumn) -> ParseResult<HistoryValue> {
        match self.cursor.peek() {
            None => Err(position.error(
                "the file ends inside a form",
                "the file is truncated: get the rest",
            )),
            Some('"') => self.string(position).map(HistoryValue::Text),
            Some('[') => self.members(']', position).map(HistoryValue::List),
            Some('(') => self.members(')', position).map(HistoryValue::List),
            Some('{') => self.map(position),
            Some('#') => self.dispatch(position),
            Some('^') => {
                self.bump();
                self.form()?;
                self.form()
            }
            Some('\\') => Ok(self.character()),
            Some(c @ (']' | ')' | '}')) => {
                let message = format!("`{c}` closes nothing here");
                Err(position.error(message, "is a bracket missing, or one too many?"))
            }
            Some(_) => self.token(position),
        }
    }

    /// Reads the forms of a collection up to the bracket `close`. The cursor must be at the opening
    /// bracket.
    fn members(&mut self, close: char, position: LineColumn) -> ParseResult<Vec<HistoryValue>> {
        self.bump();
        let mut members = Vec::new();
        loop {
            self.skip()?;
            if self.cursor.skip_char(close) {
                return Ok(members);
            }
            if self.cursor.is_at_end() {
                let message = format!("the file ends before the `{close}` of what begins here");
                return Err(position.error(message, "the file is truncated: get the rest"));
            }
            members.push(self.form()?);
        }
    }

    fn map(&mut self, position: LineColumn) -> ParseResult<HistoryValue> {
        let mut members = self.members('}', position)?.into_iter();
        let mut pairs = Vec::new();
        while let Some(key) = members.next() {
            let Some(value) = members.next() else {
                let message = "this map has a key without a value";
                return Err(position.error(message, "a map is {key value, key value}"));
            };
            pairs.push((key, value));
        }
        Ok(HistoryValue::map(pairs))
    }

    /// Reads a form that begins with `#`: a set, a tag, or `##Inf`.
    fn dispatch(&mut self, position: LineColumn) -> ParseResult<HistoryValue> {
        self.bump();
        match self.cursor.peek() {
            Some('{') => self.members('}', position).map(HistoryValue::set),
            Some('#') => {
                self.bump();
                Ok(HistoryValue::Symbol(format!("##{}", self.token_text())))
            }
            Some(c) if is_token_char(c) => {
                let tag = self.token_text().to_owned();
                Ok(HistoryValue::Tagged(tag, Box::new(self.form()?)))
            }
            _ => Err(position.error("this `#` is not followed by valid EDN", "a set is #{1 2}")),
        }
    }

    fn character(&mut self) -> HistoryValue {
        let mut character: String = self.bump().into_iter().chain(self.bump()).collect();
        character.push_str(self.token_text());
        HistoryValue::Symbol(character)
    }

    /// Reads up to a blank, a comma, a bracket or a quote.
    fn token_text(&mut self) -> &'a str {
        let rest = self.cursor.rest();
        self.cursor
            .advance(rest.find(|c: char| !is_token_char(c)).unwrap_or(rest.len()))
    }

    fn token(&mut self, position: LineColumn) -> ParseResult<HistoryValue> {
        let token = self.token_text();
        let unsigned = token.strip_prefix(['+', '-']).unwrap_or(token);
        match token {
            _ if token.eq_ignore_ascii_case("nil") => Ok(HistoryValue::Nil),
            "true" => Ok(HistoryValue::Bool(true)),
            "false" => Ok(HistoryValue::Bool(false)),
            "" => {
                let c = self.cursor.peek().map_or_default(String::from);
                let message = format!("{} does not begin a valid EDN value", quoted(&c));
                Err(position.error(message, "is the file text?"))
            }
            _ if unsigned.starts_with(|c: char| c.is_ascii_digit()) => {
                number(token, unsigned, position)
            }
            _ => Ok(HistoryValue::Symbol(token.to_owned())),
        }
    }

    fn string(&mut self, position: LineColumn) -> ParseResult<String> {
        self.bump();
        let mut text = String::new();
        loop {
            let escape = self.cursor.position;
            match self.bump() {
                None => {
                    let message = "the file ends inside the text that begins here";
                    return Err(
                        position.error(message, "the file is truncated, or a quote is missing")
                    );
                }
                Some('"') => return Ok(text),
                Some('\\') => text.push(self.escaped(escape)?),
                Some(c) => text.push(c),
            }
        }
    }

    fn escaped(&mut self, position: LineColumn) -> ParseResult<char> {
        match self.bump() {
            Some('n') => return Ok('\n'),
            Some('t') => return Ok('\t'),
            Some('r') => return Ok('\r'),
            Some('b') => return Ok('\u{8}'),
            Some('f') => return Ok('\u{c}'),
            Some(c @ ('"' | '\\' | '\'')) => return Ok(c),
            Some('u') => {
                if let Some(first) = self.code_unit("") {
                    // A character beyond 16 bits has two escapes.
                    let is_first_half = (0xd800..0xdc00).contains(&first);
                    let second = is_first_half.then(|| self.code_unit("\\u")).flatten();
                    let mut decoded = char::decode_utf16([first].into_iter().chain(second));
                    return decoded.next().and_then(Result::ok).ok_or_else(|| {
                        let help = r"a character beyond \uffff has two escapes, as in \ud83d\ude00";
                        position.error("this escape is only half of a character", help)
                    });
                }
            }
            _ => {}
        }
        let help = r#"a text has \n, \t, \r, \", \\ and \u0041"#;
        Err(position.error("this is not a valid escape in EDN", help))
    }

    /// Reads `prefix` and four hexadecimal digits.
    fn code_unit(&mut self, prefix: &str) -> Option<u16> {
        let digits = self.cursor.rest().strip_prefix(prefix)?.get(..4)?;
        let unit = u16::from_str_radix(digits, 16).ok()?;
        self.cursor.advance(prefix.len() + digits.len());
        Some(unit)
    }
}

/// True if a character can be inside a number, keyword or symbol.
fn is_token_char(c: char) -> bool {
    !c.is_whitespace() && !c.is_control() && !"[](){}\",;\\^".contains(c)
}

/// An integer, or a number kept as its text.
fn number(token: &str, unsigned: &str, position: LineColumn) -> ParseResult<HistoryValue> {
    if token.len() > MAX_DIGITS {
        let message = format!(
            "this number has more than {MAX_DIGITS} digits: {}",
            quoted(token)
        );
        return Err(position.error(message, "put a longer one in quotes, as text"));
    }
    let digits = unsigned.strip_suffix('N').unwrap_or(unsigned);
    if digits.bytes().all(|byte| byte.is_ascii_digit()) {
        // In EDN, no other integer than 0 begins with 0.
        if digits.len() > 1 && digits.starts_with('0') {
            return Ok(HistoryValue::Number(token.to_owned()));
        }
        let signed = token.trim_start_matches('+').trim_end_matches('N');
        let large = |_| HistoryValue::Number(signed.to_owned());
        return Ok(signed.parse().map_or_else(large, HistoryValue::Integer));
    }
    let allowed = |byte: u8| byte.is_ascii_digit() || b".eE+-/MxXabcdfABCDF".contains(&byte);
    if unsigned.bytes().all(allowed) {
        return Ok(HistoryValue::Number(
            token.trim_start_matches('+').to_owned(),
        ));
    }
    let message = format!("{} is not a number", quoted(token));
    Err(position.error(
        message,
        "a name cannot begin with a digit, and text needs quotes",
    ))
}
