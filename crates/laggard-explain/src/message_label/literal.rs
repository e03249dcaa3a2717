//! Reads the structure of a Python `repr` or of JSON. Any text is accepted, because a program may
//! use another format, and a long text is cut off.

/// Brackets that lie deeper than this are read as plain words.
const MAX_DEPTH: usize = 16;
const OPENING: [char; 3] = ['(', '[', '{'];
const CLOSING: [char; 3] = [')', ']', '}'];

pub(super) enum Literal<'a> {
    /// A string, the member of an enum, or the class of an object without a `repr`.
    Text(&'a str),
    /// A word without quotes, such as a number.
    Bare(&'a str),
    /// A tuple, a list, a set, a dictionary, or an object with its fields.
    Group {
        class: Option<&'a str>,
        items: Vec<Item<'a>>,
    },
}

pub(super) struct Item<'a> {
    pub(super) field: Option<&'a str>,
    pub(super) value: Literal<'a>,
}

impl<'a> Literal<'a> {
    /// Returns the first literal of `text`.
    pub(super) fn parse(text: &'a str) -> Self {
        Parser { rest: text }.literal(0)
    }

    pub(super) fn word(&self) -> Option<&'a str> {
        match self {
            Self::Text(word) | Self::Bare(word) => Some(word),
            Self::Group { .. } => None,
        }
    }
}

struct Parser<'a> {
    rest: &'a str,
}

impl<'a> Parser<'a> {
    fn literal(&mut self, depth: usize) -> Literal<'a> {
        self.rest = self.rest.trim_start();
        for quote in ['\'', '"'] {
            if self.skip(&[quote]) {
                let mut is_escaped = false;
                let text = self.take_until(|c| {
                    let is_end = c == quote && !is_escaped;
                    is_escaped = c == '\\' && !is_escaped;
                    is_end
                });
                self.skip(&[quote]);
                return Literal::Text(text);
            }
        }
        if self.skip(&['<']) {
            // `<Kind.VOTE: 1>` or `<replica.Vote object>`
            let path = self.take_until(|c| ": >".contains(c));
            self.take_until(|c| c == '>');
            self.skip(&['>']);
            return match path.rsplit_once('.') {
                Some((_, name)) => Literal::Text(name),
                None => Literal::Bare(path),
            };
        }
        let may_open = depth < MAX_DEPTH;
        let word = self.take_until(|c| {
            c.is_whitespace()
                || ",:=".contains(c)
                || CLOSING.contains(&c)
                || (may_open && OPENING.contains(&c))
        });
        if !self.skip(&OPENING) {
            return Literal::Bare(word);
        }
        Literal::Group {
            class: word.rsplit('.').next().filter(|name| !name.is_empty()),
            items: self.items(depth + 1),
        }
    }

    fn items(&mut self, depth: usize) -> Vec<Item<'a>> {
        let mut items = Vec::new();
        while !self.rest.is_empty() && !self.skip(&CLOSING) {
            let first = self.literal(depth);
            items.push(if self.skip(&[':', '=']) {
                Item {
                    field: first.word(),
                    value: self.literal(depth),
                }
            } else {
                Item {
                    field: None,
                    value: first,
                }
            });
            self.skip(&[',']);
        }
        items
    }

    /// Skips one character and returns true, if it is among `expected`.
    fn skip(&mut self, expected: &[char]) -> bool {
        let rest = self.rest.strip_prefix(expected);
        self.rest = rest.unwrap_or(self.rest);
        rest.is_some()
    }

    fn take_until(&mut self, is_end: impl FnMut(char) -> bool) -> &'a str {
        let (taken, rest) = self
            .rest
            .split_at(self.rest.find(is_end).unwrap_or(self.rest.len()));
        self.rest = rest;
        taken
    }
}
