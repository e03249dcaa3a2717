//! Draws each read and write as a bar from its request to its answer, in the row of its client.
//!
//! ```text
//!       write
//! Ann   [          1           ]
//!              read                 read
//! Ben          [   0   ]            [   1   ]
//! time ─────────────────────────────────────────►
//! ```
//!
//! The axis keeps only the order of events, so two bars share a column exactly if their operations
//! overlapped. It has no times, because equal widths are not equal durations.

mod orders;

use std::ops::Range;

use laggard_history::models::{Order, Scope};
use laggard_run::{
    check::run_history::RunOperation,
    script::{LessonPrompt, submitted},
};
use laggard_sim::{
    KeyId, SharedSort,
    action::{Condition, HistoryModel},
    scenario::{Drawing, ScriptStep, StepAction},
};
use laggard_support::text::join;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{Highlight, MaskedSnapshot, OperationBar, VerdictKind};
use ratatui::{
    layout::Rect,
    text::{Line, Span},
};
use unicode_width::UnicodeWidthStr;

use self::orders::{required_model, valid_orders};
use super::GAP;
use crate::lanes::{
    bar::{self, Bar, Form, POINT},
    columns::{gap_to, points, spread},
    lane::{Lane, lanes},
    verdict::{LaneVerdict, failure_word},
};

const MAX_BARS: usize = 16;
/// The number of recent requests among which the latest answers are looked for.
const SEARCHED_OPERATIONS: usize = 64;
const FORMS: [Form; 4] = [Form::Detailed, Form::Full, Form::Brief, Form::Flat];

const AXIS_NAME: &str = "time";
/// The line of the axis, and the names of its points.
const AXIS_ROWS: usize = 2;
/// The rows that are left to the cards before the clients get blank rows between them.
const CARD_ROWS: usize = 4;
/// The rows that the drawing takes even with few clients, so that the cards above it hold still.
const USUAL_ROWS: usize = 15;

/// Returns the operations that may get a bar, in the order of their answers. Open ones come last.
pub fn latest_operations(snapshot: &MaskedSnapshot) -> Vec<&RunOperation> {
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
        first = first.max(count_unrelated_prefix(&latest, snapshot.key()));
    }
    latest.split_off(first)
}

