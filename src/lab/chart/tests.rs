//! A chart tells what happened, whether it is looked at from the present or from the past; a cone agrees with following
//! every path.

use std::{collections::BTreeSet, sync::Arc};

use super::*;
use crate::{
    action::{CausalContext, ClientOperation, Command, KeyOperation, NodeFault, NodeStatus},
    base::{ClientId, KeyId, NodeId, Seed, SimDuration, SimTime},
    data::Value,
    lab::{CommandSource, Timeline},
    net::PartitionShape,
    scenario::Scenario,
};

const KEY: KeyId = KeyId(0);

/// Three replicas a second apart: green at the first, a partition, red beyond it, healed; what follows.
fn timeline() -> Timeline {
    let mut scenario = Scenario::with_replicas(3);
    scenario.keys = vec!["colour".into()];
    scenario.initial = vec![(KEY, Value::text("blue"))];
    let delay = crate::net::LatencyDistribution::Fixed(SimDuration::millis(500));
    scenario.network = crate::net::Network::new(3, crate::net::LinkProfile::plain(delay));
    scenario.settings.anti_entropy = Some(crate::action::AntiEntropy {
        every: SimDuration::secs(1),
        style: crate::action::AntiEntropyMode::PushPull,
        fan_out: 1,
        digest: crate::action::DigestKind::Full,
    });
    let mut timeline = Timeline::new(Arc::new(scenario), Seed(7));
    let mut give = |seconds: u64, command: Command| {
        timeline.advance_to(SimTime(seconds * 1_000_000_000));
        timeline
            .apply(command, CommandSource::Key("k".into()))
            .expect("accepted");
    };
    let write = |node: u16, value: &str| {
        let value = Value::text(value);
        Command::Submit(ask(
            node,
            KeyOperation::Write {
                value,
                context: CausalContext::Last,
                stamp: None,
            },
        ))
    };
    give(1, write(0, "green"));
    give(
        2,
        Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(NodeId(2)),
        },
    );
    give(3, write(2, "red"));
    give(4, Command::Submit(ask(1, KeyOperation::Read)));
    give(5, Command::Fault(NodeFault::Crash, NodeId(1)));
    give(6, Command::Heal(crate::action::HealTarget::All));
    give(7, Command::Fault(NodeFault::Restart, NodeId(1)));
    give(9, Command::Submit(ask(2, KeyOperation::Read)));
    timeline.advance_to(SimTime(12_000_000_000));
    timeline
}

fn ask(node: u16, act: KeyOperation) -> ClientOperation {
    ClientOperation {
        client: ClientId(0),
        node: Some(NodeId(node)),
        key: KEY,
        action: act,
        level: None,
        wait: None,
    }
}

fn diagram(timeline: &Timeline, window: (SimTime, SimTime)) -> SpaceTimeDiagram {
    SpaceTimeDiagram::of(&Arc::new(timeline.copy(None)), window, KEY)
}

const WINDOW: (SimTime, SimTime) = (SimTime(0), SimTime(12_000_000_000));

#[test]
fn the_chart_is_the_same_from_the_present_and_from_anywhere_in_the_past() {
    let mut timeline = timeline();
    let present = diagram(&timeline, WINDOW);
    assert!(
        !present.events.is_empty() && present.arrows.len() > 6 && present.calls.len() == 4,
        "{present:?}"
    );
    for seconds in [11, 8, 5, 2, 0] {
        timeline.seek_time(SimTime(seconds * 1_000_000_000));
        assert_eq!(diagram(&timeline, WINDOW), present, "seen from {seconds} s");
    }
}

#[test]
fn a_window_in_the_middle_tells_the_same_of_its_stretch() {
    let mut timeline = timeline();
    let whole = diagram(&timeline, WINDOW);
    timeline.seek_time(SimTime(9_000_000_000));
    let window = (SimTime(4_000_000_000), SimTime(8_000_000_000));
    let part = diagram(&timeline, window);
    let inside = |spot: &&DiagramEvent| spot.at.at >= window.0 && spot.at.at <= window.1;
    let told: Vec<&String> = whole
        .events
        .iter()
        .filter(inside)
        .map(|spot| &*spot.text)
        .collect();
    assert_eq!(
        part.events
            .iter()
            .map(|spot| &*spot.text)
            .collect::<Vec<_>>(),
        told
    );
    assert_eq!(part.known, window);
    let kinds = |chart: &SpaceTimeDiagram| {
        chart
            .bars
            .iter()
            .map(|bar| bar.kind.clone())
            .collect::<Vec<_>>()
    };
    assert_eq!(
        kinds(&part),
        kinds(&whole),
        "the partition began before and ended within"
    );
}

#[test]
fn lanes_show_what_each_replica_held() {
    let chart = diagram(&timeline(), WINDOW);
    let held = |node: usize| -> Vec<&str> {
        chart.visible_values[node]
            .iter()
            .map(|holding| holding.value.as_deref().unwrap_or("nothing"))
            .collect()
    };
    assert_eq!(held(0), ["blue", "green", "red"]);
    assert_eq!(held(1), ["blue", "green", "red"]);
    assert_eq!(held(2), ["blue", "green", "red"]);
}

