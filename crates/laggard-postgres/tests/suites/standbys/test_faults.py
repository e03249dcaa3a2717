"""Races that are easy to miss, and correct code that is easy to report or to break."""

import os
import queue
import threading
import time

import psycopg
import pytest


def test_race_clock_in_the_condition(db):
    db.at_primary("update {t} set state = 'paid' where id = 1")
    assert db.at_replica("select state from {t} where id = 1 and until > now()") == [("paid",)]


def test_race_behind_a_lag_check(db):
    # The limit is so high that even a slow machine chooses the replica.
    max_lag_seconds = 3600
    db.at_primary("insert into {t} values (3)")
    [(lag,)] = db.at_replica(
        "select case when pg_last_wal_receive_lsn() = pg_last_wal_replay_lsn() then 0 "
        "else extract(epoch from now() - pg_last_xact_replay_timestamp()) end"
    )
    read = db.at_replica if lag < max_lag_seconds else db.at_primary
    assert read("select id from {t} where id = 3")


def test_race_import_through_a_temporary_table(db):
    with db.primary.transaction():
        db.at_primary("create temp table staging as select 3 as id")
        db.at_primary("insert into {t} select id from staging")
        db.at_primary("drop table staging")
    assert db.at_replica("select id from {t} where id = 3")


def test_race_worker_woken_by_notify(db, connect):
    """count: 200"""
    jobs = range(10, 210)
    answers = queue.Queue()
    listener = connect("DATABASE_URL")
    listener.execute("listen jobs")

    def work():
        for notification in listener.notifies(stop_after=len(jobs)):
            job = int(notification.payload)
            answers.put(db.at_replica("select id from {t} where id = %s", job))

    worker = threading.Thread(target=work, daemon=True)
    worker.start()
    found = []
    for job in jobs:
        db.at_primary(
            "with it as (insert into {t} values (%s) returning id) "
            "select pg_notify('jobs', id::text) from it",
            job,
        )
        found.extend(answers.get(timeout=120))
    worker.join()
    assert len(found) == len(jobs)


def test_race_procedure_that_commits_and_fails(db):
    db.at_primary(
        "create procedure {t}_batch() language plpgsql as "
        "'begin insert into {t} values (3); commit; raise ''second batch''; end'"
    )
    with pytest.raises(psycopg.errors.RaiseException):
        db.at_primary("call {t}_batch()")
    assert db.at_replica("select id from {t} where id = 3")


def test_race_later_write_to_another_row(db):
    """missed: set state"""
    db.at_primary("update {t} set state = 'paid' where id = 1")
    db.at_primary("update {t} set n = n + 1 where id = 2")
    assert db.at_replica("select state from {t} where id = 1") == [("paid",)]


def test_race_view_and_a_later_log_entry(db):
    """missed: set state"""
    db.at_primary("create view {t}_view as select * from {t}")
    db.at_primary("update {t} set state = 'paid' where id = 1")
    db.at_primary("insert into {t}_log values (1)")
    assert db.at_replica("select state from {t}_view where id = 1") == [("paid",)]


def test_race_new_order_of_a_list(db):
    db.at_primary("update {t} set n = -1 where id = 2")
    assert db.at_replica("select id from {t} order by n, id") == [(2,), (1,)]


def test_race_only_halfway(db):
    # The row is missing only between the two commits.
    db.at_primary("delete from {t} where id = 1")
    db.at_primary("insert into {t} values (1)")
    assert db.at_replica("select id from {t} where id = 1")


def test_ok_clock_in_a_view(db):
    db.at_primary("create view {t}_view as select id, until - now() as rest from {t}")
    db.at_primary("insert into {t}_log values (1)")
    assert db.at_replica("select * from {t}_view")


def test_ok_waits_for_its_transaction_id(db, attempts):
    [(xid,)] = db.at_primary("insert into {t} values (3) returning pg_current_xact_id()::text")
    is_visible = "select pg_visible_in_snapshot(%s::xid8, pg_current_snapshot())"
    for _ in attempts:
        if db.at_replica(is_visible, xid) == [(True,)]:
            break
    assert db.at_replica("select id from {t} where id = 3")


def test_ok_remote_apply(db):
    # This is correct if the replica is listed in synchronous_standby_names.
    db.at_primary("set synchronous_commit = remote_apply")
    db.at_primary("insert into {t} values (3)")
    assert db.at_replica("select id from {t} where id = 3")


def test_ok_search_ignores_case(db):
    # The C locale would not match the accented letter.
    assert db.at_replica("select id from {t} where 'Émile' ilike 'é%'")


def test_ok_cancel_by_process_id(db, connect, cancelled_by):
    other = connect("DATABASE_REPLICA_URL")
    process_id = db.replica.info.backend_pid
    started = time.monotonic()
    with cancelled_by(lambda: other.execute("select pg_cancel_backend(%s)", [process_id])):
        db.at_replica("select pg_sleep(120)")
    # If only one standby is cancelled, the error arrives after the other has finished its sleep.
    assert time.monotonic() - started < 120


def test_ok_two_phase_commit(db):
    db.at_primary("begin; insert into {t} values (3); prepare transaction 'order'")
    db.at_primary("commit prepared 'order'")


def test_ok_role_with_its_own_password(db):
    db.at_primary("create role shop login password 'example'")
    psycopg.connect(os.environ["DATABASE_URL"], user="shop", password="example").close()


def test_race_beside_a_monitor_of_bytes(db, attempts):
    db.at_primary("insert into {t} values (3)")
    positions = []
    # The monitor goes on until the replica has moved, and then asks once more.
    for _ in attempts:
        db.at_primary("select pg_current_wal_lsn()")
        positions += db.at_replica("select pg_last_wal_replay_lsn()")
        if len(set(positions[:-1])) > 1:
            break
    assert db.at_replica("select id from {t} where id = 3")
