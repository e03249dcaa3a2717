//! Matches typed words against the words of an entry. Every list, the linear mode and
//! `laggard list` use this rule.
//!
//! It compares words, and not scattered letters as a finder of files does, because a term that
//! laggard lacks must find nothing. Case, hyphens, common endings and British spellings make no
//! difference. A typo is forgiven only if nothing matches without it.

use laggard_sim::SharedSort;
use strsim::osa_distance;

use super::vocabulary::{group, stem};

/// Joins the parts of a number such as `5-13` or `4.6`, which is one word.
const NUMBER_JOINT: char = '.';

/// How well an entry matches a search. The best rank comes first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum MatchRank {
    /// The search is a name, letter for letter.
    Literal,
    Name,
    Synonym,
    /// Without its fillers, the search is a name or a synonym.
    WithoutFillers,
    Keyword,
    StartOfName,
    PartOfName,
    /// One synonym or keyword contains all words.
    PartOfSynonym,
    /// The text contains the words in their order.
    Phrase,
    Details,
    /// Each word is somewhere in the entry.
    Words,
    MisspeltName,
    /// The search has further words around a name or a synonym of several words.
    Broader,
    MisspeltWords,
}

impl MatchRank {
    /// Returns the worst rank of the same kind. A search matches a whole name or keyword, a part
    /// of one, the text, or only loosely.
    pub(crate) fn worst_of_its_kind(self) -> Self {
        [Self::Keyword, Self::PartOfSynonym, Self::Words]
            .into_iter()
            .find(|worst| self <= *worst)
            .unwrap_or(Self::MisspeltWords)
    }
}

#[derive(Debug, Clone)]
struct Word {
    spelling: String,
    first_byte: u8,
    stem: String,
    /// What follows each symbol within the word, such as `lon` in `ams→lon`.
    later_parts: Vec<String>,
    /// The first part of a number such as `5.13`.
    chapter: Option<String>,
}

impl Word {
    fn new(text: &str) -> Self {
        let spelling = text.to_lowercase();
        let stem = stem(&spelling);
        let parts = spelling.split(|c: char| !c.is_alphanumeric());
        let later_parts = parts.skip(1).map(str::to_owned).collect();
        let chapter = spelling.split_once(NUMBER_JOINT);
        Self {
            chapter: chapter.map(|(chapter, _)| chapter.to_owned()),
            first_byte: spelling.bytes().next().unwrap_or_default(),
            spelling,
            stem,
            later_parts,
        }
    }

    /// Returns true if this typed word is a form of `other`, or the beginning of one of its parts.
    fn matches(&self, other: &Self) -> bool {
        // A figure is found by its whole number, or by that of its chapter.
        if let Some(chapter) = &other.chapter {
            return self.spelling == other.spelling || self.spelling == *chapter;
        }
        // Most words differ in their first letter, which every stem keeps.
        let is_near = self.first_byte == other.first_byte;
        let begins = |text: &str| text.starts_with(&self.spelling);
        is_near && (self.stem == other.stem || begins(&other.spelling))
            || other.later_parts.iter().any(|part| begins(part))
    }

    fn resembles(&self, other: &Self) -> bool {
        self.matches(other)
            || other.chapter.is_none()
                && (is_typo(&self.spelling, &other.spelling) || is_typo(&self.stem, &other.stem))
    }
}

/// Returns true if `typed` has the first letter of `known`, and is only a few edits away from it.
/// Shorter words get fewer edits, because one edit often makes another word, as in "read" and
/// "real".
fn is_typo(typed: &str, known: &str) -> bool {
    let allowed = match typed.len() {
        0..5 => return false,
        5..9 => 1,
        _ => 2,
    };
    typed.chars().next() == known.chars().next()
        && typed.len().abs_diff(known.len()) <= allowed
        && osa_distance(typed, known) <= allowed
}

fn words(text: &str) -> Vec<Word> {
    spaced(text).split_whitespace().map(Word::new).collect()
}

/// Returns `text` with a space in place of each punctuation mark that separates words.
fn spaced(text: &str) -> String {
    let is_digit = |index: Option<usize>| {
        index
            .and_then(|it| text.as_bytes().get(it))
            .is_some_and(u8::is_ascii_digit)
    };
    let letters = text.char_indices().map(|(index, c)| match c {
        '-' | '.' if is_digit(index.checked_sub(1)) && is_digit(Some(index + 1)) => NUMBER_JOINT,
        _ if c.is_ascii_punctuation() => ' ',
        _ => c,
    });
    letters.collect()
}

/// Returns the stems, with a space before and after each.
fn spaced_stems<'a>(words: impl IntoIterator<Item = &'a Word>) -> String {
    let words = words.into_iter();
    words.fold(" ".to_owned(), |text, word| text + &word.stem + " ")
}

