//! The cards, the caption, the Timeline, the details and `why` count the replies of a timeout alike.

use laggard_explain::sentences::answer_text;
use laggard_run::check::run_history::RunOperation;
use laggard_sim::OperationOutcome;
use laggard_view::{
    caption::CaptionKind,
    diagram::{Selection, Sign},
};
use regex_lite::Regex;

use super::walk::{Law, LawResult, Moment, require};

pub(super) const LAWS: &[Law] = &[Law::when(
    "all views give the same count of replies",
    |it| !it.hides_verdicts() && reported_timeout(it).is_some(),
    counts_agree,
)
.at_least(6)];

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

fn counts_agree(moment: &Moment) -> LawResult {
    let snapshot = &moment.snapshot;
    let operation = reported_timeout(moment).ok_or("no timeout")?;
    let mut texts = vec![
        snapshot.caption().rest,
        answer_text(operation, &snapshot.view.settings, &snapshot.view.names),
    ];
    // The cards may also have the banner of an earlier write.
    if moment.shows_cluster() && !operation.act.is_read() {
        texts.extend(moment.body_rows().iter().cloned());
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
