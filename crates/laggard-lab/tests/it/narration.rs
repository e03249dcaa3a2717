//! The exact line that the narrator prints for each kind of event.

use std::sync::Arc;

use laggard_explain::{EventCategory, Narrator, sentences::ratio};
use laggard_run::{CommandSource, Timeline};
use laggard_sim::{
    ClientId, KeyId, NodeId, Probability, Seed, SimDuration, SimTime,
    action::{
        AntiEntropy, AntiEntropyMode, CausalContext, ClientOperation, Command, ConsistencyLevel,
        DigestKind, HealTarget, KeyOperation, NodeFault, NodeStatus, SessionGuarantee,
        SettingChange, WorkloadSwitch,
    },
    data::{Timestamp, Value},
    describe_skew,
    net::{DeliveryOrder, LatencyDistribution, LinkChange, LinkSelector, PartitionShape},
    scenario::{Scenario, WorkloadSpec},
};

use crate::support::write_action;

const A: NodeId = NodeId(0);
const B: NodeId = NodeId(1);
const C: NodeId = NodeId(2);

fn submit(at: NodeId, action: KeyOperation) -> Command {
    Command::Submit(ClientOperation {
        client: ClientId(0),
        node: Some(at),
        key: KeyId(0),
        action,
        level: None,
        wait: None,
    })
}

fn stamped(at: NodeId, value: Value, stamp: Option<i64>) -> Command {
    submit(
        at,
        KeyOperation::Write {
            value,
            context: CausalContext::Last,
            stamp: stamp.map(Timestamp::at),
            ttl: None,
        },
    )
}

fn write(at: NodeId, value: &str) -> Command {
    stamped(at, Value::text(value), None)
}

fn read(at: NodeId) -> Command {
    submit(at, KeyOperation::Read)
}

/// Returns the commands that set the write level and the read level.
fn level(level: ConsistencyLevel) -> [Command; 2] {
    [
        Command::Set(SettingChange::WriteLevel(level)),
        Command::Set(SettingChange::ReadLevel(level)),
    ]
}

fn three_replicas() -> Scenario {
    let mut scenario = Scenario::with_replicas(3);
    scenario.initial = vec![(KeyId(0), Value::text("tea"))];
    for (replica, name) in scenario.replicas.iter_mut().zip(["ams", "lon", "nyc"]) {
        replica.name = name.into();
    }
    scenario.clients[0].name = "alice".into();
    scenario
}

fn gossiping() -> Scenario {
    let mut scenario = three_replicas();
    scenario.settings.anti_entropy = Some(AntiEntropy {
        every: SimDuration::millis(500),
        style: AntiEntropyMode::PushPull,
        fan_out: 2,
        digest: DigestKind::Full,
    });
    scenario
}

/// Applies each command after its delay in milliseconds, and waits for 2.5 s. Returns the narrated
/// lines of these `categories`.
fn narrate(
    scenario: Scenario,
    commands: impl IntoIterator<Item = (u64, Command)>,
    categories: &[EventCategory],
) -> Vec<String> {
    let mut timeline = Timeline::new(Arc::new(scenario), Seed(42));
    let mut now = 0;
    for (gap, command) in commands {
        now += gap * 1_000_000;
        timeline.advance_to(SimTime(now));
        timeline
            .apply(command, CommandSource::Program)
            .expect("accepted");
    }

    timeline.advance_to(SimTime(now + 2_500_000_000));
    let narrator = Narrator {
        timeline: &timeline,
    };
    let lines = timeline
        .fact_log()
        .facts()
        .filter_map(|fact| narrator.line(fact));
    lines
        .filter(|line| categories.contains(&line.category))
        .map(|line| line.text)
        .collect()
}

/// Gives each command a delay of 0.
fn at_once(commands: impl IntoIterator<Item = Command>) -> Vec<(u64, Command)> {
    commands.into_iter().map(|command| (0, command)).collect()
}

