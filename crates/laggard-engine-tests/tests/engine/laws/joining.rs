//! A client that joins a run does not change the events of the other clients, the times of those
//! events, or any random draw.

use laggard_sim::{EventKind, Fact, SimTime, action::Command};
use proptest::prelude::*;

use crate::laws::generate::{Dice, Move, Plan, any_guest, coverage, for_plans, run, sampled};

/// Plays the plan. Returns all events except joins with their times, and the number of joins. Step
/// numbers are left out, because a join takes a step.
fn happened(plan: &Plan) -> (Vec<(SimTime, EventKind)>, usize) {
    let mut all = Vec::new();
    let mut joined = 0;
    run(plan, |_, facts: &[Fact]| {
        for fact in facts {
            match &fact.kind {
                EventKind::ConfigChanged(command) if matches!(**command, Command::Join(_)) => {
                    joined += 1;
                }
                kind => all.push((fact.position.time, kind.clone())),
            }
        }
    });
    (all, joined)
}

#[test]
fn a_joining_client_changes_nothing_for_the_others() {
    let mut joined = 0;
    for_plans(sampled(150), 16, 40, |plan| {
        let mut with_guests = plan.clone();
        with_guests.moves.clear();
        for (turn, step) in plan.moves.iter().enumerate() {
            if turn % 5 == 0 {
                let draws = [u16::try_from(turn)
                    .expect("a small number")
                    .wrapping_mul(9_973); 12];
                with_guests.moves.push(Move::Apply(Command::Join(any_guest(
                    &mut Dice::new(&draws),
                    &plan.scenario,
                ))));
            }

            with_guests.moves.push(step.clone());
        }

        let (alone, _) = happened(&plan);
        let (together, joins) = happened(&with_guests);
        joined += joins;
        prop_assert_eq!(alone, together);
        Ok(())
    });
    assert!(joined > coverage(100), "only {joined} joined");
}
