//! What a side of a partition says that it can do is what a write and a read there really get.

use std::sync::Arc;

use laggard_live::paused_snapshot;
use laggard_run::{CommandSource, Timeline};
use laggard_sim::{
    ClientId, EventKind, NodeId, SimDuration, Simulation,
    action::{
        ClientOperation, ClientSpec, Command, ConsistencyLevel, HealTarget, KeyOperation,
        NodeFault, SettingChange, StandbyNames,
    },
    data::{CrdtUpdate, Value, ValueKind},
    net::PartitionShape,
};
use laggard_testkit::{built_in, proptest_config, runs};
use proptest::prelude::*;

use super::stage::{Stage, favourite_colour};

const PRESETS: [&str; 17] = [
    "dynamodb-stale-read",
    "lesson-consensus",
    "chain",
    "favorite-color",
    "quorum",
    "cassandra-multi-dc",
    "cassandra-hints",
    "dynamo-sloppy",
    "lossy-network",
    "counter",
    "redis-failover",
    "redis-wait",
    "mongodb-rollback",
    "mongodb-arbiter",
    "postgres-saved-profile",
    "patroni-follows-nobody",
    "mariadb-lost-order",
];

#[derive(Debug, Clone)]
enum Step {
    /// Cuts off the replicas whose bits are set.
    Split(u16),
    CutOneWay(usize, usize),
    Heal,
    Fault(NodeFault, usize),
    Set(SettingChange),
    Wait(u64),
}

fn step() -> impl Strategy<Value = Step> {
    let level = || prop::sample::select(&ConsistencyLevel::NAMED[..]);
    let fault = prop::sample::select(vec![
        NodeFault::Crash,
        NodeFault::Restart,
        NodeFault::Freeze,
    ]);
    let standbys = |count| StandbyNames {
        count,
        ..StandbyNames::default()
    };
    prop_oneof![
        3 => any::<u16>().prop_map(Step::Split),
        1 => (0..9_usize, 0..9_usize).prop_map(|(from, to)| Step::CutOneWay(from, to)),
        1 => Just(Step::Heal),
        1 => (fault, 0..9_usize).prop_map(|(fault, node)| Step::Fault(fault, node)),
        2 => level().prop_map(|level| Step::Set(SettingChange::WriteLevel(level))),
        2 => level().prop_map(|level| Step::Set(SettingChange::ReadLevel(level))),
        1 => (0..3_u16).prop_map(|count| Step::Set(SettingChange::MinReplicas(count))),
        1 => (0..3_u16).prop_map(move |count| Step::Set(SettingChange::StandbyNames(standbys(count)))),
        3 => (0..20_000_u64).prop_map(Step::Wait),
    ]
}

fn perform(run: &mut Timeline, step: &Step) {
    let count = run.simulation().replicas().len();
    let node = |index: usize| NodeId::at(index % count);
    let command = match step {
        Step::Split(bits) => {
            let side = (0..count).filter(|index| bits >> (index % 16) & 1 == 1);
            Command::partition(PartitionShape::Groups(vec![side.map(node).collect()]))
        }
        Step::CutOneWay(from, to) => Command::partition(PartitionShape::OneWay {
            from: node(*from),
            to: node(*to),
        }),
        Step::Heal => Command::Heal(HealTarget::All),
        Step::Fault(fault, index) => Command::Fault(*fault, node(*index)),
        Step::Set(change) => Command::Set(change.clone()),
        Step::Wait(millis) => {
            return run.advance_to(run.position().time + SimDuration::millis(*millis));
        }
    };
    // Many random commands do not fit the preset, and the run refuses them.
    run.apply(command, CommandSource::Program).ok();
}

