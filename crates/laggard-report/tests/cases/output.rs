//! The stored output of a case: what the command line and the screen say about its run.
//!
//! It must be the same on every machine, so it contains no paths and no wall-clock times.

use std::{collections::BTreeSet, fmt::Display};

use laggard_explain::{
    cause::{Cause, CauseDepth},
    diagnosis::DiagnosisSubject,
};
use laggard_report::{FixScope, ManyRuns, RunText, why_text};
use laggard_run::{
    Timeline,
    check::{AnomalyCount, AnomalyKind},
};
use laggard_search::sweep::SeedRange;
use laggard_sim::{KeyId, RunPosition, SimTime, action::SessionGuarantee, units::parse_duration};
use laggard_testkit::UnlessHalted as _;
use laggard_view::paused_snapshot;

use crate::case::Case;

/// The events of a longer run are not stored, because nobody would read their diff.
const MAX_EVENT_LINES: usize = 150;
/// The number of lost writes that are explained.
const MAX_LOSSES: usize = 2;

/// An argument of `laggard why`, and the moment at which it is asked.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Question {
    position: RunPosition,
    what: String,
}

impl Question {
    /// Parses `WHAT` or `WHAT --at TIME`. The playhead of `timeline` must be at the end of the run.
    fn parse(note: &str, timeline: &mut Timeline) -> Self {
        let end = timeline.position();
        let Some((what, time)) = note.split_once(" --at ") else {
            return Self {
                position: end,
                what: note.to_owned(),
            };
        };
        let time = SimTime(parse_duration(time).expect("a time after `--at`"));
        timeline.seek(RunPosition::default());
        timeline.advance_to(time).unless_halted();
        let position = timeline.position();
        timeline.seek(end);
        Self {
            position,
            what: what.to_owned(),
        }
    }
}

/// Returns the output to store for `run`, which is the run of `case`.
pub(crate) fn of(case: &Case, run: RunText) -> String {
    let mut sections = Vec::new();
    for (label, title) in [
        ("wrong", "THIS OUTPUT IS WRONG"),
        ("right", "What would be right"),
    ] {
        let lines: Vec<&str> = case.notes(label).collect();
        if !lines.is_empty() {
            sections.push(section(title, &lines.join("\n")));
        }
    }
    sections.push(section("laggard run", &run_output(&run)));

    let mut timeline = run.report.timeline;
    let end = timeline.position();
    let mut questions = questions(&timeline);
    for note in case.notes("why") {
        questions.insert(Question::parse(note, &mut timeline));
    }
    sections.extend(worst_problem(&timeline).map(|text| section("The worst problem", &text)));
    sections.push(section("Captions", &captions(&mut timeline)));
    for Question { position, what } in questions {
        timeline.seek(position);
        let answer = text_or_error(why_text(&mut timeline, &what));
        sections.push(section(
            &format!("why {what}, at {:#}", position.time),
            &answer,
        ));
    }

    for (label, scope, option) in [
        ("seeds", FixScope::Named, ""),
        ("all changes", FixScope::All, " --all"),
    ] {
        for count in case.notes(label) {
            let last = count.parse().expect("a number of seeds");
            let seeds = SeedRange { first: 1, last };
            timeline.seek(end);
            let runs = ManyRuns::on_one_thread(seeds, scope);
            let text = text_or_error(runs.text(&mut timeline.copy(None), ""));
            let title = format!("laggard why{option} --seeds 1..{last}");
            sections.push(section(&title, &text));
        }
    }
    sections.join("\n")
}

fn section(title: &str, text: &str) -> String {
    format!("== {title}\n{}\n", text.trim_end())
}

fn text_or_error(result: Result<String, impl Display>) -> String {
    result.unwrap_or_else(|error| error.to_string())
}

