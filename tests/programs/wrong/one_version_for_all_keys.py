# Fails lab-3: a newer write replaces all keys, and not only its own.
class Replica:
    def __init__(self, node):
        self.entries = {}

    def shows(self, key):
        return self.entries[key][1] if key in self.entries else None

    def on_write(self, node, request):
        version = (node.now(), node.name)
        self.entries[request.key] = (version, request.value)
        node.reply(request)

    def on_read(self, node, request):
        node.reply(request, self.shows(request.key))

    def on_message(self, node, sender, message):
        if max(message.values(), default=()) > max(self.entries.values(), default=()):
            self.entries = message

    def on_tick(self, node):
        for peer in node.peers:
            node.send(peer, self.entries)
