//! Draws random schedules. Each schedule first draws its own mix of clients, keys, replicas, faults
//! and pauses, and leaves the rest out (Groce et al., Swarm Testing, 2012). An anomaly needs a few
//! features to coincide, and other features get in the way.

use std::{ops::RangeInclusive, sync::Arc};

use laggard_sim::{
    ClientId, KeyId, NodeId, RandomStream, SimDuration, Simulation,
    action::{
        ClientOperation, Command, ConsistencyLevel, HealTarget, KeyOperation, MemberChange,
        NodeFault, PromotionMethod, RoutingPolicy,
    },
    data::{CrdtUpdate, Value, ValueKind},
    net::{LatencyDistribution, PartitionShape},
    scenario::Scenario,
};
use laggard_support::distinct;

use super::{
    fault_kind::FaultKind,
    goal::GoalSubjects,
    schedule::{
        ScheduleStep::{self, Do, Pause},
        stamped_key,
    },
};

/// The maximum number of commands in a schedule.
pub(super) const MAX_COMMANDS: usize = 10;
/// One schedule uses at most this many replicas, and this many clients.
const MAX_ACTORS: usize = 4;
/// The values for writes. There is one more than [`MAX_COMMANDS`], because one of them may be the
/// key's initial value.
const COLOURS: [&str; 11] = [
    "green", "red", "yellow", "purple", "orange", "teal", "pink", "brown", "grey", "white", "black",
];
const SKEWS: [SimDuration; 3] = [
    SimDuration::secs(1),
    SimDuration::secs(10),
    SimDuration::secs(60),
];
/// The length of a pause is one of these percentages of a typical duration in the cluster.
const PAUSE_PERCENTS: [u32; 6] = [25, 60, 110, 150, 220, 450];

/// The parts of a cluster that schedules are made of.
#[derive(Debug)]
pub(super) struct ScheduleGenerator {
    cluster: Arc<Scenario>,
    goal: GoalSubjects,
    /// The goal's keys, then the cluster's first two.
    keys: Vec<KeyId>,
    /// The replicas of these keys.
    owners: Vec<NodeId>,
    /// The times that a write takes to reach a replica, which are latencies and apply delays.
    short_times: Vec<SimDuration>,
    /// The times after which something gives up or is repaired, such as timeouts, failover delays
    /// and gossip intervals.
    long_times: Vec<SimDuration>,
}

/// A schedule that is being drawn at random.
struct ScheduleDraft<'a> {
    generator: &'a ScheduleGenerator,
    random: RandomStream,
    clients: Vec<ClientId>,
    keys: &'a [KeyId],
    nodes: Vec<NodeId>,
    faults: Vec<FaultKind>,
    /// The replica that most faults hit.
    victim: NodeId,
    /// The percentage of operations that are reads. `deletes` is the percentage of writes that are
    /// deletes.
    reads: u64,
    deletes: u64,
    writes: usize,
    /// The commands that end the present faults.
    recoveries: Vec<Command>,
}

impl ScheduleGenerator {
    pub(super) fn new(simulation: &Simulation, goal: GoalSubjects) -> Self {
        let cluster = Arc::clone(simulation.scenario());
        let keys = distinct(goal.keys.iter().copied().chain([KeyId(0), KeyId(1)]));
        let owners = distinct(keys.iter().flat_map(|key| simulation.owners(*key)));
        let settings = &cluster.settings;
        let network = &cluster.network;
        let links = network.profiles().into_iter().map(|link| &link.delay);
        let applies = settings.sql().into_iter().flat_map(|policy| &policy.apply);
        let short = links.chain(applies).map(LatencyDistribution::typical);
        let mut long = vec![settings.timeout, settings.protocol.reaction_time()];
        if let Some(gossip) = settings.anti_entropy.periodic() {
            long.push(gossip.every);
        }
        if let Some(hints) = settings.protocol.hints() {
            long.push(hints.replay_every);
        }
        let short_times = time_scales(short.collect());
        let long_times = time_scales(long);
        Self {
            cluster,
            goal,
            keys,
            owners,
            short_times,
            long_times,
        }
    }

