//! No message of a client crosses a cut.
//!
//! The law works out the cuts from the commands and the homes in the preset, without the
//! simulation's own rule for clients.

use std::collections::BTreeMap;

use laggard_run::Timeline;
use laggard_sim::{
    ClientId, EventKind, Fact, NodeId, OperationId, OperationOutcome,
    action::Command,
    cache::{CacheEvent, CacheEventKind},
    net::{ClientCut, ClientMessage, PartitionShape},
};
use laggard_testkit::expect_at_least;

use super::random_presets::random_scenarios;

/// The current attempt of an operation.
#[derive(Clone, Copy)]
struct Attempt {
    client: ClientId,
    place: Option<NodeId>,
    node: NodeId,
    /// True if a cut stood in the way of the request.
    is_cut_off: bool,
}

impl Attempt {
    fn can_be_answered(self, run: &Timeline) -> bool {
        !self.is_cut_off && !self.is_cut(ClientMessage::Answer, run)
    }

    fn is_cut(self, message: ClientMessage, run: &Timeline) -> bool {
        let partitions = run.simulation().partitions().active();
        partitions
            .iter()
            .any(|partition| self.is_cut_by(&partition.shape, message))
    }

    fn is_cut_by(self, shape: &PartitionShape, message: ClientMessage) -> bool {
        match shape {
            PartitionShape::Clients(ClientCut::Isolate(clients)) => clients.contains(&self.client),
            PartitionShape::Clients(ClientCut::Link { client, node, only }) => {
                *client == self.client && *node == self.node && [None, Some(message)].contains(only)
            }
            // The generator names one group.
            PartitionShape::GroupsWithClients { groups, clients }
                if clients[0].contains(&self.client) =>
            {
                !groups[0].contains(&self.node)
            }
            _ => self.place.is_some_and(|place| match message {
                ClientMessage::Request => shape.blocks(place, self.node),
                ClientMessage::Answer => shape.blocks(self.node, place),
            }),
        }
    }
}

#[derive(Default)]
struct Observer {
    attempts: BTreeMap<OperationId, Attempt>,
    cut_requests: usize,
    cut_loads: usize,
}

impl Observer {
    /// Returns false if `fact` shows that a message has crossed a cut.
    fn allows(&mut self, fact: &Fact, run: &Timeline) -> bool {
        match fact.kind {
            EventKind::Asked {
                op, client, node, ..
            } => {
                let attempt = Attempt {
                    client,
                    place: place_of_latest_operation(run),
                    node,
                    is_cut_off: false,
                };
                self.send(op, attempt, run);
            }
            EventKind::Redirected { op, to, .. }
            | EventKind::ReadRepeated { op, to, .. }
            | EventKind::WriteRepeated { op, to, .. } => {
                if let Some(&attempt) = self.attempts.get(&op) {
                    self.send(
                        op,
                        Attempt {
                            node: to,
                            ..attempt
                        },
                        run,
                    );
                }
            }
            EventKind::Cache(ref event) => return self.allows_at_cache(event, run),
            EventKind::Answered { op, ref outcome } => {
                let Some(attempt) = self.attempts.remove(&op) else {
                    return true;
                };
                return attempt.can_be_answered(run) || !is_from_replica(outcome);
            }
            _ => {}
        }
        true
    }

    /// Every client reaches the cache, so only a load or a commit can meet a cut.
    fn allows_at_cache(&mut self, event: &CacheEvent, run: &Timeline) -> bool {
        let Some(op) = event.op else { return true };
        let Some(&attempt) = self.attempts.get(&op) else {
            return true;
        };
        match event.kind {
            CacheEventKind::AskedStore { node, is_read } => {
                self.send(op, Attempt { node, ..attempt }, run);
                self.cut_loads += usize::from(is_read && self.attempts[&op].is_cut_off);
            }
            CacheEventKind::Hit(_) | CacheEventKind::SharedLoad(_) => {
                self.attempts.remove(&op);
            }
            CacheEventKind::Loaded { .. } | CacheEventKind::Committed { .. } => {
                self.attempts.remove(&op);
                return attempt.can_be_answered(run);
            }
            _ => {}
        }
        true
    }

    fn send(&mut self, op: OperationId, mut attempt: Attempt, run: &Timeline) {
        attempt.is_cut_off = attempt.is_cut(ClientMessage::Request, run);
        self.cut_requests += usize::from(attempt.is_cut_off);
        self.attempts.insert(op, attempt);
    }
}

/// Returns where the client of the latest operation is. No random preset moves a client's home.
fn place_of_latest_operation(run: &Timeline) -> Option<NodeId> {
    let mut commands = run.log().iter().rev();
    let operation = commands.find_map(|logged| match &logged.command {
        Command::Submit(operation) => Some(operation),
        _ => None,
    })?;
    let client = &run.simulation().scenario().clients[operation.client.index()];
    client
        .has_home
        .then(|| operation.node.unwrap_or(client.node))
}

/// Returns false for the outcomes that a client or its driver reaches without any message.
fn is_from_replica(outcome: &OperationOutcome) -> bool {
    outcome.is_ok()
        || matches!(
            outcome,
            OperationOutcome::Unavailable { .. }
                | OperationOutcome::NoReplicas { .. }
                | OperationOutcome::ReadOnly { .. }
                | OperationOutcome::PrimaryUnreachable
        )
}

#[test]
fn no_message_of_a_client_crosses_a_cut() {
    let mut cut_requests = 0;
    let mut cut_loads = 0;
    for (scenario, text) in random_scenarios() {
        let mut observer = Observer::default();
        laggard_explain::run(&scenario, scenario.seed, |run, fact| {
            assert!(observer.allows(fact, run), "{fact:?}\n{text}");
        });
        cut_requests += observer.cut_requests;
        cut_loads += observer.cut_loads;
    }
    expect_at_least(cut_requests, 100, "requests behind a cut");
    expect_at_least(cut_loads, 5, "loads behind a cut");
}
