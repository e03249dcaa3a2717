//! Suggests the right setting for a wrong one: a synonym, or a setting in the wrong place.

use std::collections::{BTreeSet, VecDeque};

use serde_json::Value as Json;

use crate::{
    document::{DocumentPath, PathSegment},
    problem::normalized,
};

/// Other words for settings, and the settings that they may mean, the likeliest first.
const SYNONYMS: &[(&[&str], &[&str])] = &[
    (&["nodes", "servers", "machines", "hosts"], &["replicas"]),
    (&["users", "people"], &["clients"]),
    (&["name", "heading"], &["title"]),
    (&["description", "summary"], &["about", "note"]),
    (&["text", "content"], &["value", "say", "about"]),
    (&["steps", "story", "actions", "events"], &["script"]),
    (&["initial", "values", "store", "database"], &["data"]),
    (&["expectations", "assertions", "tests"], &["expect"]),
    (&["ask", "question", "quiz", "vote"], &["predict"]),
    (&["answers", "options"], &["choices"]),
    (&["correct", "right", "solution"], &["answer"]),
    (&["tell", "speak", "print", "show"], &["say"]),
    (&["assert", "check", "verify"], &["claim"]),
    (&["wait", "sleep"], &["pause", "after", "latency"]),
    (&["delay", "ping"], &["latency", "pause", "after"]),
    (&["acks", "write_concern"], &["acks", "write"]),
    (&["lag"], &["latency"]),
    (&["mysql"], &["mariadb"]),
    (&["postgresql", "pg"], &["postgres"]),
    (
        &[
            "replay",
            "replay_lag",
            "apply_lag",
            "apply_delay",
            "recovery_min_apply_delay",
            "master_delay",
        ],
        &["apply"],
    ),
    (&["wait_until", "wait_for"], &["until"]),
    (&["put", "update", "w"], &["write"]),
    (&["get", "r"], &["read"]),
    (
        &["disconnect", "split", "separate", "netsplit"],
        &["partition"],
    ),
    (&["reconnect", "join_again", "connect"], &["heal"]),
    (&["kill", "fail", "shutdown"], &["crash"]),
    (&["start", "boot", "recover"], &["restart"]),
    (&["client", "user", "who"], &["by"]),
    (&["replica", "node", "server", "from", "to"], &["at"]),
    (&["value", "is", "has", "equals", "contains"], &["holds"]),
    (&["new", "to_value"], &["value"]),
    (&["timeout", "at_most", "limit"], &["within"]),
    (&["drop", "packet_loss"], &["loss"]),
    (
        &["levels", "consistency", "consistency_level"],
        &["level", "write"],
    ),
    (&["copies", "replication_factor", "rf"], &["n"]),
];

/// Examples for settings with an unexpected shape.
const EXAMPLES: &[(&str, &str)] = &[
    (
        "lesson",
        "lesson: {minutes: 5, predict: what a read returns, rule: Ask more than half.}",
    ),
    ("minutes", "minutes: 5"),
    ("replicas", "replicas: [oslo, lima]"),
    ("replication", "replication: {primary: {}}"),
    (
        "clients",
        "clients: [{name: ann, at: oslo}, {name: ben, at: lima}]",
    ),
    ("data", "data: {color: blue}"),
    ("script", "script: [{say: Hello}, {isolate: lima}]"),
    ("expect", "expect: [converged, {lost_writes: 0}]"),
    ("write", "write: {by: ann, key: color, value: green}"),
    ("read", "read: {by: ann, key: color}"),
    ("partition", "partition: [[oslo], [lima]]"),
    ("isolate", "isolate: lima"),
    ("heal", "heal: all"),
    ("repair", "repair: all"),
    ("crash", "crash: lima"),
    ("restart", "restart: lima"),
    ("choices", "choices: {a: blue, b: green}"),
    ("claim", "claim: {replica: lima, key: color, holds: blue}"),
    ("until", "until: {replica: lima, key: color, holds: green}"),
    ("when", "when: {elapsed: 5s}"),
];

/// A setting as it may be written.
pub(crate) fn example(setting: &str) -> Option<&'static str> {
    EXAMPLES
        .iter()
        .find(|(name, _)| *name == setting)
        .map(|(_, example)| *example)
}

/// The settings that an unknown word may mean, the likeliest first.
pub(crate) fn synonyms(written: &str) -> impl Iterator<Item = &'static str> {
    let written = normalized(written);
    let row = SYNONYMS
        .iter()
        .find(|(words, _)| words.contains(&written.as_str()));
    row.into_iter().flat_map(|(_, names)| names.iter().copied())
}

/// The place of a setting in the schema, and its name there.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct SettingLocation {
    path: Vec<PathSegment>,
    name: String,
}

/// A new item at the end of a list.
const ITEM: PathSegment = PathSegment::Index(usize::MAX);

