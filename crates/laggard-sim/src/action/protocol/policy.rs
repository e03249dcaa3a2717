//! The questions that the rest of the program asks of any protocol.

use crate::{
    action::{
        OperationKind, PromotionMethod,
        level::{ConsistencyLevel, LevelError, LevelUsage},
    },
    base::{NodeId, SimDuration},
    data::ConflictResolution,
};

/// The message of an error in a preset, and its help.
pub type ErrorText = (&'static str, &'static str);

/// The rules of one protocol. The defaults are those of protocols with one order of writes.
pub trait ProtocolPolicy {
    fn as_policy(&self) -> &(dyn ProtocolPolicy + 'static)
    where
        Self: Sized + 'static,
    {
        self
    }

    /// Whether replicas are equals: each takes writes, and any two can compare what they hold, and repair it.
    fn has_no_leader(&self) -> bool {
        false
    }

    /// The name of the replica that takes writes, in singular and plural; `None` if every replica does.
    fn leader_roles(&self) -> Option<(&'static str, &'static str)>;

    fn leader_role(&self) -> Option<&'static str> {
        Some(self.leader_roles()?.0)
    }

    /// Whether these settings mean anything under it.
    fn supports(&self, settings: SettingGroup) -> bool;

    /// False for a setting of this protocol that this system lacks; `key` is its name in presets.
    fn has_key(&self, _key: &str) -> bool {
        true
    }

    /// The resolution of concurrent versions; `None` if the key decides.
    fn conflicts(&self) -> Option<ConflictResolution> {
        Some(ConflictResolution::LogOrder)
    }

    /// Fails if the protocol has no such `level`. The cluster checks the number of replicas.
    fn check_level(
        &self,
        level: ConsistencyLevel,
        _operation: OperationKind,
    ) -> Result<(), LevelError> {
        level.reject_freshness()
    }

    /// The error and help for a preset that uses `level` in this way; `None` if that is allowed.
    fn level_error(&self, _level: ConsistencyLevel, _used: LevelUsage) -> Option<ErrorText> {
        None
    }

    /// The error and help for a script with a setting that this protocol lacks; `None` if they depend on the setting.
    fn settings_error(&self) -> Option<ErrorText> {
        None
    }

    /// Why this way to promote a replica is impossible here, and what to write instead.
    fn promotion_error(&self, _how: PromotionMethod) -> Option<ErrorText> {
        None
    }

    /// True if one primary orders the writes and answers for them, and may lose its role without knowing it.
    fn has_primary(&self) -> bool {
        false
    }

    /// The number of replicas that must store a write of a client at `node`; `None` if its level decides.
    fn write_quorum(&self, _node: NodeId) -> Option<u16> {
        None
    }

    /// True if two replicas may take themselves for the leader.
    fn can_split_brain(&self) -> bool {
        self.has_primary()
    }

    /// How long a connection on which writes are streamed outlives a cut; `None` where each message is sent once.
    fn connection_timeout(&self) -> Option<SimDuration> {
        None
    }

    /// Whether a replica that was frozen drops what waited for longer than a client does.
    fn drops_expired_requests(&self) -> bool {
        false
    }

    /// True if a replica that thaws executes the requests that clients sent it meanwhile.
    fn keeps_requests_while_frozen(&self) -> bool {
        false
    }

    /// True if a replica can judge the condition of a conditional write.
    fn has_conditional_writes(&self) -> bool {
        self.has_primary()
    }

    /// What of a replica's data outlives a crash.
    fn durability(&self) -> Durability {
        Durability::Journal
    }

    /// True if a replica that lost writes in a crash continues under a new actor id.
    fn changes_actor_after_crash(&self) -> bool {
        self.has_no_leader() && self.durability() != Durability::Journal
    }

    /// The longest time in which periodic work notices a change and acts on it, without the delays of messages. It
    /// bounds the look-ahead that tells whether a run has settled.
    fn reaction_time(&self) -> SimDuration;
}

/// Settings of the whole cluster that mean something under some protocols only.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SettingGroup {
    /// N.
    Copies,
    /// Levels, and what repairs.
    Levels,
    /// The number of good replicas that a write needs, and the lag of a good replica.
    GoodReplicas,
    /// How long standbys take to apply writes, and which of them are synchronous.
    Standbys,
}

/// What of a replica's data outlives a crash.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Durability {
    /// Everything (MongoDB's journal; Redis with an append-only file synced at every write).
    #[default]
    Journal,
    /// What the last snapshot holds (Redis by default: `save 3600 1`).
    Snapshot { every: SimDuration },
}
