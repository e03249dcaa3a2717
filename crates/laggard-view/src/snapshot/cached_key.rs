//! What the cache in front of the store holds, and the steps that led there.

use laggard_run::check::{CacheStep, Staleness, run_history::RunOperation};
use laggard_sim::{
    CacheId, ClientId, KeyId, NodeId, OperationId, SharedSort, SimTime,
    action::{ClientOperation, KeyOperation, MessageFault},
    cache::{BypassReason, CacheEventKind, CacheMessage, CacheMessageKind, LoadSource, WriteRule},
    data::KeyState,
    protocol::ReplicaRole,
};

use super::step_focus::answering_step;
use crate::maskable::Maskable;
use crate::snapshot::MaskedSnapshot;
use laggard_explain::sentences::cache_message_noun;

/// A trace has at most this many steps at the cache for the readers, and as many for the writers.
const MAX_STEPS_AT_CACHE: usize = 3;
/// Each of several caches has at most this many steps.
pub const MAX_STEPS_OF_SEVERAL: usize = 4;
/// The number of recent operations that are searched for the last read or write of a key.
const SEARCHED_OPERATIONS: usize = 64;
/// The remark on an operation that goes around the caches.
const AROUND: &str = "no cache";

/// One step of a read or a write that uses the cache, such as a miss or a fill.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TraceStep {
    /// The position of the step in its trace, from 1.
    pub number: usize,
    /// The cache whose entry the step explains. A broadcast belongs to its receiver.
    pub cache: CacheId,
    /// Whether a reader or a writer takes the step.
    pub side: TraceSide,
    /// The operation, or `None` for the watcher of a log.
    pub op: Option<OperationId>,
    /// The client of that operation.
    pub client: Option<ClientId>,
    /// The word for the step.
    pub word: &'static str,
    /// True if the step tells another cache than the writer's own.
    pub is_broadcast: bool,
    /// What else happens in the step, such as `gets lease`.
    pub remark: Option<&'static str>,
    /// Where the step goes.
    pub target: TraceTarget,
    /// The value that the step brings or fetches. A hit, a fill and a set would all tell what a
    /// hidden cache holds.
    pub value: Option<Maskable<KeyState>>,
    /// How far the step has come.
    pub progress: TraceProgress,
}

/// The two kinds of users of a cache.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TraceSide {
    /// A reader looks a key up, loads it and fills the cache.
    Reader,
    /// A writer commits and invalidates. The watcher of a log counts as a writer.
    Writer,
}

/// The receiver of a [`TraceStep`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TraceTarget {
    /// The cache of the step.
    Cache,
    /// The store. Its replica is chosen only when the request arrives.
    Store(Option<NodeId>),
}

/// The state of a [`TraceStep`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TraceProgress {
    /// The message has arrived.
    Arrived,
    /// The message has arrived, and its answer has brought a value back.
    Fetched,
    /// The message is in flight.
    InFlight {
        /// The time at which it was sent.
        sent: SimTime,
        /// The time at which it arrives.
        arrives: SimTime,
        /// True if a script or the user has delayed it.
        is_delayed: bool,
    },
    /// A script or the user holds the message back.
    Held,
    /// The store has the request, and has not answered.
    Unanswered,
    /// The store answered with an error, or not in time.
    Failed,
    /// The message was dropped.
    Lost,
    /// The cache did not store the value.
    Refused,
}

impl TraceTarget {
    /// Returns true for the store, and false for a cache.
    pub fn is_store(self) -> bool {
        matches!(self, Self::Store(_))
    }
}

impl TraceProgress {
    /// Returns the word for a step that is not going as its sender has planned.
    pub fn trouble(self) -> Option<&'static str> {
        match self {
            Self::InFlight {
                is_delayed: true, ..
            } => Some("delayed"),
            Self::Held => Some("held"),
            Self::Failed => Some("failed"),
            Self::Lost => Some("lost"),
            Self::Refused => Some("refused"),
            Self::Arrived | Self::Fetched | Self::InFlight { .. } | Self::Unanswered => None,
        }
    }

    /// Returns true if the step has yet to end.
    pub fn is_open(self) -> bool {
        matches!(self, Self::InFlight { .. } | Self::Held | Self::Unanswered)
    }
}

