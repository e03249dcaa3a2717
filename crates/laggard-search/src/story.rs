//! The random stories with which a program is graded (`docs/stories.md`).
//!
//! A story is a cluster and a list of episodes, each of which tests one requirement. An episode
//! ends its own faults and assumes nothing about the others. A right program therefore passes any
//! part of a story too, so that shrinking cannot invent a failure.
//!
//! ```text
//! stage, seed ─► plan ─► episodes ─► script ─► preset ─► run
//!                 ▲                                       │
//!                 └──────── a smaller plan ◄── failure ◄──┘
//! ```

mod episodes;
mod plan;
mod script;

use std::sync::Arc;

use laggard_explain::stage::{StageFailure, StageResult, play};
use laggard_preset::DEFAULT_LATENCY;
use laggard_sim::scenario::{Scenario, StoryRules};
use serde_json::json;
use serde_yaml::Value as Yaml;
use thiserror::Error;

use self::{plan::StoryPlan, script::ScriptWriter};
use crate::find::{PresetSections, SearchError, parse_like, yaml_section};

/// The number of seeds with which a smaller story is tried, because any change alters its delays.
const SHRINKING_SEEDS: u64 = 3;
/// The number of seeds with which the failing episode is tried alone. Such a run is cheap, and a
/// race may need many.
const EPISODE_SEEDS: u64 = 40;
/// Shrinking ends after it has played this many times the steps of the whole story. A limit in time
/// would give different stories on different machines.
const SHRINKING_EFFORT: usize = 30;

/// Draws the stories of one stage.
#[derive(Debug)]
pub struct Stories {
    stage: Arc<Scenario>,
    rules: StoryRules,
    sections: PresetSections,
    /// The `network` sections that the stories take in turn.
    networks: Vec<Yaml>,
}

/// Why a stage cannot give a story.
#[derive(Debug, Error)]
pub enum StoryError {
    /// The preset does not ask for stories.
    #[error("this preset has no random stories\nhelp: list their episodes under `stage.stories`")]
    NoStories,
    /// Something under `stage.stories` does not fit the cluster of a story.
    #[error("`stage.stories` does not fit every story: {0}")]
    Invalid(#[from] SearchError),
}

/// A story that the program fails.
struct FailedStory {
    plan: StoryPlan,
    preset: Arc<Scenario>,
    failure: Arc<StageFailure>,
}

impl Stories {
    /// Prepares the stories of `stage`. If it has a program, they get that too.
    ///
    /// # Errors
    /// Fails if the stage has no stories.
    pub fn new(stage: &Arc<Scenario>) -> Result<Self, StoryError> {
        let rules = stage.stage.as_ref().and_then(|stage| stage.stories.clone());
        let rules = rules.ok_or(StoryError::NoStories)?;
        let sections = PresetSections::of(stage)?;
        let mut networks = match sections.get("stage")["stories"]["networks"].as_sequence() {
            Some(networks) if !networks.is_empty() => networks.clone(),
            _ => vec![sections.get("network").clone()],
        };
        for network in networks.iter_mut().filter_map(Yaml::as_mapping_mut) {
            network.remove("links");
        }
        Ok(Self {
            stage: Arc::clone(stage),
            rules,
            sections,
            networks,
        })
    }

    /// Returns story `number` as a preset, which is to be played with its own seed. Consecutive
    /// numbers take each combination of a size and a network in turn.
    ///
    /// # Errors
    /// Fails if the stage's networks or expectations name something that the story lacks.
    pub fn draw(&self, number: u64) -> Result<Arc<Scenario>, StoryError> {
        self.preset(&self.plan(number), None)
    }

