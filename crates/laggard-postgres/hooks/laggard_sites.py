"""Appends the call site to each statement, as a comment in sqlcommenter's format."""

import functools
import inspect
import os
import re
import sys
from collections import namedtuple
from contextlib import suppress
from contextvars import ContextVar

ROOT = os.path.realpath(os.environ.get("LAGGARD_ROOT", "."))
HOOKS = os.path.dirname(os.path.realpath(__file__)) + os.sep
STANDARD_LIBRARY = os.path.dirname(os.path.realpath(os.__file__)) + os.sep
SHOWN_FRAMES = 3

LIBRARY_PATH = re.compile(r".*/(?:site|dist)-packages/(.*)")
TEST_PATH = re.compile(r"(^|/)(tests?/|(test_[^/]*|[^/]*_tests?|tests?|conftest)\.py$)")
# django/template/response.py is no plumbing, because it is the only frame of a generic view that
# is on the stack while the view's template reads.
PLUMBING_PATH = re.compile(
    r"""(psycopg\w* | asyncpg | sqlalchemy | sqlmodel | flask_sqlalchemy | asgiref
        | factory | model_bakery | polyfactory
        | _pytest | pytest\w* | pluggy | xdist | execnet)/
      | django/(db/ | dispatch/ | utils/ | test/ | core/handlers/ | shortcuts
        | template/(?!response))""",
    re.VERBOSE,
)
# The frames outside these files depend on how the tests were started.
TEST_RUNNERS = {"site-packages/_pytest/runner.py", "site-packages/django/test/runner.py"}
# These have no frames since Python 3.12, and a fingerprint must not depend on the version.
COMPREHENSIONS = {"<listcomp>", "<dictcomp>", "<setcomp>"}
# Only ASCII can be sent in every client encoding.
UNSAFE_CHARACTER = re.compile(r"[%'*\\|:]|[^ -~]")
COMMENT = re.compile(r"\n/\*(?:(?:callers|db_role|db_user|file|function|line|test_line)='[^']*',?)+\*/")

Source = namedtuple("Source", "path is_library is_plumbing is_test")
Call = namedtuple("Call", "source function line")

# The calls that await the function which asgiref is running in another thread.
awaiting_calls = ContextVar("laggard_awaiting_calls", default=())
# The db_role of a statement that an ORM sends straight to the driver.
driver_role = ContextVar("laggard_driver_role", default=None)


def around(owner, name):
    """Returns a decorator that replaces a method. The replacement gets the original first."""
    original = getattr(owner, name)

    def replace(replacement):
        def call(*args, **kwargs):
            return replacement(original, *args, **kwargs)

        async def call_async(*args, **kwargs):
            return await replacement(original, *args, **kwargs)

        method = call_async if inspect.iscoroutinefunction(original) else call
        setattr(owner, name, functools.wraps(original)(method))

    return replace


@functools.cache
def sanitize(text):
    return UNSAFE_CHARACTER.sub("_", text)


@functools.cache
def has_installed_packages(folder):
    """Holds for a folder that was filled by `pip install --target`."""
    with suppress(OSError):
        return any(name.endswith(".dist-info") for name in os.listdir(folder))
    return False


def path_in_library(filename):
    """Returns a file's path from the folder of installed packages, or None if it is in none."""
    usual = LIBRARY_PATH.match(filename)
    if usual:
        return usual[1]
    for folder in sorted(map(os.path.abspath, sys.path), key=len, reverse=True):
        if filename.startswith(folder + os.sep):
            path = filename[len(folder) + 1 :]
            is_installed = folder != ROOT and has_installed_packages(folder)
            return path if is_installed or PLUMBING_PATH.match(path) else None
    return None


@functools.cache
def source_of(filename):
    """Classifies a file. Returns None for generated code, the standard library and the hooks."""
    if filename.startswith("<"):
        return None
    real_path = os.path.realpath(filename)
    library = path_in_library(filename)
    if library:
        path = f"site-packages/{library}"
    elif real_path.startswith((HOOKS, STANDARD_LIBRARY)):
        return None
    else:
        path = os.path.relpath(real_path, ROOT).replace(os.sep, "/")
    is_plumbing = bool(library and PLUMBING_PATH.match(library))
    is_test = not is_plumbing and bool(TEST_PATH.search(path))
    return Source(sanitize(path), bool(library), is_plumbing, is_test)


def frames():
    """Yields the stack from the inside, and then the stacks of the greenlet's parents."""
    frame = sys._getframe(1)
    greenlets = sys.modules.get("greenlet")
    parent = greenlets.getcurrent().parent if greenlets else None
    while True:
        while frame is not None:
            yield frame
            frame = frame.f_back
        if parent is None:
            return
        frame = parent.gr_frame
        parent = parent.parent


def template_call(frame):
    """Returns the line of the Django template that a frame of `Node.render_annotated` renders."""
    with suppress(AttributeError, KeyError):
        node = frame.f_locals["self"]
        if os.path.isabs(node.origin.name):
            source = source_of(node.origin.name)._replace(is_plumbing=False, is_test=False)
            return Call(source, "template", node.token.lineno)
    return None


@functools.lru_cache(maxsize=1000)
def definition_of(view):
    """Returns the place at which the function or the class of a view is defined."""
    with suppress(AttributeError, OSError, TypeError):
        source = source_of(inspect.getsourcefile(view))
        _, line = inspect.getsourcelines(view)
        return source and Call(source, sanitize(view.__name__), line)
    return None


