title: Redis with Sentinel
reference: "Redis 7: redis.conf and sentinel.conf as shipped"
presets: [redis-failover, redis-after-the-heal, redis-wait]

cluster:
  replication:
    primary:
      dialect: redis              # manual, REPLICAOF: a server keeps its primary until it is given another
      acks: 0                     # manual, Replication: asynchronous; the primary does not wait for its replicas
      backlog: 1MiB               # redis.conf: repl-backlog-size 1mb
      ack_every: 1s               # redis.conf, min-replicas-max-lag: replicas are usually heard from every second
      min_replicas: 0             # redis.conf: min-replicas-to-write 0
      max_lag: 10s                # redis.conf: min-replicas-max-lag 10
      reads_from: any             # manual, Replication: replicas serve reads
      cut_off: answer             # redis.conf: replica-serve-stale-data yes
      sync_delay: 5s              # redis.conf: repl-diskless-sync-delay 5
      writes_elsewhere: refuse    # redis.conf: replica-read-only yes
      failover:
        after: 30s                # sentinel.conf: down-after-milliseconds 30000
        quorum: 2                 # sentinel.conf: monitor mymaster … 2
      durability: {snapshot: 1h}  # redis.conf: save 3600 1 (that for 100 and 10000 changes sooner is left out); appendonly no
      timeout: 2s                 # chosen here: clients choose
