//! Draws each read and write as a bar from its request to its answer, in the row of its client.
//!
//! ```text
//!       write
//! Ann   [          1           ]
//!              read                 read
//! Ben          [   0   ]            [   1   ]
//! time ·│······└───────┘·······│····└───────┘·►
//!       0 s    200 ms        1.4 s  1.6 s
//! ```
//!
//! The axis keeps only the order of events, so two bars share a column exactly if their operations
//! overlapped. A bracket on the axis is one instant.

use laggard_explain::sentences::short_duration;
use laggard_live::{Snapshot, class::participants::OperationBar};
use laggard_run::{
    check::run_history::RunOperation,
    script::{LessonPrompt, submitted},
};
use laggard_sim::{
    KeyId, SharedSort, SimTime,
    action::Condition,
    scenario::{Drawing, ScriptStep, StepAction},
};
use laggard_support::text::join;
use laggard_term::theme::{ColourRole, Styles};
use ratatui::{
    layout::Rect,
    text::{Line, Span},
};
use unicode_width::UnicodeWidthStr;

use super::GAP;
use crate::lanes::{
    bar::{self, Bar, Form},
    columns::{Columns, instant_mark},
    lane::{Lane, lanes},
    verdict::Verdict,
};

const MAX_BARS: usize = 16;
/// The number of recent requests among which the latest answers are looked for.
const SEARCHED_OPERATIONS: usize = 64;
const FORMS: [Form; 4] = [Form::Detailed, Form::Full, Form::Brief, Form::Flat];
const WIDE_BRACKET: usize = 9;
const AXIS_NAME: &str = "time";
/// The line of the axis, and its times.
const AXIS_ROWS: usize = 2;
/// The rows that are left to the cards before the clients get blank rows between them.
const CARD_ROWS: usize = 4;
/// The rows that the drawing takes even with few clients, so that the cards above it hold still.
const USUAL_ROWS: usize = 15;

/// Returns the operations that may get a bar, in the order of their answers. Open ones come last.
pub fn latest_operations(snapshot: &Snapshot) -> Vec<&RunOperation> {
    let newest_first = current_history(snapshot).rev();
    let mut latest: Vec<_> = newest_first.take(SEARCHED_OPERATIONS).collect();
    latest.shared_sort_by_key(|operation| {
        (
            operation.returned.is_none(),
            operation.returned,
            operation.invoked,
        )
    });
    let mut first = latest.len().saturating_sub(MAX_BARS);
    if !is_one_history(&snapshot.scenario.script) {
        first = first.max(count_unrelated_prefix(&latest, snapshot.focus));
    }
    latest.split_off(first)
}

/// Returns the operations of the history that is being made or judged, oldest first. If the script
/// judges the latest operation's key in a history of certain keys, other keys are left out.
fn current_history(snapshot: &Snapshot) -> impl DoubleEndedIterator<Item = &RunOperation> {
    let operations = &snapshot.operations.operations;
    let script = &snapshot.scenario.script;
    let keys = operations
        .last()
        .and_then(|latest| keys_judged_with(script, latest.key));
    operations
        .iter()
        .filter(move |operation| keys.is_none_or(|keys| keys.contains(&operation.key)))
}

/// Returns the keys of the first history that a script limits to certain keys, including `key`.
fn keys_judged_with(script: &[ScriptStep], key: KeyId) -> Option<&[KeyId]> {
    let choices = script.iter().filter_map(|step| match &step.action {
        StepAction::Judge { choices, .. } => Some(choices.iter()),
        _ => None,
    });
    choices
        .flatten()
        .find_map(|(_, condition)| match condition {
            Condition::History { keys, .. } => keys.as_deref().filter(|keys| keys.contains(&key)),
            _ => None,
        })
}

/// Returns true if all keys matter together, because the script judges a consistency model or draws
/// bars from its first operation on.
fn is_one_history(script: &[ScriptStep]) -> bool {
    let is_model = |(_, condition): &(_, Condition)| matches!(condition, Condition::History { .. });
    let judges_model = script.iter().any(|step| match &step.action {
        StepAction::Judge { choices, .. } => choices.iter().any(is_model),
        _ => false,
    });
    let has_bars = |step: &ScriptStep| step.show == Some(Drawing::Operations);
    let first = script
        .iter()
        .find(|step| has_bars(step) || submitted(step).is_some());
    judges_model || first.is_some_and(has_bars)
}

/// Returns the number of operations at the start whose keys were all done with before `key` was
/// first used.
fn count_unrelated_prefix(operations: &[&RunOperation], key: KeyId) -> usize {
    let first_use = operations
        .iter()
        .position(|operation| operation.key == key)
        .unwrap_or(0);
    (0..=first_use)
        .rfind(|start| !shares_keys_across(operations, *start))
        .unwrap_or(0)
}

/// Returns true if some key is used both before the index `split` and from there on.
fn shares_keys_across(operations: &[&RunOperation], split: usize) -> bool {
    let (earlier, later) = operations.split_at(split);
    earlier
        .iter()
        .any(|one| later.iter().any(|other| one.key == other.key))
}

