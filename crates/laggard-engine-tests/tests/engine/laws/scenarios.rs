//! Some of the scenarios in `docs/rules.md#scenarios`, played with commands instead of presets. The
//! replicas A, B and C start with x = 1.

use std::sync::Arc;

use laggard_run::{CommandSource, Timeline, check::Verdict};
use laggard_sim::{
    ClientId, EventKind, KeyId, NodeId, OperationOutcome, Seed, SimDuration, SimTime,
    action::{
        CausalContext, ClientOperation, ClientSpec, Command, ConsistencyLevel, HealTarget,
        KeyOperation, NodeFault, SessionGuarantee,
    },
    data::{ConflictResolution, KeyState, RevisionPath, Timestamp, Value},
    net::PartitionShape,
    scenario::Scenario,
};

use crate::support::write_action;

const A: u16 = 0;
const B: u16 = 1;
const C: u16 = 2;
const X: KeyId = KeyId(0);

fn three_replicas() -> Scenario {
    let mut scenario = Scenario::with_replicas(3);
    scenario.initial = vec![(X, Value::Number(1))];
    scenario
}

fn start(scenario: Scenario) -> Timeline {
    Timeline::new(Arc::new(scenario), Seed(42))
}

fn apply(timeline: &mut Timeline, command: Command) {
    timeline
        .apply(command, CommandSource::Program)
        .expect("accepted");
}

fn advance_ms(timeline: &mut Timeline, millis: u64) {
    timeline.advance_to(timeline.position().time + SimDuration::millis(millis));
}

fn submit(at: u16, action: KeyOperation, level: ConsistencyLevel) -> Command {
    Command::Submit(ClientOperation {
        client: ClientId(0),
        node: Some(NodeId(at)),
        key: X,
        action,
        level: Some(level),
        wait: None,
    })
}

/// Submits an operation, waits for 3 s, and returns its outcome.
fn outcome(timeline: &mut Timeline, command: Command) -> OperationOutcome {
    let submitted = timeline.simulation().next_op();
    apply(timeline, command);
    advance_ms(timeline, 3_000);
    let answer = timeline
        .fact_log()
        .facts()
        .find_map(|fact| match &fact.kind {
            EventKind::Answered { op, outcome } if *op == submitted => Some(outcome.clone()),
            _ => None,
        });
    answer.expect("answered in time")
}

fn write(
    timeline: &mut Timeline,
    at: u16,
    value: Value,
    level: ConsistencyLevel,
) -> OperationOutcome {
    outcome(timeline, submit(at, write_action(value), level))
}

fn read(timeline: &mut Timeline, at: u16, level: ConsistencyLevel) -> Vec<String> {
    match outcome(timeline, submit(at, KeyOperation::Read, level)) {
        OperationOutcome::Found(held) => values(&held),
        other => panic!("the read was answered {other:?}"),
    }
}

fn values(held: &KeyState) -> Vec<String> {
    held.versions()
        .iter()
        .map(|version| version.value.to_string())
        .collect()
}

fn held(timeline: &Timeline, at: u16) -> Vec<String> {
    values(timeline.simulation().held(NodeId(at), X))
}

#[test]
fn scenario_01_any_two_of_three_read_what_two_acknowledged() {
    let mut timeline = start(three_replicas());
    apply(
        &mut timeline,
        Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(NodeId(C)),
        },
    );
    let written = write(&mut timeline, A, Value::Number(2), ConsistencyLevel::Two);
    assert!(written.is_ok());

    apply(&mut timeline, Command::Heal(HealTarget::All));
    assert_eq!(held(&timeline, C), ["1"]);

    // Isolating one replica forces the read to use the other two.
    for (asked, silent) in [(A, C), (A, B), (B, A), (C, B), (C, A), (B, C)] {
        let mut pair = start(three_replicas());
        apply(
            &mut pair,
            Command::Partition {
                name: None,
                shape: PartitionShape::Isolate(NodeId(C)),
            },
        );
        write(&mut pair, A, Value::Number(2), ConsistencyLevel::Two);
        apply(&mut pair, Command::Heal(HealTarget::All));
        apply(
            &mut pair,
            Command::Partition {
                name: None,
                shape: PartitionShape::Isolate(NodeId(silent)),
            },
        );
        assert_eq!(
            read(&mut pair, asked, ConsistencyLevel::Two),
            ["2"],
            "asked {asked} without {silent}"
        );
    }
}

#[test]
fn scenario_02_one_acknowledgement_leaves_the_others_stale() {
    let mut timeline = start(three_replicas());
    apply(
        &mut timeline,
        Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(NodeId(A)),
        },
    );
    assert!(write(&mut timeline, A, Value::Number(2), ConsistencyLevel::One).is_ok());
    assert_eq!(read(&mut timeline, A, ConsistencyLevel::One), ["2"]);
    assert_eq!(read(&mut timeline, B, ConsistencyLevel::One), ["1"]);
    assert_eq!(read(&mut timeline, C, ConsistencyLevel::One), ["1"]);
    assert_eq!(timeline.ledger().tally.stale_reads, 2);
}

