//! Describes an exported picture of the cluster in sentences.

use laggard_live::Snapshot;
use laggard_support::text::join;

use crate::tui::{
    linear::{StateLine, state_lines},
    state::Ui,
};

/// Returns the cluster in lines, for a screen reader.
#[cfg(feature = "native")]
pub(crate) fn describe_cluster(snapshot: &Snapshot) -> Vec<String> {
    exported_state(snapshot).map(StateLine::into_text).collect()
}

/// Returns the cluster in one paragraph, for a screen reader.
pub(crate) fn cluster_paragraph(snapshot: &Snapshot) -> String {
    join(exported_state(snapshot).map(StateLine::into_sentence), " ")
}

fn exported_state(snapshot: &Snapshot) -> impl Iterator<Item = StateLine> {
    let ui = Ui {
        is_export: true,
        ..Ui::default()
    };
    state_lines(snapshot, &ui).into_iter()
}
