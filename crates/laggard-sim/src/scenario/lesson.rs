//! What a scenario says about teaching: its place in the course, and what the phones of a class may
//! do.

use serde::{Deserialize, Serialize};

/// The part of a scenario that makes it a lesson of the course.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lesson {
    /// How many minutes the lesson takes in a class.
    pub minutes: u32,
    /// What a student can predict afterwards. It continues the words "you can predict".
    pub predict: String,
    /// The rule to remember, in a line or two.
    pub rule: String,
    /// The terms that the lesson introduces.
    pub terms: Vec<String>,
    /// What the rule does not guarantee.
    pub beyond: Option<String>,
}

/// What the screen draws for the audience of a script.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Drawing {
    /// The usual picture of the replicas.
    #[default]
    Replicas,
    /// The message diagram, which shows who sent what to whom. The screen draws its brief form.
    Messages,
    /// The message diagram in its brief form, also in a figure that has room for the full one.
    BriefMessages,
    /// The message diagram in its full form, which scrolls if it does not fit.
    FullMessages,
    /// The message diagram, with the Lamport clock of each event.
    LamportClocks,
    /// The message diagram, with the vector clock of each event.
    VectorClocks,
    /// The version vectors of the latest writes, compared with that of the newest.
    VersionVectors,
    /// The latest merge of two replicas' states.
    Merge,
    /// The rounds that gossip needs, here and in clusters of other sizes.
    Rounds,
    /// The hashes and keys that the next exchange of anti-entropy sends.
    Exchange,
    /// The reads and writes of each client, as bars from the request to the answer.
    Operations,
    /// The stale reads, lost writes, failures, latency and replication lag over time.
    Metrics,
}

impl Drawing {
    /// Returns true for the message diagram, with or without clocks.
    pub fn is_diagram(self) -> bool {
        matches!(
            self,
            Self::Messages | Self::BriefMessages | Self::FullMessages
        ) || self.has_clocks()
    }

    /// Returns true for the drawings that label the events of the message diagram.
    pub fn has_clocks(self) -> bool {
        matches!(self, Self::LamportClocks | Self::VectorClocks)
    }
}

/// The tab on which the screen opens.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum OpeningView {
    /// The value of each replica, and the messages in flight.
    Replicas,
    /// What each client did, and which value each replica held when.
    Timeline,
    /// The table of operations and events.
    Events,
    /// The chart of stale reads, lost writes, failures, latency and lag.
    Metrics,
}

/// What the phones of a class may change.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum PhoneAccess {
    /// Phones only vote.
    Votes,
    /// Each phone writes offered values to a key of its own, and its reads do not affect the run.
    /// The script runs as it does without phones.
    #[default]
    OwnKey,
    /// Phones are clients of the run on the screen, and write only values that laggard offers. They
    /// may change what the script's reads return, and so break its claims.
    Offered,
    /// Like `offered`, but the screen shows any key and any value that a student types.
    Shared,
}

impl PhoneAccess {
    /// Returns true if phones are clients of the run on the screen.
    pub fn joins_run(self) -> bool {
        matches!(self, Self::Offered | Self::Shared)
    }
}