#[test]
fn scenario_03_equal_stamps_agree_on_the_larger_value_in_every_order() {
    let check = |first: Value, second: Value, winner: &str| {
        for (at_first, at_second) in [(A, B), (B, A), (C, A), (A, C), (A, A)] {
            let mut timeline = start(three_replicas());
            let stamped = |value: &Value| KeyOperation::Write {
                value: value.clone(),
                context: CausalContext::None,
                stamp: Some(Timestamp::at(5)),
                ttl: None,
            };
            apply(
                &mut timeline,
                submit(at_first, stamped(&first), ConsistencyLevel::One),
            );
            apply(
                &mut timeline,
                submit(at_second, stamped(&second), ConsistencyLevel::One),
            );
            advance_ms(&mut timeline, 1_000);
            for node in [A, B, C] {
                assert_eq!(
                    held(&timeline, node),
                    [winner],
                    "{first} at {at_first}, {second} at {at_second}"
                );
            }
        }
    };

    check(Value::text("apple"), Value::text("banana"), "banana");
    check(Value::text("banana"), Value::text("apple"), "banana");
    check(Value::Tombstone, Value::text("zebra"), "(deleted)");
    check(Value::text("zebra"), Value::Tombstone, "(deleted)");
}

/// The tie-break must be transitive. If three values beat each other in a cycle, the replicas would
/// never agree.
#[test]
fn scenario_03_three_equal_stamps_agree_whatever_their_kinds() {
    let values = [Value::Number(9), Value::Number(10), Value::text("1a")];
    for [a, b, c] in [
        [0, 1, 2],
        [0, 2, 1],
        [1, 0, 2],
        [1, 2, 0],
        [2, 0, 1],
        [2, 1, 0],
    ] {
        let mut timeline = start(three_replicas());
        for (at, value) in [(A, &values[a]), (B, &values[b]), (C, &values[c])] {
            let action = KeyOperation::Write {
                value: value.clone(),
                context: CausalContext::None,
                stamp: Some(Timestamp::at(5)),
                ttl: None,
            };
            apply(&mut timeline, submit(at, action, ConsistencyLevel::One));
            advance_ms(&mut timeline, 10);
        }

        advance_ms(&mut timeline, 1_000);
        assert!(
            timeline.simulation().converged(),
            "written in the order {a}, {b}, {c}"
        );
    }
}

#[test]
fn scenario_04_a_quorum_that_is_known_to_be_down_is_refused_before_anything_is_written() {
    let mut timeline = start(three_replicas());
    apply(&mut timeline, Command::Fault(NodeFault::Crash, NodeId(B)));
    apply(&mut timeline, Command::Fault(NodeFault::Crash, NodeId(C)));
    let refused = write(&mut timeline, A, Value::Number(2), ConsistencyLevel::Quorum);
    assert_eq!(
        refused,
        OperationOutcome::Unavailable {
            required: 2,
            alive: 1
        }
    );
    assert_eq!(held(&timeline, A), ["1"]);
    assert_eq!(timeline.ledger().tally.sent, 0, "nothing was sent");
    assert!(write(&mut timeline, A, Value::Number(2), ConsistencyLevel::One).is_ok());
    assert_eq!(held(&timeline, A), ["2"]);

    apply(&mut timeline, Command::Fault(NodeFault::Restart, NodeId(B)));
    assert!(
        write(&mut timeline, A, Value::Number(3), ConsistencyLevel::Quorum).is_ok(),
        "B is known to be back"
    );
    assert_eq!(held(&timeline, B), ["3"]);
}

#[test]
fn scenario_04_a_quorum_behind_a_silent_cut_times_out_and_leaves_its_write() {
    let mut timeline = start(three_replicas());
    apply(
        &mut timeline,
        Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(NodeId(A)),
        },
    );
    let late = write(&mut timeline, A, Value::Number(2), ConsistencyLevel::Quorum);
    assert_eq!(
        late,
        OperationOutcome::TimedOut {
            received: 1,
            required: 2
        }
    );
    assert_eq!(held(&timeline, A), ["2"], "never rolled back");
}

/// Two clients write at one replica. v1 and v2 have an empty context, and v3 is written on top of
/// v1.
#[test]
fn scenario_09_dotted_version_vectors_do_not_explode() {
    let mut scenario = Scenario::with_replicas(3);
    scenario.settings.conflicts = ConflictResolution::Siblings;
    scenario.clients = ["one", "two"]
        .map(|name| ClientSpec::new(name, NodeId(A)))
        .into();
    let mut timeline = start(scenario);
    let put = |timeline: &mut Timeline, client: u16, value: &str| {
        let operation = ClientOperation {
            client: ClientId(client),
            node: Some(NodeId(A)),
            key: X,
            action: write_action(Value::text(value)),
            level: None,
            wait: None,
        };
        apply(timeline, Command::Submit(operation));
        held(timeline, A)
    };

    let get = |timeline: &mut Timeline, client: u16, at: u16| {
        let operation = ClientOperation {
            client: ClientId(client),
            node: Some(NodeId(at)),
            key: X,
            action: KeyOperation::Read,
            level: None,
            wait: None,
        };
        apply(timeline, Command::Submit(operation));
    };

    assert_eq!(put(&mut timeline, 0, "v1"), ["v1"]);

    advance_ms(&mut timeline, 200);
    get(&mut timeline, 0, B);
    assert_eq!(put(&mut timeline, 1, "v2"), ["v1", "v2"]);
    assert_eq!(
        put(&mut timeline, 0, "v3"),
        ["v2", "v3"],
        "v3 was made on top of v1"
    );

    advance_ms(&mut timeline, 200);
    for node in [A, B] {
        assert_eq!(held(&timeline, node), ["v2", "v3"]);
    }
}

