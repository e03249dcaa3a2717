title: As in nginx, an old page and a "not found" stay until the TTL ends
system: postgres
cache: {on_write: nothing, ttl: 10s, load_from: primary}
network: {latency: 1ms}
clients: [{name: ann}]
data: {page: old}
script:
  - read: {key: page}
  - read: {key: draft}
  - write: {key: page, value: new}
  - write: {key: draft, value: new}
  - {read: {key: page}, at: 9s, claim: {read: last, returns: old}}
  - {read: {key: draft}, claim: {read: last, returns: ~}}
  - {read: {key: page}, at: 11s, claim: {read: last, returns: new}}
  - {read: {key: draft}, claim: {read: last, returns: new}}
