# Names from the configuration and the API of real systems, and what stands for them in a preset.
# `ForeignName` in foreign_names.rs describes the fields. Of two equal matches, the earlier one wins.

# Any system

- within: replication
  systems: [cassandra, riak, dynamo, couchdb, none]
  local_names: cassandra scylla scylladb riak dynamo couchdb
  modelled: the settings of this system go under `leaderless`
  example: "cluster: {replication: {leaderless: {n: 3}}}"
- within: replication
  systems: [redis, mongodb, none]
  local_names: redis valkey mongodb mongo
  modelled: the settings of this system go under `primary`
  example: "cluster: {replication: {primary: {timeout: 5s}}}"
- within: replication
  systems: [dynamodb, dynamodb-global, cosmos, none]
  local_names: dynamodb dynamodb_global cosmos cosmosdb
  modelled: the settings of this system go under `multi_region`
  example: "cluster: {replication: {multi_region: {timeout: 5s}}}"
- within: data
  systems: [riak, dynamo, redis, none]
  local_names: type kind value initial
  names: counter crdt crdts data_type data_types pn_counter g_set or_set lww_register mv_register
  modelled: a key's first value under `data` gives it its type
  example: "data: {color: blue, likes: {counter: 0}, cart: {set: [tea]}}"
- within: data
  local_names: "*"
  subject: a value with fields
  unmodelled: a key holds text, a whole number, a counter or a set
  example: "data: {name: Ann, age: 30}"
- within: replicas
  local_names: of replica_of slave_of follows upstream source parent
  names: cascade cascading chained_replication sub_replica
  subject: a replica of a replica
  unmodelled: a preset cannot choose the replica from which another one copies
- within: script
  local_names: expect expected expects returns result should_be should_return
  modelled: a step checks its result with a `claim`, which stands beside the action
  example: "script: [{read: {key: x}, claim: {read: last, returns: 0}}]"
- within: script
  local_names: move move_client switch_replica
  modelled: a `set` step moves a client to another replica, and `at` sends a single operation there
  example: |-
    clients: [ann]
    script: [{set: {client: ann, at: b}}]
- within: script
  local_names: slow slow_link slow_down delay_link
  modelled: a `set` step changes the latency of one link
  example: "script: [{set: {link: {between: [a, b]}, latency: 5s}}]"
- within: claim
  local_names: succeeds succeeded success fails failed rejected acknowledged acked
  modelled: "`outcome` checks how the last finished read or write has ended, as `ok` or `error`"
  example: "script: [{write: {key: x, value: 1}}, {pause: 3s, claim: {write: last, outcome: ok}}]"
- within: expect
  local_names: errors failures failed failed_* rejected_* unavailable timeouts
  modelled: "`refused` and `timed_out` count the operations that have failed"
  example: "expect: [{refused: 1}, {timed_out: 0}]"
- within: expect
  local_names: converge_within converges_within converged_within
  modelled: "`converged` takes the deadline"
  example: "expect: [{converged: {within: 10s}}]"
- within: workload
  local_names: duration length
  modelled: "`stop` ends the workload"
  example: "workload: {rate: 10/s, stop: 10s}"
- within: chain
  local_names: order nodes replicas head tail
  modelled: a chain has the order of `replicas`, from its head to its tail
  example: "cluster: {replicas: [head, middle, tail]}"
- within: latency
  local_names: p50 p90 p95 p99 p999 percentiles
  modelled: a latency can be given by its `median` and its `p99` alone
  example: "network: {latency: {median: 20ms, p99: 2s}}"
- within: set
  local_names: key value
  names: put_item update_item insert upsert setex psetex getset
  modelled: the step `write` stores a value
  example: "script: [{write: {key: x, value: 1}}]"
- names: get get_item fetch lookup
  modelled: the step `read` gets the value of one key
  example: "script: [{read: {key: x}}]"
- names: del unlink delete_item
  modelled: the step `delete` removes a key
  example: "script: [{delete: {key: x}}]"
