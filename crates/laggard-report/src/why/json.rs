//! The object that `laggard why --format json` prints.

mod call;

use std::collections::BTreeMap;

use laggard_explain::{
    calls::NotableCall,
    cause::{Cause, CauseLine},
    diagnosis::{DiagnosisResult, RepairPlan},
    fixes::TestedFix,
    rerun::{CountChange, OperationChange},
};
use laggard_run::Timeline;
use laggard_sim::{
    DisplayNames, SimDuration,
    action::{Command, OperationKind},
    cache::CacheCommand,
};
use laggard_solver::{Finding, RiskAnswer};
use serde::Serialize;

use call::CallJson;

/// The name and the version of this format. The version rises whenever a field changes its meaning
/// or is removed.
const SCHEMA: &str = "laggard-why/5";

#[derive(Serialize)]
pub struct WhyJson<'a> {
    /// The name and the version of this format.
    schema: &'static str,
    /// The argument `WHAT`, which is empty for the worst problem.
    about: &'a str,
    /// The virtual time at which the question is asked.
    at_ns: u64,
    /// The whole explanation, as sentences.
    sentences: &'a [String],
    /// The cause, unless nothing is wrong.
    cause: Option<CauseJson<'a>>,
    /// The calls of a user's program that matter. The field is omitted if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    calls: Vec<CallJson<'a>>,
    /// What brings the replica up to date, if the question is about a stale one.
    remedy: Option<RemedyJson>,
    /// Each count that the remedy changes.
    remedy_counts: &'a [CountChange],
    /// The fixes. Those that add no anomaly come first, and those that need luck last.
    fixes: Vec<FixJson<'a>>,
    /// What could go wrong with the same operations. The list is empty if nothing was searched.
    risks: Vec<RiskJson<'a>>,
}

#[derive(Serialize)]
struct RiskJson<'a> {
    /// The anomaly, as an argument for `--bad-run`.
    risk: &'static str,
    /// One of `can`, `cannot` and `not_found`.
    answer: &'static str,
    /// The answer in words, which say what was tried.
    text: &'a str,
    /// The number of faults that the bad run adds, or `null` if there is no bad run.
    faults: Option<usize>,
}

impl<'a> RiskJson<'a> {
    fn new(found: &'a RiskAnswer) -> Self {
        let (answer, faults) = match &found.finding {
            Finding::Can(bad_run) => ("can", Some(bad_run.moves)),
            Finding::Cannot => ("cannot", None),
            Finding::NotFound | Finding::Searching => ("not_found", None),
        };
        Self {
            risk: found.risk.word(),
            answer,
            text: &found.text,
            faults,
        }
    }
}

#[derive(Serialize)]
struct CauseJson<'a> {
    /// The sentences of the short answer, if there is one.
    answer: &'a [String],
    /// The selected events and the decisive steps, in the order of time.
    lines: Vec<LineJson<'a>>,
    /// A general rule that connects them.
    rule: Option<&'static str>,
    /// True if no step is decisive, and not every step was tried.
    has_untried_steps: bool,
}

#[derive(Serialize)]
struct LineJson<'a> {
    at_ns: u64,
    text: &'a str,
    /// True for a fault or a command without which the problem is gone.
    is_decisive: bool,
}

impl<'a> LineJson<'a> {
    fn new(line: &'a CauseLine) -> Self {
        Self {
            at_ns: line.position().time.as_nanos(),
            text: &line.sentence().text,
            is_decisive: line.decisive_step().is_some(),
        }
    }
}

impl<'a> WhyJson<'a> {
    #[must_use]
    pub fn with_cause(mut self, cause: Option<&'a Cause>) -> Self {
        self.cause = cause.map(|cause| CauseJson {
            answer: cause.answer.sentences(),
            lines: cause.lines.iter().map(LineJson::new).collect(),
            rule: cause.rule,
            has_untried_steps: cause.has_untried_steps,
        });
        self
    }

    #[must_use]
    pub fn with_calls(mut self, calls: &'a [NotableCall], names: &DisplayNames) -> Self {
        self.calls = calls
            .iter()
            .map(|call| CallJson::new(call, names))
            .collect();
        self
    }

