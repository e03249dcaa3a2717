"""Fixtures for the tests that run under `laggard-postgres` with standbys.

laggard must report each test_race_*, and no test_ok_* may have a race. A test's docstring says
more about its entry. With "missed: TEXT" the named write contains TEXT, and with "count: N" there
are N stale reads.
"""

import os
import threading
import time
from contextlib import ExitStack, contextmanager

import psycopg
import pytest

# Only a broken run waits this long.
TIMEOUT_SECONDS = 120

SCHEMA = """
    create table {t} (
        id int primary key,
        state text default 'new',
        n int default 0,
        until timestamptz default now() + '1 day'
    );
    create table {t}_log (id int);
    insert into {t} values (1), (2)
"""


class Database:
    """Runs statements in which {t} stands for the table of one test."""

    def __init__(self, table, primary, replica):
        self.table = table
        self.primary = primary
        self.replica = replica

    def at_primary(self, sql, *values):
        return self.execute(self.primary, sql, values)

    def at_replica(self, sql, *values):
        return self.execute(self.replica, sql, values)

    def execute(self, connection, sql, values):
        cursor = connection.execute(sql.replace("{t}", self.table), values or None)
        return cursor.fetchall() if cursor.description else None


@pytest.fixture
def connect():
    """Connects to the URL in an environment variable, until the test ends."""
    with ExitStack() as connections:

        def connect(variable):
            connection = psycopg.connect(os.environ[variable], autocommit=True)
            connections.callback(connection.close)
            return connection

        yield connect


@pytest.fixture
def db(request, connect):
    """Creates a table named after the test, so that no two tests share an entry of the report."""
    table = request.node.name.removeprefix("test_")
    database = Database(table, connect("DATABASE_URL"), connect("DATABASE_REPLICA_URL"))
    database.at_primary(SCHEMA)
    return database


@pytest.fixture
def attempts():
    """Paces a retry loop, and fails the test if the loop does not end."""

    def pace():
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while time.monotonic() < deadline:
            yield
            time.sleep(0.05)
        pytest.fail("the replica did not catch up")

    return pace()


@pytest.fixture
def cancelled_by():
    """Expects that a function cancels the statement in a `with` block."""

    @contextmanager
    def cancelled_by(cancel):
        ended = threading.Event()

        def keep_cancelling():
            # The server ignores a request that arrives before the statement.
            while not ended.wait(0.5):
                cancel()

        thread = threading.Thread(target=keep_cancelling)
        thread.start()
        try:
            with pytest.raises(psycopg.errors.QueryCanceled):
                yield
        finally:
            ended.set()
            thread.join()

    return cancelled_by
