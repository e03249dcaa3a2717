//! Records what the SQL tests ask about. These runs have thousands of rows and need no ledger, so
//! they do not use a timeline.

use std::{collections::BTreeMap, time::Duration};

use laggard_sim::{
    CommandError, EventKind, Fact, NodeId, OperationId, SimDuration, SimTime, Simulation,
    action::Command,
    protocol::{MessageKind, OperationOutcome, primary::ReplicationEvent, sql::SqlEvent},
};
use laggard_testkit::{Run, UnlessHalted as _};

pub(crate) struct RecordedRun {
    simulation: Simulation,
    /// The time and the sender of each request to connect, and of each answer to one.
    pub(super) handshakes: Vec<(f64, NodeId)>,
    pub(super) answers: BTreeMap<OperationId, Answer>,
    pub(super) events: Vec<ServerEvent>,
}

pub(super) struct Answer {
    pub(super) at: f64,
    pub(super) outcome: OperationOutcome,
}

#[derive(Debug)]
pub(super) struct ServerEvent {
    pub(super) at: f64,
    server: NodeId,
    kind: SqlEvent,
}

impl ServerEvent {
    pub(super) fn is(&self, server: NodeId, name: &str) -> bool {
        self.server == server && self.kind.name() == name
    }
}

impl RecordedRun {
    pub(super) fn new(simulation: Simulation) -> Self {
        Self {
            simulation,
            handshakes: Vec::new(),
            answers: BTreeMap::new(),
            events: Vec::new(),
        }
    }

    /// Performs the next event. If none is due by `limit`, advances the clock to it and returns false.
    pub(super) fn step_within(&mut self, limit: SimTime) -> bool {
        if self.simulation.next_at().is_none_or(|at| at > limit) {
            self.simulation.advance_clock(limit);
            return false;
        }
        let mut facts = Vec::new();
        self.simulation.step(&mut facts).unless_halted();
        self.record(facts);
        true
    }

    fn record(&mut self, facts: Vec<Fact>) {
        for Fact { position: at, kind } in facts {
            let at = seconds(at.time.as_nanos());
            match kind {
                EventKind::Answered { op, outcome } => {
                    assert!(
                        self.answers.insert(op, Answer { at, outcome }).is_none(),
                        "a second answer"
                    );
                }
                EventKind::Replication {
                    node,
                    event: ReplicationEvent::Sql(event),
                } => {
                    self.events.push(ServerEvent {
                        at,
                        server: node,
                        kind: event,
                    });
                }
                EventKind::Sent {
                    from,
                    kind: MessageKind::Connect,
                    ..
                } => self.handshakes.push((at, from)),
                _ => {}
            }
        }
    }
}

impl Run for RecordedRun {
    fn simulation(&self) -> &Simulation {
        &self.simulation
    }

    fn try_to(&mut self, command: Command) -> Result<(), CommandError> {
        let mut facts = Vec::new();
        self.simulation.apply(&command, &mut facts)?;
        self.record(facts);
        Ok(())
    }

    fn wait(&mut self, span: SimDuration) {
        let limit = self.simulation.position().time + span;
        while self.step_within(limit) {}
    }
}

pub(super) fn seconds(nanos: u64) -> f64 {
    Duration::from_nanos(nanos).as_secs_f64()
}
