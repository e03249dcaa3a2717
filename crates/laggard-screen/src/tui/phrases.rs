//! Reads a phrase of everyday words, such as "bring lima back", by the patterns of `phrases.yaml`.
//! A reading accounts for every word. Nothing here knows what a run allows.

mod words;

use std::{cmp::Reverse, ptr, sync::LazyLock};

use laggard_sim::SharedSort;
use serde_yaml::Mapping;
pub(crate) use words::{Word, WordKind, names_place, split_words};

use super::{
    keys::TABLE,
    vocabulary::{Stems, VOCABULARY, group, stems},
};

/// A longer value needs quotes.
const MAX_VALUE_WORDS: usize = 3;

static SETTINGS: LazyLock<Vec<Rule>> = LazyLock::new(|| rules(&VOCABULARY.settings).collect());

/// The rules of the file, and then the name of each action as a pattern.
pub(crate) static WISHES: LazyLock<Vec<Rule>> = LazyLock::new(|| {
    let actions = TABLE.iter().filter(|entry| entry.is_in_palette());
    let named = actions.map(|entry| Rule::new(entry.name, &entry.name.replace('-', " ")));
    rules(&VOCABULARY.wishes).chain(named).collect()
});

/// One way to understand a phrase. A word that is in none of its lists is a filler, or belongs to
/// the rule.
#[derive(Debug)]
pub(crate) struct Reading<'a> {
    /// The names of what may be meant, the likeliest first.
    pub(crate) means: &'static [&'static str],
    /// The replicas, keys, clients, levels and amounts, each of which the meaning must use.
    pub(crate) names: Vec<&'a Word>,
    /// The value of a write, or the free text of a question.
    pub(crate) text: Vec<&'a Word>,
    /// The words that the rule cannot account for. If there are any, nothing may happen.
    pub(crate) unknown: Vec<&'a Word>,
    /// False if the value may also be the rest of a name that is still being typed.
    pub(crate) is_certain: bool,
    /// The number of words that only the rule's other patterns have.
    pub(crate) looseness: usize,
    matched_count: usize,
}

/// Returns the ways to understand `words` as a wish, the best first.
pub(crate) fn readings(words: &[Word]) -> Vec<Reading<'_>> {
    let mut readings = Vec::new();
    for rule in &*WISHES {
        readings.extend(rule.patterns.iter().filter_map(|it| it.read(words, rule)));
    }
    readings.shared_sort_by_key(|it| {
        (
            it.text.len(),
            it.looseness,
            !it.is_certain,
            Reverse(it.matched_count),
        )
    });
    readings
}

/// Returns the label of the setting for which `words` are another name.
pub(crate) fn setting_named(words: &[&Word]) -> Option<&'static str> {
    let is_name = |pattern: &Pattern| {
        let rest = pattern.unmatched(words.iter().copied());
        rest.is_some_and(|rest| rest.iter().all(|word| word.is_filler()))
    };
    let mut rules = SETTINGS.iter();
    Some(rules.find(|rule| rule.patterns.iter().any(is_name))?.means[0])
}

fn rules(section: &'static Mapping) -> impl Iterator<Item = Rule> {
    section.iter().map(|(means, patterns)| {
        let texts = means.as_str().zip(patterns.as_str());
        let (means, patterns) = texts.expect("a rule is text on both sides");
        Rule::new(means, patterns)
    })
}

pub(crate) struct Rule {
    pub(crate) means: Vec<&'static str>,
    patterns: Vec<Pattern>,
    /// The words that may stand beside any of the patterns.
    own: Stems,
}

impl Rule {
    fn new(means: &'static str, text: &str) -> Self {
        let (patterns, further) = text.split_once(", + ").unwrap_or((text, ""));
        let mut own = &stems(&patterns.replace(',', " ")) - group("decisive");
        own.extend(stems(further));
        Self {
            means: means.split(", ").collect(),
            patterns: patterns.split(',').map(Pattern::new).collect(),
            own,
        }
    }
}

