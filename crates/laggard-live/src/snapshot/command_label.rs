//! The few words that stand for a command in the row of the story and on the pictures of time.

use std::{fmt, slice};

use laggard_explain::{
    cause::short_name,
    sentences::{commands_text, ratio, session_rules, short_duration},
};
use laggard_preset::settings::ChangeWords;
use laggard_run::LoggedCommand;
use laggard_sim::{
    CacheId, ClientId, DisplayNames, NodeId, SimDuration,
    action::{
        ClientChange, Command, ConsistencyLevel, CopyFault, HealTarget, MemberChange, MessageFault,
        NodeFault, SettingChange, WorkloadSwitch,
    },
    cache::{CacheCommand, CacheMessageKind},
    net::{ClientCut, DeliveryOrder, LinkChange, LinkSelector, PartitionShape},
};
use laggard_support::text::{join, pluralize};

use super::Snapshot;

/// More replicas than this are counted, and not named.
const MAX_NAMES: usize = 2;
const CACHE_NAME_WIDTH: usize = 12;

/// What a command has done, such as `tokyo crashed`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CommandLabel {
    /// The replica, link or client that it has changed. A setting and a heal have none.
    pub subject: Option<String>,
    /// The rest of the label.
    pub predicate: String,
}

impl CommandLabel {
    fn new(subject: impl Into<String>, predicate: impl Into<String>) -> Self {
        Self {
            subject: Some(subject.into()),
            predicate: predicate.into(),
        }
    }

    fn plain(predicate: impl Into<String>) -> Self {
        Self {
            subject: None,
            predicate: predicate.into(),
        }
    }
}

impl fmt::Display for CommandLabel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(subject) = &self.subject {
            write!(f, "{subject} ")?;
        }
        f.write_str(&self.predicate)
    }
}

impl Snapshot {
    /// Returns the label of a command of this branch.
    pub fn command_label(&self, logged: &LoggedCommand) -> CommandLabel {
        let previous = self.run.logged_at(logged.position.step);
        if let Some(level) = previous.and_then(|previous| common_level(previous, logged)) {
            return CommandLabel::plain(format!("W=R={level}"));
        }
        let command = &logged.command;
        let replica = |node: &NodeId| self.replicas_label(&[*node]);
        let client = |client: &ClientId| short_name(&self.client_name(*client));
        match command {
            Command::Submit(request) => {
                CommandLabel::new(client(&request.client), request.action.verb_forms().present)
            }
            Command::Partition { shape, .. } => self.partition_label(shape),
            Command::Heal(target) => self.heal_label(target),
            Command::Fault(NodeFault::Stop, node) if !self.has_stopped_at_once(logged) => {
                CommandLabel::new(replica(node), "told to stop")
            }
            Command::Fault(fault, node) => CommandLabel::new(replica(node), fault_words(*fault)),
            Command::Skew { node, offset } => {
                let error = short_duration(SimDuration(offset.unsigned_abs()));
                let state = match offset {
                    0 => "clock corrected".to_owned(),
                    1.. => format!("clock +{error}"),
                    ..0 => format!("clock -{error}"),
                };
                CommandLabel::new(replica(node), state)
            }
            Command::SetLink { scope, change } => CommandLabel::new(
                self.link_label(*scope),
                link_change_words(change, self.latency_percent_at(logged)),
            ),
            Command::Set(change) => CommandLabel::plain(self.setting_label(change)),
            Command::SetClient { client: id, change } => {
                CommandLabel::new(client(id), client_change_words(change, &self.view.names))
            }
            Command::Join(_) => CommandLabel::plain("new client"),
            Command::Leave(id) => CommandLabel::new(client(id), "left"),
            Command::Workload(WorkloadSwitch::Start) => CommandLabel::new("traffic", "started"),
            Command::Workload(WorkloadSwitch::Stop) => CommandLabel::new("traffic", "stopped"),
            Command::Traffic(traffic) => CommandLabel::new("traffic", traffic.level.name()),
            Command::Message { fault, .. } | Command::Copy(CopyFault { fault, .. }) => {
                CommandLabel::new("message", message_fault_words(*fault))
            }
            Command::Cache(change) => self.cache_command_label(*change, command.name()),
            Command::DropNext(message, _) => {
                CommandLabel::plain(format!("drop next {}", message.name()))
            }
            Command::Members(change) => CommandLabel::plain(match change {
                MemberChange::Add(new) => format!("add {}", short_name(&new.name)),
                MemberChange::Rejoin(node) => format!("add {}", replica(node)),
                MemberChange::Remove { node, .. } => format!("remove {}", replica(node)),
                MemberChange::Replace(node) => format!("replace {}", replica(node)),
                MemberChange::Cleanup(_) => "cleanup".to_owned(),
            }),
            Command::Promote(..) | Command::Repair(_) | Command::Admin(..) => {
                CommandLabel::plain(commands_text(slice::from_ref(command), &self.view.names))
            }
            Command::AddKey(_) => CommandLabel::plain(command.name()),
        }
    }

