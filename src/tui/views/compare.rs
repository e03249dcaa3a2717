//! Starts and ends a comparison of two runs, and lists the runs to compare with.

mod picture;
mod state;

use laggard_lab::{CompareWith, LaboratoryRequest, Snapshot, sentences::setting_text};
use laggard_preset::WithChanges as _;
use laggard_sim::{
    ClusterView, LazyValue,
    action::{Command, SettingChange},
    scenario::{PresetChange, Scenario},
};
pub(crate) use picture::ComparisonPicture;
pub(crate) use state::CompareViewState;

use crate::tui::{
    settings::SettingId,
    ui::{
        Effect, ListChoice, ListEntry, ListKind, Overlay, SidePanel, Ui, View, branch_entries,
        with_heading,
    },
};

impl Ui {
    /// Lists runs to compare with. If there is a comparison already, opens its view, or ends it from there.
    pub(crate) fn compare(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        match (&snapshot.comparison, self.view) {
            (Some(_), View::Replicas) => self.end_comparison(),
            (Some(_), _) => {
                self.view = View::Replicas;
                Vec::new()
            }
            (None, _) => {
                let preventions = snapshot
                    .explanation
                    .preventions
                    .iter()
                    .cloned()
                    .map(change_entry);
                let mut entries =
                    with_heading("What would have prevented it", preventions.collect());
                entries.push(ListEntry::heading(
                    "The same seed and commands, from the beginning, with",
                ));
                entries
                    .extend(cluster_wide_candidates(snapshot).chain(setting_candidates(snapshot)));
                entries.extend(with_heading(
                    "An abandoned future",
                    branch_candidates(snapshot).collect(),
                ));
                self.open_list(ListKind::Compare, entries)
            }
        }
    }

    /// Lists the changes of the explanation, and asks for their prices.
    pub(crate) fn open_cures(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        self.overlay = Overlay::list(ListKind::Cures, cure_entries(snapshot));
        vec![Effect::Request(LaboratoryRequest::TryCures)]
    }

    /// More seeds may change the order. A selection that the user has moved stays with its cure.
    pub(crate) fn refresh_cures(&mut self, snapshot: &Snapshot) {
        let Some(list) = self.overlay.list_of(ListKind::Cures) else {
            return;
        };
        let first = list.filtered().iter().position(|entry| !entry.is_heading());
        let chosen = Some(list.selected_choice())
            .filter(|it| *it != ListChoice::Heading && first != Some(list.selected));
        list.entries = cure_entries(snapshot);
        list.selected = list
            .filtered()
            .iter()
            .position(|entry| Some(&entry.choice) == chosen.as_ref())
            .unwrap_or(0);
        list.move_selection(0);
    }

    pub(crate) fn end_comparison(&mut self) -> Vec<Effect> {
        self.view = View::Replicas;
        self.views.compare = None;
        self.status.show("one run again");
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

fn change_entry(change: PresetChange) -> ListEntry {
    let text = change.description.clone();
    ListEntry::new(
        ListChoice::Compare(CompareWith::Change(change), None),
        "with",
        text,
    )
}

/// Until their prices are known: the changes that prevent the anomaly of this run.
fn cure_entries(snapshot: &Snapshot) -> Vec<ListEntry> {
    let Some(ranking) = &snapshot.explanation.cures else {
        return snapshot
            .explanation
            .preventions
            .iter()
            .cloned()
            .map(change_entry)
            .collect();
    };
    let mut entries = Vec::new();
    for group in ranking.cures.chunk_by(|a, b| a.effect == b.effect) {
        entries.push(ListEntry::heading(group[0].effect.name()));
        entries.extend(group.iter().map(|cure| change_entry(cure.change.clone())));
    }
    entries
}

/// Every abandoned branch.
pub(crate) fn branch_candidates(snapshot: &Snapshot) -> impl Iterator<Item = ListEntry> {
    let entries = branch_entries(snapshot).into_iter().enumerate();
    entries.map(|(index, entry)| {
        let text = format!("branch {}: {}", entry.label, entry.text);
        ListEntry::new(
            ListChoice::Compare(CompareWith::Branch(index), None),
            "beside",
            text,
        )
    })
}

/// Changes of the whole cluster: levels for all, copies, routing of clients, features of the protocol.
fn cluster_wide_candidates(snapshot: &Snapshot) -> impl Iterator<Item = ListEntry> {
    let scenario = &snapshot.scenario;
    let settings = &snapshot.view.settings;
    let everybody = |route: &str, words: &str| PresetChange {
        set: scenario
            .clients
            .iter()
            .map(|client| format!("clients.{}.route={route}", client.name))
            .collect(),
        description: words.into(),
    };
    let levels = [("one", "ONE"), ("quorum", "QUORUM"), ("all", "ALL")];
    let levels = levels.map(|(level, name)| {
        PresetChange::new(
            format!("levels={level}"),
            format!("reads and writes at {name}"),
        )
    });
    let routes = [
        everybody("sticky", "sticky sessions for everybody"),
        everybody(
            "round_robin",
            "requests sent to one replica after the other",
        ),
    ];
    let others = laggard_preset::protocol_changes(settings, scenario.replicas.len())
        .into_iter()
        .filter(|change| !change.set[0].starts_with("levels="));
    let changes = levels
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

/// Every other value of every setting.
fn setting_candidates(snapshot: &Snapshot) -> impl Iterator<Item = ListEntry> {
    SettingId::all_with_state(snapshot)
        .into_iter()
        .flat_map(move |(setting_id, state)| {
            let Ok(state) = state else { return Vec::new() };
            let entry = |command: &Command| {
                let Command::Set(setting) = command else {
                    return None;
                };
                let value = partial_value(setting_id, setting, snapshot);
                let value = value.unwrap_or_else(|| setting_text(setting, &snapshot.scenario));
                let choice =
                    ListChoice::Compare(CompareWith::Setting(setting.clone()), Some(setting_id));
                Some(ListEntry::new(
                    choice,
                    setting_id.name().trim_start(),
                    format!("{value}, not {}", state.value),
                ))
            };
            state
                .alternatives
                .iter()
                .filter_map(entry)
                .collect::<Vec<_>>()
        })
}

/// The new value of a setting that changes only a part of a setting. The description of the whole setting would not show it.
fn partial_value(
    setting_id: SettingId,
    setting: &SettingChange,
    snapshot: &Snapshot,
) -> Option<String> {
    // The names of such settings are indented.
    let mut view = setting_id
        .name()
        .starts_with(' ')
        .then(|| ClusterView::clone(&snapshot.view))?;
    match setting {
        SettingChange::AntiEntropy(next) => view.settings.anti_entropy = *next,
        SettingChange::Hints(_) => view.settings.protocol.apply_setting(setting),
        _ => return None,
    }
    let mut changed = snapshot.clone();
    changed.view = LazyValue::new(move || view.clone());
    Some(setting_id.state(&changed).ok()?.value)
}
