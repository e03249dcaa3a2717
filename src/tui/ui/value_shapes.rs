//! The values that need shapes of their own: those that a picture shows.

use crate::{
    action::{ClientOperation, Command, KeyOperation},
    lab::{LessonPrompt, Snapshot},
    scenario::{PredictionChoice, Scenario, StepAction},
    terminal::theme::ShapeAssignment,
};

pub(super) fn assign(shapes: &mut ShapeAssignment, snapshot: &Snapshot) {
    // So the values of a preset have the same shapes in every picture of it, whichever is drawn first.
    if shapes.is_empty() {
        shapes.assign(preset_values(&snapshot.scenario));
    }
    let runs = || {
        [snapshot]
            .into_iter()
            .chain(snapshot.comparison.as_ref().map(|it| &it.other))
    };
    let held = runs()
        .flat_map(|run| &run.convergence.groups)
        .flat_map(|(held, _)| held.versions());
    let choices: &[PredictionChoice] = match &snapshot.script.said {
        Some(LessonPrompt::Question { choices, .. }) => choices,
        _ => &[],
    };
    let choices = choices.iter().map(|choice| choice.text.to_string());
    let recent = runs()
        .flat_map(|run| run.events.iter())
        .filter_map(|event| event.value.clone());
    shapes.assign(
        held.map(|version| version.value.to_string())
            .chain(choices)
            .chain(recent),
    );
}

/// The initial values, and those that the script writes.
pub(crate) fn preset_values(scenario: &Scenario) -> impl Iterator<Item = String> {
    let written = scenario
        .script
        .iter()
        .filter_map(|step| match &step.action {
            StepAction::Do(Command::Submit(ClientOperation {
                action: KeyOperation::Write { value, .. },
                ..
            })) => Some(value),
            _ => None,
        });
    scenario
        .initial
        .iter()
        .map(|(_, value)| value)
        .chain(written)
        .map(ToString::to_string)
}
