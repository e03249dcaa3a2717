//! A band of one colour with a few words, which can be recognised from the last row of a room.
//!
//! Without colours, a band is hatched, because reverse video already marks the newest value.

use laggard_term::{
    paint::{cells, wrap_words},
    theme::{ColourRole, Styles},
};
use ratatui::{
    buffer::Buffer,
    layout::{Rect, Size},
    style::{Modifier, Style},
    text::{Line, Span},
    widgets::Widget,
};
use unicode_width::UnicodeWidthStr;

use super::{
    capitals::{CAPITAL_ROWS, Capitals},
    letters::{BlockLetters, LargeWord, LetterSize, WordKind},
};
use crate::spacing::{row_if, split_top};

/// The rows of an event that has no room for block letters.
const EVENT_HEIGHT: u16 = 3;
/// The rows of a band with the lowest block letters.
pub(super) const LETTERED_HEIGHT: u16 = CAPITAL_ROWS + 1;
/// The rows above and below block letters.
const LETTER_MARGINS: u16 = 2;

/// What a banner is about, which decides its colour.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Tone {
    /// Something went wrong.
    Alarm,
    /// A mechanism has prevented or repaired something.
    Mitigation,
    /// A role or the quorum of a write.
    Strong,
    /// The quorum of a read.
    Accent,
    /// All is well.
    Quiet,
}

#[derive(Debug, Clone)]
pub(super) struct Banner {
    pub(super) tone: Tone,
    /// The forms of the text, the longest first.
    pub(super) forms: Vec<String>,
    /// The forms of the words above the text, which say what it applies to.
    pub(super) subject: Vec<String>,
}

/// The block letters of an event.
enum Letters {
    Tall(LetterSize),
    Low(Capitals),
}

impl Banner {
    pub(super) fn new(tone: Tone, forms: impl IntoIterator<Item = impl Into<String>>) -> Self {
        Self {
            tone,
            forms: forms.into_iter().map(Into::into).collect(),
            subject: Vec::new(),
        }
    }

    /// Returns a banner with only the form that suits `width` columns.
    pub(super) fn shortened_to(&self, width: u16) -> Self {
        Self::new(
            self.tone,
            with_margins(&self.forms, width).or(self.forms.last()),
        )
    }

    /// Returns this banner, or an exclamation mark if no form fits `width` even without margins.
    pub(super) fn or_mark(&self, width: u16) -> Self {
        if self.forms.iter().any(|form| cells(form.width()) <= width) {
            self.clone()
        } else {
            Self::new(self.tone, ["!"])
        }
    }

    /// Returns true if the banner announces something that has happened.
    pub(super) fn is_event(&self) -> bool {
        matches!(self.tone, Tone::Alarm | Tone::Mitigation)
    }

    /// Returns the rows that the banner takes if `room` is free. Only an event takes more than one.
    pub(super) fn height(&self, room: Size, styles: Styles<'_>) -> u16 {
        let subject = self.subject_rows(room.width);
        match self.letters(room, styles) {
            Some(Letters::Tall(size)) => subject + size.capital_rows() + LETTER_MARGINS,
            Some(Letters::Low(_)) => subject + LETTERED_HEIGHT,
            None if self.is_event() => room.height.min(subject + EVENT_HEIGHT),
            None => room.height.min(1),
        }
    }

    /// Returns true if the word can be drawn in block letters in a band of `width` columns.
    pub(super) fn has_letters_within(&self, width: u16, styles: Styles<'_>) -> bool {
        let height = self.subject_rows(width) + LETTERED_HEIGHT;
        self.letters(Size::new(width, height), styles).is_some()
    }

    /// Returns the rows that the subject adds to an event.
    pub(super) fn subject_rows(&self, width: u16) -> u16 {
        row_if(with_margins(&self.subject, width).is_some())
    }

    /// Fills `area`, and writes the longest form that fits in its middle. Returns that form if it
    /// is drawn in block letters.
    pub(super) fn draw(
        &self,
        area: Rect,
        styles: Styles<'_>,
        buffer: &mut Buffer,
    ) -> Option<LargeWord> {
        let area = area.intersection(buffer.area);
        if area.is_empty() {
            return None;
        }
        let style = self.style(styles);
        let letters = self.letters(area.as_size(), styles);
        let is_hatched = !styles.has_fills() && letters.is_none();
        for position in area.positions() {
            let cell = &mut buffer[position];
            cell.reset();
            match (is_hatched, self.tone) {
                (false, _) => cell.set_style(style),
                (true, Tone::Alarm) => cell.set_char('▒'),
                (true, Tone::Quiet) => cell.set_char('─'),
                (true, Tone::Mitigation | Tone::Strong | Tone::Accent) => cell.set_char('═'),
            };
        }

        let Some(letters) = letters else {
            draw_centred(&self.lines(area.as_size()), area, style, buffer);
            return None;
        };
        let word = &self.forms[0];
        // The subject has a strip of its own, which keeps it away from the letters.
        let [subject, band] = split_top(area, self.subject_rows(area.width));
        Self::new(Tone::Strong, &self.subject).draw(subject, styles, buffer);
        match letters {
            Letters::Low(capitals) => {
                let [_, below_margin] = split_top(band, 1);
                Some(capitals.draw(below_margin, style, buffer))
            }
            Letters::Tall(size) => {
                Some(BlockLetters { word, size, style }.draw(WordKind::Verdict, band, buffer))
            }
        }
    }

