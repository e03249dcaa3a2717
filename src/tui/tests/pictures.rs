//! Pictures of the screen with their styles, in states worth seeing, and what holds for all of them.

use laggard_sim::{
    NodeId, SimDuration,
    action::{
        ClientSpec, FailoverMode, FailureDetectorRules, HintRules, MonitorRules, NonPrimaryWrites,
        PrimaryPolicy, Protocol, TombstoneRules,
    },
    data::ConflictResolution,
    net::{LatencyDistribution, LinkProfile, Network},
    scenario::{PredictionChoice, Scenario, ScriptStep, StepAction, StepTiming},
};

use super::{
    State, class,
    stage::{Stage, favourite_colour},
    stages,
};

/// Three sides of the ocean, two clients, siblings, a wrong clock, long names and wide values.
pub(super) fn crowded() -> Scenario {
    let mut scenario = favourite_colour(5);
    let zones = ["europe", "europe", "north-america-east-1", "asia", "asia"];
    for (replica, zone) in scenario.replicas.iter_mut().zip(zones) {
        replica.zone = Some(zone.into());
    }
    scenario.replicas[3].name = "tokyo-千代田区-rack-17".into();
    scenario.replicas[1].skew = 2_000_000_000;
    scenario.settings.conflicts = ConflictResolution::Siblings;
    scenario.clients = vec![
        ClientSpec::new("alice", NodeId(0)),
        ClientSpec::new("bob", NodeId(3)),
    ];
    scenario
}

/// Writes for whoever is away are kept for it; nothing else repairs.
pub(super) fn hinting() -> Scenario {
    let mut scenario = favourite_colour(3);
    scenario.settings.anti_entropy = None;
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

/// A primary and two replicas; monitors beside each wait three seconds before they promote another.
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
    scenario.settings.anti_entropy = None;
    scenario.network = Network::new(
        3,
        LinkProfile::plain(LatencyDistribution::Fixed(SimDuration::millis(200))),
    );
    scenario
}

/// Each replica has an opinion of its own about the others, and forgets what was deleted after a minute.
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

/// A preset that speaks and asks.
pub(crate) fn lesson() -> Scenario {
    let mut scenario = favourite_colour(3);
    let step = |deed| ScriptStep {
        timing: StepTiming::Next,
        action: deed,
        claim: None,
        note: None,
        line: 1,
        text: String::new(),
    };
    let choice = |letter, text: &str| PredictionChoice {
        letter,
        text: text.into(),
    };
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

pub(super) fn states() -> Vec<State> {
    let with = |scenario, keys: &str| {
        let mut stage = Stage::new(scenario);
        stage.keys(keys);
        stage
    };
    let mut all = stages![
        ("start", Stage::after(3, "")),
        ("stale-read", Stage::after(3, "w|2r")),
        ("why", Stage::after(3, "w|2re")),
        ("split", Stage::after(3, "2pw1w|")),
        ("lost", Stage::after(3, "2pw1w|||Pg||||||||||")),
        ("past", Stage::after(3, "w|2r,")),
        ("down-and-frozen", Stage::after(6, "wc2z|5x6")),
        (
            "siblings",
            with(crowded(), "2pw1w4W千代田区の値⏎|||P|||||3")
        ),
        ("zones", with(crowded(), "5pw|")),
        ("tiles", Stage::after(64, "w||5")),
        ("heat-map", Stage::after(1_000, "w||5")),
        ("help", Stage::after(3, "?partition")),
        ("prompt", Stage::after(3, "Wgreen level=five⏎")),
        ("session", with(crowded(), "iw:session⏎⏎")),
        ("hints", with(hinting(), "3c1w|Wtea key=drink⏎|||")),
        ("opinions", with(opinionated(), "3p1:delete⏎||||||||⏎·")),
        ("lagging", with(monitored(), "3p1w||||")),
        ("split-brain", with(monitored(), "1pw||||||||2w|⏎·")),
        ("settings-primary", with(monitored(), "K►")),
        ("settings", Stage::after(3, "wK▼►►|")),
        ("timeline", Stage::after(3, "w|2r ||2pw1w|P||3r⇥")),
        ("metrics", Stage::after(3, "w|2r |||w1r||3pw|3r ||⇥⇥⇥⇥")),
        ("cause-and-effect", Stage::after(3, "w|2r ||||2w|3w||,2⇥⏎")),
        ("operations", Stage::after(3, "w|2r3r1p2w|1w|⇥⇥⇥")),
        (
            "events",
            Stage::after(3, "w|2r3p|P►:write-level⏎:write-level⏎1w⇥⇥")
        ),
        ("details", with(crowded(), "2pw1w|3⏎")),
        ("operation", Stage::after(3, "w|2r⇥⇥⇥⏎")),
        ("question", with(lesson(), "nnb++++a++b")),
        ("compare", Stage::after(3, "Vread level all⏎w|2r| ||")),
        (
            "compare-branch",
            Stage::after(3, "w|| ,,2w|:branches⏎beside⏎")
        ),
        (
            "compare-split",
            with(crowded(), "Vwrite level all⏎2pw4W千代田区の値⏎|||")
        ),
        ("fog", Stage::after(6, "2pw||1w3c|||1:fog⏎·")),
        (
            "fog-of-a-client",
            Stage::after(6, "2pw||1w3c|2r||1:fog⏎:fog⏎")
        ),
        ("verdicts", Stage::after(3, "w|2r:verdicts⏎")),
        ("verdicts-nothing-yet", Stage::after(3, ":verdicts⏎")),
        ("palette", Stage::after(3, "w|:partition")),
        ("messages", Stage::after(6, "2pw|d")),
        ("surgery", Stage::after(3, "w|d⏎")),
        (
            "branches",
            Stage::after(3, "w|:mark⏎||| ,,,2w|:mark⏎|:branches⏎")
        ),
        ("groups", Stage::after(6, "2pw|:groups⏎")),
        ("run-until", Stage::after(3, "wgg")),
        ("versus", Stage::after(3, "w|V")),
        ("big", Stage::after(3, "bw|")),
        ("big-split", Stage::after(3, "b2pw1w|")),
        ("big-why", Stage::after(3, "w|2reb")),
        ("big-down", Stage::after(5, "bwc2z|")),
        ("big-many", Stage::after(64, "bw||5")),
    ];
    all.extend(class::states());
    all
}

/// The sizes at which the picture is laid out anew.
pub(super) const TIERS: [(u16, u16); 4] = [(60, 18), (80, 24), (120, 36), (200, 55)];

/// The states that are kept as snapshots, with their sizes. Laws cover the other states, and the gallery shows more.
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
    ("big-split", 80, 24),
];

#[test]
fn the_screen_looks_right() {
    for (name, width, height) in KEPT {
        let state = states().into_iter().find(|(other, _)| *other == name);
        let (_, play) = state.expect("a state of that name");
        insta::assert_snapshot!(
            format!("{name}-{width}x{height}"),
            play().picture(width, height)
        );
    }
}

#[test]
fn wide_characters_do_not_break_frames() {
    use unicode_width::UnicodeWidthStr;
    for keys in [
        "4W千代田区の値千代田区の値⏎|",
        "4W千代田区の値千代田区の値⏎|x",
        "4W千代田区の値千代田区の値⏎|?",
    ] {
        let mut stage = Stage::new(crowded());
        stage.keys(keys);
        for (width, height) in [(60, 18), (61, 20), (80, 24), (81, 25), (120, 36), (121, 37)] {
            let buffer = stage.buffer(width, height);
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
