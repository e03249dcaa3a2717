//! `:`, `?` and `Ctrl-O` find the same things by the words of the textbooks, and every result leads
//! somewhere.

use std::sync::Arc;

use laggard_preset::{
    WithChanges as _,
    settings::{Choice, Setting, TABLE, cluster::ZONES, parse_duration},
    terms::{GlossaryTerm, TERMS},
};
use laggard_sim::scenario::Scenario;
use laggard_term::platform::events::{KeyCode, MouseEventKind};
use laggard_testkit::{built_in, programs::Template, rng, runs, sample};
use laggard_view::sentences::Refusal;
use rand::{
    RngExt as _,
    seq::{IndexedRandom, IteratorRandom},
};

use super::{driver::Driver, programs::running};
use crate::{
    presets::find_in_place_of,
    tui::{
        keys,
        preset_index::{PRESETS, SearchablePreset},
        state::{
            ACTION_ENTRIES, Effect, FilterList, ListChoice, ListEntry, ListKind, Overlay,
            SettingRow, StatusLine, View, search,
        },
        word_search::{MatchRank, Query},
    },
};

/// Terms from the chapters on replication by Kleppmann and by van Steen and Tanenbaum, each with the
/// entry of the glossary that answers it. laggard cannot show a term that has none.
const TEXTBOOK_TERMS: [(&str, Option<&str>); 40] = [
    ("single-leader replication", Some("primary")),
    ("multi-leader", Some("multi-leader")),
    ("leaderless", Some("leaderless")),
    ("follower", Some("standby")),
    ("synchronous replication", Some("synchronous replication")),
    ("asynchronous", Some("asynchronous")),
    ("failover", Some("failover")),
    ("split brain", Some("split brain")),
    ("replication lag", Some("lag")),
    ("read-after-write", Some("read your writes")),
    ("monotonic reads", Some("monotonic reads")),
    ("consistent prefix reads", Some("consistent prefix")),
    ("eventual consistency", Some("eventual consistency")),
    ("write conflicts", Some("conflict")),
    ("last write wins", Some("last write wins")),
    ("CRDTs", Some("CRDT")),
    ("quorums", Some("quorum")),
    ("sloppy quorum", Some("sloppy quorum")),
    ("hinted handoff", Some("hint")),
    ("read repair", Some("read repair")),
    ("anti-entropy", Some("anti-entropy")),
    ("version vectors", Some("version vector")),
    ("happens-before", Some("happens-before")),
    ("concurrent writes", Some("concurrent")),
    ("tombstone", Some("tombstone")),
    ("replication log", Some("log")),
    ("linearizability", Some("linearizable")),
    ("sequential consistency", Some("sequential consistency")),
    ("causal consistency", Some("causal")),
    ("client-centric consistency", Some("session")),
    ("monotonic writes", Some("monotonic writes")),
    ("writes follow reads", Some("writes follow reads")),
    ("read your writes", Some("read your writes")),
    ("primary-backup", Some("primary")),
    ("active replication", Some("replicated state machine")),
    ("continuous consistency", None),
    ("epidemic protocols", Some("anti-entropy")),
    ("push vs pull", Some("push and pull")),
    ("ROWA", Some("ROWA")),
    ("CAP theorem", Some("CAP")),
];

/// A preset and the keys that lead to each kind of replication.
const REPLICATIONS: [(&str, &str); 8] = [
    ("favorite-color", ""),
    ("favorite-color", ":primary⏎⎋"),
    ("favorite-color", ":chain⏎⎋"),
    ("postgres-price", ""),
    ("cosmos-levels", ""),
    ("redis-failover", ""),
    ("mongodb-arbiter", ""),
    ("cassandra-multi-dc", ""),
];

fn after(preset: &str, keys: &str) -> Driver {
    Driver::played(built_in(preset), keys)
}

/// Returns a function that opens the design to which `design` leads, and presses `keys`. The keys of
/// the design are slow, so they are pressed only once.
fn stage(preset: &str, design: &str, keys: String) -> impl Fn() -> Driver + use<> {
    let scenario = Arc::clone(&after(preset, design).snapshot().scenario);
    move || Driver::played(Scenario::clone(&scenario), &keys)
}

fn index(driver: &Driver) -> Vec<ListEntry> {
    driver.ui.search_index(&driver.snapshot()).into_entries()
}

fn open_list(driver: &mut Driver) -> &mut FilterList {
    match &mut driver.ui.overlay {
        Overlay::Choice(_, list) => list,
        other => panic!("no list is open: {other:?}"),
    }
}