fn run_output(run: &RunText) -> String {
    let mut lines = run.heading.clone();
    if run.events.len() <= MAX_EVENT_LINES {
        lines.extend_from_slice(&run.events);
    } else {
        lines.push("(The events of a long run are not stored.)".to_owned());
    }
    format!("{}\n\n{}", lines.join("\n"), run.summary.join("\n"))
}

/// Returns the question of a bare `laggard why`, with the short answer and the kinds of its cause.
fn worst_problem(timeline: &Timeline) -> Option<String> {
    let cause = Cause::find(
        timeline,
        &DiagnosisSubject::worst(timeline)?,
        CauseDepth::Reruns,
    )?;
    Some(format!(
        "{}\n{:?}",
        cause.sentences().join("\n"),
        cause.kinds
    ))
}

/// Returns the count of each kind of anomaly that has occurred, in the order of first occurrence.
fn anomaly_counts(timeline: &Timeline) -> Vec<AnomalyCount> {
    let anomalies = timeline.ledger().anomalies();
    let mut counts: Vec<AnomalyCount> = AnomalyKind::ALL
        .into_iter()
        .filter_map(|kind| anomalies.of(kind).cloned())
        .collect();
    counts.sort_by_key(|count| count.first.number);
    counts
}

/// Returns the screen's caption at the first anomaly of each kind, and at the end of the run.
fn captions(timeline: &mut Timeline) -> String {
    let end = caption(timeline, timeline.simulation().scenario().focus);
    let mut lines = Vec::new();
    for AnomalyCount { count, first } in anomaly_counts(timeline) {
        timeline.seek(first.position);
        lines.push(format!(
            "{} at {:#}, 1 of {count}:",
            first.name(),
            first.position.time
        ));
        lines.push(caption(timeline, first.key));
    }
    lines.push("the end:".to_owned());
    lines.push(end);
    lines.join("\n")
}

fn caption(timeline: &Timeline, key: KeyId) -> String {
    let caption = paused_snapshot(timeline, key, None).caption();
    let text = format!("    {} {}", caption.lead, caption.rest);
    text.trim_end().to_owned()
}

/// Returns the questions about a finished run. They concern the first anomaly of each kind, the
/// first lost writes, and a replica that is still stale.
fn questions(timeline: &Timeline) -> BTreeSet<Question> {
    use SessionGuarantee::{MonotonicReads, MonotonicWrites, ReadYourWrites, WritesFollowReads};

    let simulation = timeline.simulation();
    let at_the_end = |what| Question {
        position: timeline.position(),
        what,
    };
    let mut questions = BTreeSet::new();
    for AnomalyCount { first, .. } in anomaly_counts(timeline) {
        match first.kind {
            AnomalyKind::StaleRead | AnomalyKind::Broken(ReadYourWrites | MonotonicReads) => {
                questions.insert(Question {
                    position: first.position,
                    what: "last-read".to_owned(),
                });
            }
            AnomalyKind::Broken(MonotonicWrites | WritesFollowReads)
            | AnomalyKind::LostUpdate
            | AnomalyKind::CountedTwice => {
                questions.extend(first.write.map(|write| at_the_end(format!("w{}", write.0))));
            }
            AnomalyKind::LostWrite | AnomalyKind::SplitBrain | AnomalyKind::Unavailable => {}
        }
    }
    for loss in timeline.ledger().losses(simulation).iter().take(MAX_LOSSES) {
        questions.insert(at_the_end(simulation.names().version(loss.name)));
    }
    questions.extend(stale_replica(timeline).map(at_the_end));
    questions
}

/// Returns `REPLICA:KEY` for the first replica that misses an acknowledged write.
fn stale_replica(timeline: &Timeline) -> Option<String> {
    let simulation = timeline.simulation();
    let names = simulation.names();
    for key in simulation.key_ids() {
        for node in simulation.owners(key) {
            let held = simulation.held(node, key);
            if timeline.ledger().staleness(key, held, simulation).is_some() {
                return Some(format!("{}:{}", names.node(node), names.key(key)));
            }
        }
    }
    None
}
