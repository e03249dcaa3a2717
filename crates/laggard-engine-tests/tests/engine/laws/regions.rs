//! One table in several regions under random faults. The regions must converge, and each read must
//! keep the guarantee of its level, as a naive observer of the facts judges it.

use std::{collections::BTreeMap, sync::Arc};

use laggard_run::check::Ledger;
use laggard_sim::{
    ClientId, EventKind, Fact, KeyId, NodeId, OperationId, OperationOutcome, Probability, Seed,
    SimDuration, Simulation, WriteId,
    action::{
        CausalContext, ClientOperation, ClientSpec, Command, ConsistencyLevel, FailoverMode,
        HealTarget, KeyOperation, NodeFault, PrimaryPolicy, Protocol, ReadConsistency,
        RegionPolicy, ReplicaSet, SingleWriteRegion, StalenessBound, WritePrecondition,
    },
    data::{ConflictResolution, KeyState, Value, Version},
    net::{LinkChange, LinkSelector, PartitionShape},
    scenario::Scenario,
};
use proptest::{prelude::*, test_runner::TestCaseError};

use crate::laws::{
    checked_run::{self, Observer},
    generate::{Dice, any_delay, coverage, for_draws, min_coverage, sampled},
};

/// Which faults a plan has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Faults {
    /// Partitions, crashes and freezes of any node.
    All,
    /// Only partitions between regions, so that no region elects another leader.
    Partitions,
}

#[derive(Debug)]
struct Plan {
    scenario: Scenario,
    seed: Seed,
    moves: Vec<(SimDuration, Command)>,
}

const KEYS: u32 = 2;
const BOUND: StalenessBound = StalenessBound {
    versions: 4,
    time: SimDuration::secs(5),
};

/// Returns one to three random regions. With a `level` they share one log, and without one they
/// merge by last-write-wins.
fn any_table(dice: &mut Dice<'_>, level: Option<ReadConsistency>) -> Scenario {
    let regions = 1 + dice.below(3);
    let members = [3, 4, 1, 2][dice.below(4)];
    let count = regions * members;
    let mut scenario = Scenario::with_replicas(count);
    let group = |region: usize| {
        let members: Vec<NodeId> = (0..members)
            .map(|i| NodeId::at(region * members + i))
            .collect();
        ReplicaSet {
            initial_primary: members[0],
            members,
        }
    };

    let mut policy = PrimaryPolicy::of(count);
    policy.groups = (0..regions).map(group).collect();
    policy.failover = FailoverMode::Members {
        timeout: SimDuration::millis([10_000, 2_000][dice.below(2)]),
    };
    policy.backlog = [1 << 20, 300][dice.below(2)];
    let writes = dice.below(regions);
    let one_log = level.map(|level| SingleWriteRegion {
        write_region: writes,
        level,
        bound: BOUND,
    });
    let names = (0..regions)
        .map(|region| format!("r{region}").into())
        .collect();
    policy.regions = Some(RegionPolicy { names, one_log });
    scenario.settings.conflicts = if level.is_some() {
        ConflictResolution::LogOrder
    } else {
        ConflictResolution::LastWriteWins
    };
    scenario.settings.protocol = Protocol::Primary(Box::new(policy));
    scenario.keys = (0..KEYS).map(|i| format!("k{i}").into()).collect();
    scenario.initial = vec![(KeyId(0), Value::Number(0))];
    scenario.clients = vec![
        ClientSpec::new("you", NodeId(0)),
        ClientSpec::new("me", NodeId(0)),
    ];
    scenario
        .network
        .change(LinkSelector::All, &LinkChange::Delay(any_delay(dice)));
    for replica in &mut scenario.replicas {
        replica.skew = [0, 0, 3_000_000_000, -3_000_000_000][dice.below(4)];
    }
    if dice.below(3) == 2 {
        scenario.network.change(
            LinkSelector::All,
            &LinkChange::Loss(Probability::percent(10)),
        );
    }
    scenario
}

