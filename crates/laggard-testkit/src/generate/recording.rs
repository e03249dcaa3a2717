//! Records the run that a failing law plays.
//!
//! A law changes its plan to meet its assumptions, and adds moves of its own. So its input does not
//! show the run that fails. The functions that play moves report them here instead.

use std::{
    cell::RefCell,
    panic::{self, AssertUnwindSafe},
    sync::Arc,
};

use laggard_run::Timeline;
use laggard_sim::{RunPosition, Seed, SimTime, Simulation, action::Command, scenario::Scenario};

use super::moves::{Move, STEP_HORIZON};

/// A cluster, and the commands that it has accepted.
#[derive(Debug)]
pub struct RecordedRun {
    pub(super) scenario: Arc<Scenario>,
    pub(super) seed: Seed,
    /// Each command, with the position of the run before it.
    pub(super) commands: Vec<(RunPosition, Command)>,
    pub(super) end: SimTime,
}

#[derive(Default)]
struct Recorder {
    is_on: bool,
    latest: Option<RecordedRun>,
}

thread_local! {
    static RECORDER: RefCell<Recorder> = RefCell::default();
}

/// Calls `play`, which may panic, and returns the run on which it has last played a [`Move`].
pub fn record(play: impl FnOnce()) -> Option<RecordedRun> {
    let outer = RECORDER.replace(Recorder {
        is_on: true,
        latest: None,
    });
    drop(panic::catch_unwind(AssertUnwindSafe(play)));
    RECORDER.replace(outer).latest
}

/// Notes a move before it is played, because playing it may panic.
pub(super) fn note_move(simulation: &Simulation, step: &Move) {
    update(simulation, |run| match step {
        Move::Advance(span) => run.end = simulation.position().time + *span,
        Move::Steps(_) => run.end = simulation.position().time + STEP_HORIZON,
        Move::Apply(_) | Move::Choose(_) => {
            if let Some(command) = step.command(simulation) {
                run.commands.push((simulation.position(), command));
            }
        }
    });
}

/// Notes all commands of a timeline, including those that no move has given.
pub(super) fn note_log(timeline: &Timeline) {
    update(timeline.simulation(), |run| {
        let applied = timeline.log()[..timeline.applied_commands()].iter();
        run.commands = applied
            .map(|logged| (logged.position, logged.command.clone()))
            .collect();
    });
}

/// Notes where a move has ended.
pub(super) fn note_position(simulation: &Simulation) {
    update(simulation, |_| ());
}

fn update(simulation: &Simulation, change: impl FnOnce(&mut RecordedRun)) {
    RECORDER.with_borrow_mut(|recorder| {
        if !recorder.is_on {
            return;
        }
        let now = simulation.position();
        let mut commands = recorder.latest.take().map_or_default(|run| run.commands);
        // This drops a refused command, which takes no step, and those of an earlier run.
        commands.retain(|(before, _)| before.step < now.step);
        change(recorder.latest.insert(RecordedRun {
            scenario: Arc::clone(simulation.scenario()),
            seed: simulation.seed(),
            commands,
            end: now.time,
        }));
    });
}
