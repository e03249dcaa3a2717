# Passes: it collects messages, and applies them only at its next tick.
class Replica:
    def __init__(self, node):
        self.entries = {}
        self.inbox = []

    def shows(self, key):
        return self.entries[key][1] if key in self.entries else None

    def on_write(self, node, request):
        version = (node.now(), node.name)
        self.entries[request.key] = (version, request.value)
        node.reply(request)

    def on_read(self, node, request):
        node.reply(request, self.shows(request.key))

    def on_message(self, node, sender, message):
        self.inbox.extend(message.items())

    def on_tick(self, node):
        for key, entry in self.inbox:
            if key not in self.entries or entry[0] > self.entries[key][0]:
                self.entries[key] = entry
        self.inbox = []
        for peer in node.peers:
            node.send(peer, self.entries)
