//! A band of one colour with a few words, which can be recognised from the last row of a room.
//!
//! Without colours, a band is hatched, because reverse video already marks the newest value.

use laggard_support::text_layout::{cells, wrap_words};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::Highlight;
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
use crate::{
    drawn::{Drawn, WordKind},
    spacing::{row_if, split_top},
};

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
    /// True if the text without its subject would be read as being about the value below it.
    pub(super) needs_subject: bool,
    /// The item that the text tells.
    pub(super) item: Option<Highlight>,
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
            needs_subject: false,
            item: None,
        }
    }

    /// Returns a banner with only the form that suits `width` columns.
    pub(super) fn shortened_to(&self, width: u16) -> Self {
        Self::new(
            self.tone,
            with_margins(&self.forms, width).or(self.forms.last()),
        )
    }

    /// Returns the banner for a place at which no value stands below it.
    pub(super) fn standing_alone(&self) -> Self {
        Self {
            needs_subject: false,
            ..self.clone()
        }
    }

    /// Returns true if the banner announces something that has happened.
    pub(super) fn is_event(&self) -> bool {
        matches!(self.tone, Tone::Alarm | Tone::Mitigation)
    }

    /// Returns the rows that the banner takes if `room` is free. Only an event takes more than one,
    /// and it takes none if its words do not fit.
    pub(super) fn height(&self, room: Size, styles: Styles<'_>) -> u16 {
        let subject = self.subject_rows(room.width);
        match self.letters(room, styles) {
            Some(Letters::Tall(size)) => subject + size.capital_rows() + LETTER_MARGINS,
            Some(Letters::Low(_)) => subject + LETTERED_HEIGHT,
            None if self.is_event() => {
                let height = room.height.min(subject + EVENT_HEIGHT);
                height * row_if(!self.lines(Size { height, ..room }).is_empty())
            }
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

    /// Fills `area`, and writes the longest form that fits in its middle.
    pub(super) fn draw(&self, area: Rect, styles: Styles<'_>, buffer: &mut Buffer) -> Drawn {
        let area = area.intersection(buffer.area);
        let mut drawn = Drawn::default();
        if area.is_empty() {
            return drawn;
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
            let lines = self.lines(area.as_size());
            draw_centred(&lines, area, style, buffer);
            if !lines.is_empty() {
                drawn.add(self.item, lines.join("\n"), area);
            }
            return drawn;
        };
        let word = &self.forms[0];
        // The subject has a strip of its own, which keeps it away from the letters.
        let [subject, band] = split_top(area, self.subject_rows(area.width));
        Self::new(Tone::Strong, &self.subject).draw(subject, styles, buffer);
        drawn.large_words.push(match letters {
            Letters::Low(capitals) => {
                let [_, below_margin] = split_top(band, 1);
                capitals.draw(below_margin, style, buffer)
            }
            Letters::Tall(size) => {
                BlockLetters { word, size, style }.draw(WordKind::Verdict, band, buffer)
            }
        });
        drawn.add(self.item, word, area);
        drawn
    }

    /// Draws only the word, in a band of [`LETTERED_HEIGHT`] rows. Half a row stays free above it.
    pub(super) fn draw_word(&self, area: Rect, styles: Styles<'_>, buffer: &mut Buffer) -> Drawn {
        let word = Self {
            subject: Vec::new(),
            ..self.standing_alone()
        };
        let drawn = word.draw(area, styles, buffer);
        if let Some(fill) = self.style(styles).bg {
            let [top, _] = split_top(area, 1);
            for position in top.intersection(buffer.area).positions() {
                // Many fonts leave a hairline below a lower half block, but none in a background.
                let style = Style::new().fg(fill).add_modifier(Modifier::REVERSED);
                buffer[position].reset();
                buffer[position].set_char('▀').set_style(style);
            }
        }
        drawn
    }

    /// Returns the lines of a banner without block letters, or none if it does not fit. Only a
    /// text without its subject gives up its margins, if it can be neither shortened nor wrapped.
    fn lines(&self, room: Size) -> Vec<String> {
        let height = usize::from(room.height);
        let subject = with_margins(&self.subject, room.width);
        let (forms, rows) = match (height, subject) {
            (2.., Some(_)) => (self.forms.clone(), height - usize::from(self.needs_subject)),
            (2.., None) if !self.needs_subject => (self.forms.clone(), height),
            _ => (self.forms_with_subject(), height),
        };
        let wrapped = |form: &String, width| {
            let lines = wrap_words(form, width, rows);
            (lines.join(" ") == *form).then_some(lines)
        };
        let inner = room.width.saturating_sub(2);
        let mut lines = forms
            .iter()
            .find_map(|form| wrapped(form, inner))
            .or_else(|| {
                let mut bare = forms.iter().filter(|form| self.forms.contains(form));
                bare.find_map(|form| wrapped(form, room.width))
            })
            .unwrap_or_default();
        if (1..height).contains(&lines.len()) {
            lines.splice(..0, subject.cloned());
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
        let mut forms = self.forms.first().map_or_default(with_subject);
        if !self.needs_subject {
            forms.extend(self.forms.iter().cloned());
        }
        forms
    }

    /// Returns the largest block letters of an event that fit into `room`.
    fn letters(&self, room: Size, styles: Styles<'_>) -> Option<Letters> {
        let subject = self.subject_rows(room.width);
        let height = room.height.saturating_sub(subject);
        let room = Size { height, ..room };
        let lacks_subject = self.needs_subject && subject == 0;
        if !self.is_event()
            || lacks_subject
            || styles.glyphs.is_ascii()
            || room.height <= CAPITAL_ROWS
        {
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
