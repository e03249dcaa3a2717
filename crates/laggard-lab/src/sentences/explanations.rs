//! Why a replica shows what it shows, what will repair it, and what would have prevented it. No sentence names a key: these
//! also go to terminals without one, and over HTTP.

use std::mem::discriminant;

use laggard_run::check::{DeliveryObstacle, MissingWriteTrace, pluralize};
use laggard_sim::{
    DisplayNames, DropReason, KeyId, NodeId, SimDuration, SimTime,
    action::{Command, MessageFault, NodeStatus},
    data::Version,
};

use super::{partitions::partition_name, sql::order_text};

/// How a replica and a key stand.
#[derive(Debug)]
pub enum ReplicaFinding<'a> {
    /// The key is on these replicas.
    NoCopy { owners: Vec<NodeId> },
    /// Two replicas hold writes that the other has not seen.
    Conflict {
        here: &'a Version,
        other: NodeId,
        there: &'a Version,
    },
    /// It lost its disk, and has this status.
    LostDisk(NodeStatus),
    /// It is this many versions behind, and has been stale for this time.
    Stale { versions: u64, time: SimDuration },
    /// It misses no acknowledged write that can still come.
    Fresh,
    /// It is what the cluster calls its leader; a later one was promoted after it.
    Leader {
        role: &'static str,
        later: Option<NodeId>,
    },
}

impl ReplicaFinding<'_> {
    pub fn text(&self, (node, key): (NodeId, KeyId), names: &DisplayNames) -> String {
        let node = names.node(node);
        let key = names.key(key);
        match self {
            Self::NoCopy { owners } => {
                format!(
                    "{node} keeps no copy of {key}; its replicas are {}.",
                    names.nodes(owners).join(", ")
                )
            }
            Self::Conflict { here, other, there } => format!(
                "{node} is IN CONFLICT: it holds {} ({}), {} holds {} ({}), and neither saw the other.",
                here.value,
                names.version(here.name()),
                names.node(*other),
                there.value,
                names.version(there.name())
            ),
            Self::LostDisk(status) => {
                format!(
                    "{node} holds nothing of {key}: it lost its disk, and is {}.",
                    status.name()
                )
            }
            Self::Stale { versions, time } => {
                format!(
                    "{node} is STALE: {} behind, for {time}.",
                    pluralize(*versions, "version")
                )
            }
            Self::Fresh => {
                format!("{node} is fresh: it misses no acknowledged write that can still come.")
            }
            Self::Leader { role, later: None } => format!("{node} is the {role}."),
            Self::Leader {
                role,
                later: Some(later),
            } => {
                format!(
                    "{node} believes it is the {role}, but {} was promoted after it.",
                    names.node(*later)
                )
            }
        }
    }
}

/// A write that `node` misses, and where the copy for it is.
pub fn missing_write_text(
    node: NodeId,
    trace: &MissingWriteTrace,
    now: SimTime,
    names: &DisplayNames,
) -> String {
    let node = names.node(node);
    let copy = match (trace.in_flight.first(), trace.dropped.last()) {
        (Some((_, arrives, obstacle)), _) => {
            let span = arrives.since(now);
            match obstacle {
                None if trace.is_overridden => {
                    format!(
                        "the copy comes in {span}, and loses to what {node} holds (last write wins)"
                    )
                }
                None => format!("the copy is on its way, {span} to go"),
                Some(DeliveryObstacle::Retried(id)) => {
                    format!(
                        "{} stopped the copy; the next try is in {span}",
                        partition_name(*id)
                    )
                }
                Some(DeliveryObstacle::Held) => "the user holds the copy".into(),
                Some(DeliveryObstacle::Dropped(DropReason::Partition(id))) => {
                    format!("{} will stop the copy in {span}", partition_name(*id))
                }
                Some(DeliveryObstacle::Dropped(DropReason::Lost)) => {
                    format!("the link will lose the copy in {span}")
                }
                Some(DeliveryObstacle::Dropped(_)) => format!("{node} will not take the copy"),
            }
        }
        (None, Some((reason, at))) => match reason {
            DropReason::Partition(id) => {
                format!("{} stopped the copy at {at}", partition_name(*id))
            }
            DropReason::Lost => format!("the link lost the copy at {at}"),
            DropReason::Down => format!("the copy found {node} down at {at}"),
            DropReason::InboxFull => format!("the copy found the queue of {node} full at {at}"),
            DropReason::Expired => {
                format!("{node} dropped the copy at {at}: it had waited too long")
            }
        },
        (None, None) => match &trace.waits_for {
            Some(earlier) => format!("the copy is here, and waits for {earlier}"),
            None if trace.is_overridden => {
                format!("it came and lost to what {node} holds (last write wins)")
            }
            None => format!("no message to {node} carries it now"),
        },
    };
    let acknowledged = |from| format!("acknowledged at {}", names.node(from));
    let origin = trace
        .coordinator
        .map_or_else(|| "the initial value".to_owned(), acknowledged);
    format!(
        "It misses {} ({}), {origin}: {copy}.",
        trace.value,
        names.version(trace.name)
    )
}

