//! Commands that may repair a replica, and the effect of a message if it arrived now.

use std::collections::VecDeque;

use laggard_run::Timeline;
use laggard_sim::{
    BlockedBy, DropReason, EventKind, KeyId, MessageId, NodeId, Probability, SharedSort,
    Simulation,
    action::{AdminTask, Command, HealTarget, MessageFault, PromotionMethod},
    cache::{CacheCommand, CacheFault},
    net::{LinkChange, LinkSelector},
};
use laggard_support::distinct;

use super::{
    admin_options::{admin_candidates, best_successor, takeover_candidates},
    repair_attempt::{RepairGoal, SimulationFork},
};
use crate::sentences::{DeliveryEffect, values_text};

/// At most this many deliveries and this many recoveries are tried one at a time.
const MAX_SINGLE_REPAIRS: usize = 8;

/// Returns the sets of commands to try, from none at all to everything at once.
pub(super) fn repair_candidates(
    here: &SimulationFork,
    goal: &RepairGoal,
) -> VecDeque<Vec<Command>> {
    match (goal, goal.node()) {
        (RepairGoal::FreshCache(key), _) => cache_repairs(&here.simulation, *key),
        (_, Some(target)) => replica_repairs(here, goal, target),
        (_, None) => VecDeque::new(),
    }
}

/// Returns the commands that deliver each message which is being held.
fn held_deliveries(simulation: &Simulation) -> Vec<Command> {
    simulation
        .messages()
        .filter(|message| matches!(message.blocked_by, Some(BlockedBy::Held(_))))
        .map(|message| Command::Message {
            id: message.id,
            fault: MessageFault::Deliver,
        })
        .collect()
}

fn has_lossy_link(simulation: &Simulation) -> bool {
    let nodes = || simulation.node_ids();
    let network = simulation.network();
    let loses = |a, b| a != b && network.profile(a, b).loss != Probability::NEVER;
    nodes().any(|a| nodes().any(|b| loses(a, b)))
}

fn replica_repairs(
    here: &SimulationFork,
    goal: &RepairGoal,
    target: NodeId,
) -> VecDeque<Vec<Command>> {
    let simulation = &here.simulation;
    let recovery = |node| simulation.recovery(node);
    let mut recoveries: Vec<Command> = simulation.node_ids().filter_map(recovery).collect();
    let first = recovery(target);
    recoveries.shared_sort_by_key(|command| Some(command) != first.as_ref());

    let deliveries = held_deliveries(simulation);

    let is_partitioned = !simulation.partitions().active().is_empty();
    let no_loss = LinkChange::Loss(Probability::NEVER);
    // A replica that follows a leader gets its data from the leader, so it cannot be repaired by
    // hand.
    let can_repair = simulation.settings().protocol.has_no_leader();
    let single = [
        is_partitioned.then_some(Command::Heal(HealTarget::All)),
        can_repair.then_some(Command::Repair(Some(target))),
        can_repair.then_some(Command::Repair(None)),
        has_lossy_link(simulation).then_some(Command::SetLink {
            scope: LinkSelector::All,
            change: no_loss,
        }),
        best_successor(simulation).map(|node| Command::Promote(node, PromotionMethod::Hand)),
    ];
    let [heal, repair, repair_all, stop_loss, promote] = single.each_ref().map(Option::as_slice);

    let deliver = &*deliveries;
    let recover = &*recoveries;
    let mut candidates = vec![Vec::new()];
    for commands in [deliver, heal, recover, repair, stop_loss] {
        candidates.extend(
            commands
                .iter()
                .take(MAX_SINGLE_REPAIRS)
                .map(|command| vec![command.clone()]),
        );
    }

    for parts in [
        [heal, recover].as_slice(),
        &[heal, repair],
        &[recover, repair],
        &[deliver, repair],
        &[stop_loss, repair],
        &[deliver, heal, recover, stop_loss],
        &[heal, recover, stop_loss, repair],
        &[deliver, heal, recover, stop_loss, repair],
        &[deliver, heal, recover, stop_loss, repair_all],
        &[promote],
        &[heal, promote],
    ] {
        candidates.push(parts.concat());
    }

    let orders = admin_candidates(simulation, target);
    for first in [Vec::new(), [heal, recover].concat()] {
        candidates.extend(orders.iter().map(|orders| [&first[..], orders].concat()));
    }

    // A takeover discards what the other servers have, so its replica must have all of that.
    let mut holders = goal.holders(simulation).into_iter();
    if let Some(holder) = holders.find(|holder| here.is_complete(*holder)) {
        let takeovers = takeover_candidates(simulation, holder);
        for first in [&[], heal] {
            candidates.extend(takeovers.iter().map(|orders| [first, orders].concat()));
        }
    }
    distinct(candidates).into()
}

/// Returns true if a command changes the roles or discards data. Nobody does that to save a wait.
pub(super) fn is_drastic(command: &Command) -> bool {
    match command {
        Command::Promote(..) => true,
        Command::Admin(_, order) => matches!(order.task, AdminTask::Rewind | AdminTask::Copy),
        _ => false,
    }
}

/// Returns the ways to get rid of a stale entry: to wait, to deliver a held message, or to evict it.
fn cache_repairs(simulation: &Simulation, key: KeyId) -> VecDeque<Vec<Command>> {
    let mut candidates = VecDeque::from([Vec::new()]);
    let messages = simulation.cache_view().unwrap_or_default().messages;
    let held = messages
        .iter()
        .filter(|message| message.is_held && message.key == key);
    for message in held.take(MAX_SINGLE_REPAIRS) {
        let delivery = CacheFault {
            message: message.kind,
            client: message.client,
            key: Some(key),
            fault: MessageFault::Deliver,
        };
        candidates.push_back(vec![Command::Cache(CacheCommand::Fault(delivery))]);
    }
    candidates.push_back(vec![Command::Cache(CacheCommand::Evict(key))]);
    candidates
}

/// The visible state of a run, as far as one message can change it.
struct ObservedState {
    /// The values of the receiver, by key.
    shown: Vec<String>,
    agreed: bool,
    losses: usize,
    hints: Vec<NodeId>,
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
        copy.step(at);
    }
    // Other messages may arrive at the same instant, so only the step of this one counts.
    loop {
        let before = ObservedState::of(&copy, node);
        if !copy.step(at) {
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
