//! The scenario, the seed and the log determine a run. Seeking, undoing and switching branches lose
//! nothing.

use std::sync::Arc;

use laggard_run::{CommandSource, LoggedCommand, Timeline};
use laggard_sim::{
    ClientId, Fact, KeyId, NodeId, Probability, RunPosition, Seed, SimDuration, SimTime,
    action::{
        AntiEntropy, AntiEntropyMode, AntiEntropySchedule, Command, DigestKind, NodeFault,
        SettingChange, WorkloadSwitch,
    },
    data::Value,
    scenario::{Scenario, WorkloadSpec},
};
use laggard_testkit::{
    UnlessHalted as _, for_draws,
    generate::{Dice, Move, Protocols, for_plans, plans, play_move},
    runs, sampled,
};
use proptest::prelude::*;

pub(super) fn facts(timeline: &Timeline) -> Vec<Fact> {
    timeline.fact_log().facts().cloned().collect()
}

/// Returns the state at the playhead as text, without the journal.
pub(super) fn visible_state(timeline: &Timeline) -> String {
    format!(
        "{:?}\n{:?}\n{:?}",
        timeline.simulation().view(),
        timeline.ledger(),
        timeline.history()
    )
}

/// Checks that two journals are equal. A journal drops its oldest facts, so only their common end
/// is compared.
fn same_facts(a: &[Fact], b: &[Fact]) -> Result<(), TestCaseError> {
    let shared = a.len().min(b.len());
    prop_assert_eq!(&a[a.len() - shared..], &b[b.len() - shared..]);
    Ok(())
}

/// Applies a write, or changes the latency if the run refuses the write.
fn apply_something(timeline: &mut Timeline) {
    let write = Command::write(ClientId(0), KeyId(0), Value::text("elsewhere"));
    if timeline.apply(write, CommandSource::Program).is_err() {
        let slower = Command::Set(SettingChange::LatencyPercent(450));
        timeline
            .apply(slower, CommandSource::Program)
            .expect("every run has a latency");
    }
}

/// Replays `log` up to `end` in a new timeline.
fn replay_from_start(
    scenario: &Scenario,
    seed: Seed,
    log: &[LoggedCommand],
    end: RunPosition,
) -> Timeline {
    let mut timeline = Timeline::new(Arc::new(scenario.clone()), seed);
    let reach = |timeline: &mut Timeline, to: RunPosition| {
        while timeline.position().step < to.step
            && timeline.step_within(SimTime(u64::MAX)).unless_halted()
        {}
        timeline.rest_until(to.time);
        assert_eq!(
            timeline.position(),
            to,
            "the replay comes by the same place"
        );
    };

    for logged in log {
        reach(&mut timeline, logged.position);
        timeline
            .apply(logged.command.clone(), logged.cause.clone())
            .expect("accepted the first time");
    }

    reach(&mut timeline, end);
    timeline
}

#[test]
fn the_log_replayed_in_a_fresh_timeline_is_the_same_run() {
    for_plans(Protocols::Any, runs(35, 600), 0..=80, |plan| {
        let live = plan.play();
        let replay = replay_from_start(&plan.scenario, plan.seed, live.log(), live.position());
        prop_assert_eq!(facts(&replay), facts(&live));
        prop_assert_eq!(visible_state(&replay), visible_state(&live));
        Ok(())
    });
}

#[test]
fn a_replay_passes_every_moment_of_the_run_and_knows_no_later_command() {
    for_plans(Protocols::Any, sampled(60), 0..=60, |plan| {
        let mut live = plan.start();
        let whole = plan.play();
        let mut replay = whole.restarted();
        for step in &plan.moves {
            play_move(&mut live, step);
            replay.replay_to(&whole, live.position());
            prop_assert_eq!((replay.log(), replay.end()), (live.log(), live.end()));
            prop_assert_eq!(visible_state(&replay), visible_state(&live));
        }
        prop_assert_eq!(facts(&replay), facts(&live));
        Ok(())
    });
}

