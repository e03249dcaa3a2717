//! Turns the operations that the run still keeps into table rows with their verdicts, and describes
//! one operation in sentences.

use laggard_history::HistoryOutcome;
use laggard_lab::{
    Snapshot, TimePrecision,
    sentences::{
        anomaly_text, answer_text, guarantee_text, outcome_text, request_text, standing_text,
        write_outcome_text,
    },
};
use laggard_run::check::{
    AnomalyKind, WriteOutcome,
    run_history::{Fault, FaultKind, RunOperation, Standing, Wrongs},
};
use laggard_sim::{
    OperationOutcome,
    action::NodeStatus,
    data::{Value, Version},
};
use unicode_width::UnicodeWidthStr;

use super::row::{CellStyle, Interval, RowSource, TableCell, TableColumn, TableRow, truncated};
use crate::terminal::{
    paint::cells,
    theme::{
        ColourRole,
        ColourRole::{Dim, Text, Trouble},
    },
};

/// The width that most verdicts need.
const VERDICT_WIDTH: u16 = 24;
/// The width of `STALE, breaks read your writes`.
const GUARANTEE_VERDICT_WIDTH: u16 = 30;

/// The operations of a snapshot as table rows. It is built anew for each frame or key press.
pub(crate) struct RunRows<'a> {
    snapshot: &'a Snapshot,
    wrongs: Wrongs,
    columns: Vec<TableColumn>,
    precision: TimePrecision,
}

impl<'a> RunRows<'a> {
    pub(crate) fn of(snapshot: &'a Snapshot) -> Self {
        Self {
            snapshot,
            wrongs: Wrongs::of(&snapshot.operations, snapshot.run.ledger().anomalies()),
            columns: columns(snapshot),
            precision: snapshot.time_precision(),
        }
    }

    pub(super) fn columns(&self) -> &[TableColumn] {
        &self.columns
    }

    /// Returns the times at which a partition began or a replica failed.
    pub(super) fn fault_times(&self) -> Vec<u64> {
        let is_fault = |fault: &&Fault| match &fault.kind {
            FaultKind::Partition { .. } => true,
            FaultKind::Node { fault, .. } => fault.info().status_after != NodeStatus::Up,
            FaultKind::Membership { .. } | FaultKind::Healed { .. } | FaultKind::Turned(_) => false,
        };
        let faults = self.snapshot.operations.faults.iter().filter(is_fault);
        faults.map(|fault| fault.at.at.at.0).collect()
    }

    pub(crate) fn operation(&self, index: usize) -> Option<&'a RunOperation> {
        self.snapshot.operations.operations.get(index)
    }

    /// Returns the verdict on an operation in a few words, and its colour.
    fn verdict(&self, operation: &RunOperation) -> (String, ColourRole) {
        // A verdict would give away the answer to an open question.
        if self.snapshot.has_question() && has_succeeded(operation) {
            return ("OK".into(), Dim);
        }
        if self.wrongs.lost(operation.op) {
            let how = match self.snapshot.write_outcomes.get(&operation.op) {
                Some(WriteOutcome::RolledBack) => "LOST: rolled back",
                Some(WriteOutcome::Overwritten) => "LOST: overwritten",
                _ => "LOST",
            };
            return (how.into(), Trouble);
        }

        let broken: Vec<String> = self
            .wrongs
            .broken(operation.op)
            .map(guarantee_text)
            .collect();
        let broken = if broken.is_empty() {
            String::new()
        } else {
            format!("breaks {}", broken.join(", "))
        };
        let label = match &operation.answer {
            Some(outcome) => {
                outcome_text(outcome, "", operation.act.kind(), &self.snapshot.view.names).label
            }
            None => String::new(),
        };

        match operation.standing() {
            Standing::Stale(staleness) => {
                let stale = format!("STALE, {} behind", staleness.versions);
                if broken.is_empty() {
                    (stale, Trouble)
                } else {
                    (format!("STALE, {broken}"), Trouble)
                }
            }
            _ if !broken.is_empty() => (broken, Trouble),
            Standing::Fresh => ("fresh".into(), Text),
            Standing::Acknowledged => match self.snapshot.write_outcomes.get(&operation.op) {
                Some(WriteOutcome::Overwritten) => ("overwritten".into(), Trouble),
                Some(outcome) => (outcome.name().into(), write_outcome_role(*outcome)),
                None => ("acknowledged".into(), Dim),
            },
            Standing::Waiting => ("waiting".into(), Text),
            Standing::Refused => (format!("refused: {label}"), Trouble),
            Standing::Unknown => (format!("unknown: {label}"), Trouble),
        }
    }
}