#[test]
fn a_stretch_is_stale_from_when_a_newer_write_was_acknowledged_until_that_came() {
    let chart = diagram(&timeline(), WINDOW);
    let seconds = |node: usize| -> Vec<Option<u64>> {
        let since =
            |holding: &VisibleValue| holding.stale_since.map(|since| since.0 / 1_000_000_000);
        chart.visible_values[node].iter().map(since).collect()
    };
    // Green is written at the first at 1 s, red on top of it at the third at 3 s.
    assert_eq!(seconds(0), [None, Some(3), None]);
    assert_eq!(seconds(1), [Some(1), Some(3), None]);
    assert_eq!(seconds(2), [Some(1), None, None]);
    let then = chart.until(SimTime(2_000_000_000), &[]);
    assert_eq!(
        then.visible_values[0]
            .last()
            .map(|holding| holding.stale_since),
        Some(None),
        "red was not written yet"
    );
}

#[test]
fn who_loses_its_disk_was_not_stale_before_for_what_it_comes_to_again() {
    let mut timeline = timeline();
    timeline
        .apply(
            Command::Fault(NodeFault::Destroy, NodeId(0)),
            CommandSource::Program,
        )
        .expect("accepted");
    timeline.advance_to(SimTime(13_000_000_000));
    timeline
        .apply(
            Command::Fault(NodeFault::Restart, NodeId(0)),
            CommandSource::Program,
        )
        .expect("accepted");
    timeline.advance_to(SimTime(20_000_000_000));
    let chart = diagram(&timeline, (SimTime(0), SimTime(20_000_000_000)));
    let lane: Vec<_> = chart.visible_values[0]
        .iter()
        .map(|it| (it.value.as_deref(), it.stale_since.is_some()))
        .collect();
    let red = (Some("red"), false);
    assert_eq!(
        lane,
        [
            (Some("blue"), false),
            (Some("green"), true),
            red,
            (None, true),
            red
        ]
    );
}

#[test]
fn a_cone_is_what_following_every_path_finds() {
    let chart = diagram(&timeline(), WINDOW);
    for spot in &chart.events {
        let cone = CausalCone::of(&chart, spot.node, spot.order);
        let here = (spot.node, spot.order);
        for other in &chart.events {
            let there = (other.node, other.order);
            let expected = match (leads(&chart, there, here), leads(&chart, here, there)) {
                (true, true) => CausalRelation::Here,
                (true, false) => CausalRelation::Past,
                (false, true) => CausalRelation::Future,
                (false, false) => CausalRelation::Concurrent,
            };
            assert_eq!(
                cone.event_relation(other.node, other.order),
                expected,
                "{other:?} seen from {spot:?}"
            );
        }
    }
    let all: BTreeSet<u8> = chart
        .events
        .iter()
        .flat_map(|one| chart.events.iter().map(move |two| (one, two)))
        .map(|(one, two)| {
            CausalCone::of(&chart, one.node, one.order).event_relation(two.node, two.order) as u8
        })
        .collect();
    assert_eq!(all.len(), 4, "the run has all four relations");
}

/// Whether a path leads from one place to the other: on along a lane, over messages, and through clients.
fn leads(chart: &SpaceTimeDiagram, from: (NodeId, u32), to: (NodeId, u32)) -> bool {
    let mut seen: BTreeSet<(NodeId, u32)> = BTreeSet::new();
    let mut open = vec![from];
    while let Some((node, order)) = open.pop() {
        if node == to.0 && order <= to.1 {
            return true;
        }
        if !seen.insert((node, order)) {
            continue;
        }
        for arrow in &chart.arrows {
            if let Some((ended, DeliveryOutcome::Delivered)) = arrow.ended
                && arrow.from == node
                && arrow.sent.order >= order
            {
                open.push((arrow.to, ended.order));
            }
        }
        for call in &chart.calls {
            let Some(answer) = &call.answered else {
                continue;
            };
            if answer.node != node || answer.at.order < order {
                continue;
            }
            let later = chart.calls.iter().filter(|later| {
                later.client == call.client && later.asked.order >= answer.at.order
            });
            open.extend(later.map(|later| (later.node, later.asked.order)));
        }
    }
    false
}

#[test]
fn who_crashes_while_it_is_frozen_is_frozen_no_longer() {
    let mut timeline = timeline();
    for (at, fault) in [
        (12, NodeFault::Freeze),
        (13, NodeFault::Crash),
        (14, NodeFault::Restart),
    ] {
        timeline.advance_to(SimTime(at * 1_000_000_000));
        timeline
            .apply(Command::Fault(fault, NodeId(0)), CommandSource::Program)
            .expect("accepted");
    }
    let chart = diagram(&timeline, (SimTime(0), SimTime(20_000_000_000)));
    let ends = |kind| {
        chart
            .bars
            .iter()
            .find(|bar| bar.kind == kind)
            .and_then(|bar| bar.to)
    };
    assert_eq!(
        ends(FaultIntervalKind::Away(NodeId(0), NodeStatus::Frozen)),
        Some(SimTime(13_000_000_000))
    );
    assert_eq!(
        ends(FaultIntervalKind::Away(NodeId(0), NodeStatus::Crashed)),
        Some(SimTime(14_000_000_000))
    );
}
