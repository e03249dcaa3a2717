# Fails lab-5: it never sends an entry that a peer once had, although a crash erases it there.
class Replica:
    def __init__(self, node):
        self.entries = {}
        self.seen_at = {peer: [] for peer in node.peers}

    def shows(self, key):
        return self.entries[key][1] if key in self.entries else None

    def on_write(self, node, request):
        version = (node.now(), node.name)
        self.entries[request.key] = (version, request.value)
        node.reply(request)

    def on_read(self, node, request):
        node.reply(request, self.shows(request.key))

    def on_message(self, node, sender, message):
        kind, entries = message
        if kind == "received":
            self.seen_at[sender] += [entry for entry in entries.values() if entry not in self.seen_at[sender]]
            return
        node.send(sender, ("received", entries))
        for key, entry in entries.items():
            if key not in self.entries or entry[0] > self.entries[key][0]:
                self.entries[key] = entry

    def on_tick(self, node):
        for peer in node.peers:
            missing = {key: entry for key, entry in self.entries.items() if entry not in self.seen_at[peer]}
            if missing:
                node.send(peer, ("entries", missing))
