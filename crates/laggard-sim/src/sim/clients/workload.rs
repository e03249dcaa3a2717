//! The random workload. Each operation has its own random stream, which decides the gap before it,
//! its kind, its client, its replica and its key. Under [`Traffic`], it decides only the gap and the
//! key, because the clients take turns.

use std::sync::Arc;

use super::state::ClientState;
use crate::{
    action::{ClientOperation, KeyOperation, OperationKind, RoutingPolicy, Traffic},
    base::{ClientId, KeyId, NodeId, RandomPurpose, RandomStream, Seed, SimTime},
    data::{CrdtUpdate, Value, ValueKind},
    scenario::{Scenario, WorkloadSpec},
};

/// For a user's program, the workload writes random numbers below this one.
const RANDOM_VALUES: u64 = 10_000;

#[derive(Debug, Clone)]
pub(in crate::sim) struct WorkloadGenerator {
    seed: Seed,
    /// The random stream of the next operation, from which the gap before that operation has
    /// already been drawn.
    stream: RandomStream,
    pub(in crate::sim) running: bool,
    /// The number of operations so far.
    pub(in crate::sim) submitted: u64,
    /// Counts how often the workload has been started, so that timers from an earlier start are
    /// ignored.
    pub(in crate::sim) era: u32,
    /// The traffic that has replaced the scenario's workload, if any.
    pub(in crate::sim) traffic: Option<Arc<Traffic>>,
    /// The number of the traffic's writes so far.
    traffic_writes: usize,
    last_traffic_write: Option<SimTime>,
    /// The value of the last write of a command or the traffic, which the traffic must not repeat.
    last_value: Option<Value>,
}

impl WorkloadGenerator {
    pub(in crate::sim) fn new(seed: Seed) -> Self {
        let stream = seed.stream(RandomPurpose::Workload, [0, 0]);
        Self {
            seed,
            stream,
            running: false,
            submitted: 0,
            era: 0,
            traffic: None,
            traffic_writes: 0,
            last_traffic_write: None,
            last_value: None,
        }
    }

    pub(in crate::sim) fn start(&mut self, traffic: Option<Arc<Traffic>>) {
        self.traffic = traffic;
        self.running = true;
        self.era += 1;
    }

    /// Returns the time of the next operation, or `None` if the workload ends before it.
    #[inline]
    pub(super) fn next_time(&mut self, scenario: &Scenario, now: SimTime) -> Option<SimTime> {
        self.stream = self
            .seed
            .stream(RandomPurpose::Workload, [self.submitted, 0]);
        if let Some(traffic) = &self.traffic {
            // Gaps of similar length can be followed by eye, whereas a Poisson stream has bursts.
            let interval = traffic.level.pace()?.interval;
            return Some(now + interval.scaled(75) + self.stream.duration_below(interval / 2));
        }
        let spec = scenario.workload.as_ref()?;
        let at = now + self.stream.exponential(spec.mean_interval);
        let is_done = spec.max_operations.is_some_and(|max| self.submitted >= max);
        self.running = !is_done && spec.stop_at.is_none_or(|stop| at <= stop);
        self.running.then_some(at)
    }

    /// Returns the next operation of the traffic, or `None` if all its clients have left.
    /// `key_count` is the number of keys in the run.
    #[inline(never)]
    pub(super) fn next_turn(
        &mut self,
        clients: &[ClientState],
        key_count: usize,
        now: SimTime,
    ) -> Option<DrawnOperation> {
        let traffic = self.traffic.as_ref()?;
        let pace = traffic.level.pace()?;
        self.submitted += 1;

        let mut present = traffic.clients.clone();
        if present.is_empty() {
            present.extend((0..clients.len()).map(ClientId::at));
        }
        present.retain(|client| !clients[client.index()].has_left);

        let is_write_due = self
            .last_traffic_write
            .is_none_or(|last| now.since(last) >= pace.write_interval);
        let (kind, turn) = if is_write_due {
            self.last_traffic_write = Some(now);
            self.traffic_writes += 1;
            (OperationKind::Write, self.traffic_writes as u64 - 1)
        } else {
            (OperationKind::Read, self.submitted - 1)
        };
        let client = present[usize::try_from(turn.checked_rem(present.len() as u64)?).ok()?];
        let state = &clients[client.index()];
        let key = match &traffic.keys[..] {
            [] => KeyId::at(self.stream.index(key_count)),
            keys => keys[self.stream.index(keys.len())],
        };
        let node = (state.policy.effective_route() == RoutingPolicy::Fixed).then_some(state.node);
        Some(DrawnOperation {
            client,
            node,
            key,
            kind,
        })
    }

