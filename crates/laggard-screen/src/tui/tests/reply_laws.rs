//! The cards, the caption, the Timeline, the details and `why` count the replies of a timeout alike,
//! and blame no replica that was running.

use laggard_explain::sentences::answer_text;
use laggard_run::check::run_history::{FaultKind, RunOperation};
use laggard_sim::OperationOutcome;
use laggard_view::{
    caption::CaptionKind,
    diagram::{Selection, Sign},
};
use regex_lite::Regex;

use super::walk::{Law, LawResult, Moment, require};

pub(super) const LAWS: &[Law] = &[
    Law::when(
        "all views give the same count of replies",
        |it| !it.hides_verdicts() && reported_timeout(it).is_some(),
        counts_agree,
    )
    .at_least(6),
    Law::when(
        "a running replica is not blamed for a timeout",
        |it| {
            let is_plain = it.snapshot.view.settings.cache.is_none()
                && it.snapshot.view.settings.sql().is_none()
                && !it.snapshot.view.runs_program();
            is_plain && timeout_at_sound_replica(it).is_some()
        },
        nobody_is_blamed,
    )
    .at_least(6),
];

/// Each way to state a count, with the count if no number says it. Silence counts as none.
const WORDINGS: [(&str, &str); 4] = [
    (r"(\d+) of \d+ (?:confirmed|answered)", ""),
    (r"got only (\d+) of", ""),
    (r"replies, got (\d+)", ""),
    ("did not answer in time|got no answer from", "0"),
];

/// Returns the operation of the caption, if it is the last one and has waited for several replicas
/// in vain.
fn reported_timeout(moment: &Moment) -> Option<&RunOperation> {
    let last = moment.snapshot.operations.operations.iter().next_back()?;
    let has_timed_out = matches!(
        last.answer,
        Some(OperationOutcome::TimedOut { lost: None, .. })
    );
    let is_short = last.required > 1 && last.answered.len() < last.required.into();
    (has_timed_out && is_short && moment.snapshot.caption().kind == CaptionKind::Failed(last.op))
        .then_some(last)
}

/// Returns the last operation, if it has timed out at a replica that has never had a fault.
fn timeout_at_sound_replica(moment: &Moment) -> Option<&RunOperation> {
    let history = &moment.snapshot.operations;
    let last = history.operations.iter().next_back()?;
    let has_timed_out = matches!(
        last.answer,
        Some(OperationOutcome::TimedOut { lost: None, .. })
    );
    let has_fault = history.faults.iter().any(
        |fault| matches!(fault.kind, FaultKind::Node { node, .. } if last.contacts.contains(&node)),
    );
    (has_timed_out && !has_fault).then_some(last)
}

fn nobody_is_blamed(moment: &Moment) -> LawResult {
    let view = &moment.snapshot.view;
    let operation = timeout_at_sound_replica(moment).ok_or("no timeout")?;
    let text = answer_text(operation, &view.settings, &view.names);
    require(!text.contains("did not answer"), || text.clone())
}

fn counts_agree(moment: &Moment) -> LawResult {
    let snapshot = &moment.snapshot;
    let operation = reported_timeout(moment).ok_or("no timeout")?;
    let mut texts = vec![
        snapshot.caption().rest,
        answer_text(operation, &snapshot.view.settings, &snapshot.view.names),
    ];
    // The cards may also have the banner of an earlier write.
    if moment.shows_cluster() && !operation.act.is_read() {
        // A Timeline beside the cards has the notes of earlier operations. Its own is added below.
        let rows = moment.body_rows();
        texts.extend(
            rows.iter()
                .filter_map(|row| row.split("needed ").next().map(str::to_owned)),
        );
    }
    let diagram = snapshot.diagram(Selection::Relevant).diagram;
    let mut rows = diagram.rows.iter();
    if let Some(row) = rows.rfind(|row| row.outcome_of == Some(operation.op)) {
        texts.extend(row.signs.iter().filter_map(|(_, sign)| match sign {
            Sign::Note(forms) => forms.first().cloned(),
            _ => None,
        }));
    }
    if let Some(cause) = snapshot.pinned_cause() {
        let lines = cause.lines.iter();
        let own =
            lines.filter(|line| Some(line.position()) == operation.returned.map(|it| it.position));
        texts.extend(own.map(ToString::to_string));
    }

    let mut counts = Vec::new();
    for (pattern, implied) in WORDINGS {
        let pattern = Regex::new(pattern).expect("a pattern");
        for found in texts.iter().filter_map(|text| pattern.captures(text)) {
            let count = found.get(1).map_or(implied, |number| number.as_str());
            counts.push((count, found[0].to_owned()));
        }
    }
    require(
        counts.iter().all(|(count, _)| *count == counts[0].0),
        || format!("{counts:?}"),
    )
}
