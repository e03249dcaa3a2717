//! What the screen says at the end of a stage.

use laggard_explain::stage::{self, StageResult};
use laggard_support::shell::shell_quote;
use laggard_view::{Snapshot, StageEnding, sentences::Headline};

use crate::tui::{
    keys::{self, Action, View},
    state::{SidePanel, Ui},
};

/// Returns the result of the stage, with its hint if the user has asked for that. Returns `None` at
/// any other moment.
pub(crate) fn ending(ui: &Ui, snapshot: &Snapshot) -> Option<Headline> {
    let mut headline = result(snapshot, ui.preset.as_deref())?;
    if ui.program.shows_hint
        && let Some(hint) = snapshot.stage_hint()
    {
        headline.rest = hint;
    }
    Some(headline)
}

/// Returns the result of the stage that is opened as `preset`. It mentions no keys.
pub(crate) fn result(snapshot: &Snapshot, preset: Option<&str>) -> Option<Headline> {
    let scenario = &snapshot.scenario;
    let (lead, rest) = match snapshot.script.stage_ending.as_ref()? {
        StageEnding::Judged(result @ StageResult::Failed(failure)) => {
            return Some(Headline::new(result.to_string(), &failure.finding));
        }
        StageEnding::Changed(result) => {
            let rest = match result.failure() {
                Some(failure) => format!("{} {}", failure.headline, failure.finding),
                None => "Open the stage again to see whether your program passes it.".to_owned(),
            };
            return Some(Headline::new(
                "You changed this run, so it does not count.",
                rest,
            ));
        }
        StageEnding::Judged(result) => (result.to_string(), result.advice(scenario).join(" ")),
        StageEnding::BuiltIn => (
            "A built-in protocol ran this stage.".to_owned(),
            format!(
                "To test your own code, run: laggard {} --program replica.py --watch",
                shell_quote(preset.unwrap_or("STAGE"))
            ),
        ),
    };
    Some(match &snapshot.script.said {
        Some(closing) if stage::hint(scenario).is_none() => {
            Headline::new(lead, format!("{} {rest}", closing.text()))
        }
        _ => Headline::new(lead, rest),
    })
}

/// Names the key that leads to the operations which prove a failure, unless they are in view.
pub(crate) fn proof_hint(ui: &Ui, snapshot: &Snapshot) -> Option<String> {
    let has_proof = !snapshot.script.stage_failure()?.proof.is_empty();
    let is_next = ui.view == View::Replicas && ui.side_panel == SidePanel::Closed;
    if !has_proof || !is_next || ui.program.shows_hint {
        return None;
    }
    let key = keys::main_key(Action::NextView);
    Some(format!(
        "Press {key} to see these operations on the Timeline."
    ))
}