fn first_three<'a>(index: &'a [ListEntry], text: &str) -> Vec<&'a str> {
    let found = search(index, text).into_iter().take(3);
    found.map(|at| &*index[at].label).collect()
}

/// Presses Enter on the results of the index, each time on a new stage. Results that lead to the
/// same place count as one.
fn press_enter_on_every_result(name: &str, new_stage: impl Fn() -> Driver) {
    let mut driver = new_stage();
    let mut tried = Vec::new();
    let mut refused = Vec::new();
    for entry in sample(
        index(&driver).into_iter().filter(ListEntry::can_be_chosen),
        2,
    ) {
        if tried.contains(&entry.choice) {
            continue;
        }
        tried.push(entry.choice.clone());
        driver.ui.open_list(ListKind::Palette, vec![entry.clone()]);
        let before = driver.snapshot().view.position;
        driver.keys("⏎");
        let snapshot = driver.snapshot();
        // An action that has moved the run was carried out, even if it then waited in vain.
        if snapshot.view.position == before {
            refused.extend(
                driver
                    .refusal()
                    .map(|why| format!("{}: {why}", entry.label)),
            );
        }
        match entry.choice {
            ListChoice::Preset(preset) => {
                assert!(matches!(driver.effects.pop(), Some(Effect::OpenPreset(_))));
                assert!(
                    find_in_place_of(preset, &snapshot.scenario).is_ok(),
                    "{name}: {preset}"
                );
            }
            ListChoice::Setting(row) => {
                assert_eq!(driver.ui.settings.chosen, row, "{name}");
                assert!(SettingRow::all(&snapshot).contains(&row), "{name}: {row:?}");
            }
            ListChoice::Term(_) | ListChoice::Note(..) => {}
            _ => driver = new_stage(),
        }
    }
    assert!(refused.is_empty(), "{name}: {refused:#?}");
}

#[test]
fn no_result_is_refused_with_any_kind_of_replication() {
    for (preset, keys) in sample(REPLICATIONS, 2) {
        press_enter_on_every_result(&format!("{preset} {keys}"), || after(preset, keys));
    }
    press_enter_on_every_result("a program", || running(Template, ""));
}

#[test]
fn no_result_is_refused_in_a_lesson_a_comparison_or_the_past() {
    let states = [
        ("lesson-quorum", "n|n|n|"),
        ("favorite-color", "w|2rV⏎"),
        ("favorite-color", "3pw|1w|,,"),
        ("lesson-why", &"n||".repeat(14)),
        ("counter", "cw|u"),
        ("mongodb-arbiter", "|,.w11.|2|"),
        ("favorite-color", ":primary⏎⎋Cw.|w3,|z,"),
    ];
    for (preset, keys) in sample(states, 3) {
        press_enter_on_every_result(&format!("{preset} {keys}"), || after(preset, keys));
    }
}

#[test]
fn no_result_is_refused_after_random_keys() {
    let all: Vec<char> = "123wwrpPcCzu,.||| ".chars().collect();
    let mut rng = rng();
    for _ in 0..runs(1, 10) {
        let (preset, start) = REPLICATIONS.choose(&mut rng).expect("not empty");
        let keys: String = (0..10).filter_map(|_| all.choose(&mut rng)).collect();
        press_enter_on_every_result(
            &format!("{preset} {start}{keys}"),
            stage(preset, start, keys),
        );
    }
}

#[test]
fn the_terms_of_two_textbooks_are_among_the_first_three_results() {
    for (preset, keys) in sample(REPLICATIONS, 8) {
        let index = index(&after(preset, keys));
        for (typed, term) in TEXTBOOK_TERMS {
            let found = first_three(&index, typed);
            let is_answered = term.map_or(found.is_empty(), |term| found.contains(&term));
            assert!(is_answered, "{preset} {keys}: {typed} finds {found:?}");
        }
    }
}

#[test]
fn a_term_is_found_by_each_of_its_words_in_any_case_and_with_hyphens() {
    let index = index(&after("favorite-color", ""));
    let mut missed = Vec::new();
    for term in sample(TERMS.iter(), 12) {
        for word in term.search_words() {
            for typed in [word.to_owned(), word.to_uppercase().replace(' ', "-")] {
                let found = first_three(&index, &typed);
                if !found.contains(&term.name) {
                    missed.push(format!("{typed} finds {found:?}"));
                }
            }
        }
    }
    assert!(missed.is_empty(), "{missed:#?}");
}

