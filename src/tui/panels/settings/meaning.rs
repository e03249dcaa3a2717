//! The sentences that say what the chosen setting means.

use laggard_live::Snapshot;
use laggard_sim::action::{GuaranteeFallback, SessionMechanism};
use laggard_sim::{
    NodeId, SimDuration,
    action::{ClusterSettings, ConsistencyLevel, CountedReplicas, WritePropagation},
};
use laggard_support::text::capitalize;
use laggard_widgets::{latency_range::LatencyRange, scale::format_per_mille};

use crate::tui::{
    settings::{ClientSetting, DesignSetting, SettingId},
    state::{SettingRow, Ui, describe_tally},
};

/// Returns the sentences about a row, the most important first.
pub(super) fn sentences(row: SettingRow, ui: &Ui, snapshot: &Snapshot) -> Vec<String> {
    let setting = match row {
        SettingRow::Live(setting) => {
            return live_sentences(setting, ui.selection.replica, snapshot);
        }
        SettingRow::Client(setting) => return client_sentences(setting, ui, snapshot),
        SettingRow::Target => return vec![target_sentence(ui).to_owned()],
        SettingRow::Design(setting) => setting,
    };
    let how = match setting {
        _ if setting.obstacle(snapshot).is_some() => {
            "→ adds one to this run, and ← removes the newest."
        }
        DesignSetting::Replicas => {
            "← and → begin a new run with one fewer or one more. Enter asks for a number."
        }
        _ => "← and → begin a new run without the script. u returns to the old run.",
    };
    let meaning = setting.current(snapshot).meaning();
    vec![meaning, how.to_owned()]
}

fn target_sentence(ui: &Ui) -> &'static str {
    if ui.selection.is_routed {
        "w and r follow the client's route."
    } else {
        "w and r go to the selected replica, whatever the client's route is."
    }
}

fn client_sentences(setting: ClientSetting, ui: &Ui, snapshot: &Snapshot) -> Vec<String> {
    let client = ui.selection.client;
    let Ok(state) = setting.state(client, snapshot) else {
        return Vec::new();
    };
    let name = snapshot.client_name(client);
    let policy = &snapshot.view.clients[client.index()].policy;
    let refuses = policy.mechanism == SessionMechanism::Token
        && policy.when_unable == GuaranteeFallback::Fail;
    let second = match setting {
        ClientSetting::Guarantee(guarantee) if refuses && policy.promises(guarantee) => {
            "A replica that is behind refuses, unless you change \"Session fallback\".".to_owned()
        }
        ClientSetting::Guarantee(guarantee) => {
            let tallies = snapshot.run.ledger().guarantee_tallies(client);
            let tally = tallies.iter().find(|tally| tally.guarantee == guarantee);
            if tally.is_some_and(|tally| tally.checks + tally.violations > 0) {
                format!("{name}, so far: {}.", describe_tally(tally, ui.glyphs))
            } else {
                "No operation of this client has tested it yet.".to_owned()
            }
        }
        ClientSetting::Mechanism | ClientSetting::Fallback => {
            "This applies to the guarantees that are on.".to_owned()
        }
        ClientSetting::Routing => target_sentence(ui).to_owned(),
        ClientSetting::Retries | ClientSetting::Home => format!("Client: {name}."),
    };
    vec![sentence(&state.meaning), second]
}

fn live_sentences(setting: SettingId, coordinator: NodeId, snapshot: &Snapshot) -> Vec<String> {
    let Ok(state) = setting.state(snapshot) else {
        return Vec::new();
    };
    let is_level = matches!(setting, SettingId::WriteLevel | SettingId::ReadLevel);
    if is_level && let Some(mut sentences) = overlap(setting, coordinator, snapshot) {
        if let Ok(forecast) = &*snapshot.forecast() {
            let share = format_per_mille(forecast.stale_at(SimDuration::ZERO));
            sentences.push(format!("Predicted: {share} stale right after a write."));
        }
        return sentences;
    }
    if setting == SettingId::Latency {
        let range = LatencyRange::of(snapshot);
        return vec![
            format!("A message sent from now on typically takes {range}."),
            "Enter types one time for all links, in milliseconds.".to_owned(),
        ];
    }
    let mut sentences = vec![sentence(&state.meaning)];
    if setting.parser().is_some() {
        sentences.push("Enter types a value.".to_owned());
    }
    sentences
}

/// Explains whether reads overlap with writes. Returns `None` if that depends on more than W, R and
/// N.
fn overlap(setting: SettingId, coordinator: NodeId, snapshot: &Snapshot) -> Option<Vec<String>> {
    let settings = &snapshot.view.settings;
    let zone = snapshot.zone_of(coordinator);
    let write = settings.block_for(settings.write_level, zone);
    let read = settings.block_for(settings.read_level, zone);
    let is_plain = settings.protocol.has_no_leader()
        && !settings.protocol.has_sloppy_quorum()
        && settings.propagation == WritePropagation::Direct
        && write.counted == CountedReplicas::All
        && read.counted == CountedReplicas::All;
    if !is_plain {
        return None;
    }

    let copies = settings.copies;
    let sum = format!("W {} + R {}", write.count, read.count);
    if !settings.quorums_overlap(write, read) {
        let first = format!("{sum} is not more than N {copies}: a read may miss the latest write.");
        // Raising the lower level is enough if the higher one is a quorum already.
        let quorum = settings.block_for(ConsistencyLevel::Quorum, None).count;
        let raises_reads = if write.count.max(read.count) >= quorum {
            read.count < write.count
        } else {
            setting == SettingId::WriteLevel
        };
        let advice = if raises_reads {
            advice("read", write.count, settings)
        } else {
            advice("write", read.count, settings)
        };
        return Some(vec![first, advice]);
    }
    let (operation, count) = match setting {
        SettingId::WriteLevel => ("write", write.count),
        _ => ("read", read.count),
    };
    Some(vec![
        format!("{sum} is more than N {copies}: reads overlap with acknowledged writes."),
        match count {
            1 => format!("A {operation} needs an answer from only one replica."),
            _ => format!(
                "The cost: a {operation} waits for {count} replicas, and fails without them."
            ),
        },
    ])
}

/// Recommends the lowest level for `operation` whose quorum overlaps with every set of `others`
/// replicas.
fn advice(operation: &str, others: u16, settings: &ClusterSettings) -> String {
    let quorum = settings.block_for(ConsistencyLevel::Quorum, None).count;
    let level = if quorum + others > settings.copies {
        ConsistencyLevel::Quorum
    } else {
        ConsistencyLevel::All
    };
    format!("Raise the {operation} level to {level} so that reads overlap with writes.")
}

/// Turns a clause into a sentence. If it begins with the name of a database setting, that name is
/// not capitalised.
fn sentence(clause: &str) -> String {
    let first_word = clause.split(' ').next().unwrap_or_default();
    if first_word.contains('_') {
        format!("{clause}.")
    } else {
        format!("{}.", capitalize(clause))
    }
}
