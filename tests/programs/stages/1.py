# Fails lab-2: it sends each write, and keeps whichever arrives last.
class Replica:
    def __init__(self, node):
        self.values = {}

    def shows(self, key):
        return self.values.get(key)

    def on_write(self, node, request):
        self.values[request.key] = request.value
        for peer in node.peers:
            node.send(peer, (request.key, request.value))
        node.reply(request)

    def on_read(self, node, request):
        node.reply(request, self.shows(request.key))

    def on_message(self, node, sender, message):
        key, value = message
        self.values[key] = value

    def on_tick(self, node):
        pass
