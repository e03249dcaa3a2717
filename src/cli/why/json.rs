//! The object that `laggard run --why --json` prints.

use laggard_lab::diagnosis::{ChangeResult, DiagnosisResult, RepairPlan, TestedChange};
use laggard_run::Timeline;
use laggard_sim::{action::Command, cache::CacheCommand};
use serde::Serialize;

/// The name and the version of this format. The version rises whenever a field changes its meaning
/// or is removed.
const SCHEMA: &str = "laggard-why/1";

#[derive(Serialize)]
pub(super) struct WhyJson<'a> {
    /// The name and the version of this format.
    schema: &'static str,
    /// The argument of `--why`.
    about: &'a str,
    /// The virtual time at which the question is asked.
    at_ns: u64,
    /// The explanation, as it is printed without `--json`.
    sentences: &'a [String],
    /// What brings the replica up to date, if the question is about a stale one.
    remedy: Option<RemedyJson>,
    /// The changes of the preset that were tried on copies of the run.
    tried: Vec<TriedJson<'a>>,
}

impl<'a> WhyJson<'a> {
    pub(super) fn new(
        about: &'a str,
        timeline: &Timeline,
        findings: &'a DiagnosisResult,
        sentences: &'a [String],
    ) -> Self {
        let tried = findings
            .tried
            .iter()
            .map(|tested| TriedJson::new(tested, timeline));
        Self {
            schema: SCHEMA,
            about,
            at_ns: timeline.position().at.0,
            sentences,
            remedy: findings.repair.as_ref().map(RemedyJson::new),
            tried: tried.collect(),
        }
    }
}

#[derive(Serialize)]
struct RemedyJson {
    /// The commands that the user must give. The list is empty if waiting is enough, and `null` if
    /// nothing helps.
    #[serde(rename = "hands")]
    commands: Option<Vec<&'static str>>,
    /// The time until the replica is up to date. The field is omitted if nothing helps.
    #[serde(skip_serializing_if = "Option::is_none")]
    after_ns: Option<u64>,
}

impl RemedyJson {
    fn new(plan: &RepairPlan) -> Self {
        match plan {
            RepairPlan::ByItself(after) => Self {
                commands: Some(Vec::new()),
                after_ns: Some(after.0),
            },
            RepairPlan::Commands(commands, after) => Self {
                commands: Some(commands.iter().map(Command::name).collect()),
                after_ns: Some(after.0),
            },
            RepairPlan::BeforeEviction {
                commands,
                after,
                key,
            } => {
                let eviction = Command::Cache(CacheCommand::Evict(*key));
                let all = commands.iter().chain([&eviction]);
                Self {
                    commands: Some(all.map(Command::name).collect()),
                    after_ns: Some(after.0),
                }
            }
            RepairPlan::Nothing => Self {
                commands: None,
                after_ns: None,
            },
        }
    }
}

#[derive(Serialize)]
struct TriedJson<'a> {
    /// The change, as arguments for `--set`.
    set: &'a [String],
    /// The change in words.
    #[serde(rename = "words")]
    description: &'a str,
    /// `prevented`, `sometimes`, `refused`, `postponed` or `same`.
    #[serde(rename = "came")]
    result: &'static str,
    /// How often the change helps. The field is present only with `sometimes`.
    #[serde(skip_serializing_if = "Option::is_none")]
    rate: Option<RateJson>,
    /// The number of additional operations that fail; `null` unless the change prevents the anomaly.
    failed: Option<u64>,
    /// The number of additional writes that are lost. The field is omitted if there are none.
    #[serde(skip_serializing_if = "Option::is_none")]
    lost: Option<u64>,
    /// The cost of the change. The field is present only if the change prevents the anomaly in a
    /// SQL cluster.
    #[serde(flatten)]
    sql_cost: Option<SqlCostJson>,
}

#[derive(Serialize)]
struct RateJson {
    /// The number of runs in which the change prevented the anomaly.
    helped: u32,
    /// The number of runs that have the anomaly without the change.
    runs: u32,
}

#[derive(Serialize)]
struct SqlCostJson {
    /// The time of the slowest write, if the change slows writes down.
    slowest_write_ns: Option<u64>,
    /// The time of the slowest read, if the change slows reads down.
    slowest_read_ns: Option<u64>,
    /// The number of additional reads that the primary serves.
    more_reads_at_primary: u64,
}

impl<'a> TriedJson<'a> {
    fn new(tested: &'a TestedChange, timeline: &Timeline) -> Self {
        let (result, rate) = match tested.result {
            ChangeResult::Prevented(_) => ("prevented", None),
            ChangeResult::Sometimes { rate, .. } => ("sometimes", Some(rate)),
            ChangeResult::Refused
            | ChangeResult::RefusedOneOfTwo
            | ChangeResult::FailsMissedWrite => ("refused", None),
            ChangeResult::Postponed => ("postponed", None),
            ChangeResult::Same => ("same", None),
        };
        let cost = tested.result.cost();
        let is_sql = timeline.simulation().settings().sql().is_some();
        let sql_cost = match cost {
            Some(cost) if is_sql => Some(SqlCostJson {
                slowest_write_ns: cost.slowest_write.map(|took| took.0),
                slowest_read_ns: cost.slowest_read.map(|took| took.0),
                more_reads_at_primary: cost.reads_at_primary,
            }),
            _ => None,
        };
        Self {
            set: &tested.change.set,
            description: &tested.change.description,
            result,
            rate: rate.map(|rate| RateJson {
                helped: rate.helped,
                runs: rate.runs,
            }),
            failed: cost.map(|cost| cost.failed),
            lost: cost.map(|cost| cost.lost).filter(|lost| *lost > 0),
            sql_cost,
        }
    }
}