/// Returns true if a new client at `node` gets a successful answer, on a clone of the run.
fn succeeds(simulation: &Simulation, node: NodeId, action: KeyOperation) -> bool {
    let mut clone = simulation.clone();
    let mut facts = Vec::new();
    let client = ClientId::at(clone.clients().len());
    let operation = ClientOperation {
        node: Some(node),
        ..ClientOperation::new(client, clone.scenario().focus, action)
    };
    let asked = clone.next_op();
    let join = Command::Join(ClientSpec::new("probe", node));
    if [join, Command::Submit(operation)]
        .iter()
        .any(|command| clone.apply(command, &mut facts).is_err())
    {
        return false;
    }
    while clone.is_waiting(client) && clone.step(&mut facts) {}
    facts.iter().any(|fact| {
        matches!(&fact.kind, EventKind::Answered { op, outcome } if *op == asked && outcome.is_ok())
    })
}

proptest! {
    #![proptest_config(proptest_config(runs(150, 5_000)))]

    #[test]
    fn a_side_can_do_what_it_says(
        preset in prop::sample::select(&PRESETS[..]),
        steps in prop::collection::vec(step(), 1..9),
    ) {
        let scenario = built_in(preset);
        let (seed, key) = (scenario.seed, scenario.focus);
        let mut run = Timeline::new(Arc::new(scenario), seed);
        for step in &steps {
            perform(&mut run, step);
        }
        let snapshot = paused_snapshot(&run, key, None);
        let simulation = run.simulation();
        let write = match simulation.settings().kind(key) {
            ValueKind::Counter | ValueKind::GrowCounter => {
                KeyOperation::Update(CrdtUpdate::Increment(1))
            }
            _ => KeyOperation::write(Value::text("probe")),
        };
        for side in &snapshot.view.sides {
            let Some(said) = snapshot.side_availability(side) else {
                continue;
            };
            let works = |action: &KeyOperation| {
                side.iter().any(|node| succeeds(simulation, *node, action.clone()))
            };
            prop_assert_eq!(said.can_write, works(&write), "a write on {:?}", side);
            prop_assert_eq!(said.can_read, works(&KeyOperation::Read), "a read on {:?}", side);
        }
    }
}

fn labels(stage: &mut Stage, cut_off: &[usize]) -> Vec<String> {
    let side = cut_off.iter().copied().map(NodeId::at).collect();
    stage.execute(Command::partition(PartitionShape::Groups(vec![side])));
    let snapshot = stage.snapshot();
    let label = |side: &Vec<NodeId>| {
        let said = snapshot.side_availability(side).expect("a verdict");
        said.forms().remove(0)
    };
    snapshot.view.sides.iter().map(label).collect()
}

#[test]
fn the_usual_partitions_have_a_label_on_each_side() {
    let at = |write, read| {
        let mut scenario = favourite_colour(5);
        scenario.settings.write_level = write;
        scenario.settings.read_level = read;
        labels(&mut Stage::new(scenario), &[0, 1])
    };
    assert_eq!(
        at(ConsistencyLevel::Quorum, ConsistencyLevel::Quorum),
        ["2 of 5: NO QUORUM", "3 of 5: a quorum"]
    );
    assert_eq!(
        at(ConsistencyLevel::Quorum, ConsistencyLevel::One),
        [
            "2 of 5: can read, NO WRITES",
            "available: can write and read"
        ]
    );
    for preset in ["redis-failover", "postgres-saved-profile"] {
        assert_eq!(
            labels(&mut Stage::built_in(preset), &[0]),
            [
                "available: can write and read",
                "no primary: can read, NO WRITES"
            ]
        );
    }
}

#[test]
fn no_write_is_promised_while_a_connection_recovers_from_a_partition() {
    let scenario = Arc::new(built_in("redis-wait"));
    let mut run = Timeline::new(Arc::clone(&scenario), scenario.seed);
    for step in [
        Step::Set(SettingChange::WriteLevel(ConsistencyLevel::Two)),
        Step::Split(1),
        Step::Wait(7_293),
        Step::Heal,
    ] {
        perform(&mut run, &step);
    }
    let write = KeyOperation::write(Value::text("probe"));
    assert!(!succeeds(run.simulation(), NodeId(0), write));
    let snapshot = paused_snapshot(&run, scenario.focus, None);
    assert_eq!(snapshot.side_availability(&[NodeId(0), NodeId(1)]), None);
}
