//! Tests of busy runs: the journal, sparse keyframes, and the replay of what replicas know.

use std::sync::Arc;

use laggard_run::{CommandSource, KEYFRAME_LOOKBACK, MAX_KEYFRAME_INTERVAL, Timeline};
use laggard_sim::{
    KeyId, NodeId, Probability, RunPosition, Seed, SimDuration, SimTime,
    action::{Command, HealTarget, NodeFault},
    net::PartitionShape,
    scenario::{Scenario, WorkloadSpec},
};
use laggard_testkit::UnlessHalted as _;

fn with_workload(mut scenario: Scenario, mean_interval: SimDuration) -> Arc<Scenario> {
    let keys = (0..scenario.keys.len()).map(KeyId::at).collect();
    let reads = Probability::percent(70);
    scenario.workload = Some(WorkloadSpec {
        max_operations: None,
        mean_interval,
        reads,
        keys,
        skew: 0.0,
        stop_at: None,
    });
    Arc::new(scenario)
}

/// Three replicas and a hundred keys.
fn busy_cluster() -> Arc<Scenario> {
    let keys = (0..100).map(|key| format!("k{key}").into()).collect();
    with_workload(
        Scenario {
            keys,
            ..Scenario::with_replicas(3)
        },
        SimDuration::millis(20),
    )
}

/// The command of this step, if any. A run may refuse it.
fn fault(step: u64) -> Option<Command> {
    Some(match step % 1_000 {
        200 => Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(NodeId(0)),
        },
        400 => Command::Heal(HealTarget::All),
        600 => Command::Fault(NodeFault::Crash, NodeId(1)),
        700 => Command::Fault(NodeFault::Restart, NodeId(1)),
        _ => return None,
    })
}

fn step_with_faults(timeline: &mut Timeline) {
    match fault(timeline.position().step) {
        Some(command) => timeline
            .apply(command, CommandSource::Program)
            .expect("it can be done"),
        None => assert!(timeline.step_within(SimTime(u64::MAX)).unless_halted()),
    }
}

#[test]
fn reading_the_journal_does_not_change_it() {
    let [mut watched, mut unwatched] = [(); 2].map(|()| Timeline::new(busy_cluster(), Seed(4)));
    let mut visited = Vec::new();
    for step in 0..900 {
        step_with_faults(&mut watched);
        step_with_faults(&mut unwatched);
        watched
            .fact_log()
            .visit_after(step, |fact| visited.push(fact.clone()));
        assert_eq!(
            (
                watched.fact_log().facts().next_back(),
                watched.fact_log().len()
            ),
            (visited.last(), visited.len())
        );
    }
    assert!(watched.fact_log().facts().eq(&visited) && unwatched.fact_log().facts().eq(&visited));
}

#[test]
fn a_seek_to_a_time_has_the_facts_of_the_steps_before_it() {
    let mut timeline = Timeline::new(busy_cluster(), Seed(5));
    while timeline.position().step < MAX_KEYFRAME_INTERVAL
        && timeline.step_within(SimTime(u64::MAX)).unless_halted()
    {}
    let end = timeline.end().time.as_nanos();
    for round in 1..60 {
        // The targets are far apart, so that each seek starts a new journal.
        timeline.seek_time(SimTime(end / 200 * (round + round % 2 * 140)));
        let since = timeline.fact_log().complete_since().step;
        let here = timeline.position().step;
        assert!(
            since == 0 || since + KEYFRAME_LOOKBACK <= here,
            "facts since step {since} at step {here}"
        );
    }
}

#[test]
fn a_seek_leaves_keyframes_for_the_next_one() {
    let mut timeline = Timeline::new(busy_cluster(), Seed(2));
    let mut seen = Vec::new();
    while timeline.position().step < MAX_KEYFRAME_INTERVAL {
        step_with_faults(&mut timeline);
        if timeline.position().step.is_multiple_of(7_001) {
            seen.push((timeline.position(), state_text(&timeline)));
        }
    }
    let mut steps_to = |to: RunPosition| {
        let mut left = usize::MAX;
        timeline.seek_within(to, &mut left).unless_halted();
        (usize::MAX - left, state_text(&timeline))
    };
    let mut first = 0;
    let mut second = 0;
    for (position, before) in seen.iter().rev() {
        let (steps, there) = steps_to(*position);
        assert!(there == *before, "at {position}");
        first += steps;
        second += steps_to(RunPosition {
            step: position.step - 1,
            ..*position
        })
        .0;
    }
    assert!(
        10 * second < first,
        "{first} steps to get there, and {second} for one step back"
    );
}

fn state_text(timeline: &Timeline) -> String {
    format!(
        "{:?} {:?} {:?}",
        timeline.simulation().view(),
        timeline.ledger(),
        timeline.history()
    )
}
