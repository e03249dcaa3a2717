//! The narrator's lines for a finished run, and for all kinds of partitions and settings. The lines
//! of other events are checked in `tests/cases/events`.

use std::sync::Arc;

use laggard_explain::{EventCategory, Narrator, sentences::ratio};
use laggard_run::{CommandSource, Timeline};
use laggard_sim::{
    ClientId, KeyId, NodeId, Probability, Seed, SimDuration, SimTime,
    action::{
        AntiEntropy, AntiEntropyMode, ClientOperation, Command, ConsistencyLevel, DigestKind,
        HealTarget, KeyOperation, SettingChange, WorkloadSwitch,
    },
    data::Value,
    describe_skew,
    net::{DeliveryOrder, LatencyDistribution, LinkChange, LinkSelector, PartitionShape},
    scenario::{Scenario, WorkloadSpec},
};
use laggard_testkit::UnlessHalted as _;

const A: NodeId = NodeId(0);
const B: NodeId = NodeId(1);
const C: NodeId = NodeId(2);

fn submit(at: NodeId, action: KeyOperation) -> Command {
    Command::Submit(ClientOperation {
        node: Some(at),
        ..ClientOperation::new(ClientId(0), KeyId(0), action)
    })
}

fn write(at: NodeId, value: &str) -> Command {
    submit(at, KeyOperation::write(Value::text(value)))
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
        timeline.advance_to(SimTime(now)).unless_halted();
        timeline
            .apply(command, CommandSource::Program)
            .expect("accepted");
    }

    timeline
        .advance_to(SimTime(now + 2_500_000_000))
        .unless_halted();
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
fn of_two_concurrent_writes_each_replica_says_which_it_dropped() {
    let lines = narrate(
        three_replicas(),
        [(0, write(A, "jam")), (10, write(C, "fig"))],
        &[EventCategory::Stored, EventCategory::WriteDiscarded],
    );
    let expected = [
        "Replica lon stored x = \"jam\" (v2)",
        "Replica nyc kept x = \"fig\" (v3) and dropped x = \"jam\" (v2)",
        "Replica ams dropped x = \"jam\" (v2) in favour of x = \"fig\" (v3)",
        "Replica lon dropped x = \"jam\" (v2) in favour of x = \"fig\" (v3)",
    ];
    assert_eq!(lines, expected);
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
        "A partition separated ams and lon from nyc",
    );
    check(
        None,
        PartitionShape::Groups(vec![vec![C]]),
        "A partition separated nyc from the rest of the cluster",
    );
    check(
        Some("atlantic"),
        PartitionShape::Isolate(C),
        "A partition isolated nyc",
    );
    check(
        None,
        PartitionShape::Link(A, C),
        "The link between ams and nyc was cut",
    );
    check(
        None,
        PartitionShape::OneWay { from: A, to: C },
        "The link from ams to nyc was cut",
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
            "The clock of nyc was set 2 s ahead",
        ),
        (
            all(LinkChange::Delay(LatencyDistribution::Fixed(
                SimDuration::millis(300),
            ))),
            "The latency became 300 ms",
        ),
        (
            link(
                LinkSelector::Between(A, C),
                LinkChange::Loss(Probability::percent(5)),
            ),
            "The rate of message loss between ams and nyc became 5%",
        ),
        (
            link(
                LinkSelector::OneWay { from: A, to: C },
                LinkChange::Duplicate(Probability::percent(1)),
            ),
            "The rate of duplicate messages from ams to nyc became 1%",
        ),
        (
            all(LinkChange::Order(DeliveryOrder::Fifo)),
            "Messages on all links began to keep their order",
        ),
        (
            all(LinkChange::Order(DeliveryOrder::Unordered)),
            "Messages on all links became free to overtake each other",
        ),
        (
            Command::Set(SettingChange::LatencyPercent(150)),
            "The latency became 450 ms",
        ),
        (
            Command::Set(SettingChange::WriteLevel(ConsistencyLevel::Quorum)),
            "An operator set the write level to QUORUM",
        ),
        (
            Command::Set(SettingChange::ReadLevel(ConsistencyLevel::Exactly(2))),
            "An operator set the read level to 2",
        ),
        (
            Command::Set(SettingChange::AntiEntropy(Some(gossip))),
            "An operator configured anti-entropy (every 250 ms, push, fan-out 1, digest full)",
        ),
        (
            Command::Set(SettingChange::AntiEntropy(None)),
            "An operator turned anti-entropy off",
        ),
        (
            Command::Set(SettingChange::Timeout(SimDuration::millis(800))),
            "An operator set the timeout to 800 ms",
        ),
        (
            Command::Workload(WorkloadSwitch::Stop),
            "The workload stopped",
        ),
        (
            Command::Workload(WorkloadSwitch::Start),
            "The workload started",
        ),
        (
            Command::Workload(WorkloadSwitch::Stop),
            "The workload stopped",
        ),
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
}

#[test]
fn skews_and_ratios_are_short() {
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
            node: Some(node),
            level: Some(ConsistencyLevel::Quorum),
            ..ClientOperation::new(
                ClientId(0),
                KeyId(0),
                KeyOperation::write(Value::text("jam")),
            )
        };
        timeline.apply(Command::Submit(operation), cause).unwrap();
    }

    timeline.advance_to(SimTime(1_000_000_000)).unless_halted();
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

#[test]
fn late_moments_stay_apart() {
    let micros = [
        0,
        250,
        50_000,
        1_500_000,
        600_000_000,
        1_626_200_000,
        3_600_001_000,
    ];
    assert_eq!(
        micros.map(|at| (SimTime::ZERO + SimDuration::micros(at)).to_string()),
        [
            "0 s",
            "0.25 ms",
            "50 ms",
            "1.5 s",
            "10 min",
            "27 min 6.2 s",
            "1 h 0 min 0.001 s"
        ]
    );
}
