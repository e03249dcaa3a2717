//! One run of a problem, in which every variable has a value.

use std::sync::Arc;

use laggard_preset::{
    DocumentErrors,
    document::{DocumentPath, PathSegment},
};
use laggard_run::{Player, Progress, Timeline, check::Verdict};
use laggard_sim::scenario::{PhoneAccess, Scenario};
use serde_yaml::Value;

use crate::{
    error::{Mistake, Within, setting_path},
    problem::{KnownResults, Problem},
    template::{Item, Scope, inline, words},
};

/// A run that takes more steps is too long for a student to wait for.
pub(crate) const MAX_STEPS: u64 = 200_000;

/// The parts of a preset.
#[derive(Debug, Clone)]
pub(crate) struct Experiment<'a> {
    known: &'a KnownResults,
    /// The lines of all sections but the title and the script.
    sections: Vec<String>,
    steps: Vec<Item>,
    /// The number of steps before the question.
    opening: usize,
}

impl<'a> Experiment<'a> {
    /// Returns the run up to the question.
    pub(crate) fn opening(problem: &'a Problem, scope: &Scope) -> Result<Self, Mistake> {
        let mut sections = Vec::new();
        let mut steps = Vec::new();
        for (name, section) in &problem.preset {
            let name = words(name).within("preset")?;
            let setting = format!("preset.{name}");
            if name == "script" {
                steps = scope.fill_list(section, &setting)?;
            } else {
                let section = scope.fill(section).within(&setting)?;
                sections.push(format!("{name}: {}", inline(&section)));
            }
        }
        Ok(Self {
            known: &problem.known,
            sections,
            opening: steps.len(),
            steps,
        })
    }

    /// Returns the whole run, with the steps after the question.
    pub(crate) fn new(problem: &'a Problem, scope: &Scope) -> Result<Self, Mistake> {
        let mut experiment = Self::opening(problem, scope)?;
        let then = scope.fill_list(&problem.then, "then")?;
        experiment.steps.extend(then);
        Ok(experiment)
    }

    /// Appends a step that was made from `setting`.
    pub(crate) fn push(&mut self, value: Value, setting: &str) {
        let origin = setting_path(setting);
        self.steps.push(Item { value, origin });
    }

    /// Returns true if both runs are the same up to the question.
    pub(crate) fn opens_like(&self, other: &Self) -> bool {
        self.sections == other.sections && self.opening_steps().eq(other.opening_steps())
    }

    fn opening_steps(&self) -> impl Iterator<Item = &Value> {
        self.steps[..self.opening].iter().map(|step| &step.value)
    }

    /// Returns the scenario of all steps.
    pub(crate) fn scenario(&self, title: &str) -> Result<Scenario, Mistake> {
        let text = self.preset_text(title, &[]);
        self.known
            .scenarios
            .get_or_compute(&text, || self.parse(&text, &[]))
    }

    /// Returns the preset of all steps. It expects the `conditions`.
    fn preset_text(&self, title: &str, conditions: &[Item]) -> String {
        let mut lines = vec![format!("title: {}", inline(&title.into()))];
        lines.extend(self.sections.iter().cloned());
        for (name, items) in [("script:", &self.steps[..]), ("expect:", conditions)] {
            if !items.is_empty() {
                lines.push(name.to_owned());
                lines.extend(
                    items
                        .iter()
                        .map(|item| format!("  - {}", inline(&item.value))),
                );
            }
        }
        lines.join("\n") + "\n"
    }

    fn parse(&self, text: &str, conditions: &[Item]) -> Result<Scenario, Mistake> {
        let scenario =
            laggard_preset::parse("the filled-in problem", text.as_bytes()).map_err(|errors| {
                let origin = self.origin_of(&errors, conditions);
                Mistake::InvalidPreset(errors).at(origin)
            })?;
        // A problem belongs to a lesson, in which phones only vote.
        Ok(Scenario {
            phones: PhoneAccess::Votes,
            ..scenario
        })
    }

    /// Returns the place in the problem from which the first wrong value of the preset comes.
    fn origin_of(&self, errors: &DocumentErrors, conditions: &[Item]) -> DocumentPath {
        let first = errors.list().first();
        let path = first.map_or(&[][..], |error| error.path.segments());
        if let [PathSegment::Key(list), PathSegment::Index(index), rest @ ..] = path {
            let item = match list.as_str() {
                "script" => self.steps.get(*index),
                "expect" => conditions.get(*index),
                _ => None,
            };
            if let Some(item) = item {
                return DocumentPath([item.origin.segments(), rest].concat());
            }
        }
        DocumentPath([setting_path("preset").segments(), path].concat())
    }

    /// Simulates all steps, and returns the index of the first condition that then holds.
    pub(crate) fn first_that_holds(&self, conditions: &[Item]) -> Result<Option<usize>, Mistake> {
        let text = self.preset_text("An experiment", conditions);
        self.known
            .verdicts
            .get_or_compute(&text, || self.judge(&text, conditions))
    }

    fn judge(&self, text: &str, conditions: &[Item]) -> Result<Option<usize>, Mistake> {
        let scenario = Arc::new(self.parse(text, conditions)?);
        let timeline = self.play(&scenario)?;
        for (index, (expected, item)) in scenario.expect.iter().zip(conditions).enumerate() {
            match timeline.judge(&expected.condition) {
                Verdict::Holds => return Ok(Some(index)),
                Verdict::Violated(_) => {}
                Verdict::Unknown(why) => return Err(failure(item, why)),
            }
        }
        Ok(None)
    }

    /// Runs the script, and stops at the instant of its last step, as the screen does.
    fn play(&self, scenario: &Arc<Scenario>) -> Result<Timeline, Mistake> {
        let mut timeline = Timeline::new(Arc::clone(scenario), scenario.seed);
        let mut player = Player::of_script(&timeline);
        let mut budget = MAX_STEPS;
        loop {
            match player.advance(&mut timeline, &mut budget) {
                Progress::Moved => {}
                Progress::ScriptEnded | Progress::Ended => return Ok(timeline),
                Progress::OutOfSteps | Progress::Halted(_) => break,
                Progress::StepDone(step) => {
                    if let Some(why) = step.failed {
                        return Err(self.failure_on(step.line, why.to_string()));
                    }
                    if step.verdicts.iter().any(|(_, verdict)| !verdict.holds()) {
                        return Err(self.failure_on(step.line, "its claim is false".into()));
                    }
                }
            }
        }
        let line = player
            .next_step()
            .map_or(0, |next| scenario.script[next].line);
        let why = "it takes too long, so use shorter pauses";
        Err(self.failure_on(line, why.into()))
    }

    /// Returns the failure of the step on this line of the filled-in preset.
    fn failure_on(&self, line: usize, why: String) -> Mistake {
        // The title, the sections and `script:` come before the first step.
        let first_line = self.sections.len() + 3;
        match self.steps.get(line.saturating_sub(first_line)) {
            Some(step) => failure(step, why),
            None => Mistake::FailedRun {
                step: String::new(),
                why,
            },
        }
    }
}

fn failure(item: &Item, why: String) -> Mistake {
    let step = inline(&item.value);
    Mistake::FailedRun { step, why }.at(item.origin.clone())
}
