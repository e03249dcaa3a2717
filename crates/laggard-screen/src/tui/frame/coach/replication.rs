//! Advice for a primary with its replicas, and for a table that is replicated across regions. It
//! says which replica can take writes now, and what a region guarantees to its readers.

use laggard_explain::{EventCategory, diagnosis::RepairPlan};
use laggard_sim::{
    NodeId,
    action::{
        FailoverMode, NonPrimaryWrites, PrimaryPolicy, ReadConsistency, RegionPolicy,
        SingleWriteRegion,
    },
    protocol::primary::MemberRole,
};
use laggard_support::text::pluralize;
use laggard_view::Snapshot;

use super::advice::{
    Advice, clip_name, heal, is_untouched, promote, promote_beyond, repair, run_until_converged,
    write_at_isolated, write_with_majority,
};
use crate::tui::{keys::Action, state::Ui};

/// Returns advice if the selected replica's set has no primary, an isolated one, or several.
pub(super) fn about_primary(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let advice = about_leaders(ui, snapshot)?;
    if advice.action != Action::RunUntilConverged || !snapshot.run().simulation().settled() {
        return Some(advice);
    }
    // The replicas will not agree, so that key would be refused. A failover may come all the same,
    // and its countdown takes the place of the advice while the clock runs.
    if snapshot.captions().failover_text().is_some() {
        return Some(if snapshot.clock.is_running() {
            advice
        } else {
            Advice::new(Action::PauseOrRun, "let the failover go on")
        });
    }
    match &snapshot.diagnosis.convergence_plan {
        Some(RepairPlan::Commands(commands, _)) => Some(repair(commands.first()?, snapshot)),
        _ => (!snapshot.view.partitions.is_empty()).then(|| heal(snapshot)),
    }
}

fn about_leaders(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let policy = snapshot.view.settings.primary()?;
    let members = &policy.group_of(ui.selection.replica)?.members;
    let mut primaries = members.iter().filter(|node| is_leader(**node, snapshot));
    match (primaries.next(), primaries.next()) {
        (None, _) => Some(about_missing_primary(policy, members, snapshot)),
        (Some(_), Some(_)) => Some(match &snapshot.diagnosis.convergence_plan {
            Some(RepairPlan::Commands(commands, _)) if !commands.is_empty() => {
                repair(&commands[0], snapshot)
            }
            _ if snapshot.view.partitions.is_empty() => run_until_converged(),
            _ => heal(snapshot),
        }),
        (Some(&primary), None) => {
            if let Some(advice) = about_isolated_primary(policy, primary, snapshot) {
                return Some(advice);
            }
            let refuses = policy.writes_elsewhere == NonPrimaryWrites::Refuse;
            let is_idle = snapshot.focus.convergence.converged() && is_untouched(snapshot);
            if !refuses || !is_idle || ui.selection.replica == primary {
                return None;
            }
            Some(Advice::new(Action::Write, "write at the primary; a replica refuses").at(primary))
        }
    }
}

pub(super) fn is_leader(node: NodeId, snapshot: &Snapshot) -> bool {
    let member = snapshot.view.replica(node).member.as_ref();
    snapshot.view.is_up(node) && member.is_some_and(|member| member.role == MemberRole::Primary)
}

