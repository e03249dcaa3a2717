//! The settings and the operator's steps of a cluster with a primary, or with a leader in each region.

use laggard_sim::{
    ClientId, SimDuration,
    action::{
        ClientOperation, Command, ConsistencyLevel, FailoverMode, KeyOperation, NodeFault,
        NonPrimaryWrites, PrimaryPolicy, ReadConsistency, RegionPolicy, RoutingPolicy,
        SynchronousCommit,
    },
    units::write_duration,
};
use serde::Deserialize;

use super::{
    WrittenChange,
    failover::{fence_old_primary, follow_new_primary, promote_holder},
};
use crate::fixes::{
    circumstances::Circumstances,
    timers::{outlasting, well_within},
};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum PrimaryChange {
    FlushCommits,
    ReadFromPrimary,
    FenceOldPrimary,
    ReplicaOf,
    CatchUpBeforePromotion,
    PlannedHandover,
    PromoteMostAdvanced,
    MajorityWrites,
    AllReplicasAcknowledge,
    MajorityReads,
    MinReplicas,
    RefuseWhenCutOff,
    FailOverBeforeRestart,
    EqualPriorities,
    FasterFailover,
    SlowerFailover,
    WritesWithoutReplicas,
    StrongReads,
    ReadInWriteRegion,
    StrongRegions,
}

impl PrimaryChange {
    pub(super) fn written_for(self, run: &Circumstances) -> Option<WrittenChange> {
        let policy = run.settings.primary();
        let regions = run.settings.regions();
        let promotion = run
            .handover
            .as_ref()
            .filter(|handover| handover.is_promotion);
        match self {
            Self::FlushCommits => flush_commits(run),
            Self::ReadFromPrimary => Some(read_from_primary(run)),
            Self::FenceOldPrimary => fence_old_primary(run, promotion?),
            Self::ReplicaOf if run.settings.needs_replicaof() => follow_new_primary(run),
            Self::ReplicaOf => None,
            Self::CatchUpBeforePromotion => promotion
                .is_some()
                .then(|| WrittenChange::of("before.promote={until: settled}")),
            // Without the old primary, such a handover would merely never happen.
            Self::PlannedHandover => promotion?
                .is_connected
                .then(|| WrittenChange::of("promote_by=failover")),
            Self::PromoteMostAdvanced => {
                // Monitors would undo a promotion by hand, and choose a successor themselves.
                let is_manual = policy.and_then(detection_time).is_none();
                let handover = run
                    .handover
                    .as_ref()
                    .filter(|handover| handover.is_promotion || is_manual)?;
                promote_holder(run, handover)
            }
            Self::MajorityWrites => Some(acknowledgements(run, "majority", "majority")),
            Self::AllReplicasAcknowledge => {
                let others = run.scenario.replicas.len() - policy?.arbiters().len() - 1;
                let change = acknowledgements(run, &others.to_string(), "all");
                (others > 0).then(|| change.waiting_for_lag(run))
            }
            Self::MajorityReads => Some(WrittenChange::of("levels=majority")),
            Self::MinReplicas => Some(min_replicas(run, policy?)),
            Self::RefuseWhenCutOff => Some(run.setting("cut_off=refuse")),
            Self::FailOverBeforeRestart => {
                let pause = outlasting(detection_time(policy?)?);
                let is_restart = !run.handover.as_ref()?.is_promotion;
                is_restart.then(|| WrittenChange::timed("before.restart={pause: {time}}", pause))
            }
            Self::EqualPriorities => Some(run.setting("priorities=~")),
            Self::FasterFailover => faster_failover(run, policy?),
            Self::SlowerFailover => slower_failover(run),
            Self::WritesWithoutReplicas => writes_without_replicas(run),
            Self::StrongReads => regions?
                .one_log
                .is_none()
                .then(|| WrittenChange::of("levels=strong")),
            Self::ReadInWriteRegion => {
                let writer = run.writer.as_deref()?;
                let change = WrittenChange::naming("reads_at={replica}", writer);
                let has_write_regions = regions?.one_log.is_none() && regions?.names.len() > 1;
                has_write_regions.then(|| change.and("levels=strong"))
            }
            Self::StrongRegions => strong_regions(run, regions?),
        }
    }
}

/// A read may not ask for more than the level of the account, so that level is raised too.
fn strong_regions(run: &Circumstances, regions: &RegionPolicy) -> Option<WrittenChange> {
    let level = regions.one_log.as_ref().map(|log| log.level);
    let change = run
        .setting("level=strong")
        .and_if(level.is_none(), run.in_section("between=one_log"))
        .and_if(
            level == Some(ReadConsistency::Bounded),
            run.in_section("bound=~"),
        )
        .and("levels=strong");
    (level.is_some() || regions.names.len() > 1).then_some(change)
}

fn flush_commits(run: &Circumstances) -> Option<WrittenChange> {
    match run.settings.sql() {
        Some(policy) => (policy.synchronous_commit == SynchronousCommit::Off)
            .then(|| run.setting("synchronous_commit=on")),
        None => Some(run.setting("durability=journal")),
    }
}

fn writes_without_replicas(run: &Circumstances) -> Option<WrittenChange> {
    if let Some(policy) = run.settings.sql() {
        let setting = if policy.is_postgres() {
            "synchronous_commit=local"
        } else {
            "semi_sync=off"
        };
        return (policy.synchronous_standbys() > 0).then(|| run.setting(setting));
    }
    let has_minimum = run.settings.primary()?.min_replicas > 0;
    Some(acknowledgements(run, "0", "one").and_if(has_minimum, run.in_section("min_replicas=0")))
}

