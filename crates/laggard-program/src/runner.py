"""Runs the class Replica of one Python file for laggard (docs/program-calls.md).

The first line of standard input has the file's path and text. Each further line is a call, and
gets one line of standard output as its result.
"""
import sys

# A student's random.py in the current folder must not replace the standard library.
if sys.path and sys.path[0] == "":
    del sys.path[0]

import faulthandler
import io
import json
import os
import pickle
import random
import re
import threading
import time
import traceback
import types

MAX_CPU_SECONDS = 1
MAX_PRINTED = 2000
MAX_TEXT = 4000
MAX_MESSAGES = 10_000
MAX_MEMORY = 2 << 30
# A computation inside one operator never lets the watchdog run. The process then ends by itself
# after this time, even if laggard is gone.
MAX_STUCK_SECONDS = 20
ADDRESS = re.compile(r" at 0x[0-9a-fA-F]+")

real_sleep = time.sleep
cpu_time = time.process_time


class Printed(io.TextIOBase):
    """Keeps the beginning of what one call prints."""

    def __init__(self):
        self.text = ""

    def write(self, text):
        self.text += text[: MAX_PRINTED - len(self.text)]
        return len(text)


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

    def begin(self, call):
        self.name = call["name"]
        self.peers = list(call["peers"])
        self._call = call
        self._sent = []
        self._replies = []

    def now(self):
        return self._call["now"]

    def send(self, peer, message):
        peers = self._call["peers"]
        if peer not in peers:
            raise ValueError(f"cannot send to {peer!r}, because the peers of {self.name} are {peers}")
        if len(self._sent) == MAX_MESSAGES:
            raise RuntimeError(f"this call has sent {MAX_MESSAGES} messages, which is far too many")
        self._sent.append({"to": peer, "body": pack(message, "the message"), "text": describe(message)})

    def reply(self, request, value=None):
        if not isinstance(request, Request):
            raise TypeError("write node.reply(request) or node.reply(request, value)")
        if request.replica != self._call["name"]:
            raise ValueError(f"only {request.replica} can reply, because the client asked there")
        self._replies.append({"id": request.id, "value": as_value(value)})

    def __reduce__(self):
        # A replica may keep the node in self. It is saved as a reference to this global.
        return "NODE"

    def __repr__(self):
        return "node"


NODE = Node()


def pack(data, what):
    try:
        return pickle.dumps(data, 4).decode("latin-1")
    except (pickle.PicklingError, AttributeError, TypeError) as error:
        raise TypeError(
            f"{what} cannot be saved ({error}). Use lists, tuples, sets, dictionaries and classes, "
            "but no lambda, iterator or view such as items()."
        ) from None


def unpack(text):
    return pickle.loads(text.encode("latin-1"))


def printable(text):
    """Removes addresses, which differ between runs, and characters that JSON cannot carry."""
    return ADDRESS.sub("", text[:MAX_TEXT]).encode("utf-8", "replace").decode("utf-8")


def describe(data):
    return printable(repr(data))


def describe_state(replica):
    fields = getattr(replica, "__dict__", {})
    return printable("\n".join(f"self.{name} = {value!r}" for name, value in fields.items())) or "no data"


def as_value(value):
    """Anything but a text is no client's value, which laggard then reports."""
    return value if value is None or isinstance(value, str) else describe(value)


def refuse_sleep(_seconds):
    raise RuntimeError("a replica cannot sleep, so do the rest of the work in on_tick")


