//! An imported history as rows of a table: the operations of all keys, sorted by invocation.

use std::collections::BTreeMap;

use unicode_width::UnicodeWidthStr;

use crate::{
    check::{
        history::{History, HistoryOutcome, HistoryValue, SourceLines},
        linear::{HistoryVerdict, ObjectVerdict, Witness},
    },
    histories::HistoryFormat,
    terminal::paint::{ColourRole, cells},
    tui::operations::{
        CellStyle, FaultMark, Interval, RowMark, RowSource, TableCell, TableColumn, TableRow,
        truncated,
    },
};

/// The widths of the columns depend on this many rows.
const SAMPLE: usize = 10_000;

#[derive(Debug)]
pub struct ImportedHistory {
    /// The name of the file.
    pub name: String,
    pub format: HistoryFormat,
    pub skipped: usize,
    pub history: std::sync::Arc<History>,
}

/// The position of an operation in a [`History`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum OperationIndex {
    OfObject {
        object: u32,
        at: u32,
    },
    /// In [`History::uninformative`].
    Uninformative(u32),
}

/// Rows are sorted by these fields, in this order.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct RowKey {
    invoked: u64,
    line: usize,
    index: OperationIndex,
}

#[derive(Debug)]
pub(crate) struct HistoryRows {
    pub(super) imported: ImportedHistory,
    operations: Vec<RowKey>,
    columns: Vec<TableColumn>,
    end: u64,
    /// By row: the evidence of violations.
    marks: BTreeMap<usize, RowMark>,
}

/// One operation, informative or not.
pub(super) struct OperationDetails<'a> {
    pub(super) process: &'a str,
    pub(super) key: Option<&'a HistoryValue>,
    pub(super) function: &'a str,
    pub(super) outcome: HistoryOutcome,
    pub(super) invoked: u64,
    pub(super) returned: Option<u64>,
    pub(super) lines: SourceLines,
    pub(super) argument: Option<String>,
    pub(super) result: Option<String>,
}

impl HistoryRows {
    pub(super) fn new(imported: ImportedHistory) -> Self {
        let (mut operations, mut end) = (Vec::new(), 0);
        let mut add = |index, invoked, returned: Option<u64>, lines: SourceLines| {
            operations.push(RowKey {
                invoked,
                line: lines.invoked,
                index,
            });
            end = returned.unwrap_or(invoked).max(end);
        };
        for (object, history) in imported.history.objects.iter().enumerate() {
            for (at, it) in history.operations.iter().enumerate() {
                add(
                    OperationIndex::of_object(object, at),
                    it.invoked,
                    it.returned,
                    it.lines,
                );
            }
        }
        for (at, it) in imported.history.uninformative.iter().enumerate() {
            add(
                OperationIndex::Uninformative(narrow(at)),
                it.invoked,
                it.returned,
                it.lines,
            );
        }
        operations.sort();
        let mut rows = Self {
            imported,
            operations,
            columns: Vec::new(),
            end,
            marks: BTreeMap::new(),
        };
        rows.columns = rows.fit_columns();
        rows
    }

    /// Columns as wide as their contents.
    fn fit_columns(&self) -> Vec<TableColumn> {
        let (mut lines, mut process, mut key, mut what) = (5, 7, 0, 9);
        for row in self.operations.iter().take(SAMPLE) {
            let details = self.details(row.index);
            lines = lines.max(width(&line_range(details.lines)));
            process = process.max(width(&truncated(&details.process)));
            key = key.max(details.key.map_or(0, |key| width(&truncated(key)).max(3)));
            let value = details
                .displayed_value()
                .map_or(0, |(_, value)| width(&value) + 5);
            what = what.max(width(details.function) + value);
        }
        if let Some(last) = self.operations.last() {
            lines = lines.max(width(&line_range(self.details(last.index).lines)));
        }
        let process = process.min(20);
        vec![
            TableColumn::new("lines", lines.min(17), lines.min(17), 3),
            TableColumn::new("process", process.min(7), process, 0),
            TableColumn::new("key", key.min(6), key.min(24), 2),
            TableColumn::new("operation", 14, what.min(70), 0),
            TableColumn::new("outcome", 7, 7, 1),
            TableColumn::new("verdict", 11, 12, 0),
        ]
    }