- names: dc dcs datacenter datacenters datacentre datacentres local_dc local_datacenter availability_zone availability_zones az zones region location
  modelled: replicas with the same `zone` share a data centre
  example: "cluster: {replicas: [{name: a, zone: eu}, {name: b, zone: us}]}"
- names: max_attempts max_retries num_retries retry_policy retry_mode retry_strategy retry_attempts
  modelled: a client's `on_timeout` says how it retries a write
  example: "clients: [{name: ann, on_timeout: {times: 3, retry_after: 100ms}}]"
- names: load_balancing load_balancing_policy load_balancer routing
  modelled: a client's `route` chooses the replica for each request
  example: "clients: [{name: ann, route: round_robin}]"
- names: client_timeout socket_timeout command_timeout api_call_timeout
  modelled: a client's `timeout` says how long it waits for an answer
  example: "clients: [{name: ann, timeout: 2s}]"
- names: every_client*
  modelled: a file gives each of its `clients` the setting
  example: "clients: [{name: ann, guarantees: [read_your_writes]}, {name: ben, guarantees: [read_your_writes]}]"
- systems: [redis, mongodb, none]
  names: leader follower single_leader
  value_at: cluster.replication.primary.at
  values: {replication: leader single_leader leader_follower}
  modelled: a leader is called `primary`, and is the first replica unless `at` names another
  example: "cluster: {replication: primary}"
- systems: [cassandra, riak, dynamo, none]
  names: levels
  modelled: a file has one level for `write` and one for `read`, and a step's own `level` replaces it
  note: with a primary, `acks` says how many followers a write waits for
  example: "cluster: {replication: {leaderless: {write: quorum, read: quorum}}}"
- systems: [riak, dynamo, none]
  names: gossip gossiping epidemic
  values: {replication: gossip}
  modelled: with `anti_entropy`, the replicas compare their data at an interval, and the step `repair` does so once
  example: "cluster: {replication: {leaderless: {anti_entropy: {every: 1s}}}}"
- systems: [redis, mongodb, none]
  names: auto_failover automatic_failover
  values: {failover: "true on yes auto automatic"}
  modelled: with `election` the members choose a new primary, and `failover` is for monitors such as Sentinel
  example: "cluster: {replication: {primary: {election: members}}}"
- names: arbiter arbiter_only
  systems: [mongodb]
  modelled: list the arbiters by name in `cluster.replication.primary.arbiters`
  example: "cluster: {replication: {primary: {arbiters: [c]}}}"

# Caches

- within: cache
  local_names: negative_ttl not_found_ttl soft_ttl stale_ttl
  subject: a second TTL
  unmodelled: every entry has the cache's `ttl`, and `keep_not_found` says whether "not found" is an entry
- within: cache
  local_names: expire expires expiry expiration time_to_live timeout lifetime duration ex *ttl
  names: cache_ttl expire_after_write max_age default_ttl std_ttl entry_ttl absolute_expiration*
  modelled: the cache's `ttl` says how long an entry lives after it is stored
  example: "cache: {ttl: 60s}"
- within: cache
  local_names: size max limit entries eviction policy
  names: cache_size max_size maximum_size max_entries max_items max_keys size_limit lru eviction_policy
  modelled: the cache's `capacity` counts entries, and a full cache evicts the least recently used one
  example: "cache: {capacity: 100}"
- within: cache
  local_names: strategy mode pattern invalidate invalidation write
  names: cache_strategy write_strategy write_policy write_mode cache_aside look_aside lazy_loading read_through write_through write_around cache_put *invalidate_on* delete_on_write update_on_write
  values: {on_write: invalidate evict update put write_through write_around cache_aside none, cache: cache_aside write_through read_through}
  modelled: a reader fills the cache after a miss, and `on_write` says what a writer does to it (`delete` for cache-aside, `set` for write-through, or `nothing`)
  example: "cache: {on_write: set}"