#[derive(Debug, Clone, Default)]
struct Phrase {
    literal: String,
    words: Vec<Word>,
    /// The stem of the words without spaces, so that "data centre" equals "datacenter".
    joined: String,
}

impl Phrase {
    fn new(text: &str) -> Self {
        Self::of_words(text, words(text))
    }

    fn of_words(literal: &str, words: Vec<Word>) -> Self {
        let joined: String = words.iter().map(|word| &*word.spelling).collect();
        Self {
            literal: literal.trim().to_owned(),
            joined: stem(&joined),
            words,
        }
    }

    fn equals(&self, other: &Self) -> bool {
        let stems = self.words.iter().map(|word| &word.stem);
        !self.words.is_empty()
            && (self.joined == other.joined || stems.eq(other.words.iter().map(|word| &word.stem)))
    }

    fn begins(&self, others: &[Word]) -> bool {
        let mut pairs = self.words.iter().zip(others);
        self.words.len() <= others.len() && pairs.all(|(word, other)| word.matches(other))
    }

    fn is_part_of(&self, whole: &Self) -> bool {
        let is_there = |word: &Word| whole.words.iter().any(|other| word.matches(other));
        self.words.iter().all(is_there)
    }

    fn resembles(&self, other: &Self) -> bool {
        let mut pairs = self.words.iter().zip(&other.words);
        self.words.len() == other.words.len() && pairs.all(|(word, other)| word.resembles(other))
    }
}

/// What the user has typed.
#[derive(Debug)]
pub struct Query {
    whole: Phrase,
    /// The [`spaced_stems`] of `whole`.
    stems: String,
    /// The words other than fillers, or all words if there are no others.
    significant: Phrase,
    /// False if the ranks after [`MatchRank::Words`] are not wanted.
    is_fuzzy: bool,
}

impl Query {
    pub fn new(text: &str) -> Self {
        // The book writes an action as `:redo`.
        let name = text.strip_prefix(':').filter(|name| !name.is_empty());
        let whole = Phrase::new(name.unwrap_or(text));
        let mut significant = whole.words.clone();
        significant.retain(|word| !group("textbook").contains(&word.stem));
        if significant.is_empty() {
            significant.clone_from(&whole.words);
        }
        let significant = Phrase::of_words(text, significant);
        Self {
            stems: spaced_stems(&whole.words),
            whole,
            significant,
            is_fuzzy: true,
        }
    }

    /// Returns true if the query is a form of `name`.
    pub(crate) fn is(&self, name: &str) -> bool {
        self.whole.equals(&Phrase::new(name))
    }

    pub(crate) fn text(&self) -> &str {
        &self.whole.literal
    }
}

/// The words by which a search finds an entry, from the strongest to the weakest.
#[derive(Debug, Clone, Default)]
pub(crate) struct SearchWords {
    names: Vec<Phrase>,
    synonyms: Vec<Phrase>,
    keywords: Vec<Phrase>,
    text: Phrase,
    /// The stems of a long text, in which only a phrase counts.
    details: String,
}

