//! A flood stops a run, however it is driven, and a law neither hangs nor fails because of it.

use std::{cell::Cell, sync::Arc};

use laggard_run::{CommandSource, Timeline, run, script::RunTarget};
use laggard_sim::{
    FloodKind, Halt, NodeId, Seed, SimDuration, SimTime, Simulation,
    action::{Command, NodeFault},
    scenario::Scenario,
    work,
};
use laggard_testkit::{
    UnlessHalted as _, WORK_OF_CASE, for_draws,
    generate::{Move, Plan},
    scenario,
};
use proptest::strategy::Just;

const HOUR: SimDuration = SimDuration::secs(3_600);

/// Returns three replicas on links with this latency. The script writes once.
fn cluster(replication: &str, latency: &str) -> Arc<Scenario> {
    Arc::new(scenario(&format!(
        "cluster: {{replicas: 3, replication: {{{replication}}}}}
network: {{latency: {latency}}}
script: [write: {{key: x, value: 1}}, pause: 1min]"
    )))
}

fn flooding() -> Arc<Scenario> {
    cluster("leaderless: {anti_entropy: {every: 1ms}}", "1d")
}

#[test]
fn every_way_to_advance_stops_at_the_same_step() {
    let end = SimTime::ZERO + HOUR;
    let mut simulation = Simulation::new(flooding(), Seed(1));
    let mut facts = Vec::new();
    assert_eq!(simulation.advance_to(end, &mut facts), Err(Halt::Flooded));
    let halted_at = simulation.position();
    assert_eq!(simulation.step(&mut facts), Err(Halt::Flooded));
    assert_eq!(simulation.position(), halted_at);

    let drivers: [fn(&mut Timeline, SimTime); 3] = [
        |run, end| assert_eq!(run.advance_to(end), Err(Halt::Flooded)),
        |run, end| run.seek_time(end),
        |run, end| while RunTarget::Time(end).advance(run, end) == Ok(true) {},
    ];
    for drive in drivers {
        let mut timeline = Timeline::new(flooding(), Seed(1));
        drive(&mut timeline, end);
        assert_eq!(timeline.position(), halted_at);
        assert_eq!(timeline.halt(), Some(Halt::Flooded));
    }
}

#[test]
fn a_flooded_run_takes_commands_and_can_be_rewound_and_replayed() {
    let mut timeline = Timeline::new(flooding(), Seed(1));
    timeline.seek_time(SimTime::ZERO + HOUR);
    let crash = Command::Fault(NodeFault::Crash, NodeId(0));
    assert_eq!(timeline.apply(crash, CommandSource::Program), Ok(()));
    let end = timeline.position();

    timeline.seek_time(SimTime::ZERO + SimDuration::secs(1));
    assert_eq!(timeline.halt(), None);
    timeline.seek(end);
    assert_eq!(timeline.position(), end);

    let mut again = timeline.restarted();
    again.replay_to(&timeline, end);
    assert_eq!(again.position(), end);
}

#[test]
fn the_remedy_of_a_flood_prevents_it() {
    let resending = |period| {
        let settings = format!("leaderless: {{retransmit: {period}, anti_entropy: off}}");
        cluster(&settings, "1d")
    };
    let gossiping = |period| {
        cluster(
            &format!("leaderless: {{anti_entropy: {{every: {period}}}}}"),
            "1d",
        )
    };
    let beating = |latency| cluster("primary: {ack_every: 1ms}", latency);
    for (kind, flooded, mended) in [
        (
            FloodKind::Retransmission,
            resending("1ms"),
            resending("off"),
        ),
        (FloodKind::AntiEntropy, gossiping("1ms"), gossiping("1min")),
        (FloodKind::Messages, beating("1d"), beating("10ms")),
    ] {
        let flood_of = |scenario| run(scenario, Seed(1)).timeline.simulation().flood();
        let flood = flood_of(&flooded).expect("a flood");
        assert_eq!(flood.kind, kind);
        assert!((49_000..51_000).contains(&flood.count), "{flood}");
        assert_eq!(flood_of(&mended), None, "{}", flood.remedy());
    }
}

#[test]
#[ignore = "slow"]
fn messages_that_grow_are_a_flood_before_they_are_many() {
    for (cluster, rate) in [
        ("conflicts: siblings", 1_000),
        ("replication: {chain: {timeout: 1ms}}", 100),
    ] {
        let preset = format!(
            "cluster: {{{cluster}}}
network: {{latency: 1h}}
keys: [x]
workload: {{rate: {rate}/s, reads: 0%, stop: 1h}}"
        );
        let mut simulation = Simulation::new(Arc::new(scenario(&preset)), Seed(1));
        let mut facts = Vec::new();
        while simulation.step(&mut facts) == Ok(true) {
            facts.clear();
        }
        let flood = simulation.flood().expect("a flood");
        assert!(flood.count < 50_000, "{cluster}: {flood}");
    }
}

/// Checks a law that always holds, and whose first `floods` plans are flooded. Returns the number
/// of plans that it has played.
fn check_law_with_floods(floods: u32) -> u32 {
    let played = Cell::new(0);
    for_draws(2, &Just(()), |()| {
        played.set(played.get() + 1);
        let span = if played.get() <= floods {
            HOUR
        } else {
            SimDuration::millis(10)
        };
        let plan = Plan {
            scenario: Scenario::clone(&flooding()),
            seed: Seed(1),
            moves: vec![Move::Advance(span)],
        };
        laggard_testkit::generate::run(&plan, |_, _| ());
        Ok(())
    });
    played.get()
}

#[test]
fn a_law_draws_another_plan_in_place_of_a_flooded_one() {
    assert_eq!(check_law_with_floods(1), 3);
}

#[test]
#[should_panic(expected = "4 cases were undecided")]
fn a_law_fails_if_most_of_its_plans_are_flooded() {
    check_law_with_floods(4);
}

/// Checks a law that always holds, and whose first `endless` cases never end.
fn check_law_with_endless_cases(mut endless: u32) {
    let gossiping = cluster("leaderless: {anti_entropy: {every: 1s}}", "10ms");
    for_draws(1, &(0..100), |_| {
        // This stands for the steps of many seconds.
        work::spend(WORK_OF_CASE - 1_000);
        let mut simulation = Simulation::new(Arc::clone(&gossiping), Seed(1));
        if endless > 0 {
            endless -= 1;
            while simulation.step(&mut Vec::new()).unless_halted() {}
        }
        Ok(())
    });
}

#[test]
fn a_law_draws_another_plan_in_place_of_an_endless_one() {
    check_law_with_endless_cases(1);
}

#[test]
#[should_panic(expected = "exceeded its limit on work")]
fn a_law_that_never_ends_fails() {
    check_law_with_endless_cases(u32::MAX);
}
