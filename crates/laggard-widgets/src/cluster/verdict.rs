//! Decides which cards get the banner of an anomaly.

use std::cmp::Reverse;

use laggard_explain::sentences::{possessive, times_label};
use laggard_live::Snapshot;
use laggard_run::check::{AnomalyKind, run_history::RunOperation};
use laggard_sim::{ClientId, KeyId, NodeId, OperationOutcome, SharedSort, action::quorum};

use super::{
    banner::{Banner, Tone},
    clients::{failure_word, is_outdated, recent_operations},
    key_view::KeyView,
};

/// The number of recent anomalies that are searched for a lost write.
const SEARCHED_ANOMALIES: usize = 64;
/// A value in a subject is clipped to this width.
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
/// The verdict on an operation stands until the next operation begins or its answer is outdated. That
/// on a lost write stands until the next write of its key.
pub(super) fn verdicts(views: &[KeyView]) -> Vec<Verdict> {
    let snapshot = &views[0].snapshot;
    let mut dated = Vec::new();
    // Under a running workload, banners would flash faster than anybody can read them.
    let is_busy = snapshot.is_running() && snapshot.has_fast_workload();
    if !is_busy && let Some(latest) = snapshot.operations.operations.last() {
        let is_current = |operation: &RunOperation| {
            operation.op == latest.op || operation.returned.is_none_or(|end| end > latest.invoked)
        };
        let current = recent_operations(views).filter(|(_, operation)| is_current(operation));
        dated.extend(current.filter_map(|(view, operation)| of_operation(view, operation)));
        dated.extend(views.iter().filter_map(of_lost_write));
    }
    dated.shared_sort_by_key(|dated| Reverse(dated.step));

    let mut verdicts: Vec<Verdict> = of_program_failure(&views[0]).into_iter().collect();
    for DatedVerdict { verdict, .. } in dated {
        let is_hidden = |newer: &Verdict| (newer.place, newer.key) == (verdict.place, verdict.key);
        if !verdicts.iter().any(is_hidden) {
            verdicts.push(verdict);
        }
    }
    verdicts.extend(of_rival_primaries(&views[0]));
    verdicts
}

fn of_program_failure(view: &KeyView) -> Option<Verdict> {
    Some(Verdict {
        key: view.key(),
        place: VerdictPlace::Replica(view.snapshot.program_failure()?.node),
        banner: Banner::new(Tone::Alarm, ["ERROR"]),
    })
}

fn of_rival_primaries(view: &KeyView) -> Vec<Verdict> {
    let snapshot = &view.snapshot;
    let mut rivals = snapshot.rival_primaries();
    if snapshot.has_question() {
        rivals.clear();
    }
    let count = rivals.len();
    // Under consensus, an old leader can commit nothing, so the data does not split.
    let banner = match snapshot.view.settings.regions() {
        Some(_) => Banner::new(Tone::Alarm, [format!("{count} LEADERS")]),
        None => Banner {
            subject: vec!["split brain:".to_owned(), "split brain".to_owned()],
            ..Banner::new(
                Tone::Alarm,
                [format!("{count} PRIMARIES"), "PRIMARY".to_owned()],
            )
        },
    };
    let verdict = |node| Verdict {
        key: view.key(),
        place: VerdictPlace::Replica(node),
        banner: banner.clone(),
    };
    rivals.into_iter().map(verdict).collect()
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
    let place = match operation.cached {
        Some(_) => VerdictPlace::Cache,
        None => VerdictPlace::Replica(snapshot.replica_of_operation(operation)?),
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
                subject: subject(view, operation, contact),
                ..Banner::new(Tone::Alarm, [word])
            },
        },
    })
}

/// Returns the forms of the words above the verdict on an operation at `contact`. A stale answer is
/// named if the card shows something else.
fn subject(view: &KeyView, operation: &RunOperation, contact: NodeId) -> Vec<String> {
    match &operation.answer {
        None => vec!["will retry after".to_owned()],
        Some(OperationOutcome::Found(found))
            if operation.cached.is_none() && *found != *view.shown(contact) =>
        {
            let text = match found.versions() {
                [version] if !version.value.is_tombstone() => {
                    view.labels.short(&version.value, MAX_VALUE_WIDTH)
                }
                _ => "answer".to_owned(),
            };
            owned_by(&view.snapshot, Some(operation.client), text)
        }
        Some(OperationOutcome::TimedOut {
            lost: Some(message),
            ..
        }) => vec![format!("{} lost:", message.name())],
        Some(_) => Vec::new(),
    }
}

/// Returns `text` with its client, and without: `Ann's green` and `green`.
fn owned_by(snapshot: &Snapshot, client: Option<ClientId>, text: String) -> Vec<String> {
    let owner = client.map(|client| possessive(&snapshot.client_name(client)));
    let with_owner = owner.map(|owner| format!("{owner} {text}"));
    with_owner.into_iter().chain([text]).collect()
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
        _ => snapshot
            .run
            .ledger()
            .times_counted(operation.op)
            .map(times_label),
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

    let value = match &record.version.value {
        value if value.is_tombstone() => "delete".to_owned(),
        value => view.labels.short(value, MAX_VALUE_WIDTH),
    };
    Some(DatedVerdict {
        step: anomaly.position.step,
        verdict: Verdict {
            key: view.key(),
            place: VerdictPlace::Replica(record.coordinator),
            banner: Banner {
                subject: owned_by(snapshot, record.writer(), value),
                ..Banner::new(Tone::Alarm, ["LOST"])
            },
        },
    })
}
