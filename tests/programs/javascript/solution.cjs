#!/usr/bin/env node
// Passes: the latest timestamp wins, and each tick sends everything to one random peer.

function isNewer(entry, other) {
  return entry.time === other.time ? entry.writer > other.writer : entry.time > other.time;
}

class Replica {
  constructor() {
    this.entries = {};
  }

  shows(key) {
    return this.entries[key]?.value;
  }

  onWrite(node, request) {
    this.entries[request.key] = { time: node.now(), writer: node.name, value: request.value };
    node.reply(request);
  }

  onRead(node, request) {
    node.reply(request, this.shows(request.key));
  }

  onMessage(node, sender, message) {
    for (const [key, entry] of Object.entries(message)) {
      if (!this.entries[key] || isNewer(entry, this.entries[key])) {
        this.entries[key] = entry;
      }
    }
  }

  onTick(node) {
    node.send(node.peers[Math.floor(Math.random() * node.peers.length)], this.entries);
  }
}

require("../../../examples/javascript/runner.cjs").run(Replica);
