//! A band of one colour with a few words, which can be recognised from the last row of a room.
//!
//! Without colours, a band is hatched, because reverse video already marks the newest value.

use laggard_term::{
    paint::cells,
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
    letters::{BlockLetters, LetterSize},
};
use crate::spacing::split_top;

/// The rows of an event that has no room for block letters.
const EVENT_HEIGHT: u16 = 3;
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

    /// Returns true if the banner announces something that has happened.
    pub(super) fn is_event(&self) -> bool {
        matches!(self.tone, Tone::Alarm | Tone::Mitigation)
    }

    /// Returns the rows that the banner takes if `room` is free. Only an event takes more than one.
    pub(super) fn height(&self, room: Size, styles: Styles<'_>) -> u16 {
        match self.letters(room, styles) {
            Some(Letters::Tall(size)) => size.capital_rows() + LETTER_MARGINS,
            Some(Letters::Low(_)) => CAPITAL_ROWS + 1,
            None if self.is_event() => room.height.min(EVENT_HEIGHT),
            None => room.height.min(1),
        }
    }

    /// Fills `area`, and writes the longest form that fits in its middle.
    pub(super) fn draw(&self, area: Rect, styles: Styles<'_>, buffer: &mut Buffer) {
        let area = area.intersection(buffer.area);
        if area.is_empty() {
            return;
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

        let row = |offset| Rect::new(area.x, area.y + offset, area.width, 1);
        if area.height == 1 {
            let forms = self.forms_with_subject();
            return draw_centred(&forms, row(0), style, buffer);
        }
        if let Some(subject) = self
            .subject
            .iter()
            .find(|form| cells(form.width()) <= area.width)
        {
            draw_centred(std::slice::from_ref(subject), row(0), style, buffer);
        }
        match letters {
            Some(Letters::Low(capitals)) => {
                let [_, below_subject] = split_top(area, 1);
                capitals.draw(below_subject, style, buffer);
            }
            Some(Letters::Tall(size)) => {
                let word = &self.forms[0];
                BlockLetters { word, size, style }.render(area, buffer);
            }
            None => draw_centred(&self.forms, row(area.height / 2), style, buffer),
        }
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
        if !self.is_event() || styles.glyphs.is_ascii() || room.height <= CAPITAL_ROWS {
            return None;
        }
        // Tall letters keep the row above them free themselves.
        let tall_room = Size::new(room.width, room.height - (LETTER_MARGINS - 1));
        let tall = LetterSize::largest(self.forms.get(..1)?, tall_room).map(Letters::Tall);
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

/// Draws the first of `forms` that fits in the middle of a row, between blanks if there is room.
fn draw_centred(forms: &[String], row: Rect, style: Style, buffer: &mut Buffer) {
    let fitting = |margin| {
        forms
            .iter()
            .find(|form| cells(form.width()) + margin <= row.width)
    };
    let text = match (fitting(2), fitting(0)) {
        (Some(form), _) => format!(" {form} "),
        (None, Some(form)) => form.clone(),
        (None, None) => return,
    };
    Line::from(Span::styled(text, style))
        .centered()
        .render(row, buffer);
}
