//! Clients' requests in a replica set. The primary executes them and waits for replicas. Other
//! members forward or refuse them.
//!
//! `WAIT` (Redis) and a write concern (MongoDB) both wait until enough replicas have acknowledged
//! the offset of the write. After its timeout, `WAIT` answers with the number of replicas so far,
//! while a write concern lets the client time out. Neither undoes the write.

use std::{mem, sync::Arc};

use crate::{
    action::{
        ConsistencyLevel, DisconnectedReads, KeyOperation, NonPrimaryWrites, PrimaryAccess,
        ReadPreference,
    },
    base::{OperationId, SimDuration, WriteId},
    data::{ConflictResolution, Version},
    protocol::{
        ClientRequest, OperationOutcome,
        in_order::{failed_condition, next_version},
    },
};

use super::{
    MemberRole, MemberTimer, MongoError, ReplicaSetMember, ReplicaSetMessage, expiry::deadline,
    member_context::MemberContext, regional::reject_outdated, replica::ReplicatingWrite,
};

/// The time after which a primary forgets a forwarded write. The primary does not learn when the
/// client gives up, so this limit is longer than any client waits.
const FORWARDED_WAIT_LIMIT: SimDuration = SimDuration::secs(3_600);

impl ReplicaSetMember {
    /// Executes the request of a client here, forwards it to the primary, or refuses it.
    pub(super) fn route(&mut self, request: &Arc<ClientRequest>, ctx: &mut MemberContext) {
        let answers_reads = ctx.policy.reads_from == ReadPreference::Any;
        let redirects = ctx.policy.writes_elsewhere == NonPrimaryWrites::Redirect;
        match self.role {
            MemberRole::Primary => self.execute(request, ctx),
            MemberRole::Replica { .. }
                if answers_reads && request.is_read() && !self.has_usable_data() =>
            {
                let error = MongoError::NoUsableData(self.state);
                ctx.reply(request.op, OperationOutcome::Mongo(error));
            }
            MemberRole::Replica { .. } if answers_reads && request.is_read() => {
                let is_connected = self.has_live_primary(ctx);
                let answer = if !is_connected && ctx.policy.cut_off == DisconnectedReads::Refuse {
                    OperationOutcome::PrimaryUnreachable
                } else if self.is_loading(ctx) {
                    OperationOutcome::Loading
                } else {
                    self.read(request, ctx)
                };
                self.answer_read(request, answer, ctx);
            }
            MemberRole::Replica { of: Some(primary) }
                if ctx.is_mongodb() && !ctx.is_believed_up(primary) =>
            {
                ctx.reply(request.op, OperationOutcome::NotPrimary { primary: None });
            }
            MemberRole::Replica { of: Some(primary) } if redirects => {
                ctx.send(primary, ReplicaSetMessage::Forward(Arc::clone(request)));
            }
            MemberRole::Replica { of: primary } => {
                ctx.reply(request.op, OperationOutcome::NotPrimary { primary });
            }
        }
    }

    /// Handles a request that another member has forwarded.
    pub(super) fn on_forward(&mut self, request: &Arc<ClientRequest>, ctx: &mut MemberContext) {
        match self.role {
            MemberRole::Primary => match self.remote_writer(ctx) {
                Some(to) => ctx.send(to, ReplicaSetMessage::Forward(Arc::clone(request))),
                None => self.execute(request, ctx),
            },
            MemberRole::Replica { of: primary } => {
                reply(request, OperationOutcome::NotPrimary { primary }, ctx);
            }
        }
    }

