//! `lesson`: what makes a preset a lesson of the course.

use serde::{Deserialize, de::IgnoredAny};

use super::{condition::ConditionConfig, either::schema, step::StepConfig};

/// The settings that make a preset a lesson of the course.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Lesson {
    /// How many minutes the lesson takes in a class.
    pub minutes: u32,
    /// What students will be able to predict after the lesson. The text completes "you can
    /// predict".
    pub predict: String,
    /// The rule to remember, in one or two quotable lines. The last page of a course lists its
    /// first sentence.
    pub rule: String,
    /// The glossary terms that the lesson introduces, spelled as in the help (`?`). Earlier lessons
    /// of a course must not use them.
    #[serde(default)]
    pub terms: Vec<String>,
    /// The limits of the rule: what it does not guarantee.
    pub beyond: Option<String>,
    /// The practice problems that follow the lesson. They also serve as its homework. Default:
    /// none.
    #[serde(default)]
    pub problems: Vec<ProblemEntry>,
    /// An exercise after the lesson. It starts from the lesson's initial state. Default: none.
    pub goal: Option<GoalConfig>,
}

/// An entry of `problems`. It is a template for other presets, which `laggard-practice` reads.
#[derive(Debug, Clone, PartialEq, Deserialize)]
pub struct ProblemEntry(IgnoredAny);

schema!(ProblemEntry, "ProblemEntry", _generator => {
    "description": "A problem as described in docs/problems.md, or the name of a built-in lesson \
                    whose problems are reused.",
    "anyOf": [{ "type": "string" }, { "type": "object", "additionalProperties": true }],
});

/// An exercise that students solve by themselves.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct GoalConfig {
    /// The task, in one sentence.
    pub say: String,
    /// The client that the student controls initially. Default: the first client.
    pub by: Option<String>,
    /// How many commands the student may give.
    pub actions: u32,
    /// The condition that completes the exercise.
    pub reached: ConditionConfig,
    /// Hints that are shown one at a time on request.
    #[serde(default)]
    pub hints: Vec<String>,
    /// Steps that solve the exercise. `check` runs them, but they are never shown on the screen.
    pub solution: Vec<StepConfig>,
}

impl From<&Lesson> for laggard_sim::scenario::Lesson {
    fn from(lesson: &Lesson) -> Self {
        Self {
            minutes: lesson.minutes,
            predict: lesson.predict.clone(),
            rule: lesson.rule.clone(),
            terms: lesson.terms.clone(),
            beyond: lesson.beyond.clone(),
        }
    }
}