    /// Returns false for a shutdown that has first waited for the replicas.
    fn has_stopped_at_once(&self, stop: &LoggedCommand) -> bool {
        let mut faults = self.operations.faults.iter().rev();
        faults.any(|fault| fault.position.position.step == stop.position.step + 1)
    }

    /// Returns the label of a command at a cache. `noun` is the name of that kind of command.
    fn cache_command_label(&self, command: CacheCommand, noun: &str) -> CommandLabel {
        let name = |cache: Option<CacheId>| self.short_cache_name(cache?, CACHE_NAME_WIDTH);
        match command {
            CacheCommand::Fault(fault) => {
                let message = match fault.message {
                    CacheMessageKind::Broadcast => "broadcast",
                    _ => "cache message",
                };
                let subject = match name(fault.cache) {
                    Some(name) if !fault.message.is_for_store() => format!("{message} to {name}"),
                    _ => message.to_owned(),
                };
                CommandLabel::new(subject, message_fault_words(fault.fault))
            }
            CacheCommand::Evict(_, cache)
            | CacheCommand::Stop(cache)
            | CacheCommand::Restart(cache) => match name(cache) {
                Some(name) => CommandLabel::plain(format!("{noun} at {name}")),
                None => CommandLabel::plain(noun),
            },
            CacheCommand::FailOver => CommandLabel::plain(noun),
        }
    }

    /// Returns `oslo`, `oslo+lima` or `3 replicas`.
    pub fn replicas_label(&self, nodes: &[NodeId]) -> String {
        if nodes.len() > MAX_NAMES {
            return format!("{} replicas", nodes.len());
        }
        join(
            nodes
                .iter()
                .map(|node| short_name(self.view.names.node(*node))),
            "+",
        )
    }

    /// Returns the percentage by which all delays were scaled when a command was given.
    fn latency_percent_at(&self, logged: &LoggedCommand) -> u32 {
        let log = self.run.log();
        let before = log.partition_point(|earlier| earlier.position < logged.position);
        let changed = log[..before]
            .iter()
            .rev()
            .find_map(|earlier| match earlier.command {
                Command::Set(SettingChange::LatencyPercent(percent)) => Some(percent),
                _ => None,
            });
        changed.unwrap_or(self.scenario.network.latency_percent)
    }

    fn link_label(&self, scope: LinkSelector) -> String {
        let name = |node| self.replicas_label(&[node]);
        match scope {
            LinkSelector::All => "every link".to_owned(),
            LinkSelector::Between(one, other) => format!("{}↔{}", name(one), name(other)),
            LinkSelector::OneWay { from, to } => format!("{}→{}", name(from), name(to)),
        }
    }

    fn partition_label(&self, shape: &PartitionShape) -> CommandLabel {
        let clients = |cut: &ClientCut| {
            join(
                cut.clients()
                    .iter()
                    .map(|id| short_name(&self.client_name(*id))),
                "+",
            )
        };
        match *shape {
            PartitionShape::Isolate(node) => {
                CommandLabel::new(self.replicas_label(&[node]), "cut off")
            }
            PartitionShape::Link(one, other) => {
                CommandLabel::new(self.link_label(LinkSelector::Between(one, other)), "cut")
            }
            PartitionShape::OneWay { from, to } => {
                CommandLabel::new(self.link_label(LinkSelector::OneWay { from, to }), "cut")
            }
            PartitionShape::Clients(ref cut @ ClientCut::Isolate(_)) => {
                CommandLabel::new(clients(cut), "cut off")
            }
            PartitionShape::Clients(ref cut @ ClientCut::Link { node, .. }) => CommandLabel::new(
                format!("{}↔{}", clients(cut), self.replicas_label(&[node])),
                "cut",
            ),
            PartitionShape::Groups(ref groups)
            | PartitionShape::GroupsWithClients { ref groups, .. } => self.sides_label(groups),
        }
    }

