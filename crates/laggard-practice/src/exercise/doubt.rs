//! Looks for slips, such as `K` for `k`, that would change a verdict.
//!
//! The history is judged as it stands, and again with the slip corrected. The author is asked which
//! one is meant only if some model decides the two differently.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
    slice,
};

use laggard_history::{
    linear::ConsistencyCheck,
    models::{Access, ValueHistory},
};
use laggard_run::Outcome;
use laggard_support::text::join;
use strum::VariantArray as _;

use super::{
    answers::Answers,
    error::{Mistake, ReadResult},
    explanation::model_in_prose,
    meaning::names_process,
    operation::{ASKED, NIL, Operation, is_number},
    reader::{Exercise, decided_document, key_of},
    rows::{Document, Row, Time, label_identity},
    slip::{Part, Slip},
    solution::Solution,
};

/// Each reading costs a search, so only this many slips are also tried alone.
const MAX_SINGLE_SLIPS: usize = 6;
/// Digits, and Cyrillic and Greek letters, with the Latin letter that each looks like.
const LOOK_ALIKES: [(&str, char); 9] = [
    ("0\u{43e}\u{3bf}", 'o'),
    ("1", 'l'),
    ("\u{430}", 'a'),
    ("\u{441}", 'c'),
    ("\u{435}", 'e'),
    ("\u{43a}\u{3ba}", 'k'),
    ("\u{440}", 'p'),
    ("\u{445}\u{3c7}", 'x'),
    ("\u{443}", 'y'),
];

/// With a number, these make a label that may count operations. `T1` is a thread, but `t1` a time.
const STEP_WORDS: [&str; 8] = ["", "t", "step", "Step", "op", "Op", "line", "Line"];

/// What one model says about one reading.
#[derive(PartialEq)]
enum Finding {
    Holds,
    Violated,
    /// The results that the reads with `?` may have.
    Allows(BTreeSet<Vec<String>>),
    Unknown,
}

/// Fails if correcting a likely slip in `text` changes a verdict or an answer.
pub(super) fn check(text: &str) -> ReadResult<()> {
    let (slips, places): (Vec<_>, Vec<_>) =
        slips(text, &decided_document(text)?).into_iter().unzip();
    if slips.is_empty() {
        return Ok(());
    }
    let original = findings(Exercise::parse(text)?);
    let alone = slips.iter().map(slice::from_ref).zip(&places);
    // Two slips may matter only together.
    let together = (slips.len() > 1).then(|| (&slips[..], &places[0]));
    for (corrected, place) in alone.take(MAX_SINGLE_SLIPS).chain(together) {
        let mut document = decided_document(text)?;
        for slip in corrected {
            slip.correct(&mut document);
        }
        // Two rows that overlap in time cannot be one process, so this reading is not plausible.
        let Ok(other) = Exercise::of_document(text, document) else {
            continue;
        };
        if let Some(effect) = difference(&original, &findings(other), corrected) {
            let slip = corrected[0].clone();
            return Err(Mistake::TwoReadings { slip, effect }.at(place.clone()));
        }
    }
    Ok(())
}

/// Returns what each model says, in the order of `ConsistencyCheck::VARIANTS`.
fn findings(exercise: Exercise) -> Vec<Finding> {
    let models = ConsistencyCheck::VARIANTS.iter();
    if exercise.asked.is_empty() {
        let solution = Solution::new(exercise, ValueHistory::STEPS);
        let finding = |&model| match solution.outcome(model) {
            Outcome::Holds => Finding::Holds,
            Outcome::Violated => Finding::Violated,
            Outcome::Unknown => Finding::Unknown,
        };
        return models.map(finding).collect();
    }
    let answers = Answers::new(exercise, ValueHistory::STEPS);
    let owned = |values: Vec<&str>| values.into_iter().map(str::to_owned).collect();
    let finding = |&model| match answers.allowed(model) {
        Ok(allowed) => Finding::Allows(allowed.into_iter().map(owned).collect()),
        Err(_) => Finding::Unknown,
    };
    models.map(finding).collect()
}