fn any_move(dice: &mut Dice<'_>, scenario: &Scenario, faults: Faults) -> (SimDuration, Command) {
    let policy = scenario.settings.primary().expect("regions");
    let regions = policy.regions.as_ref().expect("regions");
    let count = scenario.replicas.len();
    let pause = SimDuration::millis([1, 30, 300, 2_000, 9_000][dice.below(5)]);
    let node = NodeId::at(dice.below(count));
    let other = NodeId::at(dice.below(count));
    let key = KeyId::at(dice.below(KEYS as usize));
    let client = ClientId::at(dice.below(2));
    let value = Value::Number(i64::try_from(dice.below(1_000)).expect("a small number"));
    let offered: Vec<ReadConsistency> = ReadConsistency::ALL
        .into_iter()
        .filter(|level| regions.allows(*level))
        .collect();
    let level = Some(ConsistencyLevel::Fresh(offered[dice.below(offered.len())]));
    let group = policy.groups[dice.below(policy.groups.len())]
        .members
        .clone();
    let submit = |action, level| {
        Command::Submit(ClientOperation {
            client,
            node: Some(node),
            key,
            action,
            level,
            wait: None,
        })
    };

    let write = |context| {
        submit(
            KeyOperation::Write {
                value: value.clone(),
                context,
                stamp: None,
                ttl: None,
            },
            None,
        )
    };

    let partition = Command::Partition {
        name: None,
        shape: PartitionShape::Groups(vec![group]),
    };
    let command = match (dice.below(20), faults) {
        (0 | 1, _) => partition,
        (2 | 3, _) => Command::Heal(HealTarget::All),
        (4..=9, _) => submit(KeyOperation::Read, level),
        (10, _) => write(CausalContext::Conditional(WritePrecondition::Absent)),
        (11, _) => write(CausalContext::Conditional(WritePrecondition::LastRead)),
        (12, Faults::All) => Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(node),
        },
        (13, Faults::All) => Command::Fault(NodeFault::Crash, node),
        (14, Faults::All) => Command::Fault(NodeFault::Restart, node),
        (15, Faults::All) => Command::Fault(NodeFault::Freeze, node),
        (16, Faults::All) => Command::Fault(NodeFault::Thaw, node),
        (17, Faults::All) => Command::Partition {
            name: None,
            shape: PartitionShape::OneWay {
                from: node,
                to: other,
            },
        },
        _ => write(CausalContext::Last),
    };
    (pause, command)
}

/// Plays `cases` random plans, checks every read, and then checks `property`.
fn for_tables(
    cases: u32,
    seed: u64,
    level: Option<ReadConsistency>,
    faults: Faults,
    mut property: impl FnMut(&mut CheckedRun, &Plan) -> Result<(), TestCaseError>,
) {
    let draws = (
        prop::collection::vec(any::<u16>(), 32),
        prop::collection::vec(prop::collection::vec(any::<u16>(), 12), 0..40),
    );
    let plans = draws.prop_map(move |(scenario, moves)| {
        let mut dice = Dice::new(&scenario);
        let seed = Seed(dice.below(50_000) as u64);
        let scenario = any_table(&mut dice, level);
        let moves = moves
            .iter()
            .map(|draws| any_move(&mut Dice::new(draws), &scenario, faults))
            .collect();
        Plan {
            scenario,
            seed,
            moves,
        }
    });

    for_draws(cases, seed, &plans, |plan| {
        let mut checked = CheckedRun::start(&plan.scenario, plan.seed);
        checked.play_with_pauses(&plan.moves);
        checked.check_no_mistakes()?;
        property(&mut checked, &plan)
    });
}

/// A pending read, with the writes that its level may require it to return.
#[derive(Debug)]
struct Read {
    level: ReadConsistency,
    client: ClientId,
    key: KeyId,
    /// The writes of the key that were acknowledged before the read began, in order. Under
    /// last-write-wins, only writes in the reader's region count.
    acknowledged: Vec<Arc<Version>>,
    /// The versions of the key that its client had written or read.
    own: Vec<Arc<Version>>,
}

/// The client of an operation, and the region in which it was submitted.
#[derive(Clone, Copy)]
struct Request {
    client: ClientId,
    region: usize,
}

struct AcknowledgedWrite {
    version: Arc<Version>,
    /// The region in which the write was submitted.
    region: usize,
}

type CheckedRun = checked_run::CheckedRun<ReadObserver>;

/// Checks each read against the guarantee of its level.
#[derive(Default)]
struct ReadObserver {
    asked: BTreeMap<OperationId, Request>,
    reads: BTreeMap<OperationId, Read>,
    versions: BTreeMap<OperationId, Arc<Version>>,
    /// All acknowledged writes, in order.
    acknowledged: Vec<AcknowledgedWrite>,
    own: BTreeMap<ClientId, Vec<Arc<Version>>>,
    /// All accepted writes. They are in the order of the log unless a new leader was elected.
    log: Vec<Arc<Version>>,
    /// The versions that reads have returned under last-write-wins, which must be committed.
    returned: Vec<Arc<Version>>,
    judged: BTreeMap<&'static str, u64>,
}

