"""The proxy leaves the user's server as a direct run would."""

import os
import random

import psycopg
import pytest

WRITE = "insert into log values (1)"


def scalar(connection, sql, *values):
    return connection.execute(sql, values or None).fetchone()[0]


def count_locks(db, direct, kind):
    sql = "select count(*) from pg_locks where pid = %s and locktype = %s"
    return scalar(direct, sql, db.info.backend_pid, kind)


def test_no_volatile_function_is_repeated(db):
    # A temporary sequence moves even in a read-only transaction, so it counts the repetitions.
    db.execute("""
        create temp sequence calls;
        create view counted as select nextval('calls');
        create view nested as select * from counted;
        create function hidden() returns bigint stable language sql as 'select * from nested';
    """)
    db.commit()
    db.begin_unit()
    db.execute(WRITE)
    reads = ["select nextval('calls')", "table counted", "table nested", "select hidden()"]
    for read in reads:
        db.at_replica(read)
    db.rollback()
    assert scalar(db, "select currval('calls')") == len(reads)


def rewind_as_if_the_read_ran(body, db, direct):
    """Tests the guards behind the catalog, by changing a function after the read."""
    define = "create or replace function answer() returns int stable language sql as $$%s$$"
    direct.execute(define % "select 1")
    db.execute(WRITE)
    db.at_replica("select answer()")
    direct.execute(define % body)
    # A new lock makes the session notice the change.
    db.execute("lock item")
    db.rollback()
    direct.execute("drop function answer")


def test_a_repetition_is_read_only(db, direct):
    direct.execute("create sequence numbers; grant all on numbers to app")
    rewind_as_if_the_read_ran("select 1 from nextval('numbers')", db, direct)
    assert not scalar(direct, "select is_called from numbers")


def test_a_repetition_keeps_no_lock_and_releases_none_of_the_test(db, direct):
    db.execute("select pg_advisory_lock(1, 2)")
    db.begin_unit()
    rewind_as_if_the_read_ran("select 1 from pg_advisory_lock(-7)", db, direct)
    assert count_locks(db, direct, "advisory") == 1
    assert scalar(db, "select pg_advisory_unlock(1, 2)")


def test_savepoints_and_repetitions_are_limited(db, direct):
    db.execute("savepoint test")
    db.begin_unit()
    for number in range(400):
        db.execute(WRITE)
        for other in range(3):
            db.at_replica("select id from log where id = %s", -3 * number - other)
    assert count_locks(db, direct, "transactionid") <= 205
    db.execute("rollback to test")
    scans = scalar(db, "select pg_stat_get_xact_numscans('log'::regclass)")
    assert 1200 < scans <= 1200 + 5010


def test_a_transaction_without_a_unit_gets_no_savepoint(db):
    db.rollback()
    db.execute("set transaction isolation level serializable")
    assert scalar(db, f"{WRITE} returning xmin = pg_current_xact_id()::xid")
    db.at_replica("select * from log")


def test_a_unit_that_commits_is_not_rewound(db):
    db.execute(WRITE)
    db.at_replica("select * from log")
    db.commit()
    assert scalar(db, "select count(*) from log") == 1


def test_a_unit_can_do_what_a_savepoint_forbids(db):
    db.execute("set transaction isolation level repeatable read")
    db.execute(WRITE)
    db.execute("select pg_export_snapshot()")
    assert scalar(db, "select count(*) from log") == 1


def test_no_setting_and_no_statement_is_left(db):
    db.execute(WRITE)
    db.at_replica("select * from item")
    db.rollback()
    assert scalar(db, "select count(*) from pg_settings where source = 'session' and setting <> reset_val") == 0
    assert scalar(db, "select count(*) from pg_prepared_statements") == 0


def test_only_the_random_password_opens_the_proxy():
    assert os.environ["PGHOST"] == "127.0.0.1"
    with pytest.raises(psycopg.OperationalError, match="password authentication failed"):
        psycopg.connect(os.environ["DATABASE_URL"], password="the-roles-password")


STATEMENTS = [
    *["insert into log select count(*) from log", "select count(*), current_setting('work_mem') from log"] * 8,
    *["begin", "set local laggard.unit = 'a'", "savepoint a", "savepoint B"] * 2,
    *["release a", "release b", "rollback to a", 'rollback to "b"', "rollback", "rollback"],
    *["commit", "commit and chain", "rollback and chain", "set work_mem = '5MB'", "reset work_mem"],
]


def play(connection, script):
    """Returns all that a client can see of a script."""
    seen = []
    for sql in ["reset work_mem; delete from log", *script, "commit", "select sum(id) from log"]:
        try:
            cursor = connection.execute(sql, prepare=False)
            seen.append((sql, cursor.statusmessage, cursor.description and cursor.fetchall()))
        except psycopg.Error as error:
            seen.append((sql, error.sqlstate))
    return seen


def test_any_script_gives_the_same_answers_and_data_as_directly(db, direct):
    db.rollback()
    db.autocommit = True
    for seed in range(200):
        dice = random.Random(seed)
        script = ["begin", "savepoint a", "savepoint b", "set local laggard.unit = 'a'"]
        script += ["; ".join(dice.choices(STATEMENTS, k=dice.choice([1, 1, 1, 3]))) for _ in range(16)]
        assert play(db, script) == play(direct, script), seed
