//! Short labels for the values of a key. A long value is reduced to the part in which the values
//! differ.

use laggard_sim::{KeyId, data::Value};
use laggard_support::text::{clip, compact_value};
use laggard_view::{MaskedSnapshot, suggest_values};
use serde_json::{Map, Value as Json};
use unicode_width::UnicodeWidthStr;

use crate::clipping::clip_apart;

/// The number of recent writes that are compared.
const COMPARED_WRITES: usize = 8;
/// The number of upcoming values that are also considered when block letters are sized, so that a
/// write does not change the size of the letters.
const UPCOMING_VALUES: usize = 2;
/// A prefix that all values share is left out only if it is at least this wide.
const MIN_SHARED_PREFIX: usize = 12;

/// What the values of one key have in common.
#[derive(Debug, Default)]
pub(crate) struct ValueLabels {
    /// The distinct values that replicas hold or that were written lately.
    values: Vec<Value>,
    /// The fields of JSON objects that are equal in all values.
    equal_fields: Vec<String>,
    /// The whole words with which all values begin.
    shared_prefix: String,
}

/// The fields of a JSON object that are worth showing.
#[derive(Debug, Clone)]
pub(super) struct Fields {
    /// The name and the text of each field that differs between the values.
    pub(super) differing: Vec<(String, String)>,
    /// The number of fields that are left out, because they are equal in all values.
    pub(super) equal: usize,
}

impl ValueLabels {
    pub(crate) fn of(snapshot: &MaskedSnapshot, key: KeyId) -> Self {
        let writes = snapshot.writes(key);
        let mut values: Vec<&Value> = writes.map(|write| &write.version.value).collect();
        values.reverse();
        values.extend(snapshot.initial_version(key).map(|version| &version.value));
        values.truncate(COMPARED_WRITES);
        for held in snapshot
            .node_ids()
            .filter_map(|node| snapshot.held(node, key))
        {
            values.extend(held.versions().iter().map(|version| &version.value));
        }
        values.retain(|value| !matches!(value, Value::Tombstone | Value::Update(_)));
        values.sort();
        values.dedup();
        let texts: Vec<String> = values.iter().map(ToString::to_string).collect();
        Self {
            values: values.into_iter().cloned().collect(),
            equal_fields: equal_fields(&texts),
            shared_prefix: shared_prefix(&texts).to_owned(),
        }
    }

    /// Returns the texts that cards may have to show in block letters, including those of the values
    /// that the user or the script is likely to write next to the key in focus.
    pub(super) fn words(&self, snapshot: &MaskedSnapshot) -> Vec<String> {
        let upcoming = suggest_values(snapshot, snapshot.key(), UPCOMING_VALUES);
        let values = self.values.iter().chain(&upcoming);
        values.map(|value| self.text(value)).collect()
    }

    /// Returns a value without the parts that all values share.
    pub(crate) fn text(&self, value: &Value) -> String {
        let text = match value {
            Value::Tombstone => return "deleted".to_owned(),
            Value::Update(update) => return update.words().signed(),
            _ => value.to_string(),
        };
        if let Some(fields) = self.fields(value) {
            let values: Vec<String> = fields
                .differing
                .into_iter()
                .map(|(_, value)| value)
                .collect();
            return values.join(", ");
        }
        match text.strip_prefix(&self.shared_prefix) {
            Some(rest) if !self.shared_prefix.is_empty() => format!("…{rest}"),
            _ => compact_value(&text).into_owned(),
        }
    }

    /// Returns [`Self::text`] in at most `width` columns.
    pub(crate) fn short(&self, value: &Value, width: usize) -> String {
        let text = self.text(value);
        let others = self.values.iter().map(|other| self.text(other));
        clip_apart(&text, others, width).unwrap_or_else(|| clip(&text, width, "…"))
    }

    /// Returns the fields of a value if it is a JSON object with more than one.
    pub(super) fn fields(&self, value: &Value) -> Option<Fields> {
        let Value::Text(text) = value else {
            return None;
        };
        let object = parse_object(text).filter(|object| object.len() > 1)?;
        let count = object.len();
        let differing: Vec<(String, String)> = object
            .into_iter()
            .filter(|(name, _)| !self.equal_fields.contains(name))
            .map(|(name, value)| (name, field_text(value)))
            .collect();
        Some(Fields {
            equal: count - differing.len(),
            differing,
        })
    }
}

fn field_text(value: Json) -> String {
    match value {
        Json::String(text) if !text.contains(char::is_control) => text,
        other => other.to_string(),
    }
}

fn parse_object(text: &str) -> Option<Map<String, Json>> {
    if !text.starts_with('{') {
        return None;
    }
    serde_json::from_str(text).ok()
}

fn equal_fields(texts: &[String]) -> Vec<String> {
    let objects: Vec<_> = texts.iter().filter_map(|text| parse_object(text)).collect();
    let [first, others @ ..] = &objects[..] else {
        return Vec::new();
    };
    let equal: Vec<String> = first
        .iter()
        .filter(|(name, value)| others.iter().all(|other| other.get(*name) == Some(value)))
        .map(|(name, _)| name.clone())
        .collect();
    // Each value keeps at least one field.
    if objects.iter().any(|object| object.len() == equal.len()) {
        return Vec::new();
    }
    equal
}

fn shared_prefix(texts: &[String]) -> &str {
    let [first, _, ..] = texts else {
        return "";
    };
    if first.starts_with('{') {
        return "";
    }
    let word_ends = first.match_indices(' ').map(|(index, _)| &first[..=index]);
    let shared = word_ends.take_while(|prefix| texts.iter().all(|text| text.starts_with(prefix)));
    shared
        .last()
        .filter(|prefix| prefix.width() >= MIN_SHARED_PREFIX)
        .unwrap_or_default()
}
