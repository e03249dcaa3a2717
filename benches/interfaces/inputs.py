"""Generates the inputs. Each has the size that the trial asks for, and depends only on its seed."""

import json

from measuring import Trial

SYSTEMS = (
    *("cassandra", "cosmos", "couchdb", "dynamo", "dynamodb", "dynamodb-global"),
    *("mariadb", "mongodb", "mysql", "postgres", "redis", "riak"),
)
SYSTEMS_WITH_REGIONS = ("cosmos", "dynamodb-global")
CLUSTER = """cluster: {replicas: [oslo, lima, tokyo]}
network: {latency: 100ms}
clients: [{name: ann, at: oslo}, {name: ben, at: lima}]
data: {x: first, y: first, z: first}
"""


def preset(trial: Trial, settings: str, steps: list[str]) -> str:
    script = "".join(f"  - {step}\n" for step in [*steps, "say: The script has ended."])
    return f"title: Benchmark\nseed: {trial.seed}\n{settings}\nscript:\n{script}"


def script(trial: Trial) -> str:
    """Returns a script of stale reads, in which every fifth step is a sentence."""
    rng = trial.rng()
    steps = []
    for number in range(1, trial.size // 5 + 1):
        key = rng.choice("xyz")
        steps += [
            f"write: {{by: ann, key: {key}, value: v{rng.randrange(10**6)}}}",
            f"read: {{by: ben, key: {key}}}",
            f"say: Ben has read an old value in round {number}.",
            f"pause: {rng.randrange(250, 350)}ms",
            f"read: {{by: ben, key: {key}}}",
        ]
    return preset(trial, CLUSTER, steps)


def calm_quorums(trial: Trial, replicas: int, operations: int) -> str:
    """Returns a run without an anomaly, in which writes and reads at QUORUM take turns."""
    names = "abcde"[:replicas]
    settings = (
        f"cluster:\n  replicas: [{', '.join(names)}]\n"
        f"  replication: {{leaderless: {{n: {replicas}, write: quorum, read: quorum}}}}\n"
        "network: {latency: 100ms}"
    )
    steps = []
    for number in range(operations):
        kind, value = ("read", "") if number % 2 else ("write", f", value: v{number}")
        steps.append(f"{{after: 1s, {kind}: {{at: {names[number % replicas]}, key: x{value}}}}}")
    return preset(trial, settings, steps)


def wrong_field(trial: Trial) -> str:
    """Returns a script that has `client` for `by` in every step."""
    rng = trial.rng()
    values = (rng.randrange(10**6) for _ in range(trial.size))
    return "script:\n" + "".join(
        f"  - write: {{client: you, key: x, value: v{v}}}\n" for v in values
    )


def wrong_replica(trial: Trial) -> str:
    """Returns a script that misspells a replica in every step."""
    rng = trial.rng()
    keys = rng.choices("xyz", k=trial.size)
    return preset(trial, CLUSTER, [f"read: {{by: ann, at: olso, key: {key}}}" for key in keys])


def workload(trial: Trial) -> str:
    return preset(trial, CLUSTER + f"workload: {{rate: 100/s, stop: {trial.size}}}", [])


def members(system: str, count: int) -> str:
    def member(index: int) -> str:
        zone = f", zone: z{index // 3}" if system in SYSTEMS_WITH_REGIONS else ""
        return f"{{name: n{index}{zone}}}"

    return f"system: {system}\ncluster: {{replicas: [{', '.join(map(member, range(count)))}]}}\n"


def crash_under_load(
    trial: Trial,
    system: str,
    *,
    operations: int = 2000,
    keys: int = 2,
    clients: int = 4,
    replicas: int = 6,
) -> str:
    """Returns a steady workload, during which the first replica crashes and returns."""
    names = ", ".join(f"{{name: c{index}, at: n{index % replicas}}}" for index in range(clients))
    settings = f"""network: {{latency: 10ms}}
clients: [{names}]
workload: {{rate: 50/s, keys: {keys}, stop: {operations}}}"""
    steps = ["{crash: n0, after: 10s}", "{restart: n0, after: 15s}"]
    return preset(trial, members(system, replicas) + settings, steps)


def idle_hours(trial: Trial, system: str) -> str:
    return preset(trial, members(system, 6), ["write: {key: k, value: 1}", f"pause: {trial.size}h"])


def large_redis(trial: Trial) -> str:
    return preset(trial, members("redis", trial.size), ["write: {key: k, value: 1}", "pause: 10s"])


def slow_network(trial: Trial) -> str:
    """Returns a run in which heartbeats pile up, until the limit on messages cuts it off."""
    settings = "system: redis\nnetwork: {latency: 30d}"
    return preset(trial, settings, ["write: {key: k, value: 1}", "pause: 29d"])


def busy_cluster(trial: Trial) -> str:
    """Returns a cluster with `size` operations a second, each of which is long in flight."""
    return f"""title: Benchmark
seed: {trial.seed}
cluster: {{replicas: 5, replication: {{leaderless: {{n: 5, write: quorum, read: quorum}}}}}}
network: {{latency: {{exponential: {{mean: 400ms}}}}}}
workload: {{rate: {trial.size}/s, reads: 50%, keys: 3}}
"""


def long_traffic(trial: Trial) -> str:
    settings = """cluster:
  replicas: 25
  replication: {leaderless: {n: 25, write: one, read: one, anti_entropy: {every: 5s}}}
network: {latency: 100ms}
data: {x: 0}
workload: {rate: 50/s, reads: 90%}"""
    return preset(trial, settings, [f"pause: {trial.size}s"])


def flood(trial: Trial) -> str:
    """Returns a run in which a slow message holds up its link, so every waiting write is resent."""
    settings = """cluster: {replicas: 4, replication: {leaderless: {retransmit: 130ms}}}
network: {latency: {pareto: {scale: 19ms, shape: 1.5}}, reorder: false}
keys: [x]
workload: {rate: 160/s, reads: 20%}"""
    return preset(trial, settings, [f"pause: {trial.size}s"])


def lossy_leader(trial: Trial) -> str:
    settings = f"""system: mongodb
network: {{latency: 10ms, loss: 70%}}
workload: {{rate: 10/s, stop: {trial.size}}}"""
    return preset(trial, settings, [])


def siblings(trial: Trial) -> str:
    """Returns writes that never follow a read, by clients that ask for ordered writes."""
    clients = ", ".join(
        f"{{name: c{index}, guarantees: [monotonic_writes, writes_follow_reads]}}"
        for index in range(10)
    )
    settings = f"""network: {{latency: {{exponential: {{mean: 400ms}}}}}}
clients: [{clients}]
data: {{x: {{register: first, policy: siblings}}}}
workload: {{rate: 100/s, reads: 0%, stop: {trial.size}}}"""
    return preset(trial, settings, [])


def growing_set(trial: Trial) -> str:
    steps = [f"{{after: 200ms, add: {{key: cart, value: i{item}}}}}" for item in range(trial.size)]
    return preset(trial, "data: {cart: {set: []}}", steps)


def replica_away(trial: Trial) -> str:
    """Returns a run in which two replicas gossip for two weeks, until it is cut off."""
    settings = "cluster: {replication: {leaderless: {anti_entropy: {every: 1s}}}}"
    steps = ["crash: c", "write: {at: a, key: x, value: new}", "say: It is down.", "pause: 14d"]
    return preset(trial, settings, steps)


def couchdb_conflicts(trial: Trial) -> str:
    settings = f"""system: couchdb
network: {{latency: 200ms}}
keys: [note]
workload: {{rate: 100/s, reads: 0%, stop: {trial.size}}}"""
    return preset(trial, settings, [])


def events(trial: Trial, *, clients: int, keys: int, appends: bool) -> list[dict[str, object]]:
    """Returns a linearizable history, in whose rounds all clients act at the same time."""
    rng = trial.rng()
    store: dict[str, str] = {}
    history: list[dict[str, object]] = []
    for first in range(0, trial.size, clients):
        calls: list[dict[str, object]] = []
        returns: list[dict[str, object]] = []
        for process in range(clients):
            key, value = f"k{rng.randrange(keys)}", f"v{first + process}."
            action = rng.choice(["get", "put", "append"] if appends else ["get", "put"])
            if action != "get":
                store[key] = value if action == "put" else store.get(key, "") + value
            event = {"process": process, "f": action, "key": key}
            calls.append(event | {"type": "invoke", "value": None if action == "get" else value})
            result = store.get(key, "") if action == "get" else value
            returns.append(event | {"type": "ok", "value": result})
        history += rng.sample(calls, clients) + rng.sample(returns, clients)
    return history


def json_lines(history: list[dict[str, object]]) -> str:
    return "".join(json.dumps(event) + "\n" for event in history)


def json_history(trial: Trial) -> str:
    return json_lines(events(trial, clients=5, keys=10, appends=False))


def edn_history(trial: Trial) -> str:
    return "".join(
        f"{{:process {event['process']}, :type :{event['type']}, :f :{event['f']}, "
        f':key "{event["key"]}", :value {json.dumps(event["value"]).replace("null", "nil")}}}\n'
        for event in events(trial, clients=5, keys=10, appends=False)
    )


def wrong_type_history(trial: Trial) -> str:
    return edn_history(trial).replace(":type :ok", ":type :done")


def unknown_field_history(trial: Trial) -> str:
    return edn_history(trial).replace("{:process", "{:node 1, :process")


def contended_history(trial: Trial, clients: int) -> str:
    return json_lines(events(trial, clients=clients, keys=1, appends=True))


def exercise(trial: Trial) -> str:
    """Returns a history in the notation of textbooks."""
    keys = trial.rng().choices("xy", k=trial.size // 2)
    writes = " ".join(f"W({key}){value}" for value, key in enumerate(keys, 1))
    return f"P1: {writes} / P2: {writes.replace('W', 'R')}"


def latencies(trial: Trial) -> str:
    rng = trial.rng()
    return "".join(f"{rng.lognormvariate(3, 0.5):.3f} ms\n" for _ in range(trial.size))


def ping(trial: Trial) -> str:
    return "PING db (192.0.2.1) 56(84) bytes of data.\n" + "".join(
        f"64 bytes from 192.0.2.1: icmp_seq={number} ttl=64 time={time}\n"
        for number, time in enumerate(latencies(trial).splitlines(), 1)
    )


def decimal_commas(trial: Trial) -> str:
    return "20.5 ms\n" * 10 + latencies(trial).replace(".", ",")


def student(number: int) -> str:
    return f"student{number}@example.org"


def class_list(trial: Trial) -> str:
    numbers = trial.rng().sample(range(trial.size), trial.size)
    rows = "".join(f"Ann,Lee{number},{student(number)}\n" for number in numbers)
    return "First name,Last name,Email address\n" + rows


def class_list_with_one_address(trial: Trial) -> str:
    rows = "".join(f"Ann,Lee{number},{student(0)}\n" for number in range(trial.size))
    return "First name,Last name,Email address\n" + rows


def lines(trial: Trial) -> str:
    """Returns commands for line mode. The last one makes the output show that all were read."""
    rng = trial.rng()
    rounds = (
        f"pick {rng.randint(1, 3)}\nw v{number}\npick {rng.randint(1, 3)}\nr\nwait 300ms\n"
        for number in range(trial.size // 5)
    )
    return "".join(rounds) + "w final\n"


def wrong_lines(trial: Trial) -> str:
    rng = trial.rng()
    return "".join(f"wrte v{rng.randrange(10**6)}\n" for _ in range(trial.size)) + "w final\n"
