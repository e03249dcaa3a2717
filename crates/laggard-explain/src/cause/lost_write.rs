//! An acknowledged write of which no copy is left.
//!
//! To add a reason, let the ledger record it as a [`LossReason`], and give it a rule in [`of`].

use std::sync::Arc;

use laggard_run::{
    Timeline,
    check::{Anomaly, AnomalyKind, Discard, DiscardKind, GapKind, LossReason},
};
use laggard_sim::{NodeId, RunPosition, WriteId, action::NodeFault};
use laggard_support::text::capitalize;

use super::{
    CauseKind, RunWords,
    draft::{Draft, Role},
    failover,
    faults::{Episode, EpisodeKind, command_at, episodes, obstacles},
    members,
    missing_write::add_origin,
    step::Sentence,
    tiebreak, tombstone,
    words::Write,
};
use crate::sentences::{WriteKind, mid_sentence, possessive};

/// A write that was found to be lost at `position`.
#[derive(Debug, Clone, Copy)]
pub(super) struct Loss<'a> {
    pub(super) run: RunWords<'a>,
    pub(super) write: &'a Write<'a>,
    pub(super) position: RunPosition,
}

/// The faults or changes by which replicas gave up a write.
#[derive(Debug)]
pub(super) struct Removal {
    /// When the last of them happened.
    pub(super) position: RunPosition,
    /// What happened, for the middle of a sentence.
    pub(super) clause: String,
    /// What happened, as a step of its own.
    pub(super) sentence: String,
    pub(super) commands: Vec<RunPosition>,
}

impl Removal {
    pub(super) fn add_to(self, draft: &mut Draft) {
        draft
            .add(Role::Decisive, self.position, self.sentence)
            .blame(self.commands);
    }
}

/// Returns the anomaly that reports the loss of `write`, while the log remembers it.
pub(crate) fn loss_of(timeline: &Timeline, write: WriteId) -> Option<&Arc<Anomaly>> {
    let anomalies = timeline.ledger().anomalies();
    let first = &anomalies.of(AnomalyKind::LostWrite)?.first;
    let mut candidates = anomalies.iter().rev().chain([first]);
    candidates.find(|it| it.kind == AnomalyKind::LostWrite && it.write == Some(write))
}

/// Explains the loss of a write of the key of `run`. Returns `None` if the run has forgotten it.
pub(super) fn of(run: RunWords<'_>, write: WriteId, at: RunPosition) -> Option<Draft> {
    let key = run.ledger().version_name(write, run.simulation())?.key;
    let write = &run.write(key, write)?;
    let loss = Loss {
        run,
        write,
        position: at,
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
        return format!("Why is the initial value {} lost?", words.text);
    }
    let noun = match words.kind {
        WriteKind::Value => &format!("write of {}", words.text),
        WriteKind::Deletion => "deletion",
        WriteKind::Update => "update",
    };
    format!(
        "Why is {} {noun} lost?",
        mid_sentence(&possessive(&words.client))
    )
}

impl Loss<'_> {
    /// Returns the last step of a loss: `reason`, and that the write is therefore lost.
    pub(super) fn conclusion(self, reason: &str) -> Sentence {
        Sentence::new(format!("{reason}, so"))
            .write(&self.write.words)
            .text("is lost.")
    }

    /// Returns the events of these `kinds` by which replicas gave the write up, oldest first.
    pub(super) fn discards(self, kinds: &[DiscardKind]) -> Vec<Discard> {
        let mut discards = match self.write.record {
            Some(record) => record.discards().to_vec(),
            None => self.gaps(),
        };
        discards
            .retain(|discard| discard.position <= self.position && kinds.contains(&discard.kind));
        discards
    }

    /// An initial value has no record, so the latest gap of each replica stands for its discard.
    fn gaps(self) -> Vec<Discard> {
        let key = self.write.version.key;
        let discard = |node| {
            let gap = self.run.ledger().last_gap(node, key)?;
            let kind = match gap.kind {
                GapKind::DiskLost => DiscardKind::DiskLost,
                GapKind::MemoryLost => DiscardKind::MemoryLost,
                GapKind::RolledBack => DiscardKind::RolledBack,
                GapKind::CleanedUp => DiscardKind::CleanedUp,
                _ => return None,
            };
            let at = gap.position;
            Some(Discard {
                node,
                position: at,
                kind,
            })
        };
        let mut discards: Vec<_> = self
            .run
            .simulation()
            .node_ids()
            .filter_map(discard)
            .collect();
        discards.sort_by_key(|discard| discard.position);
        discards
    }

    /// Returns how replicas lost the write with their memory or their disk, or `None` if none did.
    pub(super) fn storage_faults(self) -> Option<Removal> {
        let discards = self.discards(&[DiscardKind::MemoryLost, DiscardKind::DiskLost]);
        let mut at = discards.last()?.position;
        let outages = episodes(self.run.timeline);
        let mut crashed = Vec::new();
        let mut destroyed = Vec::new();
        let mut commands = Vec::new();
        for discard in &discards {
            // A database may notice what it has lost only when it starts again.
            let is_its = |it: &&Episode| it.stops(discard.node) && it.began <= discard.position;
            let outage = outages.iter().rfind(is_its);
            let began = outage.map_or(discard.position, |outage| outage.began);
            commands.extend(command_at(self.run.timeline, began));
            at = began;
            let kind = outage.map(|outage| &outage.kind);
            let group = if matches!(kind, Some(EpisodeKind::Outage(_, NodeFault::Destroy))) {
                &mut destroyed
            } else {
                &mut crashed
            };
            if !group.contains(&discard.node) {
                group.push(discard.node);
            }
        }

        let names = |nodes: &[NodeId]| self.run.replicas(nodes);
        let disks = match destroyed[..] {
            [_] => format!("{} lost its disk", names(&destroyed)),
            _ => format!("{} lost their disks", names(&destroyed)),
        };
        let crash = format!("{} crashed", names(&crashed));
        let (clause, sentence) = match (&crashed[..], &destroyed[..]) {
            ([], _) => (disks.clone(), format!("{disks}.")),
            (_, []) => {
                let they = if crashed.len() == 1 { "it" } else { "they" };
                let sentence = format!("{crash}, and lost what {they} had only in memory.");
                (crash, sentence)
            }
            _ => (
                format!("{crash} and {disks}"),
                format!("{disks}, and {crash} with the write only in memory."),
            ),
        };
        Some(Removal {
            position: at,
            clause,
            sentence,
            commands,
        })
    }

    /// Returns the partitions and outages that kept the write from replicas which never had it.
    pub(super) fn obstacles(self) -> Vec<Episode> {
        let (Some(from), Some(record)) = (self.write.coordinator, self.write.record) else {
            return Vec::new();
        };
        let had_it = |node: &NodeId| record.discards().iter().any(|it| it.node == *node);
        let period = self.write.accepted..=self.position;
        let owners = self.run.simulation().owners(self.write.version.key);
        // One replica that received the write would have saved it, so a few of them suffice.
        let lacking = owners.filter(|node| !had_it(node)).take(MAX_LACKING);
        lacking
            .flat_map(|node| obstacles(self.run, from, node, &period))
            .collect()
    }
}

/// The number of replicas without the write whose obstacles are looked for.
const MAX_LACKING: usize = 8;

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
        let text = format!("The last hint, for {}, expired.", run.replica(expired.node));
        draft.add(Role::Decisive, expired.position, text);
    }
    let conclusion = loss.conclusion("No replica ever stored the write");
    draft.add(Role::Trouble, loss.position, conclusion);
    draft
}
