"""Runs the class Replica of one Python file for laggard (docs/program-calls.md).

Each frame of standard input is a call, and gets one frame of standard output as its result
(encoding.rs). The modules laggard_* are the files in the folder `runner`.
"""
import _thread
import faulthandler
import functools
import io
import json
import os
import re
import signal
import struct
import sys
import time
import types

from laggard_call import CALL, Unsupported
from laggard_debugging import DebuggingData
from laggard_library import NO_ASYNC, adapt
from laggard_saving import Globals, States, attributes, pack, register_functions, unpack
from laggard_source import Source

# The CPU time of one call, and that of loading the file with its imports.
MAX_CALL_SECONDS = 2
MAX_LOADING_SECONDS = 10
# A computation inside one operator never lets the watchdog run. The system then ends the process
# after this much more CPU time, even if laggard is gone.
STUCK_SECONDS = 3
# Windows has no timer for CPU time. This wall time is far beyond that at which laggard gives up.
ORPHAN_SECONDS = 600
HAS_CPU_TIMER = hasattr(signal, "setitimer")
MAX_PRINTED = 2000
MAX_TEXT = 4000
# An explanation compares whole states, so their texts are cut much later.
MAX_STATE_TEXT = 1_000_000
MAX_MESSAGES = 10_000
MAX_MEMORY = 2 << 30
ADDRESS = re.compile(r" at 0x[0-9a-fA-F]+")
FIELD_SEPARATOR, ITEM_END = b"\xff", b"\xfe"
CALL_HEADER = struct.Struct("<IddI")
STANDARD_LIBRARY = os.path.dirname(os.__file__)

real_sleep = time.sleep
cpu_time = time.process_time
to_json = json.JSONEncoder(ensure_ascii=False, check_circular=False, separators=(",", ":")).encode


class Printed(io.TextIOBase):
    """Keeps the beginning of what one call prints. A logger may hold on to it between calls."""

    encoding = "utf-8"

    def __init__(self):
        self.text = ""

    def reconfigure(self, **_options):
        """Accepts the options of a real stream, none of which matters here."""

    def write(self, text):
        self.text += text[: MAX_PRINTED - len(self.text)]
        return len(text)

    def __reduce__(self):
        return "PRINTED"

    def __repr__(self):
        return "sys.stdout"


PRINTED = Printed()


class Request:
    """A client's read or write."""

    def __init__(self, replica, id, key, value):
        self.replica = replica
        self.id = id
        self.key = key
        self.value = value

    def __eq__(self, other):
        return isinstance(other, Request) and self.id == other.id

    def __hash__(self):
        return self.id

    def __repr__(self):
        value = "" if self.value is None else f", value={self.value!r}"
        return f"Request(id={self.id}, key={self.key!r}{value})"


class Node:
    """What a replica can do in the current call."""

    name = property(lambda self: CALL.fields["name"])
    peers = property(lambda self: CALL.peers)

    def now(self):
        return CALL.now()

    def send(self, peer, message):
        peers = CALL.fields["peers"]
        if not isinstance(peer, str):
            raise TypeError(
                f"node.send takes the name of one peer first, but got {describe(peer, 40)}. "
                "To reach all peers, call it in a loop over node.peers."
            )
        if peer not in peers and peer != self.name:
            raise ValueError(f"cannot send to {peer!r}, because the peers of {self.name} are {peers}")
        if len(CALL.sent) == MAX_MESSAGES:
            raise Unsupported(f"this call has sent {MAX_MESSAGES} messages, which is far too many")
        caller = sys._getframe(1)
        line = caller.f_lineno if caller.f_globals.get("__name__") == "replica" else None
        CALL.sent.append((peer, pack(message, "message"), line))

    def reply(self, request, value=None):
        if not isinstance(request, Request):
            raise TypeError("write node.reply(request) or node.reply(request, value)")
        if request.replica != self.name:
            raise ValueError(f"only {request.replica} can reply, because the client asked there")
        CALL.replies.append({"id": request.id, "value": as_value(value)})

    def __setattr__(self, name, _value):
        raise Unsupported(f"node.{name} cannot be set, so use self.{name}")

    def __reduce__(self):
        # A replica may keep the node in self. It is saved as a reference to this global.
        return "NODE"

    def __repr__(self):
        return "node"


NODE = Node()


def printable(text, limit=MAX_TEXT):
    """Removes addresses, which differ between runs."""
    return ADDRESS.sub("", text[:limit])


