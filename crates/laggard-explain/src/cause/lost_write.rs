//! An acknowledged write of which no copy is left.
//!
//! To add a reason, let the ledger record it as a [`LossReason`], and give it a rule in [`of`].

use laggard_run::check::{DiscardKind, LossReason};
use laggard_sim::{RunPosition, WriteId};
use laggard_support::text::capitalize;

use super::{
    CauseKind, RunWords,
    draft::{Draft, Role},
    failover,
    loss::{Loss, Removal},
    members,
    origin::add_origin,
    program, tiebreak, tombstone,
    words::Write,
};
use crate::sentences::{WriteKind, mid_sentence, possessive};

/// Explains the loss of a write of the key of `run`. Returns `None` if the run has forgotten it.
pub(super) fn of(run: RunWords<'_>, write: WriteId, position: RunPosition) -> Option<Draft> {
    let key = run.ledger().version_name(write, run.simulation())?.key;
    let write = &run.write(key, write)?;
    let loss = Loss {
        run,
        write,
        position,
    };
    let reason = match write.record {
        Some(record) => record.loss_reason(),
        None if write.coordinator.is_some() => return None,
        None if loss.discards(&[DiscardKind::RolledBack]).is_empty() => LossReason::StorageLost,
        None => LossReason::RolledBack,
    };
    let has_log = run
        .simulation()
        .settings()
        .conflict_resolution(key)
        .uses_log_order();
    let mut draft = match reason {
        LossReason::Replaced => program::of_loss(loss),
        _ if run.has_program() => program::of_loss(loss),
        LossReason::RolledBack => failover::of_rollback(loss),
        LossReason::TombstonePurged => tombstone::of_loss(loss),
        LossReason::StorageLost => storage_lost(loss),
        LossReason::NeverStored => never_stored(loss),
        LossReason::Concurrent
        | LossReason::ClockSkew
        | LossReason::EqualStamps
        | LossReason::DeleteWins
        | LossReason::Rewritten => {
            if has_log {
                failover::of_rollback(loss)
            } else {
                tiebreak::of_loss(loss)?
            }
        }
    };
    draft.question = question(write);
    draft.write = Some(write.version.id);
    Some(draft)
}

fn question(write: &Write<'_>) -> String {
    let words = &write.words;
    if write.coordinator.is_none() {
        return format!("Why was the initial value {} lost?", words.in_full());
    }
    let noun = match words.kind {
        WriteKind::Value => &format!("write of {}", words.in_full()),
        WriteKind::Deletion => "deletion",
        WriteKind::Update => "update",
    };
    format!(
        "Why was {} {noun} lost?",
        mid_sentence(&possessive(&words.client))
    )
}

/// Every replica that had the write has lost its memory or its disk, or has left the cluster.
fn storage_lost(loss: Loss<'_>) -> Draft {
    let Loss { run, write, .. } = loss;
    let mut draft = Draft::new(CauseKind::StorageLost, "no replica has kept a copy");
    let mut removals: Vec<Removal> = loss
        .storage_faults()
        .into_iter()
        .chain(members::departure_with(loss))
        .collect();
    removals.sort_by_key(|removal| removal.position);
    if let Some(last) = removals.last() {
        draft.summary = format!("no copy was left after {}", last.clause);
    }
    match removals.pop_if(|last| last.position.time == loss.position.time) {
        Some(last) => {
            let conclusion = loss.conclusion(&capitalize(&draft.summary));
            draft
                .add(Role::Trouble, loss.position, conclusion)
                .blame(last.commands);
        }
        None => {
            draft.add(
                Role::Trouble,
                loss.position,
                loss.conclusion("No other copy was left"),
            );
        }
    }
    for removal in removals {
        removal.add_to(&mut draft);
    }
    if !failover::add_stopped_waiting(run, write, &mut draft) {
        add_origin(run, write, &mut draft);
    }
    draft.episodes = loss.obstacles();
    failover::add_successor(loss, &mut draft);
    draft
}

/// The write was acknowledged while it was only a hint, or was held back.
fn never_stored(loss: Loss<'_>) -> Draft {
    let Loss { run, write, .. } = loss;
    let mut draft = Draft::new(CauseKind::StorageLost, "no replica ever stored it");
    add_origin(run, write, &mut draft);
    draft.episodes = loss.obstacles();
    if let Some(expired) = loss.discards(&[DiscardKind::HintExpired]).last() {
        draft.lead_with(CauseKind::HintExpired);
        draft.summary = "its hints expired before any replica had stored it".into();
        let text = format!(
            "The last remaining hint, which was meant for replica {}, expired.",
            run.replica(expired.node)
        );
        draft.add(Role::Decisive, expired.position, text);
    }
    let conclusion = loss.conclusion("No replica ever stored the write");
    draft.add(Role::Trouble, loss.position, conclusion);
    draft
}
