//! Finds what to say about the network after it has changed. The news describes the network as it
//! is now, because one key may end a partition and begin another.

use laggard_explain::{cause::copy_state, sentences::CopyState};
use laggard_run::check::run_history::{Fault, FaultKind, RunOperation};
use laggard_sim::{
    DropReason, NodeId, PartitionId,
    action::Command,
    data::Version,
    net::{LatencyDistribution, LinkChange, LinkSelector, PartitionShape},
};
use laggard_support::distinct;

use super::write_facts::is_acknowledged_write;
use crate::{
    LinkCut, Snapshot,
    sentences::{LinkNews, LinkTopic, News, SidesNews, UnheardReplica, Writers},
    snapshot::sides::single_link,
};

/// With more sides than this, the caption does not say which of them can write.
const MAX_JUDGED_SIDES: usize = 4;

/// Returns the ends of the one link whose latency a command sets.
pub(super) fn slowed_link(command: &Command) -> Option<(NodeId, NodeId)> {
    match command {
        Command::SetLink {
            scope: LinkSelector::Between(from, to) | LinkSelector::OneWay { from, to },
            change: LinkChange::Delay(_),
        } => Some((*from, *to)),
        _ => None,
    }
}

impl Snapshot {
    /// Returns the news about one link: its latest change if that is the latest event, and else its
    /// state.
    pub fn news_of_link(&self, from: NodeId, to: NodeId) -> News {
        let ends = [from, to].map(|node| self.short_replica_name(node));
        let topic = match self.news() {
            News::Link(news) if news.ends.iter().all(|end| ends.contains(end)) => news.topic,
            _ => LinkTopic::State,
        };
        self.link_news(from, to, topic)
    }

    pub(super) fn link_news(&self, from: NodeId, to: NodeId, topic: LinkTopic) -> News {
        let simulation = self.run.simulation();
        let cut = self.link_cut(from, to);
        let is_fixed = |from, to| {
            let delay = &simulation.network().profile(from, to).delay;
            matches!(delay, LatencyDistribution::Fixed(_))
        };
        let partitions = simulation.partitions();
        let others = self.cut_links().len() - usize::from(cut != LinkCut::Whole);
        News::Link(LinkNews {
            topic,
            ends: [from, to].map(|node| self.short_replica_name(node)),
            latencies: [self.link_latency(from, to), self.link_latency(to, from)],
            is_exact: is_fixed(from, to) && is_fixed(to, from),
            timeout: self.view.settings.timeout,
            cut,
            has_wall: self.has_wall(from, to),
            is_silent: partitions.blocks(from, to) && partitions.blocks(to, from),
            other_cuts: others,
        })
    }

    pub(super) fn partition_news(&self, shape: &PartitionShape) -> News {
        let cut_off = match *shape {
            PartitionShape::Link(from, to) | PartitionShape::OneWay { from, to } => {
                return self.link_news(from, to, LinkTopic::State);
            }
            PartitionShape::Isolate(node) => Some(self.short_replica_name(node)),
            PartitionShape::Groups(_) => None,
        };
        let sides = self.member_sides();
        News::Partitioned(SidesNews {
            cut_off,
            sides: sides
                .iter()
                .map(|side| self.short_replica_names(side))
                .collect(),
            writers: self.writers(),
        })
    }

    /// Returns the news for the end of a partition, and of those that ended with it.
    pub(super) fn heal_news(&self, latest: &Fault) -> News {
        let faults = self.operations.faults.iter().rev();
        let until_then = faults.skip_while(|fault| fault.position > latest.position);
        let healed = until_then.map_while(|fault| match fault.kind {
            FaultKind::Healed { id, .. }
                if fault.position.position.step == latest.position.position.step =>
            {
                Some(id)
            }
            _ => None,
        });
        let links: Option<Vec<_>> = healed.map(|id| self.link_of_partition(id)).collect();
        let links = distinct(links.unwrap_or_default());
        if let [(from, to)] = links[..] {
            return self.link_news(from, to, LinkTopic::Restored);
        }
        News::Healed {
            links: links.len(),
            remaining: self.view.partitions.len(),
            differ: !self.convergence.converged(),
            conflict: self
                .conflicting_writes_where(|writes| writes.into_iter().all(is_acknowledged_write))
                .map(|_| self.conflict_rule(self.focus)),
        }
    }