    /// Names the smaller of two sides. The replicas that are in no group form a side too.
    fn sides_label(&self, groups: &[Vec<NodeId>]) -> CommandLabel {
        let listed = groups.concat();
        let others: Vec<NodeId> = self
            .node_ids()
            .filter(|node| !listed.contains(node))
            .collect();
        let sides: Vec<_> = groups
            .iter()
            .chain([&others])
            .filter(|side| !side.is_empty())
            .collect();
        let [one, other] = sides[..] else {
            return CommandLabel::plain("partition");
        };
        let smaller = if one.len() <= other.len() { one } else { other };
        CommandLabel::new(self.replicas_label(smaller), "cut off")
    }

    fn heal_label(&self, target: &HealTarget) -> CommandLabel {
        let mut label = CommandLabel::plain("healed");
        if let HealTarget::One(id) = target
            && let Some(Command::Partition { shape, .. }) = self.run.logged_partition(*id)
            && !shape.is_wall()
        {
            label.subject = self.partition_label(shape).subject;
        }
        label
    }

    fn setting_label(&self, change: &SettingChange) -> String {
        let settings = &self.view.settings;
        match change {
            SettingChange::LatencyPercent(percent) => format!("latency ×{}", ratio(*percent)),
            SettingChange::WriteLevel(level) if settings.primary().is_some() => {
                // The level counts the primary too.
                let followers = settings.block_for(*level, None).count.saturating_sub(1);
                format!("wait for {}", pluralize(followers.into(), "follower"))
            }
            _ => ChangeWords::new(change, &self.view.names).label(),
        }
    }
}

/// Returns true if the label of `later` makes that of the command right before it needless.
pub fn replaces_label(later: &LoggedCommand, earlier: &LoggedCommand) -> bool {
    match (&earlier.command, &later.command) {
        (Command::Traffic(_), Command::Traffic(_)) => true,
        (old, new) => new.replaces(old) || common_level(earlier, later).is_some(),
    }
}

/// Returns the level that two commands give to both writes and reads, if they are one action.
fn common_level(first: &LoggedCommand, second: &LoggedCommand) -> Option<ConsistencyLevel> {
    match (&first.command, &second.command) {
        (
            Command::Set(SettingChange::WriteLevel(write)),
            Command::Set(SettingChange::ReadLevel(read)),
        ) if write == read && second.continues_action => Some(*write),
        _ => None,
    }
}

fn fault_words(fault: NodeFault) -> &'static str {
    match fault {
        NodeFault::Crash => "crashed",
        NodeFault::Stop => "shut down",
        NodeFault::Destroy => "lost its disk",
        NodeFault::Restart => "restarted",
        NodeFault::Freeze => "frozen",
        NodeFault::Thaw => "thawed",
    }
}

fn link_change_words(change: &LinkChange, latency_percent: u32) -> String {
    match change {
        LinkChange::Delay(delay) => format!(
            "takes {}",
            short_duration(delay.typical().scaled(latency_percent))
        ),
        LinkChange::Loss(share) => format!("loses {share}"),
        LinkChange::Duplicate(share) => format!("duplicates {share}"),
        LinkChange::Order(DeliveryOrder::Fifo) => "keeps order".into(),
        LinkChange::Order(DeliveryOrder::Unordered) => "may reorder".into(),
    }
}

fn client_change_words(change: &ClientChange, names: &DisplayNames) -> String {
    match (change.guarantees.as_deref(), session_rules(change, names)) {
        (Some(several @ [_, _, ..]), _) => format!("chose {} guarantees", several.len()),
        (_, Some(rules)) => format!("chose {rules}"),
        (_, None) => "kept the rules".into(),
    }
}

fn message_fault_words(fault: MessageFault) -> &'static str {
    match fault {
        MessageFault::Deliver => "delivered",
        MessageFault::Drop => "dropped",
        MessageFault::Duplicate => "duplicated",
        MessageFault::Delay(_) => "delayed",
        MessageFault::Hold => "held",
    }
}
