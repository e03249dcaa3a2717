//! The result of a preset's run, in the same words for the model and for real servers.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::{self, Write as _},
    time::Duration,
};

use laggard_sim::{
    KeyId, NodeId, OperationOutcome,
    action::Command,
    data::KeyState,
    protocol::sql::{SqlError, policy::SqlDialect},
    scenario::{PredictionChoice, Scenario, ScriptStep, StepAction, StepTiming},
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RecordedOutcome {
    Written,
    /// The number of replicas that had the write when the client stopped waiting.
    Waited(u64),
    Found(String),
    /// The operation did not happen, with the reason.
    Refused(String),
    /// The client does not know whether it happened.
    Unknown,
    /// The same, and the client has this error code.
    Disconnected(String),
}

/// The refusal of an address at which no server listens.
pub const NO_SERVER: &str = "nobody there";

/// The part that a SQL server plays.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ServerRole {
    Primary,
    Standby,
    /// A standby that an error keeps from following its primary.
    Stranded,
    /// It is down or frozen.
    Away,
}

/// An event at a server that no step caused.
#[derive(Debug, Clone, Copy)]
pub struct ServerEvent {
    /// The time since the start.
    pub at: Duration,
    /// The last earlier step that changed the cluster.
    pub after_step: Option<usize>,
    pub node: NodeId,
    pub kind: ServerEventKind,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ServerEventKind {
    BecamePrimary,
    FullResync,
    PartialResync,
}

#[derive(Debug, Default)]
pub struct RunRecord {
    /// By step: its end, as the time since the start.
    pub step_ends: Vec<Duration>,
    /// By step: the client's answer, and the time that it took.
    pub answers: BTreeMap<usize, (RecordedOutcome, Duration)>,
    /// By line of the preset: the failure of its condition, claim or expectation.
    pub failures: BTreeMap<usize, String>,
    /// By step: the reason why it could not be done or observed.
    pub skipped: BTreeMap<usize, String>,
    pub events: Vec<ServerEvent>,
    /// Acknowledged writes that no server has any more.
    pub lost_writes: Vec<String>,
    /// By step: the server that got the request. Only the model records it.
    pub routes: BTreeMap<usize, NodeId>,
    /// By step that reads: the SQL standbys that pass the balancer's check, if it has one.
    pub offered_standbys: BTreeMap<usize, Vec<NodeId>>,
    /// By SQL server: its role and its rows in the end.
    pub last_states: Vec<String>,
}

/// One line of the comparison.
#[derive(Debug)]
pub struct ComparisonRow {
    pub what: String,
    pub model: String,
    pub real: String,
    pub verdict: ComparisonResult,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ComparisonResult {
    Same,
    /// The same; the times are not compared.
    SameUntimed,
    /// The same, at another time.
    DifferentTime,
    Different,
    /// There is nothing to compare.
    NotComparable,
}

impl ComparisonResult {
    pub fn mark(self) -> char {
        match self {
            Self::Same | Self::SameUntimed => ' ',
            Self::DifferentTime => '~',
            Self::Different => 'X',
            Self::NotComparable => '-',
        }
    }

    pub fn agrees(self) -> bool {
        matches!(self, Self::Same | Self::SameUntimed)
    }

    /// Compares two results with their times.
    fn of<T: PartialEq>(model: Option<(T, Duration)>, real: Option<(T, Duration)>) -> Self {
        match (model, real) {
            (Some(one), Some(other)) if one.0 != other.0 => Self::Different,
            (Some(one), Some(other)) if is_close(one.1, other.1) => Self::Same,
            (Some(_), Some(_)) => Self::DifferentTime,
            (None, _) | (_, None) => Self::Different,
        }
    }
}

impl fmt::Display for RecordedOutcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Written => f.write_str("OK"),
            Self::Waited(replicas) => write!(f, "OK, {replicas} waited for"),
            Self::Found(value) => f.write_str(value),
            Self::Refused(why) => f.write_str(why),
            Self::Unknown => f.write_str("no answer"),
            Self::Disconnected(code) => write!(f, "{code}, disconnected"),
        }
    }
}