- names: invalidate invalidate_cache evict cache_evict purge
  values: {do: invalidate delete del remove purge expire, cache: evict invalidate}
  modelled: a step can `evict` one key from the cache
  example: |
    cache: {}
    script: [{cache: {do: evict, key: x}}]
- within: cache
  local_names: publish subscribe notify channel bus sync
  names: pubsub backplane invalidation_channel invalidation_bus client_tracking
  modelled: with `broadcast`, a writer's delete reaches the other caches after a delay
  example: "cache: {instances: [web1, web2], broadcast: 50ms}"
- within: cache
  local_names: lock locking mutex
  names: "*stampede* *coalesc* dogpile* thundering_herd request_collapsing"
  modelled: with `single_flight`, readers that miss the same key share one load
  example: "cache: {single_flight: true}"
- within: cache
  local_names: lease leases cas nx versioned
  modelled: the cache's `fill` says when it accepts a loaded value (`always`, `if_absent`, `lease` or `if_newer`)
  example: "cache: {fill: lease}"
- names: negative_cach* cache_null* allow_null_values cache_misses
  modelled: the setting `keep_not_found` says whether the cache keeps the result of a load that found no value
  example: "cache: {keep_not_found: false}"
- names: "*double_delete* delayed_delete"
  modelled: with `delete_again_after`, a writer deletes the key a second time
  example: "cache: {delete_again_after: 500ms}"
- within: cache
  local_names: cdc binlog debezium
  modelled: with `watch`, a watcher follows the log of a replica, and deletes each key that changes there
  example: "cache: {watch: a}"
- within: cache
  local_names: type backend provider engine store redis
  names: memcached memcache caffeine guava ehcache elasticache caching
  values: {cache: "true on yes redis memcached caffeine local lru"}
  modelled: the section `cache` describes how a cache behaves, and names no product
  example: "cache: {ttl: 60s, on_write: delete}"
- names: dax dax_cluster
  values: {cache: dax}
  modelled: a cache in which a writer stores its value is the nearest form of the item cache of DAX
  example: "cache: {ttl: 5min, on_write: set}"
- names: flush_all flushall flushdb flush_cache clear_cache invalidate_all
  subject: emptying a whole cache
  unmodelled: the step `cache` can `evict` one key at a time
- names: write_behind* write_back*
  values: {on_write: write_behind write_back, cache: write_behind write_back}
  unmodelled: the writer itself writes to the store, and the cache never does
- within: cache
  local_names: refresh* jitter stale* warm* preload*
  names: expire_after_access sliding_expiration time_to_idle max_idle refresh_after* refresh_ahead stale_while_revalidate stale_if_error ttl_jitter soft_ttl negative_ttl update_age_on_get
  unmodelled: every entry lives for the cache's `ttl` after it is stored, and is loaded again only after a miss
- names: l1 l2 tiers second_level two_level
  stand_in: "a read passes at most one cache, so model the level that is stale: `instances` for the local one, or one cache for the shared one"

# Cassandra

- systems: [cassandra, none]
  names: consistency consistency_level cl default_consistency* read_consistency* write_consistency* read_level write_level read_cl write_cl using_consistency
  modelled: a level is written in lower case (`one`, `quorum`, `all`, `local_quorum` and others), as the `level` of a request or for the whole cluster
  example: "cluster: {replication: {leaderless: {write: quorum, read: quorum}}}"
- systems: [cassandra, none]
  names: replication_factor rf simple_strategy replication_strategy
  local_names: class strategy
  values: {replication: simple_strategy}
  value_at: cluster.replication.leaderless.n
  modelled: the replication factor is `n`, which is one number, or a number for each zone
  example: "cluster: {replication: {leaderless: {n: 3}}}"
- systems: [cassandra, none]
  names: network_topology_strategy
  values: {replication: network_topology_strategy}
  modelled: give each replica a `zone`, and each zone its number of copies
  example: "cluster: {replicas: [{name: a, zone: eu}, {name: b, zone: us}], replication: {leaderless: {n: {eu: 1, us: 1}}}}"
