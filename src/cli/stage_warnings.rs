//! The warnings about a stage of the lab, which need the names and stories that only the command
//! line knows. All others are in [`laggard_explain::script_warnings`].

use laggard_run::script::step_command;
use laggard_screen::course::parts::Part;
use laggard_sim::{
    SimDuration,
    action::Command,
    net::{LinkChange, LinkSelector},
    scenario::{Scenario, ScriptStep, Stage},
};

use super::{
    edition,
    input::{find_lesson, is_unknown_name},
};

/// Returns the warnings about a stage, or about another preset that runs a program.
pub(super) fn stage_warnings(scenario: &Scenario) -> Vec<String> {
    let mut warnings = Vec::new();
    warnings.extend(scenario.stage.iter().flat_map(|stage| broken_links(stage)));
    if scenario.stage.is_some() || scenario.settings.program().is_some() {
        warnings.extend(long_delay(scenario));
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

#[cfg(test)]
mod tests {
    use super::*;

    fn warnings(preset: &str) -> String {
        stage_warnings(&laggard_testkit::scenario(preset)).join("\n")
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
    fn no_built_in_stage_gets_a_warning() {
        for name in laggard_testkit::sample(laggard_screen::presets::LAB_STAGES, 1) {
            let found = stage_warnings(&laggard_testkit::built_in(name));
            assert!(found.is_empty(), "{name}: {found:?}");
        }
    }
}
