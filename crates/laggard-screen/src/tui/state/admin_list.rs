//! The tasks that an administrator can perform on the selected SQL server now.

use laggard_sim::{
    NodeId, SimDuration,
    action::{AdminOrder, AdminTask as Task, Command},
    protocol::sql::{ApplyState, ReceiverState, SqlRole},
};
use laggard_view::{Snapshot, SqlStatus};

use super::{ListChoice, ListEntry};

/// The duration of a long query. It is longer than the default `max_standby_streaming_delay`.
const LONG_QUERY: SimDuration = SimDuration::secs(40);

/// Each task with its label and a description of its effect. Repairs come first, then faults.
const TASKS: [(Task, &str, &str); 22] = [
    (
        Task::Cancel,
        "cancel",
        "the waiting commits end with OK, and their rows stay",
    ),
    (Task::StartDatabase, "start", "the database tries to start"),
    (Task::StartPatroni, "start Patroni", "Patroni runs again"),
    (Task::HealEtcd, "heal etcd", "it reaches etcd again"),
    (
        Task::ResumeApply,
        "resume apply",
        "it applies its log again",
    ),
    (
        Task::ResumeReceive,
        "connect",
        "it tries to connect to its primary now",
    ),
    (
        Task::Follow,
        "follow",
        "it keeps its data and asks that primary for the log",
    ),
    (
        Task::Rewind,
        "rewind to",
        "it drops the writes that this primary lacks",
    ),
    (
        Task::Copy,
        "copy",
        "a new copy of that primary replaces all its data",
    ),
    (
        Task::MoveAddress,
        "move address",
        "the primary's address moves here, and the others follow it",
    ),
    (
        Task::Terminate,
        "terminate",
        "the waiting commits end with an error, and their rows stay",
    ),
    (
        Task::PauseApply,
        "pause apply",
        "it receives the log, and applies nothing more",
    ),
    (
        Task::PauseReceive,
        "pause receive",
        "it receives nothing more",
    ),
    (
        Task::LongQuery,
        "long query",
        "a query of 40s begins, which may block applying",
    ),
    (Task::EndQuery, "end query", "the long query is cancelled"),
    (
        Task::Vacuum,
        "vacuum",
        "it removes old rows, which a long query may need",
    ),
    (
        Task::VacuumTruncate,
        "truncate",
        "a VACUUM shortens the table, and locks it on the standbys",
    ),
    (Task::PurgeLogs, "purge logs", "it removes its binary logs"),
    (
        Task::StopDatabase,
        "stop",
        "the database stops cleanly; the host keeps running",
    ),
    (
        Task::KillDatabase,
        "kill",
        "the database is killed; the host keeps running",
    ),
    (
        Task::KillPatroni,
        "kill Patroni",
        "Patroni is killed; the database keeps running",
    ),
    (Task::CutEtcd, "cut etcd", "it no longer reaches etcd"),
];

/// Returns an entry for each order that the simulation would accept now. A task that names a
/// primary has one entry for each running primary.
pub(crate) fn admin_entries(node: NodeId, snapshot: &Snapshot) -> Vec<ListEntry> {
    let Some(server) = SqlStatus::of(node, snapshot) else {
        return Vec::new();
    };
    let leads = |other: &SqlStatus<'_>| other.is_running() && other.view.role != SqlRole::Standby;
    let primaries: Vec<_> = SqlStatus::all(snapshot)
        .filter(leads)
        .map(|other| Some(other.node))
        .collect();
    let simulation = snapshot.run().simulation();

    let mut entries = Vec::new();
    for (task, label, effect) in TASKS {
        let duration = (task == Task::LongQuery).then_some(LONG_QUERY);
        let targets: &[Option<NodeId>] = if task.needs_primary() {
            &primaries
        } else {
            &[None]
        };
        for &primary in targets {
            let order = AdminOrder {
                task,
                primary,
                duration,
            };
            let is_accepted = simulation
                .check_call(&[Command::Admin(node, order)])
                .is_ok();
            if !is_accepted || is_needless(order, server) {
                continue;
            }
            let label = match primary {
                Some(primary) => format!("{label} {}", snapshot.view.replica_name(primary)),
                None => label.to_owned(),
            };
            entries.push(ListEntry::new(ListChoice::Admin(order), label, effect));
        }
    }
    entries
}

/// Returns true if the server is already in the state that the order asks for, or ignores it.
fn is_needless(order: AdminOrder, server: SqlStatus<'_>) -> bool {
    let view = server.view;
    match order.task {
        Task::Cancel => !server.policy.dialect.traits().can_interrupt_commits,
        Task::Follow => view.follows == order.primary,
        Task::PauseApply => view.apply == ApplyState::Paused,
        Task::EndQuery => view.apply != ApplyState::BlockedByQuery,
        Task::PauseReceive => view.receiver == ReceiverState::Paused,
        Task::ResumeReceive => view.receiver == ReceiverState::Streaming || view.follows.is_none(),
        _ => false,
    }
}