    #[must_use]
    pub fn with_risks(mut self, answers: &'a [RiskAnswer]) -> Self {
        self.risks = answers.iter().map(RiskJson::new).collect();
        self
    }

    pub fn new(
        about: &'a str,
        timeline: &Timeline,
        findings: &'a DiagnosisResult,
        sentences: &'a [String],
    ) -> Self {
        Self {
            schema: SCHEMA,
            about,
            at_ns: timeline.position().time.as_nanos(),
            sentences,
            cause: None,
            calls: Vec::new(),
            remedy: findings.repair.as_ref().map(RemedyJson::new),
            remedy_counts: findings
                .repair_effect
                .as_ref()
                .map_or(&[], |effect| effect.counts()),
            fixes: findings.fixes.named.iter().map(FixJson::new).collect(),
            risks: Vec::new(),
        }
    }
}

#[derive(Serialize)]
struct RemedyJson {
    /// The commands that the user must give. The list is empty if waiting is enough, and `null` if
    /// nothing helps.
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
                after_ns: Some(after.as_nanos()),
            },
            RepairPlan::Commands(commands, after) => Self {
                commands: Some(commands.iter().map(Command::name).collect()),
                after_ns: Some(after.as_nanos()),
            },
            RepairPlan::BeforeEviction {
                commands,
                after,
                key,
            } => {
                let eviction = Command::Cache(CacheCommand::Evict(*key, None));
                let all = commands.iter().chain([&eviction]);
                Self {
                    commands: Some(all.map(Command::name).collect()),
                    after_ns: Some(after.as_nanos()),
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
struct FixJson<'a> {
    /// The fix, as arguments for `--set`.
    set: &'a [String],
    /// The name of the fix.
    name: &'a str,
    /// The fix in the system's own words, or an empty text if the name has them.
    words: &'a str,
    /// What the fix costs in general, or `null` if its rerun contradicts that.
    cost: Option<&'a str>,
    /// The first setting that the fix changes, with its present value, as an argument for `--set`.
    present: Option<String>,
    /// What the fix does not prevent.
    limits: &'a str,
    /// What clients get with the fix, as sentences.
    result: Option<String>,
    /// What the options change beyond the name of the fix.
    extras: &'a [String],
    /// When the problem returns, if the fix needs luck.
    returns: Option<String>,
    /// The simplifications that only the runs with the fix meet.
    simplifications: &'a [String],
    /// Each count that differs between the two runs.
    counts: &'a [CountChange],
    /// How many operations differ in each way, apart from those that `result` names.
    other_operations: &'a BTreeMap<OperationChange, usize>,
    /// The number of operations of this run that fail only with the fix.
    failures: u64,
    /// True if the fix works by making the read or the write fail.
    error_instead: bool,
    /// The time of the slowest write, if the fix makes it longer.
    slowest_write_ns: Option<u64>,
    /// The time of the slowest read, if the fix makes it longer.
    slowest_read_ns: Option<u64>,
}

impl<'a> FixJson<'a> {
    fn new(tested: &'a TestedFix) -> Self {
        let TestedFix { fix, rerun, .. } = tested;
        Self {
            set: &fix.change.set,
            name: &fix.change.description,
            words: &fix.words,
            cost: tested.cost(),
            present: tested
                .present
                .as_ref()
                .map(|it| format!("{}={}", it.key, it.value)),
            limits: &fix.limits,
            result: tested.answers_text(),
            extras: &fix.extras,
            returns: tested.bad_luck.as_ref().map(ToString::to_string),
            simplifications: &tested.simplifications,
            counts: rerun.counts(),
            other_operations: rerun.counted(),
            failures: rerun.new_failures(),
            error_instead: tested.gives_error_instead,
            slowest_write_ns: rerun
                .slower(OperationKind::Write)
                .map(SimDuration::as_nanos),
            slowest_read_ns: rerun.slower(OperationKind::Read).map(SimDuration::as_nanos),
        }
    }
}
