"""The pytest plugin of `laggard with postgres`, which loads it through PYTEST_PLUGINS.

It tells laggard the name of each test, and lets the replica catch up before and after the test's
fixtures. In a Django application it also names each HTTP request. With LAGGARD_PER_REQUEST=1 the
replica catches up before each request, so that only the races inside one request remain.
"""

import os
import socket
import sys
from urllib.parse import quote, urlsplit

import pytest

CONTROL = urlsplit(os.environ["LAGGARD_URL"])
# Some suites replace socket.socket and its method connect later, to forbid network access.
Socket = socket.socket

# Each worker of pytest-xdist names its connections, so that laggard can tell them apart.
WORKER = os.environ.get("PYTEST_XDIST_WORKER", "")
if WORKER:
    os.environ["PGAPPNAME"] = WORKER


def post(path):
    """Sends a request to laggard, and returns when it has taken effect."""
    request = f"POST {CONTROL.path}{path} HTTP/1.0\r\nContent-Length: 0\r\n\r\n"
    with Socket() as connection:
        connection.settimeout(None)
        connection.connect_ex((CONTROL.hostname, CONTROL.port))
        connection.sendall(request.encode())
        connection.recv(1024)


def mark(name):
    post(f"/mark/{quote(name, safe='')}?worker={quote(WORKER)}")


def begin(name):
    post("/catch-up")
    mark(name)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item):
    begin(f"{item.nodeid} (setup)")


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_call(item):
    begin(item.nodeid)
    signals = sys.modules.get("django.core.signals")
    if signals is None:
        yield
        return

    requests = 0

    def on_request(**_):
        nonlocal requests
        requests += 1
        if os.environ.get("LAGGARD_PER_REQUEST") == "1":
            post("/catch-up")
        mark(f"{item.nodeid} (request {requests})")

    signals.request_started.connect(on_request)
    yield
    signals.request_started.disconnect(on_request)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_teardown(item):
    begin(f"{item.nodeid} (teardown)")