def describe(data, limit=MAX_TEXT):
    """A faulty __repr__ is no failure, because grading asks for no texts and would not notice it."""
    try:
        return printable(repr(data), limit)
    except Exception as error:
        return f"<__repr__ raised {type(error).__name__}>"


def describe_state(replica):
    lines = [f"self.{name} = {describe(value, MAX_STATE_TEXT)}" for name, value in attributes(replica).items()]
    return "\n".join(lines)[:MAX_STATE_TEXT] or "no data"


def status_of(replica):
    """Returns the result of status(), or an attribute of that name. As in describe, an error is no failure."""
    try:
        status = getattr(replica, "status", None)
        status = status() if callable(status) else status
        return "" if status is None else printable(str(status))
    except (Exception, Unsupported) as error:
        return printable(f"status(): {type(error).__name__}: {error}")


def as_value(value):
    """Anything but a text is no client's value, which laggard then reports."""
    return value if value is None or isinstance(value, str) else describe(value)


def encode(text):
    return text.encode("utf-8", "replace")


@functools.lru_cache
def parse_list(field):
    return [item.decode() for item in field.split(ITEM_END)[:-1]]


def read_calls(pipe):
    while header := pipe.read(CALL_HEADER.size):
        length, now, monotonic, seed = CALL_HEADER.unpack(header)
        fields = pipe.read(4 + length - CALL_HEADER.size)
        event, name, peers, keys, state, subject, body = fields.split(FIELD_SEPARATOR)
        yield {
            "event": event.decode(),
            "name": name.decode(),
            "peers": parse_list(peers),
            "keys": parse_list(keys),
            "state": state,
            "subject": subject.decode(),
            "body": body,
            "now": now,
            "monotonic": monotonic,
            "seed": seed,
        }


def stack_of(frame):
    """Returns each frame with its line, the innermost first."""
    stack = []
    while frame:
        stack.append((frame, frame.f_lineno))
        frame = frame.f_back
    return stack


def set_cpu_timer(seconds):
    if HAS_CPU_TIMER:
        signal.setitimer(signal.ITIMER_PROF, seconds)


def limit_memory():
    try:
        import resource

        resource.setrlimit(resource.RLIMIT_AS, (MAX_MEMORY, MAX_MEMORY))
    except (ImportError, ValueError, OSError):
        pass  # Windows and macOS have no such limit.


class RenamedModules:
    """Lets `import` find modules whose files a course platform has renamed."""

    def __init__(self, paths):
        self.paths = paths

    def find_spec(self, name, *_):
        if name not in self.paths:
            return None
        from importlib.util import spec_from_file_location

        return spec_from_file_location(name, self.paths[name])


def offer_modules_beside(program):
    """Makes the files beside a program importable.

    Moodle and Canvas can put the files of a whole class into one folder. A program then gets only
    the modules that have the prefix of its own author.
    """
    folder, file = os.path.split(program)
    moodle = re.match(r".*?_\d+_assignsubmission_file_", file)
    canvas = re.match(r"((?:LATE_)?anon_[^_]+_|.+?_\d+_)\d+_", file)
    paths = {}
    if moodle or canvas:
        prefix = re.escape(moodle[0]) if moodle else re.escape(canvas[1]) + r"\d+_"
        for name in sorted(os.listdir(folder)):
            module = re.fullmatch(prefix + r"(\w+)(-\d+)?\.py", name)
            if module and name != file:
                paths[module[1]] = os.path.join(folder, name)
    # An ordinary name such as lab_1_2_final.py can look like one from Canvas.
    if moodle or paths:
        sys.meta_path.append(RenamedModules(paths))
    else:
        sys.path.append(folder)


