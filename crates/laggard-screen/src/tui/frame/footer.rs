//! The rows between the picture and the key line. Their number stays the same for all captions of a
//! preset, so that the picture holds still. A question takes more rows, but only while it is shown.
//!
//! ```text
//! (blank)     (blank)     (blank)     (blank)      (blank)
//! caption     story       caption     question     choices
//! caption     caption     caption     (blank)      explanation
//! notice      caption     caption     choices      explanation
//!                                     votes
//! ```
//!
//! A long text takes the status row. If a preset has a text that is longer still, the footer is
//! taller at all of its steps. The story and a long notice also take the blank row, but only if the
//! last row of the picture is blank.
//!
//! If the picture had no room for one of the snapshot's highlights, and the story does not tell it,
//! the row of the story names it instead. That row is always drawn. If it or a notice leaves too
//! little room for the text, the picture gives up rows.

use std::sync::Arc;

use laggard_run::script::LessonPrompt;
use laggard_sim::{OperationId, scenario::Scenario};
use laggard_support::text_layout::cells;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{Highlight, Snapshot, sentences::split_first_sentence};
use laggard_widgets::{
    cluster::{OverflowRow, StoryRow},
    drawn::Statement,
    spacing::row_if,
};
use ratatui::{
    buffer::{Buffer, Cell},
    layout::{
        Constraint::{Fill, Length},
        Layout, Offset, Rect,
    },
    text::Line,
    widgets::{Paragraph, StatefulWidget, Widget},
};

use super::{
    caption::{self, Caption},
    coach,
    notice::Notice,
    question::{QuestionLines, QuestionRoom, QuestionWidget},
};
use crate::{
    course::lessons::opening_story,
    tui::state::{FooterHeight, FooterSpace, LastFrame, StatusLine, Ui, View},
};

/// An exported frame has no status row.
const STATUS_ROWS: u16 = 1;
/// Stands before the untold items if the picture has two runs.
const THIS_RUN: &str = "This run: ";

/// The caption or the question, and the notice.
pub(crate) struct Footer<'a> {
    ui: &'a Ui,
    snapshot: &'a Snapshot,
    space: FooterSpace,
    notice: Option<Notice>,
    content: QuestionLines,
    is_question: bool,
    /// The operation whose outcome the caption reports.
    captioned: Option<OperationId>,
    /// The rows of the text, and those of a warning or the first of a confirmation.
    wanted: u16,
    rows: u16,
}

impl FooterHeight {
    /// Returns the rows of the footer, including the blank rows above its text.
    pub(crate) fn rows(&self) -> u16 {
        self.rows
    }

    /// Returns the height that all texts of the preset fit into.
    pub(crate) fn of_preset(ui: &Ui, snapshot: &Snapshot, width: u16, blank: u16) -> Self {
        let space = FooterSpace {
            width,
            blank,
            is_export: ui.is_export,
        };
        if let Some(known) = &ui.frame.footer
            && known.space == space
            && Arc::ptr_eq(&known.scenario, &snapshot.scenario)
        {
            return known.clone();
        }
        let longest = longest_text(&snapshot.scenario, width, ui.styles());
        let caption_rows = caption::min_height(width);
        let usual = blank + caption_rows + STATUS_ROWS * row_if(!ui.is_export);
        // A low window has no blank row, so it keeps another for the untold items.
        let rows = usual.max(blank.max(1) + longest);
        Self {
            scenario: Arc::clone(&snapshot.scenario),
            space,
            rows,
        }
    }
}

