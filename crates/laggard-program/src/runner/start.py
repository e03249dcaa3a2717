"""Starts the runner. The first line of standard input has its modules, which together are too long
for a command line, and the program's path and text.
"""
import sys

# A student's random.py in the current folder must not replace the standard library.
if sys.path and sys.path[0] == "":
    del sys.path[0]

import json
import types

greeting = json.loads(sys.stdin.buffer.readline())
for name, source in greeting.pop("modules"):
    module = sys.modules[name] = types.ModuleType(name)
    exec(compile(source, f"<{name}>", "exec"), vars(module))
sys.modules["laggard_runner"].main(**greeting)
