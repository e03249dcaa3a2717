"""Fixtures for the tests that run under `laggard-postgres --server`.

They send what any framework must send. The names and docstrings of the tests mean the same as in
the folder `standbys`.
"""

import os

import psycopg
import pytest


class Database(psycopg.Connection):
    def begin_unit(self):
        self.execute(f"set local laggard.unit = '{self.test_name}'")

    def at_replica(self, sql, *values, **options):
        return self.execute(f"{sql} /*db_role='replica'*/ ", values or None, **options).fetchall()


@pytest.fixture
def db(request):
    """A connection with a schema of its own, in a transaction that is rolled back."""
    name = request.node.name
    with Database.connect(os.environ["DATABASE_URL"], options=f"-c search_path={name}") as db:
        db.test_name = name
        db.execute(f"create schema {name}")
        db.execute("create table item (id int primary key, state text); create table log (id int)")
        db.execute("insert into item values (1, 'new'), (2, 'new')")
        db.commit()
        db.begin_unit()
        yield db
        db.rollback()


@pytest.fixture
def direct(request):
    """A connection that goes around the proxy."""
    options = f"-c search_path={request.node.name}"
    with psycopg.connect(os.environ["DIRECT_URL"], autocommit=True, options=options) as direct:
        yield direct
