//! Searches by words in any order. Help, the palette, every other list and `laggard list` use the same rule.

use std::sync::LazyLock;

use laggard_sim::{
    SharedSort,
    action::{Command, NodeStatus},
    net::PartitionShape,
    scenario::StepAction,
};

use super::registry::{self, Action};
use crate::presets::{builtin_keywords, builtin_presets};

/// How well a thing matches; the first is the best.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum MatchRank {
    /// The search is exactly the name of an action.
    Exact,
    /// Its name has all words.
    Name,
    /// Its text has the words in their order.
    Phrase,
    /// Each word is in its name or its text.
    Words,
    /// Each word is in the sentences of a preset.
    Sentences,
}

/// `None` if a word is missing. Parts of words match. Capitals make no difference, and `partition-link` is `partition link`.
pub fn match_rank(wanted: &str, name: &str, text: &str) -> Option<MatchRank> {
    let name = normalize(name);
    let text = normalize(text);
    let words: Vec<String> = wanted
        .split_whitespace()
        .map(|word| normalize(word).trim_end().to_owned())
        .collect();
    if words.iter().all(|word| name.contains(word)) {
        Some(MatchRank::Name)
    } else if text.contains(&words.join(" ")) {
        Some(MatchRank::Phrase)
    } else {
        words
            .iter()
            .all(|word| name.contains(word) || text.contains(word))
            .then_some(MatchRank::Words)
    }
}

/// In lower case, with a blank for `-` and `_` after a word. A `-` by itself is a key.
fn normalize(text: &str) -> String {
    let mut before = ' ';
    let joint = |c: char| {
        let follows_word = std::mem::replace(&mut before, c).is_alphanumeric();
        if matches!(c, '-' | '_') && follows_word {
            ' '
        } else {
            c
        }
    };
    text.to_lowercase().chars().map(joint).collect()
}

/// The things with a rank, the best first. Things of one rank keep their order.
pub fn ranked_matches<T>(
    things: impl Iterator<Item = T>,
    rank: impl Fn(&T) -> Option<MatchRank>,
) -> Vec<T> {
    let mut found: Vec<(MatchRank, T)> = things
        .filter_map(|thing| Some((rank(&thing)?, thing)))
        .collect();
    found.shared_sort_by_key(|(rank, _)| *rank);
    found.into_iter().map(|(_, thing)| thing).collect()
}

#[derive(Debug)]
pub struct SearchablePreset {
    pub name: &'static str,
    pub title: String,
    /// Its settings with their values, and the names of the commands in its script: one a line, normalized.
    pub search_text: String,
    /// Its description and the sentences of its script, normalized: what happens to people.
    sentences: String,
}

impl SearchablePreset {
    fn new((name, title): (&'static str, String)) -> Self {
        let mut words = builtin_keywords(name);
        let mut sentences = Vec::new();
        // A test reads all built-in presets.
        if let Ok(scenario) = crate::presets::find(name) {
            sentences.push(scenario.about);
            for step in scenario.script {
                sentences.extend(step.prompt().map(str::to_owned));
                if let StepAction::Do(command) = &step.action {
                    let entry = action_for(command).and_then(registry::entry);
                    let names = entry
                        .into_iter()
                        .flat_map(|it| it.also.split(' ').chain([it.name]));
                    words.extend(names.map(str::to_owned));
                }
            }
        }
        let search_text = normalize(&words.into_iter().collect::<Vec<_>>().join("\n"));
        Self {
            name,
            title,
            search_text,
            sentences: normalize(&sentences.join("\n")),
        }
    }

    pub fn match_rank(&self, wanted: &str) -> Option<MatchRank> {
        match_rank(
            wanted,
            &format!("{} {}", self.name, self.title),
            &self.search_text,
        )
        .or_else(|| match_rank(wanted, "", &self.sentences).map(|_| MatchRank::Sentences))
    }
}

/// Every built-in preset, in the order in which to learn them.
pub static PRESETS: LazyLock<Vec<SearchablePreset>> =
    LazyLock::new(|| builtin_presets().map(SearchablePreset::new).collect());

/// The action that gives a command, if a user may know the command by another name.
fn action_for(command: &Command) -> Option<Action> {
    match command {
        Command::Partition {
            shape: PartitionShape::Isolate(_),
            ..
        } => Some(Action::Isolate),
        Command::Partition {
            shape: PartitionShape::Link(..),
            ..
        } => Some(Action::PartitionLink),
        Command::Partition { .. } => Some(Action::Groups),
        // A recovery is found by its fault.
        Command::Fault(fault, _) if fault.info().status_after != NodeStatus::Up => {
            registry::named(fault.info().name)
        }
        Command::Skew { .. } => Some(Action::SkewClock),
        Command::Promote(..) => Some(Action::Promote),
        Command::Repair(_) => Some(Action::RepairNow),
        Command::Message { .. } => Some(Action::Messages),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_word_counts_in_any_order_and_names_come_first() {
        let name = "partition-link";
        let text = "x Partition the link from the selected replica to a second one.";
        for (wanted, how) in [
            ("", Some(MatchRank::Name)),
            ("link part", Some(MatchRank::Name)),
            ("PARTITION_link", Some(MatchRank::Name)),
            ("partition-", Some(MatchRank::Name)),
            ("the link from", Some(MatchRank::Phrase)),
            ("second part", Some(MatchRank::Words)),
            ("part node", None),
            ("-", None),
        ] {
            assert_eq!(match_rank(wanted, name, text), how, "{wanted:?}");
        }
        assert_eq!(
            match_rank("-", "less latency", "- Less latency on every link."),
            Some(MatchRank::Phrase)
        );
        assert_eq!(
            match_rank("ctrl-p", "palette", ": Ctrl-P"),
            Some(MatchRank::Phrase)
        );
    }
}