/// The value of a key, as a real server shows it.
pub fn describe_held(held: &KeyState) -> String {
    let versions = held
        .versions()
        .iter()
        .filter(|version| !version.value.is_tombstone());
    let values: Vec<_> = versions
        .flat_map(|version| version.value.elements())
        .cloned()
        .collect();
    PredictionChoice::describe(&values)
}

impl From<&OperationOutcome> for RecordedOutcome {
    fn from(outcome: &OperationOutcome) -> Self {
        match outcome {
            OperationOutcome::Written(_) => Self::Written,
            OperationOutcome::Waited { replicas, .. } => Self::Waited(u64::from(*replicas)),
            OperationOutcome::Found(held) => Self::Found(describe_held(held)),
            OperationOutcome::NotPrimary { .. } => Self::Refused("READONLY".into()),
            OperationOutcome::PrimaryUnreachable => Self::Refused("MASTERDOWN".into()),
            OperationOutcome::NoReplicas { .. } => Self::Refused("NOREPLICAS".into()),
            OperationOutcome::Unavailable { .. } => Self::Refused("Unavailable".into()),
            OperationOutcome::CoordinatorDown => Self::Refused(NO_SERVER.into()),
            OperationOutcome::ConditionFailed { .. } => Self::Refused("there was one".into()),
            refused if refused.is_refusal() => Self::Refused("refused".into()),
            _ => Self::Unknown,
        }
    }
}

impl RecordedOutcome {
    /// The outcome with the error code of a SQL database.
    pub fn of_sql(outcome: &OperationOutcome, dialect: SqlDialect) -> Self {
        let code = match (outcome, dialect) {
            (OperationOutcome::Sql(error), _) => error.code(dialect),
            (OperationOutcome::CoordinatorDown, SqlDialect::Mariadb) => Some("2002"),
            (OperationOutcome::CoordinatorCrashed, SqlDialect::Mariadb) => Some("2013"),
            _ => None,
        };
        match code {
            Some(code) if outcome.is_uncertain() => Self::Disconnected(code.to_owned()),
            Some(code) => Self::Refused(code.to_owned()),
            // The application gives up when its timeout has passed.
            None if *outcome == OperationOutcome::Sql(SqlError::PositionNotReached) => {
                Self::Unknown
            }
            None => Self::from(outcome),
        }
    }

    pub fn is_uncertain(&self) -> bool {
        matches!(self, Self::Unknown | Self::Disconnected(_))
    }
}

impl ServerRole {
    /// The role, and the value of each key at that server.
    pub fn describe(self, scenario: &Scenario, value: impl Fn(KeyId) -> String) -> String {
        let role = match self {
            Self::Primary => "primary",
            Self::Standby => "standby",
            Self::Stranded => "stranded",
            Self::Away => return "no answer".to_owned(),
        };
        let values: Vec<String> = (0..scenario.keys.len()).map(KeyId::at).map(value).collect();
        format!("{role}: {}", values.join(", "))
    }
}

impl ServerEventKind {
    fn description(self) -> &'static str {
        match self {
            Self::BecamePrimary => "becomes primary",
            Self::FullResync => "full resync",
            Self::PartialResync => "partial resync",
        }
    }
}

impl RunRecord {
    /// The time from the end of the previous step.
    fn step_duration(&self, step: usize) -> Option<Duration> {
        let before = step
            .checked_sub(1)
            .map_or(Duration::ZERO, |before| self.step_ends[before]);
        Some(self.step_ends.get(step)?.saturating_sub(before))
    }

    /// The time after the step before it.
    fn time_since_step(&self, news: &ServerEvent) -> (Option<usize>, Duration) {
        let before = news
            .after_step
            .and_then(|step| self.step_ends.get(step))
            .copied()
            .unwrap_or_default();
        (news.after_step, news.at.saturating_sub(before))
    }
}

