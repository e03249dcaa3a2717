//! Finds the faults that a fix has escaped only because of the way in which they are simulated.

use laggard_run::{Timeline, check::run_history::RunOperation};
use laggard_sim::{NodeId, Simulation, action::Command, cache::CacheMessageKind};
use laggard_support::text::capitalize;

use super::{judge::has_succeeded, playback::PlayedRun};
use crate::sentences::cache_message_text;

/// What the runs with a fix have not shown.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Caveats {
    /// A message that met a fault in the original run, but met none with the fix.
    spared: Option<CacheMessageKind>,
    crossing: Option<Crossing>,
}

/// A request that a fix sends to the other side of a partition, which does not stop clients.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Crossing {
    client: String,
    replica: String,
}

impl Caveats {
    /// `probe` is the crossing of a read that the judge has added to the run.
    pub(super) fn of(fixed: &PlayedRun, original: &PlayedRun, probe: Option<Crossing>) -> Self {
        let mut faulted = original.faulted.iter().copied();
        Self {
            spared: faulted.find(|message| !fixed.faulted.contains(message)),
            crossing: probe.or_else(|| first_crossing(fixed, original)),
        }
    }

    /// Returns true if a fault of the original run has no meaning under the fix.
    pub fn is_untested(&self) -> bool {
        self.spared.is_some()
    }

    /// Returns the sentence about the fault that the fix was not tested against, if there is one.
    pub(super) fn untested_text(&self) -> Option<String> {
        let message = cache_message_text(self.spared?);
        Some(format!(
            "Untested: the fault of the {message} has no effect with this fix."
        ))
    }

    /// Returns the sentence about a client that must get past a partition, if there is one.
    pub(super) fn crossing_text(&self) -> Option<String> {
        let Crossing { client, replica } = self.crossing.as_ref()?;
        Some(format!(
            "{client} must reach {replica} across the partition."
        ))
    }
}

impl Crossing {
    /// Returns the crossing of `operation`, whose client would otherwise have asked only the
    /// replicas `usual`. `simulation` has the partitions of that moment.
    pub(super) fn of(
        simulation: &Simulation,
        operation: &RunOperation,
        usual: &[NodeId],
    ) -> Option<Self> {
        let side = *usual.first()?;
        let blocks = |from, to| simulation.partitions().blocks(from, to);
        let mut added = operation
            .contacts
            .iter()
            .filter(|node| !usual.contains(node));
        let far = added.find(|node| blocks(side, **node) || blocks(**node, side))?;
        let names = simulation.names();
        has_succeeded(operation).then(|| Self {
            client: capitalize(names.client(operation.client)),
            replica: names.node(*far).to_owned(),
        })
    }
}

fn first_crossing(fixed: &PlayedRun, original: &PlayedRun) -> Option<Crossing> {
    let mut log = fixed.run.log().iter();
    log.find(|logged| matches!(logged.command, Command::Partition { .. }))?;

    let mut earlier: Option<Timeline> = None;
    let mut pairs = fixed.operations.iter().zip(&original.operations);
    pairs.find_map(|(now, before)| {
        let (now, before) = now.as_ref().zip(before.as_ref())?;
        if now.contacts == before.contacts {
            return None;
        }
        let earlier = earlier.get_or_insert_with(|| fixed.run.copy(None));
        earlier.seek(fixed.run.logged_op(now.op)?.position);
        Crossing::of(earlier.simulation(), now, &before.contacts)
    })
}
