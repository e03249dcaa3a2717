//! Plays a script and the end of its run, as fast as the caller allows.

use std::sync::Arc;

use laggard_sim::{
    Halt, SimDuration, SimTime,
    action::{Command, Condition, WorkloadSwitch},
    protocol::program::ProgramPolicy,
    work,
};

use crate::{
    script::{CHECK_INTERVAL, RunTarget, RunnerPoll, ScriptRunner, StepResult},
    timeline::{CommandSource, Timeline},
};

/// How long a workload runs on after the script if the preset never stops it.
pub(crate) const WORKLOAD_LIMIT: SimDuration = SimDuration::secs(10);
/// The same limit for a workload that stops after a number of operations.
pub(crate) const COUNTED_WORKLOAD_LIMIT: SimDuration = SimDuration::secs(600);
/// After the script, the run waits at most this long until nothing changes any more.
const REST_LIMIT: SimDuration = SimDuration::secs(3_600);

/// The units of [`work`] for recording and checking one step.
const RECORDING_WORK: u64 = 3;

/// Plays a run in small moves, so that its caller can watch it, pause it, or give it up.
///
/// A run has three stages. The player performs the script, then stops the workload and waits until
/// nothing changes any more, and then waits for the last answers. A caller that wants only the
/// script stops at [`Progress::ScriptEnded`].
///
/// Every call must get the same timeline, and nobody else may change it in between.
///
/// ```
/// use std::sync::Arc;
///
/// use laggard_run::{Player, Progress, Timeline};
///
/// let preset = "{title: One write, script: [{write: {at: a, key: x, value: 1}}]}";
/// let scenario = Arc::new(laggard_preset::parse("example", preset.as_bytes())?);
/// let mut timeline = Timeline::new(Arc::clone(&scenario), scenario.seed);
/// let mut player = Player::of_script(&timeline);
/// let mut budget = 1_000;
/// loop {
///     match player.advance(&mut timeline, &mut budget) {
///         Progress::Ended => break,
///         Progress::OutOfSteps | Progress::Halted(_) => panic!("the run is too long"),
///         _ => {}
///     }
/// }
/// assert!(timeline.simulation().converged());
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug)]
pub struct Player {
    state: PlayerState,
    /// The point that the run must reach before the player goes on. It is always still pending.
    target: Option<RunTarget>,
    /// The most steps of the simulation in one move.
    stride: usize,
}

#[derive(Debug)]
enum PlayerState {
    Script(ScriptRunner),
    /// The workload is stopped, and the run settles.
    Settling,
    /// The last operations get their answers.
    Answers,
    Ended,
}

/// The result of one move of a [`Player`].
#[derive(Debug)]
pub enum Progress {
    /// The run has come closer to its end.
    Moved,
    /// A step of the script has ended.
    StepDone(StepResult),
    /// The script has no more steps. Further moves play the end of the run.
    ScriptEnded,
    /// The run has ended.
    Ended,
    /// Nothing was done, because the budget is spent.
    OutOfSteps,
    /// The run has to wait, but cannot go on.
    Halted(Halt),
}

impl Player {
    /// Creates a player at the start of the script of `timeline`.
    pub fn of_script(timeline: &Timeline) -> Self {
        let runner = ScriptRunner::new(Arc::clone(timeline.simulation().scenario()));
        Self::new(PlayerState::Script(runner))
    }

    /// Creates a player that goes on with the script where `runner` is.
    pub fn resuming(runner: ScriptRunner) -> Self {
        Self::new(PlayerState::Script(runner))
    }

    /// Creates a player that plays only the end of a run, and begins by stopping the workload.
    pub fn ending() -> Self {
        Self::new(PlayerState::Settling)
    }

    fn new(state: PlayerState) -> Self {
        Self {
            state,
            target: None,
            stride: 1,
        }
    }

    /// Makes the player run `timeline` to `target` before it does anything else.
    #[must_use]
    pub fn after(mut self, target: RunTarget, timeline: &Timeline) -> Self {
        self.wait_for(target, timeline);
        self
    }

    /// Lets one move take up to `steps` steps of the simulation. The default is one.
    #[must_use]
    pub fn with_stride(mut self, steps: usize) -> Self {
        self.stride = steps;
        self
    }

    /// Returns the point for which the player waits, if any.
    pub fn target(&self) -> Option<&RunTarget> {
        self.target.as_ref()
    }

    /// Returns the index of the next step of the script, or `None` once the script has ended.
    pub fn next_step(&self) -> Option<usize> {
        match &self.state {
            PlayerState::Script(runner) => Some(runner.next()),
            PlayerState::Settling | PlayerState::Answers | PlayerState::Ended => None,
        }
    }

    /// Makes one move, and subtracts its steps from `budget`. A wait in which nothing happens costs
    /// one step. The last move may exceed the budget by less than the stride.
    ///
    /// Only waiting needs a budget, so the commands that are due are given even if it is spent.
    /// After [`Progress::OutOfSteps`], a call with a new budget resumes the run.
    pub fn advance(&mut self, timeline: &mut Timeline, budget: &mut u64) -> Progress {
        let is_waiting = self.is_waiting(timeline);
        if is_waiting && *budget == 0 {
            return Progress::OutOfSteps;
        }
        let before = timeline.simulation().performed_steps();
        let progress = self.make_move(timeline);
        let steps = timeline
            .simulation()
            .performed_steps()
            .saturating_sub(before);
        *budget = budget.saturating_sub(steps.max(u64::from(is_waiting)));
        progress
    }

