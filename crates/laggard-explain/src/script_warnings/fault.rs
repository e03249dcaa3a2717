//! The commands that are faults, what each can stand in the way of, and what ends it.

use laggard_sim::{
    ClientId, NodeId, Probability, SimTime,
    action::{AdminTask, Command, NodeFault},
    cache::CacheCommand,
    net::{ClientMessage, LinkChange, LinkSelector, PartitionShape},
    scenario::Scenario,
};

/// What a fault disturbs.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum Target {
    /// A replica is down or frozen.
    Replica(NodeId, NodeFault),
    /// A SQL server does not receive or apply its log until it is given this task.
    Replication(NodeId, AdminTask),
    Partition(PartitionShape),
    LossyLinks(LinkSelector),
    SlowLinks(LinkSelector),
    NextMessage(ClientMessage, ClientId),
    Cache,
    CacheEntry,
    Clock,
}

impl Target {
    /// Returns `None` if the command is no fault, or one that is refused unless it has an effect.
    pub(super) fn of(command: &Command, scenario: &Scenario) -> Option<Self> {
        Some(match command {
            Command::Fault(NodeFault::Restart | NodeFault::Thaw, _) => return None,
            Command::Fault(fault, node) => Self::Replica(*node, *fault),
            Command::Partition { shape, .. } => Self::Partition(shape.clone()),
            Command::Admin(node, order) => match order.task {
                AdminTask::PauseApply => Self::Replication(*node, AdminTask::ResumeApply),
                AdminTask::PauseReceive => Self::Replication(*node, AdminTask::ResumeReceive),
                _ => return None,
            },
            Command::SetLink { scope, change } => match change {
                LinkChange::Loss(loss) if *loss != Probability::NEVER => Self::LossyLinks(*scope),
                LinkChange::Delay(delay) => {
                    // A latency that a link has had from the start only ends a fault.
                    let mut usual = scenario.network.profiles().into_iter();
                    if usual.any(|usual| usual.delay.typical() >= delay.typical()) {
                        return None;
                    }
                    Self::SlowLinks(*scope)
                }
                _ => return None,
            },
            Command::DropNext(message, client) => Self::NextMessage(*message, *client),
            Command::Cache(CacheCommand::Stop(_)) => Self::Cache,
            Command::Cache(CacheCommand::Evict(..)) => Self::CacheEntry,
            Command::Skew { offset, .. } if *offset != 0 => Self::Clock,
            _ => return None,
        })
    }

    /// Returns true if the fault lies on the way from `from` to `to`, or at one of its ends.
    pub(super) fn lies_between(&self, from: NodeId, to: NodeId) -> bool {
        match self {
            Self::Replica(node, _) | Self::Replication(node, _) => from == *node || to == *node,
            Self::Partition(shape) => shape.blocks(from, to),
            Self::LossyLinks(scope) | Self::SlowLinks(scope) => match *scope {
                LinkSelector::All => from != to,
                LinkSelector::Between(a, b) => [(a, b), (b, a)].contains(&(from, to)),
                LinkSelector::OneWay { from: a, to: b } => (a, b) == (from, to),
            },
            Self::NextMessage(..) | Self::Cache | Self::CacheEntry | Self::Clock => false,
        }
    }

    /// Returns true if the fault keeps replicas from exchanging data.
    pub(super) fn separates(&self) -> bool {
        matches!(
            self,
            Self::Replica(..) | Self::Replication(..) | Self::Partition(_)
        )
    }

    /// Returns true if `command` ends the fault. Only a fact says which partitions a heal has ended.
    pub(super) fn is_ended_by(&self, command: &Command) -> bool {
        match (self, command) {
            (
                Self::Replica(node, _),
                Command::Fault(NodeFault::Restart | NodeFault::Thaw, same),
            ) => node == same,
            (Self::Replication(node, task), Command::Admin(same, order)) => {
                node == same && order.task == *task
            }
            (
                Self::LossyLinks(links),
                Command::SetLink {
                    scope,
                    change: LinkChange::Loss(_),
                },
            )
            | (
                Self::SlowLinks(links),
                Command::SetLink {
                    scope,
                    change: LinkChange::Delay(_),
                },
            ) => scope == links || *scope == LinkSelector::All,
            (Self::Cache, Command::Cache(CacheCommand::Restart(_))) => true,
            _ => false,
        }
    }
}

/// The step that begins or ends a fault.
#[derive(Debug, Clone, Copy)]
pub(super) struct Mark {
    pub(super) line: usize,
    pub(super) time: SimTime,
    /// The number of operations that had begun before it.
    pub(super) operations: u64,
    /// The number of writes among them.
    pub(super) writes: u64,
}

/// A fault of the script.
#[derive(Debug)]
pub(super) struct Fault {
    pub(super) target: Target,
    pub(super) name: &'static str,
    pub(super) start: Mark,
    pub(super) end: Option<Mark>,
    /// The time by which all messages that it might still stop are due.
    pub(super) due: SimTime,
    /// True if its replica had stored a write before it began.
    pub(super) risks_data: bool,
    pub(super) has_effect: bool,
}
