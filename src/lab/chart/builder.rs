//! Builds a space-time diagram from the facts of a timeline.

use std::{collections::BTreeMap, sync::Arc};

use super::diagram::{
    DeliveryOutcome, DiagramEvent, DiagramOperation, FaultInterval, FaultIntervalKind,
    MessageArrow, OperationResponse, OrderedTime, SpaceTimeDiagram, VisibleWriteHistory,
};
use crate::{
    action::{MessageFault, NodeFault, NodeStatus},
    base::{KeyId, LazyValue, MessageId, NodeId, OperationId, PartitionId, SimTime},
    lab::{EventCategory, EventLine, Narrator, Timeline, node_of},
    sim::{EventKind, Fact, OperationOutcome},
};

/// With more facts than this, the lanes would be unreadable.
fn max_facts(timeline: &Timeline) -> usize {
    2_000 + 20 * timeline.simulation().scenario().replicas.len()
}

/// Steps that may be executed again for one diagram.
pub(super) const MAX_STEPS: u64 = 30_000;

impl SpaceTimeDiagram {
    /// The diagram of the time between `from` and `to`, as far as the line has been run.
    pub fn of(timeline: &Arc<Timeline>, (from, to): (SimTime, SimTime), focus: KeyId) -> Self {
        // Some messages that arrive in this time were sent before it.
        let earlier = SimTime(from.0.saturating_sub(to.since(from).0));
        // With this many recent facts, older ones are not needed.
        let is_full = !timeline.is_in_past() && timeline.journal().len() >= max_facts(timeline);
        let replay = if is_full {
            None
        } else {
            timeline.replay(earlier, to, MAX_STEPS)
        };
        let run = &replay.map_or_else(|| Arc::clone(timeline), Arc::new);
        let builder = DiagramBuilder {
            run,
            narrator: Narrator { timeline: run },
            chart: Self {
                from,
                to,
                ..Self::default()
            },
            order: 0,
            open: BTreeMap::new(),
            last_delivery: None,
            calls: BTreeMap::new(),
            written: BTreeMap::new(),
            partitions: BTreeMap::new(),
            away: BTreeMap::new(),
            visible_writes: VisibleWriteHistory::default(),
        };
        builder.build(earlier, focus)
    }
}

struct DiagramBuilder<'a> {
    run: &'a Arc<Timeline>,
    narrator: Narrator<'a>,
    chart: SpaceTimeDiagram,
    /// The number of the present fact.
    order: u32,
    /// The arrows of messages on their way.
    open: BTreeMap<MessageId, usize>,
    /// The last delivery: its step, the receiver, and the arrow.
    last_delivery: Option<(u64, NodeId, usize)>,
    calls: BTreeMap<OperationId, usize>,
    /// The values that operations wrote.
    written: BTreeMap<OperationId, String>,
    partitions: BTreeMap<PartitionId, usize>,
    /// The replicas that are down or frozen, each with its bar.
    away: BTreeMap<NodeId, (NodeStatus, usize)>,
    visible_writes: VisibleWriteHistory,
}

