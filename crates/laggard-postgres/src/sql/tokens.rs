//! Splits SQL into words, values and signs, by "Lexical Structure" in the PostgreSQL manual.
//!
//! It accepts any text, because the proxy sees only the beginning of a very long statement.

/// The words that can continue the name of a type.
const TYPE_WORDS: [&str; 6] = ["precision", "time", "varying", "with", "without", "zone"];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TokenKind {
    /// A keyword or a name without quotes.
    Word,
    QuotedName,
    /// A string, a number, or a parameter such as `$1`.
    Value,
    Sign,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Token<'a> {
    pub(super) kind: TokenKind,
    pub(super) text: &'a str,
    /// The position of the token's first byte in the whole text.
    pub(super) offset: usize,
}

impl<'a> Token<'a> {
    /// Stands for the token before the first one or after the last one.
    pub(super) const NONE: Self = Self {
        kind: TokenKind::Sign,
        text: "",
        offset: 0,
    };

    /// Returns the position after the token's last byte.
    pub(super) fn end(self) -> usize {
        self.offset + self.text.len()
    }

    pub(super) fn is(self, word: &str) -> bool {
        self.text.eq_ignore_ascii_case(word)
    }

    pub(super) fn is_any(self, words: &[&str]) -> bool {
        words.iter().any(|word| self.is(word))
    }

    /// Returns true for a word or a quoted name that begins with `prefix`.
    pub(super) fn starts_with(self, prefix: &str) -> bool {
        let start = self.name().and_then(|name| name.get(..prefix.len()));
        start.is_some_and(|start| start.eq_ignore_ascii_case(prefix))
    }

    /// Returns a word, or a quoted name without its quotes.
    pub(super) fn name(self) -> Option<&'a str> {
        match self.kind {
            TokenKind::Word => Some(self.text),
            TokenKind::QuotedName => Some(self.text.trim_matches('"')),
            TokenKind::Value | TokenKind::Sign => None,
        }
    }
}

/// The tokens of a text, without its spaces and comments.
#[derive(Debug)]
pub(super) struct Tokens<'a> {
    text: &'a str,
    offset: usize,
}

impl<'a> Tokens<'a> {
    pub(super) fn new(text: &'a str) -> Self {
        Self { text, offset: 0 }
    }

    /// Skips a cast such as `::text` if one comes next, and returns the last token of its type.
    pub(super) fn skip_cast(&mut self) -> Option<Token<'a>> {
        if !self.text[self.offset..].starts_with("::") {
            return None;
        }
        self.offset += 2;
        let mut last = self.next()?;
        let mut is_in_brackets = false;
        loop {
            let mut ahead = Self { ..*self };
            match ahead.next() {
                Some(token) if matches!(token.text, "(" | "[") => {
                    is_in_brackets = true;
                    last = token;
                }
                Some(token) if is_in_brackets || token.is_any(&TYPE_WORDS) => {
                    is_in_brackets &= !matches!(token.text, ")" | "]");
                    last = token;
                }
                _ => return Some(last),
            }
            self.offset = ahead.offset;
        }
    }

    fn skip_spaces_and_comments(&mut self) {
        loop {
            let rest = &self.text.as_bytes()[self.offset..];
            self.offset += match rest {
                [b'-', b'-', ..] => length_while(rest, |byte| byte != b'\n'),
                [b'/', b'*', ..] => comment_length(rest),
                [space, ..] if space.is_ascii_whitespace() => 1,
                _ => return,
            };
        }
    }
}

impl<'a> Iterator for Tokens<'a> {
    type Item = Token<'a>;

    fn next(&mut self) -> Option<Token<'a>> {
        self.skip_spaces_and_comments();
        let rest = &self.text[self.offset..];
        let bytes = rest.as_bytes();
        let (kind, length) = match bytes {
            [] => return None,
            [b'\'', ..] => (TokenKind::Value, quoted_length(bytes, None)),
            [b'e' | b'E', b'\'', ..] => {
                let length = 1 + quoted_length(&bytes[1..], Some(b'\\'));
                (TokenKind::Value, length)
            }
            [b'"', ..] => (TokenKind::QuotedName, quoted_length(bytes, None)),
            [b'$', b'0'..=b'9', ..] | [b'0'..=b'9', ..] => {
                let length = length_while(bytes, |byte| is_word_byte(byte) || byte == b'.');
                (TokenKind::Value, length)
            }
            [b'$', ..] => (TokenKind::Value, dollar_quoted_length(rest)),
            [first, ..] if is_word_byte(*first) => {
                (TokenKind::Word, length_while(bytes, is_word_byte))
            }
            _ => (TokenKind::Sign, 1),
        };

        let offset = self.offset;
        self.offset += length;
        Some(Token {
            kind,
            text: &rest[..length],
            offset,
        })
    }
}

fn is_word_byte(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || byte == b'_' || byte == b'$' || !byte.is_ascii()
}

fn length_while(bytes: &[u8], belongs: impl Fn(u8) -> bool) -> usize {
    bytes.iter().take_while(|byte| belongs(**byte)).count()
}

/// Returns the length of the quoted text that begins `bytes`. A doubled quote does not end it.
fn quoted_length(bytes: &[u8], escape: Option<u8>) -> usize {
    let quote = bytes[0];
    let mut index = 1;
    while let Some(&byte) = bytes.get(index) {
        let is_doubled_quote = byte == quote && bytes.get(index + 1) == Some(&quote);
        if is_doubled_quote || Some(byte) == escape {
            index += 2;
        } else if byte == quote {
            return index + 1;
        } else {
            index += 1;
        }
    }
    bytes.len()
}

/// Returns the length of the string of the form `$tag$…$tag$` that begins `text`.
fn dollar_quoted_length(text: &str) -> usize {
    let Some(name_length) = text[1..].find('$') else {
        return text.len();
    };
    let (tag, rest) = text.split_at(name_length + 2);
    rest.find(tag)
        .map_or(text.len(), |length| length + 2 * tag.len())
}

/// Returns the length of the comment that begins `bytes`. Comments may be nested.
fn comment_length(bytes: &[u8]) -> usize {
    let mut depth = 1;
    let mut index = 2;
    while depth > 0 {
        match &bytes[index..] {
            [] => break,
            [b'/', b'*', ..] => {
                depth += 1;
                index += 2;
            }
            [b'*', b'/', ..] => {
                depth -= 1;
                index += 2;
            }
            _ => index += 1,
        }
    }
    index
}
