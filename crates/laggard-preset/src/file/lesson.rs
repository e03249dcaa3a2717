//! `lesson`: what makes a preset a lesson of the course.

use serde::Deserialize;

use super::{condition::ConditionConfig, step::StepConfig};

/// What makes a preset a lesson of the course.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Lesson {
    /// How many minutes it takes in a class.
    pub minutes: u32,
    /// What one can predict after it; goes on the words "you can predict".
    pub predict: String,
    /// What to remember of it, in a line or two that can be quoted. The last page of a course lists its first sentence.
    pub rule: String,
    /// Words of the field that it introduces, as help has them (`?`): no lesson before it in a course uses them.
    #[serde(default)]
    pub terms: Vec<String>,
    /// What that does not promise.
    pub beyond: Option<String>,
    /// What to bring about by oneself after it, from the beginning again. Default: nothing.
    pub goal: Option<GoalConfig>,
}

/// What to bring about by oneself.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct GoalConfig {
    /// What, in a sentence.
    pub say: String,
    /// The client as which one begins, at its replica. Default: the first.
    pub by: Option<String>,
    /// How many commands one may give.
    pub actions: u32,
    /// The condition that ends it.
    pub reached: ConditionConfig,
    /// What to try, one after the other, for those who ask.
    #[serde(default)]
    pub hints: Vec<String>,
    /// Steps that reach it from the beginning. `check` plays them; no screen shows them.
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
