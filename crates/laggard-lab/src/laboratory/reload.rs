//! Plays the run again with a changed preset: its story up to the same step, and the commands of the user in between.
//! A fresh laboratory does that beside the present one, which stays as it is until the end.

use std::{collections::BTreeSet, sync::Arc};

use laggard_run::{
    CommandSource, LoggedCommand, Timeline,
    check::Verdict,
    script::{CHECK_INTERVAL, RunTarget, RunnerPoll, ScriptRunner, StepResult, step_command},
};
use laggard_sim::{RunPosition, SharedSort, action::Command, scenario::Scenario};

use super::{
    lesson::is_by_user,
    state::{Breakpoint, Laboratory, PerformedStep, ScriptAdvance},
};
use crate::{
    ClockState, ReloadReport, ScriptView, StatusMessage,
    comparison::{ComparisonRun, command_translation::CommandTranslator},
    headless::describe_failure,
    laboratory::{
        challenge_rules::check_command,
        reload_plan::{ReloadPlan, Waypoint, WaypointAction},
        script_alignment::align_scripts,
    },
    sentences::{ReloadProblem, SkipReason, command_error_text},
};

impl Laboratory {
    /// The way of this run, for a laboratory with the changed preset.
    pub(super) fn plan_reload(&mut self, scenario: &Scenario) -> ReloadPlan {
        self.skip_passed_steps();
        let mut waypoints = Vec::new();
        if self.timeline.pruned().is_none() {
            let steps = self.steps_on_line();
            waypoints = self.story_waypoints(steps, scenario);
            // After a switch to a branch, the log may have commands of steps that the story has taken back.
            let begun = steps
                .iter()
                .map(|it| it.step)
                .chain(self.runner.began.map(|_| self.runner.next()));
            let lines: BTreeSet<usize> =
                begun.map(|step| self.scenario.script[step].line).collect();
            let is_session = scenario.is_saved_session();
            let is_in_story = |logged| {
                script_line(logged).is_some_and(|line| is_session || lines.contains(&line))
            };
            // At one position, a command comes after the story and the playhead. The sort below is stable.
            let commands = self
                .timeline
                .log()
                .iter()
                .filter(|logged| !is_in_story(logged));
            let waypoint = |it: &LoggedCommand| Waypoint {
                at: it.at,
                action: WaypointAction::Command(it.clone()),
            };
            waypoints.extend(commands.map(waypoint));
        }
        waypoints.shared_sort_by_key(|waypoint| waypoint.at.by_time());
        ReloadPlan {
            waypoints,
            translator: CommandTranslator::of(&self.timeline),
            ..ReloadPlan::default()
        }
    }

    /// The performed steps, up to the first whose command is on another branch.
    fn steps_on_line(&self) -> &[PerformedStep] {
        let lines: BTreeSet<usize> = self.timeline.log().iter().filter_map(script_line).collect();
        let is_on_line = |performed: &&PerformedStep| {
            let step = &self.scenario.script[performed.step];
            step_command(step).is_none() || performed.has_failed || lines.contains(&step.line)
        };
        &self.performed_steps[..self.performed_steps.iter().take_while(is_on_line).count()]
    }

    /// The steps, the playhead and the end of the line, in their order.
    fn story_waypoints(&self, steps: &[PerformedStep], new: &Scenario) -> Vec<Waypoint> {
        use WaypointAction::{BeginStep, End, FinishStep, Playhead, PlayheadInStep};
        let playhead = self.timeline.position();
        let end = self.timeline.end();
        if new.is_saved_session() {
            // A command of the user in the past has cut off the rest of the session.
            let given = self
                .timeline
                .log()
                .iter()
                .filter(|logged| !is_by_user(logged))
                .count();
            let is_cut = self.scenario.is_saved_session() && !self.timeline.branches().is_empty();
            let begin = BeginStep(if is_cut { given } else { new.script.len() });
            let all = [
                (RunPosition::default(), begin),
                (playhead, Playhead),
                (end, End),
                (end, FinishStep),
            ];
            return all.map(|(at, action)| Waypoint { at, action }).into();
        }
        let counterparts = align_scripts(&self.scenario.script, &new.script);
        let begin = |step: usize| BeginStep(counterparts[step].map_or(0, |new| new + 1));
        let mut all: Vec<_> = steps
            .iter()
            .flat_map(|it| [(it.began, begin(it.step)), (it.at, FinishStep)])
            .collect();
        let under_way = self
            .runner
            .began
            .filter(|_| steps.len() == self.performed_steps.len());
        all.extend(under_way.map(|began| (began, begin(self.runner.next()))));
        let mut before = 2 * self.steps_before_playhead.min(steps.len());
        let is_awaited = self.awaited_by_script().is_some();
        // A resumed session does not know when its steps began.
        let last_end = before
            .checked_sub(1)
            .map_or(RunPosition::default(), |last| all[last].0);
        let has_begun = all.get(before).is_some_and(|(began, _)| {
            is_awaited || began.by_time().max(last_end.by_time()) < playhead.by_time()
        });
        before += usize::from(has_begun);
        let is_in_step = has_begun && (is_awaited || before < all.len());
        all.insert(
            before,
            (playhead, if is_in_step { PlayheadInStep } else { Playhead }),
        );
        all.extend((end != playhead).then_some((end, End)));
        // After an undo, steps have a wrong number of events before them. Their order must stay.
        let mut earliest = RunPosition::default();
        let in_order = |(index, (at, action)): (usize, (RunPosition, _))| {
            let at = if index < before && at.by_time() > playhead.by_time() {
                playhead
            } else {
                at
            };
            earliest = std::cmp::max_by_key(earliest, at, |at| at.by_time());
            Waypoint {
                at: earliest,
                action,
            }
        };
        all.into_iter().enumerate().map(in_order).collect()
    }

