//! Applies commands, including the faults of replicas.
//!
//! ```text
//! check   refuses a command before it changes anything
//! error   the reasons for a refusal
//! orders  makes sure that a fact reports each order of an operator
//! ```

pub(super) mod check;
pub(super) mod error;
mod orders;

use std::sync::Arc;

use self::check::{CommandChecker, matching_partitions};
use super::{
    CommandError, Fact, Simulation, clients::state::ClientState, clients::state::OperationSource,
};
use crate::{
    action::{
        AdminTask, AntiEntropySchedule, Command, HealTarget, NodeFault, NodeStatus, PairSync,
        SettingChange, WorkloadSwitch,
    },
    base::{NodeId, SharedSort},
    net::Partition,
    protocol::{AdminCommand, DropReason, EventKind, Liveness, MessageKind, ReplicaEvent},
};

impl Simulation {
    /// Applies a command now, as one step, and appends its facts to `facts`.
    ///
    /// # Errors
    /// Fails if the command is impossible in the current state. A refused command changes nothing
    /// and does not count as a step.
    pub fn apply(&mut self, command: &Command, facts: &mut Vec<Fact>) -> Result<(), CommandError> {
        CommandChecker::new(self).check_command(command)?;
        self.step += 1;
        self.forecasts.clear();
        self.recording(facts, |simulation| {
            let broken_links = simulation.links_to_mend(command);
            let first_fact = simulation.facts.len();
            simulation.execute(command);
            simulation.record_order(command, first_fact);
            simulation.update_catch_up(command, &broken_links);
            if matches!(
                command,
                Command::Partition { .. } | Command::Heal(_) | Command::Fault(..)
            ) {
                simulation.update_jobs();
            }
            if simulation.transfer.is_some() && !matches!(command, Command::Submit(_)) {
                simulation.review_transfer();
            }
            if command.changes_config() {
                simulation.record(EventKind::ConfigChanged(Arc::new(command.clone())));
            }
        });
        Ok(())
    }

    /// Checks the commands of one external call without applying any.
    ///
    /// A call may remove a client, add a client and add a key, in this order, and then submit one
    /// operation of that client on that key.
    ///
    /// # Errors
    ///
    /// Returns the error of the first command that would be refused.
    pub fn check_call(&self, commands: &[Command]) -> Result<(), CommandError> {
        let leaving = if let Some(Command::Leave(client)) = commands.first() {
            Some(*client)
        } else {
            None
        };
        let checker = CommandChecker::new(self);
        commands.iter().try_for_each(|command| match command {
            Command::Join(newcomer) => checker.check_newcomer(newcomer, leaving),
            Command::Submit(request) => checker.check_operation(request),
            other => checker.check_command(other),
        })
    }

    fn execute(&mut self, command: &Command) {
        match command {
            Command::Submit(request) => {
                let seed_key = self.clients[request.client.index()].next_seed_key(request.client);
                self.workload.observe(request);
                self.submit(request, OperationSource::Command, seed_key);
            }
            Command::AddKey(name) => {
                Arc::make_mut(&mut self.keys).push(name);
                self.names.add_key(name);
                self.place_key(name);
            }
            Command::Partition { name, shape } => {
                if let Some(id) = self.partitions.start(name.clone(), shape.clone(), self.now) {
                    self.record(EventKind::PartitionStarted { id });
                }
            }
            Command::Heal(target) => self.heal(target),
            Command::Fault(fault, node) => {
                if *fault == NodeFault::Restart {
                    self.prepare_start(*node);
                }
                self.apply_node_fault(*fault, *node);
            }
            Command::Repair(node) => self.repair(*node),
            Command::Sync(sync) => self.sync(*sync),
            Command::Message { id, fault } => self.apply_message_fault(*id, *fault),
            Command::Copy(copy) => {
                if let Some(id) = self.find_copy(copy) {
                    self.apply_message_fault(id, copy.fault);
                }
            }
            Command::DropNext(message, client) => self.drop_next(*message, *client),
            Command::Skew { node, offset } => self.nodes[node.index()].skew = *offset,
            Command::SetLink { scope, change } => self.network.change(*scope, change),
            Command::Set(setting) => self.apply_setting(setting),
            Command::Join(newcomer) => {
                Arc::make_mut(&mut self.client_specs).push(newcomer.clone());
                self.names.add_client(&newcomer.name);
                self.clients.push(ClientState::new(newcomer));
            }
            Command::Leave(client) => self.leave(*client),
            Command::SetClient { client, change } => self.set_client(*client, change),
            Command::Promote(node, how) => {
                self.run_replica(
                    *node,
                    self.step,
                    ReplicaEvent::Admin(AdminCommand::Promote(*how)),
                );
            }
            Command::Admin(node, order) => {
                if order.task == AdminTask::StartDatabase {
                    self.prepare_start(*node);
                }
                let order = if self.settings.needs_replicaof() {
                    AdminCommand::Attach(order.primary)
                } else {
                    AdminCommand::Sql(*order)
                };
                self.run_replica(*node, self.step, ReplicaEvent::Admin(order));
            }
            Command::Cache(command) => self.apply_cache_command(*command),
            Command::Members(change) => self.change_members(change),
            Command::Workload(WorkloadSwitch::Start) => self.start_workload(None),
            Command::Traffic(traffic) => match traffic.level.pace() {
                Some(_) => self.start_workload(Some(Arc::clone(traffic))),
                None => self.workload.running = false,
            },
            Command::Workload(WorkloadSwitch::Stop) => self.workload.running = false,
        }
    }

