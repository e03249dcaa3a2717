class Replica:
    """One replica. Keep all its data in self. A crash erases that data."""

    def __init__(self, node):
        # node.name is this replica's name, and node.peers lists the others.
        # node.now() returns the time in seconds.
        self.values = {}

    def shows(self, key):
        # Returns the value on this replica's card, or None.
        return self.values.get(key)

    def on_write(self, node, request):
        # A client writes request.value to request.key.
        self.values[request.key] = request.value
        node.reply(request)

    def on_read(self, node, request):
        # A client reads request.key.
        node.reply(request, self.shows(request.key))

    def on_message(self, node, sender, message):
        # A peer has called node.send(peer, message).
        pass

    def on_tick(self, node):
        # This is called once a second.
        pass

    def status(self):
        # Optional. Returns a few words to show below the card, or None.
        return None
