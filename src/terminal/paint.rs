//! What every panel draws with: a buffer, a theme, a set of glyphs, and the types that go with them.

use std::ops::RangeInclusive;

use ratatui::symbols::border;
pub(crate) use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect, Size},
    style::{Modifier, Style},
    text::{Line, Span},
};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

pub(crate) use super::theme::{ColourRole, Glyphs};
use super::theme::{ShapeAssignment, Styles, Theme, compact_value};

/// Draws into the buffer of one picture.
pub(crate) struct Painter<'a> {
    pub(crate) buffer: &'a mut Buffer,
    pub(crate) theme: &'a Theme,
    pub(crate) glyphs: &'static Glyphs,
    pub(crate) shapes: &'a ShapeAssignment,
}

impl<'a> Painter<'a> {
    pub(crate) fn styles(&self) -> Styles<'a> {
        Styles {
            theme: *self.theme,
            glyphs: self.glyphs,
            colours: &self.shapes.colours,
        }
    }

    pub(crate) fn style(&self, role: ColourRole) -> Style {
        self.theme.style(role)
    }

    pub(crate) fn span(&self, text: impl Into<String>, role: ColourRole) -> Span<'static> {
        Span::styled(text.into(), self.style(role))
    }

    pub(crate) fn bold_span(&self, text: impl Into<String>, role: ColourRole) -> Span<'static> {
        Span::styled(text.into(), bold(self.style(role)))
    }

    /// A line of one role, to draw with [`Self::line`]; [`Self::text`] draws one at once.
    pub(crate) fn span_line(&self, text: impl Into<String>, role: ColourRole) -> Line<'static> {
        Line::from(self.span(text, role))
    }

    /// A line of several texts, each in its role.
    pub(crate) fn mixed_line(&self, parts: &[(&str, ColourRole)]) -> Line<'static> {
        parts
            .iter()
            .map(|(text, role)| self.span(*text, *role))
            .collect()
    }

    /// The glyph of a role between blanks, as it stands before a sentence.
    pub(crate) fn bullet(&self, role: ColourRole) -> Span<'static> {
        self.span(format!(" {} ", self.glyphs.mark(role)), role)
    }

    /// The glyph of a role, in its colour.
    pub(crate) fn mark(&self, role: ColourRole) -> Span<'static> {
        self.span(self.glyphs.mark(role), role)
    }

    /// A value as shape and word, in its colour.
    pub(crate) fn value(&self, text: &str) -> Vec<Span<'static>> {
        let style = self.theme.value(text);
        vec![
            Span::styled(format!("{} ", self.shape(text)), style),
            Span::styled(text.to_owned(), style),
        ]
    }

    /// A value as shape and word, the word in at most `width` columns.
    pub(crate) fn short_value(&self, text: &str, width: usize) -> Span<'static> {
        Span::styled(
            format!("{} {}", self.shape(text), self.clip(text, width)),
            self.theme.value(text),
        )
    }

    pub(crate) fn shape(&self, text: &str) -> &'static str {
        self.glyphs.shape(self.shapes.shape_of(text))
    }

    /// Draws a line at row `row` of `area`. A line that is too long ends in an ellipsis.
    pub(crate) fn line(&mut self, area: Rect, row: u16, line: &Line<'_>) {
        if row >= area.height || area.width == 0 {
            return;
        }
        let y = area.y + row;
        self.buffer.set_line(area.x, y, line, area.width);
        if line.width() > usize::from(area.width) {
            let last = area.right() - 1;
            self.erase_wide_char_before(last, y);
            self.cell(Position::new(last, y), self.glyphs.ellipsis, Style::new());
        }
    }

    /// Draws text of one role on one line.
    pub(crate) fn text(&mut self, area: Rect, row: u16, text: impl Into<String>, role: ColourRole) {
        self.line(area, row, &self.span_line(text, role));
    }

    /// Draws text from row `row` on, over as many rows as it takes, behind `indent` blanks.
    pub(crate) fn paragraph(
        &mut self,
        area: Rect,
        row: u16,
        indent: usize,
        text: &str,
        role: ColourRole,
    ) {
        let width = area.width.saturating_sub(cells(indent + 1));
        for (row, text) in (row..area.height).zip(wrap(text, width)) {
            self.text(area, row, format!("{:indent$}{text}", ""), role);
        }
    }

    /// Draws lines below each other, as far as there is room.
    pub(crate) fn lines(&mut self, area: Rect, lines: &[Line<'_>]) {
        for (row, line) in (0..area.height).zip(lines) {
            self.line(area, row, line);
        }
    }

    /// Wrapped sentences, each behind a dot.
    pub(crate) fn bullet_lines(
        &self,
        width: u16,
        sentences: &[(String, ColourRole)],
    ) -> Vec<Line<'static>> {
        let lead = Span::raw(format!(" {} ", self.glyphs.dot));
        let lines = |(sentence, role): &(String, ColourRole)| {
            self.hanging_lines(&lead, wrap(sentence, width.saturating_sub(4)), *role)
        };
        sentences.iter().flat_map(lines).collect()
    }

    /// Lines of one role behind a lead, which only the first shows: the others have blanks there.
    pub(crate) fn hanging_lines(
        &self,
        lead: &Span<'static>,
        lines: Vec<String>,
        role: ColourRole,
    ) -> Vec<Line<'static>> {
        let blanks = Span::styled(" ".repeat(lead.width()), lead.style);
        let leads = std::iter::once(lead.clone()).chain(std::iter::repeat(blanks));
        leads
            .zip(lines)
            .map(|(lead, text)| lead + self.span(text, role))
            .collect()
    }

    /// A wide character left of `x` would cover the new character at `x`.
    fn erase_wide_char_before(&mut self, x: u16, y: u16) {
        if let Some(cell) = x
            .checked_sub(1)
            .and_then(|left| self.buffer.cell_mut((left, y)))
            && cell.symbol().width() > 1
        {
            cell.set_symbol(" ");
        }
    }

    /// Shortens text to `width` columns.
    pub(crate) fn clip(&self, text: &str, width: usize) -> String {
        clip(text, width, self.glyphs.ellipsis)
    }

    /// Shortens text to `width` columns, or fills it up with blanks.
    pub(crate) fn pad(&self, text: &str, width: usize) -> String {
        let text = self.clip(text, width);
        format!("{text}{}", " ".repeat(width.saturating_sub(text.width())))
    }

    /// Draws a line that ends at the right edge. Returns the free columns left of it.
    pub(crate) fn line_right(&mut self, area: Rect, row: u16, line: &Line<'_>) -> u16 {
        let width = cells(line.width()).min(area.width);
        if row < area.height && width > 0 {
            self.buffer
                .set_line(area.x + area.width - width, area.y + row, line, width);
        }
        area.width - width
    }

    /// The same for a text in one colour.
    pub(crate) fn text_right(&mut self, area: Rect, row: u16, text: &str, role: ColourRole) -> u16 {
        self.line_right(area, row, &self.span_line(text, role))
    }

    /// Draws one cell, if it lies within the picture.
    pub(crate) fn cell(&mut self, at: Position, symbol: &str, style: Style) {
        if let Some(cell) = self.buffer.cell_mut(at) {
            cell.set_symbol(symbol).set_style(style);
        }
    }

    /// Draws the same symbol in these columns of row `y`.
    pub(crate) fn fill_row(
        &mut self,
        columns: RangeInclusive<u16>,
        y: u16,
        symbol: &str,
        style: Style,
    ) {
        columns.for_each(|x| self.cell(Position::new(x, y), symbol, style));
    }

    /// Draws the glyph of a role in one cell.
    pub(crate) fn mark_cell(&mut self, at: Position, role: ColourRole) {
        self.cell(at, self.glyphs.mark(role), self.style(role));
    }

    /// Blanks an area.
    pub(crate) fn clear(&mut self, area: Rect) {
        let area = area.intersection(self.buffer.area);
        for y in area.top()..area.bottom() {
            self.erase_wide_char_before(area.left(), y);
            (area.left()..area.right()).for_each(|x| self.buffer[(x, y)].reset());
        }
    }

    /// Draws a horizontal line with a title in it.
    pub(crate) fn rule(&mut self, area: Rect, title: &str) {
        let line = self
            .glyphs
            .frame
            .horizontal_top
            .repeat(usize::from(area.width));
        self.text(area, 0, line, ColourRole::Border);
        self.title(area, 1, title);
    }

    /// Covers the last rows of an area with a rule and, below it, the lines. Returns the area of the lines.
    pub(crate) fn bottom_panel(
        &mut self,
        area: Rect,
        rows: u16,
        title: &str,
        lines: &[Line<'_>],
    ) -> Rect {
        let panel = RemainingArea(area).take_bottom(rows);
        self.clear(panel);
        let mut below = RemainingArea(panel);
        self.rule(below.take_top(1), title);
        self.lines(below.0, lines);
        below.0
    }

    /// Draws a frame with a title. Returns the area inside.
    pub(crate) fn frame(&mut self, area: Rect, title: &str) -> Rect {
        let (glyphs, style) = (self.glyphs.frame, self.style(ColourRole::Border));
        self.outline(area, &glyphs, style);
        self.title(area, 2, title);
        inside(area)
    }

    /// On the upper edge of an area, `margin` columns from both its ends.
    fn title(&mut self, area: Rect, margin: u16, title: &str) {
        if area.width > 4 {
            let title = Line::from(vec![
                Span::raw(" "),
                self.span(title, ColourRole::Title),
                Span::raw(" "),
            ]);
            self.line(
                Rect {
                    x: area.x + margin,
                    width: area.width - 2 * margin,
                    ..area
                },
                0,
                &title,
            );
        }
    }

    pub(crate) fn outline(&mut self, area: Rect, set: &border::Set<'_>, style: Style) {
        if area.width < 2 || area.height < 2 {
            return;
        }
        let (left, right, top, bottom) =
            (area.left(), area.right() - 1, area.top(), area.bottom() - 1);
        self.fill_row(left..=right, top, set.horizontal_top, style);
        self.fill_row(left..=right, bottom, set.horizontal_bottom, style);
        for y in top..=bottom {
            self.cell(Position::new(left, y), set.vertical_left, style);
            self.cell(Position::new(right, y), set.vertical_right, style);
        }
        self.cell(Position::new(left, top), set.top_left, style);
        self.cell(Position::new(right, top), set.top_right, style);
        self.cell(Position::new(left, bottom), set.bottom_left, style);
        self.cell(Position::new(right, bottom), set.bottom_right, style);
    }
}

