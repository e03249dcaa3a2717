//! Turns the argument `WHAT` into a subject. It makes no experiment on a copy of the run.

use std::fmt::Write as _;

use laggard_explain::{
    ReportedRead,
    cause::{Cause, CauseLine, WriteHistory},
    diagnosis::DiagnosisSubject,
    kept_conflict_text,
    sentences::{list_text, split_version_name},
    troubled_keys, undecided_verdicts,
};
use laggard_export::find_key;
use laggard_preset::problem::{nearest, quoted};
use laggard_run::{
    Timeline,
    check::{Anomaly, AnomalyKind},
};
use laggard_sim::{
    CacheId, KeyId, OperationId, OperationOutcome, Simulation, WriteId, data::VersionName,
};
use laggard_support::shell::shell_quote;
use thiserror::Error;

/// An error names at most this many keys.
const MAX_LISTED_KEYS: usize = 12;
/// The argument for a cache that has no name.
const ONLY_CACHE: &str = "cache";

#[derive(Default)]
pub(super) struct WhyQuestion {
    /// What is known before any experiment, such as the history of a write that is not lost.
    pub(super) details: Vec<Detail>,
    pub(super) subject: Option<DiagnosisSubject>,
    pub(super) read: Option<OperationId>,
    /// A sentence about what else is still wrong, and how to ask about it.
    pub(super) lasting: Option<String>,
}

/// A part of an answer that needs no experiments on copies of the run.
pub(super) enum Detail {
    /// A sentence that stays on one row.
    Sentence(String),
    /// Sentences that are wrapped in a terminal.
    Paragraph(String),
    Events(Vec<CauseLine>),
    Cause(Box<Cause>),
}

impl Detail {
    pub(super) fn sentences(&self) -> Vec<String> {
        match self {
            Self::Sentence(text) | Self::Paragraph(text) => vec![text.clone()],
            Self::Events(lines) => lines.iter().map(ToString::to_string).collect(),
            Self::Cause(cause) => cause.sentences(),
        }
    }
}

/// Why the argument `WHAT` names nothing that can be explained.
#[derive(Debug, Error)]
pub enum QuestionError {
    #[error("no read has ended by that time\nhelp: choose a later time with --at")]
    NothingRead,
    #[error(
        "that version is no longer in the run's history\nhelp: choose an earlier time with --at"
    )]
    ForgottenVersion,
    #[error(
        "the run has no such write at that time\nhelp: `laggard run PRESET` prints every write"
    )]
    UnknownWrite,
    #[error(
        "the run has several keys, and each has its own version numbers\nhelp: specify the key, \
         as in {example}; the keys are {keys}"
    )]
    AmbiguousVersion { example: String, keys: String },
    #[error("{key} has no version {number} by then\nhelp: {}", known_versions(*count))]
    UnknownVersion {
        key: String,
        number: u32,
        count: u32,
    },
    #[error("there is no key {}\nhelp: its keys are {keys}", quoted(key))]
    UnknownKey { key: String, keys: String },
    #[error("that is no replica, cache or version\nhelp: {}specify a replica (tokyo), a \
         replica and a key (tokyo:cart), a cache, a version (v2 or cart:v2), or last-read", suggestion(near.as_deref()))]
    UnknownSubject { near: Option<String> },
}

fn known_versions(count: u32) -> String {
    match count {
        0 => "nobody has written it".to_owned(),
        1 => "its only version is v1".to_owned(),
        _ => format!("its versions are v1 to v{count}"),
    }
}

fn suggestion(near: Option<&str>) -> String {
    match near {
        Some(near) => format!("did you mean {}? ", quoted(near)),
        None => String::new(),
    }
}