    /// Takes the role of a primary from a SQL server that is about to start read-only.
    fn prepare_start(&mut self, node: NodeId) {
        if self.starts_read_only(node) {
            self.run_replica(
                node,
                self.step,
                ReplicaEvent::Admin(AdminCommand::Attach(None)),
            );
        }
    }

    fn heal(&mut self, target: &HealTarget) {
        for id in matching_partitions(&self.partitions, target) {
            if let Some(Partition { dropped, .. }) = self.partitions.heal(id) {
                self.record(EventKind::PartitionHealed { id, dropped });
            }
        }
    }

    fn repair(&mut self, only: Option<NodeId>) {
        for node in self.node_ids() {
            if only.is_none_or(|only| only == node) && self.is_up(node) && !self.is_replacing(node)
            {
                self.run_replica(node, 0, ReplicaEvent::Admin(AdminCommand::Repair));
            }
        }
    }

    fn sync(&mut self, sync: PairSync) {
        if !self.is_replacing(sync.from) {
            let order = AdminCommand::Sync(sync.to, sync.direction);
            self.run_replica(sync.from, 0, ReplicaEvent::Admin(order));
        }
    }

    fn apply_setting(&mut self, setting: &SettingChange) {
        match setting {
            SettingChange::LatencyPercent(percent) => self.network.latency_percent = *percent,
            SettingChange::Copies(copies) => {
                if self.scenario.follows_cassandra() || self.topology.changed.is_some() {
                    // With tokens, the first replica of a key stays the first even if N covers the whole ring.
                    self.members_mut().all_hold_everything = false;
                }
                self.settings.set_copies(copies);
            }
            SettingChange::WriteLevel(level) => self.settings.write_level = *level,
            SettingChange::ReadLevel(level) => self.settings.read_level = *level,
            SettingChange::AntiEntropy(settings) => {
                self.settings.anti_entropy = (*settings).into();
                self.start_gossip();
            }
            SettingChange::AntiEntropyAfterFault => {
                self.settings.anti_entropy = AntiEntropySchedule::AfterFault;
            }
            SettingChange::Timeout(timeout) => {
                self.settings.timeout = *timeout;
                self.settings.read_timeout = self.settings.read_timeout.and(Some(*timeout));
            }
            SettingChange::Cache(change) => return self.set_cache(change.as_deref()),
            SettingChange::Hints(_)
            | SettingChange::Apply { .. }
            | SettingChange::StandbyNames(_)
            | SettingChange::Protocol(_) => self.settings.protocol.apply_setting(setting),
        }

        for node in self.node_ids() {
            if self.settings.protocol.reloads_settings() && self.is_up(node) {
                self.run_replica(node, 0, ReplicaEvent::Admin(AdminCommand::Reload));
            }
        }
    }

