# It changes its lists at random, and asserts that each call finds them as the last one left them.
import collections
import random

Entry = collections.namedtuple("Entry", "number content")


class Replica:
    def __init__(self, node):
        self.log, self.other = [], []
        self.holder = {"log": self.log}
        self.cursor = None
        self.expected = self.picture()

    def picture(self):
        return repr([self.log, self.other, self.holder, self.cursor and self.cursor.__length_hint__()])

    def shows(self, key):
        self.log.append("discarded")

    def on_tick(self, node):
        assert self.picture() == self.expected and self.holder["log"] == self.log
        at = random.randint(0, len(self.log))
        entry = random.choice([1, 1.0, True, None, "é", (1, ("a",)), Entry(at, "b"), Entry(at, [])])
        self.cursor = None
        change = random.randrange(8)
        if change < 2:
            self.log += [Entry(number, None) for number in range(random.randrange(30))]
        elif change == 2:
            self.log[at:] = [entry]
        elif change == 3:
            self.log[at : at + 1] = [entry]
        elif change == 4:
            self.other = random.choice([self.log, self.log[:]])
        elif change == 5 and self.log:
            self.cursor = iter(self.log)
            next(self.cursor)
        for entry in self.log:
            if isinstance(entry, Entry) and isinstance(entry.content, list):
                entry.content[:] = [at]
        self.expected = self.picture()