impl SearchWords {
    pub(crate) fn new<'a>(names: impl IntoIterator<Item = &'a str>, text: &str) -> Self {
        Self {
            names: names.into_iter().map(Phrase::new).collect(),
            text: Phrase::new(text),
            ..Self::default()
        }
    }

    pub(crate) fn with_synonyms<'a>(mut self, texts: impl IntoIterator<Item = &'a str>) -> Self {
        self.synonyms.extend(texts.into_iter().map(Phrase::new));
        self
    }

    pub(crate) fn with_keywords<'a>(mut self, texts: impl IntoIterator<Item = &'a str>) -> Self {
        self.keywords.extend(texts.into_iter().map(Phrase::new));
        self
    }

    pub(crate) fn with_details<'a>(mut self, lines: impl IntoIterator<Item = &'a str>) -> Self {
        for line in lines {
            self.details.push(' ');
            for word in spaced(line).to_lowercase().split_whitespace() {
                self.details += &stem(word);
                self.details.push(' ');
            }
        }
        self
    }

    /// Returns how well the entry matches, or `None` if it does not. An empty query matches all.
    pub(crate) fn rank(&self, query: &Query) -> Option<MatchRank> {
        let typed = query.text();
        if typed.is_empty() || self.names.iter().any(|name| name.literal == typed) {
            return Some(MatchRank::Literal);
        }
        if query.whole.words.is_empty() {
            return None;
        }
        let strict = self
            .rank_by_names(query)
            .or_else(|| self.rank_by_text(query));
        if strict.is_some() || !query.is_fuzzy {
            return strict;
        }
        self.rank_loosely(query)
    }

    fn rank_by_names(&self, query: &Query) -> Option<MatchRank> {
        let whole = &query.whole;
        let significant = &query.significant;
        let is_among = |typed: &Phrase, all: &[Phrase]| all.iter().any(|one| typed.equals(one));
        let is_part = |all: &[Phrase]| all.iter().any(|one| whole.is_part_of(one));
        Some(if is_among(whole, &self.names) {
            MatchRank::Name
        } else if is_among(whole, &self.synonyms) {
            MatchRank::Synonym
        } else if is_among(significant, &self.names) || is_among(significant, &self.synonyms) {
            MatchRank::WithoutFillers
        } else if is_among(whole, &self.keywords) {
            MatchRank::Keyword
        } else if self.names.iter().any(|name| whole.begins(&name.words)) {
            MatchRank::StartOfName
        } else if is_part(&self.names) {
            MatchRank::PartOfName
        } else if is_part(&self.synonyms)
            || is_part(&self.keywords)
            || is_among(significant, &self.keywords)
        {
            MatchRank::PartOfSynonym
        } else {
            return None;
        })
    }

    fn rank_by_text(&self, query: &Query) -> Option<MatchRank> {
        let typed = &query.whole;
        let mut places = self.text.words.windows(typed.words.len());
        if places.any(|place| typed.begins(place)) {
            return Some(MatchRank::Phrase);
        }
        if self.details.contains(&query.stems) {
            return Some(MatchRank::Details);
        }
        let is_there = |word: &Word| self.all_words().any(|other| word.matches(other));
        typed.words.iter().all(is_there).then_some(MatchRank::Words)
    }

    fn rank_loosely(&self, query: &Query) -> Option<MatchRank> {
        let whole = &query.whole;
        let significant = &query.significant;
        let mut names = self.names.iter().chain(&self.synonyms);
        if names
            .clone()
            .any(|name| whole.resembles(name) || significant.resembles(name))
        {
            return Some(MatchRank::MisspeltName);
        }
        if names
            .any(|name| name.words.len() > 1 && query.stems.contains(&spaced_stems(&name.words)))
        {
            return Some(MatchRank::Broader);
        }
        let is_there = |word: &Word| self.all_words().any(|other| word.resembles(other));
        let has_all = whole.words.iter().all(is_there);
        has_all.then_some(MatchRank::MisspeltWords)
    }

    fn all_words(&self) -> impl Iterator<Item = &Word> {
        let phrases = self
            .names
            .iter()
            .chain(&self.synonyms)
            .chain(&self.keywords);
        phrases.chain([&self.text]).flat_map(|phrase| &phrase.words)
    }
}

/// Returns the items that match `text`, the best first. Items of the same rank keep their order.
pub fn ranked_matches<T>(
    items: impl IntoIterator<Item = T, IntoIter: Clone>,
    text: &str,
    rank: impl Fn(&T, &Query) -> Option<MatchRank>,
) -> Vec<T> {
    let items = items.into_iter();
    let mut query = Query::new(text);
    let mut found: Vec<(MatchRank, T)> = Vec::new();
    for is_fuzzy in [false, true] {
        query.is_fuzzy = is_fuzzy;
        let all = items.clone();
        found.extend(all.filter_map(|item| Some((rank(&item, &query)?, item))));
        if !found.is_empty() {
            break;
        }
    }
    // Weak matches would only distract from strong ones.
    if found.iter().any(|(rank, _)| *rank <= MatchRank::Keyword) {
        found.retain(|(rank, _)| *rank <= MatchRank::Details);
    }
    found.shared_sort_by_key(|(rank, _)| *rank);
    found.into_iter().map(|(_, item)| item).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_word_counts_in_any_order_and_names_come_first() {
        let words = SearchWords::new(["cut-link", "+"], "Cut the picked link, or restore it.")
            .with_synonyms(["data centre"])
            .with_keywords(["synchronise"])
            .with_details(["one far replica", "answers"]);
        for (typed, rank) in [
            ("", Some(MatchRank::Literal)),
            ("+", Some(MatchRank::Literal)),
            (":cut-link", Some(MatchRank::Literal)),
            ("CUT_links", Some(MatchRank::Name)),
            ("datacenters", Some(MatchRank::Synonym)),
            ("the cut link protocol", Some(MatchRank::WithoutFillers)),
            ("synchronizing", Some(MatchRank::Keyword)),
            ("cut-", Some(MatchRank::StartOfName)),
            ("link cu", Some(MatchRank::PartOfName)),
            ("center", Some(MatchRank::PartOfSynonym)),
            ("the picked link", Some(MatchRank::Phrase)),
            ("restore cu", Some(MatchRank::Words)),
            ("far replicas", Some(MatchRank::Details)),
            ("data cnetre", Some(MatchRank::MisspeltName)),
            ("remote data centres", Some(MatchRank::Broader)),
            ("restoer", Some(MatchRank::MisspeltWords)),
            ("replica answers", None),
            ("cut node", None),
            ("store", None),
            ("-", None),
        ] {
            assert_eq!(words.rank(&Query::new(typed)), rank, "{typed:?}");
        }
    }
}
