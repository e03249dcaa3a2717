title: The replicas go on while a client is isolated
clients: [{name: ann}, {name: ben, at: b}]
data: {x: old}
script:
  - isolate: ann
  - write: {by: ben, key: x, value: new}
  - {read: {by: ann, key: x}, claim: {all: [{timed_out: 1}, converged]}}
  - heal: ann
  - {read: {by: ann, key: x}, claim: {read: last, returns: new}}
