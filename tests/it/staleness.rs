//! Tests of `laggard staleness` and of measured latencies: the published figures, the sample files,
//! and the agreement of the simulation with the model.

use std::{
    env, fs,
    path::{Path, PathBuf},
    process::Output,
};

use laggard_explain::statistics::PUBLISHED_FITS;
use laggard_preset::{
    WithChanges as _,
    file::LatencyUnit,
    latencies::{LatencyError, Measurement, expand_preset, parse_unit},
};
use laggard_run::check::{ProbeOutcome, ReadProbe};
use laggard_screen::link::RunLink;
use laggard_sim::{KeyId, NodeId, Seed, SimDuration, Simulation, scenario::Scenario};
use laggard_testkit::{built_in, runs, sample, scenario};
use serde_json::Value;

use crate::binary::{RunToEnd as _, laggard};

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

fn samples() -> PathBuf {
    Path::new(ROOT).join("assets/latencies")
}

/// Runs the program in the folder of the samples. `words` is split at spaces, and `more` is passed
/// as it is.
fn run_on_samples(words: &str, more: &[&str]) -> Output {
    laggard(words.split(' '))
        .args(more)
        .current_dir(samples())
        .finish()
}

#[track_caller]
fn report(words: &str, more: &[&str]) -> Value {
    let output = run_on_samples(&format!("staleness --format json {words}"), more);
    assert!(output.status.success(), "{output:?}");
    serde_json::from_slice(&output.stdout).expect("JSON")
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8(bytes.to_vec()).expect("UTF-8")
}

#[track_caller]
fn number(value: &Value) -> f64 {
    value
        .as_f64()
        .or(value["value"].as_f64())
        .expect("a number")
}

#[track_caller]
fn assert_near(found: f64, expected: f64, tolerance: f64) {
    assert!(
        (found - expected).abs() <= tolerance,
        "{found} is not within {tolerance} of {expected}"
    );
}

fn temporary_file(name: &str, text: &str) -> String {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR"))
        .join("staleness")
        .join(name);
    fs::create_dir_all(path.parent().expect("a folder")).expect("writable");
    fs::write(&path, text).expect("writable");
    path.to_string_lossy().into_owned()
}

/// The paper's table, recomputed. Each row has R, W, and three figures each for the fits lnkd-ssd
/// and wan. The figures are the read latency, the write latency and the time until a write is
/// visible, all in milliseconds at the 99.9th percentile.
const RECOMPUTED: [(usize, usize, [f64; 3], [f64; 3]); 6] = [
    (1, 1, [0.656, 0.655, 1.97], [3.43, 54.9, 116.1]),
    (1, 2, [0.656, 1.629, 1.85], [3.43, 167.6, 0.0]),
    (2, 1, [1.630, 0.655, 0.0], [151.3, 54.9, 30.9]),
    (2, 2, [1.630, 1.629, 0.0], [151.3, 167.6, 0.0]),
    (3, 1, [4.12, 0.655, 0.0], [153.9, 54.9, 0.0]),
    (1, 3, [0.656, 4.11, 0.0], [3.43, 241.1, 0.0]),
];

#[test]
fn the_fits_give_the_figures_of_the_paper() {
    const DEFAULT_TRIALS: u32 = 10_000_000;

    let trials = runs(DEFAULT_TRIALS / 16, DEFAULT_TRIALS).max(1_000);
    // The error of an estimate falls with the square root of the number of trials.
    let tolerance = 0.02 * (f64::from(DEFAULT_TRIALS) / f64::from(trials)).sqrt();
    let options = format!("--trials {trials} --after 0s,10ms --fit");
    let reports = PUBLISHED_FITS
        .each_ref()
        .map(|fit| report(&options, &[fit.name]));
    let [ssd, disk, _, wan] = &reports;
    for (read, write, on_ssd, on_wan) in RECOMPUTED {
        let figures = |report: &Value| {
            ["read_ms", "write_ms", "fresh_after_ms"]
                .map(|key| number(&report["quorums"][read * 3 + write - 4][key]))
        };
        for (found, expected) in figures(ssd)
            .into_iter()
            .zip(on_ssd)
            .chain(figures(wan).into_iter().zip(on_wan))
        {
            assert_near(found, expected, expected * tolerance);
        }
    }
    // The figures in the paper's text come from fewer trials, so they get a wider tolerance.
    for (report, wait, expected) in [
        (ssd, 0, 0.974),
        (disk, 0, 0.439),
        (disk, 1, 0.925),
        (wan, 0, 0.33),
    ] {
        assert_near(number(&report["reads"][wait]["fresh"]), expected, 0.005);
    }
}