/// A finished read that no anomaly tells of: its line of the event list, with its time.
pub fn read_text(event: &str, at: SimTime) -> String {
    format!("At {at} {event}.")
}

/// Follows the line of a read that was not stale. Its replica may be.
pub const FRESH_READ: &str = "That read missed no write that was acknowledged before it began.";

/// How a replica comes to hold the writes that it misses.
#[derive(Debug, Clone, PartialEq)]
pub enum RepairPlan {
    /// Without any command, after this time.
    ByItself(SimDuration),
    /// The smallest set of commands that helps, and the time until then.
    Commands(Vec<Command>, SimDuration),
    /// Only a new write would help.
    Nothing,
}

pub fn repair_text(repair: &RepairPlan, names: &DisplayNames) -> String {
    let fix = match repair {
        RepairPlan::Nothing => "only a new write; nothing else that was tried does".into(),
        RepairPlan::ByItself(after) => format!("time alone, in {after}"),
        RepairPlan::Commands(all, SimDuration::ZERO) => commands_text(all, names),
        RepairPlan::Commands(all, after) => {
            format!("{}; then it takes {after}", commands_text(all, names))
        }
    };
    format!("What will fix it: {fix}.")
}

/// Commands that a user can give to repair replicas.
pub fn commands_text(commands: &[Command], names: &DisplayNames) -> String {
    let text = |command: &Command| match command {
        Command::Heal(_) => "heal the partition".into(),
        Command::Fault(fault, node) => format!("{} {}", fault.info().name, names.node(*node)),
        Command::Repair(Some(node)) => format!("repair {} now", names.node(*node)),
        Command::Promote(node, _) => format!("promote {}", names.node(*node)),
        Command::Repair(None) => "repair each replica".into(),
        Command::Message {
            fault: MessageFault::Deliver,
            ..
        } => "deliver the message that you hold".into(),
        Command::SetLink { .. } => "let no link lose anything".into(),
        Command::Admin(node, order) => order_text(names.node(*node), *order, names).0,
        other => other.name().to_owned(),
    };
    commands.iter().map(text).collect::<Vec<_>>().join(", ")
}

/// The price of a change of the preset. Only SQL databases have more than `failed`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ChangeCost {
    /// Additional operations that would have failed.
    pub failed: u64,
    /// The time of the slowest write, if it is longer than without the change.
    pub slowest_write: Option<SimDuration>,
    /// The same for reads.
    pub slowest_read: Option<SimDuration>,
    /// Additional reads that the primary would have answered.
    pub reads_at_primary: u64,
}

impl ChangeCost {
    /// In brackets after the change; empty if it costs nothing.
    fn text(self) -> String {
        let count = |count: u64, noun| (count > 0).then(|| pluralize(count, noun));
        let parts = [
            count(self.failed, "more operation")
                .map(|operations| format!("{operations} would have failed")),
            self.slowest_write
                .map(|took| format!("a write takes up to {took}")),
            self.slowest_read
                .map(|took| format!("a read takes up to {took}")),
            count(self.reads_at_primary, "more read")
                .map(|reads| format!("the primary answers {reads}")),
        ];
        let parts: Vec<String> = parts.into_iter().flatten().collect();
        if parts.is_empty() {
            String::new()
        } else {
            format!(" ({})", parts.join(", "))
        }
    }
}

