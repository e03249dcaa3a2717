//! The random workload. Each operation has its own random stream, which decides the gap before it,
//! its kind, its client, its replica and its key.

use super::state::ClientState;
use crate::{
    action::{ClientOperation, KeyOperation, OperationKind, RoutingPolicy},
    base::{ClientId, KeyId, NodeId, RandomPurpose, RandomStream, Seed, SimTime},
    data::{CrdtUpdate, Value, ValueKind},
    scenario::{Scenario, WorkloadSpec},
};

#[derive(Debug, Clone)]
pub(in crate::sim) struct WorkloadGenerator {
    seed: Seed,
    /// The random stream of the next operation, from which the gap before that operation has
    /// already been drawn.
    stream: RandomStream,
    pub(in crate::sim) running: bool,
    /// The number of operations so far.
    pub(super) submitted: u64,
    /// Counts how often the workload has been started, so that timers from an earlier start are
    /// ignored.
    pub(in crate::sim) era: u32,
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
        }
    }

    pub(in crate::sim) fn start(&mut self) {
        self.running = true;
        self.era += 1;
    }

    /// Returns the time of the next operation, or `None` if the workload ends before it.
    #[inline]
    pub(super) fn next_time(&mut self, spec: &WorkloadSpec, now: SimTime) -> Option<SimTime> {
        self.stream = self
            .seed
            .stream(RandomPurpose::Workload, [self.submitted, 0]);
        let at = now + self.stream.exponential(spec.mean_interval);
        let is_done = spec.max_operations.is_some_and(|max| self.submitted >= max);
        self.running = !is_done && spec.stop_at.is_none_or(|stop| at <= stop);
        self.running.then_some(at)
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
    /// increments a counter, or adds or removes one of eight numbers in a set.
    pub(in crate::sim) fn request(self, value: ValueKind, count: u64) -> ClientOperation {
        let Self {
            client,
            node,
            key,
            kind,
        } = self;
        let action = match value {
            _ if kind == OperationKind::Read => KeyOperation::Read,
            ValueKind::Value | ValueKind::Register(_) => KeyOperation::write(number(count)),
            ValueKind::GrowCounter | ValueKind::Counter => {
                KeyOperation::Update(CrdtUpdate::Increment(1))
            }
            ValueKind::Set if count.is_multiple_of(3) => {
                KeyOperation::Update(CrdtUpdate::Remove(number(count % 8)))
            }
            ValueKind::Set => KeyOperation::Update(CrdtUpdate::Add(number(count % 8))),
        };
        ClientOperation {
            client,
            node,
            key,
            action,
            level: None,
            wait: None,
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
