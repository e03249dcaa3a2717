//! The captions for what repairs or avoids an anomaly: read repair, a session guarantee, gossip, and
//! the merge of a set.

use laggard_explain::{
    cause::short_value,
    sentences::{CopyState, guarantee_text},
};
use laggard_run::check::run_history::RunOperation;
use laggard_sim::{
    NodeId, RunPosition, WriteId,
    action::{KeyOperation, NodeFault},
    data::{CrdtUpdate, KeyState},
    protocol::MessageKind,
};

use super::{
    Caption, CaptionKind, Captions, LaggingReplica,
    operations::MAX_NAMED_COPIES,
    words::{first_fitting, written_version},
};
use crate::{repair_mechanism::RepairMechanism, snapshot::mitigation::MitigationKind};

/// A message of anti-entropy that has changed a replica.
#[derive(Clone, Copy)]
pub(super) struct GossipUpdate {
    pub(super) position: RunPosition,
    from: NodeId,
    to: NodeId,
    write: WriteId,
}

impl Captions<'_> {
    /// Returns `None` unless the operation has repaired a replica, was redirected or had to wait. If a
    /// read has returned an old value all the same, the reason for that matters more.
    pub(super) fn mitigation_caption(&self, operation: &RunOperation) -> Option<Caption> {
        let mitigation = self.snapshot.recent.mitigation_of(operation)?;
        if self.old_value_text(operation).is_some() {
            return None;
        }
        let run_words = self.run_words();
        let (noun, action) = match operation.found() {
            Some(found) => (
                "read",
                format!("read {}", run_words.held_text(operation.key, found)),
            ),
            None => ("write", run_words.write_words(operation)?.saved()),
        };
        let client = self.short_client_name(operation);
        let lead = format!("{client} {action} at {}.", run_words.contact(operation));
        let behind = self.replica_list(&mitigation.nodes);
        let (long, short) = match mitigation.kind {
            MitigationKind::Repaired => {
                let them = if mitigation.nodes.len() == 1 {
                    "it"
                } else {
                    "them"
                };
                (
                    format!("{behind} lacked a write, so read repair has updated {them}."),
                    format!("Read repair has updated {behind}."),
                )
            }
            MitigationKind::Redirected(guarantee) => {
                let name = guarantee_text(guarantee);
                (
                    format!("The {noun} was redirected from {behind}, to keep \"{name}\"."),
                    format!("The {noun} was redirected to keep \"{name}\"."),
                )
            }
            MitigationKind::Waited(guarantee) => {
                let name = guarantee_text(guarantee);
                (
                    format!("The {noun} waited for {behind} to catch up, to keep \"{name}\"."),
                    format!("The {noun} waited, to keep \"{name}\"."),
                )
            }
        };
        Some(Caption::new(
            CaptionKind::Mitigation(operation.op),
            lead,
            first_fitting(long, short),
        ))
    }

    /// Names gossip in the second row, if it has changed a replica after `step` or is about to,
    /// and the row has nothing more urgent to say.
    pub(super) fn with_gossip(&self, caption: Caption, step: u64) -> Caption {
        // In the step of the event itself, the user must see the unchanged caption of that event.
        let is_new = self.snapshot.run.position().step == step;
        if !self.has_room_for_gossip(caption.kind)
            || is_new
            || self.snapshot.focus.convergence.copies > MAX_NAMED_COPIES
            || self.snapshot.view.settings.anti_entropy.is_off()
        {
            return caption;
        }
        let gossip = match caption.kind {
            // This caption already says how the write reaches the replica, or what stops it.
            CaptionKind::Saved {
                lagging: Some(_), ..
            } => None,
            CaptionKind::Link(..) | CaptionKind::Command | CaptionKind::Read(_) => {
                self.past_gossip(step)
            }
            _ => self.coming_gossip().or_else(|| self.past_gossip(step)),
        };
        match gossip {
            Some((kind, rest)) => Caption {
                kind,
                rest,
                ..caption
            },
            None => caption,
        }
    }

    /// Returns true if gossip may replace the second row of a caption of this kind.
    fn has_room_for_gossip(&self, kind: CaptionKind) -> bool {
        match kind {
            // The second row of a heal reports the cuts and the conflict that remain.
            CaptionKind::Healed => {
                self.snapshot.view.partitions.is_empty()
                    && self.conflicting_writes_where(|_| true).is_none()
            }
            CaptionKind::Fault(_, fault) => matches!(fault, NodeFault::Restart | NodeFault::Thaw),
            CaptionKind::Read(op) => {
                let read = self.snapshot.operations.operation(op);
                read.is_none_or(|read| self.old_value_text(read).is_none())
            }
            CaptionKind::Link(..) | CaptionKind::Command | CaptionKind::Saved { .. } => true,
            _ => false,
        }
    }

    /// Describes the last change that gossip has made, if that came after `step`.
    fn past_gossip(&self, step: u64) -> Option<(CaptionKind, String)> {
        let update = self
            .last_gossip_update()
            .filter(|update| update.position.step > step)?;
        let [from, to] = [update.from, update.to].map(|node| self.short_replica_name(node));
        let rest = self
            .detour_text(update)
            .unwrap_or_else(|| format!("Anti-entropy from {from} has updated {to}."));
        Some((CaptionKind::Gossiped(update.to), rest))
    }

    /// Forecasts the next gossip in flight that will change a replica of the focused key.
    fn coming_gossip(&self) -> Option<(CaptionKind, String)> {
        let rule = self
            .snapshot
            .view
            .settings
            .conflict_resolution(self.snapshot.focus.key);
        let messages = self.snapshot.view.messages.iter();
        let gossip = messages
            .filter(|message| is_anti_entropy(message.kind) && message.blocked_by.is_none());
        let useful = gossip.filter_map(|message| {
            let record = self
                .snapshot
                .run
                .ledger()
                .record(self.snapshot.focus.key, message.carries?)?;
            let held = self
                .snapshot
                .run
                .simulation()
                .held(message.to, self.snapshot.focus.key);
            (!held.reflects(&record.version, rule)).then_some((message, record.op))
        });
        let (message, op) = useful.min_by_key(|(message, _)| message.arrives)?;
        let write = self.snapshot.operations.operation(op)?;
        let node = message.to;
        let copy = self.steady_copy_state(written_version(write)?, node);
        match copy {
            CopyState::Gossiped(_) => {}
            CopyState::InFlight(_) if !self.snapshot.view.settings.anti_entropy.is_periodic() => {}
            _ => return None,
        }
        let kind = CaptionKind::Gossiping {
            write: op,
            lagging: LaggingReplica { node, copy },
        };
        Some((
            kind,
            copy.text(
                &self.run_words().write_words(write)?,
                &self.short_replica_name(node),
            ),
        ))
    }

    /// Returns the last change of the focused key at any replica, if gossip has made it.
    pub(super) fn last_gossip_update(&self) -> Option<GossipUpdate> {
        if self.snapshot.view.settings.anti_entropy.is_off() {
            return None;
        }
        let stored = self.snapshot.recent.last_stored(self.snapshot.focus.key)?;
        let carrier = stored.carrier?;
        is_anti_entropy(carrier.kind).then_some(GossipUpdate {
            position: stored.position,
            from: carrier.from,
            to: stored.node,
            write: stored.write,
        })
    }

    /// Says that a replica has ignored a late copy, if that is the last arrival of the focused key.
    pub(super) fn ignored_copy_text(&self) -> Option<String> {
        let last = self.snapshot.recent.arrivals.iter().find(|arrival| {
            arrival.key == self.snapshot.focus.key
                && (arrival.is_stored || self.snapshot.is_overtaken(arrival))
        })?;
        if last.is_stored {
            return None;
        }
        let number = self.snapshot.version_number(last.write)?;
        let replica = self.short_replica_name(last.node);
        Some(format!(
            "{replica} ignored the older write, version {number}, which arrived late."
        ))
    }

    /// Says that gossip has carried a write around a cut link. Returns `None` unless the link from
    /// the write's coordinator to the updated replica is cut. A partition between the two does not
    /// count, because no path leads around it.
    pub(super) fn detour_text(&self, update: GossipUpdate) -> Option<String> {
        let origin = self
            .snapshot
            .run
            .ledger()
            .record(self.snapshot.focus.key, update.write)?
            .coordinator;
        if origin == update.from
            || !self.is_blocked_since(origin, update.to, update.position.time)
            || self.snapshot.view.has_wall(origin, update.to)
        {
            return None;
        }
        let [from, to] = [update.from, update.to].map(|node| self.short_replica_name(node));
        Some(format!(
            "The write went around the cut: {to} got it from {from}."
        ))
    }

    /// Explains why the set `held` still contains the element of its latest update. Returns `None`
    /// unless the last two updates of that element were a concurrent add and removal.
    pub(super) fn add_wins_text(&self, held: &KeyState) -> Option<String> {
        held.as_crdt()?;
        let recent = self.recent_operations();
        let mut updates = recent.filter_map(|operation| match &*operation.act {
            KeyOperation::Update(
                update @ (CrdtUpdate::Add(element) | CrdtUpdate::Remove(element)),
            ) => Some((
                update,
                element,
                self.snapshot
                    .run
                    .ledger()
                    .record(self.snapshot.focus.key, operation.write()?)?,
            )),
            _ => None,
        });
        let (last, element, later) = updates.next()?;
        let (previous, _, earlier) = updates.find(|(_, other, _)| *other == element)?;
        let was_unseen = earlier.reflected(later.coordinator)? > later.accepted.time;
        let is_kept = held
            .versions()
            .first()?
            .value
            .elements()
            .any(|held| held == element);
        let is_add_and_removal = last != previous;
        // A leader puts all updates into one order, so they are concurrent only without one.
        let are_concurrent = was_unseen && self.snapshot.view.settings.protocol.has_no_leader();
        let has_add_won = is_add_and_removal && are_concurrent && is_kept;
        if !has_add_won {
            return None;
        }
        let element = short_value(&element.to_string());
        Some(format!(
            "The add wins: the removal of {element} had not seen that add."
        ))
    }
}

fn is_anti_entropy(kind: MessageKind) -> bool {
    RepairMechanism::of(kind) == Some(RepairMechanism::AntiEntropy)
}
