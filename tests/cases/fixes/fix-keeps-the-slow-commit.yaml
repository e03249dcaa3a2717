# Only a writer that deletes first sends a commit of its own. Under any other rule, the delay has no effect.
# says: Untested: the fault of the commit
# never says: 1. A delete after the commit
# all cures: 1
title: A slow commit and a slow reader
system: postgres
cluster: {replicas: 1}
cache: {on_write: delete_first}
clients: [{name: logout}, {name: api}]
data: {session: valid}
script:
  - cache: {do: delay, message: commit, by: 200ms}
  - cache: {do: delay, message: fill, by: 300ms}
  - delete: {by: logout, key: session}
  - {read: {by: api, key: session}, after: 50ms}
  - {read: {by: api, key: session}, after: 1min}
expect: [{read: last, returns: valid}]