#[test]
fn a_replay_stops_at_a_command_that_is_refused_or_out_of_place() {
    let mut timeline = Timeline::new(Arc::new(Scenario::with_replicas(3)), Seed(1));
    timeline.advance_to(SimTime(1_000)).unless_halted();
    timeline
        .apply(
            Command::Fault(NodeFault::Crash, NodeId(1)),
            CommandSource::Program,
        )
        .expect("it runs");
    let crash = &timeline.log()[0];
    let refused = LoggedCommand {
        command: Command::Fault(NodeFault::Restart, NodeId(1)),
        ..crash.clone()
    };
    let misplaced = LoggedCommand {
        position: RunPosition {
            step: crash.position.step + 1,
            ..crash.position
        },
        ..crash.clone()
    };
    for log in [[refused], [misplaced]] {
        let mut replay = timeline.restarted();
        let end = RunPosition::end_of_instant(crash.position.time);
        while replay.replay_step(&log, end) == Ok(true) {}
        assert_eq!(replay.replay_step(&log, end), Err(&log[0]));
        assert_eq!((replay.position(), replay.log().len()), (crash.position, 0));
    }
}

#[test]
fn seeking_anywhere_shows_what_was_there_and_coming_back_loses_nothing() {
    for_plans(Protocols::Any, runs(15, 100), 0..=60, |plan| {
        let mut timeline = plan.start();
        let mut seen = vec![(timeline.position(), visible_state(&timeline))];
        for step in &plan.moves {
            play_move(&mut timeline, step);
            // Record the state after each move. The seeks below visit these positions in a
            // scrambled order.
            seen.push((timeline.position(), visible_state(&timeline)));
        }

        let end = timeline.position();
        let all = facts(&timeline);
        let order = (0..seen.len()).map(|i| (i * 7_919) % seen.len());
        for (position, shown) in order.map(|i| &seen[i]) {
            timeline.seek(*position);
            prop_assert_eq!(timeline.position(), *position);
            prop_assert_eq!(&visible_state(&timeline), shown);
            // A long run has dropped its oldest facts, so only their steps identify them.
            let known = all.partition_point(|fact| fact.position.step <= position.step);
            same_facts(&facts(&timeline), &all[..known])?;
        }

        timeline.seek(end);
        prop_assert_eq!(
            &visible_state(&timeline),
            &seen.last().expect("the beginning at least").1
        );

        same_facts(&facts(&timeline), &all)
    });
}

#[test]
fn stepping_back_and_forth_loses_nothing() {
    for_plans(Protocols::Any, sampled(60), 0..=50, |plan| {
        let mut timeline = plan.play();
        let end = timeline.position();
        let shown = visible_state(&timeline);
        let all = facts(&timeline);
        for _ in 0..25 {
            let before = timeline.position();
            if timeline.step_back().is_err() {
                prop_assert_eq!(before, RunPosition::default());
                break;
            }
            prop_assert!(timeline.position() < before);
        }

        let mut steps = 0;
        while timeline.position().step < end.step && timeline.step_visibly(100_000).is_ok() {
            steps += 1;
            prop_assert!(steps < 100_000);
            if steps == 10 {
                break;
            }
        }

        timeline.seek(end);
        prop_assert_eq!(visible_state(&timeline), shown);

        same_facts(&facts(&timeline), &all)
    });
}

#[test]
fn going_to_another_branch_and_back_restores_both() {
    for_plans(Protocols::Any, sampled(60), 0..=50, |plan| {
        let mut timeline = plan.play();
        let end = timeline.position();
        let shown = visible_state(&timeline);
        let all = facts(&timeline);
        let half = timeline
            .log()
            .get(timeline.log().len() / 2)
            .map_or(RunPosition::default(), |c| c.position);
        timeline.seek(half);
        apply_something(&mut timeline);
        timeline
            .advance_to(half.time + SimDuration::millis(700))
            .unless_halted();
        let other_end = timeline.position();
        let other_shown = visible_state(&timeline);
        let other_facts = facts(&timeline);
        if end.step == half.step {
            return Ok(());
        }
        for _ in 0..2 {
            let last = timeline.branches().len() - 1;
            timeline.switch(last).expect("the old future is kept");
            prop_assert_eq!(timeline.position(), end);
            prop_assert_eq!(&visible_state(&timeline), &shown);
            same_facts(&facts(&timeline), &all)?;
            timeline.switch(last).expect("and so is the new one");
            prop_assert_eq!(timeline.position(), other_end);
            prop_assert_eq!(&visible_state(&timeline), &other_shown);
            same_facts(&facts(&timeline), &other_facts)?;
        }
        Ok(())
    });
}

