//! Compares the time to consistency with an oracle that inspects every replica after every step
//! (`docs/verdicts.md#time-to-consistency`).

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use laggard_run::check::{Ledger, TimeToConsistency};
use laggard_sim::{
    ClientId, EventKind, Fact, KeyId, NodeId, OperationId, OperationOutcome, RunPosition,
    SimDuration, SimTime, Simulation, WriteId,
    data::{KeyState, Version},
};
use laggard_testkit::{
    expect_at_least,
    generate::{Protocols, for_plans},
    runs,
};

use crate::laws::checked_run::{CheckedRun, Observer};

/// An operation whose client is waiting.
#[derive(Clone, Copy)]
struct Request {
    client: ClientId,
    /// The replica, if the client counts as another writer at each replica.
    node: Option<NodeId>,
    /// The number of facts before the request.
    fact: u64,
}

struct Write {
    version: Arc<Version>,
    op: OperationId,
    request: Option<Request>,
    accepted: RunPosition,
    /// The number of facts before the acknowledgement.
    acknowledged: Option<u64>,
    /// The later writes that supersede this one directly.
    successors: Vec<WriteId>,
    /// True if a node had it or a successor after the last step.
    is_held: bool,
}

#[derive(Default)]
struct Oracle {
    facts: u64,
    requests: BTreeMap<OperationId, Request>,
    versions: BTreeMap<WriteId, (OperationId, Arc<Version>)>,
    /// The newest purged tombstone of each key.
    purged: BTreeMap<KeyId, Arc<Version>>,
    incomplete: Vec<Write>,
    /// The writes of which nothing was left when their key was written again.
    closed: u64,
    times: Vec<SimDuration>,
    differed: SimDuration,
    /// The time of the last step, if the replicas differed after it.
    differed_at: Option<SimTime>,
}

/// True if a write replaces the earlier ones, and does not add to a log, a counter or a set.
fn is_register(key: KeyId, simulation: &Simulation) -> bool {
    let settings = simulation.settings();
    !settings.is_crdt(key) && !settings.conflict_resolution(key).uses_log_order()
}

impl Write {
    fn exists(&self, simulation: &Simulation) -> bool {
        self.is_held
            || simulation.may_still_spread(&self.version)
            || simulation.is_hinted(&self.version)
            || simulation.is_only_logged(&self.version)
    }

    fn is_rewritten_by(&self, later: Option<Request>) -> bool {
        let (Some(own), Some(acknowledged), Some(later)) = (self.request, self.acknowledged, later)
        else {
            return false;
        };
        own.client == later.client && own.node == later.node && acknowledged < later.fact
    }
}

impl Oracle {
    /// Returns the incomplete writes that pass `test`, or have a chain of successors to one that does.
    fn with_predecessors(&self, test: impl Fn(&Write) -> bool) -> BTreeSet<WriteId> {
        let mut found = BTreeSet::new();
        for write in self.incomplete.iter().rev() {
            if write.successors.iter().any(|id| found.contains(id)) || test(write) {
                found.insert(write.version.id);
            }
        }
        found
    }

    fn has(&self, node: NodeId, write: &Write, simulation: &Simulation) -> bool {
        let key = write.version.key;
        let held = match (simulation.held(node, key), self.purged.get(&key)) {
            (KeyState::Empty, Some(delete)) if simulation.is_owner(node, key) => {
                &KeyState::One(Arc::clone(delete))
            }
            (held, _) => held,
        };
        if let Some(state) = held.as_crdt() {
            return state.seen().covers(write.version.dot);
        }
        held.all_versions().iter().any(|version| {
            let is_attempt = self
                .versions
                .get(&version.id)
                .is_some_and(|(op, _)| *op == write.op);
            version.reflects(&write.version) || is_attempt && is_register(key, simulation)
        })
    }

    fn accept(
        &mut self,
        op: OperationId,
        version: &Arc<Version>,
        at: RunPosition,
        simulation: &Simulation,
    ) {
        let key = version.key;
        let kept = self.with_predecessors(|old| {
            old.version.key != key || old.accepted == at || old.exists(simulation)
        });
        self.closed += (self.incomplete.len() - kept.len()) as u64;
        self.incomplete.retain(|old| kept.contains(&old.version.id));

        let request = self.requests.get(&op).copied();
        for old in &mut self.incomplete {
            if old.version.key == key
                && is_register(key, simulation)
                && (version.context.covers(old.version.dot) || old.is_rewritten_by(request))
            {
                old.successors.push(version.id);
            }
        }
        self.versions.insert(version.id, (op, Arc::clone(version)));
        self.incomplete.push(Write {
            version: Arc::clone(version),
            op,
            request,
            accepted: at,
            acknowledged: None,
            successors: Vec::new(),
            is_held: false,
        });
    }

