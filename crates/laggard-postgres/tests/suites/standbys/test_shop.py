"""A shop that uses many features of the protocol, through psycopg, asyncpg and SQLAlchemy."""

import asyncio
import os
from urllib.parse import urlsplit

import asyncpg
import psycopg
import pytest
import sqlalchemy

DATABASE = "shop_" + os.environ.get("PYTEST_XDIST_WORKER", "main")
PRIMARY_URL = urlsplit(os.environ["DATABASE_URL"])._replace(path=DATABASE).geturl()
REPLICA_URL = urlsplit(os.environ["DATABASE_REPLICA_URL"])._replace(path=DATABASE).geturl()

SCHEMA = """
    create table item (id serial primary key, name text, stock int);
    create table audit (name text);
    create table note (body text);
    create view shelf as select * from item where stock > 0;
    grant select on item to pg_monitor;
    create function log() returns trigger language plpgsql
        as 'begin insert into audit values (new.name); return new; end';
    create trigger log after insert on item for each row execute function log();
    create function sell(int) returns void language sql
        as 'update item set stock = stock - 1 where id = $1'
"""
ADD_PEN = "insert into item (name, stock) values ('pen', 5)"


@pytest.fixture(scope="session")
def database():
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as admin:
        admin.execute(f"create database {DATABASE}")
        with psycopg.connect(PRIMARY_URL) as connection:
            connection.execute(SCHEMA)
        yield
        admin.execute(f"drop database {DATABASE} with (force)")


@pytest.fixture
def primary(database):
    with psycopg.connect(PRIMARY_URL, autocommit=True) as connection:
        connection.execute("truncate item, audit, note restart identity")
        connection.execute("insert into item (name, stock) values ('ink', 1), ('pad', 9)")
        yield connection


@pytest.fixture
def replica(primary):
    with psycopg.connect(REPLICA_URL, autocommit=True) as connection:
        yield connection


def scalar(connection, sql, *values, **options):
    return connection.execute(sql, values or None, **options).fetchone()[0]


def test_race_insert(primary, replica):
    primary.execute(ADD_PEN)
    assert replica.execute("select name from item where id = %s", [3]).fetchall()


def test_race_update(primary, replica):
    primary.execute("update item set stock = 0 where id = 1")
    assert scalar(replica, "select stock from item where id = 1") == 0


def test_race_delete(primary, replica):
    primary.execute("delete from item where id = 1")
    assert not replica.execute("select 1 from item where id = 1").fetchall()


def test_race_view(primary, replica):
    primary.execute(ADD_PEN)
    assert scalar(replica, "select count(*) from shelf") == 3


def test_race_trigger(primary, replica):
    primary.execute(ADD_PEN)
    assert scalar(replica, "select count(*) from audit") == 3


def test_race_function(primary, replica):
    primary.execute("select sell(2)")
    assert scalar(replica, "select stock from item where id = 2") == 8


def test_race_with_clock(primary, replica):
    primary.execute(ADD_PEN)
    assert replica.execute("select now(), name from item where id = 3").fetchall()


def test_race_prepared_binary(primary, replica):
    sql = "select sum(stock) from item where id > %s"
    scalar(replica, sql, 0, prepare=True, binary=True)
    primary.execute(ADD_PEN)
    assert scalar(replica, sql, 0, prepare=True, binary=True) == 15


def test_race_cursor(primary, replica):
    primary.execute(ADD_PEN)
    with replica.transaction(), replica.cursor("c") as cursor:
        assert len(list(cursor.execute("select id from item"))) == 3


def test_race_pipeline(primary, replica):
    primary.execute(ADD_PEN)
    with replica.pipeline():
        replica.execute("select 1")
        newest = replica.execute("select max(id) from item")
    assert newest.fetchone() == (3,)


def test_race_copy(primary, replica):
    primary.execute(ADD_PEN)
    with replica.cursor().copy("copy item to stdout") as copy:
        assert len(list(copy.rows())) == 3


def test_race_role(primary, replica):
    replica.execute("set role pg_monitor")
    primary.execute(ADD_PEN)
    assert scalar(replica, "select count(name) from item") == 3


