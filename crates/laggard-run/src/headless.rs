//! Plays a scenario without a screen: performs its script, waits until nothing changes any more,
//! and judges its expectations.

use std::{fmt, sync::Arc};

use laggard_sim::{
    Fact, RunPosition, Seed, SimDuration, SimTime,
    action::{Command, WorkloadSwitch},
    scenario::{Scenario, StepAction, StepTiming},
    work,
};

use crate::{
    check::{Evidence, Verdict},
    player::{COUNTED_WORKLOAD_LIMIT, Player, Progress, WORKLOAD_LIMIT},
    requirement::{breaks_requirement, wait_breaks_requirement},
    script::{JudgedChoice, LessonPrompt, StepFailure, StepPart, StepResult},
    timeline::{LoggedCommand, QuietTime, Timeline},
};

/// The result of [`run`]: the finished timeline and the verdicts on the scenario's expectations.
#[derive(Debug)]
pub struct RunReport {
    /// The finished run. Its [ledger](Timeline::ledger) has the lost writes and all other
    /// anomalies.
    pub timeline: Timeline,
    /// The verdicts on the claims and answers of the script, then those on the expectations.
    pub findings: Vec<ExpectationResult>,
    /// The checks that describe the [original](Scenario::original) run and hold there, but not in this
    /// one. They are not among the findings, and do not affect the outcome.
    pub changed: Vec<ExpectationResult>,
    /// The sentences of the script, each with the position that the run had reached when all
    /// earlier steps were done.
    pub said: Vec<(RunPosition, LessonPrompt)>,
    /// Each `judge` step, and the choice with which it has answered.
    pub judged: Vec<JudgedChoice>,
    /// The positions after each performed step.
    pub step_positions: Vec<RunPosition>,
    /// The number of steps that were refused, or whose condition never held.
    pub failed_steps: u64,
}

/// The verdict on one claim, answer, expectation or step of a scenario.
#[derive(Debug)]
pub struct ExpectationResult {
    /// The line of the preset, or `None` if no line of a file states the check.
    pub line: Option<usize>,
    /// What was judged.
    pub what: ExpectationName,
    /// Whether it held.
    pub verdict: Verdict,
}

/// Names the claim, answer, expectation or step. Numbers count from 1.
#[derive(Debug)]
pub enum ExpectationName {
    /// The claim or the answer of a step.
    PartOfStep {
        /// The number of the step.
        step: usize,
        /// The part that was judged.
        part: StepPart,
    },
    /// The number of an entry under `expect`.
    Expectation(usize),
    /// Anything else, by its description.
    Other(String),
}

impl fmt::Display for ExpectationName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::PartOfStep { step, part } => write!(f, "step {step}, {part}"),
            Self::Expectation(number) => write!(f, "expectation {number}"),
            Self::Other(name) => f.write_str(name),
        }
    }
}

impl ExpectationResult {
    /// Creates a result for something that is neither a step nor an expectation of the preset.
    pub fn other(line: Option<usize>, what: &str, verdict: Verdict) -> Self {
        Self::new(line, ExpectationName::Other(what.into()), verdict)
    }

    fn new(line: Option<usize>, what: ExpectationName, verdict: Verdict) -> Self {
        // A scenario gives line 0 to the steps that do not come from a file.
        let line = line.filter(|line| *line > 0);
        Self {
            line,
            what,
            verdict,
        }
    }
}

/// The verdict on a run as a whole. The worse of two outcomes is their `max`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outcome {
    /// Every check holds.
    Holds,
    /// No check is violated, but at least one could not be decided.
    Unknown,
    /// At least one check is violated.
    Violated,
}

impl RunReport {
    /// Returns the worst verdict among the findings.
    pub fn outcome(&self) -> Outcome {
        let outcomes = self.findings.iter().map(|finding| match finding.verdict {
            Verdict::Holds => Outcome::Holds,
            Verdict::Unknown(_) => Outcome::Unknown,
            Verdict::Violated(_) => Outcome::Violated,
        });
        outcomes.max().unwrap_or(Outcome::Holds)
    }
}

/// The default limit for steps. A long pause can hold any number of idle gossip rounds.
const MAX_STEPS: u64 = 5_000_000;
/// Facts are delivered after this many steps: before the fact log drops them, and while the ledger remembers their
/// writes.
const DELIVERY_INTERVAL: usize = 64;