/// Applies the commands of `moves` 35 ms apart, and waits 300 ms. Returns how many were accepted.
fn apply_spaced(timeline: &mut Timeline, moves: &[Move]) -> usize {
    let mut applied = 0;
    for step in moves {
        let now = timeline.position().time + SimDuration::millis(35);
        timeline.advance_to(now).unless_halted();
        if let Some(command) = step.command(timeline.simulation())
            && timeline.apply(command, CommandSource::Program).is_ok()
        {
            applied += 1;
        }
    }
    let now = timeline.position().time + SimDuration::millis(300);
    timeline.advance_to(now).unless_halted();
    applied
}

#[test]
fn undo_equals_a_run_without_the_command_and_redo_restores_it() {
    for_plans(Protocols::Any, sampled(100), 0..=40, |mut plan| {
        let last = plan
            .moves
            .split_off(plan.moves.len() - plan.moves.len().min(10));

        let mut timeline = plan.play();
        let mut without = plan.play();
        let applied = apply_spaced(&mut timeline, &last);
        without.advance_to(timeline.position().time).unless_halted();
        let shown = visible_state(&timeline);
        let all = facts(&timeline);
        let log = timeline.log().to_vec();
        for _ in 0..applied {
            timeline.undo().expect("it was given");
        }
        prop_assert_eq!(timeline.position(), without.position());
        prop_assert_eq!(visible_state(&timeline), visible_state(&without));
        prop_assert_eq!(facts(&timeline), facts(&without));
        prop_assert_eq!(timeline.end(), without.end());

        for _ in 0..applied {
            timeline.redo().expect("it was undone");
        }
        prop_assert!(!timeline.can_redo());
        prop_assert_eq!(visible_state(&timeline), shown);
        prop_assert_eq!(facts(&timeline), all);
        prop_assert_eq!(timeline.log(), &log[..]);
        Ok(())
    });
}

#[test]
fn undoing_at_once_restores_the_very_step_even_amid_an_instant() {
    for_plans(Protocols::Any, sampled(100), 0..=40, |plan| {
        let mut timeline = plan.play();
        play_move(&mut timeline, &Move::Steps(7));
        let position = timeline.position();
        let shown = visible_state(&timeline);
        let all = facts(&timeline);
        apply_something(&mut timeline);
        let after = (timeline.position(), visible_state(&timeline));
        timeline.undo().expect("it was given");
        prop_assert_eq!(timeline.position(), position);
        prop_assert_eq!(visible_state(&timeline), shown);
        prop_assert_eq!(facts(&timeline), all);
        timeline.redo().expect("it was undone");
        prop_assert_eq!((timeline.position(), visible_state(&timeline)), after);
        Ok(())
    });
}

/// After any series of commands, undos, seeks and switches, the state equals a fresh replay of the
/// log.
#[test]
fn a_timeline_always_shows_what_its_log_says_whatever_was_done_to_it() {
    let choices =
        prop::collection::vec((0..8_usize, prop::collection::vec(any::<u16>(), 14)), 0..40);
    for_draws(
        sampled(150),
        &(plans(Protocols::Any, 20..=20), choices),
        |(mut plan, choices)| {
            plan.scenario.workload = None;
            let mut timeline = plan.start();
            let mut moves = plan.moves.iter();
            for (choice, draws) in choices {
                let mut dice = Dice::new(&draws);
                let branches = timeline.branches().len();
                match choice {
                    0 | 1 => {
                        if let Some(command) =
                            moves.find_map(|step| step.command(timeline.simulation()))
                        {
                            drop(timeline.apply(command, CommandSource::Program));
                        }
                    }
                    2 => play_move(
                        &mut timeline,
                        &Move::Advance(SimDuration::millis(dice.below(800) as u64)),
                    ),
                    3 => drop(timeline.undo()),
                    4 => drop(timeline.redo()),
                    5 => drop(timeline.step_back()),
                    6 => timeline.seek_time(SimTime(
                        timeline.end().time.as_nanos() / 1_000
                            * u64::try_from(dice.below(1_001)).expect("a small number"),
                    )),
                    _ => drop(timeline.switch(dice.below(branches + 1))),
                }
                let position = timeline.position();
                let applied = timeline.applied_commands();
                let replay = replay_from_start(
                    &plan.scenario,
                    plan.seed,
                    &timeline.log()[..applied],
                    position,
                );
                prop_assert_eq!(
                    visible_state(&replay),
                    visible_state(&timeline),
                    "after deed {}",
                    choice
                );
                same_facts(&facts(&timeline), &facts(&replay))?;
                prop_assert!(timeline.end() >= position);
                prop_assert!(
                    timeline.log()[applied..]
                        .iter()
                        .all(|later| later.position.step >= position.step)
                );
            }

            let log = timeline.log().to_vec();
            let head = timeline.end();
            timeline.seek(head);
            prop_assert_eq!(
                timeline.applied_commands(),
                log.len(),
                "the whole log lies before the head"
            );
            replay_from_start(&plan.scenario, plan.seed, &log, head);
            Ok(())
        },
    );
}