    /// The value of the write with this index in its schedule. It differs from the key's initial value.
    pub(super) fn value(&self, key: KeyId, index: usize) -> Value {
        let initial = self
            .cluster
            .initial
            .iter()
            .find(|(known, _)| *known == key)
            .map(|(_, value)| value);
        if let Some(Value::Number(number)) = initial {
            return Value::Number(
                number.wrapping_add(i64::try_from(index + 1).unwrap_or_default()),
            );
        }
        let colours = COLOURS.into_iter().map(Value::text);
        colours
            .filter(|colour| Some(colour) != initial)
            .nth(index)
            .unwrap_or(Value::Number(0))
    }

    /// Returns the two durations for which a client usually waits for an answer, which are a round
    /// trip and the timeout.
    pub(super) fn waits(&self) -> [SimDuration; 2] {
        [
            self.short_times[0].scaled(200),
            self.cluster.settings.timeout,
        ]
    }

    /// Returns a partition that leaves W owners of a key on one side and at least R on the other, a
    /// write on the first side, and a read on the second. Returns `None` if R + W > N for all clients.
    pub(super) fn split_quorums(&self, simulation: &Simulation) -> Option<Vec<ScheduleStep>> {
        let settings = &self.cluster.settings;
        settings.leaderless()?;
        let key = self.keys[0];
        let mut owners: Vec<NodeId> = simulation.owners(key).collect();
        owners.sort();
        let needed = |level: ConsistencyLevel| usize::from(level.required(settings.copies));
        let (client, writers) =
            self.cluster
                .clients
                .iter()
                .enumerate()
                .find_map(|(index, spec)| {
                    let writers = needed(spec.write_level.unwrap_or(settings.write_level)).max(1);
                    let readers = needed(spec.read_level.unwrap_or(settings.read_level)).max(1);
                    let can_move = spec.policy.effective_route() == RoutingPolicy::Fixed;
                    (can_move && writers + readers <= owners.len())
                        .then_some((ClientId::at(index), writers))
                })?;
        let (near, far) = simulation
            .node_ids()
            .partition(|node| owners[..writers].contains(node));
        let submit = |node, action| {
            Do(Command::Submit(ClientOperation {
                node: Some(node),
                ..ClientOperation::new(client, key, action)
            }))
        };
        Some(vec![
            Do(Command::Partition {
                name: None,
                shape: PartitionShape::Groups(vec![near, far]),
            }),
            submit(
                owners[0],
                change(settings.kind(key), self.value(key, 0), false),
            ),
            submit(owners[writers], KeyOperation::Read),
        ])
    }

    /// Draws a schedule whose number of commands lies in `commands`, with pauses between and after
    /// them.
    pub(super) fn draw(
        &self,
        random: RandomStream,
        faults: &[FaultKind],
        commands: &RangeInclusive<usize>,
    ) -> Vec<ScheduleStep> {
        let mut draft = ScheduleDraft::new(self, random, faults);
        let commands = commands.start() + draft.random.index(commands.end() - commands.start() + 1);
        let fault_share = draft.pick(&[5, 25, 50]);
        let pause_share = draft.pick(&[15, 50, 85]);
        let long_share = draft.pick(&[0, 0, 20]);
        // A failover takes long, and so does the repair after a fault.
        let failover_share = if draft.faults.is_empty() {
            0
        } else {
            draft.pick(&[0, 40, 90])
        };

        let mut steps = Vec::new();
        for left in (0..commands).rev() {
            let is_fault = !draft.faults.is_empty()
                && draft.chance(if steps.is_empty() { 50 } else { fault_share });
            let recovers =
                !draft.recoveries.is_empty() && draft.chance(if left == 0 { 35 } else { 15 });
            let command = if recovers {
                draft.recovery()
            } else if is_fault {
                draft.fault()
            } else {
                draft.operation()
            };

            // Two writes whose timestamps decide between them must not share an instant.
            if stamped_key(&command, &self.cluster).is_some() && matches!(steps.last(), Some(Do(_)))
            {
                steps.push(Pause(SimDuration::micros(10)));
            }
            steps.push(Do(command));
            let long_pause_share = if is_fault || recovers {
                failover_share
            } else {
                long_share
            };
            if draft.chance(long_pause_share) {
                steps.push(draft.pause(&self.long_times));
            } else if left == 0 || draft.chance(pause_share) {
                steps.push(draft.pause(&self.short_times));
            }
        }
        // Timeouts, lost writes and failovers may appear only after the last command.
        if draft.chance(20) {
            steps.push(draft.pause(&self.long_times));
        }
        steps
    }
}

