//! Plays a log again: each command comes at its own position, and the events between them follow by themselves.
//!
//! ```text
//! log     ──c────c──────c──────c──     of another timeline, of a journal, or with one command more or less
//! line    ──c────c───●─ ─ ─ ▶ to       has the commands before its playhead, and knows nothing of later ones
//! ```
//!
//! Undo, redo, branches, resumed sessions, exports and the history of a write all replay this way.

use laggard_sim::{Halt, RunPosition, SimTime, protocol::program::CallRecord};

use super::command_log::{LoggedCommand, Timeline};

impl Timeline {
    /// Moves towards `to` by one event, one command of `log`, or the idle time before either.
    /// Returns false once it is there. The timeline must have begun where the log begins.
    ///
    /// # Errors
    ///
    /// If the run refuses the next command or has passed its position, returns that command as the
    /// error. The log then belongs to another run.
    pub fn replay_step<'a>(
        &mut self,
        log: &'a [LoggedCommand],
        to: RunPosition,
    ) -> Result<bool, &'a LoggedCommand> {
        let next = log.get(self.pruned_commands + self.log.len());
        let next = next.filter(|next| next.position.by_time() < to.by_time());
        let here = self.position();
        let stop = next.map_or(to, |next| next.position);
        if self.pass_quiet_time(stop.time) {
            return Ok(true);
        }
        let is_there = here.step >= stop.step && self.next_at().is_none_or(|at| at >= stop.time);
        // A run that halts on the way gets no further, and the checks below report that.
        if is_there || self.step_within(stop.time) != Ok(true) {
            self.rest_until(stop.time);
        }
        if self.position() != here {
            return Ok(true);
        }
        let Some(next) = next else {
            return Ok(false);
        };
        if here != next.position {
            return Err(next);
        }
        self.apply_with_origin(next.command.clone(), next.cause.clone(), next.origin)
            .map_err(|_| next)?;
        if let Some(logged) = self.log.last_mut() {
            logged.continues_action = next.continues_action;
        }
        Ok(true)
    }

    /// Performs the next step, and returns the calls of a user's program in it. Use it on a copy
    /// that only moves forward, because a keyframe of this step would go on recording.
    ///
    /// # Errors
    ///
    /// Fails as [`Self::step_within`] does.
    pub fn step_with_calls(&mut self) -> Result<Vec<CallRecord>, Halt> {
        self.live.simulation.record_calls();
        self.step_within(SimTime::MAX)?;
        Ok(self.live.simulation.take_calls())
    }

    /// Repeats the run of `line` up to `to`. This timeline must have begun as [`line.restarted()`](Self::restarted).
    pub fn replay_to(&mut self, line: &Self, to: RunPosition) {
        while self.replay_step(&line.log, to) == Ok(true) {}
    }
}
