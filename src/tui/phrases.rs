//! Reads a phrase of everyday words, such as "bring lima back". The words and their meanings are
//! data in `phrases.yaml`. Nothing here knows what a run allows.

mod words;

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    ptr,
    sync::LazyLock,
};

use laggard_sim::SharedSort;
use serde::Deserialize;
pub(crate) use words::{Word, WordKind, split_words};

use super::word_search::{MatchRank, Query, SearchWords, stem};

/// A phrase with more unknown words than this is not understood. A value may have as many.
const MAX_UNKNOWN_WORDS: usize = 3;

static VOCABULARY: LazyLock<Vocabulary> = LazyLock::new(|| {
    let file = serde_yaml::from_str(include_str!("phrases.yaml"));
    Vocabulary::new(&file.expect("the embedded phrases are valid YAML"))
});

/// One way to understand a phrase.
#[derive(Debug)]
pub(crate) struct Reading<'a> {
    /// The names of what may be meant, the likeliest first.
    pub(crate) means: &'static [String],
    /// The words that are neither fillers nor part of the pattern.
    pub(crate) rest: Vec<&'a Word>,
    /// The words that the pattern takes as a value.
    pub(crate) value: Vec<&'a Word>,
    /// False if the phrase has unknown words, so that it may also be a term or a name.
    pub(crate) is_certain: bool,
    unknown_count: usize,
    matched_count: usize,
}

/// Returns the ways to understand `words` as a wish, the best first.
pub(crate) fn readings(words: &[Word]) -> Vec<Reading<'_>> {
    let mut readings = Vec::new();
    for rule in &VOCABULARY.wishes {
        readings.extend((rule.patterns.iter()).filter_map(|it| it.read(words, &rule.means)));
    }
    readings.shared_sort_by_key(|it| (it.unknown_count, !it.is_certain, Reverse(it.matched_count)));
    readings
}

/// Returns the label of the setting for which `words` are another name.
pub(crate) fn setting_named(words: &[&Word]) -> Option<&'static str> {
    let is_name = |pattern: &Pattern| {
        pattern
            .unmatched(words.iter().copied())
            .is_some_and(|rest| {
                rest.iter()
                    .all(|word| word.is_filler() || word.is_in_group("replica"))
            })
    };
    let mut rules = VOCABULARY.settings.iter();
    Some(&rules.find(|rule| rule.patterns.iter().any(is_name))?.means[0])
}

/// Returns true if `query` is a name, such as a term, that people also use as a command.
pub(crate) fn is_command(query: &Query) -> bool {
    let rank = VOCABULARY.commands.rank(query);
    rank.is_some_and(|rank| rank <= MatchRank::Name)
}

