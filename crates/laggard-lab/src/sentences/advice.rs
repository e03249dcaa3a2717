//! Advice on what to try next, as one sentence that begins with the keys to press. The caller
//! shortens names and values, so that the sentence fits a row of 78 columns.

use Tip::{
    AdministerDatabase, AwaitFailover, AwaitPatroni, BeginLesson, CancelCommit, ContinueScript,
    DeliverHeldMessage, ExplainStaleRead, FindLoss, FirstWrite, Follow, Heal, HealAndCompare,
    HealForStrong, HealOrWrite, InspectFalseBelief, Isolate, IsolateAndWatch, Promote,
    PromoteBeyond, ReachWriteRegion, ReadBeforeCatchUp, ReadInRegion, ReadRouted, Reconnect,
    Recover, Repair, ReplaceData, ReplaceMachine, RestartOne, RestoreLinks, Run, RunUntilAgreed,
    StopLoss, SwitchBranch, TryFaults, WriteAcross, WriteAgain, WriteAlone, WriteAtIsolated,
    WriteAtPrimary, WriteBeforeHeal, WriteForwarded, WriteInPartition, WriteInPast,
    WriteOnThisSide, WriteThenRead, WriteToBound, WriteWithMajority,
};
use laggard_sim::{
    SimDuration,
    action::{NodeFault, ReadConsistency},
};
use laggard_support::text::pluralize;

/// The next thing to try.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Advice {
    /// The index and name of the replica to select first, or `None` to keep the selection.
    pub select: Option<(usize, String)>,
    /// The action to take.
    pub tip: Tip,
}

/// An action that is worth trying now. A `String` is the name of a replica, unless the variant says
/// otherwise.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Tip {
    /// Start the lesson.
    BeginLesson {
        /// The planned length of the lesson.
        minutes: u32,
    },
    /// Play the next part of the script.
    ContinueScript,
    /// Write at an earlier moment, which starts a branch.
    WriteInPast,
    /// Open the explanation of a stale read.
    ExplainStaleRead,
    /// Bring a replica back up.
    Recover {
        /// The command that does so: a restart or a thaw.
        fault: NodeFault,
        /// The replica that is not up.
        replica: String,
        /// What happens once it is up.
        then: AfterRecovery,
    },
    /// Replace this replica, which cannot restart because it has lost its disk.
    ReplaceMachine(String),
    /// Read as this client, at the replica that its route chooses.
    ReadRouted(String),
    /// Look at a replica that wrongly believes that another one is down.
    InspectFalseBelief {
        /// The replica that holds the belief.
        by: String,
        /// The replica that is in fact up.
        about: String,
    },
    /// Heal the partition, or write while it lasts.
    HealOrWrite,
    /// Heal the partition, and see which of two writes survives.
    HealAndCompare,
    /// Write on the side of the partition that has no write yet.
    WriteOnThisSide(String),
    /// Make the first write during a partition.
    WriteInPartition(String),
    /// Write on the other side of the partition.
    WriteAcross,
    /// Repair a replica that will not catch up by itself.
    Repair(String),
    /// Deliver the message that the user holds.
    DeliverHeldMessage,
    /// Turn the loss of messages off.
    StopLoss,
    /// Heal the partition.
    Heal,
    /// Restore the cut links, if there is no partition into sides.
    RestoreLinks,
    /// Read at a replica while it is stale.
    ReadBeforeCatchUp(String),
    /// Write again, because nothing else makes the replicas agree.
    WriteAgain,
    /// Run until the replicas converge.
    RunUntilAgreed,
    /// Return to the previous branch.
    SwitchBranch,
    /// Step back to the moment at which this value was lost.
    FindLoss(String),
    /// Make the first write. The fields are the write in words, and the replica.
    FirstWrite(String, String),
    /// Read through the cache of a single replica.
    ReadThroughCache,
    /// Write again in a cluster of one replica.
    WriteAlone,
    /// Cut this replica off.
    Isolate(String),
    /// Start the clock.
    Run,
    /// Crash this replica.
    TryFaults(String),

    /// Promote the selected replica, because no primary is up.
    Promote,
    /// Promote the selected replica while this primary is cut off.
    PromoteBeyond(String),
    /// Restart a replica, because all are down.
    RestartOne,
    /// Run until the cluster has a new leader.
    AwaitFailover {
        /// The protocol's word for its leader, such as `primary`.
        role: &'static str,
        /// Whether the members elect the leader. Otherwise monitors promote it.
        by_election: bool,
    },
    /// Write at a primary that still reaches a majority.
    WriteWithMajority {
        /// The primary.
        primary: String,
        /// A replica that is cut off from it.
        far: String,
    },
    /// Write at this primary, which is cut off.
    WriteAtIsolated(String),
    /// Write at the primary, because the other replicas refuse writes.
    WriteAtPrimary,

    /// Write at this SQL primary, and then read at a standby.
    WriteThenRead(String),
    /// Cut this standby off, and watch its lag grow.
    IsolateAndWatch(String),
    /// Administer the database on this server, because it is down.
    AdministerDatabase(String),
    /// Run until Patroni starts or promotes a primary.
    AwaitPatroni,
    /// Cancel the commit that waits at this primary.
    CancelCommit(String),
    /// Start a replica that has given up connecting.
    Reconnect(String),
    /// Point a standby at another primary.
    Follow {
        /// The standby.
        server: String,
        /// The primary that it should follow.
        primary: String,
    },
    /// Replace the data of a standby that cannot follow its primary.
    ReplaceData {
        /// The standby.
        server: String,
        /// The primary whose data it gets.
        primary: String,
    },

    /// Heal the partition, so that writes reach this region.
    ReachWriteRegion(String),
    /// Heal the partition, because strong writes need this region.
    HealForStrong(String),
    /// Write until this region reaches the bound on staleness.
    WriteToBound(String),
    /// Write while this region is cut off.
    WriteBeforeHeal(String),
    /// Write at a replica that forwards the write to this region.
    WriteForwarded(String),
    /// Read in a region that is behind.
    ReadInRegion {
        /// The name of the region.
        region: String,
        /// The level of the read.
        level: ReadConsistency,
        /// The bound on staleness, in versions and in time. It is `None` unless all regions follow
        /// one log.
        bound: Option<(u64, SimDuration)>,
    },
}