impl<'a> Footer<'a> {
    /// Creates the footer below a picture that can give it `spare_rows`, and at most `most_rows`.
    /// If a caption needs more than `height`, as a hint on a narrow screen may, `height` grows and
    /// stays so.
    pub(crate) fn new(
        ui: &'a Ui,
        snapshot: &'a Snapshot,
        height: &mut FooterHeight,
        spare_rows: u16,
        most_rows: u16,
    ) -> Self {
        let mut space = height.space;
        let question = QuestionWidget::of(ui, snapshot);
        let is_question = question.is_some();
        let mut captioned = None;
        let content = if let Some(question) = question {
            let lines_with = |blank| {
                question.lines(QuestionRoom {
                    width: space.width,
                    blank,
                    usual_rows: height.rows - space.blank,
                    spare_rows: spare_rows.saturating_sub(blank),
                    // An exported frame may be read as text.
                    allows_block_letters: !ui.is_export && !ui.glyphs.is_ascii(),
                })
            };
            let mut lines = lines_with(space.blank);
            if space.blank + lines.height() > most_rows {
                lines = lines_with(0);
                space.blank = 0;
            }
            lines
        } else {
            let caption = Caption::new(ui, snapshot);
            captioned = caption.operation;
            let lines = caption.lines(space.width);
            // An opening does not come back, so the other steps need not make room for it.
            if !coach::is_before_script(snapshot) || opening_story(&snapshot.scenario).is_none() {
                height.rows = height.rows.max(space.blank + cells(lines.len()));
            }
            lines.into()
        };

        let notice = Self::notice(ui, snapshot, is_question);
        let mut needed = content.height();
        let mut wanted = needed;
        if let Some(warning) = &notice
            && warning.must_be_read()
        {
            // Beside a caption, a warning first tries the blank row. See `LastFrame::missing_rows`.
            let kept = if is_question { content.lines.len() } else { 0 };
            let warning = warning.lines(space.width, height.rows, ui.styles());
            needed = needed.max(cells(kept + warning.len()));
            wanted = needed.max(cells(content.lines.len() + warning.len()));
        } else if notice.is_some() && !is_question && space.blank > 0 {
            wanted += STATUS_ROWS;
        }
        Self {
            ui,
            snapshot,
            space,
            notice,
            content,
            is_question,
            captioned,
            rows: height.rows.max(space.blank + needed),
            wanted,
        }
    }

    /// Returns the rows that the footer wants in this frame, including the blank row above its text.
    pub(crate) fn rows(&self) -> u16 {
        self.rows
    }

    pub(crate) fn is_question(&self) -> bool {
        self.is_question
    }

    /// Returns the row of the story. It belongs to the Replicas tab of a single run, unless the ribbons
    /// or a script tell the story there.
    fn story(&self, frame: &LastFrame) -> Option<Statement> {
        // Ribbons without free rows between them have no wires and few marks.
        let has_ribbons = frame
            .ribbons
            .as_ref()
            .is_some_and(|ribbons| ribbons.rows.gap > 0);
        let is_told = has_ribbons || self.is_question || self.snapshot.script.said.is_some();
        if is_told || self.ui.view != View::Replicas || self.snapshot.comparison.is_some() {
            return None;
        }
        // The row completes the picture, so both must show the same instant.
        let shown = self.ui.picture_throttle.shown(self.snapshot);
        StoryRow::new(shown, &frame.drawn, self.ui.styles())?.line(self.space.width)
    }

    /// Returns the highlights that neither a picture nor the caption tells.
    fn untold(&self, frame: &LastFrame) -> Vec<Highlight> {
        let shown = self.ui.picture_throttle.shown(self.snapshot);
        let captioned = self.captioned.map(Highlight::Operation);
        let items = shown.highlights().items.iter().copied();
        items
            .filter(|item| !frame.drawn.has(*item) && Some(*item) != captioned)
            .collect()
    }

    fn overflow_row(&self, items: &[Highlight]) -> Statement {
        let styles = self.ui.styles();
        let row = OverflowRow::new(self.ui.picture_throttle.shown(self.snapshot), items, styles);
        if self.snapshot.comparison.is_none() {
            return row.line(self.space.width);
        }
        let lead = styles.span(THIS_RUN, ColourRole::Dim);
        let mut statement = row.line(self.space.width - cells(lead.width()));
        if statement.line.width() + lead.width() <= self.space.width.into() {
            statement.line.spans.insert(0, lead);
        }
        statement
    }

    fn notice(ui: &Ui, snapshot: &Snapshot, is_question: bool) -> Option<Notice> {
        if ui.is_export {
            return None;
        }
        let is_redundant = if is_question {
            // The marks and the votes say the same as the response to the end of the vote.
            !ui.question.is_open()
        } else {
            !snapshot.is_told_by_script()
                || matches!(ui.status.line, Some(StatusLine::Definition(_)))
        };
        match Notice::of(ui, snapshot) {
            Some(Notice::Confirmation(_)) if is_redundant => None,
            // The caption says it.
            Some(Notice::Saved(_)) if is_redundant && !is_question => None,
            notice => notice,
        }
    }
}

