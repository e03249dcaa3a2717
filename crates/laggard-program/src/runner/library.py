"""Makes the standard library depend on the call alone, and refuses the parts that cannot."""
import _thread
import builtins
import copyreg
import gc
import os
import sys
import time
import warnings
from binascii import crc32
from importlib.machinery import PathFinder

from laggard_call import CALL, Unsupported


def refusal(text):
    def refuse(*_arguments, **_options):
        raise Unsupported(text)

    return refuse


NO_ASYNC = "a replica cannot use asyncio or yield. Write plain methods, and keep unfinished work in self."
refuse_thread = refusal("a replica cannot start a thread or a timer, so do that work in on_tick")
refuse_waiting = refusal("a replica cannot sleep or wait, so do the rest of the work in on_tick")


def machine_number():
    return crc32(CALL.fields["name"].encode())


def adapt_time(_module):
    def add_clock(name, read):
        setattr(time, name, read)
        setattr(time, f"{name}_ns", lambda *clock: round(read(*clock) * 1e6) * 1000)

    def default_to_now(convert):
        return lambda seconds=None: convert(CALL.now() if seconds is None else seconds)

    add_clock("time", lambda: CALL.now())
    for name in ("monotonic", "perf_counter", "process_time", "thread_time"):
        add_clock(name, lambda: CALL.monotonic())
    add_clock("clock_gettime", lambda clock: CALL.now() if clock == time.CLOCK_REALTIME else CALL.monotonic())
    for name in ("gmtime", "localtime", "ctime"):
        setattr(time, name, default_to_now(getattr(time, name)))
    strftime, asctime = time.strftime, time.asctime
    time.strftime = lambda pattern, moment=None: strftime(pattern, moment or time.localtime())
    time.asctime = lambda moment=None: asctime(moment or time.localtime())
    time.sleep = refuse_waiting
    for name, function in list(vars(time).items()):
        if isinstance(function, type(adapt_time)):
            setattr(time, name, TimeFunction(name, function))


class TimeFunction:
    """Like the built-in function that it replaces, it can be saved, and never becomes a method."""

    __module__ = "time"

    def __init__(self, name, function):
        self.__name__ = name
        self.function = function

    def __call__(self, *arguments):
        return self.function(*arguments)

    def __reduce__(self):
        return self.__name__


def adapt_datetime(datetime):
    def replace(kind, name, method):
        # A bound method is saved by its name.
        method.__name__ = name
        # A subclass would not do, because datetime.min and others would not be its instances.
        gc.get_referents(vars(kind))[0][name] = classmethod(method)

    replace(datetime.date, "today", lambda kind: kind.fromtimestamp(CALL.now()))
    replace(datetime.datetime, "now", lambda kind, tz=None: kind.fromtimestamp(CALL.now(), tz))
    replace(datetime.datetime, "utcnow", lambda kind: kind.now(datetime.timezone.utc).replace(tzinfo=None))
    (getattr(sys, "_clear_internal_caches", None) or sys._clear_type_cache)()


def adapt_os(_module):
    os.urandom = os.getrandom = lambda size, flags=0: CALL.generator().getrandbits(8 * size).to_bytes(size, "big")
    os.getpid = machine_number


def adapt_random(random):
    real_seed = random.Random.seed

    class GlobalRandom(random.Random):
        """A generator outside self. It draws from the call's seed, unless this call has seeded it."""

        gauss_next = property(lambda self: None, lambda self, value: None)

        def source(self):
            return CALL.generators.get(id(self)) or CALL.generator()

        def seed(self, a=None, version=2):
            CALL.generators.pop(id(self), None)
            if a is not None:
                CALL.generators[id(self)] = random.Random.__new__(random.Random)
                real_seed(self.source(), a, version)

        def random(self):
            return self.source().random()

        def getrandbits(self, k):
            return self.source().getrandbits(k)

    def seed(self, a=None, version=2):
        if CALL.is_loading and type(self) is random.Random:
            self.__class__ = GlobalRandom
            self.seed(a, version)
        else:
            real_seed(self, CALL.generator().getrandbits(64) if a is None else a, version)

    shared = GlobalRandom()
    for name in random.__all__:
        if hasattr(shared, name):
            setattr(random, name, getattr(shared, name))
    random.Random.seed = seed
    random._urandom = os.urandom
    for kind in (GlobalRandom, random.SystemRandom):
        copyreg.pickle(kind, lambda _: (random.SystemRandom, ()))


def adapt_uuid(uuid):
    def forget_times():
        uuid._last_timestamp = uuid._last_timestamp_v6 = uuid._last_timestamp_v7 = None

    uuid._generate_time_safe = None
    uuid.getnode = machine_number
    CALL.resets.append(forget_times)