    /// Returns true if waypoints were left.
    pub(super) fn reload_step(&mut self, plan: &mut ReloadPlan) -> bool {
        let has_waypoint = plan.passed < plan.waypoints.len();
        if has_waypoint && !self.approach_waypoint(plan) {
            self.pass_waypoint(plan);
        }
        has_waypoint
    }

    /// Goes on by one event or one step of the script. Returns false once the run is at the next waypoint.
    fn approach_waypoint(&mut self, plan: &mut ReloadPlan) -> bool {
        let poll =
            (self.runner.next() < plan.script_end).then(|| self.runner.poll(&mut self.timeline));
        let awaited = match poll {
            Some(RunnerPoll::StepDone(result)) => {
                plan.story_problems
                    .extend(problems_of(&result, &self.timeline));
                self.finish_repeated_step(result);
                return true;
            }
            Some(RunnerPoll::Pending(target)) => Some(target),
            Some(RunnerPoll::Finished) | None => None,
        };
        let Waypoint { at, action } = &plan.waypoints[plan.passed];
        let moment = plan.shifted(*at);
        let waypoint = RunTarget::Moment(moment);
        let target = match (action, &awaited) {
            (WaypointAction::FinishStep | WaypointAction::PlayheadInStep, None) => return false,
            (WaypointAction::FinishStep, Some(awaited)) => awaited,
            _ if waypoint.state(&self.timeline).is_some() => return false,
            (_, Some(awaited @ RunTarget::Moment(step))) if step.by_time() <= moment.by_time() => {
                awaited
            }
            _ => &waypoint,
        };
        let stop = match &awaited {
            Some(awaited @ (RunTarget::Time(_) | RunTarget::Moment(_))) => awaited.limit(),
            Some(awaited) => awaited
                .limit()
                .min(self.timeline.position().at + CHECK_INTERVAL),
            None => moment.at,
        };
        target.advance(&mut self.timeline, stop);
        true
    }

    fn pass_waypoint(&mut self, plan: &mut ReloadPlan) {
        let (Waypoint { at, action }, here) =
            (&plan.waypoints[plan.passed], self.timeline.position());
        plan.passed += 1;
        match action {
            WaypointAction::BeginStep(end) => plan.script_end = plan.script_end.max(*end),
            WaypointAction::FinishStep => plan.anchor = (*at, here),
            WaypointAction::Command(logged) => {
                if let Err(why) = self.repeat_command(logged, &plan.translator) {
                    let command = logged.command.name();
                    plan.skipped.push(ReloadProblem::NotRepeated {
                        command,
                        at: at.at,
                        why,
                    });
                }
                // A command that the new run lacks is no step of it.
                plan.anchor.0.step += u64::from(self.timeline.position() == here);
            }
            WaypointAction::Playhead | WaypointAction::PlayheadInStep => {
                plan.playhead = (here, self.performed_steps.len());
            }
            WaypointAction::End => {}
        }
    }

