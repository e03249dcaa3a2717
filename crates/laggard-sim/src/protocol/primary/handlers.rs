//! The implementation of [`ReplicaProtocol`] for a member of a replica set.

use std::{collections::VecDeque, sync::Arc};

use crate::{
    action::ClusterSettings,
    base::{NodeId, OperationId, ProgressVisitor},
    protocol::{
        AdminCommand, ClientRequest, Placement, ProtocolMessage, ReplicaRole, RoleKind, Timer,
        chain::ChainMaster,
        replica_protocol::{Reconfiguration, ReplicaContext, ReplicaProtocol},
    },
};

use super::{MemberRole, MemberState, ReplicaSetMember, member_context::MemberContext};

impl ReplicaSetMember {
    /// Lets the member act, then handles the messages between it and its own monitor.
    fn act(
        &mut self,
        replica: &mut ReplicaContext,
        run: impl FnOnce(&mut Self, &mut MemberContext),
    ) {
        let Some(policy) = replica.inputs.settings.primary() else {
            return;
        };
        let me = replica.me;
        let mut ctx = MemberContext {
            replica,
            policy,
            local_messages: VecDeque::new(),
        };
        run(self, &mut ctx);
        while let Some(message) = ctx.local_messages.pop_front() {
            self.on_message(me, &message, &mut ctx);
        }
        if ctx.is_mongodb() {
            self.after_event(&mut ctx);
        } else if self.awaited_at_exit.is_some() {
            self.exit_if_caught_up(&mut ctx);
        }
    }
}

impl ReplicaProtocol for ReplicaSetMember {
    fn start(&mut self, ctx: &mut ReplicaContext) {
        self.act(ctx, Self::start);
    }

    fn on_request(&mut self, request: &ClientRequest, ctx: &mut ReplicaContext) {
        let request = Arc::new(request.clone());
        self.act(ctx, |member, ctx| match ctx.policy.regions {
            Some(_) if request.is_read() => member.read_regional(&request, ctx),
            Some(_) => member.send_to_writer(&request, ctx),
            None => member.route(&request, ctx),
        });
    }

    fn on_message(&mut self, from: NodeId, body: &ProtocolMessage, ctx: &mut ReplicaContext) {
        if let ProtocolMessage::Primary(message) = body {
            self.act(ctx, |member, ctx| member.on_message(from, message, ctx));
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut ReplicaContext) {
        if let Timer::Primary(timer) = timer {
            self.act(ctx, |member, ctx| member.on_timer(timer, ctx));
        }
    }

    fn on_admin(&mut self, order: AdminCommand, ctx: &mut ReplicaContext) {
        match order {
            AdminCommand::Promote(how) => self.act(ctx, |member, ctx| member.promote(how, ctx)),
            AdminCommand::Detach => self.act(ctx, Self::detach),
            AdminCommand::Attach(primary) => {
                self.act(ctx, |member, ctx| member.attach(primary, ctx));
            }
            _ => {}
        }
    }

    fn shut_down(&mut self, ctx: &mut ReplicaContext) {
        self.act(ctx, |member, ctx| {
            member.save_snapshot(ctx);
            if ctx.is_mongodb() {
                member.begin_shutdown(ctx);
            } else if let Some(timeout) = ctx.policy.shutdown_timeout() {
                member.await_lagging_replicas(timeout, ctx);
            } else {
                member.hand_off(ctx);
            }
        });
    }

    fn crash(&mut self, ctx: &mut ReplicaContext) {
        self.act(ctx, Self::crash);
    }

    fn lose_disk(&mut self, ctx: &mut ReplicaContext) {
        self.act(ctx, Self::wipe);
    }

    fn restart(&mut self, ctx: &mut ReplicaContext) {
        self.act(ctx, Self::restart);
    }

    fn join(&mut self, primary: Option<NodeId>, ctx: &mut ReplicaContext) {
        self.act(ctx, |member, ctx| member.join(primary, ctx));
    }

    fn reconfigure(&mut self, me: NodeId, change: &Reconfiguration) {
        self.set_members(me, change);
    }

    /// Returns how many members are known to have the operation's write.
    fn abandon(&mut self, op: OperationId, _: &ClusterSettings, _: Placement) -> u16 {
        self.regional.abandon(op);
        if self.mongo.waiting_reads.remove(op).is_some() {
            return 1;
        }
        self.replicating_writes
            .remove(op)
            .map_or(0, |write| 1 + self.acknowledged(write.offset))
    }

    fn current_role(
        &self,
        me: NodeId,
        settings: &ClusterSettings,
        _: &ChainMaster,
    ) -> Option<ReplicaRole> {
        let kind = match (self.role, settings.regions()) {
            _ if settings.is_index(me) => RoleKind::Index,
            _ if self.state == MemberState::Arbiter => RoleKind::Arbiter,
            _ if self.state != MemberState::Ready => RoleKind::Recovering,
            (MemberRole::Primary, None) => RoleKind::Primary,
            (MemberRole::Primary, Some(_)) => RoleKind::RegionLeader,
            (MemberRole::Replica { of: Some(_) }, _) => RoleKind::Replica,
            (MemberRole::Replica { of: None }, None) => RoleKind::WithoutPrimary,
            (MemberRole::Replica { of: None }, Some(_)) => RoleKind::WithoutLeader,
        };
        Some(ReplicaRole::running(kind))
    }

    fn visit_progress(&mut self, visitor: &mut ProgressVisitor) {
        visitor.counter(&mut self.cron_count);
        self.contacts.visit_progress(visitor);
        visitor.instants(&mut self.last_connected);
        visitor.instant(&mut self.election.last_heard);
        for follower in &mut self.followers {
            visitor.instant(&mut follower.last_heard);
        }
        for upstream in &mut self.regional.upstreams {
            visitor.instant(&mut upstream.last_heard);
        }
        if let Some(monitor) = &mut self.monitor {
            monitor.visit_progress(visitor);
        }
    }

    fn weight(&self) -> usize {
        self.log.weight()
    }
}
