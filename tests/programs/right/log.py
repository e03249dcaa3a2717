# Passes: it keeps the set of all writes, and shows the latest one of each key.
from dataclasses import dataclass
import time


@dataclass(frozen=True, order=True)
class Write:
    time: float
    replica: str
    key: str
    value: str


class Replica:
    def __init__(self, node):
        self.log = set()

    def shows(self, key):
        writes = [write for write in self.log if write.key == key]
        return max(writes).value if writes else None

    def on_write(self, node, request):
        self.log.add(Write(time.time(), node.name, request.key, request.value))
        node.reply(request)

    def on_read(self, node, request):
        node.reply(request, self.shows(request.key))

    def on_message(self, node, sender, message):
        self.log.update(message)

    def on_tick(self, node):
        for peer in node.peers:
            node.send(peer, sorted(self.log))
