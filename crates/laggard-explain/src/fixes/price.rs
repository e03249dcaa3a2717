//! What a fix costs in the run that confirmed it, and what still goes wrong there.

use laggard_run::check::{AnomalyKind, run_history::RunOperation};
use laggard_sim::SimDuration;
use laggard_support::text::pluralize;

use super::{judge::has_succeeded, playback::PlayedRun};
use crate::{
    sentences::short_duration,
    statistics::{LatencyHistogram, RunCount},
};

/// A wait that grows by less than this share, in percent, is not worth a mention.
const NOTABLE_GROWTH: u32 = 110;

/// The differences between a run with a fix and the same run without it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Price {
    /// The number of operations that fail only with the fix.
    pub failures: u64,
    /// True if the fix works by an error that the run does not count, as for a read that nobody made.
    pub would_fail: bool,
    /// True if the fix was judged by a read that nobody made.
    pub is_probed: bool,
    /// The number of acknowledged writes that are lost or stranded only with the fix.
    pub abandoned_writes: u64,
    /// The time of the slowest write, if the fix makes it longer.
    pub write_wait: Option<SimDuration>,
    /// The time of the slowest read, if the fix makes it longer.
    pub read_wait: Option<SimDuration>,
    /// The most serious kind of anomaly that the run still has, with its count.
    pub remaining: Option<(AnomalyKind, u64)>,
}

impl Price {
    pub(super) fn of(fixed: &PlayedRun, original: &PlayedRun) -> Self {
        let is_ok =
            |operation: &Option<RunOperation>| operation.as_ref().is_some_and(has_succeeded);
        let pairs = original.operations.iter().zip(&fixed.operations);
        // The totals alone would hide a new error behind an old one that the fix removes.
        let newly_failed = pairs.filter(|(before, now)| is_ok(before) && !is_ok(now));
        let total =
            |run: &PlayedRun| run.figures[RunCount::Refused] + run.figures[RunCount::TimedOut];
        let longer = |now: &LatencyHistogram, before: &LatencyHistogram| {
            Some(now.slowest()).filter(|slowest| *slowest > before.slowest().scaled(NOTABLE_GROWTH))
        };
        let anomalies = fixed.run.ledger().anomalies();
        let kinds = [
            AnomalyKind::LostWrite,
            AnomalyKind::CountedTwice,
            AnomalyKind::LostUpdate,
            AnomalyKind::StaleRead,
        ];
        Self {
            failures: total(fixed)
                .saturating_sub(total(original))
                .max(newly_failed.count() as u64),
            would_fail: false,
            is_probed: false,
            abandoned_writes: 0,
            write_wait: longer(&fixed.figures.writes, &original.figures.writes),
            read_wait: longer(&fixed.figures.reads, &original.figures.reads),
            remaining: kinds
                .into_iter()
                .find_map(|kind| Some((kind, anomalies.of(kind)?.count))),
        }
    }

    /// Returns the number of writes that the run still loses.
    pub(super) fn lost_writes(&self) -> u64 {
        match self.remaining {
            Some((AnomalyKind::LostWrite, count)) => count,
            _ => 0,
        }
    }

    /// Returns the failures and the waits as a clause, or `None` if there are none.
    pub fn text(&self) -> Option<String> {
        let mut parts = Vec::new();
        if self.abandoned_writes > 0 {
            let writes = pluralize(self.abandoned_writes, "write");
            let verb = if self.abandoned_writes == 1 {
                "is"
            } else {
                "are"
            };
            parts.push(format!("{writes} {verb} lost"));
        }
        if self.failures > 0 {
            let operations = pluralize(self.failures, "extra operation");
            let verb = if self.failures == 1 { "fails" } else { "fail" };
            parts.push(format!("{operations} {verb}"));
        } else if self.would_fail && self.is_probed {
            parts.push("a read would fail".to_owned());
        } else if self.would_fail {
            parts.push("the client gets an error".to_owned());
        }
        match (
            self.write_wait.map(short_duration),
            self.read_wait.map(short_duration),
        ) {
            (Some(write), Some(read)) if write == read => {
                parts.push(format!("operations wait {write}"));
            }
            (Some(write), Some(read)) => {
                parts.push(format!("writes wait {write}"));
                parts.push(format!("reads wait {read}"));
            }
            (Some(write), None) => parts.push(format!("a write waits {write}")),
            (None, Some(read)) => parts.push(format!("a read waits {read}")),
            (None, None) => {}
        }
        let last = parts.pop()?;
        if parts.is_empty() {
            Some(last)
        } else {
            Some(format!("{} and {last}", parts.join(", ")))
        }
    }

    /// Returns the anomalies that the run still has, such as `2 stale reads`.
    pub fn remaining_text(&self) -> Option<String> {
        let (kind, count) = self.remaining?;
        let noun = match kind {
            AnomalyKind::LostWrite => "lost write",
            AnomalyKind::CountedTwice => "double count",
            _ => kind.name(),
        };
        Some(pluralize(count, noun))
    }
}
