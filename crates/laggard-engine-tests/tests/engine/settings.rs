//! Laws about every row of the table of settings, with each protocol that has it.

use std::{collections::BTreeSet, fmt::Write as _, sync::Arc};

use laggard_preset::{
    CommandChange, ScriptEncoder, WithChanges as _,
    settings::{
        Alternative, Change, ChangeWords, Choice, ConflictRule, Context, MissingSetting, Restart,
        Setting, SettingKind, TABLE, alternatives, client, cluster, requests,
    },
    similar_path,
};
use laggard_sim::{
    ClientId, ClusterView, CommandError, Simulation,
    action::{Command, SettingChange},
    scenario::{Scenario, StepAction},
};
use laggard_testkit::{built_in, preset_names, proptest_config, runs, sample, scenario};
use proptest::{prelude::*, sample::Index};

/// A cluster for each protocol and system. Together they have every row of the table.
const CLUSTERS: [&str; 17] = [
    "cluster: {replicas: 3}",
    "cache: {}\ncluster: {replicas: 4, replication: {leaderless: {hints: {}, anti_entropy: {}}}}",
    "cluster: {replicas: 3, replication: {primary: {}}}",
    "system: postgres",
    "system: mariadb",
    "cluster: {replicas: 3, replication: {chain: {}}}",
    "system: cosmos",
    "system: mysql",
    "system: redis",
    "system: mongodb",
    "system: cassandra",
    "system: couchdb",
    "system: dynamodb",
    "cluster: {replicas: 4, replication: {leaderless: {sloppy: true}}}",
    "cluster:
  replicas: [{name: a, zone: eu}, {name: b, zone: eu}, {name: c, zone: us}]
  replication: {leaderless: {n: {eu: 2, us: 1}}}
network: {links: [{between: [a, b], loss: 5%, reorder: false}]}",
    "cache: {instances: [web1, web2]}\nclients: [{name: ann, cache: web1}]",
    "system: dynamodb\nindex: {name: by-status, lag: 2s}",
];

fn preset_with(cluster: &str) -> Scenario {
    scenario(&format!("title: T\ndata: {{x: 1}}\n{cluster}"))
}

fn scripted_commands(preset: &Scenario) -> impl Iterator<Item = &Command> {
    preset.script.iter().filter_map(|step| match &step.action {
        StepAction::Do(command) => Some(command),
        _ => None,
    })
}

/// A run that has received the commands of its script, and some more. No time has passed.
struct Run {
    simulation: Simulation,
    view: ClusterView,
}

impl Run {
    /// Returns `None` if one of the commands is refused.
    fn after(preset: &Scenario, commands: &[Command]) -> Option<Self> {
        let mut simulation = Simulation::new(Arc::new(preset.clone()), preset.seed);
        for command in scripted_commands(preset).chain(commands) {
            simulation.apply(command, &mut Vec::new()).ok()?;
        }
        let view = simulation.view();
        Some(Self { simulation, view })
    }

    fn of(preset: &Scenario) -> Self {
        Self::after(preset, &[]).expect("a valid script")
    }

    fn context(&self) -> Context<'_> {
        Context {
            simulation: &self.simulation,
            view: &self.view,
            settings: &self.view.settings,
            opened: self.simulation.scenario(),
            client: ClientId(0),
            key: self.simulation.scenario().focus,
        }
    }

    fn value(&self, setting: &'static Setting) -> Option<String> {
        Some(setting.current(self.context()).ok()?.name)
    }

    /// Returns the values of a row, apart from the present one.
    fn other_choices(&self, setting: &'static Setting) -> Vec<Choice> {
        let Ok(choices) = setting.choices(self.context()) else {
            return Vec::new();
        };
        let current = choices.current();
        choices.all().filter(|choice| *choice != current).collect()
    }

    /// Returns everything that a row of the table can change, apart from the delays of links.
    fn settings(&self) -> String {
        let view = &self.view;
        let links = (
            view.latency_percent,
            view.links.loss,
            view.links.duplicate,
            view.links.order,
        );
        let client = (view.clients[0].node, &view.clients[0].policy);
        // The screen adds the clients of the traffic, and its tests compare them with the step's.
        let traffic = self
            .simulation
            .traffic()
            .map(|traffic| (traffic.level, &traffic.keys, &traffic.values));
        format!("{:?}\n{links:?}\n{client:?}\n{traffic:?}", view.settings)
    }
}

