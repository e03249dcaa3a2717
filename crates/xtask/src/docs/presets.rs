//! The reference of the preset format, from its JSON Schema and the limits of the simulation.

use anyhow::{Context as _, Result, ensure};
use laggard_sim::scenario::limits;
use serde_json::Value;

use super::markdown::{Part, Table, code, one_line};
use crate::{repository::read, schema::PRESET_SCHEMA};

const NANOS_PER_SECOND: u64 = 1_000_000_000;
const NANOS_PER_DAY: u64 = 24 * 60 * 60 * NANOS_PER_SECOND;

/// The name of each map in the schema with its heading, in the order of the reference.
const SECTIONS: &[(&str, &str)] = &[
    ("Lesson", "Lesson"),
    ("GoalConfig", "Goal"),
    ("PlayConfig", "Play"),
    ("MoveFields", "Move"),
    ("CureConfig", "Cure"),
    ("ClusterConfig", "Cluster"),
    ("BoundedClockConfig", "Clocks with a bound"),
    ("HybridClockConfig", "Hybrid logical clocks"),
    ("VersionVectorConfig", "Versions of a key"),
    ("ReplicaConfig", "Replica"),
    ("ClockSkew", "Clock skew"),
    ("ReplicationConfig", "Replication"),
    ("LeaderlessConfig", "Leaderless"),
    ("PrimaryConfig", "Primary"),
    ("MonitorConfig", "Monitors"),
    ("ElectionTimeout", "Election timeout"),
    ("SnapshotInterval", "Snapshot interval"),
    ("MultiRegionConfig", "Multi-region"),
    ("StalenessBound", "Bound on staleness"),
    ("Chain", "Chain"),
    ("PostgresConfig", "PostgreSQL"),
    ("PatroniConfig", "Patroni"),
    ("MariadbConfig", "MariaDB"),
    ("MysqlConfig", "MySQL"),
    ("GossipConfig", "Anti-entropy"),
    ("HintRules", "Hints"),
    ("Heartbeats", "Failure detector"),
    ("TombstoneRules", "Tombstones"),
    ("NetworkConfig", "Network"),
    ("LinkConfig", "Link"),
    ("DistributionConfig", "Distribution"),
    ("Uniform", "Uniform"),
    ("Exponential", "Exponential"),
    ("Normal", "Normal"),
    ("Lognormal", "Lognormal"),
    ("Pareto", "Pareto"),
    ("MixtureComponent", "Part of a mixture"),
    ("EmpiricalDistribution", "Empirical"),
    ("Quantile", "Quantile"),
    ("MeasuredLatency", "Measured"),
    ("CacheSettings", "Cache"),
    ("TypedInitialValue", "Typed data"),
    ("ClientConfig", "Client"),
    ("RetryConfig", "Retry after a miss"),
    ("WriteRetryConfig", "Retry after a timeout"),
    ("WorkloadConfig", "Workload"),
    ("StepConfig", "Step"),
    ("WriteStep", "Write"),
    ("ReplicaWaitConfig", "Wait"),
    ("ReadStep", "Read"),
    ("DeleteStep", "Delete"),
    ("CounterStep", "Increment and decrement"),
    ("SetElementStep", "Add and remove"),
    ("PartitionConfig", "Partition"),
    ("SkewStep", "Skew"),
    ("PromotionConfig", "Promote"),
    ("NewReplicaConfig", "Add a replica"),
    ("RemovalConfig", "Remove a replica"),
    ("AdminStep", "Admin"),
    ("MessageStep", "Message"),
    ("CacheStep", "Step at the cache"),
    ("CompareStep", "Compare"),
    ("SettingsStep", "Set"),
    ("LinkEndpoints", "Ends of a link"),
    ("ConditionFields", "Condition"),
    ("ConvergenceDeadline", "Converged"),
    ("VersionLag", "Versions"),
    ("TimeToConsistency", "Time to consistency"),
    ("BoundsOfuint64", "Bounds on a number"),
    ("BoundsOfDuration", "Bounds on a duration"),
    ("BoundsOfShare", "Bounds on a share"),
];

pub(super) fn parts() -> Result<Vec<Part>> {
    let schema: Value = serde_json::from_str(&read(PRESET_SCHEMA)?)?;
    let tasks = choice_table(&schema, "AdminTask", "`do`");
    let moves = choice_table(&schema, "MoveKind", "move");
    let turns = choice_table(&schema, "TurnKind", "turn");
    Ok(vec![
        Part::new("docs/preset-settings.md", "reference", reference(&schema)?),
        Part::new("docs/presets.md", "limits", limit_table()),
        Part::new("docs/read-replicas.md", "tasks", tasks),
        Part::new("docs/writing-levels.md", "moves", moves),
        Part::new("docs/writing-levels.md", "turns", turns),
    ])
}

