title: A retried increment counts once if its first attempt is rolled back
system: mongodb
cluster: {replicas: [a, b, c]}
network: {latency: 2ms}
clients: [{name: shop}]
data: {order: open, sold: {counter: 0}}
script:
  - pause: 4s
  - isolate: a
  - increment: {key: sold}
  - until: {write: last, outcome: ok}
  - heal: all
  - pause: 5s
  - {read: {key: sold}, claim: {all: [{read: last, returns: 1}, {lost_writes: 0}]}}
