# Passes: it counts versions, so the earlier of two concurrent writes may win. After a start,
# writes wait until a peer has sent its data.
class Replica:
    def __init__(self, node):
        self.entries = {}
        self.waiting = []
        self.has_caught_up = False

    def shows(self, key):
        return self.entries[key][1] if key in self.entries else None

    def on_write(self, node, request):
        if not self.has_caught_up:
            self.waiting.append(request)
            return
        count = self.entries[request.key][0][0] if request.key in self.entries else 0
        version = (count + 1, node.name)
        self.entries[request.key] = (version, request.value)
        node.reply(request)

    def on_read(self, node, request):
        node.reply(request, self.shows(request.key))

    def on_message(self, node, sender, message):
        for key, entry in message.items():
            if key not in self.entries or entry[0] > self.entries[key][0]:
                self.entries[key] = entry
        self.has_caught_up = True
        while self.waiting:
            self.on_write(node, self.waiting.pop(0))

    def on_tick(self, node):
        for peer in node.peers:
            node.send(peer, self.entries)
