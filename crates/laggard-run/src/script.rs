//! The script runner performs the steps of a preset in order. It returns the target that the run
//! must reach before the script can continue. Its driver then advances the timeline to that target,
//! at full speed or slowly enough to watch.

mod awaited_event;
mod step_parts;

use std::sync::Arc;

pub use awaited_event::AwaitedEvent;
use laggard_sim::{
    ClientId, CommandError, Halt, OperationId, RunPosition, SimDuration, SimTime,
    action::{ClientOperation, Command, Condition, ReadCondition},
    scenario::{PredictionChoice, Scenario, ScriptStep, StepAction, StepTiming},
    work,
};
use serde::{Deserialize, Serialize};
pub use step_parts::{
    has_given, is_prompt, simple_conditions, step_command, submitted, waits_for_time,
};

use crate::{
    check::{AnomalyKind, Verdict},
    timeline::{CommandSource, LoggedCommand, Timeline},
};

/// The time limit of a `when` or an `until` that specifies no limit of its own.
pub const DEFAULT_LIMIT: SimDuration = ScriptStep::DEFAULT_TIMEOUT;

/// Without a clock, the run advances by this much time between two checks of its target.
pub const CHECK_INTERVAL: SimDuration = SimDuration::secs(1);

/// [`RunTarget::reached_at`] gives up after this many steps, which take a few hundredths of a
/// second.
const LOOKAHEAD_STEPS: usize = 20_000;

/// The point up to which a run should continue.
#[derive(Debug, Clone)]
pub enum RunTarget {
    /// A time.
    Time(SimTime),
    /// A position. If the run has changed and now has fewer steps in that instant, the target is
    /// the end of the instant.
    Moment(RunPosition),
    /// A condition. The target is missed if the condition has not held by the deadline.
    Condition {
        /// The condition.
        condition: Condition,
        /// When to give up.
        deadline: SimTime,
    },
    /// The answer to a client's open request.
    Answer {
        /// The client that waits.
        client: ClientId,
        /// When the wait began.
        since: SimTime,
    },
    /// The answer to one operation, or the deadline if that comes first.
    Operation {
        /// The operation.
        op: OperationId,
        /// When to go on without an answer.
        deadline: SimTime,
    },
    /// A new anomaly.
    Anomaly {
        /// The kind to wait for, or `None` for any.
        kind: Option<AnomalyKind>,
        /// The number of anomalies before the wait.
        count: u64,
        /// When to give up.
        deadline: SimTime,
    },
    /// The next occurrence of an event.
    Event {
        /// The event.
        goal: AwaitedEvent,
        /// How often it had happened before the wait.
        count: u64,
        /// When to give up.
        deadline: SimTime,
    },
}

/// The result of [`ScriptRunner::poll`].
#[derive(Debug)]
pub enum RunnerPoll {
    /// The driver must reach this target, then poll again.
    Pending(RunTarget),
    /// A step has ended.
    StepDone(StepResult),
    /// The script has no more steps.
    Finished,
}

/// The answer that a `judge` step has given to the last question.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JudgedChoice {
    /// The index of the step.
    pub step: usize,
    /// The choice that it found to be true.
    pub choice: Arc<str>,
}

/// A part of a step that gets a verdict.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::Display)]
pub enum StepPart {
    /// The condition that must hold after the step.
    #[strum(serialize = "the claim")]
    Claim,
    /// The expected result of an operation, or the expected choice of a `judge` step.
    #[strum(serialize = "the answer")]
    Answer,
}

/// What happened in one step of a script.
#[derive(Debug)]
pub struct StepResult {
    /// The index of the step.
    pub step: usize,
    /// Its line in the preset.
    pub line: usize,
    /// The position at which the script reached this step, or the beginning of the run if that is
    /// unknown.
    pub began: RunPosition,
    /// The text or question that the step shows.
    pub said: Option<LessonPrompt>,
    /// The choice with which a `judge` step has answered the last question.
    pub judged: Option<Arc<str>>,
    /// The verdicts on the step's answer and claim.
    pub verdicts: Vec<(StepPart, Verdict)>,
    /// Why the step could not be performed.
    pub failed: Option<StepFailure>,
}

