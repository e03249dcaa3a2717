//! Checks that a homework file has nothing that would go unread. A misspelled `answer` would otherwise
//! count as no answer.

use laggard_preset::{
    document::{DocumentPath, DocumentTree},
    migrations::StoredVersion,
    problem::quoted,
};
use laggard_support::text::join;
use serde::Deserialize;

use super::{SheetError, WrittenAnswer};

const SHEET_FIELDS: [&str; 5] = ["student", "part", "seed", "version", "answers"];
const ANSWER_FIELDS: [&str; 4] = ["number", "question", "choices", "answer"];

/// Returns an error with the line of the first field that is unknown or has a wrong kind of value.
pub(super) fn check(document: &DocumentTree) -> Result<(), SheetError> {
    let root = DocumentPath::root();
    check_fields(document, &root, &SHEET_FIELDS)?;
    read::<u64>(document, &root.key("seed"))?;
    if let Some(text) = read::<String>(document, &root.key("version"))? {
        let numbers = text.split(['-', '+']).next().unwrap_or_default();
        if StoredVersion::parse(&text)?.to_string() != numbers {
            let problem = format!("{} is not a version", quoted(&text));
            return Err(damage(document, &root.key("version"), &problem));
        }
    }

    for index in 0.. {
        let path = root.key("answers").index(index);
        check_fields(document, &path, &ANSWER_FIELDS)?;
        let Some(written) = read::<WrittenAnswer>(document, &path)? else {
            break;
        };
        let number = path.key("number");
        if read::<usize>(document, &number)?.is_some_and(|number| number != index + 1) {
            let problem = format!("this must be question number {}", index + 1);
            return Err(damage(document, &number, &problem));
        }
        let is_letter = |key: &&String| matches!(key.as_bytes(), [b'a'..=b'z']);
        if let Some(key) = written.choices.keys().find(|key| !is_letter(key)) {
            let problem = format!("{} is not the small letter of a choice", quoted(key));
            return Err(damage(document, &path.key("choices").key(key), &problem));
        }
    }
    Ok(())
}

fn check_fields(
    document: &DocumentTree,
    path: &DocumentPath,
    known: &[&str],
) -> Result<(), SheetError> {
    let keys = document.keys_in_order(path);
    let Some(unknown) = keys.into_iter().find(|key| !known.contains(key)) else {
        return Ok(());
    };
    let known = join(known.iter().map(|name| quoted(name)), ", ");
    let problem = format!("{} is not one of the fields {known}", quoted(unknown));
    Err(damage(document, &path.key(unknown), &problem))
}

fn read<T: for<'de> Deserialize<'de>>(
    document: &DocumentTree,
    path: &DocumentPath,
) -> Result<Option<T>, SheetError> {
    let value = document.read_at(path);
    value.map_err(|error| damage(document, path, &error.to_string()))
}

fn damage(document: &DocumentTree, path: &DocumentPath, problem: &str) -> SheetError {
    let line = document.key_range(path).line;
    SheetError::Damaged(format!("line {line}: {problem}"))
}
