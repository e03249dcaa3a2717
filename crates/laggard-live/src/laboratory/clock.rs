//! Starts and stops the clock. This module alone decides how long a pause lasts.
//!
//! | the clock stops for | it runs again |
//! |-|-|
//! | the user, who pauses it, takes a single step or tries a goal | when the user asks |
//! | anything else, such as an anomaly, a prompt or a jump | also at the next typed write, fault or comparison |
//! | a hold, which gives a newcomer time to read | also when its countdown ends |

use std::time::Duration;

use laggard_sim::{
    SimDuration, SimTime,
    action::{Command, OperationKind},
};

use super::state::Laboratory;
use crate::snapshot::{ClockState, PauseKind};

/// The wall time by which [`Laboratory::count_down`] shortens a hold.
pub(crate) const COUNTDOWN_STEP: Duration = Duration::from_secs(1);

/// The time by which a typed write follows the write before it, unless an event is due sooner.
const WRITE_GAP: SimDuration = SimDuration::millis(1);

impl Laboratory {
    /// Returns true if the clock is running.
    pub(crate) fn is_running(&self) -> bool {
        self.clock == ClockState::Running
    }

    /// Returns true during a hold. The driver must then call [`Self::count_down`] once a second.
    pub(crate) fn is_holding(&self) -> bool {
        self.hold_left.is_some()
    }

    /// Takes one second off a hold, and starts the clock if that was the last one.
    pub(crate) fn count_down(&mut self) {
        let Some(left) = self.hold_left else {
            return;
        };
        if left > COUNTDOWN_STEP {
            self.hold_left = Some(left.saturating_sub(COUNTDOWN_STEP));
        } else {
            self.set_clock(ClockState::Running);
        }
    }

    /// Returns the kind of the pause, provided that the clock is stopped.
    pub(super) fn pause_kind(&self) -> PauseKind {
        match (self.chosen_clock, self.hold_left) {
            (ClockState::Stopped, _) => PauseKind::Chosen,
            (ClockState::Running, Some(left)) => PauseKind::Hold { left },
            (ClockState::Running, None) => PauseKind::Automatic,
        }
    }

    pub(super) fn set_clock(&mut self, clock: ClockState) {
        self.clock = clock;
        self.hold_left = None;
        self.fast_forward_to = None;
        self.clock_changed = true;
    }

    pub(super) fn play(&mut self) {
        self.chosen_clock = ClockState::Running;
        self.set_clock(ClockState::Running);
    }

    /// Stops the clock because the user asked for it. Neither a command nor the awaited event
    /// starts it again.
    pub(super) fn pause(&mut self) {
        self.chosen_clock = ClockState::Stopped;
        if let Some(run_until) = &mut self.run_until {
            run_until.clock_after = ClockState::Stopped;
        }
        self.stop();
    }

    /// Stops the clock although the user did not ask for it.
    pub(super) fn stop(&mut self) {
        self.set_clock(ClockState::Stopped);
    }

    /// Like [`Self::stop`], but for at most `length` of wall time.
    pub(super) fn hold(&mut self, length: Duration) {
        self.stop();
        self.hold_left = Some(length);
    }

    /// Ends a pause that the user did not ask for, if one of the typed `commands` needs time to
    /// show its effect. The commands have just been applied.
    pub(super) fn resume_after(&mut self, commands: &[Command]) {
        let is_unasked = !self.is_running() && self.pause_kind() != PauseKind::Chosen;
        if is_unasked && commands.iter().any(|command| self.needs_time(command)) {
            self.set_clock(ClockState::Running);
        }
    }

    /// Ends a pause that the user did not ask for, so that a new comparison plays to its end. In the
    /// middle of a script, the time is left to the script.
    pub(super) fn play_comparison(&mut self) {
        let is_in_script = self.shows_prompt() && self.script.next < self.script.steps;
        if self.comparison.is_some() && self.pause_kind() != PauseKind::Chosen && !is_in_script {
            self.set_clock(ClockState::Running);
        }
    }

    /// Returns true for a write, a fault, and a read that still waits for its answer.
    fn needs_time(&self, command: &Command) -> bool {
        match command {
            Command::Submit(operation) => match operation.action.kind() {
                OperationKind::Write => true,
                // A read leaves the script's prompt on the screen, and time would remove it.
                OperationKind::Read => {
                    self.timeline.simulation().is_waiting(operation.client) && !self.shows_prompt()
                }
            },
            Command::Partition { .. }
            | Command::Heal(_)
            | Command::Fault(..)
            | Command::Skew { .. }
            | Command::SetLink { .. }
            | Command::Promote(..)
            | Command::Workload(_)
            | Command::Traffic(_)
            | Command::Repair(_)
            | Command::DropNext(..)
            | Command::Message { .. }
            | Command::Admin(..)
            | Command::Cache(_)
            | Command::Members(_) => true,
            Command::AddKey(_)
            | Command::Set(_)
            | Command::Join(_)
            | Command::Leave(_)
            | Command::SetClient { .. } => false,
        }
    }

    /// Lets a little time pass if the typed `commands` would write at the same instant as an
    /// earlier write, so that the timestamps of the two cannot tie.
    ///
    /// Time stops short of the next event, so no message arrives during a pause. The log records
    /// the later time, and a replay therefore needs no such rule.
    pub(super) fn separate_writes(&mut self, commands: &[Command]) {
        if !commands.iter().any(is_write) {
            return;
        }
        let Some(previous) = self.recent_write() else {
            return;
        };
        if self.timeline.simulation().check_call(commands).is_err() {
            return;
        }

        let now = self.timeline.position().time;
        if self.timeline.next_at() == Some(now) {
            // The rest of this instant must not repeat the commands of the old future.
            self.branch_at_playhead();
            self.timeline.advance_to(now);
        }
        let mut later = previous + WRITE_GAP;
        if let Some(next) = self.timeline.next_at() {
            let halfway = now + next.since(now).div_ceil(2);
            later = later.min(halfway);
        }
        self.timeline.rest_until(later);
        self.clock_changed = true;
    }

    /// Returns the time of the last write, if it is less than [`WRITE_GAP`] ago.
    fn recent_write(&self) -> Option<SimTime> {
        let now = self.timeline.position().time;
        let applied = &self.timeline.log()[..self.timeline.applied_commands()];
        applied
            .iter()
            .rev()
            .take_while(|logged| now.since(logged.position.time) < WRITE_GAP)
            .find(|logged| is_write(&logged.command))
            .map(|logged| logged.position.time)
    }
}

fn is_write(command: &Command) -> bool {
    matches!(command, Command::Submit(operation) if operation.action.kind() == OperationKind::Write)
}
