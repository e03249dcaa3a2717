//! The quick ways of a busy run beside the plain ones: instant operations, sparse keyframes, and the replay for the fog.

use std::sync::Arc;

use crate::{
    action::{Command, HealTarget, NodeFault},
    base::{KeyId, NodeId, Probability, RunPosition, Seed, SimDuration, SimTime},
    net::PartitionShape,
    scenario::{Scenario, WorkloadSpec, builtin_presets},
    sim::{AskedOperation, Simulation},
    timeline::{CommandSource, KnowledgeReplay, RunState, Timeline, keyframes::MAX_INTERVAL},
};

fn with_workload(mut scenario: Scenario, mean_interval: SimDuration) -> Arc<Scenario> {
    let (keys, reads) = ((0..scenario.keys.len()).map(KeyId::at).collect(), Probability::percent(70));
    scenario.workload =
        Some(WorkloadSpec { max_operations: None, mean_interval, reads, keys, skew: 0.0, stop_at: None });
    Arc::new(scenario)
}

/// Three replicas and a hundred keys.
fn busy_cluster() -> Arc<Scenario> {
    let keys = (0..100).map(|key| format!("k{key}").into()).collect();
    with_workload(Scenario { keys, ..Scenario::with_replicas(3) }, SimDuration::millis(20))
}

/// The command of this step, if any. A run may refuse it.
fn fault(step: u64) -> Option<Command> {
    Some(match step % 1_000 {
        200 => Command::Partition { name: None, shape: PartitionShape::Isolate(NodeId(0)) },
        400 => Command::Heal(HealTarget::All),
        600 => Command::Fault(NodeFault::Crash, NodeId(1)),
        700 => Command::Fault(NodeFault::Restart, NodeId(1)),
        _ => return None,
    })
}

fn step_with_faults(timeline: &mut Timeline) {
    match fault(timeline.position().step) {
        Some(command) => timeline.apply(command, CommandSource::Program).expect("it can be done"),
        None => assert!(timeline.step_within(SimTime(u64::MAX))),
    }
}

#[test]
fn an_instant_operation_is_judged_as_its_facts_one_by_one() {
    let (mut reads, mut writes) = (0, 0);
    for (name, _) in builtin_presets() {
        let scenario = Scenario::find(name).expect("built in");
        if scenario.replicas.len() > 9 {
            continue;
        }
        let scenario = with_workload(scenario, SimDuration::millis(100));
        let mut quick = RunState::new(Simulation::new(scenario, Seed(1)));
        let RunState { mut ledger, mut meters, mut recorder, .. } = quick.clone();
        for step in 0..1_500 {
            let (simulation, mut facts) = (&mut quick.simulation, Vec::new());
            if fault(step).is_none_or(|command| simulation.apply(&command, &mut facts).is_err()) {
                simulation.step(&mut facts);
            }
            for fact in &facts {
                ledger.observe(fact, simulation);
                meters.observe(fact, &ledger);
                recorder.observe(fact, simulation, &ledger);
            }
            ledger.end_step(&facts, simulation);
            facts.last().into_iter().for_each(|last| meters.end_step(last.at.at, &ledger));
            quick.observe_step(&facts);
            reads += usize::from(AskedOperation::instant_read(&facts).is_some());
            writes += usize::from(AskedOperation::instant_write(&facts).is_some());
        }
        assert!(format!("{ledger:?}") == format!("{:?}", quick.ledger), "{name}: the ledgers differ");
        assert!(recorder == quick.recorder, "{name}: the histories differ");
        assert_eq!(meters, quick.meters, "{name}");
    }
    assert!(reads > 1_000 && writes > 500, "{reads} reads and {writes} writes were instant");
}

#[test]
fn a_seek_leaves_keyframes_for_the_next_one() {
    let mut timeline = Timeline::new(busy_cluster(), Seed(2));
    let mut seen = Vec::new();
    while timeline.position().step < MAX_INTERVAL {
        step_with_faults(&mut timeline);
        if timeline.position().step.is_multiple_of(7_001) {
            seen.push((timeline.position(), picture(&timeline)));
        }
    }
    let mut steps_to = |to: RunPosition| {
        let mut left = usize::MAX;
        timeline.seek_within(to, &mut left);
        (usize::MAX - left, picture(&timeline))
    };
    let (mut first, mut second) = (0, 0);
    for (position, before) in seen.iter().rev() {
        let (steps, there) = steps_to(*position);
        assert!(there == *before, "at {position}");
        first += steps;
        second += steps_to(RunPosition { step: position.step - 1, ..*position }).0;
    }
    assert!(10 * second < first, "{first} steps to get there, and {second} for one step back");
}

fn picture(timeline: &Timeline) -> String {
    format!("{:?} {:?} {:?}", timeline.simulation().view(), timeline.ledger(), timeline.history())
}

fn knowledge(simulation: &Simulation) -> String {
    let of = |by| simulation.node_ids().map(move |of| simulation.peer_knowledge(by, of));
    format!("{:?}", simulation.node_ids().flat_map(of).collect::<Vec<_>>())
}

#[test]
fn the_fog_knows_what_a_run_would_have_kept() {
    let mut timeline = Timeline::new(busy_cluster(), Seed(3));
    let mut tracking = timeline.simulation().clone();
    tracking.track_knowledge();
    let (mut replay, mut seen) = (KnowledgeReplay::default(), Vec::new());
    for step in 0..2_500 {
        step_with_faults(&mut timeline);
        match fault(step) {
            Some(command) => tracking.apply(&command, &mut Vec::new()).expect("as on the line"),
            None => _ = tracking.step(&mut Vec::new()),
        }
        if step % 310 == 0 {
            seen.push((timeline.position(), knowledge(&tracking)));
        }
    }
    assert!(seen[1..].iter().all(|(_, known)| known.contains("Version")));
    for index in [1, 2, 7, 3, 0, 8] {
        timeline.seek(seen[index].0);
        let (simulation, is_complete) = replay.follow(&timeline);
        assert!(is_complete && knowledge(simulation) == seen[index].1, "at {}", seen[index].0);
    }
    // Another future, at a later step.
    timeline.seek(seen[1].0);
    timeline.apply(Command::Heal(HealTarget::All), CommandSource::Program).expect("a partition");
    while timeline.position().step < 2_600 && timeline.step_within(SimTime(u64::MAX)) {}
    let fresh = knowledge(KnowledgeReplay::default().follow(&timeline).0);
    assert!(knowledge(replay.follow(&timeline).0) == fresh);
    while timeline.position().step < 2 * MAX_INTERVAL && timeline.step_within(SimTime(u64::MAX)) {}
    assert!(!replay.follow(&timeline).1, "a long run has forgotten its first messages");
}
