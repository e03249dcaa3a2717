//! The settings in the search. They all follow one rule:
//!
//! - the name of a switch turns it on, and the name of a value chooses it, without a panel;
//! - the name of any other setting opens the panel at its row, because it needs a value;
//! - any other term of the glossary only explains.

use std::sync::Arc;

use laggard_preset::settings::{
    Choice, Setting, SettingKind, TABLE,
    client::{FALLBACK, HOME, MECHANISM},
    cluster::{CONFLICTS, REPLICATION},
    requests::WRITE_LEVEL,
};
use laggard_support::text::capitalize;
use laggard_view::Snapshot;

use super::{CommandPlan, ListChoice, ListEntry, SettingRow, Ui, settings_state::client_context};
use crate::tui::{keys::Action, vocabulary::VOCABULARY, word_search::SearchWords};

impl Ui {
    /// Names a value within a sentence, with the client if it belongs to one.
    pub(crate) fn value_text(
        &self,
        setting: &'static Setting,
        name: &str,
        snapshot: &Snapshot,
    ) -> String {
        let text = format!("\"{}: {name}\"", setting.label);
        if SettingRow::Run(setting).is_of_session() {
            let client = snapshot.view.names.client(self.selection.client);
            return format!("{text} for {}", capitalize(client));
        }
        text
    }
}

/// Returns the entry for the name of a setting. That of a switch does the same as one of `values`.
pub(super) fn setting_entry(
    row: SettingRow,
    values: &[ListEntry],
    ui: &Ui,
    snapshot: &Snapshot,
) -> Option<ListEntry> {
    row.check(snapshot).ok()?;
    let text = if row.is_of_session() {
        "setting of the selected client".to_owned()
    } else if row == SettingRow::Theme {
        "setting of the screen".to_owned()
    } else {
        format!(
            "setting, now {}",
            row.value_for(ui.selection.client, snapshot)?
        )
    };
    // The last word is enough, as in "loss".
    let mut words = SearchWords::new([row.name()], &text)
        .with_synonyms(row.name().rsplit(' ').next())
        .with_synonyms(row.noun().map(|noun| noun.trim_start_matches("the ")))
        .with_keywords(
            row.synonyms()
                .split_whitespace()
                .chain([row.synonyms()])
                .chain(row.key()),
        );
    let mut entry = ListEntry::new(ListChoice::Setting(row), row.name(), text);
    entry.preview = vec![format!("Enter goes to the setting \"{}\".", row.name())];
    let on = switched_on(row, ui, snapshot);
    if let Some(value) = values
        .iter()
        .find(|value| Some(&value.choice) == on.as_ref())
    {
        entry.choice = value.choice.clone();
        entry.preview.clone_from(&value.preview);
        words = words.with_synonyms([&*format!("{} on", row.name())]);
    }
    entry.words = Some(Arc::new(words));
    Some(entry)
}

/// Returns the value that the name of a switch stands for. A switch that is on keeps its value.
fn switched_on(row: SettingRow, ui: &Ui, snapshot: &Snapshot) -> Option<ListChoice> {
    let SettingRow::Run(
        setting @ Setting {
            is_switch: true, ..
        },
    ) = row
    else {
        return None;
    };
    let choices = setting.choices(client_context(ui.selection.client, snapshot));
    let on = choices.ok()?.switched_on()?;
    Some(ListChoice::Value(setting, on.name))
}

/// Returns an entry for each named value that the run accepts.
pub(super) fn value_entries(ui: &Ui, snapshot: &Snapshot) -> Vec<ListEntry> {
    let mut entries = Vec::new();
    // The name of a replica must not move a client there.
    for &setting in TABLE.iter().filter(|setting| ***setting != HOME) {
        let choices = match setting.choices(client_context(ui.selection.client, snapshot)) {
            Ok(choices) if !choices.is_fixed() => choices,
            _ => continue,
        };
        let is_named = |value: &Choice| {
            !choices.is_scale() || value.name.chars().all(|c| c.is_alphabetic() || c == '_')
        };
        // A scale begins with its named values, but a switch may stand for any step of it.
        let on = if setting.is_switch {
            choices.switched_on()
        } else {
            None
        };
        let named_count = choices.all().take_while(is_named).count();
        let mut named = choices
            .all()
            .enumerate()
            .filter(|(index, value)| *index < named_count || Some(value) == on.as_ref())
            .peekable();
        if named.peek().is_none() {
            continue;
        }
        let accepted = ui.setting_choices(SettingRow::Run(setting), snapshot);
        for (index, value) in
            named.filter(|(_, value)| accepted.iter().any(|one| one.label == value.name))
        {
            let effect = match setting.kind {
                _ if index == choices.current_index() => "keeps",
                SettingKind::Live => "sets",
                SettingKind::Rule | SettingKind::Design => "begins a new run with",
            };
            let text = ui.value_text(setting, &value.name, snapshot);
            entries.push(ListEntry {
                preview: vec![format!("Enter {effect} {text}.")],
                ..value_entry(setting, index, &value)
            });
        }
    }
    entries.extend(quorum_entry(&entries, snapshot));
    entries
}

fn value_entry(setting: &'static Setting, index: usize, value: &Choice) -> ListEntry {
    let label = setting.label;
    let name = &*value.name;
    let full_name = format!("{label} {name}");
    let meaning = format!("{}.", capitalize(&value.meaning));
    // A protocol or a conflict rule is a topic of its own.
    let (title, text) = if [&REPLICATION, &CONFLICTS].contains(&setting) {
        (name, &*meaning)
    } else {
        (&*full_name, "")
    };
    let other_words = VOCABULARY.values.get(&full_name);
    let mut synonyms = Vec::new();
    // These values, such as `quorum` and `wait`, mean something else outside their rows.
    if ![&MECHANISM, &FALLBACK].contains(&setting) {
        // The first word of a label is enough, as in "read quorum".
        let subject = label.split(' ').next().unwrap_or(label);
        synonyms.extend([
            format!("{name} {label}"),
            format!("{name} {subject}"),
            format!("{subject} {name}"),
        ]);
        if !other_words.is_some_and(Vec::is_empty) {
            synonyms.push(name.to_owned());
        }
    }
    if setting.is_switch && index == 0 {
        synonyms.extend([format!("{label} off"), format!("no {label}")]);
    }
    for word in other_words.into_iter().flatten() {
        synonyms.extend([word.clone(), format!("{word} {label}")]);
    }
    let words = SearchWords::new([title, &full_name], text)
        .with_synonyms(synonyms.iter().map(String::as_str));
    ListEntry {
        words: Some(Arc::new(words)),
        ..ListEntry::new(ListChoice::Value(setting, name.to_owned()), title, &meaning)
    }
}

/// Returns the entry that sets both levels to QUORUM, or else the write level alone.
fn quorum_entry(values: &[ListEntry], snapshot: &Snapshot) -> Option<ListEntry> {
    let of_writes = ListChoice::Value(&WRITE_LEVEL, "quorum".into());
    let of_writes = values.iter().find(|value| value.choice == of_writes)?;
    let mut entry = ListEntry {
        label: "quorum".into(),
        words: Some(Arc::new(
            SearchWords::new(["quorum"], "").with_synonyms(["majority"]),
        )),
        ..of_writes.clone()
    };
    if let Some(plan) = CommandPlan::quorum(snapshot) {
        entry.text = "Writes and reads wait for a majority of the copies.".into();
        entry.preview = vec![format!("Enter changes this run: {}.", plan.confirmation)];
        entry.choice = ListChoice::Plan(Action::Settings, plan);
    }
    Some(entry)
}
