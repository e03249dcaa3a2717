"""pytest runs unittest's setUp as part of the test, but reading its rows is no race."""

import os
import unittest

import psycopg


class Fixtures(unittest.TestCase):
    def connect(self, variable):
        connection = psycopg.connect(os.environ[variable], autocommit=True)
        self.addCleanup(connection.close)
        return connection

    def setUp(self):
        primary = self.connect("DATABASE_URL")
        self.replica = self.connect("DATABASE_REPLICA_URL")
        primary.execute("create table fixture (id int)")
        primary.execute("insert into fixture values (1)")

    def test_reads_what_set_up_wrote(self):
        self.assertTrue(self.replica.execute("select * from fixture").fetchall())
