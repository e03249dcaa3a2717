//! `laggard run PRESET --why WHAT`: the cause of a stale replica or a stale read, or what became of a write; what repairs it, and
//! what would have prevented it; in sentences, or as one JSON object.

mod json;

use std::sync::Arc;

use json::WhyJson;
use laggard_lab::{
    Narrator, ToldRead,
    diagnosis::{ChangeResult, Diagnosis, DiagnosisResult, DiagnosisSubject, WriteHistory},
    export::{find_key, json_line},
    sentences::{list_text, split_version_name},
};
use laggard_preset::problem::{nearest, quoted};
use laggard_run::{
    Timeline,
    check::{Anomaly, AnomalyKind},
};
use laggard_sim::{
    KeyId, OperationId, Seed, SimTime, Simulation, WriteId, data::VersionName, scenario::Scenario,
};

use super::{
    args::RunArgs,
    error::CliResult,
    given::parse_time,
    long_run::with_progress_message,
    output::{print, write_output},
};
use crate::terminal::shell::set_options;

/// An error names at most this many keys.
const MAX_LISTED_KEYS: usize = 12;

/// The reason why `--why` cannot be answered.
#[derive(Debug, thiserror::Error)]
enum WhyError {
    #[error(
        "--at {at}: the run is over at {end}, and nothing happens after that\n\
         help: name an earlier time, or leave --at out"
    )]
    AfterEnd { at: SimTime, end: SimTime },
    #[error("--why {}: {problem}", quoted(.what))]
    InvalidQuestion { what: String, problem: String },
}

pub(super) fn why(scenario: &Arc<Scenario>, seed: Seed, what: &str, args: &RunArgs) -> CliResult {
    let at = args
        .at
        .as_deref()
        .map(|at| parse_time(at, "--at"))
        .transpose()?;
    let mut timeline = with_progress_message(&scenario.title, scenario, || {
        laggard_lab::run(scenario, seed, |_, _| {})
    })
    .timeline;
    if let Some(at) = at {
        let end = timeline.position().at;
        if at > end {
            return Err(WhyError::AfterEnd { at, end }.into());
        }
        timeline.seek_time(at);
    }
    let question = parse_question(&mut timeline, what);
    let question = question.map_err(|problem| WhyError::InvalidQuestion {
        what: what.to_owned(),
        problem,
    })?;
    let WhyQuestion {
        mut sentences,
        subject,
        read,
    } = question;
    let mut findings = DiagnosisResult::default();
    if let Some(subject) = subject {
        findings = Diagnosis::new(&timeline, &subject).finish();
        sentences.extend(
            Narrator {
                timeline: &timeline,
            }
            .explanation(&subject, read, &findings)
            .lines,
        );
    }
    if args.json {
        let json = WhyJson::new(what, &timeline, &findings, &sentences);
        return write_output(&json_line(&json), None);
    }
    for sentence in scenario
        .caveat
        .map(str::to_owned)
        .into_iter()
        .chain(sentences)
    {
        print(&format!("{sentence}\n"));
    }
    for tried in findings
        .tried
        .iter()
        .filter(|tried| matches!(tried.result, ChangeResult::Prevented(_)))
    {
        print(&format!("  {}\n", set_options(&tried.change.set)));
    }
    Ok(0)
}

#[derive(Default)]
struct WhyQuestion {
    /// What is known without experiments: the history of a write that is not lost.
    sentences: Vec<String>,
    subject: Option<DiagnosisSubject>,
    read: Option<OperationId>,
}