/// The last step that changed the cluster, among those for which `had_begun` is true.
pub fn last_action(scenario: &Scenario, had_begun: impl Fn(usize) -> bool) -> Option<usize> {
    let does = |step: &ScriptStep| matches!(&step.action, StepAction::Do(command) if !matches!(command, Command::Submit(_)));
    (0..scenario.script.len())
        .rev()
        .find(|place| does(&scenario.script[*place]) && had_begun(*place))
}

/// Within a factor of 1.5, or closer than a busy machine can measure.
fn is_close(one: Duration, other: Duration) -> bool {
    let less = one.min(other);
    let more = one.max(other);
    more <= less.mul_f64(1.5) || more.saturating_sub(less) <= Duration::from_millis(250)
}

pub fn seconds(time: Duration) -> String {
    format!("{:.1} s", time.as_secs_f64())
}

/// Compares everything observable: step by step, then the servers' own events, their last states and the lost
/// writes.
pub fn compare(scenario: &Scenario, model: &RunRecord, real: &RunRecord) -> Vec<ComparisonRow> {
    let mut rows = Vec::new();
    let mut is_timed = true;
    for (place, step) in scenario.script.iter().enumerate() {
        // After a partition the times of SQL servers depend on TCP, which the proxy ends.
        let is_partition = matches!(step.action, StepAction::Do(Command::Partition { .. }));
        is_timed &= !(is_partition && scenario.settings.sql().is_some());
        if let (Some(one), Some(other)) = (
            model.offered_standbys.get(&place),
            real.offered_standbys.get(&place),
        ) {
            let what = format!("standbys that pass the check, before {}", step.text);
            rows.push(compare_texts(
                what,
                list_names(scenario, one),
                list_names(scenario, other),
            ));
        }
        let Some(mut row) = compare_step(place, step, model, real) else {
            continue;
        };
        if !is_timed
            && matches!(
                row.verdict,
                ComparisonResult::Same | ComparisonResult::DifferentTime
            )
        {
            row.verdict = ComparisonResult::SameUntimed;
        }
        rows.push(row);
    }
    let wrong: BTreeSet<usize> = model
        .failures
        .keys()
        .chain(real.failures.keys())
        .copied()
        .collect();
    rows.extend(
        wrong
            .into_iter()
            .map(|line| compare_claims(line, model, real)),
    );
    rows.extend(compare_events(scenario, model, real));
    for ((replica, model), real) in scenario
        .replicas
        .iter()
        .zip(&model.last_states)
        .zip(&real.last_states)
    {
        rows.push(compare_texts(
            format!("{} in the end", replica.name),
            model.clone(),
            real.clone(),
        ));
    }
    let lost = |record: &RunRecord| {
        if record.lost_writes.is_empty() {
            "nothing".into()
        } else {
            record.lost_writes.join(", ")
        }
    };
    rows.push(compare_texts(
        "lost in the end".into(),
        lost(model),
        lost(real),
    ));
    // The table tells events apart by their subjects.
    for place in 1..rows.len() {
        let before = rows[..place]
            .iter()
            .filter(|row| row.what.starts_with(&rows[place].what))
            .count();
        if before > 0 {
            let _ = write!(rows[place].what, " ({})", before + 1);
        }
    }
    rows
}

/// `None` if the step has neither an answer nor a time of its own.
fn compare_step(
    place: usize,
    step: &ScriptStep,
    model: &RunRecord,
    real: &RunRecord,
) -> Option<ComparisonRow> {
    let what = step.text.clone();
    if let Some(why) = real.skipped.get(&place) {
        let verdict = ComparisonResult::NotComparable;
        return Some(ComparisonRow {
            what,
            model: "-".into(),
            real: why.clone(),
            verdict,
        });
    }
    let one = model.answers.get(&place);
    let other = real.answers.get(&place);
    if one.is_none() && other.is_none() {
        let waits = matches!(step.action, StepAction::Until(..))
            || matches!(step.timing, StepTiming::When(..));
        return waits
            .then(|| compare_times(what, model.step_duration(place), real.step_duration(place)));
    }
    let words = |it: Option<&(RecordedOutcome, Duration)>| match it {
        Some((answer, took)) if took.as_millis() < 250 => answer.to_string(),
        Some((answer, took)) => format!("{answer} after {}", seconds(*took)),
        None => "never asked".to_owned(),
    };
    let verdict = ComparisonResult::of(one.cloned(), other.cloned());
    Some(ComparisonRow {
        what,
        model: words(one),
        real: words(other),
        verdict,
    })
}