#[test]
fn the_glossary_names_only_presets_settings_and_actions_that_exist() {
    let mut settings: Vec<String> = SettingRow::every().map(|row| row.name().into()).collect();
    for keys in ["", ":primary⏎"] {
        let mut values = index(&after("favorite-color", keys));
        values.retain(|entry| matches!(entry.choice, ListChoice::Value(..)));
        settings.extend(values.iter().map(|value| value.label.replace('_', " ")));
    }
    for term in TERMS.iter() {
        let has_preset = term.preset.and_then(SearchablePreset::named).is_some();
        assert_ne!(
            has_preset,
            ACTION_ENTRIES
                .iter()
                .any(|entry| term.action == Some(&entry.label)),
            "{}",
            term.name
        );
        for name in &term.settings {
            assert!(settings.iter().any(|known| known == name), "{name}");
        }
    }
}

#[test]
fn the_three_lists_find_the_same_things() {
    let mut driver = after("favorite-color", "");
    let mut rng = rng();
    for _ in 0..runs(2, 60) {
        let typed = TERMS.choose(&mut rng).expect("not empty").name;
        let [palette, help, presets] = [":", "?", ":open-preset⏎"].map(|opener| {
            driver.keys(&format!("⎋{opener}{typed}"));
            let found = open_list(&mut driver).filtered().into_iter();
            found.map(|entry| entry.choice.clone()).collect::<Vec<_>>()
        });
        // The palette may also offer the word as a command.
        let has_all = help.iter().all(|choice| palette.contains(choice));
        assert!(!help.is_empty() && has_all, "{typed}");
        // Among the presets, the best preset moves to the front.
        let mut promoted = help.clone();
        let is_preset = |choice: &ListChoice| matches!(choice, ListChoice::Preset(_));
        if let Some(place) = help.iter().position(is_preset) {
            promoted[..=place].rotate_right(1);
        }
        assert!(presets == help || presets == promoted, "{typed}");
    }
}

#[test]
fn the_name_of_an_action_that_does_not_apply_runs_nothing_else() {
    let driver = after("favorite-color", ":heal⏎");
    assert_eq!(driver.refusal(), Some(&Refusal::NoPartition));
    assert!(driver.effects.is_empty());
}

#[test]
fn the_name_of_a_preset_opens_it_with_one_enter() {
    for keys in [":sixty-four⏎", "?sixty-four⏎", ":sixty-f⏎"] {
        let driver = after("favorite-color", keys);
        assert!(matches!(&driver.effects[..], [Effect::OpenPreset(name)] if name == "sixty-four"));
    }
}

/// Returns true if `word` is a name of the entry, and not only related to it.
fn is_named_by(entry: &ListEntry, word: &str) -> bool {
    let rank = entry.match_rank(&Query::new(word));
    rank.is_some_and(|rank| rank <= MatchRank::WithoutFillers)
}

#[test]
fn a_word_of_the_glossary_only_explains_unless_it_names_a_setting_a_value_or_an_action() {
    for (preset, keys) in sample(REPLICATIONS, 4) {
        let index = index(&after(preset, keys));
        for word in sample(TERMS.iter(), 6).flat_map(GlossaryTerm::search_words) {
            let first = &index[search(&index, word)[0]];
            assert!(
                first.term().is_some() || (first.preset().is_none() && is_named_by(first, word)),
                "{preset} {keys}: {word} finds {}",
                first.label
            );
        }
    }
    for author in ["terry", "lamport", "merkle", "gifford"] {
        let driver = after("favorite-color", &format!(":{author}⏎"));
        let is_defined = matches!(driver.ui.status.line, Some(StatusLine::Definition(_)));
        assert!(
            is_defined && driver.snapshot().run().log().is_empty(),
            "{author}"
        );
    }
}

#[test]
fn a_term_lists_the_setting_and_the_lesson_that_show_it() {
    let index = index(&after("favorite-color", ""));
    let found = first_three(&index, "terry");
    assert!(
        found == ["session", "lesson-sessions", "lesson-monotonic"],
        "{found:?}"
    );
    after("favorite-color", ":terry⏎||||||")
        .assert_shows(&["Session:", "The sequence of operations of one client."]);
}

#[test]
fn a_label_with_one_of_its_values_sets_that_value() {
    for (preset, keys) in sample(REPLICATIONS, 4) {
        let index = index(&after(preset, keys));
        for entry in &index {
            if let ListChoice::Value(setting, name) = &entry.choice {
                let typed = format!("{} {name}", setting.label);
                let first = &index[search(&index, &typed)[0]];
                assert_eq!(first.choice, entry.choice, "{preset} {keys}: {typed}");
            }
        }
    }
}

