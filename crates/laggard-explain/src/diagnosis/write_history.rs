//! The history of one write: who made it, where it was stored, who read it, and what removed it.
//! The ledger and the journal forget old events, so a copy of the run is replayed from the start.

use std::{collections::BTreeMap, sync::Arc};

use laggard_run::{Timeline, check::AnomalyKind};
use laggard_sim::{
    ClientId, EventKind, Fact, KeyId, NodeId, OperationId, OperationOutcome, RunPosition,
    SharedSort, SimTime, Simulation, WriteId,
    action::NodeStatus,
    data::{Version, VersionName},
    protocol::{CoordinatorAction, MemberNews},
};

use crate::sentences::{WriteEnding, WriteFinding};
use crate::subject::DiagnosisSubject;

/// What happened to one write, from its request up to the playhead.
#[derive(Debug)]
pub struct WriteHistory {
    /// The version that the write created.
    pub version: Arc<Version>,
    /// The findings, in the order in which they are printed.
    pub findings: Vec<WriteFinding>,
    /// The subject for experiments. It is a double count of the write, or a replica that still
    /// lacks it.
    pub subject: Option<DiagnosisSubject>,
}

/// The request of an operation.
#[derive(Debug, Clone, Copy)]
struct ObservedRequest {
    op: OperationId,
    client: ClientId,
    node: NodeId,
    at: SimTime,
    /// Whether its client had read the write before.
    has_read: bool,
}

/// A write that a replica has accepted.
struct AcceptedWrite {
    version: Arc<Version>,
    request: ObservedRequest,
    position: RunPosition,
}

/// A read that returned the observed write.
#[derive(Clone, Copy)]
struct ObservedRead {
    client: ClientId,
    node: NodeId,
    position: RunPosition,
}

/// The removal of the observed write from one replica.
struct Removal {
    ending: WriteEnding,
    node: NodeId,
    position: RunPosition,
}

/// Follows the facts about the key of one write.
struct WriteObserver {
    version: Arc<Version>,
    open: BTreeMap<OperationId, ObservedRequest>,
    /// All writes of the key.
    writes: BTreeMap<WriteId, AcceptedWrite>,
    /// The clients that have read the key, and whether they ever got this write.
    readers: BTreeMap<ClientId, bool>,
    /// The answers to the writes of the key. A replica may accept a write after its client has
    /// given up.
    answers: BTreeMap<OperationId, (OperationOutcome, SimTime)>,
    /// For each replica, whether it holds the write.
    holds: Vec<bool>,
    arrivals: Vec<(NodeId, RunPosition)>,
    first_read: Option<ObservedRead>,
    reads: u64,
    endings: Vec<Removal>,
}

impl WriteHistory {
    /// Returns the write that made the version `name`, up to the playhead. If the ledger has
    /// forgotten the write, the run is replayed. Returns `None` if the timeline has also dropped
    /// the start of the run.
    pub fn write_named(timeline: &Timeline, name: VersionName) -> Option<WriteId> {
        let ledger = timeline.ledger();
        let records = ledger.records(name.key).map(|record| &*record.version);
        let mut known = ledger.initial_version(name.key).into_iter().chain(records);
        if let Some(version) = known.find(|version| version.name() == name) {
            return Some(version.id);
        }
        if timeline.pruned().is_some() {
            return None;
        }
        replay(timeline, |_, facts| {
            facts.iter().find_map(|fact| match &fact.kind {
                EventKind::Accepted { version, .. } if version.name() == name => Some(version.id),
                _ => None,
            })
        })
    }

    /// Returns the history of `write` up to the playhead. Returns `None` if the write was not made
    /// by then, or if the timeline has dropped the start of the run.
    pub fn of(timeline: &Timeline, write: WriteId) -> Option<Self> {
        if timeline.pruned().is_some() {
            return None;
        }
        let version = replay(timeline, |simulation, facts| {
            find_version(simulation, facts, write)
        })?;
        let mut observer = WriteObserver::new(version, timeline.simulation().node_ids().count());
        replay(timeline, |simulation, facts| {
            observer.observe_step(simulation, facts);
            None::<()>
        });
        Some(observer.finish(timeline))
    }
}

/// Calls `find` at the beginning and with the facts of each step up to the playhead, until it has a result.
fn replay<T>(
    original: &Timeline,
    mut find: impl FnMut(&Simulation, &[&Fact]) -> Option<T>,
) -> Option<T> {
    let mut run = original.restarted();
    let mut seen = 0;
    loop {
        let mut facts: Vec<_> = run
            .fact_log()
            .facts()
            .rev()
            .take_while(|fact| fact.position.step > seen)
            .collect();
        facts.reverse();
        let found = find(run.simulation(), &facts);
        seen = run.position().step;
        if found.is_some() || run.replay_step(original.log(), original.position()) != Ok(true) {
            return found;
        }
    }
}

