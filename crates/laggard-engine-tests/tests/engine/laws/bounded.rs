//! The memory of a run does not grow with its length.

use std::sync::Arc;

use laggard_run::Timeline;
use laggard_sim::{
    KeyId, NodeId, Probability, RunPosition, Seed, SimDuration, SimTime,
    action::{
        AntiEntropy, AntiEntropyMode, AntiEntropySchedule, ClientSpec, ConsistencyLevel, DigestKind,
    },
    data::ConflictResolution,
    net::{LatencyDistribution, LinkProfile, Network},
    scenario::{Scenario, WorkloadSpec},
};
use laggard_testkit::{UnlessHalted as _, runs};

/// Returns a cluster under a steady load, so that about the same number of messages is always in
/// flight.
fn steady(conflicts: ConflictResolution) -> Scenario {
    let mut scenario = Scenario::with_replicas(3);
    let mut profile = LinkProfile::plain(LatencyDistribution::Uniform {
        min: SimDuration::millis(1),
        max: SimDuration::millis(9),
    });
    profile.loss = Probability::percent(1);
    profile.duplicate = Probability::percent(1);
    scenario.network = Network::new(3, profile);
    scenario.settings.conflicts = conflicts;
    scenario.settings.timeout = SimDuration::millis(50);
    scenario.settings.read_level = ConsistencyLevel::Quorum;
    scenario.settings.anti_entropy = AntiEntropySchedule::Periodic(AntiEntropy {
        every: SimDuration::millis(100),
        style: AntiEntropyMode::PushPull,
        fan_out: 1,
        digest: DigestKind::Full,
    });
    scenario.keys = ["x", "y"].map(Into::into).into();
    scenario.clients = (0..2)
        .map(|i| ClientSpec::new(&format!("c{i}"), NodeId(i)))
        .collect();
    scenario.workload = Some(WorkloadSpec {
        max_operations: None,
        mean_interval: SimDuration::millis(5),
        reads: Probability::percent(50),
        keys: vec![KeyId(0), KeyId(1)],
        skew: 0.0,
        stop_at: None,
    });
    scenario
}

/// Runs up to step `steps`, and measures the sizes of the simulation and the ledger.
fn sizes(timeline: &mut Timeline, steps: u64) -> Sizes {
    let mut largest = Sizes::default();
    // The size varies with the load, so take the largest of ten samples.
    for sample in 0..10 {
        while timeline.position().step < steps + sample * 20
            && timeline.step_within(SimTime(u64::MAX)).unless_halted()
        {}
        let simulation = format!("{:?}", timeline.simulation()).len();
        let ledger = format!("{:?}", timeline.ledger()).len();
        largest.simulation = largest.simulation.max(simulation);
        largest.ledger = largest.ledger.max(ledger);
    }
    largest
}

/// The lengths of the `Debug` texts, which stand in for the sizes in memory.
#[derive(Default)]
struct Sizes {
    simulation: usize,
    ledger: usize,
}

/// Asserts that the state is about as large after 100,000 steps as after 1,000.
fn check_flat(conflicts: ConflictResolution) {
    let mut timeline = Timeline::new(Arc::new(steady(conflicts)), Seed(3));
    let early = sizes(&mut timeline, 1_000);
    let late = sizes(&mut timeline, 100_000);
    // The factor of two allows for numbers that have more digits later in the run.
    assert!(
        late.simulation < early.simulation * 2,
        "{conflicts:?}: a clone of {} became one of {}",
        early.simulation,
        late.simulation
    );
    // The ledger keeps the latest 4,096 times to consistency, 16,384 version names and 2,048
    // anomalies. This is the length of those lists when they are full.
    let full = 4_096 * 20 + 16_384 * 46 + 2_048 * 800;
    assert!(
        late.ledger < early.ledger * 2 + full,
        "{conflicts:?}: a ledger of {} became one of {}",
        early.ledger,
        late.ledger
    );
}

#[test]
fn a_clone_is_no_larger_after_a_hundred_thousand_steps_under_last_write_wins() {
    check_flat(ConflictResolution::LastWriteWins);
}

#[test]
fn a_clone_is_no_larger_after_a_hundred_thousand_steps_under_siblings() {
    check_flat(ConflictResolution::Siblings);
}

#[test]
#[ignore = "slow"]
fn a_long_run_keeps_the_timeline_bounded() {
    // The journal and the list of keyframes are full long before this step.
    let full = u64::from(runs(300_000, 1_000_000).max(300_000));
    let mut timeline = Timeline::new(Arc::new(steady(ConflictResolution::LastWriteWins)), Seed(4));
    let mut largest = 0;
    while timeline.position().step < full && timeline.step_within(SimTime(u64::MAX)).unless_halted()
    {
        largest = largest.max(timeline.fact_log().len());
    }
    assert!(
        (40_960..82_500).contains(&largest),
        "the journal is a window of {largest} facts, and it was full"
    );

    let size = |timeline: &mut Timeline, step: u64| {
        timeline.seek(RunPosition {
            step,
            time: SimTime::ZERO,
        });
        assert_eq!(timeline.position().step, step);

        format!("{timeline:?}").len()
    };

    let late = size(&mut timeline, full);
    let early = size(&mut timeline, full / 2);

    // The text covers the current state, at most 49 keyframes, the journal and an empty log.
    assert!(
        late < early + early / 2,
        "{early} bytes at half time, {late} at the end"
    );
}