/// Checks that choosing a value and passing it to `--set` give equal settings.
fn check_choice(run: &Run, setting: &'static Setting, choice: &Choice) -> Result<(), String> {
    let preset = run.simulation.scenario();
    let chosen = match choice.change.as_ref().expect("a value that can be chosen") {
        Change::Command(command) => Run::after(preset, std::slice::from_ref(command)),
        Change::Restart(restart) => {
            let derived = restart.derive_scenario(run.context());
            derived.ok().map(|derived| Run::of(&derived.scenario))
        }
    };
    let Some(chosen) = chosen else {
        // The panel does not offer a value that the run refuses.
        return Ok(());
    };
    let in_panel = setting
        .current(Context {
            opened: preset,
            ..chosen.context()
        })
        .map_err(|why| why.to_string())?;
    let written = match preset.with_changes(&in_panel.assignments()) {
        Ok(changed) => Run::of(&changed),
        // A run may lower N below a level, which then fails. A preset refuses to begin like that.
        Err(_) if chosen.view.settings.copies < run.view.settings.copies => return Ok(()),
        Err(error) => return Err(error.headline()),
    };
    if chosen.settings() != written.settings() {
        return Err(format!(
            "chosen: {}\nwritten: {}",
            chosen.settings(),
            written.settings()
        ));
    }
    let shown = setting.current(Context {
        opened: preset,
        ..written.context()
    });
    match shown {
        Ok(shown) if shown.name == choice.name => Ok(()),
        other => Err(format!("the row shows {other:?}")),
    }
}

/// Checks the values of some `rows` in `preset`, and returns the failures.
fn check_rows(preset: &Scenario, rows: impl Iterator<Item = &'static Setting>) -> String {
    let run = Run::of(preset);
    let mut failures = String::new();
    for setting in rows {
        for choice in sample(run.other_choices(setting), 12) {
            if let Err(failure) = check_choice(&run, setting, &choice) {
                let assignments = choice.assignments();
                writeln!(
                    failures,
                    "{} {:?} {assignments:?}: {failure}",
                    preset.title, preset.system
                )
                .expect("a string");
            }
        }
    }
    failures
}

#[test]
fn choosing_a_value_and_passing_it_to_set_give_equal_settings() {
    let mut failures = String::new();
    let mut unseen = TABLE.to_vec();
    for preset in CLUSTERS.map(preset_with) {
        failures += &check_rows(&preset, TABLE.iter().copied());
        let run = Run::of(&preset);
        unseen.retain(|setting| run.other_choices(setting).is_empty());
    }
    assert!(failures.is_empty(), "{failures}");
    assert!(unseen.is_empty(), "no cluster has {unseen:?}");
}

/// A new design is left out, because it also adapts the links and clients that a preset names.
#[test]
#[ignore = "slow"]
fn the_same_holds_in_every_built_in_preset() {
    let without_script = ["script=~", "expect=~", "lesson=~", "stage=~"].map(str::to_owned);
    let mut failures = String::new();
    for name in preset_names() {
        let preset = built_in(name).with_changes(&without_script).expect(name);
        let rows = TABLE
            .iter()
            .copied()
            .filter(|setting| setting.kind != SettingKind::Design);
        failures += &check_rows(&preset, rows);
    }
    assert!(failures.is_empty(), "{failures}");
}

/// Returns true for the few values that a preset states without a word of their own.
fn has_no_word(setting: &Setting, choice: &Choice) -> bool {
    let plain_value = Some(Change::Restart(Restart::Conflicts(ConflictRule::LogOrder)));
    setting.key == "guarantees" || *setting == cluster::ZONES || choice.change == plain_value
}

#[test]
fn each_value_is_named_as_in_yaml_and_has_a_meaning() {
    let words = |text: &str| -> BTreeSet<String> {
        let parts = text.split(|c: char| !c.is_alphanumeric() && c != '_');
        parts
            .filter(|word| !word.is_empty())
            .map(str::to_owned)
            .collect()
    };
    let runs = CLUSTERS.map(|cluster| Run::of(&preset_with(cluster)));
    let mut listing = String::new();
    for &setting in TABLE {
        let mut seen = BTreeSet::new();
        for run in &runs {
            let Ok(choices) = setting.choices(run.context()) else {
                continue;
            };
            for choice in choices.all().filter(|choice| choice.change.is_some()) {
                let yaml = choice.preset_text().expect("an entry");
                let is_in_yaml = words(&choice.name).is_subset(&words(&yaml));
                assert!(is_in_yaml || has_no_word(setting, &choice), "{choice:?}");
                if let Some(Command::Set(change)) = choice.command() {
                    // This panics if a command has no row.
                    ChangeWords::new(change, &run.view.names);
                }
                // One of the values that differ only in a number is enough for the listing.
                if seen.insert(choice.meaning.replace(|c: char| c.is_ascii_digit(), "")) {
                    writeln!(
                        listing,
                        "{} [{}] {yaml}\n    {}",
                        setting.label, choice.name, choice.meaning
                    )
                    .expect("a string");
                }
            }
        }
    }
    insta::assert_snapshot!(listing);
}

