//! A primary and its replicas under random faults, checked by a naive observer of the facts.

mod majority_reads;
mod mongodb;

use std::{collections::BTreeMap, sync::Arc};

use laggard_run::check::Ledger;
use laggard_sim::{
    ClientId, EventKind, Fact, KeyId, NodeId, OperationId, OperationOutcome, Probability, Seed,
    SimDuration, SimTime, Simulation, WriteId,
    action::{
        ClientOperation, ClientSpec, Command, ConsistencyLevel, Durability, FailoverMode,
        HealTarget, KeyOperation, MonitorRules, NodeFault, NonPrimaryWrites, PrimaryPolicy,
        PromotionMethod, Protocol, ReadPreference, ReplicaWait, SettingChange,
    },
    data::{ConflictResolution, Value},
    net::{LatencyDistribution, LinkChange, LinkSelector, PartitionShape},
    protocol::primary::{DiscardReason, MemberRole, ReplicationId},
    scenario::Scenario,
};
use laggard_testkit::runs;
use proptest::{prelude::*, test_runner::TestCaseError};

use crate::{
    laws::{
        checked_run::{self, Observer},
        generate::{Dice, any_delay, for_draws, sampled},
    },
    support::write_action,
};

const PROMOTION_METHODS: [PromotionMethod; 3] = [
    PromotionMethod::Hand,
    PromotionMethod::Sentinel,
    PromotionMethod::Failover,
];

/// How a replica set replaces its primary.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum FailoverKind {
    Manual,
    Monitors,
    Members,
}

/// A replica set, and the commands to apply to it, each after a pause.
#[derive(Debug)]
struct Plan {
    scenario: Scenario,
    seed: Seed,
    moves: Vec<(SimDuration, Command)>,
}

const KEYS: u32 = 2;

fn any_replica_set(dice: &mut Dice<'_>, kind: FailoverKind) -> Scenario {
    let count = 2 + dice.below(4);
    let mut scenario = Scenario::with_replicas(count);
    let mut policy = PrimaryPolicy::of(count);
    policy.backlog = [1 << 20, 1_000, 300][dice.below(3)];
    policy.ack_every = SimDuration::millis([1_000, 200, 500][dice.below(3)]);
    policy.reads_from = [ReadPreference::Any, ReadPreference::Primary][dice.below(2)];
    policy.writes_elsewhere = [NonPrimaryWrites::Redirect, NonPrimaryWrites::Refuse][dice.below(2)];
    policy.min_replicas = u16::from(dice.below(4) == 3);
    policy.failover = match kind {
        FailoverKind::Manual => FailoverMode::Manual,
        FailoverKind::Monitors => {
            let after = SimDuration::millis([3_000, 5_000][dice.below(2)]);
            let quorum = u16::try_from(count / 2 + 1).expect("a small number");
            FailoverMode::Monitors(MonitorRules {
                down_after: after,
                quorum,
                nodes: (0..count).map(NodeId::at).collect(),
            })
        }
        FailoverKind::Members => FailoverMode::Members {
            timeout: SimDuration::millis([10_000, 4_000][dice.below(2)]),
        },
    };
    if kind != FailoverKind::Members && dice.below(3) == 2 {
        policy.durability = Durability::Snapshot {
            every: SimDuration::secs(20),
        };
    }

    scenario.settings.protocol = Protocol::Primary(Box::new(policy));
    scenario.settings.conflicts = ConflictResolution::LogOrder;
    scenario.keys = (0..KEYS).map(|i| format!("k{i}").into()).collect();
    scenario.initial = vec![(KeyId(0), Value::Number(0))];
    scenario.clients = vec![
        ClientSpec::new("you", NodeId(0)),
        ClientSpec::new("me", NodeId(1)),
    ];
    let delay = match any_delay(dice) {
        // A Pareto delay sometimes reaches a minute, so live members would be suspected again and
        // again.
        LatencyDistribution::Pareto { .. } => LatencyDistribution::Fixed(SimDuration::millis(30)),
        delay => delay,
    };
    scenario
        .network
        .change(LinkSelector::All, &LinkChange::Delay(delay));
    if dice.below(3) == 2 {
        scenario.network.change(
            LinkSelector::All,
            &LinkChange::Loss(Probability::percent(10)),
        );
    }
    scenario
}