/// Parses the argument `WHAT`. For a read or a lost write, it also rewinds `timeline` to that
/// moment.
pub(super) fn parse_question(
    timeline: &mut Timeline,
    what: &str,
) -> Result<WhyQuestion, QuestionError> {
    if what.is_empty() {
        return Ok(match program_failure_question(timeline) {
            Some(question) => question,
            None => worst_question(timeline),
        });
    }
    if what == "last-read" {
        return last_read_question(timeline);
    }
    // `w3` is the write with the ID 3, unless a replica has that name.
    if let Some(write) = what
        .strip_prefix('w')
        .and_then(|number| number.parse().ok())
        && timeline.simulation().names().node_named(what).is_none()
    {
        return write_question(timeline, WriteId(write));
    }
    // Try to parse a replica first, because a replica or a key may have a name such as `v2`, which
    // looks like a version.
    let replica = copy_question(timeline, what);
    if replica.is_err()
        && let Some((key, number)) = split_version_name(what)
    {
        let name = parse_version(timeline.simulation(), key, number)?;
        let write =
            WriteHistory::write_named(timeline, name).ok_or(QuestionError::ForgottenVersion)?;
        return write_question(timeline, write);
    }
    replica
}

/// Describes where the user's program has failed, or returns `None` if it has not.
fn program_failure_question(timeline: &Timeline) -> Option<WhyQuestion> {
    let failure = timeline.simulation().program_failure()?;
    let replica = timeline.simulation().names().node(failure.node).to_owned();
    let mut sentences = vec![format!("The program failed at {replica}: {failure}")];
    let line = failure.location().filter(|at| !at.source.is_empty());
    sentences.extend(line.map(|at| format!("Line {} is: {}", at.line, at.source)));
    Some(WhyQuestion {
        details: sentences.into_iter().map(Detail::Sentence).collect(),
        ..WhyQuestion::default()
    })
}

/// Asks about the last read that has ended, and rewinds `timeline` to it.
fn last_read_question(timeline: &mut Timeline) -> Result<WhyQuestion, QuestionError> {
    let reads = timeline
        .history()
        .operations
        .iter()
        .filter(|it| it.act.is_read());
    let last = reads.max_by_key(|read| read.returned.map(|end| end.position));
    if let Some(DiagnosisSubject::Anomaly(failure)) = last.and_then(DiagnosisSubject::of_failure) {
        timeline.seek(failure.position);
        return Ok(WhyQuestion {
            subject: Some(DiagnosisSubject::Anomaly(failure)),
            ..WhyQuestion::default()
        });
    }
    let Some(read) = timeline.ledger().last_read.clone() else {
        return Err(QuestionError::NothingRead);
    };
    timeline.seek(read.position);
    let last_read = ReportedRead {
        is_judged: false,
        op: read.op,
        node: read.node,
        key: read.key,
    };
    Ok(WhyQuestion {
        subject: Some(last_read.subject(timeline)),
        read: Some(read.op),
        ..WhyQuestion::default()
    })
}

/// Asks about the worst problem up to the playhead, and rewinds `timeline` to it.
fn worst_question(timeline: &mut Timeline) -> WhyQuestion {
    let subject = DiagnosisSubject::worst(timeline);
    let lasting = subject
        .as_ref()
        .and_then(|subject| lasting_text(timeline, &DiagnosisSubject::lasting(timeline, subject)));
    let mut details = Vec::new();
    match &subject {
        Some(DiagnosisSubject::Anomaly(anomaly)) => timeline.seek(anomaly.position),
        Some(_) => {}
        None => {
            let when = if timeline.position() < timeline.end() {
                "up to this time"
            } else {
                "in this run"
            };
            let mut text = format!("No verdict is violated {when}.");
            let undecided = undecided_verdicts(timeline).join(", ");
            if !undecided.is_empty() {
                let _ = write!(text, " These remain undecided: {undecided}.");
            }
            details.push(Detail::Paragraph(text));
            details.extend(failed_condition_text(timeline).map(Detail::Paragraph));
            if let Some(cause) = Cause::find_kept_conflict(timeline) {
                details.push(Detail::Cause(Box::new(cause)));
            }
            details.extend(kept_conflict_text(timeline).map(Detail::Paragraph));
        }
    }
    WhyQuestion {
        details,
        subject,
        read: None,
        lasting,
    }
}

