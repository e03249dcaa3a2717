//! Describes a figure in sentences, for those who cannot see it.

use laggard_explain::{
    Narrator,
    sentences::{list_text, name_list},
};
use laggard_sim::scenario::Drawing;
use laggard_support::text::{join, pluralize};
use laggard_view::Snapshot;
use laggard_widgets::drawings::operation_sentences;

use crate::tui::{
    linear::{Holder, cache_steps, cut_sentences},
    state::View,
};

/// A longer list of replicas ends with a count.
const MAX_NAMES: usize = 8;
/// The list of events is described by this many of the latest.
const MAX_EVENTS: usize = 12;

/// Describes what the tab `view` shows. A message diagram has [a description of its
/// own](laggard_widgets::diagram::Figure::description).
pub(crate) fn describe_tab(snapshot: &Snapshot, view: View) -> String {
    match view {
        View::Replicas => describe(snapshot),
        View::Timeline => format!(
            "The picture shows the value of each replica over time. {}",
            describe_run(snapshot)
        ),
        View::Events => describe_events(snapshot),
        View::Metrics => describe_score(snapshot),
    }
}

/// Describes the replicas, or the drawing that takes their place.
pub(crate) fn describe(snapshot: &Snapshot) -> String {
    match (&snapshot.comparison, snapshot.drawing()) {
        (Some(comparison), _) => format!(
            "The picture compares two runs. {} The other run follows. {}",
            describe_run(snapshot),
            describe_run(&comparison.other)
        ),
        (None, Drawing::Operations) => operation_sentences(snapshot).join(" "),
        (None, Drawing::Metrics) => describe_score(snapshot),
        (None, _) => describe_run(snapshot),
    }
}

fn describe_run(snapshot: &Snapshot) -> String {
    let view = &snapshot.view;
    let mut sentences = Vec::new();
    let mut keys = snapshot.shown_keys();
    keys.sort();
    for key in keys {
        let name = view.key_name(key);
        let time = view.position.time;
        sentences.push(format!("This is the key {name} at {time}."));
        sentences.extend(holder_sentences(&snapshot.with_focus(key)));
    }
    let steps = cache_steps(snapshot).into_iter();
    sentences.extend(steps.map(|step| format!("{}.", step.trim_start())));
    let sides = snapshot.sides();
    if sides.len() > 1 {
        let sides = sides.iter().map(|side| {
            let names = side.iter().map(|node| view.replica_name(*node).to_owned());
            name_list(&names.collect::<Vec<_>>())
        });
        sentences.push(format!("A partition separates {}.", join(sides, " from ")));
    }
    sentences.extend(cut_sentences(snapshot));
    for (key, lost) in snapshot.lost_writes() {
        let name = view.key_name(key);
        let writes = pluralize(lost, "acknowledged write");
        sentences.push(format!("The key {name} has lost {writes}."));
    }
    sentences.join(" ")
}

/// Returns a sentence for each cache, and one for each group of replicas that are in the same state.
fn holder_sentences(snapshot: &Snapshot) -> Vec<String> {
    let caches = Holder::of_caches(snapshot).into_iter();
    let mut sentences: Vec<String> = caches
        .map(|cache| format!("{} {}.", cache.name, cache.predicate()))
        .collect();
    let mut groups: Vec<(String, Vec<String>)> = Vec::new();
    for node in snapshot.node_ids() {
        let replica = Holder::of_replica(node, snapshot);
        let predicate = replica.predicate();
        match groups.iter_mut().find(|(known, _)| *known == predicate) {
            Some((_, names)) => names.push(replica.name),
            None => groups.push((predicate, vec![replica.name])),
        }
    }
    for (predicate, names) in groups {
        let subject = match &names[..] {
            [name] => format!("Replica {name}"),
            [first @ .., last] if names.len() <= MAX_NAMES => {
                format!("Each of {} and {last}", first.join(", "))
            }
            _ => format!("Each of {}", list_text(names.iter(), MAX_NAMES)),
        };
        sentences.push(format!("{subject} {predicate}."));
    }
    sentences
}

fn describe_events(snapshot: &Snapshot) -> String {
    let timeline = snapshot.run();
    let facts = timeline.fact_log().facts().rev();
    let lines = facts.filter_map(|fact| Narrator { timeline }.line(fact));
    let mut sentences: Vec<String> = lines
        .take(MAX_EVENTS)
        .map(|line| format!("At {}: {}.", line.position.time, line.text))
        .collect();
    sentences.push("The picture lists the latest events.".to_owned());
    join(sentences.iter().rev(), " ")
}

fn describe_score(snapshot: &Snapshot) -> String {
    let score = snapshot.score();
    format!(
        "The picture shows the metrics of the run. By {}, it has {}, {}, {} and {}.",
        snapshot.view.position.time,
        pluralize(score.fresh_reads, "fresh read"),
        pluralize(score.stale_reads, "stale read"),
        pluralize(score.lost_writes, "lost write"),
        pluralize(score.failed(), "failed operation"),
    )
}
