//! Searches for words in any order. Help, the palette, the other lists and `laggard list` all use
//! this rule.

use std::sync::{LazyLock, OnceLock};

use laggard_sim::{
    SharedSort,
    action::{Command, NodeStatus},
    net::PartitionShape,
    scenario::StepAction,
};

use super::keys::{self, Action};
use crate::presets::{builtin_keywords, builtin_presets};

/// How well an entry matches a search. The best rank comes first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum MatchRank {
    /// The search is exactly the name of an action, a setting or a term.
    Exact,
    /// The entry's name contains all words.
    Name,
    /// The entry's text contains the words as a phrase.
    Phrase,
    /// Each word is in the entry's name or in its text.
    Words,
    /// Each word is in the sentences of a preset, or in its entry in a list of other things.
    Sentences,
}

/// Returns how well `name` and `text` match the search `wanted`, or `None` if a word is missing.
///
/// Parts of words match, case is ignored, and `cut-link` equals `cut link`.
pub(crate) fn match_rank(wanted: &str, name: &str, text: &str) -> Option<MatchRank> {
    rank_normalized(wanted, &normalize(name), &normalize(text))
}

/// Works like [`match_rank`] for a `name` and a `text` that [`normalize`] has already converted.
fn rank_normalized(wanted: &str, name: &str, text: &str) -> Option<MatchRank> {
    let words: Vec<String> = wanted
        .split_whitespace()
        .map(|word| normalize(word).trim_end().to_owned())
        .collect();
    if words.iter().all(|word| name.contains(word)) {
        Some(MatchRank::Name)
    } else if text.contains(&words.join(" ")) {
        Some(MatchRank::Phrase)
    } else if words
        .iter()
        .all(|word| name.contains(word) || text.contains(word))
    {
        Some(MatchRank::Words)
    } else {
        None
    }
}

/// Converts `text` to lower case, and turns a `-` or `_` after a word into a space.
/// A `-` by itself stays, because it is the name of a key.
fn normalize(text: &str) -> String {
    let mut normalized = text.to_lowercase();
    for joiner in ['-', '_'] {
        let places: Vec<usize> = normalized.match_indices(joiner).map(|(at, _)| at).collect();
        for at in places {
            if normalized[..at].ends_with(char::is_alphanumeric) {
                normalized.replace_range(at..=at, " ");
            }
        }
    }
    normalized
}

/// Returns the items that match, the best first. Items of the same rank keep their order.
pub(crate) fn ranked_matches<T>(
    items: impl Iterator<Item = T>,
    rank: impl Fn(&T) -> Option<MatchRank>,
) -> Vec<T> {
    let mut found: Vec<(MatchRank, T)> = items
        .filter_map(|item| Some((rank(&item)?, item)))
        .collect();
    found.shared_sort_by_key(|(rank, _)| *rank);
    found.into_iter().map(|(_, item)| item).collect()
}

/// A built-in preset, with the texts that a search looks at.
#[derive(Debug)]
pub(crate) struct SearchablePreset {
    pub(crate) name: &'static str,
    pub(crate) title: String,
    /// This needs the parsed preset, so it waits for the first search that looks beyond the title.
    contents: OnceLock<PresetContents>,
}

#[derive(Debug)]
struct PresetContents {
    /// The preset's settings with their values, and the commands of its script, normalized and one
    /// on each line.
    search_text: String,
    /// The preset's description and the sentences of its script, normalized.
    sentences: String,
}

impl PresetContents {
    fn read(name: &str) -> Self {
        let mut words = builtin_keywords(name);
        let mut sentences = Vec::new();
        // A test checks that every built-in preset loads, so an error cannot occur here.
        if let Ok(scenario) = crate::presets::find(name) {
            sentences.push(scenario.about);
            for step in scenario.script {
                sentences.extend(step.prompt().map(str::to_owned));
                if let StepAction::Do(command) = &step.action
                    && let Some(entry) = action_for(command).and_then(keys::entry)
                {
                    words.extend(entry.also.split(' ').map(str::to_owned));
                    words.insert(entry.name.to_owned());
                }
            }
        }
        let search_text = normalize(&words.into_iter().collect::<Vec<_>>().join("\n"));
        Self {
            search_text,
            sentences: normalize(&sentences.join("\n")),
        }
    }
}

impl SearchablePreset {
    fn contents(&self) -> &PresetContents {
        self.contents
            .get_or_init(|| PresetContents::read(self.name))
    }

    /// Returns the preset's settings with their values, and the commands of its script, normalized.
    #[cfg(feature = "native")]
    pub(crate) fn keywords(&self) -> impl Iterator<Item = &str> {
        self.contents().search_text.lines()
    }

    pub(crate) fn match_rank(&self, wanted: &str) -> Option<MatchRank> {
        let heading = normalize(&format!("{} {}", self.name, self.title));
        rank_normalized(wanted, &heading, "")
            .or_else(|| rank_normalized(wanted, &heading, &self.contents().search_text))
            .or_else(|| {
                rank_normalized(wanted, "", &self.contents().sentences)
                    .map(|_| MatchRank::Sentences)
            })
    }
}

/// Every built-in preset, in the order in which to learn them.
pub(crate) static PRESETS: LazyLock<Vec<SearchablePreset>> = LazyLock::new(|| {
    builtin_presets()
        .map(|(name, title)| SearchablePreset {
            name,
            title,
            contents: OnceLock::new(),
        })
        .collect()
});

/// Returns the action that issues `command`, so that a search for the action's names finds the
/// preset.
fn action_for(command: &Command) -> Option<Action> {
    match command {
        Command::Partition { shape, .. } => Some(match shape {
            PartitionShape::Groups(_)
            | PartitionShape::GroupsWithClients { .. }
            | PartitionShape::Isolate(_)
            | PartitionShape::Clients(_) => Action::Isolate,
            PartitionShape::Link(..) => Action::CutLink,
            PartitionShape::OneWay { .. } => Action::CutOneWay,
        }),
        // Only faults are indexed, not recoveries, because a script that contains a recovery also
        // contains the fault.
        Command::Fault(fault, _) if fault.info().status_after != NodeStatus::Up => {
            keys::named(fault.info().name)
        }
        Command::Skew { .. } => Some(Action::SkewClock),
        Command::Promote(..) => Some(Action::Promote),
        Command::Repair(_) => Some(Action::RepairNow),
        Command::Message { .. } | Command::DropNext(..) => Some(Action::Messages),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_word_counts_in_any_order_and_names_come_first() {
        let name = "cut-link";
        let text = "x Cut the picked link in both directions, or restore it.";
        for (wanted, how) in [
            ("", Some(MatchRank::Name)),
            ("link cu", Some(MatchRank::Name)),
            ("CUT_link", Some(MatchRank::Name)),
            ("cut-", Some(MatchRank::Name)),
            ("the picked link", Some(MatchRank::Phrase)),
            ("restore cu", Some(MatchRank::Words)),
            ("cut node", None),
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
