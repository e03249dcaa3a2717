//! Parses a file in JSON, and accounts for the fields that its format does not define.
//!
//! These formats leave out a field whose value is 0. So an unknown field is only named, unless its
//! object also lacks a field that we need, because it may then be that field.

use serde_json::{Deserializer, Value};

use super::{FormatError, IgnoredText};

/// The fields of one kind of object. Each list has names with spaces between them.
pub(super) struct ObjectFields {
    /// The field that holds such objects. It is empty for the whole file.
    pub(super) of: &'static str,
    /// The fields that we use. Alternatives are joined by `|`.
    pub(super) needed: &'static str,
    pub(super) unneeded: &'static str,
}

/// Parses the only value of `text`. Objects that `format` does not list may have any fields.
pub(super) fn parse(
    text: &str,
    format: &[ObjectFields],
    ignored: &mut IgnoredText,
) -> Result<Value, FormatError> {
    let invalid = |error: serde_json::Error| FormatError::InvalidJson(error.to_string());
    let mut values = Deserializer::from_str(text).into_iter::<Value>();
    let value = values.next().transpose().map_err(invalid)?;
    let rest = text[values.byte_offset()..].trim_start();
    if values.next().transpose().map_err(invalid)?.is_some() {
        let line = text[..text.len() - rest.len()].matches('\n').count() + 1;
        return Err(FormatError::SecondExport(line));
    }
    let value = value.unwrap_or_default();
    check("", &value, format, ignored)?;
    Ok(value)
}

/// Checks the `value` at the end of `path`, which has a dot before each name.
fn check(
    path: &str,
    value: &Value,
    format: &[ObjectFields],
    ignored: &mut IgnoredText,
) -> Result<(), FormatError> {
    if let Value::Array(items) = value {
        let mut items = items.iter().filter(|item| !item.is_number());
        return items.try_for_each(|item| check(path, item, format, ignored));
    }
    let is_here = |kind: &&ObjectFields| match kind.of {
        "" => path.is_empty(),
        of => path
            .strip_suffix(of)
            .is_some_and(|rest| rest.ends_with('.')),
    };
    let Some((object, kind)) = value.as_object().zip(format.iter().find(is_here)) else {
        return Ok(());
    };
    for (name, value) in object {
        if kind.needed.split([' ', '|']).any(|known| known == name) {
            check(&format!("{path}.{name}"), value, format, ignored)?;
        } else if !kind.unneeded.split(' ').any(|known| known == name) {
            let is_missing = |names: &&str| !names.split('|').any(|it| object.contains_key(it));
            if let Some(missing) = kind.needed.split(' ').find(is_missing) {
                return Err(FormatError::UnknownField {
                    name: name.clone(),
                    missing: missing.replace('|', "` or `"),
                });
            }
            ignored.add_field(name);
        }
    }
    Ok(())
}
