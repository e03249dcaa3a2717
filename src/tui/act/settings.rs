//! Keys while the settings panel is open.

use laggard_live::{LaboratoryRequest, Snapshot};
use laggard_widgets::members::staying_replicas;

use crate::tui::{
    keys::Action,
    settings::{DesignSetting, MAX_REPLICAS, Restart, SettingId, TurnDirection, with_clients},
    state::{
        ActionResult, CommandPlan, Effect, PromptKind, SettingRow, SidePanel, Ui, key_source,
        refusal, request_from_key,
    },
};

impl Ui {
    pub(super) fn toggle_settings(&mut self) -> Vec<Effect> {
        self.toggle_side_panel(SidePanel::Settings)
    }

    /// Handles the keys of the settings panel. Returns `None` for any other action.
    pub(super) fn on_settings_action(
        &mut self,
        action: Action,
        snapshot: &Snapshot,
    ) -> Option<ActionResult> {
        let by = match action {
            Action::Up => -1,
            Action::Down => 1,
            Action::Left | Action::Right | Action::Inspect => 0,
            _ => return None,
        };
        self.choose_setting(by, snapshot);
        Some(match action {
            Action::Left => self.turn_setting(TurnDirection::Down, snapshot),
            Action::Right => self.turn_setting(TurnDirection::Up, snapshot),
            Action::Inspect => self.enter_setting(snapshot),
            _ => Ok(Vec::new()),
        })
    }

    /// Moves the selection by a number of rows.
    pub(super) fn choose_setting(&mut self, by: isize, snapshot: &Snapshot) {
        let rows = SettingRow::all(snapshot);
        let index = self.settings.index_in(&rows).saturating_add_signed(by);
        self.settings.chosen = rows.get(index).or(rows.last()).copied().unwrap_or_default();
    }

    /// Opens the settings panel at a row.
    pub(super) fn show_setting(&mut self, row: SettingRow) {
        self.settings.chosen = row;
        self.side_panel = SidePanel::Settings;
        self.views.join.is_open = false;
    }

    /// Handles Enter. Opens a prompt if the setting takes a typed value, and otherwise closes the
    /// panel.
    fn enter_setting(&mut self, snapshot: &Snapshot) -> ActionResult {
        let kind = match self.settings.chosen {
            row if !row.can_be_typed() => return Ok(self.toggle_settings()),
            SettingRow::Live(setting) => PromptKind::Setting(setting),
            SettingRow::Design(setting) => match setting.obstacle(snapshot) {
                Some(why) => return Err(refusal(format!("this cannot change: {why}"))),
                None => PromptKind::Replicas,
            },
        };
        Ok(self.open_prompt(kind, ""))
    }

    fn turn_setting(&mut self, direction: TurnDirection, snapshot: &Snapshot) -> ActionResult {
        let setting = match self.settings.chosen {
            SettingRow::Live(setting) => return turn_live(setting, direction, snapshot),
            SettingRow::Design(DesignSetting::Replicas) => {
                return self.turn_replicas(direction, snapshot);
            }
            SettingRow::Design(setting) => setting,
        };
        let mut choices = setting.choices(snapshot);
        if direction == TurnDirection::Down {
            choices.reverse();
        }
        let current = setting.current(snapshot);
        let next = choices.iter().skip_while(|value| **value != current).nth(1);
        self.restart(*next.ok_or_else(|| refusal("this is its limit"))?, snapshot)
    }

    /// Begins a new run with one replica more or less. If this run cannot be restarted, lets a
    /// replica join it, or lets the newest one leave it.
    fn turn_replicas(&mut self, direction: TurnDirection, snapshot: &Snapshot) -> ActionResult {
        let replicas = staying_replicas(snapshot);
        let count = match direction {
            TurnDirection::Down => replicas.len().saturating_sub(1),
            TurnDirection::Up | TurnDirection::Cycle => replicas.len() + 1,
        };
        if !(1..=MAX_REPLICAS).contains(&count) {
            return Err(refusal("this is its limit"));
        }
        let restart = Restart::Replicas(count);
        if restart.is_offered(snapshot) {
            return self.restart(restart, snapshot);
        }
        let plan = match replicas.get(count) {
            Some(newest) => CommandPlan::remove_replica(*newest, snapshot),
            None => CommandPlan::add_replica(Action::AddReplica, &self.selection, snapshot),
        };
        Ok(self.execute(Action::Settings, plan, snapshot))
    }

    /// Begins a new run, and shows the row of the changed setting.
    pub(super) fn restart(&mut self, restart: Restart, snapshot: &Snapshot) -> ActionResult {
        let source = key_source(Action::Settings);
        let plan = restart.plan(snapshot, source).map_err(refusal)?;
        // This also forgets the name of the preset, which no longer opens this run.
        self.reset();
        self.show_setting(SettingRow::Design(restart.setting()));
        self.status.show(plan.confirmation);
        Ok(vec![Effect::Request(LaboratoryRequest::Restart(plan.run))])
    }
}

/// Steps a setting that can change during the run.
fn turn_live(setting: SettingId, direction: TurnDirection, snapshot: &Snapshot) -> ActionResult {
    let name = setting.name();
    let why = match setting.state(snapshot) {
        Err(why) => format!("{name}: {why}"),
        Ok(state) => match state.command_for(direction) {
            Some(command) => {
                return Ok(request_from_key(
                    Action::Settings,
                    with_clients(command, snapshot),
                ));
            }
            None => format!("{name}: this is its limit"),
        },
    };
    Err(refusal(why))
}