/// Returns the distinct times above zero, or one millisecond if there are none.
fn time_scales(times: Vec<SimDuration>) -> Vec<SimDuration> {
    let times = distinct(times.into_iter().filter(|time| time.as_nanos() > 0));
    if times.is_empty() {
        vec![SimDuration::millis(1)]
    } else {
        times
    }
}

impl<'a> ScheduleDraft<'a> {
    fn new(
        generator: &'a ScheduleGenerator,
        mut random: RandomStream,
        faults: &[FaultKind],
    ) -> Self {
        let cluster = &generator.cluster;
        let goal = &generator.goal;
        let mut clients = goal.clients.clone();
        for _ in 0..=random.index(MAX_ACTORS) {
            clients.push(ClientId::at(random.index(cluster.clients.len())));
        }

        let count = cluster.replicas.len();
        let mut nodes: Vec<NodeId> = (0..count.min(MAX_ACTORS)).map(NodeId::at).collect();
        if count > MAX_ACTORS {
            // Keep the first replica more often, because it is usually the primary.
            for node in nodes.iter_mut().skip(random.index(2)) {
                let owner = generator.owners[random.index(generator.owners.len())];
                *node = if random.below(4) == 0 {
                    NodeId::at(random.index(count))
                } else {
                    owner
                };
            }
        }
        let victim = nodes[random.index(nodes.len()) * random.index(2)];

        let keys = if random.below(2) == 0 {
            &generator.keys[..1]
        } else {
            &generator.keys[..]
        };
        let mut chosen_faults = Vec::new();
        for fault in faults {
            if faults.len() == 1 || random.below(5) < 2 {
                chosen_faults.push(*fault);
            }
        }
        let reads = [0, 35, 50, 65][random.index(4)];
        let deletes = match cluster.settings.program() {
            Some(_) => 0,
            None => [0, 0, 0, 30][random.index(4)],
        };
        let writes = 0;
        let recoveries = Vec::new();
        Self {
            generator,
            random,
            clients,
            keys,
            nodes,
            faults: chosen_faults,
            victim,
            reads,
            deletes,
            writes,
            recoveries,
        }
    }