/// Returns the name of the format, if the program must refuse this sample.
fn refused_format(sample: &str) -> Option<&'static str> {
    match sample {
        "redis-latency-history.txt" => Some("redis-cli --latency"),
        "redis-latency-histogram.txt" => Some("redis-cli latency histogram"),
        "pg-stat-replication.csv" => Some("pg_stat_replication"),
        "smokeping.txt" => Some("Smokeping"),
        "mariadb-query-response-time.tsv" => Some("MariaDB query_response_time"),
        "wrk.txt" => Some("wrk"),
        _ => None,
    }
}

/// Returns the unit of a sample that does not state its own.
fn unit_of(sample: &str) -> Option<LatencyUnit> {
    match sample {
        "hdr-java-ns.hlog" => Some(LatencyUnit::Ns),
        "hdr-go-us.hlog" | "hdr-percentiles.hgrm" => Some(LatencyUnit::Us),
        _ => None,
    }
}

/// Returns the series to select in a sample that has several, given the description of the row.
fn series_of<'a>(sample: &str, description: &'a str) -> Option<&'a str> {
    match sample {
        "cassandra-proxyhistograms.txt" => description.split(' ').next(),
        "hdr-java-ns.hlog" => description.strip_prefix("tag "),
        "pgbench-rate.log" if description.contains("waits") => Some("with-queue"),
        "otlp-js.json" => Some(description),
        _ => None,
    }
}

#[test]
fn every_sample_reads_as_expected_or_is_refused_by_name() {
    let rows = include_str!("../../assets/latencies/expected.tsv")
        .lines()
        .skip(1);
    for row in rows.map(|row| row.split('\t').collect::<Vec<_>>()) {
        let sample = row[0];
        let opened = Measurement::open(
            &samples().join(sample),
            unit_of(sample),
            series_of(sample, row[1]),
        );
        if let Some(name) = refused_format(sample) {
            assert!(
                matches!(opened, Err(LatencyError::Refused { format, .. }) if format == name),
                "{row:?}: {opened:?}"
            );
            continue;
        }
        let series = opened
            .unwrap_or_else(|error| panic!("{row:?}: {error:?}"))
            .series;
        let found = [
            series.quantile(0.5),
            series.quantile(0.99),
            series.quantile(0.999),
            Some(series.max()),
        ];
        for (found, expected) in found.into_iter().zip(&row[2..6]) {
            assert_eq!(found.is_none(), *expected == "-", "{row:?}: {found:?}");
            let Some(found) = found else { continue };
            let (low, high) = expected.split_once("..").unwrap_or((expected, expected));
            let [low, high] =
                [low, high].map(|millis| millis.parse::<f64>().expect("a number") * 1e6);
            // The table has four digits, and a bucket of HdrHistogram is 0.1 % wide.
            assert!(
                found.low >= low * 0.999 && found.high <= high * 1.001,
                "{row:?}: {found:?}"
            );
        }
    }
}

#[test]
fn common_variants_of_ping_and_of_a_column_are_read() {
    let parse = |text: &str| Measurement::parse(text, Some(LatencyUnit::Ms), None);
    let summary = |text: &str| parse(text).expect("a known format").summary().join(", ");

    let busybox = "64 bytes from 10.0.0.2: seq=0 ttl=64 time=3.000 ms
64 bytes from 10.0.0.2: seq=1 ttl=64 time=7.000 ms
64 bytes from 10.0.0.2: seq=2 ttl=64 time=5.000 ms
";
    assert_eq!(summary(busybox), "ping, count 3, median 5ms, max 7ms");

    let windows = "Reply from 10.0.0.2: bytes=32 time<1ms TTL=64\r
Reply from 10.0.0.2: bytes=32 time=7ms TTL=64\r
Request timed out.\r
Reply from 10.0.0.2: bytes=32 time=5ms TTL=64\r
    Packets: Sent = 4, Received = 3, Lost = 1 (25% loss),\r
";
    assert_eq!(summary(windows), "ping, count 3, median 5ms, max 7ms");
    assert!(parse(windows).expect("ping").series.notes[0].starts_with("1 of 4"));

    for column in [
        "rtt\n3\n7\n5\n",
        "rtt\r3\r7\r5\r",
        "My report;;\n;;\nrtt [MS];;\n3;;\n7;;\n5;;\n",
        "3 ms\n7ms\n5 MS\n",
        "\"round trip (ms)\"\r\n\"3\"\r\n\"7\"\r\n\"5\"\r\n",
    ] {
        assert_eq!(
            summary(column),
            "one number a line, count 3, median 5ms, max 7ms"
        );
    }
    let damaged = parse("rtt\n3\nlost\n5\n").expect_err("a word among the numbers");
    assert!(damaged.to_string().contains("line 3"), "{damaged}");
}

