//! One replica as a block in the colour of its value, with its version in the footer.

use laggard_support::{
    text::{clip, join},
    text_layout::{cells, wrap_words},
};
use laggard_term::theme::{ColourRole, Styles};
use ratatui::{
    buffer::Buffer,
    layout::{Constraint, Layout, Margin, Rect, Size},
    style::{Modifier, Style},
    text::{Line, Span},
    widgets::{Block, BorderType, Clear, Paragraph, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::{
    banner::Banner,
    canvas::first_fitting,
    capitals::CAPITAL_ROWS,
    labels::Fields,
    letters::{BlockLetters, LetterSize},
};
use crate::{
    clipping::clip_apart,
    drawn::{Drawn, LargeWord, WordKind},
    spacing::split_top,
};

/// The columns of a sibling in a card of one row.
const MIN_SIBLING_WIDTH: u16 = 5;
/// An outlined card needs this many rows above its footer for block letters.
const MIN_ROWS_FOR_OUTLINED_LETTERS: u16 = 6;
/// From this width on, the name of the selected card has blanks around it.
const MIN_WIDTH_FOR_PADDED_NAME: u16 = 14;
/// At most this many siblings get a band of their own.
const MAX_BANDS: usize = 3;
/// In a picture of more cards, block letters would hide the pattern of the colours.
const MAX_LETTERED_CARDS: usize = 12;
/// A card shows at most this many badges.
const MAX_BADGES: usize = 2;
/// A name that is clipped to fewer columns is hard to recognise.
const MIN_NAME_WIDTH: usize = 4;
/// A clipped value keeps at least its first letter and the ellipsis.
const MIN_VALUE_WIDTH: usize = 2;
pub(super) const MAX_KEY_WIDTH: usize = 9;
/// From this width on, the footer spells out `version`.
const WIDE_CARD: u16 = 20;

/// What a card shows of one key at one replica.
#[derive(Debug, Clone, Default)]
pub(super) struct Card {
    /// The full text of the value, which decides the colour. Empty for a grey card.
    pub(super) colour: String,
    pub(super) face: Face,
    pub(super) version: CardVersion,
    /// The forms of a note beside the version, the longest first.
    pub(super) note: Vec<String>,
    /// Rows above the footer, such as a waiting hint. Each has its forms, the longest first.
    pub(super) badges: Vec<Vec<Line<'static>>>,
    /// The band across the top of the card, with its one event or else its label.
    pub(super) banner: Option<Banner>,
    /// The name of the key, if the picture has several.
    pub(super) key: Option<CardKey>,
    pub(super) is_crashed: bool,
    pub(super) is_frozen: bool,
    /// True if the replica runs a user's program, of which nothing survives a crash.
    pub(super) is_diskless: bool,
    /// Why the replica answers no reads of this key although it may hold it.
    pub(super) non_serving_role: Option<NonServingRole>,
}

/// The key of one row in a picture of several keys.
#[derive(Debug, Clone)]
pub(super) struct CardKey {
    pub(super) name: String,
    /// True if the user's next operation goes to this key.
    pub(super) is_chosen: bool,
    /// True if some key has only one row, so that all keys do without a footer.
    pub(super) is_compact: bool,
    /// The rows that a banner may take, which are half of those of all keys together.
    pub(super) banner_rows: u16,
}

/// What the footer of a card says about the version.
#[derive(Debug, Clone, Default)]
pub(super) enum CardVersion {
    #[default]
    Unstated,
    /// The replica has no version of the key.
    Missing,
    /// The cache has no entry for the key.
    NoEntry,
    Number(u64),
    /// How many updates of a counter or a set the replica has.
    Updates {
        seen: usize,
        total: usize,
    },
    /// The name of the key, and the short form of the version, which is empty if there is none.
    WithKey {
        key: String,
        version: String,
    },
}

impl CardVersion {
    /// Returns the forms of the version, the longest first.
    fn forms(&self) -> Vec<String> {
        match self {
            Self::Unstated => Vec::new(),
            Self::Missing => vec!["no version".to_owned(), "-".to_owned()],
            Self::NoEntry => vec!["no entry".to_owned()],
            Self::Number(number) => vec![format!("version {number}"), format!("v{number}")],
            Self::Updates { seen, total } => {
                let noun = if *total == 1 { "update" } else { "updates" };
                vec![
                    format!("has {seen} of {total} {noun}"),
                    format!("{seen}/{total}"),
                ]
            }
            Self::WithKey { key, version } if version.is_empty() => vec![key.clone()],
            Self::WithKey { key, version } => vec![format!("{key} {version}")],
        }
    }

    /// Returns the name of the key, if it stands before the version.
    fn key(&self) -> Option<&str> {
        match self {
            Self::WithKey { key, .. } => Some(key),
            _ => None,
        }
    }

    pub(super) fn shortest_form(&self) -> Option<String> {
        self.forms().pop()
    }
}

/// The relation to a key of a replica that answers no reads of it. Its card is a grey outline.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NonServingRole {
    /// It gets new writes, and will own the key once it has the old data.
    FutureOwner,
    /// It counts as an owner, but is new and does not have its copy yet.
    Copying,
    /// It still has the data from the time when it owned the key.
    FormerOwner,
    /// It keeps a write as a hint for an owner. The card shows that write.
    StandIn,
}

impl NonServingRole {
    /// Returns the forms of the lines below the value, the longest first.
    fn forms(self) -> &'static [&'static [&'static str]] {
        match self {
            Self::FutureOwner => &[
                &["takes writes,", "no reads yet"],
                &["writes,", "no reads"],
                &["no reads yet"],
                &["no reads"],
            ],
            Self::Copying => &[
                &["copies first,", "no reads yet"],
                &["copies,", "no reads"],
                &["no reads yet"],
                &["no reads"],
            ],
            Self::StandIn => &[&["stand-in"]],
            Self::FormerOwner => &[
                &["old copy,", "no longer read"],
                &["old copy,", "not read"],
                &["old copy, not read"],
                &["old copy"],
            ],
        }
    }
}

/// The part of a card above its footer.
#[derive(Debug, Clone, Default)]
pub(super) enum Face {
    /// A value, which may be drawn in block letters.
    Value(String),
    /// A word that stands for a missing value, such as `nothing`.
    Absent(&'static str),
    Fields(Fields),
    Siblings(Vec<Sibling>),
    Set(Vec<SetElement>),
    /// The value is hidden by a question.
    #[default]
    Unknown,
    /// The replica is not an owner of the key.
    NoCopy,
}

#[derive(Debug, Clone)]
pub(super) struct Sibling {
    pub(super) colour: String,
    pub(super) text: String,
    pub(super) version: String,
}

#[derive(Debug, Clone)]
pub(super) struct SetElement {
    pub(super) text: String,
    /// A change that has not reached all replicas.
    pub(super) change: Option<SetChange>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SetChange {
    Added,
    Removed,
}

impl CardKey {
    /// Returns the parts of `home = 3` in at most `width` columns. The sign has no blanks unless
    /// `spare` columns remain.
    fn equation(&self, value: &str, width: usize, spare: usize) -> (String, &'static str, String) {
        let sign = if self.name.width() + 3 + value.width() + spare <= width {
            " = "
        } else {
            "="
        };
        let name_room = width
            .saturating_sub(sign.len() + value.width())
            .max(width / 2)
            .min(width.saturating_sub(sign.len() + value.width().min(MIN_VALUE_WIDTH)));
        let name = clip(&self.name, name_room, "…");
        let value = clip(value, width.saturating_sub(name.width() + sign.len()), "…");
        (name, sign, value)
    }
}

impl Card {
    /// Returns the [equation](CardKey::equation), if the card is one of several keys.
    fn equation(&self, width: u16, spare: usize) -> Option<Line<'static>> {
        let key = self.key.as_ref()?;
        let (name, sign, value) = key.equation(&self.summary(), width.into(), spare);
        let mark = if key.is_chosen {
            Modifier::UNDERLINED
        } else {
            Modifier::empty()
        };
        Some(Span::styled(name, mark) + Span::raw(sign) + Span::styled(value, Modifier::BOLD))
    }

    /// Puts the name of the key before the version, for a face that has no room for it.
    fn naming_key(mut self, key: &str) -> Self {
        let key = clip(key, MAX_KEY_WIDTH, "…");
        if let Face::Siblings(siblings) = &mut self.face {
            for sibling in siblings {
                sibling.version = format!("{key} {}", sibling.version);
            }
        }
        let version = match self.version {
            CardVersion::Unstated | CardVersion::Missing => String::new(),
            _ => self.short_version(),
        };
        self.version = CardVersion::WithKey { key, version };
        self.key = None;
        self
    }

    /// Returns the rows of a card that `banner` may take. Its band gets at most half of them.
    fn banner_rows(&self, banner: &Banner, Size { width, height }: Size) -> u16 {
        let kept = match &self.face {
            Face::Siblings(siblings) => cells(siblings.len().min(MAX_BANDS)),
            _ => 1,
        };
        let half = self.key.as_ref().map_or(height / 2, |key| key.banner_rows);
        let subject = if half > CAPITAL_ROWS {
            banner.subject_rows(width)
        } else {
            0
        };
        (half + subject).min(height.saturating_sub(kept))
    }

    fn badge_rows(&self, height: u16) -> u16 {
        cells(self.badges.len().min(MAX_BADGES)).min(height.saturating_sub(2))
    }

    /// Returns the value in one line.
    pub(super) fn summary(&self) -> String {
        match &self.face {
            Face::Value(text) => text.clone(),
            Face::Absent(word) => (*word).to_owned(),
            Face::Fields(fields) => join(fields.differing.iter().map(|(_, value)| value), ", "),
            Face::Siblings(siblings) => join(siblings.iter().map(|sibling| &sibling.text), " | "),
            Face::Set(elements) => {
                let present = elements
                    .iter()
                    .filter(|element| element.change != Some(SetChange::Removed));
                format!("{{{}}}", join(present.map(|element| &element.text), ", "))
            }
            Face::Unknown => "?".to_owned(),
            Face::NoCopy => "no copy".to_owned(),
        }
    }

    fn short_version(&self) -> String {
        self.version.shortest_form().unwrap_or_default()
    }
}

/// Draws each card in its area, all with letters of one size. That size also suits `words` and
/// `least_width`, which the cards may have later. A card that has no room for the letters below its
/// banner gets smaller ones, which changes no other card.
pub(super) fn draw_cards(
    cards: &[Card],
    areas: &[Rect],
    mut words: Vec<String>,
    least_width: u16,
    styles: Styles<'_>,
    buffer: &mut Buffer,
) -> Drawn {
    let mut room = Size::new(least_width, u16::MAX);
    for (card, area) in cards.iter().zip(areas) {
        room.width = room.width.min(area.width);
        room.height = room.height.min(area.height.saturating_sub(1));
        if let Face::Value(word) = &card.face {
            words.push(word.clone());
        }
    }
    words.push("?".to_owned());
    // Block letters cannot be drawn in ASCII, which has no half blocks, or in a low card whose
    // outline takes up a row.
    let lacks_blocks = (!styles.has_fills() && room.height < MIN_ROWS_FOR_OUTLINED_LETTERS)
        || styles.glyphs.is_ascii();
    if lacks_blocks || cards.len() > MAX_LETTERED_CARDS {
        room = Size::ZERO;
    }
    let letters = LetterSize::largest(&words, room);
    let mut drawn = Drawn::default();
    for (card, area) in cards.iter().zip(areas) {
        let widget = CardWidget {
            card,
            styles,
            letters,
        };
        drawn.merge(widget.draw(*area, buffer));
    }
    drawn
}

/// Returns the dimmed fill of a value at a frozen replica.
pub(super) fn frozen_fill(colour: &str, styles: Styles<'_>) -> Style {
    if styles.has_fills() {
        styles.faded_chip(colour, "").style
    } else {
        styles.fill(colour)
    }
}

/// The name above a card.
pub(super) struct CardName<'a> {
    pub(super) name: &'a str,
    /// The names from which this one must differ if it is shortened.
    pub(super) others: &'a [&'a str],
    /// The key that selects the card.
    pub(super) digit: Option<usize>,
    pub(super) is_selected: bool,
}

