//! Pictures of the screen with their styles, in states worth seeing, and what holds for all of them.

use std::collections::BTreeSet;

use crate::{
    action::{
        FailoverMode, FailureDetectorRules, HintRules, MonitorRules, NonPrimaryWrites,
        PrimaryPolicy, Protocol, TombstoneRules,
    },
    base::{NodeId, SimDuration},
    data::ConflictResolution,
    net::{LatencyDistribution, LinkProfile, Network},
    scenario::{ClientSpec, PredictionChoice, Scenario, ScriptStep, StepAction, StepTiming},
    tui::ui::{ClusterLayout, FogMode, Overlay, View},
};

use super::{
    State, class, some,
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
        ("ring", Stage::after(5, ":layout⏎2pw|")),
        ("zones", with(crowded(), ":layout⏎:layout⏎5pw|")),
        ("tiles", Stage::after(64, "w||5")),
        ("heat-map", Stage::after(1_000, "w||5")),
        ("help", Stage::after(3, "?partition")),
        ("prompt", Stage::after(3, "Wgreen level=five⏎")),
        ("session", with(crowded(), "iw:session⏎⏎")),
        ("hints", with(hinting(), "3c1w|Wtea key=drink⏎|||")),
        ("opinions", with(opinionated(), "3p1:delete⏎||||||||⏎·")),
        ("lagging", with(monitored(), "3p1w||||")),
        ("split-brain", with(monitored(), "1pw||||||||2w|⏎·")),
        ("knobs-primary", with(monitored(), "K►")),
        ("knobs", Stage::after(3, "wK▼►►|")),
        ("space-time", Stage::after(3, "w|2r ||2pw1w|P||3r⇥")),
        ("matrix", Stage::after(3, "w||||||2pw1w|:matrix⏎")),
        ("matrix-nothing-yet", Stage::after(3, ":matrix⏎")),
        ("metrics", Stage::after(3, "w|2r |||w1r||3pw|3r ||⇥⇥⇥⇥")),
        ("cause-and-effect", Stage::after(3, "w|2r ||||2w|3w||,2⇥⏎")),
        ("operations", Stage::after(3, "w|2r3r1p2w|1w|⇥⇥⇥")),
        (
            "events",
            Stage::after(3, "w|2r3p|P►:write-level⏎:write-level⏎1w⇥⇥")
        ),
        ("details", with(crowded(), "2pw1w|3⇥⇥⇥⇥⇥")),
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

/// Each view, and the cluster in each of its layouts.
pub(super) fn arrangements(_stage: &Stage) -> Vec<(View, ClusterLayout)> {
    let grid = View::ALL.map(|view| (view, ClusterLayout::Grid));
    grid.into_iter()
        .chain([
            (View::Replicas, ClusterLayout::Ring),
            (View::Replicas, ClusterLayout::Zones),
        ])
        .collect()
}

/// The sizes at which the picture is laid out anew.
pub(super) const TIERS: [(u16, u16); 4] = [(60, 18), (80, 24), (120, 36), (200, 55)];

/// The sizes at which a state is kept as a picture. Most have only the size of a projector, where room is short.
fn kept_sizes(name: &str) -> &'static [(u16, u16)] {
    match name {
        // The plain cluster, time, and the cluster with the most in it.
        "start" | "space-time" | "siblings" => &TIERS,
        // A table has a time axis only on a wide screen.
        "operations" => &TIERS[2..3],
        _ => &TIERS[1..2],
    }
}

/// What a stage has on its screen: a list or whatever else lies over it, else the view.
fn shown(stage: &Stage) -> String {
    let (ui, replicas) = (&stage.ui, stage.snapshot().view.replicas.len());
    match (&ui.overlay, ui.view) {
        (Overlay::Choice(purpose, _), _) => format!("{purpose:?}"),
        (Overlay::Prompt(_), _) => "a line".into(),
        (Overlay::Question, _) => "a question".into(),
        (Overlay::None, _) if ui.fog == FogMode::Replica => "fog".into(),
        (Overlay::None, _) if ui.fog == FogMode::Client => "fog of a client".into(),
        (Overlay::None, View::Replicas) => format!("{} of {replicas}", ui.options.layout.name()),
        (Overlay::None, view) => view.name().into(),
    }
}

#[test]
fn the_screen_looks_right() {
    let mut seen = BTreeSet::new();
    for (name, mut stage) in some(states(), 1) {
        for (width, height) in kept_sizes(name) {
            // A wide picture shows the present instant, a narrow one the last event.
            if *width >= 120 {
                stage.frame();
            }
            insta::assert_snapshot!(
                format!("{name}-{width}x{height}"),
                stage.picture(*width, *height)
            );
        }
        seen.insert(shown(&stage));
    }
    let views = View::ALL
        .into_iter()
        .filter(|view| *view != View::Replicas)
        .map(View::name);
    let clusters = [
        "grid of 3",
        "ring of 5",
        "zones of 5",
        "grid of 64",
        "grid of 1000",
        "fog",
        "fog of a client",
    ];
    let lists = [
        "Messages",
        "Verdicts",
        "Palette",
        "Branch",
        "PartitionSides",
        "Session",
        "MessageFault",
    ];
    let others = ["RunUntil", "Compare", "Help", "a line", "a question"];
    for what in views.chain(clusters).chain(lists).chain(others) {
        assert!(seen.contains(what), "no picture of {what}");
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
