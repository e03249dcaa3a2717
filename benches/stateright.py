#!/usr/bin/env python3
"""Asks laggard and stateright whether a quorum register is linearizable, and times both.

    python3 benches/stateright.py target/release/laggard [FOLDER]

Cargo fetches the model checker stateright, and builds variants of its example `linearizable-register` in
FOLDER, which is temporary by default. The example is the ABD algorithm on three servers. Both tools get the
same two writes and two reads, with and without the write-back of a read, which laggard calls blocking read
repair.

Each row gives the median CPU time of a whole process. The rows take turns, so that all meet the same load.
"""

import json
import re
import resource
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path

VERSION, EXAMPLE, ROUNDS = "0.31.0", "linearizable-register", 5
# In CPU seconds. A slow command is run only once, and any command is stopped at the limit.
SLOW, LIMIT = 10, 60

# A read answers as soon as a majority has replied. These lines go before the second phase.
SECOND_PHASE = "// A future optimization"
ANSWER_AT_ONCE = """\
if let Some(newest) = read {
    o.send(*requester, GetOk(*req_id, newest));
    state.phase = None;
    return;
}
"""

# These clients replace the example's, each of which writes and then reads. With those, both writes have ended
# when the later read begins, so the register is linearizable even without the write-back.
CLIENTS = """
#[derive(Clone)]
#[allow(dead_code)]
enum RegisterActor<S> { Server(S), Client { put_count: usize, server_count: usize } }

#[derive(Clone, Debug, Eq, Hash, PartialEq)]
enum Role { Server(AbdState), Client { answers: usize } }

fn ask(client: Id, answers: usize, out: &mut Out<RegisterActor<AbdActor>>) {
    match (usize::from(client), answers) {
        (3, 0) => out.send(Id::from(1), Put(1, 'A')),
        (3, 1) => out.send(Id::from(0), Put(2, 'B')),
        (4, 0) => out.send(Id::from(0), Get(3)),
        (4, 1) => out.send(Id::from(2), Get(4)),
        _ => {}
    }
}

impl Actor for RegisterActor<AbdActor> {
    type Msg = <AbdActor as Actor>::Msg;
    type State = Role;
    type Timer = ();
    type Random = ();
    type Storage = ();

    fn on_start(&self, id: Id, storage: &Option<()>, out: &mut Out<Self>) -> Role {
        if let Self::Server(server) = self {
            return Role::Server(server.on_start(id, storage, &mut Out::new()));
        }
        ask(id, 0, out);
        Role::Client { answers: 0 }
    }

    fn on_msg(&self, id: Id, role: &mut Cow<Role>, from: Id, message: Self::Msg, out: &mut Out<Self>) {
        match (self, &**role) {
            (Self::Server(server), Role::Server(before)) => {
                let (mut state, mut sent) = (Cow::Borrowed(before), Out::new());
                server.on_msg(id, &mut state, from, message, &mut sent);
                out.append(&mut sent);
                if let Cow::Owned(after) = state {
                    *role = Cow::Owned(Role::Server(after));
                }
            }
            (_, &Role::Client { answers }) => {
                ask(id, answers + 1, out);
                *role = Cow::Owned(Role::Client { answers: answers + 1 });
            }
            _ => unreachable!("a client has the state of a client"),
        }
    }
}
"""

PRESET = """\
cluster:
  replicas: [a, b, c]
  replication: {leaderless: {write: quorum, read: quorum, read_repair: %s}}
network: {latency: 100ms}
clients: [{name: ann}, {name: ben}]
script:
  - write: {by: ann, at: b, key: x, value: A}
  - {after: 1s, write: {by: ann, at: a, key: x, value: B}}
  - {after: 1s, read: {by: ben, at: a, key: x}}
  - {after: 1s, read: {by: ben, at: c, key: x}}
"""


def replace_last(source: str, old: str, new: str) -> str:
    before, found, after = source.rpartition(old)
    if not found:
        sys.exit(f"The example has changed: it lacks `{old}`.")
    return before + new + after