struct Pattern {
    items: Vec<Stems>,
    others: OtherWords,
}

/// What a pattern makes of the words that its rule does not know.
#[derive(Clone, Copy, PartialEq, Eq)]
enum OtherWords {
    None,
    /// They are a value of at most this many words.
    Value(usize),
    FreeText,
}

impl Pattern {
    fn new(text: &str) -> Self {
        let mut items: Vec<&str> = text.split_whitespace().collect();
        let others = match items.pop_if(|item| matches!(*item, "*" | "**" | "...")) {
            Some("*") => OtherWords::Value(1),
            Some("**") => OtherWords::Value(MAX_VALUE_WORDS),
            Some(_) => OtherWords::FreeText,
            None => OtherWords::None,
        };
        let items = items.into_iter().map(stems).collect();
        Self { items, others }
    }

    /// Returns the words that remain once each item has taken one, or `None` if an item finds none.
    fn unmatched<'a>(&self, words: impl IntoIterator<Item = &'a Word>) -> Option<Vec<&'a Word>> {
        let mut rest: Vec<&Word> = words.into_iter().collect();
        let mut names = Vec::new();
        for item in &self.items {
            let by_symbol = rest.iter().position(|word| word.has_symbol_in(item));
            let word =
                rest.remove(by_symbol.or_else(|| rest.iter().position(|it| it.is_among(item)))?);
            names.extend(by_symbol.map(|_| word));
        }
        rest.extend(names);
        Some(rest)
    }

    fn read<'a>(&self, words: &'a [Word], rule: &'static Rule) -> Option<Reading<'a>> {
        let rest = self.unmatched(words)?;
        let takes_value = matches!(self.others, OtherWords::Value(_));
        let mut names = Vec::new();
        let mut text = Vec::new();
        let mut looseness = 0;
        for word in words {
            let is_left = rest.iter().any(|other| ptr::eq(*other, word));
            match word.kind {
                WordKind::Plain if takes_value && word.is_in("colour") => text.push(word),
                _ if !is_left || word.is_filler() => {}
                WordKind::Plain
                    if word.is_in("level") && words.iter().any(|it| it.kind == WordKind::Level) => {
                }
                WordKind::Plain | WordKind::Level if !takes_value && word.is_among(&rule.own) => {
                    looseness += 1;
                }
                WordKind::Number(_) if self.others != OtherWords::None => text.push(word),
                WordKind::Level if self.others == OtherWords::FreeText => text.push(word),
                WordKind::Plain | WordKind::Text => text.push(word),
                _ => names.push(word),
            }
        }
        let fits = match self.others {
            OtherWords::None => text.is_empty(),
            OtherWords::Value(most) => text.len() <= most && self.is_value(&text, words),
            OtherWords::FreeText => true,
        };
        Some(Reading {
            means: &rule.means,
            is_certain: !takes_value || text.iter().all(|word| word.is_in("colour")),
            looseness,
            matched_count: self.items.len(),
            unknown: if fits { Vec::new() } else { text.clone() },
            names,
            text,
        })
    }

    /// Returns true if `text` is in one piece, follows the verb, and is no place. So there is no
    /// value in "slow writes", "write tea to basket", "write at paris" or "write size 5".
    fn is_value(&self, text: &[&Word], words: &[Word]) -> bool {
        let Some(start) = text.first().and_then(|first| words.element_offset(first)) else {
            return true;
        };
        let is_verb =
            |word: &Word| word.is_among(&self.items[0]) || word.has_symbol_in(&self.items[0]);
        let is_part = |(word, next): (&&Word, &Word)| {
            let is_amount = word.number().is_some() && text.len() > 1;
            let is_decisive = word.kind == WordKind::Plain && word.is_in("decisive");
            ptr::eq(*word, next) && !is_amount && !is_decisive
        };
        words[..=start].iter().any(is_verb)
            && !words[..start].last().is_some_and(|word| {
                word.is_in("place") && !(word.is_in("by") && text[0].number().is_some())
            })
            && text.iter().zip(&words[start..]).all(is_part)
    }
}