impl TraceSide {
    fn of_message(kind: CacheMessageKind) -> Self {
        use CacheMessageKind::{Fill, Load, Lookup};
        match kind {
            Lookup | Load | Fill => Self::Reader,
            _ => Self::Writer,
        }
    }
}

impl TraceStep {
    /// Returns the word for the step, followed by the remark if there is one.
    pub fn words(&self) -> String {
        match self.remark {
            Some(remark) => format!("{}, {remark}", self.word),
            None => self.word.to_owned(),
        }
    }

    fn new(side: TraceSide, word: &'static str, target: TraceTarget) -> Self {
        Self {
            number: 0,
            cache: CacheId(0),
            side,
            op: None,
            client: None,
            word,
            is_broadcast: false,
            remark: None,
            target,
            value: None,
            progress: TraceProgress::Arrived,
        }
    }

    fn lookup(word: &'static str) -> Self {
        Self::new(TraceSide::Reader, word, TraceTarget::Cache)
    }

    fn miss(remark: &'static str) -> Self {
        Self {
            remark: Some(remark),
            ..Self::lookup("miss")
        }
    }

    fn of_message(kind: CacheMessageKind, has_value: bool) -> Self {
        let target = match kind {
            CacheMessageKind::Load | CacheMessageKind::Commit => TraceTarget::Store(None),
            _ => TraceTarget::Cache,
        };
        let word = cache_message_noun(kind, has_value);
        Self {
            is_broadcast: kind == CacheMessageKind::Broadcast,
            ..Self::new(TraceSide::of_message(kind), word, target)
        }
    }

    fn at_store(kind: CacheMessageKind, node: NodeId) -> Self {
        Self {
            target: TraceTarget::Store(Some(node)),
            ..Self::of_message(kind, false)
        }
    }

    fn with(self, progress: TraceProgress) -> Self {
        Self { progress, ..self }
    }
}

/// A step of a trace, with the moment at which it happened.
struct OrderedStep {
    order: StepOrder,
    step: TraceStep,
    /// True if the cache has answered a read from its entry.
    is_hit: bool,
}

/// The order of the steps of a trace, in which a message in flight comes last.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum StepOrder {
    /// The step of the simulation.
    Past(u64),
    Pending,
}

/// What is wrong with the entry of a cache.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OutdatedEntry {
    /// It lacks an acknowledged write, and is this many versions behind.
    Behind(u64),
    /// It differs from the value on which the store has settled.
    Differs,
}

impl MaskedSnapshot {
    /// Returns how far the entry of `key` in `cache` is behind, if it lacks an acknowledged write.
    pub(crate) fn cache_staleness(&self, cache: CacheId, key: KeyId) -> Option<Staleness> {
        let entry = self.view.cache_entry(cache, key)?;
        let simulation = self.run.simulation();
        self.run.ledger().staleness(key, &entry.value, simulation)
    }

    /// Returns the entries that differ from the value on which the store has settled.
    pub(crate) fn outdated_cache_entries(&self) -> Vec<(CacheId, KeyId)> {
        let entries = self
            .run
            .ledger()
            .outdated_cache_entries(self.run.simulation());
        entries
            .iter()
            .map(|entry| (entry.cache, entry.key))
            .collect()
    }

    /// Returns true if the entry of `key` in `cache` lacks an acknowledged write, or differs from
    /// the value on which the store has settled.
    pub(crate) fn is_cache_wrong(&self, cache: CacheId, key: KeyId) -> bool {
        self.view.cache_entry(cache, key).is_some()
            && (self.cache_staleness(cache, key).is_some()
                || self.outdated_cache_entries().contains(&(cache, key)))
    }

