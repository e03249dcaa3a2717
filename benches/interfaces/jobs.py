"""The jobs of the rows. Each prepares an input, uses one interface, and checks the result."""

import dataclasses
import functools
import re
import shlex
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path

import browser
import inputs
from measuring import Cost, Failure, Job, Trial, last_output, read, run, total
from screen import opened
from server import Request, serve

type Input = Callable[[Trial], str]

QUESTIONS = 24
SUMMARY = r"\d+ acknowledged write"
SCRIPT_END = "The script has ended"
FLOOD = "flood has stopped"


def command(
    line: str,
    shows: str,
    file: Input | None = None,
    *,
    typed: Input | None = None,
    statuses: Sequence[int] = (0,),
) -> Job:
    """Returns a job that runs a command line, in which `{size}` and `{seed}` are filled in.

    The word that begins with `input.` names the file that receives the text of `file`.
    """

    def job(trial: Trial) -> Cost:
        arguments = shlex.split(line.format(size=trial.size, seed=trial.seed))
        if file:
            trial.write(next(word for word in arguments if word.startswith("input.")), file(trial))
        return run(trial, arguments, shows, statuses, typed(trial) if typed else "")

    return job


def simulate(preset: Input) -> Job:
    return command("run input.yaml --quiet --no-work-limit", SUMMARY, preset)


def idle_systems(trial: Trial) -> Cost:
    presets = (functools.partial(inputs.idle_hours, system=system) for system in inputs.SYSTEMS)
    return total(simulate(preset)(trial) for preset in presets)


def crash_under_load(system: str, dimension: str) -> Job:
    return simulate(lambda trial: inputs.crash_under_load(trial, system, **{dimension: trial.size}))


def preset_names(trial: Trial) -> list[str]:
    """A job names the presets instead of passing their files, so that each binary reads its own."""
    run(trial, ["list"], "quorum")
    return re.findall(r"^  (\S+)", last_output(trial), re.MULTILINE)


def why_each_preset(trial: Trial) -> Cost:
    return total(run(trial, ["why", name], r"\w") for name in preset_names(trial))


def slowest_risk_search(trial: Trial) -> Cost:
    """Returns the cost of the slowest `why` that says what could go wrong in a built-in preset."""
    costs = []
    for name in preset_names(trial):
        cost = run(trial, ["why", name], r"\w")
        if "With the same operations" in last_output(trial):
            costs.append(cost)
    if not costs:
        raise Failure("no preset was searched")
    return max(costs, key=lambda cost: cost.seconds)


def check_folder(trial: Trial) -> Cost:
    for number in range(trial.size):
        one = dataclasses.replace(trial, size=50, seed=trial.seed + number)
        trial.write(f"presets/{number}.yaml", inputs.script(one))
    return run(trial, ["check", "presets"], rf"\b{trial.size - 1}\.yaml")


def merge_shards(trial: Trial) -> Cost:
    sweep = ["sweep", "favorite-color", "--seeds", str(trial.size), "--checkpoint", "shards"]
    for shard in ("1/2", "2/2"):
        run(trial, [*sweep, "--shard", shard], "")
    return run(trial, ["sweep", "merge", "shards", "--format", "csv"], "stale_reads")


def grade_class(trial: Trial) -> Cost:
    return grade(
        trial, trial.size, inputs.class_list, rf"(?s)\A(?>.*?@example.org,\d){{{trial.size}}}"
    )


def grade_one(class_list: Input, shows: str) -> Job:
    return lambda trial: grade(trial, 1, class_list, shows)


def grade(trial: Trial, students: int, class_list: Input, shows: str) -> Cost:
    for number in range(students):
        name, text = homework(trial.binary, trial.seed, number, trial.limit_seconds)
        trial.write(f"answers/{name}", text)
    line = "grade part1 answers --seed {seed} --class-list input.csv --sheets sheets"
    # The students guess, so they fail.
    return command(line, shows, class_list, statuses=(1,))(trial)


@functools.cache
def homework(binary: Path, seed: int, number: int, limit_seconds: int) -> tuple[str, str]:
    """Returns the name and the text of a file in which this binary has saved a student's answers."""
    with tempfile.TemporaryDirectory() as folder:
        trial = Trial(binary, QUESTIONS, seed + number, Path(folder), limit_seconds)
        answers = "".join(f"{letter}\nn\n" for letter in trial.rng().choices("ab", k=QUESTIONS))
        lesson = ["lesson", "part1", "--student", inputs.student(number), "--seed", str(seed)]
        run(trial, [*lesson, "--linear"], f"question {QUESTIONS} of", typed=answers)
        path = next(trial.folder.glob("*.part1.yaml"))
        return path.name, read(path)