    /// Returns a short form of story `number` in which the stage's program breaks the same
    /// requirement. The search has a limit, so a rare failure may stay long. If the program does not
    /// fail the story, returns all of it.
    ///
    /// # Errors
    /// Fails as [`Self::draw`] does.
    pub fn shrink(&self, number: u64) -> Result<Arc<Scenario>, StoryError> {
        let whole = self.draw(number)?;
        let mut steps_left = SHRINKING_EFFORT * whole.script.len();
        let Some(mut failed) = self.try_plan(self.plan(number), &mut steps_left)? else {
            return Ok(whole);
        };
        while let Some(smaller) = self.find_smaller(&failed, &mut steps_left)? {
            failed = smaller;
        }
        let key = failed
            .failure
            .key
            .map(|key| &*failed.preset.keys[key.index()]);
        self.preset(&failed.plan, key)
    }

    fn plan(&self, number: u64) -> StoryPlan {
        StoryPlan::draw(&self.rules, self.networks.len(), number)
    }

    fn find_smaller(
        &self,
        failed: &FailedStory,
        steps_left: &mut usize,
    ) -> Result<Option<FailedStory>, StoryError> {
        for plan in self.candidates(failed) {
            if *steps_left == 0 {
                break;
            }
            if let Some(smaller) = self.try_plan(plan, steps_left)?
                && smaller.failure.kind == failed.failure.kind
            {
                return Ok(Some(smaller));
            }
        }
        Ok(None)
    }

    /// Returns plans that are smaller than that of `failed`, the most promising first.
    fn candidates(&self, failed: &FailedStory) -> Vec<StoryPlan> {
        let plan = &failed.plan;
        let mut candidates = Vec::new();
        if plan.episodes.len() > 1 {
            let last = plan.episode_of_step(failed.failure.step);
            if last + 1 < plan.episodes.len() {
                candidates.push(plan.with_episodes(&plan.episodes[..=last]));
            }
            let alone = plan.with_episodes(&plan.episodes[last..=last]);
            candidates.extend((0..EPISODE_SEEDS).map(|variant| alone.reseeded(variant)));
        }
        let smaller = plan.smaller_plans(&self.rules);
        for variant in 0..SHRINKING_SEEDS {
            candidates.extend(smaller.iter().map(|plan| plan.reseeded(variant)));
        }
        candidates
    }

    fn try_plan(
        &self,
        plan: StoryPlan,
        steps_left: &mut usize,
    ) -> Result<Option<FailedStory>, StoryError> {
        let preset = self.preset(&plan, None)?;
        *steps_left = steps_left.saturating_sub(preset.script.len());
        Ok(match play(&preset, preset.seed) {
            StageResult::Failed(failure) => Some(FailedStory {
                plan,
                preset,
                failure,
            }),
            StageResult::Passed | StageResult::NotGraded(_) => None,
        })
    }

    /// Writes `plan` as a preset whose cards show `key` first. A story needs a text, because the
    /// screen can save it and change its settings.
    fn preset(&self, plan: &StoryPlan, key: Option<&str>) -> Result<Arc<Scenario>, StoryError> {
        let network = &self.networks[plan.network];
        let latency = match &network["latency"] {
            Yaml::Null => json!(DEFAULT_LATENCY),
            latency => json!(latency),
        };
        let mut script = ScriptWriter::new(plan.replicas, plan.colors.clone(), latency);
        for episode in &plan.episodes {
            episode.write(&mut script);
        }
        let stage = self.sections.get("stage");
        let leaderless = json!({"n": plan.replicas, "timeout": self.stage.settings.timeout});
        let cluster =
            json!({"replicas": script.replica_names(), "replication": {"leaderless": leaderless}});
        let text = [
            yaml_section(
                "title",
                &format!("{}, story {}", self.stage.title, plan.number),
            ),
            yaml_section("seed", &plan.seed.0),
            yaml_section("key", &key),
            yaml_section("keys", &script.keys()),
            yaml_section("cluster", &cluster),
            yaml_section("network", network),
            yaml_section("clients", &script.clients()),
            yaml_section("script", &script.steps()),
            yaml_section("expect", &stage["stories"]["expect"]),
        ];
        Ok(Arc::new(parse_like(&self.stage, &text.concat())?))
    }
}

#[cfg(test)]
mod tests;