    /// Returns what is wrong with the entry of `key` in `cache`. A question hides that.
    pub fn outdated_entry(&self, cache: CacheId, key: KeyId) -> Option<OutdatedEntry> {
        if self.script.has_question() || !self.is_cache_wrong(cache, key) {
            return None;
        }
        let staleness = self.cache_staleness(cache, key);
        Some(staleness.map_or(OutdatedEntry::Differs, |it| {
            OutdatedEntry::Behind(it.versions)
        }))
    }

    /// Returns the recent events of all caches that are about `key`, the oldest first.
    pub fn cache_events(&self, key: KeyId) -> impl DoubleEndedIterator<Item = &CacheStep> {
        let steps = self.run.ledger().cache_steps();
        steps.filter(move |step| step.event.key == Some(key))
    }

    /// Returns the cache whose entry would give away the answer to the current question, because
    /// the next step reads it.
    pub fn hidden_cache(&self) -> Option<CacheId> {
        let cache = self
            .run
            .simulation()
            .cache_of(self.next_answering_read()?)?;
        self.view.cache_entry(cache, self.focus.key).map(|_| cache)
    }

    /// Returns true if the entry of a cache is hidden during a question.
    pub fn hides_cache(&self) -> bool {
        self.hidden_cache().is_some()
    }

    /// Returns the replica from which the next step will load the answer to the current question.
    pub(super) fn replica_hidden_behind_cache(&self) -> Option<NodeId> {
        let read = self.next_answering_read()?;
        if self.hides_cache() {
            return None;
        }
        let is_leader = |node: &NodeId| {
            self.view
                .replica(*node)
                .role
                .is_some_and(ReplicaRole::is_leader)
        };
        let source = match self.run.simulation().cache_of(read) {
            Some(_) => self.view.settings.cache.as_ref()?.load_from,
            None => LoadSource::Route,
        };
        match source {
            LoadSource::Replica(node) => Some(node),
            LoadSource::Primary => self.node_ids().find(is_leader),
            LoadSource::Route => read
                .node
                .or_else(|| Some(self.scenario.client(read.client)?.node)),
        }
    }

    /// Returns the next step of the script if it answers a question by reading the focused key.
    pub(super) fn next_answering_read(&self) -> Option<&ClientOperation> {
        if !self.script.has_question() {
            return None;
        }
        let answer = answering_step(&self.scenario.script, self.script.next)?;
        let read = answer.operation;
        let reads_focus = read.action == KeyOperation::Read && read.key == self.focus.key;
        (answer.index == self.script.next && reads_focus).then_some(read)
    }

    /// Returns the last write or the last read of the focused key.
    pub fn last_operation_of(&self, side: TraceSide) -> Option<&RunOperation> {
        self.recent_operations()
            .find(|operation| operation.act.is_read() == (side == TraceSide::Reader))
    }

    /// Returns the last read or write of the focused key that has used `cache`.
    pub fn last_operation_through(&self, cache: CacheId) -> Option<&RunOperation> {
        self.recent_operations()
            .find(|operation| self.card_of_operation(operation) == Some(cache))
    }

    /// Returns the latest operations on the focused key, the newest first.
    fn recent_operations(&self) -> impl Iterator<Item = &RunOperation> {
        let operations = self.operations.operations.iter().rev();
        operations
            .take(SEARCHED_OPERATIONS)
            .filter(|operation| operation.key == self.focus.key)
    }

    /// Returns the cache with which an operation is drawn. One that goes around the caches is drawn
    /// beside the only cache, but belongs to none of several.
    fn card_of_operation(&self, operation: &RunOperation) -> Option<CacheId> {
        let only = (!self.shows_several_caches()).then_some(CacheId(0));
        self.cache_of_operation(operation).or(only)
    }

