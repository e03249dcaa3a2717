"""Data for debugging: an attribute or a global that the code only adds to, and at most prints.

Such data cannot affect what a replica does, so it must not affect the grade. Only its latest entries
are kept. They follow the state in Base64, which hides their marks:

    state, in which this data is empty | what the code prints | what only the screen shows

The last part is left blank in runs without texts, whose calls can then be reused. It has a fixed
size, so that the limits are the same in both kinds of run.
"""
import collections
import pickle
import re
from binascii import a2b_base64, b2a_base64

from laggard_saving import pack, pickled, unpack
from laggard_source import Use

# The numbers of entries to keep. The first one that fits is taken.
LENGTHS = (8, 4, 2, 1)
MAX_BYTES = 1500
MAX_ENTRY_TEXT = 100
MARK = re.compile(r"~\d+~")
SCALARS = (int, float, str)
DICTIONARIES = (dict, collections.defaultdict, collections.Counter)


class EntryText(str):
    """Stands for an entry that the code never looks at."""

    def __repr__(self):
        return str(self)


class ListTail(list):
    """The latest entries of a list, which still knows its whole length."""

    dropped = 0

    def __len__(self):
        return self.dropped + super().__len__()

    def __repr__(self):
        return "[..., " + super().__repr__()[1:] if self.dropped else super().__repr__()

    def clear(self):
        self.dropped = 0
        super().clear()


PLAIN_TYPES = (list, ListTail, set, collections.deque, *SCALARS, *DICTIONARIES)


def emptied(data):
    if type(data) in SCALARS:
        return type(data)()
    empty = data.copy()
    empty.clear()
    return empty


def to_base64(data):
    return b2a_base64(data, newline=False)


class DebuggingData:
    def __init__(self, source, namespace, describe):
        """`describe` gives the text of an entry, and is None in runs without texts."""
        self.namespace = namespace
        self.describe = describe
        self.attributes, names = source.write_only_names() if source else ({}, {})
        self.globals = {
            name: uses for name, uses in names.items() if type(namespace.get(name)) in PLAIN_TYPES and pickled(namespace[name])
        }
        self.initial_globals = pickled(self.remove_globals())
        self.exists = bool(self.attributes or self.globals)

    def remove_globals(self):
        """Each replica has its own copy of these globals, as it would on its own machine."""
        return {name: self.namespace.pop(name) for name in self.globals}

    def start(self):
        self.namespace.update(pickle.loads(self.initial_globals))

    def places(self, replica):
        """Returns where the printed data is and where the unread data is, as dictionaries and keys."""
        printed, unread = [], []
        for owner, names in (getattr(replica, "__dict__", {}), self.attributes), (self.namespace, self.globals):
            for name, uses in names.items():
                data = owner.get(name)
                if uses & Use.BY_KEY and type(data) not in DICTIONARIES:
                    continue
                found, kinds = (printed, (list, ListTail)) if Use.PRINT in uses else (unread, PLAIN_TYPES)
                holder, keys = (data, data) if Use.ADD_TO_ITEM in uses else (owner, [name])
                found += [(holder, key) for key in keys if type(holder.get(key)) in kinds]
        return printed, unread

    def save(self, replica, states):
        """Returns the state without its last part, and the data for `pack_unread`."""
        if not self.exists:
            return states.save(replica), []
        printed, unread = self.places(replica)
        values = [holder[key] for holder, key in printed + unread]
        for holder, key in printed + unread:
            holder[key] = emptied(holder[key])
        state = states.save(replica)
        own_globals = {name: self.namespace[name] for name in self.globals}
        for length in LENGTHS:
            tails = [(len(entries), entries[-length:]) for entries in values[: len(printed)]]
            packed = pack((own_globals, tails), "a list for debugging")
            if len(packed) <= MAX_BYTES:
                break
        for (holder, key), value in zip(printed + unread, values):
            # shows() comes next, and its changes are discarded.
            holder[key] = value.copy() if type(value) not in (ListTail, *SCALARS) else value
        return b"\n".join([state, to_base64(packed), b""]), values[len(printed) :]

    def pack_unread(self, values):
        if not values:
            return b""
        for length in LENGTHS if self.describe else ():
            packed = to_base64(pickle.dumps([self.summary(data, length) for data in values], 4))
            if len(packed) <= MAX_BYTES:
                return packed.ljust(MAX_BYTES)
        return b" " * MAX_BYTES

    def text_of(self, entry):
        text = MARK.sub("", self.describe(entry))
        return EntryText(text if len(text) <= MAX_ENTRY_TEXT else text[: MAX_ENTRY_TEXT - 3] + "...")

    def summary(self, data, length):
        """Returns the end of `data`. It has no objects of the program, so restoring it runs no code."""
        if type(data) is str and len(data) > length * MAX_ENTRY_TEXT:
            return "..." + data[-length * MAX_ENTRY_TEXT :]
        if type(data) in SCALARS:
            return data
        gap = [EntryText("...")] if len(data) > length else []
        if type(data) in DICTIONARIES:
            return [*zip(gap, gap), *(tuple(map(self.text_of, item)) for item in list(data.items())[-length:])]
        entries = sorted(data, key=self.text_of) if type(data) is set else list(data)
        return gap + [self.text_of(entry) for entry in entries[-length:]]

    def restore(self, state, states):
        if not self.exists:
            return states.restore(state)
        state, packed, summaries = state.rsplit(b"\n", 2)
        replica = states.restore(state)
        own_globals, tails = unpack(a2b_base64(packed))
        self.namespace.update(own_globals)
        printed, unread = self.places(replica)
        for (holder, key), (length, entries) in zip(printed, tails):
            holder[key] = ListTail(entries)
            holder[key].dropped = length - len(entries)
        if summaries[:1].strip():
            for (holder, key), summary in zip(unread, pickle.loads(a2b_base64(summaries))):
                if type(holder[key]) in DICTIONARIES:
                    dict.update(holder[key], summary)
                elif type(holder[key]) is set:
                    holder[key].update(summary)
                else:
                    holder[key] += summary
        return replica