    fn repeat_command(
        &mut self,
        logged: &LoggedCommand,
        translator: &CommandTranslator,
    ) -> Result<(), SkipReason> {
        let simulation = self.timeline.simulation();
        if matches!(&logged.command, Command::AddKey(key) if simulation.keys().contains(key)) {
            return Ok(());
        }
        if self
            .goal_attempt
            .as_ref()
            .is_some_and(|attempt| !attempt.allows_command(&self.timeline))
        {
            return Err(SkipReason::NoActionLeft);
        }
        let command = translator.translate(logged, simulation)?;
        check_command(&self.scenario, &command)
            .map_err(|why| SkipReason::Refused(why.to_string()))?;
        self.timeline
            .apply(command, logged.cause.clone())
            .map_err(|why| SkipReason::Refused(command_error_text(&why)))
    }

    /// Brings the playhead, the story and the controls to where they are in `old`.
    pub(super) fn finish_reload(&mut self, old: &Self, plan: ReloadPlan) {
        if self.scenario.is_saved_session() {
            self.runner = ScriptRunner::finished(Arc::clone(&self.scenario));
            self.performed_steps = Vec::new();
            self.steps_before_playhead = 0;
            self.script = ScriptView::default();
        }
        self.continue_script_at(self.runner.position);
        let (playhead, steps) = plan.playhead;
        self.return_to(playhead, steps.min(self.performed_steps.len()));
        self.notify(StatusMessage::Reloaded(self.timeline.position().at));
        self.take_over_controls(old, plan.script_end);
        self.reload_report = Some(Arc::new(old.report_reload(self, plan)));
    }

    /// The clock, the stops, the lane and the comparison are as the user left them in `old`.
    fn take_over_controls(&mut self, old: &Self, script_end: usize) {
        self.speed = old.speed;
        self.chosen_clock = old.chosen_clock;
        self.script_advance = old.script_advance;
        self.first_stale_read = old.first_stale_read;
        self.step_result = None;
        let ledger = self.timeline.ledger();
        if ledger.tally.stale_reads == 0 {
            self.stale_read_awaited = old.stale_read_awaited;
        }
        self.breakpoint = old.breakpoint.map(|it| Breakpoint {
            count: ledger.anomalies().count(),
            ..it
        });
        if old.lesson_comparison.is_none() && self.lesson_comparison.is_none() {
            self.compare_with(old.comparison.as_ref().and_then(ComparisonRun::difference));
        }
        let Some(awaited) = old.awaited_by_script() else {
            return self.set_clock(old.clock);
        };
        // The story was on its way to the next sentence. If the step is shorter now, it may be there.
        let is_step_done = self.runner.next() >= script_end;
        self.set_clock(awaited.clock_after);
        if is_step_done && self.script_view().said.is_some() {
            self.stop();
        } else if !is_step_done || self.script_advance != ScriptAdvance::Step {
            self.perform_script_step();
        }
        if old.clock == ClockState::Stopped {
            self.stop();
        }
    }

    fn report_reload(&self, fresh: &Self, plan: ReloadPlan) -> ReloadReport {
        let mut problems = plan.story_problems;
        if !problems.is_empty() && fresh.timeline.log().iter().any(is_by_user) {
            problems.push(ReloadProblem::HasOwnCommands);
        }
        problems.extend(plan.skipped);
        problems.extend(self.timeline.pruned().map(|_| ReloadProblem::TooLong));
        problems.extend(
            self.timeline
                .branches()
                .first()
                .map(|_| ReloadProblem::BranchesGone),
        );
        let is_complete = !problems.iter().any(ReloadProblem::loses_commands);
        ReloadReport {
            problems,
            superseded_run: is_complete.then_some(self.run_number),
        }
    }

    /// The run that this one has played again without a loss.
    pub(crate) fn superseded_run(&self) -> Option<u64> {
        self.reload_report.as_ref()?.superseded_run
    }
}

fn script_line(logged: &LoggedCommand) -> Option<usize> {
    if let CommandSource::Script(line) = logged.cause {
        Some(line)
    } else {
        None
    }
}

fn problems_of(result: &StepResult, timeline: &Timeline) -> impl Iterator<Item = ReloadProblem> {
    let line = result.line;
    let claims = result
        .verdicts
        .iter()
        .filter_map(move |(what, verdict)| match verdict {
            Verdict::Holds => None,
            Verdict::Unknown(why) => Some(ReloadProblem::ClaimUnknown {
                line,
                what,
                why: why.clone(),
            }),
            Verdict::Violated(evidence) => {
                let why: Vec<&str> = evidence.iter().map(|evidence| &*evidence.text).collect();
                Some(ReloadProblem::ClaimFails {
                    line,
                    what,
                    why: why.join("; "),
                })
            }
        });
    describe_failure(result, timeline)
        .map(|why| ReloadProblem::StepFails { line, why })
        .into_iter()
        .chain(claims)
}
