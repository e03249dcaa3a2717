//! Applies commands. Each is checked first: a refused command changes nothing.

use std::{mem, sync::Arc};

use thiserror::Error;
use unicode_width::UnicodeWidthStr;

use crate::{
    action::{
        AntiEntropy, CausalContext, ClientChange, ClientOperation, ClientSpec, Command, ConsistencyLevel,
        HealTarget, KeyOperation, LevelError, OperationKind, PromotionMethod, ReplicationFactor,
        SettingChange, WorkloadSwitch, WritePrecondition, WritePropagation,
    },
    base::{ClientId, KeyId, NodeId, PartitionId, SimDuration, ZoneId},
    data::ValueKind,
    net::{LinkSelector, MAX_PARTITIONS, Partition, PartitionShape},
    protocol::{AdminCommand, primary::MemberRole},
    scenario::limits::{MAX_CLIENTS, MAX_KEYS, MAX_NAME_LENGTH, MAX_TOTAL_CLIENTS},
};

use super::{EventKind, Fact, NodeStatus, Simulation, client::ClientState};

/// The reason why a command was refused.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum CommandError {
    #[error("there is no such replica in this cluster")]
    NoSuchReplica(NodeId),
    #[error("no such client")]
    NoSuchClient,
    #[error("no such key")]
    NoSuchKey,
    #[error("that key holds a {}: it cannot be written, only updated", .0.name())]
    NotWritable(ValueKind),
    #[error("a {} cannot do that: {}", .0.name(), allowed_operations(*.0))]
    UnsupportedUpdate(ValueKind),
    #[error("that key exists already")]
    KeyExists,
    #[error("a run has at most {0} keys")]
    TooManyKeys(usize),
    #[error("a name has 1 to {MAX_NAME_LENGTH} visible characters on one line")]
    InvalidName,
    #[error("{0} is taken: choose another name")]
    NameTaken(Arc<str>),
    #[error("a run has at most {MAX_CLIENTS} clients at once")]
    TooManyClients,
    #[error(
        "{MAX_TOTAL_CLIENTS} clients have joined, and a run takes no more: open the preset anew (Ctrl-O)"
    )]
    TooManyJoined,
    #[error("{0} has left")]
    HasLeft(Arc<str>),
    #[error("the last client cannot leave")]
    LastClient,
    #[error("there is no partition")]
    NothingToHeal,
    #[error("no partition is called {0}")]
    NoSuchPartition(String),
    #[error("there are too many partitions already: heal one first")]
    TooManyPartitions,
    #[error("that replica is {} already", .0.labels().0)]
    AlreadyInStatus(NodeStatus),
    #[error("that replica is not {}", .0.labels().0)]
    NotInStatus(NodeStatus),
    #[error("that replica is {}{}", .0.labels().0, recovery_hint(*.0))]
    ReplicaUnavailable(NodeStatus),
    #[error("that replica has lost too many disks already")]
    TooManyDisks,
    #[error("a link needs two different replicas")]
    SameReplica,
    #[error(transparent)]
    Level(#[from] LevelError),
    #[error("replicas follow one order of writes here: this is for replicas that are equals")]
    LeaderlessOnly,
    #[error("N is from 1 to the number of replicas")]
    InvalidReplicationFactor,
    #[error("here each zone has its own N, up to the number of its replicas")]
    InvalidZoneReplicationFactor,
    #[error("writes travel by anti-entropy alone here: it cannot be turned off")]
    NeedsAntiEntropy,
    #[error("anti-entropy needs a period above 0")]
    ZeroPeriod,
    #[error("no replica is primary under this protocol")]
    NoPrimary,
    #[error("each region elects its leader by majority itself")]
    LeaderElected,
    #[error("conditional writes need a leader that judges them: lightweight transactions are not modelled")]
    NoConditionalWrites,
    #[error("that client has neither read nor written the key yet")]
    NoKnownVersion,
    #[error("that replica is the primary already")]
    AlreadyPrimary,
    #[error("you cannot promote it in that way: {0}")]
    PromotionForbidden(&'static str),
    #[error("the preset defines no workload")]
    NoWorkload,
    #[error("that message is not on its way any more")]
    NoSuchMessage,
    #[error("the replication connection keeps its messages in order: partition its link or slow it down")]
    PartOfStream,
    #[error("that message travels over TCP, which discards a second copy: delay, hold or drop it")]
    NoDuplicates,
    #[error("messages on that link keep their order: let the link reorder first (L)")]
    FifoLink,
    #[error("a delay must be above 0")]
    ZeroDelay,
    #[error("that message is on hold already: deliver it (d)")]
    AlreadyHeld,
    #[error("the workload does that already")]
    WorkloadUnchanged,
}

/// Help for a replica in this state.
fn recovery_hint(status: NodeStatus) -> String {
    status.recovery().map_or_else(String::new, |end| format!(": {} it first", end.info().name))
}

/// The updates that a key of this kind allows.
fn allowed_operations(kind: ValueKind) -> &'static str {
    match kind {
        ValueKind::Value | ValueKind::Register(_) => "it is written and deleted",
        ValueKind::GrowCounter => "it is only ever incremented",
        ValueKind::Counter => "it is incremented and decremented",
        ValueKind::Set => "elements are added and removed",
    }
}

