//! Decides which cards get the banner of an anomaly.

use std::cmp::Reverse;

use laggard_explain::sentences::possessive;
use laggard_lab::Snapshot;
use laggard_run::check::{AnomalyKind, run_history::RunOperation};
use laggard_sim::{KeyId, NodeId, OperationOutcome, SharedSort, action::quorum};

use super::{
    banner::{Banner, Tone},
    clients::{failure_word, is_outdated, recent_operations},
    key_view::KeyView,
};

/// The number of recent anomalies that are searched for a lost write.
const SEARCHED_ANOMALIES: usize = 64;
/// A lost value is clipped to this width.
const MAX_VALUE_WIDTH: usize = 11;

/// An anomaly that the picture announces.
#[derive(Debug, Clone)]
pub(super) struct Verdict {
    pub(super) key: KeyId,
    pub(super) place: VerdictPlace,
    pub(super) banner: Banner,
}

/// The card on which a verdict stands.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum VerdictPlace {
    Replica(NodeId),
    Cache,
}

/// Returns the verdicts on the shown keys, the newest first. Two primaries come last, because they
/// are a state and not an event.
///
/// The verdict on an operation stands until its client goes on or its answer is outdated. That on a
/// lost write stands until the next write of its key.
pub(super) fn verdicts(views: &[KeyView]) -> Vec<Verdict> {
    let snapshot = &views[0].snapshot;
    let mut dated = Vec::new();
    // Under a running workload, banners would flash faster than anybody can read them.
    let is_busy = snapshot.is_running() && snapshot.run.simulation().workload_running();
    if !is_busy {
        let mut clients = Vec::new();
        for (view, operation) in recent_operations(views) {
            if !clients.contains(&operation.client) {
                clients.push(operation.client);
                dated.extend(of_operation(view, operation));
            }
        }
        dated.extend(views.iter().filter_map(of_lost_write));
    }
    dated.shared_sort_by_key(|dated| Reverse(dated.step));

    let mut verdicts: Vec<Verdict> = dated.into_iter().map(|dated| dated.verdict).collect();
    if !snapshot.has_question() {
        verdicts.extend(snapshot.rival_primaries().into_iter().map(|node| Verdict {
            key: views[0].key(),
            place: VerdictPlace::Replica(node),
            banner: Banner::new(Tone::Alarm, ["TWO PRIMARIES", "2 PRIMARIES", "PRIMARY"]),
        }));
    }
    verdicts
}

/// A verdict with the step of the run in which it was reached.
struct DatedVerdict {
    step: u64,
    verdict: Verdict,
}

fn of_operation(view: &KeyView, operation: &RunOperation) -> Option<DatedVerdict> {
    let snapshot = &view.snapshot;
    let word = verdict_word(snapshot, operation)?;
    let contact = *operation.contacts.last()?;
    if is_outdated(view, operation, contact) {
        return None;
    }
    let will_retry = operation.answer.is_none();
    let place = match operation.cached {
        Some(_) => VerdictPlace::Cache,
        None => VerdictPlace::Replica(contact),
    };
    Some(DatedVerdict {
        step: operation
            .returned
            .unwrap_or(operation.invoked)
            .position
            .step,
        verdict: Verdict {
            key: view.key(),
            place,
            banner: Banner {
                subject: will_retry
                    .then(|| "will retry after".to_owned())
                    .into_iter()
                    .collect(),
                ..Banner::new(Tone::Alarm, [word])
            },
        },
    })
}

/// Returns the word for what went wrong with an operation, apart from the loss of its write.
fn verdict_word(snapshot: &Snapshot, operation: &RunOperation) -> Option<&'static str> {
    let attempts = operation.attempts.as_ref();
    let failure = attempts.and_then(|attempts| attempts.paused_after.as_ref());
    let outcome = operation.answer.as_ref().or(failure)?;
    let majority = quorum(snapshot.view.settings.copies);
    match outcome {
        OperationOutcome::Unavailable { required, .. } if *required == majority && majority > 1 => {
            Some("NO QUORUM")
        }
        _ if !outcome.is_ok() => Some(failure_word(outcome)),
        _ if snapshot.has_question() => None,
        _ if operation.staleness.is_some() => Some("STALE"),
        _ if snapshot.run.ledger().is_counted_twice(operation.op) => Some("TWICE"),
        _ => None,
    }
}

fn of_lost_write(view: &KeyView) -> Option<DatedVerdict> {
    let snapshot = &view.snapshot;
    let ledger = snapshot.run.ledger();
    let mut recent = ledger.anomalies().iter().rev().take(SEARCHED_ANOMALIES);
    let anomaly = recent
        .find(|anomaly| anomaly.kind == AnomalyKind::LostWrite && anomaly.key == view.key())?;
    let record = ledger.record(view.key(), anomaly.write?)?;
    // The write that causes a loss can be accepted in the same step.
    let is_old = ledger.records(view.key()).last()?.accepted.step > anomaly.position.step;
    let mut losses = snapshot.losses.iter();
    if is_old || snapshot.has_question() || !losses.any(|loss| loss.write == record.version.id) {
        return None;
    }

    let value = view.labels.short(&record.version.value, MAX_VALUE_WIDTH);
    let owner = record
        .writer()
        .map(|client| possessive(&snapshot.client_name(client)));
    let with_owner = owner.map(|owner| format!("{owner} {value}"));
    Some(DatedVerdict {
        step: anomaly.position.step,
        verdict: Verdict {
            key: view.key(),
            place: VerdictPlace::Replica(record.coordinator),
            banner: Banner {
                subject: with_owner.into_iter().chain([value]).collect(),
                ..Banner::new(Tone::Alarm, ["LOST"])
            },
        },
    })
}
