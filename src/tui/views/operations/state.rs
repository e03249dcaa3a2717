//! The state of the operations view. Its rows come from the run or from an imported history.

use crate::{
    lab::Snapshot,
    terminal::paint::ColourRole,
    tui::{
        history::{HistoryRows, HistoryViewer},
        operations::{RowAreas, RowSource, RunRows, TableState},
    },
};

#[derive(Debug, Default)]
pub(crate) struct OperationsViewState {
    pub(crate) table: TableState,
    /// True if a panel below the table explains the selected operation.
    pub(crate) is_explaining: bool,
    /// The positions of the rows in the last picture.
    pub(crate) rows: RowAreas,
    /// The imported history that is shown instead of the run.
    pub(crate) imported: Option<HistoryViewer>,
}

/// The rows of the table, borrowed for one picture or one key.
pub(crate) enum OperationRows<'a> {
    Run(RunRows<'a>),
    Imported(&'a HistoryRows),
}

impl<'a> OperationRows<'a> {
    pub(crate) fn of(imported: Option<&'a HistoryViewer>, snapshot: &'a Snapshot) -> Self {
        match imported {
            Some(imported) => Self::Imported(&imported.rows),
            None => Self::Run(RunRows::of(snapshot)),
        }
    }

    pub(crate) fn rows(&self) -> &dyn RowSource {
        match self {
            Self::Run(live) => live,
            Self::Imported(pages) => *pages,
        }
    }

    /// An operation in sentences, each with its colour.
    pub(crate) fn describe(&self, index: Option<usize>) -> Vec<(String, ColourRole)> {
        match self {
            Self::Run(live) => live.describe(index),
            Self::Imported(pages) => pages.describe(index),
        }
    }
}

impl OperationsViewState {
    /// Selects the first operation of an imported history.
    pub(crate) fn open_history(&mut self, imported: HistoryViewer) {
        self.table.select(&imported.rows, 0);
        self.imported = Some(imported);
    }

    pub(crate) fn shown<'a>(&'a self, snapshot: &'a Snapshot) -> OperationRows<'a> {
        OperationRows::of(self.imported.as_ref(), snapshot)
    }

    /// The index of the selected operation.
    pub(crate) fn selected(&self, snapshot: &Snapshot) -> Option<usize> {
        self.table.selected(self.shown(snapshot).rows())
    }

    /// True if the filter has not seen all rows yet.
    pub(crate) fn is_searching(&self) -> bool {
        self.imported
            .as_ref()
            .is_some_and(|imported| self.table.progress(&imported.rows).is_some())
    }
}
