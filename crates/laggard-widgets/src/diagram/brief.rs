//! Draws the brief form. Words have a column of their own, clients have no lifelines, and arrows no
//! labels.
//!
//! ```text
//!                                    oslo     lima    tokyo
//!        color is blue               blue     blue     blue
//!  1.4 s partition                   ░░░      ░░░  ┃   ░░░
//!  3.4 s Ann writes green OK        green     ░░░  ┃   ░░░     phrases
//!    4 s Ben writes red OK           ░░░┃     ░░░  ┃   red
//!  5.4 s lima gets green             ░░░┗━━►green  ┃   ░░░     lanes
//!  7.3 s healed                      ░░░      ░░░      ░░░
//!   10 s … red spreads               red      red      ░░░
//! ```

mod description;
mod lanes;
mod phrases;

use std::{collections::BTreeMap, ops::Range, sync::Arc};

use laggard_sim::{KeyId, SimDuration, SimTime, protocol::RoleKind};
use laggard_support::{distinct, text::pluralize, text_layout::cells};
use laggard_term::theme::ColourRole;
use laggard_view::{
    MaskedSnapshot,
    diagram::{
        Actor, Content, Diagram, DiagramPart, Lifeline, Presence, RunDiagram, Sign, State, Values,
        brief::{Brief, Line as BriefLine, LineKind, Room, Tally, Word},
    },
};
use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    text::{Line, Span},
    widgets::Widget,
};
use unicode_width::UnicodeWidthStr;

use super::{
    DiagramLayout, DiagramPicture, DrawnArrow, Emphasis, LATER, Scene, TIME_WIDTH, USUAL_WIDTH,
    canvas::{Canvas, Use},
    columns::Columns,
    scroll_marks,
    signs::{absence_word, is_worth_naming},
    window::ROWS_AHEAD,
    with_beginning,
    words::MAX_VALUE_WIDTH,
};
use crate::{cluster::colour_of, role_label::RoleLabel};
use phrases::{Phrases, Tone};

/// The rows of the names and of the first values.
const HEAD_HEIGHT: u16 = 2;
/// The least and the most columns of the words.
const WORDS_WIDTHS: Range<u16> = 28..52;
/// The least and the most columns between two lifelines. A wider screen allows more.
const GAPS: Range<u16> = 3..12;
/// From this time on, times need more columns, as in `12.1 min`. So does `19.9 ms`.
const LONG_TIME: SimDuration = SimDuration::secs(590);
const LONG_TIME_WIDTH: u16 = 8;
/// A chip that has no room for its text.
const BLANK_CHIP: &str = "   ";
/// The columns in which the messages of clients wait.
const CLIENT_LANES: u16 = 3;

/// The lines of a picture, and the widths for which they were folded.
pub(super) struct BriefForm {
    brief: Arc<Brief>,
    widths: Widths,
    /// The messages and requests that the diagram itself lacks.
    run: RunDiagram,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Widths {
    /// The blank columns at the left.
    margin: u16,
    times: u16,
    words: u16,
    client_lanes: u16,
    gap: u16,
}

/// Where the lines of the brief form were drawn.
#[derive(Debug, Clone)]
pub struct BriefLayout {
    /// All lines.
    pub brief: Arc<Brief>,
    /// Each line in view, with its index.
    pub lines: Vec<(Rect, usize)>,
    /// The area of the lifelines, below their names.
    pub lifelines: Rect,
    /// The messages between replicas that have no arrow.
    pub counted_messages: u64,
    /// The last row, if the area had no room for it.
    pub footer: Option<Line<'static>>,
}

/// The lines in view.
struct Page<'a> {
    brief: &'a Brief,
    lines: Range<usize>,
    /// The first row of each of these lines.
    tops: Vec<u16>,
    /// The row of the first values.
    head: u16,
    /// The row below the lifelines.
    bottom: u16,
}

/// The columns of what stands on a lifeline, by its row and its actor.
type Anchors = BTreeMap<(u16, Actor), Range<u16>>;

fn holders(diagram: &Diagram) -> Vec<&Lifeline> {
    let lifelines = diagram.lifelines.iter();
    lifelines.filter(|line| line.actor.holds_values()).collect()
}

