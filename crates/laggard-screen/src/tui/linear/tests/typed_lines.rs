//! The law of typed lines: their commands touch exactly what they name, or there are none, and they
//! are the same after `:` and in line mode.

use std::{collections::BTreeSet, sync::Arc};

use laggard_sim::{
    NodeId, Seed,
    action::{Command, KeyOperation, MemberChange},
    net::LinkSelector,
};
use laggard_testkit::{built_in, rng, runs, sample, scenario};
use laggard_view::Snapshot;
use rand::{
    Rng, RngExt as _,
    seq::{IndexedRandom, IteratorRandom},
};
use serde_yaml::Value;

use crate::tui::{
    keys::TABLE,
    linear::Repl,
    state::SettingRow,
    tests::driver::Driver,
    vocabulary::{group, stem},
};

const PRESET: &str = "
cluster: {replicas: [oslo, lima, rome, bern, kyiv]}
network: {latency: 300ms}
clients: [{name: ann, at: oslo}, {name: ben, at: lima}]
data: {size: 0, cart: tea}";
const REPLICAS: [&str; 5] = ["oslo", "lima", "rome", "bern", "kyiv"];
const KEYS: [&str; 2] = ["size", "cart"];
const UNKNOWN: &str = "zork";
/// Each of these has a 7, which no default has.
const AMOUNTS: [&str; 3] = ["7", "7s", "7%"];
/// The keys that lead to a run with faults. Each is also a line of line mode.
const STARTS: [&str; 4] = ["", "3c4z1", "3p1", "2l3x1l4x1"];

/// Returns a line for a random pattern of `phrases.yaml` or name of an action, mostly with names.
fn random_line(file: &Value, rng: &mut impl Rng) -> Vec<String> {
    let section = file[*["wishes", "wishes", "wishes", "settings"]
        .choose(rng)
        .expect("one")]
    .clone();
    let rules = section.as_mapping().expect("rules").values();
    let mut rules: Vec<&str> = rules.filter_map(Value::as_str).collect();
    // Rules that take a replica have more ways to go wrong.
    if rng.random_bool(0.6) {
        rules.retain(|rule| rule.contains(['@', '*']) || rule.contains("<latency>"));
    }
    let patterns = rules.choose(rng).expect("a rule").split(", + ").next();
    let patterns: Vec<&str> = patterns.expect("patterns").split(',').collect();
    let pattern = if rng.random_bool(0.15) {
        let actions = TABLE.iter().filter(|entry| entry.is_in_palette());
        actions.choose(rng).expect("an action").name
    } else {
        patterns.choose(rng).expect("a pattern")
    };
    let items = pattern.split_whitespace().filter(|item| *item != "...");
    let mut words: Vec<String> = items.map(|item| random_word(item, file, rng)).collect();
    for item in ["@", "@|$|&|#|quorum", "@|$|&|#", UNKNOWN] {
        if rng.random_bool(if item == "@" { 0.5 } else { 0.2 }) {
            let at = rng.random_range(1..=words.len());
            words.insert(at, random_word(item, file, rng));
            words.insert(at, random_word("at|and|on|to|||||", file, rng));
        }
    }
    words.retain(|word| !word.is_empty());
    words
}

fn random_word(item: &str, file: &Value, rng: &mut impl Rng) -> String {
    let options: Vec<&str> = item.split(['|', ' ']).collect();
    let word = options.choose(rng).expect("an option").trim();
    if let Some(name) = word.strip_circumfix('<', '>') {
        return random_word(
            file["groups"][name].as_str().expect("a group").trim(),
            file,
            rng,
        );
    }
    let options: &[&str] = match word {
        "@" => &REPLICAS,
        "$" => &KEYS,
        "&" => &["ann", "ben"],
        "#" => &AMOUNTS,
        "*" | "**" => &["jam"],
        _ => &[word],
    };
    (*options.choose(rng).expect("a word")).to_owned()
}

/// What a line has done to the run.
#[derive(Debug, PartialEq)]
struct Outcome {
    commands: Vec<Command>,
    /// The text of the preset, if the line has begun a new run.
    new_run: Option<String>,
    /// The pairs of replicas between which a cut or a wall has come or gone.
    changed_links: Vec<[NodeId; 2]>,
}

