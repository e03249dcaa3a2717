# yaml-language-server: $schema=../../crates/laggard-preset/preset.schema.json
#
# `laggard lesson histories`: the class judges what clients saw; the checkers behind `V` and `laggard judge` answer.
# (Herlihy and Wing 1990; Lamport 1979; Ahamad et al. 1995; Lipton and Sandberg 1988.)

title: Judge a history
about: You will see records of what Ann, Ben and Cleo wrote and read. Could a single copy of the data have given those answers?
retells:
  - source: Herlihy and Wing, Linearizability, 1990
    example: histories of a register
lesson:
  minutes: 7
  predict: the strongest consistency model that a history of reads and writes satisfies
  terms: [history, model, linearizable, sequential consistency, causal, PRAM]
  rule: From strong to weak, the models are linearizable, sequential, causal and PRAM. A history that fits one model also fits the weaker ones.
  beyond: >-
    A history can disprove a store's guarantee, but never prove it.
    To check a history of your own, run: laggard judge 'P1: W(x)a / P2: R(x)a'
  problems: [histories]

cluster: {replicas: [oslo, lima, rome]}
network:
  latency: 400ms
  links: [{from: oslo, to: rome, latency: 1s}]
clients: [{name: ann, at: oslo}, {name: ben, at: lima}, {name: cleo, at: rome}]
data: {x: 0, "y": 0, p: 0, q: 0, post: none, reply: none}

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
  - say: A history lists every request and its response. A consistency model says which histories are allowed, and a stronger model allows fewer.
    claim: {replica: rome, key: x, holds: 1}
  - say: A history is linearizable if a single copy could have given its answers, with each operation taking effect at some moment within its bar.
    claim: {all: [{history: linearizable, keys: [x]}, {read: last, returns: 1}]}
  - say: Sequential consistency ignores real time. One order of all operations must explain every read, and keep each client's own order.
    claim: {all: [{history: sequential, keys: [x]}, {read: last, by: ben, outcome: ok}]}
  - set: {write: one}
  - pause: 400ms
  - write: {by: ann, key: "y", value: 1}
  - pause: 200ms
  - read: {by: ben, key: "y"}
    claim: {read: last, returns: 0}
  - predict: In one history, Ann writes y = 1 and gets an OK. After that, Ben reads y = 0. Which is the strongest model that fits?
    choices: {a: linearizable, b: sequential, c: neither}
    note: Some students choose c, because the read is stale. Ask whether anything but real time puts the write before the read.
  - judge:
      a: {history: linearizable, keys: ["y"]}
      b: {history: sequential, keys: ["y"]}
      c: {not: {history: sequential, keys: ["y"]}}
    answer: b
  - say: Sequential, but not linearizable. Ben's stale read can be put before Ann's write, although it began after her write had ended.
    claim: {all: [{history: sequential, keys: ["y"]}, {not: {history: linearizable, keys: ["y"]}}, {replica: oslo, key: "y", holds: 1}]}
  - say: The causal model lets clients see different orders. In each order, an operation must follow all that its client had written or read before.
    claim: {all: [{history: causal, keys: ["y"]}, {read: last, stale: true}]}
  - until: converged
  - write: {by: ann, key: p, value: 1}
  - write: {by: ben, key: q, value: 1}
  - pause: 200ms
  - read: {by: ann, key: q}
    claim: {read: last, returns: 0}
  - read: {by: ben, key: p}
    claim: {read: last, returns: 0}
  - predict: In another one, Ann writes p = 1 and then reads q = 0. Meanwhile, Ben writes q = 1 and then reads p = 0. Which is the strongest model that fits?
    choices: {a: sequential, b: causal, c: neither}
    note: Many students choose a, because each key alone looks like the previous history. Ask them to put all four operations in one order.
  - judge:
      a: {history: sequential, keys: [p, q]}
      b: {history: causal, keys: [p, q]}
      c: {not: {history: causal, keys: [p, q]}}
    answer: b
  - say: Causal, but not sequential. The stale reads need opposite orders of the writes. The causal model allows that for independent writes.
    claim: {all: [{history: causal, keys: [p, q]}, {not: {history: sequential, keys: [p, q]}}]}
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
  - predict: In the last history, Ann posts "lost my cat". Ben reads it and replies. Cleo reads his reply but finds no post. Which is the strongest model that fits?
    choices: {a: sequential, b: causal, c: neither}
    note: Many students choose b, because this looks like just another stale read. Ask what Cleo had seen before that read.
  - judge:
      a: {history: sequential, keys: [post, reply]}
      b: {history: causal, keys: [post, reply]}
      c: {not: {history: causal, keys: [post, reply]}}
    answer: c
  - say: Neither. Cleo saw Ben's reply, but not the post that Ben had read before he replied, so the history is not even causal.
    claim: {not: {history: causal, keys: [post, reply]}}
  - say: This history fits only PRAM, which just keeps each client's own order. Post and reply have different writers, so either may come first.
    claim: {all: [{history: pram, keys: [post, reply]}, {not: {history: causal, keys: [post, reply]}}]}

expect: [converged]