#[test]
fn a_coordinator_that_receives_its_write_later_has_a_line() {
    let commands = [
        (0, write(A, "jam")),
        (1_000, Command::Fault(NodeFault::Destroy, A)),
        (0, Command::Fault(NodeFault::Restart, A)),
    ];
    let lines = narrate(gossiping(), commands, &[EventCategory::Stored]);
    let own = lines
        .iter()
        .filter(|line| line.starts_with("ams has") && line.contains("jam"));
    assert_eq!(own.count(), 1, "{lines:?}");
}

#[test]
fn a_write_and_its_acknowledgement() {
    let [quorum, _] = level(ConsistencyLevel::Quorum);
    let lines = narrate(
        three_replicas(),
        at_once([quorum, write(A, "jam")]),
        &[
            EventCategory::Write,
            EventCategory::Stored,
            EventCategory::Acknowledged,
        ],
    );
    let expected = [
        "alice wrote x=jam (v2) at ams",
        "lon has x=jam (v2)",
        "nyc has x=jam (v2)",
        "ams acknowledged jam (v2) to alice",
    ];
    assert_eq!(lines, expected);
}

#[test]
fn a_write_acknowledged_at_once_needs_no_second_line() {
    assert_eq!(
        narrate(
            three_replicas(),
            at_once([write(A, "jam")]),
            &[EventCategory::Acknowledged]
        ),
        [""; 0]
    );
}

#[test]
fn a_delete() {
    let commands = [(0, stamped(A, Value::Tombstone, None)), (200, read(C))];
    let lines = narrate(
        three_replicas(),
        commands,
        &[
            EventCategory::Write,
            EventCategory::Stored,
            EventCategory::Read,
        ],
    );
    let expected = [
        "alice deleted x (v2) at ams",
        "lon has x=(deleted) (v2)",
        "nyc has x=(deleted) (v2)",
        "alice read (deleted) at nyc",
    ];
    assert_eq!(lines, expected);
}

#[test]
fn reads_fresh_and_stale() {
    let commands = [
        (0, read(C)),
        (0, write(A, "jam")),
        (10, read(C)),
        (100, read(C)),
    ];
    let lines = narrate(
        three_replicas(),
        commands,
        &[EventCategory::Read, EventCategory::StaleRead],
    );
    let expected = [
        "alice read tea at nyc",
        "alice read tea at nyc  STALE: 1 version behind",
        "alice read jam at nyc",
    ];
    assert_eq!(lines, expected);

    let commands = [(0, write(A, "jam")), (10, write(A, "fig")), (10, read(C))];
    assert_eq!(
        narrate(three_replicas(), commands, &[EventCategory::StaleRead]),
        ["alice read tea at nyc  STALE: 2 versions behind"]
    );

    let nothing = Scenario::with_replicas(1);
    assert_eq!(
        narrate(nothing, at_once([read(A)]), &[EventCategory::Read]),
        ["you read nothing at n1"]
    );
}

#[test]
fn of_two_concurrent_writes_each_replica_says_which_it_dropped() {
    let lines = narrate(
        three_replicas(),
        [(0, write(A, "jam")), (10, write(C, "fig"))],
        &[EventCategory::Stored, EventCategory::WriteDiscarded],
    );
    let expected = [
        "lon has x=jam (v2)",
        "nyc kept fig (v3), dropped jam (v2): one client wrote both; fig (v3) came later",
        "ams took fig (v3), dropped jam (v2): one client wrote both; fig (v3) came later",
        "lon took fig (v3), dropped jam (v2): one client wrote both; fig (v3) came later",
    ];
    assert_eq!(lines, expected);
}

#[test]
fn equal_stamps_are_called_equal() {
    let stamp = Some(1);
    let commands = [
        (0, stamped(A, Value::text("jam"), stamp)),
        (10, stamped(C, Value::text("fig"), stamp)),
    ];
    let lines = narrate(three_replicas(), commands, &[EventCategory::WriteDiscarded]);
    assert_eq!(
        lines[0],
        "nyc took jam (v2), dropped fig (v3): concurrent; equal timestamps, so the value decides"
    );
}

