//! One frame of the game. From the top: title, goal, picture, last events, question, choices, keys.

use laggard_game::{GamePage, PageParagraph, TextTone, time_text};
use laggard_support::{text::clip, text_layout::cells};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::Snapshot;
use laggard_widgets::cluster::ClusterPicture;
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Margin, Rect,
    },
    text::{Line, Span, Text},
    widgets::{Paragraph, StatefulWidget, Widget},
};

use super::{
    join_page::GameJoinPage,
    lines::Shortcut,
    menu::ChoiceMenu,
    rows::PageRows,
    state::{DrawnAreas, GameScreen},
    text::{MOVE_LABEL, TextWrapper},
};

/// From this width on the margins are three columns.
const WIDE: u16 = 100;
/// Beside a verdict, the last events are shown only if they get more rows than this.
const EVENT_ROWS: u16 = 2;
/// The number of rows for messages in the picture. They are not needed before the script begins.
const WIRE_ROWS: u16 = 2;

/// Draws the game, and returns the areas that keys and clicks refer to.
pub(super) fn draw(game: &GameScreen, buffer: &mut Buffer) -> DrawnAreas {
    let styles = game.styles();
    let mut drawn = DrawnAreas::default();
    if let Some(class) = &game.class
        && let Some(address) = class.shown_address
    {
        let page = GameJoinPage {
            class,
            address,
            styles,
        };
        page.render(buffer.area, buffer);
    } else {
        let margin = if buffer.area.width >= WIDE { 3 } else { 1 };
        let area = buffer.area.inner(Margin::new(margin, 0));
        let page = &game.session.page();
        PageWidget { game, page, styles }.render(area, buffer, &mut drawn);
    }
    styles.finish_frame(buffer);
    drawn
}

struct PageWidget<'a> {
    game: &'a GameScreen,
    page: &'a GamePage<'a>,
    styles: Styles<'a>,
}

impl StatefulWidget for PageWidget<'_> {
    type State = DrawnAreas;

    fn render(self, area: Rect, buffer: &mut Buffer, drawn: &mut DrawnAreas) {
        let [header, body, keys] = Layout::vertical([Length(1), Fill(1), Length(1)]).areas(area);
        let wrapper = TextWrapper::new(self.styles, area.width);
        let menu = ChoiceMenu {
            choices: &self.page.choices,
            selected: self.game.selection(self.page),
            votes: self.game.votes(self.page),
            styles: self.styles,
        };
        let prompt = self.prompt_lines(wrapper);
        let mut wanted = PageRows {
            prompt: cells(prompt.len()),
            menu: menu.height(area.width),
            ..PageRows::default()
        };
        let snapshot = if self.game.shows_log {
            None
        } else {
            self.game.snapshot.as_ref()
        };
        if snapshot.is_some() {
            wanted.picture = self.picture_rows(body);
            wanted.moves = self.move_rows();
        }
        let text_rows = body.height.saturating_sub(wanted.prompt + wanted.menu + 2);
        let text = self.text_lines(wrapper, text_rows);
        wanted.text = cells(text.len());
        let areas = wanted.divide(body);

        self.render_header(header, buffer);
        drawn.hidden_lines = text.len().saturating_sub(areas.text.height.into());
        let first_line = cells(self.game.scroll.first_line(drawn.hidden_lines));
        Paragraph::new(text)
            .scroll((first_line, 0))
            .render(areas.text, buffer);
        if let Some(snapshot) = snapshot {
            // The question would give away the end of the animation, so the events take its place.
            let events = if self.game.is_animating() {
                areas.events.union(areas.menu)
            } else {
                areas.events
            };
            self.render_cluster(snapshot, areas.picture, events, buffer);
        }
        let is_row = menu.is_row(area.width);
        if !self.game.is_animating() {
            Text::from(prompt).render(areas.prompt, buffer);
            menu.render(areas.menu, buffer, &mut drawn.choices);
        }
        let hints = self.key_hints(is_row, drawn.hidden_lines > 0);
        self.render_keys(&hints, keys, buffer);
    }
}

