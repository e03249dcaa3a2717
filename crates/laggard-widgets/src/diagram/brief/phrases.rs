//! Wraps the words of a line into their column. A phrase wraps, and is never cut.

use laggard_support::{text::clip, text_layout::cells};
use laggard_term::theme::ColourRole;
use laggard_view::diagram::{Content, brief::Word};
use ratatui::{style::Style, text::Span};
use unicode_width::UnicodeWidthStr;

use super::Widths;
use crate::{
    cluster::colour_of,
    diagram::{DiagramPicture, words::MAX_VALUE_WIDTH},
    role_label::RoleLabel,
};

/// The columns by which the further rows of a line are indented.
const INDENT: usize = 1;

/// How bright the words of a line are.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Tone {
    Usual,
    /// Only values and trouble stand out.
    Quiet,
    /// It has not happened yet, or is no cause of the chosen row.
    Faded,
}

pub(super) struct Phrases<'a> {
    pub(super) picture: &'a DiagramPicture<'a>,
    pub(super) widths: Widths,
    /// True if each value needs the name of its key.
    pub(super) names_keys: bool,
}

/// A piece of text before which a row may end.
#[derive(Clone)]
struct Piece {
    span: Span<'static>,
    /// False if it follows the previous piece without a blank.
    is_apart: bool,
    /// The columns of this piece and of those that should stand in the same row, if they can.
    group_width: usize,
}

/// The pieces of one row, each with its column.
type Row = Vec<(u16, Span<'static>)>;

impl Phrases<'_> {
    pub(super) fn height_of(&self, words: &[Word]) -> usize {
        let needed = words.iter().filter(|word| !is_optional(word));
        self.wrap(needed.flat_map(|word| self.pieces_of(word, Tone::Usual)))
            .len()
    }

    /// Returns the rows of `words`, with each aside that needs no further row.
    pub(super) fn rows_of(&self, words: &[Word], tone: Tone, has_arrow: bool) -> Vec<Row> {
        let words = words
            .iter()
            .filter(|word| !(has_arrow && matches!(word, Word::Sender(_))));
        let mut parts: Vec<_> = words
            .map(|word| (!is_optional(word), self.pieces_of(word, tone)))
            .collect();
        let wrap = |parts: &[(bool, Vec<Piece>)]| {
            let used = parts.iter().filter(|(is_used, _)| *is_used);
            self.wrap(used.flat_map(|(_, pieces)| pieces.iter().cloned()))
        };
        let mut rows = wrap(&parts);
        for index in 0..parts.len() {
            if !std::mem::replace(&mut parts[index].0, true) {
                let longer = wrap(&parts);
                parts[index].0 = longer.len() == rows.len();
                if parts[index].0 {
                    rows = longer;
                }
            }
        }
        rows
    }

    fn wrap(&self, pieces: impl Iterator<Item = Piece>) -> Vec<Row> {
        let width = usize::from(self.widths.words);
        let mut rows = Vec::new();
        let mut row = Row::new();
        let mut end = 0;
        for Piece {
            span,
            is_apart,
            group_width,
        } in pieces.flat_map(|piece| piece.in_parts(width - INDENT))
        {
            let mut x = end + usize::from(is_apart && !row.is_empty());
            let needed = if INDENT + group_width <= width {
                group_width.max(span.width())
            } else {
                span.width()
            };
            if x + needed > width && !row.is_empty() {
                rows.push(std::mem::take(&mut row));
                x = INDENT;
            }
            end = x + span.width();
            row.push((cells(x), span));
        }
        rows.push(row);
        rows
    }

    fn pieces_of(&self, word: &Word, tone: Tone) -> Vec<Piece> {
        let picture = self.picture;
        let style = |role| {
            picture.styles.style(if tone == Tone::Faded {
                ColourRole::Dim
            } else {
                role
            })
        };
        let plain = style(if tone == Tone::Usual {
            ColourRole::Text
        } else {
            ColourRole::Dim
        });
        let dim = style(ColourRole::Dim);
        match word {
            Word::Plain(text) => split(text, plain),
            Word::Strong(text) => split(text, style(ColourRole::Title)),
            Word::Trouble(text) => split(text, style(ColourRole::Trouble)),
            Word::Heading(text) => split(text, style(ColourRole::Accent)),
            Word::Role(role) => split(&RoleLabel::of(*role).name.to_lowercase(), plain),
            Word::Values(content, _) if content.is_hidden() => split("?", plain),
            Word::Values(content, _) => grouped(self.values(content, self.names_keys, tone)),
            Word::Bare(content) => grouped(self.values(content, false, tone)),
            Word::Reason(text, content) => {
                let values = content.iter().flat_map(|it| self.values(it, false, tone));
                grouped(
                    split(text, style(ColourRole::Trouble))
                        .into_iter()
                        .chain(values)
                        .collect(),
                )
            }
            Word::Held(content, _) => {
                let text = picture.words.values(content, MAX_VALUE_WIDTH, "");
                // Without colours, a chip needs its brackets.
                if text.width() + 2 <= self.widths.chip() {
                    return Vec::new();
                }
                grouped([split("→", dim), self.values(content, false, tone)].concat())
            }
            Word::Badge(content, word) => {
                let look = if tone == Tone::Faded {
                    dim
                } else {
                    picture.styles.alarm()
                };
                let values = content
                    .iter()
                    .flat_map(|it| self.values(it, self.names_keys, tone));
                let value: String = values.map(|piece| piece.span.content).collect();
                let text = format!("{value} {word}");
                vec![Piece::apart(format!(" {} ", text.trim()), look)]
            }
            Word::Aside(text, content) => {
                let values = content
                    .iter()
                    .flat_map(|it| self.values(it, self.names_keys, tone));
                split(text, dim).into_iter().chain(values).collect()
            }
            Word::Sender(sender) => split(&format!("from {}", picture.diagram.name(*sender)), dim),
        }
    }

    /// Returns each value in its colour. A row may end between two siblings.
    fn values(&self, content: &Content, names_key: bool, tone: Tone) -> Vec<Piece> {
        let DiagramPicture { styles, words, .. } = self.picture;
        let mut lead = String::new();
        if names_key {
            lead = format!("{}=", words.full_key_name(content.key));
        }
        let ink = |value: &str| match tone {
            Tone::Faded => styles.style(ColourRole::Dim),
            _ if styles.has_colour(value) => styles.ink(value).bold(),
            _ => styles.style(ColourRole::Title),
        };
        if content.held().is_empty() {
            return vec![Piece::apart(format!("{lead}nothing"), ink(""))];
        }
        let mut pieces = Vec::new();
        for value in content.held() {
            let text = if value.is_tombstone() {
                "tombstone".to_owned()
            } else {
                clip(&words.value(content.key, value), MAX_VALUE_WIDTH, "…")
            };
            pieces.push(Piece {
                span: Span::styled(
                    std::mem::replace(&mut lead, "|".to_owned()) + &text,
                    ink(&colour_of(value)),
                ),
                is_apart: pieces.is_empty(),
                group_width: 0,
            });
        }
        pieces
    }
}