#[test]
fn a_write_that_loses_to_what_it_was_written_after_says_so() {
    let behind = Command::Skew {
        node: A,
        offset: -5_000_000_000,
    };
    let commands = [(0, write(C, "tea")), (200, behind), (0, write(A, "jam"))];
    let lines = narrate(three_replicas(), commands, &[EventCategory::WriteDiscarded]);
    let why = "it came later, but the clock of ams was 5 s behind";
    let expected =
        ["ams", "lon", "nyc"].map(|node| format!("{node} kept tea (v2), dropped jam (v3): {why}"));
    assert_eq!(lines, expected);
}

#[test]
fn dropped_messages_name_the_partition_the_crash_or_the_link() {
    let loss = LinkChange::Loss(Probability::ALWAYS);
    let commands = [
        Command::SetLink {
            scope: LinkSelector::OneWay { from: A, to: B },
            change: loss,
        },
        write(A, "jam"),
        Command::Fault(NodeFault::Crash, C),
    ];
    assert_eq!(
        narrate(
            three_replicas(),
            at_once(commands),
            &[EventCategory::MessageDropped]
        ),
        [
            "ams→lon jam (v2): the link lost it",
            "ams→nyc jam (v2): nyc is down"
        ]
    );

    let [quorum, _] = level(ConsistencyLevel::Quorum);
    let isolate = Command::Partition {
        name: None,
        shape: PartitionShape::Isolate(A),
    };
    let lines = narrate(
        three_replicas(),
        [(0, quorum), (0, write(A, "jam")), (100, isolate)],
        &[EventCategory::MessageDropped],
    );
    assert_eq!(
        lines,
        [
            "lon→ams ack: partition 1 stopped it",
            "nyc→ams ack: partition 1 stopped it"
        ]
    );
}

#[test]
fn dropped_gossip_is_narrated_only_if_it_carried_a_missing_write() {
    let isolate = Command::Partition {
        name: None,
        shape: PartitionShape::Isolate(C),
    };
    assert_eq!(
        narrate(
            gossiping(),
            at_once([isolate.clone()]),
            &[EventCategory::MessageDropped]
        ),
        [""; 0]
    );

    let mut lines = narrate(
        gossiping(),
        at_once([isolate, write(A, "jam")]),
        &[EventCategory::MessageDropped],
    );
    assert_eq!(lines[0], "ams→nyc jam (v2): partition 1 stopped it");

    lines.sort_unstable();
    lines.dedup();
    let expected = [
        "ams→nyc gossip with jam (v2): partition 1 stopped it",
        "ams→nyc jam (v2): partition 1 stopped it",
        "lon→nyc gossip with jam (v2): partition 1 stopped it",
    ];
    assert_eq!(lines, expected, "nyc's own gossip has nothing to teach");
}

#[test]
fn failures_say_what_is_certain_and_what_is_not() {
    let fails = |scenario: Scenario, commands: Vec<(u64, Command)>| {
        narrate(scenario, commands, &[EventCategory::Failed])
    };
    let [write_all, read_all] = level(ConsistencyLevel::All);
    let down = [
        Command::Fault(NodeFault::Crash, C),
        write_all.clone(),
        write(A, "jam"),
        write(C, "fig"),
    ];
    assert_eq!(
        fails(three_replicas(), at_once(down)),
        [
            "write by alice at ams failed: UNAVAILABLE, 3 must answer, and ams counts 2 as up; nothing was done",
            "write by alice at nyc failed: nyc is down; nothing was done",
        ]
    );

    let silent = [
        Command::Fault(NodeFault::Freeze, C),
        write_all.clone(),
        read_all,
        write(A, "jam"),
        read(B),
    ];
    assert_eq!(
        fails(three_replicas(), at_once(silent)),
        [
            "write by alice at ams failed: TIMEOUT, ams had 2 of 3 answers in time; it may have happened",
            "read by alice at lon failed: TIMEOUT, lon had 2 of 3 answers in time",
        ]
    );

    let crash = vec![
        (0, write_all),
        (0, write(A, "jam")),
        (10, Command::Fault(NodeFault::Crash, A)),
    ];
    let text = "write by alice at ams failed: ams crashed before it answered; it may have happened";
    assert_eq!(fails(three_replicas(), crash), [text]);

    let mut faithful = three_replicas();
    faithful.clients[0].policy.guarantees = vec![SessionGuarantee::ReadYourWrites];
    let text = "read by alice at nyc failed: nyc lacks what this client has read or written (read your writes); nothing was done";
    assert_eq!(fails(faithful, at_once([write(A, "jam"), read(C)])), [text]);
}