impl RowSource for RunRows<'_> {
    fn count(&self) -> usize {
        self.snapshot.operations.operations.len()
    }

    fn row(&self, index: usize) -> TableRow {
        let Some(operation) = self.operation(index) else {
            return TableRow::default();
        };
        let (verdict, role) = self.verdict(operation);
        let outcome = match operation.outcome() {
            HistoryOutcome::Ok => "ok",
            HistoryOutcome::Fail => "failed refused",
            HistoryOutcome::Unknown if operation.answer.is_none() => "waiting",
            HistoryOutcome::Unknown => "unknown",
        };
        let names = &self.snapshot.view.names;
        let client = names.client(operation.client);
        let key = names.key(operation.key);
        let time = self.precision.format(operation.invoked.at.at);
        let client_name = self.snapshot.client_name(operation.client);
        let answers = match operation.cached {
            Some(_) => "cache".to_owned(),
            None => format!("{}/{}", operation.answered.len(), operation.asked.len()),
        };

        TableRow {
            cells: vec![
                plain(format!("{time:>8}"), Dim),
                plain(truncated(&client_name), Text),
                plain(truncated(&key), Text),
                operation_cell(operation),
                plain(operation.level.to_string(), Dim),
                plain(answers, Dim),
                plain(verdict, role),
            ],
            client: client.to_owned(),
            key: key.to_owned(),
            kind: operation.act.verb().to_owned(),
            outcome,
            interval: Interval {
                from: operation.invoked.at.at.0,
                to: operation.returned.map(|returned| returned.at.at.0),
            },
            is_anomaly: role == Trouble && has_succeeded(operation),
        }
    }

    fn id(&self, index: usize) -> u64 {
        self.operation(index)
            .map_or(u64::MAX, |operation| u64::from(operation.op.0))
    }
}

/// Returns the columns of the table, sized for the names and times in `snapshot`.
fn columns(snapshot: &Snapshot) -> Vec<TableColumn> {
    let view = &snapshot.view;
    let operations = &snapshot.operations.operations;
    let client = widest(view.clients.iter().map(|client| client.name.width()));
    let key = if view.keys.len() > 1 {
        widest(view.keys.iter().map(|key| key.width())).max(3)
    } else {
        0
    };
    let levels = operations
        .iter()
        .map(|operation| operation.level.to_string().len());
    let level = widest(levels).clamp(5, 12);
    let precision = snapshot.time_precision();
    let last_time = operations
        .last()
        .map(|last| precision.format(last.invoked.at.at));
    let time = cells(last_time.map_or(0, |time| time.len())).clamp(8, 14);
    let mut anomalies = snapshot.run.ledger().anomalies().iter();
    let verdict = if anomalies.any(|anomaly| matches!(anomaly.kind, AnomalyKind::Broken(_))) {
        GUARANTEE_VERDICT_WIDTH
    } else {
        VERDICT_WIDTH
    };

    vec![
        TableColumn::new("asked", time, time, 0),
        TableColumn::new("client", client.clamp(6, 8), client.clamp(6, 16), 1),
        TableColumn::new("key", key.min(6), key.min(20), 3),
        TableColumn::new("operation", 16, 28, 0),
        TableColumn::new("level", level.min(5), level, 5),
        TableColumn::new("heard", 5, 5, 4),
        TableColumn::new("verdict", verdict, 34, 0),
    ]
}

fn widest(widths: impl Iterator<Item = usize>) -> u16 {
    cells(widths.max().unwrap_or(0))
}

fn has_succeeded(operation: &RunOperation) -> bool {
    operation
        .answer
        .as_ref()
        .is_some_and(OperationOutcome::is_ok)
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
        for version in held.versions().iter().take(4) {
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
        format!("{} v{}", truncated(&version.value), version.number),
    )
}

fn chip(version: &Version, label: String) -> (String, CellStyle) {
    (label, CellStyle::Value(version.value.to_string()))
}

/// Returns the colour for the fate of an acknowledged write.
fn write_outcome_role(outcome: WriteOutcome) -> ColourRole {
    match outcome {
        WriteOutcome::Visible => Text,
        WriteOutcome::Superseded => Dim,
        WriteOutcome::Stranded
        | WriteOutcome::Overwritten
        | WriteOutcome::RolledBack
        | WriteOutcome::Lost => Trouble,
    }
}

impl RunRows<'_> {
    /// Describes the operation at `index` in sentences, each with its colour.
    pub(crate) fn describe(&self, index: Option<usize>) -> Vec<(String, ColourRole)> {
        let Some(operation) = index.and_then(|index| self.operation(index)) else {
            return vec![("no operation is chosen: w and r make some".into(), Dim)];
        };
        let names = &self.snapshot.view.names;
        let mut lines = vec![
            (request_text(operation, names), Text),
            (answer_text(operation, names), Text),
        ];
        let role = match operation.standing() {
            Standing::Stale(_) | Standing::Unknown => Trouble,
            Standing::Fresh | Standing::Refused | Standing::Acknowledged | Standing::Waiting => {
                Text
            }
        };
        if let Some(text) = standing_text(operation, |write| self.snapshot.version_text(write)) {
            lines.push((text, role));
        }
        if let Some(&outcome) = self.snapshot.write_outcomes.get(&operation.op) {
            lines.push((
                write_outcome_text(outcome).into(),
                write_outcome_role(outcome),
            ));
        }
        for anomaly in self.wrongs.by(operation.op) {
            lines.push((anomaly_text(anomaly), Trouble));
        }
        lines
    }
}
