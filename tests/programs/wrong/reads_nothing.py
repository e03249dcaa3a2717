# Fails lab-1: it answers a read without the value.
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
        node.reply(request)

    def on_message(self, node, sender, message):
        for key, entry in message.items():
            if key not in self.entries or entry[0] > self.entries[key][0]:
                self.entries[key] = entry

    def on_tick(self, node):
        for peer in node.peers:
            node.send(peer, self.entries)
