//! Determines what one replica or one client can know at the playhead (the fog of war).

use laggard_run::{KnowledgeReplay, Timeline, check::run_history::RunOperation};
use laggard_sim::{
    ClientId, KeyId, KnowledgeError, NodeId, OperationOutcome, SharedSort, SimTime, Simulation,
    data::KeyState,
    protocol::{primary::MongoError, sql::SqlError},
};

/// The replica or client from whose point of view the cluster is shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Observer {
    /// A replica, which knows what its peers have sent it.
    Replica(NodeId),
    /// A client, which knows the answers to its own operations.
    Client(ClientId),
}

/// What an observer knows about one replica.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct LastKnownState {
    /// The time at which the observer last received a message from the replica.
    pub last_message_at: Option<SimTime>,
    /// The last report about the focused key.
    pub report: Option<ReplicaReport>,
}

/// The state of a key that a replica has reported to an observer.
#[derive(Debug, Clone, PartialEq)]
pub struct ReplicaReport {
    /// The time at which the report arrived.
    pub at: SimTime,
    /// The kind of message that carried the report.
    pub kind: ReportKind,
    /// The reported state.
    pub held: KeyState,
}

/// The way in which an observer learned a replica's state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReportKind {
    /// The replica sent its state to another replica.
    Holds,
    /// A replica answered the read of a client.
    Answers,
    /// A replica acknowledged the write of a client.
    Acknowledges,
}

/// What an observer knows of the cluster.
#[derive(Debug, Clone)]
pub struct ObserverKnowledge {
    /// The knowledge about each replica. An observing replica's own entry is empty.
    pub replicas: Vec<LastKnownState>,
    /// False in a long run, because its early messages and answers are no longer recorded.
    pub is_complete: bool,
}

impl Observer {
    /// Checks that this observer's knowledge can be determined.
    ///
    /// # Errors
    ///
    /// Fails for a replica if the simulation does not track the knowledge of replicas in this run.
    pub fn check_knowledge(self, timeline: &Timeline) -> Result<(), KnowledgeError> {
        if let Self::Replica(_) = self {
            timeline.simulation().check_knowledge_tracking()
        } else {
            Ok(())
        }
    }

    pub(crate) fn knowledge(
        self,
        timeline: &Timeline,
        focus: KeyId,
        replay: &mut KnowledgeReplay,
    ) -> ObserverKnowledge {
        let (replicas, is_complete) = match self {
            Self::Replica(node) => {
                let (simulation, is_complete) = replay.follow(timeline);
                (replica_knows(simulation, node, focus), is_complete)
            }
            Self::Client(client) => (
                client_knows(timeline, client, focus),
                timeline.history().operations.forgotten() == 0,
            ),
        };
        ObserverKnowledge {
            replicas,
            is_complete,
        }
    }
}

fn replica_knows(simulation: &Simulation, by: NodeId, focus: KeyId) -> Vec<LastKnownState> {
    let known = |other: NodeId| {
        let Some(peer) = simulation.peer_knowledge(by, other) else {
            return LastKnownState::default();
        };
        let report = peer.last_state(focus).cloned();
        let report = report.map(|(at, held)| ReplicaReport {
            at,
            kind: ReportKind::Holds,
            held,
        });
        LastKnownState {
            last_message_at: Some(peer.last_heard),
            report,
        }
    };
    simulation.node_ids().map(known).collect()
}

/// Returns what a client has learned from the answers to its own operations, as far as they are
/// still recorded.
fn client_knows(timeline: &Timeline, client: ClientId, focus: KeyId) -> Vec<LastKnownState> {
    let mut all = vec![LastKnownState::default(); timeline.simulation().replicas().len()];
    let operations = timeline.history().operations.iter();
    let mut own: Vec<&RunOperation> = operations
        .filter(|operation| operation.client == client)
        .collect();
    own.shared_sort_by_key(|operation| operation.returned.map(|point| point.order));
    for operation in own {
        if let (Some(node), Some(returned), Some(answer)) = (
            operation.contacts.last(),
            operation.returned,
            &operation.answer,
        ) && comes_from_replica(answer)
        {
            let known = &mut all[node.index()];
            let at = returned.at.at;
            known.last_message_at = Some(at);
            if operation.key == focus {
                known.report = report_from(operation, answer, at).or(known.report.take());
            }
        }
    }
    all
}

fn report_from(
    operation: &RunOperation,
    answer: &OperationOutcome,
    at: SimTime,
) -> Option<ReplicaReport> {
    let (kind, held) = match answer {
        OperationOutcome::Found(held) => (ReportKind::Answers, held.clone()),
        OperationOutcome::Written(_) | OperationOutcome::Waited { .. } => {
            let version = operation.accepted.as_ref()?.version.clone();
            (ReportKind::Acknowledges, KeyState::One(version))
        }
        _ => return None,
    };
    Some(ReplicaReport { at, kind, held })
}