/// Returns the anomaly in which a counter has included two attempts of `op`, if there is one.
fn double_count(timeline: &Timeline, op: OperationId) -> Option<DiagnosisSubject> {
    let anomaly = timeline
        .ledger()
        .anomalies()
        .iter()
        .find(|anomaly| anomaly.kind == AnomalyKind::CountedTwice && anomaly.op == Some(op))?;
    Some(DiagnosisSubject::Anomaly(Arc::clone(anomaly)))
}

/// The version of a write that the last step accepted, or of an initial value.
fn find_version(simulation: &Simulation, facts: &[&Fact], write: WriteId) -> Option<Arc<Version>> {
    if simulation.position().step == 0 {
        let copies = simulation
            .key_ids()
            .flat_map(|key| simulation.owners(key).map(move |node| (node, key)));
        let mut versions = copies.flat_map(|(node, key)| simulation.held(node, key).all_versions());
        return versions.find(|version| version.id == write).cloned();
    }
    facts.iter().find_map(|fact| match &fact.kind {
        EventKind::Accepted { version, .. } if version.id == write => Some(Arc::clone(version)),
        _ => None,
    })
}

impl WriteObserver {
    fn new(version: Arc<Version>, replicas: usize) -> Self {
        Self {
            version,
            open: BTreeMap::new(),
            writes: BTreeMap::new(),
            readers: BTreeMap::new(),
            answers: BTreeMap::new(),
            holds: vec![false; replicas],
            arrivals: Vec::new(),
            first_read: None,
            reads: 0,
            endings: Vec::new(),
        }
    }

    fn observe_step(&mut self, simulation: &Simulation, facts: &[&Fact]) {
        if simulation.position().step == 0 {
            self.holds = simulation
                .node_ids()
                .map(|node| self.is_held(simulation, node))
                .collect();
        }
        self.holds.resize(simulation.replicas().len(), false);
        for fact in facts {
            self.observe_operation(fact);
        }
        for fact in facts {
            let Some((node, ending)) = self.possible_ending(&fact.kind, simulation) else {
                continue;
            };
            let is_held = self.is_held(simulation, node);
            let was_held = std::mem::replace(&mut self.holds[node.index()], is_held);
            let is_rejected = matches!(ending, Some(WriteEnding::LostTo(_)));
            if is_held && !was_held {
                self.arrivals.push((node, fact.position));
            } else if !is_held && (was_held || is_rejected) {
                let ending = ending.unwrap_or_else(|| self.ending_in_step(node, facts, simulation));
                self.endings.push(Removal {
                    ending,
                    node,
                    position: fact.position,
                });
            }
        }
    }

    /// Returns why `node` lost the write in a step with a fault. Unless another fact of the step
    /// gives a reason, the fault destroyed the disk.
    fn ending_in_step(
        &self,
        node: NodeId,
        facts: &[&Fact],
        simulation: &Simulation,
    ) -> WriteEnding {
        for fact in facts {
            if let Some((other, Some(ending))) = self.possible_ending(&fact.kind, simulation)
                && other == node
            {
                return ending;
            }
        }
        WriteEnding::DiskLost
    }

    fn is_held(&self, simulation: &Simulation, node: NodeId) -> bool {
        simulation
            .held(node, self.version.key)
            .contains(&self.version)
    }

    fn observe_operation(&mut self, fact: &Fact) {
        match &fact.kind {
            &EventKind::Asked {
                op,
                client,
                node,
                key,
                ..
            } if key == self.version.key => {
                let has_read = self.readers.get(&client) == Some(&true);
                self.open.insert(
                    op,
                    ObservedRequest {
                        op,
                        client,
                        node,
                        at: fact.position.time,
                        has_read,
                    },
                );
            }
            EventKind::Redirected { op, to, .. }
            | EventKind::ReadRepeated { op, to, .. }
            | EventKind::WriteRepeated { op, to, .. } => {
                self.open
                    .entry(*op)
                    .and_modify(|request| request.node = *to);
            }
            EventKind::CoordinatorActed {
                op,
                effort: CoordinatorAction::Relayed { from },
                ..
            } => {
                self.open
                    .entry(*op)
                    .and_modify(|request| request.node = *from);
            }
            EventKind::Accepted { op, node, version } => {
                let Some(request) = self.open.get(op) else {
                    return;
                };
                let request = ObservedRequest {
                    node: *node,
                    ..*request
                };
                let write = AcceptedWrite {
                    version: Arc::clone(version),
                    request,
                    position: fact.position,
                };
                self.writes.insert(version.id, write);
            }
            EventKind::Answered {
                op,
                outcome: OperationOutcome::Found(found),
            } => {
                let Some(request) = self.open.remove(op) else {
                    return;
                };
                let has_it = found.shows(&self.version);
                *self.readers.entry(request.client).or_default() |= has_it;
                if has_it {
                    self.first_read.get_or_insert(ObservedRead {
                        client: request.client,
                        node: request.node,
                        position: fact.position,
                    });
                    self.reads += 1;
                }
            }
            EventKind::Answered { op, outcome } if self.open.contains_key(op) => {
                self.answers
                    .insert(*op, (outcome.clone(), fact.position.time));
            }
            _ => {}
        }
    }

