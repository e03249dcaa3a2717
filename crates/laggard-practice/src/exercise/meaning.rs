//! Decides what a single operation leaves open, by comparing it with the others.
//!
//! | text | meaning |
//! |-|-|
//! | `P1: W1(5)` | the subscript repeats the process, if all subscripts do |
//! | `W_x(5)`, `W_x(a)` | the subscript is the key |
//! | `W_B(x,5)` | the subscript is ignored, because the key is given |
//! | `R(x)` | a question, if another operation has the key `x` |

use std::collections::BTreeSet;

use laggard_history::models::Access;
use laggard_support::distinct;

use super::{
    error::{Mistake, ReadResult},
    note::Note,
    operation::{ASKED, Operation, is_number},
    rows::{Document, PROCESS_WORDS, Row, Time, label_identity},
};

/// Gives every row a label and every operation a value. Afterwards, all operations have a key or
/// none has.
pub(super) fn decide(document: &mut Document) -> ReadResult<()> {
    check_one_process_in_a_row(document)?;
    number_rows(document);
    read_subscripts(document)?;
    read_missing_values(document)?;
    check_keys(document)?;
    note_joined_rows(document);
    let is_moment =
        |time: &Option<Time>| matches!(time, Some(Time::Numbers(at)) if at.start == at.end);
    if document.operations().all(|(_, time)| is_moment(time)) {
        document.notes.push(Note::Moments);
    }
    Ok(())
}

/// In `w1(x)a r2(x)a`, the author means two processes. A single label then names the history.
fn check_one_process_in_a_row(document: &Document) -> ReadResult<()> {
    let is_doubtful = |row: &&Row| row.label.is_none() || document.rows.len() == 1;
    for row in document.rows.iter().filter(is_doubtful) {
        let operations = row.operations.iter().map(|(operation, _)| operation);
        let mut numbered = operations.filter(|operation| has_number(operation));
        if let Some(first) = numbered.next()
            && let Some(other) = numbered.find(|other| other.subscript != first.subscript)
        {
            return Err(Mistake::MixedSubscripts.at(other.range.clone()));
        }
    }
    Ok(())
}

/// Returns true for a subscript such as `1` or `P1`, but not for `k1`.
fn has_number(operation: &Operation) -> bool {
    let number = operation.subscript.trim_start_matches(['p', 'P']);
    !number.is_empty() && is_number(number)
}

/// Gives each row without a label a number that no label has.
fn number_rows(document: &mut Document) {
    let labels = document.rows.iter().filter_map(|row| row.label.as_ref());
    let taken: Vec<String> = labels.map(|label| label_identity(label)).collect();
    let mut free = (1..).map(|number| format!("P{number}"));
    for row in &mut document.rows {
        if row.label.is_none() {
            document.unlabelled_rows += 1;
            row.label = free.find(|label| !taken.contains(label));
        }
    }
}

fn read_subscripts(document: &mut Document) -> ReadResult<()> {
    let has_keys = document
        .operations()
        .any(|(operation, _)| operation.key.is_some() && operation.value.is_some());
    let mut keyless = Vec::new();
    let mut ignored = Vec::new();
    let mut uses = BTreeSet::new();
    for row in &mut document.rows {
        for (operation, _) in &mut row.operations {
            if operation.subscript.is_empty() {
                continue;
            }
            let label = row.label.as_deref().unwrap_or_default();
            let is_process = names_process(&operation.subscript, label);
            let has_lone_word = !has_keys && operation.value.is_none() && !has_number(operation);
            if operation.key.is_none() || has_lone_word {
                uses.insert((label_identity(label), operation.subscript.clone()));
                keyless.push((operation, is_process));
            } else if !is_process {
                ignored.push(operation.subscript.clone());
            }
        }
    }
    if !ignored.is_empty() {
        let note = Note::IgnoredSubscripts(distinct(ignored));
        document.notes.push(note);
    }
    let Some((first, _)) = keyless.first() else {
        return Ok(());
    };
    if keyless.iter().all(|(_, is_process)| *is_process) {
        document.notes.push(Note::SubscriptIsProcess);
        return Ok(());
    }
    // If each process has a subscript of its own, they would share no key.
    let processes = distinct(uses.iter().map(|(process, _)| process)).len();
    let subscripts = distinct(uses.iter().map(|(_, subscript)| subscript)).len();
    let is_doubtful = (processes > 1 && processes == uses.len() && subscripts == uses.len())
        || keyless.iter().any(|(operation, _)| has_number(operation));
    let foreign = keyless.iter().find(|(_, is_process)| !is_process);
    if is_doubtful && let Some((operation, _)) = foreign {
        let mistake = Mistake::DoubtfulSubscript(operation.subscript.clone());
        return Err(mistake.at(operation.range.clone()));
    }
    let note = Note::SubscriptIsKey(first.spelling.clone());
    document.notes.push(note);
    for (operation, _) in keyless {
        let lone_word = operation.key.replace(operation.subscript.clone());
        operation.value = operation.value.take().or(lone_word);
    }
    Ok(())
}

