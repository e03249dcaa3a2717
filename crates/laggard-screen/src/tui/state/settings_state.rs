//! The rows of the settings panel, their choices, and the state of the panel.

use std::{
    ptr, slice,
    sync::{Arc, Weak},
};

use laggard_preset::settings::{
    Change, Context, MissingSetting, Restart, Section, Setting, TABLE,
    client::{HOME, ROUTING},
    cluster::REPLICAS,
    network::LATENCY,
};
use laggard_sim::{ClientId, SimDuration, action::Command, scenario::Scenario};
use laggard_term::theme::ThemeKind;
use laggard_view::Snapshot;
use laggard_widgets::{members::staying_replicas, scale::format_per_mille};
use strum::VariantArray;

use super::{CommandPlan, Selection, Ui};
use crate::tui::{keys::Action, settings::fewest_replicas};

/// A row of the settings panel.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SettingRow {
    /// A setting of the run.
    Run(&'static Setting),
    /// Whether `w` and `r` go to the selected replica, or follow the route of their client. This
    /// belongs to the screen, so no preset has it.
    Target,
    /// The colours of the screen.
    Theme,
}

/// A value that a row offers.
#[derive(Debug, Clone)]
pub(crate) struct RowChoice {
    pub(crate) label: String,
    /// How to get the value, or `None` for the present value.
    pub(crate) change: Option<RowChange>,
}

#[derive(Debug, Clone)]
pub(crate) enum RowChange {
    Command(Command),
    /// A replica joins or leaves.
    Members(CommandPlan),
    Restart(Restart),
    ToggleTarget,
    Theme(ThemeKind),
}

/// The values of [`SettingRow::Target`], by whether requests are routed.
pub(crate) const TARGETS: [&str; 2] = ["the selected replica", "the client's route"];

impl From<Change> for RowChange {
    fn from(change: Change) -> Self {
        match change {
            Change::Command(command) => Self::Command(command),
            Change::Restart(restart) => Self::Restart(restart),
        }
    }
}

impl Default for SettingRow {
    fn default() -> Self {
        Self::Run(TABLE[0])
    }
}

impl SettingRow {
    /// Returns the settings of all kinds of cluster, in the order of the panel.
    pub(crate) fn every() -> impl Iterator<Item = Self> {
        let mut rows = Vec::new();
        for &setting in TABLE {
            // The advanced settings, which begin with the home, stay last.
            if *setting == HOME {
                rows.push(Self::Theme);
            }
            rows.push(Self::Run(setting));
            if *setting == ROUTING {
                rows.push(Self::Target);
            }
        }
        rows.into_iter()
    }

    /// Returns the settings that the user can change in this run.
    pub(crate) fn all(snapshot: &Snapshot) -> Vec<Self> {
        Self::every()
            .filter(|row| row.check(snapshot).is_ok())
            .collect()
    }

    /// Checks that the user can change the setting in this run.
    pub(crate) fn check(self, snapshot: &Snapshot) -> Result<(), MissingSetting> {
        if let Self::Run(setting) = self
            && !self.changes_members(snapshot)
            && setting.choices(snapshot.setting_context())?.is_fixed()
        {
            return Err(MissingSetting::SingleValue);
        }
        Ok(())
    }

    /// Returns true if this row is the number of replicas, and changes it by adding or removing a
    /// member because no new run can begin. Regions and users' programs do not allow that.
    pub(crate) fn changes_members(self, snapshot: &Snapshot) -> bool {
        self == Self::Run(&REPLICAS)
            && REPLICAS.choices(snapshot.setting_context()).is_err()
            && snapshot.view.settings.regions().is_none()
            && !snapshot.view.runs_program()
    }

    /// Returns the value that the run has, for `client` if the setting belongs to a client.
    pub(crate) fn value_for(self, client: ClientId, snapshot: &Snapshot) -> Option<String> {
        match self {
            _ if self.changes_members(snapshot) => {
                Some(staying_replicas(snapshot).len().to_string())
            }
            Self::Run(setting) if *setting == LATENCY => Some(snapshot.latency().to_string()),
            Self::Run(setting) => {
                Some(setting.current(client_context(client, snapshot)).ok()?.name)
            }
            Self::Target | Self::Theme => None,
        }
    }

