//! Regions seen from outside: their connections.

use std::sync::Arc;

use crate::{base::NodeId, protocol::primary::ConnectionState, sim::Simulation};

/// A member's region at one instant.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RegionView {
    pub name: Arc<str>,
    /// The connections to other regions, if the member leads its region.
    pub upstreams: Vec<UpstreamView>,
}

/// A region's connection to another from which it takes writes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UpstreamView {
    pub from: Arc<str>,
    pub link: ConnectionState,
    /// Bytes of the other leader's log that it lacks; `None` if that region has no leader, or if the two do
    /// not know each other.
    pub behind: Option<u64>,
}

impl Simulation {
    /// `None` if there are no regions.
    pub(super) fn region_view(&self, node: NodeId) -> Option<RegionView> {
        let policy = self.settings().primary()?;
        let member = self.member(node)?;
        let regions = policy.regions.as_ref()?;
        let home = member.regional.home;
        let upstreams = member.regional.upstreams.iter().enumerate();
        let upstreams =
            upstreams.filter(|(region, _)| member.is_primary() && regions.feeds(*region, home));
        let upstreams = upstreams.map(|(region, upstream)| {
            let leader = self
                .primaries()
                .find(|leader| policy.group_index(*leader) == region);
            let end = leader
                .and_then(|leader| self.member(leader))
                .map(|leader| leader.log.end());
            let behind = end
                .zip(upstream.position)
                .map(|(end, taken)| end.saturating_sub(taken.offset));
            UpstreamView {
                from: Arc::clone(&regions.names[region]),
                link: upstream.link,
                behind,
            }
        });
        Some(RegionView {
            name: Arc::clone(&regions.names[home]),
            upstreams: upstreams.collect(),
        })
    }
}
