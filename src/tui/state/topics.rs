//! The entries by which help and the palette lead to a topic: the settings, the presets, and what
//! Enter does on a term of the glossary.

use laggard_live::Snapshot;
use laggard_preset::terms::GlossaryTerm;

use super::{ListChoice, ListEntry, SettingRow, refusal};
use crate::{
    presets::builtin_presets,
    tui::{
        keys::Action,
        settings::{ConflictRule, DesignSetting, Replication, Restart, SettingId, TurnDirection},
    },
};

/// The presets that show the terms of the glossary. A term leads to its preset unless this run has
/// a setting for it.
#[rustfmt::skip]
const PRESETS_OF_TERMS: [(&str, &[&str]); 33] = [
    ("favorite-color", &["eventual consistency", "fresh", "stale", "converged", "diverged", "in flight"]),
    ("lesson-why", &["key", "value", "replica", "node", "client", "latency"]),
    ("lesson-replicas", &["version", "OK", "repair"]),
    ("lesson-lag", &["lag", "time to consistency"]),
    ("lesson-copies", &["N", "W", "R", "level", "refused"]),
    ("lesson-quorum", &["quorum", "overlap", "coordinator", "lost update"]),
    ("lesson-sessions", &["session", "load balancer", "sticky", "token", "read your writes"]),
    ("lesson-monotonic", &["monotonic reads"]),
    ("comments", &["monotonic writes", "writes follow reads", "causal"]),
    ("lesson-conflicts", &["conflict", "concurrent", "last write wins", "lost write"]),
    ("clock-skew", &["timestamp"]),
    ("siblings", &["siblings"]),
    ("counter", &["CRDT"]),
    ("lesson-timeouts", &["timeout", "unacknowledged"]),
    ("lesson-cap", &["partition", "CAP", "availability", "CP", "AP", "PACELC"]),
    ("lesson-read-replicas", &["primary", "log", "commit", "standby", "apply"]),
    ("postgres-price", &["replay_lag"]),
    ("mariadb-zero-lag", &["Seconds_Behind_Master"]),
    ("mysql-replica-gives-up", &["Seconds_Behind_Source"]),
    ("patroni-follows-nobody", &["Patroni"]),
    ("lesson-redis", &["asynchronous", "monitor", "failover", "term"]),
    ("lesson-consensus", &["leader", "consensus", "conditional write", "strong read"]),
    ("cassandra-hints", &["hint"]),
    ("lesson-cassandra", &["read repair"]),
    ("dynamo-sloppy", &["sloppy quorum"]),
    ("lesson-ring", &["ring"]),
    ("cassandra-multi-dc", &["data centre"]),
    ("lesson-gossip", &["anti-entropy", "Merkle tree", "hash"]),
    ("lesson-retries", &["retry", "idempotency key"]),
    ("cassandra-zombie", &["tombstone"]),
    ("lesson-clocks", &["version vector", "Lamport clock", "vector clock"]),
    ("lesson-caches", &["cache", "lease", "TTL"]),
    ("lesson-histories", &["history", "model", "linearizable"]),
];

/// Returns the entry of a term. Its preview says what Enter does.
pub(super) fn term_entry(term: &'static GlossaryTerm, snapshot: &Snapshot) -> ListEntry {
    let (choice, does) = setting_of_term(term.name, snapshot)
        .or_else(|| preset_of_term(term.name))
        .unwrap_or_else(|| {
            let why = refusal("this term has no setting and no preset");
            (ListChoice::Refused(why), String::new())
        });
    let synonyms = match choice {
        ListChoice::Setting(row, _) if row.name() == term.name => row.synonyms(),
        _ => "",
    };
    ListEntry {
        synonyms,
        term: Some(term),
        preview: vec![does],
        ..ListEntry::new(choice, term.name, term.meaning)
    }
}

fn preset_of_term(term: &str) -> Option<(ListChoice, String)> {
    let mut presets = PRESETS_OF_TERMS.iter();
    let (name, _) = presets.find(|(_, terms)| terms.contains(&term))?;
    let does = format!("Enter leaves this run, and opens the preset {name}.");
    Some((ListChoice::Preset(name), does))
}