fn list_names(scenario: &Scenario, nodes: &[NodeId]) -> String {
    let names: Vec<&str> = nodes
        .iter()
        .map(|node| &*scenario.replicas[node.index()].name)
        .collect();
    if names.is_empty() {
        "none".to_owned()
    } else {
        names.join(", ")
    }
}

fn compare_texts(what: String, model: String, real: String) -> ComparisonRow {
    let verdict = if model == real {
        ComparisonResult::Same
    } else {
        ComparisonResult::Different
    };
    ComparisonRow {
        what,
        model,
        real,
        verdict,
    }
}

/// The failed condition, claim or expectation of a line.
fn compare_claims(line: usize, model: &RunRecord, real: &RunRecord) -> ComparisonRow {
    let words = |record: &RunRecord| {
        record
            .failures
            .get(&line)
            .map_or_else(|| "holds".to_owned(), Clone::clone)
    };
    let is_same = model.failures.contains_key(&line) == real.failures.contains_key(&line);
    let what = format!("what line {line} waits for, claims or expects");
    let verdict = if is_same {
        ComparisonResult::Same
    } else {
        ComparisonResult::Different
    };
    ComparisonRow {
        what,
        model: words(model),
        real: words(real),
        verdict,
    }
}

fn compare_times(what: String, model: Option<Duration>, real: Option<Duration>) -> ComparisonRow {
    let words = |time: Option<Duration>| time.map_or_else(|| "never".to_owned(), seconds);
    let verdict = ComparisonResult::of(model.map(|time| ((), time)), real.map(|time| ((), time)));
    ComparisonRow {
        what,
        model: words(model),
        real: words(real),
        verdict,
    }
}

/// Compares the first event of a kind at a server with the first one there, and so on.
fn compare_events(scenario: &Scenario, model: &RunRecord, real: &RunRecord) -> Vec<ComparisonRow> {
    let mut theirs: Vec<&ServerEvent> = real.events.iter().collect();
    let mut pairs = Vec::new();
    for one in &model.events {
        let same = theirs
            .iter()
            .position(|other| (one.node, one.kind) == (other.node, other.kind));
        pairs.push((Some(one), same.map(|place| theirs.remove(place))));
    }
    // The model stops after the last step.
    let end = real.step_ends.last().copied().unwrap_or_default();
    pairs.extend(
        theirs
            .into_iter()
            .filter(|other| other.at <= end)
            .map(|other| (None, Some(other))),
    );
    let row = |(one, other): (Option<&ServerEvent>, Option<&ServerEvent>)| {
        let news = one.or(other)?;
        let one = one.map(|it| model.time_since_step(it));
        let other = other.map(|it| real.time_since_step(it));
        let after =
            |step: Option<usize>| step.map_or("the start", |step| &*scenario.script[step].text);
        let first = one.or(other)?.0;
        let words = |since: Option<(Option<usize>, Duration)>| match since {
            None => "no".to_owned(),
            Some((step, time)) if step == first => seconds(time),
            Some((step, time)) => format!("{} after {}", seconds(time), after(step)),
        };
        let verdict =
            match ComparisonResult::of(one.map(|it| ((), it.1)), other.map(|it| ((), it.1))) {
                ComparisonResult::Same
                    if one.zip(other).is_some_and(|(one, other)| one.0 != other.0) =>
                {
                    ComparisonResult::DifferentTime
                }
                verdict => verdict,
            };
        let name = &scenario.replicas[news.node.index()].name;
        let what = format!(
            "{name}: {}, after {}",
            news.kind.description(),
            after(first)
        );
        Some(ComparisonRow {
            what,
            model: words(one),
            real: words(other),
            verdict,
        })
    };
    pairs.into_iter().filter_map(row).collect()
}
