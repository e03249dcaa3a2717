//! The kind of digest that anti-entropy compares changes the traffic, but not the final state.

use laggard_sim::{
    KeyId, NodeId, Probability, SimDuration, Simulation,
    action::{
        AntiEntropy, AntiEntropyMode, AntiEntropySchedule, Command, DigestKind, SettingChange,
        WritePropagation,
    },
};
use laggard_testkit::{
    generate::{Family, Move, for_plans, run, run_moves},
    sampled,
};
use proptest::prelude::*;

use crate::laws::{
    assumptions::quiesce_with_gossip, convergence::without_ordering_if_data_is_lost,
};

/// Returns the digest of each key at each of its replicas.
fn contents(simulation: &Simulation, keys: u32) -> Vec<(KeyId, NodeId, u64)> {
    let of_key = |key| {
        let held = move |node| (key, node, simulation.held(node, key).digest());
        simulation.owners(key).map(held).collect::<Vec<_>>()
    };
    (0..keys).map(KeyId).flat_map(of_key).collect()
}

#[test]
fn whatever_is_compared_replicas_end_up_with_the_same() {
    for style in [
        AntiEntropyMode::Push,
        AntiEntropyMode::Pull,
        AntiEntropyMode::PushPull,
    ] {
        for_plans(Family::Leaderless, sampled(30), 0..=60, |mut plan| {
            let settings = &mut plan.scenario.settings;
            settings.propagation = WritePropagation::Direct;
            settings.anti_entropy = AntiEntropySchedule::Off;
            plan.moves.retain(|step| {
                !matches!(
                    step,
                    Move::Apply(Command::Set(SettingChange::AntiEntropy(_)))
                )
            });
            if plan
                .scenario
                .settings
                .leaderless()
                .is_some_and(|rules| rules.tombstones.is_some())
            {
                // With purged tombstones, the final state depends on the timing.
                return Ok(());
            }

            let plan = without_ordering_if_data_is_lost(plan);
            let before = run(&plan, |_, _| ());
            let mut ends = Vec::new();
            for digest in [DigestKind::Full, DigestKind::Vector, DigestKind::Merkle] {
                let gossip = AntiEntropy {
                    every: SimDuration::millis(100),
                    style,
                    fan_out: 1,
                    digest,
                };
                let mut simulation = before.clone();
                run_moves(
                    &mut simulation,
                    &quiesce_with_gossip(&plan.scenario, gossip, Probability::percent(30)),
                    |_, _| (),
                );
                let mut seconds = 0;
                while !(simulation.converged() && simulation.settled()) {
                    seconds += 1;
                    prop_assert!(
                        seconds < 120,
                        "{digest:?} is not done after two minutes of quiet"
                    );
                    run_moves(
                        &mut simulation,
                        &[Move::Advance(SimDuration::secs(1))],
                        |_, _| (),
                    );
                }
                ends.push(contents(&simulation, 16));
            }

            prop_assert_eq!(&ends[0], &ends[1]);
            prop_assert_eq!(&ends[0], &ends[2]);
            Ok(())
        });
    }
}

#[test]
fn gossip_between_equal_replicas_is_not_shown() {
    for digest in [DigestKind::Full, DigestKind::Vector, DigestKind::Merkle] {
        for_plans(Family::Leaderless, sampled(15), 0..=40, |plan| {
            let plan = without_ordering_if_data_is_lost(plan);
            let gossip = AntiEntropy {
                every: SimDuration::millis(100),
                style: AntiEntropyMode::PushPull,
                fan_out: 1,
                digest,
            };
            let mut simulation = run(&plan, |_, _| ());
            run_moves(
                &mut simulation,
                &quiesce_with_gossip(&plan.scenario, gossip, Probability::NEVER),
                |_, _| (),
            );

            let mut seconds = 0;
            while !(simulation.converged()
                && simulation.settled()
                && simulation.open_operations() == 0)
            {
                seconds += 1;
                prop_assert!(
                    seconds < 120,
                    "{digest:?} is not done after two minutes of quiet"
                );
                run_moves(
                    &mut simulation,
                    &[Move::Advance(SimDuration::secs(1))],
                    |_, _| (),
                );
            }

            let mut shown = 0;
            for _ in 0..40 {
                run_moves(
                    &mut simulation,
                    &[Move::Advance(SimDuration::millis(50))],
                    |_, _| (),
                );
                shown += simulation
                    .messages()
                    .filter(|message| message.kind.is_gossip())
                    .count();
            }

            prop_assert_eq!(shown, 0, "{:?} shows gossip between equal replicas", digest);
            Ok(())
        });
    }
}
