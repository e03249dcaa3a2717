//! Chooses the values that need colours of their own: those that a frame shows.

use std::sync::Arc;

use laggard_run::check::run_history::RunOperation;
use laggard_sim::{
    KeyId, SharedSort,
    action::{ClientOperation, Command, KeyOperation},
    data::{KeyState, Value},
    scenario::{Drawing, Scenario, StepAction},
};
use laggard_support::distinct;
use laggard_term::theme::ValueColours;
use laggard_view::{Snapshot, chart::Holding};
use laggard_widgets::{absence::absence_word, drawings::latest_operations};

/// The number of recent writes of a key whose values keep their colours if they can.
const RECENT_WRITES: usize = 8;
/// Figures plan colours for the keys of this many writes of a script, and for this many of each key.
const MAX_PLANNED_WRITES: usize = 64;
/// Figures plan colours for this many counters and sets. Each needs a replay of the run.
const MAX_PLANNED_MERGING_KEYS: usize = 2;

/// The rows of the shown keys, and the colours of their values.
#[derive(Debug, Clone, Default)]
pub(crate) struct ColourAssignment {
    pub(crate) colours: ValueColours,
    /// The shown keys in the order in which they appeared, which is the order of their rows.
    keys: Vec<KeyId>,
    /// The preset of the last update. A frame may still show it after another one was requested.
    scenario: Option<Arc<Scenario>>,
}

impl ColourAssignment {
    /// Returns the colours for a figure of `keys`. A value has the same colour in all figures of a run,
    /// unless another value in the figure needs it.
    pub(crate) fn for_figure(snapshot: &Snapshot, keys: &[KeyId]) -> Self {
        let scenario = &snapshot.scenario;
        let texts = |keys: &[KeyId]| -> Vec<String> {
            let values = scripted_values(scenario, keys);
            values
                .take(MAX_PLANNED_WRITES)
                .map(ToString::to_string)
                .collect()
        };
        let scripted_keys = scripted_writes(scenario).map(|(key, _)| *key);
        let scripted_keys = scripted_keys.chain(scenario.initial.iter().map(|(key, _)| *key));
        let planned_keys = distinct(scripted_keys.take(MAX_PLANNED_WRITES));
        let mut groups: Vec<_> = planned_keys.iter().map(|key| texts(&[*key])).collect();
        let settings = snapshot.run().simulation().settings();
        let merging = planned_keys
            .iter()
            .filter(|key| settings.kind(**key).is_crdt());
        let merging = merging.take(MAX_PLANNED_MERGING_KEYS);
        groups.extend(merging.map(|key| values_in_order(snapshot, *key)));
        let focus = snapshot.focus.key;
        let history = [texts(&[focus]), values_in_order(snapshot, focus)].concat();

        let mut assignment = Self {
            colours: ValueColours::planned_in_groups(&groups, &history),
            keys: keys.to_vec(),
            scenario: None,
        };
        assignment.keys.sort();
        assignment.assign_by_priority(snapshot, keys);
        assignment.colours.offer(texts(keys));
        assignment
    }

    /// Returns `keys` in the order of their rows. A new key comes last, so that no other one moves.
    pub(crate) fn in_rows(&self, mut keys: Vec<KeyId>) -> Vec<KeyId> {
        keys.shared_sort_by_key(|key| {
            self.keys
                .iter()
                .position(|known| known == key)
                .unwrap_or(usize::MAX)
        });
        keys
    }

    /// Gives colours to the values of `keys` in a snapshot, and in the run that it is compared with.
    pub(crate) fn update(&mut self, snapshot: &Snapshot, keys: &[KeyId]) {
        // The bars of all keys stay on the screen when the shown key changes.
        let has_bars = snapshot.drawing() == Drawing::Operations;
        let shows_new_scripted_keys = keys.iter().all(|key| !self.keys.contains(key))
            && scripted_values(&snapshot.scenario, keys).next().is_some();
        let previous = self.scenario.replace(Arc::clone(&snapshot.scenario));
        let has_new_script = previous.is_some_and(|previous| {
            !Arc::ptr_eq(&previous, &snapshot.scenario)
                && !scripted_values(&previous, keys).eq(scripted_values(&snapshot.scenario, keys))
        });
        if self.keys.is_empty() || has_new_script || (shows_new_scripted_keys && !has_bars) {
            let scripted = scripted_values(&snapshot.scenario, keys);
            self.colours = ValueColours::planned(scripted.map(ToString::to_string));
        }
        self.keys = self.in_rows(keys.to_vec());
        self.assign_by_priority(snapshot, keys);
    }

