title: Everything
key: cart
cluster:
  replicas:
    - a
    - {name: b, zone: eu, clock: {skew: -250ms, drift: +200ppm}}
  replication: {leaderless: {n: 2, write: quorum, read: all, replicate: gossip, timeout: 2s, anti_entropy: off}}
  conflicts: siblings
  versions: {kind: vector, truncate_at: 10}
network:
  latency: {mixture: [{weight: 90%, of: 1ms}, {weight: 10%, of: {exponential: {mean: 50ms}}}]}
  loss: 0.5%
  duplicate: 0
  reorder: false
  links:
    - {from: a, to: b, latency: {uniform: {min: 0, max: 2ms}}}
    - {between: [a, b], latency: {normal: {mean: 5ms, deviation: 1ms}}, loss: 100%}
    - {from: b, to: a, latency: {lognormal: {median: 5ms, sigma: 0.5}}}
    - {from: b, to: a, latency: {pareto: {scale: 5ms, shape: 2}}}
    - {from: b, to: a, latency: {empirical: {samples: [1ms, 2ms]}}}
    - {from: b, to: a, latency: {empirical: {quantiles: [{at: 50%, is: 3ms}, {at: 100%, is: 9ms}]}}}
    - {from: b, to: a, latency: {fixed: 0}}
clients: [{name: you, level: 2, timeout: 1s, guarantees: []}]
data: {cart: 7, note: 'x', likes: {counter: 0}, visits: {g_counter: 3}, bag: {set: [pen, 2]}, colour: {register: blue, policy: siblings}}
workload: {rate: 50/s, reads: 50%, keys: 10, skew: 0.99, stop: 10s}
keys: [cart]
tab: metrics
script:
  - {at: 1s, write: {key: cart, value: 1, context: none, stamp: -5ms, level: two}}
  - {after: 20ms, read: {by: you, at: b, key: cart, level: 1}}
  - {when: {in_flight: 0}, within: 3s, delete: {key: cart}}
  - increment: {by: you, key: visits, level: all}
  - decrement: {at: b, key: likes, amount: 2}
  - add: {key: bag, value: cup}
  - remove: {key: bag, value: 2}
  - isolate: a
  - partition: {from: a, to: b, name: one-way}
  - heal: one-way
  - join: {name: ann, at: b, guarantees: [read_your_writes]}
  - leave: ann
  - new_key: basket
  - {at: 9s, step: 812, message: {number: 3, do: delay, by: 2s}}
  - {at: 9s, step: 812, partition: {around: a}}
  - heal: "#1"
  - set: {latency_percent: 250, timeout: 3s, client: you, at: b}
  - crash: a
  - restart: a
  - freeze: a
  - thaw: a
  - skew: {replica: a, by: -2s}
  - set: {link: {between: [a, b]}, latency: 2ms, loss: 5%, duplicate: 1%, reorder: true}
  - set: {n: 1, write: one, read: one, anti_entropy: {every: 1s, fan_out: 2}}
  - workload: stop
  - traffic: {level: light, values: [green, red]}
  - traffic: off
  - {note: n, show: merge, claim: diverged}
  - {say: s, phones: votes}
  - goal: g
  - hint: h
  - pause: 0
  - until: {not: {any: [settled, {elapsed: {at_least: 5s}}]}}
expect:
  - {read: last, returns: ~}
  - {read: last, stale: {versions: {at_most: 2}}}
  - {read: last, stale: true}
  - {replica: a, key: cart, lacks: 3}
  - {replica: a, key: cart, siblings: 2}
  - stale_reads: {at_least: 1, at_most: 3}
  - {violated: monotonic_reads, by: you}
  - refused: 0
  - available: 99.9%
  - time_to_consistency: {p99: 300ms}
  - converged: {}