/// True for names that people can see and use: no line breaks, and no characters that change the direction of
/// the text around them.
fn is_valid_name(name: &str) -> bool {
    let turns = |c| matches!(c, '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    name.width() > 0
        && !name.trim().is_empty()
        && name.chars().count() <= MAX_NAME_LENGTH
        && !name.chars().any(|c| c.is_control() || turns(c))
}

/// The error, unless the condition holds.
#[expect(clippy::fn_params_excessive_bools, reason = "a condition is one")]
pub(super) fn ensure(condition: bool, error: CommandError) -> Result<(), CommandError> {
    if condition { Ok(()) } else { Err(error) }
}

impl Simulation {
    /// Applies a command now, as one step. A refused command changes nothing and counts as no step.
    pub fn apply(&mut self, command: &Command, facts: &mut Vec<Fact>) -> Result<(), CommandError> {
        self.check(command)?;
        self.step += 1;
        mem::swap(&mut self.facts, facts);
        self.execute(command);
        if command.changes_config() {
            self.record(EventKind::ConfigChanged(Arc::new(command.clone())));
        }
        mem::swap(&mut self.facts, facts);
        Ok(())
    }

    /// The first error among the commands of one call, without applying any. A call may let a client leave, let a client
    /// join and add a key, in this order; then it submits one operation of that client on that key.
    pub fn check_call(&self, commands: &[Command]) -> Result<(), CommandError> {
        let leaving = if let Some(Command::Leave(client)) = commands.first() { Some(*client) } else { None };
        commands.iter().try_for_each(|command| match command {
            Command::Join(newcomer) => self.check_newcomer(newcomer, leaving),
            Command::Submit(request) => self.check_operation(request),
            other => self.check(other),
        })
    }

    fn execute(&mut self, command: &Command) {
        match command {
            Command::Submit(request) => {
                let seed_key = self.clients[request.client.index()].next_seed_key(request.client);
                self.submit(request.clone(), seed_key);
            }
            Command::AddKey(name) => {
                Arc::make_mut(&mut self.keys).push(Arc::clone(name));
                self.names.keys.push(Arc::clone(name));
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
                self.names.clients.push(Arc::clone(&newcomer.name));
                self.clients.push(ClientState::new(newcomer));
            }
            Command::Leave(client) => self.leave(*client),
            Command::SetClient { client, change } => self.set_client(*client, change),
            Command::Promote(node, how) => {
                self.run_admin_command(AdminCommand::Promote(*how), *node, self.step);
            }
            Command::Workload(WorkloadSwitch::Start) => self.start_workload(),
            Command::Workload(WorkloadSwitch::Stop) => self.workload.running = false,
        }
    }

    fn check(&self, command: &Command) -> Result<(), CommandError> {
        match command {
            Command::Submit(request) => self.check_request(request),
            Command::AddKey(name) => {
                ensure(!self.keys.contains(name), CommandError::KeyExists)?;
                ensure(self.keys.len() < MAX_KEYS, CommandError::TooManyKeys(MAX_KEYS))
            }
            Command::Partition { shape, .. } => self.check_partition(shape),
            Command::Heal(target) => {
                let error = match target {
                    HealTarget::Named(name) => CommandError::NoSuchPartition(name.to_string()),
                    HealTarget::All | HealTarget::One(_) => CommandError::NothingToHeal,
                };
                ensure(!self.matching_partitions(target).is_empty(), error)
            }
            Command::Fault(fault, node) => self.check_fault(*fault, *node),
            Command::Repair(node) => {
                ensure(self.settings.protocol.has_no_leader(), CommandError::LeaderlessOnly)?;
                node.map_or(Ok(()), |node| self.expect_up(node))
            }
            Command::Message { id, fault } => self.check_message_fault(*id, *fault),
            Command::Promote(node, how) => self.check_promotion(*node, *how),
            Command::Skew { node, .. } => self.check_node(*node),
            Command::SetLink { scope, .. } => self.check_scope(*scope),
            Command::Set(setting) => self.check_setting(setting),
            Command::Join(newcomer) => self.check_newcomer(newcomer, None),
            Command::Leave(client) => {
                self.expect_present(*client)?;
                ensure(self.active_client_count() > 1, CommandError::LastClient)
            }
            Command::SetClient { client, change } => {
                self.expect_present(*client)?;
                change.node.map_or(Ok(()), |node| self.check_node(node))
            }
            Command::Workload(switch) => {
                ensure(self.scenario.workload.is_some(), CommandError::NoWorkload)?;
                let changes = (*switch == WorkloadSwitch::Start) != self.workload.running;
                ensure(changes, CommandError::WorkloadUnchanged)
            }
        }
    }

    pub(super) fn check_node(&self, node: NodeId) -> Result<(), CommandError> {
        ensure(node.index() < self.nodes.len(), CommandError::NoSuchReplica(node))
    }

    fn check_request(&self, request: &ClientOperation) -> Result<(), CommandError> {
        self.expect_present(request.client)?;
        ensure(request.key.index() < self.keys.len(), CommandError::NoSuchKey)?;
        self.check_operation(request)
    }

    /// The client and the key need not exist yet.
    fn check_operation(&self, request: &ClientOperation) -> Result<(), CommandError> {
        if let Some(level) = request.level {
            let has_levels = self.settings.protocol.has_setting(&SettingChange::ReadLevel(level));
            ensure(has_levels, CommandError::LeaderlessOnly)?;
            match self.settings.check_level(level, request.action.kind()) {
                // The client finds out by itself.
                Ok(()) | Err(LevelError::TooHigh { .. }) => {}
                Err(error) => return Err(error.into()),
            }
        }
        let kind = self.settings.kind(request.key);
        match &request.action {
            KeyOperation::Read => {}
            KeyOperation::Write { .. } => ensure(!kind.is_crdt(), CommandError::NotWritable(kind))?,
            KeyOperation::Update(update) => {
                ensure(kind.supports(update), CommandError::UnsupportedUpdate(kind))?;
            }
        }
        self.check_precondition(request)?;
        if self.settings.regions().is_some() && request.wait.is_some() {
            return Err(LevelError::WritesByMajority.into());
        }
        request.node.map_or(Ok(()), |node| self.check_node(node))
    }

    fn check_precondition(&self, request: &ClientOperation) -> Result<(), CommandError> {
        let KeyOperation::Write { context: CausalContext::Conditional(precondition), .. } = &request.action
        else {
            return Ok(());
        };
        ensure(self.settings.protocol.has_conditional_writes(), CommandError::NoConditionalWrites)?;
        let client = self.clients.get(request.client.index());
        let known = client.is_some_and(|client| client.session.last_version(request.key).is_some());
        ensure(known || *precondition != WritePrecondition::LastRead, CommandError::NoKnownVersion)
    }

    fn check_partition(&self, shape: &PartitionShape) -> Result<(), CommandError> {
        ensure(self.partitions.active().len() < MAX_PARTITIONS, CommandError::TooManyPartitions)?;
        match shape {
            PartitionShape::Groups(groups) => {
                groups.iter().flatten().try_for_each(|node| self.check_node(*node))
            }
            PartitionShape::Isolate(node) => self.check_node(*node),
            PartitionShape::Link(a, b) | PartitionShape::OneWay { from: a, to: b } => self.check_pair(*a, *b),
        }
    }

    fn check_scope(&self, scope: LinkSelector) -> Result<(), CommandError> {
        match scope {
            LinkSelector::All => Ok(()),
            LinkSelector::Between(a, b) | LinkSelector::OneWay { from: a, to: b } => self.check_pair(a, b),
        }
    }

    fn check_pair(&self, a: NodeId, b: NodeId) -> Result<(), CommandError> {
        self.check_node(a)?;
        self.check_node(b)?;
        ensure(a != b, CommandError::SameReplica)
    }

    fn check_setting(&self, setting: &SettingChange) -> Result<(), CommandError> {
        let (protocol, needs_a_primary) = (&self.settings.protocol, setting.needs_a_primary());
        let error = if needs_a_primary { CommandError::NoPrimary } else { CommandError::LeaderlessOnly };
        ensure(protocol.has_setting(setting), error)?;
        match setting {
            SettingChange::Copies(copies) => self.check_copies(copies),
            SettingChange::WriteLevel(level) => {
                Ok(self.settings.check_level(*level, OperationKind::Write)?)
            }
            SettingChange::ReadLevel(level) => Ok(self.settings.check_level(*level, OperationKind::Read)?),
            SettingChange::AntiEntropy(None) => {
                let is_needed = self.settings.propagation == WritePropagation::Gossip;
                ensure(!is_needed, CommandError::NeedsAntiEntropy)
            }
            SettingChange::AntiEntropy(Some(AntiEntropy { every, .. })) => {
                ensure(*every > SimDuration::ZERO, CommandError::ZeroPeriod)
            }
            SettingChange::MinReplicas(_)
            | SettingChange::MaxLag(_)
            | SettingChange::LatencyPercent(_)
            | SettingChange::Timeout(_)
            | SettingChange::Hints(_)
            | SettingChange::Protocol(_) => Ok(()),
        }
    }

    /// One ring stays one ring, and rings by zone stay rings by zone: consistency levels depend on it.
    fn check_copies(&self, copies: &ReplicationFactor) -> Result<(), CommandError> {
        let (fits, zones) = match copies {
            ReplicationFactor::InAll(n) => ((1..=self.nodes.len()).contains(&usize::from(*n)), 0),
            ReplicationFactor::PerZone(zones) => {
                let members = |zone| self.topology.members(ZoneId::at(zone)).len();
                let fits = zones.iter().enumerate().all(|(zone, n)| usize::from(*n) <= members(zone));
                (fits && copies.total() > 0, zones.len())
            }
        };
        let error = match self.settings.per_zone.len() {
            0 => CommandError::InvalidReplicationFactor,
            _ => CommandError::InvalidZoneReplicationFactor,
        };
        ensure(fits && zones == self.settings.per_zone.len(), error)
    }

    fn matching_partitions(&self, target: &HealTarget) -> Vec<PartitionId> {
        let matches = |partition: &&Partition| match target {
            HealTarget::All => true,
            HealTarget::One(id) => partition.id == *id,
            HealTarget::Named(name) => partition.name.as_ref() == Some(name),
        };
        self.partitions.active().iter().filter(matches).map(|partition| partition.id).collect()
    }

    fn heal(&mut self, target: &HealTarget) {
        for id in self.matching_partitions(target) {
            if let Some(Partition { dropped, .. }) = self.partitions.heal(id) {
                self.record(EventKind::PartitionHealed { id, dropped });
            }
        }
    }

    fn repair(&mut self, only: Option<NodeId>) {
        for node in self.node_ids().filter(|node| only.is_none_or(|only| only == *node)) {
            if self.is_up(node) {
                self.run_admin_command(AdminCommand::Repair, node, 0);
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
            | SettingChange::Protocol(_) => self.settings.protocol.apply_setting(setting),
        }
    }

    /// The client `leaving` frees its name and its place first.
    fn check_newcomer(&self, newcomer: &ClientSpec, leaving: Option<ClientId>) -> Result<(), CommandError> {
        let name = &newcomer.name;
        let is_taken = self.client_named(name).is_some_and(|client| Some(client) != leaving)
            || self.scenario.replicas.iter().any(|it| it.name == *name || it.zone.as_ref() == Some(name));
        ensure(is_valid_name(name), CommandError::InvalidName)?;
        ensure(!is_taken, CommandError::NameTaken(Arc::clone(name)))?;
        ensure(leaving.is_some() || self.active_client_count() < MAX_CLIENTS, CommandError::TooManyClients)?;
        ensure(self.clients.len() < MAX_TOTAL_CLIENTS, CommandError::TooManyJoined)?;
        self.check_node(newcomer.node)?;
        // A client's level may be for its reads alone.
        let fits_writes = |level: &ConsistencyLevel| {
            self.settings.check_level(*level, OperationKind::Write) != Err(LevelError::WritesByMajority)
        };
        let write = newcomer.write_level.filter(fits_writes).map(SettingChange::WriteLevel);
        let levels = [write, newcomer.read_level.map(SettingChange::ReadLevel)];
        let mut levels = levels.iter().flatten().filter(|level| self.settings.protocol.has_setting(level));
        levels.try_for_each(|level| self.check_setting(level))
    }

    fn expect_present(&self, client: ClientId) -> Result<(), CommandError> {
        let spec = self.client_specs.get(client.index()).ok_or(CommandError::NoSuchClient)?;
        ensure(self.has_client(client), CommandError::HasLeft(Arc::clone(&spec.name)))
    }

    fn set_client(&mut self, client: ClientId, change: &ClientChange) {
        let state = &mut self.clients[client.index()];
        if let Some(node) = change.node {
            (state.node, state.bound_to) = (node, node);
        }
        state.policy.apply(change);
        // Operations that waited for a dropped guarantee can go on.
        for node in self.node_ids() {
            if self.waiting_operations > 0 {
                self.resume_operations(node);
            }
        }
    }

    fn check_promotion(&self, node: NodeId, how: PromotionMethod) -> Result<(), CommandError> {
        self.expect_up(node)?;
        if let Some((why, _)) = self.settings.primary().and_then(|policy| policy.promotion_error(how)) {
            return Err(CommandError::PromotionForbidden(why));
        }
        let member = self.member_state(node).ok_or(CommandError::NoPrimary)?;
        ensure(self.settings.regions().is_none(), CommandError::LeaderElected)?;
        ensure(member.role != MemberRole::Primary, CommandError::AlreadyPrimary)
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
