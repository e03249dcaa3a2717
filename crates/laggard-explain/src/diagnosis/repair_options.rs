//! Commands that may repair a replica or an entry of the cache.
//!
//! A promotion, a rewind or a fresh copy of the data is recommended only when waiting is known not
//! to help. An action that fails or loses a write at a later moment is recommended only if no safer
//! one is found. If nothing helps, the advice names a replica that still has the write, and a
//! running one if there is any.

use std::collections::VecDeque;

use laggard_sim::{
    BlockedBy, KeyId, NodeId, NodeStatus, Probability, SharedSort, Simulation,
    action::{AdminTask, Command, HealTarget, MessageFault},
    cache::{CacheCommand, CacheFault},
    net::{LinkChange, LinkSelector},
};
use laggard_support::distinct;

use super::{
    admin_options::{admin_candidates, promotion, takeover_candidates},
    repair_attempt::{RepairGoal, SimulationFork},
};
use crate::{fix_platform::FixPlatform, fixes::FIX_TABLE};

/// At most this many deliveries and this many recoveries are tried one at a time.
const MAX_SINGLE_REPAIRS: usize = 8;

/// Returns the sets of commands to try, from none at all to everything at once.
pub(super) fn repair_candidates(
    start: &SimulationFork,
    goal: &RepairGoal,
) -> VecDeque<Vec<Command>> {
    match (goal, goal.node()) {
        (RepairGoal::FreshCache(key), _) => cache_repairs(&start.simulation, *key),
        (_, Some(target)) => replica_repairs(start, goal, target),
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

/// Returns the sets of commands that may repair `target`, the mildest first. The first set is empty,
/// which means to wait.
fn replica_repairs(
    start: &SimulationFork,
    goal: &RepairGoal,
    target: NodeId,
) -> VecDeque<Vec<Command>> {
    let simulation = &start.simulation;
    let basic = BasicRepairs::new(simulation, target);
    let mut candidates = vec![Vec::new()];
    candidates.extend(basic.single_commands());
    candidates.extend(basic.combinations());

    let heal = basic.heal.as_slice();
    let orders = admin_candidates(simulation, target);
    for preparation in [Vec::new(), [heal, basic.recover.as_slice()].concat()] {
        candidates.extend(
            orders
                .iter()
                .map(|orders| [&preparation[..], orders].concat()),
        );
    }

    // A takeover discards what only the other servers have, so the new primary needs their writes.
    let mut holders = goal.holders(simulation).into_iter();
    if let Some(holder) = holders.find(|holder| {
        simulation.status(*holder) == NodeStatus::Up && start.has_all_writes(*holder)
    }) {
        let takeovers = takeover_candidates(simulation, holder);
        for preparation in [&[], heal] {
            candidates.extend(
                takeovers
                    .iter()
                    .map(|orders| [preparation, orders].concat()),
            );
        }
    }
    let platform = FixPlatform::of(simulation.scenario());
    let is_lacking = |command: &Command| {
        FIX_TABLE
            .recovery(command)
            .is_some_and(|entry| entry.lacking.contains_key(&platform))
    };
    candidates.retain(|commands| !commands.iter().any(is_lacking));
    distinct(candidates).into()
}

/// The commands from which repairs are composed. A field is empty if it does not apply to the run.
struct BasicRepairs {
    deliver: Vec<Command>,
    heal: Option<Command>,
    /// The commands that bring failed replicas back, beginning with the replica to repair.
    recover: Vec<Command>,
    repair: Option<Command>,
    repair_all: Option<Command>,
    stop_loss: Option<Command>,
    promote: Option<Command>,
}

impl BasicRepairs {
    fn new(simulation: &Simulation, target: NodeId) -> Self {
        let recovery = |node| simulation.recovery(node);
        let mut recover: Vec<Command> = simulation.node_ids().filter_map(recovery).collect();
        let target_recovery = recovery(target);
        recover.shared_sort_by_key(|command| Some(command) != target_recovery.as_ref());

        let is_partitioned = !simulation.partitions().active().is_empty();
        // A replica that follows a leader gets its data from the leader, so it cannot be repaired
        // by hand.
        let can_repair = simulation.settings().protocol.has_no_leader();
        Self {
            deliver: held_deliveries(simulation),
            heal: is_partitioned.then_some(Command::Heal(HealTarget::All)),
            recover,
            repair: can_repair.then_some(Command::Repair(Some(target))),
            repair_all: can_repair.then_some(Command::Repair(None)),
            stop_loss: has_lossy_link(simulation).then_some(Command::SetLink {
                scope: LinkSelector::All,
                change: LinkChange::Loss(Probability::NEVER),
            }),
            promote: promotion(simulation),
        }
    }

    fn single_commands(&self) -> Vec<Vec<Command>> {
        self.deliver
            .iter()
            .take(MAX_SINGLE_REPAIRS)
            .chain(&self.heal)
            .chain(self.recover.iter().take(MAX_SINGLE_REPAIRS))
            .chain(&self.repair)
            .chain(&self.stop_loss)
            .map(|command| vec![command.clone()])
            .collect()
    }

    /// Returns pairs of repairs, then larger sets, and last the promotions, which are drastic.
    fn combinations(&self) -> Vec<Vec<Command>> {
        let deliver = self.deliver.as_slice();
        let heal = self.heal.as_slice();
        let recover = self.recover.as_slice();
        let repair = self.repair.as_slice();
        let repair_all = self.repair_all.as_slice();
        let stop_loss = self.stop_loss.as_slice();
        let promote = self.promote.as_slice();
        vec![
            [heal, recover].concat(),
            [heal, repair].concat(),
            [recover, repair].concat(),
            [deliver, repair].concat(),
            [stop_loss, repair].concat(),
            [deliver, heal, recover, stop_loss].concat(),
            [heal, recover, stop_loss, repair].concat(),
            [deliver, heal, recover, stop_loss, repair].concat(),
            [deliver, heal, recover, stop_loss, repair_all].concat(),
            promote.to_vec(),
            [heal, promote].concat(),
        ]
    }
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
            cache: simulation
                .scenario()
                .has_several_caches()
                .then_some(message.cache),
            fault: MessageFault::Deliver,
        };
        candidates.push_back(vec![Command::Cache(CacheCommand::Fault(delivery))]);
    }
    candidates.push_back(vec![Command::Cache(CacheCommand::Evict(key, None))]);
    candidates
}
