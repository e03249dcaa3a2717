//! Decides what a typed line means, after `:` and in line mode. It uses every word, or refuses the
//! line. The first of these that fits is its meaning:
//!
//! ```text
//! an exact form                     write tea key=cart, wait 2s, run until lima holds tea
//! a setting and its value           loss 5%
//! the name of an entry              read repair, use chain
//! settings as on a blackboard       N=5 W=3 R=3
//! a phrase of known words           bring lima back
//! a part of a name                  redis-f
//! a phrase with a value             write hello
//! ```

use laggard_preset::problem::{nearest, quoted};
use laggard_support::text::join;
use laggard_view::{Snapshot, sentences::Refusal};

use super::phrase_entry::{operation_entry, wait_entry};
use crate::tui::{
    keys::{self, Action, TABLE},
    phrases::{Reading, Word, WordKind, names_place, readings, split_words},
    state::{
        Arguments, ListChoice, ListEntry, ListKind, MAX_FILTER_LENGTH, Overlay, PickedLink,
        PromptKind, Target, Ui, find_replica, parse_condition, refusal, search, stop_entries,
    },
    vocabulary::VOCABULARY,
    word_search::{MatchRank, Query},
};

/// Stands above the results of a line that is not understood. As a heading, it cannot be chosen.
const NOT_UNDERSTOOD: &str = "Nothing has that name. Down chooses among these:";

/// What a typed line stands for.
#[derive(Debug)]
pub(crate) enum LineMeaning {
    Entry(ListEntry),
    /// The first result of the search. It is not certain if the line is a part of its name, or has a typo.
    FirstResult {
        is_certain: bool,
    },
    Refused(Refusal),
    /// The line neither names anything nor resembles a phrase.
    Unknown(Refusal),
}

impl Ui {
    /// Puts the entry that the typed line stands for before the results of the open search.
    pub(super) fn read_typed_line(&mut self, snapshot: &Snapshot) {
        let Overlay::Choice(kind, list) = &self.overlay else {
            return;
        };
        if list.index.is_empty() || !list.is_filtered() {
            return;
        }
        let text = list.filter().trim();
        let first = list.matches_in_index().next();
        // Among the presets, a term or a setting stands for the first preset that shows it.
        let is_preset = |entry: &&ListEntry| matches!(entry.choice, ListChoice::Preset(_));
        let is_topic =
            first.is_some_and(|it| !is_preset(&it) && !matches!(it.choice, ListChoice::Action(_)));
        let meaning = match list.matches_in_index().find(is_preset) {
            // The list takes no further letters, so the line may have lost its end.
            _ if list.filter().chars().count() >= MAX_FILTER_LENGTH => {
                LineMeaning::Refused(too_long())
            }
            Some(preset) if *kind == ListKind::Preset && is_topic => {
                LineMeaning::Entry(preset.clone())
            }
            _ => (self.exact_meaning(text, snapshot))
                .unwrap_or_else(|| self.line_meaning(text, *kind, &list.index, first, snapshot)),
        };
        let entry = match meaning {
            LineMeaning::Entry(entry) => Some(entry),
            LineMeaning::FirstResult { .. } => None,
            LineMeaning::Refused(why) => Some(ListEntry::new(
                ListChoice::Refused(why.clone()),
                text,
                why.to_string(),
            )),
            LineMeaning::Unknown(_) => first.map(|_| ListEntry::heading(NOT_UNDERSTOOD)),
        };
        if let Overlay::Choice(_, list) = &mut self.overlay {
            list.typed_entry = entry.map(Box::new);
        }
    }

    /// Reads the forms that need no search. Returns `None` if `text` has none of them.
    pub(crate) fn exact_meaning(&self, text: &str, snapshot: &Snapshot) -> Option<LineMeaning> {
        let (first, rest) = text
            .split_once(' ')
            .map(|(first, rest)| (first, rest.trim()))?;
        let words = split_words(text, self.selection.replica, snapshot);
        let offer = match (keys::named(first), &words[..]) {
            (Some(action @ (Action::PickLink | Action::CutLink | Action::CutOneWay)), _) => {
                let from = self.selection.replica;
                let to = find_replica(snapshot, rest)?;
                let link = PickedLink { from, to };
                let text = format!("As its key does, on {}.", link.name(snapshot));
                Ok(ListEntry::new(ListChoice::Link(link, action), first, text))
            }
            (Some(action), _) if let Some(kind) = PromptKind::of(action) => {
                let arguments = Arguments::split(rest, kind.settings());
                let has_field = kind.settings().iter().any(|name| {
                    rest.split(' ')
                        .any(|it| it.split_once('=').is_some_and(|it| it.0 == *name))
                });
                if action != Action::WriteTyped && (!has_field || names_place(&words)) {
                    return None;
                }
                (arguments.map_err(refusal))
                    .and_then(|it| operation_entry(action, &it, Target::default(), self, snapshot))
            }
            (_, [verb, time]) if verb.is_in("wait") => wait_entry(
                time.number()
                    .filter(|it| it.ends_with(char::is_alphabetic))?,
            ),
            (_, [verb, until, ..]) if verb.is_in("wait") && until.is_in("until") => {
                self.until_entry(rest.split_once(' ')?.1.trim(), &words[2..], snapshot)?
            }
            _ => return None,
        };
        Some(offer.map_or_else(LineMeaning::Refused, LineMeaning::Entry))
    }

