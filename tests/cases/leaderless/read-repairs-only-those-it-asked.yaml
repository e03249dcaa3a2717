title: A read repairs only the replicas that it has asked
cluster: {replicas: 5, replication: {leaderless: {n: 5, asks: exactly, read_repair: blocking}}}
script:
  - isolate: a
  - write: {at: a, key: x, value: new}
  - {heal: all, after: 500ms}
  - read: {at: a, key: x, level: one}
  - pause: 1s
    claim:
      all:
        - {replica: b, key: x, holds: null}
        - {replica: c, key: x, holds: null}
        - {replica: d, key: x, holds: null}
        - {replica: e, key: x, holds: null}
  - read: {at: a, key: x, level: quorum}
  - pause: 1s
    claim:
      all:
        - {replica: b, key: x, holds: new}
        - {replica: c, key: x, holds: new}
        - {replica: d, key: x, holds: null}
        - {replica: e, key: x, holds: null}
  - read: {at: a, key: x, level: all}
    claim: converged