    /// Returns the values from left to right, including those that the run would refuse now.
    pub(crate) fn all_choices(self, ui: &Ui, snapshot: &Snapshot) -> Vec<RowChoice> {
        let selection = &ui.selection;
        match self {
            _ if self.changes_members(snapshot) => member_choices(selection, snapshot),
            Self::Run(setting) => {
                table_choices(setting, client_context(selection.client, snapshot))
            }
            Self::Target => {
                let choice = |is_routed: bool| RowChoice {
                    label: TARGETS[usize::from(is_routed)].into(),
                    change: (is_routed != selection.is_routed).then_some(RowChange::ToggleTarget),
                };
                vec![choice(false), choice(true)]
            }
            Self::Theme => {
                let choice = |&kind: &ThemeKind| RowChoice {
                    label: kind.name().into(),
                    change: (kind != ui.theme.kind).then_some(RowChange::Theme(kind)),
                };
                ThemeKind::VARIANTS.iter().map(choice).collect()
            }
        }
    }

    pub(crate) fn heading(self) -> &'static str {
        match self {
            Self::Run(setting) => setting.heading(),
            Self::Target => ROUTING.heading(),
            Self::Theme => "Screen",
        }
    }

    /// Returns true if the row concerns the selected client.
    pub(crate) fn is_of_session(self) -> bool {
        match self {
            Self::Run(setting) => setting.section == Section::Client,
            Self::Target => true,
            Self::Theme => false,
        }
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Run(setting) => setting.label,
            Self::Target => "requests go to",
            Self::Theme => "theme",
        }
    }

    /// Returns the name of the setting within a sentence, if that is not its label.
    pub(crate) fn noun(self) -> Option<&'static str> {
        match self {
            Self::Run(setting) => setting.noun,
            Self::Target | Self::Theme => None,
        }
    }

    /// Returns other words by which a search finds the setting.
    pub(crate) fn synonyms(self) -> &'static str {
        match self {
            Self::Run(setting) => setting.synonyms,
            Self::Target => "",
            Self::Theme => "colours projector beamer",
        }
    }

    /// Returns the last part of the setting's key in a preset.
    pub(crate) fn key(self) -> Option<&'static str> {
        match self {
            Self::Run(setting) => setting.key.rsplit('.').next(),
            Self::Target | Self::Theme => None,
        }
    }

    /// Returns true if Enter opens a prompt for the value.
    pub(crate) fn can_be_typed(self) -> bool {
        matches!(self, Self::Run(setting) if setting.parser.is_some())
    }
}

/// Returns the context in which the table describes a run and one of its clients.
pub(crate) fn client_context(client: ClientId, snapshot: &Snapshot) -> Context<'_> {
    Context {
        client,
        ..snapshot.setting_context()
    }
}

/// Returns a sentence on the share of stale reads that the consistency levels lead to, if that can
/// be predicted.
pub(crate) fn staleness_prediction(snapshot: &Snapshot) -> Option<String> {
    snapshot.view.settings.leaderless()?;
    let Ok(forecast) = &*snapshot.forecast() else {
        return None;
    };
    let share = format_per_mille(forecast.stale_at(SimDuration::ZERO));
    Some(format!("Predicted: {share} stale right after a write."))
}

/// The state of the settings panel.
#[derive(Debug, Default)]
pub(crate) struct SettingsState {
    pub(crate) chosen: SettingRow,
    /// `None` until the user has changed something in the open panel.
    pub(crate) visit: Option<SettingsVisit>,
    /// The result of [`fewest_replicas`] for `measured_scenario`, which is too slow for every frame.
    fewest_replicas: usize,
    measured_scenario: Weak<Scenario>,
}

