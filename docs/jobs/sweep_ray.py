"""Plays a sweep on Ray and writes runs.parquet: python sweep_ray.py [cluster address]

Without an address, two workers start on this machine. Every node needs `laggard` on its PATH.
Ray repeats the shard of a dead worker. If this script dies, the sweep starts from the beginning.
"""
import io
import subprocess
import sys

import pandas as pd
import ray

SWEEP = ["laggard", "sweep", "quorum", "--over", "levels=one,quorum,all", "--seeds", "1..10000"]
SHARDS = 20


# Without `retry_exceptions`, one killed laggard ends the sweep.
@ray.remote(num_cpus=1, max_retries=3, retry_exceptions=True)
def run_shard(index):
    command = [*SWEEP, "--shard", f"{index}/{SHARDS}", "--threads", "1"]
    return subprocess.run(command, check=True, stdout=subprocess.PIPE).stdout


if __name__ == "__main__":
    ray.init(address=sys.argv[1]) if sys.argv[1:] else ray.init(address="local", num_cpus=2)
    waiting, shards = [run_shard.remote(index) for index in range(SHARDS)], []
    while waiting:
        [ready], waiting = ray.wait(waiting)
        shards.append(ray.get(ready))
        print(f"{len(shards)} of {SHARDS} shards", file=sys.stderr)
    runs = pd.read_json(io.BytesIO(b"".join(shards)), lines=True, precise_float=True)
    # A stable sort keeps the settings of each seed in the order of --over.
    runs = runs.sort_values("seed", kind="stable", ignore_index=True)
    runs.to_parquet("runs.parquet")
    print(runs.describe())
