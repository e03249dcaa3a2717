//! The operations of the run as rows of a table: the newest that the core keeps, each with what the core says of it, and one
//! of them in sentences.

use laggard_lab::{
    Snapshot, TimePrecision,
    sentences::{
        anomaly_text, answer_text, guarantee_abbreviation, outcome_text, request_text,
        standing_text, write_outcome_text,
    },
};
use laggard_run::check::{
    WriteOutcome,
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

/// Borrowed for one picture or one key.
pub(crate) struct RunRows<'a> {
    snapshot: &'a Snapshot,
    wrongs: Wrongs,
    columns: Vec<TableColumn>,
    precision: TimePrecision,
}

impl<'a> RunRows<'a> {
    pub(crate) fn of(snapshot: &'a Snapshot) -> Self {
        let widest = |widths: &mut dyn Iterator<Item = usize>| cells(widths.max().unwrap_or(0));
        let client = widest(
            &mut snapshot
                .view
                .clients
                .iter()
                .map(|client| client.name.width()),
        );
        let keys = &snapshot.view.keys;
        let key = if keys.len() > 1 {
            widest(&mut keys.iter().map(|key| key.width())).max(3)
        } else {
            0
        };
        let kept = &snapshot.operations.operations;
        let level = widest(&mut kept.iter().map(|one| one.level.to_string().len())).clamp(5, 12);
        let precision = snapshot.time_precision();
        let time = cells(
            kept.last()
                .map_or(0, |one| precision.format(one.invoked.at.at).len()),
        )
        .clamp(8, 14);
        let columns = vec![
            TableColumn::new("asked", time, time, 0),
            TableColumn::new("client", client.clamp(6, 8), client.clamp(6, 16), 1),
            TableColumn::new("key", key.min(6), key.min(20), 3),
            TableColumn::new("operation", 16, 28, 0),
            TableColumn::new("level", level.min(5), level, 5),
            TableColumn::new("heard", 5, 5, 4),
            TableColumn::new("verdict", 17, 30, 0),
        ];
        let wrongs = Wrongs::of(&snapshot.operations, snapshot.run.ledger().anomalies());
        Self {
            snapshot,
            wrongs,
            columns,
            precision,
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
            FaultKind::Healed { .. } | FaultKind::Turned(_) => false,
        };
        let faults = self.snapshot.operations.faults.iter().filter(is_fault);
        faults.map(|fault| fault.at.at.at.0).collect()
    }

    pub(crate) fn operation(&self, index: usize) -> Option<&'a RunOperation> {
        self.snapshot.operations.operations.get(index)
    }

    /// The verdict in a few words, and how it looks.
    fn verdict(&self, operation: &RunOperation) -> (String, ColourRole) {
        // A verdict would answer the question to the class.
        if self.snapshot.has_question()
            && operation
                .answer
                .as_ref()
                .is_some_and(OperationOutcome::is_ok)
        {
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
        let broken: Vec<&str> = self
            .wrongs
            .broken(operation.op)
            .map(guarantee_abbreviation)
            .collect();
        let broken = if broken.is_empty() {
            String::new()
        } else {
            format!("breaks {}", broken.join(" "))
        };
        let outcome = operation.answer.as_ref();
        let label = outcome.map(|outcome| {
            outcome_text(
                outcome,
                ("", operation.act.kind()),
                &self.snapshot.view.names,
            )
            .label
        });
        let label = label.unwrap_or_default();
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
        let plain = |text: String, role| -> TableCell { vec![(text, CellStyle::Plain(role))] };
        let Some(operation) = self.operation(index) else {
            return TableRow::default();
        };
        let (verdict, role) = self.verdict(operation);
        let mut what = plain(format!("{} ", operation.act.verb()), Text);
        if let Some(OperationOutcome::Found(held)) = &operation.answer {
            let nothing = if held.versions().is_empty() {
                "nothing"
            } else {
                ""
            };
            what.push((nothing.to_owned(), CellStyle::Plain(Dim)));
            for version in held.versions().iter().take(4) {
                what.push(chip(version, held.as_crdt().is_none()));
            }
        } else if let Some(accepted) = &operation.accepted {
            match (&accepted.version.value, operation.act.argument()) {
                (Value::Update(_) | Value::Tombstone, argument) => {
                    let argument = argument.map(|it| format!("{} ", truncated(&it)));
                    let text = format!(
                        "{}v{}",
                        argument.unwrap_or_default(),
                        accepted.version.number
                    );
                    what.extend(plain(text, Text));
                }
                _ => what.push(chip(&accepted.version, true)),
            }
        } else if let Some(argument) = operation.act.argument() {
            what.extend(plain(truncated(&argument), Text));
        }
        let outcome = match operation.outcome() {
            laggard_history::HistoryOutcome::Ok => "ok",
            laggard_history::HistoryOutcome::Fail => "failed refused",
            laggard_history::HistoryOutcome::Unknown if operation.answer.is_none() => "waiting",
            laggard_history::HistoryOutcome::Unknown => "unknown",
        };
        let names = &self.snapshot.view.names;
        let client = names.client(operation.client);
        let key = names.key(operation.key);
        TableRow {
            cells: vec![
                plain(
                    format!("{:>8}", self.precision.format(operation.invoked.at.at)),
                    Dim,
                ),
                plain(
                    truncated(&self.snapshot.client_name(operation.client)),
                    Text,
                ),
                plain(truncated(&key), Text),
                what,
                plain(operation.level.to_string(), Dim),
                plain(
                    format!("{}/{}", operation.answered.len(), operation.asked.len()),
                    Dim,
                ),
                plain(verdict, role),
            ],
            client: client.to_owned(),
            key: key.to_owned(),
            kind: operation.act.verb().to_owned(),
            outcome,
            interval: Interval {
                from: operation.invoked.at.at.0,
                to: operation.returned.map(|it| it.at.at.0),
            },
            is_anomaly: role == Trouble
                && operation
                    .answer
                    .as_ref()
                    .is_some_and(OperationOutcome::is_ok),
        }
    }

    fn id(&self, index: usize) -> u64 {
        self.operation(index)
            .map_or(u64::MAX, |operation| u64::from(operation.op.0))
    }
}

/// A counter or a set is the sum of many writes, so its chip has no version.
fn chip(version: &Version, has_number: bool) -> (String, CellStyle) {
    let mut label = truncated(&version.value);
    if has_number {
        label = format!("{label} v{}", version.number);
    }
    (label, CellStyle::Value(version.value.to_string()))
}

/// The colour of what became of an acknowledged write.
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
    /// The chosen operation in sentences, each with the role it is drawn in.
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
        lines.extend(
            standing_text(operation, |write| self.snapshot.version_text(write))
                .map(|text| (text, role)),
        );
        let outcome = self.snapshot.write_outcomes.get(&operation.op);
        lines.extend(outcome.map(|outcome| {
            (
                write_outcome_text(*outcome).into(),
                write_outcome_role(*outcome),
            )
        }));
        lines.extend(
            self.wrongs
                .by(operation.op)
                .iter()
                .map(|anomaly| (anomaly_text(anomaly), Trouble)),
        );
        lines
    }
}