def grade_programs(trial: Trial) -> Cost:
    run(trial, ["new", "replica.py"], "replica.py")
    template = read(trial.folder / "replica.py")
    for number in range(trial.size):
        trial.write(f"programs/student{number}.py", f"{template}\nSTUDENT = {number}\n")
    shows = rf"student{trial.size - 1}\S*,fail"
    return run(trial, ["grade", "lab-1", "programs", "--format", "csv"], shows, (1,))


def keys(cycle: Sequence[str], shows: str, preset: Input, first: Sequence[str] = ()) -> Job:
    """Returns a job that pauses the clock, presses `first`, and then `size` keys of `cycle`."""

    def job(trial: Trial) -> Cost:
        with opened(trial, [trial.write("input.yaml", preset(trial)), "--motion", "off"]) as screen:
            screen.press([" ", *first])
            screen.press(cycle[index % len(cycle)] for index in range(trial.size))
            screen.wait_for_rest()
            screen.expect(shows)
            return screen.quit()

    return job


def after_script(preset: Input, pressed: Sequence[str], shows: str) -> Job:
    """Returns a job that skips the script's only pause, and then times the keys, if it has any."""

    def job(trial: Trial) -> Cost:
        with opened(trial, [trial.write("input.yaml", preset(trial))]) as screen:
            # The first key begins the pause, and the second skips it.
            for _ in range(2):
                screen.press("n")
                screen.watch(0.2)
            screen.wait_for_rest()
            screen.expect(f"{SCRIPT_END}|{FLOOD}")
            before = screen.process.cpu_seconds() if pressed else 0
            screen.press(pressed)
            screen.wait_for_rest()
            seconds = screen.process.cpu_seconds() - before
            screen.expect(shows)
            return Cost(seconds, screen.quit().megabytes)

    return job


def watch_traffic(trial: Trial) -> Cost:
    with opened(trial, [trial.write("input.yaml", inputs.busy_cluster(trial))]) as screen:
        screen.watch(3)
        screen.expect("running")
        return screen.quit()


def open_screen(line: str, shows: str, preset: Input | None = None) -> Job:
    def job(trial: Trial) -> Cost:
        if preset:
            trial.write("input.yaml", preset(trial))
        with opened(trial, line.split()) as screen:
            screen.expect(shows)
            return screen.quit()

    return job


def writes(trial: Trial, key_count: int) -> list[Request]:
    rng = trial.rng()
    return [
        Request("PUT", f"/kv/t{number % key_count}", f"v{rng.randrange(10**6)}")
        for number in range(trial.size)
    ]


def repeat_request(request: Request) -> Job:
    return lambda trial: serve(trial, "user-profile", [], [request] * trial.size)


def write_keys(trial: Trial) -> Cost:
    return serve(trial, "user-profile", [], writes(trial, trial.size))


def write_one_key(trial: Trial) -> Cost:
    return serve(trial, "user-profile", [], writes(trial, 1))


def after_writes(timed: Sequence[Request]) -> Job:
    """Returns a job that times requests at a server whose `size` keys have reached all replicas."""

    def job(trial: Trial) -> Cost:
        before = [*writes(trial, trial.size), Request("POST", "/wait", "15s")]
        return serve(trial, "user-profile", before, timed)

    return job


def history_of_clients(trial: Trial) -> Cost:
    before = [Request("PUT", f"/kv/k{n % 20}?client=c{n // 20}", "v") for n in range(trial.size)]
    return serve(trial, "user-profile", before, [Request("GET", "/history?format=shiviz")])


def serve_flood(trial: Trial) -> Cost:
    preset = trial.write("input.yaml", inputs.flood(trial))
    return serve(trial, preset, [], [Request("POST", "/wait", f"{trial.size}s")])


def open_page(trial: Trial) -> Cost:
    command("export input.yaml --format link", "preset=", inputs.script)(trial)
    fragment = last_output(trial).partition("#")[2].split()[0]
    return browser.first_frame(trial, fragment, "Benchmark")