    /// Returns the steps that explain what the drawn caches hold for the focused key, in their
    /// order.
    pub fn cache_trace(&self) -> Vec<TraceStep> {
        let mut steps = Vec::new();
        for cache in self.drawn_caches() {
            let mut own = self.steps_of(cache);
            if self.hidden_cache() == Some(cache) {
                for value in own.iter_mut().filter_map(|it| it.step.value.as_mut()) {
                    *value = Maskable::Hidden;
                }
            }
            if self.shows_several_caches() {
                keep_last(&mut own, MAX_STEPS_OF_SEVERAL, |_| true);
            }
            steps.extend(own.into_iter().map(|ordered| (cache, ordered)));
        }
        steps.shared_sort_by_key(|(_, ordered)| ordered.order);
        let numbered = (1..).zip(steps);
        numbered
            .map(|(number, (cache, ordered))| TraceStep {
                number,
                cache,
                ..ordered.step
            })
            .collect()
    }

    /// Returns the steps of the last read that missed `cache`, of its last write, and of the
    /// operations that have come since or are still under way. An eviction ends a trace.
    fn steps_of(&self, cache: CacheId) -> Vec<OrderedStep> {
        let mut steps = self.past_steps(cache);
        steps.extend(self.unanswered_commit(cache, &steps));
        steps.extend(self.read_around_caches(cache));
        steps.extend(self.steps_in_flight(cache));
        if let Some(eviction) = self.last_eviction(cache) {
            keep_operations_after(&mut steps, eviction);
        }
        steps.shared_sort_by_key(|ordered| ordered.order);
        for side in [TraceSide::Reader, TraceSide::Writer] {
            keep_latest_operations(&mut steps, side);
            limit_steps(&mut steps, side);
        }
        steps
    }

    /// Returns the step of the run at which the focused key was last evicted.
    fn last_eviction(&self, cache: CacheId) -> Option<StepOrder> {
        let mut events = self.cache_events(self.focus.key).rev();
        let eviction = events.find(|step| {
            step.event.cache == cache && matches!(step.event.kind, CacheEventKind::Evicted(_))
        })?;
        Some(StepOrder::Past(eviction.position.step))
    }

    fn past_steps(&self, cache: CacheId) -> Vec<OrderedStep> {
        let mut steps: Vec<OrderedStep> = Vec::new();
        let events = self.cache_events(self.focus.key);
        for CacheStep { position, event } in events.filter(|step| step.event.cache == cache) {
            if event.kind == CacheEventKind::Bypassed(BypassReason::WriteAround) {
                if self.shows_several_caches() {
                    // The write belongs to none of them.
                    steps.pop();
                } else if let Some(commit) = steps.last_mut() {
                    commit.step.remark = Some(AROUND);
                }
            } else if let Some(step) = self.step_of_event(&event.kind, event.op) {
                let step = TraceStep {
                    op: event.op,
                    client: event.client,
                    ..step
                };
                steps.push(OrderedStep {
                    order: StepOrder::Past(position.step),
                    step,
                    is_hit: matches!(event.kind, CacheEventKind::Hit(_)),
                });
            }
        }
        steps
    }

    /// Returns the last read if it has gone around the caches, which have no event for it.
    fn read_around_caches(&self, cache: CacheId) -> Option<OrderedStep> {
        let read = self.last_operation_of(TraceSide::Reader).filter(|read| {
            self.cache_of_operation(read).is_none() && self.card_of_operation(read) == Some(cache)
        })?;
        let op = Some(read.op);
        let target = TraceTarget::Store(read.contacts.last().copied());
        let step = TraceStep {
            op,
            client: Some(read.client),
            remark: Some(AROUND),
            value: read.found().cloned().map(Maskable::Shown),
            progress: match read.found() {
                Some(_) => TraceProgress::Fetched,
                None => self.progress_at_store(op),
            },
            ..TraceStep::new(TraceSide::Reader, "read", target)
        };
        Some(OrderedStep {
            order: StepOrder::Past(read.invoked.position.step),
            step,
            is_hit: false,
        })
    }

