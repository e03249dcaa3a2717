//! Keys while the settings panel is open.

use laggard_lab::{LaboratoryRequest, Snapshot, sentences::Refusal};
use laggard_widgets::members::staying_replicas;

use crate::tui::{
    keys::Action,
    settings::{CONFLICT_RULES, MAX_REPLICAS, Restart, SettingId, TurnDirection, conflict_rule},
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

    /// Handles Enter. Opens a prompt if the setting takes a typed value, and otherwise steps to the
    /// next value.
    fn enter_setting(&mut self, snapshot: &Snapshot) -> ActionResult {
        match self.settings.chosen {
            SettingRow::Replicas => {
                check_restart(Restart::Replicas(1), snapshot)?;
                Ok(self.open_prompt(PromptKind::Replicas, ""))
            }
            SettingRow::Live(setting) if setting.parser().is_some() => {
                Ok(self.open_prompt(PromptKind::Setting(setting), ""))
            }
            _ => self.turn_setting(TurnDirection::Cycle, snapshot),
        }
    }

    fn turn_setting(&mut self, direction: TurnDirection, snapshot: &Snapshot) -> ActionResult {
        let (current, choices): (Restart, Vec<Restart>) = match self.settings.chosen {
            SettingRow::Live(setting) => return turn_live(setting, direction, snapshot),
            SettingRow::Replicas => return self.turn_replicas(direction, snapshot),
            SettingRow::Conflicts => (
                Restart::Conflicts(conflict_rule(snapshot).unwrap_or_default()),
                CONFLICT_RULES.map(Restart::Conflicts).into(),
            ),
        };
        check_restart(current, snapshot)?;
        let index = choices
            .iter()
            .position(|choice| *choice == current)
            .unwrap_or(0);
        let next = match direction {
            TurnDirection::Down => index.checked_sub(1),
            TurnDirection::Up => Some(index + 1),
            TurnDirection::Cycle => Some((index + 1) % choices.len()),
        };
        let next = next.and_then(|next| choices.get(next).copied());
        let next = next.ok_or_else(|| refusal("this is its limit"))?;
        self.restart(next, snapshot)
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
        if restart.obstacle(&snapshot.scenario).is_none() {
            return self.restart(restart, snapshot);
        }
        let plan = match replicas.get(count) {
            Some(newest) => CommandPlan::remove_replica(*newest, snapshot),
            None => CommandPlan::add_replica(Action::AddReplica, &self.selection, snapshot),
        };
        Ok(self.execute(Action::Settings, plan, snapshot))
    }

    /// Begins a new run. The settings panel stays open.
    pub(super) fn restart(&mut self, restart: Restart, snapshot: &Snapshot) -> ActionResult {
        let source = key_source(Action::Settings);
        let run = restart.plan(snapshot, source).map_err(refusal)?;
        let chosen = self.settings.chosen;
        // This also forgets the name of the preset, which no longer opens this run.
        self.reset();
        self.settings.chosen = chosen;
        self.side_panel = SidePanel::Settings;
        self.status
            .show(format!("a new run with {}; u goes back", run.change));
        Ok(vec![Effect::Request(LaboratoryRequest::Restart(run))])
    }
}

fn check_restart(restart: Restart, snapshot: &Snapshot) -> Result<(), Refusal> {
    match restart.obstacle(&snapshot.scenario) {
        Some(why) => Err(refusal(format!("this cannot change: {why}"))),
        None => Ok(()),
    }
}

/// Steps a setting that can change during the run.
fn turn_live(setting: SettingId, direction: TurnDirection, snapshot: &Snapshot) -> ActionResult {
    let name = setting.name();
    let why = match setting.state(snapshot) {
        Err(why) => format!("{name}: {why}"),
        Ok(state) => match state.command_for(direction) {
            Some(command) => return Ok(request_from_key(Action::Settings, vec![command.clone()])),
            None if state.is_fixed() => format!("{name}: it cannot change in this run"),
            None => format!("{name}: this is its limit"),
        },
    };
    Err(refusal(why))
}
