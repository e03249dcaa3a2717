"""Names Django's requests and tags its statements.

With --server it also connects Django to the proxy. While a test that rolls back is running, a
replica's alias takes its cursors from the primary's connection. The alias keeps its own
DatabaseWrapper, so that `databases` and `assertNumQueries` mean what they mean without laggard.
"""

import os
import re
from contextlib import contextmanager, suppress
from contextvars import ContextVar

import laggard_units as units
from laggard_sites import COMMENT, Site, around, driver_role, frames, tagged, text_of

# The environment is read now, because settings files and tests may change it.
PROXY = {
    "host": os.environ.get("PGHOST"),
    "port": os.environ.get("PGPORT"),
    "password": os.environ.get("PGPASSWORD"),
    "sslmode": "disable",
}
REPLICA_PORT = os.environ.get("DATABASE_REPLICA_PORT")
# These parameters would bypass the proxy, or demand what it does not offer.
DROPPED_PARAMETERS = (
    "channel_binding",
    "gssencmode",
    "hostaddr",
    "require_auth",
    "sslnegotiation",
    "sslrootcert",
    "target_session_attrs",
)

PREFIX = r"(?is)(?:[\s(]|/\*.*?\*/|--[^\n]*\n)*"
NO_WRITE = re.compile(
    PREFIX + r"(select|values|table|show|set|explain|savepoint|release|rollback"
    r"|with(?!.*\b(insert|update|delete|merge)\b))\b"
)
FIXTURE_PATH = re.compile(
    r"^site-packages/(django/(db/|contrib/auth/models|test/client)|factory/|model_bakery/)"
    r"|(^|/)factories(/|\.py$)"
)
MODEL_PATH = re.compile(r"models?(/|\.py$)|^site-packages/django/contrib/auth/base_user")

is_meant_for_replica = ContextVar("laggard_is_meant_for_replica", default=False)


class MeantForReplica(str):
    """The primary's alias, which a router chose only because of the test's own transaction."""

    def __reduce__(self):
        return str, (str(self),)


def connections():
    from django.db import connections

    return connections


def address(database):
    return database.settings_dict["HOST"], str(database.settings_dict["PORT"] or 5432)


def mirrored_alias(database):
    return database.settings_dict.get("TEST", {}).get("MIRROR")


def uses_replica_port(database):
    _, port = address(database)
    return port == REPLICA_PORT and port != PROXY["port"]


def uses_proxy(database):
    if database.vendor != "postgresql":
        return False
    if mirrored_alias(database):
        database = connections()[mirrored_alias(database)]
    return uses_replica_port(database) or address(database) == address(connections()["default"])


def namespace(database):
    """Returns the name of the database and the search path, which together select the tables."""
    options = database.settings_dict["OPTIONS"].get("options", "")
    return database.settings_dict["NAME"], re.findall(r"search_path=(\S+)", options)


def primary_of(database):
    """Returns the primary if the database is a replica behind the proxy, and otherwise None."""
    if database.alias == "default" or database.alias not in connections():
        return None
    if not uses_proxy(database):
        return None
    if mirrored_alias(database):
        return connections()[mirrored_alias(database)]
    default = connections()["default"]
    if uses_replica_port(database) or namespace(database) == namespace(default):
        return default
    return None


def rolls_back(database):
    return any(block._from_testcase for block in database.atomic_blocks)


def application_depth(database):
    """Returns the number of open atomic blocks, without those of TestCase."""
    return sum(not block._from_testcase for block in database.atomic_blocks)


def is_in_invisible_transaction(database):
    """Holds inside `atomic(savepoint=False)`, of which the proxy sees nothing in a test."""
    depth = application_depth(database)
    return depth > 0 and not any(database.savepoint_ids[-depth:])


def databases_that_roll_back():
    opened = connections().all(initialized_only=True)
    return [it for it in opened if it.connection and rolls_back(it) and uses_proxy(it)]


def connections_that_roll_back():
    from django.conf import settings

    if not settings.configured:
        return []
    return [database.connection for database in databases_that_roll_back()]


def is_fixture(site):
    """Holds if test code called straight into the ORM, a factory or a model's save()."""
    if site.is_direct:
        return True
    if site.test is None:
        return False
    path = site.entry.source.path
    if site.entry.function in ("save", "asave") and MODEL_PATH.search(path):
        return True
    return bool(FIXTURE_PATH.search(path))


def is_below_client():
    modules = (frame.f_globals.get("__name__", "") for frame in frames())
    return any(it.startswith(("django.test.client", "django.core.handlers")) for it in modules)