impl DiagramBuilder<'_> {
    fn build(mut self, earlier: SimTime, focus: KeyId) -> SpaceTimeDiagram {
        let timeline = self.run;
        let recent = timeline
            .journal()
            .facts()
            .rev()
            .take_while(|fact| fact.at.at >= earlier);
        let facts: Vec<&Fact> = recent.take(max_facts(timeline)).collect();
        let complete_since = match facts.last() {
            Some(first) if facts.len() == max_facts(timeline) => first.at.at,
            _ => timeline.journal().complete_since().at,
        };
        let SpaceTimeDiagram { from, to, .. } = self.chart;
        self.chart.known = (from.max(complete_since), to.min(timeline.position().at));
        for fact in facts.into_iter().rev() {
            self.order += 1;
            self.add_fact(fact);
        }
        self.add_open_intervals();
        for message in timeline.simulation().messages() {
            if let Some(arrow) = self.open.get(&message.id) {
                self.chart.arrows[*arrow].is_idle_gossip = false;
            }
        }
        let mut chart = self.chart;
        self.visible_writes.write_to(timeline, focus, &mut chart);
        chart.events.retain(|event| event.at.at <= to);
        let overlaps =
            |start: SimTime, end: Option<SimTime>| start <= to && end.is_none_or(|end| end >= from);
        chart
            .arrows
            .retain(|arrow| overlaps(arrow.sent.at, arrow.ended.map(|(at, _)| at.at)));
        chart.calls.retain(|call| {
            overlaps(
                call.asked.at,
                call.answered.as_ref().map(|answer| answer.at.at),
            )
        });
        chart.bars.retain(|bar| overlaps(bar.from, bar.to));
        chart
    }

    fn add_fact(&mut self, fact: &Fact) {
        let now = OrderedTime {
            order: self.order,
            at: fact.at.at,
        };
        match &fact.kind {
            &EventKind::Sent {
                message,
                from,
                to,
                kind,
                carries,
                arrives,
                ..
            } => {
                let value = carries.and_then(|write| self.narrator.value(write));
                self.open.insert(message, self.chart.arrows.len());
                let (sent, held, ended, is_idle_gossip) = (now, None, None, kind.is_gossip());
                let arrow = MessageArrow {
                    from,
                    to,
                    kind,
                    value,
                    sent,
                    arrives,
                    held,
                    ended,
                    is_idle_gossip,
                };
                self.chart.arrows.push(arrow);
            }
            EventKind::Delivered { message, to, .. } => {
                let arrow = self.end_message(*message, DeliveryOutcome::Delivered, now);
                self.last_delivery = arrow.map(|arrow| (fact.at.step, *to, arrow));
            }
            EventKind::Dropped {
                message, reason, ..
            } => {
                let arrow = self.end_message(*message, DeliveryOutcome::Dropped(*reason), now);
                // The narrator has no line for a lost message without new data.
                if let Some(arrow) =
                    arrow.filter(|_| self.narrator.line_without_text(fact).is_some())
                {
                    self.chart.arrows[arrow].is_idle_gossip = false;
                }
            }
            EventKind::MessageFault { message, fault, .. } => {
                self.apply_message_fault(*message, *fault, now.at);
            }
            &EventKind::Asked {
                op,
                client,
                node,
                ref action,
                ..
            } => {
                self.calls.insert(op, self.chart.calls.len());
                let (what, redirected) = (action.kind(), Vec::new());
                let call = DiagramOperation {
                    op,
                    client,
                    node,
                    what,
                    asked: now,
                    redirected,
                    answered: None,
                };
                self.chart.calls.push(call);
            }
            EventKind::Accepted { op, version, .. } => {
                self.written.insert(*op, version.value.to_string());
            }
            EventKind::Answered { op, outcome } => self.record_answer(*op, outcome, fact),
            EventKind::Redirected { op, to, .. } => {
                if let Some(call) = self.calls.get(op) {
                    self.chart.calls[*call].redirected.push((*to, now));
                }
            }
            _ => self.add_state_change(fact),
        }
        self.add_event(fact);
    }

    /// Records a change of partitions, of replicas, or of their values.
    fn add_state_change(&mut self, fact: &Fact) {
        let at = fact.at.at;
        match &fact.kind {
            EventKind::PartitionStarted { id } => {
                self.partitions.insert(*id, self.chart.bars.len());
                self.add_partition(*id, at, None);
            }
            EventKind::PartitionHealed { id, .. } => match self.partitions.remove(id) {
                Some(bar) => self.chart.bars[bar].to = Some(at),
                None => self.add_partition(*id, SimTime::ZERO, Some(at)),
            },
            EventKind::NodeFault { node, fault, .. } => self.record_node_fault(*node, *fault, at),
            EventKind::Stored {
                node,
                key,
                write,
                over,
                ..
            } => {
                self.visible_writes
                    .record_initial(*key, *node, over.map(|(write, _)| write));
                self.visible_writes.record(*key, *node, Some(*write), at);
                self.mark_relevant(fact.at.step, *node);
            }
            EventKind::HeldBack { node, .. } | EventKind::Rejected { node, .. } => {
                self.mark_relevant(fact.at.step, *node);
            }
            EventKind::Discarded {
                node, key, instead, ..
            } => {
                self.visible_writes.record(*key, *node, *instead, at);
            }
            EventKind::Purged { node, key, .. } => {
                self.visible_writes.record(*key, *node, None, at);
            }
            _ => {}
        }
    }

    /// Records that the user delivered, dropped, delayed or held a message.
    fn apply_message_fault(&mut self, message: MessageId, fault: MessageFault, now: SimTime) {
        let Some(arrow) = self
            .open
            .get(&message)
            .map(|arrow| &mut self.chart.arrows[*arrow])
        else {
            return;
        };
        match fault {
            MessageFault::Hold => arrow.held = Some(now),
            MessageFault::Delay(span) => {
                let from = if arrow.held.take().is_some() {
                    now
                } else {
                    arrow.arrives
                };
                arrow.arrives = from + span;
            }
            MessageFault::Deliver | MessageFault::Drop => arrow.held = None,
            MessageFault::Duplicate => {}
        }
    }

    /// Adds the sentence for a fact to the lane of its replica; an answer belongs to the replica that gave it.
    fn add_event(&mut self, fact: &Fact) {
        let answering = || {
            let EventKind::Answered { op, .. } = &fact.kind else {
                return None;
            };
            Some(self.chart.calls[*self.calls.get(op)?].contact())
        };
        if fact.at.at >= self.chart.from
            && let Some(node) = node_of(&fact.kind).or_else(answering)
            && let Some(EventLine {
                at,
                category,
                cause,
                value,
                ..
            }) = self.narrator.line_without_text(fact)
        {
            let (order, run, fact) = (self.order, Arc::clone(self.run), fact.clone());
            let text = LazyValue::new(move || Narrator { timeline: &run }.text(&fact));
            self.chart.events.push(DiagramEvent {
                order,
                at,
                node,
                category,
                text,
                value,
                cause,
            });
        }
    }

    fn record_answer(&mut self, op: OperationId, outcome: &OperationOutcome, fact: &Fact) {
        let Some(call) = self.calls.get(&op) else {
            return;
        };
        let call = &mut self.chart.calls[*call];
        let (category, text, value) = match self.narrator.line(fact) {
            Some(line) => (line.category, line.text, line.value),
            // The line of the accepted write has said it already.
            None if outcome.is_ok() => (EventCategory::Acknowledged, String::new(), None),
            None => (EventCategory::Failed, String::new(), None),
        };
        let value = value.or_else(|| self.written.get(&op).cloned().filter(|_| outcome.is_ok()));
        let at = OrderedTime {
            order: self.order,
            at: fact.at.at,
        };
        call.answered = Some(OperationResponse {
            at,
            node: call.contact(),
            category,
            text,
            value,
        });
    }

    /// Returns the arrow of the message.
    fn end_message(
        &mut self,
        id: MessageId,
        outcome: DeliveryOutcome,
        now: OrderedTime,
    ) -> Option<usize> {
        let arrow = self.open.remove(&id)?;
        self.chart.arrows[arrow].ended = Some((now, outcome));
        Some(arrow)
    }

    /// The message delivered in this step brought the replica new data.
    fn mark_relevant(&mut self, step: u64, node: NodeId) {
        if let Some((_, _, arrow)) = self
            .last_delivery
            .filter(|last| (last.0, last.1) == (step, node))
        {
            self.chart.arrows[arrow].is_idle_gossip = false;
        }
    }

    fn add_partition(&mut self, id: PartitionId, from: SimTime, to: Option<SimTime>) {
        let kind = FaultIntervalKind::Partition(self.narrator.partition(id));
        self.chart.bars.push(FaultInterval { kind, from, to });
    }

    /// Adds a bar unless the replica is up.
    fn add_outage(&mut self, node: NodeId, status: NodeStatus, from: SimTime, to: Option<SimTime>) {
        if status != NodeStatus::Up {
            self.chart.bars.push(FaultInterval {
                kind: FaultIntervalKind::Away(node, status),
                from,
                to,
            });
        }
    }

    fn record_node_fault(&mut self, node: NodeId, fault: NodeFault, at: SimTime) {
        if fault.destroys_disk() {
            self.visible_writes.record_disk_loss(node, at);
        }
        let info = fault.info();
        match self.away.get(&node) {
            Some((status, _)) if *status == info.status_after => return,
            Some((_, bar)) => self.chart.bars[*bar].to = Some(at),
            // The outage began before the first known fact.
            None if info.status_after == NodeStatus::Up => {
                self.add_outage(node, info.applies_to[0], SimTime::ZERO, Some(at));
            }
            None => {}
        }
        self.away.remove(&node);
        if info.status_after != NodeStatus::Up {
            self.away
                .insert(node, (info.status_after, self.chart.bars.len()));
            self.add_outage(node, info.status_after, at, None);
        }
    }

    /// Adds partitions and outages that began before the first known fact and have not ended.
    fn add_open_intervals(&mut self) {
        let simulation = self.run.simulation();
        for partition in simulation.partitions().active() {
            if !self.partitions.contains_key(&partition.id) {
                self.add_partition(partition.id, partition.since, None);
            }
        }
        for node in simulation.node_ids() {
            if !self.away.contains_key(&node) {
                self.add_outage(node, simulation.status(node), SimTime::ZERO, None);
            }
        }
    }
}
