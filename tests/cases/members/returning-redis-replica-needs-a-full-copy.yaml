title: A Redis replica that returns needs a full copy, even if nothing was written
system: redis
network: {latency: 1ms}
data: {x: old}
script:
  - remove_replica: b
  - add_replica: b
  - {until: settled, claim: {elapsed: 5s}}
