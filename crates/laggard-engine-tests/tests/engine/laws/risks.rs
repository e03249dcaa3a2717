//! The search for what could go wrong says no more and no less than is true
//! (`docs/why.md#what-could-go-wrong`).

use std::{fmt::Write as _, sync::Arc};

use laggard_run::{CommandSource, LoggedCommand, Timeline};
use laggard_session::encode_session;
use laggard_sim::{
    Probability, RandomPurpose, RandomStream, Seed, SimDuration, SimTime,
    action::Command,
    net::{LinkChange, LinkSelector},
    scenario::Scenario,
};
use laggard_solver::{BadRun, Finding, Risk, RiskReport, RiskSearch};
use laggard_testkit::{expect_at_least, for_seeds, play, runs, sample, scenario};

const WRITE: &str = "{write: {by: ann, at: a, key: x, value: new}}";

/// Returns a preset whose link from a to b is quicker than all others, so that a loss can delay an
/// answer.
fn preset(replicas: usize, leaderless: &str, steps: &[&str]) -> String {
    let names = ["a", "b", "c", "d", "e"][..replicas].join(", ");
    format!(
        "title: Risks
cluster: {{replicas: [{names}], replication: {{leaderless: {{{leaderless}}}}}}}
network: {{latency: 300ms, links: [{{between: [a, b], latency: 100ms}}]}}
clients: [{{name: ann, at: a}}, {{name: ben, at: b}}]
data: {{x: old}}
script: [{}]
",
        steps.join(", ")
    )
}

fn finding(run: &Timeline, risk: Risk) -> Finding {
    let report = RiskSearch::new(run).only(risk).finish();
    report.answers[0].finding.clone()
}

fn pick<T: Copy>(draws: &mut RandomStream, choices: &[T]) -> T {
    choices[draws.index(choices.len())]
}

/// Returns two or three operations in a small cluster. Consecutive seeds take each way to repair a
/// replica in turn.
fn random_story(seed: u64) -> String {
    const REPAIRS: [&str; 8] = [
        "retransmit: 450ms",
        "hints: {replay_every: 500ms}",
        "anti_entropy: after_fault",
        "sloppy: true, hints: {holder: next}, failure_detector: {timeout: 2s}",
        "anti_entropy: {every: 3s}",
        "asks: exactly, speculative: 400ms, failure_detector: {timeout: 2s}, hints: {}",
        "retransmit: 700ms, anti_entropy: after_fault, hints: {replay_every: 1s}",
        "asks: all",
    ];
    let draws = &mut Seed(seed).stream(RandomPurpose::Workload, [0, 0]);
    let repair = REPAIRS[usize::try_from(seed % 8).expect("a small number")];
    if seed.is_multiple_of(3) {
        // This read can go back, but only after several losses, and not after one partition.
        let reads =
            ["a", "c"].map(|at| format!("{{after: 700ms, read: {{by: ben, at: {at}, key: x}}}}"));
        let settings = format!("write: 2, read: 2, {repair}");
        return preset(3, &settings, &[WRITE, &reads[0], &reads[1]]);
    }
    let (write, read) = pick(draws, &[(2, 2), (2, 2), (2, 2), (3, 1), (1, 3), (1, 2)]);
    let read_repair = pick(draws, &["off", "async", "blocking"]);
    let settings =
        format!("n: 3, write: {write}, read: {read}, read_repair: {read_repair}, {repair}");

    let mut steps = vec![
        pick(draws, &["{pause: 1ms}", "{pause: 9s}"]).to_owned(),
        WRITE.to_owned(),
    ];
    let count = pick(draws, &[1, 2, 2, 2]);
    for index in 1..=count {
        // The last read is the one that may be stale, so it is not at the first write's replica.
        let places = &["a", "b", "c"][usize::from(index == count)..];
        let gap = pick(draws, &["10ms", "250ms", "1s", "12s"]);
        let (by, at) = (pick(draws, &["ann", "ben"]), pick(draws, places));
        let mut step = format!("{{after: {gap}, ");
        let _ = if index < count && pick(draws, &[true, false, false]) {
            write!(
                step,
                "write: {{by: {by}, at: {at}, key: x, value: newer}}}}"
            )
        } else {
            write!(step, "read: {{by: {by}, at: {at}, key: x}}}}")
        };
        steps.push(step);
    }
    let steps: Vec<&str> = steps.iter().map(String::as_str).collect();
    let replicas = if repair.starts_with("sloppy") {
        pick(draws, &[3, 5, 5])
    } else {
        pick(draws, &[3, 3, 3, 4])
    };
    preset(replicas, &settings, &steps)
}