/// How much a [`RunReport`] contains, and how promptly facts are passed on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RunDetail {
    /// Works like [`Self::Story`], but also has the facts about every heartbeat. The run therefore
    /// never passes over quiet time.
    Trace,
    /// Reports every finding. Each fact is passed on before the next step of the script, so the
    /// caller can inspect the state that it led to.
    Story,
    /// Reports only the findings that do not hold, and passes facts on in larger batches.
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
    play_and_compare(scenario, seed, options, &mut on_fact)
}

/// Identifies a check in both a preset and its changed form, which may have further steps.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum CheckId {
    /// The claim that follows this number of other claims.
    Claim(usize),
    /// The wait for a condition on this line.
    Wait(usize),
    /// The expectation with this number.
    Expectation(usize),
}

/// A check that did not hold.
struct UnmetCheck {
    id: CheckId,
    /// Its index among the findings.
    finding: usize,
    /// True if it forbids something bad that has occurred, or may have.
    is_required: bool,
}

/// Does the work of [`run_with`]. It is not generic, so it is compiled only once.
fn play_and_compare(
    scenario: &Arc<Scenario>,
    seed: Seed,
    options: RunOptions,
    on_fact: &mut dyn FnMut(&Timeline, &Fact),
) -> RunReport {
    let (mut report, mut unmet) = play(scenario, seed, options, on_fact);
    unmet.retain(|check| !check.is_required);
    if !unmet.is_empty()
        && !work::is_spent()
        && let Some(original) = &scenario.original
        && let Ok(original) = Scenario::clone(original).with_program_of(scenario)
    {
        // The seed may be among the overridden settings.
        let seed = if seed == scenario.seed {
            original.seed
        } else {
            seed
        };
        let expectations = original.expect.len();
        let options = RunOptions {
            detail: RunDetail::Figures,
            ..options
        };
        let (_, unmet_before) = play(&Arc::new(original), seed, options, &mut |_, _| ());
        for check in unmet.iter().rev() {
            if work::is_spent() {
                let why =
                    "the limit on work was reached before the unchanged run could be compared";
                report.findings[check.finding].verdict = Verdict::Unknown(why.into());
                continue;
            }
            let is_new = matches!(check.id, CheckId::Expectation(number) if number > expectations);
            if !is_new && unmet_before.iter().all(|before| before.id != check.id) {
                report.changed.push(report.findings.remove(check.finding));
            }
        }
        report.changed.reverse();
    }
    report
}

fn play(
    scenario: &Arc<Scenario>,
    seed: Seed,
    options: RunOptions,
    on_fact: &mut dyn FnMut(&Timeline, &Fact),
) -> (RunReport, Vec<UnmetCheck>) {
    let timeline = Timeline::new(Arc::clone(scenario), seed);
    let mut run = HeadlessRun {
        player: Player::of_script(&timeline).with_stride(DELIVERY_INTERVAL),
        timeline,
        options,
        facts: FactFeed {
            delivered: 0,
            on_fact,
        },
        unmet: Vec::new(),
        findings: Vec::with_capacity(16),
        said: Vec::with_capacity(16),
        judged: Vec::new(),
        step_positions: Vec::with_capacity(scenario.script.len()),
        failed_steps: 0,
    };
    run.timeline.set_quiet_time(match options.detail {
        RunDetail::Trace => QuietTime::Perform,
        RunDetail::Story => QuietTime::PassUnseen,
        RunDetail::Figures => QuietTime::PassAll,
    });
    run.play_script(scenario);
    run.finish();
    run.judge_expectations(scenario);

    let report = RunReport {
        timeline: run.timeline,
        findings: run.findings,
        changed: Vec::new(),
        said: run.said,
        judged: run.judged,
        step_positions: run.step_positions,
        failed_steps: run.failed_steps,
    };
    (report, run.unmet)
}

/// Returns true if [`run`] stopped this timeline at its limit of steps or of [`work`], because messages piled up,
/// or because its program failed.
pub fn is_cut_off(timeline: &Timeline) -> bool {
    timeline.simulation().performed_steps() >= MAX_STEPS || timeline.halt().is_some()
}