impl Widths {
    /// Returns `None` if `width` columns are too few for the brief form.
    pub(super) fn new(diagram: &Diagram, width: u16) -> Option<Self> {
        let spare = width.checked_sub(USUAL_WIDTH)?;
        let empty = Self::of(diagram, 0, 0);
        let count = cells(holders(diagram).len());
        let room = width - empty.total(diagram);
        let least_words = WORDS_WIDTHS.end.min(WORDS_WIDTHS.start + spare / 3);
        let gap = (room - least_words)
            .checked_div(count)?
            .min(GAPS.end + spare / 6);
        let words = WORDS_WIDTHS.end.min(room - gap * count);
        (gap >= GAPS.start).then_some(Self {
            margin: (room - gap * count - words) / 2,
            words,
            gap,
            ..empty
        })
    }

    /// Returns the widths without a margin, for so many columns of `words` and of each `gap`.
    pub(super) fn of(diagram: &Diagram, words: u16, gap: u16) -> Self {
        let mut actors = diagram.lifelines.iter().map(|line| line.actor);
        let has_cache = actors.any(|actor| matches!(actor, Actor::Cache(_)));
        let last = diagram
            .rows
            .last()
            .map(|row| row.position.time.since(SimTime::ZERO));
        let early = diagram.rows.iter().map(|row| row.position.time.as_nanos());
        let mut early = early.take_while(|nanos| *nanos < SimDuration::millis(100).as_nanos());
        let has_fraction = early.any(|nanos| {
            nanos % SimDuration::millis(1).as_nanos() > 0
                && nanos > SimDuration::millis(9).as_nanos()
        });
        let times = if last < Some(LONG_TIME) && !has_fraction {
            TIME_WIDTH
        } else {
            LONG_TIME_WIDTH
        };
        Self {
            margin: 0,
            times,
            words,
            client_lanes: if has_cache { CLIENT_LANES } else { 0 },
            gap,
        }
    }

    /// Returns the columns of all parts, without the margin.
    pub(super) fn total(self, diagram: &Diagram) -> u16 {
        let lifelines = self.gap * cells(holders(diagram).len());
        self.times + 2 + self.words + self.client_lanes + lifelines
    }

    /// Returns the most columns of a chip.
    fn chip(self) -> usize {
        (self.gap - 1).into()
    }
}

impl BriefForm {
    /// Folds the diagram of `picture` for `height` rows, of which the last line needs none.
    pub(super) fn new(
        picture: &DiagramPicture<'_>,
        run: RunDiagram,
        snapshot: &MaskedSnapshot,
        widths: Widths,
        height: u16,
    ) -> Self {
        let room = Room {
            rows: height.saturating_sub(HEAD_HEIGHT).into(),
            columns: usize::from(widths.words) + widths.chip(),
        };
        let height_of = |line: &BriefLine| height_of(line, picture, widths);
        Self {
            brief: snapshot.brief(&run.diagram, picture.chosen, room, &height_of),
            widths,
            run,
        }
    }

    /// Returns the lines of `part` for a figure, which should have at most `height` rows.
    pub(super) fn for_figure(
        picture: &DiagramPicture<'_>,
        part: &DiagramPart,
        widths: Widths,
        height: u16,
    ) -> Self {
        // The last row is that of the footer.
        let rows = height.saturating_sub(HEAD_HEIGHT + 1).into();
        let height_of = |line: &BriefLine| height_of(line, picture, widths);
        let brief = Brief::for_figure(&part.run.diagram, part.first_row, rows, &height_of);
        Self {
            brief: Arc::new(brief),
            widths,
            run: part.run.clone(),
        }
    }

    pub(super) fn is_whole(&self) -> bool {
        self.brief.is_whole
    }

    /// See [`DiagramPicture::heights`].
    pub(super) fn heights(&self) -> [u16; 2] {
        let lines = &self.brief.lines;
        let compact = cells(lines.iter().map(|line| line.height).sum()) + HEAD_HEIGHT + 1;
        [
            compact,
            compact + cells(lines.iter().filter(|line| is_turn(line)).count()) + 1,
        ]
    }
}

fn height_of(line: &BriefLine, picture: &DiagramPicture<'_>, widths: Widths) -> usize {
    let phrases = Phrases {
        picture,
        widths,
        names_keys: line.names_keys,
    };
    phrases.height_of(&line.words)
}

