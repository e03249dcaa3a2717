//! Turns the operations and events that the run still keeps into table rows, and describes one row
//! in sentences.

use laggard_explain::{
    EventCategory, EventLine,
    sentences::{
        self, anomaly_text, answer_text, ending_of, guarantee_text, is_second_person,
        operation_status_text, request_text, write_outcome_text,
    },
};
use laggard_history::HistoryOutcome;
use laggard_run::check::{
    Anomalies, AnomalyKind, WriteOutcome,
    run_history::{AnomaliesByOperation, OperationStatus, RunOperation},
};
use laggard_sim::{
    NodeId, OperationOutcome, RunPosition, SharedSort,
    data::{Value, Version},
};
use laggard_support::{text::compact_value, text_layout::cells};
use laggard_term::theme::ColourRole::{self, Dim, Text, Title, Trouble};
use laggard_view::MaskedSnapshot;
use unicode_width::UnicodeWidthStr;

use super::{
    browser::TableState,
    row::{CellStyle, Interval, RowSource, TableCell, TableColumn, TableRow, truncated},
    sentence::is_routine,
};

/// A row shows at most this many siblings of an answer.
const MAX_SIBLINGS: usize = 4;
/// The width that most verdicts need.
const VERDICT_WIDTH: u16 = 24;
/// The width of `STALE, breaks read your writes`.
const GUARANTEE_VERDICT_WIDTH: u16 = 30;

/// Stands for the client called "you" in the operations that the user did not make.
const WORKLOAD: &str = "Workload";
/// The width of `1.234 s`.
const MIN_TIME_WIDTH: u16 = 7;
/// The number of row IDs that each step of the run has.
const IDS_PER_STEP: u64 = 1 << 12;

/// A longer series of routine events is folded, so that the operations stay in sight.
const MAX_ROUTINE_SERIES: usize = 3;

/// What a row is about.
enum Subject<'a> {
    Operation(&'a RunOperation),
    Event(&'a EventLine),
    /// A line that stands for several routine events, or for several changes of one setting.
    Folded(EventLine),
}

struct Row<'a> {
    id: u64,
    subject: Subject<'a>,
}

impl Row<'_> {
    fn event(&self) -> Option<&EventLine> {
        match &self.subject {
            Subject::Operation(_) => None,
            Subject::Event(event) => Some(event),
            Subject::Folded(line) => Some(line),
        }
    }
}

/// The verdict on an operation in a few words.
struct RowVerdict {
    text: String,
    kind: VerdictKind,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum VerdictKind {
    /// Nothing is wrong, and there is nothing to point out.
    Routine,
    /// Nothing is wrong, and the result is worth a look.
    Notable,
    /// The operation was refused, or its outcome is unknown.
    Failure,
    /// The operation succeeded, but read stale data, broke a guarantee or was lost.
    Anomaly,
}

impl VerdictKind {
    fn of_write(outcome: WriteOutcome) -> Self {
        match outcome {
            WriteOutcome::Visible => Self::Notable,
            WriteOutcome::Superseded => Self::Routine,
            WriteOutcome::Stranded
            | WriteOutcome::Overwritten
            | WriteOutcome::RolledBack
            | WriteOutcome::Lost => Self::Anomaly,
        }
    }

    fn role(self) -> ColourRole {
        match self {
            Self::Routine => Dim,
            Self::Notable => Text,
            Self::Failure | Self::Anomaly => Trouble,
        }
    }

    fn saying(self, text: impl Into<String>) -> RowVerdict {
        RowVerdict {
            text: text.into(),
            kind: self,
        }
    }
}

/// The operations and events of a snapshot as table rows. It is built anew for each frame or key press.
pub struct RunRows<'a> {
    snapshot: &'a MaskedSnapshot,
    rows: Vec<Row<'a>>,
    anomalies: AnomaliesByOperation,
    columns: Vec<TableColumn>,
}

impl<'a> RunRows<'a> {
    /// Collects the rows of `snapshot`. Long series of routine events are folded, unless `state`
    /// is unfolded or filtered.
    pub fn of(snapshot: &'a MaskedSnapshot, state: &TableState) -> Self {
        let mut rows = subjects(snapshot);
        if !state.is_unfolded && !state.is_filtered() {
            rows = folded(merge_repeated_changes(rows, snapshot));
        }
        Self {
            snapshot,
            rows,
            anomalies: snapshot
                .past_anomalies()
                .map_or_default(|all| AnomaliesByOperation::of(&snapshot.operations, all)),
            columns: columns(snapshot),
        }
    }

