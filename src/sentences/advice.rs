//! What to try next: one line that begins with the keys to press. Its caller clips names and values, so that it fits 77
//! columns.

use std::fmt;

use unicode_width::UnicodeWidthStr as _;

use crate::{
    action::{NodeFault, ReadConsistency},
    base::SimDuration,
    check::pluralize,
};

use Tip::{
    AdministerDatabase, AwaitFailover, AwaitPatroni, BeginLesson, CancelCommit, ChangeClient,
    ContinueScript, DeliverHeldMessage, EndSplitBrain, ExplainStaleRead, FindLoss, FirstWrite,
    Follow, Heal, HealAndCompare, HealForStrong, HealOrWrite, InspectFalseBelief, Isolate,
    IsolateAndWatch, IsolateForTwoClients, Promote, PromoteBeyond, ReachWriteRegion,
    ReadBeforeCatchUp, ReadInRegion, ReadRouted, Recover, Repair, ReplaceData, RestartOne, Run,
    RunUntilAgreed, StopLoss, SwitchBranch, TryFaults, WriteAcross, WriteAgain, WriteAlone,
    WriteAs, WriteAtIsolated, WriteAtPrimary, WriteBeforeHeal, WriteBehindPartition,
    WriteForwarded, WriteInPast, WriteOnThisSide, WriteThenRead, WriteToBound, WriteWithMajority,
};

/// Behind the advice while the clock is paused and messages are on their way: the first that fits.
pub const PAUSED_HINTS: [&str; 2] = [
    "   (paused: space lets time run)",
    "   (paused: space runs)",
];
/// Behind the advice until the script of the preset has begun.
pub const SCRIPT_HINT: &str = "   (n: its story)";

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
    // Sentences said so far, and all of them.
    ContinueScript(usize, usize),
    WriteInPast,
    // With the progress of a script that has begun.
    ExplainStaleRead {
        script: Option<(usize, usize)>,
    },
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
    // A client, as in the next two: the one to write as, then the one that has written so far.
    WriteAs(String),
    ChangeClient(String),
    IsolateForTwoClients(String),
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
    EndSplitBrain {
        by: Box<Self>,
        role: &'static str,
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
    /// The key, if the selected replica needs no change first.
    pub fn key_here(&self) -> Option<&'static str> {
        self.select.is_none().then(|| parts(&self.tip).0)
    }
}

impl fmt::Display for Advice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.select {
            Some((index @ 0..9, _)) => write!(f, "{} then ", index + 1)?,
            Some((_, name)) => write!(f, "go to {name}, ")?,
            None => {}
        }
        let (key, text) = parts(&self.tip);
        if key.starts_with(':') {
            return write!(f, "type {key} to {text}");
        }
        write!(f, "{key}: {text}")
    }
}

