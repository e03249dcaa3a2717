//! The reference of presets, from the schema and the limits.

use std::fmt::Write as _;

use laggard_preset::{problem::RenderStyle, schema::schema};
use laggard_sim::scenario::limits;
use serde_json::Value;

use super::{check_part, root};

/// The maps in the order in which a reader meets them.
const SECTIONS: &[&str] = &[
    "Lesson",
    "GoalConfig",
    "PlayConfig",
    "MoveFields",
    "CureConfig",
    "ClusterConfig",
    "BoundedClockConfig",
    "HybridClockConfig",
    "VersionVectorConfig",
    "ReplicaConfig",
    "ClockSkew",
    "ReplicationConfig",
    "LeaderlessConfig",
    "PrimaryConfig",
    "MonitorConfig",
    "ElectionTimeout",
    "SnapshotInterval",
    "MultiRegionConfig",
    "StalenessBound",
    "Chain",
    "PostgresConfig",
    "PatroniConfig",
    "MariadbConfig",
    "GossipConfig",
    "HintRules",
    "Heartbeats",
    "TombstoneRules",
    "NetworkConfig",
    "LinkConfig",
    "DistributionConfig",
    "Uniform",
    "Exponential",
    "Normal",
    "Lognormal",
    "Pareto",
    "MixtureComponent",
    "EmpiricalDistribution",
    "Quantile",
    "MeasuredLatency",
    "TypedInitialValue",
    "ClientConfig",
    "WorkloadConfig",
    "StepConfig",
    "WriteStep",
    "ReplicaWaitConfig",
    "ReadStep",
    "DeleteStep",
    "CounterStep",
    "SetElementStep",
    "PartitionConfig",
    "SkewStep",
    "PromotionConfig",
    "AdminStep",
    "MessageStep",
    "CompareStep",
    "SettingsStep",
    "LinkEndpoints",
    "ConditionFields",
    "ConvergenceDeadline",
    "VersionLag",
    "TimeToConsistency",
    "BoundsOfuint64",
    "BoundsOfDuration",
    "BoundsOfShare",
];

fn one_line(text: &Value) -> String {
    text.as_str()
        .unwrap_or_default()
        .replace("\n\n", " ")
        .replace('\n', " ")
        .replace('|', "\\|")
}

fn section(text: &mut String, title: &str, definition: &Value) {
    let _ = writeln!(
        text,
        "### {title}\n\n{}\n\n| setting | meaning |\n|---|---|",
        one_line(&definition["description"])
    );
    let required: Vec<&str> = definition["required"]
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(Value::as_str)
        .collect();
    for (name, setting) in definition["properties"].as_object().expect("settings") {
        let needed = if required.contains(&name.as_str()) {
            " **Required.**"
        } else {
            ""
        };
        let _ = writeln!(
            text,
            "| `{name}` | {}{needed}{} |",
            one_line(&setting["description"]),
            words(setting)
        );
    }
    text.push('\n');
}

/// The words that a setting may be, where it is one of a few.
fn words(setting: &Value) -> String {
    let schema = schema();
    let Some(name) = setting["$ref"]
        .as_str()
        .and_then(|name| name.rsplit('/').next())
    else {
        return String::new();
    };
    let choices: Vec<&str> = schema["$defs"][name]["oneOf"]
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(|choice| choice["const"].as_str())
        .collect();
    if choices.is_empty() {
        String::new()
    } else {
        format!(" One of `{}`.", choices.join("`, `"))
    }
}

fn reference() -> String {
    let schema = schema();
    let mut text = String::from("\n");
    section(&mut text, "The preset", &schema);
    for name in SECTIONS {
        let title = match *name {
            "BoundedClockConfig" => "Clocks with a bound",
            "HybridClockConfig" => "Hybrid logical clocks",
            "GossipConfig" => "Anti-entropy",
            "HintRules" => "Hints",
            "Heartbeats" => "Failure detector",
            "TombstoneRules" => "Tombstones",
            "MonitorConfig" => "Monitors",
            "PromotionConfig" => "Promote",
            "VersionVectorConfig" => "Versions of a key",
            "TypedInitialValue" => "Data of a kind",
            "CounterStep" => "Increment and decrement",
            "SetElementStep" => "Add and remove",
            "SettingsStep" => "Set",
            "MixtureComponent" => "Part of a mixture",
            "ConditionFields" => "Condition",
            "TimeToConsistency" => "Time to consistency",
            "BoundsOfuint64" => "Bounds on a number",
            "BoundsOfDuration" => "Bounds on a span of time",
            "BoundsOfShare" => "Bounds on a share",
            "MoveFields" => "Move",
            "StepConfig" => "Step",
            "ClockSkew" => "Clock skew",
            "ElectionTimeout" => "Election timeout",
            "SnapshotInterval" => "Snapshot interval",
            "StalenessBound" => "Bound on staleness",
            "ReplicaWaitConfig" => "Wait",
            "LinkEndpoints" => "Ends of a link",
            "ConvergenceDeadline" => "Converged",
            "VersionLag" => "Versions",
            "EmpiricalDistribution" => "Empirical",
            "MeasuredLatency" => "Measured",
            name => name.trim_end_matches("Config").trim_end_matches("Step"),
        };
        section(&mut text, title, &schema["$defs"][*name]);
    }
    text
}

