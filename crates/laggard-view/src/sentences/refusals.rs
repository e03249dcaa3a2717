//! The messages that say why a key press had no effect.

use laggard_sim::action::NodeStatus;
use thiserror::Error;

/// The reason why a key of the keyboard did nothing. Strings are names as the screen shows them.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
#[expect(missing_docs, reason = "the message of each variant describes it")]
pub enum Refusal {
    #[error("this needs two replicas, and the cluster has one")]
    SingleReplica,
    #[error("there is no replica {number}; the last one is {count}")]
    NoSuchReplica { count: usize, number: usize },
    #[error("there is no partition")]
    NoPartition,
    #[error("a link joins two replicas: choose another one as its other end")]
    LinkToItself,
    #[error("this link takes {0}, which is the limit")]
    LinkLatencyLimit(String),
    #[error("{name} is not {}", .needed.name())]
    NotInStatus { name: String, needed: NodeStatus },
    #[error("{name} is {}{}", .status.name(), recovery_text(*.status))]
    Unavailable { name: String, status: NodeStatus },
    #[error("replicas follow their {0} here: there is nothing to repair by hand")]
    NoRepair(&'static str),
    #[error("this cluster has no primary: any replica takes writes")]
    NoPrimary,
    #[error("each region elects its own leader by majority")]
    RegionsElect,
    #[error("{0} already acts as the primary")]
    AlreadyPrimary(String),
    #[error("a latency of {0} is the limit")]
    LatencyLimit(String),
    #[error("this counter only grows")]
    GrowOnlyCounter,
    #[error("the set is empty here")]
    EmptySet,
    #[error("no message is in flight, and there is no client that could send one")]
    NoMessage,
    #[error("that message is no longer in flight")]
    MessageGone,
    #[error("there is only one key; W writes others: W green key=other")]
    SingleKey,
    #[error("this cluster has no zones")]
    NoZones,
    #[error("no question is open")]
    NoQuestion,
    #[error("there are {0} answers")]
    NoSuchAnswer(usize),
    #[error("mark an answer first: a to e")]
    NoAnswerMarked,
    #[error("nobody has voted yet; a second vote comes after the first")]
    NoVotes,
    #[error("the vote is over; {0} works again after you press n")]
    VoteOver(&'static str),
    #[error("this was the last lesson; :open-preset lists them all")]
    LastLesson,
    #[error("there is no hint for this one")]
    NoHint,
    #[error("this preset has no script")]
    NoScript,
    #[error("a lesson needs its own run; N goes back, and u undoes your last action")]
    LessonKeepsRun,
    #[error("running until {0}; . pauses")]
    Running(String),
    #[error("no branches yet: step back (,) and give a command to start one")]
    NoBranches,
    #[error("nothing is selected to copy")]
    NothingToCopy,
    #[error("no link leads to this moment: {0}")]
    NotRepeatable(String),
    /// The web page lacks this feature.
    #[error("a web page cannot do this. Install laggard for {0}")]
    NeedsNativeProgram(&'static str),
    #[error("nothing is being typed; W takes a value of your own")]
    NothingTyped,
    #[error("there is only one line; left and right move in it")]
    SingleLine,
    #[error("nothing matches; Ctrl-U erases the search, Esc closes")]
    NoMatch,
    #[error("this property was not broken: there is no moment to go to")]
    NothingBroken,
    #[error("{key} does nothing here; {help} shows every key")]
    UnknownKey { key: char, help: String },
    #[error("there is no earlier session: nothing to resume")]
    NothingToResume,
    /// A ready-made message about a mistake in a typed line, or about an error of the system.
    #[error("{0}")]
    Other(String),
}

impl<T: Into<String>> From<T> for Refusal {
    fn from(text: T) -> Self {
        Self::Other(text.into())
    }
}

/// Returns the key that brings a replica with this status up again, as the end of a sentence.
fn recovery_text(status: NodeStatus) -> &'static str {
    match status {
        NodeStatus::Up => "",
        NodeStatus::Crashed => "; C restarts it",
        NodeStatus::Frozen => "; C thaws it",
    }
}
