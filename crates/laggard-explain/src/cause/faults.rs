//! Finds the faults that stood in the way of the operations of a cause. Such a fault is shown even
//! if the problem also arises without it.

use std::collections::BTreeSet;

use laggard_run::check::run_history::RunOperation;
use laggard_sim::{EventKind, Fact, NodeId, cache::CacheEventKind};

use super::{builder::CauseBuilder, standing_faults::StandingFaults, words::RunWords};
use crate::{narrate::node_of, promotion::is_promotion};

impl CauseBuilder<'_> {
    /// Returns the start of each fault that, at a write, load, answer, promotion or loss among
    /// `facts`, had stopped a replica of these facts or cut it off. A fault may occur several times.
    pub(super) fn faults_around(&self, facts: &[&Fact]) -> Vec<Fact> {
        let timeline = self.words.timeline;
        let mut cast = BTreeSet::from_iter(self.replica);
        let mut scenes = Vec::new();
        for fact in facts
            .iter()
            .filter(|fact| fact.position <= timeline.position())
        {
            cast.extend(node_of(&fact.kind));
            let servers = match fact.kind {
                EventKind::Accepted { node, .. } => vec![node],
                EventKind::Answered { op, .. } => match timeline.history().operation(op) {
                    Some(operation) => sources_of(self.words, operation),
                    None => Vec::new(),
                },
                EventKind::Cache(ref event) => match event.kind {
                    CacheEventKind::Loaded { node, .. } => vec![node],
                    _ => continue,
                },
                EventKind::Discarded { .. } => Vec::new(),
                ref event if is_promotion(event) => Vec::from_iter(node_of(event)),
                _ => continue,
            };
            cast.extend(&servers);
            scenes.push((fact.position, servers));
        }
        scenes.extend(self.replica.map(|node| (timeline.position(), vec![node])));

        let mut found = self.outages_of_owners();
        found.extend(facts.iter().flat_map(|fact| self.faults_of_failure(fact)));
        for (moment, servers) in scenes {
            let standing = StandingFaults::at(timeline, moment);
            for node in &cast {
                found.extend(standing.outage(*node));
                for server in &servers {
                    found.extend(standing.partition(*server, *node));
                    found.extend(standing.partition(*node, *server));
                }
            }
        }
        found
    }

    /// Returns the outages that kept the write from owners of its key, unless there are many.
    fn outages_of_owners(&self) -> Vec<Fact> {
        let Some(write) = &self.write else {
            return Vec::new();
        };
        let owners = self.words.simulation().owners(write.version.key);
        StandingFaults::at(self.words.timeline, write.accepted).few_outages(owners)
    }

    /// If an operation ended without success in `end`, returns the faults that then kept its server
    /// from owners of its key.
    pub(super) fn faults_of_failure(&self, end: &Fact) -> Vec<Fact> {
        let timeline = self.words.timeline;
        let failed = match &end.kind {
            EventKind::Answered { op, outcome, .. } if !outcome.is_ok() => {
                timeline.history().operation(*op)
            }
            _ => None,
        };
        let Some(operation) = failed else {
            return Vec::new();
        };
        let standing = StandingFaults::at(timeline, end.position);
        let owners = || self.words.simulation().owners(operation.key);
        let mut faults = standing.few_outages(owners());
        if let Some(server) = operation.coordinator.or(operation.contacts.last().copied()) {
            faults.extend(owners().find_map(|node| {
                standing
                    .partition(server, node)
                    .or_else(|| standing.partition(node, server))
            }));
        }
        faults
    }
}

/// Returns the replicas from which `operation` got its answer.
pub(super) fn sources_of(words: RunWords<'_>, operation: &RunOperation) -> Vec<NodeId> {
    match words.quorum_of(operation) {
        _ if operation.cached.is_some() => Vec::new(),
        [] => Vec::from_iter(operation.source),
        quorum => quorum.to_vec(),
    }
}
