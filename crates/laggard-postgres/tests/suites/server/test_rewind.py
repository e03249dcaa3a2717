"""Which reads a rewind finds."""

import random
import threading

import psycopg
import pytest

PAY = "update item set state = 'paid' where id = 1"
STATE = "select state from item where id = 1"


def test_race_before_unrelated_writes(db):
    """missed: set state"""
    db.execute(PAY)
    db.execute("update item set id = 3 where id = 2")
    db.execute("truncate log")
    db.at_replica("select now(), state from item where id = %s", 1, prepare=True, binary=True)


def test_race_only_halfway(db):
    """missed: insert into"""
    db.execute("delete from item where id = 1")
    db.execute("insert into item values (1, 'new')")
    db.at_replica(STATE)


def test_race_write_in_a_function(db):
    """missed: select pay"""
    db.execute(f"create function pay() returns void language sql as $${PAY}$$")
    db.execute("select pay() /*db_role='primary'*/")
    db.at_replica(STATE)


def test_race_before_an_undone_write(db):
    """missed: set state"""
    with db.transaction():
        db.execute(PAY)
        with db.transaction(force_rollback=True):
            db.execute("delete from item")
    db.at_replica(STATE)


def test_race_inside_a_transaction(db):
    with db.transaction():
        db.execute(PAY)
        db.at_replica(STATE)


def test_race_before_an_error(db):
    db.execute(PAY)
    db.at_replica(STATE)
    with pytest.raises(psycopg.errors.DivisionByZero):
        db.execute("select 1 / 0")


def test_race_copy(db):
    """missed: copy log"""
    with db.cursor().copy("copy log from stdin") as copy:
        copy.write("1\n" * 200_000)
    assert db.at_replica("select count(*) from log") == [(200_000,)]


def test_race_pipeline(db):
    """missed: insert into log"""
    db.cursor().executemany("insert into log values (%s)", [[id] for id in range(100)])
    assert db.at_replica("select count(*) from log") == [(100,)]


def test_race_after_many_fixtures(db):
    """missed: set state"""
    for _ in range(300):
        db.execute("insert into log values (1)")
    db.begin_unit()
    db.execute(PAY)
    db.at_replica(STATE)


def test_ok_atomic_replacement(db):
    with db.transaction():
        db.execute("delete from item where id = 1")
        db.execute("insert into item values (1, 'new')")
    db.at_replica(STATE)


def test_ok_settings(db):
    zone = db.info.parameter_status("TimeZone")
    for other in ["Asia/Tokyo", "America/Lima"]:
        db.execute("insert into log values (1)")
        db.execute(f"set timezone = '{other}'")
        db.at_replica("select now() from item")
    db.rollback()
    assert db.info.parameter_status("TimeZone") == zone


def test_ok_running_clock(db):
    db.execute("insert into log values (1)")
    db.at_replica("select statement_timestamp() from item")


def test_ok_cancel(db, direct):
    def cancel():
        while not direct.execute("select from pg_stat_activity where wait_event = 'PgSleep'").rowcount:
            pass
        db.cancel_safe()

    threading.Thread(target=cancel).start()
    with pytest.raises(psycopg.errors.QueryCanceled):
        db.execute("select pg_sleep(120)")


def test_race_random_scripts(db):
    # A model says which reads are stale. The others go to the replica under the next test's name,
    # so that they must not be reported.
    """count: 100"""
    dice = random.Random(1)
    changed = set()
    stale_reads = 0
    while stale_reads < 100:
        row = dice.choice([1, 2])
        action = dice.choice(["write", "block", "undone", "unit", "rollback", "read", "read", "read"])
        update = f"update item set state = state || '.' where id = {row}"
        if action == "write":
            db.execute(update)
            changed.add(row)
        elif action in ("block", "undone"):
            with db.transaction(force_rollback=action == "undone"):
                db.execute(update)
            changed |= {row} if action == "block" else set()
        elif action == "read":
            name = "test_race_random_scripts" if row in changed else "test_ok_fixture"
            db.execute(f"set local laggard.request = '{name}'")
            db.at_replica("select state from item where id = %s", row)
            stale_reads += row in changed
        else:
            if action == "rollback":
                db.rollback()
            db.begin_unit()
            changed.clear()


def test_ok_fixture(db):
    db.execute(PAY)
    db.begin_unit()
    db.at_replica(STATE)
