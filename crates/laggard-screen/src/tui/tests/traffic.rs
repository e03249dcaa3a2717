//! Traffic, and the score that the screen gives it.

use std::sync::Arc;

use laggard_explain::diagnosis::DiagnosisSubject;
use laggard_preset::WithChanges as _;
use laggard_run::{
    Player, Progress, Timeline,
    check::{AnomalyKind, Phase, StandingFault},
};
use laggard_session::encode_session;
use laggard_sim::{
    SimDuration, Simulation,
    action::{Command, TrafficLevel},
    scenario::{Scenario, StepAction},
};
use laggard_testkit::{built_in, expect_at_least, preset_names, runs, sample, scenario};
use laggard_view::{Snapshot, sentences::level_label};
use rand::RngExt as _;

use super::{
    driver::Driver,
    walk::{
        FAULTS, Feature, Gesture, Input, Law, LawResult, Moment, RandomUser, Start, Walker,
        Weights, require,
    },
};
use crate::tui::keys::{Action, View};

pub(super) const LAWS: &[Law] = &[
    Law::when(
        "traffic never stops the clock or takes the caption",
        has_only_traffic,
        leaves_the_clock_and_the_caption,
    ),
    Law::when(
        "a partition is blamed only for what went wrong in one",
        |it| it.has_new_state() && it.newest.captions().fault_scores().is_some(),
        blames_a_partition_only_for_its_harm,
    )
    .at_least(5),
];

/// The keys that raise the traffic by one level.
/// The row of the traffic is above that of the latency.
pub(super) const MORE_TRAFFIC: &str = ":latency⏎▲►⎋";
const HEAVY_TRAFFIC: &str = ":heavy⏎";

const PRESETS: [&str; 10] = [
    "favorite-color",
    "redis-failover",
    "cart-siblings",
    "postgres-saved-profile",
    "chain",
    "cassandra-multi-dc",
    "dynamodb-global",
    "quorum",
    "dynamodb-index",
    "cache-per-process",
];

/// Presses the keys of the picture in `docs/tutorials/cluster.md`.
pub(super) fn demonstrate_cap(driver: &mut Driver) {
    driver.wait_secs(7).keys("p");
    driver.wait_secs(14).keys("P");
    driver.wait_secs(6).keys(":quorum⏎");
    driver.wait_secs(6).keys("p");
    driver.wait_secs(14).keys("P");
    driver.wait_secs(6).frame();
}

#[test]
fn a_partition_costs_stale_reads_at_one_and_errors_at_quorum() {
    let mut driver = Driver::launched("cap");
    demonstrate_cap(&mut driver);
    let snapshot = driver.snapshot();
    let mut scores: Vec<_> = snapshot
        .run()
        .ledger()
        .phases()
        .iter()
        .map(|phase| phase.score)
        .collect();
    scores.retain(|score| score.operations() > 0);
    let [healthy, cut_at_one, _, _, cut_at_quorum, _] = scores[..] else {
        panic!("{scores:?}")
    };
    assert!(
        cut_at_one.stale_reads * healthy.reads() > 5 * healthy.stale_reads * cut_at_one.reads()
    );
    assert_eq!((cut_at_one.failed(), cut_at_quorum.stale_reads), (0, 0));
    assert!(cut_at_quorum.failed() > 0);
    insta::assert_snapshot!(
        [
            driver.text(80, 24),
            driver.text(120, 36),
            driver.text(40, 28)
        ]
        .join("\n\n")
    );
}

#[test]
fn the_chart_names_a_partition_of_any_length() {
    for seconds in sample([2, 1, 4, 5, 8], 5) {
        let mut driver = Driver::launched("cap");
        driver.keys("p");
        driver.wait_secs(seconds).keys("P");
        driver.wait_secs(2);
        for (width, height) in [(60, 18), (80, 24), (120, 36), (200, 50)] {
            let text = driver.text(width, height);
            let mut from_levels = text.lines().skip_while(|row| !row.contains("├ ONE"));
            let faults = from_levels.nth(1).unwrap_or_default();
            assert!(
                faults.contains('━') && faults.contains("partition"),
                "{text}"
            );
        }
    }
}