    pub(super) fn columns(&self) -> &[TableColumn] {
        &self.columns
    }

    /// Returns the operation of a row, or `None` for the row of an event.
    pub(super) fn operation(&self, index: usize) -> Option<&'a RunOperation> {
        match self.rows.get(index)?.subject {
            Subject::Operation(operation) => Some(operation),
            Subject::Event(_) | Subject::Folded(_) => None,
        }
    }

    /// Returns the event of a row, or `None` for the row of an operation.
    pub fn event(&self, index: usize) -> Option<&EventLine> {
        self.rows.get(index)?.event()
    }

    /// Returns true if a row stands for several events.
    pub fn is_folded(&self, index: usize) -> bool {
        let row = self.rows.get(index);
        row.is_some_and(|row| matches!(row.subject, Subject::Folded(_)))
    }

    /// Returns the position of an event or of an operation's answer, and the replica there. Returns
    /// `None` while the operation has no answer.
    pub fn moment(&self, index: usize) -> Option<(RunPosition, Option<NodeId>)> {
        if let Some(event) = self.event(index) {
            return Some((event.position, event.node));
        }
        let operation = self.operation(index)?;
        Some((operation.returned?.position, replica_of(operation)))
    }

    fn time_cell(&self, at: RunPosition) -> TableCell {
        let width = usize::from(self.columns[0].min_width);
        let time = at.time.to_string();
        plain(format!("{time:>width$}"), Dim)
    }

    fn event_row(&self, event: &EventLine) -> TableRow {
        let at = event.position.time.as_nanos();
        TableRow {
            cells: vec![
                self.time_cell(event.position),
                plain(event.text.clone(), Text),
            ],
            kind: "event".to_owned(),
            interval: Interval {
                from: at,
                to: Some(at),
            },
            ..TableRow::default()
        }
    }

    fn verdict(&self, operation: &RunOperation) -> RowVerdict {
        use VerdictKind::{Anomaly, Failure, Notable, Routine};

        // What goes wrong with an operation that never succeeded is part of its failure.
        let wrong = if operation.has_succeeded() {
            Anomaly
        } else {
            Failure
        };
        let Some(status) = self.snapshot.status_of(operation) else {
            return Routine.saying("OK");
        };
        let verdict = self
            .snapshot
            .recorded_verdict_on(operation)
            .map(|it| it.kind);
        if self.anomalies.lost(operation.op) {
            let how = match self.snapshot.write_outcome(operation.op) {
                Some(WriteOutcome::RolledBack) => "LOST: rolled back",
                Some(WriteOutcome::Overwritten) => "LOST: overwritten",
                _ => "LOST",
            };
            return wrong.saying(how);
        }

        let broken: Vec<String> = self
            .anomalies
            .broken(operation.op)
            .map(guarantee_text)
            .collect();
        let broken = if broken.is_empty() {
            String::new()
        } else {
            format!("breaks {}", broken.join(", "))
        };
        let ending = ending_of(operation, |_| String::new(), self.snapshot.names());
        let label = ending.map_or_default(|ending| ending.label);

        if let Some(kind) = verdict.filter(|kind| kind.is_trouble() && operation.has_succeeded()) {
            let guarantee = match &kind {
                laggard_view::VerdictKind::Anomaly(incident) => incident.kind.guarantee(),
                _ => None,
            };
            let word = kind.word();
            return wrong.saying(match (guarantee, &operation.staleness) {
                _ if !broken.is_empty() => format!("{word}, {broken}"),
                (Some(guarantee), _) => format!("{word}, breaks {guarantee}"),
                (None, Some(staleness)) => format!("{word}, {} behind", staleness.versions),
                (None, None) => word.to_owned(),
            });
        }
        match status {
            _ if !broken.is_empty() && operation.has_succeeded() => wrong.saying(broken),
            OperationStatus::Stale(_) => wrong.saying("STALE"),
            OperationStatus::Fresh => Notable.saying("fresh"),
            OperationStatus::Acknowledged => match self.snapshot.write_outcome(operation.op) {
                Some(WriteOutcome::Overwritten) => Anomaly.saying("overwritten"),
                Some(outcome) => VerdictKind::of_write(outcome).saying(outcome.name()),
                None => Routine.saying("acknowledged"),
            },
            OperationStatus::Waiting => Notable.saying("waiting"),
            OperationStatus::Refused | OperationStatus::Unknown => {
                Failure.saying(failure_text(operation, label))
            }
        }
    }
}

