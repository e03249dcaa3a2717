//! Leads through both prices of a partition, in a preset that opens on the chart of its workload.
//!
//! ```text
//! p ─► stale reads ─► P ─► :quorum ─► p ─► failed requests ─► P
//! ```

use laggard_run::check::{Score, StandingFault};
use laggard_sim::{
    action::{ClusterSettings, ConsistencyLevel},
    scenario::OpeningView,
};
use laggard_view::Snapshot;

use super::advice::{Advice, heal, name};
use crate::tui::{
    keys::Action,
    state::{Ui, View},
};

/// A price is plain to see on the chart once this many requests have paid it.
const MIN_REQUESTS: u64 = 20;

const THEOREM: &str = "CAP: during a partition, no store has both consistency and availability.";

/// Returns the next step, or the theorem once the chart has shown both prices. Returns `None` if the
/// user does something else.
pub(super) fn next_step(ui: &Ui, snapshot: &Snapshot) -> Option<String> {
    let is_guided = snapshot.scenario.view == Some(OpeningView::Metrics)
        && ui.view == View::Metrics
        && snapshot.run().simulation().workload_running()
        && snapshot.view.replicas.len() > 1
        && snapshot.script.next == 0
        && snapshot.clock.is_running()
        && !snapshot.playhead.is_in_past();
    if !is_guided {
        return None;
    }
    let level = both_levels(&snapshot.view.settings)?;
    let score = partition_score(level, snapshot);
    let (band, count) = match level {
        ConsistencyLevel::One => ("Consistency", score.stale_reads),
        ConsistencyLevel::Quorum => ("Availability", score.failed()),
        _ => return None,
    };
    let is_cut = !snapshot.view.partitions.is_empty();
    match (is_cut, count >= MIN_REQUESTS) {
        (false, false) => {
            let replica = name(snapshot, ui.selection.replica);
            let purpose = format!("cut {replica} off, and see what a partition costs at {level}");
            Some(Advice::new(Action::Isolate, purpose).text(snapshot))
        }
        (true, false) => Some(format!("Watch the band {band} for a few seconds.")),
        (true, true) => Some(heal(snapshot).text(snapshot)),
        (false, true) if level == ConsistencyLevel::One => {
            Some("Type :quorum and press Enter, so that each request needs a majority.".into())
        }
        (false, true) => {
            let at_one = partition_score(ConsistencyLevel::One, snapshot);
            (at_one.stale_reads > 0).then(|| THEOREM.to_owned())
        }
    }
}

/// Returns the results of the requests that were made at `level` during a partition.
fn partition_score(level: ConsistencyLevel, snapshot: &Snapshot) -> Score {
    let mut score = Score::default();
    for phase in snapshot.run().ledger().phases() {
        if phase.faults.contains(&StandingFault::Partition)
            && both_levels(&phase.settings) == Some(level)
        {
            score += phase.score;
        }
    }
    score
}

/// Returns the level of a leaderless cluster, if its reads and writes have the same.
fn both_levels(settings: &ClusterSettings) -> Option<ConsistencyLevel> {
    settings.leaderless()?;
    (settings.write_level == settings.read_level).then_some(settings.write_level)
}