#[test]
#[ignore = "needs time"]
fn the_captions_of_cap_lead_to_both_prices_at_any_pace() {
    let mut rng = laggard_testkit::rng();
    for _ in 0..runs(1, 12) {
        let mut driver = Driver::launched("cap");
        for (named, keys) in [
            ("Press p", "p"),
            ("Press P", "P"),
            (":quorum", ":quorum⏎"),
            ("Press p", "p"),
            ("Press P", "P"),
        ] {
            let is_named = (0..30).any(|_| driver.wait_secs(1).text(80, 24).contains(named));
            assert!(is_named, "{named}\n{}", driver.text(80, 24));
            driver.wait(rng.random_range(0..10_000));
            driver.assert_shows(&[named]);
            driver.keys(keys);
            assert_eq!(driver.ui.view, View::Metrics);
        }
        let snapshot = driver.wait_secs(2).snapshot();
        let phases = snapshot.run().ledger().phases().iter();
        let prices: Vec<_> = phases
            .filter(|phase| !phase.faults.is_empty())
            .map(|phase| (phase.score.stale_reads > 0, phase.score.failed() > 0))
            .collect();
        assert_eq!(prices, [(true, false), (false, true)]);
        driver.assert_shows(&[
            "At QUORUM, a partition cost availability. At ONE, it cost consistency.",
            "CAP: ",
        ]);
    }
}

#[test]
fn a_healthy_cluster_loses_no_write_and_each_client_stays_at_its_replica() {
    let mut driver = Driver::launched("favorite-color");
    driver.keys(HEAVY_TRAFFIC);
    let snapshot = driver.wait_secs(30).snapshot();
    assert_eq!(
        (snapshot.score().lost_writes, snapshot.view.clients.len()),
        (0, 3)
    );
    for operation in snapshot.operations.operations.iter() {
        assert_eq!(
            operation.contacted(),
            [snapshot.view.clients[operation.client.index()].node]
        );
    }
}

#[test]
fn traffic_does_not_repeat_the_value_that_the_user_has_written() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys("w");
    driver.keys(MORE_TRAFFIC);
    assert_eq!(driver.wait_secs(6).values(), ["red"; 3]);
}

#[test]
fn traffic_is_undone_as_one_action_and_survives_a_restart() {
    let level = |driver: &Driver| Some(driver.snapshot().run().simulation().traffic()?.level);
    let mut driver = Driver::built_in("favorite-color");
    driver.keys(MORE_TRAFFIC);
    driver.keys("u");
    assert_eq!(
        (level(&driver), driver.snapshot().view.clients.len()),
        (None, 2)
    );
    driver.keys(MORE_TRAFFIC);
    driver.keys(":primary⏎⎋");
    assert_eq!(level(&driver), Some(TrafficLevel::Light));
}

#[test]
fn the_screen_shows_the_key_of_a_workload_and_does_not_call_it_you() {
    let mut driver = Driver::new(scenario(
        "{title: Busy, data: {color: blue}, workload: {keys: 1}}",
    ));
    let snapshot = driver.snapshot();
    assert_eq!(snapshot.view.key_name(snapshot.focus.key), "k1");
    for keys in ["||| ", "⇥"] {
        driver.keys(keys);
        let text = driver.text(80, 24);
        assert!(text.contains("Client") && !text.contains("You"), "{text}");
    }
}

#[test]
fn the_caption_and_the_explanation_stay_with_the_stale_read_of_the_user() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys(HEAVY_TRAFFIC);
    driver.wait_secs(1).keys("ii2r");
    let paused = driver.snapshot();
    assert!(!paused.clock.is_running() && paused.caption().kind.is_anomaly());
    driver.keys(" ");
    let later = driver.wait_secs(9).snapshot();
    assert_eq!(later.caption().lead, paused.caption().lead);
    let subject = |snapshot: &Snapshot| snapshot.shown_problem().expect("a stale read").subject;
    assert_eq!(subject(&later), subject(&paused));
}

