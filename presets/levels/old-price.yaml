title: The price that stays old
about: >-
  A shop keeps its prices in a database, db, with a cache in front. A read that misses the cache loads the price from db, and fills the cache with it.
  A write commits at db, and then deletes the price from the cache. Ben looks at a price of 10, and then Ann raises it to 12.
play:
  goal: Ann raises the price to 12. Make Cleo read 10 a minute later, with one short delay.
  reached: {all: [{write: last, by: ann, outcome: ok}, {read: last, by: cleo, outcome: stale}, {read: last, returns: 10}]}
  moves: 1
  least: 1
  allow: [{do: delay, by: 3s}]
  turns: [data, messages]
  hints:
    - A late delete still arrives long before Cleo reads. What else can put 10 into the cache?
    - Ben's fill carries 10. Let it arrive after Ann's delete.
  debrief: |
    Ben loaded 10 while that was the price. You delayed his fill, so Ann's delete came first and found nothing to delete.
    Then the fill put 10 into the cache. Nothing removes it until the next write, so a delay of 3 seconds has a lasting effect.
    In a real shop, this can happen whenever the reader's process pauses between its load and its fill.
  never_promised: that a fill is newer than the last delete.
  cures:
    - {say: Delete once more after a second, set: [cache.delete_again_after=1s]}
    - say: Let every entry expire after 10 seconds (a TTL)
      set: [cache.ttl=10s]
      price: The old price is still served for up to 10 seconds, and the database gets more loads.
    - say: Give each miss a lease, which a delete ends, and refuse a fill without it
      set: [cache.fill=lease]
      price: Other readers wait while one reader holds the lease. A lease does not help if loads go to a lagging replica.
cluster: {replicas: [db]}
cache: {latency: 200ms}
clients: [{name: ann, at: db}, {name: ben, at: db}, {name: cleo, at: db}]
data: {price: 10}
script:
  - read: {by: ben, key: price}
  - pause: 1s
  - write: {by: ann, key: price, value: 12}
  - pause: 1min
  - read: {by: cleo, key: price}
expect: [{read: last, returns: 12}]