/// The question that `what` asks. The playhead goes to the moment of a read or of a loss.
fn parse_question(timeline: &mut Timeline, what: &str) -> Result<WhyQuestion, String> {
    if what == "last-read" {
        let Some(read) = timeline.ledger().last_read.clone() else {
            return Err("nothing has been read by then\nhelp: --at chooses a later time".into());
        };
        timeline.seek(read.at);
        let subject = Some(
            ToldRead {
                is_judged: false,
                op: read.op,
                node: read.node,
                key: read.key,
            }
            .subject(timeline),
        );
        return Ok(WhyQuestion {
            subject,
            read: Some(read.op),
            ..WhyQuestion::default()
        });
    }
    if let Some(write) = what
        .strip_prefix('w')
        .and_then(|number| number.parse().ok())
    {
        return write_question(timeline, WriteId(write));
    }
    // A replica may be called `v2`, and so may a key.
    let replica = parse_replica(timeline.simulation(), what);
    if replica.is_err()
        && let Some((key, number)) = split_version_name(what)
    {
        let name = parse_version(timeline.simulation(), key, number)?;
        let write = WriteHistory::write_named(timeline, name).ok_or(
            "the run no longer remembers that version\nhelp: --at chooses an earlier time",
        )?;
        return write_question(timeline, write);
    }
    Ok(WhyQuestion {
        subject: Some(replica?),
        ..WhyQuestion::default()
    })
}

/// Checks that `key` has a version `number`. A run with one key needs no name for it.
fn parse_version(
    simulation: &Simulation,
    key: Option<&str>,
    number: u32,
) -> Result<VersionName, String> {
    let names = simulation.names();
    let focus = simulation.scenario().focus;
    let key = match key {
        Some(key) => parse_key(simulation, key)?,
        None if names.key_count() > 1 => {
            let example = names.version(VersionName { key: focus, number });
            let keys = list_text(simulation.keys().iter(), MAX_LISTED_KEYS);
            return Err(format!(
                "the run has several keys, and each counts its own versions\nhelp: name the key, as in {example}; the keys are {keys}"
            ));
        }
        None => focus,
    };
    let count = simulation.version_count(key);
    if (1..=count).contains(&number) {
        return Ok(VersionName { key, number });
    }
    let help = match count {
        0 => "nobody has written it".to_owned(),
        1 => "its only version is v1".to_owned(),
        _ => format!("its versions are v1 to v{count}"),
    };
    Err(format!(
        "{} has no version {number} by then\nhelp: {help}",
        names.key(key)
    ))
}

fn parse_key(simulation: &Simulation, key: &str) -> Result<KeyId, String> {
    find_key(simulation, key).map_err(|_| {
        let keys = list_text(simulation.keys().iter(), MAX_LISTED_KEYS);
        format!("there is no key {}\nhelp: its keys are {keys}", quoted(key))
    })
}

fn parse_replica(simulation: &Simulation, what: &str) -> Result<DiagnosisSubject, String> {
    let (name, key) = what
        .split_once(':')
        .map_or((what, None), |(name, key)| (name, Some(key)));
    let scenario = simulation.scenario();
    let node = scenario.node_named(name).ok_or_else(|| {
        let near = nearest(name, scenario.replicas.iter().map(|replica| &*replica.name));
        let near = near.map_or_else(String::new, |near| {
            format!("did you mean {}? ", quoted(near))
        });
        let help = "a replica, a replica and a key as tokyo:cart, a version as v2 or cart:v2, or last-read";
        format!("that is no replica, and no version\nhelp: {near}{help}")
    })?;
    let Some(key) = key else {
        return Ok(DiagnosisSubject::Replica(node, scenario.focus));
    };
    Ok(DiagnosisSubject::Replica(node, parse_key(simulation, key)?))
}

fn write_question(timeline: &mut Timeline, write: WriteId) -> Result<WhyQuestion, String> {
    let is_loss = |anomaly: &&Arc<Anomaly>| {
        anomaly.kind == AnomalyKind::LostWrite && anomaly.write == Some(write)
    };
    let loss = timeline
        .ledger()
        .anomalies()
        .iter()
        .rev()
        .find(is_loss)
        .cloned();
    if let Some(loss) = loss {
        timeline.seek(loss.at);
        return Ok(WhyQuestion {
            subject: Some(DiagnosisSubject::Anomaly(loss)),
            ..WhyQuestion::default()
        });
    }
    let unknown = "no such write is remembered by then\nhelp: `laggard run PRESET` names them all";
    let WriteHistory {
        version,
        findings,
        subject,
    } = WriteHistory::of(timeline, write).ok_or(unknown)?;
    let names = timeline.simulation().names();
    let sentences = findings
        .iter()
        .map(|finding| finding.text(&version, &names))
        .collect();
    Ok(WhyQuestion {
        sentences,
        subject,
        read: None,
    })
}
