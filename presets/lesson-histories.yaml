# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson histories`: the class judges what clients saw; the checkers behind `V` and `laggard judge` answer.
# (Herlihy and Wing 1990; Ahamad et al. 1995.)

title: Judge a history
about: Four times you see what clients wrote and read. Is it linearizable, only causal, or neither?
lesson:
  minutes: 7
  predict: the strongest consistency model that a history of reads and writes satisfies
  terms: [history, model, linearizable, causal]
  rule: A linearizable history respects real time, and a causal one only what each client had seen. Every linearizable history is also causal.
  beyond: One good history proves nothing about a store. One bad history is enough to refute its promise.
  problems: [histories]

cluster: {replicas: [oslo, lima, rome]}
network:
  latency: 400ms
  links: [{from: oslo, to: rome, latency: 1s}]
clients: [{name: ann, at: oslo}, {name: ben, at: lima}, {name: cleo, at: rome}]
data: {x: 0, "y": 0, z: 0, post: none, reply: none}

script:
  - set: {write: all}
  - write: {by: ann, key: x, value: 1}
    show: operations
  - pause: 200ms
  - read: {by: ben, key: x}
    claim: {read: last, returns: 0}
  - until: {write: last, outcome: ok}
    claim: {write: last, took: {at_least: 1400ms, at_most: 1400ms}}
  - pause: 200ms
  - read: {by: cleo, key: x}
    claim: {read: last, returns: 1}
  - say: A history lists all requests and their answers. A consistency model says which histories are allowed. A stronger model allows fewer.
    claim: {replica: rome, key: x, holds: 1}
  - say: Linearizable means that one copy could have given these answers, if each operation took effect between its request and its answer.
    claim: {replica: oslo, key: x, holds: 1}
  - say: Causal is weaker, and ignores time. A client keeps what it has seen. With a write, it also sees all that its writer wrote or read before.
    claim: {replica: lima, key: x, holds: 1}
  - predict: Ann writes x = 1 at 0 s and gets her OK at 1.4 s. Ben reads 0 at 0.2 s. Cleo reads 1 at 1.6 s. Which is the strongest model that fits?
    choices: {a: linearizable, b: causal, c: neither}
    note: Many say b, because Ben read after Ann began. Ask at which moment her write took effect.
  - judge: {a: {history: linearizable}, b: {history: causal}, c: {not: {history: causal}}}
    answer: a
  - say: Linearizable. A write takes effect at some moment between its request and its OK. Any moment in Ann's bar after Ben's read fits.
    claim: {history: linearizable}
  - set: {write: one}
  - pause: 400ms
  - write: {by: ann, key: x, value: 2}
  - pause: 200ms
  - read: {by: ben, key: x}
    claim: {read: last, returns: 1}
  - predict: Next, Ann writes 2 and gets an OK. After that, Ben reads 1. Which is the strongest model now?
    choices: {a: linearizable, b: causal, c: neither}
    note: Some say c, because the read is stale. Ask what Ben had seen of the 2.
  - judge: {a: {history: linearizable}, b: {history: causal}, c: {not: {history: causal}}}
    answer: b
  - say: Causal. One copy would have answered 2. But Ben has seen nothing that depends on the 2, so he may miss it.
    claim: {all: [{history: causal}, {not: {history: linearizable}}]}
  - until: converged
  - write: {by: ann, key: "y", value: 1}
  - write: {by: ben, key: z, value: 1}
  - pause: 200ms
  - read: {by: ann, key: z}
    claim: {read: last, returns: 0}
  - read: {by: ben, key: "y"}
    claim: {read: last, returns: 0}
  - predict: Ann writes y = 1, and then reads z = 0. Meanwhile Ben writes z = 1, and then reads y = 0. Which model now?
    choices: {a: linearizable, b: causal, c: neither}
    note: Many say c, because no single order explains both. Causal does not ask for a single order.
  - judge: {a: {history: linearizable}, b: {history: causal}, c: {not: {history: causal}}}
    answer: b
  - say: Still causal. The two writes are concurrent, so each client may see them in an order of its own.
    claim: {all: [{history: causal}, {not: {history: sequential}}]}
  - until: converged
  - write: {by: ann, key: post, value: lost my cat}
  - pause: 450ms
  - read: {by: ben, key: post}
    claim: {read: last, returns: lost my cat}
  - write: {by: ben, key: reply, value: how sad}
  - pause: 450ms
  - read: {by: cleo, key: reply}
    claim: {read: last, returns: how sad}
  - read: {by: cleo, key: post}
    claim: {read: last, returns: none}
  - predict: Ann posts "lost my cat". Ben reads it and replies. Cleo reads his reply, and then finds no post. Which model now?
    choices: {a: linearizable, b: causal, c: neither}
    note: Many say b, because it is only one more stale read. Ask what Cleo had seen before it.
  - judge: {a: {history: linearizable}, b: {history: causal}, c: {not: {history: causal}}}
    answer: c
  - say: Neither. Cleo saw Ben's reply without the post that Ben had read before it, so the history is not even causal.
    claim: {not: {history: causal}}

expect: [converged]
