//! The pictures of the lessons, which the user can also choose for any run that suits them.

use laggard_sim::{action::WritePropagation, scenario::Drawing};
use laggard_view::Snapshot;

use super::list_entry::{ListChoice, ListEntry};

/// Each picture with its name and its description. The other drawings have a tab of their own.
const PICTURES: [(Drawing, &str, &str); 6] = [
    (
        Drawing::LamportClocks,
        "Lamport clocks",
        "Draw the Lamport clock of each event of this run.",
    ),
    (
        Drawing::VectorClocks,
        "vector clocks",
        "Draw the vector clock of each event of this run.",
    ),
    (
        Drawing::VersionVectors,
        "version vectors",
        "Draw the version vectors of the latest writes.",
    ),
    (
        Drawing::Merge,
        "latest merge",
        "Draw how a replica has merged two states.",
    ),
    (
        Drawing::Rounds,
        "gossip rounds",
        "Draw how far the latest write is after each round.",
    ),
    (
        Drawing::Exchange,
        "next exchange",
        "Draw the hashes and keys that anti-entropy sends next.",
    ),
];

/// Returns true if the cluster has the mechanism that `drawing` shows, and nothing else needs the room.
pub(super) fn suits(drawing: Drawing, snapshot: &Snapshot) -> bool {
    if snapshot.script.has_question()
        || snapshot.comparison.is_some()
        || snapshot.has_cache()
        || snapshot.view.runs_program()
    {
        return false;
    }
    let settings = &snapshot.view.settings;
    let is_leaderless = settings.leaderless().is_some() && !settings.has_separate_databases();
    let has_gossip = is_leaderless && settings.anti_entropy.is_periodic();
    match drawing {
        Drawing::LamportClocks | Drawing::VectorClocks => {
            !snapshot.run().simulation().has_had_workload()
        }
        Drawing::VersionVectors => is_leaderless && !settings.is_crdt(snapshot.focus.key),
        Drawing::Merge => is_leaderless,
        Drawing::Rounds => has_gossip && settings.propagation == WritePropagation::Gossip,
        Drawing::Exchange => has_gossip,
        Drawing::Replicas
        | Drawing::Messages
        | Drawing::BriefMessages
        | Drawing::FullMessages
        | Drawing::Operations
        | Drawing::Metrics => false,
    }
}

pub(crate) fn picture_entries(snapshot: &Snapshot) -> Vec<ListEntry> {
    let mut entries = Vec::new();
    for (drawing, name, description) in PICTURES {
        if suits(drawing, snapshot) {
            entries.push(ListEntry::new(
                ListChoice::Picture(drawing),
                name,
                description,
            ));
        }
    }
    entries
}