    /// Draws only the word, in a band of [`LETTERED_HEIGHT`] rows. Half a row stays free above it.
    /// Returns the same as [`Self::draw`].
    pub(super) fn draw_word(
        &self,
        area: Rect,
        styles: Styles<'_>,
        buffer: &mut Buffer,
    ) -> Option<LargeWord> {
        let word = Self::new(self.tone, &self.forms).draw(area, styles, buffer);
        if let Some(fill) = self.style(styles).bg {
            let [top, _] = split_top(area, 1);
            for position in top.intersection(buffer.area).positions() {
                // Many fonts leave a hairline below a lower half block, but none in a background.
                let style = Style::new().fg(fill).add_modifier(Modifier::REVERSED);
                buffer[position].reset();
                buffer[position].set_char('▀').set_style(style);
            }
        }
        word
    }

    /// Returns the lines of a banner without block letters. The text gives up its margins only if
    /// it can be neither shortened nor wrapped.
    fn lines(&self, room: Size) -> Vec<String> {
        let rows = usize::from(room.height);
        let forms = match rows {
            1 => &self.forms_with_subject(),
            _ => &self.forms,
        };
        let wrapped = |form: &String, width| {
            let lines = wrap_words(form, width, rows);
            (lines.join(" ") == *form).then_some(lines)
        };
        let within = |width| forms.iter().find_map(|form| wrapped(form, width));
        let mut lines = within(room.width.saturating_sub(2))
            .or_else(|| within(room.width))
            .unwrap_or_default();
        if lines.len() < rows
            && let Some(subject) = with_margins(&self.subject, room.width)
        {
            lines.insert(0, subject.clone());
        }
        lines
    }

    /// Returns the forms for a banner of one row.
    fn forms_with_subject(&self) -> Vec<String> {
        let with_subject = |form: &String| {
            let subjects = self.subject.iter();
            subjects
                .map(|subject| format!("{subject} {form}"))
                .collect::<Vec<_>>()
        };
        let mut forms = self.forms.first().map(with_subject).unwrap_or_default();
        forms.extend(self.forms.iter().cloned());
        forms
    }

    /// Returns the largest block letters of an event that fit into `room`.
    fn letters(&self, room: Size, styles: Styles<'_>) -> Option<Letters> {
        let height = room.height.saturating_sub(self.subject_rows(room.width));
        let room = Size { height, ..room };
        if !self.is_event() || styles.glyphs.is_ascii() || room.height <= CAPITAL_ROWS {
            return None;
        }
        let tall = LetterSize::largest(self.forms.get(..1)?, room).map(Letters::Tall);
        tall.or_else(|| Capitals::fitting(&self.forms[0], room.width).map(Letters::Low))
    }

    pub(super) fn style(&self, styles: Styles<'_>) -> Style {
        match self.tone {
            Tone::Alarm => styles.alarm(),
            Tone::Mitigation | Tone::Strong => styles.style(ColourRole::Selected),
            Tone::Accent => styles.style(ColourRole::Accent).reversed(),
            Tone::Quiet if styles.has_fills() => styles.fill("").add_modifier(Modifier::BOLD),
            Tone::Quiet => styles.style(ColourRole::Text),
        }
    }
}

/// Returns the first of `forms` that leaves a free column at both ends of `width`.
fn with_margins(forms: &[String], width: u16) -> Option<&String> {
    forms.iter().find(|form| cells(form.width() + 2) <= width)
}

/// Draws `lines` in the middle of `area`, each between blanks if there is room.
fn draw_centred(lines: &[String], area: Rect, style: Style, buffer: &mut Buffer) {
    let margin = usize::from(area.height).saturating_sub(lines.len()) / 2;
    for (text, row) in lines.iter().zip(area.rows().skip(margin)) {
        let blank = if cells(text.width() + 2) <= row.width {
            " "
        } else {
            ""
        };
        Line::from(Span::styled(format!("{blank}{text}{blank}"), style))
            .centered()
            .render(row, buffer);
    }
}