    /// Executes a request as the primary.
    fn execute(&mut self, request: &Arc<ClientRequest>, ctx: &mut MemberContext) {
        self.delete_if_expired(request.key, ctx);
        if request.is_read() && ctx.uses_timestamps() {
            self.confirm_read(request, ctx);
        } else if request.is_read() {
            let answer = self.read(request, ctx);
            self.answer_read(request, answer, ctx);
        } else if self.awaited_at_exit.is_some() {
            // Redis pauses the write, and its client waits until the connection closes.
        } else if self.is_stopping() {
            reply(request, OperationOutcome::NotPrimary { primary: None }, ctx);
        } else if let Some(earlier) = surviving_attempt(request, ctx) {
            self.await_replicas(request, earlier, ctx);
        } else if let Some(earlier) = ctx.recognise(request) {
            self.await_replicas(request, earlier.id, ctx);
            // The replicas may have acknowledged the log already.
            self.answer_acknowledged(ctx);
        } else if ctx.policy.access == PrimaryAccess::ReadOnly {
            reply(request, OperationOutcome::ReadOnly { primary: ctx.me }, ctx);
        } else if let Some(handover) = &mut self.handover {
            handover.paused.push(Arc::clone(request));
        } else if let Some(answer) = failed_condition(request, ctx.store.held(request.key)) {
            reply(request, answer, ctx);
        } else {
            self.write(request, ctx);
        }
    }

    /// Executes a client's write as the primary, unless too few replicas or regions keep up.
    fn write(&mut self, request: &Arc<ClientRequest>, ctx: &mut MemberContext) {
        let op = request.op;
        let required = ctx.policy.min_replicas;
        if required > 0 {
            let good = self.good_replicas(ctx.policy.max_lag, ctx);
            if good < required {
                let answer = OperationOutcome::NoReplicas { good, required };
                return reply(request, answer, ctx);
            }
        }
        if let Some(region) = self.throttled_by(ctx) {
            return reply(request, OperationOutcome::Throttled { region }, ctx);
        }

        let Some(version) = self.new_version(request, ctx) else {
            return;
        };
        let version = ctx.accept(op, version);
        if ctx.uses_timestamps() && reject_outdated(&version, ctx) {
            return reply(request, OperationOutcome::Written(version.id), ctx);
        }
        self.append_and_stream(&version, ctx);
        self.track_unreplicated(ctx);
        self.await_replicas(request, version.id, ctx);
    }

    /// Answers a write once enough replicas have the log as it is now.
    fn await_replicas(
        &mut self,
        request: &Arc<ClientRequest>,
        write: WriteId,
        ctx: &mut MemberContext,
    ) {
        let op = request.op;
        let is_retry = request.earlier_attempt.is_some();
        let offset = self.log.end();
        let request = Arc::clone(request);
        let write = ReplicatingWrite {
            write,
            offset,
            request,
        };
        if write.required_replicas() == 0 && self.is_replicated_enough(offset, ctx) {
            write.answer(0, ctx);
            return self.advance_commit(ctx);
        }

        let timeout = match write.request.wait {
            Some(wait) => wait.timeout,
            // If the client asked this member directly, the member learns when the client gives up,
            // and so needs no limit.
            None if write.request.client == ctx.me => SimDuration::ZERO,
            None => FORWARDED_WAIT_LIMIT,
        };
        self.request_acks(ctx);
        self.replicating_writes.insert(op, write);
        self.advance_commit(ctx);
        if is_retry {
            // The replicas may have acknowledged this offset already.
            self.answer_acknowledged(ctx);
        }
        if timeout > SimDuration::ZERO {
            ctx.set_timer(MemberTimer::WaitTimeout(op), timeout);
        }
    }

    /// Returns the version of a client's write, under the actor of this leadership, or `None` for a
    /// read.
    fn new_version(&self, request: &ClientRequest, ctx: &mut MemberContext) -> Option<Version> {
        let mut version = next_version(request, ctx)?;
        version.expires = request.action.ttl().map(|ttl| deadline(ttl, ctx));
        version.dot.actor = ctx
            .inputs
            .placement
            .actors()
            .actor(ctx.me, self.leaderships.saturating_sub(1));
        if ctx.uses_timestamps() {
            // The leader's previous write precedes this one, even if that write lost to a write
            // from another region.
            version
                .context
                .raise(version.dot.actor, version.dot.counter - 1);
            // The other regions would ignore a write whose timestamp is older than that of the
            // version that it replaces. The real service does not document what it does if a clock
            // is behind. The simulated leader chooses a timestamp that is later than the stored
            // version's.
            let has_own_stamp =
                matches!(*request.action, KeyOperation::Write { stamp: Some(_), .. });
            if !has_own_stamp && let Some(last) = ctx.store.held(request.key).versions().first() {
                version.stamp = version.stamp.max(last.stamp.next());
            }
            if !has_own_stamp && let Some(known) = request.token_stamp {
                version.stamp = version.stamp.max(known.next());
            }
        }
        Some(version)
    }

