//! Checks a command before the simulation applies it, so that a refused command changes nothing.

use std::sync::Arc;

use laggard_support::text::is_unsafe_to_show;
use unicode_width::UnicodeWidthStr;

use crate::{
    action::{
        AdminOrder, AdminTask, AntiEntropy, CausalContext, ClientOperation, ClientSpec, Command,
        HealTarget, KeyOperation, LevelError, MessageFault, NodeFault, NodeStatus, OperationKind,
        PromotionMethod, ReplicationFactor, SessionMechanism, SettingChange, Traffic,
        WorkloadSwitch, WritePrecondition, WritePropagation,
    },
    base::{ClientId, KeyId, MessageId, NodeId, PartitionId, SimDuration, ZoneId},
    cache::{CacheChange, CacheCommand},
    net::{
        ActivePartitions, ClientCut, DeliveryOrder, LinkSelector, MAX_PARTITIONS, Partition,
        PartitionShape,
    },
    protocol::{
        primary::{IndexMisuse, MemberRole},
        program::NotForPrograms,
    },
    scenario::{
        DataFeature,
        limits::{
            MAX_CLIENTS, MAX_KEYS, MAX_NAME_LENGTH, MAX_REPLICAS, MAX_SPAN, MAX_TOTAL_CLIENTS,
        },
    },
    sim::{CommandError, Simulation},
};

/// The most disks that one replica may use in a run. Each disk adds an entry to the version
/// vectors.
const MAX_DISKS: usize = 32;

/// Returns true for names that people can see and use: no line breaks, and no characters that
/// change the direction of the text around them.
pub(in crate::sim) fn is_valid_name(name: &str) -> bool {
    name.width() > 0
        && !name.trim().is_empty()
        && name.chars().count() <= MAX_NAME_LENGTH
        && !name.chars().any(is_unsafe_to_show)
}

/// Fails with `error` unless `condition` holds.
fn ensure(condition: bool, error: CommandError) -> Result<(), CommandError> {
    if condition { Ok(()) } else { Err(error) }
}

pub(super) fn matching_partitions(
    partitions: &ActivePartitions,
    target: &HealTarget,
) -> Vec<PartitionId> {
    let matches = |partition: &&Partition| match target {
        HealTarget::All => true,
        HealTarget::One(id) => partition.id == *id,
        HealTarget::Named(name) => partition.name.as_ref() == Some(name),
    };
    partitions
        .active()
        .iter()
        .filter(matches)
        .map(|partition| partition.id)
        .collect()
}

/// Checks commands against the current state of a simulation.
pub(super) struct CommandChecker<'a> {
    simulation: &'a Simulation,
}

impl<'a> CommandChecker<'a> {
    pub(super) fn new(simulation: &'a Simulation) -> Self {
        Self { simulation }
    }

    pub(super) fn check_command(&self, command: &Command) -> Result<(), CommandError> {
        if self.simulation.settings.program().is_some() {
            NotForPrograms::check_command(command)?;
        }
        match command {
            Command::Submit(request) => self.check_request(request),
            Command::AddKey(name) => {
                ensure(
                    self.simulation.key_named(name).is_none(),
                    CommandError::KeyExists,
                )?;
                ensure(
                    self.simulation.keys.len() < MAX_KEYS,
                    CommandError::TooManyKeys(MAX_KEYS),
                )
            }
            Command::Partition { shape, .. } => self.check_partition(shape),
            Command::Heal(target) => {
                let error = match target {
                    HealTarget::Named(name) => CommandError::NoSuchPartition(name.to_string()),
                    HealTarget::All | HealTarget::One(_) => CommandError::NothingToHeal,
                };
                ensure(
                    !matching_partitions(self.simulation.partitions(), target).is_empty(),
                    error,
                )
            }
            Command::Fault(fault, node) => self.check_fault(*fault, *node),
            Command::Repair(node) => {
                ensure(
                    self.simulation.settings.protocol.has_no_leader(),
                    CommandError::LeaderlessOnly,
                )?;
                self.expect_up_if_named(*node)
            }
            Command::Sync(sync) => {
                ensure(
                    self.simulation.settings.protocol.has_no_leader(),
                    CommandError::LeaderlessOnly,
                )?;
                self.check_pair(sync.from, sync.to)?;
                self.expect_up(sync.from)
            }
            Command::Message { id, fault } => self.check_message_fault(*id, *fault),
            Command::Copy(copy) => {
                let id = self.simulation.find_copy(copy);
                self.check_message_fault(id.ok_or(CommandError::NoSuchCopy)?, copy.fault)
            }
            Command::DropNext(_, client) => self.expect_present(*client),
            Command::Cache(command) => self.check_cache_command(*command),
            Command::Promote(node, how) => self.check_promotion(*node, *how),
            Command::Admin(node, order) => self.check_order(*node, *order),
            Command::Members(change) => self.simulation.check_member_change(change),
            Command::Skew { node, .. } => self.check_node(*node),
            Command::SetLink { scope, .. } => self.check_scope(*scope),
            Command::Set(setting) => self.check_setting(setting),
            Command::Join(newcomer) => self.check_newcomer(newcomer, None),
            Command::Leave(client) => {
                self.expect_present(*client)?;
                ensure(
                    self.simulation.active_client_count() > 1,
                    CommandError::LastClient,
                )
            }
            Command::SetClient { client, change } => {
                self.expect_present(*client)?;
                if let Some(mechanism) = change.mechanism {
                    self.check_mechanism(mechanism)?;
                }
                self.check_feature(change.on_timeout.and_then(DataFeature::of_retries))?;
                self.reject_index(change.node, IndexMisuse::Home)?;
                self.check_nodes(change.node)
            }
            Command::Workload(switch) => self.check_workload(*switch),
            Command::Traffic(traffic) => self.check_traffic(traffic),
        }
    }

