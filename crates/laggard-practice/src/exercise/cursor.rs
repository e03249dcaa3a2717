//! A position in a row of text. It reads typographic characters as their plain forms, but never
//! changes the text, so that errors and results can quote it.

use std::ops::Range;

use unicode_normalization::UnicodeNormalization as _;

/// A copy of a cursor serves to look ahead.
#[derive(Clone, Copy)]
pub(super) struct Cursor<'a> {
    /// The whole text up to the end of the row.
    text: &'a str,
    /// The position in bytes.
    pub(super) offset: usize,
}

impl<'a> Cursor<'a> {
    pub(super) fn new(text: &'a str, row: Range<usize>) -> Self {
        Self {
            text: &text[..row.end],
            offset: row.start,
        }
    }

    /// Returns the next character as it was typed.
    pub(super) fn peek_typed(self) -> Option<char> {
        self.text[self.offset..].chars().next()
    }

    pub(super) fn peek(self) -> Option<char> {
        self.peek_typed().map(plain)
    }

    pub(super) fn take_if(&mut self, accepts: impl Fn(char) -> bool) -> Option<char> {
        let next = self.peek().filter(|next| accepts(*next))?;
        self.offset += self.peek_typed()?.len_utf8();
        Some(next)
    }

    pub(super) fn take_while(&mut self, accepts: impl Fn(char) -> bool) -> String {
        std::iter::from_fn(|| self.take_if(&accepts)).collect()
    }

    /// Skips spaces, and returns true if there were any.
    pub(super) fn skip_spaces(&mut self) -> bool {
        !self.take_while(|c| c == ' ').is_empty()
    }

    /// Calls `read`, and moves on only if it returns something.
    pub(super) fn attempt<T>(&mut self, read: impl FnOnce(&mut Self) -> Option<T>) -> Option<T> {
        let mut ahead = *self;
        let found = read(&mut ahead)?;
        *self = ahead;
        Some(found)
    }

    /// Returns true if `read` finds something here.
    pub(super) fn is_at<T>(mut self, read: impl FnOnce(&mut Self) -> Option<T>) -> bool {
        read(&mut self).is_some()
    }

    /// Takes the first of `tokens` that follows after any spaces, in upper or lower case. A token
    /// that ends in a letter must not be followed by another letter.
    pub(super) fn eat(&mut self, tokens: &[&str]) -> bool {
        let mut start = *self;
        start.skip_spaces();
        for token in tokens {
            let mut ahead = start;
            let matches = token
                .chars()
                .all(|wanted| ahead.take_if(|c| c.eq_ignore_ascii_case(&wanted)).is_some());
            let splits_word = token.ends_with(char::is_alphabetic)
                && ahead.peek().is_some_and(char::is_alphabetic);
            if matches && !splits_word {
                *self = ahead;
                return true;
            }
        }
        false
    }

    /// Takes a name with dots or hyphens inside, such as `db-1.example.com`, if `follows` comes next.
    /// Elsewhere these signs separate things.
    pub(super) fn take_host_name(&mut self, follows: &[&str]) -> Option<String> {
        self.attempt(|ahead| {
            let is_joint = |c| c == '.' || c == '-';
            let name = ahead.take_while(|c| c.is_alphanumeric() || c == '_' || is_joint(c));
            let has_parts =
                name.contains(is_joint) && name.split(is_joint).all(|it| !it.is_empty());
            (has_parts && { *ahead }.eat(follows)).then_some(name)
        })
    }

    /// Returns a cursor whose row ends after the next `last`.
    pub(super) fn up_to(self, last: char) -> Self {
        let mut ahead = self;
        ahead.take_while(|c| c != last);
        ahead.take_if(|c| c == last);
        Self::new(self.text, self.offset..ahead.offset)
    }

    /// Returns true if only spaces are left.
    pub(super) fn is_at_end(mut self) -> bool {
        self.skip_spaces();
        self.peek().is_none()
    }

    /// Returns the range of the text up to the next space.
    pub(super) fn next_word(mut self) -> Range<usize> {
        self.skip_spaces();
        let start = self.offset;
        self.take_while(|c| c != ' ');
        start..self.offset
    }

    /// Returns the offset at which `word` begins, given that it ends here.
    pub(super) fn start_of_last(self, word: &str) -> usize {
        let characters = self.text[..self.offset].char_indices().rev();
        let first = characters.take(word.chars().count()).last();
        first.map_or(self.offset, |(offset, _)| offset)
    }

    /// Returns the text from `start` to here as it was typed, but with single, plain spaces.
    pub(super) fn spelling_from(self, start: usize) -> String {
        let words = self.text[start..self.offset].split(|c| plain(c) == ' ');
        words
            .filter(|word| !word.is_empty())
            .collect::<Vec<_>>()
            .join(" ")
    }
}

/// Returns the character that a keyboard has in place of one from a PDF or a slide.
pub(super) fn plain(typed: char) -> char {
    match typed {
        '\u{2010}'..='\u{2015}' | '−' | '─' | '━' => '-',
        '│' | '├' | '┤' | '∣' => '|',
        '\'' | '‘' | '’' | '“' | '”' => '"',
        '⟂' => '⊥',
        _ if typed.is_whitespace() || typed == '\u{200b}' => ' ',
        _ if typed.is_ascii() => typed,
        // This covers subscripts, mathematical italics and full-width forms.
        _ => {
            let mut forms = std::iter::once(typed).nfkc();
            match (forms.next(), forms.next()) {
                (Some(form), None) => form,
                _ => typed,
            }
        }
    }
}