fn busy(mean_gap: SimDuration) -> Scenario {
    let mut scenario = Scenario::with_replicas(3);
    scenario.workload = Some(WorkloadSpec {
        max_operations: None,
        mean_interval: mean_gap,
        reads: Probability::percent(30),
        keys: vec![KeyId(0)],
        skew: 0.0,
        stop_at: None,
    });
    scenario
}

#[test]
fn seeking_is_exact_in_a_long_run_with_many_keyframes() {
    let scenario = busy(SimDuration::millis(2));
    let mut timeline = Timeline::new(Arc::new(scenario.clone()), Seed(9));
    for i in 0..20 {
        timeline
            .advance_to(SimTime(SimDuration::millis(150).0 * i))
            .unless_halted();
        let node = NodeId(u16::try_from(i % 3).expect("a small number"));
        let command = if i % 2 == 0 {
            Command::Fault(NodeFault::Freeze, node)
        } else {
            Command::Skew { node, offset: 5 }
        };
        drop(timeline.apply(command, CommandSource::Program));
        drop(timeline.apply(
            Command::Fault(NodeFault::Thaw, node),
            CommandSource::Program,
        ));
    }

    timeline
        .advance_to(SimTime(SimDuration::secs(4).0))
        .unless_halted();
    let end = timeline.position();
    let shown = visible_state(&timeline);
    let all = facts(&timeline);
    assert!(end.step > 6 * 1_024, "many keyframes: {end}");

    for i in 0..40_u64 {
        let step = (i * 6_151) % end.step;
        timeline.seek(RunPosition {
            step,
            time: SimTime::ZERO,
        });
        assert_eq!(timeline.position().step, step);

        let known: Vec<Fact> = all
            .iter()
            .filter(|fact| fact.position.step <= step)
            .cloned()
            .collect();
        same_facts(&facts(&timeline), &known).expect("the journal agrees wherever one stands");
    }

    timeline.seek(end);
    assert_eq!(visible_state(&timeline), shown);
    same_facts(&facts(&timeline), &all).expect("nothing is lost");
}

#[test]
fn stepping_back_over_a_long_silence_finds_the_last_thing_that_was_seen() {
    let mut scenario = Scenario::with_replicas(8);
    scenario.initial = vec![(KeyId(0), Value::text("tea"))];
    scenario.settings.anti_entropy = AntiEntropySchedule::Periodic(AntiEntropy {
        every: SimDuration::millis(1),
        style: AntiEntropyMode::Push,
        fan_out: 3,
        digest: DigestKind::Full,
    });
    let mut timeline = Timeline::new(Arc::new(scenario), Seed(1));
    timeline
        .advance_to(SimTime(SimDuration::millis(200).0))
        .unless_halted();
    timeline
        .apply(
            Command::Skew {
                node: NodeId(0),
                offset: 1,
            },
            CommandSource::Program,
        )
        .expect("the command is valid");
    let seen = timeline.position().step;
    timeline
        .advance_to(SimTime(SimDuration::millis(2_500).0))
        .unless_halted();
    assert!(
        timeline
            .fact_log()
            .facts()
            .all(|fact| fact.position.step > seen),
        "the journal no longer reaches it"
    );

    timeline
        .step_back()
        .expect("there is something to go back to");
    assert_eq!(timeline.position().step, seen - 1);
}