impl CardName<'_> {
    pub(super) fn line(&self, width: u16, styles: Styles<'_>) -> Line<'static> {
        // The digit gives way if it would leave too little of a name that fits without it.
        let free = usize::from(width).saturating_sub(self.is_selected.into());
        let is_tight = free < MIN_NAME_WIDTH + 2
            && (free.saturating_sub(1)..=free).contains(&self.name.width());
        let mut lead = match self.digit {
            Some(digit) if !is_tight => format!("{digit} "),
            _ => String::new(),
        };
        if self.is_selected {
            lead.insert_str(
                0,
                if width >= MIN_WIDTH_FOR_PADDED_NAME {
                    " ► "
                } else {
                    "►"
                },
            );
        }

        let room = usize::from(width).saturating_sub(lead.width());
        let name = clip_apart(self.name, self.others.iter(), room);
        let mut name = name.unwrap_or_else(|| clip(self.name, room, "…"));
        if self.is_selected && width >= MIN_WIDTH_FOR_PADDED_NAME && name.width() < room {
            name.push(' ');
        }
        let mut spans = [
            styles.span(lead, ColourRole::Accent),
            Span::styled(name, Modifier::BOLD),
        ];
        if self.is_selected {
            for span in &mut spans {
                if !styles.has_fills() {
                    span.style.fg = None;
                }
                span.style = span.style.patch(styles.style(ColourRole::Raised));
            }
        }
        Line::from(spans.to_vec())
    }
}

