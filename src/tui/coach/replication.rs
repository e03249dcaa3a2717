//! Advice for a primary with its replicas, and for a table that is replicated across regions. It
//! says which replica can take writes now, and what a region guarantees to its readers.

use laggard_explain::{EventCategory, diagnosis::RepairPlan};
use laggard_lab::{
    Snapshot,
    sentences::{Advice, AfterRecovery, Tip},
};
use laggard_sim::{
    NodeId, NodeStatus,
    action::{
        Command, FailoverMode, MemberChange, NodeFault, NonPrimaryWrites, PrimaryPolicy,
        ReadConsistency, RegionPolicy, SingleWriteRegion,
    },
    data::KeyState,
    protocol::primary::MemberRole,
};
use laggard_support::text::clip;

use crate::tui::ui::Ui;

/// Returns advice if the selected replica's set has no primary, an isolated one, or several.
pub(super) fn about_primary(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let policy = snapshot.view.settings.primary()?;
    let members = &policy.group_of(ui.selection.replica)?.members;
    let mut primaries = members.iter().filter(|node| is_leader(**node, snapshot));
    match (primaries.next(), primaries.next()) {
        (None, _) => Some(about_missing_primary(policy, members, snapshot)),
        (Some(_), Some(_)) => Some(match &snapshot.convergence_plan {
            Some(RepairPlan::Commands(commands, _)) if !commands.is_empty() => {
                about_repair(&commands[0], snapshot)
            }
            _ if snapshot.view.partitions.is_empty() => advise(Tip::RunUntilAgreed),
            _ => advise(Tip::Heal),
        }),
        (Some(&primary), None) => {
            if let Some(advice) = about_isolated_primary(policy, primary, snapshot) {
                return Some(advice);
            }
            let refuses = policy.writes_elsewhere == NonPrimaryWrites::Refuse;
            let is_idle = snapshot.convergence.converged() && is_untouched(snapshot);
            let applies = refuses && is_idle && ui.selection.replica != primary;
            applies.then(|| advise_at(primary, Tip::WriteAtPrimary, snapshot))
        }
    }
}

fn is_leader(node: NodeId, snapshot: &Snapshot) -> bool {
    let member = snapshot.replica(node).member.as_ref();
    snapshot.is_up(node) && member.is_some_and(|member| member.role == MemberRole::Primary)
}

/// Returns true if nothing has been written and there is no partition.
pub(super) fn is_untouched(snapshot: &Snapshot) -> bool {
    snapshot.view.partitions.is_empty() && snapshot.tally.writes == 0
}

fn about_missing_primary(
    policy: &PrimaryPolicy,
    members: &[NodeId],
    snapshot: &Snapshot,
) -> Advice {
    let first_up = members.iter().find(|node| snapshot.is_up(**node));
    let by_election = match (&policy.failover, first_up) {
        (FailoverMode::Manual, Some(up)) => return advise_at(*up, Tip::Promote, snapshot),
        (FailoverMode::Manual, None) => return advise(Tip::RestartOne),
        (FailoverMode::Monitors(_), _) => false,
        (FailoverMode::Members { .. }, _) => true,
    };
    advise(Tip::AwaitFailover {
        role: policy.leader_name(),
        by_election,
    })
}

/// Returns advice if a partition separates the primary from some of its replicas.
fn about_isolated_primary(
    policy: &PrimaryPolicy,
    primary: NodeId,
    snapshot: &Snapshot,
) -> Option<Advice> {
    let members = &policy.group_of(primary)?.members;
    let sides = &snapshot.view.sides;
    if sides.len() < 2 {
        return None;
    }
    let side = sides.iter().find(|side| side.contains(&primary))?;
    let reachable = members
        .iter()
        .filter(|member| side.contains(member))
        .count();
    let beyond = *members.iter().find(|member| !side.contains(member))?;
    let primary_name = name(snapshot, primary);

    let has_majority = reachable * 2 > members.len();
    let has_written = snapshot.is_stale(beyond);
    Some(if has_majority && has_written {
        advise(Tip::Heal)
    } else if has_majority {
        let tip = Tip::WriteWithMajority {
            primary: primary_name,
            far: name(snapshot, beyond),
        };
        advise_at(primary, tip, snapshot)
    } else if matches!(policy.failover, FailoverMode::Manual) {
        advise_at(beyond, Tip::PromoteBeyond(primary_name), snapshot)
    } else if has_written {
        about_missing_primary(policy, members, snapshot)
    } else {
        advise_at(primary, Tip::WriteAtIsolated(primary_name), snapshot)
    })
}

/// Gives advice from the point of view of the selected replica's region.
struct RegionAdvisor<'a> {
    policy: &'a PrimaryPolicy,
    regions: &'a RegionPolicy,
    snapshot: &'a Snapshot,
    /// The index of the selected replica's region.
    home: usize,
}

/// Returns advice about a partition between regions, or about a write that has not reached all of
/// them.
pub(super) fn about_regions(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let policy = snapshot.view.settings.primary()?;
    let regions = policy.regions.as_ref()?;
    let home = policy
        .groups
        .iter()
        .position(|group| group.members.contains(&ui.selection.replica))?;
    let advisor = RegionAdvisor {
        policy,
        regions,
        snapshot,
        home,
    };
    let log = regions.one_log.as_ref();
    if let Some(log) = log
        && let Some(tip) = advisor.about_partition(log)
    {
        return Some(advise(tip));
    }
    if let Some(advice) = advisor.about_stale_region(log) {
        return Some(advice);
    }
    let write_region = log?.write_region;
    let applies = write_region != home && is_untouched(snapshot);
    applies.then(|| advise(Tip::WriteForwarded(advisor.name(write_region))))
}

