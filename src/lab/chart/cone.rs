//! Causal past and future of one event (Lamport 1978). Causes spread along the lane of a replica or a client, and along
//! messages, requests and answers.

use std::{cmp::Reverse, collections::BTreeMap};

use crate::base::{ClientId, NodeId};

use super::diagram::{DiagramOperation, MessageArrow, SpaceTimeDiagram};

/// For each lane: the last position of the causal past, and the first of the causal future.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CausalCone {
    past: BTreeMap<LaneId, u32>,
    future: BTreeMap<LaneId, u32>,
}

/// Where something lies, seen from the event of the cone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CausalRelation {
    /// It may have caused the event.
    Past,
    /// The event itself.
    Here,
    /// The event may have caused it.
    Future,
    Concurrent,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum LaneId {
    Node(NodeId),
    Client(ClientId),
}

/// A lane, and the order of something on it.
type LanePoint = (LaneId, u32);

impl CausalCone {
    /// The cone of the event at `node` with this order, as far as the diagram reaches.
    pub fn of(chart: &SpaceTimeDiagram, node: NodeId, order: u32) -> Self {
        let start = [(LaneId::Node(node), order)];
        let mut cone = Self {
            past: start.into(),
            future: start.into(),
        };
        let mut edges = edges(chart);
        // Every edge leads to a later position. So one pass from the latest to the earliest finds the whole past.
        edges.sort_by_key(|(from, to)| Reverse((to.1, from.1)));
        for ((lane, order), to) in &edges {
            if cone.is_past(*to) {
                let last = cone.past.entry(*lane).or_insert(*order);
                *last = *order.max(last);
            }
        }
        edges.sort_by_key(|(from, to)| (from.1, to.1));
        for (from, (lane, order)) in &edges {
            if cone.is_future(*from) {
                let first = cone.future.entry(*lane).or_insert(*order);
                *first = *order.min(first);
            }
        }
        cone
    }

    fn is_past(&self, (lane, order): LanePoint) -> bool {
        self.past.get(&lane).is_some_and(|last| order <= *last)
    }

    fn is_future(&self, (lane, order): LanePoint) -> bool {
        self.future.get(&lane).is_some_and(|first| order >= *first)
    }

    pub fn event_relation(&self, node: NodeId, order: u32) -> CausalRelation {
        let event = (LaneId::Node(node), order);
        self.relation(event, Some(event))
    }

    /// A message belongs to the past if its arrival does, to the future if its sending does.
    pub fn message_relation(&self, arrow: &MessageArrow) -> CausalRelation {
        let arrival = arrow
            .delivered()
            .map(|at| (LaneId::Node(arrow.to), at.order));
        self.relation((LaneId::Node(arrow.from), arrow.sent.order), arrival)
    }

    /// An operation belongs to the past or to the future if its request does.
    pub fn operation_relation(&self, call: &DiagramOperation) -> CausalRelation {
        let request = (LaneId::Client(call.client), call.asked.order);
        self.relation(request, Some(request))
    }

    fn relation(&self, start: LanePoint, end: Option<LanePoint>) -> CausalRelation {
        match (
            end.is_some_and(|end| self.is_past(end)),
            self.is_future(start),
        ) {
            (true, true) => CausalRelation::Here,
            (true, false) => CausalRelation::Past,
            (false, true) => CausalRelation::Future,
            (false, false) => CausalRelation::Concurrent,
        }
    }
}

/// From cause to effect: delivered messages, requests with their redirections, and answers.
fn edges(chart: &SpaceTimeDiagram) -> Vec<(LanePoint, LanePoint)> {
    use LaneId::{Client, Node};
    let mut edges = Vec::new();
    for arrow in &chart.arrows {
        if let Some(arrived) = arrow.delivered() {
            edges.push((
                (Node(arrow.from), arrow.sent.order),
                (Node(arrow.to), arrived.order),
            ));
        }
    }
    for call in &chart.calls {
        let (client, asked) = (Client(call.client), call.asked.order);
        let mut last = (Node(call.node), asked);
        edges.push(((client, asked), last));
        for (node, at) in &call.redirected {
            let next = (Node(*node), at.order);
            edges.push((std::mem::replace(&mut last, next), next));
        }
        if let Some(answer) = &call.answered {
            edges.push((
                (Node(answer.node), answer.at.order),
                (client, answer.at.order),
            ));
        }
    }
    edges
}