def adapt_logging(logging):
    real_add = logging.Logger.addHandler

    def add_once(logger, handler):
        # One process runs __init__ for many replicas, and each line would appear once for each.
        if not CALL.is_loading:
            logger.handlers = [old for old in logger.handlers if type(old) is not type(handler)]
        real_add(logger, handler)

    logging.Logger.addHandler = add_once
    # A logger keeps the string that first named it. A pickle shows whether self shares that string, so
    # without a copy, the first call of a process would differ from its repetition.
    logging.Logger.__reduce__ = lambda logger: (logging.getLogger, (logger.name.encode().decode(),))


def adapt_warnings(_module):
    # By default, only the first replica of a process would show a warning.
    warnings.simplefilter("always", append=True)
    warnings.formatwarning = lambda message, category, *_place, **_line: f"{category.__name__}: {message}\n"


class Lock:
    """Stands for threading.Lock, which cannot be saved. A replica has only one thread."""

    is_reentrant = False

    def __init__(self):
        self.depth = 0

    def acquire(self, blocking=True, timeout=-1):
        if self.depth and not self.is_reentrant:
            if blocking and timeout < 0:
                raise Unsupported("it would wait for ever for a lock that it already holds. Use threading.RLock.")
            return False
        self.depth += 1
        return True

    def release(self):
        if not self.depth:
            raise RuntimeError("release unlocked lock")
        self.depth -= 1

    def locked(self):
        return self.depth > 0

    def __exit__(self, *_error):
        self.release()

    def __repr__(self):
        return f"{type(self).__name__}({'locked' if self.depth else ''})"

    __enter__ = acquire
    # The standard library calls these two.
    _is_owned = locked
    _at_fork_reinit = __init__


class RLock(Lock):
    is_reentrant = True


def adapt_queue(queue):
    queue.SimpleQueue = queue._PySimpleQueue


def skip_breakpoint(*_arguments, **_options):
    print(f"Skipped the breakpoint in line {sys._getframe(1).f_lineno}: a replica has no terminal. Use print().")


def adapt_pdb(pdb):
    pdb.set_trace = skip_breakpoint


def adapt_threading(threading):
    threading.Lock, threading.RLock = Lock, RLock
    threading.Thread.start = refuse_thread
    threading.Condition.wait = refuse_waiting


def adapt_asyncio(asyncio):
    loop = asyncio.BaseEventLoop
    loop.run_forever = loop.call_soon = loop.call_at = refusal(NO_ASYNC)
    asyncio.run = asyncio.create_task = asyncio.get_event_loop = asyncio.get_running_loop = refusal(NO_ASYNC)


ADAPTERS = {
    "time": adapt_time,
    "os": adapt_os,
    "warnings": adapt_warnings,
    "datetime": adapt_datetime,
    "random": adapt_random,
    "uuid": adapt_uuid,
    "logging": adapt_logging,
    "threading": adapt_threading,
    "queue": adapt_queue,
    "pdb": adapt_pdb,
    "asyncio": adapt_asyncio,
}


class AdaptingFinder:
    """Adapts a module when it is imported, so that a program pays only for those that it uses."""

    @staticmethod
    def find_spec(name, path=None, _target=None):
        spec = PathFinder.find_spec(name, path) if name in ADAPTERS else None
        if spec:
            execute = spec.loader.exec_module

            def execute_and_adapt(module):
                execute(module)
                if module.__name__ == name:
                    ADAPTERS[name](module)

            spec.loader.exec_module = execute_and_adapt
        return spec


class Numbered:
    """A base of the program's classes. Without it, addresses would decide the order of a set, and
    would get into texts about an object.
    """

    __slots__ = ()

    def __hash__(self):
        return CALL.number_of(self)

    def __repr__(self):
        return f"<{type(self).__module__}.{type(self).__qualname__} object>"


def is_hashed_by_address(base):
    base = getattr(base, "__origin__", base)
    if not isinstance(base, type) or issubclass(base, type) or base.__name__ == "Protocol":
        return False
    return base.__hash__ is object.__hash__


def adapt(is_own_file):
    real_build = builtins.__build_class__

    def build_class(body, name, /, *bases, **options):
        if is_own_file(body.__code__.co_filename) and all(map(is_hashed_by_address, bases)):
            bases = [base for base in bases if base is not object] + [Numbered]
        return real_build(body, name, *bases, **options)

    builtins.__build_class__ = build_class
    builtins.input = refusal("a replica has no keyboard, so remove input(). You can pause the run on the screen.")
    sys.breakpointhook = skip_breakpoint
    _thread.start_new_thread = refuse_thread
    for name, adapter in ADAPTERS.items():
        if name in sys.modules:
            adapter(sys.modules[name])
    sys.meta_path.insert(0, AdaptingFinder)
