title: As in Squid, a slow fill does not replace a newer entry
system: postgres
cache: {fill: if_newer, load_from: primary}
network: {latency: 1ms}
clients: [{name: ann}, {name: ben}]
data: {page: old}
script:
  - cache: {do: delay, message: fill, by: 1s}
  - read: {by: ben, key: page}
  - write: {by: ann, key: page, value: new}
  - {read: {by: ann, key: page}, after: 100ms, claim: {read: last, returns: new}}
  - {read: {by: ann, key: page}, after: 2s, claim: {read: last, returns: new}}