#[test]
fn q_in_help_begins_a_search_whose_first_result_quits() {
    assert!(matches!(
        after("favorite-color", "?q⏎").effects[..],
        [Effect::Quit]
    ));
}

#[test]
fn the_usual_keys_reach_both_ends_of_every_list() {
    for opener in sample([":", "?▼", ":open-preset⏎", "V", "wd", ":verdicts⏎"], 1) {
        let mut driver = after("favorite-color", opener);
        let list = open_list(&mut driver);
        let first = list.selected;
        let bottom = list
            .entries
            .iter()
            .rposition(ListEntry::can_be_chosen)
            .expect("an entry");
        for (key, presses, end) in [
            (KeyCode::End, 1, bottom),
            (KeyCode::PageUp, 30, first),
            (KeyCode::PageDown, 30, bottom),
            (KeyCode::Home, 1, first),
        ] {
            (0..presses).for_each(|_| driver.code(key));
            assert_eq!(open_list(&mut driver).selected, end, "{opener} {key:?}");
        }
        driver.mouse(MouseEventKind::ScrollDown, 0, 0);
        assert!(open_list(&mut driver).selected > first, "{opener}");
    }
}

#[test]
fn every_preset_has_a_picture() {
    let mut driver = after("favorite-color", ":open-preset⏎");
    for preset in sample(PRESETS.iter(), 15) {
        while open_list(&mut driver).selected_choice() != ListChoice::Preset(preset.name) {
            driver.keys("▼");
        }
        for (width, height) in [(80, 24), (120, 36)] {
            let buffer = driver.buffer(width, height);
            let ground = buffer[(0, 0)].bg;
            let rows = buffer.content.chunks(width.into());
            // The selected entry may have a ground of its own too.
            let painted = rows.filter(|row| {
                row[1..4].iter().all(|cell| cell.symbol() != "►")
                    && row.iter().any(|cell| cell.bg != ground)
            });
            assert!(painted.count() > 0, "{}", driver.text(width, height));
        }
    }
}

#[test]
fn no_word_of_a_setting_or_an_action_of_this_run_opens_a_preset() {
    for (preset, keys) in sample(REPLICATIONS, 8) {
        let index = index(&after(preset, keys));
        for entry in sample(&index, 4) {
            let words = match entry.choice {
                ListChoice::Value(setting, _) => setting.synonyms.to_owned(),
                ListChoice::Setting(row) => row.synonyms().to_owned(),
                ListChoice::Action(action) => {
                    let action = keys::entry(action).expect("in the table");
                    format!("{} {}", action.also, action.aliases)
                }
                _ => continue,
            };
            for word in words.split_whitespace().chain([&*entry.label]) {
                let first = &index[search(&index, word)[0]];
                assert!(
                    first.preset().is_none(),
                    "{preset} {keys}: {word} finds {}",
                    first.label
                );
            }
        }
    }
}

/// Opens the search, types `text` and presses Enter.
fn enter(driver: &mut Driver, text: &str) {
    driver.keys(":");
    driver.paste(text);
    driver.keys("⏎");
}

fn value_of(setting: &'static Setting, driver: &Driver) -> Option<String> {
    SettingRow::Run(setting).value_for(driver.ui.selection.client, &driver.snapshot())
}

/// Gives a duration or a share another number, which the panel need not list.
fn move_off_the_scale(choice: &mut Choice, number: u8) {
    let name = if choice.name.ends_with('%') {
        format!("{number}%")
    } else if parse_duration(&choice.name, "").is_ok() {
        format!("{number}s")
    } else {
        return;
    };
    for entry in &mut choice.entries {
        if entry.value == choice.name {
            entry.value.clone_from(&name);
        } else if format!("{}%", entry.value) == choice.name {
            entry.value = number.to_string();
        }
    }
    choice.name = name;
}