- systems: [cassandra, none]
  names: hinted_handoff* handoff max_hint_window hint_window hints_window disablehandoff
  local_names: hints
  values: {hints: "*"}
  modelled: the setting `hints` is `off`, or says for how long hints are kept for a replica that is down
  example: "cluster: {replication: {leaderless: {hints: {window: 3h}}}}"
- names: compaction compaction_strategy compaction_throughput*
  subject: a compaction strategy
  unmodelled: compaction only purges tombstones, at the interval `tombstones.compact_every`
  systems: [cassandra, none]
  example: "cluster: {replication: {leaderless: {tombstones: {compact_every: 1h}}}}"
- systems: [cassandra, none]
  names: gc_grace* compaction_interval tombstone_compaction* compact tombstone
  values: {tombstones: "*"}
  modelled: a replica purges the tombstones that are older than `gc_grace` at the interval `compact_every`, unless `tombstones` is `off`
  example: "cluster: {replication: {leaderless: {tombstones: {gc_grace: 864000s, compact_every: 1h}}}}"
- systems: [cassandra, none]
  names: "*read_repair_chance"
  local_names: read_repair
  modelled: the setting `read_repair` is `blocking`, `async` or `off`, and has no probability
  example: "cluster: {replication: {leaderless: {read_repair: blocking}}}"
- systems: [cassandra, none]
  names: speculative_retry speculative_execution* rapid_read_protection
  modelled: the setting `speculative` says how long a read waits before it asks one more replica
  example: "cluster: {replication: {leaderless: {asks: exactly, speculative: 99p}}}"
- systems: [cassandra, none]
  names: read_request_timeout
  modelled: the setting `read_timeout` says how long a read may take
  example: "cluster: {replication: {leaderless: {read_timeout: 5s}}}"
- systems: [cassandra, none]
  names: request_timeout write_request_timeout write_timeout
  modelled: the setting `timeout` says how long a client waits for its answer
  example: "cluster: {replication: {leaderless: {timeout: 2s}}}"
- systems: [cassandra, none]
  names: phi phi_convict* gossip_interval
  local_names: gossip
  values: {failure_detector: "*"}
  modelled: the `failure_detector` is `off`, or has a fixed `timeout` in place of a threshold
  example: "cluster: {replication: {leaderless: {failure_detector: {timeout: 18s, gossip_every: 1s}}}}"
- systems: [cassandra, none]
  names: nodetool* full_repair incremental_repair
  modelled: the steps `repair`, `cleanup`, `add_replica`, `remove_replica` and `replace_replica` do the work of nodetool
  note: compaction is no step, and purges tombstones at the interval `tombstones.compact_every`
  example: "script: [{repair: all}]"
- systems: [cassandra, none]
  names: auto_repair* scheduled_repair repair_interval repair_every reaper
  modelled: with `anti_entropy`, the replicas repair each other at an interval
  example: "cluster: {replication: {leaderless: {anti_entropy: {every: 1min}}}}"
- systems: [cassandra, none]
  names: auto_bootstrap
  modelled: a new replica copies its keys before it owns them, unless its `bootstrap` is false
  example: "script: [{add_replica: {name: d, bootstrap: false}}]"
- systems: [cassandra, none]
  names: replace_address*
  modelled: the step `replace_replica` replaces a replica that is down
  example: "script: [{crash: c}, {replace_replica: c}]"
- systems: [cassandra, none]
  names: timestamp using_timestamp writetime default_timestamp client_timestamp
  modelled: a write's `stamp` is its timestamp, as a time since the start
  example: "script: [{write: {key: x, value: 1, stamp: 5s}}]"
- systems: [cassandra, none]
  names: token_aware*
  modelled: the setting `coordinator` says whether `any` node may coordinate a request, or only a `replica` of the key
  example: "cluster: {replication: {leaderless: {coordinator: replica}}}"
