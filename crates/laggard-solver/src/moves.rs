//! The moves of a game, and the commands that make them.

use std::sync::Arc;

use laggard_sim::{
    MessageId, MessageView, NodeId, SimDuration, Simulation,
    action::{
        Command, HealTarget, MemberChange, MessageFault, NewReplica, NodeFault, PromotionMethod,
    },
    net::{LatencyDistribution, LinkChange, LinkSelector, PartitionShape},
    scenario::{MoveKind, MoveRule},
};

use crate::turn::{CacheMessageName, TurnMessage};

/// A move that the player can make, which is one of the rules applied to particular
/// replicas.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct GameMove {
    /// The index in the rules.
    pub rule: usize,
    /// The replica that the move affects. A cut also has `other_end`.
    pub replica: Option<NodeId>,
    /// The other replica of a cut.
    pub other_end: Option<NodeId>,
}

/// An overtaken message arrives this long after the one that overtakes it.
const OVERTAKING_GAP: SimDuration = SimDuration::millis(1);

impl GameMove {
    /// All moves that the rules allow, possible now or not.
    pub(crate) fn all(rules: &[MoveRule]) -> Vec<Self> {
        let mut moves = Vec::new();
        for (rule, MoveRule { kind, replicas, .. }) in rules.iter().enumerate() {
            let plain = Self {
                rule,
                replica: None,
                other_end: None,
            };
            if !kind.hits_replicas() {
                moves.push(plain);
                continue;
            }
            for (index, replica) in replicas.iter().enumerate() {
                let single = Self {
                    replica: Some(*replica),
                    ..plain
                };
                if *kind == MoveKind::Cut {
                    let ends = &replicas[index + 1..];
                    moves.extend(ends.iter().map(|end| Self {
                        other_end: Some(*end),
                        ..single
                    }));
                } else {
                    moves.push(single);
                }
            }
        }
        moves
    }

    /// Returns the commands that make the move, or `None` if it is impossible now or would change
    /// nothing. `message` is the message that is about to arrive.
    pub(crate) fn commands(
        self,
        rule: &MoveRule,
        message: Option<TurnMessage>,
        simulation: &Simulation,
    ) -> Option<Vec<Command>> {
        let span = SimDuration(rule.amount.unsigned_abs());
        let on_message = |fault| Some(message?.command(fault));
        let on_replica = |fault| Some(Command::Fault(fault, self.replica?));
        let commands = vec![match rule.kind {
            MoveKind::Drop => on_message(MessageFault::Drop)?,
            MoveKind::Delay => on_message(MessageFault::Delay(span))?,
            MoveKind::Hold => on_message(MessageFault::Hold)?,
            MoveKind::Reorder => {
                let delay = overtaking_delay(message?.id()?, simulation)?;
                on_message(MessageFault::Delay(delay))?
            }
            MoveKind::Release => first_held(simulation)?.command(MessageFault::Deliver),
            MoveKind::Partition => {
                new_partition(PartitionShape::Isolate(self.replica?), simulation)?
            }
            MoveKind::Cut => new_partition(
                PartitionShape::Link(self.replica?, self.other_end?),
                simulation,
            )?,
            MoveKind::Heal => Command::Heal(HealTarget::All),
            MoveKind::Slow => return slow_links(self.replica?, span, simulation),
            MoveKind::Crash => on_replica(NodeFault::Crash)?,
            MoveKind::Destroy => on_replica(NodeFault::Destroy)?,
            MoveKind::Restart => on_replica(NodeFault::Restart)?,
            MoveKind::Freeze => on_replica(NodeFault::Freeze)?,
            MoveKind::Clock => {
                let node = self
                    .replica
                    .filter(|node| simulation.skew(*node) != rule.amount)?;
                Command::Skew {
                    node,
                    offset: rule.amount,
                }
            }
            MoveKind::Promote => Command::Promote(self.replica?, PromotionMethod::Hand),
            MoveKind::AddEmpty => {
                let before = self.replica?;
                Command::Members(MemberChange::Add(Arc::new(NewReplica {
                    zone: simulation.replicas()[before.index()].zone.clone(),
                    bootstrap: false,
                    before: Some(before),
                    ..simulation.proposed_replica()
                })))
            }
            MoveKind::Replace => return replacement(self.replica?, simulation),
        }];
        simulation.check_call(&commands).is_ok().then_some(commands)
    }

    /// The command that ends the move. The move must be the last thing that the simulation did.
    pub(crate) fn ending(self, kind: MoveKind, simulation: &Simulation) -> Option<Command> {
        Some(match kind {
            MoveKind::Partition | MoveKind::Cut => {
                Command::Heal(HealTarget::One(simulation.partitions().active().last()?.id))
            }
            _ => Command::Fault(simulation.status(self.replica?).recovery()?, self.replica?),
        })
    }
}

/// Returns the command for a partition, or `None` if one of this shape is active.
fn new_partition(shape: PartitionShape, simulation: &Simulation) -> Option<Command> {
    let is_new = simulation
        .partitions()
        .active()
        .iter()
        .all(|active| active.shape != shape);
    is_new.then_some(Command::Partition { name: None, shape })
}

/// Returns the message between replicas that has been held longest, or else the oldest held message
/// of the cache.
fn first_held(simulation: &Simulation) -> Option<TurnMessage> {
    let held = simulation
        .messages()
        .filter_map(|message| Some((message.held_since()?, message.id)));
    if let Some((_, id)) = held.min() {
        return Some(TurnMessage::Network(id));
    }
    let cache = simulation.cache_view()?;
    let message = cache.messages.iter().find(|message| message.is_held)?;
    Some(TurnMessage::Cache(CacheMessageName {
        kind: message.kind,
        client: message.client,
        key: message.key,
    }))
}

/// The delay with which a message arrives just after the next one to the same replica.
fn overtaking_delay(id: MessageId, simulation: &Simulation) -> Option<SimDuration> {
    let first = simulation.messages().find(|message| message.id == id)?;
    let follows =
        |other: &MessageView| other.id != id && other.to == first.to && other.blocked_by.is_none();
    let next = simulation
        .messages()
        .filter(follows)
        .map(|other| other.arrives)
        .min()?;
    Some(SimDuration(
        next.since(first.arrives).as_nanos() + OVERTAKING_GAP.as_nanos(),
    ))
}

/// Returns the commands that destroy a replica and replace it, or `None` if one would be refused.
fn replacement(node: NodeId, simulation: &Simulation) -> Option<Vec<Command>> {
    let commands = vec![
        Command::Fault(NodeFault::Destroy, node),
        Command::Members(MemberChange::Replace(node)),
    ];
    // Only a replica that is down can be replaced, so the commands are tried on a copy.
    let mut trial = simulation.clone();
    for command in &commands {
        trial.apply(command, &mut Vec::new()).ok()?;
    }
    Some(commands)
}

fn slow_links(node: NodeId, latency: SimDuration, simulation: &Simulation) -> Option<Vec<Command>> {
    let slow = LatencyDistribution::Fixed(latency);
    let is_other =
        |other: &NodeId| *other != node && simulation.network().profile(node, *other).delay != slow;
    let command = |other| Command::SetLink {
        scope: LinkSelector::Between(node, other),
        change: LinkChange::Delay(slow.clone()),
    };
    let commands: Vec<Command> = simulation
        .node_ids()
        .filter(is_other)
        .map(command)
        .collect();
    (!commands.is_empty()).then_some(commands)
}
