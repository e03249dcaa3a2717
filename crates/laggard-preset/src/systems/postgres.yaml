title: PostgreSQL with streaming replication
reference: "PostgreSQL 18: manual, Server Configuration; measured on 18.7 and 15.18"
presets: [postgres-saved-profile, postgres-price, postgres-standby-ahead, postgres-untold-standby, patroni-follows-nobody]

own_settings:
  reads_from=primary: "target_session_attrs=primary"
  primary_after_write: "the application remembers the time of its last write"
  wait_for_own_write: "wait until pg_last_wal_replay_lsn() reaches the pg_current_wal_lsn() after the write"
  max_lag: "a health check on pg_stat_replication.replay_lag"
  synchronous_commit: "synchronous_commit = {}"
  synchronous_standby_names: "synchronous_standby_names = '{}'"
  hot_standby_feedback=true: "hot_standby_feedback = on"
  slots=true: "a primary_slot_name on each standby"
  patroni.synchronous_mode=on: "patronictl edit-config -s synchronous_mode=true"
  patroni.synchronous_mode=strict: "patronictl edit-config -s synchronous_mode=true -s synchronous_mode_strict=true"
  patroni.synchronous_mode=quorum: "patronictl edit-config -s synchronous_mode=quorum"
  patroni.failsafe_mode=true: "patronictl edit-config -s failsafe_mode=true"
  patroni.use_pg_rewind=true: "patronictl edit-config -s postgresql.use_pg_rewind=true"
  patroni.replica_lag: "the balancer checks GET /replica?lag={}"

cluster:
  replication:
    postgres:
      synchronous_commit: on            # manual, Write Ahead Log: on; without standby names that is the local disk
      synchronous_standby_names: ""     # manual, Replication: empty, so replication is asynchronous
      wal_sender_timeout: 60s           # manual, Replication: 60 seconds
      wal_receiver_timeout: 60s         # manual, Replication: 60 seconds
      max_standby_streaming_delay: 30s  # manual, Replication: 30 seconds
      hot_standby_feedback: false       # manual, Replication: off
      max_wal_size: 1GiB                # manual, Write Ahead Log: 1 GB
      wal_keep_size: 0B                 # manual, Replication: zero
      failover: off                     # manual, Failover: PostgreSQL itself detects no failure and promotes nobody
      reads_from: any                   # manual, Replication: hot_standby is on, so standbys answer reads
      timeout: 2s                       # chosen here: clients choose; statement_timeout is off