fn about_missing_primary(
    policy: &PrimaryPolicy,
    members: &[NodeId],
    snapshot: &Snapshot,
) -> Advice {
    let first_up = members.iter().find(|node| snapshot.view.is_up(**node));
    let failover = match (&policy.failover, first_up) {
        (FailoverMode::Manual, Some(up)) => return promote(*up),
        (FailoverMode::Manual, None) => {
            return Advice::new(Action::Restart, "restart a replica; all are down").remedy();
        }
        (FailoverMode::Monitors(_), _) => "the monitors may promote",
        (FailoverMode::Members { .. }, _) => "the members may elect",
    };
    let purpose = format!("keep running; {failover} a new {}", policy.leader_name());
    Advice::new(Action::RunUntilConverged, purpose)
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

    let has_majority = reachable * 2 > members.len();
    let has_written = snapshot.focus.convergence.is_stale(beyond);
    Some(if has_majority && has_written {
        heal(snapshot)
    } else if has_majority {
        write_with_majority(primary, beyond, snapshot)
    } else if matches!(policy.failover, FailoverMode::Manual) {
        promote_beyond(beyond, primary, snapshot)
    } else if has_written {
        about_missing_primary(policy, members, snapshot)
    } else {
        write_at_isolated(primary, snapshot)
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
    let regions = policy
        .regions
        .as_ref()
        .filter(|regions| regions.index.is_none())?;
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
        && let Some(advice) = advisor.about_partition(log)
    {
        return Some(advice);
    }
    if let Some(advice) = advisor.about_stale_region(log) {
        return Some(advice);
    }
    let write_region = log?.write_region;
    if write_region == home || !is_untouched(snapshot) {
        return None;
    }
    let region = advisor.name(write_region);
    let purpose = format!("write here; {region} takes all writes and gets it first");
    Some(Advice::new(Action::Write, purpose))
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

    /// Returns advice if a partition separates the region that takes the writes from another region.
    fn about_partition(&self, log: &SingleWriteRegion) -> Option<Advice> {
        if self.snapshot.view.partitions.is_empty() {
            return None;
        }
        let is_far = |region: &usize| {
            *region != log.write_region && !self.connected(*region, log.write_region)
        };
        if self.home != log.write_region {
            let write_region = self.name(log.write_region);
            let purpose =
                format!("heal; a write here goes to {write_region}, behind the partition");
            return is_far(&self.home).then(|| Advice::new(Action::Heal, purpose));
        }
        let far = self.name((0..self.policy.groups.len()).find(is_far)?);
        Some(match log.level {
            ReadConsistency::Strong => Advice::new(
                Action::Heal,
                format!("heal; no strong write succeeds while {far} is cut off"),
            ),
            ReadConsistency::Bounded => Advice::new(
                Action::Write,
                format!("write until {far} is as far behind as allowed"),
            ),
            ReadConsistency::Session | ReadConsistency::Prefix | ReadConsistency::Eventual => {
                Advice::new(
                    Action::Write,
                    format!("write; {far} gets it after the partition"),
                )
            }
        })
    }

    /// Suggests a read in a region that lacks an acknowledged write, unless the last event was a
    /// read.
    fn about_stale_region(&self, log: Option<&SingleWriteRegion>) -> Option<Advice> {
        let snapshot = self.snapshot;
        let newest = snapshot.recent.events.first().map(|event| event.category);
        let just_read = matches!(newest, Some(EventCategory::Read | EventCategory::StaleRead));
        if just_read || !snapshot.view.partitions.is_empty() {
            return None;
        }
        let stale_leader = |region: usize| {
            let leader = self.leader(region)?;
            snapshot
                .focus
                .convergence
                .is_stale(leader)
                .then_some((region, leader))
        };
        let mut regions = std::iter::once(self.home).chain(0..self.policy.groups.len());
        let (region, leader) = regions.find_map(stale_leader)?;
        let level = snapshot.view.settings.read_level.freshness();
        let level = level.unwrap_or_else(|| self.regions.default_level());
        let purpose = format!(
            "read; {} {}",
            self.name(region),
            stale_region_text(level, log)
        );
        let advice = Advice::new(Action::Read, purpose);
        Some(if region == self.home {
            advice
        } else {
            advice.at(leader)
        })
    }
}

/// Says what a read at `level` is guaranteed in a region that is behind. `log` is `None` unless all
/// regions follow one log.
fn stale_region_text(level: ReadConsistency, log: Option<&SingleWriteRegion>) -> String {
    match (log, level) {
        (None, ReadConsistency::Strong) => "lacks a write; strong is per region".into(),
        (None, _) => "lacks an acknowledged write".into(),
        (_, ReadConsistency::Strong) => "lacks a write; a strong read must not miss it".into(),
        (Some(log), ReadConsistency::Bounded) => format!(
            "may be behind by {} or {} at most",
            pluralize(log.bound.versions, "version"),
            log.bound.time
        ),
        (_, ReadConsistency::Session) => "lacks a write; its own writer still sees it".into(),
        (_, ReadConsistency::Prefix) => "is behind, but shows the writes in order".into(),
        (_, ReadConsistency::Eventual) => "is behind, and eventual promises nothing".into(),
    }
}

#[cfg(test)]
mod tests {
    use laggard_sim::{
        SimDuration,
        action::{Command, StalenessBound},
        net::PartitionShape,
    };

    use super::*;
    use crate::tui::tests::{driver::Driver, pictures::monitored, regions};

    fn one_log(level: ReadConsistency) -> SingleWriteRegion {
        SingleWriteRegion {
            write_region: 0,
            level,
            bound: StalenessBound {
                versions: 5,
                time: SimDuration::secs(1),
            },
        }
    }

    #[test]
    fn the_advice_while_a_failover_is_due() {
        let snapshot = Driver::new(monitored()).snapshot();
        let monitors = snapshot.view.settings.primary().expect("a primary").clone();
        let mut members = monitors.clone();
        members.failover = FailoverMode::Members {
            timeout: SimDuration::secs(10),
        };
        let lines = [monitors, members]
            .map(|policy| about_missing_primary(&policy, &[], &snapshot).text(&snapshot));
        insta::assert_snapshot!(lines.join("\n"), @r"
        Press g to keep running; the monitors may promote a new primary.
        Press g to keep running; the members may elect a new primary.
        ");
    }

    #[test]
    fn the_advice_in_a_write_region_that_is_cut_off() {
        let mut driver = regions::driver("cosmos-levels");
        driver.execute(Command::Partition {
            name: None,
            shape: PartitionShape::Groups(vec![(0..4).map(NodeId).collect()]),
        });
        let snapshot = driver.snapshot();
        let policy = snapshot.view.settings.primary().expect("a primary");
        let advisor = RegionAdvisor {
            policy,
            regions: policy.regions.as_ref().expect("regions"),
            snapshot: &snapshot,
            home: 0,
        };
        let lines = [ReadConsistency::Strong, ReadConsistency::Session].map(|level| {
            let advice = advisor.about_partition(&one_log(level));
            advice.expect("advice").text(&snapshot)
        });
        insta::assert_snapshot!(lines.join("\n"), @r"
        Press P to heal; no strong write succeeds while eu is cut off.
        Press w to write; eu gets it after the partition.
        ");
    }

    #[test]
    fn what_each_level_guarantees_in_a_stale_region() {
        use ReadConsistency::{Bounded, Eventual, Prefix, Session, Strong};
        let mut lines = vec![stale_region_text(Strong, None)];
        for level in [Strong, Bounded, Session, Prefix, Eventual] {
            lines.push(stale_region_text(level, Some(&one_log(level))));
        }
        insta::assert_snapshot!(lines.join("\n"), @r"
        lacks a write; strong is per region
        lacks a write; a strong read must not miss it
        may be behind by 5 versions or 1s at most
        lacks a write; its own writer still sees it
        is behind, but shows the writes in order
        is behind, and eventual promises nothing
        ");
    }
}
