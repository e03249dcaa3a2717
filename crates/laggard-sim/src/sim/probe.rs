//! Finds out what a read or a write would get now, by trying it on a copy of the simulation.

use std::sync::Arc;

use super::{Simulation, clients::state::ClientState};
use crate::{
    action::{ClientOperation, ClientSpec, Command, KeyOperation, OperationKind},
    base::{ClientId, KeyId, NodeId},
    data::{CrdtUpdate, Value, ValueKind},
    protocol::{EventKind, OperationOutcome},
};

impl Simulation {
    /// Returns the answers that a new client would get if it sent one operation to each of
    /// `contacts` now, at the cluster's levels. The workload pauses meanwhile.
    ///
    /// An answer is `None` if it has not come after `max_steps` events.
    pub fn probe(
        &self,
        contacts: &[NodeId],
        key: KeyId,
        kind: OperationKind,
        max_steps: usize,
    ) -> Vec<Option<OperationOutcome>> {
        let mut copy = self.clone();
        copy.workload.running = false;
        let client = copy.add_probing_client();
        let action = match kind {
            OperationKind::Read => KeyOperation::Read,
            OperationKind::Write => any_write(self.settings.kind(key)),
        };

        let mut facts = Vec::new();
        let mut ops = Vec::new();
        for node in contacts {
            let request = ClientOperation {
                node: Some(*node),
                ..ClientOperation::new(client, key, action.clone())
            };
            let op = copy.next_op;
            let is_submitted = copy.apply(&Command::Submit(request), &mut facts).is_ok();
            ops.push(is_submitted.then_some(op));
        }

        let mut answers = vec![None; contacts.len()];
        for _ in 0..=max_steps {
            for fact in facts.drain(..) {
                if let EventKind::Answered { op, outcome } = fact.kind
                    && let Some(index) = ops.iter().position(|own| *own == Some(op))
                {
                    answers[index] = Some(outcome);
                }
            }
            if answers.iter().all(Option::is_some) || copy.step(&mut facts) != Ok(true) {
                break;
            }
        }
        answers
    }

    /// Unlike [`Command::Join`], this works even if the cluster has no room for another client.
    fn add_probing_client(&mut self) -> ClientId {
        let client = ClientId::at(self.clients.len());
        let spec = ClientSpec::new("probe", NodeId(0));
        self.clients.push(ClientState::new(&spec));
        Arc::make_mut(&mut self.client_specs).push(spec);
        client
    }
}

/// Returns a write that a key of this kind accepts.
fn any_write(kind: ValueKind) -> KeyOperation {
    let value = Value::text("probe");
    match kind {
        ValueKind::Value | ValueKind::Register(_) => KeyOperation::write(value),
        ValueKind::GrowCounter | ValueKind::Counter => {
            KeyOperation::Update(CrdtUpdate::Increment(1))
        }
        ValueKind::Set => KeyOperation::Update(CrdtUpdate::Add(value)),
    }
}
