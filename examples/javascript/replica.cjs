#!/usr/bin/env node
// Start it with: laggard lab-1 --program replica.cjs

/** One replica. Keep all its data in `this`, as objects and arrays. A crash erases that data. */
class Replica {
  constructor(node) {
    // node.name is this replica's name, and node.peers lists the others.
    // node.now() returns the time in seconds.
    this.values = {};
  }

  shows(key) {
    // Returns the value on this replica's card, or undefined.
    // An optional method status() can return a few words to show below it.
    return this.values[key];
  }

  onWrite(node, request) {
    // A client writes request.value to request.key.
    this.values[request.key] = request.value;
    node.reply(request);
  }

  onRead(node, request) {
    // A client reads request.key.
    node.reply(request, this.shows(request.key));
  }

  onMessage(node, sender, message) {
    // A peer has called node.send(peer, message).
  }

  onTick(node) {
    // This is called once a second.
  }
}

require("./runner.cjs").run(Replica);
