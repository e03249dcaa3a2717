//! Turns edits of the network into commands: the sides of a partition, and single links.

use laggard_explain::sentences::short_duration;
use laggard_sim::{
    LinkCut, NodeId, SimDuration,
    action::{Command, HealTarget},
    net::{LatencyDistribution, LinkChange, LinkSelector, PartitionShape},
};
use laggard_view::{Snapshot, sentences::Refusal};

use super::{CommandPlan, PickedLink, command_plan::check_several_replicas, refusal};
use crate::tui::settings::TurnDirection;

/// A slowed link takes at least this long, so that a message can be watched on it.
const VISIBLE_LATENCY: SimDuration = SimDuration::secs(1);
const MIN_LATENCY: SimDuration = SimDuration::millis(1);
const MAX_LATENCY: SimDuration = SimDuration::secs(128);

/// The replicas on each side of the walls, which are the partitions that divide the cluster rather
/// than cut a single link. No side is empty.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct PlannedSides(Vec<Vec<NodeId>>);

impl PlannedSides {
    pub(crate) fn of(snapshot: &Snapshot) -> Self {
        let mut sides = snapshot.sides();
        sides.sort();
        Self(sides)
    }

    /// Returns the sides after `p` on a replica. It leaves a cluster without a wall, or else crosses
    /// to the smallest other side. If it has just crossed, it gets a side of its own. A replica that
    /// is alone returns to the largest side.
    pub(crate) fn with_side_changed(self, node: NodeId, is_repeated: bool) -> Self {
        let others = || self.0.iter().rev().filter(|side| !side.contains(&node));
        let target = if self.0.contains(&vec![node]) {
            others().rev().max_by_key(|side| side.len())
        } else if is_repeated {
            None
        } else {
            others().min_by_key(|side| side.len())
        };
        match target.map(|side| side[0]) {
            Some(neighbour) => self.with_move(node, neighbour),
            None => self.with_new_side(&[node]),
        }
    }

    /// Returns the sides once `node` has moved to the side of `neighbour`.
    pub(crate) fn with_move(self, node: NodeId, neighbour: NodeId) -> Self {
        self.regroup(&[node], Some(neighbour))
    }

    /// Returns the sides once `nodes` have left theirs and formed a new one.
    pub(crate) fn with_new_side(self, nodes: &[NodeId]) -> Self {
        self.regroup(nodes, None)
    }

    /// Returns the sides once those of two replicas have become one.
    pub(crate) fn with_merge(self, one: NodeId, other: NodeId) -> Self {
        let side = self.side_of(one).to_vec();
        self.regroup(&side, Some(other))
    }

    pub(crate) fn side_of(&self, node: NodeId) -> &[NodeId] {
        let side = self.0.iter().find(|side| side.contains(&node));
        side.map_or(&[], Vec::as_slice)
    }

    fn regroup(mut self, nodes: &[NodeId], neighbour: Option<NodeId>) -> Self {
        for side in &mut self.0 {
            side.retain(|node| !nodes.contains(node));
        }
        let is_target =
            |side: &&mut Vec<NodeId>| neighbour.is_some_and(|node| side.contains(&node));
        match self.0.iter_mut().find(is_target) {
            Some(side) => side.extend(nodes),
            None => self.0.push(nodes.to_vec()),
        }
        self.0.retain(|side| !side.is_empty());
        for side in &mut self.0 {
            side.sort();
        }
        self.0.sort();
        self
    }

    /// Returns the partition that makes these sides, or `None` for a single side. It does not name
    /// the largest side, so a replica that is added later belongs to that one.
    fn shape(&self, selected: NodeId) -> Option<PartitionShape> {
        let largest = self
            .0
            .iter()
            .max_by_key(|side| (side.len(), !side.contains(&selected)))?;
        let named: Vec<_> = self.0.iter().filter(|side| *side != largest).collect();
        match named[..] {
            [] => None,
            [side] if side.len() == 1 => Some(PartitionShape::Isolate(side[0])),
            _ => Some(PartitionShape::Groups(named.into_iter().cloned().collect())),
        }
    }
}

impl CommandPlan {
    /// Plans `p` on a replica. See [`PlannedSides::with_side_changed`].
    pub(crate) fn change_side(
        node: NodeId,
        is_repeated: bool,
        snapshot: &Snapshot,
    ) -> Result<Self, Refusal> {
        check_several_replicas(snapshot)?;
        let sides = PlannedSides::of(snapshot);
        // An attempt at a goal counts commands, and a move across a wall takes two.
        if snapshot.session.goal_attempt.is_some() && sides.side_of(node).len() > 1 {
            let isolate = Command::partition(PartitionShape::Isolate(node));
            let name = snapshot.view.replica_name(node);
            return Ok(Self::new(isolate, format!("{name} is isolated")));
        }
        Self::sides(&sides.with_side_changed(node, is_repeated), node, snapshot)
    }