    fn check_feature(&self, needed: Option<DataFeature>) -> Result<(), CommandError> {
        Ok(self.simulation.scenario.check_feature(needed)?)
    }

    fn check_workload(&self, switch: WorkloadSwitch) -> Result<(), CommandError> {
        let has_traffic = self.simulation.traffic().is_some();
        if has_traffic && switch == WorkloadSwitch::Stop {
            return Ok(());
        }
        ensure(
            self.simulation.scenario.workload.is_some(),
            CommandError::NoWorkload,
        )?;
        let changes = (switch == WorkloadSwitch::Start) != self.simulation.workload.running;
        ensure(changes || has_traffic, CommandError::WorkloadUnchanged)
    }

    fn check_traffic(&self, traffic: &Traffic) -> Result<(), CommandError> {
        for key in &traffic.keys {
            ensure(
                key.index() < self.simulation.keys.len(),
                CommandError::NoSuchKey,
            )?;
        }
        traffic
            .clients
            .iter()
            .try_for_each(|client| self.expect_present(*client))
    }

    fn check_node(&self, node: NodeId) -> Result<(), CommandError> {
        ensure(
            node.index() < self.simulation.nodes.len(),
            CommandError::NoSuchReplica(node),
        )
    }

    fn check_nodes(&self, nodes: impl IntoIterator<Item = NodeId>) -> Result<(), CommandError> {
        nodes.into_iter().try_for_each(|node| self.check_node(node))
    }

    fn reject_index(&self, node: Option<NodeId>, misuse: IndexMisuse) -> Result<(), CommandError> {
        let is_index = node.is_some_and(|node| self.simulation.settings.is_index(node));
        ensure(!is_index, CommandError::Index(misuse))
    }

    fn check_use_of_index(&self, request: &ClientOperation) -> Result<(), CommandError> {
        if request.action != KeyOperation::Read {
            return self.reject_index(request.node, IndexMisuse::Write);
        }
        let client = self.simulation.clients.get(request.client.index());
        if client.is_some_and(|client| !client.policy.guarantees.is_empty()) {
            return self.reject_index(request.node, IndexMisuse::Session);
        }
        Ok(())
    }

    fn expect_up_if_named(&self, node: Option<NodeId>) -> Result<(), CommandError> {
        match node {
            Some(node) => self.expect_up(node),
            None => Ok(()),
        }
    }

    fn check_request(&self, request: &ClientOperation) -> Result<(), CommandError> {
        self.expect_present(request.client)?;
        ensure(
            request.key.index() < self.simulation.keys.len(),
            CommandError::NoSuchKey,
        )?;
        self.check_operation(request)
    }