/// Why a step of a script could not be performed.
#[derive(Debug, Clone, thiserror::Error)]
pub enum StepFailure {
    /// The simulation refused the step's command.
    #[error(transparent)]
    Refused(#[from] CommandError),
    /// The step's client got no answer to its previous request.
    #[error("its client still waits for an earlier answer")]
    ClientStillWaits,
    /// The run never reached the time of the step.
    #[error("its time never came")]
    TimeNeverCame,
    /// The condition that the step waited for did not hold within its limit.
    #[error("waited in vain until {until}: {evidence}")]
    ConditionNeverHeld {
        /// The condition of the `when` or `until`.
        condition: Box<Condition>,
        /// When the step gave up.
        until: SimTime,
        /// What contradicted the condition at that time.
        evidence: String,
    },
}

/// What a step says to the class.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LessonPrompt {
    /// A sentence.
    Text(Arc<str>),
    /// A question that the class answers before the run does.
    Question {
        /// The text of the question.
        question: Arc<str>,
        /// The possible answers.
        choices: Vec<PredictionChoice>,
    },
}

impl LessonPrompt {
    /// `None` if the step says nothing.
    pub fn of(step: &ScriptStep) -> Option<Self> {
        match &step.action {
            StepAction::Say(text) => Some(Self::Text(Arc::clone(text))),
            StepAction::Predict { question, choices } => Some(Self::Question {
                question: Arc::clone(question),
                choices: choices.clone(),
            }),
            _ => None,
        }
    }

    /// The words without the choices.
    pub fn text(&self) -> &str {
        let (Self::Text(text) | Self::Question { question: text, .. }) = self;
        text
    }
}

/// Performs the steps of a scenario's script on a [`Timeline`].
#[derive(Debug, Clone)]
pub struct ScriptRunner {
    scenario: Arc<Scenario>,
    /// How far the script has come.
    pub position: ScriptPosition,
    /// Where the run was when the next step began. `None` until it begins.
    pub began: Option<RunPosition>,
    /// The time at which each step was done. Only the entries for the steps before `next` are
    /// valid.
    step_ends: Vec<SimTime>,
}

/// How far a [`ScriptRunner`] has come. It can be saved and restored.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScriptPosition {
    next: usize,
    /// When the next step performed its action. `None` while it waits for its time.
    acted_at: Option<SimTime>,
    /// When the step before was done.
    done_at: SimTime,
}

/// How far a run has come towards a [`RunTarget`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TargetState {
    /// The run may still reach the target.
    Pending,
    /// The run has reached the target.
    Reached,
    /// The run can no longer reach the target.
    Missed,
}

impl TargetState {
    /// Returns true if the target is reached or missed.
    pub fn is_decided(self) -> bool {
        self != Self::Pending
    }
}

impl RunTarget {
    /// Returns how far `timeline` has come towards this target.
    pub fn state(&self, timeline: &Timeline) -> TargetState {
        let now = timeline.position();
        let ledger = timeline.ledger();
        let simulation = timeline.simulation();
        let (is_reached, is_late) = match self {
            Self::Time(time) => (now.time >= *time, false),
            Self::Moment(moment) => {
                let is_instant_over = || timeline.next_at().is_none_or(|next| next > moment.time);
                let is_there =
                    now.time == moment.time && (now.step >= moment.step || is_instant_over());
                (is_there || now.time > moment.time, false)
            }
            Self::Answer { client, since } => {
                let waits_forever = || !simulation.has_command_with_timeout();
                let is_waiting = simulation.is_waiting(*client);
                (
                    !is_waiting,
                    is_waiting && now.time >= *since + DEFAULT_LIMIT && waits_forever(),
                )
            }
            Self::Operation { op, deadline } => {
                (!is_open(*op, timeline) || now.time >= *deadline, false)
            }
            Self::Anomaly {
                kind,
                count,
                deadline: end,
            } => (
                ledger.anomalies().since(*count, *kind).is_some(),
                now.time >= *end,
            ),
            Self::Event {
                goal,
                count,
                deadline: end,
            } => (goal.is_reached(*count, timeline), now.time >= *end),
            Self::Condition {
                condition,
                deadline: end,
            } => (timeline.meets(condition), now.time >= *end),
        };
        if is_reached {
            TargetState::Reached
        } else if is_late {
            TargetState::Missed
        } else {
            TargetState::Pending
        }
    }

