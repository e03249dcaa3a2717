//! The entries of the simple lists: the branches, and what help, the palette and the presets list
//! before the user types.

use laggard_run::Branch;
use laggard_sim::SharedSort;
use laggard_support::text::pluralize;
use laggard_term::{guard::MouseCapture, theme::ThemeKind};
use laggard_view::Snapshot;
use strum::VariantArray;

use super::{
    ListChoice, ListEntry, Motion, SearchIndex, UiOptions,
    topics::{TERM_ENTRIES, gesture_entries},
};
use crate::tui::{
    keys::{self, ActionEntry, ActionGroup, View},
    preset_index::{PRESETS, SearchablePreset, heading_before},
    word_search::SearchWords,
};

/// Returns the gestures of the mouse, all keys and the glossary. The terms that occur in `screen_text` come before the others,
/// and in a lesson also before the keys.
pub(crate) fn help_entries(
    index: &SearchIndex,
    screen_text: &str,
    snapshot: &Snapshot,
) -> Vec<ListEntry> {
    let mut actions = with_heading("Mouse", gesture_entries());
    for &group in ActionGroup::VARIANTS {
        let entries = actions_of(group, index).map(|(action, entry)| ListEntry {
            short_texts: action.short_docs().collect(),
            ..ListEntry::new(
                entry.choice.clone(),
                keys::keys_of(action.action),
                action.doc,
            )
        });
        actions.extend(with_heading(group.name(), entries.collect()));
    }
    let is_on_screen = |entry: &ListEntry| entry.term().is_some_and(|term| term.is_in(screen_text));
    let (on_screen, others) = TERM_ENTRIES.iter().cloned().partition(is_on_screen);
    let on_screen = with_heading("Words on the screen", on_screen);
    let others = with_heading("Other words", others);
    if snapshot.scenario.lesson.is_some() {
        [on_screen, actions, others].concat()
    } else {
        [actions, on_screen, others].concat()
    }
}

/// Returns the actions of a group, each with its entry in the index.
fn actions_of(
    group: ActionGroup,
    index: &SearchIndex,
) -> impl Iterator<Item = (&ActionEntry, &ListEntry)> {
    keys::group(group).filter_map(|action| {
        let entry = index
            .actions
            .iter()
            .find(|entry| entry.label == action.name)?;
        Some((action, entry))
    })
}

/// Puts a heading before `entries`, unless there are none.
pub(crate) fn with_heading(heading: &str, mut entries: Vec<ListEntry>) -> Vec<ListEntry> {
    if !entries.is_empty() {
        entries.insert(0, ListEntry::heading(heading));
    }
    entries
}

pub(crate) fn branch_entries(snapshot: &Snapshot) -> Vec<ListEntry> {
    snapshot
        .run()
        .branches()
        .iter()
        .enumerate()
        .map(|(index, branch)| branch_entry(index, branch))
        .collect()
}

fn branch_entry(index: usize, branch: &Branch) -> ListEntry {
    let commands = pluralize(branch.log.len() as u64, "command");
    let fork = branch.fork_point.time;
    let end = branch.end.time;
    let last = branch
        .log
        .last()
        .map_or("no command", |logged| logged.command.name());
    let text = format!("forked at {fork}, ran until {end}: {commands}, the last a {last}");
    ListEntry::new(ListChoice::Branch(index), (index + 1).to_string(), text)
}

/// Returns the titles of the offered presets, in the groups of `laggard list`.
pub(crate) fn preset_entries(is_offered: impl Fn(&SearchablePreset) -> bool) -> Vec<ListEntry> {
    let mut entries = Vec::new();
    let mut heading = None;
    for preset in PRESETS.iter() {
        heading = heading_before(preset.name).or(heading);
        if is_offered(preset) {
            entries.extend(heading.take().as_deref().map(ListEntry::heading));
            entries.push(ListEntry::new(
                ListChoice::Preset(preset.name),
                "",
                &preset.title,
            ));
        }
    }
    entries
}

/// Returns the actions that apply now, and the settings of the cluster and of the screen.
pub(crate) fn palette_entries(index: &SearchIndex) -> Vec<ListEntry> {
    let mut entries = Vec::new();
    let mut groups = ActionGroup::VARIANTS.to_vec();
    // The actions on the cluster come before those that only move the selection.
    groups.shared_sort_by_key(|group| *group == ActionGroup::Move);
    for group in groups {
        let actions = actions_of(group, index)
            .filter(|(action, entry)| action.is_in_palette() && entry.can_be_chosen())
            .map(|(_, entry)| entry.clone());
        entries.extend(with_heading(group.name(), actions.collect()));
    }
    entries.extend(with_heading("Cluster settings", index.settings.clone()));
    entries.extend(with_heading("Pictures", index.pictures.clone()));
    entries.extend(with_heading("Screen settings", index.options.clone()));
    entries
}

/// Returns the settings of the screen.
pub(crate) fn option_entries(options: &UiOptions) -> Vec<ListEntry> {
    let entry = |choice, label: &str, value: &str| ListEntry::new(choice, label, value);
    let mut entries = Vec::new();
    for &view in View::VARIANTS {
        let words = SearchWords::new(["view", view.name()], &format!("view {}", view.name()))
            .with_synonyms([&*format!("{} tab", view.name())])
            .with_synonyms(view.synonyms().iter().copied());
        entries.push(ListEntry {
            words: Some(words.into()),
            ..entry(ListChoice::View(view), "view", view.name())
        });
    }
    for &kind in ThemeKind::VARIANTS {
        let words = SearchWords::new(["theme", kind.name()], &format!("theme {}", kind.name()));
        entries.push(ListEntry {
            words: Some(words.into()),
            ..entry(ListChoice::Theme(kind), "theme", kind.name())
        });
    }
    for &motion in Motion::VARIANTS {
        let value = format!("{}: {}", motion.name(), motion.doc());
        entries.push(entry(ListChoice::Motion(motion), "motion", &value));
    }

    let remote = options.remote.flipped();
    let text = format!(
        "presenter's remote: {} (PageDown forward, PageUp back, . and b pause)",
        remote.name()
    );
    entries.push(ListEntry::new(ListChoice::Remote(remote), "remote", text));

    let (mouse, value) = match options.mouse {
        MouseCapture::On => (
            MouseCapture::Off,
            "off: leave it to the terminal's own selection",
        ),
        MouseCapture::Off => (
            MouseCapture::On,
            "on: click to select, turn the wheel to scroll",
        ),
    };
    entries.push(entry(ListChoice::Mouse(mouse), "mouse", value));

    entries
}
