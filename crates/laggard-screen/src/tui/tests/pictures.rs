//! Scenarios and states of the screen that many tests share, and snapshots of some of them with
//! their styles.

use laggard_sim::{
    NodeId, SimDuration,
    action::{
        AntiEntropySchedule, FailoverMode, FailureDetectorRules, HintRules, MonitorRules,
        NonPrimaryWrites, PrimaryPolicy, Protocol, TombstoneRules,
    },
    data::ConflictResolution,
    net::{LatencyDistribution, LinkProfile, Network},
    scenario::{PredictionChoice, Scenario, ScriptStep, StepAction},
};

use super::{
    State, class,
    driver::{Driver, favourite_colour},
    members::on_ring,
    state,
    walk::{Extra, SYSTEMS, improvised},
    zones::three_zones,
};

/// Returns a cluster that is hard to draw: three zones, two clients, siblings, a skewed clock, and
/// long names with wide characters.
pub(super) fn crowded() -> Scenario {
    laggard_testkit::scenario(
        "
title: Favourite colour
seed: 42
cluster:
  replicas:
    - {name: ams, zone: europe}
    - {name: lon, zone: europe, clock: {skew: 2s}}
    - {name: nyc, zone: north-america-east-1}
    - {name: tokyo-千代田区-rack-17, zone: asia}
    - {name: n5, zone: asia}
  replication: {leaderless: {n: all, timeout: 30s, anti_entropy: {every: 3s}}}
  conflicts: siblings
network: {latency: 2s}
clients: [{name: alice, at: ams}, {name: bob, at: tokyo-千代田区-rack-17}]
data: {user123: blue}
",
    )
}

/// Returns a cluster with hinted handoff and without anti-entropy.
pub(super) fn hinting() -> Scenario {
    let mut scenario = favourite_colour(3);
    scenario.settings.anti_entropy = AntiEntropySchedule::Off;
    let rules = HintRules {
        replay_every: SimDuration::secs(3),
        ..HintRules::default()
    };
    scenario
        .settings
        .leaderless_mut()
        .expect("leaderless")
        .hints = Some(rules);
    scenario
}

/// Returns a primary with two replicas. Monitors promote another replica once the primary has been
/// down for 3 s.
pub(crate) fn monitored() -> Scenario {
    let mut scenario = favourite_colour(3);
    let places = (0..3).map(NodeId::at).collect();
    let mut policy = PrimaryPolicy::of(3);
    policy.writes_elsewhere = NonPrimaryWrites::Refuse;
    policy.failover = FailoverMode::Monitors(MonitorRules {
        down_after: SimDuration::secs(3),
        quorum: 2,
        nodes: places,
    });
    scenario.settings.protocol = Protocol::Primary(Box::new(policy));
    scenario.settings.conflicts = ConflictResolution::LogOrder;
    scenario.settings.anti_entropy = AntiEntropySchedule::Off;
    scenario.network = Network::new(
        3,
        LinkProfile::plain(LatencyDistribution::Fixed(SimDuration::millis(200))),
    );
    scenario
}

/// Returns a cluster in which each replica runs a failure detector, and tombstones expire after a
/// minute.
pub(crate) fn opinionated() -> Scenario {
    let mut scenario = hinting();
    let policy = scenario.settings.leaderless_mut().expect("leaderless");
    policy.failure_detector = Some(FailureDetectorRules {
        timeout: SimDuration::secs(4),
        gossip_every: SimDuration::secs(1),
    });
    policy.tombstones = Some(TombstoneRules {
        gc_grace: SimDuration::secs(60),
        ..TombstoneRules::default()
    });
    scenario.network = Network::new(
        3,
        LinkProfile::plain(LatencyDistribution::Fixed(SimDuration::millis(200))),
    );
    scenario
}

/// Returns a script with a sentence, a question and another sentence.
pub(crate) fn lesson() -> Scenario {
    let mut scenario = favourite_colour(3);
    let step = |action| ScriptStep::new(1, action);
    let choice = |letter, text: &str| PredictionChoice::new(letter, text);
    scenario.script = vec![
        step(StepAction::Say(
            "Two customers edit one cart while the Atlantic link is down. Each side keeps answering: that is \
             availability, and its price is that the two sides now disagree."
                .into(),
        )),
        step(StepAction::Predict {
            question: "What does a read at nyc return right now, before the partition is healed?".into(),
            choices: vec![choice('a', "blue"), choice('b', "green"), choice('c', "both, for the client to merge")],
        }),
        step(StepAction::Say("It returns blue.".into())),
    ];
    scenario
}