    /// Returns the latest time to which the run needs to go for this target.
    pub fn limit(&self) -> SimTime {
        match self {
            Self::Time(time)
            | Self::Moment(RunPosition { time, .. })
            | Self::Condition { deadline: time, .. }
            | Self::Event { deadline: time, .. }
            | Self::Operation { deadline: time, .. }
            | Self::Anomaly { deadline: time, .. } => *time,
            Self::Answer { .. } => SimTime::MAX,
        }
    }

    /// Returns [`Self::limit`], or `None` if the wait may last for ever.
    pub fn deadline(&self) -> Option<SimTime> {
        Some(self.limit()).filter(|limit| *limit < SimTime::MAX)
    }

    /// Returns true if quiet time before [`Self::limit`] cannot reach the target.
    pub fn is_unmoved_by_quiet_time(&self) -> bool {
        match self {
            Self::Time(_) | Self::Moment(_) => true,
            Self::Condition { condition, .. } => depends_only_on_events(condition),
            Self::Answer { .. }
            | Self::Operation { .. }
            | Self::Anomaly { .. }
            | Self::Event { .. } => false,
        }
    }

    /// Returns the time at which the run reaches the target if nobody gives a command. Returns
    /// `None` if it does not within 20,000 steps.
    pub fn reached_at(&self, timeline: &Timeline) -> Option<SimTime> {
        let mut fork = timeline.fork();
        for _ in 0..LOOKAHEAD_STEPS {
            match self.state(&fork) {
                TargetState::Reached => return Some(fork.position().time),
                TargetState::Missed => return None,
                TargetState::Pending => self.advance(&mut fork, self.limit()).ok()?,
            };
        }
        None
    }

    /// Performs the next step of the timeline if it is due by `stop`. Otherwise advances the clock
    /// to `stop` and returns false. It stops sooner at a time that the target's condition names, so
    /// that the end of a wait does not depend on how often its driver looks.
    ///
    /// # Errors
    ///
    /// Does nothing if the [wait cannot go on](Timeline::halt), and returns why.
    pub fn advance(&self, timeline: &mut Timeline, stop: SimTime) -> Result<bool, Halt> {
        if work::is_spent() {
            return Err(Halt::OutOfWork);
        }
        let mut stop = stop.min(self.limit());
        if let Self::Condition { condition, .. } = self
            && let Some(time) = step_parts::next_named_time(condition, timeline.position().time)
        {
            stop = stop.min(time);
        }
        let is_there = matches!(self, Self::Moment(moment) if timeline.position().step >= moment.step
            && timeline.next_at().is_none_or(|next| next >= moment.time));
        if !is_there && timeline.step_within(stop)? {
            return Ok(true);
        }
        timeline.rest_until(stop);
        Ok(false)
    }
}

impl ScriptRunner {
    /// Creates a runner at the start of the script.
    pub fn new(scenario: Arc<Scenario>) -> Self {
        let step_ends = vec![SimTime::ZERO; scenario.script.len()];
        Self {
            scenario,
            position: ScriptPosition::default(),
            began: None,
            step_ends,
        }
    }

    /// A runner at the end of the script.
    pub fn finished(scenario: Arc<Scenario>) -> Self {
        let position = ScriptPosition {
            next: scenario.script.len(),
            ..ScriptPosition::default()
        };
        Self {
            position,
            ..Self::new(scenario)
        }
    }

    /// Returns the index of the next step.
    pub fn next(&self) -> usize {
        self.position.next
    }

    /// Restores a saved position. A position beyond the script becomes its end.
    pub fn set_position(&mut self, position: ScriptPosition) {
        self.position = position;
        let steps = self.scenario.script.len();
        if position.next >= steps {
            self.position.next = steps;
            self.position.acted_at = None;
        }
    }

