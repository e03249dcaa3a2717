//! A client that joins a run does not change the events of the other clients, the times of those
//! events, or any random draw.

use laggard_sim::{EventKind, Fact, SimTime, action::Command};
use laggard_testkit::{
    expect_at_least, for_draws,
    generate::{Dice, Family, Move, Plan, any_guest, plans, run},
    sampled,
};
use proptest::prelude::*;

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
    let guests = prop::collection::vec(any::<[u16; 12]>(), 8);
    let draws = (plans(Family::Leaderless.into(), 0..=40), guests);
    for_draws(sampled(150), &draws, |(plan, guests)| {
        let mut with_guests = plan.clone();
        with_guests.moves.clear();
        for (turn, step) in plan.moves.iter().enumerate() {
            if turn % 5 == 0 {
                with_guests.moves.push(Move::Apply(Command::Join(any_guest(
                    &mut Dice::new(&guests[turn / 5]),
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
    expect_at_least(joined, 100, "clients that join");
}