def simulate_time():
    time.time = time.monotonic = time.perf_counter = NODE.now
    time.time_ns = time.monotonic_ns = time.perf_counter_ns = lambda: round(NODE.now() * 1e9)
    time.sleep = refuse_sleep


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
    def __init__(self, results, path, source):
        self.results = results
        self.path = path
        self.source = source
        self.replica_class = None
        self.printed = Printed()
        # The CPU time at which the current call began, or None between calls.
        self.began = None
        self.lock = threading.Lock()

    def load(self):
        module = sys.modules["replica"] = types.ModuleType("replica")
        module.__file__ = self.path
        offer_modules_beside(self.path)
        # Only a process's first call runs these lines, so they must not depend on that call.
        random.seed(0)
        sys.stdout = sys.stderr = Printed()
        exec(compile(self.source, self.path, "exec"), vars(module))
        if not hasattr(module, "Replica"):
            raise NameError("the file must define a class called Replica")
        return module.Replica

    def perform(self, call):
        NODE.begin(call)
        if self.replica_class is None:
            self.replica_class = self.load()
        sys.stdout = sys.stderr = self.printed
        random.seed(call["seed"])

        event = call["event"]
        replica = self.replica_class(NODE) if event == "start" else unpack(call["state"])
        if event == "read":
            replica.on_read(NODE, Request(call["name"], **call["request"]))
        elif event == "write":
            replica.on_write(NODE, Request(call["name"], **call["request"]))
        elif event == "message":
            replica.on_message(NODE, call["sender"], unpack(call["body"]))
        elif event == "tick":
            replica.on_tick(NODE)

        result = {"state": pack(replica, "self"), "text": describe_state(replica)}
        # shows() runs after every call, so its output would hide all other output.
        sys.stdout = sys.stderr = Printed()
        result["shows"] = {key: as_value(replica.shows(key)) for key in call["keys"]}
        result["send"] = NODE._sent
        result["reply"] = NODE._replies
        return result

    def location(self, line, function):
        lines = self.source.split("\n")
        source = lines[line - 1].strip() if 0 < line <= len(lines) else ""
        return {"line": line, "function": "" if function == "<module>" else function, "source": source}

    def innermost_own(self, frames):
        own = [frame for frame in frames if frame.filename == self.path and frame.lineno]
        return self.location(own[-1].lineno, own[-1].name) if own else None

    def failure(self, error):
        if isinstance(error, SyntaxError) and error.filename == self.path:
            at = self.location(error.lineno or 1, "")
            return {"error": {"text": f"{type(error).__name__}: {error.msg}", "at": at}}
        if isinstance(error, SystemExit):
            text = "the code has called exit()"
        else:
            text = printable(f"{type(error).__name__}: {error}").rstrip(": ")
        return {"error": {"text": text, "at": self.innermost_own(traceback.extract_tb(error.__traceback__))}}

    def answer(self, result):
        result["printed"] = printable(self.printed.text)
        self.results.write(json.dumps(result) + "\n")
        self.results.flush()

    def serve(self, calls):
        for line in calls:
            self.printed = Printed()
            self.began = cpu_time()
            try:
                result = self.perform(json.loads(line))
            except BaseException as error:
                result = self.failure(error)
            with self.lock:
                self.began = None
                self.answer(result)

    def looping_line(self):
        """Returns the first line of the loop that the call is in.

        One sample may find any line of the loop, or of a function that the loop calls. Many samples
        agree on the function with the loop, and its loop is then read from the text.
        """
        stacks = []
        for _ in range(20):
            frame = sys._current_frames()[threading.main_thread().ident]
            stack = [(frame, frame.f_lineno) for frame, _ in traceback.walk_stack(frame)]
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
        while True:
            faulthandler.dump_traceback_later(MAX_STUCK_SECONDS, file=nowhere, exit=True)
            real_sleep(0.25)
            with self.lock:
                if self.began is not None and cpu_time() - self.began > MAX_CPU_SECONDS:
                    text = "the call did not end. Each call must return, and on_tick can do the rest."
                    # How much the loop has printed depends on the machine's speed.
                    self.printed = Printed()
                    self.answer({"error": {"text": text, "at": self.looping_line()}})
                    os._exit(1)


def main():
    calls = os.fdopen(os.dup(0), encoding="utf-8")
    results = os.fdopen(os.dup(1), "w", encoding="utf-8")
    # The code and its child processes must not read calls or write results.
    nowhere = os.open(os.devnull, os.O_RDWR)
    os.dup2(nowhere, 0)
    os.dup2(nowhere, 1)

    runner = Runner(results, **json.loads(calls.readline()))
    threading.Thread(target=runner.watch, daemon=True).start()
    simulate_time()
    limit_memory()
    runner.serve(calls)
    # Threads that the code has started must not keep the process alive.
    os._exit(0)


main()