fn any_move(dice: &mut Dice<'_>, count: usize, kind: FailoverKind) -> (SimDuration, Command) {
    let pause = SimDuration::millis([1, 30, 300, 2_000, 9_000][dice.below(5)]);
    let node = NodeId::at(dice.below(count));
    let other = NodeId::at((node.index() + 1 + dice.below(count - 1)) % count);
    let key = KeyId::at(dice.below(KEYS as usize));
    let client = ClientId::at(dice.below(2));
    let value = Value::Number(i64::try_from(dice.below(1_000)).expect("a small number"));
    let copies = u16::try_from(count).expect("a small number");
    let write = |level, wait| {
        let action = write_action(value.clone());
        Command::Submit(ClientOperation {
            client,
            node: Some(node),
            key,
            action,
            level,
            wait,
        })
    };

    let command = match dice.below(20) {
        0 | 1 => Command::Submit(ClientOperation {
            client,
            node: Some(node),
            key,
            action: KeyOperation::Read,
            level: None,
            wait: None,
        }),
        2 => Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(node),
        },
        3 => Command::Partition {
            name: None,
            shape: PartitionShape::OneWay {
                from: node,
                to: other,
            },
        },
        4 => Command::Partition {
            name: None,
            shape: PartitionShape::Groups(vec![vec![node, other]]),
        },
        5 | 6 => Command::Heal(HealTarget::All),
        7 => Command::Fault(NodeFault::Crash, node),
        8 => Command::Fault(NodeFault::Restart, node),
        9 => Command::Fault(NodeFault::Freeze, node),
        10 => Command::Fault(NodeFault::Thaw, node),
        11 if kind != FailoverKind::Members => {
            Command::Promote(node, PROMOTION_METHODS[dice.below(3)])
        }
        12 => Command::Set(SettingChange::MinReplicas(u16::from(dice.below(2) == 1))),
        13 => Command::Set(SettingChange::MaxLag(SimDuration::secs(5))),
        14 => Command::Set(ReadPreference::Primary.into()),
        15 => write(
            None,
            Some(ReplicaWait {
                replicas: 1,
                timeout: SimDuration::millis(700),
            }),
        ),
        16 | 17 => write(Some(ConsistencyLevel::Quorum), None),
        18 => write(
            Some(ConsistencyLevel::Exactly(
                1 + u16::try_from(dice.below(count)).expect("a small number") % copies,
            )),
            None,
        ),
        _ => write(None, None),
    };
    (pause, command)
}

/// Checks `property` on random replica sets. Each plan is slow, so it plays only a few of `cases`
/// by default, and all of them with `RUNS=all`.
fn for_replica_sets(
    cases: u32,
    seed: u64,
    kind: FailoverKind,
    property: impl Fn(Plan) -> Result<(), TestCaseError>,
) {
    let draws = (
        prop::collection::vec(any::<u16>(), 24),
        prop::collection::vec(prop::collection::vec(any::<u16>(), 9), 0..40),
    );
    let plans = draws.prop_map(move |(scenario, moves)| {
        let mut dice = Dice::new(&scenario);
        let seed = Seed(dice.below(50_000) as u64);
        let scenario = any_replica_set(&mut dice, kind);
        let count = scenario.replicas.len();
        let moves = moves
            .iter()
            .map(|draws| any_move(&mut Dice::new(draws), count, kind))
            .collect();
        Plan {
            scenario,
            seed,
            moves,
        }
    });
    for_draws(runs(cases.div_ceil(18), cases), seed, &plans, property);
}

fn nodes(simulation: &Simulation) -> impl Iterator<Item = NodeId> + use<> {
    simulation.node_ids()
}

/// Returns the digest of each key at each replica.
fn contents(simulation: &Simulation) -> Vec<Vec<u64>> {
    let of = |node| {
        (0..KEYS)
            .map(|key| simulation.held(node, KeyId(key)).digest())
            .collect()
    };
    nodes(simulation).map(of).collect()
}

type CheckedRun = checked_run::CheckedRun<LogObserver>;

/// Checks the invariants of the members' logs, and collects the acknowledged writes.
#[derive(Default)]
struct LogObserver {
    /// The last offset of each node under each replication id. A crash or a rollback resets it.
    offsets: BTreeMap<(NodeId, ReplicationId), u64>,
    /// All acknowledged writes, in order.
    acknowledged: Vec<AcknowledgedWrite>,
    asked: BTreeMap<OperationId, Request>,
}