    /// The replica whose copy the fact may have changed, and the reason if the copy is gone.
    fn possible_ending(
        &self,
        event: &EventKind,
        simulation: &Simulation,
    ) -> Option<(NodeId, Option<WriteEnding>)> {
        let is_ours = |key: &KeyId| *key == self.version.key;
        Some(match event {
            EventKind::Membership {
                node,
                news: MemberNews::Left,
            } => (*node, Some(WriteEnding::Left)),
            EventKind::Stored {
                node, key, write, ..
            } if is_ours(key) => (
                *node,
                Some(WriteEnding::ReplacedBy(
                    self.version_of(*write, *node, simulation)?,
                )),
            ),
            EventKind::Rejected {
                node,
                write,
                winner,
                ..
            } if *write == self.version.id => (
                *node,
                Some(WriteEnding::LostTo(
                    self.version_of(*winner, *node, simulation)?,
                )),
            ),
            EventKind::Discarded { node, key, why, .. } if is_ours(key) => {
                (*node, Some(WriteEnding::Discarded(*why)))
            }
            EventKind::Purged { node, key, .. } if is_ours(key) => {
                (*node, Some(WriteEnding::Purged))
            }
            EventKind::NodeFault { node, .. } => (*node, None),
            _ => return None,
        })
    }

    /// Returns the version of `write`, as `node` holds it or else as it was accepted.
    fn version_of(
        &self,
        write: WriteId,
        node: NodeId,
        simulation: &Simulation,
    ) -> Option<Arc<Version>> {
        let held = simulation
            .held(node, self.version.key)
            .all_versions()
            .iter()
            .find(|version| version.id == write);
        let accepted = self.writes.get(&write).map(|accepted| &accepted.version);
        held.or(accepted).cloned()
    }

    fn finish(self, timeline: &Timeline) -> WriteHistory {
        let own = self.writes.get(&self.version.id);
        let is_merged = timeline.simulation().settings().is_crdt(self.version.key);
        // A counter or a set does not keep its initial version apart from the updates.
        if own.is_none() && is_merged {
            return WriteHistory {
                version: self.version,
                findings: vec![WriteFinding::Initial],
                subject: None,
            };
        }

        let mut findings = Vec::new();
        if let Some(own) = own {
            let ObservedRequest {
                op, client, node, ..
            } = own.request;
            let answer = self.answers.get(&op).cloned();
            findings.push(WriteFinding::Written {
                client,
                node,
                at: own.position.time,
            });
            let attempts = self.writes.values().filter(|write| write.request.op == op);
            let versions: Vec<u32> = attempts.map(|write| write.version.number).collect();
            if versions.len() > 1 {
                findings.push(WriteFinding::Repeated { client, versions });
            }
            findings.push(WriteFinding::Answer {
                client,
                node,
                answer,
            });
        } else {
            findings.push(WriteFinding::Initial);
        }
        let first_read = if is_merged { None } else { self.first_read };
        findings.extend(self.dated_findings(first_read));

        let mut subject = self.stale_replica(timeline);
        findings.extend(own.and_then(|own| self.blind_overwrite(own)));
        if let Some(own) = own {
            subject = double_count(timeline, own.request.op).or(subject);
        }
        findings.extend(self.present_state(timeline.simulation()));
        WriteHistory {
            version: self.version,
            findings,
            subject,
        }
    }

