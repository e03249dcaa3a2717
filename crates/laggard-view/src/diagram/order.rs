//! The order of the events in a diagram: causes (Lamport 1978) and logical clocks (Lamport 1978;
//! Fidge 1988; Mattern 1989). Both follow the lifelines and the arrows that are drawn, so they agree.

use std::collections::BTreeMap;

use laggard_sim::{NodeId, SharedSort, data::CausalOrder};

use super::model::{Actor, Arrow, Diagram, Fate};

/// Everything that may have caused one row.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CausalPast {
    row: usize,
    /// For each lifeline, the number of its rows that lie in the past.
    reach: BTreeMap<Actor, usize>,
}

impl CausalPast {
    /// Returns true if what `actor` did in `row` may be a cause, or is the event itself.
    pub fn contains(&self, actor: Actor, row: usize) -> bool {
        self.reach.get(&actor).is_some_and(|reach| row < *reach)
    }

    /// Returns true if `arrow` may be a cause, or is the event itself.
    pub fn contains_arrow(&self, arrow: &Arrow) -> bool {
        [arrow.leaves, arrow.enters].contains(&self.row)
            || (arrow.fate == Fate::Arrived && self.contains(arrow.to, arrow.enters))
    }

    fn extend(&mut self, actor: Actor, rows: usize) {
        let reach = self.reach.entry(actor).or_default();
        *reach = rows.max(*reach);
    }
}

/// A number of events for each replica. A version vector differs in that it counts writes, and has
/// an entry for each epoch of a replica.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct VectorClock(Vec<u32>);

impl VectorClock {
    /// Returns the number of events of `node`.
    pub fn get(&self, node: NodeId) -> u32 {
        self.0.get(node.index()).copied().unwrap_or(0)
    }

    fn count_event(&mut self, node: NodeId) {
        self.grow_to(node.index() + 1);
        self.0[node.index()] += 1;
    }

    fn join(&mut self, other: &Self) {
        self.grow_to(other.0.len());
        for (own, other) in self.0.iter_mut().zip(&other.0) {
            *own = (*own).max(*other);
        }
    }

    fn includes(&self, other: &Self) -> bool {
        let mut counts = other.0.iter().enumerate();
        counts.all(|(index, count)| *count <= self.get(NodeId::at(index)))
    }

    fn grow_to(&mut self, len: usize) {
        self.0.resize(len.max(self.0.len()), 0);
    }
}

/// A write or the arrival of a copy, with its logical clocks.
///
/// Sending is not a separate event, so a message carries the clock of its sender's last event. These
/// clocks are the observer's. Replicas keep only version vectors, which count writes.
#[derive(Debug, Clone, PartialEq)]
pub struct ClockedEvent {
    /// The row of the event.
    pub row: usize,
    /// The replica at which it happened.
    pub node: NodeId,
    /// True for a write, and false for an arrival.
    pub is_write: bool,
    /// The Lamport clock, from 1.
    pub lamport: u32,
    /// For each replica, how many of its events this one knows of, itself included.
    pub vector: VectorClock,
}

impl ClockedEvent {
    /// Returns whether this event happened before `other`, after it, or concurrently.
    pub fn relation(&self, other: &Self) -> CausalOrder {
        let knows_other = self.vector.includes(&other.vector);
        let is_known = other.vector.includes(&self.vector);
        match (knows_other, is_known) {
            (true, true) => CausalOrder::Same,
            (true, false) => CausalOrder::After,
            (false, true) => CausalOrder::Before,
            (false, false) => CausalOrder::Concurrent,
        }
    }
}

impl Diagram {
    /// Returns the causal past of `row`, which must exist.
    pub fn causal_past(&self, row: usize) -> CausalPast {
        let mut past = CausalPast {
            row,
            reach: BTreeMap::new(),
        };
        for (actor, _) in &self.rows[row].signs {
            past.extend(*actor, row + 1);
        }
        // Every cause ends before its effect, so one pass from the last end finds them all.
        let mut arrows: Vec<&Arrow> = self
            .arrows
            .iter()
            .filter(|arrow| arrow.leaves <= row)
            .collect();
        arrows.shared_sort_by_key(|arrow| arrow.enters);
        for arrow in arrows.into_iter().rev() {
            if arrow.enters == row && arrow.fate == Fate::Arrived {
                past.extend(arrow.to, row + 1);
            }
            if past.contains_arrow(arrow) {
                past.extend(arrow.from, arrow.rows_until_sent);
            }
        }
        past
    }

    /// Returns the writes and arrivals of a diagram of [copies](super::Selection::Copies), oldest
    /// first.
    pub fn clocked_events(&self) -> Vec<ClockedEvent> {
        let arrived = self
            .arrows
            .iter()
            .filter(|arrow| arrow.fate == Fate::Arrived);
        let arrivals: BTreeMap<usize, &Arrow> =
            arrived.map(|arrow| (arrow.enters, arrow)).collect();
        let mut events: Vec<ClockedEvent> = Vec::new();
        for (index, row) in self.rows.iter().enumerate() {
            let arrival = arrivals.get(&index);
            let writer = row.request.and(row.signs.first()).map(|(actor, _)| *actor);
            let Some(Actor::Replica(node)) = arrival.map(|arrow| arrow.to).or(writer) else {
                continue;
            };
            let last_at = |actor: Actor, rows: usize| {
                events
                    .iter()
                    .rfind(|event| Actor::Replica(event.node) == actor && event.row < rows)
            };
            let received = arrival.and_then(|arrow| last_at(arrow.from, arrow.rows_until_sent));
            let mut event = ClockedEvent {
                row: index,
                node,
                is_write: arrival.is_none(),
                lamport: 0,
                vector: VectorClock::default(),
            };
            for cause in last_at(Actor::Replica(node), index)
                .into_iter()
                .chain(received)
            {
                event.lamport = event.lamport.max(cause.lamport);
                event.vector.join(&cause.vector);
            }
            event.lamport += 1;
            event.vector.count_event(node);
            events.push(event);
        }
        events
    }
}