def view_call():
    """Returns the view to which Django has routed the running request, if there is one."""
    for frame in frames():
        if frame.f_code.co_name == "_get_response" and "callback" in frame.f_locals:
            view = frame.f_locals["callback"]
            # Django REST framework has the class of a view set in `cls`.
            view = getattr(view, "view_class", None) or getattr(view, "cls", view)
            with suppress(TypeError):
                return definition_of(inspect.unwrap(view))
    return None


def calls():
    """Yields the calls that led here, from the inside. Of adjacent plumbing, only the outermost.

    The innermost template counts as a call.
    """
    plumbing = None
    template = None
    for frame in frames():
        code = frame.f_code
        source = source_of(code.co_filename)
        if source is None or code.co_name in COMPREHENSIONS:
            continue
        if not source.is_plumbing:
            if plumbing:
                yield Call(plumbing, None, None)
                plumbing = None
            yield Call(source, sanitize(code.co_name), frame.f_lineno)
        elif code.co_name == "render_annotated" and not template:
            template = template_call(frame)
            if template:
                yield template
        elif code.co_name == "thread_handler":
            yield from awaiting_calls.get()
        elif source.path in TEST_RUNNERS:
            return
        else:
            plumbing = source


class Site:
    """The place in the code that is sending a statement."""

    def __init__(self):
        self.application = []  # The calls outside plumbing that the test led to, from the inside.
        self.test = None  # The innermost call in test code.
        self.entry = None  # What that test code called, which may be plumbing.
        stack = calls()
        for call in stack:
            if call.source.is_test:
                self.test = call
                break
            self.entry = call
            if not call.source.is_plumbing:
                self.application.append(call)
        self.is_direct = self.test is not None and not self.application
        self.shown = self.choose_calls(stack)

    def choose_calls(self, outer_calls):
        if self.is_direct:
            callers = [call for call in outer_calls if not call.source.is_plumbing]
            return [self.test, *callers][:SHOWN_FRAMES]
        shown = self.application[:SHOWN_FRAMES]
        if all(call.source.is_library for call in shown):
            shown += [call for call in self.application if not call.source.is_library][:1]
        if all(call.source.is_library for call in shown):
            view = view_call()
            shown += [view] if view else []
        return shown

    def tags(self):
        if not self.shown:
            return {}
        innermost, *callers = self.shown
        tags = {
            "callers": "|".join(f"{it.source.path}:{it.line}:{it.function}" for it in callers),
            "file": innermost.source.path,
            "function": innermost.function,
            "line": innermost.line,
        }
        if self.is_direct:
            tags["test_line"] = "direct"
        elif self.test:
            tags["test_line"] = f"{self.test.source.path}:{self.test.line}"
        return tags


def sql_module(statement):
    """Returns the driver's module `sql` if the statement is one of its Composables."""
    for name in ("psycopg.sql", "psycopg2.sql"):
        module = sys.modules.get(name)
        if module and isinstance(statement, module.Composable):
            return module
    return None


def text_of(statement):
    """Returns a statement's text without composed names and values, or "" for an unknown type."""
    if isinstance(statement, str):
        return statement
    if isinstance(statement, bytes):
        return statement.decode("latin-1")
    sql = sql_module(statement)
    if sql and isinstance(statement, sql.Composed):
        return "".join(text_of(part) for part in statement)
    if sql and isinstance(statement, sql.SQL):
        return statement.as_string(None)
    return ""


def append_comment(statement, tags):
    pairs = ",".join(f"{key}='{value}'" for key, value in sorted(tags.items()) if value)
    if not pairs:
        return statement
    comment = f"\n/*{pairs}*/"
    if isinstance(statement, str):
        return statement + comment
    if isinstance(statement, bytes):
        return statement + comment.encode()
    return statement + sql_module(statement).SQL(comment)


def driver_tags():
    return {**Site().tags(), "db_role": driver_role.get()}


def tagged(statement, find_tags=driver_tags):
    """Returns the statement with its comment, or unchanged if anything goes wrong."""
    try:
        text = text_of(statement)
        if not text or text.startswith("set local laggard.") or COMMENT.search(text):
            return statement
        return append_comment(statement, find_tags())
    except Exception:
        return statement


def patch_psycopg(psycopg):
    def send(original, cursor, *args, **kwargs):
        if args:
            return original(cursor, tagged(args[0]), *args[1:], **kwargs)
        for name in kwargs.keys() & {"query", "statement"}:
            kwargs[name] = tagged(kwargs[name])
        return original(cursor, **kwargs)

    for cursor in (psycopg.Cursor, psycopg.AsyncCursor):
        for method in ("execute", "executemany", "stream", "copy"):
            around(cursor, method)(send)
    for cursor in (psycopg.ServerCursor, psycopg.AsyncServerCursor):
        around(cursor, "execute")(send)


def patch_sqlalchemy(postgresql):
    def send(original, dialect, cursor, statement, *args, **kwargs):
        return original(dialect, cursor, tagged(statement), *args, **kwargs)

    for method in ("do_execute", "do_execute_no_params", "do_executemany"):
        around(postgresql.base.PGDialect, method)(send)
    around(postgresql.psycopg2.dialect, "do_executemany")(send)


def patch_asgiref(sync):
    """Carries the stack into the thread that runs a query of Django's asynchronous ORM."""

    @around(sync.SyncToAsync, "__call__")
    async def call_in_thread(original, /, *args, **kwargs):
        previous = awaiting_calls.get()
        with suppress(Exception):
            awaiting_calls.set(tuple(calls()))
        try:
            return await original(*args, **kwargs)
        finally:
            awaiting_calls.set(previous)