/// Returns a sentence about the first model whose finding changes when `slips` are corrected.
fn difference(original: &[Finding], other: &[Finding], slips: &[Slip]) -> Option<String> {
    // An answer that is only spelt differently is the same answer.
    let respell = |value: &String| {
        slips
            .iter()
            .fold(value.clone(), |value, slip| slip.respell(value))
    };
    let corrected = |allowed: &BTreeSet<Vec<String>>| -> BTreeSet<Vec<String>> {
        let combinations = allowed.iter();
        combinations
            .map(|values| values.iter().map(respell).collect())
            .collect()
    };
    let condition = join(slips.iter().map(Slip::condition), " and ");
    let mut models = ConsistencyCheck::VARIANTS
        .iter()
        .zip(original.iter().zip(other));
    models.find_map(|(&model, findings)| {
        let adjective = model_in_prose(model);
        match findings {
            (Finding::Violated, Finding::Holds) => {
                Some(format!("the history is {adjective} only if {condition}"))
            }
            (Finding::Holds, Finding::Violated) => Some(format!(
                "the history is {adjective}, but not if {condition}"
            )),
            (Finding::Allows(one), Finding::Allows(other))
                if corrected(one) != corrected(other) =>
            {
                Some(format!("the possible results change if {condition}"))
            }
            _ => None,
        }
    })
}

/// Returns the likely slips of `document` with their places, in the order of the text.
fn slips(text: &str, document: &Document) -> Vec<(Slip, Range<usize>)> {
    let operations = || document.operations().map(|(operation, _)| operation);
    let is_written = |value: &str| operations().any(|one| does(one, Access::Write, value));
    // The stated names come first, so an author who states both `k` and `K` is not asked.
    let keys = document.initial.keys().flatten();
    let mut known: Vec<_> = keys.map(|key| (Part::Key, key.clone())).collect();
    known.extend(
        document
            .initial
            .values()
            .map(|value| (Part::Value, value.clone())),
    );
    let mut slips = Vec::new();
    let mut add_name = |part, typed: &str, place: &Range<usize>| {
        if known
            .iter()
            .any(|(other, name)| *other == part && name == typed)
        {
            return;
        }
        let is_similar = |name: &str| {
            let pairs = [(name, typed), (typed, name)];
            fold(name) == fold(typed)
                || match part {
                    Part::Process => pairs.iter().any(|(short, long)| names_process(short, long)),
                    Part::Key => false,
                    Part::Value => {
                        pairs.contains(&("0", NIL)) && !is_written("0") && !is_written(NIL)
                    }
                }
        };
        let mut earlier = known.iter().filter(|(other, _)| *other == part);
        if let Some((_, meant)) = earlier.find(|(_, name)| is_similar(name)) {
            let slip = Slip::Name {
                part,
                typed: typed.to_owned(),
                meant: meant.clone(),
            };
            slips.push((slip, place.clone()));
        }
        known.push((part, typed.to_owned()));
    };
    for row in &document.rows {
        for (operation, _) in &row.operations {
            let place = &operation.range;
            if let Some(label) = &row.label {
                let found = text[..place.start].rfind(label);
                let place = found.map_or(place.clone(), |start| start..start + label.len());
                add_name(Part::Process, &label_identity(label), &place);
            }
            add_name(Part::Key, key_of(operation), place);
            if let Some(value) = operation.value.as_deref().filter(|value| *value != ASKED) {
                add_name(Part::Value, value, place);
            }
        }
    }
    slips.extend(initial_values(document));
    slips.extend(shared_process(document));
    slips.sort_by_key(|(_, place)| place.start);
    slips
}

/// Returns a slip for each key without a stated initial value, if a read may have returned that
/// value. This is the only result that nobody has written, or else 0 although somebody has.
fn initial_values(document: &Document) -> Vec<(Slip, Range<usize>)> {
    let operations = || document.operations().map(|(operation, _)| operation);
    let mut slips: Vec<(Slip, Range<usize>)> = Vec::new();
    for read in operations().filter(|one| one.access == Access::Read) {
        let Some(value) = read.value.as_deref() else {
            continue;
        };
        let key = key_of(read);
        let of_key = || operations().filter(|one| key_of(one) == key);
        let is_written = |value: &str| of_key().any(|one| does(one, Access::Write, value));
        let mut results = of_key().filter_map(|one| one.value.as_deref());
        let is_only = results.all(|other| other == value || other == ASKED || is_written(other));
        // An unwritten 0 or NIL is taken for the initial value without a question.
        let is_doubtful = match value {
            ASKED | NIL => false,
            "0" => is_written(value),
            // A value that is written to another key, or in another spelling, is a slip of a name.
            _ => !operations().any(|one| {
                one.access == Access::Write && one.value.as_deref().map(fold) == Some(fold(value))
            }),
        };
        // Any stated value is that of a single register, whatever name the text gives it.
        let mut stated = document.initial.keys();
        let is_stated =
            stated.any(|other| read.key.is_none() || other.is_none() || *other == read.key);
        let slip = Slip::Initial {
            key: key.to_owned(),
            value: value.to_owned(),
        };
        if is_doubtful && is_only && !is_stated && slips.iter().all(|(other, _)| *other != slip) {
            slips.push((slip, read.range.clone()));
        }
    }
    slips
}