/// The changes since the panel was opened.
#[derive(Debug)]
pub(crate) struct SettingsVisit {
    /// The run before the first change.
    pub(crate) before: Box<Snapshot>,
    changed: Vec<(SettingRow, ClientId)>,
}

impl SettingsVisit {
    /// Returns true if every row that the user has changed has its old value again.
    pub(crate) fn ends_where_it_began(&self, after: &Snapshot) -> bool {
        self.changed.iter().all(|&(row, client)| {
            // A typed latency may give the links other delays within the same range.
            let has_other_delay = row == SettingRow::Run(&LATENCY)
                && after.view.links.delay != self.before.view.links.delay;
            !has_other_delay && row.value_for(client, after) == row.value_for(client, &self.before)
        })
    }
}

impl SettingsState {
    /// Notes that the chosen row is about to change.
    pub(crate) fn note_change(&mut self, client: ClientId, snapshot: &Snapshot) {
        let visit = self.visit.get_or_insert_with(|| SettingsVisit {
            before: Box::new(snapshot.clone()),
            changed: Vec::new(),
        });
        if !visit.changed.contains(&(self.chosen, client)) {
            visit.changed.push((self.chosen, client));
        }
    }

    pub(crate) fn on_snapshot(&mut self, snapshot: &Snapshot) {
        if !ptr::eq(
            self.measured_scenario.as_ptr(),
            Arc::as_ptr(&snapshot.scenario),
        ) {
            self.measured_scenario = Arc::downgrade(&snapshot.scenario);
            self.fewest_replicas = fewest_replicas(snapshot);
        }
    }

    /// Returns the index of the chosen row, or 0 if it no longer applies.
    pub(crate) fn index_in(&self, rows: &[SettingRow]) -> usize {
        rows.iter().position(|row| *row == self.chosen).unwrap_or(0)
    }
}

impl Ui {
    /// Returns the values that a row accepts now, from left to right.
    pub(crate) fn setting_choices(&self, row: SettingRow, snapshot: &Snapshot) -> Vec<RowChoice> {
        let mut choices = row.all_choices(self, snapshot);
        let accepts =
            |commands: &[Command]| snapshot.run().simulation().check_call(commands).is_ok();
        choices.retain(|choice| match &choice.change {
            Some(RowChange::Command(command)) => {
                // Traffic cannot be checked alone, because `with_clients` adds the commands that it
                // needs.
                matches!(command, Command::Traffic(_)) || accepts(slice::from_ref(command))
            }
            Some(RowChange::Members(plan)) => accepts(&plan.commands),
            Some(RowChange::Restart(Restart::Replicas(count))) => {
                *count >= self.settings.fewest_replicas
            }
            Some(RowChange::Restart(_) | RowChange::ToggleTarget | RowChange::Theme(_)) | None => {
                true
            }
        });
        choices
    }
}

fn table_choices(setting: &'static Setting, context: Context<'_>) -> Vec<RowChoice> {
    let Ok(choices) = setting.choices(context) else {
        return Vec::new();
    };
    let mut row: Vec<RowChoice> = choices
        .all()
        .map(|choice| RowChoice {
            label: choice.name,
            change: choice.change.map(RowChange::from),
        })
        .collect();
    row[choices.current_index()].change = None;
    row
}

/// Returns the numbers of replicas on offer when no new run can begin: one fewer (the newest replica
/// leaves), the current number, and one more.
fn member_choices(selection: &Selection, snapshot: &Snapshot) -> Vec<RowChoice> {
    let replicas = staying_replicas(snapshot);
    let choice = |count: usize, plan: Option<CommandPlan>| RowChoice {
        label: count.to_string(),
        change: plan.map(RowChange::Members),
    };
    let mut choices = Vec::new();
    if let [_, .., newest] = replicas[..] {
        choices.push(choice(
            replicas.len() - 1,
            Some(CommandPlan::remove_replica(newest, snapshot)),
        ));
    }
    choices.push(choice(replicas.len(), None));
    let join = CommandPlan::add_replica(Action::AddReplica, selection, snapshot);
    choices.push(choice(replicas.len() + 1, Some(join)));
    choices
}