    /// Checks an operation whose client and key need not exist yet.
    pub(super) fn check_operation(&self, request: &ClientOperation) -> Result<(), CommandError> {
        if self.simulation.settings.program().is_some() {
            NotForPrograms::check_operation(request)?;
        }
        if let Some(level) = request.level {
            let has_levels = self
                .simulation
                .settings
                .protocol
                .has_setting(&SettingChange::ReadLevel(level));
            ensure(has_levels, CommandError::LeaderlessOnly)?;
            match self
                .simulation
                .settings
                .check_level(level, request.action.kind())
            {
                // A level that is too high is allowed. The operation then fails when it runs.
                Ok(()) | Err(LevelError::TooHigh { .. }) => {}
                Err(error) => return Err(error.into()),
            }
        }

        let kind = self.simulation.settings.kind(request.key);
        match &request.action {
            KeyOperation::Read => {}
            KeyOperation::Write { stamp, .. } => {
                ensure(!kind.is_crdt(), CommandError::NotWritable(kind))?;
                self.check_feature(stamp.and(Some(DataFeature::ClientTimestamp)))?;
            }
            KeyOperation::Update(update) => {
                ensure(kind.supports(update), CommandError::UnsupportedUpdate(kind))?;
                if let Some(level) = request.level {
                    self.check_feature(DataFeature::of_write_level(level, &[kind]))?;
                }
            }
        }

        self.check_use_of_index(request)?;
        self.check_precondition(request)?;
        self.check_ttl(&request.action)?;
        if self.simulation.settings.regions().is_some() && request.wait.is_some() {
            return Err(LevelError::WritesByMajority.into());
        }
        ensure(
            request.wait.is_none() || self.simulation.settings.protocol.accepts_replica_wait(),
            CommandError::NoSuchSetting,
        )?;
        self.check_nodes(request.node)
    }

    fn check_ttl(&self, action: &KeyOperation) -> Result<(), CommandError> {
        let KeyOperation::Write {
            value,
            ttl: Some(ttl),
            ..
        } = action
        else {
            return Ok(());
        };
        ensure(
            self.simulation.settings.has_expiry(),
            CommandError::NoExpiry,
        )?;
        let is_valid = !value.is_tombstone() && *ttl > SimDuration::ZERO && *ttl <= MAX_SPAN;
        ensure(is_valid, CommandError::InvalidTtl)
    }

    fn check_precondition(&self, request: &ClientOperation) -> Result<(), CommandError> {
        let KeyOperation::Write {
            context: CausalContext::Conditional(precondition),
            ..
        } = &request.action
        else {
            return Ok(());
        };
        ensure(
            self.simulation.settings.has_conditional_writes(request.key),
            CommandError::NoConditionalWrites,
        )?;
        let client = self.simulation.clients.get(request.client.index());
        let known = client.is_some_and(|client| client.session.has_used(request.key));
        ensure(
            known || *precondition != WritePrecondition::LastRead,
            CommandError::NoKnownVersion,
        )
    }

    fn check_partition(&self, shape: &PartitionShape) -> Result<(), CommandError> {
        ensure(
            self.simulation.partitions.active().len() < MAX_PARTITIONS,
            CommandError::TooManyPartitions,
        )?;
        match shape {
            PartitionShape::Groups(groups) => self.check_nodes(groups.iter().flatten().copied()),
            PartitionShape::Isolate(node) => self.check_node(*node),
            PartitionShape::Link(a, b) | PartitionShape::OneWay { from: a, to: b } => {
                self.check_pair(*a, *b)
            }
            PartitionShape::GroupsWithClients { groups, clients } => {
                self.check_nodes(groups.iter().flatten().copied())?;
                self.expect_all_present(&clients.concat())
            }
            PartitionShape::Clients(cut) => {
                if let ClientCut::Link { node, .. } = cut {
                    self.check_node(*node)?;
                }
                self.expect_all_present(cut.clients())
            }
        }
    }

    fn expect_all_present(&self, clients: &[ClientId]) -> Result<(), CommandError> {
        clients
            .iter()
            .try_for_each(|client| self.expect_present(*client))
    }

    fn check_scope(&self, scope: LinkSelector) -> Result<(), CommandError> {
        match scope {
            LinkSelector::All => Ok(()),
            LinkSelector::Between(a, b) | LinkSelector::OneWay { from: a, to: b } => {
                self.check_pair(a, b)
            }
        }
    }

    fn check_pair(&self, a: NodeId, b: NodeId) -> Result<(), CommandError> {
        self.check_node(a)?;
        self.check_node(b)?;
        ensure(a != b, CommandError::SameReplica)
    }

