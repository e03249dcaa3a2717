//! The headless run: performs the script of a preset, waits until nothing changes any more, and judges the
//! expectations.

use std::{fmt, sync::Arc};

use laggard_sim::{
    Fact, RunPosition, Seed, SimDuration, SimTime,
    action::{Command, Condition, WorkloadSwitch},
    scenario::{Scenario, StepAction, StepTiming},
};

use crate::{
    check::Verdict,
    script::{CHECK_INTERVAL, LessonPrompt, RunTarget, RunnerPoll, ScriptRunner, StepResult},
    timeline::{CommandSource, LoggedCommand, Timeline},
};

#[derive(Debug)]
pub struct RunReport {
    /// See [`Timeline::new`].
    pub timeline: Timeline,
    pub findings: Vec<ExpectationResult>,
    /// The sentences of the script, each with the position at which everything before it has happened.
    pub said: Vec<(RunPosition, LessonPrompt)>,
    /// Each `judge` step, and the choice with which it has answered.
    pub judged: Vec<(usize, Arc<str>)>,
    /// The positions after each performed step.
    pub step_positions: Vec<RunPosition>,
    /// The number of steps that were refused or waited in vain.
    pub failed_steps: u64,
}

#[derive(Debug)]
pub struct ExpectationResult {
    /// The line of the preset; 0 without a file.
    pub line: usize,
    pub what: ExpectationName,
    pub verdict: Verdict,
}

/// Names the claim, answer, expectation or step. Numbers count from 1.
#[derive(Debug)]
pub enum ExpectationName {
    PartOfStep(usize, &'static str),
    Expectation(usize),
    Other(String),
}

impl fmt::Display for ExpectationName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::PartOfStep(number, part) => write!(f, "step {number}, {part}"),
            Self::Expectation(number) => write!(f, "expectation {number}"),
            Self::Other(name) => f.write_str(name),
        }
    }
}

impl ExpectationResult {
    /// The verdict on something that is neither a step nor one of the preset's expectations.
    pub fn other(line: usize, what: &str, verdict: Verdict) -> Self {
        Self {
            line,
            what: ExpectationName::Other(what.into()),
            verdict,
        }
    }
}

impl RunReport {
    /// 0: everything holds. 1: something is violated. 3: nothing is violated, but something is unknown.
    pub fn exit_code(&self) -> u8 {
        let any =
            |test: fn(&Verdict) -> bool| self.findings.iter().any(|finding| test(&finding.verdict));
        if any(|verdict| matches!(verdict, Verdict::Violated(_))) {
            return 1;
        }
        if any(|verdict| matches!(verdict, Verdict::Unknown(_))) {
            3
        } else {
            0
        }
    }
}

/// For a workload that the preset never stops.
const WORKLOAD_LIMIT: SimDuration = SimDuration::secs(10);
/// After the script, the run waits at most this long until nothing changes any more.
const REST_LIMIT: SimDuration = SimDuration::secs(600);
/// A longer run is cut off: a pause of ten years is full of idle gossip.
const MAX_STEPS: u64 = 5_000_000;
/// Facts are delivered after this many steps: before the journal drops them, and while the ledger remembers their
/// writes.
const DELIVERY_INTERVAL: usize = 64;

/// What the caller needs of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RunDetail {
    /// Every finding, and each fact before the next step of the script: a narrator looks at the state beside it.
    Story,
    /// Only the findings that do not hold, and facts in larger batches.
    Figures,
}

/// The choices of [`run_with`]. The defaults are those of [`run`].
#[derive(Debug, Clone, Copy)]
pub struct RunOptions {
    /// The run is cut off after this many steps of the simulation, and its open verdicts are unknown.
    pub max_steps: u64,
    /// How much the report contains.
    pub detail: RunDetail,
    /// Returns why a step failed, or `None` if it did not. It is called right after each step.
    pub describe_failure: fn(&StepResult, &Timeline) -> Option<String>,
}

impl Default for RunOptions {
    fn default() -> Self {
        Self {
            max_steps: MAX_STEPS,
            detail: RunDetail::Story,
            describe_failure: |step, _| step.failed.as_ref().map(ToString::to_string),
        }
    }
}

/// Plays the script of a scenario, waits until nothing changes any more, and judges the expectations.
pub fn run(scenario: &Arc<Scenario>, seed: Seed) -> RunReport {
    run_with(scenario, seed, RunOptions::default(), |_, _| ())
}

/// Plays a scenario as [`run`] does, and passes every fact to `on_fact`.
pub fn run_with(
    scenario: &Arc<Scenario>,
    seed: Seed,
    options: RunOptions,
    mut on_fact: impl FnMut(&Timeline, &Fact),
) -> RunReport {
    play(scenario, seed, options, &mut on_fact)
}