    /// Returns the step that an event ends, or `None` if the event is not about a message.
    fn step_of_event(&self, event: &CacheEventKind, op: Option<OperationId>) -> Option<TraceStep> {
        use CacheMessageKind::{Commit, Load};
        use TraceProgress::{Fetched, Lost, Refused};
        let step = match *event {
            CacheEventKind::Hit(_) => TraceStep::lookup("hit").with(Fetched),
            CacheEventKind::SharedLoad(_) => TraceStep::lookup("shared load").with(Fetched),
            CacheEventKind::Miss { has_lease: false } => TraceStep::lookup("miss"),
            CacheEventKind::Miss { has_lease: true } => TraceStep::miss("gets lease"),
            CacheEventKind::AwaitsLease | CacheEventKind::JoinedLoad => TraceStep::miss("waits"),
            CacheEventKind::GaveUp => TraceStep::lookup("no answer").with(Lost),
            CacheEventKind::Bypassed(BypassReason::Token) => TraceStep::lookup("too old for token"),
            CacheEventKind::Bypassed(BypassReason::StrongRead) => {
                TraceStep::lookup("strong, passed on")
            }
            CacheEventKind::AskedStore { node, is_read } => {
                let kind = if is_read { Load } else { Commit };
                TraceStep::at_store(kind, node).with(self.progress_at_store(op))
            }
            CacheEventKind::Loaded { node, .. } => TraceStep::at_store(Load, node).with(Fetched),
            CacheEventKind::Committed { node, .. } => TraceStep::at_store(Commit, node),
            CacheEventKind::Stored { message, .. } => TraceStep::of_message(message, true),
            CacheEventKind::Refused { message, .. } => {
                TraceStep::of_message(message, true).with(Refused)
            }
            // The value of this event is the one that was removed, which the message did not carry.
            CacheEventKind::Deleted {
                message, had_lease, ..
            } => {
                let mut step = TraceStep::of_message(message, false);
                if had_lease {
                    if !step.is_broadcast {
                        step.word = "delete";
                    }
                    step.remark = Some("ends lease");
                }
                return Some(step);
            }
            CacheEventKind::Dropped { message, .. } | CacheEventKind::Unreachable { message } => {
                TraceStep::of_message(message, self.writers_set_cache()).with(Lost)
            }
            _ => return None,
        };
        Some(TraceStep {
            value: event.value().cloned().map(Maskable::Shown),
            ..step
        })
    }

    /// Returns true if the invalidation of a write carries the value.
    pub(crate) fn writers_set_cache(&self) -> bool {
        let settings = &self.view.settings;
        let policy = settings.cache.as_ref();
        policy.is_some_and(|policy| policy.on_write == WriteRule::Set)
            && !settings.is_crdt(self.focus.key)
    }

    fn progress_at_store(&self, op: Option<OperationId>) -> TraceProgress {
        let operation = op.and_then(|op| self.operations.operation(op));
        match operation.and_then(|operation| operation.answer.as_ref()) {
            Some(answer) if !answer.is_ok() => TraceProgress::Failed,
            _ => TraceProgress::Unanswered,
        }
    }

    /// Returns the commit of the last write if the store has not acknowledged it. The cache has no
    /// event for such a write.
    fn unanswered_commit(&self, cache: CacheId, past: &[OrderedStep]) -> Option<OrderedStep> {
        let write = self
            .last_operation_of(TraceSide::Writer)
            .filter(|write| self.card_of_operation(write) == Some(cache))?;
        let op = Some(write.op);
        let is_known = past.iter().any(|ordered| ordered.step.op == op)
            || self
                .view
                .cache_messages()
                .iter()
                .any(|message| message.op == op);
        if is_known || write.has_succeeded() {
            return None;
        }
        let step = TraceStep {
            op,
            client: Some(write.client),
            progress: self.progress_at_store(op),
            ..TraceStep::at_store(CacheMessageKind::Commit, *write.contacts.last()?)
        };
        Some(OrderedStep {
            order: StepOrder::Past(write.invoked.position.step),
            step,
            is_hit: false,
        })
    }

    fn steps_in_flight(&self, cache: CacheId) -> Vec<OrderedStep> {
        let mut messages: Vec<&CacheMessage> = self.view.cache_messages().iter().collect();
        messages.retain(|message| message.key == self.focus.key && message.cache == cache);
        messages.shared_sort_by_key(|message| (message.is_held, message.arrives));
        messages
            .into_iter()
            .map(|message| self.step_in_flight(message))
            .collect()
    }