impl Piece {
    fn apart(text: String, style: Style) -> Self {
        Self {
            span: Span::styled(text, style),
            is_apart: true,
            group_width: 0,
        }
    }

    /// Returns the piece in parts of at most `width` columns.
    fn in_parts(self, width: usize) -> Vec<Self> {
        if self.span.width() <= width {
            return vec![self];
        }
        let word = textwrap::core::Word::from(&self.span.content);
        let parts = word
            .break_apart(width)
            .enumerate()
            .map(|(index, part)| Self {
                span: Span::styled(part.word.to_owned(), self.span.style),
                is_apart: self.is_apart && index == 0,
                group_width: 0,
            });
        parts.collect()
    }
}

/// Asks for `pieces` to stand in one row.
fn grouped(mut pieces: Vec<Piece>) -> Vec<Piece> {
    let widths = pieces
        .iter()
        .map(|piece| piece.span.width() + usize::from(piece.is_apart));
    let width = widths.sum::<usize>().saturating_sub(1);
    if let Some(first) = pieces.first_mut() {
        first.group_width = width;
    }
    pieces
}

fn is_optional(word: &Word) -> bool {
    matches!(word, Word::Aside(..) | Word::Sender(_))
}

/// Returns the words of `text`. A number keeps its unit.
fn split(text: &str, style: Style) -> Vec<Piece> {
    let mut words: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match words.last_mut() {
            Some(last)
                if last.ends_with(|it: char| it.is_ascii_digit()) && matches!(word, "s" | "ms") =>
            {
                *last = format!("{last} {word}");
            }
            _ => words.push(word.to_owned()),
        }
    }
    words
        .into_iter()
        .map(|word| Piece::apart(word, style))
        .collect()
}
