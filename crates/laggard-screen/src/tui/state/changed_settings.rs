//! Finds the settings that the user has changed by hand, by comparing each row of the table of
//! settings with a run in which only the script has changed any.

use std::sync::Arc;

use laggard_preset::settings::{Context, Section, Setting, SettingKind, TABLE, cluster::CONFLICTS};
use laggard_run::{CommandSource, LoggedCommand};
use laggard_sim::{ClientId, ClusterView, Simulation, action::Command, scenario::Scenario};
use laggard_support::distinct;
use laggard_view::Snapshot;

use super::settings_state::client_context;

/// A setting that the user has changed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ChangedSetting {
    pub(crate) setting: &'static Setting,
    /// The client whose setting it is, or `None` for a setting of the cluster.
    pub(crate) client: Option<ClientId>,
}

/// The changed settings of a run. Finding them is too slow for every frame, so a frame keeps them
/// for the next one.
#[derive(Debug, Clone)]
pub(crate) struct ChangedSettings {
    /// The settings in the order of the table.
    pub(crate) list: Vec<ChangedSetting>,
    scenario: Arc<Scenario>,
    generation: u64,
    /// The number of commands before the playhead.
    commands: usize,
}

impl ChangedSetting {
    /// Returns the context in which the table describes this setting.
    pub(crate) fn context(self, snapshot: &Snapshot) -> Context<'_> {
        client_context(self.client.unwrap_or(ClientId(0)), snapshot)
    }
}

impl ChangedSettings {
    /// Returns the changed settings of `snapshot`, which are the `known` ones unless a command has
    /// changed a setting since.
    pub(crate) fn of(snapshot: &Snapshot, known: Option<&Self>) -> Self {
        let generation = snapshot.run().generation();
        let log = &snapshot.run().log()[..snapshot.run().applied_commands()];
        let list = match known {
            Some(known)
                if Arc::ptr_eq(&known.scenario, &snapshot.scenario)
                    && known.generation == generation
                    && let Some(newer) = log.get(known.commands..)
                    && !newer.iter().any(changes_setting) =>
            {
                known.list.clone()
            }
            _ => find_changes(snapshot, log),
        };
        Self {
            list,
            scenario: Arc::clone(&snapshot.scenario),
            generation,
            commands: log.len(),
        }
    }
}

fn changes_setting(logged: &LoggedCommand) -> bool {
    matches!(
        logged.command,
        Command::Set(_)
            | Command::SetLink { .. }
            | Command::SetClient { .. }
            | Command::Traffic(_)
            | Command::Workload(_)
            | Command::Members(_)
    )
}

fn find_changes(snapshot: &Snapshot, log: &[LoggedCommand]) -> Vec<ChangedSetting> {
    let is_scripted = |logged: &LoggedCommand| matches!(logged.cause, CommandSource::Script(_));
    let first_scenario = snapshot.session.restarts.first_scenario.as_ref();
    let has_change_by_hand = log
        .iter()
        .any(|logged| changes_setting(logged) && !is_scripted(logged));
    // A long run forgets its first commands.
    if !has_change_by_hand && first_scenario.is_none() && snapshot.run().pruned().is_none() {
        return Vec::new();
    }

    let mut scripted = Simulation::new(Arc::clone(&snapshot.scenario), snapshot.seed);
    for logged in log {
        let is_join = matches!(logged.command, Command::Join(_));
        if is_join || (changes_setting(logged) && is_scripted(logged)) {
            // A command that depends on one by the user may be refused here.
            let _ = scripted.apply(&logged.command, &mut Vec::new());
        }
    }
    let opened = first_scenario.map(|first| Simulation::new(Arc::clone(first), snapshot.seed));
    let scripted = Baseline::new(scripted);
    let opened = opened.map(Baseline::new);

    let clients = distinct(log.iter().filter_map(|logged| match logged.command {
        Command::SetClient { client, .. } if !is_scripted(logged) => Some(client),
        _ => None,
    }));
    let mut list = Vec::new();
    for &setting in TABLE {
        // A new run has the live settings as commands, and the others in its preset.
        let baseline = match &opened {
            Some(opened) if setting.kind != SettingKind::Live => opened,
            _ => &scripted,
        };
        let owners = match setting.section {
            Section::Client => clients.iter().copied().map(Some).collect(),
            Section::Root | Section::Protocol => vec![None],
        };
        for client in owners {
            let candidate = ChangedSetting { setting, client };
            if baseline.differs(setting, candidate.context(snapshot)) {
                list.push(candidate);
            }
        }
    }
    list
}

/// A run whose settings the user has not changed.
struct Baseline {
    simulation: Simulation,
    view: ClusterView,
}

impl Baseline {
    fn new(simulation: Simulation) -> Self {
        let view = simulation.view();
        Self { simulation, view }
    }

    fn context<'a>(&'a self, run: Context<'a>) -> Context<'a> {
        Context {
            simulation: &self.simulation,
            view: &self.view,
            settings: &self.view.settings,
            key: self.simulation.scenario().focus,
            ..run
        }
    }

    /// Returns true if `run` has `setting`, and with another value than the baseline.
    fn differs(&self, setting: &'static Setting, run: Context<'_>) -> bool {
        let Ok(now) = setting.current(run) else {
            return false;
        };
        let before = self.value(setting, run);
        if before.as_ref() == Some(&now.name) {
            return false;
        }
        let Ok(choices) = setting.choices(run) else {
            return before.is_some();
        };
        // Another kind of replication brings settings and conflict rules of its own, and begins
        // with the first value of each.
        let is_new = before.is_none_or(|before| {
            *setting == CONFLICTS && choices.all().all(|choice| choice.name != before)
        });
        !is_new || choices.current_index() > 0
    }

    /// Returns the value of `setting`. For a detail of a feature that is off, this is the value
    /// with which the feature would begin.
    fn value(&self, setting: &'static Setting, run: Context<'_>) -> Option<String> {
        if let Ok(choice) = setting.current(self.context(run)) {
            return Some(choice.name);
        }
        let feature = setting.parent?.choices(self.context(run)).ok()?;
        let mut simulation = self.simulation.clone();
        simulation
            .apply(feature.all().last()?.command()?, &mut Vec::new())
            .ok()?;
        let with_feature = Self::new(simulation);
        Some(setting.current(with_feature.context(run)).ok()?.name)
    }
}
