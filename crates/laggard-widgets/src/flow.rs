//! Breaks styled text into lines. Unlike `Paragraph`, it gives the number of lines before
//! they are drawn, and it never breaks a chip.

use laggard_support::{
    text::{clip, join},
    text_layout::{cells, unbroken_words},
};
use ratatui::text::{Line, Span, Text};
use textwrap::{
    core::{Fragment, Word, break_words},
    wrap_algorithms::wrap_first_fit,
};

/// Wraps the spans, separated by spaces, into lines of at most `width` columns. A span with a
/// background is a chip, which is never broken.
pub fn flow(spans: &[Span<'static>], width: u16) -> Vec<Line<'static>> {
    let words: Vec<StyledWord> = spans.iter().flat_map(|span| words(span, width)).collect();
    if words.is_empty() {
        return Vec::new();
    }
    fill_lines(&words, width).into_iter().map(line).collect()
}

/// Breaks between the spans into at most `limit` lines. The last line ends in `…` if spans remain.
/// A span that is wider than a line is shortened.
pub(crate) fn wrap_spans(spans: Vec<Span<'static>>, width: u16, limit: usize) -> Text<'static> {
    let words: Vec<StyledWord> = spans
        .into_iter()
        .map(|span| Span::styled(clip(&span.content, width.into(), "…"), span.style))
        .map(StyledWord::whole)
        .collect();
    let rows = fill_lines(&words, width);
    let mut lines: Vec<Line<'static>> = rows.iter().copied().take(limit).map(line).collect();
    if rows.len() > limit
        && let Some(last) = lines.last_mut()
    {
        *last = line(fill_lines(rows[limit - 1], width.saturating_sub(1))[0]);
        last.push_span("…");
    }
    Text::from(lines)
}

/// A piece of text that stays on one line.
#[derive(Debug)]
struct StyledWord {
    span: Span<'static>,
    /// Whether the previous word comes from the same span, in which case the space between the two
    /// words gets the span's style too.
    continues_span: bool,
}

impl StyledWord {
    fn whole(span: Span<'static>) -> Self {
        Self {
            span,
            continues_span: false,
        }
    }
}

impl Fragment for StyledWord {
    fn width(&self) -> f64 {
        cells(self.span.width()).into()
    }

    fn whitespace_width(&self) -> f64 {
        1.0
    }

    fn penalty_width(&self) -> f64 {
        0.0
    }
}

/// Returns the parts of a span that stay together. A word that is wider than a line is divided.
fn words(span: &Span<'static>, width: u16) -> Vec<StyledWord> {
    if span.style.bg.is_some() {
        return vec![StyledWord::whole(span.clone())];
    }
    let text = join(span.content.split_whitespace(), " ");
    let words = unbroken_words(&text).into_iter().map(Word::from);
    break_words(words, width.into())
        .iter()
        .enumerate()
        .map(|(index, word)| StyledWord {
            span: Span::styled(word.word.to_owned(), span.style),
            continues_span: index > 0,
        })
        .collect()
}

/// Returns the words of each line. There is always at least one line.
fn fill_lines(words: &[StyledWord], width: u16) -> Vec<&[StyledWord]> {
    wrap_first_fit(words, &[width.into()])
}

/// Joins the words with spaces.
fn line(words: &[StyledWord]) -> Line<'static> {
    let mut spans: Vec<Span<'static>> = Vec::new();
    for word in words {
        match spans.last_mut() {
            Some(last) if word.continues_span => {
                last.content.to_mut().extend([" ", &word.span.content]);
            }
            Some(_) => spans.extend([Span::raw(" "), word.span.clone()]),
            None => spans.push(word.span.clone()),
        }
    }
    Line::from(spans)
}

#[cfg(test)]
mod tests {
    use ratatui::style::{Color, Style};

    use super::*;

    #[test]
    fn words_wrap_and_a_chip_stays_whole() {
        let chip = Span::styled(" green v2 ", Style::new().bg(Color::Green));
        let spans = [Span::raw("Ann wrote"), chip, Span::raw("at oslo.")];
        let texts = |width| {
            flow(&spans, width)
                .iter()
                .map(Line::to_string)
                .collect::<Vec<_>>()
        };
        assert_eq!(texts(80), ["Ann wrote  green v2  at oslo."]);
        assert_eq!(texts(16), ["Ann wrote", " green v2  at", "oslo."]);
        assert!(flow(&[Span::raw("")], 10).is_empty());
        flow(&spans, 0);
    }

    #[test]
    fn a_number_stays_with_its_unit_of_time() {
        let text = "after 200 ms, 2 seats";
        let lines = ["after", "200 ms, 2", "seats"];
        assert_eq!(
            Text::from(flow(&[Span::raw(text)], 10)).to_string(),
            lines.join("\n")
        );
        assert_eq!(laggard_support::text_layout::wrap(text, 10), lines);
    }

    #[test]
    fn a_long_sentence_breaks_between_words_and_says_that_there_is_more() {
        let wrapped = |width, limit| {
            let words = "one two three four five".split(' ').map(Span::raw);
            wrap_spans(words.collect(), width, limit).to_string()
        };
        assert_eq!(wrapped(23, 1), "one two three four five");
        assert_eq!(wrapped(13, 2), "one two three\nfour five");
        assert_eq!(wrapped(10, 2), "one two\nthree…");
        assert_eq!(wrapped(13, 1), "one two…");
    }
}
