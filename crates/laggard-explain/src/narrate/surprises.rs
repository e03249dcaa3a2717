//! What the line of a write adds, because the author of a preset would not expect it.

use laggard_run::{
    Timeline,
    check::run_history::{FaultKind, RunOperation},
};
use laggard_sim::{
    NodeId, OperationId, Phrase, Simulation,
    action::{CausalContext, KeyOperation, NodeFault},
    data::Version,
    phrase,
};

use super::words::FactWords;

/// The number of operations among which a client's earlier write is looked for.
const MAX_LOOKBACK: u32 = 32;

/// If a key has more owners, they are counted and not named.
const MAX_NAMED_OWNERS: usize = 5;

/// Returns the previous write of the same client and key, if `write` has become its sibling because
/// the client had not read it.
pub fn own_sibling<'a>(timeline: &'a Timeline, write: &RunOperation) -> Option<&'a RunOperation> {
    let settings = &timeline.simulation().scenario().settings;
    let rule = settings.conflict_resolution(write.key);
    let uses_last_read = matches!(
        *write.act,
        KeyOperation::Write {
            context: CausalContext::Last,
            ..
        }
    );
    if !uses_last_read || !rule.keeps_siblings() || rule.keeps_revisions() {
        return None;
    }

    let history = timeline.history();
    let recent = (write.op.0.saturating_sub(MAX_LOOKBACK)..write.op.0)
        .rev()
        .filter_map(|op| history.operation(OperationId(op)))
        .filter(|other| other.key == write.key);
    let earlier = recent
        .clone()
        .find(|other| other.client == write.client && other.accepted.is_some())?;
    let (old, new) = (earlier.accepted.as_ref()?, write.accepted.as_ref()?);
    if new.version.covers(&old.version) || new.position < old.position {
        return None;
    }

    let is_read_or_replaced = recent
        .take_while(|other| other.op > earlier.op)
        .any(|other| match (&other.accepted, other.found()) {
            (Some(accepted), _) => accepted.version.covers(&old.version),
            (_, Some(found)) => other.client == write.client && found.contains(&old.version),
            (None, None) => false,
        });
    let may_be_lost = (history.faults.iter().rev())
        .take_while(|fault| fault.position.position > old.position)
        .filter(|fault| fault.position.position < new.position)
        .any(|fault| {
            matches!(
                fault.kind,
                FaultKind::Node {
                    fault: NodeFault::Destroy,
                    ..
                }
            )
        });
    (!is_read_or_replaced && !may_be_lost).then_some(earlier)
}

/// Returns true if the members and N are those of the start. A run has no record of earlier owners.
pub(crate) fn has_first_owners(simulation: &Simulation) -> bool {
    let scenario = simulation.scenario();
    simulation.settings().copies == scenario.settings.copies
        && simulation.replicas().len() == scenario.replicas.len()
        && simulation.member_ids().count() == scenario.replicas.len()
}

impl FactWords<'_> {
    /// Returns the sentences that follow that of a write, each after a full stop.
    pub(super) fn surprises(&self, op: OperationId, version: &Version) -> Phrase {
        let sibling = self.sibling_note(op).unwrap_or_default();
        sibling.then(self.owner_note(version).unwrap_or_default())
    }

    fn sibling_note(&self, op: OperationId) -> Option<Phrase> {
        let write = self.operation(op)?;
        let earlier = own_sibling(self.timeline, write)?;
        let old = self.version(&earlier.accepted.as_ref()?.version);
        let client = self.actor(op).name;
        let why = format!(", which {client} had written but not read. To replace it, read first");
        // Another coordinator may not have the earlier write, and then no setting helps.
        Some(if earlier.coordinator == write.coordinator {
            let setting = ", or set `write_replaces: stored`";
            phrase![". It was kept beside ", old, why, setting]
        } else {
            phrase![". It did not replace ", old, why]
        })
    }

    /// Names the owners at the first write of a key, if some replicas are not among them.
    fn owner_note(&self, version: &Version) -> Option<String> {
        let simulation = self.timeline.simulation();
        let scenario = simulation.scenario();
        let replicas = scenario.replicas.len();
        let copies = usize::from(scenario.settings.copies);
        if copies >= replicas || scenario.settings.leaderless().is_none() {
            return None;
        }
        let initial = self.timeline.ledger().initial_version(version.key);
        let is_first = version.number == initial.map_or(0, |initial| initial.number) + 1;
        if !is_first || !has_first_owners(simulation) {
            return None;
        }

        let key = self.names.key(version.key);
        let mut owners: Vec<NodeId> = simulation.owners(version.key).collect();
        owners.sort();
        let owners = match owners[..] {
            [only] => format!("The only owner of {key} is {}", self.replica(only)),
            _ if owners.len() > MAX_NAMED_OWNERS => {
                format!("Only {} of the {replicas} replicas own {key}", owners.len())
            }
            _ => format!("Only {} own {key}", self.replicas(&owners)),
        };
        let is_first_of_run = version.id.index() == scenario.initial.len();
        let advice = if is_first_of_run && !scenario.has_explicit_copies {
            "; `n: all` gives every replica a copy"
        } else {
            ""
        };
        Some(format!(". {owners}{advice}"))
    }
}