    /// Answers the clients whose writes enough replicas have now acknowledged.
    pub(super) fn answer_acknowledged(&mut self, ctx: &mut MemberContext) {
        let done = self.replicating_writes.ids(|write| {
            self.acknowledged(write.offset) >= write.required_replicas()
                && !self.lacks_majority(write, ctx)
                && self.is_replicated_enough(write.offset, ctx)
        });
        for op in done {
            if let Some(write) = self.replicating_writes.remove(op) {
                write.answer(self.acknowledged(write.offset), ctx);
            }
        }
    }

    /// Returns true if a MongoDB write with `w: majority` is not on a majority of the current voters.
    /// A new member may have got its vote since the write began.
    fn lacks_majority(&self, write: &ReplicatingWrite, ctx: &MemberContext) -> bool {
        let request = &write.request;
        ctx.is_mongodb()
            && request.wait.is_none()
            && matches!(
                request.level,
                ConsistencyLevel::Quorum | ConsistencyLevel::Majority
            )
            && usize::from(self.acknowledged(write.offset)) + 1
                < ctx.policy.write_majority(&self.group)
    }

    /// Stops waiting for replicas after a write's timeout. `WAIT` answers with the number of
    /// replicas so far.
    pub(super) fn on_wait_timeout(&mut self, op: OperationId, ctx: &mut MemberContext) {
        let Some(write) = self.replicating_writes.remove(op) else {
            return;
        };
        if write.request.wait.is_some() {
            write.answer(self.acknowledged(write.offset), ctx);
        }
    }

    /// Closes the connections of clients in `WAIT`, because the member is no longer primary. A
    /// client with a write concern gets an error under MongoDB's rules, and otherwise no answer.
    pub(super) fn disconnect_waiting(&mut self, ctx: &mut MemberContext) {
        for (_, write) in mem::take(&mut self.replicating_writes).iter() {
            if write.request.wait.is_some() {
                reply(&write.request, OperationOutcome::Disconnected, ctx);
            } else if ctx.is_mongodb() {
                let error = OperationOutcome::Mongo(MongoError::SteppedDown);
                reply(&write.request, error, ctx);
            }
        }
    }
}

impl ReplicatingWrite {
    /// Returns how many replicas the client waits for, the primary not counted.
    fn required_replicas(&self) -> u16 {
        let ClientRequest {
            wait, block_for, ..
        } = &*self.request;
        wait.map_or(block_for.count.saturating_sub(1), |wait| wait.replicas)
    }

    fn answer(&self, replicas: u16, ctx: &mut MemberContext) {
        let write = self.write;
        let answer = match self.request.wait {
            Some(wait) => OperationOutcome::Waited {
                write,
                replicas,
                wanted: wait.replicas,
            },
            None => OperationOutcome::Written(write),
        };
        reply(&self.request, answer, ctx);
    }
}

/// Returns the write that an earlier attempt of `request` made, if this member's log has it.
fn surviving_attempt(request: &ClientRequest, ctx: &MemberContext) -> Option<WriteId> {
    let earlier = request.earlier_attempt.as_ref()?;
    let held = ctx.store.held(request.key);
    held.reflects(earlier, ConflictResolution::LogOrder)
        .then_some(earlier.id)
}

/// Answers a client through the member to which the client sent its request.
pub(super) fn reply(request: &ClientRequest, answer: OperationOutcome, ctx: &mut MemberContext) {
    let ClientRequest { op, client, .. } = *request;
    if client == ctx.me {
        ctx.reply(op, answer);
    } else {
        ctx.send(client, ReplicaSetMessage::ForwardReply { op, answer });
    }
}
