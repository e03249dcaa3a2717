#!/usr/bin/env python3
"""Measures what `laggard-postgres` costs, beside a plain PostgreSQL server.

    benches/replica_proxy.py LAGGARD_POSTGRES POSTGRES_BIN_FOLDER [--seconds 5] [--rounds 3]

It compares the time until the servers are ready and the throughput of `pgbench -S`, and measures
the proxy's memory while a result of 1 GB passes. The two sides take turns, and the table shows the
median of the rounds. This needs Linux, and a user other than root.
"""

import argparse
import contextlib
import os
import re
import socket
import statistics
import subprocess
import tempfile
import time
import urllib.request
from pathlib import Path

GIGABYTE_QUERY = "copy (select repeat('x', 1000) from generate_series(1, 1000000)) to stdout"


@contextlib.contextmanager
def plain_server(programs):
    """Starts one server without laggard, and yields its connection string when it is ready."""
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    with tempfile.TemporaryDirectory() as folder:
        options = ["-U", "postgres", "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync"]
        subprocess.run([programs / "initdb", *options, folder], check=True, capture_output=True)
        command = [programs / "postgres", "-D", folder, "-k", folder, "-p", str(port), "-F"]
        with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as server:
            for line in server.stderr:
                if "ready to accept connections" in line:
                    break
            yield f"postgresql://postgres@127.0.0.1:{port}/postgres"
            server.send_signal(3)


@contextlib.contextmanager
def laggard_servers(laggard, programs):
    """Starts laggard, and yields its process id and its three addresses when they are ready."""
    script = "echo $DATABASE_URL $DATABASE_REPLICA_URL $LAGGARD_URL; cat"
    command = [laggard, "--bin", programs, "--", "sh", "-c", script]
    pipes = dict(stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
    with subprocess.Popen(command, text=True, **pipes) as process:
        yield process.pid, *process.stdout.readline().split()


def fill(programs, url):
    subprocess.run([programs / "pgbench", "-i", url], check=True, capture_output=True)


def reads_per_second(programs, url, seconds):
    command = [programs / "pgbench", "-S", "-n", "-c", "4", "-T", str(seconds), url]
    output = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    return float(re.search(r"tps = ([\d.]+)", output)[1])


def peak_megabytes(pid):
    status = Path(f"/proc/{pid}/status").read_text()
    return int(re.search(r"VmHWM:\s+(\d+)", status)[1]) / 1000


def one_round(arguments):
    programs = arguments.programs
    figures = {}
    start = time.monotonic()
    with plain_server(programs) as url:
        figures["plain start"] = time.monotonic() - start
        fill(programs, url)
        figures["plain reads"] = reads_per_second(programs, url, arguments.seconds)

    start = time.monotonic()
    with laggard_servers(arguments.laggard, programs) as (pid, primary, replica, control):
        figures["start"] = time.monotonic() - start
        fill(programs, primary)
        urllib.request.urlopen(f"{control}/catch-up", data=b"")
        figures["reads"] = reads_per_second(programs, replica, arguments.seconds)
        copy = [programs / "psql", "-X", "-c", GIGABYTE_QUERY, replica]
        subprocess.run(copy, check=True, stdout=subprocess.DEVNULL)
        figures["memory"] = peak_megabytes(pid)
    return figures


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("laggard", type=Path, metavar="laggard-postgres")
    parser.add_argument("programs", type=Path)
    parser.add_argument("--seconds", type=int, default=5)
    parser.add_argument("--rounds", type=int, default=3)
    arguments = parser.parse_args()
    os.environ["LC_ALL"] = "C"

    rounds = [one_round(arguments) for _ in range(arguments.rounds)]
    median = {name: statistics.median(each[name] for each in rounds) for name in rounds[0]}
    print(f"{'':22}{'plain':>10}{'laggard':>10}{'ratio':>8}")
    for name, label in [("start", "seconds until ready"), ("reads", "reads a second")]:
        plain = median[f"plain {name}"]
        print(f"{label:22}{plain:10.2f}{median[name]:10.2f}{median[name] / plain:8.2f}")
    print(f"{'MB for a 1 GB result':22}{'':10}{median['memory']:10.1f}")


if __name__ == "__main__":
    main()
