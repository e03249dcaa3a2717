//! The numbered steps of a cache, in lines.

use std::fmt::Write as _;

use laggard_explain::sentences::values_text;
use laggard_view::{Maskable, Snapshot, TraceProgress, TraceStep, TraceTarget};

/// Returns a line for each step, unless a question hides them.
pub(crate) fn cache_steps(snapshot: &Snapshot) -> Vec<String> {
    if !snapshot.has_cache() || snapshot.hides_cache() {
        return Vec::new();
    }
    let steps = snapshot.cache_trace();
    steps.iter().map(|it| describe_step(it, snapshot)).collect()
}

/// Returns a line such as `  Step 2, ben: load 10 at db2`.
fn describe_step(step: &TraceStep, snapshot: &Snapshot) -> String {
    let names = &snapshot.view.names;
    let client = step
        .client
        .map_or("the watcher", |client| names.client(client));
    let mut line = format!("  Step {}, {client}: {}", step.number, step.words());
    // Writing to a String cannot fail.
    if let Some(Maskable::Shown(value)) = &step.value {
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
