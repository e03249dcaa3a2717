//! Describes the picture of a history in sentences.

use laggard_history::models::Access;
use laggard_practice::exercise::Exercise;
use laggard_sim::SharedSort as _;
use laggard_support::text::join;

use super::picture::ExercisePicture;
use crate::cli::native::judge::slide::{AlternativeText, list_with_and};

pub(super) fn of_figure(figure: &ExercisePicture<'_>) -> AlternativeText {
    let exercise = figure.exercise;
    let processes = 0..exercise.processes.len();
    let mut sentences: Vec<_> = processes.map(|it| of_process(exercise, it)).collect();
    sentences.extend(of_times(exercise));
    sentences.push(figure.heading());
    for reason in &figure.reasons {
        let end = if reason.ends_with(['.', ':']) {
            ""
        } else {
            "."
        };
        sentences.push(join(reason.split_whitespace(), " ") + end);
    }
    AlternativeText {
        title: format!(
            "A history of {}. {}",
            list_with_and(&exercise.processes),
            figure.title
        ),
        description: sentences.join(" "),
    }
}

/// Returns a sentence such as `P1 writes a to x, then reads b from y.`
fn of_process(exercise: &Exercise, process: usize) -> String {
    let mut acts = Vec::new();
    for (index, operation) in exercise.history.operations.iter().enumerate() {
        if operation.process != process {
            continue;
        }
        let key = &exercise.keys[operation.key];
        let value = &exercise.values[operation.value];
        acts.push(match operation.access {
            Access::Write => format!("writes {value} to {key}"),
            Access::Read if exercise.asked.contains(&index) => {
                format!("reads an unknown value from {key}")
            }
            Access::Read => format!("reads {value} from {key}"),
        });
    }
    if acts.is_empty() {
        acts.push("does nothing".to_owned());
    }
    format!("{} {}.", exercise.processes[process], acts.join(", then "))
}

/// Lists the starts and the ends of the operations in their order, if the history has times.
fn of_times(exercise: &Exercise) -> Option<String> {
    let mut events = Vec::new();
    for (index, operation) in exercise.history.operations.iter().enumerate() {
        let interval = operation.interval?;
        let process = &exercise.processes[operation.process];
        let spelling = &exercise.spellings[index];
        // Intervals that share an end overlap, so at one time the starts come first.
        events.push(((interval.start, 0), format!("{process} begins {spelling}")));
        events.push(((interval.end, 1), format!("{process} ends {spelling}")));
    }
    events.shared_sort_by_key(|(time, _)| *time);
    let events = join(events.into_iter().map(|(_, words)| words), ", ");
    Some(format!("In the order of time, {events}."))
}