    /// Makes one move, for a caller that limits the work by itself. It never returns
    /// [`Progress::OutOfSteps`].
    pub fn make_move(&mut self, timeline: &mut Timeline) -> Progress {
        if let Some(target) = &self.target {
            match approach(target, timeline, self.stride) {
                Ok(true) => self.target = None,
                Ok(false) => {}
                Err(halt) => return Progress::Halted(halt),
            }
            return Progress::Moved;
        }
        match &mut self.state {
            PlayerState::Script(runner) => match runner.poll(timeline) {
                RunnerPoll::Pending(target) => self.target = Some(target),
                RunnerPoll::StepDone(result) => return Progress::StepDone(result),
                RunnerPoll::Finished => {
                    self.end_script(timeline);
                    return Progress::ScriptEnded;
                }
            },
            PlayerState::Settling => {
                if timeline.simulation().workload_running() {
                    let stop = Command::Workload(WorkloadSwitch::Stop);
                    // If the log is full, the workload runs on until the target is missed.
                    drop(timeline.apply(stop, CommandSource::Program));
                }
                self.wait_for(RunTarget::rest(timeline), timeline);
                self.state = PlayerState::Answers;
            }
            PlayerState::Answers => {
                work::spend(RECORDING_WORK);
                match await_next_answer(timeline) {
                    Ok(true) => {}
                    Ok(false) => {
                        self.state = PlayerState::Ended;
                        return Progress::Ended;
                    }
                    Err(halt) => return Progress::Halted(halt),
                }
            }
            PlayerState::Ended => return Progress::Ended,
        }
        Progress::Moved
    }

    /// Abandons the present wait, and with it the rest of the script. The next move goes on with
    /// what is left of the end of the run.
    pub fn give_up_waiting(&mut self, timeline: &Timeline) {
        let had_target = self.target.take().is_some();
        match self.state {
            PlayerState::Script(_) => self.end_script(timeline),
            PlayerState::Answers if !had_target => self.state = PlayerState::Ended,
            PlayerState::Settling | PlayerState::Answers | PlayerState::Ended => {}
        }
    }

    fn end_script(&mut self, timeline: &Timeline) {
        self.state = PlayerState::Settling;
        if let Some(end) = RunTarget::end_of_workload(timeline) {
            self.wait_for(end, timeline);
        }
    }

    fn wait_for(&mut self, target: RunTarget, timeline: &Timeline) {
        self.target = (!target.state(timeline).is_decided()).then_some(target);
    }

    fn is_waiting(&self, timeline: &Timeline) -> bool {
        self.target.is_some()
            || (matches!(self.state, PlayerState::Answers) && expects_answers(timeline))
    }
}

impl RunTarget {
    /// Returns the point at which a [`Player`] stops the workload, if the script ends at the playhead.
    /// Returns `None` if no workload is running, and for traffic, which ends with the script.
    fn end_of_workload(timeline: &Timeline) -> Option<Self> {
        let simulation = timeline.simulation();
        if simulation.traffic().is_some() {
            return None;
        }
        let workload = simulation.scenario().workload.as_ref()?;
        let end = match simulation.workload_stops() {
            Some(end) => Self::Time(end),
            None if workload.max_operations.is_some() => {
                Self::settled_within(COUNTED_WORKLOAD_LIMIT, timeline)
            }
            None => Self::Time(simulation.position().time + WORKLOAD_LIMIT),
        };
        simulation.workload_running().then_some(end)
    }

    /// Returns the point at which no data changes any more. It is missed after [`rest_limit`].
    pub fn rest(timeline: &Timeline) -> Self {
        Self::settled_within(rest_limit(timeline), timeline)
    }

    fn settled_within(limit: SimDuration, timeline: &Timeline) -> Self {
        Self::Condition {
            condition: Condition::Settled,
            deadline: timeline.position().time + limit,
        }
    }
}

/// Returns how long a run waits after its script until nothing changes any more.
pub fn rest_limit(timeline: &Timeline) -> SimDuration {
    match timeline.simulation().settings().program() {
        Some(_) => ProgramPolicy::REST_LIMIT,
        None => REST_LIMIT,
    }
}

/// Returns true if an operation is open that is sure to end. A client without a timeout, such as
/// one that sent `WAIT 1 0`, may never get its answer.
fn expects_answers(timeline: &Timeline) -> bool {
    timeline.simulation().operations_with_timeout() > 0
}

/// Takes a step if an operation is still sure to end. Returns false if none is.
fn await_next_answer(timeline: &mut Timeline) -> Result<bool, Halt> {
    if !expects_answers(timeline) {
        return Ok(false);
    }
    match timeline.halt() {
        Some(halt) => Err(halt),
        None => timeline.step_within(SimTime::MAX),
    }
}

/// Takes up to `stride` steps towards a pending `target`, or passes over the quiet time before it.
/// Returns true if the target is then reached or missed.
///
/// # Errors
///
/// Stops early if the [wait cannot go on](Timeline::halt), and returns why.
pub fn approach(target: &RunTarget, timeline: &mut Timeline, stride: usize) -> Result<bool, Halt> {
    let quiet_until = target.is_unmoved_by_quiet_time().then(|| target.limit());
    let until = match target {
        RunTarget::Time(_) | RunTarget::Moment(_) => target.limit(),
        _ => timeline.position().time + CHECK_INTERVAL,
    };
    for _ in 0..stride {
        if let Some(end) = quiet_until
            && !work::is_spent()
            && timeline.pass_quiet_time(end)
        {
            break;
        }
        let has_stepped = target.advance(timeline, until)?;
        work::spend(RECORDING_WORK);
        if target.state(timeline).is_decided() {
            return Ok(true);
        }
        if !has_stepped {
            break;
        }
    }
    Ok(false)
}
