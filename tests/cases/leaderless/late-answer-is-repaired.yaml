title: A replica whose answer comes after the client has its result is still repaired
cluster: {replication: {leaderless: {read: quorum, asks: all, read_repair: async}}}
network: {links: [{between: [a, c], latency: 700ms}]}
script:
  - isolate: a
  - write: {at: a, key: x, value: new}
  - {heal: all, after: 1s}
  - read: {at: a, key: x}
    claim: {all: [{read: last, returns: new}, {read: last, took: {at_most: 300ms}}, diverged]}
  - pause: 3s
expect: [converged, settled]
