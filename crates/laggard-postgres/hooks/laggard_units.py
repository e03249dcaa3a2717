"""Tells laggard where each test and each HTTP request begins.

With standbys, that is a request to LAGGARD_URL. With --server, it is a statement in the test's
transaction. A unit is a stretch of a test at whose start the replica has caught up.
"""

import functools
import os
import re
from contextlib import contextmanager

# Some suites replace socket.socket and its method connect later, to forbid network access.
from socket import socket as Socket
from urllib.parse import quote, urlsplit

# This makes unittest and pytest leave our frames out of the traceback of a failed test.
__unittest = True

CONTROL = urlsplit(os.environ.get("LAGGARD_URL", ""))
SERVER_MODE = os.environ.get("LAGGARD_SERVER") == "1"
PER_REQUEST = os.environ.get("LAGGARD_PER_REQUEST") == "1"
# libpq's statuses of a connection that is neither busy nor in a failed transaction.
PQTRANS_IDLE = 0
PQTRANS_INTRANS = 2

worker = ""
# The name that pytest has for the test that it is running.
pytest_name = None
# The Test whose body is running.
current = None
# Functions that return the driver's connections whose transactions the test will roll back.
connection_finders = []


def name_worker(name):
    """Names the connections of a parallel worker, so that the standbys can tell them apart."""
    global worker
    if name and not SERVER_MODE:
        worker = name
        os.environ["PGAPPNAME"] = name


def post(path):
    """Sends a request to laggard if it has standbys, and returns when it has taken effect."""
    if not CONTROL.hostname:
        return
    request = f"POST {CONTROL.path}{path} HTTP/1.0\r\nContent-Length: 0\r\n\r\n"
    with Socket() as connection:
        connection.settimeout(None)
        connection.connect_ex((CONTROL.hostname, CONTROL.port))
        connection.sendall(request.encode())
        connection.recv(1024)


def mark(name):
    post(f"/mark/{quote(name, safe='')}?worker={quote(worker)}")


def begin(name):
    post("/catch-up")
    mark(name)


class Transaction:
    """A transaction that a test will roll back, and what the proxy has been told about it."""

    def __init__(self, connection):
        self.connection = connection
        self.name = None
        # "unit" lets the replica catch up, and "fixture" gives it only the latest stretch of writes.
        self.setting = "unit"

    def announce(self, name):
        """Sends the name if it is new, or if the replica must get some writes."""
        if name == self.name and self.setting == "request":
            return
        # An idle connection is in the test's atomic block too, because the driver delays BEGIN.
        status = self.connection.info.transaction_status
        if self.connection.autocommit or status not in (PQTRANS_IDLE, PQTRANS_INTRANS):
            return
        literal = re.sub(r"[\\\x00-\x1f]", "_", name).replace("'", "''")
        with self.connection.cursor() as cursor:
            cursor.execute(f"set local laggard.{self.setting} = '{literal}'")
        self.name = name
        self.setting = "request"


class Test:
    """The body of a test. `transactions` is empty with standbys, and if the test commits."""

    def __init__(self, name):
        self.name = name
        self.requests = 0
        self.is_in_request = False
        self.wrote_outside_request = False
        # With standbys, whether Django has written for a "fixture" or for the "application".
        self.kinds_of_writes = set()
        self.transactions = [Transaction(it) for find in connection_finders for it in find()]

    def label(self):
        return f"{self.name} (request {self.requests})" if self.is_in_request else self.name

    def announce(self):
        for transaction in self.transactions:
            transaction.announce(self.label())

    def announce_end_of_request(self):
        """Keeps the writes of the last request apart from the fixtures that follow."""
        for transaction in self.transactions:
            if transaction.name != self.label():
                transaction.announce(self.label())

    def schedule_catch_up(self):
        for transaction in self.transactions:
            transaction.setting = "unit"

    def schedule_fixtures(self):
        for transaction in self.transactions:
            if transaction.setting == "request":
                transaction.setting = "fixture"

    def start_request(self):
        self.requests += 1
        self.is_in_request = True
        if PER_REQUEST or (self.requests == 1 and self.kinds_of_writes == {"fixture"}):
            post("/catch-up")
        mark(self.label())
        if PER_REQUEST or self.requests == 1:
            self.schedule_catch_up()
        elif self.wrote_outside_request:
            self.schedule_fixtures()
        self.wrote_outside_request = False


@contextmanager
def running(name):
    """Surrounds the body of a test, whose fixtures are complete."""
    global current
    begin(name)
    current = Test(name)
    try:
        current.announce()
        yield
    finally:
        current = None


@contextmanager
def late_fixture():
    """Surrounds a fixture that the body of a test has asked for."""
    test = current
    test.announce_end_of_request()
    yield
    # A standby cannot get the fixture without the writes of earlier requests.
    if test.requests == 0:
        post("/catch-up")
    test.schedule_fixtures()


def patch_test_class(test_class):
    call_set_up = test_class._callSetUp
    call_test_method = test_class._callTestMethod

    @functools.wraps(call_set_up)
    def set_up(case):
        if not current:
            begin(f"{pytest_name or case.id()} (setup)")
        return call_set_up(case)

    @functools.wraps(call_test_method)
    def test_method(case, method):
        if current:  # A test is running another test.
            return call_test_method(case, method)
        name = pytest_name or case.id()
        try:
            with running(name):
                return call_test_method(case, method)
        finally:
            begin(f"{name} (teardown)")

    test_class._callSetUp = set_up
    test_class._callTestMethod = test_method


def patch_unittest(module):
    patch_test_class(module.TestCase)


def patch_async_unittest(module):
    patch_test_class(module.IsolatedAsyncioTestCase)