#[test]
fn a_read_can_be_stale_exactly_if_the_quorums_need_not_overlap() {
    let levels = (2..=5).flat_map(|n| (1..=n).flat_map(move |w| (1..=n).map(move |r| (n, w, r))));
    for (n, w, r) in sample(levels, 2) {
        let settings = format!("n: {n}, write: {w}, read: {r}");
        let read = "{read: {by: ann, at: b, key: x}}";
        let run = play(&preset(n, &settings, &[WRITE, read])).timeline;
        match finding(&run, Risk::StaleRead) {
            Finding::Can(_) => assert!(r + w <= n, "{settings}: a stale read was found"),
            Finding::Cannot => assert!(r + w > n, "{settings}: no stale read was found"),
            other => panic!("{settings}: {other:?}"),
        }
    }
}

/// Gives the commands of `log` at their times in a new run of `original`, and lets that run end.
fn repeated<'a>(original: &Timeline, log: impl Iterator<Item = &'a LoggedCommand>) -> Timeline {
    let mut run = original.restarted();
    for logged in log {
        let time = logged.position.time;
        if run.position().time < time {
            run.seek_time(SimTime(time.as_nanos() - 1));
            run.rest_until(time);
        }
        if matches!(logged.command, Command::Submit(_)) {
            run.finish_instant();
        }
        // A message may not exist in this run.
        let _ = run.apply_in_place_of(logged.command.clone(), logged);
    }
    run.seek_time(run.position().time + SimDuration::secs(30));
    run
}

/// Moves each operation of `log` back to its time in `calm`, together with the faults that follow it.
fn at_times_of(calm: &Timeline, log: &[LoggedCommand]) -> Vec<LoggedCommand> {
    let mut operations = calm.log().iter();
    let mut delay = SimDuration::ZERO;
    let mut log = log.to_vec();
    for logged in &mut log {
        if logged.cause != CommandSource::Program {
            let original = operations.next().expect("the same operations");
            delay = logged.position.time.since(original.position.time);
        }
        logged.position.time = SimTime(logged.position.time.as_nanos() - delay.as_nanos());
    }
    log
}

fn check_bad_run(bad: &BadRun, risk: Risk, calm: &Timeline) {
    let saved = encode_session(&bad.timeline).expect("a bad run can be saved");
    assert_eq!(
        risk.occurs_in(&play(&saved).timeline),
        Some(true),
        "{risk:?}\n{saved}"
    );

    let log = bad.timeline.log();
    let added = log.iter().filter(|it| it.cause == CommandSource::Program);
    // Repeats follow the first loss, and one of them may come too late to matter.
    let needed = if added.clone().count() == bad.moves {
        bad.moves
    } else {
        1
    };
    for spared in added.take(needed) {
        let rest: Vec<_> = log.iter().filter(|it| *it != spared).cloned().collect();
        let recurs =
            |log: &[LoggedCommand]| risk.occurs_in(&repeated(calm, log.iter())) != Some(false);
        // The loss may be needed only because it delays the later operations.
        assert!(
            !recurs(&rest) || !recurs(&at_times_of(calm, &rest)),
            "{risk:?} needs no {spared:?}\n{saved}"
        );
    }
}

