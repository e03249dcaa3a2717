//! What to try next: one sentence that begins with the keys to press. Its caller clips names and
//! values, so that it fits a row of 78 columns.

use Tip::{
    AdministerDatabase, AwaitFailover, AwaitPatroni, BeginLesson, CancelCommit, ChangeClient,
    ContinueScript, DeliverHeldMessage, ExplainStaleRead, FindLoss, FirstWrite, Follow, Heal,
    HealAndCompare, HealForStrong, HealOrWrite, InspectFalseBelief, Isolate, IsolateAndWatch,
    IsolateForTwoClients, Promote, PromoteBeyond, ReachWriteRegion, ReadBeforeCatchUp,
    ReadInRegion, ReadRouted, Recover, Repair, ReplaceData, RestartOne, Run, RunUntilAgreed,
    StopLoss, SwitchBranch, TryFaults, WriteAcross, WriteAgain, WriteAlone, WriteAs,
    WriteAtIsolated, WriteAtPrimary, WriteBeforeHeal, WriteBehindPartition, WriteForwarded,
    WriteInPast, WriteOnThisSide, WriteThenRead, WriteToBound, WriteWithMajority,
};
use laggard_run::check::pluralize;
use laggard_sim::{
    SimDuration,
    action::{NodeFault, ReadConsistency},
};

/// The next thing to try.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Advice {
    /// The replica to select first, by index and name; `None`: the selected one.
    pub select: Option<(usize, String)>,
    pub tip: Tip,
}

/// A key and what it does now. A `String` is the name of a replica unless the variant says otherwise.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Tip {
    BeginLesson {
        minutes: u32,
    },
    ContinueScript,
    WriteInPast,
    ExplainStaleRead,
    Recover {
        fault: NodeFault,
        replica: String,
        then: AfterRecovery,
    },
    // A client.
    ReadRouted(String),
    InspectFalseBelief {
        by: String,
        about: String,
    },
    HealOrWrite,
    HealAndCompare,
    WriteOnThisSide(String),
    WriteBehindPartition(String),
    WriteAcross,
    // A client, as in the next: the one to write as, then the one that has written so far.
    WriteAs(String),
    ChangeClient(String),
    IsolateForTwoClients,
    Repair(String),
    DeliverHeldMessage,
    StopLoss,
    Heal,
    ReadBeforeCatchUp(String),
    WriteAgain,
    RunUntilAgreed,
    SwitchBranch,
    // A value.
    FindLoss(String),
    // A write, and the replica.
    FirstWrite(String, String),
    WriteAlone,
    Isolate(String),
    Run,
    TryFaults(String),

    Promote,
    PromoteBeyond(String),
    RestartOne,
    AwaitFailover {
        role: &'static str,
        by_election: bool,
    },

    WriteWithMajority {
        primary: String,
        far: String,
    },
    WriteAtIsolated(String),
    WriteAtPrimary,

    // SQL servers.
    WriteThenRead(String),
    IsolateAndWatch(String),
    AdministerDatabase(String),
    AwaitPatroni,
    CancelCommit(String),
    Follow {
        server: String,
        primary: String,
    },
    ReplaceData {
        server: String,
        primary: String,
    },

    // A region, as in all that follow.
    ReachWriteRegion(String),
    HealForStrong(String),
    WriteToBound(String),
    WriteBeforeHeal(String),
    WriteForwarded(String),
    // At this level; `bound` if all regions follow one log.
    ReadInRegion {
        region: String,
        level: ReadConsistency,
        bound: Option<(u64, SimDuration)>,
    },
}

/// What a replica does once it is up again.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AfterRecovery {
    HandlesQueue,
    GetsHints { holder: String, one: bool },
    IsEmpty,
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
            format!("begin the lesson, which takes {minutes} minutes"),
        ),
        ContinueScript => ("tell-on", "go on with the story".into()),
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
        ReadRouted(client) => ("read", format!("read where the route of {client} leads")),
        InspectFalseBelief { by, about } => (
            "inspect",
            format!("see that {by} wrongly believes {about} down"),
        ),
        HealOrWrite => ("heal", "heal, or write and see who gets it".into()),
        HealAndCompare => ("heal", "heal, and see which write survives".into()),
        WriteOnThisSide(at) => ("write", format!("write on this side too, at {at}")),
        WriteBehindPartition(at) => ("write", format!("write at {at}, behind the partition")),
        WriteAcross => ("write", "write across the partition too".into()),
        WriteAs(client) => ("write", format!("write as {client} on the other side")),
        ChangeClient(client) => (
            "client",
            format!("be another client; {client} alone loses no write"),
        ),
        IsolateForTwoClients => (
            "isolate",
            "cut a replica off, and write as two clients".into(),
        ),
        Repair(replica) => (
            "repair-now",
            format!("repair {replica}, which will not catch up by itself"),
        ),
        DeliverHeldMessage => ("messages", "deliver the message that you hold".into()),
        StopLoss => ("link-faults", "stop the links from losing messages".into()),
        Heal => ("heal", "heal the partition".into()),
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
            (RUN_UNTIL_AGREED, format!("run on; {how} a new {role}"))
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
                    format!("may be behind by {versions} versions or {time} at most")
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

/// A goal of a lesson, reached with `needed` actions where `best` are enough.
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

/// The user has no action left, and the run will reach the goal by itself.
pub const GOAL_NEEDS_TIME: &str =
    "No action is left. The run will reach the goal by itself, while its clock runs (Space).";

/// The user has no action left, and the run will not reach the goal.
pub const GOAL_MISSED: &str = "No action is left, and a minute of waiting does not reach the goal.";
