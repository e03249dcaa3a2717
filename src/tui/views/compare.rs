//! Starts and ends a comparison of two runs, and lists the runs to compare with.

mod picture;

use laggard_explain::{
    fixes::{TestedFix, possible_changes},
    sentences::setting_text,
};
use laggard_live::{CompareWith, LaboratoryRequest, Snapshot};
use laggard_preset::WithChanges as _;
use laggard_sim::{
    ClusterView, LazyValue,
    action::{Command, SettingChange},
    scenario::{PresetChange, Scenario},
};
pub(crate) use picture::ComparisonPicture;

use crate::tui::{
    settings::SettingId,
    state::{
        Effect, ListChoice, ListEntry, ListKind, Overlay, SidePanel, Ui, View, branch_entries,
        with_heading,
    },
};

impl Ui {
    /// Lists the runs to compare with. If a comparison already exists, shows it instead. If that
    /// comparison is already shown, ends it.
    pub(crate) fn compare(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        match (&snapshot.comparison, self.view) {
            (Some(_), View::Replicas) => self.end_comparison(),
            (Some(_), _) => {
                self.view = View::Replicas;
                Vec::new()
            }
            (None, _) => self.open_list(ListKind::Compare, comparison_entries(snapshot)),
        }
    }

    /// Lists the changes that the explanation found, and asks the laboratory to measure their
    /// costs.
    pub(crate) fn open_fixes(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        self.overlay = Overlay::list(ListKind::Fixes, fix_entries(snapshot));
        vec![Effect::Request(LaboratoryRequest::TryFixes)]
    }

    /// Updates the list of fixes, whose order may change as more seeds are run. If the user has
    /// moved the selection, it stays on the same fix.
    pub(crate) fn refresh_fixes(&mut self, snapshot: &Snapshot) {
        let Some(list) = self.overlay.list_of(ListKind::Fixes) else {
            return;
        };
        let first = list.filtered().iter().position(|entry| !entry.is_heading());
        let chosen = list.selected_choice();
        let has_moved = chosen != ListChoice::Heading && first != Some(list.selected);

        list.entries = fix_entries(snapshot);
        list.selected = if has_moved {
            list.filtered()
                .iter()
                .position(|entry| entry.choice == chosen)
                .unwrap_or(0)
        } else {
            0
        };
        // This moves the selection off a heading.
        list.move_selection(0);
    }

    pub(crate) fn end_comparison(&mut self) -> Vec<Effect> {
        self.view = View::Replicas;
        self.views.compare = None;
        self.status.show("the comparison has ended");
        vec![Effect::Request(LaboratoryRequest::Comparison(None))]
    }

    /// Starts the comparison and opens its view.
    pub(crate) fn compare_with(
        &mut self,
        other: CompareWith,
        setting_id: Option<SettingId>,
    ) -> Vec<Effect> {
        self.view = View::Replicas;
        self.side_panel = SidePanel::Closed;
        self.views.compare = setting_id.or(self.views.compare);
        vec![Effect::Request(LaboratoryRequest::Comparison(Some(other)))]
    }
}

/// Returns the list of all runs that this one can be compared with.
fn comparison_entries(snapshot: &Snapshot) -> Vec<ListEntry> {
    let mut entries = with_heading("What would have prevented it", prevention_entries(snapshot));
    let mut changes = Vec::new();
    if !snapshot.runs_program() {
        changes.extend(cluster_wide_candidates(snapshot));
    }
    changes.extend(setting_candidates(snapshot));
    changes.retain(|change| entries.iter().all(|known| known.text != change.text));
    entries.extend(with_heading("This run again, with", changes));
    let branches = branch_candidates(snapshot).map(|branch| ListEntry {
        label: String::new(),
        ..branch
    });
    entries.extend(with_heading("An abandoned future", branches.collect()));
    entries
}

/// Returns an entry for each change that prevents the anomaly of this run.
fn prevention_entries(snapshot: &Snapshot) -> Vec<ListEntry> {
    let named = &snapshot.explanation.fixes.named;
    named.iter().map(fix_entry).collect()
}

fn fix_entry(tested: &TestedFix) -> ListEntry {
    change_entry(tested.fix.change.clone())
}

