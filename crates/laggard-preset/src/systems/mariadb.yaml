title: MariaDB with replicas; it stands for MySQL, too
reference: "MariaDB 10.11: system variables; measured on 10.11.19. MySQL was not measured"
presets: [mariadb-lost-order, mariadb-zero-lag]

own_settings:
  reads_from=primary: "the application connects to the primary, also for reads"
  primary_after_write: "the application remembers the time of its last write"
  wait_for_own_write: "MASTER_GTID_WAIT with the @@last_gtid of the write"
  max_lag: "a health check on Seconds_Behind_Master"
  semi_sync=after_sync: "rpl_semi_sync_master_enabled = ON, rpl_semi_sync_slave_enabled = ON, rpl_semi_sync_master_wait_point = AFTER_SYNC"
  rpl_semi_sync_master_timeout: "rpl_semi_sync_master_timeout = {ms}"
  read_only=true: "read_only = ON"
  master_connect_retry: "CHANGE MASTER TO MASTER_CONNECT_RETRY = {s}"

cluster:
  replication:
    mariadb:
      semi_sync: off                     # system variables: rpl_semi_sync_master_enabled OFF
      rpl_semi_sync_master_timeout: 10s  # system variables: 10000 ms
      slave_net_timeout: 60s             # system variables: 60
      master_connect_retry: 60s          # CHANGE MASTER TO: MASTER_CONNECT_RETRY is 60
      read_only: false                   # system variables: OFF
      binlog_format: mixed               # system variables: MIXED
      rejoin: slave_pos                  # CHANGE MASTER TO: MASTER_USE_GTID is slave_pos since 10.10
      reads_from: any                    # chosen here: a replica answers every read; the application decides
      timeout: 2s                        # chosen here: clients choose; max_statement_time is 0