/// Returns a sentence for each bar, in the order of the requests. Like the bars at a question, they
/// contain no verdict.
pub fn operation_sentences(snapshot: &Snapshot) -> Vec<String> {
    let mut operations = latest_operations(snapshot);
    operations.shared_sort_by_key(|operation| operation.invoked);
    let sentence = |operation| bar::sentence(snapshot, operation);
    let is_whole = operations.len() == current_history(snapshot).count();
    let mut sentences = Vec::new();
    if is_whole {
        sentences.extend(initial_values(snapshot, &operations));
    }
    sentences.extend(operations.into_iter().map(sentence));
    sentences
}

/// Returns the bars for the page on a phone, in the order of the requests.
pub fn operation_bars(snapshot: &Snapshot) -> Vec<OperationBar> {
    let mut operations = latest_operations(snapshot);
    operations.shared_sort_by_key(|operation| operation.invoked);
    let ends = operations
        .iter()
        .flat_map(|operation| [Some(operation.invoked), operation.returned]);
    let points: Vec<_> = ends.flatten().collect();
    let rank = |point| points.iter().filter(|other| **other < point).count();
    let to_bar = |operation: &RunOperation| OperationBar {
        text: bar::label(snapshot, operation),
        start: rank(operation.invoked),
        end: match &operation.answer {
            Some(answer) if answer.is_ok() => operation.returned.map(rank),
            _ => None,
        },
    };
    operations.into_iter().map(to_bar).collect()
}

/// Returns `At first, x = 0.`, or `None` if no key of the operations had a value.
fn initial_values(snapshot: &Snapshot, operations: &[&RunOperation]) -> Option<String> {
    let shown = snapshot
        .scenario
        .initial
        .iter()
        .filter(|(key, _)| operations.iter().any(|operation| operation.key == *key));
    let values = shown.map(|(key, value)| format!("{} = {value}", snapshot.key_name(*key)));
    let values = join(values, ", ");
    (!values.is_empty()).then(|| format!("At first, {values}."))
}

/// Returns the picture of as many of the latest operations as fit `area`.
pub(super) fn lines(
    snapshot: &Snapshot,
    styles: Styles<'_>,
    area: Rect,
) -> Option<Vec<Line<'static>>> {
    let latest = latest_operations(snapshot);
    let chart = (0..latest.len()).find_map(|first| {
        let mut forms = FORMS.into_iter();
        forms.find_map(|form| Chart::new(snapshot, styles, &latest[first..], form, area))
    })?;
    Some(chart.lines())
}

/// Some operations, arranged in an area that they fit.
struct Chart<'a> {
    snapshot: &'a Snapshot,
    styles: Styles<'a>,
    form: Form,
    bars: Vec<Bar<'a>>,
    lanes: Vec<Lane>,
    columns: Columns,
    width: usize,
    height: usize,
}

impl<'a> Chart<'a> {
    /// Returns `None` if the operations do not fit `area` in this form.
    fn new(
        snapshot: &'a Snapshot,
        styles: Styles<'a>,
        operations: &[&'a RunOperation],
        form: Form,
        area: Rect,
    ) -> Option<Self> {
        let bar = |operation: &&'a RunOperation| Bar::new(snapshot, operation, operations, form);
        let mut bars: Vec<_> = operations.iter().map(bar).collect();
        bars.shared_sort_by_key(|bar| (bar.operation.client, bar.start));
        let lanes = lanes(snapshot, &bars);
        let has_room_for_captions = 2 * lanes.len() + AXIS_ROWS < area.height.into();
        if form == Form::Flat && has_room_for_captions {
            return None;
        }
        let names = lanes.iter().map(|lane| lane.name.width());
        let left = names.fold(AXIS_NAME.len(), usize::max) + GAP;
        let width = usize::from(area.width);
        let now = snapshot.view.position;
        let chart = Self {
            // The last column is for the arrow of the axis.
            columns: Columns::new(&bars, &lanes, now, left..width.checked_sub(1)?)?,
            snapshot,
            styles,
            form,
            bars,
            lanes,
            width,
            height: area.height.into(),
        };
        let note_rows = usize::from(chart.left_out() > 0 || form == Form::Flat);
        (chart.rows() + note_rows <= chart.height).then_some(chart)
    }

    /// Returns the rows of the lanes and the axis.
    fn rows(&self) -> usize {
        let rows_per_lane = if self.form == Form::Flat { 1 } else { 2 };
        self.lanes.len() * rows_per_lane + AXIS_ROWS
    }

    /// Returns the number of the run's operations that have no bar.
    fn left_out(&self) -> u64 {
        let forgotten = self.snapshot.operations.operations.forgotten();
        forgotten + (current_history(self.snapshot).count() - self.bars.len()) as u64
    }

    fn lines(&self) -> Vec<Line<'static>> {
        let usual_rows = self.height.saturating_sub(CARD_ROWS).min(USUAL_ROWS);
        let has_blank_rows = self.rows() + self.lanes.len() < usual_rows;
        let mut lines = Vec::new();
        if self.rows() < self.height {
            lines.push(self.styles.span(self.note(), ColourRole::Dim).into());
        }
        for lane in &self.lanes {
            if has_blank_rows {
                lines.push(Line::default());
            }
            if self.form != Form::Flat {
                lines.push(self.captions(lane));
            }
            lines.push(self.bars_of(lane));
        }
        lines.extend([self.axis(), self.times()]);
        lines.resize(lines.len().max(usual_rows), Line::default());
        lines
    }

