//! Reads the rows of an exercise on clocks, without looking up any name.

use std::{collections::BTreeMap, ops::Range};

use super::error::{Mistake, ReadResult};
use crate::exercise::{
    cursor::Cursor,
    rows::{PROCESS_WORDS, row_ranges},
};

const ARROWS: [&str; 4] = ["-->", "->", "→", "⟶"];
const SEND_VERBS: [&str; 4] = ["send", "sends", "broadcast", "snd"];
const RECEIVE_VERBS: [&str; 6] = ["recv", "receive", "receives", "rcv", "deliver", "delivers"];
const ACCESS_VERBS: [&str; 4] = ["r", "w", "read", "write"];
const BRACKETS: [(char, char); 5] = [('(', ')'), ('[', ']'), ('{', '}'), ('<', '>'), ('⟨', '⟩')];
const MAX_NAME_LENGTH: usize = 24;

/// A name with its bytes in the text.
#[derive(Debug, Clone)]
pub(super) struct Name {
    pub(super) text: String,
    pub(super) range: Range<usize>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Action {
    Send(String),
    Receive(String),
}

pub(super) struct WrittenEvent {
    /// For an event of a named message, this is `send(m)` or `recv(m)`.
    pub(super) name: Name,
    pub(super) action: Option<Action>,
    pub(super) is_chosen: bool,
}

pub(super) struct WrittenVector {
    pub(super) name: Name,
    /// Each count, with the name of its process if it has one.
    pub(super) counts: Vec<(Option<Name>, u32)>,
}

#[derive(Default)]
pub(super) struct Rows {
    pub(super) processes: Vec<(Name, Vec<WrittenEvent>)>,
    /// The word before each label that has one, such as the `Client` of `Client A`.
    kinds: BTreeMap<String, String>,
    pub(super) messages: Vec<[Name; 2]>,
    pub(super) cuts: Vec<Vec<Name>>,
    /// The events that a row such as `b?` asks about.
    pub(super) chosen: Vec<Name>,
    /// A value without a process is that of all processes.
    pub(super) initial: Vec<(Option<Name>, u32)>,
    pub(super) vectors: Vec<WrittenVector>,
}

pub(super) fn has_sign_of_clocks(text: &str) -> bool {
    row_ranges(text).into_iter().any(|range| {
        let row = Cursor::new(text, range);
        let mut rest = row;
        let label = label(&mut rest);
        let has_keyword = |words: &[&str]| label.as_ref().is_some_and(|it| is_one_of(it, words));
        let mut has_action = false;
        let mut words = rest;
        while words.peek().is_some() {
            has_action |= event(&mut words).is_ok_and(|event| event.action.is_some());
            words.take_while(|c| !is_in_name(c));
        }
        has_action
            || has_keyword(&["cut"])
            || is_at_message(rest) && (label.is_none() || has_keyword(&["message", "messages"]))
            || is_at_vector(row)
    })
}

impl Rows {
    pub(super) fn read(text: &str) -> ReadResult<Self> {
        let mut rows = Self::default();
        for range in row_ranges(text) {
            rows.read_row(Cursor::new(text, range))?;
        }
        Ok(rows)
    }

    fn read_row(&mut self, mut row: Cursor<'_>) -> ReadResult<()> {
        let is_cut = row.is_at(|row| label(row).filter(|it| is_one_of(it, &["cut"])));
        if !is_cut && is_at_vector(row) {
            self.vectors.extend(list(row, vector)?);
            return Ok(());
        }
        let first_word = name(&mut { row });
        let Some(label) = label(&mut row) else {
            if let Ok(events) = list(row, event)
                && events.iter().all(|event| event.is_chosen)
            {
                self.chosen
                    .extend(events.into_iter().map(|event| event.name));
                return Ok(());
            }
            if !is_at_message(row) {
                return Mistake::UnknownRow.at(&row.next_word());
            }
            self.messages.extend(list(row, message)?);
            return Ok(());
        };
        if row.is_at_end() {
            return Mistake::NoEvents.at(&label.range);
        }
        if is_one_of(&label, &["message", "messages"]) {
            self.messages.extend(list(row, message)?);
        } else if is_one_of(&label, &["cut"]) {
            let last_event = |row: &mut Cursor<'_>| {
                let place = row.next_word();
                event(row)
                    .map(|it| it.name)
                    .or(Mistake::MalformedCut.at(&place))
            };
            self.cuts.push(list(row, last_event)?);
        } else if is_one_of(&label, &["initial"]) {
            self.read_initial(row)?;
        } else {
            if let Some(kind) = first_word.filter(|word| word.range.end <= label.range.start) {
                self.check_kind(&kind, &label)?;
            }
            self.processes.push((label, list(row, event)?));
        }
        Ok(())
    }