impl Outcome {
    fn between(before: &Snapshot, after: &Snapshot) -> Self {
        let is_new = before.scenario.text != after.scenario.text;
        let log = &after.run().log()[..after.run().applied_commands()];
        let old_count = if is_new {
            0
        } else {
            before.run().applied_commands()
        };
        let state = |it: &Snapshot, a, b| (it.view.link_cut(a, b), it.view.has_wall(a, b));
        let mut changed_links = Vec::new();
        let compared = if log.len() > old_count && !is_new {
            REPLICAS.len()
        } else {
            0
        };
        for a in (0..compared).map(NodeId::at) {
            let others = before.node_ids().filter(|b| a < *b);
            let changed = others.filter(|b| state(before, a, *b) != state(after, a, *b));
            changed_links.extend(changed.map(|b| [a, b]));
        }
        Self {
            commands: log
                .iter()
                .skip(old_count)
                .map(|it| it.command.clone())
                .collect(),
            new_run: is_new.then(|| after.scenario.text.to_string()),
            changed_links,
        }
    }

    /// Returns the kind of name that the commands do not treat as `words` say.
    fn misused_name(&self, words: &[String], snapshot: &Snapshot) -> Option<&'static str> {
        let has = |name: &str| words.iter().any(|word| word == name);
        let mut nodes = BTreeSet::new();
        let mut links = self.changed_links.clone();
        // The names in a value are a part of that value.
        let mut used = self.new_run.clone().unwrap_or_default();
        for command in &self.commands {
            match command {
                Command::Submit(operation) => {
                    nodes.extend(operation.node);
                    let client = snapshot.view.names.client(operation.client);
                    used.extend([snapshot.view.key_name(operation.key), " ", client, " "]);
                    used.extend(
                        operation
                            .level
                            .map(|level| level.to_string().to_lowercase()),
                    );
                    if let KeyOperation::Write { value, .. } = &operation.action {
                        used += &value.to_string();
                    }
                }
                Command::SetClient { client, .. } => used += snapshot.view.names.client(*client),
                Command::Fault(_, node)
                | Command::Skew { node, .. }
                | Command::Repair(Some(node))
                | Command::Members(
                    MemberChange::Remove { node, .. } | MemberChange::Replace(node),
                ) => {
                    nodes.insert(*node);
                }
                Command::Sync(sync) => links.push([sync.from, sync.to]),
                Command::SetLink {
                    scope: LinkSelector::Between(a, b),
                    ..
                } => links.push([*a, *b]),
                _ => {}
            }
            if !matches!(command, Command::Submit(_)) {
                used += &format!("{command:?}").to_lowercase();
            }
        }
        let is_named =
            |node: &NodeId| has(REPLICAS[node.index()]) && !used.contains(REPLICAS[node.index()]);
        let named: BTreeSet<NodeId> = (0..REPLICAS.len())
            .map(NodeId::at)
            .filter(is_named)
            .collect();
        let named_ends = |link: &[NodeId; 2]| link.iter().filter(|end| named.contains(end)).count();
        let has_wall = snapshot.view.walls().next().is_some();
        let has_rest = words.iter().any(|word| group("rest").contains(&stem(word)));
        let is_exact = match (named.len(), links.is_empty()) {
            (0, _) => true,
            (_, true) => nodes == named,
            // A wall ends for all replicas of a side at once.
            (_, false) if has_wall => links.iter().any(|link| named_ends(link) > 0),
            (2, false) if !has_rest => links.iter().all(|link| named_ends(link) == 2),
            (_, false) => links.iter().all(|link| named_ends(link) > 0),
        };
        let is_dropped =
            |names: &[&str]| names.iter().any(|name| has(name) && !used.contains(name));
        let has_amount = AMOUNTS.iter().any(|amount| has(amount));
        [
            (!is_exact, "a replica"),
            (is_dropped(&KEYS), "a key"),
            (is_dropped(&["ann", "ben"]), "a client"),
            (is_dropped(&[UNKNOWN, "jam"]), "an unknown word"),
            (is_dropped(&["quorum"]) && !named.is_empty(), "a level"),
            (
                has_amount && !used.contains('7') && self.new_run.is_none(),
                "an amount",
            ),
        ]
        .into_iter()
        .find_map(|(is_wrong, what)| is_wrong.then_some(what))
    }
}