def prepare_statement(database, text):
    """Tells the proxy of --server what it must know before a statement, and returns the tags."""
    primary = primary_of(database)
    at_replica = primary is not None or is_meant_for_replica.get()
    if not rolls_back(primary or database):
        return {**Site().tags(), "db_role": "replica" if at_replica else "primary"}
    test = units.current
    if test is None:
        return {"db_role": "primary"}

    site = Site()
    is_write = not NO_WRITE.match(text)
    if is_write and site.is_direct and test.is_in_request:
        # Django does not finish a request whose streaming response the test never reads.
        test.is_in_request = is_below_client()
    if is_write:
        role = "replica" if at_replica else None
    elif site.is_direct:
        role = "primary"
    elif at_replica:
        role = "replica"
    elif test.is_in_request and not is_in_invisible_transaction(database):
        role = None
    else:
        role = "primary"

    in_fixture = not test.is_in_request and is_fixture(site)
    # The savepoint of a function with @atomic seems to come from the test that calls it.
    if not in_fixture or role == "replica" or text.startswith("SAVEPOINT"):
        test.announce()
    if is_write and not test.is_in_request:
        test.wrote_outside_request = True
        if in_fixture:
            test.schedule_catch_up()
    return {**site.tags(), "db_role": role}


def patch_cursors(utils):
    def send(original, cursor, statement, *args):
        database = cursor.db
        if database.vendor != "postgresql":
            sent = statement
        elif units.SERVER_MODE:
            sent = tagged(statement, lambda: prepare_statement(database, text_of(statement)))
        else:
            sent = tagged(statement)
        return original(cursor, sent, *args)

    around(utils.CursorWrapper, "_execute")(send)
    around(utils.CursorWrapper, "_executemany")(send)


def patch_query_log(operations):
    @around(operations.DatabaseOperations, "last_executed_query")
    def without_comment(original, *args, **kwargs):
        query = original(*args, **kwargs)
        return COMMENT.sub("", query) if isinstance(query, str) else query


def watch_requests(signals):
    def on_start(**_):
        if units.current:
            units.current.start_request()

    def on_finish(**_):
        if units.current:
            units.current.is_in_request = False

    signals.request_started.connect(on_start, weak=False)
    signals.request_finished.connect(on_finish, weak=False)


def patch_workers(creation):
    @around(creation.DatabaseCreation, "setup_worker_connection")
    def name_worker(original, self, number):
        units.name_worker(f"gw{number}")
        return original(self, number)


def patch_connections(base):
    @around(base.DatabaseWrapper, "get_connection_params")
    def connect_to_proxy(original, database):
        parameters = original(database)
        if uses_proxy(database):
            parameters.update(PROXY)
            for name in DROPPED_PARAMETERS:
                parameters.pop(name, None)
        return parameters

    @around(base.DatabaseWrapper, "create_cursor")
    def share_connection(original, database, name=None):
        primary = primary_of(database)
        if primary is None or not rolls_back(primary):
            return original(database, name)
        # Each alias numbers its own cursors, so their names would collide.
        return original(primary, f"{database.alias}{name}" if name else None)

    @around(base.DatabaseWrapper, "is_usable")
    def ignore_health_check(original, database):
        token = driver_role.set("primary")
        try:
            return original(database)
        finally:
            driver_role.reset(token)

    units.connection_finders.append(connections_that_roll_back)


def patch_test_databases(utils):
    @around(utils, "get_unique_databases_and_mirrors")
    def mirror_replica_port(original, *args, **kwargs):
        # Django would take the other port for another server, and create its database twice.
        for database in connections().all():
            primary = primary_of(database)
            if primary and uses_replica_port(database):
                database.settings_dict["TEST"]["MIRROR"] = primary.alias
        return original(*args, **kwargs)


def patch_test_case(testcases):
    """Keeps TestCase from opening a second transaction for a replica that shares a connection."""
    original = testcases.TestCase._databases_names.__func__

    def without_replicas(case, *args, **kwargs):
        aliases = original(case, *args, **kwargs)
        databases = [connections()[alias] for alias in aliases]
        return [alias for alias in aliases if primary_of(connections()[alias]) not in databases]

    testcases.TestCase._databases_names = classmethod(without_replicas)


@contextmanager
def transaction_hidden(database):
    saved = database.in_atomic_block, database.commit_on_exit
    database.in_atomic_block = False
    try:
        yield
    finally:
        database.in_atomic_block, database.commit_on_exit = saved


def patch_router(utils):
    """Asks the routers again as if the test had no transaction. That changes only the tag."""

    @around(utils.ConnectionRouter, "db_for_read")
    def db_for_read(original, router, model, **hints):
        alias = original(router, model, **hints)
        if not units.current or not router.routers:
            return alias
        with suppress(Exception):
            database = connections()[alias]
            if rolls_back(database) and application_depth(database) == 0:
                with transaction_hidden(database):
                    in_production = original(router, model, **hints)
                if primary_of(connections()[in_production]) is database:
                    return MeantForReplica(alias)
        return alias


def patch_compiler(compiler):
    @around(compiler.SQLCompiler, "execute_sql")
    def execute_sql(original, self, *args, **kwargs):
        token = is_meant_for_replica.set(isinstance(self.using, MeantForReplica))
        try:
            return original(self, *args, **kwargs)
        finally:
            is_meant_for_replica.reset(token)
