//! Keeps the order of a script under a changed setting.
//!
//! A script does not wait for its writes. If a change makes a write slower, the next client's read
//! would begin before the acknowledgement, and would no longer count as stale although it returns
//! the same old value. The option `after_answer_to` makes such a step wait.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use laggard_run::Timeline;
use laggard_sim::{
    ClientId, Seed, SimTime,
    scenario::{PresetChange, Scenario},
};

use super::{command_replay::CommandReplay, command_timing::TimedCommand};

/// A replay that only looks for missing waits ends after this many steps.
const MAX_STEPS: usize = 1_000_000;

/// For some steps of a script, by index, the clients whose answers they must wait for.
#[derive(Debug, Default)]
pub(crate) struct AddedWaits(BTreeMap<usize, BTreeSet<ClientId>>);

impl AddedWaits {
    /// Makes `step` wait for `client`.
    pub(crate) fn insert(&mut self, step: usize, client: ClientId) {
        self.0.entry(step).or_default().insert(client);
    }

    /// Adds the waits that another run needed.
    pub(crate) fn extend(&mut self, other: &Self) {
        for (step, clients) in &other.0 {
            self.0.entry(*step).or_default().extend(clients);
        }
    }

    /// Returns `change` with the settings that add these waits to the script of `scenario`.
    pub(crate) fn added_to(&self, change: &PresetChange, scenario: &Scenario) -> PresetChange {
        let mut change = change.clone();
        for (index, clients) in &self.0 {
            let step = &scenario.script[*index];
            if clients.iter().all(|it| step.after_answer_to.contains(it)) {
                continue;
            }
            let mut clients = clients.clone();
            clients.extend(&step.after_answer_to);
            let names: Vec<String> = clients
                .into_iter()
                .filter_map(|client| Some(scenario.client(client)?.name.to_string()))
                .collect();
            change.set.push(format!(
                "script.{}.after_answer_to=[{}]",
                step.entry,
                names.join(", ")
            ));
        }
        change
    }
}

/// Which steps of an unchanged script come after which acknowledgements.
#[derive(Debug)]
pub struct ScriptOrder {
    scenario: Arc<Scenario>,
    /// For each seed, the commands up to the last one that follows an acknowledgement.
    runs: Vec<(Seed, Vec<TimedCommand>)>,
}

impl ScriptOrder {
    /// Plays the script under each of `seeds`, and records the order of each run.
    pub fn of(scenario: &Arc<Scenario>, seeds: impl Iterator<Item = Seed>) -> Self {
        let mut runs = Vec::new();
        for seed in seeds {
            let run = laggard_run::run(scenario, seed).timeline;
            let mut commands = TimedCommand::all_before(&run, u64::MAX);
            if let Some(last) = commands.iter().rposition(|it| !it.follows.is_empty()) {
                commands.truncate(last + 1);
                runs.push((seed, commands));
            }
        }
        Self {
            scenario: Arc::clone(scenario),
            runs,
        }
    }

    /// Returns `change` with a wait for each step that would otherwise overtake a write. `changed`
    /// is the scenario with that change.
    pub fn kept_under(&self, change: &PresetChange, changed: &Arc<Scenario>) -> PresetChange {
        let mut waits = AddedWaits::default();
        for (seed, commands) in &self.runs {
            let mut replay = CommandReplay::unwatched(Timeline::new(Arc::clone(changed), *seed));
            let mut steps = MAX_STEPS;
            for timed in commands {
                let command = change.applied_to(&timed.original.command, &self.scenario);
                let result = replay.repeat(timed, command, SimTime(u64::MAX), &mut steps);
                if result.is_err() {
                    break;
                }
            }
            waits.extend(&replay.added_waits);
        }
        waits.added_to(change, &self.scenario)
    }
}