/// Returns the choice that starts a term in this run, and the sentence that announces it.
fn setting_of_term(term: &str, snapshot: &Snapshot) -> Option<(ListChoice, String)> {
    let live = |setting| go_to(SettingRow::Live(setting), snapshot);
    let start = |value| begin_with(value, snapshot);
    match term {
        "replica" | "node" => go_to(SettingRow::Design(DesignSetting::Replicas), snapshot),
        "primary" | "asynchronous" => start(Restart::Replication(Replication::Primary)),
        "last write wins" => start(Restart::Conflicts(ConflictRule::LastWriteWins)),
        "siblings" => start(Restart::Conflicts(ConflictRule::Siblings)),
        "CRDT" => start(Restart::Conflicts(ConflictRule::Counter)),
        "data centre" => start(Restart::Zones(2)),
        "cache" => switch_cache_on(snapshot).or_else(|| live(SettingId::Cache)),
        "TTL" => live(SettingId::CacheTtl),
        "N" => live(SettingId::Copies),
        "W" | "level" => live(SettingId::WriteLevel).or_else(|| live(SettingId::Followers)),
        "failover" => go_to(SettingRow::Design(DesignSetting::Failover), snapshot),
        "R" => live(SettingId::ReadLevel),
        "latency" => live(SettingId::Latency),
        "timeout" => live(SettingId::Timeout),
        "read repair" => live(SettingId::ReadRepair),
        "anti-entropy" => live(SettingId::AntiEntropy),
        "speed" => Some((
            ListChoice::Action(Action::Slower),
            "Enter makes the clock slower.".into(),
        )),
        _ => None,
    }
}

fn go_to(row: SettingRow, snapshot: &Snapshot) -> Option<(ListChoice, String)> {
    row.current_value(snapshot).ok()?;
    let does = format!("Enter goes to the setting \"{}\".", row.name());
    Some((ListChoice::Setting(row, None), does))
}

fn begin_with(value: Restart, snapshot: &Snapshot) -> Option<(ListChoice, String)> {
    if !value.is_offered(snapshot) {
        return None;
    }
    if value == value.setting().current(snapshot) {
        return go_to(SettingRow::Design(value.setting()), snapshot);
    }
    let does = format!("Enter begins a new run with {}.", value.describe());
    Some((ListChoice::Restart(value), does))
}

fn switch_cache_on(snapshot: &Snapshot) -> Option<(ListChoice, String)> {
    if snapshot.view.settings.cache.is_some() {
        return None;
    }
    let state = SettingId::Cache.state(snapshot).ok()?;
    let command = state.command_for(TurnDirection::Up)?.clone();
    let choice = ListChoice::Setting(SettingRow::Live(SettingId::Cache), Some(command));
    Some((
        choice,
        "Enter puts a cache in front of the replicas.".into(),
    ))
}

/// Returns an entry for each setting. Only a search finds the settings that this run cannot
/// change, the named values of the design, and the presets.
pub(super) fn topic_entries(snapshot: &Snapshot) -> Vec<ListEntry> {
    let mut entries = Vec::new();
    let values = [DesignSetting::Replication, DesignSetting::Conflicts]
        .into_iter()
        .flat_map(|setting| setting.choices(snapshot));
    for value in values {
        if let Some((choice, does)) = begin_with(value, snapshot) {
            entries.push(rare(ListEntry::new(choice, value.label(), does)));
        }
    }
    entries.extend(SettingRow::every().map(|row| setting_entry(row, snapshot)));
    for (name, title) in builtin_presets() {
        let text = format!("preset: {title}");
        entries.push(rare(ListEntry::new(ListChoice::Preset(name), name, text)));
    }
    entries
}

fn setting_entry(row: SettingRow, snapshot: &Snapshot) -> ListEntry {
    let entry = match row.current_value(snapshot) {
        Ok(value) => {
            let text = format!("setting, now {value}");
            ListEntry::new(ListChoice::Setting(row, None), row.name(), text)
        }
        Err(why) => {
            let text = why.to_string();
            rare(ListEntry::new(ListChoice::Refused(why), row.name(), text))
        }
    };
    ListEntry {
        synonyms: row.synonyms(),
        ..entry
    }
}

pub(super) fn rare(entry: ListEntry) -> ListEntry {
    ListEntry {
        is_rare: true,
        ..entry
    }
}
