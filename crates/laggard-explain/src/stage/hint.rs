//! Chooses the hint for a failure. A hint must never contradict what was observed.

use laggard_preset::HINT_PREFIX;
use laggard_run::{Timeline, script::simple_conditions};
use laggard_sim::{
    NodeId,
    action::{Condition, ReplicaCondition},
    data::Version,
    scenario::Scenario,
};

use crate::program_words::{value_text, writer};

/// Returns the hint with which the script ends. It is meant only for a program that has failed.
pub fn hint(scenario: &Scenario) -> Option<&str> {
    let last = scenario.script.last()?.prompt()?;
    last.starts_with(HINT_PREFIX).then_some(last)
}

/// Returns the script's hint, if it was written for a failure at the playhead.
pub(super) fn scripted_hint(run: &Timeline) -> Option<String> {
    let fits = claim_of_hint(run).is_none_or(|claim| !run.meets(claim));
    let hint = hint(run.simulation().scenario())?;
    fits.then(|| hint.to_owned())
}

/// Returns the hint for a replica that does not show `missed`.
///
/// A claim cannot say what a replica has received. So once the write has arrived, the script's hint
/// fits only if it is about the value that has won instead.
pub(super) fn hint_for_card(run: &Timeline, node: NodeId, missed: &Version) -> Option<String> {
    let simulation = run.simulation();
    if !simulation.program_has_received(node, missed) {
        return scripted_hint(run);
    }
    let shown = simulation.held(node, missed.key).versions().first();
    let is_about_winner =
        claim_of_hint(run).is_none_or(|claim| shown.is_some_and(|shown| mentions(claim, shown)));
    if is_about_winner && let Some(hint) = scripted_hint(run) {
        return Some(hint);
    }

    let name = simulation.names().replica(node);
    let value = value_text(&missed.value);
    let question = match shown {
        Some(shown) => format!(
            "when {name} has both values, how does your rule rank {value} against {}?",
            value_text(&shown.value)
        ),
        None if simulation.program_keeps(node, missed) => {
            format!("{name} keeps {value} in self. Where does your method shows look for it?")
        }
        None if is_written_at(run, node, missed) => {
            format!("a client has written {value} at {name}. Why does on_write not store it?")
        }
        None => {
            format!("a message has brought {value} to {name}. Why does on_message not store it?")
        }
    };
    Some(format!("{HINT_PREFIX}{question}"))
}

/// A hint is on the last step. If that step has a claim, the hint is about what makes the claim false.
fn claim_of_hint(run: &Timeline) -> Option<&Condition> {
    run.simulation().scenario().script.last()?.claim.as_ref()
}

/// Returns true if a part of `claim` asks whether a replica holds the value of `version`.
fn mentions(claim: &Condition, version: &Version) -> bool {
    simple_conditions(claim).into_iter().any(|part| {
        matches!(
            part,
            Condition::Replica { key, expected: ReplicaCondition::Holds(value), .. }
                if *key == version.key && *value == version.value
        )
    })
}

fn is_written_at(run: &Timeline, node: NodeId, version: &Version) -> bool {
    writer(run, version.id).is_some_and(|write| write.contacts.last() == Some(&node))
}