    pub(super) fn apply_node_fault(&mut self, fault: NodeFault, node: NodeId) {
        match fault {
            NodeFault::Crash => self.crash(fault, node),
            NodeFault::Stop => {
                self.run_replica(node, 0, ReplicaEvent::ShutDown);
                if !self.replica_at(node).is_stopping() {
                    self.finish_stop(node);
                }
            }
            NodeFault::Restart => {
                if self.replica_at(node).is_stopping() {
                    self.finish_stop(node);
                }
                self.nodes[node.index()].status = NodeStatus::Up;
                self.nodes[node.index()].has_blank_disk = false;
                self.shared_liveness
                    .set(node, Liveness::Up, self.monotonic());
                self.record(EventKind::NodeFault {
                    node,
                    fault,
                    count: 0,
                });
                self.reset_liveness(node);
                self.run_replica(node, 0, ReplicaEvent::Restart);
            }
            NodeFault::Destroy => {
                if self.status(node) != NodeStatus::Crashed {
                    self.crash(NodeFault::Crash, node);
                }
                let hints = self.nodes[node.index()]
                    .replica
                    .leaderless()
                    .hints()
                    .count();
                self.run_replica(node, 0, ReplicaEvent::LoseDisk);
                self.nodes[node.index()].has_blank_disk = true;
                let count = u32::try_from(hints).unwrap_or(u32::MAX);
                self.record(EventKind::NodeFault { node, fault, count });
            }
            NodeFault::Freeze => {
                self.nodes[node.index()].status = NodeStatus::Frozen;
                self.nodes[node.index()].frozen_at = self.now;
                self.record(EventKind::NodeFault {
                    node,
                    fault,
                    count: 0,
                });
            }
            NodeFault::Thaw => self.thaw(node),
        }
    }

    /// Ends the process of a replica that shuts down cleanly.
    pub(super) fn finish_stop(&mut self, node: NodeId) {
        let last = self.nodes[node.index()].replica.last_heartbeat();
        for other in self.node_ids().filter(|other| *other != node) {
            if self.is_up(other) && !self.partitions.blocks(node, other) {
                self.run_replica(other, 0, ReplicaEvent::PeerShutdown { from: node, last });
            }
        }
        self.crash(NodeFault::Stop, node);
    }

    fn crash(&mut self, fault: NodeFault, node: NodeId) {
        let hints = self.nodes[node.index()]
            .replica
            .leaderless()
            .hints_in_memory();
        let count = if fault == NodeFault::Crash {
            u32::try_from(hints).unwrap_or(u32::MAX)
        } else {
            0
        };
        self.record(EventKind::NodeFault { node, fault, count });
        self.end_process(node);
    }

    /// Ends the process of `node`, which loses its memory, its unread messages and its requests.
    pub(super) fn end_process(&mut self, node: NodeId) {
        self.shared_liveness
            .set(node, Liveness::Down, self.monotonic());
        let unread = self.nodes[node.index()].kill_process();
        self.run_replica(node, 0, ReplicaEvent::Crash);
        for message in &unread {
            self.record_drop(message, DropReason::Down);
        }
        self.fail_pending_operations(node);
    }

    fn thaw(&mut self, node: NodeId) {
        let target = &mut self.nodes[node.index()];
        target.status = NodeStatus::Up;
        let mut queued = std::mem::take(&mut target.inbox);
        let count = u32::try_from(queued.len() + target.requests.len()).unwrap_or(u32::MAX);
        self.record(EventKind::NodeFault {
            node,
            fault: NodeFault::Thaw,
            count,
        });
        if self.settings.protocol.serves_requests_first_after_thaw() {
            self.deliver_queued_requests(node);
            queued.shared_sort_by_key(|message| message.label.kind != MessageKind::Forward);
        }
        let drops_expired = self.settings.protocol.drops_expired_requests();
        for message in &queued {
            if drops_expired && self.has_expired(message) {
                self.record_drop(message, DropReason::Expired);
            } else {
                self.deliver(message);
            }
        }

        self.deliver_queued_requests(node);
        let life = self.nodes[node.index()].life;
        for timer in std::mem::take(&mut self.nodes[node.index()].fired_timers) {
            self.on_timer(node, life, timer);
        }
    }
}
