//! The entries of the simple lists: presets, branches, help and the palette.

use super::pictures::picture_entries;
use laggard_live::Snapshot;
use laggard_preset::terms::TERMS;
use laggard_run::Branch;
use laggard_sim::{SharedSort, scenario::Scenario};
use laggard_support::text::pluralize;
use laggard_term::{guard::MouseCapture, theme::ThemeKind};
use strum::VariantArray;

use super::{
    ListChoice, ListEntry, Motion, UiOptions, hide_actions_not_for_program,
    topics::{rare, term_entry, topic_entries},
};
use crate::{
    course::parts::Part,
    presets::{builtin_presets, find_preset},
    tui::keys::{self, ActionEntry, ActionGroup, View},
};

/// Returns every action, under the heading of its group.
pub(crate) fn action_entries() -> Vec<ListEntry> {
    let mut entries = Vec::new();
    for &group in ActionGroup::VARIANTS {
        let actions = keys::group(group).map(|entry| {
            let keys = keys::keys_of(entry.action);
            described_action(entry, keys, "")
        });
        entries.extend(with_heading(group.name(), actions.collect()));
    }
    entries
}

/// Returns the glossary. The terms that occur in `screen_text` come first. A search also finds the
/// settings and the presets.
pub(crate) fn glossary_entries(screen_text: &str, snapshot: &Snapshot) -> Vec<ListEntry> {
    let mut on_screen = Vec::new();
    let mut others = Vec::new();
    for term in TERMS.iter() {
        let entry = term_entry(term, snapshot);
        if term.is_in(screen_text) {
            on_screen.push(entry);
        } else {
            others.push(entry);
        }
    }
    let mut topics = topic_entries(snapshot);
    // A term that starts a value stands for that value's entry.
    topics.retain(|topic| {
        let is_same = |term: &ListEntry| term.label == topic.label && term.choice == topic.choice;
        !on_screen.iter().chain(&others).any(is_same)
    });
    [
        with_heading("Words on the screen", on_screen),
        with_heading("Other words", others),
        topics.into_iter().map(rare).collect(),
    ]
    .concat()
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
        .run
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

/// Returns the lessons of the course, and then all other presets, each with its title and a preview.
pub(crate) fn preset_entries() -> Vec<ListEntry> {
    let parts = Part::all();
    let mut course = Vec::new();
    let mut others = Vec::new();
    for (name, title) in builtin_presets() {
        let Ok(scenario) = find_preset(name) else {
            continue;
        };
        let mut entry = ListEntry::new(ListChoice::Name(name.into()), "", title);
        entry.preview = preset_preview(name, &scenario);
        if scenario.lesson.is_none() {
            others.push(entry);
            continue;
        }
        if let Some(part) = parts.iter().find(|part| part.lessons[0] == name) {
            let heading = format!("The course, part {}: {}", part.number, part.title);
            course.push(ListEntry::heading(&heading));
        }
        course.push(entry);
    }
    [course, with_heading("More to explore", others)].concat()
}

/// Returns what a preset is about, what a lesson teaches, and the name and size of the preset.
fn preset_preview(name: &str, scenario: &Scenario) -> Vec<String> {
    let mut about = scenario.about.trim().to_owned();
    let mut facts = vec![
        name.to_owned(),
        pluralize(scenario.replicas.len() as u64, "replica"),
    ];
    if let Some(lesson) = &scenario.lesson {
        about = format!("{about} You will learn to predict {}.", lesson.predict);
        facts.push(format!("{} min", lesson.minutes));
    }
    vec![about, facts.join(" · ")]
}

/// Returns the entries of the palette: the actions, and the settings of the cluster and of the screen.
pub(crate) fn palette_entries(options: &UiOptions, snapshot: &Snapshot) -> Vec<ListEntry> {
    let mut entries = palette_actions();
    hide_actions_not_for_program(&mut entries, snapshot);
    entries.extend(with_heading("Cluster settings", topic_entries(snapshot)));
    entries.extend(with_heading("Pictures", picture_entries(snapshot)));
    entries.extend(with_heading("Screen settings", palette_options(options)));
    entries
}

/// Returns the actions under the headings of their groups.
fn palette_actions() -> Vec<ListEntry> {
    let mut entries = Vec::new();
    let mut groups = ActionGroup::VARIANTS.to_vec();
    // The actions on the cluster come before those that only move the selection.
    groups.shared_sort_by_key(|group| *group == ActionGroup::Move);
    for group in groups {
        let actions = keys::group(group).filter(|entry| entry.is_in_palette());
        entries.extend(with_heading(
            group.name(),
            actions.map(action_entry).collect(),
        ));
    }
    entries
}

fn action_entry(entry: &ActionEntry) -> ListEntry {
    let key = match entry.palette_command() {
        Some(_) => String::new(),
        None => format!("({}) ", keys::main_key(entry.action)),
    };
    described_action(entry, entry.name, &key)
}

/// Returns an entry whose text is the description of an action, after `prefix`.
fn described_action(entry: &ActionEntry, label: impl Into<String>, prefix: &str) -> ListEntry {
    let text = format!("{prefix}{}", entry.doc);
    let short_texts = entry.short_docs().map(|doc| format!("{prefix}{doc}"));
    ListEntry {
        short_texts: short_texts.collect(),
        ..ListEntry::new(ListChoice::Action(entry.action), label, text)
    }
}

fn palette_options(options: &UiOptions) -> Vec<ListEntry> {
    let entry = |choice, label: &str, value: &str| ListEntry::new(choice, label, value);
    let mut entries = Vec::new();
    for &view in View::VARIANTS {
        entries.push(entry(ListChoice::View(view), "view", view.name()));
    }
    for &kind in ThemeKind::VARIANTS {
        entries.push(entry(ListChoice::Theme(kind), "theme", kind.name()));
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
