//! The entries of the lists that need nothing but data: presets, branches, replicas, help and the palette.

use laggard_lab::Snapshot;
use laggard_preset::terms::{GlossaryTerm, TERMS};
use laggard_run::{Branch, check::pluralize};
use laggard_sim::{NodeId, SharedSort};
use strum::VariantArray;

use super::{ListChoice, ListEntry, Motion, UiOptions};
use crate::{
    classroom::course::lesson_name,
    presets::{builtin_presets, find_preset},
    terminal::{cast::AsciicastVersion, guard::MouseCapture, theme::ThemeKind},
    tui::{
        registry,
        registry::{Action, ActionEntry, ActionGroup},
        views::View,
    },
};

/// Every action, under the headings of their groups.
pub(crate) fn action_entries() -> Vec<ListEntry> {
    let entry = |entry: &ActionEntry| {
        ListEntry::new(
            ListChoice::Action(entry.action),
            registry::keys_of(entry.action),
            entry.doc,
        )
    };
    let of_group = |group: ActionGroup| {
        with_heading(group.name(), registry::group(group).map(entry).collect())
    };
    ActionGroup::VARIANTS
        .iter()
        .copied()
        .flat_map(of_group)
        .collect()
}

/// The glossary. Terms that stand in a picture come first.
pub(crate) fn glossary_entries(picture: &str) -> Vec<ListEntry> {
    let entry = |term: &'static GlossaryTerm| {
        ListEntry::new(ListChoice::Term(term), term.name, term.meaning)
    };
    let entries = |terms: Vec<&'static GlossaryTerm>| terms.into_iter().map(entry).collect();
    let (on_screen, others) = TERMS.iter().partition(|term| term.is_in(picture));
    [
        with_heading("Words on the screen", entries(on_screen)),
        with_heading("Other words", entries(others)),
    ]
    .concat()
}

/// No heading over nothing.
pub(crate) fn with_heading(heading: &str, mut entries: Vec<ListEntry>) -> Vec<ListEntry> {
    if !entries.is_empty() {
        entries.insert(0, ListEntry::heading(heading));
    }
    entries
}

/// The links from a replica to all others, for an action that partitions or restores one.
pub(crate) fn link_entries(action: Action, from: NodeId, snapshot: &Snapshot) -> Vec<ListEntry> {
    let entry = |to: NodeId| {
        ListEntry::new(
            ListChoice::Link(action, to),
            (to.index() + 1).to_string(),
            snapshot.replica_name(to),
        )
    };
    snapshot
        .node_ids()
        .filter(|to| *to != from)
        .map(entry)
        .collect()
}

pub(crate) fn branch_entries(snapshot: &Snapshot) -> Vec<ListEntry> {
    let entry = |(index, branch): (usize, &Branch)| {
        let commands = pluralize(branch.log.len() as u64, "command");
        let fork = branch.fork_point.at;
        let end = branch.end.at;
        let last = branch
            .log
            .last()
            .map_or("no command", |logged| logged.command.name());
        let text = format!("parted at {fork}, went on to {end}: {commands}, the last a {last}");
        ListEntry::new(ListChoice::Branch(index), (index + 1).to_string(), text)
    };
    snapshot
        .run
        .branches()
        .iter()
        .enumerate()
        .map(entry)
        .collect()
}

/// The lessons of the course with what each one teaches to predict, then all other presets.
pub(crate) fn preset_entries() -> Vec<ListEntry> {
    let mut course = Vec::new();
    let mut others = Vec::new();
    for (name, title) in builtin_presets() {
        let lesson = find_preset(name).ok().and_then(|scenario| scenario.lesson);
        let entry = |text| ListEntry::new(ListChoice::Name(name.into()), lesson_name(name), text);
        if let Some(lesson) = lesson {
            let minutes = lesson.minutes;
            let predict = &lesson.predict;
            course.push(entry(format!(
                "{title}, {minutes} min. After it one can predict {predict}."
            )));
        } else {
            others.push(entry(title));
        }
    }
    [
        with_heading("The course", course),
        with_heading("More to explore", others),
    ]
    .concat()
}

/// Everything that has a name: actions, views, layouts, themes, options and presets.
pub(crate) fn palette_entries(options: &UiOptions) -> Vec<ListEntry> {
    let mut actions: Vec<&ActionEntry> = ActionGroup::VARIANTS
        .iter()
        .copied()
        .flat_map(registry::group)
        .filter(|entry| entry.is_in_palette())
        .collect();
    // The palette is the only way to the actions without a key, so they come first.
    actions.shared_sort_by_key(|entry| entry.palette_command().is_none());
    let actions = actions.into_iter().map(|entry| {
        let text = match entry.palette_command() {
            Some(_) => entry.doc.to_owned(),
            None => format!("({}) {}", registry::main_key(entry.action), entry.doc),
        };
        ListEntry::new(ListChoice::Action(entry.action), entry.name, text)
    });
    let named =
        |choice, label: &str, name: &str| ListEntry::new(choice, label, format!("{label} {name}"));
    let mut entries: Vec<ListEntry> = actions.collect();
    entries.extend(
        View::VARIANTS
            .iter()
            .map(|&view| named(ListChoice::View(view), "view", view.name())),
    );
    entries.extend(
        ThemeKind::VARIANTS
            .iter()
            .map(|&kind| named(ListChoice::Theme(kind), "theme", kind.name())),
    );
    entries.extend(Motion::VARIANTS.iter().map(|&motion| {
        named(
            ListChoice::Motion(motion),
            "motion",
            &format!("{}: {}", motion.name(), motion.doc()),
        )
    }));
    let remote = options.remote.flipped();
    let text = format!(
        "presenter's remote: {} (PageDown forward, PageUp back, . and b pause)",
        remote.name()
    );
    entries.push(ListEntry::new(ListChoice::Remote(remote), "remote", text));
    let (mouse, text) = match options.mouse {
        MouseCapture::On => (
            MouseCapture::Off,
            "off: leave it to the terminal's own selection",
        ),
        MouseCapture::Off => (
            MouseCapture::On,
            "on: clicks pick and press, the wheel scrolls",
        ),
    };
    entries.push(named(ListChoice::Mouse(mouse), "mouse", text));
    let cast = |it: AsciicastVersion| {
        named(
            ListChoice::Cast(it),
            "recordings",
            &format!("as {}", it.name()),
        )
    };
    entries.extend(AsciicastVersion::VARIANTS.iter().copied().map(cast));
    entries.extend(builtin_presets().map(|(name, title)| {
        ListEntry::new(
            ListChoice::Name(name.into()),
            "open",
            format!("open {name}: {title}"),
        )
    }));
    entries
}
