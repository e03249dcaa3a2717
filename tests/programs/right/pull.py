# Passes: each tick tells the peers which versions it has, and they answer with newer ones.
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
        kind, content = message
        if kind == "versions":
            newer = {key: entry for key, entry in self.entries.items() if entry[0] > content.get(key, ())}
            if newer:
                node.send(sender, ("entries", newer))
            return
        for key, entry in content.items():
            if key not in self.entries or entry[0] > self.entries[key][0]:
                self.entries[key] = entry

    def on_tick(self, node):
        versions = {key: entry[0] for key, entry in self.entries.items()}
        for peer in node.peers:
            node.send(peer, ("versions", versions))
