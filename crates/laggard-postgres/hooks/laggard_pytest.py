"""The pytest plugin of `laggard-postgres`, which loads it through PYTEST_PLUGINS.

It tells laggard the name of each test, and lets the replica catch up before and after the test's
fixtures.
"""

import os
import unittest
from contextlib import nullcontext

import laggard_units as units
import pytest

units.name_worker(os.environ.get("PYTEST_XDIST_WORKER"))


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item):
    units.pytest_name = item.nodeid
    units.begin(f"{item.nodeid} (setup)")


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_call(item):
    if isinstance(getattr(item, "instance", None), unittest.TestCase):
        # setUp has not run yet, so the hook in unittest starts the body of this test.
        units.begin(item.nodeid)
        yield
    else:
        with units.running(item.nodeid):
            yield


@pytest.hookimpl(hookwrapper=True)
def pytest_fixture_setup():
    with units.late_fixture() if units.current else nullcontext():
        yield


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_teardown(item):
    units.pytest_name = None
    units.begin(f"{item.nodeid} (teardown)")