#[test]
fn an_error_leads_from_a_label_to_its_key() {
    let presets = CLUSTERS.map(preset_with);
    let runs = presets.each_ref().map(Run::of);
    let mut failures = Vec::new();
    for &setting in TABLE {
        let run = runs
            .iter()
            .find(|run| run.value(setting).is_some())
            .expect("a cluster");
        let label = setting.label.replace([' ', '-'], "_");
        if setting.key.split('.').any(|part| part.starts_with(&label)) {
            continue;
        }
        let preset = run.simulation.scenario();
        let key = setting.key.rsplit('.').next().expect("a key");
        let change = format!("{label}=1");
        let help = similar_path(preset, &change)
            .or_else(|| Some(preset.with_changes(&[change]).err()?.to_string()));
        let text = format!("{}\n{label}: 1", preset.text);
        let errors = laggard_preset::parse("t", text.as_bytes()).expect_err("no such key");
        // The screen starts traffic by a step, and a file has a section for it.
        let key_in_file = if label == "traffic" { "workload" } else { key };
        for (help, key) in [(help, key), (errors.list()[0].help.clone(), key_in_file)] {
            if !help.as_ref().is_some_and(|help| help.contains(key)) {
                failures.push(format!("{setting:?}: {help:?}"));
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
fn a_dotted_key_in_a_file_gets_its_nested_form() {
    let text = b"title: T\nleaderless.hints.window: 10s";
    let errors = laggard_preset::parse("t", text).expect_err("no such key");
    let help = errors.list()[0].help.as_deref().expect("a help");
    let nested = help.split('`').nth(1).expect("an example");
    assert!(preset_with(nested).settings.protocol.hints().is_some());
}

/// Returns the commands of a user who changes one setting of the cluster for each of `picks`.
fn random_changes(preset: &Scenario, picks: &[Index]) -> Vec<Command> {
    let mut commands = Vec::new();
    let mut run = Run::of(preset);
    for pick in picks {
        let offered = alternatives(run.context());
        commands.extend(pick.get(&offered).choice.command().cloned());
        match Run::after(preset, &commands) {
            Some(next) => run = next,
            None => drop(commands.pop()),
        }
    }
    commands
}

/// Returns the other run of a comparison, or `None` if it refuses the change or a command.
fn compared_run(preset: &Scenario, typed: &[Command], alternative: &Alternative) -> Option<Run> {
    let set = &alternative.change.set;
    let changed = Arc::new(preset.with_changes(set).ok()?);
    let change = CommandChange::new(set, preset, &changed).expect("a valid change");
    let repeated: Vec<Command> = typed
        .iter()
        .filter_map(|command| change.applied_to(command, &[].iter()))
        .collect();
    Run::after(&changed, &repeated)
}

fn check_comparison(
    preset: &Scenario,
    typed: &[Command],
    pick: Index,
) -> Result<(), TestCaseError> {
    // Turning a feature off resets its details, and the other run may leave that command out.
    let turns_off = scripted_commands(preset).chain(typed).any(|command| {
        use SettingChange::{AntiEntropy, AntiEntropyAfterFault, Cache, Hints};
        matches!(
            command,
            Command::Set(AntiEntropy(None) | AntiEntropyAfterFault | Cache(None) | Hints(None))
        )
    });
    let this = Run::after(preset, typed).expect("accepted commands");
    let offered = alternatives(this.context());
    let alternative = pick.get(&offered);
    let Some(other) = compared_run(preset, typed, alternative) else {
        return Ok(());
    };
    for &setting in TABLE {
        let [here, there] = [&this, &other].map(|run| run.value(setting));
        let is_detail_of_change = setting.parent == Some(alternative.setting);
        let expected = if setting == alternative.setting {
            Some(alternative.choice.name.clone())
        } else if is_detail_of_change && (here.is_none() || there.is_none() || turns_off) {
            continue;
        } else {
            here
        };
        prop_assert_eq!(
            there,
            expected,
            "{:?} with {:?} after {:?} in\n{}",
            setting,
            alternative.change.set,
            typed,
            preset.text
        );
    }
    Ok(())
}

proptest! {
    #![proptest_config(proptest_config(runs(30, 2_000)))]

    #[test]
    fn a_comparison_changes_its_own_setting_and_no_other(
        cluster in prop::sample::select(&CLUSTERS[..]),
        picks in prop::collection::vec(any::<Index>(), 0..12),
        compared in any::<Index>(),
    ) {
        let preset = preset_with(cluster);
        let commands = random_changes(&preset, &picks);
        check_comparison(&preset, &commands, compared)?;

        let mut encoder = ScriptEncoder::from_start(&preset);
        let steps: Vec<String> = commands.iter().filter_map(|command| encoder.line(command)).collect();
        if let Ok(scripted) = preset.with_changes(&[format!("script=[{}]", steps.join(", "))]) {
            check_comparison(&scripted, &[], compared)?;
        }
    }

    #[test]
    fn a_replaced_command_has_no_effect_on_the_final_settings(
        cluster in prop::sample::select(&CLUSTERS[..5]),
        picks in prop::collection::vec(any::<Index>(), 2..12),
    ) {
        let preset = preset_with(cluster);
        let commands = random_changes(&preset, &picks);
        let mut needed: Vec<Command> = Vec::new();
        for command in &commands {
            needed.retain(|earlier| !command.replaces(earlier));
            needed.push(command.clone());
        }
        if let (Some(all), Some(few)) = (Run::after(&preset, &commands), Run::after(&preset, &needed)) {
            prop_assert_eq!(all.settings(), few.settings());
        }
    }
}

#[test]
fn cassandra_neither_offers_nor_takes_what_only_its_protocol_has() {
    let run_with = |line| {
        Run::of(&scenario(&format!(
            "title: T\ndata: {{x: {{counter: 1}}}}\n{line}"
        )))
    };
    let plain = run_with("cluster: {replication: {leaderless: {hints: {}}}}");
    let mut cassandra = run_with("system: cassandra");
    let mut missing = Vec::new();
    for setting in [
        &cluster::CONFLICTS,
        &client::RETRIES,
        &requests::WRITE_LEVEL,
    ] {
        let offered = cassandra.other_choices(setting);
        let mut choices = plain.other_choices(setting);
        choices.retain(|choice| offered.iter().all(|other| other.change != choice.change));
        missing.extend(choices);
    }

    let names: Vec<_> = missing.iter().map(|choice| &choice.name).collect();
    assert_eq!(
        names,
        ["siblings", "set", "winner", "retry_with_key", "any"]
    );
    for command in missing.iter().filter_map(Choice::command) {
        let result = cassandra.simulation.apply(command, &mut Vec::new());
        assert!(matches!(result, Err(CommandError::MissingFeature(_))));
    }
}

#[test]
fn a_table_with_a_cache_states_that_it_has_no_index_and_refuses_one() {
    let run = Run::of(&preset_with("system: dynamodb\ncache: {}"));
    assert_eq!(run.value(&cluster::INDEX).as_deref(), Some("off"));
    let refusal = cluster::INDEX.choices(run.context()).err();
    assert_eq!(refusal, Some(MissingSetting::IndexAndCache));
}

#[test]
fn the_settings_accept_exactly_the_durations_and_shares_that_a_preset_accepts() {
    const TYPED: [&str; 12] = [
        "0s", "1ns", "999us", "1ms", "3s", "3650d", "3651d", "99999d", "0%", "100%", "101%", "-1s",
    ];
    let mut failures = Vec::new();
    for preset in sample(CLUSTERS, 4).map(preset_with) {
        let run = Run::of(&preset);
        for &setting in TABLE {
            let (Some(parser), Ok(choices)) = (setting.parser, setting.choices(run.context()))
            else {
                continue;
            };
            let assignments = choices.all().last().expect("a value").assignments();
            let first = assignments.first().and_then(|it| it.split_once('='));
            // A value that needs a step of the script has no key to compare with.
            let Some((path, _)) = first.filter(|(path, _)| *path != "script") else {
                continue;
            };
            // The steps of the latency are factors, but a typed one is a delay.
            let path = path.trim_end_matches("_percent");
            for text in TYPED {
                let on_screen = match (parser.parse)(text, run.context()) {
                    Ok(Change::Command(command)) => Run::after(&preset, &[command]).is_some(),
                    parsed => parsed.is_ok(),
                };
                let in_preset = preset.with_changes(&[format!("{path}={text}")]).is_ok();
                if on_screen != in_preset {
                    failures.push(format!("{:?} {path}={text}: {on_screen}", preset.system));
                }
            }
        }
    }
    assert!(failures.is_empty(), "on the screen: {failures:#?}");
}