    /// Plans to give the zone of a replica a side of its own.
    pub(crate) fn cut_zone(node: NodeId, snapshot: &Snapshot) -> Result<Self, Refusal> {
        let zone_of = |node| &snapshot.view.replica(node).zone;
        let (inside, outside): (Vec<_>, Vec<_>) = snapshot
            .present_replicas()
            .into_iter()
            .partition(|other| zone_of(*other) == zone_of(node));
        if outside.is_empty() {
            return Err(refusal("all replicas are in one zone"));
        }
        let zone = match zone_of(node) {
            Some(zone) if !inside.is_empty() => zone,
            _ => return Err(refusal("the selected replica is in no zone")),
        };
        let sides = PlannedSides::of(snapshot);
        if sides.side_of(inside[0]) == inside {
            return Err(refusal(format!("the zone {zone} is already cut off")));
        }
        Ok(Self {
            confirmation: format!("the zone {zone} is cut off"),
            ..Self::sides(&sides.with_new_side(&inside), node, snapshot)?
        })
    }

    /// Plans to replace all walls by one that makes `sides`. Cuts of single links stay.
    pub(crate) fn sides(
        sides: &PlannedSides,
        selected: NodeId,
        snapshot: &Snapshot,
    ) -> Result<Self, Refusal> {
        // A move leaves the sides as they are if the cluster has only one replica.
        if *sides == PlannedSides::of(snapshot) {
            return Err(Refusal::SingleReplica);
        }
        let heals = snapshot.view.walls().map(|wall| HealTarget::One(wall.id));
        let mut commands: Vec<Command> = heals.map(Command::Heal).collect();
        let Some(shape) = sides.shape(selected) else {
            return Ok(Self {
                commands,
                confirmation: "the partition has healed".into(),
            });
        };

        let confirmation = if let PartitionShape::Isolate(node) = shape {
            format!("{} is isolated", snapshot.view.replica_name(node))
        } else {
            let counts: Vec<_> = sides.0.iter().map(|side| side.len().to_string()).collect();
            format!("the sides are {}", counts.join(" against "))
        };
        // A script may heal its own partition by name.
        let name = snapshot.view.walls().find_map(|wall| wall.name.clone());
        commands.push(Command::Partition { name, shape });
        Ok(Self {
            commands,
            confirmation,
        })
    }

    /// Plans to give each group of replicas a side of its own.
    pub(crate) fn new_sides(groups: &[Vec<NodeId>], snapshot: &Snapshot) -> Result<Self, Refusal> {
        let before = PlannedSides::of(snapshot);
        let sides = (groups.iter()).fold(before.clone(), |sides, group| sides.with_new_side(group));
        if sides == before {
            return Err(refusal("the replicas already have these sides"));
        }
        Self::sides(&sides, groups[0][0], snapshot)
    }

    /// Plans to cut those of `links` that are not cut in this way, or in both directions.
    pub(crate) fn cut_links(
        links: &[PickedLink],
        cut: LinkCut,
        snapshot: &Snapshot,
    ) -> Result<Self, Refusal> {
        let mut plans = Vec::new();
        for &link in links {
            match snapshot.view.link_cut(link.from, link.to) {
                LinkCut::Whole => plans.push(Self::cut_link(link, cut, snapshot)),
                now if now == cut || now == LinkCut::Both => {}
                _ => plans.push(Self::cut_link(link, LinkCut::Both, snapshot)),
            }
        }
        if plans.is_empty() {
            return Err(refusal(format!(
                "there is nothing to cut on {}",
                PickedLink::names(links, snapshot)
            )));
        }
        Ok(Self::all_of(plans))
    }

    /// Plans to end the cuts of `links`, and to join the sides that they connect.
    pub(crate) fn restore_links(
        links: &[PickedLink],
        snapshot: &Snapshot,
    ) -> Result<Self, Refusal> {
        let mut plans = Vec::new();
        let mut sides = PlannedSides::of(snapshot);
        for &link in links {
            if snapshot
                .view
                .cuts_of_link(link.from, link.to)
                .next()
                .is_some()
            {
                plans.push(Self::cut_link(link, LinkCut::Whole, snapshot));
            }
        }
        let mut walled = links.to_vec();
        walled.retain(|link| !sides.side_of(link.from).contains(&link.to));
        // A single replica joins the largest side, and the other sides stay apart.
        if links.iter().all(|link| link.from == links[0].from) {
            walled = Vec::from_iter(
                walled
                    .into_iter()
                    .rev()
                    .max_by_key(|link| sides.side_of(link.to).len()),
            );
        }
        for link in walled {
            if !sides.side_of(link.from).contains(&link.to) {
                sides = sides.with_merge(link.from, link.to);
            }
        }
        plans.extend(
            links
                .first()
                .and_then(|link| Self::sides(&sides, link.from, snapshot).ok()),
        );
        if plans.is_empty() {
            return Err(refusal(format!(
                "nothing cuts {}",
                PickedLink::names(links, snapshot)
            )));
        }
        Ok(Self::all_of(plans))
    }

