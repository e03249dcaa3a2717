//! The parts of a chart. Each list has a limit, so a chart stays small however long the run is.

use laggard_explain::sentences::Failure;
use std::{
    collections::{BTreeSet, VecDeque},
    ops::Range,
};

use laggard_sim::{
    CacheId, ClientId, NodeId, OperationId, PartitionId, RunPosition, SimTime,
    action::{NodeStatus, OperationKind},
    data::{KeyState, Value},
    net::PartitionShape,
    scenario::limits::MAX_CACHES,
};

use crate::maskable::Maskable;

/// The limit for marks, cuts, disagreements and busy periods.
const MAX_DETAILS: usize = 256;
const MAX_EVENTS: usize = 4_096;
/// A replica with more holdings than this keeps only the last one of each short period.
const MAX_HOLDINGS: usize = 1_024;
/// This many of the latest holdings are always kept, because the timeline may show only them.
const EXACT_HOLDINGS: usize = 256;

/// The history of one key, from the beginning of a branch to its end.
#[derive(Debug, Clone, Default)]
pub struct KeyChart {
    /// The states of each replica, oldest first. No list is empty. The list of a replica that was
    /// added later begins at that moment.
    pub holdings: Vec<Vec<Holding>>,
    /// The states of each cache, oldest first. A state holds `None` while caching was off. A list
    /// is empty if the run never had that cache.
    pub caches: [Vec<Holding>; MAX_CACHES],
    /// The latest operations of clients.
    pub marks: Vec<OperationMark>,
    /// True if there were too many marks. Those of the workload are then left out.
    pub is_thinned: bool,
    /// The latest operations that commands have submitted.
    pub(super) commanded: BTreeSet<OperationId>,
    /// The latest partitions.
    pub cuts: VecDeque<Cut>,
    /// The latest periods in which the replicas differed.
    pub disagreements: VecDeque<Disagreement>,
    /// The latest events, oldest first.
    pub events: VecDeque<ChartEvent>,
    /// The periods in which something happened, sorted and disjoint. Each includes its end.
    pub busy: Vec<Range<SimTime>>,
}

/// The state of one replica from a position on.
#[derive(Debug, Clone, PartialEq)]
pub struct Holding {
    /// The position at which the state began.
    pub from: RunPosition,
    /// The versions that the replica held, or `None` if the chart has skipped this part of a long
    /// run.
    pub held: Option<Maskable<KeyState>>,
    /// Whether the replica was up, crashed or otherwise impaired.
    pub status: NodeStatus,
    /// Whether the replica had left the cluster.
    pub has_left: bool,
}

/// What a client did at a replica.
#[derive(Debug, Clone, PartialEq)]
pub struct OperationMark {
    /// The position at which a write was accepted, or another operation was answered.
    pub position: RunPosition,
    /// The operation.
    pub op: OperationId,
    /// The client that submitted the operation.
    pub client: ClientId,
    /// The replica that handled the operation.
    pub node: NodeId,
    /// The outcome of the operation.
    pub kind: MarkKind,
}

/// The outcome of an operation, as a chart shows it.
#[derive(Debug, Clone, PartialEq)]
pub enum MarkKind {
    /// The replica accepted this value or update.
    Wrote(Value),
    /// The client sent a write again, as the attempt with this number.
    Repeated(u8),
    /// The client read the key.
    Read,
    /// The client deleted the key from the cache.
    Invalidated,
    /// The operation, or one of its attempts, failed.
    Failed(OperationKind, Failure),
}

/// A partition with its period.
#[derive(Debug, Clone, PartialEq)]
pub struct Cut {
    /// The id of the partition.
    pub id: PartitionId,
    /// The links that the partition cuts.
    pub shape: PartitionShape,
    /// The position at which the partition began.
    pub from: RunPosition,
    /// The position at which the partition was healed, or `None` if it is still active.
    pub to: Option<RunPosition>,
}

/// A period in which the replicas of the key held different states.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Disagreement {
    /// The start of the period, or `None` if it lies in a part of the run that the chart has
    /// skipped.
    pub from: Option<RunPosition>,
    /// The end of the period, or `None` if the replicas still differ.
    pub to: Option<RunPosition>,
}

/// A step that left a trace in the chart.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChartEvent {
    /// The position of the step.
    pub position: RunPosition,
    /// The replica that was affected, or `None` for a partition or the cache.
    pub node: Option<NodeId>,
}

impl Holding {
    /// Returns the versions, unless they are skipped or hidden.
    pub fn shown(&self) -> Option<&KeyState> {
        match &self.held {
            Some(Maskable::Shown(held)) => Some(held),
            Some(Maskable::Hidden) | None => None,
        }
    }
}

impl KeyChart {
    /// Returns the id that stands for a cache in marks. No replica has it.
    pub fn cache_node(cache: CacheId) -> NodeId {
        NodeId::at(usize::from(u16::MAX) - cache.index())
    }

    /// Returns the cache that `node` stands for, or `None` if it is a replica.
    pub fn cache_at(node: NodeId) -> Option<CacheId> {
        let index = usize::from(u16::MAX - node.0);
        (index < MAX_CACHES).then(|| CacheId::at(index))
    }

    pub(super) fn new(replicas: usize) -> Self {
        Self {
            holdings: vec![Vec::new(); replicas],
            ..Self::default()
        }
    }

    /// Returns the states of a replica, or of a [`Self::cache_node`].
    pub fn holdings_of(&self, node: NodeId) -> &[Holding] {
        match Self::cache_at(node) {
            Some(cache) => &self.caches[cache.index()],
            None => &self.holdings[node.index()],
        }
    }

