//! Tests that following a help text fixes the error. They parse the text of the help and apply it
//! as a user would.

use laggard_preset::DocumentError;
use serde_yaml::Value;

const BASE_PRESET: &str = "{title: T, cluster: {replicas: [oslo, lima, rome]}, clients: [{name: ann}], data: {color: blue}}";

/// Fragments of a preset in which `HERE` is replaced by a setting.
const PLACES: [&str; 12] = [
    "{HERE}",
    "{cluster: {HERE}}",
    "{cluster: {replication: {primary: {}}, HERE}}",
    "{cluster: {replication: {primary: {HERE}}}}",
    "{cluster: {replication: {leaderless: {HERE}}}}",
    "{network: {HERE}}",
    "{data: {size: {register: 1, HERE}}}",
    "{script: [{say: Hello, HERE}]}",
    "{script: [{write: {key: color, value: red, HERE}}]}",
    "{cluster: {replication: {primary: {}}}, script: [{read: {key: color, HERE}}]}",
    "{script: [{set: {loss: 1%, HERE}}]}",
    "{expect: [{replica: oslo, key: color, holds: blue, HERE}]}",
];

/// Settings that users might write, separated by `; `. Each is tried in every place.
const SETTINGS: &str = "lag: 400ms; delay: 2s; wait: 2s; timeout: 1s; latency: 80ms; latncy: 80ms; latency: 80; from: lima; \
    from: ann; to: lima; node: lima; client: ann; user: bob; text: hi; name: x; description: hi; value: 1; nodes: 3; \
    copies: 2; n: 2; rf: 9; acks: 1; acks: one; acks: all; acks: quorum; write: quorum; write: majority; read: color; \
    level: majority; level: quorom; consistency: quorum; replication: primary; replication: raft; replication: chain; \
    primary: oslo; primary: null; leaderless: null; durability: journal; durability: snapshot; failover: on; \
    anti_entropy: on; read_repair: yes; conflicts: lww; clocks: vector; drop: 5%; kill: lima; heal: all; replicas: three; \
    claim: conveged; route: any; get: {key: color}; steps: [{say: hi}]; seed: one";

fn yaml(text: &str) -> Value {
    serde_yaml::from_str(text).expect("YAML")
}

/// Merges maps key by key and appends lists, in which an item replaces one of the same name.
/// Any other value is replaced.
fn merge(into: &mut Value, new: Value) {
    match (into, new) {
        (Value::Mapping(into), Value::Mapping(new)) => {
            for (key, value) in new {
                merge(into.entry(key).or_insert(Value::Null), value);
            }
        }
        (Value::Sequence(into), Value::Sequence(new)) => {
            let is_restated = |old: &Value| new.iter().any(|item| item["name"] == old["name"]);
            into.retain(|old| old["name"].is_null() || !is_restated(old));
            into.extend(new);
        }
        (into, new) => *into = new,
    }
}

/// Returns the errors of [`BASE_PRESET`] after the `additions` are merged into it.
fn problems(additions: &[&str]) -> Vec<DocumentError> {
    let mut preset = yaml(BASE_PRESET);
    for addition in additions {
        merge(&mut preset, yaml(addition));
    }
    let text = serde_yaml::to_string(&preset).expect("YAML");
    laggard_preset::parse("test.yaml", text.as_bytes())
        .err()
        .map_or_else(Vec::new, |all| all.list().to_vec())
}

