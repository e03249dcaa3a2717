//! Extends a chart step by step. A second simulation, the *follower*, repeats the branch up to its
//! end. The chart therefore does not depend on the playhead, and each frame computes only the steps
//! since the previous frame.

use std::{collections::BTreeMap, sync::Arc};

use laggard_explain::sentences::Failure;
use laggard_run::Timeline;
use laggard_sim::{
    ClientId, EventKind, Fact, KeyId, MessageId, NodeId, OperationId, OperationOutcome,
    RunPosition, SimTime,
    action::{Membership, NodeStatus, OperationKind},
    cache::{CacheEvent, CacheEventKind},
    net::PartitionShape,
};

use super::{
    cache_recorder::{record_entries, record_event},
    key_chart::{Cut, Holding, KeyChart, MarkKind, OperationMark},
};
use crate::{
    maskable::Maskable,
    replayer::{Detail, Replayer},
};

/// The number of keys whose charts are kept.
const MAX_CHARTS: usize = 3;
/// A skipped period is too short to be visible in the chart if the run is at least this many times
/// as long.
const INVISIBLE_SKIP_RATIO: u64 = 256;

/// The most recently requested charts, each with the follower that extends it.
#[derive(Debug, Default)]
pub(crate) struct ChartCache {
    /// The most recent one comes last.
    latest: Vec<FollowedChart>,
}

#[derive(Debug)]
struct FollowedChart {
    follower: Follower,
    chart: Arc<KeyChart>,
}

impl ChartCache {
    /// Extends the cached chart of `key` to the end of the timeline's branch, and returns it. A new
    /// chart replaces the least recently used one if the cache is full.
    pub(crate) fn of(&mut self, timeline: &Timeline, key: KeyId, detail: Detail) -> Arc<KeyChart> {
        self.latest.retain(|known| known.follower.is_on(timeline));
        let known = self
            .latest
            .extract_if(.., |known| known.follower.key == key)
            .next();
        let FollowedChart {
            mut follower,
            mut chart,
        } = known.unwrap_or_else(|| {
            let follower = Follower::new(Replayer::new(&timeline.restarted(), timeline), key);
            let mut chart = KeyChart::new(follower.replayer.simulation.node_ids().count());
            follower.record_everything(&mut chart);
            FollowedChart {
                follower,
                chart: Arc::new(chart),
            }
        });
        if follower.replayer.simulation.position().step < timeline.end().step {
            follower.catch_up(timeline, detail, Arc::make_mut(&mut chart));
        }
        if self.latest.len() == MAX_CHARTS {
            self.latest.remove(0);
        }
        self.latest.push(FollowedChart {
            follower,
            chart: Arc::clone(&chart),
        });
        chart
    }
}

#[derive(Debug)]
struct Follower {
    replayer: Replayer,
    key: KeyId,
    /// The time at which each message with data was sent, while it is in flight.
    flights: BTreeMap<MessageId, SimTime>,
    /// The unanswered operations on the key.
    requests: BTreeMap<OperationId, Request>,
}

#[derive(Debug, Clone, Copy)]
struct Request {
    client: ClientId,
    node: NodeId,
    kind: OperationKind,
}

impl Request {
    fn mark(self, op: OperationId, kind: MarkKind, position: RunPosition) -> OperationMark {
        OperationMark {
            position,
            op,
            client: self.client,
            node: self.node,
            kind,
        }
    }
}

impl Follower {
    fn new(replayer: Replayer, key: KeyId) -> Self {
        Self {
            replayer,
            key,
            flights: BTreeMap::new(),
            requests: BTreeMap::new(),
        }
    }

    /// Returns true if this follower has so far performed the same steps as `timeline`.
    fn is_on(&self, timeline: &Timeline) -> bool {
        // Under a workload, the screen may keep an earlier snapshot for a moment.
        let may_be_ahead = timeline.simulation().workload_running();
        self.replayer.is_on(timeline)
            && (may_be_ahead || self.replayer.position().step <= timeline.end().step)
    }

    fn catch_up(&mut self, timeline: &Timeline, detail: Detail, chart: &mut KeyChart) {
        let end = timeline.end();
        if let Some(later) = self.replayer.skipped(timeline, end, detail) {
            self.skip_to(later, chart);
        }

        let mut facts = Vec::new();
        for _ in self.replayer.position().step..end.step {
            let before = self.replayer.position().time;
            let has_traffic = self.replayer.simulation.workload_running();
            if self.replayer.step(timeline, &mut facts).is_err() {
                break;
            }
            if has_traffic {
                chart.add_busy_period(before..self.replayer.position().time);
            }
            self.record_step(&facts, chart);
        }
    }

