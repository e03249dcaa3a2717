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
from laggard_sites import COMMENT, Site, around, driver_role, frames, source_of, tagged, text_of

# The environment is read now, because settings files and tests may change it.
PROXY = {
    "host": os.environ.get("PGHOST"),
    "port": os.environ.get("PGPORT"),
    "password": os.environ.get("PGPASSWORD"),
    "sslmode": "disable",
}
URL_USER = os.environ.get("PGUSER")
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
# The tags of the place at which the application has built the query that is running.
query_origin = ContextVar("laggard_query_origin", default=None)


class MeantForReplica(str):
    """The primary's alias, which a router chose only because of the test's own transaction."""

    def __reduce__(self):
        return str, (str(self),)


def connections():
    from django.db import connections

    return connections


def address(database):
    return database.settings_dict["HOST"], str(database.settings_dict["PORT"] or 5432)


def user_of(database):
    return database.settings_dict["USER"] or URL_USER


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
    site = Site()
    tags = site.tags()
    origin = query_origin.get() if site.is_direct else None
    if origin:
        tags = {**origin, "test_line": f"{site.test.source.path}:{site.test.line}"}
    if not rolls_back(primary or database):
        return {**tags, "db_role": "replica" if at_replica else "primary"}
    if primary and user_of(database) != user_of(primary):
        tags["db_user"] = "other"
    test = units.current
    if test is None:
        return {**tags, "db_role": "test" if at_replica else "primary"}

    is_write = not NO_WRITE.match(text)
    if is_write and site.is_direct and test.is_in_request:
        # Django does not finish a request whose streaming response the test never reads.
        test.is_in_request = is_below_client()
    if is_write:
        role = "replica" if at_replica else None
    elif at_replica:
        # A view belongs to the application even if it is written in a file of tests.
        is_check = site.is_direct and not origin and not (test.is_in_request and is_below_client())
        role = "test" if is_check else "replica"
    elif site.is_direct:
        role = "primary"
    elif test.is_in_request and not is_in_invisible_transaction(database):
        role = None
    else:
        role = "primary"

    in_fixture = not test.is_in_request and is_fixture(site)
    # The savepoint of a function with @atomic seems to come from the test that calls it.
    if not in_fixture or role == "replica" or text.startswith("SAVEPOINT"):
        test.announce()
    if is_write and not test.is_in_request:
        test.announce_end_of_request()
        test.wrote_outside_request = True
        if in_fixture:
            test.schedule_fixtures()
    return {**tags, "db_role": role}


def note_statement(text):
    """Notes what a test with standbys writes before its first request, and returns the tags."""
    site = Site()
    test = units.current
    if test and test.requests == 0 and not NO_WRITE.match(text):
        test.kinds_of_writes.add("fixture" if is_fixture(site) else "application")
    return site.tags()


def patch_cursors(utils):
    def send(original, cursor, statement, *args):
        database = cursor.db
        if database.vendor != "postgresql":
            sent = statement
        elif units.SERVER_MODE:
            sent = tagged(statement, lambda: prepare_statement(database, text_of(statement)))
        else:
            sent = tagged(statement, lambda: note_statement(text_of(statement)))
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
            own_password = user_of(database) != URL_USER and parameters.get("password")
            parameters.update(PROXY, password=own_password or PROXY["password"])
            for name in DROPPED_PARAMETERS:
                parameters.pop(name, None)
        return parameters

    @around(base.DatabaseWrapper, "get_new_connection")
    def try_both_passwords(original, database, parameters):
        if uses_proxy(database) and parameters.get("password") != PROXY["password"]:
            # The proxy refuses a user's own password if the server would not check it.
            with suppress(base.Database.OperationalError):
                return original(database, parameters)
            parameters = {**parameters, "password": PROXY["password"]}
        return original(database, parameters)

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


def note_origin(query):
    """Remembers where the application builds a lazy query, which a test may evaluate later."""
    if hasattr(query, "laggard_origin"):
        return
    sources = (source_of(frame.f_code.co_filename) for frame in frames())
    builder = next((it for it in sources if it and not it.is_plumbing), None)
    if builder is None or builder.is_test:
        return
    site = Site()
    # A manager's get_queryset() also runs when a test builds a query of its own.
    if any(call.function not in ("get_queryset", "__init__") for call in site.application) or (
        site.entry and not site.entry.source.is_plumbing
    ):
        query.laggard_origin = site.tags()


@contextmanager
def origin_of(query):
    # An aggregate over a slice wraps the application's query in another one.
    query = getattr(query, "inner_query", query)
    token = query_origin.set(getattr(query, "laggard_origin", query_origin.get()))
    try:
        yield
    finally:
        query_origin.reset(token)


def patch_query_sets(module):
    def create(original, query_set, *args, **kwargs):
        original(query_set, *args, **kwargs)
        with suppress(Exception):
            note_origin(query_set.query)

    def run(original, query_set, *args, **kwargs):
        with origin_of(query_set.query):
            return original(query_set, *args, **kwargs)

    for query_set in (module.QuerySet, module.RawQuerySet):
        around(query_set, "__init__")(create)
        around(query_set, "_prefetch_related_objects")(run)

    @around(module.sql.RawQuery, "_execute_query")
    def run_raw(original, query):
        with origin_of(query):
            return original(query)


def patch_compiler(compiler):
    @around(compiler.SQLCompiler, "execute_sql")
    def execute_sql(original, self, *args, **kwargs):
        token = is_meant_for_replica.set(isinstance(self.using, MeantForReplica))
        try:
            with origin_of(self.query):
                return original(self, *args, **kwargs)
        finally:
            is_meant_for_replica.reset(token)