/// Returns `None` if the line leaves the run to the event loop, for example to write a file.
fn on_screen(start: &str, line: &str) -> Option<(Outcome, Arc<Snapshot>)> {
    let mut driver = Driver::played(scenario(PRESET), &format!(" {start}:"));
    let before = driver.snapshot();
    driver.paste(line);
    driver.keys("⏎");
    let outcome = Outcome::between(&before, &driver.snapshot());
    driver.effects.is_empty().then_some((outcome, before))
}

fn in_line_mode(start: &str, line: &str) -> Outcome {
    let preset = scenario(PRESET);
    let seed = preset.seed;
    let mut repl = Repl::new(Arc::new(preset), seed);
    for key in start.chars() {
        let _ = repl.execute(&key.to_string(), &mut |_| {});
    }
    let before = repl.snapshot();
    let _ = repl.execute(line, &mut |_| {});
    Outcome::between(&before, &repl.snapshot())
}

#[test]
fn a_line_touches_exactly_what_it_names_and_does_the_same_in_both_places() {
    let file: Value = serde_yaml::from_str(include_str!("../../phrases.yaml")).expect("YAML");
    let mut rng = rng();
    let mut breaches = Vec::new();
    let mut acting = 0;
    let count = runs(120, 600);
    for _ in 0..count {
        let start = STARTS.choose(&mut rng).expect("a start");
        let words = random_line(&file, &mut rng);
        let line = words.join(" ");
        let Some((outcome, before)) = on_screen(start, &line) else {
            continue;
        };
        if !outcome.commands.is_empty() || outcome.new_run.is_some() {
            acting += 1;
            if let Some(what) = outcome.misused_name(&words, &before) {
                breaches.push(format!(
                    "{start:?} `{line}` misuses {what}: {:?}",
                    outcome.commands
                ));
            }
        }
        // In line mode, the words after `write` are its value, a single letter is a key, and
        // `down` is an arrow.
        let has_own_meaning = ["write", "w", "r"].contains(&&*words[0])
            || line == "down"
            || words[0].len() == 1 && words.len() <= 2;
        let other = in_line_mode(start, &line);
        if other != outcome && !has_own_meaning {
            let [screen, lines] = [outcome.commands, other.commands];
            breaches.push(format!(
                "{start:?} `{line}` gives {screen:?}, but {lines:?} in line mode"
            ));
        }
    }
    assert!(breaches.is_empty(), "{}", breaches.join("\n"));
    assert!(
        acting * 10 >= count,
        "only {acting} of {count} lines have acted"
    );
}

#[test]
fn set_with_a_label_and_a_value_gives_the_run_that_value() {
    let starts = [
        ("favorite-color", ""),
        ("favorite-color", "primary"),
        ("postgres-price", ""),
        ("lesson-ring", ""),
    ];
    let mut wrong = Vec::new();
    for (preset, start) in sample(starts, 1) {
        let open = || {
            let mut repl = Repl::new(Arc::new(built_in(preset)), Seed(1));
            let _ = repl.execute(start, &mut |_| {});
            let snapshot = repl.snapshot();
            repl.ui.settings.on_snapshot(&snapshot);
            (repl, snapshot)
        };
        let (first, snapshot) = open();
        for row in SettingRow::all(&snapshot)
            .into_iter()
            .filter(|row| *row != SettingRow::Theme)
        {
            let choices = first.ui.setting_choices(row, &snapshot);
            let current = choices
                .iter()
                .position(|it| it.change.is_none())
                .expect("a value");
            let next = ("next", &choices[(current + 1) % choices.len()]);
            let all = choices.iter().map(|it| (&*it.label, it)).chain([next]);
            for (typed, choice) in sample(all.filter(|(_, it)| it.change.is_some()), 1) {
                let (mut repl, _) = open();
                let line = format!("set {} {typed}", row.name());
                let mut answer = String::new();
                let _ = repl.execute(&line, &mut |text| answer += text);
                let after = repl.snapshot();
                let mut values = row.all_choices(&repl.ui, &after).into_iter();
                if !values.any(|it| it.change.is_none() && it.label == choice.label) {
                    wrong.push(format!("{preset} {start}: {line}: {answer}"));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
