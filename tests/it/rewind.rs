//! A run with a partition can be rewound, replayed and branched.

use std::sync::Arc;

use laggard_run::{CommandSource, Timeline};
use laggard_sim::{
    ClientId, KeyId, NodeId, RunPosition, Seed, SimDuration, SimTime,
    action::{
        AntiEntropy, AntiEntropyMode, AntiEntropySchedule, ClientOperation, Command, KeyOperation,
    },
    data::Value,
    net::PartitionShape,
    scenario::Scenario,
};
use laggard_testkit::UnlessHalted as _;

fn write(at: u16, value: &str) -> Command {
    let act = KeyOperation::write(Value::text(value));
    Command::Submit(ClientOperation {
        node: Some(NodeId(at)),
        ..ClientOperation::new(ClientId(0), KeyId(0), act)
    })
}

fn held(timeline: &Timeline, node: u16) -> String {
    let held = timeline.simulation().held(NodeId(node), KeyId(0));
    held.versions()
        .iter()
        .map(|version| version.value.to_string())
        .collect::<Vec<_>>()
        .join("+")
}

fn split_brain() -> Timeline {
    let mut scenario = Scenario::with_replicas(3);
    scenario.initial = vec![(KeyId(0), Value::text("tea"))];
    scenario.settings.anti_entropy = AntiEntropySchedule::Periodic(AntiEntropy {
        every: SimDuration::millis(500),
        style: AntiEntropyMode::PushPull,
        fan_out: 1,
        digest: laggard_sim::action::DigestKind::Full,
    });
    let mut timeline = Timeline::new(Arc::new(scenario), Seed(42));
    let groups = vec![vec![NodeId(0), NodeId(1)], vec![NodeId(2)]];
    let partition = Command::partition(PartitionShape::Groups(groups));
    for command in [partition, write(0, "jam")] {
        timeline
            .apply(command, CommandSource::Program)
            .expect("accepted");
    }
    timeline.advance_to(SimTime(10_000_000)).unless_halted();
    timeline
        .apply(write(2, "fig"), CommandSource::Program)
        .expect("accepted");
    timeline
}

#[test]
fn the_run_can_be_rewound_and_branched_and_nothing_is_lost() {
    let mut timeline = split_brain();
    timeline.advance_to(SimTime(3_000_000_000)).unless_halted();
    let end = timeline.position();
    let facts: Vec<_> = timeline.fact_log().facts().cloned().collect();
    timeline.seek(RunPosition::default());
    assert_eq!(held(&timeline, 0), "tea");
    timeline.seek(end);
    assert_eq!(
        timeline.fact_log().facts().cloned().collect::<Vec<_>>(),
        facts,
        "replay is exact"
    );
    while timeline.step_back().is_ok() {}
    assert_eq!(timeline.position(), RunPosition::default());
    timeline
        .apply(write(1, "egg"), CommandSource::Program)
        .unwrap();
    assert_eq!(timeline.branches().len(), 1);
    timeline.switch(0).unwrap();
    assert_eq!(timeline.position(), end);
    assert_eq!(
        timeline.fact_log().facts().cloned().collect::<Vec<_>>(),
        facts
    );
}
