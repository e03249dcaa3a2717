# The problems after `laggard lesson why`. docs/problems.md describes their form.

- title: Enough replicas
  vary:
    serviced:
      - {machines: 0, words: never switches a machine off}
      - {machines: 1, words: switches off 1 machine at a time}
      - {machines: 2, words: switches off 2 machines at a time}
    failing: {from: 1, to: 2}
    price: {from: 11, to: 49}
  ask: >
    A shop $serviced.words for maintenance. Of the machines that are switched on, at most $failing may be
    broken at once. What is the least number of replicas with which Ann can always read the price at one of them?
  least: {setting: {from: 2, to: 5}, choice: $setting}
  search:
    all: {first: $setting, of: [oslo, lima, rome, bern, cork]}
    down: {at_most: $(serviced.machines + failing), of: $all}
    up: {all: $all, except: $down}
    # Ann asks a replica that is up, if there is one.
    tried: {all: [$up, $down]}
  preset:
    cluster: {replicas: $all, replication: {leaderless: {n: $setting}}}
    clients: [{name: ann}]
    data: {price: $price}
  then:
    - {for: replica, in: $down, do: [crash: $replica, pause: 300ms]}
    - read: {at: $tried.1, key: price}
  test:
    that: {read: last, outcome: ok}
    holds: With $down.count of $setting down, one replica is left, and Ann reads $price.
    fails: With $down.count of $setting down, no replica is left, and Ann gets an error.
    cases: sets of failures
  rule: A store needs one more replica than the number of machines that may be down at the same time. Here that is $serviced.machines + $failing + 1 = $(serviced.machines + failing + 1).