- systems: [cassandra, none]
  names: commitlog* durable_writes
  modelled: a crash loses nothing if `durability` is `journal`, and otherwise all writes since the latest `snapshot`
  example: "cluster: {replication: {leaderless: {durability: {snapshot: 10s}}}}"
- systems: [cassandra]
  names: using_ttl default_time_to_live
  local_names: ttl time_to_live expire expires expiry default_ttl
  subject: Cassandra's USING TTL
  stand_in: let a later step delete the key
  note: |-
    unlike an expiry, a delete sends a message, which also repairs a replica that missed the write
    to see an old value return, keep that replica down during the delete, as the preset `cassandra-zombie` does
- names: rack racks *snitch*
  unmodelled: a replica's only location is its `zone`, which stands for a data centre
- names: memtable* sstable* bloom_filter* compression key_cache* row_cache* concurrent_reads concurrent_writes concurrent_counter_writes tombstone_*_threshold rdbcompression
  unmodelled: a replica has no storage engine to tune
- names: seeds seed_provider contact_points cluster_name *listen_address *rpc_address *_transport_port storage_port port bind host endpoint endpoint_url *announce_ip master_name
  unmodelled: replicas and clients have names in place of addresses, and need not discover each other

# DynamoDB

- systems: [dynamodb, dynamodb-global]
  names: consistent_read* strongly_consistent* strong_read* eventually_consistent*
  local_names: consistency consistency_level read_consistency consistent strong
  modelled: a read's `level` is `strong` or `eventual`
  example: "script: [{read: {key: x, level: strong}}]"
- systems: [dynamodb]
  names: indexes indices index_name secondary_index* global_secondary_index* gsi gsis
  local_names: query
  values: {index: "*"}
  modelled: a table can have one global `index`, from which a read gets one key
  example: |
    index: {name: by-date, lag: 500ms}
    script: [{read: {key: x, index: by-date}}]
- systems: [dynamodb, dynamodb-global, redis]
  names: condition_expression condition_check attribute_not_exists if_not_exists nx setnx optimistic_lock* version_attribute expected_version compare_and_set compare_and_swap conditional_write
  local_names: condition conditional cas
  modelled: "a write has one of two conditions, `if_absent: true` or `if_version: last`"
  example: "script: [{write: {key: x, value: 1, if_absent: true}}]"
- systems: [dynamodb-global, dynamodb]
  names: global_table* replication_group replica_regions replica_updates region_name
  local_names: region regions
  modelled: each `zone` is a region of a global table
  example: "cluster: {replicas: [{name: a, zone: us}, {name: b, zone: eu}]}"
- systems: [dynamodb, dynamodb-global]
  names: time_to_live_specification time_to_live_attribute ttl_attribute* update_time_to_live
  local_names: ttl time_to_live expire expires expiry expires_at
  subject: DynamoDB's time to live
  stand_in: let a later step delete the key
  note: DynamoDB may delete an item days after it has expired
- names: stream streams stream_specification stream_view_type dynamodb_stream* kinesis* cdc change_data_capture change_stream* change_feed lambda
  subject: a stream of changes
  stand_in: let the consumer's read follow the writer's OK with `after_answer_to`
  example: |
    clients: [writer, consumer]
    script: [{write: {by: writer, key: x, value: 1}}, {read: {by: consumer, key: x}, after_answer_to: [writer]}]
- names: lsi lsis local_secondary_index*
  stand_in: a local index is as consistent as its table, so read the table
- names: update_expression expression_attribute* projection* return_values attribute_exists attribute_definitions attributes
  unmodelled: a key holds one value without attributes, which a request reads or writes as a whole
- systems: [dynamodb-global]
  names: multi_region_consistency mrsc
  modelled: EVENTUAL is the default and needs no setting, and for STRONG all regions share one log
  example: "cluster: {replication: {multi_region: {between: one_log, level: strong}}}"