fn conflicts(simulation: &Simulation) -> ConflictResolution {
    simulation.settings().conflict_resolution(KeyId(0))
}

fn region_of(simulation: &Simulation, node: NodeId) -> usize {
    let policy = simulation.settings().primary().expect("regions");
    policy
        .groups
        .iter()
        .position(|group| group.members.contains(&node))
        .expect("every node is in a region")
}

impl Observer for ReadObserver {
    fn start(_: &Simulation) -> Self {
        Self::default()
    }

    fn check_step(
        &mut self,
        simulation: &Simulation,
        _: &Ledger,
        facts: &[Fact],
        mistakes: &mut Vec<String>,
    ) {
        for fact in facts {
            match &fact.kind {
                EventKind::Asked {
                    op,
                    client,
                    key,
                    node,
                    action,
                    level,
                    ..
                } => {
                    let region = region_of(simulation, *node);
                    let request = Request {
                        client: *client,
                        region,
                    };
                    self.asked.insert(*op, request);
                    if **action == KeyOperation::Read
                        && let ConsistencyLevel::Fresh(level) = *level
                    {
                        self.reads
                            .insert(*op, self.begin_read(simulation, request, *key, level));
                    }
                }
                EventKind::Accepted { op, version, .. } => {
                    self.versions.insert(*op, Arc::clone(version));
                    self.log.push(Arc::clone(version));
                }
                EventKind::Answered {
                    op,
                    outcome: OperationOutcome::Written(_),
                } => {
                    let Request { client, region } = self.asked[op];
                    let version = Arc::clone(&self.versions[op]);
                    self.own
                        .entry(client)
                        .or_default()
                        .push(Arc::clone(&version));
                    self.acknowledged
                        .push(AcknowledgedWrite { version, region });
                }
                EventKind::Answered {
                    op,
                    outcome: OperationOutcome::Found(held),
                } => self.judge(simulation, *op, held, mistakes),
                _ => {}
            }
        }
    }
}

impl ReadObserver {
    /// Collects the writes that a read which begins now may have to return.
    fn begin_read(
        &self,
        simulation: &Simulation,
        request: Request,
        key: KeyId,
        level: ReadConsistency,
    ) -> Read {
        let has_one_log = conflicts(simulation) == ConflictResolution::LogOrder;
        let acknowledged = self
            .acknowledged
            .iter()
            .filter(|write| write.version.key == key)
            .filter(|write| has_one_log || write.region == request.region)
            .map(|write| Arc::clone(&write.version))
            .collect();
        let mut own = self.own.get(&request.client).cloned().unwrap_or_default();
        own.retain(|version| version.key == key);
        Read {
            level,
            client: request.client,
            key,
            acknowledged,
            own,
        }
    }

    /// Records a mistake if the answer `held` lacks a write that the read's level requires.
    fn judge(
        &mut self,
        simulation: &Simulation,
        op: OperationId,
        held: &KeyState,
        mistakes: &mut Vec<String>,
    ) {
        let conflicts = conflicts(simulation);
        let Some(read) = self.reads.remove(&op) else {
            return;
        };
        let lacks = |versions: &[Arc<Version>]| -> Vec<WriteId> {
            versions
                .iter()
                .filter(|version| !held.reflects(version, conflicts))
                .map(|version| version.id)
                .collect()
        };

        let missed = lacks(&read.acknowledged);
        let own = lacks(&read.own);
        *self.judged.entry(read.level.name()).or_default() += 1;
        let broken = match read.level {
            ReadConsistency::Strong => !missed.is_empty(),
            ReadConsistency::Bounded => missed.len() as u64 > BOUND.versions,
            ReadConsistency::Session => !own.is_empty(),
            ReadConsistency::Prefix | ReadConsistency::Eventual => false,
        };
        if broken {
            let level = read.level;
            let key = read.key;
            mistakes.push(format!(
                "{op} {level} of {key} lacks {missed:?}, of its own {own:?}"
            ));
        }

        if conflicts == ConflictResolution::LastWriteWins {
            self.returned.extend(held.versions().iter().cloned());
        }

        let own = self.own.entry(read.client).or_default();
        own.extend(
            held.versions()
                .iter()
                .filter(|version| version.dot.counter > 0)
                .cloned(),
        );
    }
}

