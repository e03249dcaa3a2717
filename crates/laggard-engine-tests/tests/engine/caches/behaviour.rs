//! Stampedes, and the settings of a cache. Its other rules are cases in `tests/cases/caches`.

use laggard_run::check::{ForecastError, StalenessForecast};
use laggard_sim::KeyId;
use laggard_testkit::{play, play_scenario, problems, scenario};

#[test]
fn fifty_readers_of_a_missing_key_make_one_load_under_a_lease_or_single_flight() {
    for (cache, loads) in [
        ("fill: always", 50),
        ("fill: lease", 1),
        ("single_flight: true", 1),
    ] {
        let run = play(&format!(
            "title: Stampede
cache: {{{cache}, pause: 500ms}}
data: {{price: 10}}
workload: {{rate: 1000/s, reads: 100%, stop: 50}}"
        ))
        .timeline;
        let tally = run.ledger().tally;
        assert_eq!((tally.reads, tally.cache_loads), (50, loads), "{cache}");
    }
}

#[test]
fn a_search_keeps_the_cache_and_a_forecast_refuses_it() {
    let preset = scenario("title: Cached\ncache: {ttl: 1s}");
    let searched = laggard_search::find::without_script(&preset).expect("a preset");
    assert_eq!(searched.settings.cache, preset.settings.cache);

    let run = play_scenario(preset).timeline;
    let forecast = StalenessForecast::of(run.simulation(), KeyId(0), run.seed());
    assert_eq!(forecast, Err(ForecastError::HasCache));
}

#[test]
fn a_mistake_in_the_settings_or_a_step_says_what_to_write() {
    for (preset, help) in [
        (
            "cache: {load_from: primary}",
            "name a replica in `load_from`",
        ),
        (
            "cache: {primary_after_write: 1s}",
            "no primary to load from",
        ),
        ("cache: {load_from: primay}", "did you mean `primary`"),
        ("cache: {capacity: 0}", "1 or more"),
        ("cache: {ttl: 0s}", "longer than 0"),
        (
            "cache: {}\nscript: [{cache: {do: hold}}]",
            "add `message: fill`",
        ),
        ("cache: {}\nscript: [{cache: {do: evict}}]", "add `key`"),
        (
            "cache: {}\nscript: [{cache: {do: hold, message: fill, by: 1s}}]",
            "`by` does not apply",
        ),
    ] {
        let text = format!("title: Mistake\n{preset}");
        let error = problems(&text);
        assert!(error.contains(help), "{error}");
    }
}
