title: Riak KV
reference: "Riak KV 2 and 3, a bucket type of one's own: manual, riak_core_bucket_type.erl, riak_kv.schema"
presets: [riak-siblings, sibling-explosion]

cluster:
  replication:
    leaderless:
      n: 3                   # riak_core_bucket_type.erl: n_val 3
      write: quorum          # riak_core_bucket_type.erl: w and dw quorum
      read: quorum           # riak_core_bucket_type.erl: r quorum
      replicate: direct      # manual, Replication Properties: a write goes to n_val nodes
      timeout: 2s            # chosen here: clients choose
      retransmit: off        # manual, Replication: fallbacks hand off instead
      asks: all              # manual, Replication Properties: a read goes to n_val nodes and waits for r
      read_repair: async     # manual, Active Anti-Entropy: a read that finds replicas apart sets their repair in motion
      coordinator: replica   # riak_kv.schema, vnode_vclocks on: a vnode of the key coordinates writes
      sloppy: true           # riak_core_bucket_type.erl: pr 0 and pw 0, so fallback vnodes count
      hints:
        window: 30d          # chosen here: manual, Hinted handoff: a fallback keeps what it has until the owner is back
        holder: next         # manual, Hinted handoff: a fallback vnode takes the write
        replay_every: 10s    # chosen here: how often a handoff is tried depends on what else moves
      failure_detector: off  # chosen here: connections between Erlang nodes tell; here a crash is known at once
      partition_timeout: 60s # Erlang manual, kernel: net_ticktime 60 gives a silent node up after 45 to 75 s
      tombstones: off        # chosen here: delete_mode 3s reaps once all copies have the tombstone; here it is kept
      anti_entropy:
        every: 15s           # riak_kv.schema: anti_entropy.tick 15s
        style: push_pull     # chosen here: an exchange repairs the older side, whichever it is
        digest: merkle       # manual, Active Anti-Entropy: replicas compare hash trees
  conflicts: siblings        # riak_core_bucket_type.erl: allow_mult true (false in the default type)
  versions:
    kind: dotted             # riak_core_bucket_type.erl: dvv_enabled true
    truncate_at: 50          # riak_core_bucket_type.erl: big_vclock and small_vclock 50
