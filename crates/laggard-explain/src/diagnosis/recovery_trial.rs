//! Tries a recovery again at later moments and with other seeds, because a person does not act at
//! the exact moment of the question.

use std::task::Poll;

use laggard_sim::{Seed, SimDuration, action::Command};

use super::{
    repair_attempt::{AttemptOutcome, LOOK_AHEAD, RepairAttempt, RepairGoal, SimulationFork},
    sacrifice::Sacrifice,
};
use crate::{rerun::Rerun, sentences::short_duration};

/// How much later the commands are given. Each of these attempts has a seed of its own.
const DELAYS: [SimDuration; 3] = [
    SimDuration::secs(1),
    SimDuration::secs(10),
    SimDuration::secs(60),
];

/// Commands that have helped at the moment of the question.
#[derive(Debug)]
pub(super) struct Recovery {
    pub(super) commands: Vec<Command>,
    /// The longest time that they have needed.
    pub(super) time: SimDuration,
    pub(super) effect: Rerun,
    pub(super) sacrifice: Sacrifice,
    pub(super) risk: Option<RecoveryRisk>,
}

/// A later attempt of a recovery that has gone wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RecoveryRisk {
    /// How much later the commands were given.
    pub delay: SimDuration,
    /// True if more writes were lost than in the first attempt. Otherwise it merely did not help.
    pub loses_writes: bool,
}

#[derive(Debug)]
pub(super) struct RecoveryTrial {
    pub(super) recovery: Recovery,
    begun: usize,
    /// The current attempt, and its delay.
    attempt: Option<(RepairAttempt, SimDuration)>,
}

impl RecoveryRisk {
    pub(super) fn text(self) -> String {
        let result = if self.loses_writes {
            "an acknowledged write was lost"
        } else {
            "it did not help"
        };
        format!(
            "That needs luck: when it was tried {} later, {result}.",
            short_duration(self.delay)
        )
    }
}

impl RecoveryTrial {
    pub(super) fn new(recovery: Recovery) -> Self {
        Self {
            recovery,
            begun: 0,
            attempt: None,
        }
    }

    /// Works for about `steps_left` steps, and subtracts them. It is ready after the first attempt
    /// that goes wrong, or after the last.
    pub(super) fn advance(
        &mut self,
        start: &SimulationFork,
        goal: &RepairGoal,
        steps_left: &mut u64,
    ) -> Poll<()> {
        let Some((attempt, delay)) = &mut self.attempt else {
            return self.begin_next(start, steps_left);
        };
        let outcome = std::task::ready!(attempt.advance(goal, steps_left));
        let effect = attempt.settle_and_compare(start, goal);
        let loses_writes = effect.new_losses() > self.recovery.effect.new_losses();
        let has_failed = match outcome {
            AttemptOutcome::Helped(time) => {
                self.recovery.time = self.recovery.time.max(time);
                !attempt.has_reached(goal)
            }
            AttemptOutcome::Failed => true,
            // An attempt that runs out of steps shows nothing.
            AttemptOutcome::Stopped(_) => false,
        };
        if has_failed || loses_writes {
            self.recovery.risk = Some(RecoveryRisk {
                delay: *delay,
                loses_writes,
            });
            return Poll::Ready(());
        }
        self.attempt = None;
        Poll::Pending
    }

    fn begin_next(&mut self, start: &SimulationFork, steps_left: &mut u64) -> Poll<()> {
        let Some(delay) = DELAYS.get(self.begun) else {
            return Poll::Ready(());
        };
        self.begun += 1;
        let seed = Seed(start.simulation.seed().0.wrapping_add(self.begun as u64));
        let later = start.later(*delay, seed, steps_left);
        let waited = later
            .simulation
            .position()
            .time
            .since(start.simulation.position().time);
        // If the commands are refused by then, all that a person can do is wait.
        let attempt = RepairAttempt::new(&later, self.recovery.commands.clone(), LOOK_AHEAD)
            .or_else(|| RepairAttempt::new(&later, Vec::new(), LOOK_AHEAD));
        self.attempt = attempt.map(|attempt| (attempt, waited));
        Poll::Pending
    }
}