    fn holdings_mut(&mut self, node: NodeId) -> &mut Vec<Holding> {
        match Self::cache_at(node) {
            Some(cache) => &mut self.caches[cache.index()],
            None => &mut self.holdings[node.index()],
        }
    }

    /// Returns the first time of the chart.
    pub fn beginning(&self) -> SimTime {
        let first = self.holdings.first().and_then(|holdings| holdings.first());
        first.map_or(SimTime::ZERO, |holding| holding.from.time)
    }

    pub(super) fn add_commanded(&mut self, op: OperationId) {
        self.commanded.insert(op);
        if self.commanded.len() > MAX_DETAILS {
            self.commanded.pop_first();
        }
    }

    /// Removes the marks of the workload, and the older ones of commands.
    pub(super) fn thin(&mut self) {
        self.is_thinned = true;
        self.marks.retain(|mark| self.commanded.contains(&mark.op));
        self.marks
            .drain(..self.marks.len().saturating_sub(MAX_DETAILS / 2));
    }

    pub(super) fn add_holding(&mut self, node: NodeId, holding: Holding) {
        let holdings = self.holdings_mut(node);
        let now = holding.from.time;
        holdings.push(holding);
        if holdings.len() > MAX_HOLDINGS {
            // Half the limit leaves room for the exact holdings and for new ones. With a power of
            // two, the periods line up with those of earlier calls.
            let periods = MAX_HOLDINGS as u64 / 2;
            self.coarsen((now.as_nanos() / periods + 1).next_power_of_two());
        }
    }

    /// Keeps only the last holding in each period of `resolution` nanoseconds, apart from the first
    /// holding and the latest ones.
    fn coarsen(&mut self, resolution: u64) {
        for holdings in self.holdings.iter_mut().chain(&mut self.caches) {
            let exact = holdings.split_off(holdings.len().saturating_sub(EXACT_HOLDINGS));
            let mut later = holdings.split_off(holdings.len().min(1));
            later.reverse();
            later.dedup_by(|earlier, last| share_period(earlier, last, resolution));
            holdings.extend(later.into_iter().rev().chain(exact));
        }
    }

    pub(super) fn add_mark(&mut self, mark: OperationMark) {
        self.add_event(mark.position, Some(mark.node));
        if !self.is_thinned || self.commanded.contains(&mark.op) {
            self.marks.push(mark);
        }
        if self.marks.len() > MAX_DETAILS {
            self.thin();
        }
    }

    pub(super) fn add_cut(&mut self, cut: Cut) {
        push_latest(&mut self.cuts, cut, MAX_DETAILS);
    }

    /// Records whether the replicas differ from `at` on. `None` stands for an unknown position.
    pub(super) fn set_disagreement(&mut self, differ: bool, at: Option<RunPosition>) {
        let open = self
            .disagreements
            .back_mut()
            .filter(|last| last.to.is_none());
        match (open, differ) {
            (Some(open), false) => open.to = at,
            (None, true) => {
                let disagreement = Disagreement { from: at, to: None };
                push_latest(&mut self.disagreements, disagreement, MAX_DETAILS);
            }
            (Some(_), true) | (None, false) => {}
        }
    }

    pub(super) fn add_event(&mut self, position: RunPosition, node: Option<NodeId>) {
        let node = node.filter(|node| Self::cache_at(*node).is_none());
        let event = ChartEvent { position, node };
        if self.events.back() != Some(&event) {
            push_latest(&mut self.events, event, MAX_EVENTS);
            self.add_busy_period(position.time..position.time);
        }
    }

    /// Removes the values of `hidden` and the times at which they changed. Only the operations and
    /// the changes of the others stay busy, because the axis would tell whether something has
    /// reached it.
    pub(crate) fn hide_values_of(&mut self, hidden: NodeId) {
        let holdings = self.holdings_mut(hidden);
        for held in holdings.iter_mut().flat_map(|holding| &mut holding.held) {
            *held = Maskable::Hidden;
        }
        holdings.dedup_by_key(|it| (it.held.is_some(), it.status, it.has_left));

        let hidden = self.holdings_of(hidden);
        let lists = self.holdings.iter().chain(&self.caches);
        let others = lists.filter(|list| !std::ptr::eq(list.as_slice(), hidden));
        let changes = others.flat_map(|list| list.iter().skip(1).map(|it| it.from.time));
        let marks = self.marks.iter().map(|mark| mark.position.time);
        let times: BTreeSet<SimTime> = changes.chain(marks).collect();
        self.busy = times.into_iter().map(|time| time..time).collect();
    }

    /// Adds a period that ends no earlier than all others.
    pub(super) fn add_busy_period(&mut self, mut period: Range<SimTime>) {
        while let Some(last) = self.busy.pop_if(|last| last.end >= period.start) {
            period.start = period.start.min(last.start);
        }
        self.busy.push(period);
        if self.busy.len() > MAX_DETAILS {
            self.close_short_pauses();
        }
    }

    /// Merges neighbouring busy periods by removing the shortest 50% of the pauses between them.
    fn close_short_pauses(&mut self) {
        let pauses = self
            .busy
            .windows(2)
            .map(|pair| pair[1].start.since(pair[0].end));
        let mut pauses: Vec<_> = pauses.collect();
        pauses.sort();
        let median = pauses[pauses.len() / 2];
        self.busy.dedup_by(|later, earlier| {
            let is_short = later.start.since(earlier.end) <= median;
            if is_short {
                earlier.end = later.end;
            }
            is_short
        });
    }
}

fn share_period(one: &Holding, other: &Holding, resolution: u64) -> bool {
    one.from.time.as_nanos() / resolution == other.from.time.as_nanos() / resolution
}

fn push_latest<T>(list: &mut VecDeque<T>, item: T, limit: usize) {
    if list.len() == limit {
        list.pop_front();
    }
    list.push_back(item);
}
