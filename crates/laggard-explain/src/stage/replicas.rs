//! The failures that concern what replicas show or send.

use laggard_run::Timeline;
use laggard_sim::{
    KeyId, NodeId, SharedSort, SimDuration, SimTime,
    data::{KeyState, Value},
};
use laggard_support::text::{join, pluralize};

use super::failure::{Requirement, StageFailure};
use crate::{
    program_words::{choice_text, latest_write, replica_list, state_text, write_text},
    sentences::short_duration,
};

/// A finding names at most this many of the values that replicas show.
const MAX_VALUES: usize = 3;

/// Describes a replica that shows none of the `allowed` values. `deadline` is the end of the
/// headline, such as ` within 2 s`, and may be empty.
pub(super) fn wrong_value(
    run: &Timeline,
    node: NodeId,
    key: KeyId,
    allowed: &[Option<&Value>],
    deadline: &str,
) -> StageFailure {
    let simulation = run.simulation();
    let names = simulation.names();
    let headline = format!(
        "Replica {} must show {} = {}{deadline}.",
        names.node(node),
        names.key(key),
        choice_text(allowed)
    );
    let missed = latest_write(run, key, allowed);
    let remark = match &missed {
        Some(write) if simulation.program_has_received(node, write) => {
            format!(", although it has received {}", write_text(run, write))
        }
        Some(write) => format!(", and lacks {}", write_text(run, write)),
        None => String::new(),
    };
    let finding = format!(
        "It shows {}{remark}.",
        state_text(simulation.held(node, key))
    );
    StageFailure {
        key: Some(key),
        node: Some(node),
        ..StageFailure::new(run, Requirement::Value, headline, finding)
    }
    .missing_on_card(run, missed)
}

/// Describes several replicas of which none shows `value`, although one must.
pub(super) fn missing_everywhere(
    run: &Timeline,
    nodes: &[NodeId],
    key: KeyId,
    value: Option<&Value>,
    deadline: &str,
) -> StageFailure {
    let headline = format!(
        "One of {} replicas must show {} = {}{deadline}.",
        nodes.len(),
        run.simulation().names().key(key),
        choice_text(&[value])
    );
    shown_values(run, nodes, key, headline).missing_on_card(run, latest_write(run, key, &[value]))
}

/// Describes the first key on which the replicas differ, if there is one.
pub(super) fn disagreement(run: &Timeline, deadline: &str) -> Option<StageFailure> {
    let nodes: Vec<NodeId> = run.simulation().node_ids().collect();
    let mut keys = run.simulation().key_ids();
    let key = keys.find(|key| groups(run, &nodes, *key).len() > 1)?;
    let headline = format!("The replicas must agree{deadline}.");
    Some(StageFailure {
        kind: Requirement::Agreement,
        ..shown_values(run, &nodes, key, headline)
    })
}

/// Lists what `nodes` show for `key`. The failure appears at a replica with the oldest value.
pub(super) fn shown_values(
    run: &Timeline,
    nodes: &[NodeId],
    key: KeyId,
    headline: String,
) -> StageFailure {
    let groups = groups(run, nodes, key);
    let clauses = groups
        .iter()
        .take(MAX_VALUES)
        .map(|(state, nodes)| format!("{} at {}", state_text(state), replica_list(run, nodes)));
    let finding = format!(
        "The key {} shows {}.",
        run.simulation().names().key(key),
        join(clauses, "; ")
    );
    // A write is missed only if the replicas show at least two different values.
    let newest = match &groups[..] {
        [_, .., (state, _)] => state.versions().first(),
        _ => None,
    };
    StageFailure {
        key: Some(key),
        node: groups.first().map(|(_, nodes)| nodes[0]),
        ..StageFailure::new(run, Requirement::Value, headline, finding)
    }
    .missing_on_card(run, newest.cloned())
}

/// Groups `nodes` by what they show for `key`, the oldest value first.
fn groups<'a>(run: &'a Timeline, nodes: &[NodeId], key: KeyId) -> Vec<(&'a KeyState, Vec<NodeId>)> {
    let mut groups: Vec<(&KeyState, Vec<NodeId>)> = Vec::new();
    for &node in nodes {
        let held = run.simulation().held(node, key);
        match groups.iter_mut().find(|(state, _)| *state == held) {
            Some((_, members)) => members.push(node),
            None => groups.push((held, vec![node])),
        }
    }
    groups.shared_sort_by_key(|(state, _)| state.newest());
    groups
}

/// Adds the number of messages and their main sender to a failure about their rate.
pub(super) fn with_senders(run: &Timeline, mut failure: StageFailure) -> StageFailure {
    let simulation = run.simulation();
    let senders = run.fact_log().messages_by_sender();
    let remembered: u64 = senders.iter().map(|&(_, count)| u64::from(count)).sum();
    let total = run.ledger().tally.sent;
    // The run may have forgotten its oldest messages.
    if remembered == total
        && let Some(&(node, count)) = senders.first()
    {
        failure.node = Some(node);
        let elapsed = run.position().time.since(SimTime::ZERO);
        let tenths = message_rate_in_tenths(total, elapsed, simulation.replicas().len() as u64);
        failure.finding = format!(
            "The average is {}.{}, from {} in {}. Replica {} sent {count} of them.",
            tenths / 10,
            tenths % 10,
            pluralize(total, "message"),
            short_duration(elapsed),
            simulation.names().node(node),
        );
    }
    failure
}

/// Returns the messages per replica and second, in tenths. Like the checker, it counts the first
/// second in full and rounds up.
fn message_rate_in_tenths(messages: u64, elapsed: SimDuration, replicas: u64) -> u64 {
    const NANOS_PER_MILLI: u64 = 1_000_000;
    const MILLIS_PER_SECOND: u64 = 1_000;
    let millis = (elapsed.as_nanos() / NANOS_PER_MILLI).max(MILLIS_PER_SECOND);
    (messages * 10 * MILLIS_PER_SECOND).div_ceil(millis * replicas)
}