impl StatefulWidget for Footer<'_> {
    type State = LastFrame;

    fn render(self, area: Rect, buffer: &mut Buffer, frame: &mut LastFrame) {
        let untold = self.untold(frame);
        let story = self.story(frame);
        let story = story.filter(|story| untold.iter().all(|item| story.items.contains(item)));
        let is_story = story.is_some();
        let statement = story.or_else(|| (!untold.is_empty()).then(|| self.overflow_row(&untold)));

        let usual_rows = area.height.saturating_sub(self.space.blank);
        let free_rows = if !self.is_question && is_blank_above(area, buffer) {
            area.height
        } else {
            usual_rows
        };
        let room = free_rows.min(area.height.saturating_sub(row_if(!untold.is_empty())));
        if room < self.wanted {
            frame.missing_rows = self.wanted - room.min(usual_rows);
        }

        let mut lines = self.content.lines;
        let notice_rows = match &self.notice {
            Some(notice) if notice.must_be_read() => room,
            _ => room.saturating_sub(cells(lines.len())),
        };
        let notice = self.notice.map_or_else(Vec::new, |notice| {
            notice.lines(area.width, notice_rows, self.ui.styles())
        });
        caption::shorten(&mut lines, usize::from(room).saturating_sub(notice.len()));
        let content_rows = cells(lines.len());
        let has_free_row = lines.len() + notice.len() < usize::from(free_rows);
        let has_row = statement.is_some() && (has_free_row || !untold.is_empty());
        // The text stays in its usual rows, unless the row above it has to take the first of them.
        let rows = if has_row && has_free_row {
            usual_rows.min(free_rows - 1)
        } else {
            usual_rows.min(room)
        };
        if !notice.is_empty() {
            // The notice stands in the status row, unless it needs the rows above that too.
            let above = usize::from(rows).saturating_sub(notice.len());
            lines.resize(lines.len().max(above), Line::default());
            lines.extend(notice);
        }

        let [above, text] =
            Layout::vertical([Fill(1), Length(cells(lines.len()).max(rows))]).areas(area);
        Paragraph::new(lines).render(text, buffer);
        frame.footer_text = Some(text);
        frame.captioned = self.captioned;
        if has_row && let Some((statement, row)) = statement.zip(above.rows().next_back()) {
            (&statement.line).render(row, buffer);
            frame.story = is_story.then_some(row);
            frame.told = Some((row, statement));
            frame.footer_text = Some(row.union(text));
        }

        let shown = Rect {
            height: content_rows,
            ..text
        };
        let origin = Offset::new(text.x.into(), text.y.into());
        let placed = |place: Rect| place.offset(origin).intersection(shown);
        frame.question = self.content.band.map(placed);
        frame.choices = self.content.choices.into_iter().map(placed).collect();
        for (place, words, style) in self.content.large {
            words.draw(placed(place), style, buffer);
            frame.large_words.push((placed(place), words.text()));
        }
    }
}

/// Returns true if nothing is drawn in the row above `area`.
fn is_blank_above(area: Rect, buffer: &Buffer) -> bool {
    let row = Rect::new(area.x, area.y.saturating_sub(1), area.width, 1);
    row.positions().all(|at| buffer[at] == Cell::EMPTY)
}

/// Returns the rows of the longest sentence or hint of a preset.
fn longest_text(scenario: &Scenario, width: u16, styles: Styles<'_>) -> u16 {
    let caption = |text: &str| Caption::of_headline(styles, split_first_sentence(text));
    let mut longest = 0;
    for prompt in scenario.script.iter().filter_map(LessonPrompt::of) {
        if let LessonPrompt::Text(text) = &prompt {
            longest = longest.max(caption(text).lines(width).len());
        }
    }
    if let Some(goal) = &scenario.goal {
        for text in goal.hints.iter().chain([&goal.text]) {
            longest = longest.max(caption(text).lines(width).len());
        }
    }
    cells(longest)
}