/// Writes `setting` at `place`, and asserts that each correction which the help offers is valid.
/// Returns the help and the number of corrections, or `None` unless there is exactly one error with
/// a help text.
fn follow_help(place: &str, setting: &str) -> Option<(String, usize)> {
    let with = |setting: &str| place.replace("HERE", setting);
    serde_yaml::from_str::<Value>(&with(setting)).ok()?;
    let [problem] = &*problems(&[&with(setting)]) else {
        return None;
    };
    let help = problem.help.clone()?;
    let (key, value) = setting.split_once(": ").expect("a setting");
    let quoted: Vec<&str> = help.split('`').skip(1).step_by(2).collect();
    let is_fine = |setting: &str| problems(&[&with(setting)]).is_empty();
    let starts = |beginnings: &[&str]| beginnings.iter().any(|start| help.starts_with(start));
    let is_key = problem.message.starts_with("unknown setting");
    let accepted: Vec<bool> = if is_key && starts(&["here it is called", "did you mean"]) {
        vec![is_fine(&format!("{}: {value}", quoted[0]))]
    } else if is_key && starts(&["it belongs", "it stands"]) {
        let moved = &quoted.last()?.replace('\u{2026}', value);
        // The suggested place may be relative to this map, to `cluster` or to the whole file.
        let places = [place, "{cluster: {HERE}}", "{HERE}"].map(|map| map.replace("HERE", moved));
        let is_yaml = |text: &&String| serde_yaml::from_str::<Value>(text).is_ok();
        vec![
            places
                .iter()
                .filter(is_yaml)
                .any(|moved| problems(&[&with(""), moved]).is_empty()),
        ]
    } else if !is_key
        && starts(&[
            "the choices",
            "the only",
            "did you",
            "write it",
            "to use its",
        ])
    {
        let apply = |new: &&str| {
            if new.contains(": ") {
                is_fine(new)
            } else {
                is_fine(&format!("{key}: {new}"))
            }
        };
        quoted.iter().map(apply).collect()
    } else {
        Vec::new()
    };
    assert!(
        accepted.iter().all(|is_valid| *is_valid),
        "{}: {help}",
        with(setting)
    );
    Some((help, accepted.len()))
}

#[test]
fn every_offered_correction_is_accepted() {
    let mistakes = PLACES
        .iter()
        .flat_map(|place| SETTINGS.split("; ").map(move |setting| (place, setting)));
    let offered: usize = laggard_testkit_core::sample(mistakes, 7)
        .filter_map(|(place, setting)| follow_help(place, setting))
        .map(|(_, count)| count)
        .sum();
    assert!(
        offered > laggard_testkit_core::runs(20, 200).min(200) as usize,
        "{offered}"
    );
}

#[test]
fn help_offers_what_the_author_meant() {
    for (place, setting, meant) in [
        (PLACES[3], "lag: 400ms", "`network: {latency: 400ms}`"),
        (PLACES[9], "from: lima", "`at`"),
        (PLACES[1], "replication: primry", "primary"),
        (
            "{cluster: {replication: {HERE}}}",
            "primary: null",
            "`primary: {}`",
        ),
        (PLACES[3], "acks: one", "`1`"),
        (
            PLACES[2],
            "durability: journal",
            "`replication: {primary: {durability: journal}}`",
        ),
        ("{script: [{HERE}]}", "text: hi", "`say`"),
        (
            "{script: [{write: {key: color, HERE}}]}",
            "text: hi",
            "`value`",
        ),
        (PLACES[4], "acks: all", "`write`"),
        (PLACES[4], "latency: 80ms", "`network: {latency: 80ms}`"),
        (PLACES[7], "delay: 2s", "`after`"),
    ] {
        let (help, offered) = follow_help(place, setting).expect("a help");
        assert!(help.contains(meant) && offered > 0, "{setting}: {help}");
    }
    for place in &PLACES[1..] {
        let (help, _) = follow_help(place, "text: hi").expect("a help");
        assert!(!help.contains("about"), "{place}: {help}");
    }
}

#[test]
fn a_word_that_is_not_modelled_says_so_wherever_it_stands() {
    for place in PLACES {
        for word in [
            "view",
            "VIEW",
            "list",
            "transaction",
            "shards",
            "scan",
            "bandwidth",
        ] {
            let found = problems(&[&place.replace("HERE", &format!("{word}: 1"))]);
            assert!(
                matches!(&*found, [one] if one.message.ends_with("is not modelled")),
                "{place}: {found:?}"
            );
        }
    }
    // The keys under `data` are not settings, so any name is allowed there.
    assert_eq!(problems(&["{data: {ttl: 1, list: a}}"]), []);
}
