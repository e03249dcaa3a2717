//! Reads the sections of a preset in order, and declares its keys.
//!
//! Every key that the preset names is declared before the run, in the order in which it first appears. The data, a read, a
//! write, a delete, the workload and the preset's own `key` declare; a condition only asks.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path as FilePath,
    sync::Arc,
};

use laggard_sim::{
    KeyId, Seed,
    action::ClusterSettings,
    scenario::{
        Expectation, Scenario,
        limits::{MAX_EXPECTATIONS, MAX_KEY_LENGTH, MAX_KEYS, MAX_STEPS},
    },
    units::group_digits,
};

use super::{LineMode, PresetResolver, resolver::NameTable};
use crate::{
    document::{BorrowedPath, DocumentPath, DocumentTree, PathRef},
    file::{Preset, ReadStep, StepConfig, WorkloadKeys},
    problem::{DocumentErrors, ErrorCollector, nearest, quoted},
    read::{read_path, read_text},
    suggest::correction_trial::try_corrections,
};

/// The one key of a preset that names none.
const DEFAULT_KEY: &str = "x";

/// Returns the scenario of the preset `text`, which is called `name` in errors.
pub fn parse(name: &str, text: &[u8]) -> Result<Scenario, DocumentErrors> {
    read_and_resolve(name, text).map_err(with_tried_help)
}

/// Returns the scenario of the preset in the file at `path`; `-` is standard input.
pub fn load(path: &FilePath) -> Result<Scenario, DocumentErrors> {
    let (preset, locations) = read_path(path).map_err(with_tried_help)?;
    resolve(&preset, &locations)
}

fn read_and_resolve(name: &str, text: &[u8]) -> Result<Scenario, DocumentErrors> {
    let (preset, locations) = read_text(name, text)?;
    resolve(&preset, &locations)
}

fn with_tried_help(errors: DocumentErrors) -> DocumentErrors {
    try_corrections(errors, |text| read_and_resolve("", text).err())
}

fn resolve(preset: &Preset, locations: &DocumentTree) -> Result<Scenario, DocumentErrors> {
    let mut resolver = PresetResolver {
        report: ErrorCollector::new(locations),
        replicas: NameTable::default(),
        zones: BTreeMap::new(),
        clients: NameTable::default(),
        departed: BTreeSet::new(),
        client_name_paths: BTreeMap::new(),
        keys: NameTable::default(),
        partitions: NameTable::default(),
        settings: ClusterSettings::plain(1),
        has_workload: preset.workload.is_some(),
        versions: preset.cluster.versions,
    };
    let scenario = resolver.preset(preset);
    resolver.report.finish()?;
    Ok(scenario)
}