/// Returns a slip if several rows have neither a label nor a subscript that tells their processes
/// apart.
fn shared_process(document: &Document) -> Option<(Slip, Range<usize>)> {
    // In a drawing, the operations of one process would stand on one line.
    let has_bars = document
        .operations()
        .any(|(_, time)| matches!(time, Some(Time::Bar(_))));
    if has_bars || document.are_columns_times {
        return None;
    }
    let is_step = |row: &Row| {
        let label = label_identity(row.label.as_deref().unwrap_or_default());
        let word = label.trim_end_matches(char::is_numeric);
        row.operations.len() == 1 && word != label && STEP_WORDS.contains(&word)
    };
    let rows = &document.rows;
    let labels: BTreeSet<_> = rows.iter().map(|row| &row.label).collect();
    let unnamed = if labels.len() == rows.len() && rows.iter().all(is_step) {
        rows
    } else {
        &rows[..document.unlabelled_rows]
    };
    let mut groups: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (index, row) in unnamed.iter().enumerate() {
        let (first, _) = row.operations.first()?;
        let is_key = first.key.as_ref() == Some(&first.subscript);
        let subscript = if is_key { "" } else { &first.subscript };
        groups.entry(subscript).or_default().push(index);
    }
    let second = groups.values().filter_map(|group| group.get(1)).min()?;
    let (operation, _) = rows[*second].operations.first()?;
    let slip = Slip::OneProcess(groups.into_values().collect());
    Some((slip, operation.range.clone()))
}

fn does(operation: &Operation, access: Access, value: &str) -> bool {
    operation.access == access && operation.value.as_deref() == Some(value)
}

/// Returns what names have in common if they differ only in case, underscores, look-alike
/// characters, or zeros that do not change a number.
fn fold(name: &str) -> String {
    let name = match name.parse::<f64>() {
        Ok(number) if is_number(name) => number.to_string(),
        _ => name.to_lowercase(),
    };
    let latin = |c| {
        let mut pairs = LOOK_ALIKES.iter();
        pairs
            .find(|(others, _)| others.contains(c))
            .map_or(c, |(_, letter)| *letter)
    };
    name.chars().filter(|c| *c != '_').map(latin).collect()
}

impl Slip {
    fn correct(&self, document: &mut Document) {
        let (part, typed, meant) = match self {
            Self::Name { part, typed, meant } => (*part, typed, meant),
            Self::Initial { key, value } => {
                document.initial.insert(Some(key.clone()), value.clone());
                return;
            }
            Self::OneProcess(groups) => {
                for group in groups {
                    let label = document.rows[group[0]].label.clone();
                    for index in group {
                        document.rows[*index].label.clone_from(&label);
                    }
                }
                return;
            }
        };
        for row in &mut document.rows {
            let identity = row.label.as_deref().map(label_identity);
            if part == Part::Process && identity.as_ref() == Some(typed) {
                row.label = Some(meant.clone());
            }
            for (operation, _) in &mut row.operations {
                let name = match part {
                    Part::Process => continue,
                    Part::Key => &mut operation.key,
                    Part::Value => &mut operation.value,
                };
                if name.as_ref() == Some(typed) {
                    *name = Some(meant.clone());
                }
            }
        }
    }

    /// Returns the spelling that `value` has once this slip is corrected.
    fn respell(&self, value: String) -> String {
        match self {
            Self::Name {
                part: Part::Value,
                typed,
                meant,
            } if *typed == value => meant.clone(),
            Self::Initial { value: initial, .. } if value == NIL => initial.clone(),
            Self::Name { .. } | Self::Initial { .. } | Self::OneProcess(_) => value,
        }
    }
}