    /// Ends a step at the playhead without performing its action. `None` if the script has no such step.
    pub fn repeat_step(&mut self, index: usize, timeline: &Timeline) -> Option<StepResult> {
        self.scenario.script.get(index)?;
        self.position.next = index;
        Some(self.finish(timeline, None))
    }

    /// Returns the index of the step that gave this command, if that step has begun.
    fn performed(&self, logged: &LoggedCommand) -> Option<usize> {
        let begun = self.begun().map_or(0, |last| last + 1);
        self.scenario
            .script
            .iter()
            .take(begun)
            .rposition(|step| has_given(step, logged))
    }

    /// Goes back to the step that gave an undone command, and returns its index.
    pub fn undo_step(&mut self, undone: &LoggedCommand) -> Option<usize> {
        let step = self.performed(undone)?;
        self.go_to(step, undone.position.time);
        Some(step)
    }

    /// Goes beyond the next step if the redone command belongs to it.
    pub fn redo_step(&mut self, redone: &LoggedCommand) {
        let mut after = self.clone();
        after.go_to(self.position.next + 1, redone.position.time);
        if after.performed(redone) == Some(self.position.next) {
            self.end_step(redone.position.time);
        }
    }

    /// Makes `step` the next step. The step before it counts as done at `done_at`.
    pub fn go_to(&mut self, step: usize, done_at: SimTime) {
        self.position = ScriptPosition {
            next: step,
            acted_at: None,
            done_at,
        };
        self.began = None;
    }

    /// Marks the next step as done.
    fn end_step(&mut self, at: SimTime) {
        self.step_ends[self.position.next] = at;
        self.go_to(self.position.next + 1, at);
    }

    /// Makes the next step perform its action again.
    pub fn restart_step(&mut self) {
        self.began = None;
        self.position.acted_at = None;
    }

    /// The step that began last. It may not be done yet.
    pub fn begun(&self) -> Option<usize> {
        let ScriptPosition { next, acted_at, .. } = self.position;
        if acted_at.is_some() {
            Some(next)
        } else {
            next.checked_sub(1)
        }
    }

    /// True if the next [`Self::poll`] gives a command.
    pub fn is_about_to_command(&self, timeline: &Timeline) -> bool {
        let Some(step) = self.scenario.script.get(self.position.next) else {
            return false;
        };
        self.position.acted_at.is_none()
            && step_command(step).is_some()
            && self.obstacle_before(step, timeline).is_none()
    }

    /// Advances the script as far as the timeline allows.
    pub fn poll(&mut self, timeline: &mut Timeline) -> RunnerPoll {
        let Some(step) = self.scenario.script.get(self.position.next) else {
            return RunnerPoll::Finished;
        };
        self.began.get_or_insert(timeline.position());

        let acted_at = if let Some(acted_at) = self.position.acted_at {
            acted_at
        } else {
            if let Some(obstacle) = self.obstacle_before(step, timeline) {
                return self.wait_or_fail(obstacle, timeline);
            }
            if let Err(why) = perform(step, timeline) {
                return RunnerPoll::StepDone(self.finish(timeline, Some(why)));
            }
            let now = timeline.position().time;
            self.position.acted_at = Some(now);
            now
        };

        match awaited_after(step, acted_at).and_then(|target| Obstacle::of(target, timeline)) {
            Some(obstacle) => self.wait_or_fail(obstacle, timeline),
            None => RunnerPoll::StepDone(self.finish(timeline, None)),
        }
    }

    fn wait_or_fail(&mut self, obstacle: Obstacle, timeline: &Timeline) -> RunnerPoll {
        match obstacle {
            Obstacle::Pending(target) => RunnerPoll::Pending(target),
            Obstacle::Missed(target) => {
                let failure = failure_reason(&target, timeline);
                RunnerPoll::StepDone(self.finish(timeline, Some(failure)))
            }
        }
    }

