//! Computes the differences between two JSON documents, so that the journal need not repeat the
//! whole class for one vote.

use serde_json::Value as Json;

/// The path of a value (names of fields, and indexes as text), and its new content.
pub(crate) type JsonChange = (Vec<String>, Json);

/// Adds the changes that turn `old` into `new`. An object or a list that has lost something is replaced as a whole.
pub(crate) fn diff(
    old: Option<&Json>,
    new: &Json,
    path: &mut Vec<String>,
    changes: &mut Vec<JsonChange>,
) {
    let mut descend = |name: String, old: Option<&Json>, new: &Json| {
        path.push(name);
        diff(old, new, path, changes);
        path.pop();
    };
    match (old, new) {
        (Some(old), new) if old == new => {}
        (Some(Json::Object(old)), Json::Object(new))
            if old.keys().all(|name| new.contains_key(name)) =>
        {
            for (name, value) in new {
                descend(name.clone(), old.get(name), value);
            }
        }
        (Some(Json::Array(old)), Json::Array(new)) if old.len() <= new.len() => {
            for (index, value) in new.iter().enumerate() {
                descend(index.to_string(), old.get(index), value);
            }
        }
        _ => changes.push((path.clone(), new.clone())),
    }
}

/// Returns the value at `path`, which is added as `null` if only its last part is new. Returns `None`
/// if the path leads nowhere.
pub(super) fn find_or_add(document: &mut Json, path: Vec<String>) -> Option<&mut Json> {
    let mut target = document;
    for name in path {
        target = match target {
            Json::Object(fields) => fields.entry(name).or_insert(Json::Null),
            Json::Array(items) => {
                let index: usize = name.parse().ok()?;
                if index == items.len() {
                    items.push(Json::Null);
                }
                items.get_mut(index)?
            }
            _ => return None,
        };
    }
    Some(target)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_changes_turn_any_document_into_any_other() {
        let documents = [
            json!({}),
            json!({"class": null}),
            json!({"class": {"people": [{"vote": null}, {"vote": 1}]}}),
            json!({"class": {"people": [{"vote": 0}, {"vote": 1}, {"vote": null}], "0": []}, "story": 3}),
            json!({"class": {"people": []}, "story": [1, 2]}),
        ];
        for (old, new) in documents
            .iter()
            .flat_map(|old| documents.iter().map(move |new| (old, new)))
        {
            let mut patched = old.clone();
            let mut changes = Vec::new();
            diff(Some(old), new, &mut Vec::new(), &mut changes);
            assert_eq!(changes.is_empty(), old == new);
            for (path, value) in changes {
                *find_or_add(&mut patched, path).expect("a valid path") = value;
            }
            assert_eq!(patched, *new);
        }
    }

    #[test]
    fn one_vote_is_one_small_change() {
        let mut changes = Vec::new();
        diff(
            Some(&json!([{"vote": 0}, {"vote": 0}])),
            &json!([{"vote": 0}, {"vote": 1}]),
            &mut Vec::new(),
            &mut changes,
        );
        assert_eq!(
            changes,
            [(vec!["1".to_owned(), "vote".to_owned()], json!(1))]
        );
    }
}