/// Draws a [`Card`].
pub(super) struct CardWidget<'a> {
    pub(super) card: &'a Card,
    pub(super) styles: Styles<'a>,
    /// The size of the block letters, or `None` to draw the value in bold text.
    pub(super) letters: Option<LetterSize>,
}

impl CardWidget<'_> {
    fn draw(self, area: Rect, buffer: &mut Buffer) -> Drawn {
        let (area, mut drawn) = self.render_banner(area.intersection(buffer.area), buffer);
        let large_value = match &self.card.key {
            _ if area.is_empty() => None,
            Some(key) if !self.has_room_for_equation(key, area) => {
                let card = &self.card.clone().naming_key(&key.name);
                CardWidget { card, ..self }.render_value(area, buffer)
            }
            _ => self.render_value(area, buffer),
        };
        drawn.large_words.extend(large_value);
        drawn
    }

    /// Returns true if the key is named before its value, and not before its version.
    fn has_room_for_equation(&self, key: &CardKey, area: Rect) -> bool {
        let card = self.card;
        let fits = cells(key.name.width() + card.summary().width()).saturating_add(3) <= area.width;
        match card.face {
            _ if card.is_crashed || card.non_serving_role.is_some() => true,
            Face::Siblings(_) => false,
            _ if area.height == 1 || key.is_compact => true,
            Face::Fields(_) | Face::Set(_) => fits && area.height == 2,
            _ => fits && self.letters.is_none(),
        }
    }

    /// Draws the card below its banner. Returns the value if that is drawn in block letters.
    fn render_value(&self, area: Rect, buffer: &mut Buffer) -> Option<LargeWord> {
        // A sliding card passes in front of others.
        Clear.render(area, buffer);
        let badge_rows = self.card.badge_rows(area.height);
        let [face, badges, footer] = area.layout(&Layout::vertical([
            Constraint::Fill(1),
            Constraint::Length(badge_rows),
            Constraint::Length(1),
        ]));
        if self.card.is_crashed {
            self.render_crashed(area, buffer);
        } else if let Some(non_serving_role) = self.card.non_serving_role {
            self.render_non_serving(non_serving_role, area, buffer);
        } else if let Face::Siblings(siblings) = &self.card.face {
            let spare = area.height.saturating_sub(cells(siblings.len()));
            let [bands, badges] = split_top(area, area.height - badge_rows.min(spare));
            self.render_siblings(siblings, bands, buffer);
            self.render_badges(badges, buffer);
        } else if area.height == 1 || self.card.key.as_ref().is_some_and(|key| key.is_compact) {
            self.render_one_row(area, buffer);
        } else {
            self.render_background(area, buffer);
            let large_value = self.render_face(face, buffer);
            self.render_footer(footer, buffer);
            self.render_badges(badges, buffer);
            return large_value;
        }
        None
    }

    fn is_filled(&self) -> bool {
        !matches!(self.card.face, Face::NoCopy) && self.styles.is_filled(&self.card.colour)
    }

    fn fill(&self) -> Style {
        if matches!(self.card.face, Face::NoCopy) {
            self.styles.style(ColourRole::Dim)
        } else {
            self.fill_of(&self.card.colour)
        }
    }

    /// Returns the fill of a value, which is dimmed on a frozen card.
    fn fill_of(&self, colour: &str) -> Style {
        if self.card.is_frozen {
            frozen_fill(colour, self.styles)
        } else {
            self.styles.fill(colour)
        }
    }

    fn footer_fill(&self) -> Style {
        if self.card.is_frozen {
            self.fill()
        } else {
            self.styles.footer(&self.card.colour)
        }
    }

    /// Draws the banner if it has room. Returns the rest of the card.
    fn render_banner(&self, area: Rect, buffer: &mut Buffer) -> (Rect, Drawn) {
        let Some(banner) = &self.card.banner else {
            return (area, Drawn::default());
        };
        let room = Size::new(area.width, self.card.banner_rows(banner, area.as_size()));
        let [top, rest] = split_top(area, banner.height(room, self.styles));
        (rest, banner.draw(top, self.styles, buffer))
    }

    /// Returns the size of the block letters for `word`, or `None` to draw it in bold text.
    fn letters_for(&self, word: &str, room: Size) -> Option<LetterSize> {
        let usual = self.letters?;
        if usual.fits(word, room) {
            return Some(usual);
        }
        LetterSize::largest(&[word.to_owned()], room)
    }

    fn render_background(&self, area: Rect, buffer: &mut Buffer) {
        if self.is_filled() || area.height < 3 {
            buffer.set_style(area, self.fill());
        } else {
            Block::bordered()
                .border_type(BorderType::Rounded)
                .border_style(self.fill())
                .render(area, buffer);
        }
    }

    /// Draws the face. Returns the value if that is drawn in block letters.
    fn render_face(&self, area: Rect, buffer: &mut Buffer) -> Option<LargeWord> {
        let word = match &self.card.face {
            Face::Value(text) => Some(text.as_str()),
            Face::Unknown => Some("?"),
            _ => None,
        };
        let style = self.fill();
        if let Some(word) = word
            && let Some(size) = self.letters_for(word, area.as_size())
        {
            return Some(BlockLetters { word, size, style }.draw(WordKind::Value, area, buffer));
        }

        let mut inner = area.inner(Margin::new(1, 0));
        if !self.is_filled() && inner.height > 1 {
            [_, inner] = inner.layout(&Layout::vertical([
                Constraint::Length(1),
                Constraint::Fill(1),
            ]));
        }
        let rows = usize::from(inner.height);
        let lines = match &self.card.face {
            _ if self.card.key.is_some() => {
                Vec::from_iter(self.card.equation(inner.width, 0).map(Line::centered))
            }
            Face::Fields(fields) if rows > 1 => field_lines(fields, inner),
            Face::Set(elements) if (1..=rows).contains(&elements.len()) => {
                set_lines(elements, inner.width)
            }
            _ => wrap_words(&self.card.summary(), inner.width, rows)
                .into_iter()
                .map(|text| Line::styled(text, Modifier::BOLD).centered())
                .collect(),
        };
        let area = inner.centered_vertically(Constraint::Length(cells(lines.len())));
        Paragraph::new(lines).style(style).render(area, buffer);
        None
    }

    fn render_footer(&self, area: Rect, buffer: &mut Buffer) {
        if self.is_filled() {
            buffer.set_style(area, self.footer_fill());
        }
        let inner = area.inner(Margin::new(1, 0));
        let room = usize::from(inner.width);
        let forms = self.card.version.forms();
        // The gap keeps "no version" from running into "1 behind".
        let gap = if area.width < WIDE_CARD { 1 } else { 2 };
        let crowds_note = |form: &String| {
            let note = self.card.note.last();
            matches!(self.card.version, CardVersion::Number(_))
                && note.is_some_and(|note| form.width() + gap + note.width() > room)
        };
        // A narrow card skips the longest form, unless that is the only one.
        let candidates = match &forms[..] {
            [long, _, ..] if area.width < WIDE_CARD || crowds_note(long) => &forms[1..],
            all => all,
        };
        let mut versions = candidates.iter();
        let version = versions
            .find(|form| form.width() <= room)
            .map_or("", String::as_str);
        // On an outlined card, a space separates the words from the border.
        let padding = if self.is_filled() || area.width < WIDE_CARD {
            ""
        } else {
            " "
        };
        if !version.is_empty() {
            Line::from(Span::styled(format!("{version}{padding}"), Modifier::BOLD))
                .render(inner, buffer);
        }
        let fits = |note: &&String| version.width() + gap + note.width() <= room;
        if let Some(note) = self.card.note.iter().find(fits) {
            let plain = Style::new().remove_modifier(Modifier::BOLD);
            Line::from(Span::styled(format!("{padding}{note}"), plain))
                .right_aligned()
                .render(inner, buffer);
        }
    }

    /// Draws the badges as further rows of the footer.
    fn render_badges(&self, area: Rect, buffer: &mut Buffer) {
        let footer = self.footer_fill().not_bold();
        if self.is_filled() {
            buffer.set_style(area, footer);
        }
        for (row, forms) in area.inner(Margin::new(1, 0)).rows().zip(&self.card.badges) {
            if let Some(line) = first_fitting(forms.iter().cloned(), row.width) {
                line.centered().render(row, buffer);
            }
        }
    }

    fn render_one_row(&self, area: Rect, buffer: &mut Buffer) {
        let version = self.card.short_version();
        let inner = area.inner(Margin::new(1, 0));
        let row = |text, version, key| LabelledRow {
            text,
            version,
            key,
            style: self.fill(),
            is_filled: self.is_filled(),
        };
        let summary = self.card.summary();
        let Some(equation) = self.card.equation(inner.width, version.width() + 1) else {
            return row(&summary, &version, self.card.version.key()).render(area, buffer);
        };
        let mut remarks = self.card.note.iter().chain([&version]);
        let remark = remarks.find(|remark| cells(equation.width() + remark.width()) < inner.width);
        row("", remark.map_or("", String::as_str), None).render(area, buffer);
        equation.render(inner, buffer);
    }

    /// Draws a band for each sibling: one below the other, or side by side in a card of one row.
    fn render_siblings(&self, siblings: &[Sibling], area: Rect, buffer: &mut Buffer) {
        let is_low = area.height < 2;
        let room = if is_low {
            area.width / MIN_SIBLING_WIDTH
        } else {
            area.height
        };
        let room = usize::from(room).max(1);
        let shown = if siblings.len() <= room.min(MAX_BANDS) {
            siblings.len()
        } else {
            (room - 1).clamp(1, MAX_BANDS)
        };
        let more = siblings.len() - shown;
        let count = format!("+{more}");

        let mut constraints = vec![Constraint::Fill(1); shown];
        if more > 0 {
            constraints.push(Constraint::Length(if is_low {
                cells(count.len() + 1)
            } else {
                1
            }));
        }
        let layout = if is_low {
            Layout::horizontal(constraints)
        } else {
            Layout::vertical(constraints)
        };
        let bands = layout.split(area);

        for (sibling, band) in siblings.iter().take(shown).zip(bands.iter()) {
            let style = self.fill_of(&sibling.colour);
            buffer.set_style(*band, style);
            let row = LabelledRow {
                text: &sibling.text,
                version: &sibling.version,
                key: self.card.version.key(),
                style,
                is_filled: self.styles.is_filled(&sibling.colour),
            };
            row.render(band.centered_vertically(Constraint::Length(1)), buffer);
        }
        if let Some(rest) = bands.get(shown) {
            let words = format!(" {count} more");
            let text = if words.len() >= rest.width.into() {
                count
            } else {
                words
            };
            Line::styled(text, self.styles.fill("")).render(*rest, buffer);
        }
    }

    /// Draws a crashed replica: a dashed outline around the value on its disk.
    fn render_crashed(&self, area: Rect, buffer: &mut Buffer) {
        let inner = self.render_outline(ColourRole::Trouble, area, buffer);
        let mut lines = self.outlined_lines(inner);
        if inner.height > cells(lines.len()) && !matches!(self.card.face, Face::NoCopy) {
            let label = if self.card.is_diskless {
                "keeps"
            } else {
                "on disk"
            };
            lines.insert(0, Line::from(self.styles.span(label, ColourRole::Dim)));
        }
        let place = inner.centered_vertically(Constraint::Length(cells(lines.len())));
        Paragraph::new(lines).centered().render(place, buffer);
    }

    /// Draws a replica that answers no reads: a grey outline around what it holds.
    fn render_non_serving(
        &self,
        non_serving_role: NonServingRole,
        area: Rect,
        buffer: &mut Buffer,
    ) {
        let inner = self.render_outline(ColourRole::Dim, area, buffer);
        let mut lines = self.outlined_lines(inner);
        let fits = |form: &&[&str]| {
            cells(lines.len() + form.len()) <= inner.height
                && form.iter().all(|text| cells(text.width()) <= inner.width)
        };
        let form = non_serving_role.forms().iter().copied().find(fits);
        for text in form.unwrap_or_default() {
            lines.push(Line::from(self.styles.span(*text, ColourRole::Dim)));
        }
        let place = inner.centered_vertically(Constraint::Length(cells(lines.len())));
        Paragraph::new(lines).centered().render(place, buffer);
    }

    /// Returns the value or the siblings inside an outline, and then the badges that have room.
    fn outlined_lines(&self, inner: Rect) -> Vec<Line<'static>> {
        let mut lines = match &self.card.face {
            Face::Siblings(siblings) if cells(siblings.len()) <= inner.height => siblings
                .iter()
                .map(|sibling| {
                    self.chip(
                        &sibling.colour,
                        &sibling.text,
                        &sibling.version,
                        inner.width,
                    )
                })
                .collect(),
            Face::Siblings(siblings) => {
                let room = usize::from(inner.width).saturating_sub(2);
                let name = self.card.key.as_ref().map_or(0, |key| key.name.width() + 1);
                let text = first_siblings(siblings, room - name.min(room / 2 + 1).min(room));
                vec![self.chip(&self.card.colour, &text, "", inner.width)]
            }
            _ => vec![self.value_chip(inner.width)],
        };
        let badges = self.card.badges.iter().take(MAX_BADGES);
        lines.extend(badges.filter_map(|forms| first_fitting(forms.iter().cloned(), inner.width)));
        lines.truncate(inner.height.into());
        lines
    }

    /// Draws a dashed outline if the card is high enough. Returns the area inside it.
    fn render_outline(&self, role: ColourRole, area: Rect, buffer: &mut Buffer) -> Rect {
        let outline = Block::bordered()
            .border_type(BorderType::LightDoubleDashed)
            .border_style(self.styles.style(role));
        let mut inner = area.inner(Margin::new(1, 0));
        if area.height > 2 {
            inner = outline.inner(area);
            outline.render(area, buffer);
        }
        inner
    }

    /// Returns the value with its version, as a chip of at most `width` columns.
    fn value_chip(&self, width: u16) -> Line<'static> {
        let has_version = match self.card.face {
            Face::Absent(_) => matches!(self.card.version, CardVersion::Number(_)),
            // After a number, a count such as `1/3` would read as a fraction.
            _ => !matches!(self.card.version, CardVersion::Updates { .. }),
        };
        let version = if has_version {
            self.card.short_version()
        } else {
            String::new()
        };
        self.chip(&self.card.colour, &self.card.summary(), &version, width)
    }

    fn chip(&self, colour: &str, text: &str, version: &str, width: u16) -> Line<'static> {
        let width = width.saturating_sub(2);
        let (text, version) = match &self.card.key {
            Some(key) => {
                let (name, sign, value) = key.equation(text, width.into(), version.width() + 1);
                let text = format!("{name}{sign}{value}");
                let has_room = text.width() + version.width() < width.into();
                (text, if has_room { version } else { "" })
            }
            None => share_row(text, version, None, width),
        };
        Line::from(self.styles.chip(colour, format!("{text} {version}").trim()))
    }
}