/// Not generic, so that it is compiled once, and in this crate.
fn play(
    scenario: &Arc<Scenario>,
    seed: Seed,
    options: RunOptions,
    on_fact: &mut dyn FnMut(&Timeline, &Fact),
) -> RunReport {
    let RunOptions {
        max_steps,
        detail,
        describe_failure,
    } = options;
    let facts = FactFeed {
        delivered: 0,
        on_fact,
    };
    let mut run = HeadlessRun {
        timeline: Timeline::new(Arc::clone(scenario), seed),
        max_steps,
        detail,
        facts,
    };
    let mut runner = ScriptRunner::new(Arc::clone(scenario));
    let mut failed_steps = 0;
    let mut findings = Vec::with_capacity(16);
    let mut said = Vec::with_capacity(16);
    let mut judged = Vec::new();
    let mut step_positions = Vec::with_capacity(scenario.script.len());
    let mut report = |line, what, verdict: Verdict| {
        if detail == RunDetail::Story || !verdict.holds() {
            findings.push(ExpectationResult {
                line,
                what,
                verdict,
            });
        }
    };
    // A claim of a lesson that is never false teaches nothing.
    let is_true = |step: &usize| scenario.lesson.is_some() && claim_holds(*step, &run.timeline);
    let mut always_true: Vec<usize> = (0..scenario.script.len()).filter(is_true).collect();
    loop {
        let next = runner.next();
        let Some(done) = run.perform_step(&mut runner) else {
            if let Some(step) = scenario.script.get(next) {
                let what = ExpectationName::Other(format!("step {} and all after it", next + 1));
                report(step.line, what, cut_off(&run.timeline));
            }
            break;
        };
        always_true.retain(|step| claim_holds(*step, &run.timeline));
        let at = run.timeline.position();
        let failure = describe_failure(&done, &run.timeline);
        said.extend(
            done.said
                .filter(|_| detail == RunDetail::Story)
                .map(|said| (at, said)),
        );
        judged.extend(done.judged.map(|choice| (done.step, choice)));
        step_positions.push(at);
        let number = done.step + 1;
        for (what, verdict) in done.verdicts {
            report(
                done.line,
                ExpectationName::PartOfStep(number, what),
                verdict,
            );
        }
        if failure.is_some() {
            failed_steps += 1;
            let what = ExpectationName::Other(format!("step {number}"));
            report(done.line, what, Verdict::from_evidence(failure, at));
        }
    }
    for step in always_true {
        let why = "it is true at every moment of the lesson, and so it teaches nothing; still true";
        let verdict = Verdict::from_evidence(Some(why.into()), run.timeline.position());
        report(
            scenario.script[step].line,
            ExpectationName::PartOfStep(step + 1, "the claim"),
            verdict,
        );
    }
    run.finish();
    let timeline = &run.timeline;
    let is_complete = timeline.position().step < max_steps;
    for (number, expectation) in (1..).zip(&scenario.expect) {
        let verdict = if is_complete {
            timeline.judge(&expectation.condition)
        } else {
            cut_off(timeline)
        };
        report(
            expectation.line,
            ExpectationName::Expectation(number),
            verdict,
        );
    }
    if !is_complete && scenario.expect.is_empty() && step_positions.len() == scenario.script.len() {
        report(
            0,
            ExpectationName::Other("the end of the run".into()),
            cut_off(timeline),
        );
    }
    RunReport {
        timeline: run.timeline,
        findings,
        said,
        judged,
        step_positions,
        failed_steps,
    }
}

/// True if [`run`] ended this line at its limit of steps.
pub fn is_cut_off(timeline: &Timeline) -> bool {
    timeline.position().step >= MAX_STEPS
}

/// The number of operations that the workload asks for in [`run`], on average. Steps that wait for a condition may add more.
pub fn workload_operations(scenario: &Scenario) -> u64 {
    let Some(workload) = &scenario.workload else {
        return 0;
    };
    let later = |time: SimTime, span: SimDuration| SimTime(time.0.saturating_add(span.0));
    let mut now = SimTime::ZERO;
    let mut stopped_at = None;
    for step in &scenario.script {
        now = match step.timing {
            StepTiming::At(at) | StepTiming::AtPosition(RunPosition { at, .. }) => now.max(at),
            StepTiming::After(span) => later(now, span),
            StepTiming::Next | StepTiming::Since { .. } | StepTiming::When(..) => now,
        };
        match step.action {
            StepAction::Pause(span) => now = later(now, span),
            StepAction::Do(Command::Workload(WorkloadSwitch::Stop)) => {
                stopped_at = stopped_at.or(Some(now));
            }
            _ => {}
        }
    }
    let after_script = if workload.max_operations.is_some() {
        REST_LIMIT
    } else {
        WORKLOAD_LIMIT
    };
    let end = workload.stop_at.unwrap_or(later(now, after_script));
    let end = stopped_at.map_or(end, |at| at.min(end));
    (end.0 / workload.mean_interval.0.max(1)).min(workload.max_operations.unwrap_or(u64::MAX))
}