#[test]
fn the_failures_of_traffic_are_explained_although_the_sides_conflict() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys(":timeout⏎⏎1s⏎:latency⏎⏎100⏎:quorum⏎p");
    driver.keys(HEAVY_TRAFFIC);
    let problem = driver
        .wait_secs(14)
        .snapshot()
        .shown_problem()
        .expect("a problem");
    assert!(
        matches!(problem.subject, DiagnosisSubject::Anomaly(anomaly) if anomaly.kind == AnomalyKind::Unavailable)
    );
}

#[test]
fn the_explanation_begins_with_the_harm_of_the_latest_partition_at_any_pace() {
    let mut rng = laggard_testkit::rng();
    for _ in 0..runs(1, 3) {
        let mut driver = Driver::launched("cap");
        for (keys, has_errors) in [("p", false), (":quorum⏎|p", true)] {
            driver.wait(rng.random_range(1_000..7_000));
            driver.keys(keys);
            let start = driver.snapshot().run().position();
            driver.wait(rng.random_range(9_000..15_000));
            driver.keys("P");
            let end = driver.snapshot().run().position();
            driver.wait(rng.random_range(5_000..7_000));
            // At ONE, a read on the healthy network is sooner or later stale too.
            let stale_reads = driver.snapshot().run().ledger().tally.stale_reads;
            while !has_errors && driver.snapshot().run().ledger().tally.stale_reads == stale_reads {
                assert!(driver.wait_secs(1).snapshot().clock.is_running());
            }
            driver.wait(200);

            let snapshot = driver.snapshot();
            let subject = snapshot.shown_problem().expect("a problem").subject;
            let DiagnosisSubject::Anomaly(anomaly) = subject else {
                panic!("{subject:?}")
            };
            let losses = snapshot
                .run()
                .ledger()
                .anomalies()
                .count_of(AnomalyKind::LostWrite);
            if has_errors {
                assert_eq!(anomaly.kind, AnomalyKind::Unavailable);
            } else if losses > 0 {
                assert_eq!(anomaly.kind, AnomalyKind::LostWrite);
            } else {
                assert!((start..=end).contains(&anomaly.position), "{anomaly:?}");
            }
        }
    }
}

#[test]
fn a_comparison_under_traffic_runs_on_and_states_its_totals() {
    let mut driver = Driver::launched("favorite-color");
    driver.keys(HEAVY_TRAFFIC);
    driver.wait_secs(4).keys("e|⏎");
    let snapshot = driver.wait_secs(12).snapshot();
    assert!(snapshot.clock.is_running());
    let stale_reads = snapshot.run().ledger().tally.stale_reads;
    driver.assert_shows(&[&format!("The change prevents {stale_reads} stale reads")]);
}

/// What the user does under traffic besides [`FAULTS`].
const OWN_COMMANDS: &Weights = &[
    (2, Gesture::Anywhere(Action::Write)),
    (1, Gesture::Anywhere(Action::Read)),
    (1, Gesture::WriteOtherKey),
    (1, Gesture::Here(Action::StepBack)),
    (1, Gesture::Here(Action::Undo)),
];

/// Returns true if only the clients of the traffic have read and written, in the last gesture too.
fn has_only_traffic(moment: &Moment) -> bool {
    let snapshot = &moment.newest;
    let mut log = snapshot.run().log().iter();
    moment.continues_the_run()
        && moment
            .before()
            .newest
            .run()
            .simulation()
            .traffic()
            .is_some()
        && snapshot.run().simulation().traffic().is_some()
        && !log.any(|logged| matches!(logged.command, Command::Submit(_)))
}