    /// Returns where the write arrived, who read it first and what removed it, in the order of
    /// time. Arrivals and removals are grouped, and a group has the place of its first event.
    fn dated_findings(&self, first_read: Option<ObservedRead>) -> Vec<WriteFinding> {
        let mut dated = Vec::new();
        let mut arrivals = Vec::new();
        let mut returns = Vec::new();
        for &(node, at) in &self.arrivals {
            let was_removed = |removal: &Removal| {
                removal.node == node
                    && removal.position < at
                    && !matches!(removal.ending, WriteEnding::LostTo(_))
            };
            if self.endings.iter().any(was_removed) {
                returns.push((node, at));
            } else {
                arrivals.push((node, at));
            }
        }
        let times = |places: &[(NodeId, RunPosition)]| {
            places.iter().map(|(node, at)| (*node, at.time)).collect()
        };
        if let Some((_, first)) = arrivals.first() {
            dated.push((*first, WriteFinding::Stored(times(&arrivals))));
        }
        if let Some((_, first)) = returns.first() {
            dated.push((*first, WriteFinding::Restored(times(&returns))));
        }
        if let Some(ObservedRead {
            client,
            node,
            position: at,
        }) = first_read
        {
            let read = WriteFinding::Read {
                client,
                node,
                at: at.time,
                later_reads: self.reads - 1,
            };
            dated.push((at, read));
        }
        for (ending, places) in self.grouped_endings() {
            dated.push((places[0].1, WriteFinding::Ended(ending, times(&places))));
        }
        dated.shared_sort_by_key(|(at, _)| *at);
        dated.into_iter().map(|(_, finding)| finding).collect()
    }

    /// One group for each cause, with each replica once.
    fn grouped_endings(&self) -> Vec<(WriteEnding, Vec<(NodeId, RunPosition)>)> {
        let mut groups: Vec<(WriteEnding, Vec<(NodeId, RunPosition)>)> = Vec::new();
        for Removal {
            ending,
            node,
            position,
        } in &self.endings
        {
            match groups.iter_mut().find(|(other, _)| other == ending) {
                Some((_, places)) if places.iter().any(|(other, _)| other == node) => {}
                Some((_, places)) => places.push((*node, *position)),
                None => groups.push((ending.clone(), vec![(*node, *position)])),
            }
        }
        groups
    }

    /// Returns the first write that replaced the observed write, if it came from another client
    /// that had not read the observed write.
    fn blind_overwrite(&self, own: &AcceptedWrite) -> Option<WriteFinding> {
        let replacing = self
            .endings
            .iter()
            .find_map(|removal| match &removal.ending {
                WriteEnding::ReplacedBy(version) => Some(version.id),
                _ => None,
            })?;
        let other = self.writes.get(&replacing)?;
        let client = other.request.client;
        if client == own.request.client || other.request.has_read {
            return None;
        }

        Some(WriteFinding::Unseen {
            client,
            version: Arc::clone(&other.version),
            sent: other.request.at,
            was_overtaken: other.request.at < own.request.at && other.position > own.position,
        })
    }

    fn present_state(&self, simulation: &Simulation) -> Vec<WriteFinding> {
        let held = |node: NodeId| simulation.held(node, self.version.key);
        let holders = simulation
            .node_ids()
            .filter(|node| self.is_held(simulation, *node));
        let (showing, hiding): (Vec<_>, Vec<_>) =
            holders.partition(|node| held(*node).shows(&self.version));
        let logged: Vec<NodeId> = simulation.hiding(&self.version).collect();
        let logged = (!logged.is_empty()).then_some(WriteFinding::Logged(logged));
        if showing.is_empty() && hiding.is_empty() {
            return vec![logged.unwrap_or(WriteFinding::HeldNowhere)];
        } else if simulation.settings().is_crdt(self.version.key) {
            return vec![WriteFinding::Merged(showing)];
        }
        let beside = showing
            .iter()
            .find_map(|node| self.sibling_at(*node, simulation));

        let (showing, stopped): (Vec<_>, Vec<_>) = showing
            .into_iter()
            .partition(|node| simulation.status(*node) == NodeStatus::Up);
        let mut findings = Vec::new();
        if !showing.is_empty() {
            findings.push(WriteFinding::Shown(showing));
        }
        if !stopped.is_empty() {
            findings.push(WriteFinding::Unreadable(stopped));
        }
        findings.extend(beside);
        if !hiding.is_empty() {
            findings.push(WriteFinding::Hidden(hiding));
        }
        findings.extend(logged);
        findings
    }

    /// Returns a finding if `node` holds another version beside this one.
    fn sibling_at(&self, node: NodeId, simulation: &Simulation) -> Option<WriteFinding> {
        let sibling = simulation
            .held(node, self.version.key)
            .versions()
            .iter()
            .find(|other| other.id != self.version.id)?;
        Some(WriteFinding::Beside {
            node,
            sibling: Arc::clone(sibling),
        })
    }

    /// Returns the first replica that is stale because it lacks this write.
    fn stale_replica(&self, timeline: &Timeline) -> Option<DiagnosisSubject> {
        let simulation = timeline.simulation();
        let key = self.version.key;
        let misses = |node: &NodeId| {
            let staleness =
                timeline
                    .ledger()
                    .staleness(key, simulation.held(*node, key), simulation);
            staleness.is_some_and(|staleness| staleness.missing.contains(&self.version.id))
        };
        simulation
            .owners(key)
            .find(misses)
            .map(|node| DiagnosisSubject::Replica(node, key))
    }
}