impl PageWidget<'_> {
    fn render_header(&self, area: Rect, buffer: &mut Buffer) {
        let mut status = Line::from(self.styles.span(&self.page.status, ColourRole::Dim));
        if let Some(snapshot) = &self.game.snapshot {
            let time = time_text(snapshot.run().position().time);
            status.push_span(self.styles.span(format!("  {time}"), ColourRole::Title));
        }
        let [left, right] = Layout::horizontal([Fill(1), Length(cells(status.width()))])
            .spacing(1)
            .areas(area);
        let title = clip(&self.page.title, left.width.into(), "…");
        self.styles
            .span(title, ColourRole::Title)
            .render(left, buffer);
        status.render(right, buffer);
    }

    /// Returns the page's text or the whole log. On a page without a picture, blank lines separate
    /// the paragraphs if all of it fits into `rows`.
    fn text_lines(&self, wrapper: TextWrapper<'_>, rows: u16) -> Vec<Line<'static>> {
        if self.game.shows_log {
            let mut lines = wrapper.paragraph(&PageParagraph::new(
                TextTone::Aside,
                "Everything that has happened:",
            ));
            for entry in self.page.log() {
                lines.extend(wrapper.log_entry(&entry));
            }
            return lines;
        }
        let paragraphs = self.page.text.iter();
        let paragraphs: Vec<_> = paragraphs
            .map(|paragraph| wrapper.paragraph(paragraph))
            .collect();
        let mut spaced = vec![Line::default()];
        spaced.extend(paragraphs.join(&Line::default()));
        if self.page.run.is_none() && spaced.len() <= usize::from(rows) {
            spaced
        } else {
            paragraphs.concat()
        }
    }

    /// Returns the verdict, the hint, a warning and the question.
    fn prompt_lines(&self, wrapper: TextWrapper<'_>) -> Vec<Line<'static>> {
        let mut lines = Vec::new();
        for paragraph in &self.page.outcome {
            lines.extend(wrapper.paragraph(paragraph));
        }
        if let Some(warning) = &self.game.warning {
            lines.extend(wrapper.paragraph(&PageParagraph::new(TextTone::Failure, warning)));
        }
        if self.page.has_own_question() {
            lines.extend(
                wrapper.paragraph(&PageParagraph::new(TextTone::Goal, &self.page.question)),
            );
        }
        lines
    }

    /// Returns the rows that the picture wants within `body`.
    fn picture_rows(&self, body: Rect) -> u16 {
        let preferred = ClusterPicture::preferred_height(body.as_size());
        let is_before_script = self.page.log().is_empty() && !self.page.is_turn();
        if is_before_script {
            preferred.saturating_sub(WIRE_ROWS)
        } else {
            preferred
        }
    }

    /// Returns the rows that the player's moves need.
    fn move_rows(&self) -> u16 {
        let timeline = self.page.timeline();
        cells(timeline.map_or(0, |timeline| self.page.moves(timeline).len()))
    }

    /// Draws the picture. Below it, draws the last events and any moves that the picture does not
    /// show on a wire.
    fn render_cluster(&self, snapshot: &Snapshot, area: Rect, below: Rect, buffer: &mut Buffer) {
        let keys = snapshot.run().simulation().key_ids().collect();
        let mut picture = ClusterPicture::new(snapshot, self.styles).keys(keys);
        let mut moves = self.page.moves(snapshot.run());
        let noted = moves.iter().rposition(|played| played.on_wire.is_some());
        if let Some((message, note)) = noted.and_then(|index| moves[index].on_wire.as_ref()) {
            picture = picture.message_note(*message, format!("{MOVE_LABEL}{note}"));
        } else if let Some(message) = self.page.upcoming_message
            && !self.game.is_animating()
        {
            // With a note, the message is drawn even if it has no data and no client waits for it.
            picture = picture.message_note(message, String::new());
        }
        Widget::render(picture, area, buffer);
        // A move is left out of the text only if the picture really shows it. A low picture has no
        // wires, so there the move needs its own line.
        if let Some(index) = noted
            && shows_text(buffer, area, MOVE_LABEL)
        {
            moves.remove(index);
        }
        let wrapper = TextWrapper::new(self.styles, below.width);
        let mut lines: Vec<_> = moves
            .iter()
            .map(|played| match &played.on_wire {
                Some((_, note)) => wrapper.move_line(&format!("a message is {note}")),
                None => wrapper.move_line(&played.text),
            })
            .collect();
        let rows = usize::from(below.height).saturating_sub(lines.len());
        // A verdict describes the last event itself, so a few rows of the log would only repeat it.
        if self.page.is_turn() || self.game.is_animating() || rows > EVENT_ROWS.into() {
            let log = self.page.log_until(snapshot.run().position());
            lines.extend(wrapper.last_entries(&log, rows));
        }
        Text::from(lines).render(below, buffer);
    }

    /// Returns each key with its word, the most important first.
    fn key_hints(&self, is_row: bool, can_scroll: bool) -> Vec<(&'static str, &'static str)> {
        if self.game.is_animating() {
            return vec![("s", "skip to the end of this part")];
        }
        let mut hints = Vec::new();
        if can_scroll {
            hints.push(("←→", "scroll"));
        }
        if self.page.choices.len() > 1 {
            let arrows = if is_row && !can_scroll {
                "←→"
            } else {
                "↑↓"
            };
            hints.push((arrows, "choose"));
        }
        hints.push(("Enter", "do it"));
        if self.game.shows_log {
            hints.push(("l", "back to the picture"));
            return hints;
        }
        for choice in self.page.shortcuts {
            let Shortcut { key, word } = Shortcut::of(*choice);
            hints.push((key, word));
        }
        if self.game.snapshot.is_some() && !self.page.log().is_empty() {
            hints.push(("l", "log"));
        }
        if self.game.class.is_some() {
            hints.push(("j", "join"));
        }
        hints
    }

    /// Draws as many hints as fit, and the key that quits on the right.
    fn render_keys(&self, hints: &[(&str, &str)], area: Rect, buffer: &mut Buffer) {
        let quit = Line::from_iter(self.hint_spans("q", "quit"));
        let [left, right] = Layout::horizontal([Fill(1), Length(cells(quit.width()))])
            .spacing(1)
            .areas(area);
        let mut line = Line::default();
        for (key, word) in hints {
            let hint = self.hint_spans(key, word);
            let width: usize = hint.iter().map(Span::width).sum();
            if line.width() + width <= usize::from(left.width) {
                line.extend(hint);
                line.push_span("   ");
            }
        }
        line.render(left, buffer);
        quit.render(right, buffer);
    }

    fn hint_spans(&self, key: &str, word: &str) -> [Span<'static>; 2] {
        [
            self.styles
                .span(self.styles.glyphs.key_names(key), ColourRole::Accent),
            self.styles.span(format!(" {word}"), ColourRole::Dim),
        ]
    }
}

/// Returns true if a row of `area` has this text.
fn shows_text(buffer: &Buffer, area: Rect, text: &str) -> bool {
    area.rows().any(|row| {
        let symbols: String = row.positions().map(|at| buffer[at].symbol()).collect();
        symbols.contains(text)
    })
}
