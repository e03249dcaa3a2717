//! A lost write, and the events by which replicas gave it up. The rules of `lost_write` explain it.

use std::sync::Arc;

use laggard_run::{
    Timeline,
    check::{Anomaly, AnomalyKind, Discard, DiscardKind, GapKind},
};
use laggard_sim::{NodeId, RunPosition, WriteId, action::NodeFault};

use super::{
    draft::{Draft, Role},
    faults::{Episode, EpisodeKind, command_at, episodes, obstacles},
    step::Sentence,
    words::{RunWords, Write},
};

/// The number of replicas without the write whose obstacles are looked for.
const MAX_LACKING: usize = 8;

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
    candidates
        .find(|anomaly| anomaly.kind == AnomalyKind::LostWrite && anomaly.write == Some(write))
}

impl Loss<'_> {
    /// Returns the last step of a loss: `reason`, and that the write is therefore lost.
    pub(super) fn conclusion(self, reason: &str) -> Sentence {
        Sentence::new(format!("{reason}, so"))
            .write(&self.write.words)
            .text("was lost.")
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
        let mut discards: Vec<_> = self
            .run
            .simulation()
            .node_ids()
            .filter_map(|node| self.gap_as_discard(node))
            .collect();
        discards.sort_by_key(|discard| discard.position);
        discards
    }

    fn gap_as_discard(self, node: NodeId) -> Option<Discard> {
        let gap = self.run.ledger().last_gap(node, self.write.version.key)?;
        let kind = match gap.kind {
            GapKind::DiskLost => DiscardKind::DiskLost,
            GapKind::MemoryLost => DiscardKind::MemoryLost,
            GapKind::RolledBack => DiscardKind::RolledBack,
            GapKind::CleanedUp => DiscardKind::CleanedUp,
            _ => return None,
        };

        Some(Discard {
            node,
            position: gap.position,
            kind,
        })
    }

    /// Returns how replicas lost the write with their memory or their disk, or `None` if none did.
    pub(super) fn storage_faults(self) -> Option<Removal> {
        let discards = self.discards(&[DiscardKind::MemoryLost, DiscardKind::DiskLost]);
        let mut position = discards.last()?.position;
        let outages = episodes(self.run.timeline);
        let mut crashed = Vec::new();
        let mut destroyed = Vec::new();
        let mut commands = Vec::new();
        for discard in &discards {
            // A database may notice what it has lost only when it starts again.
            let is_its_outage =
                |outage: &&Episode| outage.stops(discard.node) && outage.began <= discard.position;
            let outage = outages.iter().rfind(is_its_outage);
            let began = outage.map_or(discard.position, |outage| outage.began);
            commands.extend(command_at(self.run.timeline, began));
            position = began;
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

        let names = |nodes: &[NodeId]| self.run.mentions(nodes);
        let lost_disks = if destroyed.len() == 1 {
            "lost its disk"
        } else {
            "lost their disks"
        };
        let opening = format!("{} {lost_disks}", self.run.subject(&destroyed));
        let disks = format!("{} {lost_disks}", names(&destroyed));
        let crash = format!("{} crashed", names(&crashed));
        let (clause, sentence) = match (&crashed[..], &destroyed[..]) {
            ([], _) => (disks, format!("{opening}.")),
            (_, []) => {
                let they = if crashed.len() == 1 { "it" } else { "they" };
                let sentence = format!(
                    "{} crashed and lost the data that {they} had only in memory.",
                    self.run.subject(&crashed)
                );
                (crash, sentence)
            }
            _ => (
                format!("{crash} and {disks}"),
                format!("{opening}, and {crash} with the write only in memory."),
            ),
        };
        Some(Removal {
            position,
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
        let had_it = |node: &NodeId| {
            record
                .discards()
                .iter()
                .any(|discard| discard.node == *node)
        };
        let period = self.write.accepted..=self.position;
        let owners = self.run.simulation().owners(self.write.version.key);
        // One replica that received the write would have saved it, so a few of them suffice.
        let lacking = owners.filter(|node| !had_it(node)).take(MAX_LACKING);
        lacking
            .flat_map(|node| obstacles(self.run, from, node, &period))
            .collect()
    }
}
