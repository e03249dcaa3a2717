//! Records the messages of the next exchange of anti-entropy, by letting a copy of the run go on.

use std::collections::{BTreeMap, BTreeSet};

use laggard_sim::{
    EventKind, Fact, KeyId, MessageId, NodeId, Simulation,
    protocol::leaderless::{ExchangeMessage, TreeNodes},
};

use crate::snapshot::MaskedSnapshot;

/// The search for an exchange gives up after this many steps.
const MAX_STEPS: usize = 20_000;

/// Everything that two replicas send each other in one exchange.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Exchange {
    /// The replica that begins the exchange, and its peer.
    pub replicas: [NodeId; 2],
    /// The number of messages in both directions.
    pub messages: usize,
    /// The number of hashes in those messages.
    pub hashes: usize,
    /// The nodes of the Merkle tree that were sent, from the root down.
    pub tree: Vec<TreeNodes>,
    /// The keys whose values were sent.
    pub keys: BTreeSet<KeyId>,
}

impl Exchange {
    /// Returns the next exchange that changes the focused key at a replica. If the replicas of that
    /// key agree, returns the next exchange of any kind. It lies in the future, which a question hides.
    pub fn next(snapshot: &MaskedSnapshot) -> Option<Self> {
        if snapshot.script.has_question() {
            return None;
        }
        let mut simulation = snapshot.run.simulation().clone();
        let mut watch = ExchangeWatch {
            key: snapshot.focus.key,
            needs_change: !snapshot.focus.convergence.converged(),
            open: Vec::new(),
            in_flight: BTreeMap::new(),
        };
        let mut facts = Vec::new();
        for _ in 0..MAX_STEPS {
            facts.clear();
            if !simulation.step(&mut facts).ok()? {
                return None;
            }
            let arrived = watch.record_step(&facts, &simulation);
            if let Some(index) = arrived
                && watch.is_wanted(index)
            {
                return Some(watch.open.swap_remove(index).exchange);
            }
        }
        None
    }

    fn add(&mut self, message: ExchangeMessage) {
        self.messages += 1;
        self.hashes += message.hashes;
        self.tree.extend(message.tree);
        self.keys.extend(message.keys);
    }
}

struct OpenExchange {
    exchange: Exchange,
    /// True once the exchange has changed the watched key at a replica.
    has_changed_key: bool,
}

/// Sorts the messages of a run into exchanges.
struct ExchangeWatch {
    key: KeyId,
    /// True if only an exchange that changes `key` is wanted.
    needs_change: bool,
    open: Vec<OpenExchange>,
    /// For each message in flight, the index of its exchange in `open`.
    in_flight: BTreeMap<MessageId, usize>,
}

impl ExchangeWatch {
    /// Records the facts of one step. Returns the index of the exchange whose message has arrived in
    /// that step, if there is one.
    fn record_step(&mut self, facts: &[Fact], simulation: &Simulation) -> Option<usize> {
        // What a replica stores or sends after a delivery belongs to the exchange of that message.
        let mut arrived: Option<usize> = None;
        for fact in facts {
            match fact.kind {
                EventKind::Delivered { message, .. } => arrived = self.in_flight.remove(&message),
                EventKind::Stored { key, .. } if key == self.key => {
                    if let Some(index) = arrived {
                        self.open[index].has_changed_key = true;
                    }
                }
                EventKind::Sent {
                    message, from, to, ..
                } => {
                    let Some(contents) = simulation.exchange_message(message) else {
                        continue;
                    };
                    let index = match arrived {
                        Some(index) => index,
                        None if contents.is_first => self.begin([from, to]),
                        // This exchange began before the watch, so its record would be incomplete.
                        None => continue,
                    };
                    self.open[index].exchange.add(contents);
                    self.in_flight.insert(message, index);
                }
                _ => {}
            }
        }
        arrived
    }

    /// Opens an exchange and returns its index.
    fn begin(&mut self, replicas: [NodeId; 2]) -> usize {
        self.open.push(OpenExchange {
            exchange: Exchange {
                replicas,
                messages: 0,
                hashes: 0,
                tree: Vec::new(),
                keys: BTreeSet::new(),
            },
            has_changed_key: false,
        });
        self.open.len() - 1
    }

    /// Returns true if an exchange is over, and is of the kind that the watch waits for.
    fn is_wanted(&self, index: usize) -> bool {
        let is_over = self.in_flight.values().all(|other| *other != index);
        is_over && (self.open[index].has_changed_key || !self.needs_change)
    }
}
