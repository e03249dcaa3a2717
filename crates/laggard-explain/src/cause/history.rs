//! Selects what happened to one write: who made it, where it was stored, who read it, and what
//! removed it. The ledger forgets old writes, so the run is replayed from its start.

use std::{collections::BTreeSet, sync::Arc};

use laggard_run::{Timeline, check::AnomalyKind};
use laggard_sim::{
    EventKind, Fact, NodeId, OperationId, OperationOutcome, Simulation, WriteId,
    action::{NodeFault, NodeStatus},
    data::{KeyState, Version, VersionName},
    protocol::primary::ReplicationEvent,
};

use super::{
    line::{CauseLine, Event, LineBasis, Role},
    loss::{changes_copies, removes},
    past::replay,
};
use crate::{
    narrate::{node_of, operation_of},
    sentences::replicas_in_prose,
    subject::DiagnosisSubject,
};

/// A history has at most this many lines.
const MAX_LINES: usize = 16;

/// What happened to one write, from its request up to the playhead.
#[derive(Debug)]
pub struct WriteHistory {
    /// The version that the write created.
    pub version: Arc<Version>,
    /// The operation that made it, or `None` for an initial value.
    pub op: Option<OperationId>,
    /// The attempts and the answer of that operation, each event in which a replica got the write
    /// or gave it up, and the first read that returned it. The oldest comes first.
    pub facts: Vec<Fact>,
}

impl WriteHistory {
    /// Returns the write that made the version `name`, or `None` if the run no longer has it.
    pub fn write_named(timeline: &Timeline, name: VersionName) -> Option<WriteId> {
        let mut records = timeline.ledger().records(name.key);
        match records.find(|record| record.version.name() == name) {
            Some(record) => Some(record.version.id),
            None => Some(
                Self::find(timeline, |version| version.name() == name)?
                    .version
                    .id,
            ),
        }
    }

    /// Returns the history of `write`. Returns `None` if the write was not made before the playhead,
    /// or if the timeline has dropped that part of the run.
    pub fn new(timeline: &Timeline, write: WriteId) -> Option<Self> {
        let mut history = Self::find(timeline, |version| version.id == write)?;
        let mut tracker = WriteTracker::new(timeline, &history.version, history.op);
        let has_arrived = replay(timeline, usize::MAX, |then, fact| {
            tracker.record(then.simulation(), fact);
        });
        history.facts = tracker.facts;
        has_arrived.then_some(history)
    }

    /// Returns a problem that involves the write: it was counted twice, a replica lacks it, or it
    /// appeared before a write on which it depends.
    pub fn problem(&self, timeline: &Timeline) -> Option<DiagnosisSubject> {
        let simulation = timeline.simulation();
        let ledger = timeline.ledger();
        let Version { id, key, .. } = *self.version;
        let anomalies = || ledger.anomalies().iter();
        if let Some(count) = anomalies()
            .find(|anomaly| anomaly.kind == AnomalyKind::CountedTwice && anomaly.op == self.op)
        {
            return Some(DiagnosisSubject::Anomaly(Arc::clone(count)));
        }
        for node in simulation.owners(key) {
            let staleness = ledger.staleness(key, simulation.held(node, key), simulation);
            if staleness.is_some_and(|staleness| staleness.missing.contains(&id)) {
                return Some(DiagnosisSubject::Replica(node, key));
            }
        }
        let order = anomalies()
            .find(|anomaly| anomaly.dependency.is_some() && anomaly.write == Some(id))?;
        Some(DiagnosisSubject::Anomaly(Arc::clone(order)))
    }

    /// Returns the lines for the first events.
    pub fn lines(&self, timeline: &Timeline) -> Vec<CauseLine> {
        let events = self
            .facts
            .iter()
            .take(MAX_LINES)
            .map(|fact| Event::new(Role::Context, fact.clone()));
        events
            .map(|event| CauseLine::new(timeline, LineBasis::Event(event)))
            .collect()
    }