/// Names the first of `others`, with the argument that explains it.
fn lasting_text(timeline: &Timeline, others: &[DiagnosisSubject]) -> Option<String> {
    let names = timeline.simulation().names();
    let (place, name, key) = match *others.first()? {
        DiagnosisSubject::Replica(node, key) => (names.replica(node), names.node(node), key),
        DiagnosisSubject::CacheEntry(cache, key) => (
            names.cache(cache),
            names.cache_name(cache).unwrap_or(ONLY_CACHE),
            key,
        ),
        DiagnosisSubject::Anomaly(_) | DiagnosisSubject::Violation(_) => return None,
    };
    let is_silent = |other: &DiagnosisSubject| matches!(*other, DiagnosisSubject::Replica(node, key) if timeline.simulation().silent_difference(node, key).is_some());
    let state = if others.iter().any(is_silent) {
        "different"
    } else {
        "stale"
    };
    let key = names.key(key);
    let argument = shell_quote(&format!("{name}:{key}"));
    Some(match others.len() {
        1 => format!("This run leaves {key} {state} at {place}. For the cause, add {argument}."),
        count => {
            format!("This run leaves {count} copies {state}. For the cause of one, add {argument}.")
        }
    })
}

/// Mentions the first write whose condition failed. That is no anomaly, but the user may have asked
/// because of its error.
fn failed_condition_text(timeline: &Timeline) -> Option<String> {
    let mut operations = timeline.history().operations.iter();
    let refused = operations
        .find(|it| matches!(it.answer, Some(OperationOutcome::ConditionFailed { .. })))?;
    Some(format!(
        "At {}, a write of {} was refused because its condition did not hold. That is no anomaly, but its client must handle the refusal.",
        refused.returned?.time(),
        timeline.simulation().names().key(refused.key)
    ))
}

/// Checks that `key` has a version `number`. If the run has only one key, the key's name may be
/// left out.
fn parse_version(
    simulation: &Simulation,
    key: Option<&str>,
    number: u32,
) -> Result<VersionName, QuestionError> {
    let names = simulation.names();
    let focus = simulation.scenario().focus;
    let key = match key {
        Some(key) => parse_key(simulation, key)?,
        None if names.key_count() > 1 => {
            let example = names.version(VersionName { key: focus, number });
            let keys = list_text(simulation.keys().iter(), MAX_LISTED_KEYS);
            return Err(QuestionError::AmbiguousVersion { example, keys });
        }
        None => focus,
    };
    let count = simulation.version_count(key);
    if (1..=count).contains(&number) {
        return Ok(VersionName { key, number });
    }
    Err(QuestionError::UnknownVersion {
        key: names.key(key).to_string(),
        number,
        count,
    })
}

fn parse_key(simulation: &Simulation, key: &str) -> Result<KeyId, QuestionError> {
    find_key(simulation, key).map_err(|_| QuestionError::UnknownKey {
        key: key.to_owned(),
        keys: list_text(simulation.keys().iter(), MAX_LISTED_KEYS),
    })
}