    fn until_entry(
        &self,
        text: &str,
        words: &[Word],
        snapshot: &Snapshot,
    ) -> Option<Result<ListEntry, Refusal>> {
        if words
            .iter()
            .any(|word| word.is_in("holds") || word.is_in("lacks"))
        {
            let entry = |(condition, key)| {
                let choice = ListChoice::RunUntil(condition, key);
                ListEntry::new(choice, "run until", format!("Run until {text}."))
            };
            let condition = parse_condition(text, snapshot).map_err(refusal);
            return Some(condition.map(|it| entry((it, snapshot.focus.key))));
        }
        let entries = stop_entries(&self.selection, snapshot);
        let found = search(&entries, text);
        let first = &entries[*found.first()?];
        let is_quoted =
            found.len() == 1 && first.match_rank(&Query::new(text))? <= MatchRank::Phrase;
        (first.label == text || is_quoted).then(|| Ok(first.clone()))
    }

    /// Reads a line that has no exact form. `first` is the best result of its search in `index`.
    pub(crate) fn line_meaning(
        &self,
        text: &str,
        kind: ListKind,
        index: &[ListEntry],
        first: Option<&ListEntry>,
        snapshot: &Snapshot,
    ) -> LineMeaning {
        if text.chars().count() >= MAX_FILTER_LENGTH {
            return LineMeaning::Refused(too_long());
        }
        let words = split_words(text, self.selection.replica, snapshot);
        // "Write 2" writes a value, and "read 2" names a replica.
        let is_operation = matches!(&words[..], [verb, it] if keys::named(&verb.text).is_some() && it.number().or(it.replica().and(Some(""))).is_some());
        let setting = match text.split_once(' ') {
            _ if is_operation => None,
            Some((_, rest)) if words.first().is_some_and(|it| it.is_in("set")) => {
                self.typed_setting_entry(rest, &[], snapshot)
            }
            _ => self.typed_setting_entry(text, index, snapshot),
        };
        let mut refused = match setting {
            Some(Ok(entry)) => return LineMeaning::Entry(entry),
            other => other.and_then(Result::err),
        };
        let query = Query::new(text);
        let has_names = words
            .iter()
            .any(|word| word.is_name() || word.number().is_some());
        let first_rank = first.and_then(|entry| {
            let rank = entry.match_rank(&query)?;
            let drops_name = has_names
                && rank > MatchRank::Synonym
                && entry.term().is_none()
                && entry.preset().is_none();
            (entry.is_meant_by(&query, rank) && !drops_name).then_some(rank)
        });
        // Help defines a word such as "partition", and the palette carries it out.
        let is_command =
            kind == ListKind::Palette && VOCABULARY.commands.split(',').any(|name| query.is(name));
        if !is_command
            && refused.is_none()
            && first_rank.is_some_and(|rank| rank <= MatchRank::Synonym)
        {
            return LineMeaning::FirstResult { is_certain: true };
        }
        if let Some(entry) = used_value(&words, index) {
            return LineMeaning::Entry(entry.clone());
        }
        if !is_operation && let Some(setting) = self.setting_line_entry(&words, snapshot) {
            match setting {
                Ok(entry) => return LineMeaning::Entry(entry),
                Err(why) => refused = Some(why),
            }
        }
        // A mistake in "read cart at lima" is no wrong read level.
        let is_request = words
            .first()
            .and_then(|it| PromptKind::of(keys::named(&it.text)?))
            .is_some();
        if is_request && (words.len() == 2 || words.iter().any(Word::is_name)) {
            refused = None;
        }
        if has_names && has_several_clauses(&words) {
            return LineMeaning::Refused(refusal("type one thing at a time"));
        }

        // Among the presets, a word is a topic to look for, and not a thing to do.
        let is_browsing = kind == ListKind::Preset && first.is_some();
        let is_found = refused.is_none() && (is_browsing || first_rank.is_some());
        let readings = readings(&words);
        let fitting = readings.iter().filter(|it| it.unknown.is_empty());
        let mut dropping: Option<(&Reading<'_>, Refusal)> = None;
        for reading in fitting.filter(|it| !is_found || (it.is_certain && !is_browsing)) {
            // A looser reading may mean the opposite of the one that could not use a name.
            if dropping
                .as_ref()
                .is_some_and(|(best, _)| best.looseness < reading.looseness)
            {
                continue;
            }
            match self.phrase_entry(reading, &words, index, snapshot) {
                Some(Ok(entry)) => return LineMeaning::Entry(entry),
                Some(Err(why)) => drop(dropping.get_or_insert((reading, why))),
                None => {}
            }
        }
        match refused.or(dropping.map(|(_, why)| why)) {
            _ if is_found => LineMeaning::FirstResult { is_certain: false },
            Some(why) => LineMeaning::Refused(why),
            None if has_names => LineMeaning::Refused(not_understood(&words, &readings, snapshot)),
            None => LineMeaning::Unknown(not_understood(&words, &readings, snapshot)),
        }
    }
}

/// Returns the value of a setting that a line such as "switch to chain" names.
fn used_value<'a>(words: &[Word], index: &'a [ListEntry]) -> Option<&'a ListEntry> {
    let rest = words.split_first().filter(|(verb, _)| verb.is_in("use"))?.1;
    let name = &rest[rest
        .iter()
        .position(|word| !word.is_filler() && !word.is_in("off"))?..];
    let mut name = join(name.iter().map(|word| &word.text), " ");
    name.extend(
        words[..2]
            .iter()
            .any(|word| word.is_in("off"))
            .then_some(" off"),
    );
    let query = Query::new(&name);
    let is_named = |entry: &&ListEntry| {
        let is_value = matches!(entry.choice, ListChoice::Value(..) | ListChoice::Plan(..));
        is_value
            && entry
                .match_rank(&query)
                .is_some_and(|rank| rank <= MatchRank::Synonym)
    };
    // Many settings have the value "off".
    let named: Vec<&ListEntry> = index.iter().filter(is_named).collect();
    let exact = named.iter().find(|entry| query.is(&entry.label));
    exact
        .or(named
            .first()
            .filter(|it| named.iter().all(|other| other.choice == it.choice)))
        .copied()
}