    fn read_initial(&mut self, row: Cursor<'_>) -> ReadResult<()> {
        let placed_value = |row: &mut Cursor<'_>| {
            let place = row.next_word();
            match count(row) {
                Some(value) => Ok((value, place)),
                None => Mistake::MalformedInitial.at(&place),
            }
        };
        for ((process, value), place) in list(row, placed_value)? {
            let is_replaced = |(earlier, _): &(Option<Name>, u32)| match (&process, earlier) {
                (Some(own), Some(earlier)) => own.text == earlier.text,
                (own, _) => own.is_none(),
            };
            if self.initial.iter().any(is_replaced) {
                return Mistake::SecondInitial.at(&place);
            }
            self.initial.push((process, value));
        }
        Ok(())
    }

    /// Fails if labels such as `Client 1` and `Node 1` would become one process.
    fn check_kind(&mut self, kind: &Name, label: &Name) -> ReadResult<()> {
        let earlier = self.kinds.entry(label.text.clone());
        let earlier = earlier.or_insert_with(|| kind.text.clone());
        if earlier.eq_ignore_ascii_case(&kind.text) {
            return Ok(());
        }
        let [one, other] = [&*earlier, &kind.text].map(|word| format!("{word} {}", label.text));
        Mistake::SimilarLabels(one, other).at(&(kind.range.start..label.range.end))
    }
}

fn is_one_of(name: &Name, words: &[&str]) -> bool {
    words.iter().any(|it| name.text.eq_ignore_ascii_case(it))
}

fn is_in_name(c: char) -> bool {
    // The cursor reads an apostrophe as a quotation mark.
    c.is_alphanumeric() || matches!(c, '_' | '^' | '.' | '"')
}

fn skip_separators(row: &mut Cursor<'_>) {
    row.take_while(|c| matches!(c, ' ' | ',' | ';'));
}