fn operations(run: &Circumstances) -> impl Iterator<Item = &ClientOperation> {
    run.commands.iter().filter_map(|command| match command {
        Command::Submit(operation) => Some(operation),
        _ => None,
    })
}

/// Where replicas refuse such reads instead of passing them on, the clients must find the primary.
fn read_from_primary(run: &Circumstances) -> WrittenChange {
    let change = run.setting("reads_from=primary");
    let policy = run.settings.primary();
    if policy.is_none_or(|policy| policy.writes_elsewhere != NonPrimaryWrites::Refuse) {
        return change;
    }
    let reads = || operations(run).filter(|operation| operation.action == KeyOperation::Read);
    let is_fixed = |client: ClientId| {
        let client = run.scenario.client(client);
        client.is_none_or(|client| client.policy.route == RoutingPolicy::Fixed)
    };
    let has_fixed_reader = run.has_workload() || reads().any(|read| is_fixed(read.client));
    change
        .and_if(reads().any(|read| read.node.is_some()), "reads=routed")
        .and_if(has_fixed_reader, "every_client.route=sticky")
}

/// Sets `acks`, or else `level` for all writes if clients or steps have levels that override it.
fn acknowledgements(run: &Circumstances, acks: &str, level: &str) -> WrittenChange {
    let is_weaker = |own: Option<ConsistencyLevel>| {
        let is_majority = matches!(
            own,
            Some(ConsistencyLevel::Quorum | ConsistencyLevel::Majority)
        );
        own.is_some() && !(is_majority && level == "majority")
    };
    let has_own_level = run
        .scenario
        .clients
        .iter()
        .any(|client| is_weaker(client.write_level))
        || operations(run)
            .any(|operation| operation.action != KeyOperation::Read && is_weaker(operation.level));
    if !has_own_level {
        return run.setting(&format!("acks={acks}"));
    }
    let read = match run.settings.read_level {
        ConsistencyLevel::Majority => "majority",
        _ => "one",
    };
    WrittenChange::of(format!("levels={{write: {level}, read: {read}}}"))
}

/// The limit on the lag is lowered if the problem came sooner. It stays at two heartbeats or more,
/// so that one late acknowledgement does not stop the writes.
fn min_replicas(run: &Circumstances, policy: &PrimaryPolicy) -> WrittenChange {
    let least = policy.ack_every.scaled(200);
    let wanted = well_within(run.written_after_fault).map_or(least, |lag| lag.max(least));
    let mut change = if wanted < policy.max_lag {
        run.timed_setting("max_lag={time}", wanted)
    } else {
        WrittenChange::default()
    };
    change.time = Some(wanted.min(policy.max_lag));
    change.and_if(policy.min_replicas == 0, run.in_section("min_replicas=1"))
}

/// Returns the silence after which a failover begins, or `None` if only a command starts one.
pub(super) fn detection_time(policy: &PrimaryPolicy) -> Option<SimDuration> {
    match &policy.failover {
        FailoverMode::Manual => None,
        FailoverMode::Monitors(monitors) => Some(monitors.down_after),
        FailoverMode::Members { timeout } => Some(*timeout),
    }
}

fn detecting_after(
    run: &Circumstances,
    policy: &PrimaryPolicy,
    time: SimDuration,
) -> WrittenChange {
    let setting = match policy.failover {
        FailoverMode::Members { .. } => "election.timeout={time}",
        FailoverMode::Manual | FailoverMode::Monitors(_) => "failover.after={time}",
    };
    run.timed_setting(setting, time)
}

/// Lets a short outage pass without a failover. That is no advice against a loss in an ordinary
/// partition, because the next one may last longer.
fn slower_failover(run: &Circumstances) -> Option<WrittenChange> {
    /// No operator would wait for a longer outage to end.
    const MAX_OUTAGE: SimDuration = SimDuration::secs(60);
    /// A timeout below this is easily exceeded by a healthy primary.
    const HASTY: SimDuration = SimDuration::secs(5);

    let time = outlasting(run.first_outage.filter(|outage| *outage <= MAX_OUTAGE)?);
    let is_stall =
        run.has_command(|command| matches!(command, Command::Fault(NodeFault::Freeze, _)));
    let is_wanted = |own| own < time && (is_stall || own < HASTY || run.failure.is_some());
    if let Some(sql) = run.settings.sql() {
        let rules = sql.patroni.filter(|rules| is_wanted(rules.retry_timeout))?;
        let ttl = time.scaled(200).as_nanos() + rules.loop_wait.as_nanos();
        let ttl = format!("patroni.ttl={}", write_duration(ttl));
        let change = run.timed_setting("patroni.retry_timeout={time}", time);
        return Some(change.and(run.in_section(&ttl)));
    }
    let policy = run.settings.primary()?;
    is_wanted(detection_time(policy)?).then(|| detecting_after(run, policy, time))
}

fn faster_failover(run: &Circumstances, policy: &PrimaryPolicy) -> Option<WrittenChange> {
    let time = well_within(run.longest_outage.min(detection_time(policy)?))?;
    let change = detecting_after(run, policy, time);
    Some(match &run.failure {
        Some(failure) if !failure.has_primary => change.routed(failure),
        _ => change,
    })
}
