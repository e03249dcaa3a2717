//! Rules 17 to 32 of `docs/rules.md#mariadb`: semi-synchronous commits, writes in the wrong place, failover, and order.

use laggard_sim::{
    NodeId,
    action::{AdminTask, KeyOperation, NodeFault},
    protocol::{
        OperationOutcome,
        sql::{ReceiverState, ReplicationFault, SqlError},
    },
};

use super::{
    mariadb::{mariadb, seconds_behind},
    support::{
        DB1, DB2, DB3, IMPATIENT, SubmittedWrite, TestCluster, assert_within,
        check_statement_limit, over_seeds,
    },
};

const AFTER_COMMIT: &str = "semi_sync: after_commit";
const AFTER_SYNC: &str = "semi_sync: after_sync";
const NOT_REACHED: OperationOutcome = OperationOutcome::Sql(SqlError::PositionNotReached);

fn replication_error(cluster: &TestCluster, server: NodeId) -> Option<u16> {
    cluster
        .view(server)
        .fault
        .map(ReplicationFault::error_number)
}

/// Isolates the primary and submits a write to it. Returns the cluster and the write.
fn write_alone(settings: &str) -> (TestCluster, SubmittedWrite) {
    let mut cluster = mariadb(settings);
    cluster.insert_everywhere();
    cluster.isolate(DB1);
    let write = cluster.insert(DB1);
    (cluster, write)
}

/// Crashes `db1`, promotes `db2`, and makes `db3` follow it.
fn fail_over(cluster: &mut TestCluster) {
    cluster.fault(NodeFault::Crash, DB1);
    cluster.promote(DB2);
    cluster.until_event(DB2, "promoted");
    cluster.heal();
    cluster.repoint(DB3, AdminTask::Follow, DB2);
    cluster.until_event(DB3, "connected");
}

#[test]
fn mariadb_17_a_commit_waits_for_one_replica_and_for_ten_seconds_at_most() {
    for settings in [AFTER_COMMIT, AFTER_SYNC] {
        let mut cluster = mariadb(settings);
        cluster.isolate(DB2);
        let write = cluster.insert(DB1);
        assert_within(cluster.until_confirmed(write), 0.000_1..=0.01);

        let (mut cluster, first) = write_alone(settings);
        cluster.wait(1.0);
        let second = cluster.insert(DB1);
        assert_within(cluster.until_confirmed(second), 8.99..=9.01);
        assert_eq!(cluster.confirmed_at(first), cluster.confirmed_at(second));
        assert_eq!(cluster.times_of(DB1, "commit_cancelled").len(), 0);
    }
}

#[test]
fn mariadb_18_after_the_fall_back_nobody_waits_until_a_replica_has_everything() {
    for (cut, resumes) in [(11.0, 2.0..=3.1), (20.0, 6.4..=7.3), (90.0, 16.0..=17.5)] {
        let (mut cluster, _) = write_alone(AFTER_COMMIT);
        cluster.wait(cut);
        let unprotected = cluster.insert(DB1);
        assert!(cluster.is_confirmed(unprotected));
        cluster.heal();
        assert_within(cluster.until_event(DB1, "semi_sync_resumed"), resumes);
        assert_eq!(
            cluster.view(DB2).received.max(cluster.view(DB3).received),
            3
        );
        let protected = cluster.insert(DB1);
        assert!(!cluster.is_confirmed(protected));
    }
}

#[test]
fn mariadb_19_others_see_a_waiting_commit_only_with_after_commit() {
    for (settings, is_seen) in [(AFTER_COMMIT, true), (AFTER_SYNC, false)] {
        let (mut cluster, write) = write_alone(settings);
        cluster.wait(3.0);
        assert_eq!(
            (cluster.answer(write.op), cluster.shows(DB1, write)),
            (None, is_seen)
        );
    }
}

#[test]
fn mariadb_20_a_replica_that_applies_nothing_still_acknowledges() {
    let mut cluster = mariadb(AFTER_SYNC);
    cluster.isolate(DB3);
    cluster.admin(DB2, AdminTask::PauseApply);
    let write = cluster.insert(DB1);
    assert_within(cluster.until_confirmed(write), 0.0..=0.01);
    cluster.wait(100.0);
    assert_eq!(cluster.read(DB2, write.row), None);
}

