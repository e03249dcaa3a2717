//! Lists the changes with which the run can be played again. A change that several sources offer is
//! listed once, and a search finds it by any of its names.

use std::sync::Arc;

use laggard_explain::fixes::possible_changes;
use laggard_preset::WithChanges as _;
use laggard_sim::{
    ClientId,
    scenario::{PresetChange, Scenario},
};
use laggard_view::{CompareWith, Snapshot};

use super::{setting_changes::setting_changes, words::ChangeNames};
use crate::tui::state::{ListChoice, ListEntry, with_heading};

/// A valid change of the preset.
struct Candidate {
    change: PresetChange,
    changed: Scenario,
    text: String,
    /// The names of this change, and of the equal ones that it stands for.
    names: ChangeNames,
}

impl Candidate {
    fn new(change: PresetChange, original: &Scenario) -> Option<Self> {
        Some(Self {
            changed: original.with_changes(&change.set).ok()?,
            text: change.description.clone(),
            names: ChangeNames::of(&change.description),
            change,
        })
    }

    /// Returns true if both make the same change of `original`.
    fn repeats(&self, other: &Self, original: &Scenario) -> bool {
        // A further assignment may act on commands alone, which the settings do not show.
        let has_same_effect = self.assignment_count() == other.assignment_count()
            && begin_alike(&self.changed, &other.changed)
            && !begin_alike(&self.changed, original);
        has_same_effect || self.text == other.text || self.change.set == other.change.set
    }

    /// Counts the assignments, apart from those that only keep commands from undoing the others.
    fn assignment_count(&self) -> usize {
        self.change
            .set
            .iter()
            .filter(|assignment| !assignment.starts_with("set."))
            .count()
    }

    fn into_entry(self) -> ListEntry {
        let choice = ListChoice::Compare(CompareWith::Change(self.change));
        ListEntry {
            words: Some(Arc::new(self.names.search_words())),
            ..ListEntry::new(choice, "", self.text)
        }
    }
}

/// Returns true if `entries` begin with the tested fixes, in their present groups and order. This
/// is much faster than [`change_entries`].
pub(super) fn begins_with_fixes(entries: &[ListEntry], snapshot: &Snapshot) -> bool {
    let mut rest = entries.iter();
    let groups = snapshot.diagnosis.explanation.fixes.groups();
    groups.into_iter().all(|group| {
        rest.next()
            .is_some_and(|entry| entry.label == group.heading)
            && group.fixes.iter().all(|tested| {
                rest.next()
                    .is_some_and(|entry| entry.text == tested.fix.change.description)
            })
    })
}

/// Returns the changes that an explanation has tested, grouped by their results, and then all others.
pub(super) fn change_entries(client: ClientId, snapshot: &Snapshot) -> Vec<ListEntry> {
    let original = &*snapshot.scenario;
    let mut listed: Vec<Candidate> = Vec::new();
    let mut group_sizes = Vec::new();
    for group in snapshot.diagnosis.explanation.fixes.groups() {
        let before = listed.len();
        listed.extend(group.fixes.iter().filter_map(|tested| {
            let mut candidate = Candidate::new(tested.fix.change.clone(), original)?;
            candidate
                .names
                .extend(ChangeNames::of(&tested.full_title()));
            Some(candidate)
        }));
        group_sizes.push((group.heading, listed.len() - before));
    }

    for candidate in cluster_wide_candidates(snapshot)
        .into_iter()
        .chain(setting_candidates(client, snapshot))
    {
        match listed
            .iter_mut()
            .find(|known| candidate.repeats(known, original))
        {
            Some(known) => known.names.extend(candidate.names),
            None => listed.push(candidate),
        }
    }

    let mut rest = listed.into_iter().map(Candidate::into_entry);
    let mut entries = Vec::new();
    for (heading, size) in group_sizes {
        entries.extend(with_heading(heading, rest.by_ref().take(size).collect()));
    }
    entries.extend(with_heading("This run again, with", rest.collect()));
    entries
}

fn begin_alike(one: &Scenario, other: &Scenario) -> bool {
    one.settings == other.settings
        && one.replicas == other.replicas
        && one.clients == other.clients
        && one.network == other.network
}

/// Returns the changes of both consistency levels, and those of the usual fixes.
fn cluster_wide_candidates(snapshot: &Snapshot) -> Vec<Candidate> {
    if snapshot.view.runs_program() {
        return Vec::new();
    }
    let original = &*snapshot.scenario;
    let mut changes = vec![
        PresetChange::new("levels=one", "reads and writes at ONE"),
        PresetChange::new("levels=quorum", "reads and writes at QUORUM"),
        PresetChange::new("levels=all", "reads and writes at ALL"),
    ];
    changes.extend(possible_changes(snapshot.run(), snapshot.focus.key));
    changes
        .into_iter()
        .filter_map(|change| Candidate::new(change, original))
        .filter(|candidate| !begin_alike(&candidate.changed, original))
        .collect()
}

/// Returns the other values of each setting.
fn setting_candidates(client: ClientId, snapshot: &Snapshot) -> Vec<Candidate> {
    let changes = setting_changes(client, snapshot).into_iter();
    changes
        .filter_map(|other| {
            let mut candidate = Candidate::new(other.change, &snapshot.scenario)?;
            // A counter or a set would be another key, which no command of this run touches.
            if candidate.changed.keys != snapshot.scenario.keys {
                return None;
            }
            candidate.names.add_value(other.setting, &other.choice);
            if let Some(present) = other.present {
                candidate.text = format!("{}, not {present}", candidate.text);
            }
            Some(candidate)
        })
        .collect()
}
