title: As in Apache, a slow fill replaces a newer entry
system: postgres
cache: {on_write: delete, load_from: primary}
network: {latency: 1ms}
clients: [{name: ann}, {name: ben}]
data: {page: old}
script:
  - cache: {do: delay, message: fill, by: 1s}
  - read: {by: ben, key: page}
  - write: {by: ann, key: page, value: new}
  - {read: {by: ann, key: page}, after: 100ms, claim: {read: last, returns: new}}
  - {read: {by: ann, key: page}, after: 2s, claim: {read: last, returns: old}}
