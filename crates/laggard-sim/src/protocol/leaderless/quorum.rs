//! Counting: are these replicas enough for a request? (See `docs/rules.md#consistency-levels`.) And the replicas that a
//! coordinator turns to: those of the key that it believes up, and stand-ins for the others.

use super::{ClientRequest, Placement, ReplicaContext, ReplicaInputs, owners};
use crate::{
    action::{CountedReplicas, HintHolder, LeaderlessPolicy, Quorum, RequiredResponses},
    base::{KeyId, NodeId, ZoneId},
};

fn count_in_zone(nodes: impl Iterator<Item = NodeId>, zone: ZoneId, placement: Placement) -> u16 {
    let count = nodes
        .filter(|node| placement.topology().zone_of(*node) == Some(zone))
        .count();
    u16::try_from(count).unwrap_or(u16::MAX)
}

/// How many of `nodes` count towards `block_for`. If each zone must have a quorum, no zone counts for more
/// than that.
pub(super) fn count_eligible(
    block_for: RequiredResponses,
    nodes: impl Iterator<Item = NodeId> + Clone,
    placement: Placement,
) -> u16 {
    match block_for.counted {
        CountedReplicas::All | CountedReplicas::AllAndHints => {
            u16::try_from(nodes.count()).unwrap_or(u16::MAX)
        }
        CountedReplicas::Zone(zone) => count_in_zone(nodes, zone, placement),
        CountedReplicas::EachZone => {
            let in_zones = placement.quorums();
            in_zones
                .map(|(zone, quorum)| count_in_zone(nodes.clone(), zone, placement).min(quorum))
                .sum()
        }
    }
}

/// True if `nodes` are enough for `block_for`.
pub fn is_met(
    block_for: RequiredResponses,
    nodes: impl Iterator<Item = NodeId> + Clone,
    placement: Placement,
) -> bool {
    match block_for.counted {
        // No need to count further than `count`.
        CountedReplicas::All | CountedReplicas::AllAndHints => {
            nodes.take(usize::from(block_for.count)).count() == usize::from(block_for.count)
        }
        CountedReplicas::Zone(_) | CountedReplicas::EachZone => {
            count_eligible(block_for, nodes, placement) >= block_for.count
        }
    }
}

/// True if the coordinator holds the key, and the request needs no other replica.
#[inline]
pub(super) fn is_enough_alone(request: &ClientRequest, ctx: &ReplicaContext) -> bool {
    ctx.owns(request.key)
        && is_met(
            request.block_for,
            [ctx.me].into_iter(),
            ctx.inputs.placement,
        )
}

/// If the `alive` replicas are too few: how many are required, and how many there are. If each zone must have
/// a quorum, these are the numbers of the first zone without one.
pub(super) fn shortage(
    block_for: RequiredResponses,
    alive: &(impl Iterator<Item = NodeId> + Clone),
    placement: Placement,
) -> Option<(u16, u16)> {
    if is_met(block_for, alive.clone(), placement) {
        return None;
    }
    let zones = placement
        .quorums()
        .filter(|_| block_for.counted == CountedReplicas::EachZone);
    let mut counts =
        zones.map(|(zone, quorum)| (quorum, count_in_zone(alive.clone(), zone, placement)));
    let short = counts.find(|(quorum, alive)| alive < quorum);
    Some(short.unwrap_or_else(|| {
        (
            block_for.count,
            count_eligible(block_for, alive.clone(), placement),
        )
    }))
}

/// The first of `candidates` that are just enough for `block_for`.
pub fn minimal_quorum(
    block_for: RequiredResponses,
    candidates: &[NodeId],
    placement: Placement,
) -> Vec<NodeId> {
    let mut chosen: Vec<NodeId> = Vec::new();
    for node in candidates {
        let before = count_eligible(block_for, chosen.iter().copied(), placement);
        let with = chosen.iter().copied().chain([*node]);
        if before < block_for.count && count_eligible(block_for, with, placement) > before {
            chosen.push(*node);
        }
    }
    chosen
}

/// The replicas of `key` that the coordinator believes up: itself first, then those in its zone.
pub(super) fn nearest_replicas(key: KeyId, ctx: &ReplicaContext) -> Vec<NodeId> {
    let zone = |node| ctx.inputs.placement.topology().zone_of(node);
    let mut candidates: Vec<NodeId> = owners(ctx.inputs.placement, key)
        .filter(|node| ctx.is_available(*node))
        .collect();
    candidates.sort_by_key(|node| (*node != ctx.me, zone(*node) != zone(ctx.me)));
    candidates
}

/// Pairs of a stand-in and the replica of the key that it stands in for, because that one is believed down.
/// The stand-ins are the next healthy nodes on the ring (Dynamo §4.6). Under strict quorums they keep hints,
/// and do not count.
pub(super) fn stand_ins(key: KeyId, ctx: &ReplicaContext) -> Vec<(NodeId, NodeId)> {
    let keeps = |rules: &LeaderlessPolicy| {
        rules
            .hints
            .is_some_and(|hints| hints.holder == HintHolder::Next)
    };
    if !ctx
        .inputs
        .settings
        .leaderless()
        .is_some_and(|rules| rules.quorum == Quorum::Sloppy || keeps(rules))
    {
        return Vec::new();
    }
    let mut pairs = Vec::new();
    for ring in ctx.inputs.placement.preference_list(key) {
        let spare = ring
            .iter()
            .filter(|(node, holds)| !holds && ctx.is_available(*node));
        let missing = ring
            .iter()
            .filter(|(node, holds)| *holds && !ctx.is_available(*node));
        let missing = missing.filter(|(target, _)| can_hint(*target, ctx.inputs));
        pairs.extend(
            spare
                .zip(missing)
                .map(|((node, _), (target, _))| (*node, *target)),
        );
    }
    pairs
}

/// The stand-ins that count: none under strict quorums.
pub(super) fn counting_stand_ins(key: KeyId, ctx: &ReplicaContext) -> Vec<NodeId> {
    let sloppy = ctx.inputs.settings.protocol.has_sloppy_quorum();
    let stand_ins = if sloppy {
        stand_ins(key, ctx)
    } else {
        Vec::new()
    };
    stand_ins.into_iter().map(|(node, _)| node).collect()
}

/// True if a hint for some replica of the key is enough for this write: it has level ANY.
pub(super) fn accepts_hint(request: &ClientRequest, inputs: &ReplicaInputs) -> bool {
    let hintable = |target: NodeId| inputs.down_for(target).is_some() && can_hint(target, inputs);
    request.block_for.counted == CountedReplicas::AllAndHints
        && !request.is_read()
        && owners(inputs.placement, request.key).any(hintable)
}

/// True if the rules allow a hint for `target` now. After the window there is none (Cassandra,
/// `max_hint_window`).
pub(super) fn can_hint(target: NodeId, inputs: &ReplicaInputs) -> bool {
    let rules = inputs.settings.protocol.hints();
    rules.is_some_and(|rules| {
        inputs
            .down_for(target)
            .is_none_or(|down| down <= rules.window)
    })
}
