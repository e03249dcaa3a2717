//! The built-in presets as lists show them: their groups, the words that find them, and their
//! previews. Only a preview parses or plays a preset, so a list opens at once.

use std::{
    cmp::Reverse,
    collections::BTreeSet,
    sync::{Arc, LazyLock, OnceLock},
};

use laggard_preset::{
    file::Citation,
    terms::{GlossaryTerm, TERMS},
};
use laggard_run::script::LessonPrompt;
use laggard_sim::{KeyId, Simulation, scenario::Scenario};
use laggard_support::text::{join, pluralize};
use laggard_view::{Snapshot, paused_snapshot};

use super::word_search::{MatchRank, Query, SearchWords};
use crate::{
    course::parts::Part,
    presets::{builtin_presets, builtin_scenario, builtin_text},
};

/// The first preset and the heading of each group, apart from the parts of the course.
const GROUPS: [(&str, &str); 9] = [
    ("favorite-color", "A first example"),
    ("lab-1", "The lab: write a replica (--program)"),
    ("cart", "Partitions, quorums and conflicts"),
    (
        "riak-siblings",
        "Riak, CouchDB, Dynamo, Cassandra and DynamoDB",
    ),
    ("clock-skew", "Clocks, sessions and lost messages"),
    ("postgres-saved-profile", "SQL replicas and caches"),
    ("redis-wait", "Redis, MongoDB and chain replication"),
    ("dynamodb-global", "Stores in several regions"),
    ("sixty-four", "Large clusters"),
];

/// Every built-in preset, in the order in which to learn them.
pub static PRESETS: LazyLock<Vec<SearchablePreset>> = LazyLock::new(|| {
    builtin_presets()
        .map(|(name, title)| SearchablePreset {
            name,
            title,
            words: OnceLock::new(),
            picture: OnceLock::new(),
        })
        .collect()
});

/// A built-in preset. Its words and its picture are computed on first use.
#[derive(Debug)]
pub struct SearchablePreset {
    pub name: &'static str,
    pub title: String,
    words: OnceLock<SearchWords>,
    picture: OnceLock<Snapshot>,
}