    /// Like [`copy_state`], but it stays the same while a cut drops one copy after another,
    /// and it tells a cut link from a partition.
    pub(super) fn steady_copy_state(&self, version: &Version, node: NodeId) -> CopyState {
        let state = copy_state(&self.run, version, node);
        let is_blocked = match state {
            CopyState::BehindPartition => true,
            CopyState::Dropped(DropReason::Partition(id), _) => {
                self.view.partitions.iter().any(|cut| cut.id == id)
            }
            _ => false,
        };
        match self.walls().next() {
            _ if !is_blocked => state,
            Some(_) => CopyState::BehindPartition,
            None => CopyState::BehindCutLink,
        }
    }

    /// Returns a replica that holds the write of `operation`, has not confirmed it, and is cut off
    /// from the coordinator in at least one direction.
    pub(super) fn unheard_replica(&self, operation: &RunOperation) -> Option<UnheardReplica> {
        let simulation = self.run.simulation();
        let write = operation.write()?;
        let coordinator = operation.coordinator?;
        if !self.view.settings.protocol.has_no_leader() {
            return None;
        }
        let is_indirect = |node: NodeId| {
            self.view.partitions.iter().any(|partition| {
                partition.shape.blocks(coordinator, node)
                    && partition.since <= operation.invoked.time()
            })
        };
        let is_answering = |node: NodeId| {
            let mut messages = self.view.messages.iter();
            messages.any(|it| (it.from, it.to, it.blocked_by) == (node, coordinator, None))
        };
        let node = simulation.owners(operation.key).find(|node| {
            let is_muted = self.blocks(*node, coordinator) && !is_answering(*node);
            simulation.held(*node, operation.key).contains_id(write)
                && !operation.answered.contains(node)
                && (is_indirect(*node) || is_muted)
        })?;
        Some(UnheardReplica {
            name: self.short_replica_name(node),
            is_indirect: is_indirect(node),
        })
    }

    /// Returns which sides of the partition can acknowledge a write.
    pub(super) fn writers(&self) -> Writers {
        let sides = self.member_sides();
        if !(2..=MAX_JUDGED_SIDES).contains(&sides.len()) {
            return Writers::Unremarkable;
        }
        let mut writers = Vec::new();
        for side in &sides {
            match self.side_availability(side) {
                Some(availability) if availability.can_write => writers.push(side),
                Some(_) => {}
                None => return Writers::Unremarkable,
            }
        }
        let [side] = writers[..] else {
            return if writers.is_empty() {
                Writers::NoSide
            } else {
                Writers::Unremarkable
            };
        };
        let leader = side.iter().find(|node| self.is_leader(**node));
        let equals = sides.iter().filter(|other| other.len() == side.len());
        match leader {
            None if side.len() > 1 && equals.count() == 1 => Writers::SideOfSize(side.len()),
            _ => Writers::SideOf(self.short_replica_name(*leader.unwrap_or(&side[0]))),
        }
    }

    /// Returns the sides that walls form among the replicas that have not left.
    fn member_sides(&self) -> Vec<Vec<NodeId>> {
        let topology = self.run.simulation().topology();
        let members = self.node_ids().filter(|node| !topology.has_left(*node));
        self.divide_by_walls(&members.collect::<Vec<_>>())
    }

    fn cut_links(&self) -> Vec<(NodeId, NodeId)> {
        let partitions = self.view.partitions.iter();
        distinct(partitions.filter_map(|partition| single_link(&partition.shape)))
    }

    /// Returns the link that a partition cut, if it cut only one and the run remembers it.
    fn link_of_partition(&self, wanted: PartitionId) -> Option<(NodeId, NodeId)> {
        let mut faults = self.operations.faults.iter().rev();
        let shape = faults.find_map(|fault| match &fault.kind {
            FaultKind::Partition { id, shape, .. } if *id == wanted => Some(shape),
            _ => None,
        });
        single_link(shape?)
    }
}
