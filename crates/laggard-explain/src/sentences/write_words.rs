//! Phrases that captions and explanations share. They say what a write wrote, and where its copy
//! is.

use laggard_run::check::AbsenceCause;
use laggard_sim::{DropReason, SimDuration, SimTime, data::Version, scenario::DEFAULT_CLIENT};
use laggard_support::text::capitalize;

use super::{absence::absence_clause, text::short_duration};

/// A list with more names than this gives only their number.
pub(super) const MAX_LISTED_NAMES: usize = 3;

/// What a write does to its key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WriteKind {
    /// It stores a plain value.
    Value,
    /// It deletes the key.
    Deletion,
    /// A change of a counter or a set.
    Update,
}

/// A write as sentences name it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WriteWords {
    /// The name of the writer.
    pub client: String,
    /// The replica that the client asked.
    pub replica: String,
    /// What the write does to its key.
    pub kind: WriteKind,
    /// The shortened value or update. For a deletion, the name of the key.
    pub text: String,
    /// The whole value, which decides its colour.
    pub value: String,
    /// The name of the key.
    pub key: String,
    /// The shortened value or update, in quotation marks unless it is a number or a set.
    pub literal: String,
    /// The number of its version, if that is known.
    pub number: Option<u32>,
}

impl WriteWords {
    /// Returns what the client did, for an acknowledged write: `saved green`.
    pub fn saved(&self) -> String {
        match self.kind {
            WriteKind::Value => format!("saved {}", self.text),
            WriteKind::Deletion => format!("deleted {}", self.text),
            WriteKind::Update => format!("saved \"{}\"", self.text),
        }
    }

    /// Returns what the client did, whatever the answer was: `wrote green`.
    pub fn wrote(&self) -> String {
        match self.kind {
            WriteKind::Value => format!("wrote {}", self.text),
            WriteKind::Deletion | WriteKind::Update => self.saved(),
        }
    }

    /// Returns `green`, `the deletion` or `the update`.
    pub fn noun(&self) -> String {
        match self.kind {
            WriteKind::Value => self.text.clone(),
            WriteKind::Deletion => "the deletion".into(),
            WriteKind::Update => "the update".into(),
        }
    }

    /// Returns the write for a sentence without colours: `color = "green"`, `the deletion of color`
    /// or `the update "+1"`.
    pub(crate) fn in_full(&self) -> String {
        match self.kind {
            WriteKind::Value => format!("{} = {}", self.key, self.literal),
            WriteKind::Deletion => format!("the deletion of {}", self.key),
            WriteKind::Update => format!("the update {}", self.literal),
        }
    }

    /// Returns `version 2`, or the noun of a write that has no version.
    pub fn version(&self) -> String {
        match self.number {
            Some(number) if self.kind != WriteKind::Update => format!("version {number}"),
            _ => self.noun(),
        }
    }
}

/// The state of the copy of a write that is meant for one replica.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CopyState {
    /// It is in flight, and arrives after this time.
    InFlight(SimDuration),
    /// Anti-entropy carries it, perhaps by another link than the first copy, and it arrives after this
    /// time.
    Gossiped(SimDuration),
    /// A message with it is due after this time, but it is unknown when the replica gets the write.
    Due(SimDuration),
    /// A partition is in its way.
    BehindPartition,
    /// The cut of a single link is in its way.
    BehindCutLink,
    /// It is in flight, and the link will lose it.
    WillBeLost,
    /// The user holds the message.
    HeldByUser,
    /// It was dropped, for this reason and at this time.
    Dropped(DropReason, SimTime),
    /// The replication job that will bring it broke off, and resumes after this time.
    JobWaits(SimDuration),
    /// The replica has crashed.
    ReceiverDown,
    /// The replica is frozen.
    ReceiverFrozen,
    /// A standby has the write in its log, but has not applied it yet.
    NotApplied,
    /// The primary has the write, and hides it until its commit has finished.
    Uncommitted,
    /// It has arrived, and waits for a write on which it depends.
    HeldBack,
    /// It has arrived, and the conflict rule prefers the replica's own value.
    Overridden,
    /// The replica has the write. The time is that of its arrival, if the run remembers it.
    CaughtUp(Option<SimTime>),
    /// No copy is in flight, and the replica lacks the write for this reason.
    Absent(AbsenceCause),
    /// The write has reached the replica's program, which shows something else.
    NotShown,
    /// The write has not reached the replica's program since its start, and no copy is in flight.
    NotReceived,
    /// The replica lacks the write, and nothing more is known.
    Missing,
}