    /// Plans one step of the latency of each link.
    pub(crate) fn links_latency(
        links: &[PickedLink],
        direction: TurnDirection,
        snapshot: &Snapshot,
    ) -> Result<Self, Refusal> {
        check_several_replicas(snapshot)?;
        let plans = links
            .iter()
            .map(|link| Self::link_latency(*link, direction, snapshot));
        Ok(Self::all_of(plans.collect::<Result<_, _>>()?))
    }

    /// Plans to cut a link in both directions, or to restore it if it is cut so.
    pub(crate) fn toggle_link(link: PickedLink, snapshot: &Snapshot) -> Self {
        let next = match snapshot.view.link_cut(link.from, link.to) {
            LinkCut::Both => LinkCut::Whole,
            LinkCut::Whole | LinkCut::Outgoing | LinkCut::Incoming => LinkCut::Both,
        };
        Self::cut_link(link, next, snapshot)
    }

    /// Plans the next of three states of a link: cut outwards, cut inwards, and whole.
    pub(crate) fn turn_one_way(link: PickedLink, snapshot: &Snapshot) -> Self {
        let next = match snapshot.view.link_cut(link.from, link.to) {
            LinkCut::Whole | LinkCut::Both => LinkCut::Outgoing,
            LinkCut::Outgoing => LinkCut::Incoming,
            LinkCut::Incoming => LinkCut::Whole,
        };
        Self::cut_link(link, next, snapshot)
    }

    fn cut_link(link: PickedLink, cut: LinkCut, snapshot: &Snapshot) -> Self {
        let PickedLink { from, to } = link;
        let (shape, state) = match cut {
            LinkCut::Whole => (None, "no longer cut"),
            LinkCut::Outgoing => (Some(PartitionShape::OneWay { from, to }), "cut one way"),
            LinkCut::Incoming => (
                Some(PartitionShape::OneWay { from: to, to: from }),
                "cut one way",
            ),
            LinkCut::Both => (Some(PartitionShape::Link(from, to)), "cut"),
        };
        let old_cuts = snapshot.view.cuts_of_link(from, to);
        let heals = old_cuts.map(|cut| Command::Heal(HealTarget::One(cut.id)));
        Self {
            commands: heals.chain(shape.map(Command::partition)).collect(),
            confirmation: format!("{} is {state}", link.name(snapshot)),
        }
    }

    /// Plans one step of a link's latency. Both directions get the same fixed delay.
    pub(crate) fn link_latency(
        link: PickedLink,
        direction: TurnDirection,
        snapshot: &Snapshot,
    ) -> Result<Self, Refusal> {
        let current = snapshot.link_latency(link.from, link.to);
        let next = latency_step(current, direction)
            .ok_or_else(|| Refusal::LinkLatencyLimit(short_duration(current)))?;
        // The simulation scales every delay by this percentage.
        let percent = u64::from(snapshot.view.latency_percent.max(1));
        let unscaled = SimDuration(next.as_nanos().saturating_mul(100).div_ceil(percent));
        let command = Command::SetLink {
            scope: LinkSelector::Between(link.from, link.to),
            change: LinkChange::Delay(LatencyDistribution::Fixed(unscaled)),
        };
        let text = format!("{} takes {}", link.name(snapshot), short_duration(next));
        Ok(Self::new(command, text))
    }
}

/// Doubles or halves a latency. Nobody can watch the difference between short latencies, so the
/// steps below [`VISIBLE_LATENCY`] are larger. Returns `None` at the limit.
fn latency_step(current: SimDuration, direction: TurnDirection) -> Option<SimDuration> {
    if direction == TurnDirection::Down {
        let divisor = if current > VISIBLE_LATENCY { 2 } else { 10 };
        (current > MIN_LATENCY).then(|| SimDuration(current.as_nanos() / divisor).max(MIN_LATENCY))
    } else {
        (current < MAX_LATENCY).then(|| current.scaled(200).clamp(VISIBLE_LATENCY, MAX_LATENCY))
    }
}
