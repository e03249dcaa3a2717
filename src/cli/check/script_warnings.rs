//! The warnings of `laggard check`: parts of a preset that are valid, but probably not what their
//! author meant. They do not change the exit status.

use laggard_run::{RunReport, script::step_command};
use laggard_screen::course::parts::Part;
use laggard_sim::{
    SimDuration, Simulation,
    action::{Command, HealTarget, KeyOperation, NodeFault, OperationKind},
    cache::CacheCommand,
    net::{LinkChange, LinkSelector},
    scenario::{Scenario, ScriptStep, Stage, StepAction},
};
use laggard_view::shortest_round_trip;

use crate::cli::{
    edition,
    input::{find_lesson, is_unknown_name},
};

/// At most one in this many sentences of a lesson should lack a claim.
const SENTENCES_PER_MISSING_CLAIM: usize = 5;

/// Returns the warnings about the script of a finished run.
pub(super) fn script_warnings(scenario: &Scenario, report: &RunReport) -> Vec<String> {
    let mut warnings = scenario.doubts.clone();
    warnings.extend(instant_faults(&scenario.script, report));
    if scenario.settings.leaderless().is_some() {
        warnings.extend(short_timeout(report.timeline.restarted().simulation()));
    }
    warnings.extend(scenario.stage.iter().flat_map(|stage| broken_links(stage)));
    if scenario.stage.is_some() || scenario.settings.program().is_some() {
        warnings.extend(long_delay(scenario));
    }
    if scenario.lesson.is_some() {
        warnings.extend(missing_claims(&scenario.script));
    }
    warnings
}

/// Returns a warning for each name that a stage recommends, but that opens nothing.
fn broken_links(stage: &Stage) -> Vec<String> {
    let mut warnings = Vec::new();
    if let Some(lesson) = &stage.lesson
        && Part::named(lesson).is_none()
        && find_lesson(lesson).is_err()
    {
        warnings.push(format!(
            "`stage.lesson`: there is no lesson `{lesson}`; name a built-in lesson or a file"
        ));
    }
    if let Some(next) = &stage.next
        && is_unknown_name(next)
    {
        warnings.push(format!(
            "`stage.next`: there is no preset `{next}`; name a built-in preset or a file"
        ));
    }
    warnings
}

/// Returns a warning if a question and its answer can take longer than the timeout, in the stage's
/// script or in one of its stories.
fn long_delay(stage: &Scenario) -> Option<String> {
    let mut delays = Vec::new();
    for story in edition::stories_of(stage) {
        delays.extend(delays_of(&story, "a network of `stage.stories`", |_| {
            "a story of `stage.stories`".to_owned()
        }));
    }
    // The last of equal delays is named, and stories may only have inherited the stage's network.
    delays.extend(delays_of(stage, "`network`", |step| {
        format!("line {}", step.line)
    }));
    let LongestDelay {
        delay,
        round_trip,
        source,
    } = delays.into_iter().max_by_key(|delay| delay.round_trip)?;
    let timeout = stage.settings.timeout;
    (round_trip > timeout).then(|| {
        format!(
            "{source} delays a message by up to {delay}, so a right program that waits for a peer \
             can miss the timeout of {timeout}; set a `timeout` well above {round_trip}"
        )
    })
}

/// The longest delay that one latency can cause.
struct LongestDelay {
    delay: SimDuration,
    /// The time that it adds to a question and its answer.
    round_trip: SimDuration,
    /// The place in the preset that sets it.
    source: String,
}

/// Returns the longest delay of each latency in `scenario`.
fn delays_of(
    scenario: &Scenario,
    network_name: &str,
    step_name: impl Fn(&ScriptStep) -> String,
) -> Vec<LongestDelay> {
    let mut delays = Vec::new();
    for step in &scenario.script {
        if let Some(Command::SetLink {
            change: LinkChange::Delay(delay),
            scope,
        }) = step_command(step)
        {
            let delay = delay.tail_latency();
            let round_trip = match scope {
                LinkSelector::OneWay { .. } => delay,
                LinkSelector::All | LinkSelector::Between(..) => delay * 2,
            };
            delays.push(LongestDelay {
                delay,
                round_trip,
                source: step_name(step),
            });
        }
    }
    for profile in scenario.network.profiles() {
        let delay = profile.delay.tail_latency();
        delays.push(LongestDelay {
            delay,
            round_trip: delay * 2,
            source: network_name.to_owned(),
        });
    }
    delays
}

