//! Tests of `why --seeds`, `sweep` and `merge`. The output has the same bytes however the
//! runs are sharded, interrupted or merged.

mod fixes;
#[cfg(unix)]
mod shards;

use std::process::Output;

use serde_json::Value;

use crate::binary::{RunToEnd as _, laggard};

/// A sweep in which message loss makes the runs differ. Its second axis has a value with a comma.
const SWEEP: [&str; 6] = [
    "sweep",
    "quorum",
    "--over",
    "network.loss=0%,20%",
    "--over",
    "network.latency=1s,{uniform: {min: 1ms, max: 1s}}",
];

fn output(arguments: &[&[&str]]) -> Output {
    laggard(arguments.concat()).finish()
}

#[track_caller]
fn printed(arguments: &[&[&str]]) -> String {
    laggard(arguments.concat()).printed()
}

fn objects(lines: &str) -> Vec<Value> {
    lines
        .lines()
        .map(|line| serde_json::from_str(line).expect("JSON"))
        .collect()
}

#[test]
fn a_row_has_the_counts_of_the_single_run_with_its_seed_and_settings() {
    let rows = objects(&printed(&[
        &SWEEP,
        &["--seeds", "7..9", "--format", "json"],
    ]));
    assert_eq!(
        rows.iter()
            .map(|row| row["seed"].as_u64())
            .collect::<Vec<_>>(),
        [7, 8, 9].map(|seed| [Some(seed); 4]).concat()
    );
    for row in rows {
        let sets = ["network.loss", "network.latency"]
            .map(|path| format!("{path}={}", row[path].as_str().expect("text")));
        let single = output(&[&[
            "run",
            "quorum",
            "--format",
            "json",
            "--seed",
            &row["seed"].to_string(),
            "--set",
            &sets[0],
            "--set",
            &sets[1],
        ]]);
        let mut lines = objects(&String::from_utf8_lossy(&single.stdout));
        let summary = lines.pop().expect("a summary");
        for count in [
            "reads",
            "stale_reads",
            "writes",
            "lost_writes",
            "refused",
            "timed_out",
        ] {
            assert_eq!(row[count], summary[count], "{count} of {row}");
        }
        assert_eq!(row["messages"], summary["messages"]["sent"]);
        assert_eq!(row["diverged"] == 0, summary["converged"] == true);
        // A sweep also counts the checks that describe only the original run.
        let has_changed_check = lines.iter().any(|line| line["verdict"] == "changed");
        assert_eq!(
            row["failed_expectations"] != 0,
            single.status.code() == Some(1) || has_changed_check
        );
    }
}

#[test]
fn csv_has_the_values_of_json_lines() {
    let [csv, lines] = ["csv", "json"]
        .map(|format| printed(&[&SWEEP[..4], &["--seeds", "1..3", "--format", format]]));
    let names: Vec<&str> = csv.lines().next().expect("a header").split(',').collect();
    assert_eq!(csv.lines().count(), 7);
    for (line, row) in csv.lines().skip(1).zip(objects(&lines)) {
        assert_eq!(row.as_object().map(serde_json::Map::len), Some(names.len()));
        for (name, field) in names.iter().zip(line.split(',')) {
            assert_eq!(
                field.trim_matches('"'),
                row[name].to_string().trim_matches('"'),
                "{name}"
            );
        }
    }
}
