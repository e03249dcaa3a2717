#!/usr/bin/env bash
# Plays 100 shards, one on each core of this machine and of the named hosts: ./sweep-parallel.sh server1 server2
# The hosts share this folder and have `laggard` and `parallel` on the PATH. `laggard sweep merge results` joins the shards.
# After a kill, start the script again. It needs no job log, because laggard skips complete shards.
set -euo pipefail
hosts=$(IFS=,; echo ":${*:+,$*}")
exec parallel --sshlogin "$hosts" --workdir . --halt soon,fail=20% \
    laggard sweep quorum --over levels=one,quorum,all --seeds 1..100000 \
    --shard {}/100 --threads 1 --checkpoint results ::: {0..99}
