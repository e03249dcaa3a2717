//! One run of a problem, in which every variable has a value.

use std::sync::Arc;

use laggard_run::{Player, Progress, Timeline, check::Verdict};
use laggard_sim::scenario::Scenario;
use serde_yaml::Value;

use crate::{
    error::Mistake,
    problem::Problem,
    template::{Scope, flatten, inline, words},
};

/// A run that takes more steps is too long for a student to wait for.
const MAX_STEPS: u64 = 200_000;

/// The lines of a preset.
#[derive(Debug, Clone)]
pub(crate) struct Experiment {
    /// All sections but the title and the script.
    sections: Vec<String>,
    /// The steps before the question.
    pub(crate) before: Vec<String>,
    /// The steps after the question.
    pub(crate) after: Vec<String>,
}

impl Experiment {
    pub(crate) fn new(problem: &Problem, scope: &Scope) -> Result<Self, Mistake> {
        let steps = |list: Value| flatten(list).iter().map(inline).collect();
        let mut experiment = Self {
            sections: Vec::new(),
            before: Vec::new(),
            after: steps(scope.fill(&Value::Sequence(problem.then.clone()))?),
        };
        for (name, section) in &problem.preset {
            let section = scope.fill(section)?;
            if name == "script" {
                experiment.before = steps(section);
            } else {
                experiment
                    .sections
                    .push(format!("{}: {}", words(name)?, inline(&section)));
            }
        }
        Ok(experiment)
    }

    /// Returns the scenario of all steps. It expects the `conditions`.
    pub(crate) fn scenario(&self, title: &str, conditions: &[Value]) -> Result<Scenario, Mistake> {
        let mut lines = vec![format!("title: {}", inline(&title.into()))];
        lines.extend(self.sections.iter().cloned());
        let steps = [&self.before[..], &self.after[..]].concat();
        let conditions = conditions.iter().map(inline).collect();
        for (name, items) in [("script:", steps), ("expect:", conditions)] {
            if !items.is_empty() {
                lines.push(name.to_owned());
                lines.extend(items.iter().map(|item| format!("  - {item}")));
            }
        }
        let text = lines.join("\n") + "\n";
        laggard_preset::parse("the filled-in problem", text.as_bytes())
            .map_err(Mistake::InvalidPreset)
    }

    /// Plays all steps, and returns the index of the first condition that then holds.
    pub(crate) fn first_that_holds(&self, conditions: &[Value]) -> Result<Option<usize>, Mistake> {
        let scenario = Arc::new(self.scenario("An experiment", conditions)?);
        let timeline = play(&scenario)?;
        for (index, expected) in scenario.expect.iter().enumerate() {
            match timeline.judge(&expected.condition) {
                Verdict::Holds => return Ok(Some(index)),
                Verdict::Violated(_) => {}
                Verdict::Unknown(why) => return Err(failure(&scenario, expected.line, why)),
            }
        }
        Ok(None)
    }
}

/// Plays the script, and stops at the instant of its last step, as the screen does.
fn play(scenario: &Arc<Scenario>) -> Result<Timeline, Mistake> {
    let mut timeline = Timeline::new(Arc::clone(scenario), scenario.seed);
    let mut player = Player::of_script(&timeline);
    let mut budget = MAX_STEPS;
    loop {
        match player.advance(&mut timeline, &mut budget) {
            Progress::Moved => {}
            Progress::ScriptEnded | Progress::Ended => return Ok(timeline),
            Progress::OutOfSteps => break,
            Progress::StepDone(step) => {
                if let Some(why) = step.failed {
                    return Err(failure(scenario, step.line, why.to_string()));
                }
                if step.verdicts.iter().any(|(_, verdict)| !verdict.holds()) {
                    return Err(failure(scenario, step.line, "its claim is false".into()));
                }
            }
        }
    }
    let line = player
        .next_step()
        .map_or(0, |next| scenario.script[next].line);
    let why = "it takes too long, so use shorter pauses";
    Err(failure(scenario, line, why.into()))
}

fn failure(scenario: &Scenario, line: usize, why: String) -> Mistake {
    let step = scenario.text.lines().nth(line.saturating_sub(1));
    let step = step.unwrap_or_default().trim_start_matches([' ', '-']);
    Mistake::FailedRun {
        step: step.to_owned(),
        why,
    }
}
