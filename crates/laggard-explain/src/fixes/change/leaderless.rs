//! The settings and the operator's steps of a leaderless cluster.

use laggard_sim::{
    SimDuration,
    action::{
        Command, ConsistencyLevel, LeaderlessPolicy, MemberChange, NodeFault, OperationKind,
        Quorum, SettingChange,
    },
    data::ClockKind,
};
use serde::Deserialize;

use super::WrittenChange;
use crate::fixes::{
    context::FixContext,
    timers::{outlasting, well_within},
};

/// Cassandra's default of `gc_grace_seconds`.
const USUAL_GRACE: SimDuration = SimDuration::secs(864_000);
/// Cassandra's default of `max_hint_window`.
const USUAL_HINT_WINDOW: SimDuration = SimDuration::secs(10_800);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum LeaderlessChange {
    LocalQuorum,
    EachQuorumWrites,
    StrictQuorum,
    Quorum,
    ReadAll,
    WriteAll,
    LevelOne,
    SloppyQuorum,
    BlockingReadRepair,
    Siblings,
    HybridClocks,
    RightClocks,
    Hints,
    LongerHints,
    AntiEntropy,
    LongerGrace,
    RepairWithinGrace,
    Bootstrap,
    Cleanup,
    ReplaceInsteadOfRestart,
    RepairAfterOutage,
    RepairAfterResize,
}

impl LeaderlessChange {
    pub(super) fn written_for(self, context: &FixContext) -> Option<WrittenChange> {
        if self == Self::RightClocks {
            return right_clocks(context);
        }
        let settings = &context.settings;
        let policy = settings.leaderless()?;
        let has_zones = !settings.per_zone.is_empty();
        let is_sloppy = policy.quorum == Quorum::Sloppy;
        let levels = |levels: &str| WrittenChange::of(format!("levels={levels}"));
        let waiting = |wanted: &str| levels(wanted).waiting_for_lag(context);
        match self {
            Self::LocalQuorum => has_zones.then(|| levels("local_quorum")),
            Self::EachQuorumWrites => {
                has_zones.then(|| waiting("{write: each_quorum, read: local_quorum}"))
            }
            Self::StrictQuorum => {
                is_sloppy.then(|| waiting("quorum").and(context.in_section("sloppy=false")))
            }
            Self::Quorum => Some(waiting("quorum")),
            Self::ReadAll => Some(waiting("{write: quorum, read: all}")),
            Self::WriteAll => match &context.failure {
                None => Some(waiting("{write: all, read: one}")),
                // Against a failure, it may only lower the level of the reads.
                Some(failure) => (failure.kind == OperationKind::Read
                    && settings.write_level == ConsistencyLevel::All)
                    .then(|| levels("{write: all, read: one}")),
            },
            Self::LevelOne => Some(levels("one")),
            Self::SloppyQuorum => Some(context.setting("sloppy=true")),
            Self::BlockingReadRepair => Some(context.setting("read_repair=blocking")),
            Self::Siblings => Some(WrittenChange::of("cluster.conflicts=siblings")),
            Self::HybridClocks => (settings.clocks == ClockKind::Physical)
                .then(|| WrittenChange::of("cluster.clocks=hlc")),
            Self::Hints => policy.hints.is_none().then(|| context.setting("hints={}")),
            Self::LongerHints => longer_hints(context, policy),
            Self::AntiEntropy => anti_entropy(context),
            Self::LongerGrace => longer_grace(context, policy),
            Self::RepairWithinGrace => {
                let every = well_within(policy.tombstones?.gc_grace)?;
                Some(context.timed_setting("anti_entropy={every: {time}}", every))
            }
            Self::Bootstrap => context
                .has_command(joins_empty)
                .then(|| WrittenChange::of("bootstrap=true")),
            Self::Cleanup => context
                .has_command(joins)
                .then(|| WrittenChange::of("after.add_replica=[{until: settled}, {cleanup: all}]")),
            Self::ReplaceInsteadOfRestart => replace_instead_of_restart(context),
            Self::RepairAfterOutage => {
                repair_after(context, "[{repair: all}, {until: settled}]", ends_outage)
            }
            Self::RepairAfterResize => repair_after(
                context,
                "[{until: settled}, {repair: all}, {until: settled}]",
                moves_keys,
            ),
            Self::RightClocks => None,
        }
    }
}

