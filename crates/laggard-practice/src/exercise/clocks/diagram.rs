//! A typed diagram of messages, with its clocks and its cuts.

use laggard_sim::data::CausalOrder;

use super::vectors::{compare, raise};

/// Processes, events and messages. Events are referred to by their index in `events`.
#[derive(Debug, Default)]
pub struct EventDiagram {
    /// The label of each process.
    pub processes: Vec<String>,
    /// The value at which the Lamport clock of each process starts.
    pub initial: Vec<u32>,
    /// The events. Those of one process are in their order.
    pub events: Vec<Event>,
    /// The messages. A broadcast is one message for each receiver.
    pub messages: Vec<Message>,
    /// The cuts that the exercise asks about.
    pub cuts: Vec<Cut>,
}

/// A send, a receipt or a local event.
#[derive(Debug)]
pub struct Event {
    /// Its name. An event of a named message is called after its position, as in `P.2`.
    pub name: String,
    /// `send(m)` or `recv(m)` for an event of a named message.
    pub action: Option<String>,
    /// The index of its process.
    pub process: usize,
    /// Its position in that process, from 1.
    pub position: u32,
    /// True if it is marked with `?`.
    pub is_chosen: bool,
    /// One more than the highest Lamport time among its predecessors.
    pub lamport: u64,
    /// For each process, the number of its events that happen before this one, or are this one.
    pub vector: Vec<u32>,
}

/// A message between two events.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Message {
    /// The event that sends it.
    pub from: usize,
    /// The event that receives it, or `None` if it stays in transit.
    pub to: Option<usize>,
}

/// The events of each process up to some point.
#[derive(Debug)]
pub struct Cut {
    /// The last event inside the cut, for each process that has one.
    pub frontier: Vec<usize>,
}

/// The logical clocks of one event.
#[derive(Clone)]
struct Clocks {
    lamport: u64,
    vector: Vec<u32>,
}

impl EventDiagram {
    /// Returns how the event `one` is related to the event `other`.
    pub fn relation(&self, one: usize, other: usize) -> CausalOrder {
        compare(&self.events[one].vector, &self.events[other].vector)
    }

    /// Returns the events that have this `relation` to `event`, process by process.
    pub fn related(&self, relation: CausalOrder, event: usize) -> Vec<usize> {
        let mut events: Vec<usize> = (0..self.events.len())
            .filter(|other| self.relation(*other, event) == relation)
            .collect();
        events.sort_by_key(|other| self.events[*other].process);
        events
    }

    /// Returns the number of pairs of concurrent events.
    pub fn concurrent_pairs(&self) -> usize {
        let count = |event| self.related(CausalOrder::Concurrent, event).len();
        (0..self.events.len()).map(count).sum::<usize>() / 2
    }

    /// Returns the events by their Lamport times. A tie goes to the process that is listed first.
    pub fn total_order(&self) -> Vec<usize> {
        let mut order: Vec<usize> = (0..self.events.len()).collect();
        order.sort_by_key(|index| (self.events[*index].lamport, self.events[*index].process));
        order
    }

    /// Returns the messages that are received inside `cut`, but sent outside it. A cut without such
    /// messages is consistent (Chandy and Lamport 1985).
    pub fn orphans(&self, cut: &Cut) -> Vec<Message> {
        self.crossing(cut, false)
    }

    /// Returns the messages that are sent inside `cut`, but not received inside it.
    pub fn in_transit(&self, cut: &Cut) -> Vec<Message> {
        self.crossing(cut, true)
    }

    fn crossing(&self, cut: &Cut, is_sent: bool) -> Vec<Message> {
        let is_inside = |event: usize| {
            let event = &self.events[event];
            let mut frontier = cut.frontier.iter().map(|last| &self.events[*last]);
            frontier.any(|last| last.process == event.process && event.position <= last.position)
        };
        let crosses = |message: &Message| {
            is_inside(message.from) == is_sent && message.to.is_some_and(is_inside) != is_sent
        };
        self.messages.iter().copied().filter(crosses).collect()
    }

    /// Returns the previous event of the same process, and the sendings of the messages received.
    fn predecessors(&self, event: usize) -> Vec<usize> {
        let process = self.events[event].process;
        let previous = self.events[..event]
            .iter()
            .rposition(|it| it.process == process);
        let received = self.messages.iter().filter(|it| it.to == Some(event));
        previous
            .into_iter()
            .chain(received.map(|it| it.from))
            .collect()
    }

    /// Computes the clocks of all events.
    ///
    /// # Errors
    ///
    /// Returns the events of a cycle in their order, with the first one repeated at the end.
    pub(super) fn compute_clocks(&mut self) -> Result<(), Vec<usize>> {
        let predecessors: Vec<_> = (0..self.events.len())
            .map(|it| self.predecessors(it))
            .collect();
        let mut clocks: Vec<Option<Clocks>> = vec![None; self.events.len()];
        while let Some(first) = clocks.iter().position(Option::is_none) {
            let awaited = |event: usize| {
                let mut earlier = predecessors[event].iter().copied();
                earlier.find(|it| clocks[*it].is_none())
            };
            // The walk backwards ends at an event that can be computed, or meets itself.
            let mut path = vec![first];
            let mut event = first;
            while let Some(earlier) = awaited(event) {
                if let Some(start) = path.iter().position(|it| *it == earlier) {
                    let cycle = path[start..].iter().copied().chain([earlier]);
                    return Err(cycle.rev().collect());
                }
                path.push(earlier);
                event = earlier;
            }
            let earlier = predecessors[event].iter().flat_map(|it| &clocks[*it]);
            clocks[event] = Some(self.tick(event, earlier));
        }
        for (event, clocks) in self.events.iter_mut().zip(clocks.into_iter().flatten()) {
            event.lamport = clocks.lamport;
            event.vector = clocks.vector;
        }
        Ok(())
    }

    /// Returns the clocks of `event`, given those of its predecessors.
    fn tick<'a>(&self, event: usize, predecessors: impl Iterator<Item = &'a Clocks>) -> Clocks {
        let process = self.events[event].process;
        let mut lamport = u64::from(self.initial[process]);
        let mut vector = vec![0; self.processes.len()];
        for earlier in predecessors {
            lamport = lamport.max(earlier.lamport);
            raise(&mut vector, &earlier.vector);
        }
        vector[process] += 1;
        Clocks {
            lamport: lamport + 1,
            vector,
        }
    }
}
