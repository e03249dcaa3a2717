//! The parts of a space-time diagram. The values that replicas showed come from the facts about stored writes; the
//! ledger tells since when a value was stale.

use std::{collections::BTreeMap, sync::Arc};

use crate::{
    action::{NodeStatus, OperationKind},
    base::{ClientId, KeyId, LazyValue, NodeId, OperationId, RunPosition, SimTime, WriteId},
    check::WriteRecord,
    data::CausalOrder,
    lab::{EventCategory, Narrator, Timeline},
    protocol::MessageKind,
    sim::{DropReason, MessageView},
};

#[derive(Debug, Clone, Default, PartialEq)]
pub struct SpaceTimeDiagram {
    pub from: SimTime,
    pub to: SimTime,
    /// The complete part. It is shorter than the diagram if too much happened, or if the future has not been run yet.
    pub known: (SimTime, SimTime),
    /// Oldest first.
    pub events: Vec<DiagramEvent>,
    pub arrows: Vec<MessageArrow>,
    /// In the order of their ids.
    pub calls: Vec<DiagramOperation>,
    pub bars: Vec<FaultInterval>,
    /// By replica: its values of the focused key, oldest first. Empty if versions of the key are merged: then no single
    /// write explains a value.
    pub visible_values: Vec<Vec<VisibleValue>>,
    /// The same for every other key that changed at a replica.
    pub others: LazyValue<BTreeMap<(KeyId, NodeId), Vec<VisibleValue>>>,
}

/// A time, and the position among all facts of the diagram: several facts can share one time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct OrderedTime {
    pub order: u32,
    pub at: SimTime,
}

/// A fact at one replica.
#[derive(Debug, Clone, PartialEq)]
pub struct DiagramEvent {
    pub order: u32,
    pub at: RunPosition,
    pub node: NodeId,
    pub category: EventCategory,
    pub text: LazyValue<String>,
    pub value: Option<String>,
    /// The pressed key or the script line that caused it.
    pub cause: Option<Arc<str>>,
}

#[derive(Debug, Clone, PartialEq)]
pub struct MessageArrow {
    pub from: NodeId,
    pub to: NodeId,
    pub kind: MessageKind,
    /// The value of the write that it carries.
    pub value: Option<String>,
    pub sent: OrderedTime,
    /// The planned time, also for a message that never arrived.
    pub arrives: SimTime,
    /// Since when the user has been holding it, at the end of the known part.
    pub held: Option<SimTime>,
    /// `None` if it was still on its way at the end of the known part.
    pub ended: Option<(OrderedTime, DeliveryOutcome)>,
    /// Gossip that brings no new data is not drawn. It still counts for the causal order.
    pub is_idle_gossip: bool,
}

