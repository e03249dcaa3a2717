# Passes lab-part2: the quorum register of Attiya, Bar-Noy and Dolev, with gossip.
import random


class Round:
    """One question to all replicas, which ends when a majority has answered."""

    def __init__(self, request, entry, is_last):
        self.request = request
        self.entry = entry
        self.is_last = is_last
        self.answered = set()


class Replica:
    def __init__(self, node):
        self.entries = {}
        self.rounds = {}
        self.count = 0

    def shows(self, key):
        return self.entry(key)[1]

    def entry(self, key):
        return self.entries.get(key, ((0, ""), None))

    def merge(self, entries):
        for key, entry in entries.items():
            if entry[0] > self.entry(key)[0]:
                self.entries[key] = entry

    def on_write(self, node, request):
        self.start(node, Round(request, None, False))

    def on_read(self, node, request):
        self.start(node, Round(request, None, False))

    def start(self, node, round):
        self.count += 1
        self.rounds[self.count] = round
        self.send_round(node, self.count)

    def send_round(self, node, number):
        round = self.rounds[number]
        entries = {round.request.key: round.entry} if round.is_last else {}
        for peer in node.peers:
            if peer not in round.answered:
                node.send(peer, ("question", number, entries))

    def on_message(self, node, sender, message):
        kind, number, entries = message
        self.merge(entries)
        if kind == "question":
            node.send(sender, ("answer", number, self.entries))
        elif kind == "answer" and number in self.rounds:
            self.rounds[number].answered.add(sender)
            if len(self.rounds[number].answered) + 1 > (len(node.peers) + 1) / 2:
                self.finish(node, self.rounds.pop(number))

    def finish(self, node, round):
        request = round.request
        if round.is_last:
            node.reply(request, round.entry[1])
        elif request.value is None:
            self.start(node, Round(request, self.entry(request.key), True))
        else:
            entry = ((self.entry(request.key)[0][0] + 1, node.name), request.value)
            self.merge({request.key: entry})
            self.start(node, Round(request, entry, True))

    def on_tick(self, node):
        for number in self.rounds:
            self.send_round(node, number)
        node.send(random.choice(node.peers), ("gossip", None, self.entries))