#[test]
fn a_missing_unit_or_series_is_asked_for() {
    let open = |name: &str, unit: &str, series| {
        Measurement::open(&samples().join(name), parse_unit(unit).ok(), series)
    };
    assert!(matches!(
        open("hdr-go-us.hlog", "", None),
        Err(LatencyError::UnitMissing(2_300.0..2_400.0))
    ));
    assert_eq!(
        open("ping.txt", "us", None),
        Err(LatencyError::UnitDiffers("ms"))
    );
    assert_eq!(
        open("hdr-java-ns.hlog", "s", Some("-st")),
        Err(LatencyError::TooLong)
    );
    let tags = ["read-rt", "read-st", "read-wt"].map(String::from).to_vec();
    assert_eq!(
        open("hdr-java-ns.hlog", "ns", None),
        Err(LatencyError::SeriesUnclear(tags))
    );
    assert!(open("ping.txt", "", None).expect("read").series.notes[0].contains("1 of 60"));
    assert_eq!(
        run_on_samples("staleness --file wrk.txt", &[])
            .status
            .code(),
        Some(2)
    );
}

#[test]
fn a_damaged_sample_is_read_or_refused_without_a_panic() {
    for file in fs::read_dir(samples()).expect("a folder").flatten() {
        let whole = fs::read(file.path()).expect("a sample");
        let places = (0..whole.len()).step_by(whole.len() / 60 + 1);
        for at in sample(places.rev(), 13) {
            let with =
                |inserted: &str| [&whole[..at], inserted.as_bytes(), &whole[at + 1..]].concat();
            for bytes in [
                whole[..at].to_vec(),
                with(""),
                with("-"),
                with("e999"),
                with("\n"),
                with("ä"),
            ] {
                for unit in [None, Some(LatencyUnit::Us)] {
                    let Ok(read) = Measurement::parse(&String::from_utf8_lossy(&bytes), unit, None)
                    else {
                        continue;
                    };
                    assert!(read.series.max().low.is_finite() && !read.summary().is_empty());
                }
            }
        }
    }
}

#[test]
fn the_ways_of_a_round_trip_and_wide_buckets_give_ranges() {
    let line = |rank: u32| format!("{}\n", -25.0 * libm::log((f64::from(rank) + 0.5) / 5_000.0));
    let file = temporary_file("exponential.txt", &(0..5_000).map(line).collect::<String>());
    let fresh = |more: &[&str]| {
        let report = report("--trials 200000 --after 0s", more);
        ["low", "value", "high"].map(|end| number(&report["reads"][0]["fresh"][end]))
    };
    for (more, expected) in [
        (&[][..], [0.6, 0.75, 0.9]),
        (&["--there", "80%"], [0.6; 3]),
        (&["--back", &file], [0.75; 3]),
    ] {
        let found = fresh(&[&["--unit", "ms", "--file", &file], more].concat());
        for (found, expected) in found.into_iter().zip(expected) {
            assert_near(found, expected, 0.01);
        }
    }
    let [low, _, high] = fresh(&["--file", "prometheus.txt", "--there", "50%"]);
    assert!(high - low > 0.02, "{low} to {high}");
}

const EXPONENTIAL: &str = "
title: Exponential links
cluster: {replicas: 5, replication: {leaderless: {n: 3, write: one, read: one}}}
network: {latency: {exponential: {mean: 10ms}}}
data: {x: 0}
";

#[test]
fn the_simulation_agrees_with_the_model_until_messages_are_lost() {
    let preset = temporary_file("exponential.yaml", EXPONENTIAL);
    // With fewer runs, the effect of the loss would not be significant.
    let run_count = runs(1_000, 3_000).max(1_000);
    let options = format!("--trials 20000 --runs {run_count} --after 0s,5ms,20ms --set");
    let compare = |change: &str| {
        let report = report(&options, &[change, &preset]);
        [0, 1, 2].map(|wait| report["reads"][wait]["simulation"]["differs"] == true)
    };
    assert_eq!(compare("network.loss=0%"), [false; 3]);
    assert_eq!(
        compare("cluster.replication.leaderless.read=two"),
        [false; 3]
    );
    assert_eq!(
        compare("network.loss=30%"),
        [false, true, true],
        "at once only the writer's replica has it"
    );
    assert_eq!(
        run_on_samples("staleness redis-failover", &[])
            .status
            .code(),
        Some(2)
    );
}

