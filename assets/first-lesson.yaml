# A lesson for `laggard`.
#
#   Watch it; n goes on, N back:         laggard my-lesson.yaml
#   Is every word of it true?            laggard check my-lesson.yaml
#   Your notes, in a second terminal:    laggard notes

title: The photo that was not there
about: Mia changes her photo, and Leo looks at once. Which photo does he see?
lesson:
  minutes: 3
  # The last page says "You can predict", and then this.
  predict: what somebody elsewhere reads right after a write
  # What to remember, in a line or two.
  rule: A replica answers with what it has. It does not know what was just written elsewhere.

# Each replica holds everything and answers by itself. A write at one reaches the other a second later.
cluster: {replicas: [madrid, quito]}
network: {latency: 1s}
clients: [{name: mia, at: madrid}, {name: leo, at: quito}]
data: {photo: cat}

# Step after step. `n` goes on to the next `say` or `predict`; what stands between happens by itself.
script:
  - say: Mia's photo shows a cat. Madrid and Quito both have it.
    # What must be true at this moment. `check` lets the run judge it.
    claim: {replica: madrid, key: photo, holds: cat}
    # Only you see this, by `laggard notes`.
    note: Ask who has ever changed a photo and still saw the old one.
  - write: {by: mia, key: photo, value: dog}
  # The class answers by hand or by phone, before the run does.
  - predict: Mia has just put a dog there. Leo looks in Quito, right now. What does he see?
    choices: {a: cat, b: dog}
    note: Most say b. Let one of them say why before you press Enter.
  - read: {by: leo, key: photo}
    answer: a
  - say: The cat. The message from Madrid has not arrived yet.
    claim: {read: last, stale: true}
  - until: converged
  - say: Now Quito has the dog, too. Nobody had to do anything but wait.
    claim: {replica: quito, key: photo, holds: dog}

# What must be true in the end, when everything has come to rest.
expect: [converged, {stale_reads: 1}]

# Copy what you need from this second preset. It has levels, a fault, data types and claims.
#
#   title: What else a preset can say
#   cluster:
#     replicas: [oslo, lima, rome]           # or {name: rome, clock: {skew: 5s}}
#     conflicts: last_write_wins             # or siblings (leave it out under a primary)
#     replication:                           # or {primary: {at: oslo, acks: 1, failover: {after: 5s}}}
#       leaderless: {n: all, write: 2, read: quorum, read_repair: blocking, anti_entropy: after_fault}
#   network:
#     latency: 80ms                          # or {median: 20ms, p99: 200ms}
#     links: [{between: [oslo, rome], latency: 300ms}]
#   clients: [{name: ann, at: oslo, guarantees: [read_your_writes]}, {name: ben, at: rome}]
#   data: {photo: cat, likes: {counter: 0}, cart: {set: [tea]}}
#   script:
#     - partition: [[oslo, lima], [rome]]    # or crash: rome
#     - write: {by: ann, key: photo, value: dog}
#     - increment: {by: ann, key: likes}
#     - add: {by: ann, key: cart, value: jam}
#     - pause: 2s                            # A step takes no time, so a fault needs a pause.
#     - read: {by: ben, key: photo, level: one}
#       claim: {read: last, returns: cat}
#     - heal: all                            # or restart: rome
#     - until: converged
#     - read: {by: ann, at: rome, key: likes}
#       claim: {read: last, returns: 1}
#   expect: [converged, {lost_writes: 0}, {upholds: read_your_writes}, {not: {history: linearizable}}]
