"""Turns a replica's data and its messages into UTF-8, and notices data that is kept elsewhere."""
import collections
import copyreg
import enum
import importlib
import io
import itertools
import operator
import os
import pickle
import sys
import types

from laggard_call import CALL, Unsupported
from laggard_library import Lock

# These opcodes would take two bytes in UTF-8, which is slow to decode. They swap with rarer bytes.
FREQUENT, RARE = b"\x81\x85\x86\x87\x8c\x94", b"\\^`{|\x7f"
SWAP = bytes.maketrans(FREQUENT + RARE, RARE + FREQUENT)
ATOMS = {type(None), bool, int, float, str, bytes}
MIN_LOG_ENTRIES = 4
CHUNK_ENTRIES = 16
# No packed pickle has a character beyond U+00FF.
CHUNK_SEPARATOR = "\u0100".encode()
MAX_CACHED_BYTES = 1_000_000
CONTAINERS = (list, tuple, set, frozenset, dict, collections.deque)
SAVING_ERRORS = (pickle.PicklingError, AttributeError, TypeError, ValueError)
# A larger global is taken for a constant, because comparing it would slow down every call.
MAX_WATCHED_BYTES = 10_000
# What to write instead, by a part of the name of a type that cannot be saved.
REPLACEMENTS = {
    "function": "a lambda or an inner function of another module. Use a method, or a def at the top of a file.",
    "generator": "a generator. Use a list, or a number that you increase.",
    "lock": "a lock. Use threading.Lock, or remove it.",
    "thread": "a thread. Do its work in on_tick.",
    "timer": "a timer. Keep a deadline, and check it in on_tick.",
    "dict_": "a view of a dictionary. Put list(...) around it.",
    "textio": "a file that it can read. A replica has no disk, so use a list.",
}

# Parts of the program that are saved as their index here, which is the same in every process.
FUNCTIONS = []
SENTINELS = []


def register_functions(code, namespace):
    for inner in code.co_consts:
        if isinstance(inner, types.CodeType):
            FUNCTIONS.append((inner, namespace))
            register_functions(inner, namespace)


def function_at(index, defaults, keyword_defaults, closure):
    function = types.FunctionType(*FUNCTIONS[index], argdefs=defaults, closure=closure)
    function.__kwdefaults__ = keyword_defaults
    return function


def empty_cell():
    return types.CellType()


def fill_cell(cell, contents):
    (cell.cell_contents,) = contents


def reduce_cell(cell):
    """A cell is filled after it is created, because its content may lead back to it."""
    try:
        return empty_cell, (), (cell.cell_contents,), None, None, fill_cell
    except ValueError:
        return empty_cell, ()


def sentinel_at(index):
    return SENTINELS[index]


def count_from(text):
    return eval(text, {"count": itertools.count})


def log_file(path, encoding):
    return open(path, "a", encoding=encoding)


def reduce_file(file):
    """A file that is only written can have no effect on a replica."""
    if file.closed:
        return log_file, (os.devnull, file.encoding)
    if file.readable():
        raise TypeError
    file.flush()
    return log_file, (file.name, file.encoding)


class Cycle:
    """Stands for itertools.cycle, which Python 3.14 cannot save."""

    def __init__(self, items):
        self.items = collections.deque(items)

    def __iter__(self):
        return self

    def __next__(self):
        if not self.items:
            raise StopIteration
        self.items.rotate(-1)
        return self.items[-1]

    def __repr__(self):
        return f"cycle({list(self.items)})"


itertools.cycle = Cycle
copyreg.pickle(io.TextIOWrapper, reduce_file)
copyreg.pickle(types.CellType, reduce_cell)
copyreg.pickle(types.ModuleType, lambda module: (importlib.import_module, (module.__name__,)))
copyreg.pickle(itertools.count, lambda count: (count_from, (repr(count),)))
copyreg.pickle(object, lambda it: (sentinel_at, (SENTINELS.index(it),)) if it in SENTINELS else (object, ()))