/// What one change of the preset would have done.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChangeResult {
    Prevented(ChangeCost),
    /// Only because the operation itself would have failed.
    Refused,
    /// Only because one of two writes in conflict would have failed.
    RefusedOneOfTwo,
    /// The same anomaly happens.
    Same,
}

/// Changes of the preset by what each would have done.
pub fn prevention_lines(tried: &[(&str, ChangeResult)]) -> Vec<String> {
    let openings = [
        (
            ChangeResult::Prevented(ChangeCost::default()),
            "What would have prevented it",
        ),
        (
            ChangeResult::Refused,
            "These would only have made the operation itself fail",
        ),
        (
            ChangeResult::RefusedOneOfTwo,
            "These would only have made one of the two writes fail",
        ),
        (ChangeResult::Same, "These would not have helped"),
    ];
    let text = |(change, result): &(&str, ChangeResult)| match result {
        ChangeResult::Prevented(cost) => format!("{change}{}", cost.text()),
        _ => (*change).to_owned(),
    };
    let line = |(kind, opening): (ChangeResult, &str)| {
        let alike = tried
            .iter()
            .filter(|(_, result)| discriminant(result) == discriminant(&kind));
        let texts: Vec<String> = alike.map(text).collect();
        (!texts.is_empty()).then(|| format!("{opening}: {}.", texts.join("; ")))
    };
    openings.into_iter().filter_map(line).collect()
}

/// What a message would do if it arrived now.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DeliveryEffect {
    /// What its replica shows of a key would change.
    Changes {
        key: KeyId,
        from: String,
        to: String,
    },
    /// These acknowledged writes would be lost.
    Loses(Vec<String>),
    /// Every replica of every key would hold the same.
    AllAgree,
    /// A client would have its answer.
    Answers(String),
    /// It would be kept as a hint for a replica that cannot be reached.
    KeptFor(NodeId),
    /// Its replica is down, so it would be dropped.
    FindsDown(NodeId),
    /// For its replica to thaw, or for an earlier write.
    Waits,
}

/// All that a message would do; a change names its key unless that is `focus`.
pub fn delivery_text(effects: &[DeliveryEffect], focus: KeyId, names: &DisplayNames) -> String {
    let text = |effect: &DeliveryEffect| match effect {
        DeliveryEffect::Changes { key, from, to } if *key == focus => {
            format!("{from} becomes {to}")
        }
        DeliveryEffect::Changes { key, from, to } => {
            format!("{}: {from} becomes {to}", names.key(*key))
        }
        DeliveryEffect::Loses(values) => format!("{} is lost", values.join(" and ")),
        DeliveryEffect::AllAgree => "all agree".into(),
        DeliveryEffect::Answers(client) => format!("{client} has an answer"),
        DeliveryEffect::KeptFor(node) => format!("kept as a hint for {}", names.node(*node)),
        DeliveryEffect::FindsDown(node) => format!("finds {} down", names.node(*node)),
        DeliveryEffect::Waits => "waits there".into(),
    };
    if effects.is_empty() {
        return "changes nothing".into();
    }
    effects.iter().map(text).collect::<Vec<_>>().join(", ")
}

/// Why a script that waits until replicas agree would wait for ever; a `setting` lets them compare by themselves.
pub fn endless_wait_text(
    missing: Option<(&str, String)>,
    steps: &[String],
    setting: Option<&str>,
) -> String {
    let missing = missing.map_or_else(String::new, |(node, text)| {
        format!(" {node} stays behind. {text}")
    });
    let steps = match steps {
        [] => String::new(),
        steps => format!(" Put {} before this step.", steps.join(" and ")),
    };
    let setting = setting.map_or_else(String::new, |setting| {
        format!(" Or let the replicas compare by themselves: `{setting}`.")
    });
    format!("this would wait for ever.{missing}{steps}{setting} Given up")
}
