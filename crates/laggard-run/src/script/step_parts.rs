//! The commands in the steps of a script, and the simple conditions in a combined one.

use laggard_sim::{
    SimTime,
    action::{ClientOperation, Command, Condition},
    scenario::{ScriptStep, StepAction},
};

use crate::timeline::{CommandSource, LoggedCommand};

/// Returns the command that a step gives, if any.
pub fn step_command(step: &ScriptStep) -> Option<&Command> {
    match &step.action {
        StepAction::Do(command) | StepAction::Request { command, .. } => Some(command),
        _ => None,
    }
}

/// True if this step gave the command.
pub fn has_given(step: &ScriptStep, logged: &LoggedCommand) -> bool {
    logged.cause == CommandSource::Script(step.line) && step_command(step) == Some(&logged.command)
}

/// The conditions inside `all`, `any` and `not`, in their order.
pub fn simple_conditions(condition: &Condition) -> Vec<&Condition> {
    match condition {
        Condition::All(parts) | Condition::Any(parts) => {
            parts.iter().flat_map(simple_conditions).collect()
        }
        Condition::Not(inner) => simple_conditions(inner),
        simple => vec![simple],
    }
}

/// True if the condition can come true just because time passes.
pub fn waits_for_time(condition: &Condition) -> bool {
    simple_conditions(condition)
        .iter()
        .any(|condition| matches!(condition, Condition::Elapsed(_)))
}

/// Returns the first time after `now` at which an `elapsed` in `condition` comes true.
pub(super) fn next_named_time(condition: &Condition, now: SimTime) -> Option<SimTime> {
    match condition {
        Condition::Elapsed(span) => Some(SimTime::ZERO + *span).filter(|time| *time > now),
        Condition::All(parts) | Condition::Any(parts) => parts
            .iter()
            .filter_map(|part| next_named_time(part, now))
            .min(),
        Condition::Not(inner) => next_named_time(inner, now),
        _ => None,
    }
}

/// The read or write of a step.
pub fn submitted(step: &ScriptStep) -> Option<&ClientOperation> {
    if let Command::Submit(operation) = step_command(step)? {
        Some(operation)
    } else {
        None
    }
}

/// True if the step says a sentence or asks a question.
pub fn is_prompt(step: &ScriptStep) -> bool {
    step.prompt().is_some()
}
