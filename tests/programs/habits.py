# It adds harmless habits to the replica in plain.py, and must behave exactly like that one.
import collections
import logging
import os
import queue
import sys
import threading

import plain

LOCK = threading.Lock()
CHANGED = threading.Condition()
WORK = queue.Queue()
EVERYTHING = []
calls = 0


class Replica(plain.Replica):
    def __init__(self, node):
        super().__init__(node)
        self.name = node.name
        self.guards = [threading.Lock(), threading.RLock(), threading.Condition(), threading.Semaphore()]
        self.ready, self.inbox, self.outbox = threading.Event(), queue.Queue(), queue.SimpleQueue()
        self.outputs = [logging.getLogger(node.name), logging.StreamHandler(), sys.stderr, open(os.devnull, "w")]
        self.history, self.lines, self.trace = [], [], ""
        self.by_sender = collections.defaultdict(list)
        self.by_time = {}
        self.distinct = set()
        self.counts = collections.Counter()
        breakpoint()

    def on_write(self, node, request):
        self.history.append(request)
        self.lines.append(f"{self} got {request}")
        super().on_write(node, request)

    def on_message(self, node, sender, message):
        global calls
        calls += 1
        EVERYTHING.append(message)
        self.history.append((sender, message, "wide" * 9000 + sender))
        self.lines.append(f"{sender}: {message}")
        self.trace += f"{message}\n"
        self.by_sender[sender].append(message)
        self.by_time[node.now()] = message
        self.distinct.add(repr(message))
        self.counts[sender] += 1
        self.ready.set()
        for line in (WORK, self.inbox, self.outbox):
            line.put(message)
            message = line.get()
        with LOCK, CHANGED, self.guards[0], self.guards[1], self.guards[1], self.guards[2], self.guards[3]:
            self.guards[2].notify_all()
            super().on_message(node, sender, message)
        print(calls, len(self.lines), self.lines[-1], file=self.outputs[2])
        print(message, file=self.outputs[3])
        if len(self.lines) % 10 == 0:
            for text in self.lines:
                self.outputs[0].warning(text)