impl CheckedRun {
    /// Returns true if the replica's state results from some prefix of the log.
    fn shows_a_prefix(&self, node: NodeId) -> bool {
        let log = &self.observer.log;
        let held = |key| self.simulation.held(node, KeyId(key)).newest();
        let log_index = |write: WriteId| log.iter().position(|version| version.id == write);
        let upto = (0..KEYS)
            .filter_map(held)
            .filter_map(log_index)
            .max()
            .map_or(0, |log_index| log_index + 1);
        (0..KEYS).all(|key| {
            let newest = log[..upto]
                .iter()
                .rev()
                .find(|version| version.key == KeyId(key));
            match newest {
                Some(version) => held(key) == Some(version.id),
                None => held(key).is_none_or(|write| log_index(write).is_none()),
            }
        })
    }
}

/// Returns each level of a shared log, and `None` for last-write-wins between regions.
fn levels() -> impl Iterator<Item = Option<ReadConsistency>> {
    ReadConsistency::ALL.into_iter().map(Some).chain([None])
}

/// After the faults have ended, all regions converge and settle. Before that, a strong read misses
/// no acknowledged write, a bounded read misses at most K writes, and a session read misses no
/// write of its own session.
#[test]
fn regions_converge_once_quiet_and_reads_keep_their_guarantees() {
    for (index, level) in (0..).zip(levels()) {
        for_tables(
            sampled(30),
            600 + index,
            level,
            Faults::All,
            |checked, _| {
                checked.quiesce();
                checked.check_no_mistakes()?;
                let simulation = &checked.simulation;
                let members: Vec<_> = simulation
                    .view()
                    .replicas
                    .iter()
                    .map(|replica| replica.member.clone())
                    .collect();
                prop_assert!(simulation.converged(), "{level:?}: {members:#?}");
                prop_assert!(simulation.settled());
                for version in &checked.observer.returned {
                    let held = simulation.held(NodeId(0), version.key);
                    prop_assert!(
                        held.reflects(version, conflicts(simulation)),
                        "{version:?} was read, and then undone"
                    );
                }
                Ok(())
            },
        );
    }
}

/// Partitions between regions cause no election, so the test knows the order of the log.
#[test]
fn a_replica_shows_a_prefix_of_the_one_log() {
    for_tables(
        sampled(60),
        611,
        Some(ReadConsistency::Eventual),
        Faults::Partitions,
        |checked, plan| {
            let mut again = CheckedRun::start(&plan.scenario, plan.seed);
            for (pause, command) in &plan.moves {
                again.advance(*pause);
                again.apply(command);
                for index in 0..plan.scenario.replicas.len() {
                    prop_assert!(again.shows_a_prefix(NodeId::at(index)), "replica {index}");
                }
            }
            checked.check_no_mistakes()
        },
    );
}

/// Checks that the random runs are not trivial: they judge strong reads, and weak reads do miss
/// writes.
#[test]
fn weak_reads_miss_what_strong_ones_may_not() {
    let mut missing = 0_u64;
    let mut strong = 0_u64;

    for_tables(
        sampled(60),
        612,
        Some(ReadConsistency::Strong),
        Faults::Partitions,
        |checked, _| {
            strong += checked.observer.judged.get("strong").copied().unwrap_or(0);
            Ok(())
        },
    );

    for_tables(
        sampled(60),
        613,
        Some(ReadConsistency::Prefix),
        Faults::Partitions,
        |checked, _| {
            missing += checked.ledger.tally.stale_reads;
            Ok(())
        },
    );

    assert!(
        missing > coverage(min_coverage(20, 5)) && strong > coverage(min_coverage(20, 5)),
        "{missing:?} stale, {strong:?} strong"
    );
}

/// After `settled`, no data changes without a command.
#[test]
fn settled_regions_change_no_data_by_themselves() {
    for (index, level) in (0..).zip([None, Some(ReadConsistency::Session)]) {
        for_tables(
            sampled(25),
            620 + index,
            level,
            Faults::All,
            |checked, _| {
                if !checked.simulation.settled() {
                    return Ok(());
                }
                let mut facts = Vec::new();
                let until = checked.simulation.position().time + SimDuration::secs(200);
                checked.simulation.advance_to(until, &mut facts);
                let changed = facts.iter().find(|fact| fact.kind.changes_data());
                prop_assert!(changed.is_none(), "settled, but {changed:?}");
                Ok(())
            },
        );
    }
}