/// Returns runs of `story` under random loss. In half of them its operations wait for each other, and
/// in the others they keep the times that they have in `calm`.
fn lossy_runs<'a>(story: &str, calm: &'a Timeline) -> impl Iterator<Item = Timeline> + 'a {
    let lossy = |percent: u32| {
        let network = format!("network: {{loss: {percent}%, ");
        Arc::new(scenario(&story.replace("network: {", &network)))
    };
    let scenarios: [Arc<Scenario>; 3] = [30, 45, 70].map(lossy);
    (0..600).zip((0..3).cycle()).map(move |(seed, index)| {
        let scenario = &scenarios[index];
        let mut run = if seed % 2 == 0 {
            laggard_run::run(scenario, Seed(seed)).timeline
        } else {
            repeated(
                &Timeline::new(Arc::clone(scenario), Seed(seed)),
                calm.log().iter(),
            )
        };
        let mend = Command::SetLink {
            scope: LinkSelector::All,
            change: LinkChange::Loss(Probability::NEVER),
        };
        run.apply(mend, CommandSource::Program)
            .expect("a link can be changed");
        run.seek_time(run.position().time + SimDuration::secs(30));
        run
    })
}

#[test]
fn an_offered_run_needs_each_of_its_losses_and_no_random_loss_refutes_cannot() {
    let (mut possible, mut impossible) = (0, 0);
    for_seeds(runs(24, 240), |seed| {
        let story = random_story(seed);
        let calm = play(&story).timeline;
        let mut ruled_out = Vec::new();
        for answer in RiskSearch::new(&calm).finish().answers {
            match answer.finding {
                Finding::Can(bad) => {
                    possible += 1;
                    check_bad_run(&bad, answer.risk, &calm);
                }
                Finding::Cannot => ruled_out.push(answer.risk),
                Finding::NotFound => {}
                Finding::Searching => panic!("the search has not ended:\n{story}"),
            }
        }
        if ruled_out.is_empty() {
            return;
        }
        impossible += ruled_out.len();
        for run in lossy_runs(&story, &calm) {
            for risk in &ruled_out {
                let seed = run.seed();
                assert_ne!(
                    risk.occurs_in(&run),
                    Some(true),
                    "{risk:?} with {seed:?}\n{story}"
                );
            }
        }
    });
    expect_at_least(possible, 100, "bad runs");
    expect_at_least(impossible, 200, "risks that cannot happen");
}

#[test]
fn the_answers_do_not_depend_on_the_slices() {
    let texts = |report: RiskReport| Vec::from_iter(report.answers.into_iter().map(|it| it.text));
    let read = "{after: 1s, read: {by: ben, key: x}}";
    let run = play(&preset(3, "write: 2, read: 1", &[WRITE, read])).timeline;
    let mut sliced = RiskSearch::new(&run);
    while !sliced.is_over() {
        sliced.advance(7);
    }
    assert_eq!(
        texts(sliced.report()),
        texts(RiskSearch::new(&run).finish())
    );
}

#[cfg(debug_assertions)]
#[test]
fn with_a_bug_in_quorums_or_read_repair_what_cannot_happen_can() {
    use laggard_sim::injected_bug::InjectedBug::{CountsOneAckForAll, RepairsUnstored};

    let read_at_a = "{after: 1s, read: {by: ben, at: a, key: x}}";
    let read_at_c = "{after: 1s, read: {by: ben, at: c, key: x}}";
    for (bug, risk, settings, steps) in [
        (
            CountsOneAckForAll,
            Risk::StaleRead,
            "write: 3, read: 1",
            &[WRITE, read_at_c][..],
        ),
        (
            RepairsUnstored,
            Risk::ReadGoesBack,
            "write: 2, read: 2, read_repair: blocking",
            &[WRITE, read_at_a, read_at_c],
        ),
    ] {
        let sound = play(&preset(3, settings, steps)).timeline;
        assert!(
            matches!(finding(&sound, risk), Finding::Cannot),
            "{settings}"
        );

        let scenario = Arc::clone(sound.simulation().scenario());
        let broken = repeated(
            &Timeline::with_bug(scenario, sound.seed(), bug),
            sound.log().iter(),
        );
        assert_eq!(
            risk.occurs_in(&broken),
            Some(false),
            "{bug:?} shows without any loss"
        );
        assert!(matches!(finding(&broken, risk), Finding::Can(_)), "{bug:?}");
    }
}