/// Reads items up to the end of the row.
fn list<T>(
    mut row: Cursor<'_>,
    item: impl Fn(&mut Cursor<'_>) -> ReadResult<T>,
) -> ReadResult<Vec<T>> {
    let mut items = Vec::new();
    skip_separators(&mut row);
    while row.peek().is_some() {
        items.push(item(&mut row)?);
        skip_separators(&mut row);
    }
    Ok(items)
}

fn name(row: &mut Cursor<'_>) -> Option<Name> {
    row.skip_spaces();
    let start = row.offset;
    let host = row.take_host_name(&[":", "="]);
    let text = host.unwrap_or_else(|| row.take_while(is_in_name).replace('"', "'"));
    let range = start..row.offset;
    (!text.is_empty()).then_some(Name { text, range })
}

/// Reads `P:` or `Process P:`. Any other first word stays in the name, because `Server A` is not
/// `Client A`.
fn label(row: &mut Cursor<'_>) -> Option<Name> {
    row.attempt(|row| {
        let mut label = name(row)?;
        if let Some(second) = name(row) {
            if is_one_of(&label, &PROCESS_WORDS) || is_one_of(&label, &["site", "replica"]) {
                label = second;
            } else {
                label.text = format!("{} {}", label.text, second.text);
                label.range.end = second.range.end;
            }
        }
        row.eat(&[":"]).then_some(label)
    })
}

fn event(row: &mut Cursor<'_>) -> ReadResult<WrittenEvent> {
    let place = row.next_word();
    if row.eat(&ARROWS) {
        return Mistake::ArrowInProcess.at(&place);
    }
    let Some(mut written) = name(row) else {
        return Mistake::MalformedEvent.at(&place);
    };
    let mut action = None;
    if row.take_if(|c| c == '(').is_some() {
        let message = name_before(row, &[")"]);
        match message {
            Some(Name { text, .. }) if is_one_of(&written, &SEND_VERBS) => {
                written.text = format!("send({text})");
                action = Some(Action::Send(text));
            }
            Some(Name { text, .. }) if is_one_of(&written, &RECEIVE_VERBS) => {
                written.text = format!("recv({text})");
                action = Some(Action::Receive(text));
            }
            _ if is_one_of(&written, &ACCESS_VERBS) => return Mistake::ReadOrWrite.at(&place),
            _ => return Mistake::MalformedEvent.at(&place),
        }
        written.range.end = row.offset;
    }
    // In `send m to Q` or `send(m) to Q`, the further words would silently count as events.
    let is_prose = [
        &SEND_VERBS[..],
        &RECEIVE_VERBS,
        &["to", "from", "then", "and"],
    ]
    .iter()
    .any(|words| is_one_of(&written, words));
    if is_prose {
        return Mistake::MalformedEvent.at(&place);
    }
    if written.text.chars().count() > MAX_NAME_LENGTH {
        return Mistake::TooLarge(MAX_NAME_LENGTH, "characters in a name").at(&written.range);
    }
    Ok(WrittenEvent {
        name: written,
        action,
        is_chosen: row.eat(&["?"]),
    })
}

/// Reads a name, and then one of `tokens`.
fn name_before(row: &mut Cursor<'_>, tokens: &[&str]) -> Option<Name> {
    let name = name(row)?;
    row.eat(tokens).then_some(name)
}

fn is_at_message(row: Cursor<'_>) -> bool {
    row.is_at(|row| name_before(row, &ARROWS))
}

fn message(row: &mut Cursor<'_>) -> ReadResult<[Name; 2]> {
    let place = row.next_word();
    let from = name_before(row, &ARROWS);
    let ends = from.and_then(|from| Some([from, name(row)?]));
    ends.ok_or((Mistake::MalformedMessage, place))
}

/// Reads `4`, `P=4`, `P:4`, or `[P, 4]` as in the paper on Dynamo.
fn count(row: &mut Cursor<'_>) -> Option<(Option<Name>, u32)> {
    let number = |row: &mut Cursor<'_>| name(row)?.text.parse().ok();
    if row.eat(&["[", "("]) {
        let process = name(row).filter(|it| it.text.parse::<u32>().is_err() && row.eat(&[","]))?;
        let count = number(row)?;
        return row.eat(&["]", ")"]).then_some((Some(process), count));
    }
    let process = row.attempt(|row| name_before(row, &["=", ":"]));
    Some((process, number(row)?))
}

/// Reads `u = (`, the `u(` of `u([P, 4])`, or only the bracket. Returns the name and the closing
/// bracket.
fn vector_start(row: &mut Cursor<'_>) -> Option<(Option<Name>, char)> {
    let is_at_pairs = |row: Cursor<'_>| row.is_at(|row| row.eat(&["(["]).then_some(()));
    let name = row.attempt(|row| {
        let name = name(row)?;
        let is_name_of_vector = row.eat(&["=", ":"]) || is_at_pairs(*row);
        is_name_of_vector.then_some(name)
    });
    row.skip_spaces();
    let opening = row.take_if(|c| BRACKETS.iter().any(|(opening, _)| c == *opening))?;
    let (_, closing) = BRACKETS.into_iter().find(|(it, _)| *it == opening)?;
    Some((name, closing))
}

fn is_at_vector(row: Cursor<'_>) -> bool {
    row.is_at(|row| {
        vector_start(row)?;
        count(row)
    })
}

fn vector(row: &mut Cursor<'_>) -> ReadResult<WrittenVector> {
    let place = row.next_word();
    let Some((name, closing)) = vector_start(row) else {
        return Mistake::MalformedVector.at(&place);
    };
    let mut counts = Vec::new();
    loop {
        skip_separators(row);
        if row.take_if(|c| c == closing).is_some() {
            break;
        }
        let rest = row.next_word();
        let wrong = if rest.is_empty() { &place } else { &rest };
        counts.push(count(row).ok_or((Mistake::MalformedVector, wrong.clone()))?);
    }
    let name = name.unwrap_or_else(|| Name {
        text: row.spelling_from(place.start),
        range: place.start..row.offset,
    });
    Ok(WrittenVector { name, counts })
}