impl RegionAdvisor<'_> {
    fn name(&self, region: usize) -> String {
        clip_name(&self.regions.names[region])
    }

    fn leader(&self, region: usize) -> Option<NodeId> {
        self.policy.groups[region]
            .members
            .iter()
            .copied()
            .find(|node| is_leader(*node, self.snapshot))
    }

    /// Returns true if messages pass both ways between the leaders of two regions.
    fn connected(&self, one: usize, other: usize) -> bool {
        let (Some(one), Some(other)) = (self.leader(one), self.leader(other)) else {
            return false;
        };
        !self.snapshot.blocks(one, other) && !self.snapshot.blocks(other, one)
    }

    /// Returns a tip if a partition separates the region that takes the writes from another region.
    fn about_partition(&self, log: &SingleWriteRegion) -> Option<Tip> {
        if self.snapshot.view.partitions.is_empty() {
            return None;
        }
        let is_far = |region: &usize| {
            *region != log.write_region && !self.connected(*region, log.write_region)
        };
        if self.home != log.write_region {
            return is_far(&self.home).then(|| Tip::ReachWriteRegion(self.name(log.write_region)));
        }
        let far = self.name((0..self.policy.groups.len()).find(is_far)?);
        Some(match log.level {
            ReadConsistency::Strong => Tip::HealForStrong(far),
            ReadConsistency::Bounded => Tip::WriteToBound(far),
            ReadConsistency::Session | ReadConsistency::Prefix | ReadConsistency::Eventual => {
                Tip::WriteBeforeHeal(far)
            }
        })
    }

    /// Suggests a read in a region that lacks an acknowledged write, unless the last event was a
    /// read.
    fn about_stale_region(&self, log: Option<&SingleWriteRegion>) -> Option<Advice> {
        let snapshot = self.snapshot;
        let newest = snapshot.events.first().map(|event| event.category);
        let just_read = matches!(newest, Some(EventCategory::Read | EventCategory::StaleRead));
        if just_read || !snapshot.view.partitions.is_empty() {
            return None;
        }
        let stale_leader = |region: usize| {
            let leader = self.leader(region)?;
            snapshot.is_stale(leader).then_some((region, leader))
        };
        let mut regions = std::iter::once(self.home).chain(0..self.policy.groups.len());
        let (region, leader) = regions.find_map(stale_leader)?;
        let level = snapshot.view.settings.read_level.freshness();
        let tip = Tip::ReadInRegion {
            region: self.name(region),
            level: level.unwrap_or_else(|| self.regions.default_level()),
            bound: log.map(|log| (log.bound.versions, log.bound.time)),
        };
        Some(if region == self.home {
            advise(tip)
        } else {
            advise_at(leader, tip, snapshot)
        })
    }
}

/// Returns advice that applies to the selected replica.
pub(super) fn advise(tip: Tip) -> Advice {
    Advice { select: None, tip }
}

/// Returns advice that asks the user to select `node` first.
pub(super) fn advise_at(node: NodeId, tip: Tip, snapshot: &Snapshot) -> Advice {
    Advice {
        select: Some((node.index(), name(snapshot, node))),
        tip,
    }
}

pub(super) fn name(snapshot: &Snapshot, node: NodeId) -> String {
    clip_name(snapshot.replica_name(node))
}

/// Shortens a name or a value so that every sentence of advice fits its line.
pub(super) fn clip_name(text: &str) -> String {
    clip(text, 9, "…")
}

/// Returns the tip to bring a replica up again, which also says what the replica will do then.
fn recover(fault: NodeFault, node: NodeId, snapshot: &Snapshot) -> Tip {
    let hints = |holder: NodeId| {
        let hints = snapshot
            .replica(holder)
            .hints
            .iter()
            .filter(|hint| hint.target == node);
        let can_send = snapshot.is_up(holder) && !snapshot.blocks(holder, node);
        if can_send { hints.count() } else { 0 }
    };
    let replica = snapshot.replica(node);
    let then = if replica.status != NodeStatus::Crashed {
        AfterRecovery::HandlesQueue
    } else if let Some(holder) = snapshot.node_ids().find(|holder| hints(*holder) > 0) {
        AfterRecovery::GetsHints {
            holder: name(snapshot, holder),
            one: hints(holder) == 1,
        }
    } else if replica.held.iter().all(KeyState::is_empty) {
        AfterRecovery::IsEmpty
    } else {
        AfterRecovery::KeepsDisk
    };
    Tip::Recover {
        fault,
        replica: name(snapshot, node),
        then,
    }
}

/// Suggests `repair`, which is the first command of a plan that makes all replicas agree.
pub(super) fn about_repair(repair: &Command, snapshot: &Snapshot) -> Advice {
    match repair {
        Command::Fault(fault, node) => advise_at(*node, recover(*fault, *node, snapshot), snapshot),
        Command::Repair(Some(node)) | Command::Admin(node, _) => {
            advise_at(*node, Tip::Repair(name(snapshot, *node)), snapshot)
        }
        Command::Members(MemberChange::Replace(node)) => {
            advise_at(*node, Tip::ReplaceMachine(name(snapshot, *node)), snapshot)
        }
        Command::Promote(node, _) => advise_at(*node, Tip::Promote, snapshot),
        Command::Message { .. } => advise(Tip::DeliverHeldMessage),
        Command::SetLink { .. } => advise(Tip::StopLoss),
        _ => advise(Tip::Heal),
    }
}
