title: "Bitcoin, 2013: the longer chain wins"
about: >-
  Each write adds a block to a chain, and everybody trusts the longest chain. pool1 and pool2 will take turns to add five blocks.
  The first contains Ann's payment. The old version rejects their chain, and adds two blocks without the payment to its own.
play:
  goal: Let pool1 confirm Ann's payment. Then make the shop read "unpaid".
  reached: {all: [{write: last, by: ann, outcome: ok}, {read: last, returns: unpaid}, {replica: store, key: chain, holds: unpaid}]}
  moves: 2
  least: 2
  allow: [{do: crash, at: [pool1, pool2], say: "Stop {}: it adds no more blocks"}]
  turns: [story]
  hints:
    - The old chain gets two blocks. The chain with the payment must stay shorter.
    - Either pool on its own adds enough blocks to stay ahead.
    - Let Ann's block pass. Then stop both pools before they add another.
  debrief: |
    The old chain ended up longer, so the shop trusts it. The block with Ann's payment no longer counts. No setting can make a block final.
    In March 2013, version 0.8 accepted a block that some older nodes rejected. Two pools went back to 0.7, whose chain then took the lead. At least one large payment was spent twice.
    In this level the pools simply stop, and lost messages represent the rejection. The longer history wins, as in CouchDB, with a hash to break ties. In Bitcoin, the most work wins.
  never_promised: that a block is final.
  source: BIP 50, "March 2013 Chain Fork Post-Mortem", github.com/bitcoin/bips
seed: 1
system: couchdb
cluster:
  replicas: [{name: pool1, zone: new}, {name: pool2, zone: new}, {name: store, zone: new}, old]
network: {latency: 50ms, links: [{from: new, to: old, loss: 100%}]}
clients: [{name: ann, at: pool1}, {name: miner1, at: pool1}, {name: miner2, at: pool2}, {name: miner3, at: old}, {name: shop, at: store}]
data: {chain: start}
script:
  - write: {by: ann, key: chain, value: paid}
  - pause: 1s
  - read: {by: shop, key: chain}
  - write: {by: miner2, key: chain, value: paid}
  - pause: 1s
  - write: {by: miner1, key: chain, value: paid}
  - pause: 1s
  - write: {by: miner2, key: chain, value: paid}
  - pause: 1s
  - write: {by: miner1, key: chain, value: paid}
  - pause: 1s
  - write: {by: miner3, key: chain, value: unpaid}
  - pause: 1s
  - write: {by: miner3, key: chain, value: unpaid}
  - pause: 2s
  - read: {by: shop, key: chain}
expect: [{read: last, returns: paid}]