    /// Returns the sentences that follow the [lines](Self::lines). They say where the write is now.
    pub fn closing_sentences(&self, simulation: &Simulation) -> Vec<String> {
        let version = &self.version;
        let held = |node: &NodeId| simulation.held(*node, version.key);
        let holders = simulation
            .node_ids()
            .filter(|node| held(node).contains(version) && !held(node).is_expired());
        let (showing, hiding): (Vec<_>, Vec<_>) =
            holders.partition(|node| held(node).shows(version));
        let (running, stopped) = showing
            .into_iter()
            .partition(|node| simulation.status(*node) == NodeStatus::Up);
        let mut sentences = Vec::new();
        if self.facts.len() > MAX_LINES {
            sentences.push(format!(
                "These are the first {MAX_LINES} of {} events.",
                self.facts.len()
            ));
        }
        for (nodes, state, ending) in [
            (running, "now stored at", ""),
            (
                stopped,
                "stored at",
                ", where nobody can read it during the outage",
            ),
            (hiding, "now kept as a losing revision at", ""),
            (
                simulation.hiding(version).collect(),
                "now in the log of",
                ", where readers cannot see it yet",
            ),
        ] {
            let names: Vec<String> = nodes
                .iter()
                .map(|node| simulation.names().node(*node).to_owned())
                .collect();
            if !names.is_empty() {
                sentences.push(format!(
                    "The write is {state} {}{ending}.",
                    replicas_in_prose(&names)
                ));
            }
        }
        sentences
    }

    /// Returns a history without facts for the version that `is_wanted`.
    fn find(timeline: &Timeline, is_wanted: impl Fn(&Version) -> bool) -> Option<Self> {
        let empty = |version: &Arc<Version>, op| Self {
            version: Arc::clone(version),
            op,
            facts: Vec::new(),
        };
        let start = timeline.restarted();
        let start = start.simulation();
        let states = start
            .key_ids()
            .flat_map(|key| start.owners(key).map(move |node| start.held(node, key)));
        let mut initial = states.flat_map(KeyState::all_versions);
        let mut found = initial
            .find(|version| is_wanted(version))
            .map(|version| empty(version, None));
        if found.is_none() {
            replay(timeline, usize::MAX, |_, fact| {
                if let EventKind::Accepted { op, version, .. } = &fact.kind
                    && is_wanted(version)
                {
                    found = Some(empty(version, Some(*op)));
                }
            });
        }
        found
    }
}

/// Follows one write through a replay, and collects [`WriteHistory::facts`].
struct WriteTracker<'a> {
    version: &'a Version,
    op: Option<OperationId>,
    /// The replicas that have the write at this point of the replay.
    holders: BTreeSet<NodeId>,
    /// The replicas that have rejected the write. Only the first rejection by each is kept.
    refusers: BTreeSet<NodeId>,
    was_read: bool,
    facts: Vec<Fact>,
}

impl<'a> WriteTracker<'a> {
    fn new(timeline: &Timeline, version: &'a Version, op: Option<OperationId>) -> Self {
        let mut holders = BTreeSet::new();
        // An initial value is at its replicas before the first event.
        if op.is_none() {
            let start = timeline.restarted();
            let start = start.simulation();
            holders.extend(
                start
                    .node_ids()
                    .filter(|node| start.held(*node, version.key).contains(version)),
            );
        }
        Self {
            version,
            op,
            holders,
            refusers: BTreeSet::new(),
            was_read: false,
            facts: Vec::new(),
        }
    }

    /// Keeps `fact` if it says something new about the write. `then` is the cluster after its step.
    fn record(&mut self, then: &Simulation, fact: &Fact) {
        let is_news = match &fact.kind {
            // What a crash destroys has a fact of its own, and the cache is not a replica.
            EventKind::NodeFault {
                fault: NodeFault::Crash,
                ..
            }
            | EventKind::Cache(_) => false,
            event if self.op.is_some() && operation_of(event) == self.op => true,
            EventKind::Answered {
                outcome: OperationOutcome::Found(found),
                ..
            } => {
                let is_first_read = !self.was_read
                    && found.contains_id(self.version.id)
                    && found.shows(self.version);
                self.was_read |= is_first_read;
                is_first_read
            }
            event => self.update_replicas(then, event),
        };
        if is_news {
            self.facts.push(fact.clone());
        }
    }

    /// Notes that a replica got, gave up or first rejected the write in `event`. Returns false if
    /// none did.
    fn update_replicas(&mut self, then: &Simulation, event: &EventKind) -> bool {
        let version = self.version;
        let Some(node) = node_of(event) else {
            return false;
        };
        // A command may add the key later in the run.
        let key_exists = version.key.index() < then.keys().len();
        match event {
            EventKind::Replication {
                event: ReplicationEvent::Expired { key },
                ..
            } if *key == version.key => self.holders.remove(&node),
            EventKind::Rejected { .. } if removes(event, version) => self.refusers.insert(node),
            _ if key_exists && changes_copies(event, version.key) => {
                if then.held(node, version.key).contains(version) {
                    self.holders.insert(node)
                } else {
                    let was_holder = self.holders.remove(&node);
                    was_holder || removes(event, version)
                }
            }
            _ => false,
        }
    }
}
