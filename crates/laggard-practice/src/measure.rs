//! Variables whose values are read from a run, such as a logical clock or a position on the ring.
//!
//! They come from the same functions as the drawings of the screen, so a question and its picture
//! cannot disagree.

use std::sync::Arc;

use laggard_session::{AutoPause, LiveSession, SessionOptions, SessionRequest};
use laggard_sim::data::CausalOrder;
use laggard_view::{ClockState, Snapshot, diagram::ClockedEvent, drawings::Exchange};
use serde_yaml::{Mapping, Value};

use crate::{
    error::{Mistake, Within},
    experiment::{Experiment, MAX_STEPS},
    problem::{Measure, Problem},
    template::{Scope, words, wrong_kind},
};

const DEGREES: u64 = 360;
const MEASUREMENTS: &str = "`{lamport_clock: REPLICA}`, `{vector_clock: REPLICA}`, \
    `{order: [REPLICA, REPLICA]}`, `{position: NAME}` or `hashes`";

/// Returns `scope` with the variables that the problem measures.
pub(crate) fn with_measurements(problem: &Problem, scope: &Scope) -> Result<Scope, Mistake> {
    let Measure { before, after } = &problem.measure;
    let mut measured = scope.clone();
    if !before.is_empty() {
        let snapshot = end_of(&Experiment::opening(problem, scope)?)?;
        measured = measure_all(before, measured, &snapshot).within("measure.before")?;
    }
    if !after.is_empty() {
        let snapshot = end_of(&Experiment::new(problem, scope)?)?;
        measured = measure_all(after, measured, &snapshot).within("measure.after")?;
    }
    Ok(measured)
}

/// Returns what the screen shows after the last step.
fn end_of(experiment: &Experiment<'_>) -> Result<Snapshot, Mistake> {
    let scenario = experiment.scenario("An experiment")?;
    let options = SessionOptions {
        seed: scenario.seed,
        auto_pause: AutoPause::Never,
        clock: ClockState::Stopped,
    };
    let mut live = LiveSession::new(Arc::new(scenario), options);
    let steps = usize::try_from(MAX_STEPS).unwrap_or(usize::MAX);
    // A step that fails is reported when the choices are judged, with its line.
    let _ = live.handle(SessionRequest::SkipScriptTo(usize::MAX));
    let _ = live.run_to_completion(steps, steps, |_| ());
    Ok(live.snapshot())
}

fn measure_all(wanted: &Mapping, mut scope: Scope, snapshot: &Snapshot) -> Result<Scope, Mistake> {
    for (name, template) in wanted {
        let name = words(name)?;
        let value = scope
            .fill(template)
            .and_then(|what| measure(&what, snapshot));
        scope = scope.with(&name, value.within(&name)?);
    }
    Ok(scope)
}

fn measure(what: &Value, snapshot: &Snapshot) -> Result<Value, Mistake> {
    if let Some(replica) = what.get("lamport_clock") {
        Ok(latest_event(replica, snapshot)?.lamport.into())
    } else if let Some(replica) = what.get("vector_clock") {
        Ok(vector(&latest_event(replica, snapshot)?, snapshot))
    } else if let Some([first, second]) = what["order"].as_sequence().map(Vec::as_slice) {
        let order = latest_event(first, snapshot)?.relation(&latest_event(second, snapshot)?);
        Ok(order_name(order).into())
    } else if let Some(name) = what.get("position") {
        Ok(degrees(&words(name)?, snapshot)?.into())
    } else if what == "hashes" {
        let missing = || Mistake::NothingToMeasure("exchange of anti-entropy".into());
        Ok(Exchange::next(snapshot).ok_or_else(missing)?.hashes.into())
    } else {
        Err(wrong_kind(MEASUREMENTS, what))
    }
}

fn latest_event(replica: &Value, snapshot: &Snapshot) -> Result<ClockedEvent, Mistake> {
    let replica = words(replica)?;
    let events = snapshot.clocked_events().unwrap_or_default();
    events
        .into_iter()
        .rfind(|event| snapshot.view.replica_name(event.node) == replica)
        .ok_or_else(|| Mistake::NothingToMeasure(format!("event at `{replica}`")))
}

/// Returns a map with an entry for each replica, and with `text`, which reads `[1 2 0]`.
fn vector(event: &ClockedEvent, snapshot: &Snapshot) -> Value {
    let mut entries = Mapping::new();
    let mut counts = Vec::new();
    for node in snapshot.run().simulation().node_ids() {
        let count = event.vector.get(node);
        entries.insert(snapshot.view.replica_name(node).into(), count.into());
        counts.push(count.to_string());
    }
    entries.insert("text".into(), format!("[{}]", counts.join(" ")).into());
    Value::Mapping(entries)
}

const fn order_name(order: CausalOrder) -> &'static str {
    match order {
        CausalOrder::Same => "same",
        CausalOrder::Before => "before",
        CausalOrder::After => "after",
        CausalOrder::Concurrent => "concurrent",
    }
}

/// Returns the position of a key, or of a replica's smallest token, on the first ring. It is rounded
/// up, so that a key stays in the range that ends at its first owner.
fn degrees(name: &str, snapshot: &Snapshot) -> Result<u64, Mistake> {
    let missing = || Mistake::NothingToMeasure(format!("position of `{name}` on a ring"));
    let ring = snapshot.view.rings.first().ok_or_else(missing)?;
    let mut tokens = ring.tokens.iter();
    let token = tokens.find(|(_, node)| snapshot.view.replica_name(*node) == name);
    let key = snapshot.view.keys.iter().position(|key| **key == *name);
    let position = match token {
        Some((position, _)) => position,
        None => key.and_then(|key| ring.keys.get(key)).ok_or_else(missing)?,
    };
    Ok((u64::from(*position) * DEGREES).div_ceil(ring.size()))
}
