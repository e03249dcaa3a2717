//! A client that joins a run changes neither the events of the others, nor their times, nor any
//! random draw.

use laggard_sim::{EventKind, Fact, SimTime, action::Command};
use proptest::prelude::*;

use crate::laws::generate::{Dice, Move, Plan, for_plans, guest, run};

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
                what => all.push((fact.at.at, what.clone())),
            }
        }
    });
    (all, joined)
}

#[test]
fn who_joins_changes_nothing_for_the_others() {
    let joined = std::cell::Cell::new(0);
    for_plans(150, 16, 40, |plan| {
        let mut with = plan.clone();
        with.moves.clear();
        for (turn, step) in plan.moves.iter().enumerate() {
            if turn % 5 == 0 {
                let draws = [u16::try_from(turn).expect("few").wrapping_mul(9_973); 12];
                with.moves.push(Move::Give(Command::Join(guest(
                    &mut Dice::new(&draws),
                    &plan.scenario,
                ))));
            }
            with.moves.push(step.clone());
        }
        let ((alone, _), (together, came)) = (happened(&plan), happened(&with));
        joined.set(joined.get() + came);
        prop_assert_eq!(alone, together);
        Ok(())
    });
    assert!(joined.get() > 100, "only {} joined", joined.get());
}
