#!/usr/bin/env python3
"""Compares the memory that the screen and `serve` hold during a flood of messages.

    benches/flood.py OLD NEW [--seconds 60] [--preset FILE]

Each program plays flood.yaml. The table shows its resident memory after three quarters of the time
and at the end, and the most that it has held. The programs take turns.
This needs Linux, because the figures come from /proc.
"""

import argparse
import os
import signal
import subprocess
import tempfile
import time
from pathlib import Path

from busy_screen import read_for, start

PRESET = Path(__file__).resolve().with_name("flood.yaml")


def megabytes(pid, field):
    lines = Path(f"/proc/{pid}/status").read_text().splitlines()
    return next(int(line.split()[1]) for line in lines if line.startswith(field)) / 1000


def watch(pid, wait, seconds):
    """Returns the megabytes after three quarters of `seconds`, at their end, and at most."""
    wait(seconds * 3 / 4)
    earlier = megabytes(pid, "VmRSS")
    wait(seconds / 4)
    return earlier, megabytes(pid, "VmRSS"), megabytes(pid, "VmHWM")


def measure_screen(program, preset, seconds, home):
    pid, terminal = start(program, (80, 24), home, preset)
    try:
        return watch(pid, lambda span: read_for(terminal, span), seconds)
    finally:
        os.kill(pid, signal.SIGKILL)
        os.waitpid(pid, 0)


def measure_server(program, preset, seconds, home):
    with subprocess.Popen([program, "serve", preset], env={"HOME": home}, stdout=subprocess.DEVNULL) as server:
        try:
            return watch(server.pid, time.sleep, seconds)
        finally:
            server.kill()


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", nargs="+")
    parser.add_argument("--seconds", type=float, default=60)
    parser.add_argument("--preset", type=Path, default=PRESET)
    args = parser.parse_args()

    print(f"{'MB':8}{'earlier':>9}{'end':>9}{'most':>9}")
    for name, measure in [("screen", measure_screen), ("serve", measure_server)]:
        for program in args.programs:
            with tempfile.TemporaryDirectory() as home:
                figures = measure(program, args.preset, args.seconds, home)
            print(f"{name:8}{''.join(f'{figure:9.0f}' for figure in figures)}  {program}", flush=True)


if __name__ == "__main__":
    main()
