//! Lets virtual time pass without a wall clock, until the current wait is over.

use laggard_run::{
    QuietTime,
    script::{CHECK_INTERVAL, RunTarget},
};
use laggard_sim::SimTime;
use laggard_view::sentences::StatusMessage;

use super::{RequestResult, state::LiveSession};

impl LiveSession {
    /// Runs as fast as possible until nothing is awaited, and calls `on_slice` after each slice of
    /// at most `slice_steps` steps.
    ///
    /// # Errors
    ///
    /// Gives up after `max_steps` steps, where a second without events counts as one step, when
    /// the awaited event can no longer happen, or when a flood halts the run.
    pub fn run_to_completion(
        &mut self,
        slice_steps: usize,
        max_steps: usize,
        mut on_slice: impl FnMut(&Self),
    ) -> RequestResult {
        let last_notification = self.notification.number;
        let mut steps_used = 0;
        while let Some(deadline) = self.run_deadline() {
            if let Some(reason) = self.reason_to_give_up(steps_used, max_steps) {
                self.give_up(reason);
                break;
            }
            steps_used += self.run_slice(deadline, slice_steps, &mut on_slice);
        }
        self.result_since(last_notification)
    }

    fn reason_to_give_up(&self, steps_used: u64, max_steps: usize) -> Option<StatusMessage> {
        let at = self.timeline.position().time;
        if steps_used >= max_steps as u64 {
            Some(StatusMessage::GivenUp {
                at,
                steps: max_steps,
            })
        } else if self.is_search_futile() {
            Some(StatusMessage::Quiescent)
        } else {
            None
        }
    }

    /// Advances towards `deadline`, calls `on_slice`, and ends the wait if it is over. Returns the
    /// number of steps that count against the caller's limit.
    fn run_slice(
        &mut self,
        deadline: SimTime,
        slice_steps: usize,
        on_slice: &mut impl FnMut(&Self),
    ) -> u64 {
        let start = self.timeline.position();
        if self.may_skip_quiet_time() {
            self.timeline.set_quiet_time(QuietTime::PassUnseen);
            let has_skipped = self.timeline.pass_quiet_time(deadline);
            if has_skipped {
                on_slice(self);
                return 0;
            }
        }

        let until = if self.awaits_only_time() {
            deadline
        } else {
            // Any other target may become unreachable, which is only noticed between slices.
            deadline.min(start.time + CHECK_INTERVAL)
        };
        self.run_due_steps(until, slice_steps);
        // A slice without events counts too, so that the limit also ends a wait in a silent run.
        let steps = (self.timeline.position().step - start.step).max(1);
        on_slice(self);
        self.finish_wait_if_over();
        steps
    }

    /// Returns true if the wait ends at a fixed time, whatever happens until then.
    fn awaits_only_time(&self) -> bool {
        let wait = self.run_until.as_ref();
        wait.is_none_or(|wait| matches!(wait.target, RunTarget::Time(_)))
    }

    /// Returns true if the run may jump over time in which nothing can change. An awaited event, a
    /// replay, a comparison and a goal rule that out, because they must follow each step.
    fn may_skip_quiet_time(&self) -> bool {
        self.awaits_only_time()
            && self.replay.is_none()
            && self.comparison.is_none()
            && self.goal_attempt.is_none()
    }
}
