//! Helpers that run a preset and inspect the result.

use std::{fs, sync::Arc};

use laggard_preset::problem::RenderStyle;
use laggard_run::RunReport;
use laggard_sim::{KeyId, NodeId, Seed, Simulation, data::KeyState, scenario::Scenario};
use laggard_testkit::{repository, sample};

/// Parses a preset, and panics with its problems if it is invalid.
pub(crate) fn scenario(yaml: &str) -> Scenario {
    laggard_preset::parse("scenario.yaml", yaml.as_bytes())
        .unwrap_or_else(|problems| panic!("{}", problems.render(RenderStyle::Plain)))
}

/// Runs a preset to its end, and asserts that all its claims and expectations hold.
pub(crate) fn play(yaml: &str) -> RunReport {
    let scenario = scenario(yaml);
    let seed = scenario.seed;
    let report = laggard_explain::run(&Arc::new(scenario), seed, |_, _| {});
    assert_eq!(report.exit_code(), 0, "{:#?}", report.findings);
    report
}

/// Returns the text of `tests/cases/NAME.yaml`.
pub(crate) fn case_text(name: &str) -> String {
    let path = repository().join(format!("tests/cases/{name}.yaml"));
    fs::read_to_string(path).expect("the case exists")
}

/// Runs `tests/cases/NAME.yaml` like [`play`].
pub(crate) fn play_case(name: &str) -> RunReport {
    play(&case_text(name))
}

/// Returns the seeds with which a scenario must hold: four by default, and 20 with `RUNS=all`.
pub(crate) fn seeds() -> impl Iterator<Item = Seed> {
    sample((0..20).map(Seed), 5)
}

/// Runs a preset with [`seeds`], and asserts that all its claims and expectations hold in each run.
pub(crate) fn play_with_many_seeds(yaml: &str) -> Vec<RunReport> {
    let scenario = Arc::new(scenario(yaml));
    let play_seed = |seed| {
        let report = laggard_explain::run(&scenario, seed, |_, _| {});
        assert_eq!(
            report.exit_code(),
            0,
            "{seed:?}\n{yaml}\n{:#?}",
            report.findings
        );
        report
    };
    seeds().map(play_seed).collect()
}

/// Returns the values of all siblings as sorted text.
pub(crate) fn values(held: &KeyState) -> Vec<String> {
    let mut values: Vec<String> = held
        .versions()
        .iter()
        .map(|version| version.value.to_string())
        .collect();
    values.sort();
    values
}

/// Returns the state of `key` at `replica`, which are both given by name.
pub(crate) fn held_at<'a>(simulation: &'a Simulation, replica: &str, key: &str) -> &'a KeyState {
    let node = simulation
        .scenario()
        .node_named(replica)
        .expect("a replica");
    let key = simulation
        .keys()
        .iter()
        .position(|name| &**name == key)
        .expect("a key");
    simulation.held(node, KeyId::at(key))
}

/// Asserts that all replicas hold the same values of `key`, and returns them.
pub(crate) fn everywhere(simulation: &Simulation, key: &str) -> Vec<String> {
    let names: Vec<String> = simulation
        .scenario()
        .replicas
        .iter()
        .map(|replica| replica.name.to_string())
        .collect();
    let first = values(held_at(simulation, &names[0], key));
    for name in &names {
        assert_eq!(
            values(held_at(simulation, name, key)),
            first,
            "{name} holds the same of {key}"
        );
    }
    first
}

/// Returns the node with this letter, where `a` is node 0.
pub(crate) fn node(letter: char) -> NodeId {
    NodeId(u16::try_from(u32::from(letter) - u32::from('a')).expect("a letter"))
}
