title: Dynamo
reference: "DeCandia et al., Dynamo: Amazon's Highly Available Key-value Store, SOSP 2007"
presets: [dynamo-sloppy, cart-siblings]

cluster:
  replication:
    leaderless:
      n: 3                   # §6: (N,R,W) = (3,2,2) is the common configuration
      write: 2               # §6: (N,R,W) = (3,2,2) is the common configuration
      read: 2                # §6: (N,R,W) = (3,2,2) is the common configuration
      replicate: direct      # §4.5: the coordinator sends to the N nodes
      timeout: 2s            # chosen here: the paper bounds latency (§2.2), not the wait for an answer
      retransmit: off        # §4.6: a node that does not answer is handed a hint
      asks: all              # §4.5: a read asks the N highest-ranked reachable nodes and waits for R
      read_repair: async     # §5: stale versions are brought up to date once the reply is out
      coordinator: replica   # §4.5: a node outside the top N forwards to the first of them
      sloppy: true           # §4.6: the first N healthy nodes of the preference list
      hints:
        window: 30d          # chosen here: §4.6 sets no end to it
        holder: next         # §4.6: the next node of the preference list
        replay_every: 10s    # chosen here: §4.6: a scan from time to time
      failure_detector: off  # chosen here: §4.8.3: by the answers that do not come; here a crash is known at once
      partition_timeout: 2s  # chosen here: §4.8.3: a node that does not answer is passed over, here after one timeout
      tombstones: off        # chosen here: the paper has no deletes
      anti_entropy:
        every: 1s            # chosen here: §4.7 gives no period
        style: push_pull     # chosen here: §4.7: both sides find the keys that differ
        digest: merkle       # §4.7: a Merkle tree for each key range
  conflicts: siblings        # §4.4: causally unrelated versions are all returned
  versions:
    kind: dotted             # chosen here: §4.4: each version has a clock of its own
    truncate_at: 10          # §4.4: past a threshold, say 10, the oldest pair is dropped
