# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# A note is edited on a phone and on a laptop, both offline. CouchDB and PouchDB use no clocks. Every
# database picks the same winner by a fixed rule, shows only that one, and silently keeps the loser.

title: "CouchDB: the note that would not go away"
about: CouchDB uses no clock. An edit beats a delete, a longer history beats a shorter one, and the loser stays until it is deleted.
seed: 3
system: couchdb

cluster:
  replicas: [phone, laptop, server]

network: {latency: 200ms}

clients:
  - {name: ann, at: phone}
  - {name: ben, at: laptop}
  - {name: web, at: server}

data: {note: milk}

script:
  - partition: [[phone], [laptop], [server]]
  - say: A note with a shopping list is stored on Ann's phone, Ben's laptop and a server. The phone and the laptop are offline.
    claim: {replica: server, key: note, holds: milk}
  - write: {by: ben, key: note, value: eggs}
  - write: {by: ben, key: note, value: tea}
  - delete: {by: ben, key: note}
  - write: {by: ann, key: note, value: bread}
  - pause: 1s
  - say: Ben edits the note twice and then deletes it. Ann edits it once, and writes bread.
    claim: {all: [{replica: laptop, key: note, holds: null}, {replica: phone, key: note, holds: bread}]}
  - predict: Both devices will come back online. What will Ben find then?
    choices: {a: null, b: bread}
  - heal: all
  - until: converged
  - read: {by: ben, key: note}
    answer: b
  - say: The note is back. An edit beats a delete, no matter how many edits came before the delete.
    claim: {replica: laptop, key: note, holds: bread}
  - partition: [[phone], [laptop], [server]]
    act: Two edits against one
  - write: {by: ann, key: note, value: jam}
  - write: {by: ben, key: note, value: rice}
  - write: {by: ben, key: note, value: figs}
  - pause: 1s
  - say: Both devices are offline again. Ann writes jam, while Ben writes rice and then figs.
    claim: {all: [{replica: phone, key: note, holds: jam}, {replica: laptop, key: note, holds: figs}]}
  - heal: all
  - until: converged
  - read: {by: ann, key: note}
    claim: {all: [{read: last, returns: figs}, {replica: phone, key: note, siblings: 2}]}
  - say: Ben's figs win, because more edits led to that version. Ann's jam is still stored on every device, but reads do not show it.
    claim: {replica: server, key: note, siblings: 2}
  - predict: Ben will delete the note. What will Ann read then?
    choices: {a: null, b: jam, c: figs}
  - delete: {by: ben, key: note}
    act: Deleting the winner
  - until: converged
  - read: {by: ann, key: note}
    answer: b
  - say: She reads jam. Ben deleted only the winning version, so the losing one took its place. Removing the note takes one more delete.
    claim: {read: last, returns: jam}
  - delete: {by: ann, key: note}
  - until: converged
  - read: {by: ben, key: note}
    claim: {read: last, returns: null}

expect:
  - converged
  - lost_writes: 0