fn change_entry(change: PresetChange) -> ListEntry {
    let text = change.description.clone();
    ListEntry::new(
        ListChoice::Compare(CompareWith::Change(change), None),
        "",
        text,
    )
}

/// Returns the changes that have been tried so far, grouped by their results.
fn fix_entries(snapshot: &Snapshot) -> Vec<ListEntry> {
    let mut entries = Vec::new();
    for group in snapshot.explanation.fixes.groups() {
        entries.push(ListEntry::heading(group.heading));
        entries.extend(group.fixes.into_iter().map(fix_entry));
    }
    entries
}

/// Returns an entry for each abandoned branch.
pub(crate) fn branch_candidates(snapshot: &Snapshot) -> impl Iterator<Item = ListEntry> {
    let entries = branch_entries(snapshot).into_iter().enumerate();
    entries.map(|(index, entry)| {
        let choice = ListChoice::Compare(CompareWith::Branch(index), None);
        ListEntry {
            preview: vec![entry.text],
            ..ListEntry::new(choice, "beside", format!("branch {}", entry.label))
        }
    })
}

/// Returns the changes that affect the whole cluster: consistency levels, copies, the routing of
/// clients, and features of the protocol.
fn cluster_wide_candidates(snapshot: &Snapshot) -> impl Iterator<Item = ListEntry> {
    let scenario = &snapshot.scenario;

    let levels = [("one", "ONE"), ("quorum", "QUORUM"), ("all", "ALL")];
    let levels = levels.map(|(level, name)| {
        PresetChange::new(
            format!("levels={level}"),
            format!("reads and writes at {name}"),
        )
    });
    let routes = [
        route_all_clients(scenario, "sticky", "sticky sessions for everybody"),
        route_all_clients(
            scenario,
            "round_robin",
            "requests sent to each replica in turn",
        ),
    ];
    let others = possible_changes(&snapshot.run, snapshot.focus)
        .into_iter()
        .filter(|change| !levels.contains(change));
    let changes = levels
        .clone()
        .into_iter()
        .chain(routes)
        .chain(others)
        .collect::<Vec<_>>();

    let described = |scenario: &Scenario| format!("{:?}{:?}", scenario.settings, scenario.clients);
    let has_effect = move |change: &PresetChange| {
        scenario
            .with_changes(&change.set)
            .is_ok_and(|other| described(&other) != described(scenario))
    };
    changes.into_iter().filter(has_effect).map(change_entry)
}

fn route_all_clients(scenario: &Scenario, route: &str, description: &str) -> PresetChange {
    let clients = scenario.clients.iter();
    PresetChange {
        set: clients
            .map(|client| format!("clients.{}.route={route}", client.name))
            .collect(),
        description: description.into(),
    }
}

/// Returns an entry for each alternative value of each setting.
fn setting_candidates(snapshot: &Snapshot) -> Vec<ListEntry> {
    let mut entries = Vec::new();
    for (setting_id, state) in SettingId::all_with_state(snapshot) {
        let Ok(state) = state else { continue };
        for command in &state.alternatives {
            let Command::Set(setting) = command else {
                continue;
            };
            let value = partial_value(setting_id, setting, snapshot)
                .unwrap_or_else(|| setting_text(setting, &snapshot.view.names));
            let choice =
                ListChoice::Compare(CompareWith::Setting(setting.clone()), Some(setting_id));
            let name = setting_id.name();
            let change = format!("{value}, not {}", state.value);
            let text = if value.contains(name) {
                change
            } else {
                format!("{name}: {change}")
            };
            entries.push(ListEntry::new(choice, "", text));
        }
    }
    entries
}

/// Returns the new value of a sub-setting, such as the interval of anti-entropy. The description of
/// the whole setting would not show it.
fn partial_value(
    setting_id: SettingId,
    setting: &SettingChange,
    snapshot: &Snapshot,
) -> Option<String> {
    if !setting_id.is_detail() {
        return None;
    }
    let mut view = ClusterView::clone(&snapshot.view);
    match setting {
        SettingChange::AntiEntropy(next) => view.settings.anti_entropy = *next,
        SettingChange::Hints(_) => view.settings.protocol.apply_setting(setting),
        _ => return None,
    }
    let mut changed = snapshot.clone();
    changed.view = LazyValue::new(move || view.clone());
    Some(setting_id.state(&changed).ok()?.value)
}