    /// Returns what keeps a step from performing its action: its timing, or else its busy client.
    fn obstacle_before(&self, step: &ScriptStep, timeline: &Timeline) -> Option<Obstacle> {
        if let Some(target) = self.awaited_before(step)
            && let Some(obstacle) = Obstacle::of(target, timeline)
        {
            return Some(obstacle);
        }
        for client in &step.after_answer_to {
            if let Some(target) = answer_to_latest_step(*client, timeline)
                && let Some(obstacle) = Obstacle::of(target, timeline)
            {
                return Some(obstacle);
            }
        }
        Obstacle::of(self.awaited_of_client(step)?, timeline)
    }

    /// A client does one thing at a time, so the step waits for the answer to the client's previous request.
    fn awaited_of_client(&self, step: &ScriptStep) -> Option<RunTarget> {
        if matches!(step.timing, StepTiming::AtPosition(_)) {
            return None;
        }
        let operation = submitted(step)?;
        Some(RunTarget::Answer {
            client: operation.client,
            since: self.position.done_at,
        })
    }

    fn awaited_before(&self, step: &ScriptStep) -> Option<RunTarget> {
        let done_at = self.position.done_at;
        Some(match &step.timing {
            StepTiming::Next => return None,
            StepTiming::At(time) => RunTarget::Time(*time),
            StepTiming::AtPosition(moment) => RunTarget::Moment(*moment),
            StepTiming::After(span) => RunTarget::Time(done_at + *span),
            StepTiming::Since { step, span, .. } => RunTarget::Time(self.step_ends[*step] + *span),
            StepTiming::When(condition, limit) => RunTarget::Condition {
                condition: condition.clone(),
                deadline: done_at + *limit,
            },
        })
    }

    fn finish(&mut self, timeline: &Timeline, failed: Option<StepFailure>) -> StepResult {
        let index = self.position.next;
        let began = self.began.unwrap_or_default();
        self.end_step(timeline.position().time);
        let step = &self.scenario.script[index];
        let judged = judged_choice(step, timeline);
        let verdicts = if failed.is_none() {
            verdicts(step, judged.as_deref(), timeline)
        } else {
            Vec::new()
        };
        let said = LessonPrompt::of(step);
        StepResult {
            step: index,
            line: step.line,
            began,
            said,
            judged,
            verdicts,
            failed,
        }
    }
}

/// A target that a step needs and that the run has not reached.
enum Obstacle {
    /// The run may still reach it.
    Pending(RunTarget),
    /// The run can no longer reach it.
    Missed(RunTarget),
}

impl Obstacle {
    /// Returns `None` if `target` is reached.
    fn of(target: RunTarget, timeline: &Timeline) -> Option<Self> {
        match target.state(timeline) {
            TargetState::Reached => None,
            TargetState::Missed => Some(Self::Missed(target)),
            TargetState::Pending => Some(Self::Pending(target)),
        }
    }
}

/// Returns true if neither the time nor background messages can change whether `condition` holds.
fn depends_only_on_events(condition: &Condition) -> bool {
    match condition {
        Condition::Converged { within: None }
        | Condition::Diverged
        | Condition::Replica { .. }
        | Condition::Primary(_) => true,
        Condition::All(parts) | Condition::Any(parts) => parts.iter().all(depends_only_on_events),
        Condition::Not(inner) => depends_only_on_events(inner),
        _ => false,
    }
}

/// Returns true if the operation has begun and has no answer yet.
pub fn is_open(op: OperationId, timeline: &Timeline) -> bool {
    let operation = timeline.history().operation(op);
    operation.is_some_and(|operation| operation.answer.is_none())
}

/// Returns the answer to the latest operation that a command gave to `client`, as a target.
fn answer_to_latest_step(client: ClientId, timeline: &Timeline) -> Option<RunTarget> {
    let applied = &timeline.log()[..timeline.applied_commands()];
    let latest = applied.iter().rfind(
        |logged| matches!(&logged.command, Command::Submit(operation) if operation.client == client),
    )?;
    Some(RunTarget::Operation {
        op: latest.op,
        deadline: latest.position.time + DEFAULT_LIMIT,
    })
}