/// Returns the average number of operations that the workload submits in [`run`]. Steps that wait
/// for a condition may add more.
pub fn workload_operations(scenario: &Scenario) -> u64 {
    let Some(workload) = &scenario.workload else {
        return 0;
    };
    let later = |time: SimTime, span: SimDuration| SimTime(time.0.saturating_add(span.0));

    let mut now = SimTime::ZERO;
    let mut stopped_at = None;
    for step in &scenario.script {
        now = match step.timing {
            StepTiming::At(at) | StepTiming::AtPosition(RunPosition { time: at, .. }) => {
                now.max(at)
            }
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
        COUNTED_WORKLOAD_LIMIT
    } else {
        WORKLOAD_LIMIT
    };
    let end = workload.stop_at.unwrap_or(later(now, after_script));
    let end = stopped_at.map_or(end, |at| at.min(end));
    (end.0 / workload.mean_interval.0.max(1)).min(workload.max_operations.unwrap_or(u64::MAX))
}

/// Returns true if the step has a claim, and the claim holds at the playhead.
fn claim_holds(step: usize, timeline: &Timeline) -> bool {
    let simulation = timeline.simulation();
    let claim = simulation.scenario().script[step].claim.as_ref();
    claim.is_some_and(|claim| timeline.meets(claim))
}

/// Replays a log up to `end` and passes every fact to `on_fact`.
pub fn replay(
    mut timeline: Timeline,
    log: &[LoggedCommand],
    end: RunPosition,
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
    let at = timeline.position().time;
    let simulation = timeline.simulation();
    if let Some(flood) = simulation.flood() {
        let remedy = flood.remedy();
        return Verdict::Unknown(format!(
            "the run was cut off at {at}, because {flood}; {remedy}"
        ));
    }
    if work::is_spent() {
        return Verdict::Unknown(format!(
            "the run reached the limit on work, and was cut off at {at}"
        ));
    }
    let step = simulation.performed_steps();
    Verdict::Unknown(format!(
        "the run is too long, and was cut off at {at} after {step} steps"
    ))
}

/// Passes on new facts from the fact log.
struct FactFeed<F> {
    /// The last step whose facts are delivered.
    delivered: u64,
    on_fact: F,
}

impl<F: FnMut(&Timeline, &Fact)> FactFeed<F> {
    fn deliver(&mut self, timeline: &Timeline) {
        timeline
            .fact_log()
            .visit_after(self.delivered, |fact| (self.on_fact)(timeline, fact));
        self.delivered = timeline.position().step;
    }
}

/// A run in progress. The last five fields are moved into its [`RunReport`].
struct HeadlessRun<F> {
    player: Player,
    timeline: Timeline,
    options: RunOptions,
    facts: FactFeed<F>,
    unmet: Vec<UnmetCheck>,
    findings: Vec<ExpectationResult>,
    said: Vec<(RunPosition, LessonPrompt)>,
    judged: Vec<JudgedChoice>,
    step_positions: Vec<RunPosition>,
    failed_steps: u64,
}

impl<F: FnMut(&Timeline, &Fact)> HeadlessRun<F> {
    fn play_script(&mut self, scenario: &Scenario) {
        // A claim of a lesson that is never false teaches nothing, so it is reported.
        let mut always_true: Vec<usize> = Vec::new();
        if scenario.lesson.is_some() {
            let steps = 0..scenario.script.len();
            always_true.extend(steps.filter(|step| claim_holds(*step, &self.timeline)));
        }

        while let Progress::StepDone(result) = self.play_on() {
            if self.timeline.simulation().program_failure().is_some() {
                break;
            }
            always_true.retain(|step| claim_holds(*step, &self.timeline));
            self.record_step(result);
        }

        if let Some(next) = self.player.next_step() {
            if self.timeline.simulation().program_failure().is_none() {
                let what = ExpectationName::Other(format!("step {} and all after it", next + 1));
                self.report(
                    Some(scenario.script[next].line),
                    what,
                    cut_off(&self.timeline),
                );
            }
            self.player.give_up_waiting(&self.timeline);
        }
        for step in always_true {
            let why =
                "it is true at every moment of the lesson, and so it teaches nothing; still true";
            let verdict = Verdict::from_evidence(Some(why.into()), self.timeline.position());
            let what = ExpectationName::PartOfStep {
                step: step + 1,
                part: StepPart::Claim,
            };
            self.report(Some(scenario.script[step].line), what, verdict);
        }
    }

    fn record_step(&mut self, result: StepResult) {
        let at = self.timeline.position();
        let failure = (self.options.describe_failure)(&result, &self.timeline);
        self.step_positions.push(at);
        if self.options.detail != RunDetail::Figures
            && let Some(prompt) = result.said
        {
            self.said.push((at, prompt));
        }
        if let Some(choice) = result.judged {
            self.judged.push(JudgedChoice {
                step: result.step,
                choice,
            });
        }

        let number = result.step + 1;
        for (part, mut verdict) in result.verdicts {
            if work::is_spent() {
                verdict = cut_off(&self.timeline);
            }
            if part == StepPart::Claim && !verdict.holds() {
                let earlier = &self.timeline.simulation().scenario().script[..result.step];
                let claims = earlier.iter().filter(|step| step.claim.is_some()).count();
                self.note_unmet(CheckId::Claim(claims), false);
            }
            let what = ExpectationName::PartOfStep { step: number, part };
            self.report(Some(result.line), what, verdict);
        }
        if failure.is_some() && !work::is_spent() {
            self.failed_steps += 1;
            if let Some(StepFailure::ConditionNeverHeld { condition, .. }) = &result.failed {
                let is_required = wait_breaks_requirement(condition, &self.timeline);
                self.note_unmet(CheckId::Wait(result.line), is_required);
            }
            let what = ExpectationName::Other(format!("step {number}"));
            self.report(Some(result.line), what, Verdict::from_evidence(failure, at));
        }
    }

    fn judge_expectations(&mut self, scenario: &Scenario) {
        // The failure of a program is the only finding from then on.
        let simulation = self.timeline.simulation();
        if let Some(failure) = simulation.program_failure() {
            let what = format!("the program at {}", simulation.names().node(failure.node));
            let evidence = Evidence::new(self.timeline.position(), failure.to_string());
            let verdict = Verdict::violated(vec![evidence]);
            return self.report(None, ExpectationName::Other(what), verdict);
        }
        let mut is_complete = self.steps_left() > 0;
        for (number, expectation) in (1..).zip(&scenario.expect) {
            let verdict = is_complete.then(|| self.timeline.judge(&expectation.condition));
            is_complete &= !work::is_spent();
            let verdict = match verdict {
                Some(verdict) if is_complete => verdict,
                _ => cut_off(&self.timeline),
            };
            if !verdict.holds() {
                let is_required =
                    !is_complete || breaks_requirement(&expectation.condition, &self.timeline);
                self.note_unmet(CheckId::Expectation(number), is_required);
            }
            let what = ExpectationName::Expectation(number);
            self.report(Some(expectation.line), what, verdict);
        }

        // Report the cut-off here if no step and no expectation has done so.
        let is_script_done = self.step_positions.len() == scenario.script.len();
        if !is_complete && is_script_done && scenario.expect.is_empty() {
            let what = ExpectationName::Other("the end of the run".into());
            self.report(None, what, cut_off(&self.timeline));
        }
    }

    /// Notes that the next finding is about a check that did not hold.
    fn note_unmet(&mut self, id: CheckId, is_required: bool) {
        self.unmet.push(UnmetCheck {
            id,
            finding: self.findings.len(),
            is_required,
        });
    }

    fn report(&mut self, line: Option<usize>, what: ExpectationName, verdict: Verdict) {
        if self.options.detail != RunDetail::Figures || !verdict.holds() {
            self.findings
                .push(ExpectationResult::new(line, what, verdict));
        }
    }

    /// Plays on until something other than a plain move happens.
    fn play_on(&mut self) -> Progress {
        let mut budget = self.steps_left();
        loop {
            let progress = self.player.advance(&mut self.timeline, &mut budget);
            self.deliver();
            if !matches!(progress, Progress::Moved) {
                return progress;
            }
        }
    }

    /// Returns how many more steps the run may take, which is none once it is halted or out of work.
    fn steps_left(&self) -> u64 {
        if self.timeline.halt().is_some() {
            return 0;
        }
        let performed = self.timeline.simulation().performed_steps();
        self.options.max_steps.saturating_sub(performed)
    }

    /// Plays the end of the run. A run that is cut off still stops its workload.
    fn finish(&mut self) {
        while matches!(self.play_on(), Progress::OutOfSteps | Progress::Halted(_)) {
            self.player.give_up_waiting(&self.timeline);
        }
        self.facts.deliver(&self.timeline);
    }

    fn deliver(&mut self) {
        let waiting = self.timeline.position().step - self.facts.delivered;
        let is_prompt = self.options.detail != RunDetail::Figures;
        if (is_prompt && waiting > 0) || waiting >= DELIVERY_INTERVAL as u64 {
            self.facts.deliver(&self.timeline);
        }
    }
}
