title: A cluster is not settled while a write waits for the cache, because the writer will give up and commit
network: {latency: 10ms}
cache: {on_write: delete_first}
data: {x: old}
script:
  - cache: {do: hold, message: invalidation}
  - write: {at: a, key: x, value: new}
  - {pause: 500ms, claim: {not: settled}}
  - {until: settled, claim: {replica: b, key: x, holds: new}}
