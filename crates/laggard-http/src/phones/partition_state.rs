//! What a phone shows of a partition: its side, and the fate of its write.

use laggard_run::check::run_history::RunOperation;
use laggard_session::class::participants::Participant;
use laggard_sim::{
    NodeId,
    action::KeyOperation,
    data::{CrdtUpdate, Value, Version},
};
use laggard_support::text::compact_value;
use laggard_view::{Snapshot, WriteFate};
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

/// What has become of a write.
#[derive(Debug, Serialize)]
pub(super) struct FateJson {
    state: WriteFate,
    /// The participant's write.
    write: VersionJson,
    /// The values on which the replicas agree, or `null` while they differ.
    held: Option<Vec<VersionJson>>,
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

/// Describes the fate of a write of the focused key.
pub(super) fn fate_json(
    write: &RunOperation,
    state: WriteFate,
    snapshot: &Snapshot,
) -> Option<FateJson> {
    let own = &write.accepted.as_ref()?.version;
    let held = match &snapshot.focus.convergence.groups[..] {
        [(held, _)] => {
            let values = held.versions().iter().filter(|it| !it.value.is_tombstone());
            Some(values.map(|it| version_json(it, snapshot)).collect())
        }
        _ => None,
    };
    Some(FateJson {
        state,
        write: VersionJson {
            // The version of an update has the merged value.
            value: written_text(&write.act)?,
            ..version_json(own, snapshot)
        },
        held,
        merges: snapshot.view.settings.is_crdt(write.key),
    })
}

/// Returns what a student taps or types to make `operation`, such as `green` or `-1`. Returns
/// `None` for a read or a delete.
pub(super) fn written_text(operation: &KeyOperation) -> Option<String> {
    let sign = match operation {
        KeyOperation::Update(CrdtUpdate::Increment(_)) => "+",
        KeyOperation::Update(CrdtUpdate::Decrement(_) | CrdtUpdate::Remove(_)) => "-",
        KeyOperation::Update(CrdtUpdate::Add(_))
        | KeyOperation::Read
        | KeyOperation::Write { .. } => "",
    };
    Some(format!("{sign}{}", short_text(&operation.argument()?)))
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
