"""Each read for the replica is judged, or is listed as not judged."""

import os

import psycopg
import pytest

ADD = "insert into item values (3, 'new')"
LOCKING = "returns text language sql as 'select pg_advisory_xact_lock(1); select $1'"


def test_race_plain_read(db):
    db.execute(ADD)
    db.at_replica("select id from item where id = 3")


def test_race_function_without_a_declaration(db):
    db.execute("create function loud(text) returns text language sql as 'select upper($1)'")
    db.begin_unit()
    db.execute(ADD)
    db.at_replica("select loud(state) from item where id = 3")


def test_race_namesakes_with_effects(db):
    db.execute(f"""
        create schema elsewhere;
        create function elsewhere.lower(text) {LOCKING};
        create view state as select elsewhere.lower('a');
    """)
    db.begin_unit()
    db.execute(ADD)
    db.at_replica("select lower(state) from item where state = 'new'")


def test_race_shuffled(db):
    db.execute(ADD)
    db.at_replica("select id from item order by random()")


def test_ok_shuffled(db):
    db.execute("insert into log values (1)")
    for _ in range(20):
        db.at_replica("select id from item order by random() limit 1")


def test_race_export(db):
    db.execute(ADD)
    with db.cursor().copy("copy item to stdout /*db_role='replica'*/") as rows:
        assert len(list(rows)) == 3


def test_race_leading_tag(db):
    db.execute(ADD)
    db.execute("/*db_role='replica'*/ select state from item where id = 3")


def test_race_across_a_fixture(db):
    """missed: insert into item"""
    db.execute(ADD)
    db.execute("set local laggard.request = 'between'")
    for id in range(4, 300):
        db.execute("insert into item values (%s)", [id])
    db.execute(f"set local laggard.fixture = '{db.test_name}'")
    db.at_replica("select count(*) from item")


def test_ok_overwritten_by_a_fixture(db):
    db.execute("update item set state = 'paid'")
    db.execute("set local laggard.request = 'between'")
    db.execute("update item set state = 'sent'")
    db.execute(f"set local laggard.fixture = '{db.test_name}'")
    db.at_replica("select state from item")


def test_ok_effects(db):
    db.execute(f"create schema tools; create function tools.guarded(text) {LOCKING}")
    db.begin_unit()
    db.execute(ADD)
    db.at_replica("select tools.guarded(state) from item")
    db.execute(f"set local search_path = {db.test_name}, tools")
    db.at_replica("select guarded(state) from item")


def test_ok_error(db):
    with pytest.raises(psycopg.errors.DivisionByZero):
        db.at_replica("select id / 0 from item")


def test_ok_other_users():
    for user, password in [("twin", os.environ["PGPASSWORD"]), ("guest", "its-own")]:
        with psycopg.connect(os.environ["DATABASE_URL"], user=user, password=password) as other:
            assert other.execute("select current_user").fetchone() == (user,)
    with pytest.raises(psycopg.OperationalError, match="as postgres"):
        psycopg.connect(os.environ["DATABASE_URL"], user="postgres")
