//! Finds the setting that the user meant by a synonym, or by a valid name in the wrong place.

use std::collections::{BTreeSet, VecDeque};

use serde_json::Value as Json;

use crate::{
    document::{DocumentPath, PathSegment},
    schema::SCHEMA,
    suggest::{foreign_names::is_same_name, screen_words::key_names},
};

/// Each entry has words that users write, and the settings that they may mean, the most likely
/// first. The table of settings has further words.
const SYNONYMS: &[(&[&str], &[&str])] = &[
    (
        &["hosts", "members", "num_replicas", "replica_count"],
        &["replicas"],
    ),
    (
        &[
            "add_node",
            "add_member",
            "add_server",
            "new_replica",
            "new_node",
            "scale_out",
        ],
        &["add_replica"],
    ),
    (
        &[
            "remove_node",
            "removenode",
            "remove_member",
            "remove_server",
            "decommission",
            "scale_in",
        ],
        &["remove_replica"],
    ),
    (&["replace_node", "replace_address"], &["replace_replica"]),
    (&["auto_bootstrap"], &["bootstrap"]),
    (&["down_after"], &["after"]),
    (&["sentinels"], &["monitors"]),
    (&["dc", "datacenter", "region"], &["zone"]),
    (&["users", "people"], &["clients"]),
    (&["name", "heading"], &["title"]),
    (&["id"], &["name"]),
    (&["description", "summary"], &["about", "note"]),
    (&["text", "content"], &["value", "say", "about"]),
    (
        &[
            "steps", "story", "actions", "events", "scenario", "timeline",
        ],
        &["script"],
    ),
    (
        &[
            "initial",
            "initial_data",
            "initial_state",
            "values",
            "store",
            "database",
        ],
        &["data"],
    ),
    (
        &[
            "expectations",
            "assertions",
            "tests",
            "checks",
            "claims",
            "invariants",
        ],
        &["expect"],
    ),
    (&["ask", "question", "quiz", "vote"], &["predict"]),
    (&["answers", "options"], &["choices"]),
    (&["correct", "right", "solution"], &["answer"]),
    (
        &[
            "tell", "speak", "print", "show", "log", "comment", "caption", "narrate",
        ],
        &["say"],
    ),
    (
        &[
            "assert", "check", "verify", "expect", "expected", "expects", "returns", "result",
        ],
        &["claim", "expect"],
    ),
    (
        &["wait", "sleep", "advance", "tick", "run", "run_for"],
        &["pause", "until", "after"],
    ),
    (&["time", "t"], &["at"]),
    (&["interval", "period"], &["every"]),
    (&["gossip", "sync", "merge", "anti_entropy"], &["repair"]),
    (&["clock_skew", "clock_offset", "offset"], &["skew"]),
    (&["clock_drift"], &["drift"]),
    (&["reads_at"], &["send_reads_to"]),
    (&["writes_at"], &["send_writes_to"]),
    (&["inc"], &["increment"]),
    (&["element", "member"], &["value"]),
    (&["delta", "n"], &["amount"]),
    (&["delay", "ping"], &["latency", "pause", "after"]),
    (&["acks", "write_concern"], &["acks", "write"]),
    (&["expire", "expires", "expiration"], &["ttl"]),
    (&["idempotent"], &["on_timeout"]),
    (&["if_not_exists"], &["if_absent"]),
    (
        &["lag", "replication_lag", "replication_delay"],
        &["latency"],
    ),
    (&["order"], &["reorder"]),
    (
        &["rpl_semi_sync_master_timeout"],
        &["rpl_semi_sync_source_timeout"],
    ),
    (&["slave_net_timeout"], &["replica_net_timeout"]),
    (&["master_connect_retry"], &["source_connect_retry"]),
    (&["master_retry_count"], &["source_retry_count"]),
    (&["postgresql", "pg"], &["postgres"]),
    (
        &[
            "replay",
            "replay_lag",
            "apply_lag",
            "apply_delay",
            "recovery_min_apply_delay",
            "master_delay",
            "source_delay",
        ],
        &["apply"],
    ),
    (
        &["wait_until", "wait_for", "await", "settle", "converge"],
        &["until"],
    ),
    (&["put", "update"], &["write"]),
    (&["get"], &["read"]),
    (
        &["cut", "disconnect", "split", "separate", "netsplit"],
        &["partition"],
    ),
    (&["reconnect", "join_again", "connect"], &["heal"]),
    (&["kill", "fail", "shutdown"], &["crash"]),
    (&["start", "boot", "recover"], &["restart"]),
    (&["client", "user", "who", "amount"], &["by"]),
    (
        &["replica", "node", "server", "from", "to", "on", "via"],
        &["at", "replica"],
    ),
    (
        &["value", "is", "has", "equals", "contains"],
        &["holds", "returns"],
    ),
    (&["new", "to_value", "item"], &["value"]),
    (&["timeout", "at_most", "limit"], &["within"]),
    (&["drop", "drop_rate", "loss_rate"], &["loss"]),
    (&["levels", "consistency", "consistency_level"], &["level"]),
];

