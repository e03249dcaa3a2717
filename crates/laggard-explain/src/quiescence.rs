//! Tells whether anything will still happen by itself, and whether an awaited condition can still come.

use laggard_run::{Timeline, script::waits_for_time};
use laggard_sim::{
    Simulation,
    action::{Command, Condition},
};

use crate::{diagnosis::Diagnosis, narrate::Narrator};

/// The step limit of the diagnosis. It is low, because the user waits for the result.
const MAX_DIAGNOSIS_STEPS: u64 = 10_000;

/// The reason why a condition cannot become true without a command.
#[derive(Debug, Clone, PartialEq)]
pub enum EndlessWait {
    /// Nothing more will happen by itself.
    Quiescent,
    /// The replicas will not agree by themselves.
    NeverConverges {
        /// The commands that make them agree. The list is empty if none was found.
        repairs: Vec<Command>,
        /// A clause that names those commands.
        words: String,
    },
}

/// True if no visible event will happen by itself. Gossip between replicas that differ is visible, even if every
/// message is lost at a partition.
pub fn is_quiescent(timeline: &Timeline) -> bool {
    let simulation = timeline.simulation();
    let gossip_shows = simulation.settings().anti_entropy.is_some() && !simulation.converged();
    timeline.applied_commands() == timeline.log().len()
        && simulation.open_operations() == 0
        && simulation
            .messages()
            .all(|message| message.held_since().is_some())
        && !gossip_shows
        && simulation.settled()
        && !simulation.status_may_change()
        && !has_expiring_entry(simulation)
}

fn has_expiring_entry(simulation: &Simulation) -> bool {
    let cache = simulation.cache_view();
    cache.is_some_and(|cache| cache.entries.values().any(|entry| entry.expires.is_some()))
}

/// Explains why `condition` cannot become true without a command. Returns `None` if it holds
/// already, or may come to hold by itself.
pub fn why_never(condition: &Condition, timeline: &Timeline) -> Option<EndlessWait> {
    let simulation = timeline.simulation();
    // Purging a tombstone can make a condition true.
    if timeline.meets(condition) || simulation.will_purge() {
        return None;
    }
    let has_commands_left = timeline.applied_commands() < timeline.log().len();
    if *condition == (Condition::Converged { within: None })
        && !has_commands_left
        && simulation.settled()
    {
        let mut diagnosis = Diagnosis::for_convergence(timeline);
        diagnosis.advance(MAX_DIAGNOSIS_STEPS);
        return Narrator { timeline }.never_converges(diagnosis.findings());
    }
    if waits_for_time(condition) {
        None
    } else {
        is_quiescent(timeline).then_some(EndlessWait::Quiescent)
    }
}