#[test]
fn the_reference_of_presets_is_that_of_the_schema() {
    check_part("docs/presets.md", "reference", &reference());
}

#[test]
fn the_tasks_of_an_administrator_are_those_of_the_schema() {
    let mut table = String::from("| `do` | |\n|-|-|\n");
    for task in schema()["$defs"]["AdminTask"]["oneOf"]
        .as_array()
        .expect("tasks")
    {
        let _ = writeln!(
            table,
            "| `{}` | {} |",
            one_line(&task["const"]),
            one_line(&task["description"])
        );
    }
    check_part("docs/read-replicas.md", "tasks", &table);
}

#[test]
fn no_map_of_the_schema_is_left_out_of_the_reference() {
    let schema = schema();
    let definitions = schema["$defs"].as_object().expect("definitions");
    let maps = definitions
        .iter()
        .filter(|(_, definition)| definition.get("properties").is_some());
    for (name, _) in maps {
        assert!(SECTIONS.contains(&name.as_str()), "{name} has no section");
    }
}

#[test]
fn the_limits_of_presets_are_those_of_the_program() {
    let rows = [
        ("replicas", format!("1 to {}", limits::MAX_REPLICAS)),
        ("clients", limits::MAX_CLIENTS.to_string()),
        ("keys", limits::MAX_KEYS.to_string()),
        ("steps of a script", limits::MAX_STEPS.to_string()),
        ("expectations", limits::MAX_EXPECTATIONS.to_string()),
        ("entries of `network.links`", limits::MAX_LINKS.to_string()),
        (
            "links that one `set` turns",
            limits::MAX_SET_LINKS.to_string(),
        ),
        (
            "samples, quantiles or parts of a distribution",
            limits::MAX_POINTS.to_string(),
        ),
        ("letters of a name, a key, a value", {
            format!(
                "{}, {}, {}",
                limits::MAX_NAME_LENGTH,
                limits::MAX_KEY_LENGTH,
                limits::MAX_VALUE_LENGTH
            )
        }),
        (
            "elements that a set starts with",
            limits::MAX_ELEMENTS.to_string(),
        ),
        (
            "what a counter counts at once",
            limits::MAX_AMOUNT.to_string(),
        ),
        (
            "any span of time",
            format!("{}d", limits::MAX_SPAN.0 / 86_400_000_000_000),
        ),
        (
            "the period of anti-entropy",
            format!("{} or more", limits::MIN_PERIOD),
        ),
        (
            "the rate of a workload",
            format!("{}/s", 1_000_000_000 / limits::MIN_INTERVAL.0),
        ),
        (
            "the `skew` of a workload",
            format!("0 to {}", limits::MAX_ZIPF_EXPONENT),
        ),
        (
            "the `sigma` of a lognormal distribution",
            format!("0 to {}", limits::MAX_SIGMA),
        ),
        ("the `shape` of a Pareto distribution", {
            format!(
                "{} to {}",
                limits::PARETO_SHAPES.start(),
                limits::PARETO_SHAPES.end()
            )
        }),
    ];
    let mut table = String::from("\n| | at most |\n|---|---|\n");
    for (what, most) in rows {
        let _ = writeln!(table, "| {what} | {most} |");
    }
    table.push('\n');
    check_part("docs/presets.md", "limits", &table);
}

#[test]
fn the_preset_that_is_explained_can_be_run() {
    let text = std::fs::read_to_string(root().join("docs/presets.md")).expect("the document");
    let mut examples = 0;
    for block in text.split("```yaml\n").skip(1) {
        let yaml = block.split("```").next().unwrap_or_default();
        let scenario = laggard_preset::parse("docs/presets.md", yaml.as_bytes());
        let scenario =
            scenario.unwrap_or_else(|problems| panic!("{}", problems.render(RenderStyle::Plain)));
        let seed = scenario.seed;
        let report = laggard_lab::run(&std::sync::Arc::new(scenario), seed, |_, _| {});
        assert_eq!(report.exit_code(), 0, "{:?}", report.findings);
        examples += 1;
    }
    assert_eq!(examples, 1);
}
