//! Splits a phrase into words, and finds those that are numbers or name a part of the run.

use laggard_live::Snapshot;
use laggard_sim::{NodeId, protocol::ReplicaRole};

use super::{Stems, VOCABULARY};
use crate::tui::word_search::stem;

const NUMBERS: [&str; 13] = [
    "zero", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten",
    "eleven", "twelve",
];
const ORDINALS: [&str; 5] = ["first", "second", "third", "fourth", "fifth"];
/// Each unit as a preset writes it, and its other spellings.
const UNITS: [(&str, &str); 4] = [
    ("ms", "ms msec millis millisecond milliseconds"),
    ("s", "s sec secs second seconds"),
    ("m", "min mins minute minutes"),
    ("%", "% percent pct"),
];

#[derive(Debug, Clone)]
pub(crate) struct Word {
    /// The word as it was typed.
    pub(crate) text: String,
    pub(crate) kind: WordKind,
    stem: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum WordKind {
    Plain,
    /// A number in digits, with its unit, such as `2s` for "two seconds".
    Number(String),
    Replica(NodeId),
    /// A key or a client, by its name in the run.
    Key(String),
    Client(String),
}

impl Word {
    fn new(text: &str) -> Self {
        Self {
            text: text.to_owned(),
            kind: WordKind::Plain,
            stem: stem(&text.to_lowercase()),
        }
    }

    pub(crate) fn number(&self) -> Option<&str> {
        match &self.kind {
            WordKind::Number(number) => Some(number),
            _ => None,
        }
    }

    pub(crate) fn replica(&self) -> Option<NodeId> {
        match self.kind {
            WordKind::Replica(node) => Some(node),
            _ => None,
        }
    }

    pub(crate) fn is_filler(&self) -> bool {
        self.kind == WordKind::Plain && self.is_among(&VOCABULARY.fillers)
    }

    /// Returns true if the word is one of `words`, which stand between blanks.
    pub(crate) fn is_one_of(&self, words: &str) -> bool {
        (words.split(' ')).any(|word| word.eq_ignore_ascii_case(&self.text))
    }

    pub(super) fn is_neutral(&self) -> bool {
        !matches!(self.kind, WordKind::Plain | WordKind::Number(_))
            || self.is_among(&VOCABULARY.neutral)
    }

    pub(crate) fn is_in_group(&self, group: &str) -> bool {
        self.is_among(&VOCABULARY.groups[group])
    }

    pub(super) fn is_among(&self, stems: &Stems) -> bool {
        let symbol = match self.kind {
            WordKind::Number(_) => "#",
            WordKind::Replica(_) => "@",
            WordKind::Key(_) => "$",
            WordKind::Plain | WordKind::Client(_) => "",
        };
        stems.contains(symbol) || stems.contains(&self.stem)
    }
}

/// Returns the words of `text`. "Another replica" is the one after the `selected` one.
pub(crate) fn split_words(text: &str, selected: NodeId, snapshot: &Snapshot) -> Vec<Word> {
    let mut words = plain_words(text, snapshot);
    join_numbers(&mut words);
    for at in 0..words.len() {
        let node = named_replica(&words, at, snapshot)
            .or_else(|| counted_replica(&words, at, selected, snapshot));
        if let Some(kind) =
            (node.map(WordKind::Replica)).or_else(|| other_name(&words[at], snapshot))
        {
            words[at].kind = kind;
        }
    }
    words
}

fn plain_words(text: &str, snapshot: &Snapshot) -> Vec<Word> {
    let text = (text.replace('’', "'").replace('=', " = ")).replace('|', " / ");
    let mut words = Vec::new();
    for typed in text.split([' ', ',', ';', '>']) {
        let typed = typed.trim_matches(['"', '\'', '?', '!', '.', ':', '(', ')']);
        let lower = typed.to_lowercase();
        let first_part = lower.split(['-', '+']).next().unwrap_or_default();
        // "cut-link" and "oslo-lima" are two words each, but a name or a value keeps its hyphens.
        let names = &snapshot.view.names;
        let is_name =
            names.node_named(&lower).is_some() || other_name(&Word::new(typed), snapshot).is_some();
        let is_compound = first_part.len() < lower.len()
            && !is_name
            && (words.is_empty() || names.node_named(first_part).is_some());
        if lower.ends_with("n't") || ["dont", "cant", "cannot", "isnt", "didnt"].contains(&&*lower)
        {
            words.push(Word::new("not"));
        } else if is_compound {
            words.extend(typed.split(['-', '+']).map(Word::new));
        } else if let Some((word, "s" | "m" | "re" | "d" | "ll" | "ve")) = typed.split_once('\'') {
            words.extend([word, "is"].map(Word::new));
        } else {
            words.push(Word::new(typed));
        }
    }
    words.retain(|word| !word.text.is_empty());
    // "What if" asks for a fault, and not for a definition.
    if let Some(at) = words.iter().position(|word| word.is_one_of("if"))
        && words[0].is_one_of("what")
    {
        words.drain(..at);
    }
    words
}

/// Marks the numbers, and makes one word of a number and its unit.
fn join_numbers(words: &mut Vec<Word>) {
    let mut at = 0;
    while at < words.len() {
        let text = words[at].text.to_lowercase();
        let unit = words.get(at + 1).and_then(|next| unit_named(&next.text));
        let number = match NUMBERS.iter().position(|name| *name == text) {
            // Without a unit, "one" is an article, as in "crash one node".
            Some(1) if unit.is_none() => None,
            Some(number) => Some(number.to_string()),
            None if text.starts_with(|c: char| c.is_ascii_digit()) => {
                let (digits, rest) = text.split_at(text.find(char::is_alphabetic).unwrap_or(0));
                Some(unit_named(rest).map_or(text.clone(), |unit| format!("{digits}{unit}")))
            }
            None => None,
        };
        if let Some(mut number) = number {
            if let Some(unit) = unit {
                number += unit;
                let spelling = words.remove(at + 1).text;
                words[at].text.extend([" ", &spelling]);
            }
            words[at].kind = WordKind::Number(number);
        }
        at += 1;
    }
}

fn unit_named(text: &str) -> Option<&'static str> {
    let word = Word::new(text);
    let found = UNITS.iter().find(|(_, names)| word.is_one_of(names));
    found.map(|(unit, _)| *unit)
}