/// A count as a number of cells. No screen is wider than `u16::MAX`.
pub(crate) fn cells(count: usize) -> u16 {
    u16::try_from(count).unwrap_or(u16::MAX)
}

/// The area inside a frame.
pub(crate) fn inside(area: Rect) -> Rect {
    Rect {
        y: area.y + area.height.min(1),
        height: area.height.saturating_sub(2),
        ..narrowed(area)
    }
}

/// An area without its first and its last column.
pub(crate) fn narrowed(area: Rect) -> Rect {
    Rect {
        x: area.x + area.width.min(1),
        width: area.width.saturating_sub(2),
        ..area
    }
}

/// An area of at most this size in the middle of another.
pub(crate) fn centred(area: Rect, width: u16, height: u16) -> Rect {
    let (width, height) = (width.min(area.width), height.min(area.height));
    Rect::new(
        area.x + (area.width - width) / 2,
        area.y + (area.height - height) / 2,
        width,
        height,
    )
}

pub(crate) fn spans_width(spans: &[Span<'_>]) -> usize {
    spans.iter().map(Span::width).sum()
}

pub(crate) fn join(parts: impl IntoIterator<Item = impl ToString>, separator: &str) -> String {
    parts
        .into_iter()
        .map(|part| part.to_string())
        .collect::<Vec<_>>()
        .join(separator)
}

/// Splits text at blanks into lines of at most `width` columns. A longer word is not split.
pub(crate) fn wrap(text: &str, width: u16) -> Vec<String> {
    let width = usize::from(width.max(1));
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if line.width() + 1 + word.width() <= width => line.extend([" ", word]),
            _ => lines.push(word.to_owned()),
        }
    }
    if lines.is_empty() {
        vec![String::new()]
    } else {
        lines
    }
}

