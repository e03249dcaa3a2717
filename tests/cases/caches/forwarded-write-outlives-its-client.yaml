# Ann's write restores the cached price after she has given up. The entry of the stock stays outdated.
title: An entry is not outdated while a forwarded write of its key is in flight
cluster: {replication: {chain: {}}}
network: {latency: 10ms}
cache: {}
clients: [{name: ann, at: c, cache: none, timeout: 1s}, {name: ben}]
data: {price: 10, stock: 5}
script:
  - read: {by: ben, key: price}
  - read: {by: ben, key: stock}
  - write: {by: ann, key: price, value: 12}
  - write: {by: ann, key: stock, value: 4}
  - {pause: 1s, claim: {outdated_cache_entries: 2}}
  - set: {link: {from: c, to: a}, latency: 5s}
  - write: {by: ann, key: price, value: 10}
  - {pause: 1s, claim: {all: [{write: last, outcome: error}, {replica: a, key: price, holds: 12}, {outdated_cache_entries: 1}]}}
  - pause: 5s
expect: [{replica: c, key: price, holds: 10}, {outdated_cache_entries: 1}]