/// Returns the states of the screen on which the general properties are checked.
pub(super) fn states() -> Vec<State> {
    let mut all = vec![
        state("start", || Driver::after(3, "")),
        state("stale-read", || Driver::after(3, "w|2r")),
        state("why", || Driver::after(3, "w|2re")),
        state("split", || Driver::after(3, "2pw1w|")),
        state("lost", || Driver::after(3, "2pw1w|||Pg||||||||||")),
        state("past", || Driver::after(3, "w|2r,")),
        state("down-and-frozen", || Driver::after(6, "wc2z|5l6x⎋")),
        state("siblings", || {
            Driver::played(crowded(), "2piiwi1wi4W千代田区の値⏎|||P|||||3")
        }),
        state("zones", || Driver::played(crowded(), "5pw|")),
        state("tiles", || Driver::after(64, "w||5")),
        state("heat-map", || Driver::after(1_000, "w||5")),
        state("help", || Driver::after(3, "?partition")),
        state("prompt", || Driver::after(3, "Wgreen level=five⏎")),
        state("session", || {
            Driver::played(crowded(), "iw:session mechanism⏎▲▲▲▲►")
        }),
        state("hints", || {
            Driver::played(hinting(), "3c1w|Wtea key=drink⏎|||")
        }),
        state("opinions", || {
            Driver::played(opinionated(), "3p1:delete⏎||||||||⏎·")
        }),
        state("lagging", || Driver::played(monitored(), "3p1w||||")),
        state("split-brain", || {
            Driver::played(monitored(), "1pw||||||||2w|⏎·")
        }),
        state("settings-primary", || Driver::played(monitored(), "K►")),
        state("settings", || Driver::after(3, "wK▼▼►|")),
        state("timeline", || Driver::after(3, "w|2r ||2pw1w|P||3r⇥")),
        state("metrics", || Driver::after(3, "w|2r |||w1r||3pw|3r ||⇥⇥⇥")),
        state("cause-and-effect", || {
            Driver::after(3, "w|2r ||||2w|3w||,2⇥⏎")
        }),
        state("operations", || Driver::after(3, "w|2r3r1p2w|1w|⇥⇥")),
        state("events", || {
            Driver::after(3, "w|2r3p|P►:write level⏎►►⎋1w⇥⇥")
        }),
        state("details", || Driver::played(crowded(), "2pw1w|3⏎")),
        state("operation", || Driver::after(3, "w|2r⇥⇥⏎")),
        state("question", || Driver::played(lesson(), "nnb++++a++b")),
        state("compare", || {
            Driver::comparable(3, "Vread level all⏎w|2r| ||")
        }),
        state("compare-branch", || {
            Driver::after(3, "w|| ,,2w|:branches⏎beside⏎")
        }),
        state("compare-split", || {
            Driver::played(crowded(), "Vwrite level all⏎2pw4W千代田区の値⏎|||")
        }),
        state("verdicts", || Driver::after(3, "w|2r:verdicts⏎")),
        state("verdicts-nothing-yet", || Driver::after(3, ":verdicts⏎")),
        state("palette", || Driver::after(3, "w|:partition")),
        state("messages", || Driver::after(6, "2pw|d")),
        state("surgery", || Driver::after(3, "w|d⏎")),
        state("branches", || Driver::after(3, "w|||| ,,,2w||:branches⏎")),
        state("versus", || Driver::after(3, "w|V")),
    ];
    all.extend(class::states());
    all.extend([
        state("three-zones", three_zones),
        state("joining", || on_ring("aa3:add-replica⏎w|")),
        state("left", || on_ring("2:remove-replica⏎||||||||3pw|")),
    ]);
    all
}

/// One size for each layout of the screen.
pub(super) const TIERS: [(u16, u16); 4] = [(60, 18), (80, 24), (120, 36), (200, 55)];

/// The states that are stored as snapshots, with their sizes. Property tests cover the other
/// states.
const KEPT: [(&str, u16, u16); 12] = [
    ("stale-read", 40, 28),
    ("stale-read", 60, 18),
    ("stale-read", 80, 24),
    ("why", 80, 24),
    ("split", 120, 36),
    ("lost", 80, 24),
    ("down-and-frozen", 80, 24),
    ("siblings", 80, 24),
    ("split-brain", 80, 24),
    ("question", 80, 24),
    ("compare", 80, 24),
    ("joining", 80, 24),
];

#[test]
fn the_screen_looks_right() {
    for (name, width, height) in KEPT {
        let state = states().into_iter().find(|state| state.name == name);
        let play = state.expect("a state of that name").play;
        insta::assert_snapshot!(
            format!("{name}-{width}x{height}"),
            play().picture(width, height)
        );
    }
}

#[test]
fn each_touched_key_keeps_its_row_and_its_event_stays_off_the_edge() {
    let cluster = improvised(4, SYSTEMS[0], Extra::Nothing);
    let keys = "wW1 key=qc⏎:traffic light⏎W1 key=qa⏎awc";
    insta::assert_snapshot!(Driver::played(cluster, keys).text(80, 24));
}

#[test]
fn a_grid_keeps_its_cards_walls_and_flights_apart() {
    let cluster = improvised(9, SYSTEMS[1], Extra::Nothing);
    insta::assert_snapshot!(Driver::played(cluster, "3pw1w").text(80, 24));
}

#[test]
fn wide_characters_do_not_break_frames() {
    use unicode_width::UnicodeWidthStr;
    for keys in [
        "4W千代田区の値千代田区の値⏎|",
        "4W千代田区の値千代田区の値⏎|x",
        "4W千代田区の値千代田区の値⏎|?",
    ] {
        let mut driver = Driver::new(crowded());
        driver.keys(keys);
        for (width, height) in [(60, 18), (61, 20), (80, 24), (81, 25), (120, 36), (121, 37)] {
            let buffer = driver.buffer(width, height);
            for y in 0..height {
                for x in 0..width - 1 {
                    let wide = buffer[(x, y)].symbol().width() > 1;
                    let next = buffer[(x + 1, y)].symbol();
                    assert!(
                        !wide || next == " " || next.is_empty(),
                        "{next:?} is hidden at {x},{y}"
                    );
                }
            }
        }
    }
}