/// Returns the name of an operation's failure, followed by the `label` of its outcome.
fn failure_text(operation: &RunOperation, label: String) -> String {
    match operation.answer.as_ref().and_then(sentences::Failure::of) {
        // The label of a timeout begins with that name.
        Some(sentences::Failure::Timeout) | None => label,
        Some(failure) => format!("{}: {label}", failure.word()),
    }
}

impl RowSource for RunRows<'_> {
    fn count(&self) -> usize {
        self.rows.len()
    }

    fn row(&self, index: usize) -> TableRow {
        let Some(operation) = self.operation(index) else {
            let event = self.event(index);
            return event.map_or_else(TableRow::default, |event| self.event_row(event));
        };
        let verdict = self.verdict(operation);
        let outcome = match operation.outcome() {
            HistoryOutcome::Ok => "ok",
            HistoryOutcome::Fail => "failed refused",
            HistoryOutcome::Unknown if operation.answer.is_none() => "waiting",
            HistoryOutcome::Unknown => "unknown",
        };
        let names = self.snapshot.names();
        let client = names.client(operation.client);
        let key = names.key(operation.key);
        let client_name = if operation.by_workload && is_second_person(client) {
            WORKLOAD.to_owned()
        } else {
            self.snapshot.client_name(operation.client)
        };
        let replica = match operation.cached {
            Some(hit) => self.snapshot.cache_name(hit.cache).unwrap_or("cache"),
            None => replica_of(operation).map_or("", |node| self.snapshot.replica_name(node)),
        };

        TableRow {
            cells: vec![
                self.time_cell(operation.invoked.position),
                plain(truncated(&client_name), Title),
                plain(truncated(&key), Text),
                operation_cell(operation),
                plain(truncated(&replica), Text),
                plain(operation.level.to_string(), Dim),
                plain(verdict.text, verdict.kind.role()),
            ],
            client: client.to_owned(),
            key: key.to_owned(),
            kind: operation.act.verb().to_owned(),
            outcome,
            is_stale: operation.staleness.is_some() && verdict.kind == VerdictKind::Anomaly,
            interval: Interval {
                from: operation.invoked.time().as_nanos(),
                to: operation
                    .returned
                    .map(|returned| returned.time().as_nanos()),
            },
            is_anomaly: verdict.kind == VerdictKind::Anomaly,
        }
    }

    fn id(&self, index: usize) -> u64 {
        self.rows[index].id
    }
}

/// Returns the operations in the order of their invocation, with the other events between them.
fn subjects(snapshot: &MaskedSnapshot) -> Vec<Row<'_>> {
    let mut by_step: Vec<_> = snapshot
        .operations
        .operations
        .iter()
        .map(|operation| {
            (
                operation.invoked.position.step,
                Subject::Operation(operation),
            )
        })
        .collect();
    let events = snapshot.shown_events().filter(|event| !event.is_operation);
    by_step.extend(events.map(|event| (event.position.step, Subject::Event(event))));
    by_step.shared_sort_by_key(|(step, _)| *step);

    let mut next_id = 0;
    let mut rows = Vec::new();
    for (step, subject) in by_step {
        let id = step.saturating_mul(IDS_PER_STEP).max(next_id);
        next_id = id.saturating_add(1);
        rows.push(Row { id, subject });
    }
    rows
}

/// Replaces consecutive changes of one setting by a row for the last, which has the ID of the first.
fn merge_repeated_changes<'a>(rows: Vec<Row<'a>>, snapshot: &MaskedSnapshot) -> Vec<Row<'a>> {
    let command = |event: &EventLine| snapshot.command_at(event.position.step);
    let mut kept: Vec<Row<'a>> = Vec::new();
    let mut changes = 1;
    for row in rows {
        if let Subject::Event(event) = row.subject
            && let Some(last) = kept.last_mut()
            && let Some(earlier) = last.event().and_then(command)
            && let Some(later) = command(event)
            && earlier.position != later.position
            && later.command.replaces(&earlier.command)
        {
            changes += 1;
            last.subject = Subject::Folded(EventLine {
                text: format!("{} ({changes} changes)", event.text),
                ..event.clone()
            });
        } else {
            changes = 1;
            kept.push(row);
        }
    }
    kept
}