/// Returns a warning if no replica can collect the answers of a level before the timeout.
fn short_timeout(simulation: &Simulation) -> Option<String> {
    let settings = simulation.settings();
    let key = simulation.key_ids().next()?;
    let levels = [
        ("write", OperationKind::Write, settings.write_level),
        ("read", OperationKind::Read, settings.read_level),
    ];
    levels.into_iter().find_map(|(operation, kind, level)| {
        let timeout = settings.timeout_of(kind);
        let setting = if kind == OperationKind::Read && settings.read_timeout.is_some() {
            "read_timeout"
        } else {
            "timeout"
        };
        let round_trips = simulation.node_ids().filter_map(|node| {
            let zone = simulation.topology().zone_of(node);
            let answers = settings.block_for(level, zone).count;
            shortest_round_trip(simulation, node, key, answers.into())
        });
        let round_trip = round_trips.min().filter(|time| *time > timeout)?;
        Some(format!(
            "the timeout of {timeout} is shorter than the round trip of {round_trip} that a \
             {operation} at {level} needs; set a longer `{setting}`, or a shorter `latency`"
        ))
    })
}

fn missing_claims(script: &[ScriptStep]) -> Option<String> {
    let mut sentences = 0;
    let mut lines_without_claim = Vec::new();
    for entry in script.chunk_by(|step, next| step.entry == next.entry) {
        if entry
            .iter()
            .any(|step| matches!(step.action, StepAction::Say(_)))
        {
            sentences += 1;
            if entry.iter().all(|step| step.claim.is_none()) {
                lines_without_claim.push(entry[0].line);
            }
        }
    }
    let line = lines_without_claim.first()?;
    let count = lines_without_claim.len();
    if count * SENTENCES_PER_MISSING_CLAIM <= sentences {
        return None;
    }
    Some(format!(
        "the sentence (line {line}): it has no claim, so the run cannot test it ({count} of \
         {sentences} have none); add one, such as `claim: {{read: last, stale: true}}`"
    ))
}

/// Returns a warning for each fault that ends at the time at which it began, and stops nothing.
fn instant_faults(script: &[ScriptStep], report: &RunReport) -> Vec<String> {
    let positions = &report.step_positions;
    let played = positions.len().min(script.len());
    // Counting the failures replays the run, so it is done only when needed.
    let mut failures = None;
    let mut warnings = Vec::new();
    for (start, step) in script[..played].iter().enumerate() {
        let Some(fault @ (Command::Partition { .. } | Command::Fault(..) | Command::Cache(_))) =
            step_command(step)
        else {
            continue;
        };
        let time = positions[start].time;
        let end = (start + 1..played)
            .take_while(|later| positions[*later].time == time)
            .find(|later| {
                step_command(&script[*later]).is_some_and(|command| is_ended_by(fault, command))
            });
        let Some(end) = end else { continue };
        if is_useful_without_pause(fault, &script[start..end]) {
            continue;
        }

        let failures = failures.get_or_insert_with(|| failures_by_step(report));
        if failures[start] == failures[end] {
            warnings.push(format!(
                "the {} (line {}): it begins and ends at {time}, so it stops no message; let time \
                 pass before line {}, as with `- pause: 1s`",
                fault.name(),
                step.line,
                script[end].line,
            ));
        }
    }
    warnings
}

fn is_ended_by(fault: &Command, later: &Command) -> bool {
    use NodeFault::{Crash, Destroy, Freeze, Restart, Stop, Thaw};

    match (fault, later) {
        (Command::Partition { .. }, Command::Heal(HealTarget::All))
        | (Command::Cache(CacheCommand::Stop(_)), Command::Cache(CacheCommand::Restart(_))) => true,
        (Command::Partition { name, .. }, Command::Heal(HealTarget::Named(healed))) => {
            name.as_ref() == Some(healed)
        }
        (Command::Fault(Crash | Stop | Destroy, node), Command::Fault(Restart, other))
        | (Command::Fault(Freeze, node), Command::Fault(Thaw, other)) => node == other,
        _ => false,
    }
}

/// Returns true if the fault ends a process, and nothing is written `meanwhile`. Its purpose is
/// then to lose the memory or the disk, or to send a reader to another replica.
fn is_useful_without_pause(fault: &Command, meanwhile: &[ScriptStep]) -> bool {
    let keeps_process = matches!(
        fault,
        Command::Partition { .. } | Command::Fault(NodeFault::Freeze, _)
    );
    let mut commands = meanwhile.iter().filter_map(step_command);
    let has_write = commands.any(|command| match command {
        Command::Submit(operation) => operation.action != KeyOperation::Read,
        _ => false,
    });
    !keeps_process && !has_write
}

