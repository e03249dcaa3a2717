title: As in Varnish, a reader joins a fill that began before the write
system: postgres
cache: {single_flight: true, load_from: primary}
network: {latency: 1ms}
clients: [{name: ann}, {name: ben}]
data: {page: old}
script:
  - cache: {do: delay, message: fill, by: 1s}
  - read: {by: ben, key: page}
  - write: {by: ann, key: page, value: new}
  - {read: {by: ann, key: page}, after: 100ms, claim: {read: last, returns: old}}
  - {read: {by: ann, key: page}, after: 2s, claim: {read: last, returns: old}}