/// Returns the replica that has the word at `at` as its name or its role.
fn named_replica(words: &[Word], at: usize, snapshot: &Snapshot) -> Option<NodeId> {
    let word = &words[at];
    // A replica may be called "a" or "us".
    if word.is_filler() && at + 1 < words.len() {
        return None;
    }
    let present = snapshot.present_replicas();
    let by_name = |node: &&NodeId| word.is_one_of(snapshot.view.replica_name(**node));
    let by_role = |node: &&NodeId| {
        let role = snapshot.view.replica(**node).role;
        word.is_one_of("primary leader master") && role.is_some_and(ReplicaRole::is_leader)
    };
    let found = present.iter().find(by_name);
    found.or_else(|| present.iter().find(by_role)).copied()
}

/// Returns the replica that the word at `at` stands for in "node 2", "at 2", "crash 2", "the second
/// node" or "another node".
fn counted_replica(
    words: &[Word],
    at: usize,
    selected: NodeId,
    snapshot: &Snapshot,
) -> Option<NodeId> {
    let word = &words[at];
    let present = snapshot.present_replicas();
    let is_noun = |word: &Word| word.is_in_group("replica") && !word.text.ends_with('s');
    let index = match words.get(at + 1) {
        Some(next) if is_noun(next) && word.is_one_of("another other different next") => {
            let later = present.iter().find(|node| **node > selected);
            return later.or(present.first()).copied();
        }
        Some(next) if is_noun(next) => ORDINALS.iter().position(|it| word.is_one_of(it))?,
        Some(next) if next.is_in_group("replica") => return None,
        _ => {
            let before = &words[at.checked_sub(1)?];
            let is_verb = ["crash", "cut", "revive", "mend"].map(|it| before.is_in_group(it));
            if !is_noun(before) && !before.is_one_of("at on from off") && !is_verb.contains(&true) {
                return None;
            }
            word.number()?.parse::<usize>().ok()?.checked_sub(1)?
        }
    };
    present.into_iter().find(|node| node.index() == index)
}

fn other_name(word: &Word, snapshot: &Snapshot) -> Option<WordKind> {
    if word.is_filler() {
        return None;
    }
    let is_name = |name: &str| stem(&name.to_lowercase()) == word.stem;
    if let Some(key) = snapshot.view.keys.iter().find(|key| is_name(key)) {
        return Some(WordKind::Key(key.to_string()));
    }
    let mut clients = snapshot.view.active_clients();
    let (_, client) = clients.find(|(_, client)| is_name(&client.name))?;
    Some(WordKind::Client(client.name.to_string()))
}