- names: point_in_time_recovery* pitr backup backups restore
  unmodelled: the replicas hold the only stored copies of the data

# Redis and Sentinel

- systems: [redis, none]
  within: script
  local_names: failover fail_over
  names: sentinel_failover switchover manual_failover replicaof_no_one slaveof_no_one
  modelled: the step `promote` makes a replica the primary, by `hand`, by `sentinel` or by a planned `failover`
  example: |
    cluster: {replication: primary}
    script: [{promote: b}]
- systems: [redis, none]
  names: failover sentinel* redis_sentinel redis_with_sentinel monitor down_after*
  local_names: monitors quorum
  values: {system: "*sentinel*", replication: "*sentinel*", failover: sentinel}
  modelled: Sentinel is `failover` under `primary`, where `after` is its down-after-milliseconds
  note: "without monitors, `election: members` lets the replicas choose a new primary"
  example: "cluster: {replication: {primary: {failover: {after: 5s, quorum: 2, monitors: [a, b, c]}}}}"
- names: failover_timeout sentinel_failover_timeout parallel_syncs sentinel_parallel_syncs *reconfig_script notification_script
  unmodelled: the only settings of `failover` are `after`, `quorum` and `monitors`
- systems: [redis, none]
  names: master role replicaof slaveof slave slaves
  local_names: primary leader
  values: {replication: master_slave master_replica primary_replica async asynchronous}
  modelled: the setting `at` names the first primary, and all other replicas follow it
  example: "cluster: {replication: {primary: {at: a}}}"
- systems: [redis, none]
  names: min_replicas_to_write min_slaves* min_replicas_max_lag
  modelled: the primary refuses a write unless `min_replicas` replicas have reported within `max_lag`
  example: "cluster: {replication: {primary: {min_replicas: 1, max_lag: 10s}}}"
- systems: [redis]
  names: numreplicas wait_replicas wait_for_replicas
  local_names: wait consistency write_concern
  modelled: WAIT is the `wait` of a write
  example: "script: [{write: {key: x, value: 1, wait: {replicas: 1, timeout: 1s}}}]"
- systems: [redis, none]
  names: save appendonly appendfsync aof* rdb persistence fsync bgsave snapshots
  local_names: snapshot
  modelled: the setting `durability` is `journal` (a crash loses nothing), a `snapshot` interval, or `off` (no persistence)
  note: "`appendfsync everysec` is close to `{snapshot: 1s}`, and `always` is `journal`"
  example: "cluster: {replication: {primary: {durability: off}}}"
- systems: [redis, none]
  names: repl_backlog_size repl_backlog backlog_size
  modelled: the `backlog` says how much the primary can resend to a replica that lost its connection
  example: "cluster: {replication: {primary: {backlog: 1MiB}}}"
- systems: [redis, none]
  names: repl_diskless_sync*
  modelled: a full resync begins after `sync_delay`, and takes `sync_duration`
  example: "cluster: {replication: {primary: {sync_delay: 5s, sync_duration: 1s}}}"
- systems: [redis, none]
  names: repl_ping*
  modelled: the setting `ack_every` is the interval of the primary's heartbeats and of the replicas' reports
  example: "cluster: {replication: {primary: {ack_every: 1s}}}"
- systems: [redis, none]
  names: "*serve_stale_data"
  modelled: the setting `cut_off` says whether a replica without a connection to its primary answers reads
  example: "cluster: {replication: {primary: {cut_off: refuse}}}"
- systems: [redis, none]
  names: replica_priority slave_priority priority
  modelled: the replica with the lowest number in `priorities` is promoted first, and one with 0 never
  example: "cluster: {replication: {primary: {priorities: {b: 10, c: 0}}}}"
- systems: [redis, none]
  names: replica_read_only slave_read_only
  modelled: a replica never accepts a write, and `writes_elsewhere` says whether it refuses or redirects one
  example: "cluster: {replication: {primary: {writes_elsewhere: refuse}}}"
