title: A cache that returns empty has no old value
cluster: {replicas: 1}
cache: {flush_on_restart: true}
data: {price: 10}
script:
  - read: {key: price}
  - {cache: {do: stop}, after: 1s}
  - {write: {key: price, value: 12}, after: 1s}
  - {read: {key: price}, after: 1s}
  - {pause: 1s, claim: {read: last, returns: 12}}
  - {cache: {do: restart}, after: 10s}
  - {read: {key: price}, after: 1s}
expect: [{write: last, outcome: ok}, {read: last, returns: 12}]