#[test]
fn what_was_undone_before_an_undo_in_the_past_cannot_be_redone_out_of_place() {
    let scenario = Scenario::with_replicas(3);
    let mut timeline = Timeline::new(Arc::new(scenario), Seed(1));
    let mut apply = |command: Command, until: SimDuration| {
        timeline
            .apply(command, CommandSource::Program)
            .expect("accepted");
        timeline.advance_to(SimTime(until.0)).unless_halted();
    };
    apply(
        Command::Skew {
            node: NodeId(0),
            offset: 1,
        },
        SimDuration::secs(1),
    );
    apply(
        Command::Fault(NodeFault::Crash, NodeId(1)),
        SimDuration::secs(2),
    );
    apply(
        Command::Fault(NodeFault::Restart, NodeId(1)),
        SimDuration::secs(3),
    );
    timeline.undo().expect("the restart");
    timeline.seek_time(SimTime(SimDuration::millis(500).0));
    timeline
        .undo()
        .expect("the skew; the crash stays behind on a branch");
    timeline.redo().expect("the skew");
    assert!(
        timeline.redo().is_err(),
        "a restart without its crash makes no sense"
    );
    assert_eq!(timeline.log().len(), 1);
}

#[test]
fn a_workload_that_is_switched_replays_too() {
    let mut timeline = Timeline::new(Arc::new(busy(SimDuration::millis(20))), Seed(2));
    for i in 1..8 {
        timeline
            .advance_to(SimTime(SimDuration::millis(100).0 * i))
            .unless_halted();
        let switch = if i % 2 == 1 {
            WorkloadSwitch::Stop
        } else {
            WorkloadSwitch::Start
        };
        timeline
            .apply(Command::Workload(switch), CommandSource::Program)
            .expect("it was the other way");
    }
    let replay = replay_from_start(
        &busy(SimDuration::millis(20)),
        Seed(2),
        timeline.log(),
        timeline.position(),
    );
    assert_eq!(facts(&replay), facts(&timeline));
    assert_eq!(visible_state(&replay), visible_state(&timeline));
}

/// The keyframes of one branch must not be used on another.
#[test]
fn a_changed_past_uses_its_own_keyframes() {
    let scenario = busy(SimDuration::millis(2));
    let skew = |offset| Command::Skew {
        node: NodeId(0),
        offset,
    };
    let check = |timeline: &mut Timeline, why: &str| {
        let head = timeline.end();
        for step in [head.step, 2_900, 1_700, 3_300, 700] {
            timeline.seek(RunPosition {
                step,
                time: SimTime::ZERO,
            });
            let position = timeline.position();
            let applied = timeline.applied_commands();
            let due = timeline
                .log()
                .iter()
                .filter(|logged| logged.position.step < position.step)
                .count();
            assert_eq!(
                applied, due,
                "{why}, at {position}: every command up to here was given"
            );
            let replay =
                replay_from_start(&scenario, Seed(9), &timeline.log()[..applied], position);
            assert_eq!(
                visible_state(timeline),
                visible_state(&replay),
                "{why}, at {position}"
            );
        }

        timeline.seek(head);
    };

    let mut timeline = Timeline::new(Arc::new(scenario.clone()), Seed(9));
    let to = |timeline: &mut Timeline, millis: u64| {
        timeline
            .advance_to(SimTime(SimDuration::millis(millis).0))
            .unless_halted();
    };
    to(&mut timeline, 500);
    timeline
        .apply(skew(90_000_000), CommandSource::Program)
        .expect("the command is valid");
    to(&mut timeline, 2_500);
    assert!(
        timeline.position().step > 4 * 1_024,
        "{}",
        timeline.position()
    );

    timeline.undo().expect("the skew");
    check(&mut timeline, "undone");
    timeline.redo().expect("the skew");
    check(&mut timeline, "redone");
    timeline.seek(RunPosition {
        step: 1_200,
        time: SimTime::ZERO,
    });
    timeline
        .apply(skew(-40_000_000), CommandSource::Program)
        .expect("the command is valid");
    to(&mut timeline, 2_500);
    check(&mut timeline, "branched");
    timeline.switch(0).expect("the other future");
    check(&mut timeline, "switched");
    timeline.switch(0).expect("and back");
    check(&mut timeline, "switched back");
}