    /// Goes on with a `later` replayer. The chart has no details for the skipped steps.
    fn skip_to(&mut self, later: Replayer, chart: &mut KeyChart) {
        let from = self.replayer.position();
        let to = later.position();
        if to.time.since(from.time).as_nanos() > to.time.as_nanos() / INVISIBLE_SKIP_RATIO {
            for node in self.replayer.simulation.node_ids() {
                let unknown = Holding {
                    from,
                    held: None,
                    status: NodeStatus::Up,
                    has_left: false,
                };
                chart.add_holding(node, unknown);
            }
            for cache in self.replayer.simulation.scenario().cache_ids() {
                let Some(last) = chart.caches[cache.index()].last() else {
                    continue;
                };
                let unknown = Holding {
                    from,
                    held: None,
                    ..*last
                };
                chart.add_holding(KeyChart::cache_node(cache), unknown);
            }
        }

        chart.add_busy_period(from.time..to.time);
        chart.disagreements.clear();
        chart.events.clear();
        chart.thin();
        *self = Self::new(later, self.key);
        self.record_everything(chart);
    }

    /// Records the present state without knowing how it came about.
    fn record_everything(&self, chart: &mut KeyChart) {
        for node in self.replayer.simulation.node_ids() {
            self.record_holding(node, chart);
        }
        record_entries(&self.replayer.simulation, self.key, chart);
        self.record_partitions(chart);
        chart.set_disagreement(self.replicas_differ(), None);
    }

    fn record_step(&mut self, facts: &[Fact], chart: &mut KeyChart) {
        let changed = self.record_replicas_and_partitions(facts, chart);
        let has_new_owners = facts
            .iter()
            .any(|fact| matches!(fact.kind, EventKind::Membership { .. }));
        if !changed.is_empty() || has_new_owners {
            chart.set_disagreement(
                self.replicas_differ(),
                Some(self.replayer.simulation.position()),
            );
        }

        record_entries(&self.replayer.simulation, self.key, chart);
        for fact in facts {
            if let EventKind::Cache(event) = &fact.kind {
                self.record_cache_event(event, fact.position, chart);
            }
            if let EventKind::Asked {
                op,
                by_workload: false,
                ..
            } = fact.kind
            {
                chart.add_commanded(op);
            }
            if let Some(mark) = self.follow_operation(fact) {
                chart.add_mark(mark);
            }
            self.record_message(fact, &changed, chart);
        }
    }

    /// Records how the `facts` of one step have changed replicas and partitions. Returns the replicas
    /// that have changed.
    fn record_replicas_and_partitions(&self, facts: &[Fact], chart: &mut KeyChart) -> Vec<NodeId> {
        let now = self.replayer.simulation.position();
        let mut changed = Vec::new();
        for fact in facts {
            let node = match fact.kind {
                EventKind::Stored { node, key, .. }
                | EventKind::Discarded { node, key, .. }
                | EventKind::Purged { node, key, .. }
                    if key == self.key =>
                {
                    node
                }
                EventKind::NodeFault { node, .. }
                | EventKind::Membership { node, .. }
                | EventKind::Replication { node, .. } => node,
                EventKind::PartitionStarted { .. } | EventKind::PartitionHealed { .. } => {
                    self.record_partitions(chart);
                    chart.add_event(now, None);
                    continue;
                }
                _ => continue,
            };
            if self.record_holding(node, chart) {
                chart.add_event(now, Some(node));
                changed.push(node);
            } else if matches!(
                fact.kind,
                EventKind::Stored { .. } | EventKind::NodeFault { .. }
            ) {
                // A replica may store again what it has just discarded. That is no pause either.
                chart.add_busy_period(now.time..now.time);
            }
        }
        changed
    }

    /// Records an event of the cache, and moves its request to the cache or replica that answers.
    fn record_cache_event(&mut self, event: &CacheEvent, at: RunPosition, chart: &mut KeyChart) {
        if event.key != Some(self.key) {
            return;
        }
        record_event(event, at, chart);
        let responder = match event.kind {
            CacheEventKind::Hit(_) | CacheEventKind::SharedLoad(_) => {
                KeyChart::cache_node(event.cache)
            }
            CacheEventKind::AskedStore { node, .. } => node,
            _ => return,
        };
        if let Some(request) = event.op.and_then(|op| self.requests.get_mut(&op)) {
            request.node = responder;
        }
    }