    /// Gives colours first to the values that are held or drawn, and then to recent ones.
    fn assign_by_priority(&mut self, snapshot: &Snapshot, keys: &[KeyId]) {
        let mut snapshots = vec![snapshot];
        if let Some(comparison) = &snapshot.comparison {
            snapshots.push(&comparison.other);
        }
        let mut held = Vec::new();
        let mut recent = Vec::new();
        for shown in snapshots {
            for key in keys {
                // The other run lacks a new key until it has caught up.
                let Some(key) = shown.counterpart_of_key(*key, snapshot) else {
                    continue;
                };
                held.extend(held_values(shown, key));
                recent.extend(recent_values(shown, key).into_iter().enumerate());
            }
        }

        if keys.len() > 1 {
            // If the palette runs out, a value that has a colour keeps it.
            held.shared_sort_by_key(|value| !self.colours.has_colour(&value.to_string()));
        }
        if snapshot.drawing() == Drawing::Operations {
            let operations = latest_operations(snapshot).into_iter().rev();
            let versions = operations.flat_map(RunOperation::versions);
            held.extend(versions.map(|version| &version.value));
        }

        let merged = merged_values(snapshot);
        recent.shared_sort_by_key(|(age, _)| *age);
        let recent = recent.into_iter().map(|(_, value)| value);
        let values = held.into_iter().chain(&merged).chain(recent);
        let values = values.filter(|value| has_colour(value));
        self.colours.assign(values.map(ToString::to_string));
        let newest = held_values(snapshot, snapshot.focus.key).into_iter().next();
        self.colours.set_newest(newest.map(ToString::to_string));
    }
}

/// Returns true if a value gets its own colour. A deleted value and a word such as `none` do not,
/// because they are grey like an absent value. Nor does the update of a counter, because no replica
/// holds it as its value.
fn has_colour(value: &Value) -> bool {
    !matches!(value, Value::Tombstone | Value::Update(_)) && absence_word(value).is_none()
}

/// Returns the distinct values that the replicas and the caches hold, the newest first.
fn held_values(snapshot: &Snapshot, key: KeyId) -> Vec<&Value> {
    let simulation = snapshot.run().simulation();
    if key.index() >= simulation.keys().len() {
        return Vec::new();
    }
    let mut versions = Vec::new();
    for node in simulation.node_ids() {
        versions.extend(simulation.held(node, key).versions());
    }
    for cache in snapshot.scenario.cache_ids() {
        versions.extend(
            simulation
                .cached(cache, key)
                .map_or(&[][..], KeyState::versions),
        );
    }
    versions.shared_sort_by_key(|version| std::cmp::Reverse(version.id));
    let mut values: Vec<&Value> = versions.iter().map(|version| &version.value).collect();
    values.dedup();
    values
}

/// Returns the latest values of the focused key if it is a counter or a set, the newest first. No
/// write has these values, but the ribbons show them.
fn merged_values(snapshot: &Snapshot) -> Vec<Value> {
    let simulation = snapshot.run().simulation();
    if !simulation.settings().kind(snapshot.focus.key).is_crdt() {
        return Vec::new();
    }
    let chart = snapshot.chart();
    let lanes = chart.holdings.iter();
    let mut holdings: Vec<_> = lanes
        .flat_map(|lane| lane.iter().rev().take(RECENT_WRITES))
        .collect();
    holdings.shared_sort_by_key(|holding| std::cmp::Reverse(holding.from));
    let states = holdings.into_iter().filter_map(Holding::shown);
    let versions = states.flat_map(KeyState::versions);
    versions.map(|version| version.value.clone()).collect()
}

/// Returns the values of the last writes, the newest first, and then the initial value.
fn recent_values(snapshot: &Snapshot, key: KeyId) -> Vec<&Value> {
    let ledger = snapshot.run().ledger();
    let mut values: Vec<&Value> = ledger
        .records(key)
        .map(|record| &record.version.value)
        .collect();
    values.reverse();
    values.extend(ledger.initial_version(key).map(|version| &version.value));
    values.truncate(RECENT_WRITES);
    values
}

/// Returns the initial values of `keys`, and then those that the script writes to them.
fn scripted_values<'a>(
    scenario: &'a Scenario,
    keys: &'a [KeyId],
) -> impl Iterator<Item = &'a Value> {
    let initial = scenario.initial.iter().map(|(key, value)| (key, value));
    initial
        .chain(scripted_writes(scenario))
        .filter(|(key, value)| keys.contains(key) && has_colour(value))
        .map(|(_, value)| value)
}

fn scripted_writes(scenario: &Scenario) -> impl Iterator<Item = (&KeyId, &Value)> {
    scenario.script.iter().filter_map(|step| {
        let (StepAction::Do(command) | StepAction::Request { command, .. }) = &step.action else {
            return None;
        };
        match command {
            Command::Submit(ClientOperation {
                key,
                action: KeyOperation::Write { value, .. },
                ..
            }) => Some((key, value)),
            _ => None,
        }
    })
}

/// Returns the values that the replicas have held of `key`, the oldest first. A script does not
/// name those of a counter, a set or a workload.
fn values_in_order(snapshot: &Snapshot, key: KeyId) -> Vec<String> {
    let chart = snapshot.chart_of(key);
    let lanes = chart.holdings.iter();
    let mut holdings: Vec<_> = lanes
        .flat_map(|lane| lane.iter().take(MAX_PLANNED_WRITES))
        .collect();
    holdings.shared_sort_by_key(|holding| holding.from);
    let states = holdings.into_iter().filter_map(Holding::shown);
    let values = states.flat_map(KeyState::versions).map(|it| &it.value);
    let values = distinct(values.filter(|it| has_colour(it)));
    values.into_iter().map(ToString::to_string).collect()
}