/// Replaces each long series of routine events by one row, which has the ID of the first.
fn folded(rows: Vec<Row<'_>>) -> Vec<Row<'_>> {
    let mut kept = Vec::new();
    let mut series = Vec::new();
    for row in rows {
        match row.subject {
            Subject::Event(event) if is_routine(event.category) => series.push((row.id, event)),
            _ => {
                kept.extend(series_rows(&series));
                series.clear();
                kept.push(row);
            }
        }
    }
    kept.extend(series_rows(&series));
    kept
}

fn series_rows<'a>(series: &[(u64, &'a EventLine)]) -> Vec<Row<'a>> {
    if series.len() <= MAX_ROUTINE_SERIES {
        let rows = series.iter().map(|(id, event)| Row {
            id: *id,
            subject: Subject::Event(event),
        });
        return rows.collect();
    }
    let (id, first) = series[0];
    let line = EventLine {
        position: first.position,
        category: EventCategory::Stored,
        text: format!("… {} events of single copies and messages", series.len()),
        writes: Vec::new(),
        marks: Vec::new(),
        cause: None,
        value: None,
        node: first.node,
        is_operation: false,
    };
    vec![Row {
        id,
        subject: Subject::Folded(line),
    }]
}

/// Returns the replica that handled an operation, or else the last one that its client tried.
fn replica_of(operation: &RunOperation) -> Option<NodeId> {
    operation.coordinator.or(operation.contacts.last().copied())
}

/// Returns the columns of the table, sized for the names and times in `snapshot`.
fn columns(snapshot: &MaskedSnapshot) -> Vec<TableColumn> {
    let operations = &snapshot.operations.operations;
    let workload = snapshot
        .names()
        .scenario()
        .workload
        .iter()
        .map(|_| WORKLOAD.len());
    let client = widest(
        snapshot
            .clients()
            .iter()
            .map(|client| client.name.width())
            .chain(workload),
    );
    let key = if snapshot.keys().len() > 1 {
        widest(snapshot.keys().iter().map(|key| key.width())).max(3)
    } else {
        0
    };
    let levels = operations
        .iter()
        .map(|operation| operation.level.to_string().len());
    // A program decides by itself how many replicas it asks.
    let level = if snapshot.runs_program() {
        0
    } else {
        widest(levels).max(5)
    };
    let invocations = operations.iter().map(|operation| operation.invoked.time());
    let times = invocations.chain(snapshot.event_times());
    let time = widest(times.map(|at| at.to_string().len())).max(MIN_TIME_WIDTH);
    let caches = snapshot
        .scenario
        .cache_ids()
        .filter_map(|cache| snapshot.cache_name(cache));
    let places = snapshot
        .replicas()
        .map(|replica| replica.name)
        .chain(caches);
    let replica = widest(places.map(UnicodeWidthStr::width)).max(5);
    // A workload has thousands of operations, and its single values are short.
    let may_be_wide = |operation: &&RunOperation| {
        !operation.by_workload
            || operation
                .found()
                .is_some_and(|held| held.versions().len() > 1)
    };
    let wide = operations.iter().filter(may_be_wide);
    let what = widest(wide.map(|operation| cell_width(&operation_cell(operation))));
    let mut anomalies = snapshot
        .past_anomalies()
        .into_iter()
        .flat_map(Anomalies::iter);
    let verdict = if anomalies.any(|anomaly| matches!(anomaly.kind, AnomalyKind::Broken(_))) {
        GUARANTEE_VERDICT_WIDTH
    } else {
        VERDICT_WIDTH
    };

    vec![
        TableColumn::new("time", time..=time),
        TableColumn::new("who", client.clamp(3, 10)..=client.max(3)).drop_priority(1),
        TableColumn::new("key", key.min(10)..=key).drop_priority(3),
        TableColumn::new("what", 16..=what.max(28)),
        TableColumn::new("at", replica.min(12)..=replica).drop_priority(4),
        TableColumn::new("level", level.min(12)..=level).drop_priority(5),
        TableColumn::new("verdict", verdict..=42),
    ]
}