#[derive(Clone, Copy)]
struct Request {
    key: KeyId,
    needs_majority: bool,
}

struct AcknowledgedWrite {
    id: WriteId,
    request: Request,
}

impl Observer for LogObserver {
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
        let majority = simulation.settings().copies / 2 + 1;
        for fact in facts {
            match &fact.kind {
                EventKind::Asked {
                    op, key, required, ..
                } => {
                    let request = Request {
                        key: *key,
                        needs_majority: *required >= majority,
                    };
                    self.asked.insert(*op, request);
                }
                EventKind::Answered {
                    op,
                    outcome:
                        OperationOutcome::Written(write) | OperationOutcome::Waited { write, .. },
                } => {
                    self.acknowledged.push(AcknowledgedWrite {
                        id: *write,
                        request: self.asked[op],
                    });
                }
                EventKind::Discarded {
                    node,
                    why: DiscardReason::Crashed | DiscardReason::RolledBack,
                    ..
                } => {
                    self.offsets.retain(|(known, _), _| known != node);
                }
                _ => {}
            }
        }

        let view = simulation.view();
        for (node, replica) in nodes(simulation).zip(&view.replicas) {
            let member = replica.member.as_ref().expect("a member");
            let known = self.offsets.entry((node, member.replid)).or_default();
            if member.offset < *known {
                mistakes.push(format!(
                    "{node} went back from {known} to {} within a data set",
                    member.offset
                ));
            }

            *known = member.offset;
        }
        compare_logs(simulation, mistakes);
    }
}

/// Checks that members at the same offset of the same log hold the same data.
fn compare_logs(simulation: &Simulation, mistakes: &mut Vec<String>) {
    let contents = contents(simulation);
    for a in nodes(simulation) {
        for b in nodes(simulation).filter(|b| *b != a) {
            if simulation.behind(a, b) == Some(0) && contents[a.index()] != contents[b.index()] {
                mistakes.push(format!(
                    "{a} and {b} are at one place and hold different things"
                ));
            }
        }
    }
}

impl CheckedRun {
    /// Returns the acknowledged writes that no replica reflects.
    fn lost(&self) -> Vec<WriteId> {
        let reflected = |write: WriteId, key: KeyId| {
            let Some(record) = self.ledger.record(key, write) else {
                return true;
            };
            nodes(&self.simulation).any(|node| {
                self.simulation
                    .held(node, key)
                    .reflects(&record.version, ConflictResolution::LogOrder)
            })
        };
        self.observer
            .acknowledged
            .iter()
            .filter(|write| !reflected(write.id, write.request.key))
            .map(|write| write.id)
            .collect()
    }
}

/// Checks that the members end with one primary and equal data, and that the ledger lists exactly
/// the lost writes.
fn converges(plan: &Plan) -> Result<(), TestCaseError> {
    let mut checked = CheckedRun::start(&plan.scenario, plan.seed);
    checked.play_with_pauses(&plan.moves);
    checked.quiesce();
    checked.check_no_mistakes()?;
    let simulation = &checked.simulation;
    let roles: Vec<_> = simulation
        .view()
        .replicas
        .iter()
        .map(|replica| replica.member.clone())
        .collect();
    prop_assert!(
        simulation.converged(),
        "{:?}\n{roles:#?}",
        contents(simulation)
    );
    prop_assert!(simulation.settled(), "converged and quiet");
    prop_assert_eq!(simulation.primaries().count(), 1, "{:#?}", roles);

    let mut lost = checked.lost();
    let mut reported: Vec<WriteId> = checked
        .ledger
        .losses(simulation)
        .iter()
        .map(|loss| loss.write)
        .collect();
    lost.sort_unstable();
    reported.sort_unstable();
    prop_assert_eq!(lost, reported);
    Ok(())
}

#[test]
fn members_under_an_administrator_converge_once_quiet() {
    for_replica_sets(60, 501, FailoverKind::Manual, |plan| converges(&plan));
}

#[test]
fn members_under_monitors_converge_once_quiet() {
    for_replica_sets(60, 502, FailoverKind::Monitors, |plan| converges(&plan));
}

#[test]
fn members_that_elect_their_primary_converge_once_quiet() {
    for_replica_sets(60, 503, FailoverKind::Members, |plan| converges(&plan));
}