#[test]
fn mariadb_21_a_kill_during_the_wait_loses_no_confirmed_write() {
    for (settings, seen_then_gone) in [(AFTER_COMMIT, 1), (AFTER_SYNC, 0)] {
        let (mut cluster, _) = write_alone(settings);
        cluster.wait(3.0);
        let seen: Vec<_> = cluster
            .writes
            .iter()
            .copied()
            .filter(|write| cluster.shows(DB1, *write))
            .collect();
        fail_over(&mut cluster);
        assert_eq!(
            seen.iter()
                .filter(|write| !cluster.shows(DB2, **write))
                .count(),
            seen_then_gone
        );
        assert_eq!(cluster.missing_at(DB2).len(), 0);
    }
}

#[test]
fn mariadb_22_a_kill_after_the_fall_back_loses_every_write_since_the_partition() {
    for settings in [AFTER_COMMIT, AFTER_SYNC] {
        let (mut cluster, _) = write_alone(settings);
        cluster.wait(12.0);
        cluster.insert(DB1);
        fail_over(&mut cluster);
        assert_eq!(cluster.missing_at(DB2).len(), 2);
    }
}

#[test]
fn mariadb_23_the_restarted_old_primary_shows_rows_that_nobody_acknowledged() {
    for settings in [AFTER_COMMIT, AFTER_SYNC] {
        let (mut cluster, write) = write_alone(settings);
        cluster.wait(3.0);
        fail_over(&mut cluster);
        cluster.fault(NodeFault::Restart, DB1);
        cluster.until_event(DB1, "ready");
        assert!(!cluster.is_confirmed(write));
        assert_eq!(
            (cluster.read(DB1, write.row), cluster.read(DB2, write.row)),
            (Some(write.value), None)
        );
    }
}

#[test]
fn mariadb_24_killing_the_query_ends_the_wait_with_ok_and_a_time_limit_does_not() {
    let (mut cluster, killed) = write_alone(AFTER_SYNC);
    let row = cluster.new_row();
    cluster.write_as(IMPATIENT, Some(DB1), row);
    cluster.wait(6.0);
    assert_eq!(
        (cluster.view(DB1).waiting_commits, cluster.read(DB1, row)),
        (2, None)
    );
    cluster.admin(DB1, AdminTask::Cancel);
    assert!(cluster.is_confirmed(killed) && cluster.shows(DB1, killed));
    let terminated = cluster.insert(DB1);
    cluster.admin(DB1, AdminTask::Terminate);
    assert_eq!(cluster.error_code(terminated.op), Some("2013"));
    assert!(cluster.shows(DB1, terminated));
}

#[test]
fn mariadb_24_max_statement_time_ends_the_wait_for_a_row_and_not_that_for_a_replica() {
    check_statement_limit(
        mariadb(&format!("{AFTER_SYNC}, max_statement_time: 3s")),
        "1969",
    );
}

#[test]
fn mariadb_25_a_replica_takes_writes_unless_it_is_read_only() {
    for (settings, error) in [("", None), ("read_only: true", Some("1290"))] {
        let mut cluster = mariadb(settings);
        let write = cluster.insert(DB2);
        cluster.insert_everywhere();
        assert_eq!(
            (cluster.error_code(write.op), cluster.shows(DB2, write)),
            (error, error.is_none())
        );
        assert_eq!(cluster.read(DB1, write.row), None);
    }
}

#[test]
fn mariadb_26_a_colliding_insert_stops_replication_for_good() {
    for settings in ["binlog_format: mixed", "binlog_format: row"] {
        let mut cluster = mariadb(settings);
        let local = cluster.insert(DB2);
        cluster.write(DB1, local.row);
        let later = cluster.insert(DB1);
        cluster.wait(1.0);
        cluster.fault(NodeFault::Stop, DB2);
        cluster.fault(NodeFault::Restart, DB2);
        cluster.wait(1_000.0);
        assert_eq!(
            (replication_error(&cluster, DB2), seconds_behind(&cluster)),
            (Some(1062), None)
        );
        assert_eq!(cluster.view(DB2).receiver, ReceiverState::Streaming);
        assert_eq!(
            (cluster.read(DB2, local.row), cluster.read(DB2, later.row)),
            (Some(local.value), None)
        );
    }
}