/// The first choice of a `judge` step whose condition holds. `None` for other steps.
fn judged_choice(step: &ScriptStep, timeline: &Timeline) -> Option<Arc<str>> {
    let StepAction::Judge { choices, .. } = &step.action else {
        return None;
    };
    let first = choices
        .iter()
        .find(|(_, condition)| timeline.meets(condition));
    Some(first.map_or_else(|| "none of these".into(), |(text, _)| Arc::clone(text)))
}

/// Judges the expected answer of an operation, and the claim of the step.
fn verdicts(
    step: &ScriptStep,
    judged: Option<&str>,
    timeline: &Timeline,
) -> Vec<(StepPart, Verdict)> {
    let judge = |condition: &Condition| timeline.judge(condition);
    let mut verdicts = Vec::new();
    if let StepAction::Request {
        returns: Some(values),
        ..
    } = &step.action
    {
        let expected = || PredictionChoice::describe(values);
        let right = matching_choices(step, timeline);
        let verdict = match right.first() {
            None => judge(&Condition::LastRead(ReadCondition::Returns(values.clone()))),
            Some(_) if right.contains(&&*expected()) => Verdict::Holds,
            Some(right) => {
                let text = format!("the right choice is `{right}`, not `{}`", expected());
                Verdict::from_evidence(Some(text), timeline.position())
            }
        };
        verdicts.push((StepPart::Answer, verdict));
    }
    if let (StepAction::Judge { answer, .. }, Some(judged)) = (&step.action, judged) {
        let other =
            (*judged != **answer).then(|| format!("the run answers {judged}, expected {answer}"));
        verdicts.push((
            StepPart::Answer,
            Verdict::from_evidence(other, timeline.position()),
        ));
    }
    if let Some(claim) = &step.claim {
        verdicts.push((StepPart::Claim, judge(claim)));
    }
    verdicts
}

/// Returns the choices that match the outcome of the step's operation. The list is empty for a read
/// that was answered.
fn matching_choices(step: &ScriptStep, timeline: &Timeline) -> &'static [&'static str] {
    let Some(ClientOperation {
        client,
        key,
        action,
        ..
    }) = submitted(step)
    else {
        return &[];
    };
    // The workload may have submitted an equal operation since the step did.
    let mut newest_first = timeline
        .history()
        .operations
        .iter()
        .rev()
        .filter(|operation| timeline.logged_op(operation.op).is_some());
    let last = newest_first.find(|operation| {
        (operation.client, operation.key) == (*client, *key) && *operation.act == *action
    });
    last.and_then(|last| last.answer.as_ref())
        .map_or(&[], PredictionChoice::matching)
}

fn perform(step: &ScriptStep, timeline: &mut Timeline) -> Result<(), StepFailure> {
    let Some(command) = step_command(step) else {
        return Ok(());
    };
    timeline.apply(command.clone(), CommandSource::Script(step.line))?;
    Ok(())
}

/// Returns the target that ends a step which performed its action at `since`, or `None` if the step
/// ends at once.
fn awaited_after(step: &ScriptStep, since: SimTime) -> Option<RunTarget> {
    match &step.action {
        StepAction::Request { .. } => Some(RunTarget::Answer {
            client: submitted(step)?.client,
            since,
        }),
        StepAction::Until(condition, limit) => Some(RunTarget::Condition {
            condition: condition.clone(),
            deadline: since + *limit,
        }),
        StepAction::Pause(span) => Some(RunTarget::Time(since + *span)),
        _ => None,
    }
}

/// Returns why a step waited in vain for `target`.
fn failure_reason(target: &RunTarget, timeline: &Timeline) -> StepFailure {
    let condition = match target {
        RunTarget::Condition { condition, .. } => condition,
        RunTarget::Answer { .. } => return StepFailure::ClientStillWaits,
        _ => return StepFailure::TimeNeverCame,
    };
    let evidence = match timeline.judge(condition) {
        Verdict::Violated(evidence) => evidence.first().map_or(String::new(), |e| e.text.clone()),
        Verdict::Unknown(why) => why,
        Verdict::Holds => "it held too late".into(),
    };
    StepFailure::ConditionNeverHeld {
        condition: Box::new(condition.clone()),
        until: timeline.position().time,
        evidence,
    }
}