/// Returns true for a line that gets a blank row above it, if there is room.
fn is_turn(line: &BriefLine) -> bool {
    line.kind == LineKind::Act || line.tally.requests() > 0 || line.tally.events > 0
}

/// Returns the index of the last line that begins in `row` or before it.
fn line_at(brief: &Brief, row: usize) -> Option<usize> {
    let lines = &brief.lines;
    let own = lines.iter().rposition(|line| line.rows.contains(&row));
    own.or(lines
        .partition_point(|line| line.begins_before(row + 1))
        .checked_sub(1))
}

impl<'a> Page<'a> {
    /// Returns all lines if they fit below `head`. Otherwise returns those from the row `top` on, or
    /// those around the row `chosen`, or the newest.
    fn new(
        brief: &'a Brief,
        area: Rect,
        chosen: Option<usize>,
        top: Option<usize>,
    ) -> Option<Self> {
        let room = usize::from(area.height.checked_sub(HEAD_HEIGHT + 1)?) + 1;
        let all = &brief.lines;
        let fitting = |lines: &mut dyn Iterator<Item = &BriefLine>| {
            let mut height = 0;
            lines
                .take_while(|line| {
                    height += line.height;
                    height <= room
                })
                .count()
        };
        let first_until = |end: usize| end - fitting(&mut all[..end].iter().rev());
        let wanted = match (top, chosen.and_then(|row| line_at(brief, row))) {
            (Some(top), _) => line_at(brief, top).unwrap_or(0),
            (None, Some(line)) => first_until(all.len().min(line + 1 + ROWS_AHEAD)).min(line),
            (None, None) => all.len(),
        };
        let first = wanted.min(first_until(all.len()));
        let lines = first..first + fitting(&mut all[first..].iter());
        let shown = &all[lines.clone()];
        let height: usize = shown.iter().map(|line| line.height).sum();
        // One row is for the footer.
        let is_spaced = height + shown.iter().filter(|line| is_turn(line)).count() + 2 <= room;
        let mut y = area.y + HEAD_HEIGHT;
        let mut tops = Vec::new();
        for line in shown {
            y += u16::from(is_spaced && is_turn(line));
            tops.push(y);
            y += cells(line.height);
        }
        Some(Self {
            brief,
            lines,
            tops,
            head: area.y + 1,
            // The lifelines go on for a row, to show what the last line has left.
            bottom: y + u16::from(
                y + 2 <= area.bottom() && shown.last().is_none_or(|it| !it.rows.is_empty()),
            ),
        })
    }

    /// Returns each line in view, after its index and its first row.
    fn lines(&self) -> impl Iterator<Item = (usize, u16, &'a BriefLine)> {
        let lines = self.lines.clone().zip(&self.tops);
        lines.map(|(index, y)| (index, *y, &self.brief.lines[index]))
    }

    /// Returns the first row of a line, or the row of the first values for `None`, if it is in view.
    fn y_of(&self, line: Option<usize>) -> Option<u16> {
        match line {
            Some(index) => self.tops.get(index.checked_sub(self.lines.start)?).copied(),
            None => (self.lines.start == 0).then_some(self.head),
        }
    }

    /// Returns the rows of the diagram that the lines in view span.
    fn rows(&self) -> Range<usize> {
        let row = |line: usize| self.brief.lines.get(line)?.rows.first().copied();
        let start = if self.lines.start == 0 {
            None
        } else {
            row(self.lines.start)
        };
        start.unwrap_or(self.brief.rows.start)..row(self.lines.end).unwrap_or(self.brief.rows.end)
    }
}

