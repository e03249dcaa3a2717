//! Checks what a case demands of the search for what could go wrong.

use laggard_report::{FixScope, RunText, WhyAnswer};
use laggard_solver::Finding;

use crate::case::Case;

const LABELS: [&str; 3] = ["can happen", "cannot happen", "not found"];

/// Returns the section to store. It is empty if the case demands no answer, which saves the search.
pub(crate) fn check(case: &Case, run: &RunText) -> Result<String, String> {
    let demands: Vec<(&str, &str)> = LABELS
        .into_iter()
        .flat_map(|label| case.notes(label).map(move |word| (label, word)))
        .collect();
    if demands.is_empty() {
        return Ok(String::new());
    }

    let mut timeline = run.report.timeline.copy(None);
    let mut answer =
        WhyAnswer::of(&mut timeline, "", FixScope::Named).map_err(|it| it.to_string())?;
    answer.search_risks(&timeline, "laggard why CASE");
    let text = answer.text(&timeline);
    for (label, word) in demands {
        let found = answer.risks().iter().find(|it| it.risk.word() == word);
        if found.and_then(|it| label_of(&it.finding)) != Some(label) {
            return Err(format!("the answer for {word} must be `{label}`:\n{text}"));
        }
    }
    Ok(format!("\n== laggard why\n{text}"))
}

fn label_of(finding: &Finding) -> Option<&'static str> {
    let [can, cannot, not_found] = LABELS;
    match finding {
        Finding::Can(_) => Some(can),
        Finding::Cannot => Some(cannot),
        Finding::NotFound => Some(not_found),
        Finding::Searching => None,
    }
}