    pub(super) fn details(&self, index: OperationIndex) -> OperationDetails<'_> {
        match index {
            OperationIndex::OfObject { object, at } => {
                let object = &self.imported.history.objects[object as usize];
                let operation = &object.operations[at as usize];
                let operand = Some(truncated(&operation.action));
                let is_read = operation.action.is_read();
                let (argument, result) = if is_read {
                    (None, operand)
                } else {
                    (operand, None)
                };
                let outcome = if operation.returned.is_some() {
                    HistoryOutcome::Ok
                } else {
                    HistoryOutcome::Unknown
                };
                OperationDetails {
                    process: &operation.process,
                    key: object.key.as_ref(),
                    function: &operation.function,
                    outcome,
                    invoked: operation.invoked,
                    returned: operation.returned,
                    lines: operation.lines,
                    argument,
                    result,
                }
            }
            OperationIndex::Uninformative(at) => {
                let operation = &self.imported.history.uninformative[at as usize];
                OperationDetails {
                    process: &operation.process,
                    key: operation.key.as_ref(),
                    function: &operation.function,
                    outcome: operation.outcome,
                    invoked: operation.invoked,
                    returned: operation.returned,
                    lines: operation.lines,
                    argument: (operation.argument != HistoryValue::Nil)
                        .then(|| truncated(&operation.argument)),
                    result: None,
                }
            }
        }
    }

    pub(super) fn operation_index(&self, row: usize) -> Option<OperationIndex> {
        Some(self.operations.get(row)?.index)
    }

    pub(super) fn row_of(&self, object: usize, at: usize) -> Option<usize> {
        let it = self
            .imported
            .history
            .objects
            .get(object)?
            .operations
            .get(at)?;
        let index = OperationIndex::of_object(object, at);
        self.operations
            .binary_search(&RowKey {
                invoked: it.invoked,
                line: it.lines.invoked,
                index,
            })
            .ok()
    }

    /// Marks the evidence of each violation.
    pub(super) fn mark(&mut self, judged: &HistoryVerdict) {
        for (object, verdict) in judged.verdicts.iter().enumerate() {
            let ObjectVerdict::Violated(Some(witness)) = verdict else {
                continue;
            };
            for at in &witness.operations {
                let mark = if *at == witness.culprit {
                    RowMark::Violation
                } else {
                    RowMark::Evidence
                };
                self.marks
                    .extend(self.row_of(object, *at).map(|row| (row, mark)));
            }
        }
    }

    /// The rows of a violation's evidence, in their order.
    pub(super) fn evidence(&self, object: usize, witness: &Witness) -> Vec<usize> {
        let mut rows: Vec<usize> = witness
            .operations
            .iter()
            .filter_map(|at| self.row_of(object, *at))
            .collect();
        rows.sort_unstable();
        rows
    }
}

impl OperationIndex {
    fn of_object(object: usize, at: usize) -> Self {
        Self::OfObject {
            object: narrow(object),
            at: narrow(at),
        }
    }
}

fn narrow(at: usize) -> u32 {
    u32::try_from(at).unwrap_or(u32::MAX)
}

impl OperationDetails<'_> {
    /// The value to show, with the text before it.
    pub(super) fn displayed_value(&self) -> Option<(&'static str, String)> {
        self.result
            .clone()
            .map(|result| ("→ ", result))
            .or_else(|| Some(("", self.argument.clone()?)))
    }

    pub(super) fn outcome_name(&self) -> &'static str {
        match self.outcome {
            HistoryOutcome::Ok => "ok",
            HistoryOutcome::Fail => "failed",
            HistoryOutcome::Unknown => "unknown",
        }
    }
}

impl RowSource for HistoryRows {
    fn count(&self) -> usize {
        self.operations.len()
    }

    fn columns(&self) -> &[TableColumn] {
        &self.columns
    }

    fn row(&self, row: usize) -> TableRow {
        let details = self.details(self.operations[row].index);
        let plain = |text: String, role| -> TableCell { vec![(text, CellStyle::Plain(role))] };
        let mark = self
            .marks
            .get(&row)
            .copied()
            .unwrap_or(match details.outcome {
                HistoryOutcome::Fail => RowMark::Failed,
                HistoryOutcome::Ok | HistoryOutcome::Unknown => RowMark::Nothing,
            });
        let verdict = match mark {
            RowMark::Violation => "BREAKS HERE",
            RowMark::Evidence => "evidence",
            RowMark::Failed => "did nothing",
            RowMark::Stale | RowMark::Nothing => "",
        };
        let mut what = plain(
            format!("{} ", truncated(&details.function)),
            ColourRole::Text,
        );
        if let Some((lead, value)) = details.displayed_value() {
            what.push((lead.to_owned(), CellStyle::Plain(ColourRole::Dim)));
            what.push((value, CellStyle::Value));
        }
        let outcome_role = match details.outcome {
            HistoryOutcome::Ok => ColourRole::Text,
            HistoryOutcome::Fail => ColourRole::Dim,
            HistoryOutcome::Unknown => ColourRole::Stale,
        };
        let key = details.key.map_or_else(String::new, |key| truncated(key));
        TableRow {
            cells: vec![
                plain(line_range(details.lines), ColourRole::Dim),
                plain(truncated(&details.process), ColourRole::Text),
                plain(key.clone(), ColourRole::Text),
                what,
                plain(details.outcome_name().to_owned(), outcome_role),
                plain(verdict.to_owned(), mark.role()),
            ],
            client: details.process.to_owned(),
            key,
            kind: details.function.to_owned(),
            outcome: details.outcome_name(),
            interval: Interval {
                from: details.invoked,
                to: details.returned,
            },
            mark,
        }
    }

    fn id(&self, place: usize) -> u64 {
        place as u64
    }

    fn faults(&self, _: u64, _: u64) -> Vec<FaultMark> {
        Vec::new()
    }

    fn end(&self) -> u64 {
        self.end
    }

    fn time_label(&self, _: u64) -> Option<String> {
        None
    }
}

/// `3-4`.
pub(super) fn line_range(lines: SourceLines) -> String {
    match lines.returned {
        Some(returned) if returned != lines.invoked => format!("{}-{returned}", lines.invoked),
        Some(_) | None => lines.invoked.to_string(),
    }
}

fn width(text: &str) -> u16 {
    cells(text.width())
}