impl DiagramPicture<'_> {
    pub(super) fn draw_brief(
        &self,
        form: &BriefForm,
        area: Rect,
        buffer: &mut Buffer,
    ) -> Option<DiagramLayout> {
        let BriefForm { brief, widths, .. } = form;
        let page = Page::new(brief, area, self.chosen, self.top)?;
        let times = area.x + widths.margin..area.x + widths.margin + widths.times;
        let words = Rect::new(times.end + 1, area.y, widths.words, page.bottom - area.y);
        let left = words.right() + 1;
        let columns = Columns::evenly(
            holders(&self.diagram),
            left + widths.client_lanes,
            widths.gap,
        );
        let plot = Rect {
            x: left,
            width: columns.right() - left,
            ..words
        };
        let scene = Scene {
            picture: self,
            diagram: &self.diagram,
            styles: self.styles,
            columns,
            window: page,
        };
        let page = &scene.window;

        let mut canvas = Canvas::new(plot, buffer);
        let lifelines = scene.draw_head(&mut canvas);
        scene.draw_lifelines(&mut canvas);
        let anchors = scene.draw_chips(&mut canvas, *widths);
        let arrows = scene.draw_arrows(&mut canvas, &anchors);
        let mut texts = canvas.into_texts();
        let mut canvas = Canvas::new(words, buffer);
        scene.draw_words(&mut canvas, *widths, &arrows);
        texts.extend(canvas.into_texts());
        let chosen = self.chosen.and_then(|row| line_at(brief, row));
        let chosen = chosen.and_then(|line| page.y_of(Some(line)));
        self.draw_times(scene.times(chosen), chosen, times.clone(), buffer);
        if brief.before.requests() > 0 {
            let text = self.styles.span(
                self.other_acts(
                    "↑",
                    "before",
                    &brief.before,
                    (left - times.start - 1).into(),
                ),
                ColourRole::Accent,
            );
            buffer.set_span(times.start, area.y, &text, left - times.start);
        }

        let counted_messages = self.count_undrawn_messages(form, &arrows);
        let mut footer = Some(self.brief_footer(form, page, counted_messages, area.width));
        if let Some(line) = footer.take_if(|_| page.bottom < area.bottom()) {
            line.render(
                Rect {
                    y: page.bottom,
                    height: 1,
                    ..area
                },
                buffer,
            );
        }
        let lines: Vec<_> = page
            .lines()
            .map(|(index, y, line)| {
                (
                    Rect {
                        y,
                        height: cells(line.height),
                        ..area
                    },
                    index,
                )
            })
            .collect();
        let unfolded = lines
            .iter()
            .filter(|(_, index)| !brief.lines[*index].is_fold);
        let rows = unfolded
            .flat_map(|(area, index)| brief.lines[*index].rows.iter().map(|row| (*area, *row)));
        Some(DiagramLayout {
            diagram: Arc::clone(&self.diagram),
            chosen: self.chosen,
            rows: rows.collect(),
            recent_rows: page.rows(),
            lifelines,
            arrows,
            texts,
            brief: Some(BriefLayout {
                brief: Arc::clone(brief),
                lines,
                lifelines: Rect {
                    y: page.head,
                    height: page.bottom - page.head,
                    ..plot
                },
                counted_messages,
                footer,
            }),
        })
    }

    /// Returns the number of messages between replicas that have none of the `arrows`.
    fn count_undrawn_messages(&self, form: &BriefForm, arrows: &[DrawnArrow]) -> u64 {
        let is_message = |drawn: &&DrawnArrow| {
            let arrow = &self.diagram.arrows[drawn.index];
            matches!(
                (arrow.from, arrow.to),
                (Actor::Replica(_), Actor::Replica(_))
            )
        };
        let without_arrow = form.brief.messages - arrows.iter().filter(is_message).count();
        form.run.chatter.total() + without_arrow as u64
    }

    /// Returns words such as `↑ before: 3 requests, 1 LOST`, with as many verdicts as fit `width`.
    /// The `arrow` stands for a key, so only a screen has it.
    fn other_acts(&self, arrow: &str, lead: &str, tally: &Tally, width: usize) -> String {
        let mut text = format!("{lead}: {}", pluralize(tally.requests(), "request"));
        if self.first_row.is_none() {
            text = format!("{arrow} {text}");
        }
        for verdict in tally.verdict_texts() {
            if text.width() + verdict.width() + 2 <= width {
                text = format!("{text}, {verdict}");
            }
        }
        text
    }

    fn brief_footer(
        &self,
        form: &BriefForm,
        page: &Page<'_>,
        messages: u64,
        width: u16,
    ) -> Line<'static> {
        let brief = page.brief;
        let mut marks = scroll_marks([page.lines.start, brief.lines.len() - page.lines.end]);
        if marks.is_empty() && brief.after.requests() > 0 {
            marks = self.other_acts("↓", "after", &brief.after, usize::from(width / 2));
        }
        if matches!(self.emphasis, Emphasis::Causes(_)) {
            return self.footer_line(&marks, &self.footer, width);
        }
        let counts = [
            (
                brief.dropped.requests() + form.run.other_requests,
                "request",
            ),
            (brief.dropped.events, "event"),
            (messages, "message"),
        ];
        let counts = counts.into_iter().filter(|(count, _)| *count > 0);
        let counts: Vec<String> = counts.map(|(count, noun)| pluralize(count, noun)).collect();
        let with_verdicts = [brief.dropped.verdict_texts(), counts.clone()].concat();
        let forms = [with_verdicts, counts]
            .into_iter()
            .filter(|parts| !parts.is_empty());
        let forms = forms.map(|parts| format!("not drawn: {}", parts.join(", ")));
        self.footer_line(&marks, &with_beginning(forms.collect(), &form.run), width)
    }
}

