//! Finds the read that the script's current sentence is about.

use laggard_run::{
    CommandSource,
    script::{LessonPrompt, is_prompt, simple_conditions, submitted},
};
use laggard_sim::{
    action::{Condition, KeyOperation},
    scenario::{ScriptStep, StepAction},
};

use super::state::{LiveSession, PerformedStep};
use laggard_explain::ReportedRead;

impl LiveSession {
    /// Returns the read that the script has just judged, or else the read that has just ended.
    /// Returns `None` during a question, because a question is about a future read.
    pub(super) fn reported_read(&self) -> Option<ReportedRead> {
        let commands = &self.timeline.log()[..self.timeline.applied_commands()];
        let is_by_script = commands
            .last()
            .is_some_and(|last| matches!(last.cause, CommandSource::Script(_)));
        let prompt = if is_by_script && self.shows_prompt() {
            self.script.said.as_ref()
        } else {
            None
        };
        let judged = match prompt {
            Some(LessonPrompt::Question { .. }) => return None,
            Some(LessonPrompt::Text(_)) => self.judged_read(),
            None => None,
        };

        let judged = judged.map(|read| ReportedRead {
            is_judged: true,
            ..read
        });
        judged.or_else(|| ReportedRead::newest(&self.timeline))
    }

    /// Returns the read that answered a question since the previous prompt, or else the last read
    /// if a claim refers to it.
    fn judged_read(&self) -> Option<ReportedRead> {
        let step = |performed: &PerformedStep| &self.scenario.script[performed.step];
        let (sentence, earlier) = self
            .performed_steps
            .get(..self.steps_before_playhead)?
            .split_last()?;
        let recent = || {
            earlier
                .iter()
                .rev()
                .take_while(|performed| !is_prompt(step(performed)))
        };

        let Some(answer) = recent().find(|performed| expects_answer(step(performed))) else {
            let steps = recent().chain([sentence]).map(step);
            return self.last_read_if_claimed(steps);
        };
        let client = submitted(step(answer))?.client;
        let read = self
            .timeline
            .history()
            .operations
            .iter()
            .rev()
            .find(|operation| {
                operation.client == client
                    && *operation.act == KeyOperation::Read
                    && operation.invoked.position <= answer.position
            })?;
        ReportedRead::of(&self.timeline, read.op)
    }

    /// Returns the last read if the claim of one of `steps` refers to it.
    fn last_read_if_claimed<'a>(
        &self,
        steps: impl Iterator<Item = &'a ScriptStep>,
    ) -> Option<ReportedRead> {
        let mut conditions = steps
            .filter_map(|step| step.claim.as_ref())
            .flat_map(simple_conditions);
        if !conditions.any(|condition| matches!(condition, Condition::LastRead(_))) {
            return None;
        }
        let last = self.timeline.ledger().last_read.as_ref()?;
        ReportedRead::of(&self.timeline, last.op)
    }
}

fn expects_answer(step: &ScriptStep) -> bool {
    matches!(
        step.action,
        StepAction::Request {
            returns: Some(_),
            ..
        }
    )
}