/// A write that a majority has acknowledged survives any number of partitions, freezes and crashes,
/// because the members keep a journal.
#[test]
fn what_a_majority_acknowledged_survives_every_election() {
    for_replica_sets(150, 504, FailoverKind::Members, |plan| {
        let mut checked = CheckedRun::start(&plan.scenario, plan.seed);
        checked.play_with_pauses(&plan.moves);
        checked.quiesce();
        let lost = checked.lost();
        for AcknowledgedWrite { id, request } in &checked.observer.acknowledged {
            prop_assert!(
                !request.needs_majority || !lost.contains(id),
                "{id} of {} is lost",
                request.key
            );
        }
        Ok(())
    });
}

/// The previous law needs the majority: an election can lose a write that only one member
/// acknowledged.
#[test]
fn what_one_member_acknowledged_may_be_lost() {
    let mut scenario = Scenario::with_replicas(3);
    let mut policy = PrimaryPolicy::of(3);
    policy.failover = FailoverMode::Members {
        timeout: SimDuration::secs(10),
    };
    scenario.settings.protocol = Protocol::Primary(Box::new(policy));
    scenario.settings.conflicts = ConflictResolution::LogOrder;
    let mut lost = [0, 0];
    for (index, level) in [(0, ConsistencyLevel::One), (1, ConsistencyLevel::Quorum)] {
        let mut checked = CheckedRun::start(&scenario, Seed(1));
        checked.apply(&Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(NodeId(0)),
        });
        let operation = ClientOperation {
            client: ClientId(0),
            node: Some(NodeId(0)),
            key: KeyId(0),
            action: write_action(Value::Number(1)),
            level: Some(level),
            wait: None,
        };
        checked.apply(&Command::Submit(operation));
        checked.advance(SimDuration::secs(30));
        checked.quiesce();
        lost[index] = checked.ledger.lost_writes(&checked.simulation);
    }

    assert_eq!(
        lost,
        [1, 0],
        "acknowledged by one: lost; by a majority: it never was acknowledged"
    );
}

/// An elected primary that shuts down hands over its role and its last write at once. After a
/// crash, the others wait for the election timeout of 10 s.
#[test]
fn a_primary_that_shuts_down_hands_over_its_lead_and_its_last_write() {
    let mut scenario = Scenario::with_replicas(3);
    let mut policy = PrimaryPolicy::of(3);
    policy.failover = FailoverMode::Members {
        timeout: SimDuration::secs(10),
    };
    scenario.settings.protocol = Protocol::Primary(Box::new(policy));
    scenario.settings.conflicts = ConflictResolution::LogOrder;
    for (fault, leads) in [(NodeFault::Crash, 0), (NodeFault::Stop, 1)] {
        let mut checked = CheckedRun::start(&scenario, Seed(1));
        let key = KeyId(0);
        let operation = ClientOperation {
            client: ClientId(0),
            node: Some(NodeId(0)),
            key,
            action: write_action(Value::Number(1)),
            level: Some(ConsistencyLevel::One),
            wait: None,
        };
        checked.apply(&Command::Submit(operation));
        checked.apply(&Command::Fault(fault, NodeId(0)));
        checked.advance(SimDuration::secs(5));
        let simulation = &checked.simulation;
        assert_eq!(simulation.primaries().count(), leads, "{fault:?}");

        for primary in simulation.primaries() {
            assert_eq!(
                simulation.held(primary, key).newest(),
                simulation.held(NodeId(0), key).newest()
            );
        }
    }
}

