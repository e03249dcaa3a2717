//! Each condition means the same inside `all`, `any` and `not` as it does alone.

use std::sync::Arc;

use laggard_run::check::Verdict;
use laggard_sim::Seed;
use laggard_testkit::{condition_settings, runs, scenario, seeds};

const PRESET: &str = "
cluster: {replication: primary}
network: {latency: {uniform: {min: 10ms, max: 900ms}}}
cache: {instances: [web1, web2]}
clients: [{name: ann, at: a, cache: web1}, {name: ben, at: b, cache: web2}]
data: {x: 0}
script:
  - write: {by: ann, key: x, value: 1}
  - {read: {by: ben, key: x}, after: 400ms}
";

const CONDITIONS: &str = "settled; converged; diverged; {converged: {within: 500ms}}
{replica: b, key: x, holds: 1}; {replica: b, key: x, lacks: 1}; {replica: a, key: x, siblings: 2}
{replica: a, key: x, vector: [1, 0, 0]}; {cache: x, instance: web2, holds: 0}; {primary: b}
{read: last, returns: 1}; {read: last, stale: true}; {write: last, outcome: ok, by: ann}
{read: last, took: 1ms}; {history: linearizable, keys: [x]}; {in_flight: 0}; {message_rate: 1}
{stale_reads: 0}; {lost_writes: 1}; {lost_updates: 0}; {outdated_cache_entries: 0}; {refused: 1}
{timed_out: 0}; {counted_twice: 0}; {available: 100%}; {time_to_consistency: {max: 600ms}}
{elapsed: {at_most: 1s}}; {upholds: monotonic_reads}; {violated: read_your_writes}
{all: [converged, {stale_reads: 0}]}; {any: [diverged, {stale_reads: 1}]}; {not: converged}";

#[test]
fn every_condition_works_inside_all_any_and_not() {
    for setting in condition_settings() {
        assert!(CONDITIONS.contains(&format!("{setting}: ")), "{setting}");
    }
    let conditions: Vec<&str> = CONDITIONS.split([';', '\n']).map(str::trim).collect();
    let forms = conditions
        .iter()
        .map(|it| format!("{it}, {{all: [{it}, {it}]}}, {{any: [{it}, {it}]}}, {{not: {it}}}"));
    let expect = forms.collect::<Vec<_>>().join(", ");
    let scenario = Arc::new(scenario(&format!("{PRESET}expect: [{expect}]")));
    for seed in seeds(runs(6, 200)) {
        let timeline = laggard_explain::run(&scenario, Seed(seed), |_, _| {}).timeline;
        for (text, forms) in conditions.iter().zip(scenario.expect.chunks(4)) {
            let truth = |index: usize| match timeline.judge(&forms[index].condition) {
                Verdict::Holds => Some(true),
                Verdict::Violated(_) => Some(false),
                Verdict::Unknown(_) => None,
            };
            let inside = [truth(1), truth(2), truth(3).map(|truth| !truth)];
            assert_eq!(inside, [truth(0); 3], "{text} with seed {seed}");
        }
    }
}
