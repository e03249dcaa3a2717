//! Why a replica has its value, and what will repair it.
//!
//! No sentence here names a key of the keyboard, because the command line and HTTP print them too.

use laggard_sim::{
    DisplayNames, KeyId, NodeId, SimDuration, SimTime, action::Command, cache::CacheCommand,
    data::Version,
};
use laggard_support::text::{join, pluralize};

use super::{
    commands::{advice_text, commands_text},
    in_prose,
    text::{literal, prose_list, short_duration},
};
use crate::conflicts::VersionConflict;

/// The state of one key at one replica.
#[derive(Debug)]
pub enum ReplicaFinding<'a> {
    /// The replica keeps no copy of the key.
    NoCopy {
        /// The replicas that do.
        owners: Vec<NodeId>,
    },
    /// The replica has a copy of the key, but owns it no longer or not yet.
    UnreadCopy {
        /// The replicas that own it.
        owners: Vec<NodeId>,
    },
    /// The replica has been removed from the cluster.
    HasLeft,
    /// The replica and another one hold concurrent writes.
    Conflict {
        /// The version at this replica.
        here: &'a Version,
        /// The other replica.
        other: NodeId,
        /// The version at the other replica.
        there: &'a Version,
    },
    /// The program shows concurrent writes at the replica and at another one.
    Undecided(&'a VersionConflict),
    /// The replica lost its disk.
    LostDisk,
    /// The replica lacks acknowledged writes.
    Stale {
        /// The number of writes that it lacks.
        versions: u64,
        /// The time for which it has been stale.
        time: SimDuration,
    },
    /// The replica lacks acknowledged writes, but may have had them until it lost data.
    StaleSinceGap {
        /// The number of writes that it lacks.
        versions: u64,
        /// The age of the oldest of them.
        age: SimDuration,
    },
    /// The replica has every acknowledged write that is not lost.
    Complete,
    /// The same holds for this key, but not for another one.
    CompleteKey,
}

impl ReplicaFinding<'_> {
    /// Returns the finding about `key` at `node` as a sentence.
    pub fn text(&self, node: NodeId, key: KeyId, names: &DisplayNames) -> String {
        let title = names.title(node);
        let node = names.node(node);
        let key = names.key(key);
        let of_key = if names.key_count() > 1 {
            format!(" for {key}")
        } else {
            String::new()
        };
        let quoted = |version: &Version| {
            if version.value.is_tombstone() {
                "a deletion".to_owned()
            } else {
                literal(&version.value, &version.value.to_string())
            }
        };
        match self {
            Self::NoCopy { owners } => {
                format!(
                    "Replica {node} does not store {key}, whose replicas are {}.",
                    prose_list(names.nodes(owners).into_iter(), usize::MAX)
                )
            }
            Self::UnreadCopy { owners } => format!(
                "Replica {node} has a copy of {key} but does not own it. The owners are {}.",
                prose_list(names.nodes(owners).into_iter(), usize::MAX)
            ),
            Self::HasLeft => {
                format!(
                    "Replica {node} has left the cluster and no longer exchanges writes with it."
                )
            }
            Self::Conflict { here, other, there } => format!(
                "{title} {node} is IN CONFLICT{of_key}: it holds {} ({}), {} holds {} ({}), and neither is known to be based on the other.",
                quoted(here),
                names.version(here.name()),
                in_prose(names.node(*other)),
                quoted(there),
                names.version(there.name())
            ),
            Self::Undecided(VersionConflict { here, with, there }) => format!(
                "{title} {node} holds {}, but {} holds {}.",
                quoted(here),
                names.node(*with),
                quoted(there)
            ),
            Self::LostDisk => {
                format!("Replica {node} has no data for {key}, because it lost its disk.")
            }
            Self::Stale {
                versions,
                time: SimDuration::ZERO,
            }
            | Self::StaleSinceGap {
                versions,
                age: SimDuration::ZERO,
            } => format!(
                "{title} {node} is STALE{of_key}: it has just fallen behind and is missing {}.",
                pluralize(*versions, "version")
            ),
            Self::StaleSinceGap { versions, age } => format!(
                "{title} {node} is STALE{of_key}: it is missing {}, and the oldest missing write is {} old.",
                pluralize(*versions, "version"),
                short_duration(*age)
            ),
            Self::Stale { versions, time } => {
                format!(
                    "{title} {node} is STALE{of_key}: it has been behind for {} and is missing {}.",
                    short_duration(*time),
                    pluralize(*versions, "version")
                )
            }
            Self::CompleteKey => format!(
                "{title} {node} has every acknowledged write of {key} that has not been lost."
            ),
            Self::Complete => {
                format!("{title} {node} has every acknowledged write that has not been lost.")
            }
        }
    }
}

/// Returns the sentence for a read that was not an anomaly. `event` is its line in the event list.
pub fn read_text(event: &str, at: SimTime) -> String {
    format!("At {at} {event}.")
}

/// The sentence that follows [`read_text`] if the read was fresh. Its replica may still be stale.
pub const FRESH_READ: &str = "That read does not count as stale.";

/// Why the store no longer has a version that the cache has served.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum OutlivedBy {
    /// The store has lost the write.
    Loss,
    /// The key has expired at all its replicas.
    Expiry,
}

/// Returns the sentence for a read that got `write` from the cache, although the store no longer
/// has it.
pub(crate) fn outlived_text(cause: OutlivedBy, write: &str) -> String {
    match cause {
        OutlivedBy::Loss => format!("But the store has lost {write}, and only the cache has it."),
        OutlivedBy::Expiry => {
            format!(
                "But {write} has expired in the store, and the cache does not know about the \
                 expiry."
            )
        }
    }
}

