//! Applies commands.

mod check;
pub(super) mod error;

use std::sync::Arc;

use self::check::matching_partitions;
use super::{CommandError, Fact, Simulation, clients::state::ClientState};
use crate::{
    action::{ClientChange, Command, HealTarget, SettingChange, WorkloadSwitch},
    base::{ClientId, KeyId, NodeId},
    net::Partition,
    protocol::{AdminCommand, EventKind, ReplicaEvent},
};

impl Simulation {
    /// Applies a command now, as one step. A refused command changes nothing and counts as no step.
    pub fn apply(&mut self, command: &Command, facts: &mut Vec<Fact>) -> Result<(), CommandError> {
        self.check_command(command)?;
        self.step += 1;
        self.forecasts.clear();
        self.recording(facts, |simulation| {
            simulation.execute(command);
            if command.changes_config() {
                simulation.record(EventKind::ConfigChanged(Arc::new(command.clone())));
            }
        });
        Ok(())
    }

    fn execute(&mut self, command: &Command) {
        match command {
            Command::Submit(request) => {
                let seed_key = self.clients[request.client.index()].next_seed_key(request.client);
                self.submit(request, seed_key);
            }
            Command::AddKey(name) => {
                Arc::make_mut(&mut self.keys).push(Arc::clone(name));
                self.names.add_key(name);
            }
            Command::Partition { name, shape } => {
                if let Some(id) = self.partitions.start(name.clone(), shape.clone(), self.now) {
                    self.record(EventKind::PartitionStarted { id });
                }
            }
            Command::Heal(target) => self.heal(target),
            Command::Fault(fault, node) => self.apply_node_fault(*fault, *node),
            Command::Repair(node) => self.repair(*node),
            Command::Message { id, fault } => self.apply_message_fault(*id, *fault),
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
                self.run_replica(
                    *node,
                    self.step,
                    ReplicaEvent::Admin(AdminCommand::Sql(*order)),
                );
            }
            Command::Workload(WorkloadSwitch::Start) => self.start_workload(),
            Command::Workload(WorkloadSwitch::Stop) => self.workload.running = false,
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
        for node in self
            .node_ids()
            .filter(|node| only.is_none_or(|only| only == *node))
        {
            if self.is_up(node) {
                self.run_replica(node, 0, ReplicaEvent::Admin(AdminCommand::Repair));
            }
        }
    }

    fn apply_setting(&mut self, setting: &SettingChange) {
        match setting {
            SettingChange::LatencyPercent(percent) => self.network.latency_percent = *percent,
            SettingChange::Copies(copies) => self.settings.set_copies(copies),
            SettingChange::WriteLevel(level) => self.settings.write_level = *level,
            SettingChange::ReadLevel(level) => self.settings.read_level = *level,
            SettingChange::AntiEntropy(settings) => {
                self.settings.anti_entropy = *settings;
                self.start_gossip();
            }
            SettingChange::Timeout(timeout) => self.settings.timeout = *timeout,
            SettingChange::MinReplicas(_)
            | SettingChange::MaxLag(_)
            | SettingChange::Hints(_)
            | SettingChange::Apply { .. }
            | SettingChange::StandbyNames(_)
            | SettingChange::Protocol(_) => self.settings.protocol.apply_setting(setting),
        }
        for node in self.node_ids() {
            if self.settings.sql().is_some() && self.is_up(node) {
                self.run_replica(node, 0, ReplicaEvent::Admin(AdminCommand::Reload));
            }
        }
    }

    fn set_client(&mut self, client: ClientId, change: &ClientChange) {
        let state = &mut self.clients[client.index()];
        if let Some(node) = change.node {
            state.node = node;
            state.bound_to = node;
        }
        state.policy.apply(change);
        // Operations that waited for a dropped guarantee can go on.
        for node in self.node_ids() {
            if self.waiting_operations > 0 {
                self.resume_operations(node);
            }
        }
    }
}

impl Command {
    /// True for settings and names; false for actions on a client, a partition or a process.
    fn changes_config(&self) -> bool {
        matches!(
            self,
            Self::AddKey(_)
                | Self::Skew { .. }
                | Self::SetLink { .. }
                | Self::Set(_)
                | Self::Join(_)
                | Self::Leave(_)
                | Self::SetClient { .. }
                | Self::Workload(_)
        )
    }
}

impl KeyId {
    /// The key that the next [`Command::AddKey`] will add.
    pub fn next_free(keys: &[Arc<str>]) -> Self {
        Self(u32::try_from(keys.len()).unwrap_or(u32::MAX))
    }
}