#[test]
fn mariadb_27_with_row_an_update_mends_a_changed_row_and_stops_at_a_missing_one() {
    let mut cluster = mariadb("binlog_format: row");
    let row = cluster.insert_everywhere().row;
    cluster.write(DB2, row);
    let update = cluster.write(DB1, row);
    cluster.until_shown(DB2, update);
    cluster.delete(DB2, row);
    cluster.write(DB1, row);
    let later = cluster.insert(DB1);
    cluster.wait(100.0);
    assert_eq!(replication_error(&cluster, DB2), Some(1032));
    assert_eq!(
        (cluster.read(DB2, row), cluster.read(DB2, later.row)),
        (None, None)
    );
}

#[test]
fn mariadb_28_with_mixed_a_missing_row_stays_missing_and_nothing_stops() {
    let mut cluster = mariadb("");
    let row = cluster.insert_everywhere().row;
    cluster.delete(DB2, row);
    cluster.write(DB1, row);
    cluster.insert_everywhere();
    assert_eq!(
        (cluster.read(DB2, row), replication_error(&cluster, DB2)),
        (None, None)
    );
}

#[test]
fn mariadb_29_a_lost_write_counts_as_arrived_once_the_new_primary_has_used_its_number() {
    let mut cluster = mariadb("wait_for_own_write: true");
    cluster.insert_everywhere();
    cluster.isolate(DB1);
    let row = cluster.new_row();
    cluster.write_as(IMPATIENT, Some(DB1), row);
    fail_over(&mut cluster);
    let early = cluster.submit(IMPATIENT, Some(DB3), row, KeyOperation::Read);
    cluster.wait(6.0);
    assert_eq!(cluster.answer(early), Some(&NOT_REACHED));
    let late = cluster.submit(IMPATIENT, Some(DB3), row, KeyOperation::Read);
    cluster.insert(DB2);
    cluster.wait(0.05);
    assert_eq!(cluster.found(late), None);
}

#[test]
fn mariadb_30_waiting_for_a_write_fails_at_the_server_that_made_it() {
    let mut cluster = mariadb("wait_for_own_write: true");
    let row = cluster.new_row();
    for primary in [DB1, DB2] {
        if primary == DB2 {
            cluster.isolate(DB1);
            fail_over(&mut cluster);
        }
        let write = cluster.write_as(IMPATIENT, Some(primary), row);
        let reads = [primary, DB3]
            .map(|server| cluster.submit(IMPATIENT, Some(server), row, KeyOperation::Read));
        cluster.wait(6.0);
        assert_eq!(
            (cluster.answer(reads[0]), cluster.found(reads[1])),
            (Some(&NOT_REACHED), Some(write.value))
        );
    }
}

#[test]
fn mariadb_31_the_old_primary_rejoins_with_its_extra_row_unless_a_guard_stops_it() {
    for (mode, error) in [
        ("slave_pos", None),
        ("gtid_strict_mode", Some(1950)),
        ("current_pos", Some(1236)),
    ] {
        let (mut cluster, extra) = write_alone(&format!("rejoin: {mode}"));
        fail_over(&mut cluster);
        cluster.fault(NodeFault::Restart, DB1);
        cluster.until_event(DB1, "ready");
        cluster.repoint(DB1, AdminTask::Follow, DB2);
        let new = cluster.insert(DB2);
        cluster.wait(1.0);
        assert_eq!(
            (replication_error(&cluster, DB1), cluster.shows(DB1, new)),
            (error, error.is_none())
        );
        assert_eq!(cluster.read(DB1, extra.row), Some(extra.value));

        cluster.write(DB2, extra.row);
        cluster.wait(1.0);
        assert_eq!(replication_error(&cluster, DB1), error.or(Some(1062)));
    }
}

#[test]
fn mariadb_32_a_replica_shows_commits_in_the_order_of_its_primary() {
    over_seeds(|seed| {
        TestCluster::new("mariadb", "apply: {uniform: {min: 0ms, max: 50ms}}", seed)
            .check_commit_order();
    });
}
