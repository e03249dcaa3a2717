#!/usr/bin/env python3
"""Times `laggard staleness` beside the same model in numpy, and prints the figures of both.

    python3 benches/staleness.py target/release/laggard [TRIALS] [FIT...]

Both use two cores and N = 3, and find the latencies and the time to visibility at 99.9 % for every R and W.
The numpy side is vectorised, uses float32, sorts by minimum and maximum, and keeps histograms, as laggard does.
Its time leaves out the start of Python; the time of laggard is that of the whole program.
"""

import json
import multiprocessing
import os
import subprocess
import sys
import time

import numpy as np

N, CORES, CHUNK, ROUNDS = 3, 2, 50_000, 3
PARTIAL = [(r, w) for r in range(1, N) for w in range(1, N - r + 1)]
# Each fit is the share of a Pareto distribution, its scale in ms, its shape, and the rate of an exponential distribution.
SSD, DISK = (0.9122, 0.235, 10, 1.66), (0.38, 1.05, 1.51, 0.183)
# For each store: the fit for writes, the fit for the three other legs, and the ms between data centres.
FITS = {
    "lnkd-ssd": (SSD, SSD, 0),
    "lnkd-disk": (DISK, SSD, 0),
    "ymmr": ((0.939, 3, 3.5, 0.0028), (0.982, 1.5, 3.8, 0.0217), 0),
    "wan": (DISK, SSD, 75),
}
SHIFT = 14
BUCKETS = 1 << (31 - SHIFT)


def draw(rng, fit):
    share, scale, shape, rate = fit
    log = -np.log(1 - rng.random((N, CHUNK), dtype=np.float32))
    return np.where(rng.random((N, CHUNK), dtype=np.float32) < share, scale * np.exp(log / shape), log / rate)


def count(task):
    name, seed, chunks = task
    write_fit, other_fit, distance = FITS[name]
    rng = np.random.default_rng(seed)
    counts = np.zeros((2 * N + len(PARTIAL), BUCKETS), dtype=np.int64)
    for _ in range(chunks):
        w, a, r, s = (draw(rng, fit) for fit in (write_fit, other_fit, other_fit, other_fit))
        if distance:
            replicas = np.arange(N)[:, None]
            writer, reader = ((replicas != at) * np.float32(distance) for at in (0, rng.integers(N, size=CHUNK)))
            w, a, r, s = w + writer, a + writer, r + reader, s + reader
        acked, answered, lag = list(w + a), list(r + s), list(w - r)
        for j in (j for last in range(1, N) for j in range(last, 0, -1)):
            i = j - 1
            swap = answered[j] < answered[i]
            lag[i], lag[j] = np.where(swap, lag[j], lag[i]), np.where(swap, lag[i], lag[j])
            for times in (acked, answered):
                times[i], times[j] = np.minimum(times[i], times[j]), np.maximum(times[i], times[j])
        for j in range(1, N):
            lag[j] = np.minimum(lag[j], lag[j - 1])
        visible = [np.maximum(lag[r - 1] - acked[w - 1], 0) for r, w in PARTIAL]
        for row, times in zip(counts, answered + acked + visible):
            found = np.bincount(times.view(np.int32) >> SHIFT)
            row[: len(found)] += found
    return counts


def with_numpy(name, trials):
    with multiprocessing.get_context("fork").Pool(CORES) as pool:
        counts = sum(pool.map(count, [(name, seed, trials // CHUNK // CORES) for seed in range(CORES)]))
    buckets = [np.searchsorted(row.cumsum(), 0.999 * row.sum()) for row in counts]
    ms = (np.array(buckets, dtype=np.int32) << SHIFT).view(np.float32)
    return ms[0], ms[N], ms[2 * N]


def with_laggard(program, name, trials):
    words = [program, "staleness", "--fit", name, "--trials", str(trials), "--threads", str(CORES), "--format", "json"]
    row = json.loads(subprocess.run(words, check=True, capture_output=True).stdout)["quorums"][0]
    return tuple(row[key]["value"] for key in ("read_ms", "write_ms", "fresh_after_ms"))


def timed(run):
    """Seconds on the clock, seconds of all processors, and the result."""
    clock, processors = time.perf_counter(), sum(os.times()[:4])
    result = run()
    return time.perf_counter() - clock, sum(os.times()[:4]) - processors, result


def main():
    program, trials = sys.argv[1], int(sys.argv[2]) if len(sys.argv) > 2 else 100_000_000
    for name in sys.argv[3:] or FITS:
        sides = {"numpy": lambda: with_numpy(name, trials), "laggard": lambda: with_laggard(program, name, trials)}
        rounds = [[timed(run) for run in sides.values()] for _ in range(ROUNDS)]
        best = [min(times) for times in zip(*rounds)]
        for side, (clock, processors, figures) in zip(sides, best):
            figures = " / ".join(f"{ms:.4g}" for ms in figures)
            print(f"{name:10}{side:8}{clock:7.2f} s, {processors:6.2f} s of CPU   read / write / t: {figures} ms")
        print(f"{name:10}{best[0][0] / best[1][0]:.1f} times as fast, {best[0][1] / best[1][1]:.1f} by CPU time")


if __name__ == "__main__":
    main()
