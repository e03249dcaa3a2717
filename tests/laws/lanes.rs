//! The lanes under the timeline. A condition's lane equals a plain replay of the line, after any travel in time. An anomaly
//! returns with its own luck from every moment, and with any luck from its own.

use std::{cell::Cell, sync::Arc};

use laggard::{
    action::{Command, Condition, ReplicaCondition},
    base::{KeyId, NodeId, RandomPurpose, RunPosition, Seed, SimDuration, SimTime},
    lab::{
        AwaitedEvent, ClockState, CommandSource, ConditionLane, Laboratory, LaboratoryOptions,
        LaboratoryRequest as Request, LaneValue, StaleReadAction, Timeline, TrackedCondition,
        diagnosis::LuckSurvey,
    },
    scenario::Scenario,
    sentences::LuckFinding,
    sim::EventKind,
};
use proptest::prelude::*;

use crate::generate::{Dice, Move, any_value, for_plans, meets, play};

fn tracking(scenario: Scenario, seed: Seed, condition: &TrackedCondition) -> Laboratory {
    let (first_stale_read, clock) = (StaleReadAction::Ignore, ClockState::Stopped);
    let mut laboratory = Laboratory::new(
        Arc::new(scenario),
        LaboratoryOptions {
            seed,
            first_stale_read,
            clock,
        },
    );
    perform(&mut laboratory, Request::Track(Some(condition.clone())));
    laboratory
}

fn perform(laboratory: &mut Laboratory, request: Request) {
    drop(laboratory.handle(request));
    drop(laboratory.run_to_completion(1_000, usize::MAX, |_| {}));
}

fn lane(laboratory: &mut Laboratory) -> ConditionLane {
    laboratory.finish_lanes();
    laboratory.snapshot().condition_lane.expect("a lane")
}

/// Every change of the condition, from a replay that looks after each step.
fn replayed_changes(
    line: &Timeline,
    condition: &TrackedCondition,
) -> Vec<(RunPosition, LaneValue)> {
    let (mut run, mut changes) = (line.clone(), Vec::new());
    run.seek(RunPosition::default());
    loop {
        let step = run.position().step;
        let facts = || {
            run.journal()
                .facts()
                .rev()
                .take_while(|fact| fact.at.step == step)
        };
        let (happened, holds) = match condition {
            TrackedCondition::State(condition) => (false, run.meets(condition)),
            TrackedCondition::Anomaly(_) => (run.ledger().anomalies().in_step(step).next().is_some(), false),
            TrackedCondition::Event(_) => (
                facts().any(|it| matches!(&it.kind, EventKind::Answered { outcome, .. } if !outcome.is_ok())),
                false,
            ),
        };
        let values = happened.then_some(true).into_iter().chain([holds]);
        changes.extend(values.map(|it| {
            (
                run.position(),
                if it {
                    LaneValue::True
                } else {
                    LaneValue::False
                },
            )
        }));
        if step == line.end().step || !run.step_within(SimTime(u64::MAX)) {
            changes.dedup_by_key(|(_, value)| *value);
            return changes;
        }
    }
}