#[test]
fn partitions_say_what_they_separate() {
    let check = |name: Option<&str>, shape: PartitionShape, text: &str| {
        let partition = Command::Partition {
            name: name.map(Into::into),
            shape,
        };
        let healed = [partition.clone(), Command::Heal(HealTarget::All)];
        assert_eq!(
            narrate(
                three_replicas(),
                at_once([partition]),
                &[EventCategory::Partition]
            ),
            [text]
        );
        assert_eq!(
            narrate(
                three_replicas(),
                at_once(healed),
                &[EventCategory::Partition]
            ),
            [text],
            "also once it is healed"
        );
    };

    check(
        None,
        PartitionShape::Groups(vec![vec![A, B], vec![C]]),
        "partition 1: {ams lon} | {nyc}",
    );
    check(
        None,
        PartitionShape::Groups(vec![vec![C]]),
        "partition 1: {nyc} | all others",
    );
    check(
        Some("atlantic"),
        PartitionShape::Isolate(C),
        "partition 1 (atlantic): nyc | all others",
    );
    check(
        None,
        PartitionShape::Link(A, C),
        "partition 1: the link ams–nyc",
    );
    check(
        None,
        PartitionShape::OneWay { from: A, to: C },
        "partition 1: the direction ams→nyc",
    );
}

#[test]
fn a_heal_counts_the_dropped_messages() {
    let partition = Command::Partition {
        name: None,
        shape: PartitionShape::Isolate(C),
    };
    let commands = [
        (0, partition),
        (0, write(A, "jam")),
        (100, Command::Heal(HealTarget::All)),
    ];
    assert_eq!(
        narrate(three_replicas(), commands, &[EventCategory::Healed]),
        ["partition 1 healed; it had stopped 1 message"]
    );
}

#[test]
fn crashes_and_freezes() {
    let commands = [
        (0, Command::Fault(NodeFault::Crash, B)),
        (0, Command::Fault(NodeFault::Restart, B)),
        (0, Command::Fault(NodeFault::Freeze, C)),
        (0, write(A, "jam")),
        (0, write(B, "fig")),
        (100, Command::Fault(NodeFault::Thaw, C)),
    ];
    let lines = narrate(
        three_replicas(),
        commands,
        &NodeStatus::ALL.map(EventCategory::Stands),
    );
    assert_eq!(
        lines,
        [
            "lon crashed",
            "lon is up again",
            "nyc froze",
            "nyc thawed: 2 messages had waited"
        ]
    );
}

