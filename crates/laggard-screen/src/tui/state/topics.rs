//! The index that `:`, `?` and `Ctrl-O` search: actions, terms, settings, lessons and presets.
//! A setting or a preset that does not suit the present run is left out.

use std::sync::{Arc, LazyLock};

use laggard_preset::terms::{GlossaryTerm, TERMS};
use laggard_view::Snapshot;

use super::{
    ListChoice, ListEntry, SettingRow, Ui,
    pictures::picture_entries,
    setting_entries::{setting_entry, value_entries},
};
use crate::{
    presets::LESSON_PREFIX,
    tui::{
        keys::{self, Action, ActionEntry, TABLE},
        preset_index::{PRESETS, SearchablePreset, heading_before},
        word_search::SearchWords,
    },
};

/// An entry for each action that a list may show, and those for the verdicts and a replay.
pub(crate) static ACTION_ENTRIES: LazyLock<Vec<ListEntry>> = LazyLock::new(|| {
    let listed = TABLE.iter().filter(|entry| entry.is_listed());
    listed
        .map(action_entry)
        .chain([verdicts_entry(), replay_entry()])
        .collect()
});

/// An entry for each term, in the order of the glossary.
pub(super) static TERM_ENTRIES: LazyLock<Vec<ListEntry>> =
    LazyLock::new(|| TERMS.iter().map(term_entry).collect());

/// What the mouse can do.
const GESTURES: [(&str, &str); 10] = [
    ("click a card", "Select that replica."),
    ("click a client", "Let that client read and write."),
    ("click between cards", "Put a wall there, or take it away."),
    ("drag a card", "Move it to another side, or cut it off."),
    ("click a link", "Pick it. The wheel then sets its latency."),
    (
        "click a message",
        "Deliver, drop, duplicate, delay or hold it.",
    ),
    ("click the header", "Open that setting, or pause the clock."),
    ("click a key", "Do what the key in the last row does."),
    ("drag along time", "Go to that moment of the run."),
    ("turn the wheel", "Scroll a list or a panel."),
];

/// How to begin the game from a sitting that it must not end.
const GAME: &str = if cfg!(feature = "native") {
    "Play as the network: quit, and run `laggard play`."
} else {
    "Play as the network: end this page's address with #play."
};

/// Everything that a search can find in one run.
#[derive(Debug)]
pub(crate) struct SearchIndex {
    pub(super) actions: Vec<ListEntry>,
    pub(super) settings: Vec<ListEntry>,
    /// The named values of settings, such as `chain` and `quorum`.
    values: Vec<ListEntry>,
    pub(super) pictures: Vec<ListEntry>,
    pub(super) options: Vec<ListEntry>,
    presets: Vec<ListEntry>,
    /// The course, and the groups of presets.
    groups: Vec<ListEntry>,
    game: ListEntry,
}

impl SearchIndex {
    /// Adds the entries that follow from the run to the `actions` and `options` of the screen.
    pub(crate) fn new(
        actions: Vec<ListEntry>,
        options: Vec<ListEntry>,
        ui: &Ui,
        snapshot: &Snapshot,
    ) -> Self {
        let values = value_entries(ui, snapshot);
        let settings =
            SettingRow::every().filter_map(|row| setting_entry(row, &values, ui, snapshot));
        let presets = PRESETS
            .iter()
            .filter(|preset| preset.can_replace(&snapshot.scenario));
        Self {
            actions,
            settings: settings.collect(),
            values,
            pictures: picture_entries(snapshot),
            options,
            game: game_entry(ui),
            groups: group_entries(presets.clone()),
            presets: presets.map(preset_entry).collect(),
        }
    }

    /// Returns all entries. Of two that match equally well, the earlier one is listed first.
    pub(crate) fn into_entries(self) -> Vec<ListEntry> {
        let parts = [
            self.actions,
            TERM_ENTRIES.clone(),
            self.settings,
            self.values,
            self.pictures,
            gesture_entries(),
            self.options,
            vec![self.game],
            self.presets,
            self.groups,
        ];
        parts.into_iter().flatten().collect()
    }
}