impl CopyState {
    /// Says where the copy of `write` for `replica` is.
    pub fn text(self, write: &WriteWords, replica: &str) -> String {
        let version = write.version();
        match self {
            Self::InFlight(left) => {
                format!(
                    "{} reaches {replica} in {}.",
                    capitalize(&version),
                    short_duration(left)
                )
            }
            Self::Gossiped(left) => {
                format!(
                    "Anti-entropy brings {version} to {replica} in {}.",
                    short_duration(left)
                )
            }
            Self::Due(left) => format!("A copy is due at {replica} in {}.", short_duration(left)),
            Self::BehindPartition => format!("A partition blocks the message to {replica}."),
            Self::BehindCutLink => format!("A cut link blocks the message to {replica}."),
            Self::WillBeLost => format!("The link will lose the message to {replica}."),
            Self::HeldByUser => format!("You are holding the message to {replica}."),
            Self::Dropped(DropReason::Partition(_), _) => {
                format!("The partition kept the write from reaching {replica}.")
            }
            Self::Dropped(DropReason::Lost, _) => {
                format!("The link lost the message to {replica}.")
            }
            Self::Dropped(DropReason::Down, _) => {
                format!("{replica} was down when the write arrived.")
            }
            Self::Dropped(DropReason::InboxFull | DropReason::Expired, _) => {
                format!("{replica} dropped the write while it was frozen.")
            }
            Self::Dropped(DropReason::NoMember, _) => {
                format!("{replica} refused a write from a replica that has left.")
            }
            Self::JobWaits(left) => format!(
                "Replication to {replica} was interrupted and resumes in {}.",
                short_duration(left)
            ),
            Self::ReceiverDown => format!("{replica} is down and lacks {version}."),
            Self::ReceiverFrozen => format!("{replica} is frozen and lacks {version}."),
            Self::NotApplied => {
                format!("{replica} has received {version} but has not applied it yet.")
            }
            Self::Uncommitted => {
                format!("{replica} hides {version} until its commit has finished.")
            }
            Self::HeldBack => {
                format!("{replica} holds {version} back until an earlier write arrives.")
            }
            Self::Overridden => {
                format!("The conflict rule prefers the value at {replica} to {version}.")
            }
            Self::CaughtUp(_) => format!("{replica} has since caught up."),
            Self::Absent(cause) => format!("{}.", absence_clause(cause, replica)),
            Self::NotShown => {
                format!("{replica} has received {version}, but its program does not show it.")
            }
            Self::NotReceived => {
                format!("No message with {version} has reached {replica} since it started.")
            }
            Self::Missing => format!("{replica} lacks {version}."),
        }
    }
}

/// How replicas decide between two concurrent writes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConflictRule {
    /// The write with the later timestamp is kept.
    LastWriteWins,
    /// Both writes are kept.
    Siblings,
    /// One revision is shown, and the other one is kept hidden.
    Winner,
    /// The leader's log decides.
    LogOrder,
    /// A user's program decides, by a rule that is unknown.
    Opaque,
}

impl ConflictRule {
    /// Says what the rule will do with two writes.
    pub fn text(self, one: &Version, other: &Version) -> &'static str {
        match self {
            Self::LastWriteWins
                if (one.stamp.time, one.stamp.count) == (other.stamp.time, other.stamp.count) =>
            {
                "The timestamps are equal, so the value decides."
            }
            Self::LastWriteWins => "The later timestamp will win.",
            Self::Siblings => "Both are kept as siblings.",
            Self::Winner => "One will show, and the other is kept hidden.",
            Self::Opaque => "The program decides which one stays.",
            Self::LogOrder => "Only one of the logs can survive.",
        }
    }

    /// Works like [`Self::text`] for more than two writes.
    pub(crate) fn text_of_many(self) -> &'static str {
        match self {
            Self::LastWriteWins => "The latest timestamp will win.",
            Self::Siblings => "All are kept as siblings.",
            Self::Winner => "One will show, and the others are kept hidden.",
            Self::Opaque => "The program decides which one stays.",
            Self::LogOrder => "Only one of the logs can survive.",
        }
    }
}

/// Returns the label of an update that a counter includes `count` times, which is at least two.
pub fn times_label(count: usize) -> &'static str {
    const LABELS: [&str; 8] = [
        "TWICE", "3 TIMES", "4 TIMES", "5 TIMES", "6 TIMES", "7 TIMES", "8 TIMES", "9 TIMES",
    ];
    LABELS.get(count.saturating_sub(2)).unwrap_or(&"10+ TIMES")
}

/// Returns `a, b and c`, or `5 replicas` for more than three.
pub fn name_list(names: &[String]) -> String {
    match names {
        [] => "no replica".into(),
        [one] => one.clone(),
        [first @ .., last] if names.len() <= MAX_LISTED_NAMES => {
            format!("{} and {last}", first.join(", "))
        }
        _ => format!("{} replicas", names.len()),
    }
}

/// Works like [`super::in_prose`] for a [`name_list`].
pub(crate) fn replicas_in_prose(names: &[String]) -> String {
    if names.iter().any(|name| name.chars().count() == 1) {
        introduced_replicas(names)
    } else {
        name_list(names)
    }
}

/// Returns `Replica oslo` or `Replicas a and b`, for the start of a sentence.
pub(crate) fn replicas_subject(names: &[String]) -> String {
    capitalize(&introduced_replicas(names))
}

/// Returns `replica oslo`, `replicas a and b` or `5 replicas`.
pub(crate) fn introduced_replicas(names: &[String]) -> String {
    match names.len() {
        1 => format!("replica {}", name_list(names)),
        2..=MAX_LISTED_NAMES => format!("replicas {}", name_list(names)),
        _ => name_list(names),
    }
}

/// Returns true for the client that is called you, at the start of a sentence or within one.
/// Sentences about it are in the second person.
pub fn is_second_person(client: &str) -> bool {
    mid_sentence(client) == DEFAULT_CLIENT
}

/// Returns `Ann's`, or `Your` for the client that is called you.
pub fn possessive(client: &str) -> String {
    match client {
        "You" => "Your".into(),
        "you" => "your".into(),
        _ => format!("{client}'s"),
    }
}

/// Returns a client's name or its possessive for the middle of a sentence.
pub fn mid_sentence(name: &str) -> &str {
    match name {
        "You" => "you",
        "The workload" => "the workload",
        "The workload's" => "the workload's",
        "Your" => "your",
        name => name,
    }
}

#[cfg(test)]
mod tests {
    use super::{mid_sentence, possessive};

    #[test]
    fn the_client_that_is_called_you_has_no_apostrophe() {
        assert_eq!(possessive("Ann"), "Ann's");
        assert_eq!(possessive("You"), "Your");
        assert_eq!(possessive("you"), "your");
        assert_eq!(mid_sentence(&possessive("You")), "your");
    }
}
