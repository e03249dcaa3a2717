//! Measures in the full simulation what `prediction.rs` predicts: one write, and a read some time after its acknowledgement.

use std::sync::Arc;

use laggard_sim::{
    ClientId, EventKind, KeyId, NodeId, Seed, SimDuration, Simulation,
    action::{ClientOperation, ClientSpec, Command, KeyOperation},
    data::Value,
    protocol::OperationOutcome,
    scenario::{Destinations, Scenario},
};

/// The most events that one operation may take, with the wait before it.
const MAX_STEPS: usize = 20_000;

const WRITER: ClientId = ClientId(0);
const READER: ClientId = ClientId(1);

/// What became of a write and the read after it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ProbeOutcome {
    /// The read returned the write.
    Fresh,
    /// The read missed the write.
    Stale,
    /// The write or the read was refused, or timed out.
    Failed,
    /// The probe gave up: the run had too many events.
    TooLong,
}

/// The cluster and the network of a preset, without its script, its workload and the rules of its clients.
#[derive(Debug)]
pub struct ReadProbe {
    scenario: Arc<Scenario>,
    key: KeyId,
}

impl ReadProbe {
    /// Creates a probe for `key` on the cluster and network of `scenario`.
    pub fn new(scenario: &Scenario, key: KeyId) -> Self {
        let clients = ["writer", "reader"]
            .map(|name| ClientSpec::new(name, NodeId(0)))
            .into();
        let scenario = Scenario {
            clients,
            destinations: Destinations::default(),
            workload: None,
            script: Vec::new(),
            ..scenario.clone()
        };
        Self {
            scenario: Arc::new(scenario),
            key,
        }
    }

    /// Writes at `writer`. Then reads at `reader` after each of the `waits`, each time in a copy of the run.
    pub fn run(
        &self,
        seed: Seed,
        writer: NodeId,
        reader: NodeId,
        waits: &[SimDuration],
    ) -> Vec<ProbeOutcome> {
        let mut written = Simulation::new(Arc::clone(&self.scenario), seed);
        let write = KeyOperation::write(Value::text("probe"));
        let write = match self.perform(&mut written, SimDuration::ZERO, WRITER, writer, write) {
            Ok(OperationOutcome::Written(write)) => write,
            other => return vec![other.err().unwrap_or(ProbeOutcome::Failed); waits.len()],
        };
        let read = |wait| {
            self.perform(
                &mut written.clone(),
                wait,
                READER,
                reader,
                KeyOperation::Read,
            )
        };
        let judge = |answer: Result<OperationOutcome, ProbeOutcome>| match answer {
            Ok(OperationOutcome::Found(state)) if state.contains_id(write) => ProbeOutcome::Fresh,
            Ok(OperationOutcome::Found(_) | OperationOutcome::NotFound) => ProbeOutcome::Stale,
            other => other.err().unwrap_or(ProbeOutcome::Failed),
        };
        waits.iter().copied().map(read).map(judge).collect()
    }

    /// Waits, submits the operation, and runs until its answer.
    fn perform(
        &self,
        simulation: &mut Simulation,
        wait: SimDuration,
        client: ClientId,
        node: NodeId,
        action: KeyOperation,
    ) -> Result<OperationOutcome, ProbeOutcome> {
        let start = simulation.position().time + wait;
        let mut facts = Vec::new();
        let mut steps = 0..MAX_STEPS;
        while simulation.next_at().is_some_and(|at| at <= start) {
            steps.next().ok_or(ProbeOutcome::TooLong)?;
            simulation
                .step(&mut facts)
                .map_err(|_| ProbeOutcome::TooLong)?;
            facts.clear();
        }
        simulation.advance_clock(start);
        let operation = ClientOperation {
            node: Some(node),
            ..ClientOperation::new(client, self.key, action)
        };
        simulation
            .apply(&Command::Submit(operation), &mut facts)
            .map_err(|_| ProbeOutcome::Failed)?;
        for _ in steps {
            for fact in facts.drain(..) {
                if let EventKind::Answered { outcome, .. } = fact.kind {
                    return Ok(outcome);
                }
            }
            if !simulation
                .step(&mut facts)
                .map_err(|_| ProbeOutcome::TooLong)?
            {
                return Err(ProbeOutcome::Failed);
            }
        }
        Err(ProbeOutcome::TooLong)
    }
}
