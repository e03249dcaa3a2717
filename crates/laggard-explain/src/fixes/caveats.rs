//! Finds the faults that a fix has escaped only because of the way in which they are simulated.

use laggard_run::{Timeline, check::run_history::RunOperation};
use laggard_sim::{NodeId, RunPosition, action::Command, net::ClientRoute};

use super::{faulted::FaultedMessage, judge::has_succeeded, playback::PlayedRun};
use crate::{
    client_network::{home_at, is_blocked},
    sentences::{cache_message_text, client_name, in_prose, mid_sentence},
};

/// What the runs with a fix have not shown.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Caveats {
    /// A message that met a fault in the original run, but met none with the fix.
    spared: Option<FaultedMessage>,
    crossing: Option<Crossing>,
}

/// A request that a fix sends to the other side of a partition, and that gets there only because
/// its client has no home, or because the fix has rewritten the step that says where the client is.
/// For any other request, the price counts the failure instead.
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
        Some(match self.spared? {
            FaultedMessage::Cache(kind) => format!(
                "Untested: with this fix, the fault in the {} has no effect.",
                cache_message_text(kind)
            ),
            FaultedMessage::Client { message, .. } => format!(
                "The fix was not tested against the same fault, because the {} is no longer lost.",
                message.name()
            ),
        })
    }

    /// Returns the sentence about a client that must get past a partition, if there is one.
    pub(super) fn crossing_text(&self) -> Option<String> {
        let Crossing { client, replica } = self.crossing.as_ref()?;
        Some(format!(
            "With this fix, {} would have to reach {} across the partition.",
            mid_sentence(client),
            in_prose(replica)
        ))
    }
}

impl Crossing {
    /// Returns the crossing of `operation` in `run`, whose client would otherwise have asked only
    /// the replicas `usual`.
    pub(super) fn of(run: &Timeline, operation: &RunOperation, usual: &[NodeId]) -> Option<Self> {
        let side = *usual.first()?;
        let client = operation.client;
        let contacts = operation.contacted();
        // The first request leaves when the operation begins, and the last answer ends it.
        let ends = [
            (*contacts.first()?, operation.invoked.position),
            (*contacts.last()?, operation.returned?.position),
        ];
        let crosses = |&(node, at): &(NodeId, RunPosition)| {
            let is_stopped = |place| {
                is_blocked(
                    run,
                    ClientRoute {
                        client,
                        place,
                        node,
                    },
                    at,
                )
            };
            !usual.contains(&node) && is_stopped(Some(side)) && !is_stopped(None)
        };
        let (far, _) = ends.into_iter().find(crosses)?;
        let home = home_at(run, client, operation.invoked.position);
        let step_replica = run
            .logged_op(operation.op)
            .and_then(|logged| match &logged.command {
                Command::Submit(asked) => asked.node,
                _ => None,
            });
        let is_moved = step_replica.is_some_and(|node| !usual.contains(&node));
        let names = run.simulation().names();
        (has_succeeded(operation) && (home.is_none() || is_moved)).then(|| Self {
            client: client_name(names.client(client)),
            replica: names.node(far).to_owned(),
        })
    }
}

fn first_crossing(fixed: &PlayedRun, original: &PlayedRun) -> Option<Crossing> {
    let mut log = fixed.run.log().iter();
    log.find(|logged| matches!(logged.command, Command::Partition { .. }))?;

    let submitted = fixed.operations.iter().zip(&original.operations);
    let submitted = submitted.filter_map(|(now, before)| now.as_ref().zip(before.as_ref()));
    let drawn = fixed.run.history().operations.iter().filter_map(|now| {
        let is_drawn = fixed.run.logged_op(now.op).is_none();
        Some((now, is_drawn.then(|| counterpart(&original.run, now))??))
    });
    submitted
        .chain(drawn)
        .find_map(|(now, before)| Crossing::of(&fixed.run, now, &before.contacts))
}

/// Returns the operation of `run` for which the workload made the same draw as for `drawn`.
fn counterpart<'a>(run: &'a Timeline, drawn: &RunOperation) -> Option<&'a RunOperation> {
    let operations = &run.history().operations;
    let time = drawn.invoked.time();
    let first = operations.partition_point(|other| other.invoked.time() < time);
    (first..operations.len())
        .filter_map(|index| operations.get(index))
        .take_while(|other| other.invoked.time() == time)
        .find(|other| (other.client, other.key) == (drawn.client, drawn.key))
}