/// The paper assumes that coordinators hold no copy. Then 75 % of immediate reads are fresh, as in
/// the model for a latency file.
#[test]
fn the_simulation_agrees_with_the_paper_where_every_replica_is_remote() {
    let scenario = scenario(EXPONENTIAL);
    let probe = ReadProbe::new(&scenario, KeyId(0));
    let simulation = Simulation::new(scenario.into(), Seed(0));
    let others: Vec<NodeId> = simulation
        .node_ids()
        .filter(|node| !simulation.is_owner(*node, KeyId(0)))
        .collect();
    let is_fresh = |seed| {
        probe.run(Seed(seed), others[0], others[1], &[SimDuration::ZERO]) == [ProbeOutcome::Fresh]
    };
    let fresh = (0..10_000).filter(|seed| is_fresh(*seed)).count();
    let fresh = u32::try_from(fresh).expect("at most 10,000");
    assert_near(f64::from(fresh) / 10_000.0, 0.75, 0.015);
}

const MEASURED: &str = "title: Measured
cluster: {replicas: [a, b, c]}
network:
  latency: &near
    measured:
      file: ping.txt # a comment
      share: 100%
  links:
    - {from: a, to: b, latency: {measured: {file: hdr-go-us.hlog,
        unit: us}}}
    - {from: a, to: c, latency: *near}
script:
  - write: {key: x, value: 1}
";

#[test]
fn a_measured_latency_becomes_quantiles_and_every_line_keeps_its_number() {
    let expanded = expand_preset("test", MEASURED, &samples()).expect("files");
    assert_eq!(expanded.notes.len(), 2);
    let scenario = scenario(&expanded.text);
    assert_eq!(scenario.script[0].line, 13);
    let median = |to| {
        scenario
            .network
            .typical(NodeId(0), NodeId(to))
            .as_secs_f64()
            * 1e3
    };
    assert_near(median(1), 2.33 / 2.0, 0.005);
    assert_near(median(2), 21.85, 0.36);
}

#[test]
fn the_command_line_opens_files_of_latencies_and_a_link_does_not() {
    temporary_file("beside/times.txt", "40\n");
    let latency = "{measured: {file: times.txt, unit: ms}}";
    let preset = EXPONENTIAL.replace("{exponential: {mean: 10ms}}", latency);
    let path = temporary_file("beside/preset.yaml", &preset);
    let visible_after =
        |preset: &str| number(&report("--runs 0 --trials 1000", &[preset])["fresh_after_ms"]);
    assert_near(visible_after(&path), 20.0, 0.0);
    assert_near(
        visible_after(text(&run_on_samples("export --format link", &[&path]).stdout).trim()),
        20.0,
        0.0,
    );

    let change = "network.latency={measured: {file: ping.txt}}";
    let changed = run_on_samples(
        "run --set",
        &[
            change,
            "--set",
            change,
            &temporary_file("plain.yaml", EXPONENTIAL),
        ],
    );
    assert!(
        changed.status.success() && text(&changed.stderr).matches("ping.txt").count() == 1,
        "{changed:?}"
    );

    let text_with_file = preset.replace("times.txt", "ping.txt").into();
    let scenario = Scenario {
        text: text_with_file,
        ..Scenario::with_replicas(3)
    };
    let link = format!("laggard.html{}", RunLink::to_preset(&scenario, Seed(0)));
    let refused = run_on_samples("run", &[&link]);
    assert!(
        refused.status.code() == Some(2) && text(&refused.stderr).contains("a latency file cannot"),
        "{refused:?}"
    );
}

#[test]
fn a_link_takes_half_of_a_measured_time_and_an_apply_all_of_it() {
    let slowest = |path: &str| {
        let change = format!("{path}={{measured: {{file: assets/latencies/ping.txt}}}}");
        let expanded = laggard_preset::latencies::expand_change(&change)
            .expect("a file")
            .text;
        built_in("postgres-saved-profile")
            .with_changes(std::slice::from_ref(&expanded))
            .expect("a preset");
        expanded
            .rsplit("is: ")
            .next()
            .map(|last| last.trim_end_matches(['}', ']']).to_owned())
    };
    let paths = [
        "network.latency",
        "cluster.replication.postgres.apply",
        "cluster.replication.postgres.apply_at.db2",
    ];
    assert_eq!(
        paths.map(slowest),
        ["50.5ms", "101ms", "101ms"].map(|time| Some(time.to_owned()))
    );
}
