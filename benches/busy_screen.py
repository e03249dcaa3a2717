#!/usr/bin/env python3
"""Compares the CPU time and the output of two laggard programs on a busy screen.

    benches/busy_screen.py OLD NEW [--seconds 10] [--rounds 3] [--size 200x55]

Each program plays busy-screen.yaml in a pseudo-terminal with true colour. The programs take turns,
and the table shows the median of the rounds. With one program, only its own figures are printed.
This needs Linux, because the CPU time comes from /proc.
"""

import argparse
import fcntl
import os
import pty
import select
import signal
import statistics
import struct
import tempfile
import termios
import time
from pathlib import Path

PRESET = Path(__file__).resolve().with_name("busy-screen.yaml")
# The cluster fills with messages during this time, which is not measured.
WARM_UP_SECONDS = 2
MAX_STOPS = 4
# Every frame ends synchronized output.
END_OF_FRAME = b"\x1b[?2026l"


def start(program, size, home, preset=PRESET):
    """Starts the program in a new pseudo-terminal, and returns its process id and the terminal."""
    columns, rows = size
    pid, terminal = pty.fork()
    if pid == 0:
        fcntl.ioctl(0, termios.TIOCSWINSZ, struct.pack("HHHH", rows, columns, 0, 0))
        environment = {
            "TERM": "xterm-256color",
            "COLORTERM": "truecolor",
            "LC_ALL": "C.UTF-8",
            "HOME": home,
        }
        os.execve(program, [program, "--theme", "dark", str(preset)], environment)
    return pid, terminal


def read_for(terminal, seconds):
    output = bytearray()
    end = time.monotonic() + seconds
    while (left := end - time.monotonic()) > 0:
        if select.select([terminal], [], [], left)[0]:
            output += os.read(terminal, 1 << 16)
    return output


def warm_up(terminal):
    """Lets the cluster fill with messages. If an anomaly has stopped the clock, presses Space."""
    for _ in range(MAX_STOPS):
        read_for(terminal, WARM_UP_SECONDS)
        if read_for(terminal, 0.5):
            return
        os.write(terminal, b" ")
    raise SystemExit("the screen stands still")


def cpu_seconds(pid):
    """Returns the time that all threads of a process have run."""
    threads = Path(f"/proc/{pid}/task").iterdir()
    return sum(int((thread / "schedstat").read_text().split()[0]) for thread in threads) / 1e9


def measure(program, size, seconds):
    """Returns the percentage of a core, the kilobytes a second and the frames a second."""
    with tempfile.TemporaryDirectory() as home:
        pid, terminal = start(program, size, home)
        try:
            warm_up(terminal)
            before = cpu_seconds(pid)
            output = read_for(terminal, seconds)
            cpu = cpu_seconds(pid) - before
        finally:
            os.kill(pid, signal.SIGKILL)
            os.waitpid(pid, 0)
            os.close(terminal)
    return 100 * cpu / seconds, len(output) / 1000 / seconds, output.count(END_OF_FRAME) / seconds


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("programs", nargs="+", metavar="PROGRAM")
    parser.add_argument("--seconds", type=float, default=10)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--size", default="200x55")
    arguments = parser.parse_args()
    size = [int(side) for side in arguments.size.split("x")]

    rounds = []
    for _ in range(arguments.rounds):
        rounds.append([measure(program, size, arguments.seconds) for program in arguments.programs])
    medians = [[statistics.median(figure) for figure in zip(*runs)] for runs in zip(*rounds)]

    print(f"{'% of a core':>12}{'kB/s':>12}{'frames/s':>12}")
    for program, figures in zip(arguments.programs, medians):
        print("".join(f"{figure:12.1f}" for figure in figures), "", program)
    if len(medians) > 1:
        ratios = [new / old if old else float("nan") for old, new in zip(medians[0], medians[-1])]
        print("".join(f"{ratio:12.2f}" for ratio in ratios), " last / first")


if __name__ == "__main__":
    main()