impl Scene<'_, Page<'_>> {
    fn first_state(&self) -> &State {
        self.window.brief.state_before(self.window.lines.start)
    }

    fn first_key(&self) -> KeyId {
        let first = self.window.lines().next().map(|(.., line)| line.colour_key);
        first
            .or(self.diagram.keys.first().map(|(key, _)| *key))
            .unwrap_or(KeyId(0))
    }

    /// Returns the row of the diagram that decides how bright `line` is.
    fn row_of(&self, line: &BriefLine) -> usize {
        let row = match self.picture.emphasis {
            Emphasis::Past(_) => line.rows.first(),
            Emphasis::Causes(_) => line.rows.last(),
        };
        row.copied()
            .unwrap_or(self.diagram.rows.len().saturating_sub(1))
    }

    fn draw_lifelines(&self, canvas: &mut Canvas<'_>) {
        let page = &self.window;
        let mut shown = (
            self.first_state(),
            page.rows().start.saturating_sub(1),
            self.first_key(),
        );
        let mut lines = page.lines().peekable();
        for y in page.head..page.bottom {
            if let Some((.., line)) = lines.next_if(|(_, top, _)| *top == y) {
                shown = (&line.state, self.row_of(line), line.colour_key);
                if line.kind == LineKind::Act {
                    for x in canvas.area.left()..canvas.area.right() {
                        canvas.put(x, y, "╌", self.styles.style(ColourRole::Accent), Use::Free);
                    }
                }
            }
            let (state, row, key) = shown;
            self.draw_row(canvas, y, [state; 2], row, Some(key));
        }
    }

    /// Draws the first values, a chip for each change of colour, and what else stands on a lifeline.
    fn draw_chips(&self, canvas: &mut Canvas<'_>, widths: Widths) -> Anchors {
        let page = &self.window;
        let mut anchors = Anchors::new();
        let mut place = |canvas: &mut Canvas<'_>, actor: Actor, at: Position, chip: &Span<'_>| {
            let width = cells(chip.width());
            let left = at.x - width / 2;
            canvas.text(left, at.y, chip);
            anchors.insert((at.y, actor), left..left + width);
        };
        for (lifeline, x) in &self.columns.list {
            let actor = lifeline.actor;
            let mut above = shown_content(self.first_state(), actor, self.first_key());
            if let Some(content) = above {
                let chip = self.value_chip(actor, content, widths, true);
                place(canvas, actor, Position::new(*x, page.head), &chip);
            }
            for (_, y, line) in page.lines() {
                let is_bright = self.picture.emphasis.has(actor, self.row_of(line));
                let content = shown_content(&line.state, actor, line.colour_key);
                let is_new = |content: &&Content| {
                    above.map_or(!content.held().is_empty(), |old| {
                        (old.key, old.held()) != (content.key, content.held())
                    })
                };
                let chip = content
                    .filter(is_new)
                    .map(|it| self.value_chip(actor, it, widths, is_bright));
                above = content;
                if let Some(chip) = chip.or_else(|| self.other_chip(actor, line, widths, is_bright))
                {
                    place(canvas, actor, Position::new(*x, y), &chip);
                    if let Some(content) = content
                        && is_bright
                        && chip.content == BLANK_CHIP
                    {
                        self.stripe_chip(canvas, Position::new(*x, y), content);
                    }
                } else if line.visited == Some(actor) && content.is_some() {
                    let role = if is_bright {
                        ColourRole::Title
                    } else {
                        ColourRole::Dim
                    };
                    canvas.mark(*x, y, "○", self.styles.style(role), Use::Solid);
                }
            }
        }
        anchors
    }