/// Shortens text to `width` columns: a JSON object to its values first, then with an ellipsis at the end.
pub(crate) fn clip(text: &str, width: usize, ellipsis: &str) -> String {
    let text = if text.width() <= width {
        text.into()
    } else {
        compact_value(text)
    };
    if text.width() <= width {
        return text.into_owned();
    }
    if width == 0 {
        return String::new();
    }
    format!("{}{ellipsis}", &text[..fitting_bytes(&text, width - 1)])
}

/// The length in bytes of the longest beginning of `text` that has at most `width` columns.
fn fitting_bytes(text: &str, width: usize) -> usize {
    let mut used = 0;
    let is_beyond = |c: char| {
        used += c.width().unwrap_or(0);
        used > width
    };
    text.find(is_beyond).unwrap_or(text.len())
}

/// Splits text into at most `rows` lines, the first of `first` columns and the others of `rest`. An ellipsis replaces
/// the words that do not fit. Only a word longer than a line is split.
pub(crate) fn wrap_words(
    text: &str,
    (first, rest): (u16, u16),
    rows: usize,
    ellipsis: &str,
) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    let mut left = text;
    while !left.is_empty() && lines.len() < rows {
        let width = usize::from(if lines.is_empty() { first } else { rest });
        if left.width() <= width {
            lines.push(left.to_owned());
            break;
        }
        let last = lines.len() + 1 == rows;
        let room = if last { width.saturating_sub(1) } else { width };
        let end = break_index(left, room);
        let (line, more) = left.split_at(end);
        lines.push(if last {
            format!("{}{ellipsis}", line.trim_end())
        } else {
            line.trim_end().to_owned()
        });
        left = more.trim_start();
    }
    lines
}