/// Two members are promoted in the same term on different sides of a partition. After the heal, the
/// first in the list of replicas stays primary, and all others follow it.
#[test]
fn after_two_promotions_in_one_term_all_follow_the_same_primary() {
    let mut scenario = Scenario::with_replicas(4);
    scenario.settings.protocol = Protocol::Primary(Box::new(PrimaryPolicy::of(4)));
    scenario.settings.conflicts = ConflictResolution::LogOrder;
    let mut checked = CheckedRun::start(&scenario, Seed(1));
    checked.apply(&Command::Partition {
        name: None,
        shape: PartitionShape::Isolate(NodeId(1)),
    });
    checked.apply(&Command::Promote(NodeId(1), PromotionMethod::Hand));
    checked.apply(&Command::Promote(NodeId(2), PromotionMethod::Hand));
    checked.advance(SimDuration::secs(10));
    let follows = |checked: &CheckedRun, node: usize| {
        let member = checked.simulation.view().replicas[node]
            .member
            .clone()
            .expect("a member");
        (member.role, member.term)
    };

    let of = |node| MemberRole::Replica {
        of: Some(NodeId(node)),
    };
    assert_eq!(
        [0, 1, 3].map(|n| follows(&checked, n)),
        [(of(2), 2), (MemberRole::Primary, 2), (of(2), 2)]
    );

    checked.quiesce();
    assert_eq!([0, 2, 3].map(|n| follows(&checked, n)), [(of(1), 2); 3]);
    assert!(checked.simulation.converged() && checked.simulation.settled());
}

/// After `settled`, no data changes without a command.
#[test]
fn a_settled_replica_set_changes_no_data_by_itself() {
    for kind in [
        FailoverKind::Manual,
        FailoverKind::Monitors,
        FailoverKind::Members,
    ] {
        for_replica_sets(40, 505, kind, |plan| {
            let mut checked = CheckedRun::start(&plan.scenario, plan.seed);
            for (pause, command) in &plan.moves {
                checked.advance(*pause);
                checked.apply(command);
                if !checked.simulation.settled() {
                    continue;
                }
                let mut future = checked.simulation.clone();
                let before = contents(&future);
                let until = future.position().time + SimDuration::secs(200);
                let mut facts = Vec::new();
                future.advance_to(until, &mut facts);
                let changed = facts.iter().find(|fact| fact.kind.changes_data());
                prop_assert!(
                    changed.is_none(),
                    "{kind:?} settled at {:?}, but {changed:?}",
                    checked.simulation.position()
                );
                prop_assert_eq!(before, contents(&future));
            }
            Ok(())
        });
    }
}

#[test]
fn the_same_replica_set_does_the_same_twice() {
    for kind in [
        FailoverKind::Manual,
        FailoverKind::Monitors,
        FailoverKind::Members,
    ] {
        for_replica_sets(10, 506, kind, |plan| {
            let run = || {
                let mut simulation = Simulation::new(Arc::new(plan.scenario.clone()), plan.seed);
                let mut facts = Vec::new();
                for (pause, command) in &plan.moves {
                    simulation.advance_to(simulation.position().time + *pause, &mut facts);
                    let _ = simulation.apply(command, &mut facts);
                }
                simulation.advance_to(
                    simulation.position().time + SimDuration::secs(20),
                    &mut facts,
                );
                facts
            };
            prop_assert!(run() == run());
            Ok(())
        });
    }
}

/// A stream keeps its order and has no duplicates, even on a link that reorders and duplicates
/// other messages.
#[test]
fn a_stream_delivers_in_order_and_once() {
    use laggard_sim::net::MessageSeedKey;
    for_draws(
        sampled(100),
        507,
        &prop::collection::vec(any::<u16>(), 40),
        |draws| {
            let mut dice = Dice::new(&draws);
            let mut scenario = Scenario::with_replicas(2);
            scenario
                .network
                .change(LinkSelector::All, &LinkChange::Delay(any_delay(&mut dice)));
            let loss = Probability::percent(u32::try_from(dice.below(90)).expect("a small number"));
            scenario
                .network
                .change(LinkSelector::All, &LinkChange::Loss(loss));
            scenario.network.change(
                LinkSelector::All,
                &LinkChange::Duplicate(Probability::percent(50)),
            );
            let mut last = SimTime::ZERO;
            for cause in 0..60 {
                let now = SimTime(cause * 10_000_000);
                let name = MessageSeedKey {
                    kind: 1,
                    cause,
                    attempt: 0,
                };
                let delivery = scenario.network.plan_stream_delivery(
                    Seed(1),
                    laggard_sim::net::Connection {
                        from: NodeId(0),
                        to: NodeId(1),
                        channel: 1,
                    },
                    name,
                    now,
                );
                prop_assert!(delivery.duplicate.is_none());
                prop_assert!(
                    delivery.lost || delivery.arrives >= last,
                    "{:?} after {last}",
                    delivery.arrives
                );
                if !delivery.lost {
                    last = delivery.arrives;
                }
            }
            Ok(())
        },
    );
}