impl PresetResolver<'_> {
    fn caveat(&self) -> Option<&'static str> {
        let system = self
            .report
            .document
            .scalar_text(&BorrowedPath::Root.key("system").path())?;
        (system == "mysql")
            .then_some("MySQL was not measured: the rules and figures are MariaDB's.")
    }

    fn preset(&mut self, preset: &Preset) -> Scenario {
        let top = BorrowedPath::Root;
        self.check_text(&preset.title, &top.key("title"), LineMode::One);
        if preset.title.trim().is_empty() {
            let help = "say in a few words what the preset shows";
            self.add_error(&top.key("title"), "the title is empty", help);
        }
        let about = preset.about.clone().unwrap_or_default();
        self.check_text(&about, &top.key("about"), LineMode::Many);
        if let Some(lesson) = &preset.lesson {
            self.check_lesson(lesson, &preset.script, &top.key("lesson"));
        }
        let replicas = self.replicas(preset.cluster.replicas.as_ref(), &top);
        self.cluster(&preset.cluster, &top.key("cluster"));
        let network = self.network(&preset.network, &top.key("network"));
        self.declare_keys(preset);
        self.check_read_keys(preset);
        let clients = self.clients(&preset.clients, &top.key("clients"));
        let workload = preset
            .workload
            .as_ref()
            .map(|w| self.workload(w, &top.key("workload")));
        let focus = preset
            .key
            .as_deref()
            .and_then(|key| self.keys.find(key))
            .unwrap_or(0);
        let initial = self.initial_values(&preset.data, &top.key("data"));
        self.regions_hold_values(&top.key("data"));
        self.check_sibling_tracking();
        let settings = self.settings.clone();
        let keys = self.keys.list().to_vec();
        // An attempt begins without the keys and clients that the script adds.
        let goal = preset
            .lesson
            .as_ref()
            .and_then(|lesson| lesson.goal.as_ref());
        let goal = goal.map(|goal| self.goal(goal, &replicas, &top.key("lesson").key("goal")));
        let goal = self.challenge(preset, &replicas).or(goal).map(Arc::new);
        self.declare_new_keys(preset);
        let script = self.script(&preset.script, &replicas, &top.key("script"));
        let expect = self.expectations(preset, &top.key("expect"));
        Scenario {
            title: preset.title.clone(),
            text: self.report.document.source().text.as_str().into(),
            about,
            system: preset.system,
            caveat: self.caveat(),
            lesson: preset.lesson.as_ref().map(|lesson| Arc::new(lesson.into())),
            goal,
            level: self.game_level(preset).map(Arc::new),
            allowed_actions: preset.play.as_ref().and_then(|play| play.actions.clone()),
            phones: preset.phones.unwrap_or_default(),
            seed: Seed(preset.seed.unwrap_or(0)),
            focus: KeyId::at(focus),
            replicas,
            settings,
            network,
            clients,
            keys,
            initial,
            workload,
            script,
            expect,
        }
    }

    fn expectations(&mut self, preset: &Preset, at: PathRef) -> Vec<Expectation> {
        let mut expectations = Vec::new();
        for (index, condition) in self.up_to(&preset.expect, MAX_EXPECTATIONS, "expectations", at) {
            let at = at.index(index);
            let (line, text) = self.source_line(&at.path());
            expectations.push(Expectation {
                condition: self.condition(condition, &at),
                line,
                text,
            });
        }
        expectations
    }

    /// The line of a value and its text as written, its first line.
    pub(super) fn source_line(&self, path: &DocumentPath) -> (usize, String) {
        let locations = self.report.document;
        let mut lines = locations.source_text(path).unwrap_or_default().lines();
        let mut text = lines.next().unwrap_or_default().trim_end().to_owned();
        if lines.next().is_some() {
            text.push_str(" \u{2026}");
        }
        (locations.line(path), text)
    }

    pub(super) fn declare_keys(&mut self, preset: &Preset) {
        let top = BorrowedPath::Root;
        if let Some(key) = &preset.key {
            self.declare_key(key, &top.key("key"));
        }
        for (index, key) in preset.keys.iter().enumerate() {
            self.declare_key(key, &top.key("keys").index(index));
        }
        let data = top.key("data");
        for key in self.report.document.keys_in_order(&data.path()) {
            self.declare_key(key, &data.key(key));
        }
        let script = top.key("script");
        let steps = || preset.script.iter().take(MAX_STEPS);
        let named: BTreeSet<&str> = steps().filter_map(|step| step.new_key.as_deref()).collect();
        for (index, step) in preset.script.iter().enumerate().take(MAX_STEPS) {
            let at = script.index(index);
            let read = ("read", step.read.as_ref().map(|read| &read.key));
            for (action, key) in written_keys(step).into_iter().chain([read]) {
                if let Some(key) = key.filter(|key| !named.contains(key.as_str())) {
                    self.declare_key(key, &at.key(action).key("key"));
                }
            }
        }
        if let Some(keys) = preset
            .workload
            .as_ref()
            .and_then(|workload| workload.keys.as_ref())
        {
            self.declare_workload_keys(keys, &top.key("workload").key("keys"));
        }
        if self.keys.list().is_empty() {
            self.keys.add(DEFAULT_KEY);
        }
    }

    /// Reports a read of a key that nothing writes: its name is probably misspelt. A workload may write any key.
    fn check_read_keys(&mut self, preset: &Preset) {
        let steps = || preset.script.iter().take(MAX_STEPS);
        let listed = preset
            .keys
            .iter()
            .chain(&preset.key)
            .chain(preset.data.keys());
        let written =
            steps().flat_map(|step| written_keys(step).into_iter().filter_map(|(_, key)| key));
        let created = steps().filter_map(|step| step.new_key.as_ref());
        let named: BTreeSet<&str> = listed
            .chain(written)
            .chain(created)
            .map(String::as_str)
            .collect();
        if named.is_empty() || preset.workload.is_some() {
            return;
        }
        let script = BorrowedPath::Root.key("script");
        for (index, step) in steps().enumerate() {
            let Some(ReadStep { key, .. }) = &step.read else {
                continue;
            };
            if named.contains(key.as_str()) {
                continue;
            }
            let near = nearest(key, named.iter().copied())
                .map(|it| format!("did you mean {}?", quoted(it)));
            let usual =
                "give it a value under `data`; or name it under `keys`, if it is to have none";
            let help = near.as_deref().unwrap_or(usual);
            let message = format!("nothing ever writes {}", quoted(key));
            self.add_error(&script.index(index).key("read").key("key"), message, help);
        }
    }

    /// Declares the keys of `new_key` steps, which exist only from that step on.
    pub(super) fn declare_new_keys(&mut self, preset: &Preset) {
        let script = BorrowedPath::Root.key("script");
        for (index, step) in preset.script.iter().enumerate().take(MAX_STEPS) {
            let Some(name) = &step.new_key else { continue };
            let step = script.index(index);
            let at = step.key("new_key");
            if self.keys.find(name).is_some() {
                self.add_error(
                    &at,
                    format!("there is a key {} already", quoted(name)),
                    "name another one",
                );
            }
            self.declare_key(name, &at);
        }
    }

    fn declare_workload_keys(&mut self, keys: &WorkloadKeys, at: PathRef) {
        match keys {
            WorkloadKeys::Count(count) => {
                let count = usize::try_from(*count).unwrap_or(usize::MAX);
                self.check_max(count, MAX_KEYS, "keys", at);
                // The check above reports a count that is too large.
                for number in (1..=count).take_while(|_| count <= MAX_KEYS) {
                    self.declare_key(&workload_key_name(number), at);
                }
            }
            WorkloadKeys::Named(names) => {
                for (index, name) in names.iter().enumerate() {
                    self.declare_key(name, &at.index(index));
                }
            }
        }
    }

    fn declare_key(&mut self, key: &str, at: PathRef) {
        if self.keys.find(key).is_some() {
            return;
        }
        let count = self.keys.list().len();
        if count >= MAX_KEYS {
            // Reported once. The name stays unknown, which is harmless after a problem.
            let message = format!("there are more than {} keys", group_digits(MAX_KEYS));
            if self
                .report
                .problems
                .last()
                .is_none_or(|problem| problem.message != message)
            {
                self.add_error(at, message, "a run has no more keys than that");
            }
            return;
        }
        if key.trim().is_empty() {
            self.add_error(
                at,
                "the name of a key is empty",
                "give it at least one letter",
            );
        } else if key.chars().count() > MAX_KEY_LENGTH {
            let message = format!("this key is longer than {MAX_KEY_LENGTH} characters");
            self.add_error(at, message, "a short name fits on the screen");
        }
        self.check_text(key, at, LineMode::One);
        self.keys.add(key);
    }

    /// The keys that a workload touches: those it names, or all there are.
    pub(super) fn workload_keys(&mut self, keys: Option<&WorkloadKeys>, at: PathRef) -> Vec<KeyId> {
        let names: Vec<Arc<str>> = match keys {
            None => self.keys.list().to_vec(),
            Some(WorkloadKeys::Count(count)) => {
                let count = usize::try_from(*count).unwrap_or(usize::MAX).min(MAX_KEYS);
                (1..=count)
                    .map(|number| workload_key_name(number).into())
                    .collect()
            }
            Some(WorkloadKeys::Named(names)) => {
                names.iter().map(|name| name.as_str().into()).collect()
            }
        };
        if names.is_empty() {
            self.add_error(
                at,
                "the workload touches no key",
                "name at least one, or leave `keys` out",
            );
        }
        let mut ids: Vec<_> = names
            .iter()
            .filter_map(|name| self.keys.find(name))
            .map(KeyId::at)
            .collect();
        let count = ids.len();
        let mut seen = BTreeSet::new();
        ids.retain(|id| seen.insert(*id));
        if ids.len() < count {
            let help = "name each key once; `skew` makes some more likely than others";
            self.add_error(at, "a key is named twice", help);
        }
        ids
    }
}

/// The key that a step gives a value, or takes it from, by what the step does.
fn written_keys(step: &StepConfig) -> [(&'static str, Option<&String>); 6] {
    [
        ("write", step.write.as_ref().map(|write| &write.key)),
        ("delete", step.delete.as_ref().map(|delete| &delete.key)),
        (
            "increment",
            step.increment.as_ref().map(|change| &change.key),
        ),
        (
            "decrement",
            step.decrement.as_ref().map(|change| &change.key),
        ),
        ("add", step.add.as_ref().map(|element| &element.key)),
        ("remove", step.remove.as_ref().map(|element| &element.key)),
    ]
}

fn workload_key_name(number: usize) -> String {
    format!("k{number}")
}
