//! Tests on a copy of the run what a message in flight would do if it arrived now.

use laggard_run::Timeline;
use laggard_sim::{
    DropReason, EventKind, KeyId, MessageId, NodeId, SharedSort,
    action::{Command, MessageFault},
};

use super::{DeliveryPreviews, repair_attempt::SimulationFork};
use crate::sentences::{DeliveryEffect, delivery_text, values_text};

/// The maximum number of messages that get a delivery preview. Each needs its own copy of the run.
const MAX_PREVIEWS: usize = 32;

/// Describes, for each of the next messages to arrive, what it would do if it arrived now.
pub fn preview_deliveries(timeline: &Timeline, focus: KeyId) -> DeliveryPreviews {
    let names = timeline.simulation().names();
    let mut messages = timeline.simulation().view().messages;
    messages.retain(|message| !message.is_lost() && !message.is_blocked());
    messages.shared_sort_by_key(|message| (message.arrives, message.id));
    let preview = |id| {
        (
            id,
            delivery_text(&delivery_effects(timeline, id), focus, &names),
        )
    };
    messages
        .iter()
        .take(MAX_PREVIEWS)
        .map(|message| preview(message.id))
        .collect()
}

/// The visible state of a run, as far as one message can change it.
struct ObservedState {
    /// The values of the receiver, by key.
    shown: Vec<String>,
    agreed: bool,
    losses: usize,
    /// The replicas for which the receiver keeps hints.
    hints: Vec<NodeId>,
    /// The number of writes that the receiver holds back.
    waiting: usize,
}

impl ObservedState {
    fn of(copy: &SimulationFork, node: NodeId) -> Self {
        let simulation = &copy.simulation;
        Self {
            shown: simulation
                .key_ids()
                .map(|key| values_text(simulation.held(node, key)))
                .collect(),
            agreed: simulation.converged(),
            losses: copy.ledger.losses(simulation).len(),
            hints: simulation.hints(node).map(|hint| hint.target).collect(),
            waiting: simulation.held_back(node).count(),
        }
    }
}

/// Returns the effects that a message would have if it arrived now, or in its turn if its link
/// preserves order. The list is empty if no effect would be visible.
pub fn delivery_effects(timeline: &Timeline, id: MessageId) -> Vec<DeliveryEffect> {
    let mut copy = SimulationFork::of(timeline);
    let Some(message) = copy.simulation.messages().find(|message| message.id == id) else {
        return Vec::new();
    };
    let node = message.to;
    if copy.simulation.status(node).queues_messages() {
        return vec![DeliveryEffect::Waits];
    }
    let is_delivered_now = copy.apply(&Command::Message {
        id,
        fault: MessageFault::Deliver,
    });
    let at = if is_delivered_now {
        copy.simulation.position().time
    } else {
        message.arrives
    };
    while copy.simulation.next_at().is_some_and(|next| next < at) {
        if copy.step(at).is_err() {
            return Vec::new();
        }
    }
    // Other messages may arrive at the same instant, so only the step of this one counts.
    loop {
        let before = ObservedState::of(&copy, node);
        if copy.step(at) != Ok(true) {
            return Vec::new();
        }
        for fact in &copy.facts {
            match fact.kind {
                EventKind::Dropped {
                    message,
                    reason: DropReason::Down,
                    ..
                } if message == id => {
                    return vec![DeliveryEffect::FindsDown(node)];
                }
                EventKind::Delivered { message, .. } | EventKind::Dropped { message, .. }
                    if message == id =>
                {
                    return observed_effects(&copy, node, before);
                }
                _ => {}
            }
        }
    }
}

/// The visible effects of the last step.
fn observed_effects(
    copy: &SimulationFork,
    node: NodeId,
    before: ObservedState,
) -> Vec<DeliveryEffect> {
    let after = ObservedState::of(copy, node);
    let mut effects = Vec::new();
    for fact in &copy.facts {
        if let EventKind::Answered { op, .. } = &fact.kind
            && let Some(answered) = copy.ledger.answered(*op)
        {
            let client = &copy.simulation.clients()[answered.client.index()].name;
            effects.push(DeliveryEffect::Answers(client.to_string()));
        }
    }
    for (key, (from, to)) in copy
        .simulation
        .key_ids()
        .zip(before.shown.into_iter().zip(after.shown))
    {
        if from != to {
            effects.push(DeliveryEffect::Changes { key, from, to });
        }
    }
    if after.losses > before.losses {
        let lost = copy
            .ledger
            .losses(&copy.simulation)
            .into_iter()
            .skip(before.losses);
        effects.push(DeliveryEffect::Loses(
            lost.map(|loss| loss.value.to_string()).collect(),
        ));
    }
    if !before.agreed && after.agreed {
        effects.push(DeliveryEffect::AllAgree);
    }
    let hint = after
        .hints
        .into_iter()
        .find(|target| !before.hints.contains(target));
    effects.extend(hint.map(DeliveryEffect::KeptFor));
    if after.waiting > before.waiting {
        effects.push(DeliveryEffect::Waits);
    }
    effects
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use laggard_sim::SimTime;
    use laggard_testkit::scenario;

    use super::*;

    /// Returns the effects of each message that is in flight at 10 ms.
    fn effects(replication: &str, script: &str) -> Vec<Vec<DeliveryEffect>> {
        let yaml = format!(
            "
title: Effects
cluster: {{replicas: [a, b], replication: {{{replication}}}}}
network: {{latency: 20ms}}
clients: [{{name: ann, at: a}}]
data: {{x: 0}}
script:
{script}
  - write: {{by: ann, key: x, value: 1}}
  - pause: 100ms"
        );
        let scenario = scenario(&yaml);
        let seed = scenario.seed;
        let mut timeline = crate::headless::run(&Arc::new(scenario), seed, |_, _| {}).timeline;
        timeline.seek_time(SimTime(10_000_000));
        let messages: Vec<MessageId> = timeline
            .simulation()
            .messages()
            .map(|message| message.id)
            .collect();
        messages
            .into_iter()
            .map(|id| delivery_effects(&timeline, id))
            .collect()
    }

    fn effects_of_the_write() -> Vec<DeliveryEffect> {
        vec![
            DeliveryEffect::Changes {
                key: KeyId(0),
                from: "0".into(),
                to: "1".into(),
            },
            DeliveryEffect::AllAgree,
        ]
    }

    #[test]
    fn the_message_with_the_write_changes_what_is_shown_also_where_it_keeps_its_turn() {
        assert_eq!(
            effects("leaderless: {write: one, read: one}", ""),
            [effects_of_the_write()]
        );
        let streamed = effects("primary: {acks: 0}", "");
        assert_eq!(
            streamed
                .iter()
                .filter(|effect| !effect.is_empty())
                .collect::<Vec<_>>(),
            [&effects_of_the_write()]
        );
    }

    #[test]
    fn a_replica_that_is_down_is_found_down_and_a_frozen_one_lets_it_wait() {
        let leaderless = "leaderless: {write: one, read: one}";
        assert_eq!(
            effects(leaderless, "  - crash: b"),
            [[DeliveryEffect::FindsDown(NodeId(1))]]
        );
        assert_eq!(
            effects(leaderless, "  - freeze: b"),
            [[DeliveryEffect::Waits]]
        );
    }
}