#[test]
fn every_setting_gets_the_value_from_the_search_that_it_gets_from_set() {
    let mut rng = rng();
    let stages = [
        stage("favorite-color", "", String::new()),
        stage("favorite-color", ":chain⏎", String::new()),
        stage("favorite-color", ":primary⏎", String::new()),
        stage("redis-wait", "", String::new()),
        stage("sessions", "", String::new()),
        stage("cache-per-process", "", String::new()),
        stage("postgres-price", "", String::new()),
        stage("mariadb-zero-lag", "", String::new()),
        stage("dynamodb-stale-read", "", String::new()),
        stage("cassandra-hints", "", String::new()),
        stage("counter", "", String::new()),
    ];
    let drivers: Vec<Driver> = stages.iter().map(|stage| stage()).collect();
    let mut wrong = Vec::new();
    for &setting in sample(TABLE, 1) {
        let mut candidates = stages.iter().zip(&drivers).filter_map(|(stage, driver)| {
            let snapshot = driver.snapshot();
            let accepted = driver
                .ui
                .setting_choices(SettingRow::Run(setting), &snapshot);
            let choices = setting.choices(snapshot.setting_context()).ok()?;
            let others = choices.all().filter(|choice| {
                accepted
                    .iter()
                    .any(|it| it.label == choice.name && it.change.is_some())
            });
            let mut choice = others.choose(&mut rng)?;
            if setting.parser.is_some() && rng.random_bool(0.5) {
                move_off_the_scale(&mut choice, rng.random_range(11..60));
            }
            Some((stage, Arc::clone(&snapshot.scenario), choice))
        });
        let found = candidates.find_map(|(stage, scenario, choice)| {
            let changed = scenario.with_changes(&choice.assignments()).ok()?;
            Some((stage, choice, changed))
        });
        let Some((stage, choice, changed)) = found else {
            wrong.push(format!("no stage can change {setting:?}"));
            continue;
        };
        let assignments = choice.assignments();
        // A value that is a step of the script takes effect only when the script plays.
        let expected = if assignments.iter().any(|it| it.starts_with("script")) {
            Some(choice.name.clone())
        } else if *setting == ZONES {
            // The row has no value in a preset that names its zones.
            Some(changed.topology().zones().len().max(1).to_string())
        } else {
            value_of(setting, &Driver::new(changed))
        };
        let mut texts = vec![format!("{} {}", setting.label, choice.name)];
        if let [assignment] = &assignments[..] {
            texts.push(assignment.clone());
        }
        for text in texts {
            let mut driver = stage();
            enter(&mut driver, &text);
            let value = value_of(setting, &driver);
            if value != expected {
                wrong.push(format!(
                    "{text}: {value:?}, not {expected:?}; {}",
                    driver.status()
                ));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_value_can_be_typed_after_any_name_of_its_setting() {
    for (preset, text, confirmation) in [
        ("favorite-color", "nodes 5", "5 replicas"),
        ("favorite-color", "copies 2", "copies: 2"),
        ("favorite-color", "W = 2", "write level: 2"),
        ("favorite-color", "loss 17%", "message loss: 17%"),
        ("favorite-color", "latency 5s", "latency: 5s"),
        ("favorite-color", "network.latency=200ms", "latency: 200ms"),
        ("favorite-color", "levels=quorum", "levels: quorum"),
        ("sessions", "every_client.route=sticky", "route: sticky"),
        ("cache-per-process", "ttl 7s", "cache TTL: 7s"),
    ] {
        let mut driver = after(preset, "");
        enter(&mut driver, text);
        let status = driver.status();
        assert!(
            driver.refusal().is_none() && status.contains(confirmation),
            "{text}: {status}"
        );
    }
}

#[test]
fn a_wrong_value_gets_the_error_of_a_preset() {
    for (text, assignment) in [
        ("loss 120%", "network.loss=120%"),
        ("latency 5parsecs", "network.latency=5parsecs"),
        ("write level banana", "leaderless.write=banana"),
        ("read level any", "leaderless.read=any"),
        ("leaderless.n=9", "leaderless.n=9"),
    ] {
        let mut driver = after("favorite-color", "");
        let changed = driver
            .snapshot()
            .scenario
            .with_changes(&[assignment.into()]);
        let error = changed.expect_err("a wrong value").headline();
        enter(&mut driver, text);
        assert!(
            driver.status().contains(&error),
            "{text}: {}",
            driver.status()
        );
    }
}

#[test]
fn a_view_is_found_by_each_of_its_names() {
    let index = index(&after("favorite-color", ""));
    let mut missed = Vec::new();
    for &view in <View as strum::VariantArray>::VARIANTS {
        let tab = format!("{} tab", view.title());
        for name in view.synonyms().iter().chain([&&*tab]) {
            let first = &index[search(&index, name)[0]];
            if first.choice != ListChoice::View(view) {
                missed.push(format!("{name} finds {:?}", first.choice));
            }
        }
    }
    assert!(missed.is_empty(), "{missed:#?}");
}