    fn step_in_flight(&self, message: &CacheMessage) -> OrderedStep {
        let progress = if message.is_held {
            TraceProgress::Held
        } else {
            TraceProgress::InFlight {
                sent: message.sent,
                arrives: message.arrives,
                is_delayed: self.was_delayed(message),
            }
        };
        let step = TraceStep {
            op: message.op,
            client: message.client,
            value: message.value.clone().map(Maskable::Shown),
            progress,
            ..TraceStep::of_message(message.kind, message.value.is_some())
        };
        OrderedStep {
            order: StepOrder::Pending,
            step,
            is_hit: false,
        }
    }

    fn was_delayed(&self, message: &CacheMessage) -> bool {
        self.cache_events(message.key).any(|step| {
            let is_delay = matches!(
                step.event.kind,
                CacheEventKind::Faulted {
                    fault: MessageFault::Delay(_),
                    ..
                }
            );
            is_delay
                && step.position.time >= message.sent
                && step.event.op == message.op
                && step.event.cache == message.cache
                && step.event.kind.message() == Some(message.kind)
        })
    }
}

impl OrderedStep {
    fn belongs_to(&self, operations: &[OperationId]) -> bool {
        self.step.op.is_some_and(|op| operations.contains(&op))
    }
}

/// Removes the operations that were over at `since`, unless nothing has happened after it.
fn keep_operations_after(steps: &mut Vec<OrderedStep>, since: StepOrder) {
    let later = || steps.iter().filter(|ordered| ordered.order > since);
    if later().next().is_none() {
        return;
    }
    let recent: Vec<OperationId> = later().filter_map(|ordered| ordered.step.op).collect();
    steps.retain(|ordered| ordered.order > since || ordered.belongs_to(&recent));
}

/// Removes the operations of `side` that ended before its latest operation began. Among readers,
/// only one that went to the store counts as the latest, because a hit does not change the entry.
/// `steps` must be sorted.
fn keep_latest_operations(steps: &mut Vec<OrderedStep>, side: TraceSide) {
    let of_side = || steps.iter().filter(|ordered| ordered.step.side == side);
    let latest = of_side()
        .filter(|ordered| side == TraceSide::Writer || ordered.step.target.is_store())
        .map(|ordered| ordered.step.op)
        .max();
    let Some(first) = of_side().find(|ordered| Some(ordered.step.op) == latest) else {
        return;
    };
    let since = first.order;
    let recent: Vec<OperationId> = of_side()
        .filter(|ordered| ordered.order >= since)
        .filter_map(|ordered| ordered.step.op)
        .collect();
    steps.retain(|ordered| {
        ordered.step.side != side || ordered.order >= since || ordered.belongs_to(&recent)
    });
}

/// Shortens one side of a trace to its last step at the store and its last [`MAX_STEPS_AT_CACHE`]
/// steps at the cache. Only the last hit is kept, so that repeated hits do not push out the fill.
fn limit_steps(steps: &mut Vec<OrderedStep>, side: TraceSide) {
    let is_at_cache =
        |ordered: &OrderedStep| ordered.step.side == side && !ordered.step.target.is_store();
    let is_at_store = |ordered: &OrderedStep| ordered.step.side == side && !is_at_cache(ordered);
    keep_last(steps, 1, is_at_store);
    keep_last(steps, 1, |ordered| is_at_cache(ordered) && ordered.is_hit);
    keep_last(steps, MAX_STEPS_AT_CACHE, is_at_cache);
}

/// Removes all but the last `count` of the steps that `is_counted` selects.
fn keep_last(
    steps: &mut Vec<OrderedStep>,
    count: usize,
    is_counted: impl Fn(&OrderedStep) -> bool,
) {
    let mut remaining = steps.iter().filter(|ordered| is_counted(ordered)).count();
    steps.retain(|ordered| {
        if !is_counted(ordered) {
            return true;
        }
        remaining -= 1;
        remaining < count
    });
}
