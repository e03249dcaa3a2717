// Runs a class as a replica for laggard, with the calls of docs/program-calls.md.
// It needs Node.js, and no packages.
"use strict";

const readline = require("node:readline");
const util = require("node:util");

const MAX_PRINTED = 2000;

/** Answers each call on standard input with one line on standard output. */
function run(Replica) {
  globalThis.Date = class extends Date {
    constructor(...parts) {
      super(...(parts.length > 0 ? parts : [Date.now()]));
    }
  };
  globalThis.setTimeout = globalThis.setInterval = () => {
    throw new Error("a replica cannot start a timer, so do that work in onTick");
  };
  readline.createInterface({ input: process.stdin }).on("line", (line) => {
    process.stdout.write(JSON.stringify(answer(Replica, JSON.parse(line))) + "\n");
  });
}

function answer(Replica, call) {
  let printed = "";
  console.log = console.info = console.debug = console.warn = console.error = (...parts) => {
    printed = (printed + util.format(...parts) + "\n").slice(0, MAX_PRINTED);
  };
  Math.random = randomNumbers(call.seed);
  Date.now = () => call.now * 1000;
  performance.now = () => call.monotonic * 1000;

  try {
    const result = perform(Replica, call);
    return { ...result, printed };
  } catch (error) {
    return { error: { text: String(error), at: locate(error) }, printed };
  }
}

function perform(Replica, call) {
  const send = [];
  const reply = [];
  const node = {
    name: call.name,
    peers: call.peers,
    now: () => call.now,
    send: (peer, message) => void send.push({ to: String(peer), body: pack(message ?? null) }),
    reply: (request, value) => void reply.push({ id: request.id, value: asValue(value) }),
  };

  const replica = call.event === "start" ? new Replica(node) : unpack(Replica, call.state);
  switch (call.event) {
    case "read":
      replica.onRead(node, call.request);
      break;
    case "write":
      replica.onWrite(node, call.request);
      break;
    case "message":
      replica.onMessage(node, call.sender, JSON.parse(call.body));
      break;
    case "tick":
      replica.onTick(node);
      break;
  }

  const state = pack(replica);
  const shows = Object.fromEntries(call.keys.map((key) => [key, asValue(replica.shows(key))]));
  return { state, shows, send, reply, status: statusOf(replica) };
}

/** Returns the result of status(), or a property of that name. An error in it is no failure. */
function statusOf(replica) {
  try {
    const status = typeof replica.status === "function" ? replica.status() : replica.status;
    return asValue(status) ?? undefined;
  } catch (error) {
    return `status(): ${error}`;
  }
}

/** Returns `data` as JSON, and refuses what JSON would silently lose. */
function pack(data) {
  return JSON.stringify(data, (name, value) => {
    if (value instanceof Map || value instanceof Set || typeof value === "function") {
      throw new TypeError(`${name || "the message"} is a Map, a Set or a function, so use an object or an array`);
    }
    return value;
  });
}

function unpack(Replica, state) {
  return Object.assign(Object.create(Replica.prototype), JSON.parse(state));
}

/** Anything but a string is no client's value, which laggard then reports. */
function asValue(value) {
  if (value === undefined || value === null) return null;
  return typeof value === "string" ? value : util.inspect(value);
}

/** Returns the innermost line of the replica's own file in the stack of `error`. */
function locate(error) {
  const file = `${require.main.filename}:`;
  const frame = String(error?.stack).split("\n").find((line) => line.includes(file));
  const position = frame?.match(/:(\d+):\d+\)?$/);
  return position ? { line: Number(position[1]) } : null;
}

/** Returns a generator of numbers from 0 to 1. It is linear congruential, which is enough here. */
function randomNumbers(seed) {
  let state = seed;
  return () => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return state / 2 ** 32;
  };
}

module.exports = { run };