/// False for a step without a claim.
fn claim_holds(step: usize, timeline: &Timeline) -> bool {
    let simulation = timeline.simulation();
    let claim = simulation.scenario().script[step].claim.as_ref();
    claim.is_some_and(|claim| timeline.meets(claim))
}

/// Replays a log up to `end` and passes every fact to `on_fact`.
pub fn replay(
    mut timeline: Timeline,
    (log, end): (&[LoggedCommand], RunPosition),
    on_fact: impl FnMut(&Timeline, &Fact),
) -> Timeline {
    let mut facts = FactFeed {
        delivered: 0,
        on_fact,
    };
    while timeline.replay_step(log, end) == Ok(true) {
        if timeline.position().step >= facts.delivered + DELIVERY_INTERVAL as u64 {
            facts.deliver(&timeline);
        }
    }
    facts.deliver(&timeline);
    timeline
}

fn cut_off(timeline: &Timeline) -> Verdict {
    let RunPosition { step, at } = timeline.position();
    Verdict::Unknown(format!(
        "the run was cut off at {at}, after {step} steps: it is too long"
    ))
}

/// Passes on new facts from the journal.
struct FactFeed<F> {
    /// The last step whose facts are delivered.
    delivered: u64,
    on_fact: F,
}

impl<F: FnMut(&Timeline, &Fact)> FactFeed<F> {
    fn deliver(&mut self, timeline: &Timeline) {
        timeline
            .journal()
            .visit_after(self.delivered, |fact| (self.on_fact)(timeline, fact));
        self.delivered = timeline.position().step;
    }
}

struct HeadlessRun<F> {
    timeline: Timeline,
    max_steps: u64,
    detail: RunDetail,
    facts: FactFeed<F>,
}

impl<F: FnMut(&Timeline, &Fact)> HeadlessRun<F> {
    /// `None` after the last step of the script, or if the run is cut off.
    fn perform_step(&mut self, runner: &mut ScriptRunner) -> Option<StepResult> {
        loop {
            let poll = runner.poll(&mut self.timeline);
            self.deliver();
            match poll {
                RunnerPoll::Pending(target) => self.reach(&target)?,
                RunnerPoll::StepDone(result) => return Some(result),
                RunnerPoll::Finished => return None,
            }
        }
    }

    /// Runs on until the target is reached or can no longer be; `None` if the run is cut off before. A second without
    /// events counts as a step.
    fn reach(&mut self, target: &RunTarget) -> Option<()> {
        let mut left = self.max_steps.saturating_sub(self.timeline.position().step);
        let mut is_over = target.state(&self.timeline).is_some();
        while !is_over {
            (left > 0).then_some(())?;
            let began = self.timeline.position();
            let until = if let RunTarget::Time(time) = target {
                *time
            } else {
                began.at + CHECK_INTERVAL
            };
            for _ in 0..DELIVERY_INTERVAL {
                let has_stepped = target.advance(&mut self.timeline, until);
                is_over = target.state(&self.timeline).is_some();
                if is_over || !has_stepped {
                    break;
                }
            }
            left = left.saturating_sub((self.timeline.position().step - began.step).max(1));
            self.deliver();
        }
        Some(())
    }

    fn until_settled(&self) -> RunTarget {
        RunTarget::Condition {
            condition: Condition::Settled,
            deadline: self.timeline.position().at + REST_LIMIT,
        }
    }

    /// Ends the workload, and runs on until nothing changes any more and every client has its answer.
    fn finish(&mut self) {
        let simulation = self.timeline.simulation();
        if simulation.workload_running() {
            let workload = simulation.scenario().workload.as_ref();
            let end = match simulation.workload_stops() {
                Some(end) => RunTarget::Time(end),
                None if workload.is_some_and(|workload| workload.max_operations.is_some()) => {
                    self.until_settled()
                }
                None => RunTarget::Time(simulation.position().at + WORKLOAD_LIMIT),
            };
            self.reach(&end);
        }
        if self.timeline.simulation().workload_running() {
            drop(self.timeline.apply(
                Command::Workload(WorkloadSwitch::Stop),
                CommandSource::Program,
            ));
            self.deliver();
        }
        self.reach(&self.until_settled());
        // A client without a timeout (WAIT 0) may never get its answer.
        while self.timeline.simulation().operations_with_timeout() > 0
            && self.timeline.position().step < self.max_steps
            && self.timeline.step_within(SimTime(u64::MAX))
        {
            self.deliver();
        }
        self.facts.deliver(&self.timeline);
    }

    fn deliver(&mut self) {
        let waiting = self.timeline.position().step - self.facts.delivered;
        if waiting > 0 && self.detail == RunDetail::Story || waiting >= DELIVERY_INTERVAL as u64 {
            self.facts.deliver(&self.timeline);
        }
    }
}