/// Returns true if `subscript` is `label`, perhaps without a word such as "P" or "Client".
pub(super) fn names_process(subscript: &str, label: &str) -> bool {
    let label = label_identity(label);
    label.strip_suffix(subscript).is_some_and(|word| {
        word.is_empty() || PROCESS_WORDS.contains(&word.to_lowercase().as_str())
    })
}

fn read_missing_values(document: &mut Document) -> ReadResult<()> {
    let complete = document.operations().filter(|(one, _)| one.value.is_some());
    let mut keys: Vec<_> = complete.map(|(one, _)| one.key.clone()).collect();
    keys.extend(document.initial.keys().cloned());
    let operations = document.rows.iter_mut().flat_map(|row| &mut row.operations);
    for (operation, _) in operations {
        let key = operation.key.clone();
        let mistake = match (operation.access, operation.value.as_deref(), key) {
            (Access::Write, None, Some(word)) => Mistake::LoneInWrite(word),
            (Access::Write, None | Some(ASKED), _) => Mistake::NoValue,
            (Access::Read, None, Some(word)) if !keys.contains(&operation.key) => {
                Mistake::LoneInRead(word)
            }
            (Access::Read, None, _) => {
                operation.spelling += ASKED;
                operation.value = Some(ASKED.to_owned());
                continue;
            }
            (_, Some(_), _) => continue,
        };
        return Err(mistake.at(operation.range.clone()));
    }
    Ok(())
}

/// Fails if only some operations have a key, and notes a key that looks like a value.
fn check_keys(document: &mut Document) -> ReadResult<()> {
    let operations = || document.operations().map(|(operation, _)| operation);
    let keyed = operations().find(|operation| operation.key.is_some());
    let keyless = operations().find(|operation| operation.key.is_none());
    if let Some((keyed, keyless)) = keyed.zip(keyless) {
        return Err(Mistake::NoKey(keyed.spelling.clone()).at(keyless.range.clone()));
    }
    let note = operations().find_map(|operation| {
        Some(Note::NumberIsKey {
            key: operation.key.clone().filter(|key| is_number(key))?,
            operation: operation.spelling.clone(),
        })
    });
    document.notes.extend(note);
    Ok(())
}

/// Two figures below each other look like one history whose rows are continued.
fn note_joined_rows(document: &mut Document) {
    if document.operations().any(|(_, time)| time.is_some()) {
        return;
    }
    let labels = document.rows.iter().filter_map(|row| row.label.as_deref());
    let labels: Vec<_> = labels.map(|label| (label_identity(label), label)).collect();
    let repeated = labels.iter().enumerate().filter_map(|(index, (one, _))| {
        let (_, first) = labels[..index].iter().find(|(other, _)| other == one)?;
        Some((*first).to_owned())
    });
    let repeated = distinct(repeated);
    if !repeated.is_empty() {
        document.notes.push(Note::JoinedRows(repeated));
    }
}