    /// Adds the replica's state to the chart and returns true, if that state has changed.
    fn record_holding(&self, node: NodeId, chart: &mut KeyChart) -> bool {
        if chart.holdings.len() < self.replayer.simulation.replicas().len() {
            chart
                .holdings
                .resize(self.replayer.simulation.replicas().len(), Vec::new());
        }
        // A monitor has an id too, but holds no data.
        let Some(holdings) = chart.holdings.get(node.index()) else {
            return false;
        };
        let held = self.replayer.simulation.held(node, self.key);
        let status = self.replayer.simulation.status(node);
        let has_left = self.replayer.simulation.membership(node) == Membership::Left;
        if let Some(last) = holdings.last()
            && let Some(old) = last.shown()
            && old == held
            && old.is_expired() == held.is_expired()
            && last.status == status
            && last.has_left == has_left
        {
            return false;
        }
        let holding = Holding {
            from: self.replayer.simulation.position(),
            held: Some(Maskable::Shown(held.clone())),
            status,
            has_left,
        };
        chart.add_holding(node, holding);
        true
    }

    fn replicas_differ(&self) -> bool {
        if self.key.index() >= self.replayer.simulation.keys().len() {
            return false;
        }
        let owners = self.replayer.simulation.owners(self.key);
        let mut states = owners.map(|node| self.replayer.simulation.held(node, self.key));
        let first = states.next();
        states.any(|state| Some(state) != first)
    }

    fn record_partitions(&self, chart: &mut KeyChart) {
        let now = self.replayer.simulation.position();
        let active = self.replayer.simulation.partitions().active();
        for cut in &mut chart.cuts {
            if cut.to.is_none() && active.iter().all(|partition| partition.id != cut.id) {
                cut.to = Some(now);
            }
        }
        for partition in active {
            if chart.cuts.iter().all(|cut| cut.id != partition.id) {
                let blocks = |from, to| {
                    self.replayer
                        .simulation
                        .partitions()
                        .first_partition(from, to)
                        == Some(partition.id)
                };
                let shape = match partition.shape {
                    // Over TCP, a cut in one direction stops the other too.
                    PartitionShape::OneWay { from, to } if blocks(to, from) => {
                        PartitionShape::Link(from, to)
                    }
                    ref shape => shape.clone(),
                };
                chart.add_cut(Cut {
                    id: partition.id,
                    shape,
                    from: RunPosition {
                        time: partition.since,
                        ..now
                    },
                    to: None,
                });
            }
        }
    }

    /// Updates the request that `fact` is about, and returns the mark for the fact if it has one.
    fn follow_operation(&mut self, fact: &Fact) -> Option<OperationMark> {
        match &fact.kind {
            EventKind::Asked {
                op,
                client,
                node,
                key,
                action,
                ..
            } if *key == self.key => {
                let request = Request {
                    client: *client,
                    node: *node,
                    kind: action.kind(),
                };
                self.requests.insert(*op, request);
                None
            }
            EventKind::Redirected { op, to, .. } | EventKind::ReadRepeated { op, to, .. } => {
                self.requests.get_mut(op)?.node = *to;
                None
            }
            EventKind::AttemptFailed { op, outcome } => {
                let request = self.requests.get(op)?;
                let kind = MarkKind::Failed(request.kind, Failure::of(outcome)?);
                Some(request.mark(*op, kind, fact.position))
            }
            EventKind::WriteRepeated {
                op, to, attempt, ..
            } => {
                let request = self.requests.get_mut(op)?;
                request.node = *to;
                Some(request.mark(*op, MarkKind::Repeated(*attempt), fact.position))
            }
            EventKind::Accepted { op, node, version } if version.key == self.key => {
                let request = Request {
                    node: *node,
                    ..*self.requests.get(op)?
                };
                let kind = MarkKind::Wrote(version.value.clone());
                Some(request.mark(*op, kind, fact.position))
            }
            EventKind::Answered { op, outcome } => {
                let request = self.requests.remove(op)?;
                let kind = match outcome {
                    OperationOutcome::Found(_) => MarkKind::Read,
                    OperationOutcome::ClientLeft => return None,
                    _ => MarkKind::Failed(request.kind, Failure::of(outcome)?),
                };
                Some(request.mark(*op, kind, fact.position))
            }
            _ => None,
        }
    }

    /// Counts the flight of a message as a busy period if it has `changed` its receiver.
    fn record_message(&mut self, fact: &Fact, changed: &[NodeId], chart: &mut KeyChart) {
        match fact.kind {
            EventKind::Sent {
                message,
                carries: Some(_),
                ..
            } => {
                self.flights.insert(message, fact.position.time);
            }
            EventKind::Delivered { message, to, .. } | EventKind::Dropped { message, to, .. } => {
                if let Some(sent) = self.flights.remove(&message)
                    && changed.contains(&to)
                {
                    chart.add_busy_period(sent..fact.position.time);
                }
            }
            _ => {}
        }
    }
}