    fn note(&mut self, fact: &Fact, simulation: &Simulation) {
        self.facts += 1;
        match &fact.kind {
            EventKind::Asked {
                op, client, node, ..
            } => {
                let request = Request {
                    client: *client,
                    node: simulation.is_keyboard(*client).then_some(*node),
                    fact: self.facts,
                };
                self.requests.insert(*op, request);
            }
            EventKind::Redirected { op, to, .. } | EventKind::WriteRepeated { op, to, .. } => {
                if let Some(request) = self.requests.get_mut(op) {
                    request.node = request.node.and(Some(*to));
                }
            }
            EventKind::Accepted { op, version, .. } => {
                self.accept(*op, version, fact.position, simulation);
            }
            EventKind::Answered { op, outcome } => {
                self.requests.remove(op);
                if let OperationOutcome::Written(id) | OperationOutcome::Waited { write: id, .. } =
                    outcome
                    && let Some(write) = self
                        .incomplete
                        .iter_mut()
                        .find(|write| write.version.id == *id)
                {
                    write.acknowledged.get_or_insert(self.facts);
                }
            }
            EventKind::Purged { key, write, .. } => {
                let (_, delete) = &self.versions[write];
                if self
                    .purged
                    .get(key)
                    .is_none_or(|old| delete.last_write_order(old).is_gt())
                {
                    self.purged.insert(*key, Arc::clone(delete));
                }
            }
            _ => {}
        }
    }

    /// Inspects all replicas, and returns what the ledger should report.
    fn inspect(&mut self, simulation: &Simulation) -> TimeToConsistency {
        let now = simulation.position().time;
        let by_node: Vec<_> = simulation
            .node_ids()
            .map(|node| self.with_predecessors(|write| self.has(node, write, simulation)))
            .collect();
        self.incomplete.retain_mut(|write| {
            let has_it = |node: NodeId| by_node[node.index()].contains(&write.version.id);
            write.is_held = simulation.node_ids().any(has_it);
            let is_complete = simulation.owners(write.version.key).all(has_it);
            if is_complete {
                self.times.push(now.since(write.accepted.time));
            }
            !is_complete
        });
        self.times.sort();

        let existing = self.with_predecessors(|write| write.exists(simulation));
        let open = self
            .incomplete
            .iter()
            .rev()
            .filter(|write| existing.contains(&write.version.id));
        TimeToConsistency {
            times: self.times.clone(),
            open: open.map(|write| now.since(write.accepted.time)).collect(),
            disappeared: self.closed + (self.incomplete.len() - existing.len()) as u64,
            untracked: 0,
        }
    }
}

impl Observer for Oracle {
    fn start(_: &Simulation) -> Self {
        Self::default()
    }

    fn check_step(
        &mut self,
        simulation: &Simulation,
        ledger: &Ledger,
        facts: &[Fact],
        mistakes: &mut Vec<String>,
    ) {
        let now = simulation.position();
        let reported = ledger.time_to_consistency(simulation);
        // The oracle has none of the ledger's limits.
        if !mistakes.is_empty() || reported.untracked > 0 || reported.times.len() == 4_096 {
            return;
        }
        for fact in facts {
            self.note(fact, simulation);
        }
        let expected = self.inspect(simulation);
        if reported != expected {
            mistakes.push(format!("at {now}: {reported:?}, and not {expected:?}"));
        }

        if let Some(before) = self.differed_at {
            self.differed = self.differed + now.time.since(before);
        }
        self.differed_at = (!simulation.converged()).then_some(now.time);
        if ledger.divergence.total(now.time) != self.differed {
            mistakes.push(format!(
                "at {now}: the replicas differed for {}",
                self.differed
            ));
        }
    }
}

#[test]
fn a_write_gets_its_time_as_soon_as_every_owner_has_it_or_a_successor_and_no_sooner() {
    let mut completed = 0;
    let mut open = 0;
    let mut disappeared = 0;
    for_plans(Protocols::Any, runs(24, 670), 0..=40, |plan| {
        let run = CheckedRun::<Oracle>::played(&plan);
        let writes = run.ledger.time_to_consistency(&run.simulation);
        completed += writes.times.len();
        open += writes.open.len();
        disappeared += writes.disappeared;
        run.check_no_mistakes()
    });
    expect_at_least(completed, 340, "completed writes");
    expect_at_least(open, 70, "open writes");
    expect_at_least(disappeared, 34, "writes that disappeared");
}