/// Returns true if an "and" joins more than two names, as in "restart lima and crash oslo".
fn has_several_clauses(words: &[Word]) -> bool {
    let is_verb = |word: &Word| word.kind == WordKind::Plain && !word.is_filler();
    let is_joint = |at: &usize| {
        words[*at].is_in("and") && !(words[at - 1].is_name() && words[at + 1].is_name())
    };
    let mut joints = (1..words.len().saturating_sub(1)).filter(is_joint);
    joints.any(|at| words[..at].iter().any(is_verb) && words[at + 1..].iter().any(is_verb))
}

/// Names a word for which the best reading cannot account.
fn not_understood(words: &[Word], readings: &[Reading<'_>], snapshot: &Snapshot) -> Refusal {
    let left = readings.iter().find_map(|it| it.unknown.last().copied());
    let word = left.or_else(|| {
        words
            .iter()
            .find(|word| !word.is_filler() && !word.is_name())
    });
    if let Some([key, _]) = words
        .array_windows()
        .find(|[key, sign]| sign.text == "=" && key.kind == WordKind::Plain)
    {
        let key = quoted(&key.text);
        return refusal(format!(
            "no key or setting is called {key}; write VALUE key=NAME adds a key"
        ));
    }
    let Some(Word { text, .. }) = word else {
        return refusal("the line does not say what to do");
    };
    let view = &snapshot.view;
    let names = view
        .replicas
        .iter()
        .map(|it| &*it.name)
        .chain(view.keys.iter().map(|it| &**it));
    let guess = nearest(text, names.chain(TABLE.iter().map(|entry| entry.name)))
        .filter(|name| name != text);
    let guess = guess.map_or_default(|name| format!("; did you mean {name}?"));
    refusal(format!("{} is not understood here{guess}", quoted(text)))
}

fn too_long() -> Refusal {
    refusal(format!(
        "a phrase must have fewer than {MAX_FILTER_LENGTH} characters"
    ))
}
