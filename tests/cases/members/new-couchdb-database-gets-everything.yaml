title: A new CouchDB database gets every document, and the others keep theirs
system: couchdb
network: {latency: 1ms}
data: {list: milk, note: hello}
script:
  - add_replica: d
  - until: settled
expect:
  - converged
  - {all: [{replica: d, key: list, holds: milk}, {replica: d, key: note, holds: hello}]}
  - {all: [{replica: a, key: list, holds: milk}, {replica: a, key: note, holds: hello}]}