impl SearchablePreset {
    pub(crate) fn named(name: &str) -> Option<&'static Self> {
        PRESETS.iter().find(|preset| preset.name == name)
    }

    pub fn match_rank(&self, query: &Query) -> Option<MatchRank> {
        self.words.get_or_init(|| self.read_words()).rank(query)
    }

    /// Returns the published examples that the preset retells.
    pub fn citations(&self) -> Vec<Citation> {
        Citation::all_in(builtin_text(self.name).unwrap_or_default())
    }

    /// Returns the citations that have all words of `query`.
    #[cfg(feature = "native")]
    pub fn citations_matching(&self, query: &Query) -> Vec<Citation> {
        let mut citations = self.citations();
        citations.retain(|citation| is_cited(citation, query) && !query.text().is_empty());
        citations
    }

    /// Returns what the preset is about, what it retells, what a lesson teaches, and the name and size of the preset.
    pub(crate) fn description(&self) -> Vec<String> {
        let scenario = self.scenario();
        let mut about = scenario.about.trim().to_owned();
        let mut details = vec![
            self.name.to_owned(),
            pluralize(scenario.replicas.len() as u64, "replica"),
        ];
        if let Some(lesson) = &scenario.lesson {
            about = format!("{about} You will learn to predict {}.", lesson.predict);
            details.push(format!("{} min", lesson.minutes));
        }
        let mut paragraphs = vec![about];
        if let [first, others @ ..] = &self.citations()[..] {
            // A narrow preview has room for only one whole citation.
            let authors = others.iter().filter_map(|it| it.source.split(',').next());
            let mut text = format!("Retells {first}.");
            if !others.is_empty() {
                text = format!(
                    "{text} Also in {}.",
                    join(authors, "; ").trim_end_matches('.')
                );
            }
            paragraphs.push(text);
        }
        paragraphs.push(details.join(" · "));
        paragraphs
    }

    /// Returns the run at the first step at which its replicas differ most. No step after a
    /// question is chosen, because it could give the answer away.
    pub(crate) fn picture(&self) -> &Snapshot {
        self.picture.get_or_init(|| {
            let scenario = Arc::new(self.scenario().clone());
            let report = laggard_explain::run(&scenario, scenario.seed, |_, _| {});
            let mut prompts = report.said.iter();
            let question =
                prompts.find(|(_, prompt)| matches!(prompt, LessonPrompt::Question { .. }));
            let end = question.map_or(report.timeline.end(), |(at, _)| *at);

            let mut timeline = report.timeline.restarted();
            let steps = report.step_positions.iter().filter(|at| **at <= end);
            let best = steps.min_by_key(|at| {
                timeline.replay_to(&report.timeline, **at);
                Reverse(count_states(timeline.simulation(), scenario.focus))
            });
            let mut timeline = report.timeline.restarted();
            timeline.replay_to(&report.timeline, best.copied().unwrap_or_default());
            paused_snapshot(&timeline, scenario.focus, None)
        })
    }

    /// Returns false if the `open` preset has a program with which this one cannot run.
    pub(crate) fn can_replace(&self, open: &Scenario) -> bool {
        open.settings.program().is_none() || self.scenario().clone().with_program_of(open).is_ok()
    }

    fn scenario(&self) -> &'static Scenario {
        builtin_scenario(self.name).expect("the name is that of a built-in preset")
    }

    /// Collects the terms that the preset shows, its settings and commands, and its sentences.
    fn read_words(&self) -> SearchWords {
        let lines = builtin_text(self.name).unwrap_or_default().lines();
        let lines = lines.filter(|line| !line.trim_start().starts_with('#'));
        let mut keys: BTreeSet<&str> = lines
            .clone()
            .flat_map(|line| line.split([' ', '{']))
            .filter_map(|word| word.strip_suffix(':'))
            .collect();
        // These steps make partitions too, so a search for "partition" must find them.
        if keys.contains("isolate") || keys.contains("cut") {
            keys.insert("partition");
        }
        let terms = TERMS.iter().filter(|term| term.preset == Some(self.name));
        let citations = self.citations();
        let whole: Vec<String> = citations.iter().map(keywords_of).collect();
        SearchWords::new([self.name, &self.title], &join(keys, " "))
            .with_keywords(whole.iter().map(String::as_str))
            .with_keywords(citations.iter().map(|citation| &*citation.example))
            .with_keywords(terms.flat_map(GlossaryTerm::search_words))
            .with_details(lines)
    }
}

/// Returns true if the citation has all words of `query`.
#[cfg(feature = "native")]
pub fn is_cited(citation: &Citation, query: &Query) -> bool {
    let words = SearchWords::default().with_keywords([&*keywords_of(citation)]);
    words.rank(query).is_some()
}

/// Returns the words that find a citation. A figure such as 5-4 is in chapter 5.
fn keywords_of(citation: &Citation) -> String {
    let has_chapter = citation.place.as_ref().is_some_and(|it| it.contains('-'));
    format!("{citation}{}", if has_chapter { " chapter" } else { "" })
}

/// Returns the heading of the group that begins with this preset, if one does.
pub fn heading_before(preset: &str) -> Option<String> {
    if let Some((_, heading)) = GROUPS.iter().find(|(first, _)| *first == preset) {
        return Some((*heading).to_owned());
    }
    let part = Part::all()
        .into_iter()
        .find(|part| part.lessons[0] == preset)?;
    Some(format!("The course, part {}: {}", part.number, part.title))
}

/// Returns the number of different states that the owners of `key` hold.
fn count_states(simulation: &Simulation, key: KeyId) -> usize {
    let mut states = Vec::new();
    for node in simulation.owners(key) {
        let held = simulation.held(node, key);
        if !states.contains(&held) {
            states.push(held);
        }
    }
    states.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_group_is_listed_and_those_of_the_course_have_only_lessons() {
        let mut headings = Vec::new();
        for (name, _) in builtin_presets() {
            headings.extend(heading_before(name));
            let heading = headings.last().expect("a group");
            assert_eq!(
                heading.starts_with("The course"),
                name.starts_with("lesson-"),
                "{name}"
            );
        }
        assert_eq!(headings.len(), GROUPS.len() + Part::all().len());
    }
}