#[test]
fn changed_settings_are_narrated() {
    let link = |scope, change| Command::SetLink { scope, change };
    let all = |change| link(LinkSelector::All, change);
    let gossip = AntiEntropy {
        every: SimDuration::millis(250),
        style: AntiEntropyMode::Push,
        fan_out: 1,
        digest: DigestKind::Full,
    };
    let changes = [
        (
            Command::Skew {
                node: C,
                offset: 2_000_000_000,
            },
            "clock of nyc 2s ahead",
        ),
        (
            all(LinkChange::Delay(LatencyDistribution::Fixed(
                SimDuration::millis(300),
            ))),
            "latency of all links: 300ms",
        ),
        (
            link(
                LinkSelector::Between(A, C),
                LinkChange::Loss(Probability::percent(5)),
            ),
            "loss on ams–nyc: 5%",
        ),
        (
            link(
                LinkSelector::OneWay { from: A, to: C },
                LinkChange::Duplicate(Probability::percent(1)),
            ),
            "duplication on ams→nyc: 1%",
        ),
        (
            all(LinkChange::Order(DeliveryOrder::Fifo)),
            "all links keep order",
        ),
        (
            all(LinkChange::Order(DeliveryOrder::Unordered)),
            "all links may reorder",
        ),
        (
            Command::Set(SettingChange::LatencyPercent(150)),
            "latency ×1.5",
        ),
        (
            Command::Set(SettingChange::WriteLevel(ConsistencyLevel::Quorum)),
            "write level QUORUM",
        ),
        (
            Command::Set(SettingChange::ReadLevel(ConsistencyLevel::Exactly(2))),
            "read level 2",
        ),
        (
            Command::Set(SettingChange::AntiEntropy(Some(gossip))),
            "anti-entropy every 250ms",
        ),
        (
            Command::Set(SettingChange::AntiEntropy(None)),
            "anti-entropy off",
        ),
        (
            Command::Set(SettingChange::Timeout(SimDuration::millis(800))),
            "timeout 800ms",
        ),
        (Command::Workload(WorkloadSwitch::Stop), "workload stopped"),
        (Command::Workload(WorkloadSwitch::Start), "workload started"),
        (Command::Workload(WorkloadSwitch::Stop), "workload stopped"),
    ];
    let mut scenario = three_replicas();
    scenario.workload = Some(WorkloadSpec {
        max_operations: None,
        mean_interval: SimDuration::secs(9),
        reads: Probability::NEVER,
        keys: vec![KeyId(0)],
        skew: 0.0,
        stop_at: None,
    });
    let (commands, expected): (Vec<Command>, Vec<&str>) = changes.into_iter().unzip();
    assert_eq!(
        narrate(
            scenario,
            at_once(commands),
            &[EventCategory::SettingChanged]
        ),
        expected
    );
    assert_eq!(
        [describe_skew(0), describe_skew(-300_000_000)],
        ["right", "300ms behind"]
    );
    assert_eq!(
        [ratio(100), ratio(25), ratio(1_005)],
        ["1", "0.25", "10.05"]
    );
}

#[test]
fn each_line_names_the_key_or_the_script_line_that_caused_it() {
    let mut timeline = Timeline::new(Arc::new(three_replicas()), Seed(42));
    let causes = [
        CommandSource::Key("w".into()),
        CommandSource::Script(12),
        CommandSource::Script(0),
        CommandSource::Program,
    ];
    for (cause, node) in causes.into_iter().zip([A, B, C, A]) {
        let operation = ClientOperation {
            client: ClientId(0),
            node: Some(node),
            key: KeyId(0),
            action: write_action(Value::text("jam")),
            level: Some(ConsistencyLevel::Quorum),
            wait: None,
        };
        timeline.apply(Command::Submit(operation), cause).unwrap();
    }

    timeline.advance_to(SimTime(1_000_000_000));
    let narrator = Narrator {
        timeline: &timeline,
    };
    let lines = timeline
        .fact_log()
        .facts()
        .filter_map(|fact| narrator.line(fact));
    let asked = lines.filter(|line| {
        matches!(
            line.category,
            EventCategory::Write | EventCategory::Acknowledged
        )
    });
    let causes: Vec<String> = asked
        .map(|line| line.cause.map_or("-".into(), |cause| cause.to_string()))
        .collect();
    assert_eq!(
        causes,
        ["w", "line 12", "script", "-", "w", "line 12", "script", "-"]
    );
}