/// Names as many siblings as fit into `width` columns, and counts the others.
fn first_siblings(siblings: &[Sibling], width: usize) -> String {
    let parts = |count: usize| {
        let named = join(siblings[..count].iter().map(|sibling| &sibling.text), " | ");
        match siblings.len() - count {
            0 => (named, String::new()),
            more => (named, format!(" +{more}")),
        }
    };
    let mut forms = (1..=siblings.len()).rev().map(parts);
    let fitting = forms.find(|(named, more)| named.width() + more.len() <= width);
    let (named, more) = fitting.unwrap_or_else(|| parts(1));
    clip(&named, width.saturating_sub(more.len()), "…") + &more
}

/// Fits a value and its version into `width` columns. If too little of the value would remain, the
/// version's number gives way, and then the name of the key before it.
fn share_row<'a>(
    text: &str,
    version: &'a str,
    key: Option<&'a str>,
    width: u16,
) -> (String, &'a str) {
    let key = key.unwrap_or(version);
    for (label, least) in [(version, MIN_NAME_WIDTH), (key, MIN_VALUE_WIDTH)] {
        let room = usize::from(width).saturating_sub(label.width() + 1);
        if !label.is_empty() && room >= text.width().min(least) {
            return (clip(text, room, "…"), label);
        }
    }
    (clip(text, width.into(), "…"), "")
}