/// The byte at which to break `text` so that its first part has at most `width` columns.
fn break_index(text: &str, width: usize) -> usize {
    let end = fitting_bytes(text, width);
    if text[end..].starts_with(char::is_whitespace) || end == text.len() {
        return end;
    }
    match text[..end]
        .rfind(char::is_whitespace)
        .filter(|at| !text[..*at].trim().is_empty())
    {
        Some(space) => space,
        // One long word. At least one character, so that the caller's loop ends.
        None => end.max(text.chars().next().map_or(0, char::len_utf8)),
    }
}

/// Bold on top of a style.
pub(crate) fn bold(style: Style) -> Style {
    style.add_modifier(Modifier::BOLD)
}

/// The rest of an area after rows were taken from its top and its bottom.
pub(crate) struct RemainingArea(pub(crate) Rect);

impl RemainingArea {
    pub(crate) fn take_top(&mut self, rows: u16) -> Rect {
        let rows = rows.min(self.0.height);
        let taken = Rect {
            height: rows,
            ..self.0
        };
        self.0 = Rect {
            y: self.0.y + rows,
            height: self.0.height - rows,
            ..self.0
        };
        taken
    }

    pub(crate) fn take_bottom(&mut self, rows: u16) -> Rect {
        let rows = rows.min(self.0.height);
        self.0.height -= rows;
        Rect {
            y: self.0.bottom(),
            height: rows,
            ..self.0
        }
    }
}
