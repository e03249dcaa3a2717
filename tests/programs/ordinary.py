# Passes: it adds ordinary uses of the standard library to a correct replica in gossip.py.
import abc
import collections
import dataclasses
import enum
import functools
import heapq
import itertools
import logging
import os
import random
import secrets
import sys
import time
import typing
import uuid
import warnings
from datetime import date, datetime, timezone

import gossip

log = logging.getLogger(__name__)
dice = random.Random()
MISSING = object()
DELAYS = [1, 2]
Renamed = collections.namedtuple("entry", "value")
sys.stdout.reconfigure(line_buffering=True)


class Role(enum.Enum):
    LEADER = 1


class Pair(typing.NamedTuple):
    left: int


class Plain(abc.ABC, typing.Generic[typing.AnyStr]):
    def __init__(self, number):
        self.number = number


@dataclasses.dataclass(frozen=True)
class Stamp:
    at: float = dataclasses.field(default_factory=time.time)


@functools.lru_cache
def majority(size):
    return size // 2 + 1


class Replica(gossip.Replica):
    ticks = 0

    def __init__(self, node):
        super().__init__(node)
        log.addHandler(logging.StreamHandler())
        self.clock = time.time
        self.calendars = [datetime.now, date.today]
        self.generators = [random.Random(), random.Random(1), random.SystemRandom(), dice, random]
        self.objects = {Plain(number) for number in range(9)}
        self.others = [Role.LEADER, Pair(1), Renamed(1), collections.deque([1]), datetime.min, log, MISSING]
        self.defaults = collections.defaultdict(lambda: DELAYS[0])
        self.counter = itertools.count(1)
        self.turns = itertools.cycle(node.peers)
        self.heap = []
        self.echoes = 0
        self.vectors = collections.defaultdict(lambda: dict.fromkeys(node.peers, self.ticks))
        total = 0

        def count_down(steps, *, by=1):
            nonlocal total
            total += 1
            return steps and count_down(steps - by)

        self.count_down, self.total = count_down, lambda: total

    def on_message(self, node, sender, message):
        if sender == node.name:
            self.echoes += 1
        else:
            super().on_message(node, sender, message)

    def on_tick(self, node):
        super().on_tick(node)
        assert self.echoes == self.ticks
        node.send(node.name, "echo")
        self.ticks += 1
        assert next(self.counter) == self.ticks and next(self.turns) in node.peers
        assert self.others[-1] is MISSING and self.defaults[self.ticks] == majority(1)
        assert self.vectors[self.ticks] == dict.fromkeys(node.peers, self.ticks)
        assert self.count_down(1) == 0 and self.total() == 2 * self.ticks
        assert [read() for read in self.calendars] == [datetime.now(), date.today()]
        assert isinstance(self.others[2], Renamed)
        assert len({Stamp(), Stamp()}) == 1
        assert self.clock() == node.now() == datetime.now(timezone.utc).timestamp()
        assert date.today() == datetime.now().date() == date.fromisoformat(time.strftime("%Y-%m-%d"))

        self.ids = [uuid.uuid1(), uuid.uuid1(), uuid.uuid4(), secrets.token_hex(), os.urandom(8), id(self)]
        self.draws = [generator.gauss(0, 1) for generator in (*self.generators, dice, random)]
        for fresh in (*self.ids, *self.draws, time.monotonic_ns()):
            assert str(fresh) not in self.heap
            heapq.heappush(self.heap, str(fresh))
        log.warning("a line of the log")
        warnings.warn("careful")
        print(hash(tuple(self.heap)), [thing.number for thing in self.objects])