fn widest(widths: impl Iterator<Item = usize>) -> u16 {
    cells(widths.max().unwrap_or(0))
}

/// Returns the columns that a cell needs. A chip has a blank on each side.
fn cell_width(cell: &TableCell) -> usize {
    let widths = cell.iter().map(|(text, style)| match style {
        CellStyle::Plain(_) => text.width(),
        CellStyle::Value(_) => text.width() + 2,
    });
    widths.sum()
}

fn plain(text: String, role: ColourRole) -> TableCell {
    vec![(text, CellStyle::Plain(role))]
}

/// Returns the verb of an operation, followed by the values that it read or wrote.
fn operation_cell(operation: &RunOperation) -> TableCell {
    let mut cell = plain(format!("{} ", operation.act.verb()), Text);
    if let Some(OperationOutcome::Found(held)) = &operation.answer {
        if held.versions().is_empty() {
            cell.extend(plain("nothing".to_owned(), Dim));
        }
        for version in held.versions().iter().take(MAX_SIBLINGS) {
            // A counter or a set combines many writes, so its chip has no version number.
            cell.push(match held.as_crdt() {
                Some(_) => chip(version, truncated(&version.value)),
                None => numbered_chip(version),
            });
        }
    } else if let Some(accepted) = &operation.accepted {
        let version = &accepted.version;
        if matches!(version.value, Value::Update(_) | Value::Tombstone) {
            if let Some(argument) = operation.act.argument() {
                cell.extend(plain(format!("{} ", truncated(&argument)), Text));
            }
            cell.extend(plain(format!("v{}", version.number), Text));
        } else {
            cell.push(numbered_chip(version));
        }
    } else if let Some(argument) = operation.act.argument() {
        cell.extend(plain(truncated(&argument), Text));
    }
    cell
}

fn numbered_chip(version: &Version) -> (String, CellStyle) {
    chip(
        version,
        format!(
            "{} v{}",
            truncated(&compact_value(&version.value.to_string())),
            version.number
        ),
    )
}

fn chip(version: &Version, label: String) -> (String, CellStyle) {
    (label, CellStyle::Value(version.value.to_string()))
}

impl RunRows<'_> {
    /// Describes the row at `index` in sentences, each with its colour.
    pub fn describe(&self, index: Option<usize>) -> Vec<(String, ColourRole)> {
        if let Some(event) = index.and_then(|index| self.event(index)) {
            let time = event.position.time.to_string();
            let mut lines = vec![(format!("At {time}: {}", event.text), Text)];
            if let Some(cause) = &event.cause {
                lines.push((format!("Caused by: {cause}"), Dim));
            }
            return lines;
        }
        let Some(operation) = index.and_then(|index| self.operation(index)) else {
            return vec![("nothing is chosen".into(), Dim)];
        };
        let names = self.snapshot.names();
        let mut lines = vec![
            (
                request_text(operation, self.snapshot.settings(), names),
                Text,
            ),
            (
                answer_text(operation, self.snapshot.settings(), names),
                Text,
            ),
        ];
        let Some(status) = self.snapshot.status_of(operation) else {
            return lines;
        };
        let role = match status {
            OperationStatus::Stale(_) | OperationStatus::Unknown => Trouble,
            OperationStatus::Fresh
            | OperationStatus::Refused
            | OperationStatus::Acknowledged
            | OperationStatus::Waiting => Text,
        };
        if let Some(failure) = self.snapshot.script.stage_failure()
            && failure.witness == Some(operation.op)
            && matches!(status, OperationStatus::Fresh)
        {
            lines.push((format!("{} {}", failure.headline, failure.finding), Trouble));
        } else if let Some(text) =
            operation_status_text(operation, |write| self.snapshot.version_text(write))
        {
            lines.push((text, role));
        }
        if let Some(outcome) = self.snapshot.write_outcome(operation.op) {
            lines.push((
                write_outcome_text(outcome).into(),
                VerdictKind::of_write(outcome).role(),
            ));
        }
        for anomaly in self.anomalies.by(operation.op) {
            lines.push((anomaly_text(anomaly), Trouble));
        }
        lines
    }
}