/// Returns false if the client gave up without an answer from its replica.
pub(crate) fn comes_from_replica(answer: &OperationOutcome) -> bool {
    !matches!(
        answer,
        OperationOutcome::CoordinatorDown
            | OperationOutcome::ReplicaLeft
            | OperationOutcome::TimedOut { .. }
            | OperationOutcome::CoordinatorCrashed
            | OperationOutcome::Disconnected
            | OperationOutcome::ClientLeft
            | OperationOutcome::Mongo(MongoError::NoPrimaryFound)
            | OperationOutcome::Sql(SqlError::NoServer)
    )
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use laggard_run::CommandSource;
    use laggard_sim::{
        ClientId, Seed, SimDuration,
        action::{ClientOperation, Command, HealTarget, KeyOperation, NodeFault},
        data::Value,
        net::{LatencyDistribution, LinkProfile, Network, PartitionShape},
        scenario::Scenario,
    };

    use super::*;

    const KEY: KeyId = KeyId(0);

    /// Three replicas that hold blue, two seconds apart, without gossip.
    fn timeline() -> Timeline {
        let mut scenario = Scenario::with_replicas(3);
        scenario.keys = vec!["colour".into()];
        scenario.initial = vec![(KEY, Value::text("blue"))];
        scenario.network = Network::new(
            3,
            LinkProfile::plain(LatencyDistribution::Fixed(SimDuration::secs(2))),
        );
        scenario.settings.anti_entropy = None;
        Timeline::new(Arc::new(scenario), Seed(1))
    }

    fn give(timeline: &mut Timeline, command: Command) {
        timeline
            .apply(command, CommandSource::Program)
            .expect("accepted");
    }

    fn write(timeline: &mut Timeline, at: u16, value: &str) {
        let act = KeyOperation::write(Value::text(value));
        let client = ClientId(0);
        let at = Some(NodeId(at));
        give(
            timeline,
            Command::Submit(ClientOperation {
                client,
                node: at,
                key: KEY,
                action: act,
                level: None,
                wait: None,
            }),
        );
    }

    fn pass(timeline: &mut Timeline, seconds: u64) {
        let to = timeline.position().at + SimDuration::secs(seconds);
        timeline.advance_to(to);
    }

    /// Returns when the first replica last received a message from `other`, and the time and value
    /// of its last report. Times are in seconds.
    fn known(timeline: &Timeline, other: usize) -> (Option<u64>, Option<(u64, String)>) {
        let fog =
            Observer::Replica(NodeId(0)).knowledge(timeline, KEY, &mut KnowledgeReplay::default());
        let known = fog.replicas[other].clone();
        let seconds = |at: SimTime| at.0 / 1_000_000_000;
        let value = |held: &KeyState| held.versions()[0].value.to_string();
        (
            known.last_message_at.map(seconds),
            known
                .report
                .map(|said| (seconds(said.at), value(&said.held))),
        )
    }

    #[test]
    fn a_replica_cut_off_still_knows_only_the_old_value_of_the_others() {
        let mut timeline = timeline();
        pass(&mut timeline, 1);
        assert_eq!(
            known(&timeline, 1),
            (None, None),
            "it never heard of anybody"
        );
        write(&mut timeline, 0, "green");
        pass(&mut timeline, 3);
        assert_eq!(
            known(&timeline, 1),
            (None, None),
            "they have it, and it cannot know"
        );
        pass(&mut timeline, 1);
        let green = (Some(5), Some((5, "green".to_owned())));
        assert_eq!(
            (known(&timeline, 1), known(&timeline, 2)),
            (green.clone(), green.clone())
        );

        give(
            &mut timeline,
            Command::Partition {
                name: None,
                shape: PartitionShape::Isolate(NodeId(0)),
            },
        );
        write(&mut timeline, 1, "red");
        pass(&mut timeline, 10);
        let held = timeline.simulation().held(NodeId(2), KEY).versions()[0]
            .value
            .to_string();
        assert_eq!(held, "red", "so it is");
        assert_eq!(
            (known(&timeline, 1), known(&timeline, 2)),
            (green.clone(), green.clone())
        );

        give(&mut timeline, Command::Heal(HealTarget::All));
        write(&mut timeline, 2, "pink");
        pass(&mut timeline, 2);
        assert_eq!(
            known(&timeline, 2),
            (Some(17), Some((17, "pink".to_owned())))
        );
        assert_eq!(known(&timeline, 1), green, "nobody reported it of that one");
    }

    #[test]
    fn knowledge_is_rewound_with_the_run_and_gone_with_the_process() {
        let mut timeline = timeline();
        write(&mut timeline, 1, "green");
        pass(&mut timeline, 2);
        let reported = (Some(2), Some((2, "green".to_owned())));
        assert_eq!(known(&timeline, 1), reported);
        timeline.seek_time(SimTime(SimDuration::secs(1).0));
        assert_eq!(known(&timeline, 1), (None, None));
        timeline.seek_time(SimTime(SimDuration::secs(2).0));
        assert_eq!(known(&timeline, 1), reported);
        give(&mut timeline, Command::Fault(NodeFault::Crash, NodeId(0)));
        give(&mut timeline, Command::Fault(NodeFault::Restart, NodeId(0)));
        assert_eq!(known(&timeline, 1), (None, None));
    }

    #[test]
    fn a_client_knows_what_it_was_answered_and_by_whom() {
        let mut timeline = timeline();
        let known = |timeline: &Timeline| {
            let fog = Observer::Client(ClientId(0)).knowledge(
                timeline,
                KEY,
                &mut KnowledgeReplay::default(),
            );
            let value =
                |said: ReplicaReport| (said.kind, said.held.versions()[0].value.to_string());
            let known = fog.replicas;
            known
                .into_iter()
                .map(|known| known.report.map(value))
                .collect::<Vec<_>>()
        };
        assert_eq!(known(&timeline), [None, None, None]);
        write(&mut timeline, 0, "green");
        let took = Some((ReportKind::Acknowledges, "green".to_owned()));
        assert_eq!(known(&timeline), [took.clone(), None, None]);
        let read = ClientOperation {
            client: ClientId(0),
            node: Some(NodeId(1)),
            key: KEY,
            action: KeyOperation::Read,
            level: None,
            wait: None,
        };
        give(&mut timeline, Command::Submit(read));
        let blue = Some((ReportKind::Answers, "blue".to_owned()));
        assert_eq!(known(&timeline), [took.clone(), blue.clone(), None]);
        pass(&mut timeline, 10);
        assert_eq!(
            known(&timeline),
            [took, blue, None],
            "green is everywhere, and nobody reported it"
        );
    }
}