#[test]
fn scenario_09_the_whole_sequence_with_its_contexts() {
    use laggard_sim::{
        WriteId,
        data::{Dot, Version, VersionVector},
    };
    let put = |set: &mut KeyState, counter: u32, seen: u32| {
        let version = Version {
            id: WriteId(counter),
            number: counter,
            key: X,
            value: Value::text(&format!("v{counter}")),
            stamp: Timestamp::at(i64::from(counter)),
            dot: Dot {
                node: NodeId(A),
                counter,
            },
            context: VersionVector::from_entries([(NodeId(A), seen)]),
            revisions: RevisionPath::NONE,
            dependencies: None,
            expires: None,
        };
        set.merge(
            &KeyState::One(Arc::new(version)),
            ConflictResolution::Siblings,
        );
        values(set)
    };

    let mut set = KeyState::Empty;
    assert_eq!(put(&mut set, 1, 0), ["v1"]);
    assert_eq!(put(&mut set, 2, 0), ["v1", "v2"]);
    assert_eq!(put(&mut set, 3, 1), ["v2", "v3"]);
    assert_eq!(put(&mut set, 4, 2), ["v3", "v4"]);
}

/// Writes x = 2 at the isolated replica A. Another client with these guarantees then reads at A and
/// at B.
fn read_a_then_b(guarantees: Vec<SessionGuarantee>) -> TwoReads {
    let mut scenario = three_replicas();
    scenario.clients[0].policy.guarantees = guarantees;
    scenario.clients.push(ClientSpec::new("writer", NodeId(A)));
    let mut timeline = start(scenario);
    apply(
        &mut timeline,
        Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(NodeId(A)),
        },
    );
    let write = ClientOperation {
        client: ClientId(1),
        node: Some(NodeId(A)),
        key: X,
        action: write_action(Value::Number(2)),
        level: None,
        wait: None,
    };
    apply(&mut timeline, Command::Submit(write));
    advance_ms(&mut timeline, 100);
    let first = outcome(
        &mut timeline,
        submit(A, KeyOperation::Read, ConsistencyLevel::One),
    );
    let second = outcome(
        &mut timeline,
        submit(B, KeyOperation::Read, ConsistencyLevel::One),
    );
    TwoReads {
        first,
        second,
        timeline,
    }
}

struct TwoReads {
    first: OperationOutcome,
    second: OperationOutcome,
    timeline: Timeline,
}

#[test]
fn scenario_13_reading_a_then_b_violates_monotonic_reads() {
    let TwoReads {
        first,
        second,
        timeline,
    } = read_a_then_b(Vec::new());
    let found = |outcome| {
        if let OperationOutcome::Found(held) = outcome {
            values(&held)
        } else {
            Vec::new()
        }
    };
    assert_eq!(
        (found(first), found(second)),
        (vec!["2".to_owned()], vec!["1".to_owned()])
    );
    let verdict = timeline
        .ledger()
        .guarantee(SessionGuarantee::MonotonicReads, Some(ClientId(0)));
    assert!(matches!(verdict, Verdict::Violated(_)), "{verdict:?}");
}

#[test]
fn scenario_13_with_the_guarantee_b_may_not_answer() {
    let TwoReads {
        first,
        second,
        timeline,
    } = read_a_then_b(vec![SessionGuarantee::MonotonicReads]);
    assert!(first.is_ok());
    assert_eq!(
        second,
        OperationOutcome::NotFresh(SessionGuarantee::MonotonicReads)
    );
    let verdict = timeline
        .ledger()
        .guarantee(SessionGuarantee::MonotonicReads, Some(ClientId(0)));
    assert!(!matches!(verdict, Verdict::Violated(_)), "{verdict:?}");
    assert_eq!(timeline.ledger().tally.refused, 1);
}

#[test]
fn scenario_13_the_guarantee_lets_b_answer_once_it_has_caught_up() {
    let mut timeline = read_a_then_b(vec![SessionGuarantee::MonotonicReads]).timeline;
    apply(&mut timeline, Command::Heal(HealTarget::All));
    let action = write_action(Value::Number(3));
    apply(&mut timeline, submit(A, action, ConsistencyLevel::One));
    timeline.advance_to(timeline.position().time + SimDuration::secs(1));
    assert_eq!(read(&mut timeline, B, ConsistencyLevel::One), ["3"]);
    assert!(timeline.position().time > SimTime::ZERO);
}