    /// Returns as many of the sentences above the bars as fit.
    fn note(&self) -> String {
        let beginning = match self.left_out() {
            0 => {
                let operations: Vec<_> = self.bars.iter().map(|bar| bar.operation).collect();
                initial_values(self.snapshot, &operations)
            }
            1 => Some("1 earlier operation is not shown.".to_owned()),
            count => Some(format!("{count} earlier operations are not shown.")),
        };
        let legend = (self.form == Form::Flat).then_some("W is a write, and R a read.");
        let sentences = [
            beginning.as_deref(),
            legend,
            Some("Time is not to scale."),
            Some("A bar runs from request to answer."),
        ];
        let mut note = String::new();
        for sentence in sentences.into_iter().flatten() {
            if note.width() + sentence.width() < self.width {
                note.extend([sentence, " "]);
            }
        }
        note
    }

    fn captions(&self, lane: &Lane) -> Line<'static> {
        let mut row = Line::default();
        for (place, &index) in lane.bars.iter().enumerate() {
            let start = self.columns.bars[index].start;
            let next = lane.bars.get(place + 1);
            let end = next.map_or(self.width, |next| self.columns.bars[*next].start - 1);
            row += gap_to(start, &row, " ");
            let bar = &self.bars[index];
            // No room is kept for the verdict, so that no bar moves when a question is answered.
            let verdict = verdict(self.snapshot, bar.operation);
            row.extend(bar.caption(verdict.as_ref(), end - start, self.styles));
        }
        row
    }

    fn bars_of(&self, lane: &Lane) -> Line<'static> {
        let name = format!("{} ", lane.name);
        let mut row = Line::from(self.styles.span(name, ColourRole::Title));
        let border = self.styles.style(ColourRole::Border);
        for &index in &lane.bars {
            let columns = &self.columns.bars[index];
            row += gap_to(columns.start, &row, "·").style(border);
            row.extend(self.bars[index].body(columns.len(), self.styles));
        }
        row += gap_to(self.width, &row, "·").style(border);
        row
    }

    fn axis(&self) -> Line<'static> {
        let dim = |text: String| self.styles.span(text, ColourRole::Dim);
        let border = self.styles.style(ColourRole::Border);
        let mut line = Line::from(dim(format!("{AXIS_NAME} ")));
        for (_, columns) in &self.columns.instants {
            line += gap_to(columns.start, &line, "·").style(border);
            line += dim(instant_mark(columns.len()));
        }
        line += gap_to(self.width - 1, &line, "·").style(border);
        line + Span::styled("►", border)
    }

    /// Returns the time of each instant under which there is room. If rounding would make it equal
    /// to the time before it, the difference is written instead.
    fn times(&self) -> Line<'static> {
        let rounded = |time: SimTime| short_duration(time.since(SimTime::ZERO));
        let mut line = Line::default();
        let mut previous = None;
        for (time, columns) in &self.columns.instants {
            let text = match previous {
                Some(previous) if rounded(previous) == rounded(*time) => {
                    format!("+{}", short_duration(time.since(previous)))
                }
                // Under a wide bracket, a bare time would be read as a duration.
                _ if columns.len() >= WIDE_BRACKET => format!("at {}", rounded(*time)),
                _ => rounded(*time),
            };
            let centred = (columns.start + columns.end).saturating_sub(text.width()) / 2;
            let start = centred
                .max(line.width() + GAP)
                .min(self.width.saturating_sub(text.width()));
            if start > line.width() && start + text.width() / 2 <= columns.end {
                line += gap_to(start, &line, " ");
                line += self.styles.span(text, ColourRole::Dim);
                previous = Some(*time);
            }
        }
        line
    }
}

/// Returns the signs that fill `line` up to `column`.
fn gap_to(column: usize, line: &Line<'_>, sign: &str) -> Span<'static> {
    sign.repeat(column.saturating_sub(line.width())).into()
}

/// Returns what is wrong with a read, or that a write is lost, unless the script is leading up to a
/// question.
fn verdict(snapshot: &Snapshot, operation: &RunOperation) -> Option<Verdict> {
    let step = snapshot.script.focus.as_ref()?.step;
    let mut coming = snapshot.scenario.script.iter().skip(step);
    let prompt = coming.find_map(LessonPrompt::of);
    if matches!(prompt, Some(LessonPrompt::Question { .. })) {
        None
    } else if operation.act.is_read() {
        Verdict::of(snapshot, operation)
    } else {
        Verdict::of_loss(snapshot, operation)
    }
}