/// Returns the settings that an unknown word may mean, the most likely first.
pub(crate) fn synonyms(written: &str) -> impl Iterator<Item = &'static str> {
    let row = SYNONYMS
        .iter()
        .find(|(words, _)| words.iter().any(|word| is_same_name(written, word)));
    let names = row.map_or(&[][..], |(_, names)| *names);
    names.iter().copied()
}

/// Like [`synonyms`], or else the settings that the word means on the screen.
pub(crate) fn all_synonyms(written: &str) -> impl Iterator<Item = &'static str> {
    let has_none = synonyms(written).next().is_none();
    synonyms(written).chain(key_names(written).filter(move |_| has_none))
}

/// The place where a setting belongs, relative to the map at which the search began.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct SettingLocation {
    path: Vec<PathSegment>,
    name: String,
}

/// The path segment for a new item at the end of a list.
const ITEM: PathSegment = PathSegment::Index(usize::MAX);

impl SettingLocation {
    /// Returns the nearest place within the subschema `below` for the setting `written` or for a
    /// synonym of it. `is_written` says whether the file already has the map of a candidate.
    pub(crate) fn of(
        written: &str,
        below: &Json,
        is_written: impl Fn(&Self) -> bool,
    ) -> Option<Self> {
        if let Some(location) = Self::of_exact_name(written, below, &is_written) {
            return Some(location);
        }
        // These settings describe the map that contains them, so they must not be moved. A `name`
        // deep in the file is not the title of the preset.
        all_synonyms(written)
            .filter(|name| !["title", "about", "note", "after"].contains(name))
            .find_map(|name| Self::of_exact_name(name, below, &is_written))
    }

    /// Returns the nearest place for the setting `name`. If several places are equally near, it
    /// prefers a place in a step, or else the only place whose map the file already has.
    fn of_exact_name(name: &str, below: &Json, is_written: impl Fn(&Self) -> bool) -> Option<Self> {
        let mut found: Vec<Self> = find_paths(name, below)
            .into_iter()
            .map(|path| Self {
                path,
                name: name.to_owned(),
            })
            .collect();
        if let Some(index) = found.iter().position(Self::is_in_step) {
            return Some(found.swap_remove(index));
        }
        // Without an index, `lag` means the latency of the network.
        let index = [PathSegment::Key("index".to_owned())];
        found.retain(|location| location.path != index || is_written(location));
        if found.len() > 1 {
            // Most presets have no cache, so its settings are an unlikely meaning.
            let cache = [PathSegment::Key("cache".to_owned())];
            found.retain(|location| location.path != cache || is_written(location));
        }
        if found.len() > 1 {
            found.retain(is_written);
        }
        if found.len() == 1 { found.pop() } else { None }
    }

    /// Returns true if the setting belongs directly in a step, or in the `set` of a step.
    fn is_in_step(&self) -> bool {
        let key = |name: &str| PathSegment::Key(name.to_owned());
        self.path == [key("set")] || self.path == [key("script"), ITEM]
    }

    /// Returns the full path of the setting, given the path `base` at which the search began.
    pub(crate) fn target(&self, base: &DocumentPath) -> DocumentPath {
        DocumentPath([base.segments(), &self.path].concat()).key(&self.name)
    }
}