    fn check_setting(&self, setting: &SettingChange) -> Result<(), CommandError> {
        let protocol = &self.simulation.settings.protocol;
        let needs_a_primary = setting.needs_a_primary();
        let error = match (needs_a_primary, protocol.has_primary()) {
            (false, _) => CommandError::LeaderlessOnly,
            (true, false) => CommandError::NoPrimary,
            (true, true) => CommandError::NoSuchSetting,
        };
        ensure(protocol.has_setting(setting), error)?;
        match setting {
            SettingChange::Copies(copies) => self.check_copies(copies),
            SettingChange::WriteLevel(level) => {
                let settings = &self.simulation.settings;
                settings.check_level(*level, OperationKind::Write)?;
                self.check_feature(DataFeature::of_write_level(*level, &settings.kinds))
            }
            SettingChange::ReadLevel(level) => Ok(self
                .simulation
                .settings
                .check_level(*level, OperationKind::Read)?),
            SettingChange::AntiEntropyAfterFault => {
                let is_gossip = self.simulation.settings.propagation == WritePropagation::Gossip;
                ensure(!is_gossip, CommandError::GossipAfterFault)
            }
            SettingChange::AntiEntropy(Some(AntiEntropy { every, .. })) => {
                ensure(*every > SimDuration::ZERO, CommandError::ZeroPeriod)
            }
            SettingChange::Cache(Some(change)) => self.check_cache_change(change),
            SettingChange::Apply { standby, .. } => self.check_nodes(*standby),
            SettingChange::StandbyNames(names) => {
                self.check_nodes(names.standbys.iter().flatten().copied())
            }
            SettingChange::LatencyPercent(_)
            | SettingChange::Timeout(_)
            | SettingChange::AntiEntropy(None)
            | SettingChange::Hints(_)
            | SettingChange::Cache(None)
            | SettingChange::Protocol(_) => Ok(()),
        }
    }

    fn check_cache_change(&self, change: &CacheChange) -> Result<(), CommandError> {
        self.reject_index(self.simulation.settings.index(), IndexMisuse::Cache)?;
        ensure(
            !change.needs_primary() || self.simulation.settings.can_read_at_primary(),
            CommandError::NoPrimaryToLoadFrom,
        )?;
        let before = self.simulation.settings.cache.clone().unwrap_or_default();
        ensure(
            !change.applied_to(&before).broadcasts_nothing(),
            CommandError::NothingToBroadcast,
        )?;
        let mut change = change.clone();
        self.check_nodes(change.nodes_mut().into_iter().map(|node| *node))
    }

    fn check_cache_command(&self, command: CacheCommand) -> Result<(), CommandError> {
        ensure(
            self.simulation.settings.cache.is_some(),
            CommandError::NoCache,
        )?;
        let check_key = |key: KeyId| {
            ensure(
                key.index() < self.simulation.keys.len(),
                CommandError::NoSuchKey,
            )
        };
        match command {
            CacheCommand::Fault(fault) => {
                if let Some(client) = fault.client {
                    self.expect_present(client)?;
                }
                if let Some(key) = fault.key {
                    check_key(key)?;
                }
                self.simulation.check_cache_fault(&fault)
            }
            CacheCommand::Evict(key, _) => check_key(key),
            CacheCommand::FailOver => ensure(
                !self.simulation.scenario.has_several_caches(),
                CommandError::FailoverOfSeveralCaches,
            ),
            CacheCommand::Stop(_) | CacheCommand::Restart(_) => Ok(()),
        }
    }

    /// Checks a new replication factor N. The change must not switch between a single ring and a
    /// ring for each zone, because the consistency levels in use depend on that layout.
    fn check_copies(&self, copies: &ReplicationFactor) -> Result<(), CommandError> {
        self.simulation.expect_no_transfer()?;
        // Cassandra only warns about an N above the number of nodes.
        let limit = if self.simulation.scenario.follows_cassandra() {
            MAX_REPLICAS
        } else {
            self.simulation.topology.member_count()
        };
        let (fits, zones) = match copies {
            ReplicationFactor::InAll(n) => ((1..=limit).contains(&usize::from(*n)), 0),
            ReplicationFactor::PerZone(zones) => {
                let members = |zone| self.simulation.zone_members(ZoneId::at(zone)).len();
                let fits = zones
                    .iter()
                    .enumerate()
                    .all(|(zone, n)| usize::from(*n) <= members(zone));
                (fits && copies.total() > 0, zones.len())
            }
        };
        let error = match self.simulation.settings.per_zone.len() {
            0 => CommandError::InvalidReplicationFactor,
            _ => CommandError::InvalidZoneReplicationFactor,
        };
        ensure(
            fits && zones == self.simulation.settings.per_zone.len(),
            error,
        )
    }

