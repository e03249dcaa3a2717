# The problems after `laggard lesson clocks`. docs/problems.md describes their form.

- title: Which values stay?
  vary:
    lag: {from: 250, to: 1150, step: 100}
    second: {from: 200, to: 900, step: 100}
    third: {from: $(second + 200), to: $(second + 900), step: 100}
  ask: >
    A store keeps concurrent values as siblings. Each message takes $lag ms. Each client reads its own replica, and at once writes there:
    Ann red at 0 ms, Ben green at $second ms, and Cleo plum at $third ms. Which values stay in the end?
  preset:
    cluster: {replicas: [oslo, lima, rome], conflicts: siblings}
    network: {latency: $(lag)ms}
    clients: [{name: ann, at: oslo}, {name: ben, at: lima}, {name: cleo, at: rome}]
    data: {color: blue}
  then:
    - for: write
      in: [{by: ann, value: red, ms: 0}, {by: ben, value: green, ms: $second}, {by: cleo, value: plum, ms: $third}]
      do:
        - {at: $(write.ms)ms, read: {by: $write.by, key: color}}
        - write: {by: $write.by, key: color, value: $write.value}
    - until: converged
    - {pause: 10ms, show: version_vectors}
  outcome:
    - choice: only plum
      when: {replica: oslo, key: color, holds: plum}
      say: Only plum. Both other writes had reached Cleo's replica, so their vectors are nowhere higher than plum's.
    - choice: green and plum
      when: {replica: oslo, key: color, siblings: [green, plum]}
      say: Green and plum. Red had reached Cleo's replica, so it is before plum. Green had not, so it is concurrent with plum.
    - choice: all three
      when: {replica: oslo, key: color, siblings: 3}
      say: All three. No write had reached another writer's replica in time, so each vector is higher than the others somewhere.