/// Parses a replica or a cache, as in `tokyo` or `tokyo:cart`. Without a key, the question is about
/// the first key with which something is wrong there.
fn copy_question(timeline: &Timeline, what: &str) -> Result<WhyQuestion, QuestionError> {
    let simulation = timeline.simulation();
    let names = simulation.names();
    let (name, key) = match what.split_once(':') {
        Some((name, key)) => (name, Some(key)),
        None => (what, None),
    };
    let key = || key.map(|key| parse_key(simulation, key)).transpose();
    if let Some(node) = names.node_named(name) {
        let subject = |key| DiagnosisSubject::Replica(node, key);
        let troubled: Vec<KeyId> = match key()? {
            Some(key) => vec![key],
            None => troubled_keys(timeline, node).collect(),
        };
        let others: Vec<_> = troubled.iter().skip(1).map(|key| names.key(*key)).collect();
        return Ok(WhyQuestion {
            subject: Some(subject(
                *troubled.first().unwrap_or(&simulation.scenario().focus),
            )),
            lasting: (!others.is_empty()).then(|| {
                let keys = list_text(others.iter(), MAX_LISTED_KEYS);
                format!("It is also stale or in conflict for {keys}. Ask with {name}:KEY.")
            }),
            ..WhyQuestion::default()
        });
    }
    let mut caches = simulation.scenario().cache_ids();
    let is_named = |cache: &CacheId| names.cache_name(*cache).unwrap_or(ONLY_CACHE) == name;
    if let Some(cache) = caches.find(is_named)
        && simulation.settings().cache.is_some()
    {
        return Ok(cache_question(timeline, cache, key()?));
    }
    let near = nearest(
        name,
        simulation.replicas().iter().map(|replica| &*replica.name),
    );
    Err(QuestionError::UnknownSubject {
        near: near.map(str::to_owned),
    })
}

fn cache_question(timeline: &Timeline, cache: CacheId, key: Option<KeyId>) -> WhyQuestion {
    let simulation = timeline.simulation();
    let names = simulation.names();
    let outdated = timeline
        .ledger()
        .outdated_cache_entries(simulation)
        .into_iter();
    let entries: Vec<_> = outdated
        .filter(|entry| entry.cache == cache && key.is_none_or(|key| key == entry.key))
        .map(|entry| DiagnosisSubject::CacheEntry(cache, entry.key))
        .collect();
    if let Some((first, others)) = entries.split_first() {
        return WhyQuestion {
            subject: Some(first.clone()),
            lasting: lasting_text(timeline, others),
            ..WhyQuestion::default()
        };
    }
    let of_key = key.map_or_else(String::new, |key| format!(" of {}", names.key(key)));
    let text = if simulation.converged() {
        format!(
            "No entry{of_key} in {} is known to be outdated.",
            names.cache(cache)
        )
    } else {
        "An entry of a cache is judged only while the replicas agree, and they differ.".to_owned()
    };
    WhyQuestion {
        details: vec![Detail::Paragraph(text)],
        ..WhyQuestion::default()
    }
}

/// Asks why `write` was lost, or else what happened to it. If it was lost, or its anomaly concerns
/// a dependency, this rewinds `timeline` to that anomaly.
fn write_question(timeline: &mut Timeline, write: WriteId) -> Result<WhyQuestion, QuestionError> {
    let loss = timeline
        .ledger()
        .anomalies()
        .iter()
        .rev()
        .find(|anomaly| is_loss_of(anomaly, write))
        .cloned();
    if let Some(loss) = loss {
        timeline.seek(loss.position);
        return Ok(WhyQuestion {
            subject: Some(DiagnosisSubject::Anomaly(loss)),
            ..WhyQuestion::default()
        });
    }
    let history = WriteHistory::new(timeline, write).ok_or(QuestionError::UnknownWrite)?;
    let name = timeline.simulation().names().write(&history.version);
    let mut details = vec![
        Detail::Sentence(format!("What happened to {name}?")),
        Detail::Events(history.lines(timeline)),
    ];
    let closing = history.closing_sentences(timeline.simulation());
    details.extend(closing.into_iter().map(Detail::Sentence));
    let subject = history.problem(timeline);
    if let Some(DiagnosisSubject::Anomaly(anomaly)) = &subject
        && anomaly.dependency.is_some()
    {
        timeline.seek(anomaly.position);
    }
    Ok(WhyQuestion {
        details,
        subject,
        ..WhyQuestion::default()
    })
}

fn is_loss_of(anomaly: &Anomaly, write: WriteId) -> bool {
    let is_loss = matches!(
        anomaly.kind,
        AnomalyKind::LostWrite | AnomalyKind::LostUpdate
    );
    is_loss && anomaly.write == Some(write)
}