    /// Returns the request for the operation that was drawn last, whose key holds a `value`.
    #[inline]
    pub(super) fn request(
        &mut self,
        drawn: DrawnOperation,
        value: ValueKind,
        scenario: &Scenario,
    ) -> ClientOperation {
        // A program could use increasing numbers as a perfect clock.
        let random = scenario
            .settings
            .program()
            .map(|_| self.stream.below(RANDOM_VALUES));
        let number = |count| number(random.unwrap_or(count));
        let (Some(traffic), OperationKind::Write) = (&self.traffic, drawn.kind) else {
            return drawn.request(value, self.submitted, number);
        };
        let count = self.traffic_writes as u64;
        match scenario.initial.iter().find(|(key, _)| *key == drawn.key) {
            Some((_, Value::Number(first))) => drawn.request(value, count, |nth| {
                Value::Number(first.saturating_add_unsigned(nth))
            }),
            _ if traffic.values.is_empty() => drawn.request(value, count, number),
            _ => {
                let last = traffic
                    .values
                    .iter()
                    .position(|known| Some(known) == self.last_value.as_ref());
                let next =
                    &traffic.values[last.map_or(0, |index| (index + 1) % traffic.values.len())];
                self.last_value = Some(next.clone());
                drawn.request(value, count, |_| next.clone())
            }
        }
    }

    /// Notes an operation that a command has submitted.
    pub(in crate::sim) fn observe(&mut self, request: &ClientOperation) {
        if let KeyOperation::Write { value, .. } = &request.action {
            self.last_value = Some(value.clone());
        }
    }

    /// Draws the next operation, or returns `None` if all clients of the scenario have left.
    /// Clients that joined later take no part in the workload.
    #[inline]
    pub(super) fn next_operation(
        &mut self,
        scenario: &Scenario,
        clients: &[ClientState],
        replicas: usize,
    ) -> Option<DrawnOperation> {
        let spec = scenario.workload.as_ref()?;
        let count = scenario.clients.len();
        let stream = &mut self.stream;
        self.submitted += 1;

        let kind = if stream.hits(spec.reads) {
            OperationKind::Read
        } else {
            OperationKind::Write
        };
        let drawn = stream.index(count);
        let node = NodeId::at(stream.index(replicas));

        // If the drawn client has left, the next client takes its place.
        let client = if clients[drawn].has_left {
            (drawn..count)
                .chain(0..drawn)
                .find(|index| !clients[*index].has_left)?
        } else {
            drawn
        };
        // Only a client with a fixed route gets the random replica. Other routes choose their own.
        let node =
            (clients[client].policy.effective_route() == RoutingPolicy::Fixed).then_some(node);
        Some(DrawnOperation {
            client: ClientId::at(client),
            node,
            key: pick_key(spec, stream),
            kind,
        })
    }
}

/// An operation of the workload. Its number decides what it writes.
#[derive(Debug, Clone, Copy)]
pub(super) struct DrawnOperation {
    pub(in crate::sim) client: ClientId,
    pub(in crate::sim) node: Option<NodeId>,
    pub(in crate::sim) key: KeyId,
    pub(in crate::sim) kind: OperationKind,
}

impl DrawnOperation {
    /// Returns the request of the workload's operation number `count`. A write stores that number,
    /// increments a counter, or adds or removes one of eight numbers in a set. `as_value` turns a
    /// number into the value that stands for it.
    fn request(
        self,
        value: ValueKind,
        count: u64,
        as_value: impl Fn(u64) -> Value,
    ) -> ClientOperation {
        let Self {
            client,
            node,
            key,
            kind,
        } = self;
        let action = match value {
            _ if kind == OperationKind::Read => KeyOperation::Read,
            ValueKind::Value | ValueKind::Register(_) => KeyOperation::write(as_value(count)),
            ValueKind::GrowCounter | ValueKind::Counter => {
                KeyOperation::Update(CrdtUpdate::Increment(1))
            }
            ValueKind::Set if count.is_multiple_of(3) => {
                KeyOperation::Update(CrdtUpdate::Remove(as_value(count % 8)))
            }
            ValueKind::Set => KeyOperation::Update(CrdtUpdate::Add(as_value(count % 8))),
        };
        ClientOperation {
            node,
            ..ClientOperation::new(client, key, action)
        }
    }
}

fn number(count: u64) -> Value {
    Value::Number(i64::try_from(count).unwrap_or(i64::MAX))
}

/// Draws a key uniformly, or by Zipf's law for a skewed workload.
#[inline]
fn pick_key(spec: &WorkloadSpec, stream: &mut RandomStream) -> KeyId {
    if spec.skew == 0.0 {
        spec.keys[stream.index(spec.keys.len())]
    } else {
        pick_key_by_zipf(spec, stream)
    }
}

#[inline(never)]
fn pick_key_by_zipf(spec: &WorkloadSpec, stream: &mut RandomStream) -> KeyId {
    let weight = |rank: usize| libm::pow(rank_as_f64(rank), -spec.skew);
    let total: f64 = (0..spec.keys.len()).map(weight).sum();
    let mut left = stream.unit() * total;
    for (rank, key) in spec.keys.iter().enumerate() {
        left -= weight(rank);
        if left <= 0.0 {
            return *key;
        }
    }
    spec.keys[spec.keys.len() - 1]
}

#[expect(
    clippy::cast_precision_loss,
    reason = "there are far fewer than 2^53 keys"
)]
fn rank_as_f64(rank: usize) -> f64 {
    (rank + 1) as f64
}
