# yaml-language-server: $schema=../../crates/laggard-preset/preset.schema.json
#
# `laggard lesson histories`: the class judges what clients saw; the checkers behind `V` and `laggard judge` answer.
# (Herlihy and Wing 1990; Ahamad et al. 1995.)

title: Judge a history
about: You will see four records of what Ann, Ben and Cleo wrote and read. Could a single copy of the data have given those answers?
lesson:
  minutes: 7
  predict: the strongest consistency model that a history of reads and writes satisfies
  terms: [history, model, linearizable, causal]
  rule: A linearizable history respects the order of operations in real time. A causal history only respects what each client had seen. Every linearizable history is also causal.
  beyond: One correct history proves nothing about a store, but one incorrect history is enough to disprove its guarantee.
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
  - say: A history is linearizable if a single copy could have given these answers, with each operation taking effect at some moment within its bar.
    claim: {replica: oslo, key: x, holds: 1}
  - say: The causal model is weaker. Once a client has made or seen a write, it must keep seeing it, and all that the writer had written or read.
    claim: {replica: lima, key: x, holds: 1}
  - predict: Ann writes x = 1. Ben reads 0 before she gets her OK, and Cleo reads 1 after it. Which is the strongest model that fits?
    claim: {all: [{read: last, returns: 1}, {read: last, by: ben, outcome: ok}, {stale_reads: 0}]}
    choices: {a: linearizable, b: causal, c: neither}
    note: Many students choose b, because Ben read after Ann had started. Ask at which moment her write took effect.
  - judge:
      a: {history: linearizable, keys: [x]}
      b: {history: causal, keys: [x]}
      c: {not: {history: causal, keys: [x]}}
    answer: a
  - say: Linearizable. Ann's bar continues after Ben's read has ended, so her write could have taken effect after his read and before Cleo's.
    claim: {history: linearizable, keys: [x]}
  - set: {write: one}
  - pause: 400ms
  - write: {by: ann, key: "y", value: 1}
  - pause: 200ms
  - read: {by: ben, key: "y"}
    claim: {read: last, returns: 0}
  - predict: Here is a new history. Ann writes y = 1 and gets an OK. After that, Ben reads y = 0. Which is the strongest model that fits?
    choices: {a: linearizable, b: causal, c: neither}
    note: Some students choose c, because the read is stale. Ask whether Ben had seen anything that depends on the write.
  - judge:
      a: {history: linearizable, keys: ["y"]}
      b: {history: causal, keys: ["y"]}
      c: {not: {history: causal, keys: ["y"]}}
    answer: b
  - say: Causal. Ben's read is stale, as a single copy would have returned 1. But he has seen nothing that depends on the write, so he may miss it.
    claim: {all: [{history: causal, keys: ["y"]}, {not: {history: linearizable, keys: ["y"]}}, {replica: oslo, key: "y", holds: 1}]}
  - until: converged
  - write: {by: ann, key: p, value: 1}
  - write: {by: ben, key: q, value: 1}
  - pause: 200ms
  - read: {by: ann, key: q}
    claim: {read: last, returns: 0}
  - read: {by: ben, key: p}
    claim: {read: last, returns: 0}
  - predict: In a third history, Ann writes p = 1 and then reads q = 0. Meanwhile, Ben writes q = 1 and then reads p = 0. Which is the strongest model that fits?
    choices: {a: linearizable, b: causal, c: neither}
    note: Many students choose c, because no single order explains both reads. The causal model does not require a single order.
  - judge:
      a: {history: linearizable, keys: [p, q]}
      b: {history: causal, keys: [p, q]}
      c: {not: {history: causal, keys: [p, q]}}
    answer: b
  - say: Causal. No single order of the writes explains both stale reads. But the writes are concurrent, so each client may see its own order.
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
    choices: {a: linearizable, b: causal, c: neither}
    note: Many students choose b, because this looks like just another stale read. Ask what Cleo had seen before that read.
  - judge:
      a: {history: linearizable, keys: [post, reply]}
      b: {history: causal, keys: [post, reply]}
      c: {not: {history: causal, keys: [post, reply]}}
    answer: c
  - say: Neither. Cleo saw Ben's reply, but not the post that Ben had read before he replied, so the history is not even causal.
    claim: {not: {history: causal, keys: [post, reply]}}

expect: [converged]
