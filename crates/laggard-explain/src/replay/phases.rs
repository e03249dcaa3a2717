//! Lists what another run does to repeat one command, in the order in which `laggard run` would
//! perform the changed step.

use laggard_preset::{CommandChange, Placement};
use laggard_run::script::{step_command, submitted};
use laggard_sim::{
    SimDuration, SimTime,
    action::{Command, KeyOperation},
    scenario::ScriptStep,
};

use super::command_timing::{EarlierWrite, ScriptWait, TimedCommand, has_exact_position};

/// One part of repeating a command.
#[derive(Debug, Clone)]
pub(super) enum ReplayPhase {
    Wait(ScriptWait),
    /// Waits until the command has the time, or the gap, that it had in the main run.
    KeepTime,
    /// Waits for the answer to a write, if that keeps the order of the main run.
    Follow(EarlierWrite),
    /// Gives the command, or skips it if it would undo the change.
    Give(Option<Command>),
    /// A wait of an inserted step.
    InsertedWait(ScriptWait),
    /// The command of an inserted step.
    InsertedCommand(Command),
}

/// Returns the phases that give `command` in place of `timed`, with the steps that `change` inserts.
pub(super) fn phases(
    timed: &TimedCommand,
    command: Option<Command>,
    change: Option<&CommandChange>,
) -> Vec<ReplayPhase> {
    let changed_step = change
        .zip(timed.script_step)
        .and_then(|(change, index)| change.changed_step(index));
    let step = changed_step.or(timed.step());
    let inserted = |placement| {
        let anchor = command.as_ref().unwrap_or(&timed.original.command);
        match change {
            Some(change) if is_at_edge_of_entry(timed, placement) => {
                let steps = change.inserted_steps(placement, anchor);
                steps.flat_map(inserted_phases).collect()
            }
            _ => Vec::new(),
        }
    };
    let before = inserted(Placement::Before);
    let after = inserted(Placement::After);

    let mut phases: Vec<_> = timed.waits.iter().cloned().map(ReplayPhase::Wait).collect();
    let is_timed_by_script = timed.script_step.is_some()
        && timed.gap == SimDuration::ZERO
        && timed.not_before == SimTime::ZERO
        && step.is_none_or(|step| !has_exact_position(step));
    if !is_timed_by_script {
        phases.push(ReplayPhase::KeepTime);
    }
    phases.extend(before);
    for client in step.into_iter().flat_map(|step| &step.after_answer_to) {
        phases.push(ReplayPhase::Wait(ScriptWait::LatestOperation(*client)));
    }

    phases.extend(waits_for_earlier_operations(timed));
    phases.push(ReplayPhase::Give(command));
    if !after.is_empty() {
        let answer = step.map_or_else(|| answer_to_typed_read(timed), ScriptWait::within);
        phases.extend(answer.map(ReplayPhase::Wait));
        phases.extend(after);
    }
    phases
}

/// Returns the waits for the previous operation of the command's client, and for earlier writes.
fn waits_for_earlier_operations(timed: &TimedCommand) -> Vec<ReplayPhase> {
    // A wait for the command's client can make the other waits needless, so it comes first. Only a
    // step at an exact position has `same_client_writes`. `laggard run` does not wait for those by
    // itself, so they need `Follow`, which records the wait in `AddedWaits`.
    let (same_client_writes, other_writes): (Vec<EarlierWrite>, Vec<EarlierWrite>) = timed
        .follows
        .iter()
        .partition(|write| Some(write.client) == timed.awaited_client());
    let mut phases: Vec<_> = same_client_writes
        .into_iter()
        .map(ReplayPhase::Follow)
        .collect();
    let previous_answer = timed.awaited_client().map(ScriptWait::Answer);
    phases.extend(previous_answer.map(ReplayPhase::Wait));
    phases.extend(other_writes.into_iter().map(ReplayPhase::Follow));
    phases
}

/// Returns false for a command in the middle of a `set` step, which gives one command per setting.
fn is_at_edge_of_entry(timed: &TimedCommand, placement: Placement) -> bool {
    let Some(index) = timed.script_step else {
        return true;
    };
    let script = &timed.scenario.script;
    let neighbour = match placement {
        Placement::Before => script[..index].last(),
        Placement::After => script.get(index + 1),
    };
    neighbour.is_none_or(|neighbour| neighbour.entry != script[index].entry)
}

/// Returns the wait that a `read` step would have, if the command is a read.
fn answer_to_typed_read(timed: &TimedCommand) -> Option<ScriptWait> {
    match &timed.original.command {
        Command::Submit(operation) if operation.action == KeyOperation::Read => {
            Some(ScriptWait::Answer(operation.client))
        }
        _ => None,
    }
}

fn inserted_phases(step: &ScriptStep) -> Vec<ReplayPhase> {
    let mut waits = Vec::from_iter(ScriptWait::before(step));
    let named = step.after_answer_to.iter().copied();
    waits.extend(named.map(ScriptWait::LatestOperation));
    waits.extend(submitted(step).map(|operation| ScriptWait::Answer(operation.client)));

    let mut phases: Vec<_> = waits.into_iter().map(ReplayPhase::InsertedWait).collect();
    phases.extend(
        step_command(step)
            .cloned()
            .map(ReplayPhase::InsertedCommand),
    );
    phases.extend(ScriptWait::within(step).map(ReplayPhase::InsertedWait));
    phases
}
