# Passes lab-part2: Raft, in which reads are entries of the log too.
import random


class Replica:
    def __init__(self, node):
        self.name = node.name
        self.term = 0
        self.vote = None
        self.leader = None
        self.supporters = set()
        self.patience = random.randint(2, 8)
        self.log = []
        self.committed = 0
        # The length of the log that each follower is known to share with this leader.
        self.shared = {}
        self.values = {}
        self.unanswered = {}

    def shows(self, key):
        return self.values.get(key)

    def status(self):
        if self.leader == self.name:
            return f"leader, term {self.term}"
        is_candidate = self.leader is None and self.vote == self.name
        return f"{'candidate' if is_candidate else 'follower'}, term {self.term}"

    def on_write(self, node, request):
        self.unanswered[request.id] = request
        self.forward(node, request)

    on_read = on_write

    def send(self, node, peers, kind, *content):
        for peer in peers:
            node.send(peer, (self.term, kind, content))

    def forward(self, node, request):
        command = (request.id, request.key, request.value)
        if self.leader == node.name:
            self.on_command(node, node.name, command)
        elif self.leader:
            self.send(node, [self.leader], "command", command)

    def on_message(self, node, sender, message):
        term, kind, content = message
        if term > self.term:
            self.begin_term(term)
        if term == self.term:
            getattr(self, "on_" + kind)(node, sender, *content)

    def begin_term(self, term):
        self.term = term
        self.vote = self.leader = None
        self.supporters = set()

    def log_rank(self):
        return (self.log[-1][0] if self.log else 0, len(self.log))

    def is_majority(self, node, others):
        return 2 * (others + 1) > len(node.peers) + 1

    def on_candidacy(self, node, sender, rank):
        if self.vote in (None, sender) and rank >= self.log_rank():
            self.vote = sender
            self.patience = random.randint(3, 6)
            self.send(node, [sender], "vote")

    def on_vote(self, node, sender):
        self.supporters.add(sender)
        if self.leader is None and self.is_majority(node, len(self.supporters)):
            self.leader = node.name
            self.shared = {peer: 0 for peer in node.peers}
            self.log.append((self.term, (None, None, None)))
            self.send_entries(node)

    def on_command(self, node, sender, command):
        if self.leader == node.name and command not in [known for _, known in self.log]:
            self.log.append((self.term, command))
            self.send_entries(node)

    def send_entries(self, node):
        for peer, start in self.shared.items():
            self.send(node, [peer], "entries", start, self.log[start:], self.committed)

    def on_entries(self, node, sender, start, entries, committed):
        self.leader = sender
        self.patience = random.randint(3, 6)
        end = start + len(entries)
        if self.log[start:end] != entries:
            self.log[start:] = entries
        self.commit(node, committed)
        if entries:
            self.send(node, [sender], "stored", end)

    def on_stored(self, node, sender, end):
        self.shared[sender] = max(self.shared[sender], end)
        copies = sum(length >= end for length in self.shared.values())
        if self.is_majority(node, copies):
            self.commit(node, end)

    def commit(self, node, end):
        for _, (number, key, value) in self.log[self.committed : end]:
            self.committed += 1
            if value is not None:
                self.values[key] = value
            if number in self.unanswered:
                node.reply(self.unanswered.pop(number), self.shows(key))

    def on_tick(self, node):
        for request in list(self.unanswered.values()):
            self.forward(node, request)
        if self.leader == node.name:
            self.send_entries(node)
            return
        self.patience -= 1
        if self.patience <= 0:
            self.begin_term(self.term + 1)
            self.vote = node.name
            self.patience = random.randint(2, 6)
            self.send(node, node.peers, "candidacy", self.log_rank())