- systems: [redis, none]
  names: read_from read_from_replica* read_preference scale_reads
  modelled: the setting `reads_from` says whether `any` replica answers reads, or only the `primary`
  note: a client's `at` and `route` choose the replica that it asks
  example: "cluster: {replication: {primary: {reads_from: primary}}}"
- systems: [redis]
  names: ex px pexpire expireat
  local_names: expire expires expiry ttl
  modelled: a write's `ttl` makes its key expire
  example: "script: [{write: {key: x, value: 1, ttl: 60s}}]"
- systems: [redis]
  local_names: watch xx
  modelled: "a write with `if_version: last` is refused if the key has changed since its client read it"
  example: "script: [{read: {key: x}}, {write: {key: x, value: 1, if_version: last}}]"
- systems: [redis, cassandra, none]
  names: incr incrby decr decrby
  modelled: the steps `increment` and `decrement` change a counter
  example: |
    data: {likes: {counter: 0}}
    script: [{increment: {key: likes, amount: 1}}]
- systems: [redis, none]
  names: sadd srem smembers
  modelled: the steps `add` and `remove` change a set, and `read` returns its elements
  example: |
    data: {tags: {set: []}}
    script: [{add: {key: tags, value: red}}]
- names: repl_timeout repl_backlog_ttl repl_diskless_load repl_disable_tcp_nodelay client_output_buffer_limit tcp_keepalive maxclients max_connections pool_size
  unmodelled: a preset cannot tune the connections between machines
- names: maxmemory* lazyfree*
  unmodelled: a replica never runs out of memory, and only the section `cache` has a `capacity`

# What no system has here

- names: view views materialized_view*
  unmodelled: a view can differ from its table for good, which nothing here shows
- names: query scan range select filter search sql cql mget batch_get_item key_condition* filter_expression allow_filtering
  stand_in: a read gets one key, so read each key in a separate step
- names: list array queue map hash json document append push pop lpush rpush lpop rpop lrange hset hget hgetall hincrby zadd zrange sorted_set xadd xread
  systems: [redis]
  local_names: stream streams
  unmodelled: a key holds text, a whole number, a counter or a set
  example: "data: {name: Ann, age: 30}"
- names: table tables table_name table_class create_table collection collections bucket buckets keyspace keyspaces column columns databases key_schema partition_key sort_key hash_key range_key primary_key clustering*
  unmodelled: all keys share one namespace, and each key holds one value
- names: transact* txn batch batch_write_item batchlog* logged_batch multi exec mset eval lua pipeline begin commit isolation lock unlock redlock
  unmodelled: each operation changes one key, and nothing locks it
- names: vnodes num_tokens initial_token
  systems: [cassandra, riak, dynamo, none]
  modelled: a replica's `tokens` list its positions on the ring
  example: "cluster: {replicas: [{name: a, tokens: [10, 55]}, {name: b, tokens: [25, 70]}, {name: c, tokens: [85]}]}"
- names: shard shards sharding partitioner rebalance
  unmodelled: only the ring of a leaderless cluster divides the keys among the replicas
- names: cluster_enabled cluster_mode cluster_node_timeout cluster_require_full_coverage cluster_replica* redis_cluster hash_slots
  values: {system: redis_cluster}
  subject: Redis Cluster
  unmodelled: "`system: redis` has one primary, which holds all keys"
- names: subscribe publish trigger notify notify_keyspace_events
  unmodelled: a client learns a value only by reading it
- names: bandwidth *throughput* cpu iops billing_mode *capacity_units read_capacity write_capacity rcu wcu on_demand auto_scaling throttl*
  unmodelled: a message takes the latency of its link, whatever the load
- names: byzantine corrupt corruption
  unmodelled: replicas crash and messages get lost, but nobody lies
- names: auth authenticator authorizer auth_pass sentinel_auth_pass password requirepass masterauth acl protected_mode tls* ssl* *encryption* sse_specification
  unmodelled: every client may read and write every key
