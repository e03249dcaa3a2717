//! The names, values and look-ups that all captions use.

use laggard_explain::{
    cause::RunWords,
    sentences::{name_list, short_name},
};
use laggard_run::check::run_history::{Fault, RunOperation};
use laggard_sim::{NodeId, WriteId, data::Version};
use unicode_width::UnicodeWidthStr;

use super::Captions;

/// The limit for each search backwards, which keeps a caption cheap.
pub(super) const MAX_LOOKBACK: usize = 64;
/// The columns of a caption on a screen of 80.
const ROW_WIDTH: usize = 78;

pub(super) fn fits_row(text: &str) -> bool {
    text.width() <= ROW_WIDTH
}

/// Returns the long text if it fits a row, and else the short one.
pub(super) fn first_fitting(long: String, short: String) -> String {
    if fits_row(&long) { long } else { short }
}

/// Joins two sentences, either of which may be empty.
pub(super) fn join_sentences(first: &str, second: &str) -> String {
    let space = if first.is_empty() || second.is_empty() {
        ""
    } else {
        " "
    };
    format!("{first}{space}{second}")
}

/// Returns the version that an operation wrote.
pub(super) fn written_version(operation: &RunOperation) -> Option<&Version> {
    Some(&operation.accepted.as_ref()?.version)
}

pub(super) fn is_acknowledged_write(operation: &RunOperation) -> bool {
    !operation.act.is_read() && operation.has_succeeded()
}

impl Captions<'_> {
    /// Returns the helper that puts the values, writes and clients of this run into words.
    pub(super) fn run_words(&self) -> RunWords<'_> {
        RunWords::new(&self.snapshot.run, self.snapshot.focus.key)
            .naming_every_key()
            .with_value_width(self.value_width)
    }

    pub(super) fn short_replica_name(&self, node: NodeId) -> String {
        short_name(self.snapshot.view.replica_name(node))
    }

    /// Returns words such as `oslo and lima`.
    pub(super) fn replica_list(&self, nodes: &[NodeId]) -> String {
        let names = nodes.iter().map(|node| self.short_replica_name(*node));
        name_list(&names.collect::<Vec<_>>())
    }

    pub(super) fn short_client_name(&self, operation: &RunOperation) -> String {
        self.run_words().author(operation)
    }

    /// Returns the latest operations, the newest first.
    pub(super) fn recent_operations(&self) -> impl Iterator<Item = &RunOperation> + Clone {
        let operations = &self.snapshot.operations.operations;
        operations.iter().rev().take(MAX_LOOKBACK)
    }

    pub(super) fn recent_faults(&self) -> impl Iterator<Item = &Fault> {
        let faults = &self.snapshot.operations.faults;
        faults.iter().rev().take(MAX_LOOKBACK)
    }

    /// Returns the operation that made `write`, if the run still remembers it.
    pub(super) fn writing_operation(&self, write: WriteId) -> Option<&RunOperation> {
        let mut operations = self.snapshot.operations.operations.iter().rev();
        operations.find(|operation| operation.write() == Some(write))
    }
}