/// Returns how many requests had been refused and messages stopped by the end of each step.
fn failures_by_step(report: &RunReport) -> Vec<u64> {
    let mut timeline = report.timeline.restarted();
    let mut failures = Vec::new();
    for position in &report.step_positions {
        timeline.replay_to(&report.timeline, *position);
        let tally = timeline.ledger().tally;
        failures.push(tally.refused + tally.partition + tally.down);
    }
    failures
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use laggard_screen::presets::{builtin_text, lesson_names};

    use super::*;

    fn warnings(preset: &str) -> String {
        let scenario = Arc::new(laggard_preset::parse("test", preset.as_bytes()).expect(preset));
        let report = laggard_explain::run(&scenario, scenario.seed, |_, _| {});
        script_warnings(&scenario, &report).join("\n")
    }

    #[test]
    fn a_fault_that_lasts_no_time_gets_a_warning_unless_it_has_an_effect() {
        for (steps, warns) in [
            ("{isolate: c}, WRITE, {heal: all}", true),
            ("{isolate: c}, WRITE, {pause: 1s}, {heal: all}", false),
            ("{freeze: c}, {thaw: c}", true),
            ("{crash: c}, WRITE, {restart: c}", true),
            ("{crash: a}, WRITE, {restart: a}", false),
            ("{crash: c}, {read: {key: x}}, {restart: c}", false),
            ("WRITE, {crash: c}, {restart: c}", false),
        ] {
            let steps = steps.replace("WRITE", "{write: {key: x, value: 1}}");
            let found = warnings(&format!("title: T\nscript: [{steps}]\n"));
            assert_eq!(found.contains("begins and ends"), warns, "{steps}: {found}");
        }
    }

    #[test]
    fn a_timeout_that_is_shorter_than_the_round_trip_gets_a_warning() {
        for (rules, warns) in [
            ("write: quorum", true),
            ("read: all", true),
            ("write: quorum, timeout: 7s", false),
            ("write: one, read: one", false),
        ] {
            let found = warnings(&format!(
                "title: T\ncluster: {{replication: {{leaderless: {{{rules}}}}}}}\n\
                 network: {{latency: 3s}}\ndata: {{x: 0}}\n"
            ));
            assert_eq!(
                found.contains("round trip of 6s"),
                warns,
                "{rules}: {found}"
            );
        }
    }

    #[test]
    fn a_lesson_without_claims_loads_and_gets_a_warning() {
        let preset = "title: T\nscript: [{say: Hello.}]\n";
        assert_eq!(warnings(preset), "");
        let lesson = format!("{preset}lesson: {{minutes: 1, predict: P, rule: R}}\n");
        assert!(warnings(&lesson).contains("(line 2): it has no claim"));
    }

    #[test]
    fn a_stage_that_recommends_an_unknown_name_gets_a_warning() {
        for (stage, count) in [
            ("lesson: quorum, next: lab-2", 0),
            ("lesson: part1, next: mine.yaml", 0),
            ("lesson: qourum, next: lab2", 2),
        ] {
            let found = warnings(&format!("title: T\nstage: {{{stage}}}"));
            assert_eq!(found.lines().count(), count, "{found}");
        }
    }

    #[test]
    fn a_stage_gets_a_warning_if_any_of_its_delays_does_not_fit_into_its_timeout_twice() {
        for (sections, source) in [
            (
                "stage: {}\nnetwork: {latency: {uniform: {min: 1ms, max: 10s}}}",
                "`network`",
            ),
            ("stage: {}\nscript: [{set: {latency: 10s}}]", "line 4"),
            ("stage: {stories: {episodes: [late_messages]}}", "a story"),
            (
                "stage: {stories: {episodes: [new_key], networks: [{latency: 1s}, {latency: 10s}]}}",
                "a network",
            ),
        ] {
            let [short, long] = [19, 21].map(|seconds| {
                warnings(&format!(
                    "title: T\ncluster: {{replication: {{leaderless: {{timeout: {seconds}s}}}}}}\n{sections}"
                ))
            });
            assert!(short.starts_with(source), "{sections}: {short}");
            assert_eq!(long, "", "{sections}");
        }
    }

    #[test]
    fn no_built_in_stage_has_a_delay_that_is_too_long() {
        for name in laggard_testkit::sample(laggard_screen::presets::LAB_STAGES, 1) {
            assert_eq!(long_delay(&laggard_testkit::built_in(name)), None, "{name}");
        }
    }

    #[test]
    fn no_built_in_lesson_gets_a_warning() {
        for name in lesson_names() {
            assert_eq!(
                warnings(builtin_text(&name).expect("built in")),
                "",
                "{name}"
            );
        }
    }
}