class Runner:
    def __init__(self, results, path, source, clock_start, has_texts):
        self.results = results
        self.path = path
        self.source = source
        self.clock_start = clock_start
        self.has_texts = has_texts
        self.replica_class = None
        self.globals = None
        self.states = None
        self.debugging = None
        self.printed = sys.stdout = sys.stderr = sys.__stdout__ = sys.__stderr__ = PRINTED
        # The call in progress, if any, and the CPU seconds that it may take.
        self.call = None
        self.limit = MAX_CALL_SECONDS
        self.lock = _thread.allocate_lock()
        self.thread = _thread.get_ident()

    def is_own_file(self, path):
        is_library = path.startswith(STANDARD_LIBRARY) or "-packages" in path
        return path == self.path or (path.startswith(os.path.dirname(self.path)) and not is_library)

    def limit_cpu(self, seconds):
        with self.lock:
            self.limit = seconds
            set_cpu_timer(seconds + STUCK_SECONDS)

    def read_source(self, modules):
        """Returns the syntax of the program, or None if a part of it is unknown."""
        try:
            others = [module for module in modules if module.__file__ != self.path]
            source = Source([self.source, *(module.__loader__.get_source(module.__name__) for module in others)])
            # A function may import a module later.
            for name in set(source.imported_modules()) - set(sys.modules):
                from importlib.util import find_spec

                spec = find_spec(name.split(".")[0])
                if spec and (spec.origin is None or self.is_own_file(spec.origin)):
                    return None
            return source
        except Exception:
            return None

    def load(self):
        module = sys.modules["replica"] = types.ModuleType("replica")
        module.__file__ = self.path
        offer_modules_beside(self.path)
        # Only a process's first call runs these lines, so they must not depend on that call.
        CALL.begin({"name": "", "peers": [], "now": self.clock_start, "monotonic": 1.0, "seed": 0})
        adapt(self.is_own_file)
        module.id = CALL.id_of
        code = compile(self.source, self.path, "exec")
        register_functions(code, vars(module))
        exec(code, vars(module))
        if not hasattr(module, "Replica"):
            raise NameError("the file must define a class called Replica")
        modules = [own for own in list(sys.modules.values()) if self.is_own_file(getattr(own, "__file__", None) or "")]
        source = self.read_source(modules)
        is_plain = source is not None and source.has_default_pickling()
        self.states = States(may_split=is_plain and source.ignores_identity())
        self.debugging = DebuggingData(source if is_plain else None, vars(module), describe if self.has_texts else None)
        self.globals = Globals(modules)
        CALL.end_loading()
        self.printed.text = ""
        return module.Replica

    def perform(self, call):
        if self.replica_class is None:
            self.limit_cpu(MAX_LOADING_SECONDS)
            self.replica_class = self.load()
            self.limit_cpu(MAX_CALL_SECONDS)
        CALL.begin(call)
        self.states.begin_call()

        event = call["event"]
        if event == "start":
            self.debugging.start()
            replica = self.replica_class(NODE)
        else:
            replica = self.debugging.restore(call["state"], self.states)
        returned = None
        if event == "read":
            returned = replica.on_read(NODE, Request(call["name"], **json.loads(call["subject"])))
        elif event == "write":
            returned = replica.on_write(NODE, Request(call["name"], **json.loads(call["subject"])))
        elif event == "message":
            returned = replica.on_message(NODE, call["subject"], unpack(call["body"]))
        elif event == "tick":
            returned = replica.on_tick(NODE)
        if isinstance(returned, (types.CoroutineType, types.GeneratorType)):
            # This raises the error at the first line of the method.
            returned.throw(Unsupported(NO_ASYNC))
        return self.result(replica, call)

    def result(self, replica, call):
        """Returns the rarer fields of the result, and the rest of its frame."""
        # shows() runs after every call, so its output would hide all other output.
        printed, sent, replies = self.printed.text, CALL.sent, CALL.replies
        CALL.sent, CALL.replies = [], []
        result = {}
        state, unread = self.debugging.save(replica, self.states)
        shows = b""
        for key in call["keys"]:
            value = replica.shows(key)
            if value is not None:
                shows += key.encode() + ITEM_END + encode(as_value(value)) + ITEM_END
        if self.has_texts:
            result["status"] = status_of(replica)
        self.debugging.remove_globals()
        shared = self.globals.changed()
        if shared:
            raise Unsupported(f"it changed {shared}, which all replicas would share. Create it in __init__, in self.")

        state += self.debugging.pack_unread(unread)
        # If the repetition of a start or a write differs, the texts tell in which attribute.
        if self.has_texts or call["event"] in ("start", "write"):
            result["text"] = describe_state(self.debugging.restore(state, self.states))
        if replies:
            result["reply"] = replies
        messages = self.messages(sent)
        self.printed.text = printed
        return result, [b"1" if CALL.is_reusable else b"", state, shows, *messages]

    def messages(self, sent):
        """Returns four fields for each message, of which the first lists its receivers."""
        fields, previous = [], None
        for peer, body, line in sent:
            if (body, line) != previous:
                text = encode(describe(unpack(body))) if self.has_texts else b""
                fields += (b"", body, text, b"%d" % line if line else b"")
                previous = body, line
            fields[-4] += peer.encode() + ITEM_END
        return fields

    def location(self, line, function):
        lines = self.source.split("\n")
        source = lines[line - 1].strip() if 0 < line <= len(lines) else ""
        return {"line": line, "function": "" if function == "<module>" else function, "source": source}

    def innermost_own(self, frames):
        own = [frame for frame in frames if frame.filename == self.path and frame.lineno]
        return self.location(own[-1].lineno, own[-1].name) if own else None

    def failure(self, error):
        import traceback

        if isinstance(error, SyntaxError) and error.filename == self.path:
            at = self.location(error.lineno or 1, "")
            return {"error": {"text": f"{type(error).__name__}: {error.msg}", "at": at}}
        if isinstance(error, SystemExit):
            text = "the code has called exit()"
            if isinstance(error.code, str):
                text += printable(f": {error.code}")
        elif isinstance(error, Unsupported):
            text = str(error)
        else:
            text = printable(f"{type(error).__name__}: {error}").rstrip(": ")
        frames = [frame for frame in traceback.extract_tb(error.__traceback__) if self.is_own_file(frame.filename)]
        if frames and frames[-1].filename != self.path:
            text += f" ({os.path.basename(frames[-1].filename)}:{frames[-1].lineno})"
        return {"error": {"text": text, "at": self.innermost_own(frames)}}

    def answer(self, result, fields=()):
        frame = FIELD_SEPARATOR.join([encode(to_json(result)) if result else b"", *fields])
        self.results.write(len(frame).to_bytes(4, "little") + frame)
        self.results.flush()

    def serve(self, calls):
        for call in calls:
            self.call = call
            self.printed.text = ""
            try:
                result, fields = self.perform(call)
            except BaseException as error:
                result, fields = self.failure(error), ()
            if self.printed.text:
                result["printed"] = printable(self.printed.text)
            with self.lock:
                self.call = None
                self.answer(result, fields)

    def looping_line(self):
        """Returns the first line of the loop that the call is in.

        One sample may find any line of the loop, or of a function that the loop calls. Many samples
        agree on the function with the loop, and its loop is then read from the text.
        """
        stacks = []
        for _ in range(20):
            stack = stack_of(sys._current_frames()[self.thread])
            stacks.append([(frame, line) for frame, line in stack if frame.f_code.co_filename == self.path])
            real_sleep(0.001)
        for frame, line in stacks[0]:
            if all(any(other is frame for other, _ in stack) for stack in stacks):
                return self.location(self.loop_around(line or frame.f_code.co_firstlineno), frame.f_code.co_name)
        return None

    def loop_around(self, line):
        """Returns the line of the outermost while around a line, or else of the outermost for."""
        import ast

        nodes = ast.walk(ast.parse(self.source))
        loops = [node for node in nodes if isinstance(node, (ast.While, ast.For))]
        around = [loop for loop in loops if loop.lineno <= line <= loop.end_lineno]
        around.sort(key=lambda loop: (isinstance(loop, ast.For), loop.lineno))
        return around[0].lineno if around else line

    def watch(self):
        nowhere = open(os.devnull, "w")
        call = limit = began = None
        while True:
            if not HAS_CPU_TIMER:
                faulthandler.dump_traceback_later(ORPHAN_SECONDS, file=nowhere, exit=True)
            real_sleep(0.25)
            with self.lock:
                if self.call is None or self.call is not call or self.limit != limit:
                    call, limit, began = self.call, self.limit, cpu_time()
                    set_cpu_timer(limit + STUCK_SECONDS)
                elif cpu_time() - began > limit:
                    text = "the call did not end. Each call must return, and on_tick can do the rest."
                    # What the loop has printed is left out, because it depends on the machine's speed.
                    self.answer({"error": {"text": text, "at": self.looping_line()}})
                    os._exit(1)


def main(**program):
    calls = os.fdopen(os.dup(0), "rb", 1 << 16)
    results = os.fdopen(os.dup(1), "wb")
    # The code and its child processes must not read calls or write results.
    nowhere = os.open(os.devnull, os.O_RDWR)
    os.dup2(nowhere, 0)
    os.dup2(nowhere, 1)

    runner = Runner(results, **program)
    _thread.start_new_thread(runner.watch, ())
    limit_memory()
    # Until this line, none of the program has run, so only the machine can be at fault.
    runner.answer({})
    runner.serve(read_calls(calls))
    # Nothing that the code has left behind may keep the process alive.
    os._exit(0)