/// Returns the operations of the history that is being made or judged, oldest first. If the script
/// judges the latest operation's key in a history of certain keys, other keys are left out.
fn current_history(snapshot: &MaskedSnapshot) -> impl DoubleEndedIterator<Item = &RunOperation> {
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
pub fn operation_sentences(snapshot: &MaskedSnapshot) -> Vec<String> {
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
pub fn operation_bars(snapshot: &MaskedSnapshot) -> Vec<OperationBar> {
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
fn initial_values(snapshot: &MaskedSnapshot, operations: &[&RunOperation]) -> Option<String> {
    let shown = snapshot
        .scenario
        .initial
        .iter()
        .filter(|(key, _)| operations.iter().any(|operation| operation.key == *key));
    let values = shown.map(|(key, value)| format!("{} = {value}", snapshot.key_name(*key)));
    let values = join(values, ", ");
    (!values.is_empty()).then(|| format!("At first, {values}."))
}

/// Returns the picture of as many of the `latest` operations as fit `area`, and the items that it
/// tells.
pub(super) fn lines(
    snapshot: &MaskedSnapshot,
    latest: &[&RunOperation],
    styles: Styles<'_>,
    area: Rect,
) -> Option<(Vec<Line<'static>>, Vec<Highlight>)> {
    let mut chart = (0..latest.len()).find_map(|first| {
        let mut forms = FORMS.into_iter();
        forms.find_map(|form| Chart::new(snapshot, styles, &latest[first..], form, area))
    })?;
    if let Some(model) = snapshot.current_claim().and_then(required_model)
        && chart.left_out() == 0
    {
        let orders = valid_orders(&snapshot.scenario, &chart.operations, model);
        if let (HistoryModel::Linearizable, [order]) = (model, &orders[..]) {
            chart.points = points(&chart.columns, &order.operations).unwrap_or_default();
        } else {
            chart.list_orders(&orders);
        }
    }
    Some((chart.lines(), chart.items()))
}

/// Some operations, arranged in an area that they fit.
struct Chart<'a> {
    snapshot: &'a MaskedSnapshot,
    styles: Styles<'a>,
    form: Form,
    /// The operation of each bar.
    operations: Vec<&'a RunOperation>,
    bars: Vec<Bar>,
    lanes: Vec<Lane>,
    columns: Vec<Range<usize>>,
    /// The column in which each operation takes effect. It is empty unless the script speaks of that.
    points: Vec<usize>,
    /// The orders that satisfy a model without real time. They replace the names of the points.
    orders: Vec<Line<'static>>,
    width: usize,
    height: usize,
}

impl<'a> Chart<'a> {
    /// Returns `None` if the operations do not fit `area` in this form.
    fn new(
        snapshot: &'a MaskedSnapshot,
        styles: Styles<'a>,
        operations: &[&'a RunOperation],
        form: Form,
        area: Rect,
    ) -> Option<Self> {
        let mut sorted = operations.to_vec();
        sorted
            .shared_sort_by_key(|operation| (operation.client, operation.start_among(operations)));
        let bar = |operation: &&RunOperation| Bar::new(snapshot, operation, operations, form);
        let bars: Vec<_> = sorted.iter().map(bar).collect();
        let lanes = lanes(&bars, |client| snapshot.client_name(client));
        let has_room_for_captions = 2 * lanes.len() + AXIS_ROWS < area.height.into();
        if form == Form::Flat && has_room_for_captions {
            return None;
        }
        let names = lanes.iter().map(|lane| lane.name.width());
        let left = names.fold(AXIS_NAME.len(), usize::max) + GAP;
        let width = usize::from(area.width);

        let chart = Self {
            // The last column is for the arrow of the axis.
            columns: spread(&bars, &lanes, left..width.checked_sub(1)?)?,
            operations: sorted,
            points: Vec::new(),
            orders: Vec::new(),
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

    /// Adds a row for each order below the axis, if all of them fit without moving the cards.
    fn list_orders(&mut self, orders: &[Order]) {
        let height = self.lines().len();
        self.orders = orders.iter().map(|order| self.order_line(order)).collect();
        if self.rows() >= height || self.orders.iter().any(|line| line.width() > self.width) {
            self.orders.clear();
        }
    }

    /// Returns `One order: Ben R x=0, Ann W x=1`, or `Ben sees: R x=0, W x=1`.
    fn order_line(&self, order: &Order) -> Line<'static> {
        let name = |operation: &RunOperation| self.snapshot.client_name(operation.client);
        let mut operations = self.operations.iter().copied();
        let reader =
            operations.find(|operation| order.scope == Scope::Process(operation.client.index()));
        let heading = match reader {
            Some(operation) => format!("{} sees: ", name(operation)),
            None => "One order: ".to_owned(),
        };
        let steps = order.operations.iter().map(|&index| {
            let operation = self.operations[index];
            let text = bar::flat_text(operation, Some(self.snapshot.key_name(operation.key)));
            match reader {
                Some(_) => text,
                None => format!("{} {text}", name(operation)),
            }
        });
        Line::from(self.styles.span(heading, ColourRole::Text))
            + self.styles.span(join(steps, ", "), ColourRole::Accent)
    }

    /// Returns the rows of the lanes, the axis and the orders.
    fn rows(&self) -> usize {
        let rows_per_lane = if self.form == Form::Flat { 1 } else { 2 };
        self.lanes.len() * rows_per_lane + AXIS_ROWS + self.orders.len().saturating_sub(1)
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
        lines.push(self.axis());
        if self.orders.is_empty() {
            lines.push(self.point_names());
        } else {
            lines.extend(self.orders.iter().cloned());
        }
        lines.resize(lines.len().max(usual_rows), Line::default());
        lines
    }

    /// Returns as many of the sentences above the bars as fit.
    fn note(&self) -> String {
        let beginning = match self.left_out() {
            0 => initial_values(self.snapshot, &self.operations),
            1 => Some("1 earlier operation is not shown.".to_owned()),
            count => Some(format!("{count} earlier operations are not shown.")),
        };
        let has_letters = self.form == Form::Flat || !self.orders.is_empty();
        let legend = has_letters.then_some("W is a write, and R a read.");
        let sentences = [
            beginning.as_deref(),
            legend,
            (!self.points.is_empty())
                .then_some("A single copy could have served each operation at its ●."),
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
        for (index, Range { start, end }) in self.caption_columns(lane) {
            row += gap_to(start, &row, " ");
            let bar = &self.bars[index];
            // No room is kept for the verdict, so that no bar moves when a question is answered.
            let verdict = verdict(self.snapshot, self.operations[index]);
            row.extend(bar.caption(verdict.as_ref(), end - start, self.styles));
        }
        row
    }

    /// Returns the index of each bar of a lane, with the columns that its caption may take.
    fn caption_columns(&self, lane: &Lane) -> impl Iterator<Item = (usize, Range<usize>)> {
        lane.bars.iter().enumerate().map(|(place, &index)| {
            let next = lane.bars.get(place + 1);
            let end = next.map_or(self.width, |next| self.columns[*next].start - 1);
            (index, self.columns[index].start..end)
        })
    }

    /// Returns the operations, and the verdicts that have room in their captions.
    fn items(&self) -> Vec<Highlight> {
        let mut items = Vec::new();
        for (index, columns) in self.lanes.iter().flat_map(|it| self.caption_columns(it)) {
            let operation = self.operations[index];
            items.push(Highlight::Operation(operation.op));
            let word = verdict(self.snapshot, operation).map(|verdict| verdict.word);
            let word = word.as_deref().or(failure_word(operation));
            if self.form != Form::Flat && word.is_some_and(|word| word.width() <= columns.len()) {
                items.push(Highlight::Verdict(operation.op));
            }
        }
        items
    }

    fn bars_of(&self, lane: &Lane) -> Line<'static> {
        let name = format!("{} ", lane.name);
        let mut row = Line::from(self.styles.span(name, ColourRole::Title));
        let border = self.styles.style(ColourRole::Border);
        for &index in &lane.bars {
            let columns = &self.columns[index];
            row += gap_to(columns.start, &row, "·").style(border);
            let point = self.points.get(index).map(|point| point - columns.start);
            row.extend(self.bars[index].body(columns.len(), point, self.styles));
        }
        row += gap_to(self.width, &row, "·").style(border);
        row
    }

    /// Returns the points from left to right, each with its operation.
    fn ordered_points(&self) -> Vec<(usize, &RunOperation)> {
        let mut points: Vec<_> = self
            .points
            .iter()
            .copied()
            .zip(self.operations.iter().copied())
            .collect();
        points.shared_sort_by_key(|(column, _)| *column);
        points
    }

    fn axis(&self) -> Line<'static> {
        let border = self.styles.style(ColourRole::Border);
        let mut line = Line::from(self.styles.span(format!("{AXIS_NAME} "), ColourRole::Dim));
        for (column, _) in self.ordered_points() {
            line += gap_to(column, &line, "─").style(border);
            line += self.styles.span(POINT, ColourRole::Accent);
        }
        line += gap_to(self.width - 1, &line, "─").style(border);
        line + Span::styled("►", border)
    }

    /// Returns the verb of each point under which there is room.
    fn point_names(&self) -> Line<'static> {
        let mut line = Line::default();
        for (column, operation) in self.ordered_points() {
            let verb = operation.act.verb();
            let start = column
                .saturating_sub(verb.width() / 2)
                .max(line.width() + 1);
            if start <= column && start + verb.width() <= self.width {
                line += gap_to(start, &line, " ");
                line += self.styles.span(verb, ColourRole::Accent);
            }
        }
        line
    }
}

/// Returns what is wrong with a read, or that a write is lost, unless the script is leading up to a
/// question.
fn verdict(snapshot: &MaskedSnapshot, operation: &RunOperation) -> Option<LaneVerdict> {
    let step = snapshot.script.focus.as_ref()?.step;
    let mut coming = snapshot.scenario.script.iter().skip(step);
    let prompt = coming.find_map(LessonPrompt::of);
    if matches!(prompt, Some(LessonPrompt::Question { .. })) {
        return None;
    }
    let kind = snapshot.verdict_on(operation)?.kind;
    let is_shown = operation.act.is_read() || matches!(kind, VerdictKind::Lost(_));
    is_shown.then(|| LaneVerdict::new(&kind, snapshot))
}
