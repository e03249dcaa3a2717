//! Finds the requests that a fix sends across a partition.

use laggard_run::{Timeline, check::run_history::RunOperation};
use laggard_sim::{NodeId, RunPosition, action::Command, net::ClientRoute};

use super::playback::PlayedRun;
use crate::{
    answers::has_succeeded,
    client_network::{home_at, is_blocked},
    sentences::{client_name, in_prose},
};

/// A request that a fix sends across a partition, and that succeeds although a real client might
/// not get through. The simulation lets it pass if its client has no home replica, or if the fix
/// has changed the `at` of its step, which moves the client. Any other such request fails, and the
/// rerun counts that failure.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Crossing {
    client: String,
    replica: String,
}

impl Crossing {
    /// Returns the crossing as a sentence.
    pub fn text(&self) -> String {
        format!(
            "{} would have to reach {} across the partition.",
            self.client,
            in_prose(&self.replica)
        )
    }

    /// Returns the crossing of `operation` in `run`, whose client would otherwise have asked only
    /// the replicas `usual`.
    fn of(run: &Timeline, operation: &RunOperation, usual: &[NodeId]) -> Option<Self> {
        // A client stands beside a replica of the table, and never beside its index.
        let index = run.simulation().settings().index();
        let usual_replica = *usual.first().filter(|node| Some(**node) != index)?;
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
            // The partition would block the request if the client stood beside its usual replica.
            !usual.contains(&node) && is_stopped(Some(usual_replica)) && !is_stopped(None)
        };
        let (far_replica, _) = ends.into_iter().find(crosses)?;
        let home = home_at(run, client, operation.invoked.position);
        let step_replica = run
            .logged_op(operation.op)
            .and_then(|logged| match &logged.command {
                Command::Submit(request) => request.node,
                _ => None,
            });
        let is_moved = step_replica.is_some_and(|node| !usual.contains(&node));
        let names = run.simulation().names();
        (has_succeeded(operation) && (home.is_none() || is_moved)).then(|| Self {
            client: client_name(names.client(client)),
            replica: names.node(far_replica).to_owned(),
        })
    }
}

/// Returns the first crossing in `fixed`. Operations of commands come before those of the workload.
pub(super) fn first_crossing(fixed: &PlayedRun, original: &PlayedRun) -> Option<Crossing> {
    if !fixed.has_had_partition() {
        return None;
    }

    fixed.all_operations().find_map(|operation| {
        let before = original.counterpart(operation)?;
        Crossing::of(&fixed.run, operation, &before.contacts)
    })
}