/// What a replica does once it is up again.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AfterRecovery {
    /// It handles the messages that waited for it.
    HandlesQueue,
    /// It receives the writes that another replica kept for it.
    GetsHints {
        /// The replica that keeps the hints.
        holder: String,
        /// Whether there is exactly one hint.
        one: bool,
    },
    /// It has no data.
    IsEmpty,
    /// It has the data that was on its disk.
    KeepsDisk,
}

impl Advice {
    /// Returns the name of the command that the advice is about.
    pub fn command(&self) -> &'static str {
        parts(&self.tip).0
    }

    /// Returns the sentence. `key` is the key of [`Self::command`], or `:name` if it has none.
    pub fn text(&self, key: &str) -> String {
        let purpose = parts(&self.tip).1;
        match &self.select {
            Some((index @ 0..9, _)) => format!("Press {}, then {key} to {purpose}.", index + 1),
            Some((_, name)) => format!("At {name}, press {key} to {purpose}."),
            None if key.starts_with(':') => format!("Type {key} to {purpose}."),
            None => format!("Press {key} to {purpose}."),
        }
    }
}

/// Returns the name of the command, and what it is for.
#[expect(clippy::too_many_lines, reason = "one arm for each tip")]
fn parts(tip: &Tip) -> (&'static str, String) {
    const RUN_UNTIL_AGREED: &str = "run-until-converged";
    match tip {
        BeginLesson { minutes } => (
            "tell-on",
            format!(
                "begin the lesson, which takes {}",
                pluralize(u64::from(*minutes), "minute")
            ),
        ),
        ContinueScript => ("tell-on", "continue the script".into()),
        WriteInPast => ("write", "write in the past, which begins a branch".into()),
        ExplainStaleRead => ("explain", "see why that read was stale".into()),
        Recover {
            fault,
            replica,
            then,
        } => {
            let name = fault.info().name;
            let then = match then {
                AfterRecovery::HandlesQueue => String::new(),
                AfterRecovery::GetsHints { holder, one: true } => {
                    format!("; {holder} keeps a hint for it")
                }
                AfterRecovery::GetsHints { holder, .. } => format!("; {holder} keeps hints for it"),
                AfterRecovery::IsEmpty => "; it comes back empty".into(),
                AfterRecovery::KeepsDisk => " from its disk".into(),
            };
            (name, format!("{name} {replica}{then}"))
        }
        ReplaceMachine(replica) => (
            "replace-replica",
            format!("put a new machine in the place of {replica}"),
        ),
        ReadRouted(client) => (
            "read",
            format!("read at the next replica on the route of {client}"),
        ),
        InspectFalseBelief { by, about } => (
            "inspect",
            format!("see that {by} wrongly believes {about} is down"),
        ),
        HealOrWrite => ("heal", "heal, or write and see who gets it".into()),
        HealAndCompare => ("heal", "heal, and see which write survives".into()),
        WriteOnThisSide(at) => ("write", format!("write on this side too, at {at}")),
        WriteInPartition(at) => ("write", format!("write at {at} during the partition")),
        WriteAcross => ("write", "write on that side too".into()),
        Repair(replica) => (
            "repair-now",
            format!("repair {replica}, which will not catch up by itself"),
        ),
        DeliverHeldMessage => ("messages", "deliver the message that you hold".into()),
        StopLoss => ("link-faults", "stop the links from losing messages".into()),
        Heal => ("heal", "heal the partition".into()),
        RestoreLinks => ("heal", "restore every cut link".into()),
        ReadBeforeCatchUp(at) => ("read", format!("read at {at} before it catches up")),
        WriteAgain => (
            "write",
            "write again; nothing else that was tried makes them agree".into(),
        ),
        RunUntilAgreed => (RUN_UNTIL_AGREED, "run until all replicas agree".into()),
        SwitchBranch => ("branches", "return to the branch that you left".into()),
        FindLoss(value) => (
            "step-back",
            format!("step back and see how {value} was lost"),
        ),
        FirstWrite(write, at) => ("write", format!("{write} at {at}")),
        Tip::ReadThroughCache => ("read", "read through the cache".into()),
        WriteAlone => (
            "write",
            "write again; one replica alone never disagrees".into(),
        ),
        Isolate(replica) => (
            "isolate",
            format!("cut {replica} off, then write on both sides"),
        ),
        Run => ("pause", "let time run".into()),
        TryFaults(replica) => ("crash", format!("crash {replica}, then write elsewhere")),
        Promote => ("promote", "promote it, because no primary is up".into()),
        PromoteBeyond(old) => (
            "promote",
            format!("promote it; {old} is cut off, and will not know"),
        ),
        RestartOne => ("restart", "restart a replica; all are down".into()),
        AwaitFailover { role, by_election } => {
            let how = if *by_election {
                "the members may elect"
            } else {
                "the monitors may promote"
            };
            (
                RUN_UNTIL_AGREED,
                format!("keep running; {how} a new {role}"),
            )
        }
        WriteWithMajority { primary, far } => {
            ("write", format!("write at {primary}; {far} will miss it"))
        }
        WriteAtIsolated(primary) => (
            "write",
            format!("write at {primary}, then wait for a failover"),
        ),
        WriteAtPrimary => ("write", "write at the primary; a replica refuses".into()),
        WriteThenRead(primary) => (
            "write",
            format!("write at {primary}, the primary; then read elsewhere"),
        ),
        IsolateAndWatch(server) => (
            "isolate",
            format!("cut {server} off, then write and watch its lag"),
        ),
        AdministerDatabase(server) => (
            "repair-now",
            format!("administer the database on {server}, which is down"),
        ),
        AwaitPatroni => (
            "faster",
            "run faster; Patroni may start or promote a primary".into(),
        ),
        CancelCommit(primary) => (
            "repair-now",
            format!("cancel the commit that waits at {primary}"),
        ),
        Reconnect(server) => ("repair-now", format!("tell {server} to connect again")),
        Follow { server, primary } => ("repair-now", format!("tell {server} to follow {primary}")),
        ReplaceData { server, primary } => (
            "repair-now",
            format!("give {server} the data of {primary}; it is stuck"),
        ),
        ReachWriteRegion(region) => (
            "heal",
            format!("heal; a write here goes to {region}, behind the partition"),
        ),
        HealForStrong(region) => (
            "heal",
            format!("heal; no strong write succeeds while {region} is cut off"),
        ),
        WriteToBound(region) => (
            "write",
            format!("write until {region} is as far behind as allowed"),
        ),
        WriteBeforeHeal(region) => (
            "write",
            format!("write; {region} gets it after the partition"),
        ),
        WriteForwarded(region) => (
            "write",
            format!("write here; {region} takes all writes, and gets it first"),
        ),
        ReadInRegion {
            region,
            level,
            bound,
        } => {
            let promise = match (bound, level) {
                (None, ReadConsistency::Strong) => {
                    "lacks a write, and strong holds per region".into()
                }
                (None, _) => "lacks an acknowledged write".into(),
                (_, ReadConsistency::Strong) => {
                    "lacks a write; a strong read must not miss it".into()
                }
                (Some((versions, time)), ReadConsistency::Bounded) => {
                    format!(
                        "may be behind by {} or {time} at most",
                        pluralize(*versions, "version")
                    )
                }
                (_, ReadConsistency::Session) => {
                    "lacks a write; its own writer still sees it".into()
                }
                (_, ReadConsistency::Prefix) => {
                    "is behind, but shows the writes in their order".into()
                }
                (_, ReadConsistency::Eventual) => "is behind, and eventual promises nothing".into(),
            };
            ("read", format!("read; {region} {promise}"))
        }
    }
}

/// Returns the message for a goal that the user reached with `needed` actions, when `best` would
/// have been enough.
pub fn goal_reached_text(needed: usize, best: usize) -> String {
    let reached = format!("Reached with {}.", pluralize(needed as u64, "action"));
    if needed > best {
        format!("{reached} It can be done with {best}.")
    } else {
        reached
    }
}

/// Returns how many actions are left to reach a goal.
pub fn actions_left_text(left: usize) -> String {
    format!("({} left)", pluralize(left as u64, "action"))
}

/// The message for a user who has no action left, if the run will reach the goal by itself.
pub const GOAL_NEEDS_TIME: &str =
    "That works. The run will reach the goal by itself, while its clock runs (Space).";

/// The message for a user who has no action left, if the run will not reach the goal.
pub const GOAL_MISSED: &str = "No action is left, and a minute of waiting does not reach the goal.";
