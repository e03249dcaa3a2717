//! Lists the changes of the preset that might have prevented a problem. The protocol suggests
//! settings, and the run shows which clocks, promotions and clients are worth changing.

use std::collections::VecDeque;

use laggard_run::{
    Timeline,
    check::{AnomalyKind, CacheRace, run_history::RunOperation},
};
use laggard_sim::{
    EventKind, Fact, NodeId, OperationOutcome,
    action::{ClientChange, Command, NodeFault, SessionGuarantee},
    protocol::primary::{PromotionCause, ReplicationEvent},
    scenario::PresetChange,
};

use super::target::{PreventionTarget, TargetKind};
use crate::{
    distinct::distinct,
    sentences::guarantee_text,
    statistics::{
        cache_changes, idempotency_keys, is_spread, miss_changes, right_clocks, token_settings,
        with_bootstrap, with_reads_routed,
    },
};

/// Returns the changes to test, the most promising first.
pub(super) fn change_candidates(
    target: &PreventionTarget,
    timeline: &Timeline,
) -> VecDeque<PresetChange> {
    if target.kind == TargetKind::Overwrite {
        return conditional_writes(target).into_iter().collect();
    }
    let scenario = &target.scenario;
    let commands = || target.log().map(|logged| &logged.command);
    let mut changes = Vec::new();
    if target.kind == TargetKind::Anomaly(AnomalyKind::Unavailable)
        && scenario.settings.leaderless().is_some()
    {
        changes.push(PresetChange::new("levels=one", "reads and writes at ONE"));
    }
    if target.kind == TargetKind::Anomaly(AnomalyKind::CountedTwice) {
        changes.extend(idempotency_keys(scenario, &commands().collect::<Vec<_>>()));
    }
    changes.extend(with_bootstrap(commands()));
    changes.extend(right_clocks(scenario, commands()));
    // Consider both the current and the initial settings. A command may have changed a setting too
    // late, or the change itself may have done the harm.
    for settings in [timeline.simulation().settings(), &scenario.settings] {
        changes.extend(laggard_preset::protocol_changes(
            settings,
            scenario.replicas.len(),
        ));
    }
    if scenario
        .settings
        .primary()
        .is_some_and(|policy| policy.regions.is_none())
    {
        changes.extend(excluded_successors(target, timeline));
        changes.extend(better_promotions(target, timeline));
    } else if scenario.settings.sql().is_some() {
        changes.extend(better_promotions(target, timeline));
        changes.extend(sticky_route(target));
        if matches!(
            target.kind,
            TargetKind::Anomaly(AnomalyKind::LostWrite | AnomalyKind::SplitBrain)
        ) {
            changes.retain(|change| !only_moves_reads(change));
        }
    }
    changes.extend(missing_guarantee(target));
    changes.extend(repeated_read(target, timeline));
    let all_commands: Vec<&Command> = commands().collect();
    if let Some(read) = target_read(target, timeline) {
        // If the cache alone is at fault, no setting of the store is worth a try.
        let race = read.cached.and_then(|cached| cached.race);
        if race.is_some_and(|race| race != CacheRace::LaggingReplica) {
            changes.retain(|change| change.set.iter().all(|set| set.starts_with("clients.")));
        }
        changes.splice(..0, cache_changes(scenario, &all_commands));
    }
    distinct(
        changes
            .into_iter()
            .map(|change| with_reads_routed(change, scenario, &all_commands))
            .map(|change| change.overriding(commands())),
    )
    .into()
}

/// Returns the operation of the target if it is a read that returned an old value.
fn target_read<'a>(target: &PreventionTarget, timeline: &'a Timeline) -> Option<&'a RunOperation> {
    let operation = timeline
        .history()
        .operation(target.operations.first()?.op)?;
    matches!(operation.answer, Some(OperationOutcome::Found(_))).then_some(operation)
}

/// Returns the changes with which the client reads again, if the target is a read that found no
/// value.
fn repeated_read(target: &PreventionTarget, timeline: &Timeline) -> Vec<PresetChange> {
    let is_miss = |op| {
        let answer = timeline
            .history()
            .operation(op)
            .and_then(|read| read.answer.as_ref());
        let Some(OperationOutcome::Found(found)) = answer else {
            return false;
        };
        let mut versions = found.versions().iter();
        versions.all(|version| version.value.is_tombstone())
    };
    let client = target.client.and_then(|id| target.scenario.client(id));
    match (client, target.operations.first()) {
        (Some(client), Some(read)) if client.policy.on_miss.is_none() && is_miss(read.op) => {
            miss_changes(&target.scenario, &[client])
        }
        _ => Vec::new(),
    }
}

fn conditional_writes(target: &PreventionTarget) -> Option<PresetChange> {
    let client = &target.scenario.client(target.client?)?.name;
    let description = format!("`if_version: last` on the writes of {client}");
    let change = PresetChange::new(format!("if_version.{client}=last"), description);
    target
        .scenario
        .settings
        .protocol
        .has_conditional_writes()
        .then_some(change)
}