fn leaves_the_clock_and_the_caption(moment: &Moment) -> LawResult {
    let snapshot = &moment.newest;
    let has_only_waited = matches!(moment.gesture[..], [Input::Wait(_)])
        && moment.before().newest.clock.is_running()
        && moment.before().newest.script.waits_for.is_none();
    require(snapshot.clock.is_running() || !has_only_waited, || {
        "the clock has stopped".to_owned()
    })?;
    // The user may pause at an anomaly in order to have it explained.
    let mut anomalies = snapshot.run().ledger().anomalies().iter();
    let is_at_anomaly =
        anomalies.next_back().map(|it| it.position) == Some(snapshot.run().position());
    let is_wanted = is_at_anomaly && !snapshot.clock.is_running();
    require(is_wanted || !snapshot.caption().kind.is_trouble(), || {
        format!("{:?}", snapshot.caption())
    })
}

/// Saves the session up to the playhead, and plays that file without a screen.
fn replay_saved(snapshot: &Snapshot) -> Timeline {
    let text = encode_session(snapshot.run());
    let mut run = Timeline::new(
        Arc::new(scenario(&text.expect("it can be saved"))),
        snapshot.seed,
    );
    let mut player = Player::of_script(&run);
    while !matches!(player.make_move(&mut run), Progress::ScriptEnded) {}
    run
}

/// Returns the numbers in the first row of a view that contains `word`.
fn numbers_beside(word: &str, screen: &str) -> Vec<u64> {
    let row = screen.lines().find(|row| row.contains(word));
    let row = row.unwrap_or_else(|| panic!("no {word} in\n{screen}"));
    row.split(' ')
        .filter_map(|word| word.parse().ok())
        .collect()
}

/// Compares the totals on two tabs with a replay. Returns the replay's counts of trouble.
fn check_totals(driver: &mut Driver) -> [u64; 3] {
    let run = replay_saved(&driver.snapshot());
    if !run.simulation().has_had_workload() {
        return [0; 3];
    }
    let tally = run.ledger().tally;
    let trouble = [
        tally.stale_reads,
        run.ledger().lost_writes(run.simulation()),
        tally.refused + tally.timed_out,
    ];
    driver.ui.view = View::Metrics;
    let metrics = driver.text(80, 24);
    let lost = if metrics.contains("lost writes ") {
        numbers_beside("lost writes ", &metrics)
    } else {
        vec![0]
    };
    let totals = [
        numbers_beside("Consistency ", &metrics),
        lost,
        numbers_beside("Availability ", &metrics),
    ];
    assert_eq!(totals.concat(), trouble, "{metrics}");
    driver.ui.view = View::Replicas;
    let line = numbers_beside(" fresh    ", &driver.text(80, 24));
    assert_eq!(
        line,
        [&[tally.reads - tally.stale_reads][..], &trouble].concat()
    );
    trouble
}

#[test]
fn the_totals_on_the_screen_are_those_of_the_saved_session() {
    let mut rng = laggard_testkit::rng();
    let mut seen = [0; 3];
    for preset in sample(PRESETS, 4) {
        for _ in 0..runs(1, 3) {
            let walked = Walker::walk(&Start::built_in(preset), &[], |walker| {
                let mut user = RandomUser::new(walker, &mut rng);
                user.make(Gesture::Use(Feature::Traffic));
                for _ in 0..20 {
                    user.make_any(&[FAULTS, OWN_COMMANDS].concat());
                    user.return_to(View::Replicas);
                    if user.walker.driver.snapshot().clock.is_running() {
                        user.make(Gesture::Here(Action::PauseOrRun));
                    }
                    let trouble = check_totals(&mut user.walker.driver);
                    for (seen, count) in seen.iter_mut().zip(trouble) {
                        *seen += usize::from(count > 0);
                    }
                }
            });
            walked.unwrap_or_else(|report| panic!("{report}"));
        }
    }
    for count in seen {
        expect_at_least(count, 5, "screens with each kind of trouble");
    }
}

