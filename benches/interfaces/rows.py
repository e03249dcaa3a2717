"""Lists the rows: what each one does, and the size of its usual input."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

import browser
import inputs
import jobs
from jobs import FLOOD, SCRIPT_END, SUMMARY, command
from measuring import Job
from server import Request

LINEARIZABLE = "holds: linearizable"


@dataclass(frozen=True)
class Row:
    """A job that runs at `size` and, unless its input is fixed, at ten times that size."""

    name: str
    size: int
    unit: str
    job: Job
    is_fixed: bool = False
    # Returns the reason why the row must be skipped on this machine.
    obstacle: Callable[[], str | None] = lambda: None
    # Whether the row measures the binary, so that two binaries can be compared.
    can_pair: bool = True

    @property
    def sizes(self) -> tuple[int, ...]:
        return (self.size,) if self.is_fixed else (self.size, 10 * self.size)


def all_rows() -> list[Row]:
    groups = (runs, analyses, exports, teaching, screens, line_mode, http, mistakes, slow_cases)
    page = Row("web page, start", 50, "steps", jobs.open_page, False, browser.obstacle, False)
    return [*(row for group in groups for row in group()), page]


def fixed(name: str, job: Job) -> Row:
    return Row(name, 0, "", job, is_fixed=True)


def script(name: str, steps: int, line: str, shows: str) -> Row:
    return Row(name, steps, "steps", command(line, shows, inputs.script))


def workload(name: str, operations: int, line: str, shows: str) -> Row:
    return Row(name, operations, "operations", command(line, shows, inputs.workload))


def risks(stale_read: str, replicas: int, operations: int) -> Job:
    preset = partial(inputs.calm_quorums, replicas=replicas, operations=operations)
    return command("why input.yaml", f"stale read +{stale_read}", preset)


def runs() -> list[Row]:
    cut_off = command("run input.yaml", "are in flight", inputs.slow_network, statuses=(3,))
    return [
        script("run, text", 900, "run input.yaml", SUMMARY),
        script("run, json", 900, "run input.yaml --format json", '"exit":0'),
        workload("run, verbose", 2000, "run input.yaml --verbose", SUMMARY),
        *(
            Row(f"run, {system}", 2000, "operations", jobs.crash_under_load(system, "operations"))
            for system in inputs.SYSTEMS
        ),
        *(
            Row(f"run, {system}, {unit}", size, unit, jobs.crash_under_load(system, unit))
            for system in ("cassandra", "mongodb")
            for size, unit in ((100, "keys"), (30, "clients"), (5, "replicas"))
        ),
        Row("run, redis, replicas", 100, "replicas", jobs.simulate(inputs.large_redis)),
        Row("run, every system idle", 10, "hours", jobs.idle_systems),
        fixed("run, latency of 30 days", cut_off),
        script("check, text", 900, "check input.yaml", "input.yaml"),
        script("check, json", 900, "check input.yaml --format json", '"result": ?"holds"'),
        Row("check, folder", 20, "presets", jobs.check_folder),
        fixed("list", command("list partition", "split-brain")),
        fixed("systems", command("systems", "(?i)cassandra")),
        fixed("new", command("new photo", "photo.yaml")),
        fixed("util schema", command("util schema", '"properties"')),
        fixed("util man", command("util man", r"\.TH")),
        fixed("util completions", command("util completions bash", "complete ")),
    ]


def analyses() -> list[Row]:
    sweep = "sweep quorum --over levels=one,all --seeds {size} --format "
    find = "find 'stale read' quorum --set levels=quorum --faults none --runs {size} --seed {seed}"
    fixes = "why cassandra-hints --seeds {size}"
    model = "staleness --fit lnkd-disk --trials {size}"
    file = "staleness --file input.txt --trials 10000"
    judge = "judge input.txt --model kv"
    return [
        script("why, text", 200, "why input.yaml", "--set"),
        script("why, json", 200, "why input.yaml --format json", "levels="),
        workload("why, workload", 1000, "why input.yaml", "--set"),
        Row("why, seeds", 20, "seeds", command(fixes, "--set")),
        fixed("why, every built-in preset", jobs.why_each_preset),
        fixed("why, risks of 4 operations on 3 replicas", risks("cannot happen", 3, 4)),
        fixed("why, risks of 2 operations on 5 replicas", risks("cannot happen", 5, 2)),
        fixed("why, risks of 40 operations on 5 replicas", risks("not found in", 5, 40)),
        fixed("why, risks of the slowest built-in preset", jobs.slowest_risk_search),
        Row("find", 500, "runs", command(find, "Not found in", statuses=(1,))),
        Row("sweep, text", 300, "seeds", command(sweep + "text", "all")),
        Row("sweep, csv", 300, "seeds", command(sweep + "csv", "stale_reads")),
        Row("sweep, json", 300, "seeds", command(sweep + "json", "stale_reads")),
        Row("sweep, svg", 300, "seeds", command(sweep + "svg", "</svg>")),
        Row("sweep merge", 1000, "seeds", jobs.merge_shards),
        Row("staleness, model", 200_000, "trials", command(model, "fresh")),
        Row("staleness, preset", 500, "runs", command("staleness quorum --runs {size}", "fresh")),
        Row("staleness, numbers", 100_000, "lines", command(file, "fresh", inputs.latencies)),
        Row("staleness, ping", 30_000, "lines", command(file, "fresh", inputs.ping)),
        Row("judge, edn", 5000, "operations", command(judge, LINEARIZABLE, inputs.edn_history)),
        Row("judge, json", 5000, "operations", command(judge, LINEARIZABLE, inputs.json_history)),
        Row(
            "judge, exercise",
            20,
            "operations",
            command("judge -", r"sequential\s+yes", typed=inputs.exercise),
        ),
    ]


def exports() -> list[Row]:
    export = "export input.yaml --format "
    animate = "--format svg --animate"
    return [
        workload("export, json", 5000, export + "json", '"ann"'),
        workload("export, csv", 5000, export + "csv", ",ann,"),
        workload("export, edn", 5000, export + "edn", ":invoke"),
        workload("export, shiviz", 1000, export + "shiviz", '"oslo":'),
        script("export, link", 500, export + "link", "preset="),
        script("export, svg", 500, export + "svg", "</svg>"),
        script("export, svg timeline", 500, export + "svg --view timeline", "</svg>"),
        script("export, animated svg", 15, export + "svg --animate", "@keyframes"),
        script("export, cast", 20, export + "cast", SCRIPT_END),
        *(
            fixed(f"export, animation of {name}", command(f"export {name} {animate}", "@keyframes"))
            for name in ("cassandra-hints", "mariadb-zero-lag", "mysql-replica-gives-up")
        ),
    ]


def teaching() -> list[Row]:
    quiz = "handout quorum --format moodle --cases {size} --seed {seed}"
    class_list = jobs.grade_one(inputs.class_list, r"Lee0,student0@example.org,\d")
    return [
        script("handout, markdown", 100, "handout input.yaml", SCRIPT_END),
        script("handout, html", 20, "handout input.yaml --format html", SCRIPT_END),
        Row("handout, moodle", 5, "cases", command(quiz, "</quiz>")),
        fixed(
            "handout, part1", command("handout part1 --format html", "<b>lost write:")
        ),
        Row("grade, homework of a class", 5, "students", jobs.grade_class),
        Row("grade, class list", 1000, "rows", class_list),
        Row("grade, programs", 1, "programs", jobs.grade_programs),
        fixed("play, solve", command("play --solve", "(?i)old favorite color")),
    ]


def screens() -> list[Row]:
    def keys(name: str, cycle: str, shows: str, first: str = "") -> Row:
        job = jobs.keys(cycle, shows, lambda _: inputs.CLUSTER, first)
        return Row(f"screen, {name}", 20, "keys", job)

    traffic = inputs.long_traffic
    flood = jobs.after_script(inputs.flood, "", f"{FLOOD}|{SCRIPT_END}")
    return [
        Row("screen, start", 900, "steps", jobs.open_screen("input.yaml", "Bench", inputs.script)),
        fixed("screen, lesson", jobs.open_screen("lesson quorum", "(?i)quorum")),
        fixed("screen, play", jobs.open_screen("play", "(?i)old favorite color")),
        fixed("screen, notes", jobs.open_screen("notes", "(?i)notes")),
        keys("write and read", "1w2r.", "STALE"),
        keys("faults", "2pwPc1wr2C", "Ann"),
        keys("undo and step back", "ww.,u", "Ann"),
        keys("Timeline", "1w2r.", "Timeline", "\t"),
        keys("all views", "w.\t\t\t", "Ann"),
        keys("search", "quorum lag" + "\x7f" * 10, "(?i)write", ":"),
        Row("screen, traffic for 3 s", 20, "operations/s", jobs.watch_traffic),
        Row("screen, skip a pause", 20, "seconds", jobs.after_script(traffic, "", SCRIPT_END)),
        Row("screen, explain", 20, "seconds", jobs.after_script(traffic, "e", "Ways to")),
        Row("screen, save", 20, "seconds", jobs.after_script(traffic, [":save\r"], "(?i)saved")),
        Row("screen, flood", 60, "seconds", flood, is_fixed=True),
    ]


def line_mode() -> list[Row]:
    commands = command("--linear favorite-color", '"final"', typed=inputs.lines)
    tell = command(
        "--linear input.yaml",
        SCRIPT_END,
        inputs.script,
        typed=lambda trial: "n\n" * (trial.size // 5 + 1),
    )
    return [
        Row("line mode, commands", 500, "lines", commands),
        Row("line mode, script", 200, "steps", tell),
    ]


def http() -> list[Row]:
    def get(path: str, shows: str) -> Job:
        return jobs.after_writes([Request("GET", path, shows=shows)])

    read = Request("GET", "/users/user123/profile", shows="blue")
    new_clients = [Request("GET", f"/kv/t1?client=c{number}", shows="v") for number in range(50)]
    return [
        Row("http, read", 500, "requests", jobs.repeat_request(read)),
        Row("http, write one key", 500, "requests", jobs.write_one_key),
        Row("http, write new keys", 500, "requests", jobs.write_keys),
        Row("http, 50 new clients", 900, "keys", jobs.after_writes(new_clients)),
        Row("http, state", 300, "keys", get("/state", "t299")),
        Row("http, metrics", 300, "keys", get("/metrics", "laggard_")),
        Row("http, history json", 300, "keys", get("/history?format=json", "t299")),
        Row("http, history edn", 300, "keys", get("/history?format=edn", "t299")),
        Row("http, history shiviz", 40, "writes", jobs.history_of_clients),
        Row("http, flood", 10, "seconds", jobs.serve_flood, is_fixed=True),
    ]


def mistakes() -> list[Row]:
    def refused(line: str, shows: str, file: jobs.Input) -> Job:
        return command(line, shows, file, statuses=(2,))

    field = refused("check input.yaml", "`client`", inputs.wrong_field)
    replica = refused("check input.yaml", "olso", inputs.wrong_replica)
    event_type = refused("judge input.txt --model kv", "done", inputs.wrong_type_history)
    unknown = command("judge input.txt --model kv", "node", inputs.unknown_field_history)
    commas = refused("staleness --file input.txt", r"\d,\d", inputs.decimal_commas)
    address = jobs.grade_one(inputs.class_list_with_one_address, r"matches\s+several")
    typo = command("--linear favorite-color", '(?s)wrte.*"final"', typed=inputs.wrong_lines)
    request = Request("PUT", "/kv/x?at=olso", "v", (400,), "Did you mean oslo")
    return [
        Row("mistake, 70 wrong steps", 70, "steps", field, is_fixed=True),
        Row("mistake, preset field", 100, "steps", field),
        Row("mistake, preset replica", 100, "steps", replica),
        Row("mistake, history type", 5000, "operations", event_type),
        Row("mistake, history field", 5000, "operations", unknown),
        Row("mistake, latencies", 100_000, "lines", commas),
        Row("mistake, class list", 1000, "rows", address),
        Row("mistake, line mode", 200, "lines", typo),
        Row("mistake, http", 500, "requests", jobs.repeat_request(request)),
    ]


def slow_cases() -> list[Row]:
    judge = "judge input.txt --model kv --steps 1000000"
    few = command(judge, LINEARIZABLE, partial(inputs.contended_history, clients=8))
    # With dozens of clients, the search may end at its limit, with the verdict "unknown".
    dozens = command(
        judge, "holds|unknown", partial(inputs.contended_history, clients=36), statuses=(0, 3)
    )
    return [
        Row("slow case, leader with loss", 100, "operations", jobs.simulate(inputs.lossy_leader)),
        Row("slow case, siblings", 200, "writes", jobs.simulate(inputs.siblings)),
        Row("slow case, additions to a set", 300, "additions", jobs.simulate(inputs.growing_set)),
        fixed(
            "slow case, handout of two weeks",
            command("handout input.yaml", "It is down", inputs.replica_away, statuses=(3,)),
        ),
        Row("slow case, judge appends of 8 clients", 400, "operations", few),
        Row("slow case, judge appends of 36 clients", 360, "operations", dozens, is_fixed=True),
        Row(
            "slow case, couchdb conflicts", 2000, "writes", jobs.simulate(inputs.couchdb_conflicts)
        ),
    ]
