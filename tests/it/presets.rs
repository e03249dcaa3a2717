//! Every built-in preset meets its expectations, under its own seed and under others, and is
//! deterministic.

use std::sync::Arc;

use laggard_explain::run;
use laggard_run::{Outcome, RunReport, check::Verdict};
use laggard_screen::presets::builtin_presets;
use laggard_sim::{Fact, Seed, scenario::Scenario};
use laggard_testkit::{built_in, sample, scenario};
use laggard_view::check_goal;

/// Returns fixed seeds, because some expectations are only likely. For example, `lossy-network`
/// expects a stale read, and about one run in 25 has none.
fn other_seeds() -> impl Iterator<Item = Seed> {
    sample(1_000..1_020, 20).map(Seed)
}

fn go(scenario: &Arc<Scenario>, seed: Seed) -> (RunReport, Vec<Fact>) {
    let mut facts = Vec::new();
    let report = run(scenario, seed, |_, fact| facts.push(fact.clone()));
    (report, facts)
}

/// Describes each check that does not hold, with the command that reproduces it.
fn unmet(name: &str, seed: Seed, report: &RunReport) -> Vec<String> {
    let unmet = report
        .findings
        .iter()
        .filter(|finding| !finding.verdict.holds());
    unmet
        .map(|finding| {
            let why = match &finding.verdict {
                Verdict::Holds => String::new(),
                Verdict::Violated(evidence) => evidence
                    .iter()
                    .map(|e| format!("{} at {}", e.text, e.position))
                    .collect::<Vec<_>>()
                    .join("; "),
                Verdict::Unknown(why) => why.clone(),
            };
            let line = finding.line.unwrap_or(1);
            let what = &finding.what;
            format!(
                "{name}.yaml:{line}: {what}: {why} (laggard check {name} --seed {})",
                seed.0
            )
        })
        .collect()
}

#[test]
fn every_preset_keeps_its_expectations_and_gives_the_same_facts_twice() {
    for (name, _) in builtin_presets() {
        let scenario = Arc::new(built_in(name));
        assert!(!scenario.expect.is_empty(), "{name} expects nothing");
        let (report, facts) = go(&scenario, scenario.seed);
        assert!(!facts.is_empty(), "{name} does nothing");
        let (_, again) = go(&scenario, scenario.seed);
        assert!(facts == again, "{name} differs from run to run");
        assert_eq!(unmet(name, scenario.seed, &report), Vec::<String>::new());
        assert_eq!(report.outcome(), Outcome::Holds, "{name}");
    }
}

#[test]
fn every_preset_keeps_its_expectations_under_other_seeds() {
    let mut broken = Vec::new();
    for (name, _) in builtin_presets() {
        let scenario = Arc::new(built_in(name));
        for seed in other_seeds() {
            let report = run(&scenario, seed, |_, _| {});
            broken.extend(unmet(name, seed, &report));
        }
    }
    assert_eq!(broken, Vec::<String>::new());
}

#[test]
fn a_lossy_network_gives_different_facts_under_another_seed() {
    let scenario = Arc::new(built_in("lossy-network"));
    assert!(go(&scenario, Seed(1)).1 != go(&scenario, Seed(2)).1);
}

#[test]
fn every_goal_needs_an_action_and_can_be_reached_under_every_seed() {
    for (name, _) in builtin_presets() {
        let scenario = Arc::new(built_in(name));
        let Some(goal) = &scenario.goal else { continue };
        for seed in other_seeds().chain([scenario.seed]) {
            assert_eq!(
                check_goal(&scenario, goal, seed),
                Verdict::Holds,
                "{name}, {seed:?}"
            );
        }
    }
}

const CLUSTER: &str = "title: T\ndata: {x: old}\nclients: [{name: ann, at: a}, {name: ben, at: b}]\nnetwork: {latency: 100ms}\n";

fn scenario_of(rest: &str) -> Arc<Scenario> {
    Arc::new(scenario(&format!("{CLUSTER}{rest}")))
}

#[test]
fn a_goal_that_is_impossible_or_already_reached_is_refused() {
    let solution = "[write: {key: x, value: new}, read: {by: ben, key: x}]";
    for (reached, actions, is_sound) in [
        ("{stale_reads: 1}", 2, true),
        ("{replica: b, key: x, holds: new}", 2, true),
        ("{stale_reads: 1}", 1, false),
        ("{stale_reads: 2}", 2, false),
        ("{all: [converged, diverged]}", 2, false),
        ("{stale_reads: 0}", 2, false),
        ("{elapsed: 5s}", 2, false),
    ] {
        let goal =
            format!("{{say: G, actions: {actions}, reached: {reached}, solution: {solution}}}");
        let scenario = scenario_of(&format!(
            "lesson: {{minutes: 1, predict: P, rule: R, goal: {goal}}}\n"
        ));
        let verdict = check_goal(&scenario, scenario.goal.as_ref().expect("a goal"), Seed(1));
        assert_eq!(verdict.holds(), is_sound, "{goal}: {verdict:?}");
    }
}

#[test]
fn conditions_tell_operations_clients_and_models_apart() {
    let script = "script:\n- write: {key: x, value: new, level: all}\n- read: {key: x}\n- write: {key: x, value: newer}\n\
                  - pause: 1ms\n- read: {by: ben, key: x}\n- crash: c\n- write: {by: ben, key: x, value: never, level: all}\n";
    for (condition, holds) in [
        ("{write: last, by: ann, outcome: ok}", true),
        ("{write: last, by: ben, outcome: ok}", false),
        ("{write: last, outcome: error}", true),
        ("{read: last, by: ann, outcome: stale}", false),
        ("{read: last, by: ben, outcome: stale}", true),
        ("{read: last, by: ben, outcome: ok}", true),
        ("{write: last, by: ann, took: 1ms}", false),
        ("{read: last, took: {at_most: 1ms}}", true),
        ("{history: linearizable}", false),
        ("{history: sequential}", true),
        ("{history: causal}", true),
    ] {
        let (report, _) = go(
            &scenario_of(&format!("{script}expect: [{condition}]\n")),
            Seed(1),
        );
        assert_eq!(
            report.outcome(),
            if holds {
                Outcome::Holds
            } else {
                Outcome::Violated
            },
            "{condition}: {:?}",
            report.findings
        );
    }
}

#[test]
fn a_judge_step_answers_with_the_first_choice_that_holds() {
    for (conditions, answer, outcome) in [
        ("{a: diverged, b: converged}", "two", Outcome::Holds),
        ("{a: settled, b: converged}", "one", Outcome::Violated),
        ("{b: diverged}", "none of these", Outcome::Violated),
    ] {
        let script = format!(
            "script:\n- {{predict: Q, choices: {{a: one, b: two}}}}\n- {{judge: {conditions}, answer: b}}\n"
        );
        let (report, _) = go(&scenario_of(&script), Seed(1));
        assert_eq!(
            (&*report.judged[0].choice, report.outcome()),
            (answer, outcome),
            "{conditions}"
        );
    }
}