impl SettingLocation {
    /// The nearest place of a setting or synonym below a part of the schema. Of several that are equally near: the one in
    /// a step or in its `set`, or else the only one whose map `is_written` in the file.
    pub(crate) fn of(
        written: &str,
        (below, root): (&Json, &Json),
        is_written: impl Fn(&Self) -> bool,
    ) -> Option<Self> {
        let home = |name: &str| {
            let paths = find_paths(name, below, root).into_iter();
            let mut found: Vec<Self> = paths
                .map(|path| Self {
                    path,
                    name: name.to_owned(),
                })
                .collect();
            let key = |name: &str| PathSegment::Key(name.to_owned());
            let is_in_step =
                |home: &Self| home.path == [key("set")] || home.path == [key("script"), ITEM];
            let set = found.iter().position(is_in_step);
            if set.is_none() && found.len() > 1 {
                found.retain(&is_written);
            }
            let one = set.or((found.len() == 1).then_some(0))?;
            Some(found.swap_remove(one))
        };
        // These settings describe the map in which they stand: a `name` deep in the file is not the preset's title.
        let mut meanings =
            synonyms(written).filter(|name| !["title", "about", "note", "after"].contains(name));
        home(written).or_else(|| meanings.find_map(home))
    }

    /// The path of the setting in a file, where the part of the schema stands at `base`. A list gets a new item.
    pub(crate) fn target(&self, base: &DocumentPath) -> DocumentPath {
        DocumentPath([&base.0[..], &self.path].concat()).key(&self.name)
    }

    /// A sentence with an example, in which the setting has this value.
    pub(crate) fn suggestion(&self, value: &str) -> String {
        let mut example = format!("{}: {value}", self.name);
        for turn in self.path.iter().rev() {
            example = match turn {
                PathSegment::Key(key) if example.starts_with('[') => format!("{key}: {example}"),
                PathSegment::Key(key) => format!("{key}: {{{example}}}"),
                PathSegment::Index(_) => format!("[{{{example}}}]"),
            };
        }
        match &self.path[..] {
            [] => format!("it stands at the top of the file, not indented: `{example}`"),
            [PathSegment::Index(_), ..] => format!("it belongs into a list: `{example}`"),
            [PathSegment::Key(key), ..] => format!("it belongs under `{key}`: `{example}`"),
        }
    }
}

/// The shortest paths from a part of the schema down to a setting of this name.
fn find_paths(name: &str, below: &Json, root: &Json) -> Vec<Vec<PathSegment>> {
    let mut seen = BTreeSet::new();
    let mut next = VecDeque::from([(below, Vec::new())]);
    let mut found: Vec<Vec<PathSegment>> = Vec::new();
    while let Some((schema, way)) = next.pop_front() {
        if let Some(reference) = schema.get("$ref").and_then(Json::as_str) {
            let part = reference.rsplit('/').next().unwrap_or_default();
            if seen.insert((part, way.first().cloned())) {
                next.push_front((&root["$defs"][part], way));
            }
        } else if let Some(forms) = ["anyOf", "oneOf"]
            .iter()
            .find_map(|many| schema.get(many)?.as_array())
        {
            forms
                .iter()
                .rev()
                .for_each(|form| next.push_front((form, way.clone())));
        } else if let Some(items) = schema.get("items") {
            next.push_front((items, [way, vec![ITEM]].concat()));
        } else if let Some(settings) = schema.get("properties").and_then(Json::as_object) {
            let depth = |way: &[PathSegment]| way.iter().filter(|turn| **turn != ITEM).count();
            if found
                .first()
                .is_some_and(|first| depth(first) < depth(&way))
            {
                break;
            }
            if settings.contains_key(name) {
                found.push(way);
            } else {
                // Outside a step nobody means the `set` of a step.
                let leads = |key: &&String| way.is_empty() || *key != "set";
                let deeper =
                    |key: &String| [way.clone(), vec![PathSegment::Key(key.clone())]].concat();
                let keys = settings.keys().filter(leads);
                next.extend(keys.map(|key| (&settings[key], deeper(key))));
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
    fn every_word_means_a_setting_that_there_is() {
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
    fn every_example_can_be_read() {
        let world =
            "cluster: {replicas: [oslo, lima]}\nclients: [{name: ann}]\ndata: {color: blue}\n";
        for (setting, example) in EXAMPLES {
            let text = match *setting {
                "minutes" => format!("{world}lesson: {{{example}, predict: P, rule: R}}\n"),
                "replicas" | "replication" => format!("cluster: {{{example}}}\n"),
                "clients" => format!("cluster: {{replicas: [oslo, lima]}}\n{example}\n"),
                "data" => format!("{example}\n"),
                "lesson" | "script" | "expect" => format!("{world}{example}\n"),
                "choices" => format!("script: [{{predict: What?, {example}}}]\n"),
                "claim" | "when" => format!("{world}script: [{{say: Hello, {example}}}]\n"),
                _ => format!("{world}script: [{{{example}}}]\n"),
            };
            let read = crate::parse(setting, format!("title: T\n{text}").as_bytes());
            assert!(read.is_ok(), "{}", read.unwrap_err());
        }
    }

    #[test]
    fn a_setting_is_found_where_it_belongs() {
        let schema = schema();
        let told = |written: &str| {
            SettingLocation::of(written, (&schema, &schema), |_| false)
                .map(|home| home.suggestion("1"))
        };
        for (written, home) in [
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
            let told = told(written).unwrap_or_default();
            assert!(told.ends_with(&format!("`{home}`")), "{written}: {told}");
        }
        assert_eq!(told("xyzzy"), None);
    }
}
