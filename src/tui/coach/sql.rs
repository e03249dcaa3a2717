//! Advice for the SQL databases: a database that is down, a missing primary, a commit that
//! waits, a standby that follows the wrong server.

use laggard_lab::{
    Snapshot,
    sentences::{Advice, Tip},
};
use laggard_sim::protocol::sql::{
    ProcessState, ReplicationFault, ServerPool, SqlRole,
    policy::{EtcdReach, SqlPolicy},
};

use super::replication::{advise, advise_at, is_untouched, name};
use crate::tui::{members::waits_for_copy, sql_status::SqlStatus, ui::Ui};

pub(super) fn about_sql(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let policy = snapshot.view.settings.sql()?;
    let selected = SqlStatus::of(ui.selection.replica, snapshot)?;
    let is_down = matches!(
        selected.view.process,
        ProcessState::Stopped | ProcessState::Killed
    );
    // The database of a new server starts by itself once it has its copy.
    if is_down && policy.patroni.is_none() && !waits_for_copy(snapshot, selected.node) {
        let tip = Tip::AdministerDatabase(name(snapshot, selected.node));
        return Some(advise(tip));
    }
    let primaries =
        SqlStatus::all(snapshot).filter(|server| server.is_running_as(SqlRole::Primary));
    let offered = snapshot.run.simulation().offered(ServerPool::Primary);
    // Of several primaries, prefer the one that the balancer sends writes to.
    let Some(primary) = primaries.max_by_key(|server| offered.contains(&server.node)) else {
        return Some(about_missing_primary(policy, snapshot));
    };
    let at_primary = |tip| advise_at(primary.node, tip, snapshot);
    let primary_name = name(snapshot, primary.node);
    if primary.view.waiting_commits > 0 && policy.dialect.traits().can_interrupt_commits {
        return Some(at_primary(Tip::CancelCommit(primary_name)));
    }
    if let Some(advice) = about_partition(policy, primary, snapshot) {
        return Some(advice);
    }
    // With Patroni, the standbys find the primary without the user's help.
    if policy.patroni.is_none()
        && let Some(advice) = about_followers(primary, ui, snapshot)
    {
        return Some(advice);
    }

    let is_idle = snapshot.convergence.converged() && is_untouched(snapshot);
    let applies = is_idle && selected.node != primary.node;
    applies.then(|| at_primary(Tip::WriteThenRead(primary_name)))
}

fn about_missing_primary(policy: &SqlPolicy, snapshot: &Snapshot) -> Advice {
    let is_coming = |server: SqlStatus<'_>| match server.view.role {
        SqlRole::Promoting(_) => server.is_running(),
        SqlRole::Primary => matches!(server.view.process, ProcessState::Starting(_)),
        SqlRole::Standby => false,
    };
    match best_standby(SqlStatus::all(snapshot)) {
        _ if policy.patroni.is_some() => advise(Tip::AwaitPatroni),
        Some(best) if !SqlStatus::all(snapshot).any(is_coming) => {
            advise_at(best.node, Tip::Promote, snapshot)
        }
        _ => advise(Tip::RunUntilAgreed),
    }
}

/// Returns the running standby that has received the most writes. In a tie, returns the first.
fn best_standby<'a>(servers: impl Iterator<Item = SqlStatus<'a>>) -> Option<SqlStatus<'a>> {
    let standbys = servers.filter(|server| server.is_running_as(SqlRole::Standby));
    standbys.min_by_key(|server| std::cmp::Reverse(server.view.received))
}

/// Returns advice during a partition. Only the primary's side takes writes, unless a server beyond
/// the partition is promoted.
fn about_partition(
    policy: &SqlPolicy,
    primary: SqlStatus<'_>,
    snapshot: &Snapshot,
) -> Option<Advice> {
    let side = snapshot
        .view
        .sides
        .iter()
        .find(|side| side.contains(&primary.node))?;
    let beyond = || SqlStatus::all(snapshot).filter(|server| !side.contains(&server.node));
    let far = name(snapshot, beyond().next()?.node);
    if beyond().any(|server| server.view.role != SqlRole::Standby)
        || !snapshot.convergence.converged()
    {
        return Some(advise(Tip::Heal));
    }
    let old = name(snapshot, primary.node);
    let is_alone = side.len() == 1 && beyond().nth(1).is_some();
    let successor = if is_alone {
        best_standby(beyond())
    } else {
        None
    };
    let (node, tip) = match (policy.patroni, successor) {
        (None, Some(best)) => (best.node, Tip::PromoteBeyond(old)),
        (Some(rules), Some(_)) if rules.etcd == EtcdReach::MajoritySide => {
            (primary.node, Tip::WriteAtIsolated(old))
        }
        _ => (primary.node, Tip::WriteWithMajority { primary: old, far }),
    };
    Some(advise_at(node, tip, snapshot))
}

/// Returns advice about a running server that does not or cannot follow the primary. The selected
/// server comes first.
fn about_followers(primary: SqlStatus<'_>, ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let is_astray = |server: &SqlStatus<'_>| {
        server.node != primary.node
            && server.is_running()
            && !matches!(server.view.role, SqlRole::Promoting(_))
            && (server.view.follows != Some(primary.node) || server.view.fault.is_some())
    };
    let astray = SqlStatus::all(snapshot).filter(is_astray);
    let server = astray.min_by_key(|server| server.node != ui.selection.replica)?;
    let follows_primary = server.view.follows == Some(primary.node);
    let own = name(snapshot, server.node);
    let primary = name(snapshot, primary.node);
    let tip = match server.view.fault {
        Some(ReplicationFault::GaveUp) if follows_primary => Tip::Reconnect(own),
        Some(ReplicationFault::GaveUp) | None => Tip::Follow {
            server: own,
            primary,
        },
        Some(_) => Tip::ReplaceData {
            server: own,
            primary,
        },
    };
    Some(advise_at(server.node, tip, snapshot))
}
