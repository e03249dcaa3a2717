//! Checks `settled` for members that elect their primary. Behind one-way partitions, elections can
//! repeat for ever. Once a run reports `settled`, no data may change for 1,000 election timeouts.

use std::sync::Arc;

use laggard_sim::{
    ClientId, KeyId, NodeId, Probability, Seed, SimDuration, Simulation,
    action::{
        ClientOperation, ClientSpec, Command, FailoverMode, HealTarget, NodeFault,
        NonPrimaryWrites, PrimaryPolicy, Protocol, RegionPolicy, ReplicaSet,
    },
    data::{ConflictResolution, Value},
    net::{LatencyDistribution, LinkChange, LinkSelector, PartitionShape},
    scenario::Scenario,
};
use proptest::prelude::*;

use crate::{
    laws::generate::{Dice, coverage, for_draws, sampled},
    support::write_action,
};

const TIMEOUT: SimDuration = SimDuration::millis(2_000);

/// Returns a random cluster of `regions` replica sets that elect their primaries.
fn members(dice: &mut Dice<'_>, regions: usize) -> Scenario {
    let members_per_region = if regions == 1 { 3 + dice.below(3) } else { 3 };
    let count = regions * members_per_region;
    let mut scenario = Scenario::with_replicas(count);
    let mut policy = PrimaryPolicy::of(count);
    policy.failover = FailoverMode::Members { timeout: TIMEOUT };
    policy.writes_elsewhere = NonPrimaryWrites::Refuse;
    policy.backlog = [1 << 20, 300][dice.below(2)];
    if dice.below(3) == 2 {
        policy.priorities[dice.below(count)] = 0;
    }
    scenario.settings.conflicts = ConflictResolution::LogOrder;
    if regions > 1 {
        let group = |region: usize| {
            let members: Vec<NodeId> = (0..members_per_region)
                .map(|i| NodeId::at(region * members_per_region + i))
                .collect();
            ReplicaSet {
                initial_primary: members[0],
                members,
            }
        };

        policy.groups = (0..regions).map(group).collect();
        let names = (0..regions)
            .map(|region| format!("r{region}").into())
            .collect();
        policy.regions = Some(RegionPolicy {
            names,
            one_log: None,
        });
        scenario.settings.conflicts = ConflictResolution::LastWriteWins;
    }

    scenario.settings.protocol = Protocol::Primary(Box::new(policy));
    scenario.clients = (0..count)
        .map(|i| ClientSpec::new(&format!("c{i}"), NodeId::at(i)))
        .collect();
    let delay = match dice.below(3) {
        0 => LatencyDistribution::Fixed(SimDuration::millis(40)),
        1 => LatencyDistribution::Exponential {
            mean: SimDuration::millis(60),
        },
        _ => LatencyDistribution::Uniform {
            min: SimDuration::millis(1),
            max: SimDuration::millis(700),
        },
    };
    scenario
        .network
        .change(LinkSelector::All, &LinkChange::Delay(delay));
    if dice.below(4) == 3 {
        scenario.network.change(
            LinkSelector::All,
            &LinkChange::Loss(Probability::percent(30)),
        );
    }
    scenario
}

/// Returns a random command. Most are one-way partitions, or writes at a member that acts as
/// primary.
fn any_action(dice: &mut Dice<'_>, simulation: &Simulation) -> Command {
    let count = simulation.scenario().replicas.len();
    let node = NodeId::at(dice.below(count));
    let other = NodeId::at((node.index() + 1 + dice.below(count - 1)) % count);
    let partition = |shape| Command::Partition { name: None, shape };
    match dice.below(12) {
        0..=4 => partition(PartitionShape::OneWay {
            from: node,
            to: other,
        }),
        5 => partition(PartitionShape::Link(node, other)),
        6 => Command::Heal(HealTarget::All),
        7 => Command::Fault(NodeFault::Crash, node),
        8 => Command::Fault(NodeFault::Restart, node),
        _ => {
            let primaries: Vec<NodeId> = simulation.primaries().collect();
            let at = primaries
                .get(dice.below(primaries.len()))
                .copied()
                .unwrap_or(node);
            Command::Submit(ClientOperation {
                client: ClientId(at.0),
                node: Some(at),
                key: KeyId(0),
                action: write_action(Value::Number(i64::from(other.0))),
                level: None,
                wait: None,
            })
        }
    }
}

/// Plays random runs, and checks those that settle without converging.
fn check_settled_runs(regions: usize, cases: u32, proptest_seed: u64) -> Coverage {
    let mut coverage = Coverage::default();
    let draws = (
        prop::collection::vec(any::<u16>(), 24),
        prop::collection::vec(prop::collection::vec(any::<u16>(), 6), 10..30),
    );

    for_draws(cases, proptest_seed, &draws, |(first, actions)| {
        let mut dice = Dice::new(&first);
        let seed = Seed(dice.below(50_000) as u64);
        let mut simulation = Simulation::new(Arc::new(members(&mut dice, regions)), seed);
        let mut facts = Vec::new();
        for draws in actions {
            let mut dice = Dice::new(&draws);
            let pause = SimDuration::millis([1, 100, 700, 3_000][dice.below(4)]);
            simulation.advance_to(simulation.position().time + pause, &mut facts);
            let action = any_action(&mut dice, &simulation);

            // The command may be refused, which changes nothing.
            let _ = simulation.apply(&action, &mut facts);
            facts.clear();
        }

        simulation.advance_to(
            simulation.position().time + SimDuration::secs(5),
            &mut facts,
        );

        for _ in 0..4 {
            if simulation.settled() && !simulation.converged() {
                let mut future = simulation.clone();
                facts.clear();
                future.advance_to(
                    simulation.position().time + SimDuration(TIMEOUT.0 * 1_000),
                    &mut facts,
                );
                let changed = facts.iter().find(|fact| fact.kind.changes_data());
                prop_assert!(
                    changed.is_none(),
                    "settled at {:?}, but {changed:?}",
                    simulation.position()
                );
                coverage.settled_but_diverged += 1;
                break;
            }

            if !simulation.settled() {
                coverage.unsettled += 1;
            }
            simulation.advance_to(
                simulation.position().time + SimDuration::secs(7),
                &mut facts,
            );
        }

        Ok(())
    });
    coverage
}

/// How often the random runs were found in each state.
#[derive(Debug, Default)]
struct Coverage {
    settled_but_diverged: u32,
    unsettled: u32,
}

#[test]
fn a_settled_replica_set_stays_as_it_is_for_a_thousand_elections() {
    let seen = check_settled_runs(1, sampled(250), 7_900);
    assert!(
        seen.settled_but_diverged > coverage(20) && seen.unsettled >= coverage(6),
        "{seen:?}"
    );
}

#[test]
fn settled_regions_stay_as_they_are_for_a_thousand_elections() {
    let seen = check_settled_runs(2, sampled(80), 7_901);
    assert!(seen.settled_but_diverged >= coverage(6), "{seen:?}");
}