fn term_entry(term: &'static GlossaryTerm) -> ListEntry {
    let words = SearchWords::new([term.name], term.meaning).with_synonyms(term.search_words());
    ListEntry {
        words: Some(Arc::new(words)),
        ..ListEntry::new(ListChoice::Term(term), term.name, term.meaning)
    }
}

pub(super) fn gesture_entries() -> Vec<ListEntry> {
    let entry = |(gesture, effect)| ListEntry {
        words: Some(Arc::new(SearchWords::new(
            ["mouse", "gesture", gesture],
            "",
        ))),
        ..ListEntry::new(ListChoice::Note(gesture, effect), gesture, effect)
    };
    GESTURES.map(entry).into()
}

fn action_entry(entry: &ActionEntry) -> ListEntry {
    let keys = match entry.palette_command() {
        Some(_) => Vec::new(),
        None => entry.key_names(),
    };
    let prefix = keys.first().map_or_default(|key| format!("({key}) "));
    let names = keys.iter().map(String::as_str).chain([entry.name]);
    let words = SearchWords::new(names, entry.doc)
        .with_synonyms(entry.aliases.split_whitespace())
        .with_keywords(entry.also.split_whitespace().chain([entry.label]));
    let text = format!("{prefix}{}", entry.doc);
    ListEntry {
        short_texts: entry
            .short_docs()
            .map(|doc| format!("{prefix}{doc}"))
            .collect(),
        words: Some(Arc::new(words)),
        ..ListEntry::new(ListChoice::Action(entry.action), entry.name, text)
    }
}

fn verdicts_entry() -> ListEntry {
    let key = keys::main_key(Action::Explain);
    let doc = "List every verdict and anomaly with its evidence.";
    let words = SearchWords::new(["verdicts"], doc).with_synonyms(["anomaly"]);
    ListEntry {
        words: Some(Arc::new(words)),
        ..ListEntry::new(
            ListChoice::Verdicts,
            "verdicts",
            format!("({key} {key}) {doc}"),
        )
    }
}

fn replay_entry() -> ListEntry {
    let doc = "Play this run again from its start.";
    let words = SearchWords::new(["replay"], doc).with_synonyms(["play again"]);
    ListEntry {
        words: Some(Arc::new(words)),
        ..ListEntry::new(ListChoice::Replay, "replay", doc)
    }
}

fn game_entry(ui: &Ui) -> ListEntry {
    let is_alone = ui.options.server.is_none() && !ui.exercise.is_active();
    if cfg!(feature = "native") && is_alone {
        let text = "Leave this run, and play as the network (`laggard play`).";
        return ListEntry::new(ListChoice::Game, "game", text);
    }
    ListEntry::new(ListChoice::Note("game", GAME), "game", GAME)
}

/// Returns the entry of the course, and one for each heading above the `offered` presets.
fn group_entries<'a>(
    offered: impl Iterator<Item = &'a SearchablePreset> + Clone,
) -> Vec<ListEntry> {
    let mut names = offered.map(|preset| preset.name);
    let groups = names.clone().filter_map(|first| {
        let heading = heading_before(first)?;
        Some(ListEntry {
            words: Some(Arc::new(SearchWords::default().with_keywords([&*heading]))),
            ..ListEntry::new(ListChoice::Group(first), "presets", heading)
        })
    });
    let course = names
        .find(|name| name.starts_with(LESSON_PREFIX))
        .map(|first| {
            let text = "List the lessons, beginning with the first.";
            ListEntry::new(ListChoice::Group(first), "course", text)
        });
    course.into_iter().chain(groups).collect()
}

fn preset_entry(preset: &SearchablePreset) -> ListEntry {
    let text = format!("{}: {}", kind_of(preset.name), preset.title);
    ListEntry {
        short_texts: vec![preset.title.clone()],
        preview: vec![format!(
            "This {} replaces the present run.",
            kind_of(preset.name)
        )],
        ..ListEntry::new(ListChoice::Preset(preset.name), preset.name, text)
    }
}

fn kind_of(preset: &str) -> &'static str {
    if preset.starts_with(LESSON_PREFIX) {
        "lesson"
    } else {
        "preset"
    }
}