pub(super) fn right_clocks(context: &FixContext) -> Option<WrittenChange> {
    let is_wrong = context
        .scenario
        .replicas
        .iter()
        .any(|replica| replica.skew != 0 || replica.drift != 0)
        || context.has_command(|command| matches!(command, Command::Skew { .. }));
    is_wrong.then(|| WrittenChange::of("clocks=right"))
}

fn longer_hints(context: &FixContext, policy: &LeaderlessPolicy) -> Option<WrittenChange> {
    let window = outlasting(context.longest_outage).max(USUAL_HINT_WINDOW);
    (policy.hints?.window < window).then(|| context.timed_setting("hints.window={time}", window))
}

fn longer_grace(context: &FixContext, policy: &LeaderlessPolicy) -> Option<WrittenChange> {
    let grace = outlasting(context.age).max(USUAL_GRACE);
    let is_longer = policy.tombstones?.gc_grace < grace;
    is_longer.then(|| context.timed_setting("tombstones.gc_grace={time}", grace))
}

/// A few rounds must fit between the end of the outage and the problem.
fn anti_entropy(context: &FixContext) -> Option<WrittenChange> {
    let rounds = context.age.min(context.since_recovery).scaled(25);
    let every = well_within(rounds).unwrap_or(SimDuration::secs(1));
    let is_faster = context
        .settings
        .anti_entropy
        .is_none_or(|own| every < own.every);
    is_faster.then(|| context.timed_setting("anti_entropy={every: {time}}", every))
}

fn joins(command: &Command) -> bool {
    matches!(command, Command::Members(MemberChange::Add(_)))
}

fn joins_empty(command: &Command) -> bool {
    matches!(command, Command::Members(MemberChange::Add(replica)) if !replica.bootstrap)
}

fn replace_instead_of_restart(context: &FixContext) -> Option<WrittenChange> {
    let restarted = context.commands.iter().find_map(|command| match command {
        Command::Fault(NodeFault::Restart, node) => context.scenario.replicas.get(node.index()),
        _ => None,
    });
    let name = &restarted?.name;
    Some(WrittenChange::naming(
        "replace_instead_of_restart={replica}",
        name,
    ))
}

/// Returns the action of the script that gives `command`, if the command ends an outage.
fn ends_outage(command: &Command) -> Option<&'static str> {
    match command {
        Command::Heal(_) => Some("heal"),
        Command::Fault(NodeFault::Restart, _) => Some("restart"),
        Command::Fault(NodeFault::Thaw, _) => Some("thaw"),
        _ => None,
    }
}

/// Returns the action of the script that gives `command`, if the command gives keys new replicas.
fn moves_keys(command: &Command) -> Option<&'static str> {
    match command {
        Command::Members(MemberChange::Add(_)) => Some("add_replica"),
        Command::Members(MemberChange::Remove { .. }) => Some("remove_replica"),
        Command::Members(MemberChange::Replace(_)) => Some("replace_replica"),
        Command::Set(SettingChange::Copies(_)) => Some("set"),
        _ => None,
    }
}

/// Inserts `steps` after each action that `action_of` finds among the commands.
fn repair_after(
    context: &FixContext,
    steps: &str,
    action_of: fn(&Command) -> Option<&'static str>,
) -> Option<WrittenChange> {
    let mut change = WrittenChange::default();
    for action in laggard_support::distinct(context.commands.iter().filter_map(action_of)) {
        change = change.and(format!("after.{action}={steps}"));
    }
    (!change.set.is_empty()).then_some(change)
}