#[test]
fn a_lane_equals_a_plain_replay_after_any_undo_seek_and_branch() {
    let (changes, instants) = (Cell::new(0), Cell::new(0));
    for_plans(120, 71, 40, |plan| {
        let mut random = plan.seed.stream(RandomPurpose::Prediction, [0, 0]);
        let expected = ReplicaCondition::Lacks(any_value(&mut Dice::new(&[1])));
        let condition = match random.below(6) {
            0 => TrackedCondition::State(Condition::Settled),
            1 => TrackedCondition::State(Condition::Replica {
                node: NodeId(0),
                key: KeyId(0),
                expected,
            }),
            2 => TrackedCondition::Event(AwaitedEvent::Failed),
            3 => TrackedCondition::Anomaly(None),
            _ => TrackedCondition::State(Condition::Converged { within: None }),
        };
        let mut laboratory = tracking(plan.scenario, plan.seed, &condition);
        for step in plan.moves {
            let request = match step {
                Move::Advance(span) => Request::Wait(span),
                Move::Steps(_) => Request::Step,
                Move::Give(command) => Request::Execute(vec![command], CommandSource::Program),
            };
            perform(&mut laboratory, request);
            let end = laboratory.timeline().end().at.0;
            let travel = match random.below(20) {
                0 | 1 => Request::Undo,
                2 => Request::Redo,
                3 => Request::SeekTime(SimTime(random.below(end + 1))),
                4 => Request::SeekTime(SimTime(end.saturating_sub(1))),
                5 => Request::Switch(0),
                6 => Request::StepBack,
                _ => Request::Frame,
            };
            // The tracker looks at some moments and misses others.
            if random.below(2) == 0 {
                laboratory.finish_lanes();
            }
            perform(&mut laboratory, travel);
        }
        let lane = lane(&mut laboratory);
        prop_assert_eq!(
            &*lane.changes,
            &replayed_changes(laboratory.timeline(), &condition)
        );
        prop_assert_eq!(lane.known_until, laboratory.timeline().end().at);
        changes.set(changes.get() + lane.changes.len() - 1);
        instants.set(
            instants.get()
                + lane
                    .periods()
                    .filter(|it| it.0 == it.1 && it.2 == LaneValue::True)
                    .count(),
        );
        Ok(())
    });
    assert!(
        changes.get() > meets(200, 20) && instants.get() > meets(20, 0),
        "{changes:?} {instants:?}"
    );
}

#[test]
fn the_lane_of_a_long_run_stays_small_and_true() {
    let preset = "{title: Busy, network: {latency: 1ms}, workload: {rate: 400/s, reads: 0%, keys: [x], stop: 20s}}";
    let scenario = Scenario::from_text("busy.yaml", preset.as_bytes()).expect("a preset");
    let condition = TrackedCondition::State(Condition::Converged { within: None });
    let mut laboratory = tracking(scenario, Seed(1), &condition);
    perform(&mut laboratory, Request::Wait(SimDuration::secs(40)));
    let (summary, exact) = (
        lane(&mut laboratory),
        replayed_changes(laboratory.timeline(), &condition),
    );
    assert!(
        exact.len() > 8_000 && summary.changes.len() <= 4_096,
        "{}",
        exact.len()
    );
    for (at, value) in exact {
        let shown = summary.changes[summary.changes.partition_point(|(from, _)| *from <= at) - 1].1;
        assert!(shown == value || shown == LaneValue::Mixed, "{at:?}");
    }
    // A short branch has its exact lane again.
    perform(
        &mut laboratory,
        Request::SeekTime(SimTime(SimDuration::millis(100).0)),
    );
    let skew = Command::Skew {
        node: NodeId(0),
        offset: 1,
    };
    perform(
        &mut laboratory,
        Request::Execute(vec![skew], CommandSource::Program),
    );
    assert_eq!(
        *lane(&mut laboratory).changes,
        replayed_changes(laboratory.timeline(), &condition)
    );
}

#[test]
fn an_anomaly_returns_with_its_own_luck_from_every_moment_and_with_any_luck_from_its_own() {
    let curves = Cell::new(0);
    for_plans(40, 72, 25, |plan| {
        let mut line = Timeline::new(Arc::new(plan.scenario), plan.seed);
        play(&mut line, &plan.moves);
        let anomalies = line.ledger().anomalies().iter();
        let Some(anomaly) = anomalies.take_while(|it| it.at.step < 100).last() else {
            return Ok(());
        };
        let mut survey = LuckSurvey::new(&line, anomaly).expect("the line is complete");
        survey.advance(usize::MAX);
        let curve = survey.curve();
        prop_assert_ne!(curve.finding(), LuckFinding::Unrepeatable);
        prop_assert_eq!(
            curve.moments.last().map(|it| (it.at, it.returns())),
            Some((Some(anomaly.at), curve.runs))
        );
        curves.set(curves.get() + 1);
        Ok(())
    });
    assert!(curves.get() > meets(10, 0), "{curves:?}");
}