/// The subject of this law is that the words of the caption agree with the scores.
fn blames_a_partition_only_for_its_harm(moment: &Moment) -> LawResult {
    let snapshot = &moment.newest;
    let headline = snapshot.captions().fault_scores().ok_or("no scores")?;
    let phases = snapshot.run().ledger().phases().iter();
    let cuts: Vec<_> = phases
        .filter(|phase| *phase.faults == [StandingFault::Partition])
        .collect();
    for sentence in headline.lead.split(". ") {
        let has_level = |phase: &Phase| {
            level_label(&phase.settings).is_none_or(|level| sentence.contains(&level))
        };
        let mut scores = cuts.iter().filter(|phase| has_level(phase));
        let is_true = if sentence.contains("consistency") {
            scores.any(|phase| phase.score.stale_reads > 0)
        } else if sentence.contains("availability") {
            scores.any(|phase| phase.score.failed() > 0)
        } else {
            true
        };
        require(is_true, || sentence.to_owned())?;
    }
    Ok(())
}

#[test]
fn without_a_fault_no_replica_lags_for_longer_than_the_slowest_link_takes() {
    for (keys, seconds) in [("++", 6), ("", 3)] {
        let mut driver = Driver::built_in("favorite-color");
        driver.keys(":heavy⏎⇥⇥⇥");
        driver.wait_secs(18).keys(keys);
        let snapshot = driver.wait_secs(30).snapshot();
        let chart =
            snapshot
                .run()
                .ledger()
                .score_columns(54, SimDuration::ZERO, snapshot.clock.shown_time);
        let longest = chart.columns.iter().map(|column| column.lag).max();
        assert_eq!(longest, Some(SimDuration::secs(seconds)));
        assert_eq!(
            driver.text(80, 24).contains("▲ latency 4–6 s"),
            !keys.is_empty()
        );
    }
}

#[test]
fn the_step_adds_the_same_clients_as_the_setting() {
    let participants = |simulation: &Simulation| {
        let traffic = simulation.traffic().expect("traffic");
        (simulation.clients().to_vec(), traffic.clients.clone())
    };
    for name in sample(preset_names(), 8) {
        let with_script = |script: &str| {
            let changes = ["lesson=null", "workload=null", "expect=[]", script].map(str::to_owned);
            built_in(name).with_changes(&changes).expect(name)
        };
        let driver = Driver::played(with_script("script=[]"), MORE_TRAFFIC);
        assert_eq!(
            participants(&after_commands(&with_script("script=[traffic: light]"))),
            participants(driver.snapshot().run().simulation()),
            "{name}"
        );
    }
}

#[test]
fn the_step_counts_the_clients_of_other_steps_and_adds_none_to_a_saved_session() {
    for (script, names) in [
        ("traffic: light, traffic: heavy", "you ann ben cleo"),
        (
            "join: {name: zoe, at: b}, traffic: light",
            "you zoe ann ben",
        ),
        ("traffic: light, join: {name: ann}", "you ben cleo dev ann"),
        (
            "traffic: light, leave: ann, traffic: heavy",
            "you ann ben cleo dev",
        ),
        ("traffic: {level: light, clients: [you]}", "you"),
        ("traffic: off", "you"),
        ("{at: 0s, step: 0, traffic: light}", "you"),
    ] {
        let preset = scenario(&format!("title: t\nscript: [{script}]"))
            .with_changes(&["every_client.timeout=7s".to_owned()])
            .expect(script);
        let simulation = after_commands(&preset);
        let mut found = Vec::new();
        for client in simulation.clients() {
            assert_eq!(client.timeout, Some(SimDuration::secs(7)), "{script}");
            found.push(&*client.name);
        }
        assert_eq!(found.join(" "), names, "{script}");
    }
}

/// Applies all commands of the script at once.
fn after_commands(preset: &Scenario) -> Simulation {
    let mut simulation = Simulation::new(Arc::new(preset.clone()), preset.seed);
    for step in &preset.script {
        if let StepAction::Do(command) = &step.action {
            simulation
                .apply(command, &mut Vec::new())
                .expect("a valid command");
        }
    }
    simulation
}