/// What it takes for a replica to receive the writes that it lacks.
#[derive(Debug, Clone, PartialEq)]
pub enum RepairPlan {
    /// The replica catches up after this time, without any command.
    ByItself(SimDuration),
    /// The smallest set of commands that helps, and the time that the replica then needs.
    Commands(Vec<Command>, SimDuration),
    /// The cache has a stale entry, and would load a stale value again. So its replica must catch
    /// up before the entry is evicted.
    BeforeEviction {
        /// The commands that the replica needs, if any.
        commands: Vec<Command>,
        /// The time that the replica then needs.
        after: SimDuration,
        /// The key to evict.
        key: KeyId,
    },
    /// None of the repairs that were tried helped.
    Nothing,
}

/// Returns a repair plan as a sentence. `provider` gives its commands if the user cannot, and
/// `real_command` is the system's own command for its repair or its forced failover.
pub fn repair_text(
    repair: &RepairPlan,
    provider: Option<&str>,
    real_command: Option<&str>,
    names: &DisplayNames,
) -> String {
    let steps_text = |commands: &[Command]| {
        let steps = commands
            .iter()
            .map(|command| match (command, real_command) {
                (Command::Repair(_) | Command::Promote(..), Some(words)) => {
                    format!("{} ({words})", advice_text(command, names))
                }
                _ => advice_text(command, names),
            });
        join(steps, ", ")
    };
    let fix = match repair {
        RepairPlan::Nothing => return "No way was found to recover once this has happened.".into(),
        RepairPlan::ByItself(after) => format!("wait {}", wait_text(*after)),
        RepairPlan::Commands(all, SimDuration::ZERO) => steps_text(all),
        RepairPlan::Commands(all, after) => {
            format!("{}, and then wait {}", steps_text(all), wait_text(*after))
        }
        RepairPlan::BeforeEviction {
            commands,
            after,
            key,
        } => {
            let mut steps = Vec::new();
            if !commands.is_empty() {
                steps.push(steps_text(commands));
            }
            if *after > SimDuration::ZERO {
                steps.push(format!("wait {}", wait_text(*after)));
            }
            let eviction = commands_text(&[Command::Cache(CacheCommand::Evict(*key, None))], names);
            format!("{}, and only then {eviction}", steps.join(", "))
        }
    };
    match provider {
        Some(provider) => format!("To recover, wait for {provider} to {fix}."),
        None => format!("To recover, {fix}."),
    }
}

/// Rounds a wait up to whole milliseconds, because a shorter one would not be enough.
fn wait_text(wait: SimDuration) -> String {
    let millisecond = SimDuration::millis(1).as_nanos();
    SimTime(wait.as_nanos().next_multiple_of(millisecond)).to_string()
}

/// What a message would do if it arrived now.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DeliveryEffect {
    /// The value of a key at the receiver would change.
    Changes {
        /// The key.
        key: KeyId,
        /// The value before the delivery.
        from: String,
        /// The value after the delivery.
        to: String,
    },
    /// These acknowledged writes would be lost.
    Loses(Vec<String>),
    /// The replicas would agree on every key.
    AllAgree,
    /// This client would receive its answer.
    Answers(String),
    /// The message's write would be kept as a hint for a replica that cannot be reached.
    KeptFor(NodeId),
    /// The message would be dropped, because its receiver is down.
    FindsDown(NodeId),
    /// The message would wait until its receiver thaws, or until an earlier write arrives.
    Waits,
}

/// Lists the effects of delivering a message. A change names its key, unless that key is `focus`.
pub fn delivery_text(effects: &[DeliveryEffect], focus: KeyId, names: &DisplayNames) -> String {
    if effects.is_empty() {
        return "changes nothing".into();
    }
    join(
        effects
            .iter()
            .map(|effect| effect_text(effect, focus, names)),
        ", ",
    )
}

fn effect_text(effect: &DeliveryEffect, focus: KeyId, names: &DisplayNames) -> String {
    match effect {
        DeliveryEffect::Changes { key, from, to } if *key == focus => {
            format!("{from} becomes {to}")
        }
        DeliveryEffect::Changes { key, from, to } => {
            format!("{}: {from} becomes {to}", names.key(*key))
        }
        DeliveryEffect::Loses(values) => format!("{} is lost", values.join(" and ")),
        DeliveryEffect::AllAgree => "all agree".into(),
        DeliveryEffect::Answers(client) => format!("answers {client}"),
        DeliveryEffect::KeptFor(node) => format!("kept as a hint for {}", names.node(*node)),
        DeliveryEffect::FindsDown(node) => format!("finds {} down", names.node(*node)),
        DeliveryEffect::Waits => "waits there".into(),
    }
}

/// A replica that will not catch up by itself.
#[derive(Debug)]
pub struct ReplicaBehind<'a> {
    /// The name of the replica.
    pub name: &'a str,
    /// The sentences that say why.
    pub reason: String,
}

/// Explains why a script would wait for ever for the replicas to agree.
///
/// `steps` would repair the replica that stays `behind`, and `setting` would make the replicas
/// repair each other.
pub fn endless_wait_text(
    behind: Option<ReplicaBehind<'_>>,
    steps: &[String],
    setting: Option<&str>,
) -> String {
    let behind = behind.map_or_else(String::new, |ReplicaBehind { name, reason }| {
        format!(" {name} remains behind. {reason}")
    });
    let steps = match steps {
        [] => String::new(),
        steps => format!(" Put {} before this step.", steps.join(" and ")),
    };
    let setting = setting.map_or_else(String::new, |setting| {
        format!(" Alternatively, let the replicas repair each other with `{setting}`.")
    });
    format!("this would wait for ever.{behind}{steps}{setting} The run gave up")
}