/// Returns a help text that shows `value` at `target`, for a setting that stands in the map `here`.
pub(crate) fn placement_help(here: &DocumentPath, target: &DocumentPath, value: &str) -> String {
    let below = target.segments().strip_prefix(here.segments());
    let below = below.filter(|path| !path.is_empty());
    let path = below.unwrap_or(target.segments());
    let mut example = value.to_owned();
    let mut is_entry = false;
    for segment in path.iter().rev() {
        if is_entry {
            example = format!("{{{example}}}");
        }
        (example, is_entry) = match segment {
            PathSegment::Key(key) => (format!("{key}: {example}"), true),
            PathSegment::Index(_) => (format!("[{example}]"), false),
        };
    }
    match path {
        [_] if below.is_some() => format!("write it like this: `{example}`"),
        [PathSegment::Key(key), _, ..] => format!("it belongs under `{key}`: `{example}`"),
        _ => format!("it belongs at the top level of the file, not indented: `{example}`"),
    }
}

/// Searches the subschema `below` breadth-first, and returns the shortest paths to maps that have a
/// setting called `name`.
fn find_paths(name: &str, below: &Json) -> Vec<Vec<PathSegment>> {
    let mut seen = BTreeSet::new();
    let mut queue = VecDeque::from([(below, Vec::new())]);
    let mut found: Vec<Vec<PathSegment>> = Vec::new();
    while let Some((schema, path)) = queue.pop_front() {
        if let Some(reference) = schema.get("$ref").and_then(Json::as_str) {
            let part = reference.rsplit('/').next().unwrap_or_default();
            if seen.insert((part, path.first().cloned())) {
                queue.push_front((&SCHEMA["$defs"][part], path));
            }
        } else if let Some(forms) = ["anyOf", "oneOf"]
            .iter()
            .find_map(|many| schema.get(many)?.as_array())
        {
            for form in forms.iter().rev() {
                queue.push_front((form, path.clone()));
            }
        } else if let Some(items) = schema.get("items") {
            queue.push_front((items, [path, vec![ITEM]].concat()));
        } else if let Some(settings) = schema.get("properties").and_then(Json::as_object) {
            let depth =
                |path: &[PathSegment]| path.iter().filter(|segment| **segment != ITEM).count();
            if found
                .first()
                .is_some_and(|first| depth(first) < depth(&path))
            {
                break;
            }
            if settings.contains_key(name) {
                found.push(path);
            } else {
                for (key, setting) in settings {
                    // `set` is only a candidate if the search began at the step that contains it.
                    if key != "set" || path.is_empty() {
                        let mut deeper = path.clone();
                        deeper.push(PathSegment::Key(key.clone()));
                        queue.push_back((setting, deeper));
                    }
                }
            }
        }
    }
    found
}

#[cfg(test)]
mod tests {

    use super::*;
    use crate::schema::schema;

    #[test]
    fn every_synonym_names_an_existing_setting() {
        let text = schema().to_string();
        for (words, names) in SYNONYMS {
            for name in *names {
                assert!(
                    text.contains(&format!("\"{name}\":")),
                    "{words:?} mean no setting: {name}"
                );
            }
        }
    }

    #[test]
    fn a_setting_is_found_where_it_belongs() {
        let schema = schema();
        let suggest = |written: &str| {
            let root = DocumentPath::root();
            SettingLocation::of(written, &schema, |_| false)
                .map(|location| placement_help(&root, &location.target(&root), "1"))
        };
        for (written, location) in [
            ("replicas", "cluster: {replicas: 1}"),
            ("nodes", "cluster: {replicas: 1}"),
            ("leaderless", "cluster: {replication: {leaderless: 1}}"),
            ("lag", "network: {latency: 1}"),
            ("write", "script: [{write: 1}]"),
            (
                "anti_entropy",
                "cluster: {replication: {leaderless: {anti_entropy: 1}}}",
            ),
        ] {
            let help = suggest(written).unwrap_or_default();
            assert!(
                help.ends_with(&format!("`{location}`")),
                "{written}: {help}"
            );
        }
        assert_eq!(suggest("xyzzy"), None);
    }
}
