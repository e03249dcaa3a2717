//! Advice for the SQL databases: a database that is down, a missing primary, a commit that
//! waits, a standby that follows the wrong server.

use laggard_sim::{
    NodeId,
    protocol::sql::{
        ProcessState, ReplicationFault, ServerPool, SqlRole,
        policy::{EtcdReach, SqlPolicy},
    },
};
use laggard_view::{Snapshot, SqlStatus};

use super::advice::{
    Advice, heal, is_untouched, name, promote, promote_beyond, run_until_converged,
    write_at_isolated, write_with_majority,
};
use crate::tui::{keys::Action, state::Ui};

/// Returns advice about the most urgent problem of an SQL cluster, or else suggests a first write.
pub(super) fn about_sql(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let policy = snapshot.view.settings.sql()?;
    let selected = SqlStatus::of(ui.selection.replica, snapshot)?;
    let is_down = matches!(
        selected.view.process,
        ProcessState::Stopped | ProcessState::Killed
    );
    // The database of a new server starts by itself once it has its copy.
    if is_down && policy.patroni.is_none() && !snapshot.waits_for_copy(selected.node) {
        let server = name(snapshot, selected.node);
        let purpose = format!("administer the database on {server}, which is down");
        return Some(Advice::new(Action::RepairNow, purpose).remedy());
    }
    let primaries =
        SqlStatus::all(snapshot).filter(|server| server.is_running_as(SqlRole::Primary));
    let offered = snapshot.run().simulation().offered(ServerPool::Primary);
    // Of several primaries, prefer the one that the balancer sends writes to.
    let Some(primary) = primaries.max_by_key(|server| offered.contains(&server.node)) else {
        return Some(about_missing_primary(policy, snapshot));
    };
    let primary_name = name(snapshot, primary.node);
    if primary.view.waiting_commits > 0 && policy.dialect.traits().can_interrupt_commits {
        let purpose = format!("cancel the commit waiting at {primary_name}");
        return Some(
            Advice::new(Action::RepairNow, purpose)
                .remedy()
                .at(primary.node),
        );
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

    let is_idle = snapshot.focus.convergence.converged() && is_untouched(snapshot);
    if !is_idle || selected.node == primary.node {
        return None;
    }
    let purpose = format!("write at {primary_name}, the primary; then read elsewhere");
    Some(Advice::new(Action::Write, purpose).at(primary.node))
}

fn about_missing_primary(policy: &SqlPolicy, snapshot: &Snapshot) -> Advice {
    if policy.patroni.is_some() {
        return Advice::new(
            Action::Faster,
            "run faster; Patroni may start or promote a primary",
        );
    }
    let becomes_primary = |server: SqlStatus<'_>| match server.view.role {
        SqlRole::Promoting(_) => server.is_running(),
        SqlRole::Primary => matches!(server.view.process, ProcessState::Starting(_)),
        SqlRole::Standby => false,
    };
    match best_standby(SqlStatus::all(snapshot)) {
        Some(best) if !SqlStatus::all(snapshot).any(becomes_primary) => promote(best.node),
        _ => run_until_converged(),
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
    let far = beyond().next()?.node;
    if beyond().any(|server| server.view.role != SqlRole::Standby)
        || !snapshot.focus.convergence.converged()
    {
        return Some(heal(snapshot));
    }
    let is_alone = side.len() == 1 && beyond().nth(1).is_some();
    let successor = if is_alone {
        best_standby(beyond())
    } else {
        None
    };
    Some(match (policy.patroni, successor) {
        (None, Some(best)) => promote_beyond(best.node, primary.node, snapshot),
        (Some(rules), Some(_)) if rules.etcd == EtcdReach::MajoritySide => {
            write_at_isolated(primary.node, snapshot)
        }
        _ => write_with_majority(primary.node, far, snapshot),
    })
}

/// Returns advice about a running server that does not or cannot follow the primary. The selected
/// server comes first.
fn about_followers(primary: SqlStatus<'_>, ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let detached = SqlStatus::all(snapshot).filter(|server| fails_to_follow(*server, primary.node));
    let server = detached.min_by_key(|server| server.node != ui.selection.replica)?;
    let follows_primary = server.view.follows == Some(primary.node);
    let follower = name(snapshot, server.node);
    let primary = name(snapshot, primary.node);
    let purpose = match server.view.fault {
        Some(ReplicationFault::GaveUp) if follows_primary => {
            format!("tell {follower} to reconnect")
        }
        Some(ReplicationFault::GaveUp) | None => format!("tell {follower} to follow {primary}"),
        Some(_) => format!("give {follower} the data of {primary}; it is stuck"),
    };
    Some(
        Advice::new(Action::RepairNow, purpose)
            .remedy()
            .at(server.node),
    )
}

/// Returns true if `server` runs, and does not or cannot follow `primary`.
fn fails_to_follow(server: SqlStatus<'_>, primary: NodeId) -> bool {
    let is_following = server.view.fed_by == Some(primary) && server.view.fault.is_none();
    let is_promoting = matches!(server.view.role, SqlRole::Promoting(_));
    server.node != primary && server.is_running() && !is_promoting && !is_following
}

#[cfg(test)]
mod tests {
    use super::{about_missing_primary, about_sql};
    use crate::tui::tests::regions::driver;

    #[test]
    fn the_advice_for_patroni_and_for_a_replica_that_gave_up() {
        let snapshot = driver("patroni-follows-nobody").snapshot();
        let policy = snapshot.view.settings.sql().expect("a SQL database");
        let patroni = about_missing_primary(policy, &snapshot).text(&snapshot);

        let mut mysql = driver("mysql-replica-gives-up");
        mysql.keys("1c");
        mysql.wait(12 * 60_000);
        mysql.keys("C||||||");
        let snapshot = mysql.snapshot();
        let gave_up = about_sql(&mysql.ui, &snapshot).expect("advice");
        let lines = [patroni, gave_up.text(&snapshot)];
        insta::assert_snapshot!(lines.join("\n"), @r"
        Press > to run faster; Patroni may start or promote a primary.
        Press 2, then f to tell db2 to reconnect.
        ");
    }
}
