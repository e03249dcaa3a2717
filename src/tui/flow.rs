//! Breaks styled text into lines. Unlike `Paragraph`, it tells how many lines there are before
//! they are drawn, and it never breaks a chip.

use std::mem;

use ratatui::text::{Line, Span};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

/// Returns the spans with a space between them, in lines of at most `width` columns. A span with a
/// background is a chip.
pub(super) fn flow(spans: &[Span<'static>], width: u16) -> Vec<Line<'static>> {
    let mut lines: Vec<Line<'static>> = Vec::new();
    let mut used = 0;
    for span in spans {
        for (index, word) in words(span, width).into_iter().enumerate() {
            let needed = used + 1 + word.width();
            match lines.last_mut() {
                Some(line) if needed <= usize::from(width) => {
                    used = needed;
                    match line.spans.last_mut() {
                        Some(last) if index > 0 => last.content.to_mut().extend([" ", &word]),
                        _ => line
                            .spans
                            .extend([Span::raw(" "), Span::styled(word, span.style)]),
                    }
                }
                _ => {
                    used = word.width();
                    lines.push(Line::from(Span::styled(word, span.style)));
                }
            }
        }
    }
    lines
}

/// Returns the parts of a span that stay together. A word that is wider than a line is divided.
fn words(span: &Span<'_>, width: u16) -> Vec<String> {
    if span.style.bg.is_some() {
        return vec![span.content.to_string()];
    }
    let mut words = Vec::new();
    for word in span.content.split_whitespace() {
        let mut part = String::new();
        let mut part_width = 0;
        for letter in word.chars() {
            let letter_width = letter.width().unwrap_or(0);
            if part_width + letter_width > usize::from(width) && !part.is_empty() {
                words.push(mem::take(&mut part));
                part_width = 0;
            }
            part.push(letter);
            part_width += letter_width;
        }
        words.push(part);
    }
    words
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
}