/// The key, and the sentence behind it.
#[expect(clippy::too_many_lines, reason = "one arm for each tip")]
fn parts(tip: &Tip) -> (&'static str, String) {
    match tip {
        BeginLesson { minutes } => ("n", format!("begin the lesson, {minutes} minutes")),
        ContinueScript(said, all) => ("n", format!("go on with the story ({said}/{all})")),
        WriteInPast => (
            "w",
            "write here, in the past: a branch begins   space replays   End returns".into(),
        ),
        ExplainStaleRead {
            script: Some((said, all)),
        } => (
            "e",
            format!("why was that read stale?   n: go on with the story ({said}/{all})"),
        ),
        ExplainStaleRead { script: None } => (
            "e",
            "why was that read stale?   g: run until all agree   space: let time run".into(),
        ),
        Recover {
            fault,
            replica,
            then,
        } => {
            let info = fault.info();
            let then = match then {
                AfterRecovery::HandlesQueue => "then it handles what waits".into(),
                AfterRecovery::GetsHints { holder, one: true } => {
                    format!("{holder} hands its hint back")
                }
                AfterRecovery::GetsHints { holder, .. } => format!("{holder} hands its hints back"),
                AfterRecovery::IsEmpty => "it comes back empty".into(),
                AfterRecovery::KeepsDisk => "its disk is kept".into(),
            };
            (info.key, format!("{} {replica}; {then}", info.name))
        }
        ReadRouted(client) => (
            "r",
            format!("read as {client}; its route picks the replica   :session changes it"),
        ),
        InspectFalseBelief { by, about } => {
            ("Enter", format!("{by} believes {about} down, yet it is up"))
        }
        HealOrWrite => (
            "P",
            "heal; or w: write, and see which replicas get it".into(),
        ),
        HealAndCompare => ("P", "heal, and see which write survives".into()),
        WriteOnThisSide(at) => ("w", format!("write on this side too, at {at}")),
        WriteBehindPartition(at) => ("w", format!("write at {at}, behind the partition")),
        WriteAcross => ("w", "write across the partition too".into()),
        WriteAs(client) => (
            "w",
            format!("write as {client}; a lost write needs two clients"),
        ),
        ChangeClient(client) => (
            "i",
            format!("be another client; {client} alone loses no write"),
        ),
        IsolateForTwoClients(client) => (
            "p",
            format!("isolate again; only {client} wrote, and a lost write needs two clients"),
        ),
        Repair(replica) => (
            "f",
            format!("repair {replica}; it will not catch up by itself"),
        ),
        DeliverHeldMessage => ("d", "deliver the message that you hold".into()),
        StopLoss => (":link-faults", "let no link lose anything".into()),
        Heal => ("P", "heal the partition".into()),
        ReadBeforeCatchUp(at) => ("r", format!("read at {at} before it catches up")),
        WriteAgain => (
            "w",
            "write again; nothing else that was tried makes them agree".into(),
        ),
        RunUntilAgreed => ("g", "run until all replicas agree".into()),
        SwitchBranch => (":branches", "go over to the branch you left".into()),
        FindLoss(value) => (",", format!("step back and see how {value} was lost")),
        FirstWrite(write, at) => ("w", format!("{write} at the selected replica ({at})")),
        WriteAlone => ("w", "write again; one replica alone never disagrees".into()),
        Isolate(replica) => ("p", format!("isolate {replica}; then write on both sides")),
        Run => ("space", "let time run".into()),
        TryFaults(replica) => (
            "w",
            format!("write   x: partition a link   c: crash {replica}   ?: keys"),
        ),
        Promote => (":promote", "make it primary; no primary is up".into()),
        PromoteBeyond(old) => (":promote", format!("make it primary; {old} will not know")),
        RestartOne => ("C", "restart one; every replica is down".into()),
        AwaitFailover { role, by_election } => {
            let how = if *by_election {
                "the members may elect"
            } else {
                "the monitors may promote"
            };
            ("g", format!("run on; no {role} is up, and {how} one"))
        }
        EndSplitBrain { by, role } => {
            let (key, text) = parts(by);
            (key, format!("{text}; two believe that they are {role}"))
        }
        WriteWithMajority { primary, far } => (
            "w",
            format!("write at {primary}; {far} misses it   P: heal"),
        ),
        WriteAtIsolated(primary) => (
            "w",
            format!("write at {primary}, isolated; then wait for a failover"),
        ),
        WriteAtPrimary => ("w", "write at the primary; a replica refuses".into()),
        WriteThenRead(primary) => (
            "w",
            format!("write at {primary}, the primary; then read elsewhere"),
        ),
        IsolateAndWatch(server) => (
            "p",
            format!("isolate {server}; then write, and watch the reported lag"),
        ),
        AdministerDatabase(server) => (
            "f",
            format!("see what you can do; the database on {server} is down"),
        ),
        AwaitPatroni => (
            ":faster",
            "wait less; Patroni may start or promote a primary".into(),
        ),
        CancelCommit(primary) => (
            "f",
            format!("cancel the commit that waits at {primary}; or let it wait"),
        ),
        Follow { server, primary } => (
            "f",
            format!("tell {server} to follow {primary}; nobody else will"),
        ),
        ReplaceData { server, primary } => (
            "f",
            format!("give {server} the data of {primary}; it is stuck"),
        ),
        ReachWriteRegion(region) => (
            "P",
            format!("heal; a write here goes to {region}, behind the partition"),
        ),
        HealForStrong(region) => (
            "P",
            format!("heal; strong: no write succeeds while {region} is isolated"),
        ),
        WriteToBound(region) => (
            "w",
            format!("write until {region} is as far behind as allowed   P: heal"),
        ),
        WriteBeforeHeal(region) => (
            "w",
            format!("write; {region} gets it after the partition   P: heal"),
        ),
        WriteForwarded(region) => (
            "w",
            format!("write here; {region} takes all writes, and gets it first"),
        ),
        ReadInRegion {
            region,
            level,
            bound,
        } => {
            let promise = match (bound, level) {
                (None, ReadConsistency::Strong) => {
                    "lacks a write; strong is strong within it only".into()
                }
                (None, _) => "lacks a write that another region has acknowledged".into(),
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
            ("r", format!("read; {region} {promise}"))
        }
    }
}

/// A lost write, and the write that replicas kept instead, if there is one.
pub fn lost_write_text(lost: &str, winner: Option<&str>, why: &str, width: usize) -> String {
    let lost_to = winner.map_or_else(String::new, |winner| format!(" to {winner}"));
    let short = format!("{lost} LOST{lost_to}: {why}");
    let long = format!("{short}; yet it had been acknowledged");
    if winner.is_none() || long.width() <= width {
        long
    } else {
        short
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

/// The actions left to reach a goal, in full and short.
pub fn actions_left_text(left: usize) -> (String, String) {
    match left {
        0 => ("u: take one back   n: a hint".into(), "u: back".into()),
        _ => (
            format!("{} left   n: a hint", pluralize(left as u64, "action")),
            format!("{left} left"),
        ),
    }
}

/// The user has no action left, and the run will reach the goal by itself.
pub const GOAL_NEEDS_TIME: &str =
    "No action is left. The run will reach the goal by itself, while its clock runs (Space).";

/// The user has no action left, and the run will not reach the goal.
pub const GOAL_MISSED: &str = "No action is left, and a minute of waiting does not reach the goal.";