class ThoroughPickler(pickle.Pickler):
    """A slower pickler, which also saves the functions and classes that their own name does not find."""

    def reducer_override(self, thing):
        if isinstance(thing, types.FunctionType):
            for index, (code, _) in enumerate(FUNCTIONS):
                if code is thing.__code__:
                    return function_at, (index, thing.__defaults__, thing.__kwdefaults__, thing.__closure__)
        elif isinstance(thing, type) and thing.__module__ in sys.modules:
            # Such a class comes from `Entry = namedtuple("entry", ...)`.
            module = sys.modules[thing.__module__]
            if vars(module).get(thing.__name__) is not thing:
                for name, value in vars(module).items():
                    if value is thing:
                        return getattr, (module, name)
        return NotImplemented


def pickled(data):
    """Returns None if the data cannot be saved."""
    try:
        return pickle.dumps(data, 4)
    except SAVING_ERRORS:
        file = io.BytesIO()
    try:
        ThoroughPickler(file, 4).dump(data)
    except SAVING_ERRORS:
        return None
    return file.getvalue()


def pack(data, name):
    saved = pickled(data)
    if saved is None:
        raise Unsupported(why_unsaved(data, name, []))
    return to_utf8(saved)


def to_utf8(saved):
    return saved.translate(SWAP).decode("latin-1").encode()


def unpack(packed):
    return pickle.loads(packed.decode().encode("latin-1").translate(SWAP))


def is_immutable(value, depth=4):
    if isinstance(value, tuple) and depth and not hasattr(value, "__dict__"):
        return ATOMS.issuperset(map(type, value)) or all(is_immutable(part, depth - 1) for part in value)
    return type(value) in ATOMS or isinstance(value, enum.Enum)


class ChunkCache(dict):
    """The entries of each chunk. They always come from its pickle, so no result depends on a hit."""

    size = 0

    def __missing__(self, chunk):
        self.size += len(chunk)
        return self.setdefault(chunk, unpack(chunk))