fn reference(schema: &Value) -> Result<String> {
    let definitions = schema["$defs"].as_object().context("no definitions")?;
    for (name, definition) in definitions {
        let is_map = definition.get("properties").is_some();
        let has_section = SECTIONS.iter().any(|(listed, _)| listed == name);
        ensure!(!is_map || has_section, "add {name} to `SECTIONS`");
    }

    let mut sections = vec![section(schema, "The preset", schema)?];
    for (name, heading) in SECTIONS {
        sections.push(section(schema, heading, &schema["$defs"][name])?);
    }
    Ok(sections.join("\n\n"))
}

/// Returns the section that describes one `map` of the `schema`.
fn section(schema: &Value, heading: &str, map: &Value) -> Result<String> {
    let settings = map["properties"]
        .as_object()
        .with_context(|| format!("the schema has no settings for {heading}"))?;

    let mut table = Table::new(&["setting", "meaning"]);
    for (name, setting) in settings {
        let mut sentences = vec![description(setting).to_owned()];
        if items(&map["required"]).iter().any(|key| key == name) {
            sentences.push("**Required.**".to_owned());
        }
        let words = allowed_words(schema, setting);
        if !words.is_empty() {
            sentences.push(format!("One of `{}`.", words.join("`, `")));
        }
        table.add_row(&[code(name), sentences.join(" ")]);
    }

    let introduction = one_line(description(map));
    Ok(format!(
        "## {heading}\n\n{introduction}\n\n{}",
        table.finish()
    ))
}

/// Returns the words that a `setting` accepts, or nothing if it is not a choice among words.
fn allowed_words<'a>(schema: &'a Value, setting: &Value) -> Vec<&'a str> {
    let reference = setting["$ref"].as_str().unwrap_or_default();
    let name = reference.trim_start_matches("#/$defs/");
    items(&schema["$defs"][name]["oneOf"])
        .iter()
        .filter_map(|choice| choice["const"].as_str())
        .collect()
}

/// Returns a table of the words that the definition `name` accepts, with their meanings.
fn choice_table(schema: &Value, name: &str, heading: &str) -> String {
    let mut table = Table::new(&[heading, "meaning"]);
    for choice in items(&schema["$defs"][name]["oneOf"]) {
        let word = choice["const"].as_str().unwrap_or_default();
        table.add_row(&[&code(word), description(choice)]);
    }
    table.finish()
}

/// Returns the items of a JSON array, or none if `array` is absent.
fn items(array: &Value) -> &[Value] {
    array.as_array().map_or(&[], Vec::as_slice)
}

fn description(definition: &Value) -> &str {
    definition["description"].as_str().unwrap_or_default()
}

fn limit_table() -> String {
    let mut table = Table::new(&["what", "limit"]);
    for (what, limit) in [
        ("replicas", limits::MAX_REPLICAS),
        ("clients", limits::MAX_CLIENTS),
        ("keys", limits::MAX_KEYS),
        ("steps of a script", limits::MAX_STEPS),
        ("expectations", limits::MAX_EXPECTATIONS),
        ("entries of `network.links`", limits::MAX_LINKS),
        ("links that one `set` changes", limits::MAX_SET_LINKS),
        ("points or parts of a distribution", limits::MAX_POINTS),
        ("characters of a name", limits::MAX_NAME_LENGTH),
        ("characters of a key", limits::MAX_KEY_LENGTH),
        ("characters of a value", limits::MAX_VALUE_LENGTH),
        ("initial elements of a set", limits::MAX_ELEMENTS),
    ] {
        table.add_row(&[what, &limit.to_string()]);
    }

    let days = limits::MAX_SPAN.0 / NANOS_PER_DAY;
    let rate = NANOS_PER_SECOND / limits::MIN_INTERVAL.0;
    let period = limits::MIN_PERIOD;
    let skew = limits::MAX_ZIPF_EXPONENT;
    let sigma = limits::MAX_SIGMA;
    let (min_shape, max_shape) = limits::PARETO_SHAPES.into_inner();
    for (what, limit) in [
        ("one change of a counter", limits::MAX_AMOUNT.to_string()),
        ("any duration", format!("{days}d")),
        ("the period of anti-entropy", format!("at least {period}")),
        ("the rate of a workload", format!("{rate}/s")),
        ("the `skew` of a workload", format!("0 to {skew}")),
        ("a lognormal `sigma`", format!("0 to {sigma}")),
        ("a Pareto `shape`", format!("{min_shape} to {max_shape}")),
    ] {
        table.add_row(&[what, &limit]);
    }
    table.finish()
}