def test_race_asyncpg(primary):
    async def read_stock():
        connection = await asyncpg.connect(REPLICA_URL)
        async with connection.transaction():
            rows = [row async for row in connection.cursor("select stock from item", prefetch=1)]
        await connection.close()
        return rows

    primary.execute(ADD_PEN)
    assert len(asyncio.run(read_stock())) == 3


def test_race_sqlalchemy(primary):
    engine = sqlalchemy.create_engine(REPLICA_URL.replace("postgresql:", "postgresql+psycopg:"))
    query = sqlalchemy.text("select min(name) from item where id > :n")
    primary.execute(ADD_PEN)
    with engine.connect() as connection:
        assert connection.scalar(query, {"n": 2}) == "pen"
    engine.dispose()


def test_race_old_value_with_clock(primary, replica):
    # The clock differs in any two answers, which must not hide that the stock differs too.
    primary.execute("update item set stock = 0")
    replica.execute("select now(), stock from item")


def test_ok_fixture(replica):
    assert scalar(replica, "select count(*) from item") == 2


def test_ok_reads_primary(primary, replica):
    primary.execute(ADD_PEN)
    assert scalar(primary, "select count(*) from item") == 3


def test_ok_other_row(primary, replica):
    primary.execute(ADD_PEN)
    assert scalar(replica, "select name from item where id = 1") == "ink"


def test_ok_other_table(primary, replica):
    primary.execute("insert into note values ('x')")
    assert scalar(replica, "select count(*) from item") == 2


def test_ok_clock_and_dice(primary, replica):
    primary.execute(ADD_PEN)
    replica.execute("select now(), random(), name from item where id = 1")


def test_ok_row_order(primary, replica):
    primary.execute("update item set stock = stock where id = 1")
    replica.execute("select name from item")


def test_ok_rolled_back(primary, replica):
    with primary.transaction(force_rollback=True):
        primary.execute(ADD_PEN)
    assert scalar(replica, "select count(*) from item") == 2


def test_ok_waits_for_position(primary, replica, attempts):
    primary.execute(ADD_PEN)
    position = scalar(primary, "select pg_current_wal_lsn()::text")
    for _ in attempts:
        if scalar(replica, "select pg_last_wal_replay_lsn() >= %s::pg_lsn", position):
            break
    assert scalar(replica, "select count(*) from item") == 3


def test_ok_knows_its_role(primary, replica):
    primary.execute(ADD_PEN)
    assert scalar(replica, "select pg_is_in_recovery()")
    assert replica.info.parameter_status("in_hot_standby") == "on"


def test_ok_cannot_write(replica):
    with pytest.raises(psycopg.errors.ReadOnlySqlTransaction):
        replica.execute(ADD_PEN)


def test_ok_migration(primary, replica):
    primary.execute("create table extra (a int)")
    assert scalar(replica, "select count(*) from extra") == 0


def test_ok_replayed_lock(primary, replica):
    with primary.transaction():
        primary.execute("lock table note")
        with psycopg.connect(PRIMARY_URL, autocommit=True) as other:
            other.execute("create table more (a int)")
    assert scalar(replica, "select count(*) from note") == 0


def test_ok_cancel_with_long_key(primary, cancelled_by):
    # Protocol 3.2 has longer cancel keys. The option needs libpq 18.
    connection = psycopg.connect(REPLICA_URL, max_protocol_version="latest", autocommit=True)
    with connection, cancelled_by(connection.cancel_safe):
        connection.execute("select pg_sleep(120)")


def test_ok_several_hosts(primary):
    servers = [urlsplit(PRIMARY_URL), urlsplit(REPLICA_URL)]
    hosts = ",".join(f"{server.hostname}:{server.port}" for server in servers)
    url = f"postgresql://postgres@{hosts}/{DATABASE}?target_session_attrs=standby"
    with psycopg.connect(url) as connection:
        assert scalar(connection, "select pg_is_in_recovery()")


def test_ok_falls_back_to_primary(primary, replica):
    primary.execute(ADD_PEN)
    sql = "select id from item where name = 'pen'"
    assert replica.execute(sql).fetchall() or primary.execute(sql).fetchall()