def build_stateright(folder: Path) -> Path:
    """Returns the folder of the programs, which are named after the variants of the example."""
    fetcher, crate = folder / "fetcher", folder / "stateright"
    if not crate.exists():
        (fetcher / "src").mkdir(parents=True, exist_ok=True)
        (fetcher / "src/lib.rs").touch()
        (fetcher / "Cargo.toml").write_text(
            f'[package]\nname = "fetcher"\nedition = "2024"\n[dependencies]\nstateright = "={VERSION}"\n[workspace]\n'
        )
        metadata = subprocess.check_output(["cargo", "metadata", "--format-version=1"], cwd=fetcher)
        package = next(it for it in json.loads(metadata)["packages"] if it["name"] == "stateright")
        shutil.copytree(Path(package["manifest_path"]).parent, crate)

    example = (crate / f"examples/{EXAMPLE}.rs").read_text()
    abd = replace_last(example, "{RegisterActor, ", "{") + CLIENTS
    no_write_back = replace_last(abd, SECOND_PHASE, ANSWER_AT_ONCE + SECOND_PHASE)
    variants = {
        "abd": abd,
        "depth-first": no_write_back,
        "breadth-first": replace_last(no_write_back, ".spawn_dfs()", ".spawn_bfs()"),
    }
    manifest = crate / "Cargo.toml"
    for name, source in variants.items():
        (crate / f"examples/{name}.rs").write_text(source)
        if name not in (text := manifest.read_text()):
            manifest.write_text(f'{text}\n[[example]]\nname = "{name}"\n')
    examples = [f"--example={name}" for name in variants]
    subprocess.run(["cargo", "build", "--release", "--target-dir=target", *examples], cwd=crate, check=True)
    return crate / "target/release/examples"


def timed(words: Sequence[str | Path]) -> tuple[float, str]:
    """Returns the CPU seconds of a command, and its output, which is empty if it has reached the limit."""

    def limit() -> None:
        resource.setrlimit(resource.RLIMIT_CPU, (LIMIT, LIMIT))

    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run(words, stdout=subprocess.PIPE, text=True, preexec_fn=limit, check=False)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    seconds = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
    if done.returncode < 0 and seconds > LIMIT - 1:
        return seconds, ""
    done.check_returncode()
    return seconds, done.stdout


def extract(pattern: str, output: str) -> str:
    found = re.search(pattern, output)
    if not found:
        sys.exit(f"This output lacks `{pattern}`:\n{output}")
    return found[1]


def stateright_answer(output: str) -> str:
    if found := re.search(r'"linearizable" counterexample Path\[(\d+)\]', output):
        return f"a counterexample of {found[1]} deliveries"
    return f"linearizable ({int(extract(r'Done.*unique=(\d+)', output)):,} states)"


def laggard_answer(output: str) -> str:
    return extract(r"not linearizable +(.*)", output)


def laggard_counterexample(output: str) -> str:
    return f"a counterexample with {output.count('do: drop')} lost messages"


def compare(laggard: str, folder: Path) -> None:
    programs = build_stateright(folder)
    blocking, off = folder / "blocking.yaml", folder / "off.yaml"
    for preset in blocking, off:
        preset.write_text(PRESET % preset.stem)
    rows: list[tuple[str, str, list[str | Path], Callable[[str], str]]] = [
        ("stateright, depth first", "no", [programs / "depth-first", "check", "2"], stateright_answer),
        ("stateright, breadth first", "no", [programs / "breadth-first", "check", "2"], stateright_answer),
        ("`laggard why --bad-run`", "no", [laggard, "why", off, "--bad-run=not-linearizable"], laggard_counterexample),
        ("`laggard why`", "no", [laggard, "why", off], laggard_answer),
        ("stateright, depth first", "yes", [programs / "abd", "check", "2"], stateright_answer),
        ("`laggard why`", "yes", [laggard, "why", blocking], laggard_answer),
    ]
    results: list[list[tuple[float, str]]] = [[] for _ in rows]
    for _ in range(ROUNDS):
        for (_, _, words, _), runs in zip(rows, results):
            if all(seconds < SLOW for seconds, _ in runs):
                runs.append(timed(words))

    print("| tool | write-back | answer | CPU |\n|-|-|-|-:|")
    for (tool, write_back, _, answer), runs in zip(rows, results):
        seconds, output = sorted(runs)[len(runs) // 2]
        print(f"| {tool} | {write_back} | {answer(output) if output else 'stopped without one'} | {seconds:.3f} s |")


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as temporary:
        compare(sys.argv[1], Path(sys.argv[2] if sys.argv[2:] else temporary).resolve())
