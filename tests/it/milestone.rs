//! An end-to-end test of the libraries. Three replicas and one partition make last-write-wins lose
//! a write, and the run can be replayed.

use std::sync::Arc;

use laggard_run::{CommandSource, Timeline};
use laggard_sim::{
    ClientId, KeyId, NodeId, RunPosition, Seed, SimDuration, SimTime,
    action::{
        AntiEntropy, AntiEntropyMode, CausalContext, ClientOperation, Command, HealTarget,
        KeyOperation,
    },
    data::{CausalOrder, Value},
    net::PartitionShape,
    scenario::Scenario,
};

fn write(at: u16, value: &str) -> Command {
    let act = KeyOperation::Write {
        value: Value::text(value),
        context: CausalContext::Last,
        stamp: None,
        ttl: None,
    };
    Command::Submit(ClientOperation {
        client: ClientId(0),
        node: Some(NodeId(at)),
        key: KeyId(0),
        action: act,
        level: None,
        wait: None,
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
    scenario.settings.anti_entropy = Some(AntiEntropy {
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
    timeline.advance_to(SimTime(10_000_000));
    timeline
        .apply(write(2, "fig"), CommandSource::Program)
        .expect("accepted");
    timeline
}

#[test]
fn last_write_wins_loses_an_acknowledged_write_across_a_cut() {
    let mut timeline = split_brain();
    timeline.advance_to(SimTime(300_000_000));
    assert_eq!(
        [held(&timeline, 0), held(&timeline, 1), held(&timeline, 2)],
        ["jam", "jam", "fig"]
    );
    assert!(!timeline.simulation().converged());
    assert!(
        timeline.simulation().settled(),
        "behind the partition nothing can change any more"
    );
    assert_eq!(
        timeline.ledger().lost_writes(timeline.simulation()),
        0,
        "nothing is lost yet"
    );
    assert!(
        timeline.simulation().partitions().active()[0].dropped >= 3,
        "the partition drops its messages and are counted"
    );

    timeline
        .apply(Command::Heal(HealTarget::All), CommandSource::Program)
        .unwrap();
    timeline.advance_to(SimTime(5_000_000_000));
    assert!(timeline.simulation().converged());
    assert_eq!(held(&timeline, 0), "fig");
    let losses = timeline.ledger().losses(timeline.simulation());
    assert_eq!(losses.len(), 1);
    assert_eq!(losses[0].value, "jam");
    let laggard_run::check::Displacement {
        winner,
        order: relation,
        ..
    } = losses[0].dropped_for.unwrap();
    assert_eq!(relation, CausalOrder::Concurrent);
    assert_eq!(
        timeline.ledger().find(winner).unwrap().version.value,
        Value::text("fig")
    );
}

#[test]
fn the_run_can_be_rewound_and_branched_and_nothing_is_lost() {
    let mut timeline = split_brain();
    timeline.advance_to(SimTime(3_000_000_000));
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