    fn chance(&mut self, percent: u64) -> bool {
        self.random.below(100) < percent
    }

    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.random.index(choices.len())]
    }

    fn node(&mut self) -> NodeId {
        self.nodes[self.random.index(self.nodes.len())]
    }

    fn pause(&mut self, times: &[SimDuration]) -> ScheduleStep {
        Pause(self.pick(times).scaled(self.pick(&PAUSE_PERCENTS)))
    }

    fn operation(&mut self) -> Command {
        let client = self.clients[self.random.index(self.clients.len())];
        let key = self.pick(self.keys);
        let action = if self.chance(self.reads) {
            KeyOperation::Read
        } else {
            self.write(key)
        };
        // Naming a replica would bypass the load balancer or the sticky session that the preset is
        // meant to test.
        let route = self.generator.cluster.clients[client.index()]
            .policy
            .effective_route();
        let node = (route == RoutingPolicy::Fixed && self.chance(75)).then(|| self.node());
        Command::Submit(ClientOperation {
            node,
            ..ClientOperation::new(client, key, action)
        })
    }

    fn write(&mut self, key: KeyId) -> KeyOperation {
        let generator = self.generator;
        let removes = self.chance(self.deletes);
        let wanted = &generator.goal.values;
        let value = if !wanted.is_empty() && self.chance(50) {
            wanted[self.random.index(wanted.len())].clone()
        } else {
            generator.value(
                key,
                if removes {
                    self.writes.saturating_sub(1)
                } else {
                    self.writes
                },
            )
        };
        if !removes {
            self.writes += 1;
        }
        change(generator.cluster.settings.kind(key), value, removes)
    }

    fn recovery(&mut self) -> Command {
        self.recoveries
            .swap_remove(self.random.index(self.recoveries.len()))
    }

    fn fault(&mut self) -> Command {
        let index = self.random.index(self.faults.len());
        let hits_victim = self.faults[index] != FaultKind::Promote && self.chance(60);
        let node = if hits_victim {
            self.victim
        } else {
            self.node()
        };
        let until = |fault, end| (Command::Fault(fault, node), Some(Command::Fault(end, node)));
        let (fault, recovery) = match self.faults[index] {
            FaultKind::Partition => (self.partition(node), Some(Command::Heal(HealTarget::All))),
            FaultKind::Crash => until(NodeFault::Crash, NodeFault::Restart),
            FaultKind::Destroy if self.generator.cluster.follows_cassandra() => (
                Command::Fault(NodeFault::Destroy, node),
                Some(Command::Members(MemberChange::Replace(node))),
            ),
            FaultKind::Destroy => until(NodeFault::Destroy, NodeFault::Restart),
            FaultKind::Freeze => until(NodeFault::Freeze, NodeFault::Thaw),
            FaultKind::Promote => (Command::Promote(node, PromotionMethod::Hand), None),
            FaultKind::Skew => {
                // Skew only once, because the offset is counted from the clock in the preset.
                self.faults.remove(index);
                let by = self.pick(&SKEWS).as_nanos().cast_signed() * self.pick(&[-1, 1]);
                let offset = self.generator.cluster.replicas[node.index()]
                    .skew
                    .saturating_add(by);
                (Command::Skew { node, offset }, None)
            }
        };
        let recovery = recovery.filter(|recovery| !self.recoveries.contains(recovery));
        self.recoveries.extend(recovery);
        fault
    }

    fn partition(&mut self, node: NodeId) -> Command {
        let cluster = &self.generator.cluster;
        let other = self.node();
        let zone = |node: NodeId| &cluster.replicas[node.index()].zone;
        let shape = match self.random.below(6) {
            0 if other != node => PartitionShape::Link(node, other),
            1 if other != node => PartitionShape::OneWay {
                from: node,
                to: other,
            },
            2 if other != node && cluster.replicas.len() > 3 => {
                PartitionShape::Groups(vec![vec![node, other]])
            }
            3 if zone(other) != zone(node) => {
                let all = (0..cluster.replicas.len()).map(NodeId::at);
                PartitionShape::Groups(vec![
                    all.filter(|member| zone(*member) == zone(node)).collect(),
                ])
            }
            _ => return isolate(cluster, node),
        };
        Command::Partition { name: None, shape }
    }
}

/// Returns the operation that writes `value` to a key of this `kind`, or that `removes` it.
fn change(kind: ValueKind, value: Value, removes: bool) -> KeyOperation {
    KeyOperation::Update(match kind {
        ValueKind::Value | ValueKind::Register(_) => {
            let value = if removes { Value::Tombstone } else { value };
            return KeyOperation::write(value);
        }
        ValueKind::Counter if removes => CrdtUpdate::Decrement(1),
        ValueKind::Counter | ValueKind::GrowCounter => CrdtUpdate::Increment(1),
        ValueKind::Set if removes => CrdtUpdate::Remove(value),
        ValueKind::Set => CrdtUpdate::Add(value),
    })
}

/// The command of an `isolate` step.
pub(super) fn isolate(cluster: &Scenario, node: NodeId) -> Command {
    let name = Some(Arc::clone(&cluster.replicas[node.index()].name));
    Command::Partition {
        name,
        shape: PartitionShape::Isolate(node),
    }
}