/// One row with a value on the left and its version on the right.
struct LabelledRow<'a> {
    text: &'a str,
    version: &'a str,
    /// The name of the key, if `version` begins with it.
    key: Option<&'a str>,
    style: Style,
    is_filled: bool,
}

impl Widget for LabelledRow<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        buffer.set_style(area, self.style);
        if !self.is_filled {
            Line::from("[").render(area, buffer);
            Line::from("]").right_aligned().render(area, buffer);
        }
        let inner = area.inner(Margin::new(1, 0));
        let (text, version) = share_row(self.text, self.version, self.key, inner.width);
        Line::from(Span::styled(text, Modifier::BOLD)).render(inner, buffer);
        Line::from(version).right_aligned().render(inner, buffer);
    }
}

fn field_lines(fields: &Fields, area: Rect) -> Vec<Line<'static>> {
    let width = usize::from(area.width);
    let rows = usize::from(area.height);
    let names = fields.differing.iter().map(|(name, _)| name.width());
    let name_width = names.max().unwrap_or(0).min(width / 2);
    let value_width = width.saturating_sub(name_width + 1);
    let mut lines = Vec::new();
    for (name, value) in fields.differing.iter().take(rows) {
        let name = clip(name, name_width, "…");
        let padding = " ".repeat(name_width + 1 - name.width());
        let value = Span::styled(clip(value, value_width, "…"), Modifier::BOLD);
        lines.push(Line::from(vec![Span::raw(name + &padding), value]));
    }
    if fields.equal > 0 && lines.len() < rows {
        let noun = if fields.equal == 1 { "field" } else { "fields" };
        lines.push(Line::from(clip(
            &format!("+ {} equal {noun}", fields.equal),
            width,
            "…",
        )));
    }
    lines
}

fn set_lines(elements: &[SetElement], width: u16) -> Vec<Line<'static>> {
    let lines = elements.iter().map(|element| element_line(element, width));
    lines.collect()
}

/// Returns an element of a set, marked if it has just been added or removed.
fn element_line(element: &SetElement, width: u16) -> Line<'static> {
    let (sign, modifier, word) = match element.change {
        None => ("  ", Modifier::BOLD, ""),
        Some(SetChange::Added) => ("+ ", Modifier::BOLD, "added"),
        Some(SetChange::Removed) => ("- ", Modifier::CROSSED_OUT, "removed"),
    };
    let room = usize::from(width).saturating_sub(2);
    let text = clip(&element.text, room, "…");
    let rest = room - text.width();
    let word = if word.len() < rest { word } else { "" };
    Line::from(vec![
        Span::raw(sign),
        Span::styled(text, modifier),
        Span::raw(format!("{word:>rest$}")),
    ])
}