impl MessageArrow {
    pub(super) fn delivered(&self) -> Option<OrderedTime> {
        self.ended
            .filter(|(_, outcome)| *outcome == DeliveryOutcome::Delivered)
            .map(|(at, _)| at)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DeliveryOutcome {
    Delivered,
    Dropped(DropReason),
}

#[derive(Debug, Clone, PartialEq)]
pub struct DiagramOperation {
    pub op: OperationId,
    pub client: ClientId,
    /// The replica that the client asked.
    pub node: NodeId,
    pub what: OperationKind,
    pub asked: OrderedTime,
    /// The replicas that took the request over, in this order.
    pub redirected: Vec<(NodeId, OrderedTime)>,
    pub answered: Option<OperationResponse>,
}

impl DiagramOperation {
    /// The replica that has the request now.
    pub(super) fn contact(&self) -> NodeId {
        self.redirected.last().map_or(self.node, |(node, _)| *node)
    }
}

#[derive(Debug, Clone, PartialEq)]
pub struct OperationResponse {
    pub at: OrderedTime,
    /// The replica that answered.
    pub node: NodeId,
    pub category: EventCategory,
    pub text: String,
    /// The value written or read.
    pub value: Option<String>,
}

/// A partition, or the time during which a replica was not up.
#[derive(Debug, Clone, PartialEq)]
pub struct FaultInterval {
    pub kind: FaultIntervalKind,
    /// Zero if the diagram does not reach back to its beginning.
    pub from: SimTime,
    /// `None` if it had not ended at the end of the known part.
    pub to: Option<SimTime>,
}

#[derive(Debug, Clone, PartialEq)]
pub enum FaultIntervalKind {
    /// Described in words.
    Partition(String),
    Away(NodeId, NodeStatus),
}

/// A value that a replica showed from this time on.
#[derive(Debug, Clone, PartialEq)]
pub struct VisibleValue {
    pub from: SimTime,
    /// `None`: no value, or its write is forgotten.
    pub value: Option<String>,
    pub write: Option<WriteId>,
    /// Since when the replica lacked a newer acknowledged write.
    pub stale_since: Option<SimTime>,
}

impl SpaceTimeDiagram {
    /// The diagram as it was at `now`, when the messages `moving` were on their way.
    #[must_use]
    pub fn until(mut self, now: SimTime, moving: &[MessageView]) -> Self {
        self.known.1 = self.known.1.min(now);
        self.events.retain(|spot| spot.at.at <= now);
        self.arrows.retain(|arrow| arrow.sent.at <= now);
        for arrow in &mut self.arrows {
            arrow.ended = arrow.ended.filter(|(ended, _)| ended.at <= now);
            // At `now` nobody knew yet that this gossip would bring no new data.
            let same = |message: &MessageView| {
                (message.from, message.to, message.arrives) == (arrow.from, arrow.to, arrow.arrives)
            };
            if arrow.ended.is_none() && moving.iter().any(same) {
                arrow.is_idle_gossip = false;
            }
            arrow.held = arrow.held.filter(|since| *since <= now);
        }
        self.calls.retain(|call| call.asked.at <= now);
        for call in &mut self.calls {
            call.redirected.retain(|(_, at)| at.at <= now);
            call.answered = call.answered.take().filter(|answer| answer.at.at <= now);
        }
        self.bars.retain(|bar| bar.from <= now);
        for bar in &mut self.bars {
            bar.to = bar.to.filter(|to| *to <= now);
        }
        let until = move |lane: &Vec<VisibleValue>| -> Vec<VisibleValue> {
            let stale_since =
                |shown: &VisibleValue| shown.stale_since.filter(|since| *since <= now);
            let shown = lane.iter().filter(|shown| shown.from <= now);
            shown
                .map(|shown| VisibleValue {
                    stale_since: stale_since(shown),
                    ..shown.clone()
                })
                .collect()
        };
        self.visible_values = self.visible_values.iter().map(until).collect();
        let others = self.others;
        self.others = LazyValue::new(move || {
            others
                .iter()
                .map(|(owner, lane)| (*owner, until(lane)))
                .filter(|it| !it.1.is_empty())
                .collect()
        });
        self
    }

    /// The last event at `node` up to `now`.
    pub fn last_event(&self, node: NodeId, now: RunPosition) -> Option<&DiagramEvent> {
        self.events
            .iter()
            .rev()
            .find(|spot| spot.node == node && spot.at.step <= now.step)
    }

    /// The order of the last point on the lane of `node` up to `at`; 0 if there is none.
    pub fn order_at(&self, node: NodeId, at: SimTime) -> u32 {
        self.lane_points(node)
            .filter(|point| point.at <= at)
            .map(|point| point.order)
            .max()
            .unwrap_or(0)
    }

    /// The order of the first point on the lane of `node` after `at`.
    pub fn order_after(&self, node: NodeId, at: SimTime) -> Option<u32> {
        self.lane_points(node)
            .filter(|point| point.at > at)
            .map(|point| point.order)
            .min()
    }

    /// Events, sent messages and delivered messages of a replica, in no order.
    fn lane_points(&self, node: NodeId) -> impl Iterator<Item = OrderedTime> {
        let events = self.events.iter().filter(move |event| event.node == node);
        let events = events.map(|event| OrderedTime {
            order: event.order,
            at: event.at.at,
        });
        let messages = self.arrows.iter().flat_map(move |arrow| {
            let arrived = arrow.delivered().filter(|_| arrow.to == node);
            Some(arrow.sent)
                .filter(|_| arrow.from == node)
                .into_iter()
                .chain(arrived)
        });
        events.chain(messages)
    }
}

/// The writes that a replica showed of one key, each with the time from which on it did.
type VisibleWrites = Vec<(SimTime, Option<WriteId>)>;

#[derive(Debug, Default)]
pub(super) struct VisibleWriteHistory(BTreeMap<(KeyId, NodeId), VisibleWrites>);

impl VisibleWriteHistory {
    /// Records the write that a replica held before the first known change of the key.
    pub(super) fn record_initial(&mut self, key: KeyId, node: NodeId, write: Option<WriteId>) {
        self.0
            .entry((key, node))
            .or_insert_with(|| vec![(SimTime::ZERO, write)]);
    }

    pub(super) fn record(
        &mut self,
        key: KeyId,
        node: NodeId,
        write: Option<WriteId>,
        from: SimTime,
    ) {
        self.0.entry((key, node)).or_default().push((from, write));
    }

    /// Records that a replica lost every key.
    pub(super) fn record_disk_loss(&mut self, node: NodeId, at: SimTime) {
        let lanes = self.0.iter_mut().filter(|((_, owner), _)| *owner == node);
        lanes.for_each(|(_, lane)| lane.push((at, None)));
    }

    pub(super) fn write_to(
        mut self,
        timeline: &Arc<Timeline>,
        focus: KeyId,
        chart: &mut SpaceTimeDiagram,
    ) {
        let focused = timeline.simulation().node_ids().map(|node| {
            let lane = self.0.remove(&(focus, node)).unwrap_or_default();
            visible_values(timeline, (focus, node), &lane)
        });
        chart.visible_values = focused.collect();
        let run = Arc::clone(timeline);
        chart.others = LazyValue::new(move || {
            let others = self
                .0
                .iter()
                .map(|(owner, lane)| (*owner, visible_values(&run, *owner, lane)));
            others.filter(|(_, lane)| !lane.is_empty()).collect()
        });
    }
}

/// Empty if the recorded writes do not explain the value that the replica holds now.
fn visible_values(
    timeline: &Timeline,
    (key, node): (KeyId, NodeId),
    lane: &[(SimTime, Option<WriteId>)],
) -> Vec<VisibleValue> {
    let simulation = timeline.simulation();
    let settings = simulation.settings();
    let held = simulation.held(node, key);
    let now = held.versions().first().map(|version| version.id);
    let untouched = [(SimTime::ZERO, now)];
    let lane = if lane.is_empty() { &untouched } else { lane };
    let merges = settings.kind(key).is_crdt() || settings.conflict_resolution(key).keeps_siblings();
    let agrees = lane.last().is_some_and(|(_, write)| *write == now);
    if merges || !agrees || held.versions().len() > 1 {
        return Vec::new();
    }
    let lacks = timeline
        .ledger()
        .staleness(key, held, simulation)
        .map_or_else(Vec::new, |it| it.missing);
    let ends = lane
        .iter()
        .skip(1)
        .map(|(from, _)| Some(*from))
        .chain([None]);
    let value = |((from, write), end): (&(SimTime, Option<WriteId>), Option<SimTime>)| {
        let was_missing = |record: &&WriteRecord| {
            let arrived_later = record
                .reflected(node)
                .zip(end)
                .is_some_and(|(arrived, end)| arrived >= end);
            arrived_later || lacks.contains(&record.version.id)
        };
        let missing = timeline.ledger().records(key).filter(was_missing);
        let since = missing
            .filter_map(|record| stale_since(timeline, *write, record))
            .min();
        let since = since
            .map(|since| since.max(*from))
            .filter(|since| end.is_none_or(|end| *since < end));
        let value = write.and_then(|write| Narrator { timeline }.value(write));
        VisibleValue {
            from: *from,
            value,
            write: *write,
            stale_since: since,
        }
    };
    lane.iter().zip(ends).map(value).collect()
}

/// Since when a replica that showed `shown` was behind `newer`: since the acknowledgement. For concurrent writes it is
/// behind only once a replica had seen both. `None` if it was never behind: after a disk loss, a replica receives older
/// writes again.
fn stale_since(
    timeline: &Timeline,
    shown: Option<WriteId>,
    newer: &WriteRecord,
) -> Option<SimTime> {
    let (_, acknowledged) = newer.acked?;
    let Some(shown) = shown.and_then(|write| timeline.ledger().find(write)) else {
        return Some(acknowledged);
    };
    match shown.version.relation(&newer.version) {
        CausalOrder::Before => Some(acknowledged),
        CausalOrder::Concurrent => shown.dropped_for.map(|(.., at)| at.at.max(acknowledged)),
        CausalOrder::Same | CausalOrder::After => None,
    }
}
