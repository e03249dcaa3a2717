//! What a phone shows of a partition: its side, and after the heal the fate of its last write.

use laggard_live::{
    Snapshot,
    class::{WriteFate, participants::Participant},
};
use laggard_run::check::run_history::RunOperation;
use laggard_sim::{
    NodeId,
    data::{Value, Version},
};
use laggard_support::text::compact_value;
use serde::Serialize;

/// Where a phone is in the network.
#[derive(Debug, Serialize)]
pub(super) struct PlaceJson {
    /// The name of the phone's home replica.
    home: String,
    /// The replicas on each side of the partition. There is one side if there is no partition.
    sides: Vec<Vec<String>>,
    /// The index of the phone's side, or `null` if the phone reaches no replica.
    side: Option<usize>,
}

/// What has become of a write since the last partition healed.
#[derive(Debug, Serialize)]
pub(super) struct FateJson {
    state: WriteFate,
    /// The participant's write.
    write: VersionJson,
    /// The values on which the replicas agree.
    held: Vec<VersionJson>,
    /// Whether the key is a counter or a set, whose value includes many writes.
    merges: bool,
}

#[derive(Debug, Serialize)]
struct VersionJson {
    value: String,
    /// The name of the version, such as `v2`.
    version: String,
}

pub(super) fn place_json(participant: &Participant, snapshot: &Snapshot) -> PlaceJson {
    let place = participant.place(snapshot);
    let name = |node: &NodeId| snapshot.view.replica_name(*node).to_owned();
    let sides = place.sides.iter();
    PlaceJson {
        home: name(&place.home),
        sides: sides.map(|side| side.iter().map(name).collect()).collect(),
        side: place.side,
    }
}

/// Returns the fate of a write of the focused key, if a partition has healed since.
pub(super) fn fate_json(write: &RunOperation, snapshot: &Snapshot) -> Option<FateJson> {
    let (state, held) = snapshot.fate_after_heal(write)?;
    let own = &write.accepted.as_ref()?.version;
    let held = held.versions().iter();
    Some(FateJson {
        state,
        write: VersionJson {
            // The version of an update has the merged value.
            value: short_text(&write.act.argument()?),
            ..version_json(own, snapshot)
        },
        held: held
            .filter(|version| !version.value.is_tombstone())
            .map(|version| version_json(version, snapshot))
            .collect(),
        merges: snapshot.view.settings.is_crdt(write.key),
    })
}

fn version_json(version: &Version, snapshot: &Snapshot) -> VersionJson {
    VersionJson {
        value: short_text(&version.value),
        version: snapshot.view.names.version(version.name()),
    }
}

pub(super) fn short_text(value: &Value) -> String {
    compact_value(&value.to_string()).into()
}
