//! One table in several regions under random faults. The regions must converge, and each read must
//! keep the guarantee of its level, as a naive observer of the facts judges it.

use std::{collections::BTreeMap, sync::Arc};

use laggard_run::check::Ledger;
use laggard_sim::{
    ClientId, EventKind, Fact, KeyId, NodeId, OperationId, OperationOutcome, Simulation, WriteId,
    action::{ConsistencyLevel, KeyOperation, ReadConsistency},
    data::{ConflictResolution, KeyState, Version},
};
use laggard_testkit::{
    expect_at_least,
    generate::{Family, MAX_VERSIONS_BEHIND, Plan, RegionFaults, for_plans},
    sampled,
};
use proptest::{prelude::*, test_runner::TestCaseError};

use crate::laws::checked_run::{self, Observer};

const KEYS: u32 = 2;

/// Plays `cases` random plans, checks every read, and then checks `property`.
fn for_tables(
    cases: u32,

    level: Option<ReadConsistency>,
    faults: RegionFaults,
    mut property: impl FnMut(&mut CheckedRun, &Plan) -> Result<(), TestCaseError>,
) {
    for_plans(Family::Regions(level, faults), cases, 0..=40, |plan| {
        let mut checked = CheckedRun::played(&plan);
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
            ReadConsistency::Bounded => missed.len() as u64 > MAX_VERSIONS_BEHIND,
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
    for level in levels() {
        for_tables(sampled(30), level, RegionFaults::All, |checked, _| {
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
        });
    }
}

/// Partitions between regions cause no election, so the test knows the order of the log.
#[test]
fn a_replica_shows_a_prefix_of_the_one_log() {
    for_tables(
        sampled(60),
        Some(ReadConsistency::Eventual),
        RegionFaults::Partitions,
        |checked, plan| {
            let mut again = CheckedRun::start(&plan.scenario, plan.seed);
            for step in &plan.moves {
                again.play(std::slice::from_ref(step));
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
        Some(ReadConsistency::Strong),
        RegionFaults::Partitions,
        |checked, _| {
            strong += checked.observer.judged.get("strong").copied().unwrap_or(0);
            Ok(())
        },
    );

    for_tables(
        sampled(120),
        Some(ReadConsistency::Prefix),
        RegionFaults::Partitions,
        |checked, _| {
            missing += checked.ledger.tally.stale_reads;
            Ok(())
        },
    );

    expect_at_least(missing, 20, "stale reads at a weak level");
    expect_at_least(strong, 20, "strong reads");
}
