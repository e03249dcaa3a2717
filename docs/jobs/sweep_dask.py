"""Plays a sweep on Dask and writes runs.parquet: python sweep_dask.py [scheduler address]

Without an address, two workers start on this machine. Every worker needs `laggard` on its PATH.
Dask repeats the shard of a dead worker. If this script dies, the sweep starts from the beginning.
"""
import io
import subprocess
import sys

import pandas as pd
from dask.distributed import Client, as_completed

SWEEP = ["laggard", "sweep", "quorum", "--over", "levels=one,quorum,all", "--seeds", "1..10000"]
SHARDS = 20


def run_shard(index):
    command = [*SWEEP, "--shard", f"{index}/{SHARDS}", "--threads", "1"]
    return subprocess.run(command, check=True, stdout=subprocess.PIPE).stdout


if __name__ == "__main__":
    shards = []
    with Client(sys.argv[1]) if sys.argv[1:] else Client(n_workers=2, threads_per_worker=1) as client:
        # Without `retries`, one killed laggard ends the sweep.
        futures = client.map(run_shard, range(SHARDS), pure=False, retries=3)
        for _, lines in as_completed(futures, with_results=True):
            shards.append(lines)
            print(f"{len(shards)} of {SHARDS} shards", file=sys.stderr)
    runs = pd.read_json(io.BytesIO(b"".join(shards)), lines=True, precise_float=True)
    # A stable sort keeps the settings of each seed in the order of --over.
    runs = runs.sort_values("seed", kind="stable", ignore_index=True)
    runs.to_parquet("runs.parquet")
    print(runs.describe())