/// Returns true if `change` only affects where or when reads are served, so it cannot save a write.
fn only_moves_reads(change: &PresetChange) -> bool {
    let keys = [
        "reads_from",
        "primary_after_write",
        "wait_for_own_write",
        "max_lag",
        "replica_lag",
    ];
    change
        .set
        .iter()
        .all(|set| keys.iter().any(|key| set.contains(&format!(".{key}="))))
}

/// Returns the change that pins a load-balanced client to one standby. Returns `None` if a command
/// sets the client's route.
fn sticky_route(target: &PreventionTarget) -> Option<PresetChange> {
    let client = target.scenario.client(target.client?)?;
    let name = &client.name;
    let follower = target.scenario.settings.sql()?.follower_name();
    let description = format!("always the same {follower} for {name}");
    let change = PresetChange::new(format!("clients.{name}.route=sticky"), description);
    (is_spread(client) && !client_changes(target).any(|change| change.route.is_some()))
        .then_some(change)
}

/// Returns the changes that commands have made to the settings of the target's client.
fn client_changes(target: &PreventionTarget) -> impl Iterator<Item = &ClientChange> {
    target.log().filter_map(|logged| match &logged.command {
        Command::SetClient { client, change } if Some(*client) == target.client => Some(change),
        _ => None,
    })
}

/// Returns, for each replica that a failover or an election made the primary, the change that sets
/// its priority to 0.
fn excluded_successors(target: &PreventionTarget, timeline: &Timeline) -> Vec<PresetChange> {
    let exclude = |fact: &Fact| {
        let EventKind::Replication {
            node,
            news: ReplicationEvent::BecamePrimary { how, .. },
        } = fact.kind
        else {
            return None;
        };
        // The preset has no priority for a replica that joined later.
        let name = &target.scenario.replicas.get(node.index())?.name;
        let set = format!("cluster.replication.primary.priorities.{name}=0");
        matches!(how, PromotionCause::FailedOver | PromotionCause::Elected)
            .then(|| PresetChange::new(set, format!("no failover to {name}")))
    };
    timeline
        .journal()
        .facts()
        .take_while(|fact| fact.at <= target.at)
        .filter_map(exclude)
        .collect()
}

/// Returns changes that promote a replica that had the write. Each replaces a command that promoted
/// a replica without the write, or that restarted the write's primary.
fn better_promotions(target: &PreventionTarget, timeline: &Timeline) -> Vec<PresetChange> {
    let stored = |fact: &Fact| match fact.kind {
        EventKind::Stored { node, write, .. } if Some(write) == target.write => {
            Some((node, fact.at.step))
        }
        _ => None,
    };
    let holders: Vec<(NodeId, u64)> = timeline.journal().facts().filter_map(stored).collect();
    let Some((primary, _)) = holders.first() else {
        return Vec::new();
    };
    let names = timeline.simulation().names();
    let name = |node: NodeId| names.node(node);
    let is_founder = |node: NodeId| node.index() < target.scenario.replicas.len();
    let mut changes = Vec::new();
    for logged in target.log() {
        let holders = || {
            holders
                .iter()
                .filter(|(_, step)| *step <= logged.at.step)
                .map(|(node, _)| *node)
        };
        let (node, verb) = match logged.command {
            Command::Promote(node, _) | Command::Fault(_, node) if !is_founder(node) => continue,
            Command::Promote(node, _) if holders().all(|holder| holder != node) => {
                (node, "promoting")
            }
            Command::Fault(NodeFault::Restart, node) if node == *primary => (node, "restarting"),
            _ => continue,
        };
        let Some(better) = holders().find(|holder| holder != primary && is_founder(*holder)) else {
            continue;
        };
        let old = name(node);
        let new = name(better);
        let description = format!("promoting {new}, which had the write, instead of {verb} {old}");
        changes.push(PresetChange::new(
            format!("promote_instead_of.{old}={new}"),
            description,
        ));
    }
    changes
}

/// Returns the change that gives the client the session guarantee it lacked. Returns `None` if the
/// client joined later (it is not in the preset), or if a command would undo the change.
fn missing_guarantee(target: &PreventionTarget) -> Option<PresetChange> {
    let guarantee = match target.kind {
        TargetKind::Anomaly(AnomalyKind::Broken(guarantee)) => guarantee,
        TargetKind::Anomaly(AnomalyKind::StaleRead) => SessionGuarantee::ReadYourWrites,
        _ => return None,
    };
    // A SQL database has its own setting for this: `wait_for_own_write`.
    if guarantee == SessionGuarantee::ReadYourWrites && target.scenario.settings.sql().is_some() {
        return None;
    }
    let client = target
        .scenario
        .client(target.client?)
        .filter(|client| !client.policy.promises(guarantee))?;
    let is_undone = client_changes(target)
        .any(|change| change.guarantees.is_some() || change.when_unable.is_some());
    let name = &client.name;
    let promise = guarantee_text(guarantee);
    let description =
        format!("{promise} guaranteed for {name} (a session token makes operations wait)");
    let set = token_settings(client, &[guarantee]);
    (!is_undone).then_some(PresetChange { set, description })
}
