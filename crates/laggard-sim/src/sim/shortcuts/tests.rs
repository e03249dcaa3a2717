//! The shortcuts beside the general way: the same facts, and the same state after every step.

use std::sync::Arc;

use laggard::presets::builtin_presets;

use crate::{
    action::{Command, ConsistencyLevel, HealTarget, NodeFault, ReplicationFactor, SettingChange},
    base::{KeyId, NodeId, Probability, RandomPurpose, RandomStream, Seed, SimDuration},
    net::{LinkChange, LinkSelector, PartitionShape},
    scenario::{Scenario, WorkloadSpec},
    sim::Simulation,
};

fn random_command(stream: &mut RandomStream, replicas: usize) -> Command {
    let node = NodeId::at(stream.index(replicas));
    let level = [
        ConsistencyLevel::One,
        ConsistencyLevel::One,
        ConsistencyLevel::Quorum,
    ][stream.index(3)];
    let faults = [
        NodeFault::Crash,
        NodeFault::Restart,
        NodeFault::Restart,
        NodeFault::Freeze,
        NodeFault::Thaw,
    ];
    let link = |change| Command::SetLink {
        scope: LinkSelector::All,
        change,
    };
    match stream.index(10) {
        0 => Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(node),
        },
        1 => Command::Heal(HealTarget::All),
        2 => Command::Set(SettingChange::ReadLevel(level)),
        3 => Command::Set(SettingChange::WriteLevel(level)),
        4 => Command::Set(SettingChange::Copies(ReplicationFactor::InAll(node.0 + 1))),
        5 => Command::Skew {
            node,
            offset: -1_000_000_000,
        },
        6 => link(LinkChange::Duplicate(Probability::percent(10))),
        _ => Command::Fault(faults[stream.index(faults.len())], node),
    }
}

/// The data of the replicas, and the clients' sessions.
fn state(simulation: &Simulation) -> String {
    let replicas: Vec<_> = simulation.nodes.iter().map(|node| &node.replica).collect();
    format!("{replicas:?} {:?}", simulation.clients)
}

#[test]
fn shortcuts_change_neither_facts_nor_state() {
    for (name, _) in builtin_presets() {
        let mut scenario = Scenario::find(name).expect("built in");
        if scenario.settings.leaderless().is_none() || scenario.replicas.len() > 9 {
            continue;
        }
        scenario.workload = Some(WorkloadSpec {
            max_operations: None,
            mean_interval: SimDuration::millis(100),
            reads: Probability::percent(50),
            keys: (0..scenario.keys.len()).map(KeyId::at).collect(),
            skew: 0.0,
            stop_at: None,
        });
        let scenario = Arc::new(scenario);
        for seed in (0..u64::from(laggard_testkit::runs(2, 40))).map(Seed) {
            let mut runs =
                [(); 2].map(|()| (Simulation::new(Arc::clone(&scenario), seed), Vec::new()));
            // Only the general way tracks knowledge.
            runs[0].0.track_knowledge();
            let mut stream = seed.stream(RandomPurpose::Prediction, [0, 0]);
            for _ in 0..12 {
                let command = random_command(&mut stream, scenario.replicas.len());
                for (simulation, facts) in &mut runs {
                    facts.clear();
                    (0..50).for_each(|_| _ = simulation.step(facts));
                    _ = simulation.apply(&command, facts);
                }
                assert_eq!(runs[0].1, runs[1].1, "{name}, {seed:?}");
                assert!(
                    state(&runs[0].0) == state(&runs[1].0),
                    "{name}, {seed:?}: the states differ"
                );
            }
        }
    }
}