    /// Checks a client that wants to join. The name and the slot of the client `leaving` count as
    /// free.
    pub(super) fn check_newcomer(
        &self,
        newcomer: &ClientSpec,
        leaving: Option<ClientId>,
    ) -> Result<(), CommandError> {
        let name = &newcomer.name;
        let is_taken = self
            .simulation
            .client_named(name)
            .is_some_and(|client| Some(client) != leaving)
            || self
                .simulation
                .names
                .replicas()
                .iter()
                .any(|replica| replica.name == *name || replica.zone.as_ref() == Some(name));
        ensure(is_valid_name(name), CommandError::InvalidName)?;
        ensure(!is_taken, CommandError::NameTaken(Arc::clone(name)))?;
        ensure(
            leaving.is_some() || self.simulation.active_client_count() < MAX_CLIENTS,
            CommandError::TooManyClients,
        )?;
        ensure(
            self.simulation.clients.len() < MAX_TOTAL_CLIENTS,
            CommandError::TooManyJoined,
        )?;
        self.check_node(newcomer.node)?;
        self.reject_index(Some(newcomer.node), IndexMisuse::Home)?;
        self.check_mechanism(newcomer.policy.mechanism)?;
        self.check_feature(DataFeature::of_retries(newcomer.policy.on_timeout))?;

        // If the protocol makes every write wait for a majority, a client's level applies only to
        // its reads.
        if let Some(level) = newcomer.write_level
            && self
                .simulation
                .settings
                .check_level(level, OperationKind::Write)
                != Err(LevelError::WritesByMajority)
        {
            self.check_client_level(&SettingChange::WriteLevel(level))?;
        }
        if let Some(level) = newcomer.read_level {
            self.check_client_level(&SettingChange::ReadLevel(level))?;
        }
        Ok(())
    }

    fn check_mechanism(&self, mechanism: SessionMechanism) -> Result<(), CommandError> {
        let needs_quorum = mechanism == SessionMechanism::Quorum;
        ensure(
            !(needs_quorum && self.simulation.settings.has_separate_databases()),
            LevelError::AnswersAlone.into(),
        )
    }

    /// Checks the level of a client. A protocol without levels ignores it.
    fn check_client_level(&self, level: &SettingChange) -> Result<(), CommandError> {
        if self.simulation.settings.protocol.has_setting(level) {
            self.check_setting(level)?;
        }
        Ok(())
    }

    fn expect_present(&self, client: ClientId) -> Result<(), CommandError> {
        let spec = self
            .simulation
            .client_specs
            .get(client.index())
            .ok_or(CommandError::NoSuchClient)?;
        ensure(
            self.simulation.has_client(client),
            CommandError::HasLeft(Arc::clone(&spec.name)),
        )
    }

    fn check_promotion(&self, node: NodeId, how: PromotionMethod) -> Result<(), CommandError> {
        self.expect_up(node)?;
        if let Some((why, _)) = self.simulation.settings.protocol.promotion_error(how) {
            return Err(CommandError::PromotionForbidden(why));
        }
        if let Some(server) = self.simulation.sql_server(node) {
            ensure(!server.takes_writes(), CommandError::AlreadyPrimary)?;
            return server
                .promotion_error()
                .map_or(Ok(()), |why| Err(CommandError::OrderRefused(why)));
        }
        let member = self
            .simulation
            .member(node)
            .ok_or(CommandError::NoPrimary)?;
        ensure(
            !self.simulation.settings.protocol.is_managed_service(),
            CommandError::LeaderElected,
        )?;
        ensure(
            member.role != MemberRole::Primary,
            CommandError::AlreadyPrimary,
        )?;
        let policy = self.simulation.settings.primary();
        match policy.and_then(|policy| member.candidacy_error(node, policy)) {
            Some(why) => Err(CommandError::PromotionForbidden(why)),
            None => Ok(()),
        }
    }

    /// Checks Redis's `REPLICAOF`. A server that is down gets it in its configuration file.
    fn check_replicaof(&self, node: NodeId, primary: Option<NodeId>) -> Result<(), CommandError> {
        let primary =
            primary
                .filter(|primary| *primary != node)
                .ok_or(CommandError::OrderRefused(
                    "name another server as its primary",
                ))?;
        for server in [node, primary] {
            self.simulation.expect_member(server)?;
        }
        if self.simulation.status(node) == NodeStatus::Crashed {
            return Ok(());
        }
        self.expect_up(node)
    }