    /// Gives a chip without text the colours of its siblings.
    fn stripe_chip(&self, canvas: &mut Canvas<'_>, middle: Position, content: &Content) {
        let siblings = content.held();
        if siblings.len() > 1 {
            for (index, x) in (middle.x - 1..=middle.x + 1).enumerate() {
                let fill = self
                    .styles
                    .fill(&colour_of(&siblings[index * siblings.len() / 3]));
                canvas.put(x, middle.y, " ", fill, Use::Solid);
            }
        }
    }

    fn text_of(&self, actor: Actor, content: &Content) -> String {
        self.picture
            .words
            .values(content, MAX_VALUE_WIDTH, absence_word(actor))
    }

    /// Returns the chip of a value. It has no text if that does not fit.
    fn value_chip(
        &self,
        actor: Actor,
        content: &Content,
        widths: Widths,
        is_bright: bool,
    ) -> Span<'static> {
        let chip = self.named_chip(content, &self.text_of(actor, content), is_bright);
        let blank = match (chip.style.bg, widths.chip()) {
            (Some(_), 4..) => BLANK_CHIP,
            (Some(_), _) => " ",
            (None, 4..) => "[ ]",
            (None, _) => "█",
        };
        let style = chip.style;
        fitted(chip, widths).unwrap_or(Span::styled(blank, style))
    }

    /// Returns the chip of a fault, of a role or of another key's value, if it fits.
    fn other_chip(
        &self,
        actor: Actor,
        line: &BriefLine,
        widths: Widths,
        is_bright: bool,
    ) -> Option<Span<'static>> {
        let styles = self.styles;
        let badge = |text: &str, style| {
            let style = if is_bright {
                style
            } else {
                styles.style(ColourRole::Dim)
            };
            Span::styled(format!(" {text} "), style)
        };
        let own = line.signs.iter().rev().filter(|(at, _)| *at == actor);
        let mut chips = own.filter_map(|(_, sign)| match sign {
            Sign::Fault(word) if !line.state.is_up(actor) => Some(badge(word, styles.alarm())),
            Sign::Role(role)
                if line.state.actors.get(&actor)?.role == Some(*role)
                    && role.kind != RoleKind::WithoutPrimary =>
            {
                let look = if role.kind.takes_writes() {
                    ColourRole::Selected
                } else {
                    ColourRole::Raised
                };
                Some(badge(&RoleLabel::of(*role).name, styles.style(look)))
            }
            Sign::Value(content)
                if content.key != line.colour_key && !line.is_fold && !content.is_hidden() =>
            {
                let text = self.text_of(actor, content);
                fitted(styles.grey_chip(text), widths).or_else(|| Some(styles.grey_chip("…")))
            }
            _ => None,
        });
        fitted(chips.next()?, widths)
    }

    fn draw_words(&self, canvas: &mut Canvas<'_>, widths: Widths, arrows: &[DrawnArrow]) {
        let page = &self.window;
        let phrases = |names_keys| Phrases {
            picture: self.picture,
            widths,
            names_keys,
        };
        let mut draw = |y: u16, rows: Vec<Vec<(u16, Span<'static>)>>| {
            for (y, row) in (y..).zip(rows) {
                for (x, span) in row {
                    canvas.text(canvas.area.x + x, y, &span);
                }
            }
        };
        let fitting = |forms: Vec<Vec<Word>>| {
            let mut rows = forms
                .into_iter()
                .map(|it| phrases(false).rows_of(&it, Tone::Quiet, false));
            rows.find(|rows| rows.len() == 1)
        };
        if page.brief.before.requests() == 0
            && self
                .diagram
                .end
                .actors
                .keys()
                .filter(|it| matches!(it, Actor::Replica(_)))
                .count()
                > 1
            && let Some(rows) = fitting(vec![self.words_for_leaders()])
        {
            draw(page.head - 1, rows);
        }
        if let Some(rows) = fitting(self.words_for_first_values()) {
            draw(page.head, rows);
        }
        for (_, y, line) in page.lines() {
            let has_arrow = line
                .arrows
                .iter()
                .any(|own| arrows.iter().any(|it| it.index == own.index));
            draw(
                y,
                phrases(line.names_keys).rows_of(&line.words, self.tone_of(line), has_arrow),
            );
        }
    }

    fn tone_of(&self, line: &BriefLine) -> Tone {
        let row = self.row_of(line);
        let mut actors = line
            .signs
            .iter()
            .map(|(actor, _)| *actor)
            .chain(line.visited)
            .peekable();
        let is_bright = match &self.picture.emphasis {
            Emphasis::Past(rows) => row < *rows,
            Emphasis::Causes(_)
                if self
                    .picture
                    .chosen
                    .is_some_and(|it| line.rows.contains(&it)) =>
            {
                true
            }
            emphasis @ Emphasis::Causes(_) if actors.peek().is_some() => {
                actors.any(|actor| line.rows.iter().any(|row| emphasis.has(actor, *row)))
            }
            emphasis @ Emphasis::Causes(_) => {
                let mut arrows = line.arrows.iter().map(|it| &self.diagram.arrows[it.index]);
                arrows.any(|arrow| emphasis.has_arrow(arrow))
            }
        };
        match line.kind {
            _ if !is_bright => Tone::Faded,
            LineKind::Answer | LineKind::Request | LineKind::Event | LineKind::Act
                if !line.is_fold =>
            {
                Tone::Usual
            }
            _ if line.is_pinned => Tone::Usual,
            _ => Tone::Quiet,
        }
    }

    /// Says who takes the writes at first.
    fn words_for_leaders(&self) -> Vec<Word> {
        let actors = self.first_state().actors.iter();
        let roles = actors.filter_map(|(actor, state)| Some((*actor, state.role?)));
        let leaders: Vec<_> = roles
            .filter(|(_, role)| role.is_running && is_worth_naming(role.kind))
            .collect();
        let mut words = Vec::new();
        for (index, (actor, role)) in leaders.iter().enumerate() {
            let comma = if index > 0 { "· " } else { "" };
            words.push(Word::Plain(format!(
                "{comma}{} is",
                self.diagram.name(*actor)
            )));
            words.push(Word::Role(*role));
        }
        words
    }

    /// Returns the ways to say what the lifelines hold at first, the longest first.
    fn words_for_first_values(&self) -> Vec<Vec<Word>> {
        let key = self.first_key();
        let name = self.picture.words.full_key_name(key);
        let lifelines = self.columns.list.iter().map(|(lifeline, _)| lifeline.actor);
        let contents = lifelines.filter_map(|actor| shown_content(self.first_state(), actor, key));
        let mut words = Vec::new();
        for content in
            distinct(contents.filter(|content| matches!(content.values, Values::Held(_))))
        {
            words.push(Word::Plain(if words.is_empty() {
                format!("{name} is")
            } else {
                "or".to_owned()
            }));
            words.push(Word::Bare(content.clone()));
        }
        let only_name = vec![Word::Plain(name.to_owned())];
        [words, only_name]
            .into_iter()
            .filter(|it| !it.is_empty())
            .collect()
    }

    /// Returns the time of each line in which it is new, and of the line in the row `chosen`.
    fn times(&self, chosen: Option<u16>) -> Vec<(u16, String)> {
        let mut times: Vec<(u16, String)> = Vec::new();
        for (_, y, line) in self.window.lines() {
            // A fold says what holds at its end.
            let row = if line.is_fold {
                line.rows.last()
            } else {
                line.rows.first()
            };
            let time = row.map_or(LATER.to_owned(), |row| self.picture.time_of(*row));
            if chosen == Some(y) || times.last().is_none_or(|(_, last)| *last != time) {
                times.push((y, time));
            }
        }
        times
    }
}

/// Returns what the lifeline of `actor` shows of `key`, unless it does not exist.
fn shown_content(state: &State, actor: Actor, key: KeyId) -> Option<&Content> {
    if state.actors.get(&actor)?.presence == Presence::Absent {
        return None;
    }
    state.content(actor, key)
}

/// Returns `chip` if it fits between two walls, if need be without the blanks around its text.
fn fitted(chip: Span<'static>, widths: Widths) -> Option<Span<'static>> {
    let bare = Span::styled(chip.content.trim().to_owned(), chip.style);
    [chip, bare]
        .into_iter()
        .find(|form| form.width() <= widths.chip())
}
