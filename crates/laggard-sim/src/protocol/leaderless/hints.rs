//! Hinted handoff: a replica keeps writes that another could not receive, until that one is back.
//!
//! ```text
//!   write ──► coordinator ── target believed down ───────────────► hint        Dynamo §4.6,
//!                   │        target silent until the time-out ───► hint        Cassandra, "Hints"
//!                   └─ hint ── believed up again: send it ──► target ── ack ──► hint deleted
//! ```
//!
//! A coordinator keeps new hints in memory and writes them to a file in its next round: a crash before that
//! loses them. It closes the file in one round in which the target is up, and sends it in the next
//! (`docs/rules.md#hints`). A stand-in has its hints on disk at once. A hint keeps stamp and context of its write, so a
//! late or repeated hint replaces nothing newer. Hints for one key and target are merged, as the target would
//! merge them. Cassandra keeps every mutation: the result is the same, and here the space is bounded.

use super::{
    EventKind, LeaderlessMessage, LeaderlessReplica, ReplicaContext, Timer,
    quorum::can_hint,
    replica::{Hint, UnacknowledgedWrite},
};
use crate::{
    action::HintHolder,
    base::{KeyId, NodeId, OperationId},
    data::{KeyState, MergeOutcome},
};

impl LeaderlessReplica {
    /// Keeps `held` for `target`; `cause` is the seed key of the write. Returns false if the rules forbid it:
    /// hints are off, or the target has been down for too long.
    pub(super) fn store_hint(
        &mut self,
        target: NodeId,
        (cause, key): (u64, KeyId),
        held: &KeyState,
        ctx: &mut ReplicaContext,
    ) -> bool {
        let rules = ctx
            .inputs
            .settings
            .protocol
            .hints()
            .filter(|_| can_hint(target, ctx.inputs));
        let (Some(rules), Some(write)) = (rules, held.newest()) else {
            return false;
        };
        self.hints.replay_every = rules.replay_every;
        let since = ctx.now();
        let hint = self.hints.hints.entry((target, key)).or_insert(Hint {
            cause,
            since,
            ..Hint::default()
        });
        let conflicts = ctx.conflicts(key);
        if let MergeOutcome::Stored { over } = hint.held.merge(held, conflicts) {
            hint.cause = cause;
            hint.attempt = 0;
            if conflicts.uses_timestamps() {
                // Siblings stay beside the new write, and the age of the oldest one counts.
                hint.since = since;
            }
            ctx.report(EventKind::HintStored {
                holder: ctx.me,
                target,
                key,
                write,
                over,
            });
        }
        if rules.holder == HintHolder::Next {
            hint.on_disk = hint.held.clone();
            hint.is_file_closed = true;
        }
        self.schedule_replay(ctx);
        true
    }

    /// Sets the timer for the next look, unless it is set or there are no hints.
    pub(super) fn schedule_replay(&mut self, ctx: &mut ReplicaContext) {
        if !self.hints.is_scheduled && !self.hints.hints.is_empty() {
            self.hints.is_scheduled = true;
            ctx.set_timer(Timer::ReplayHints, self.hints.replay_every);
        }
    }

    /// Sends the hints of all targets that are believed up, and deletes those that have become unsafe.
    pub(super) fn replay_hints(&mut self, ctx: &mut ReplicaContext) {
        self.hints.is_scheduled = false;
        self.expire_hints(ctx);
        self.hints.flush();
        for ((target, key), hint) in &mut self.hints.hints {
            if ctx.inputs.believed_up[target.index()]
                && std::mem::replace(&mut hint.is_file_closed, true)
            {
                let cause = hint.cause;
                let held = hint.held.clone();
                let attempt = hint.attempt;
                hint.attempt += 1;
                ctx.send(
                    *target,
                    LeaderlessMessage::Hint {
                        cause,
                        key: *key,
                        held,
                        attempt,
                    },
                );
            }
        }
        self.schedule_replay(ctx);
    }

    /// Deletes hints older than the grace of tombstones: they could bring back data that was deleted since
    /// (Cassandra does the same before it sends a hint).
    fn expire_hints(&mut self, ctx: &mut ReplicaContext) {
        let Some(rules) = ctx.inputs.settings.protocol.tombstones() else {
            return;
        };
        self.hints.hints.retain(|(target, key), hint| {
            let is_safe = ctx.now().since(hint.since) < rules.gc_grace;
            if let (false, Some(write)) = (is_safe, hint.held.newest()) {
                ctx.report(EventKind::HintExpired {
                    holder: ctx.me,
                    target: *target,
                    key: *key,
                    write,
                });
            }
            is_safe
        });
    }

    /// `target` has stored a hint: deletes it, unless a newer write has been added to it.
    pub(super) fn on_hint_ack(
        &mut self,
        target: NodeId,
        key: KeyId,
        cause: u64,
        ctx: &mut ReplicaContext,
    ) {
        let hint = self
            .hints
            .hints
            .get(&(target, key))
            .filter(|hint| hint.cause == cause);
        if let Some(write) = hint.and_then(|hint| hint.held.newest()) {
            self.hints.hints.remove(&(target, key));
            ctx.report(EventKind::HintDelivered {
                holder: ctx.me,
                target,
                key,
                write,
            });
        }
    }

    /// The time-out of a write: keeps a hint for each replica that has not acknowledged it.
    pub(super) fn hint_unacknowledged(&mut self, op: OperationId, ctx: &mut ReplicaContext) {
        let Some(write) = self.hints.candidates.remove(op) else {
            return;
        };
        let UnacknowledgedWrite {
            cause,
            key,
            held,
            replicas,
            ..
        } = write;
        for target in replicas {
            self.store_hint(target, (cause, key), &held, ctx);
        }
    }

    /// The hints that this replica keeps: target, key and data.
    pub(crate) fn hints(&self) -> impl Iterator<Item = (NodeId, KeyId, &KeyState)> {
        self.hints
            .hints
            .iter()
            .map(|((target, key), hint)| (*target, *key, &hint.held))
    }

    /// How many hints a crash would lose, in full or in part.
    pub(crate) fn hints_in_memory(&self) -> usize {
        self.hints
            .hints
            .values()
            .filter(|hint| hint.held != hint.on_disk)
            .count()
    }
}