    fn check_order(&self, node: NodeId, order: AdminOrder) -> Result<(), CommandError> {
        if order.task == AdminTask::Follow && self.simulation.settings.needs_replicaof() {
            return self.check_replicaof(node, order.primary);
        }
        let policy = self
            .simulation
            .settings
            .sql()
            .ok_or(CommandError::OrderRefused("it is not a SQL server"))?;
        self.check_nodes(order.primary)?;
        self.check_node(node)?;

        // These tasks change the network or a file, so the server need not run.
        let is_passive = matches!(order.task, AdminTask::CutEtcd | AdminTask::HealEtcd)
            || order.task == AdminTask::Follow
                && self.simulation.status(node) == NodeStatus::Crashed;
        if !is_passive {
            self.expect_up(node)?;
        }

        let error = policy
            .task_error(order.task)
            .map(|(why, _)| why)
            .or_else(|| self.simulation.order_error(node, order));
        error.map_or(Ok(()), |why| Err(CommandError::OrderRefused(why)))
    }

    fn expect_up(&self, node: NodeId) -> Result<(), CommandError> {
        self.check_node(node)?;
        let status = self.simulation.status(node);
        ensure(
            status == NodeStatus::Up,
            CommandError::ReplicaUnavailable(status),
        )
    }

    fn check_fault(&self, fault: NodeFault, node: NodeId) -> Result<(), CommandError> {
        self.check_node(node)?;
        self.reject_index(Some(node), IndexMisuse::Fault)?;
        self.simulation.check_member_fault(fault, node)?;
        if fault == NodeFault::Restart && self.simulation.replica_at(node).is_stopping() {
            // The restart cuts the shutdown short.
            return Ok(());
        }
        let info = fault.info();
        let status = self.simulation.status(node);
        if !info.applies_to.contains(&status) {
            return Err(match info.applies_to[0] {
                NodeStatus::Up if status == info.status_after => {
                    CommandError::AlreadyInStatus(status)
                }
                NodeStatus::Up => CommandError::ReplicaUnavailable(status),
                needed => CommandError::NotInStatus(needed),
            });
        }

        let forgets = fault == NodeFault::Crash
            && self
                .simulation
                .settings
                .protocol
                .changes_actor_after_crash();
        if fault.destroys_disk() || forgets {
            self.check_disks(node)
        } else {
            Ok(())
        }
    }

    /// Checks that the replica may lose another disk.
    fn check_disks(&self, node: NodeId) -> Result<(), CommandError> {
        let room = usize::from(u16::MAX) / self.simulation.nodes.len();
        let disks = usize::from(self.simulation.replica_at(node).store().disks_lost()) + 1;
        ensure(disks < MAX_DISKS.min(room), CommandError::TooManyDisks)
    }

    fn check_message_fault(&self, id: MessageId, fault: MessageFault) -> Result<(), CommandError> {
        let is_held = self.simulation.find_held(id).is_some();
        ensure(
            !is_held || fault != MessageFault::Hold,
            CommandError::AlreadyHeld,
        )?;

        let in_flight = self
            .simulation
            .arrivals()
            .map(|(_, message)| message)
            .find(|message| message.id == id);
        ensure(is_held || in_flight.is_some(), CommandError::NoSuchMessage)?;
        ensure(
            fault != MessageFault::Delay(SimDuration::ZERO),
            CommandError::ZeroDelay,
        )?;
        if let Some(message) = in_flight.or_else(|| {
            self.simulation
                .held_messages()
                .find(|message| message.id == id)
        }) {
            // Requests, answers, votes and probes are independent messages, which others may
            // overtake. Messages of a replication stream must stay in order.
            let header = message.body.header();
            ensure(
                !header.is_on_replication_channel(),
                CommandError::PartOfStream,
            )?;
            ensure(
                header.channel.is_none() || fault != MessageFault::Duplicate,
                CommandError::NoDuplicates,
            )?;
        }

        // A held message has already been overtaken by others, so the link's delivery order does
        // not matter.
        let Some(message) = in_flight else {
            return Ok(());
        };
        let keeps_order = self
            .simulation
            .network
            .profile(message.from, message.to)
            .order
            == DeliveryOrder::Fifo;
        let may_reorder = !matches!(fault, MessageFault::Drop | MessageFault::Duplicate);
        ensure(!(keeps_order && may_reorder), CommandError::FifoLink)
    }
}
