#!/usr/bin/env python3
"""Measures the CPU time from `e` to its fixes, after half a simulated hour of traffic.

    benches/explanation.py OLD NEW [--rounds 1] [--limit 60] [--show]

Each program plays long-run.yaml in a pseudo-terminal. The time counts until the program rests, and a
program that has not finished by the limit counts with the limit. The programs take turns, and the
table shows the median of the rounds. This needs Linux, because the CPU time comes from /proc.
"""

import argparse
import fcntl
import os
import re
import signal
import statistics
import struct
import tempfile
import termios
from pathlib import Path

from busy_screen import cpu_seconds, read_for, start

PRESET = Path(__file__).resolve().with_name("long-run.yaml")
COLUMNS, ROWS = 120, 36
# A program rests if it uses less CPU time than this in a second.
RESTING_SECONDS = 0.005
ESCAPE_SEQUENCE = re.compile(r"\x1b\[[0-9;?]*[a-zA-Z]")


def work(pid, terminal, limit):
    """Waits until the program rests, or until it has used `limit` seconds of CPU time in all."""
    while (before := cpu_seconds(pid)) < limit:
        read_for(terminal, 1)
        if cpu_seconds(pid) - before < RESTING_SECONDS:
            return


def screen_text(terminal, rows):
    """Returns the words on the screen. A new number of rows makes the program draw all of it."""
    fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("HHHH", rows, COLUMNS, 0, 0))
    output = read_for(terminal, 2).decode(errors="replace")
    return " ".join(ESCAPE_SEQUENCE.sub(" ", output).split())


def measure(program, limit, shows_screen):
    with tempfile.TemporaryDirectory() as home:
        pid, terminal = start(program, (COLUMNS, ROWS + 1), home, PRESET)
        try:
            read_for(terminal, 3)
            # The first key begins the script's pause, and the second skips it.
            for _ in range(2):
                os.write(terminal, b"n")
                read_for(terminal, 1)
            work(pid, terminal, 120)
            if "Finished" not in (text := screen_text(terminal, ROWS)):
                raise SystemExit(f"{program} did not reach the end of the script: {text}")

            before = cpu_seconds(pid)
            os.write(terminal, b"e")
            work(pid, terminal, before + limit)
            used = min(cpu_seconds(pid) - before, limit)
            text = screen_text(terminal, ROWS + 1)
        finally:
            os.kill(pid, signal.SIGKILL)
            os.waitpid(pid, 0)
            os.close(terminal)
    if shows_screen:
        print(text)
    if used < limit and "Ways to" not in text:
        print(f"{program} rests after {used:.1f} s, but names no fix")
    return used


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("programs", nargs="+", metavar="PROGRAM")
    parser.add_argument("--rounds", type=int, default=1)
    parser.add_argument("--limit", type=float, default=60)
    parser.add_argument("--show", action="store_true", help="print the words of the last screen")
    arguments = parser.parse_args()

    rounds = [
        [measure(program, arguments.limit, arguments.show) for program in arguments.programs]
        for _ in range(arguments.rounds)
    ]
    medians = [statistics.median(times) for times in zip(*rounds)]

    print(f"{'CPU seconds':>12}")
    for program, seconds in zip(arguments.programs, medians):
        print(f"{seconds:12.2f}  {program}")
    if len(medians) > 1:
        print(f"{medians[-1] / medians[0]:12.3f}  last / first")


if __name__ == "__main__":
    main()