class States:
    """Saves and restores replicas.

    A log, which is any list of immutable entries in self, is often most of a state, and few calls
    change it. So it is pickled apart, in chunks, and only those that have changed are pickled again.
    """

    def __init__(self, may_split):
        self.may_split = may_split
        self.cache = ChunkCache()
        # The entries and the chunks of each log at the beginning of this call, by its attribute.
        self.restored = {}

    def begin_call(self):
        self.restored = {}
        if self.cache.size > MAX_CACHED_BYTES:
            self.cache = ChunkCache()

    def restore(self, state):
        rest, *all_chunks = state.split(CHUNK_SEPARATOR)
        replica, logs = unpack(rest)
        for name, start, end in logs:
            entries, chunks = [], all_chunks[start:end]
            for chunk in chunks:
                entries += self.cache[chunk]
            vars(replica)[name][:] = entries
            self.restored[name] = entries, chunks
        return replica

    def save(self, replica):
        logs, all_chunks, emptied = [], [], []
        if self.may_split:
            for name, log in getattr(replica, "__dict__", {}).items():
                if type(log) is list and len(log) >= MIN_LOG_ENTRIES and (chunks := self.chunks_of(name, log)):
                    logs.append((name, len(all_chunks), len(all_chunks) + len(chunks)))
                    all_chunks += chunks
                    # The list itself stays in place, because other objects may refer to it.
                    emptied.append((log, log[:]))
                    log.clear()
        saved = pickled((replica, logs))
        for log, entries in emptied:
            log += entries
        # An iterator would lose its position in an emptied list.
        if saved and logs and (b"\x04iter" in saved or b"\x08reversed" in saved):
            saved, all_chunks = pickled((replica, [])), []
        if saved is None:
            raise Unsupported(why_unsaved(replica, "self", []))
        return CHUNK_SEPARATOR.join([to_utf8(saved), *all_chunks])

    def chunks_of(self, name, log):
        """Returns None if an entry can change, or cannot be saved."""
        entries, chunks = self.restored.get(name, ((), []))
        if len(log) == len(entries) and all(map(operator.is_, log, entries)):
            return chunks
        unchanged = [*map(operator.is_, log, entries), False].index(False)
        if not all(map(is_immutable, reversed(log[unchanged:]))):
            return None
        chunks = chunks[: unchanged // CHUNK_ENTRIES]
        for start in range(len(chunks) * CHUNK_ENTRIES, len(log), CHUNK_ENTRIES):
            saved = pickled(log[start : start + CHUNK_ENTRIES])
            if saved is None:
                return None
            chunks.append(to_utf8(saved))
        return chunks


def attributes(thing):
    slots = [name for name in getattr(thing, "__slots__", ()) if hasattr(thing, name)]
    return {**getattr(thing, "__dict__", {}), **{name: getattr(thing, name) for name in slots}}


def why_unsaved(data, name, outer):
    """Names the innermost attribute that cannot be saved. `outer` has the objects around `data`."""
    kind = type(data)
    for word, replacement in REPLACEMENTS.items():
        if word in kind.__name__.lower() and kind.__module__.lstrip("_").startswith(("builtins", "thread", "io")):
            return f"{name} cannot be saved, because it holds {replacement}"
    if "<locals>" in kind.__qualname__:
        return f"{name} cannot be saved. Define the class {kind.__name__} at the top of the file."

    parts = [(f"{name}.{field}", part) for field, part in attributes(data).items()]
    if isinstance(data, CONTAINERS):
        parts += [(name, part) for part in data]
    if isinstance(data, dict):
        parts += [(name, part) for part in (*data.values(), getattr(data, "default_factory", None))]
    outer = [*outer, data]
    for label, part in parts:
        if not is_saved_apart(part, outer):
            return why_unsaved(part, label, outer)
    return f"{name} cannot be saved, because of its {kind.__name__}. Use lists, sets, dictionaries and your own classes."


def is_saved_apart(part, outer):
    """Returns true if `part` can be saved when its references to `outer` are left out."""

    class PartPickler(ThoroughPickler):
        def persistent_id(self, thing):
            return "outer" if any(thing is other for other in outer) else None

    try:
        PartPickler(io.BytesIO(), 4).dump(part)
    except SAVING_ERRORS:
        return False
    return True


def is_data(name, value):
    return not name.startswith("__") and not callable(value) and not isinstance(value, types.ModuleType)


class Globals:
    """The globals and class attributes of the program's modules, as they were after loading."""

    def __init__(self, modules):
        self.modules = [module.__name__ for module in modules]
        self.namespaces = []
        self.contents = []
        for module in modules:
            self.watch_names("the global ", vars(module))

    def watch_names(self, prefix, namespace):
        self.namespaces.append((prefix, namespace, dict(namespace)))
        for name, value in list(namespace.items()):
            if is_data(name, value):
                self.watch_content(prefix + name, value)
            elif getattr(value, "__module__", None) in self.modules:
                self.watch_definition(name, value)

    def watch_definition(self, name, value):
        if isinstance(value, type) and not issubclass(value, enum.Enum):
            prefix = f"the class attribute {value.__qualname__}."
            if all(prefix != known for known, _, _ in self.namespaces):
                self.watch_names(prefix, vars(value))
        elif hasattr(value, "cache_clear"):
            CALL.resets.append(value.cache_clear)
        elif isinstance(value, types.FunctionType):
            for default in value.__defaults__ or ():
                self.watch_content(f"a default argument of {name}", default)

    def watch_content(self, label, value):
        if type(value) is object:
            SENTINELS.append(value)
        elif type(value).__module__ == "queue":
            self.watch_content(label, value.queue if hasattr(value, "queue") else value._queue)
        elif isinstance(value, (*CONTAINERS, itertools.count, Cycle, Lock)) or type(value).__module__ in (*self.modules, "threading"):
            saved = pickled(value)
            if saved and len(saved) <= MAX_WATCHED_BYTES:
                self.contents.append((label, value, saved))

    def changed(self):
        """Returns the name of one that has changed, or None."""
        for prefix, namespace, before in self.namespaces:
            if namespace != before:
                for name, value in namespace.items():
                    if is_data(name, value) and value is not before.get(name):
                        return prefix + name
                # Python itself adds names, such as __slotnames__.
                before.update(namespace)
        for label, value, saved in self.contents:
            if pickled(value) != saved:
                return label
        return None