/// Returns everything that a wish can mean.
#[cfg(test)]
pub(crate) fn all_meanings() -> impl Iterator<Item = &'static String> {
    VOCABULARY.wishes.iter().flat_map(|rule| &rule.means)
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct VocabularyFile {
    fillers: String,
    neutral: String,
    decisive: String,
    commands: String,
    groups: BTreeMap<String, String>,
    settings: Vec<RuleFile>,
    wishes: Vec<RuleFile>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RuleFile {
    means: Vec<String>,
    say: String,
}

type Stems = BTreeSet<String>;

impl VocabularyFile {
    /// Returns the stems of words and groups, which stand between blanks or bars.
    fn stems(&self, text: &str) -> Stems {
        let mut stems = Stems::new();
        for word in text.split([' ', '\n', '|']).filter(|word| !word.is_empty()) {
            match word.strip_circumfix('<', '>') {
                Some(group) => stems.extend(self.stems(&self.groups[group])),
                None => stems.extend([stem(word)]),
            }
        }
        stems
    }

    fn rules(&self, rules: &[RuleFile]) -> Vec<Rule> {
        let rule = |rule: &RuleFile| Rule {
            means: rule.means.clone(),
            patterns: rule.say.split(',').map(|it| self.pattern(it)).collect(),
        };
        rules.iter().map(rule).collect()
    }

    fn pattern(&self, text: &str) -> Pattern {
        let mut items: Vec<&str> = text.split_whitespace().collect();
        let others = match items.pop_if(|item| matches!(*item, "*" | "...")) {
            Some("*") => OtherWords::Value,
            Some(_) => OtherWords::Any,
            None => OtherWords::Few,
        };
        let items = items.iter().map(|item| self.stems(item)).collect();
        Pattern { items, others }
    }
}

struct Vocabulary {
    fillers: Stems,
    neutral: Stems,
    decisive: Stems,
    commands: SearchWords,
    groups: BTreeMap<String, Stems>,
    settings: Vec<Rule>,
    wishes: Vec<Rule>,
}

impl Vocabulary {
    fn new(file: &VocabularyFile) -> Self {
        let groups = file.groups.iter();
        Self {
            fillers: file.stems(&file.fillers),
            neutral: file.stems(&file.neutral),
            decisive: file.stems(&file.decisive),
            commands: SearchWords::new(file.commands.split(','), ""),
            groups: (groups.map(|(name, words)| (name.clone(), file.stems(words)))).collect(),
            settings: file.rules(&file.settings),
            wishes: file.rules(&file.wishes),
        }
    }
}

struct Rule {
    means: Vec<String>,
    patterns: Vec<Pattern>,
}

struct Pattern {
    items: Vec<Stems>,
    others: OtherWords,
}

/// What a pattern makes of unknown words.
#[derive(Clone, Copy, PartialEq, Eq)]
enum OtherWords {
    /// It passes over them, if they are fewer than the known ones.
    Few,
    Value,
    Any,
}

impl Pattern {
    /// Returns the words that remain once each item has taken one, or `None` if an item finds none.
    fn unmatched<'a>(&self, words: impl IntoIterator<Item = &'a Word>) -> Option<Vec<&'a Word>> {
        let mut rest: Vec<&Word> = words.into_iter().collect();
        for item in &self.items {
            rest.remove(rest.iter().position(|word| word.is_among(item))?);
        }
        Some(rest)
    }

    fn read<'a>(&self, words: &'a [Word], means: &'static [String]) -> Option<Reading<'a>> {
        let mut rest = self.unmatched(words)?;
        rest.retain(|word| !word.is_filler());
        let unknown: Vec<&Word> = rest.iter().copied().filter(|it| !it.is_neutral()).collect();
        let is_decisive = unknown.iter().any(|it| it.is_among(&VOCABULARY.decisive));
        let is_doubtful = is_decisive || unknown.len() > MAX_UNKNOWN_WORDS;
        let is_unknown = |word: &Word| unknown.iter().any(|it| ptr::eq(*it, word));
        let fits = match self.others {
            OtherWords::Any => true,
            OtherWords::Value => {
                // A value is in one piece, and follows the verb. "Slow writes" has none.
                let mut before_verb = words.iter().take_while(|it| !it.is_among(&self.items[0]));
                let pieces = words.split(|word| !is_unknown(word));
                !is_doubtful
                    && !before_verb.any(is_unknown)
                    && pieces.filter(|piece| !piece.is_empty()).count() <= 1
            }
            OtherWords::Few => {
                let has_number = unknown.iter().any(|word| word.number().is_some());
                // A pattern of fillers and nouns, such as "go", is too weak to excuse any word.
                let telling = words
                    .iter()
                    .filter(|it| !it.is_filler() && !it.is_neutral() && !it.is_in_group("colour"));
                let is_outweighed =
                    2 * unknown.len() < words.len() && unknown.len() < telling.count();
                unknown.is_empty() || (is_outweighed && !is_doubtful && !has_number)
            }
        };
        let is_value = |word: &&Word| {
            word.is_in_group("colour") || (is_unknown(word) && self.others == OtherWords::Value)
        };
        let value = words.iter().filter(is_value).collect();
        fits.then(|| Reading {
            means,
            is_certain: unknown.is_empty() || self.others == OtherWords::Any,
            unknown_count: unknown.len(),
            matched_count: self.items.len(),
            rest,
            value,
        })
    }
}
