//! The cache and its numbered steps, in plain sentences.

use std::fmt::Write as _;

use laggard_explain::sentences::values_text;
use laggard_live::{OutdatedEntry, Snapshot, TraceProgress, TraceStep, TraceTarget};
use laggard_sim::CacheId;
use laggard_support::text::{capitalize, pluralize};

use super::contents::describe_contents;

/// Returns a line for each cache, and one for each step.
pub(super) fn cache_lines(snapshot: &Snapshot) -> Vec<String> {
    if !snapshot.has_cache() {
        return Vec::new();
    }
    let entries = snapshot
        .drawn_caches()
        .map(|cache| describe_entry(cache, snapshot));
    let mut lines: Vec<String> = entries.collect();
    if !snapshot.hides_cache() {
        let steps = snapshot.cache_trace();
        lines.extend(steps.iter().map(|step| describe_step(step, snapshot)));
    }
    lines
}

/// Returns a line such as `The cache: holds 10 (v1), STALE by 1 version, expires in 2s`.
fn describe_entry(cache: CacheId, snapshot: &Snapshot) -> String {
    let subject = capitalize(&snapshot.cache_text(cache));
    if snapshot.hidden_cache() == Some(cache) {
        return format!("{subject}: hidden until you answer");
    }
    let key = snapshot.focus.key;
    let entry = snapshot.view.cache_entry(cache, key);
    let contents = entry.map_or_else(
        || "has no entry".to_owned(),
        |entry| describe_contents(&entry.value, &snapshot.view.names),
    );
    let mut line = format!("{subject}: {contents}");
    if snapshot.view.is_cache_down(cache) {
        line.push_str(", DOWN");
    }
    // Writing to a String cannot fail.
    match snapshot.outdated_entry(cache, key) {
        Some(OutdatedEntry::Behind(count)) => {
            let _ = write!(line, ", STALE by {}", pluralize(count, "version"));
        }
        Some(OutdatedEntry::Differs) => line.push_str(", OUTDATED"),
        None => {}
    }
    if let Some(expires) = entry.and_then(|entry| entry.expires) {
        let left = expires.since(snapshot.view.position.time);
        let _ = write!(line, ", expires in {left}");
    }
    if let Some(holder) = snapshot.view.lease_holder(cache, key) {
        let _ = write!(line, ", leased to {}", snapshot.view.names.client(holder));
    }
    line
}

/// Returns a line such as `  Step 2, ben: load 10 at db2`.
fn describe_step(step: &TraceStep, snapshot: &Snapshot) -> String {
    let names = &snapshot.view.names;
    let client = step
        .client
        .map_or("the watcher", |client| names.client(client));
    let mut line = format!("  Step {}, {client}: {}", step.number, step.words());
    // Writing to a String cannot fail.
    if let Some(value) = &step.value {
        let _ = write!(line, " {}", values_text(value));
    }
    if let TraceTarget::Store(Some(node)) = step.target {
        let _ = write!(line, " at {}", snapshot.view.replica_name(node));
    }
    if step.target == TraceTarget::Cache && snapshot.shows_several_caches() {
        let place = snapshot.cache_text(step.cache);
        let preposition = if step.is_broadcast { "to" } else { "in" };
        let _ = write!(line, " {preposition} {place}");
    }
    let state = match step.progress {
        TraceProgress::InFlight { .. } => Some("in flight"),
        TraceProgress::Unanswered => Some("no answer yet"),
        progress => progress.trouble(),
    };
    if let Some(state) = state {
        let _ = write!(line, ", {state}");
    }
    line
}
