//! The operations of the run as rows of a table: the newest that the core keeps, each with what the core says of it, and one
//! of them in sentences.

use unicode_width::UnicodeWidthStr;

use crate::{
    action::Command,
    base::SimTime,
    check::{
        WriteOutcome, history,
        run_history::{Fault, FaultKind, RunOperation, Standing, Wrongs},
    },
    lab::{Snapshot, TimePrecision},
    sentences::{
        anomaly_text, answer_text, guarantee_abbreviation, outcome_text, request_text,
        standing_text, write_outcome_text,
    },
    sim::OperationOutcome,
    terminal::paint::{
        ColourRole::{self, Dim, Error, Fresh, Lost, Stale, Text},
        cells,
    },
    tui::outage_label,
};

use super::row::{
    CellStyle, FaultMark, Interval, RowMark, RowSource, TableCell, TableColumn, TableRow, truncated,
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
            TableColumn::new("operation", 14, 34, 0),
            TableColumn::new("level", level.min(5), level, 5),
            TableColumn::new("heard", 5, 5, 4),
            TableColumn::new("verdict", 16, 34, 0),
        ];
        let wrongs = Wrongs::of(&snapshot.operations, snapshot.run.ledger().anomalies());
        Self {
            snapshot,
            wrongs,
            columns,
            precision,
        }
    }

    pub(crate) fn operation(&self, index: usize) -> Option<&'a RunOperation> {
        self.snapshot.operations.operations.get(index)
    }

    /// The verdict in a few words, and how it looks.
    fn verdict(&self, operation: &RunOperation) -> (String, ColourRole, RowMark) {
        // A verdict would answer the question to the class.
        if self.snapshot.has_question()
            && operation
                .answer
                .as_ref()
                .is_some_and(OperationOutcome::is_ok)
        {
            return ("OK".into(), Dim, RowMark::Nothing);
        }
        if self.wrongs.lost(operation.op) {
            let how = match self.snapshot.write_outcomes.get(&operation.op) {
                Some(WriteOutcome::RolledBack) => "LOST: rolled back",
                Some(WriteOutcome::Overwritten) => "LOST: overwritten",
                _ => "LOST",
            };
            return (how.into(), Lost, RowMark::Violation);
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
                let returned = operation.returned.unwrap_or(operation.invoked).at.at;
                let stale = format!(
                    "STALE -{} {}",
                    staleness.versions,
                    returned.since(staleness.since)
                );
                if broken.is_empty() {
                    (stale, Stale, RowMark::Stale)
                } else {
                    (format!("{stale} {broken}"), Error, RowMark::Violation)
                }
            }
            _ if !broken.is_empty() => (broken, Error, RowMark::Violation),
            Standing::Fresh => ("fresh".into(), Fresh, RowMark::Nothing),
            Standing::Acknowledged => match self.snapshot.write_outcomes.get(&operation.op) {
                Some(WriteOutcome::Overwritten) => ("overwritten".into(), Lost, RowMark::Nothing),
                Some(outcome) => (
                    outcome.name().into(),
                    write_outcome_role(*outcome),
                    RowMark::Nothing,
                ),
                None => ("acknowledged".into(), Dim, RowMark::Nothing),
            },
            Standing::Waiting => ("waiting".into(), ColourRole::Message, RowMark::Nothing),
            Standing::Refused => (format!("refused: {label}"), Error, RowMark::Failed),
            Standing::Unknown => (format!("unknown: {label}"), Stale, RowMark::Failed),
        }
    }
}

impl RowSource for RunRows<'_> {
    fn count(&self) -> usize {
        self.snapshot.operations.operations.len()
    }

    fn columns(&self) -> &[TableColumn] {
        &self.columns
    }

    fn row(&self, index: usize) -> TableRow {
        let plain = |text: String, role| -> TableCell { vec![(text, CellStyle::Plain(role))] };
        let Some(operation) = self.operation(index) else {
            return TableRow::default();
        };
        let (verdict, role, mark) = self.verdict(operation);
        let mut what = plain(format!("{} ", operation.act.verb()), Text);
        if let Some(OperationOutcome::Found(held)) = &operation.answer {
            let nothing = if held.versions().is_empty() {
                "nothing"
            } else {
                ""
            };
            what.push((format!("→ {nothing}"), CellStyle::Plain(Dim)));
            for (index, version) in held.versions().iter().take(4).enumerate() {
                what.extend((index > 0).then(|| (" + ".into(), CellStyle::Plain(Text))));
                what.push((truncated(&version.value), CellStyle::Value));
            }
        } else {
            what.extend(
                operation
                    .act
                    .argument()
                    .map(|value| (truncated(&value), CellStyle::Value)),
            );
            what.extend(
                operation
                    .write()
                    .map(|write| (format!(" {write}"), CellStyle::Plain(Dim))),
            );
        }
        let outcome = match operation.outcome() {
            history::HistoryOutcome::Ok => "ok",
            history::HistoryOutcome::Fail => "failed refused",
            history::HistoryOutcome::Unknown if operation.answer.is_none() => "waiting",
            history::HistoryOutcome::Unknown => "unknown",
        };
        let names = &self.snapshot.view.names;
        let (client, key) = (names.client(operation.client), names.key(operation.key));
        TableRow {
            cells: vec![
                plain(
                    format!("{:>8}", self.precision.format(operation.invoked.at.at)),
                    Dim,
                ),
                plain(truncated(&client), Text),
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
            mark,
        }
    }

    fn id(&self, index: usize) -> u64 {
        self.operation(index)
            .map_or(u64::MAX, |operation| u64::from(operation.op.0))
    }

    fn faults(&self, from: u64, to: u64) -> Vec<FaultMark> {
        let inside = self.snapshot.operations.faults.iter();
        let inside = inside.filter(|fault| (from..=to).contains(&fault.at.at.at.0));
        let mark = |fault: &Fault| {
            Some(FaultMark {
                at: fault.at.at.at.0,
                role: fault_role(&fault.kind)?,
            })
        };
        inside.filter_map(mark).collect()
    }

    fn end(&self) -> u64 {
        self.snapshot.view.position.at.0
    }

    fn time_label(&self, at: u64) -> Option<String> {
        Some(SimTime(at).to_string())
    }
}

/// The mark of a fault; a knob that was turned is none.
fn fault_role(kind: &FaultKind) -> Option<ColourRole> {
    match kind {
        FaultKind::Partition { .. } => Some(ColourRole::Partition),
        FaultKind::Healed { .. } => Some(ColourRole::Converged),
        FaultKind::Node { fault, .. } => Some(outage_label::role(fault.info().status_after)),
        FaultKind::Turned(command) => {
            matches!(**command, Command::Skew { .. }).then_some(ColourRole::Advice)
        }
    }
}

/// The colour of what became of an acknowledged write.
fn write_outcome_role(outcome: WriteOutcome) -> ColourRole {
    match outcome {
        WriteOutcome::Visible => Fresh,
        WriteOutcome::Stranded => Stale,
        WriteOutcome::Superseded => Dim,
        WriteOutcome::Overwritten | WriteOutcome::RolledBack | WriteOutcome::Lost => Lost,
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
            Standing::Stale(_) | Standing::Unknown => Stale,
            Standing::Fresh => Fresh,
            Standing::Refused | Standing::Acknowledged | Standing::Waiting => Text,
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
                .map(|anomaly| (anomaly_text(anomaly), Error)),
        );
        lines
    }
}
