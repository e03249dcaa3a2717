//! Tests that a chart does not depend on the playhead, and stays small.

use std::sync::Arc;

use laggard_run::{CommandSource, Timeline};
use laggard_sim::{
    ClientId, KeyId, NodeId, Seed, SimDuration, SimTime,
    action::{AntiEntropySchedule, ClientOperation, Command, KeyOperation, NodeFault, NodeStatus},
    data::Value,
    net::PartitionShape,
    scenario::Scenario,
};
use laggard_testkit::{UnlessHalted as _, scenario};

use super::*;
use crate::replayer::Detail;

const KEY: KeyId = KeyId(0);

/// Returns a run of three replicas. One writes green, another is isolated and writes red, the third
/// crashes, and then everything recovers.
fn timeline() -> Timeline {
    let mut scenario = Scenario::with_replicas(3);
    scenario.keys = vec!["colour".into()];
    scenario.initial = vec![(KEY, Value::text("blue"))];
    let delay = laggard_sim::net::LatencyDistribution::Fixed(SimDuration::millis(500));
    scenario.network =
        laggard_sim::net::Network::new(3, laggard_sim::net::LinkProfile::plain(delay));
    scenario.settings.anti_entropy =
        AntiEntropySchedule::Periodic(laggard_sim::action::AntiEntropy {
            every: SimDuration::secs(1),
            style: laggard_sim::action::AntiEntropyMode::PushPull,
            fan_out: 1,
            digest: laggard_sim::action::DigestKind::Full,
        });
    let mut timeline = Timeline::new(Arc::new(scenario), Seed(7));
    let mut give = |seconds: u64, command: Command| {
        timeline
            .advance_to(SimTime(seconds * 1_000_000_000))
            .unless_halted();
        timeline
            .apply(command, CommandSource::Key("k".into()))
            .expect("accepted");
    };
    let write = |node: u16, value: &str| {
        let value = Value::text(value);
        Command::Submit(ask(node, KeyOperation::write(value)))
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
    give(6, Command::Heal(laggard_sim::action::HealTarget::All));
    give(7, Command::Fault(NodeFault::Restart, NodeId(1)));
    give(9, Command::Submit(ask(2, KeyOperation::Read)));
    timeline.advance_to(SimTime(12_000_000_000)).unless_halted();
    timeline
}

fn ask(node: u16, act: KeyOperation) -> ClientOperation {
    ClientOperation {
        node: Some(NodeId(node)),
        ..ClientOperation::new(ClientId(0), KEY, act)
    }
}

fn chart(timeline: &Timeline) -> Arc<KeyChart> {
    ChartCache::default().of(timeline, KEY, Detail::EveryStep)
}

fn seconds(count: u64) -> SimTime {
    SimTime(SimDuration::secs(count).0)
}

fn values(chart: &KeyChart, node: usize) -> Vec<String> {
    let text = |holding: &Holding| {
        let held = holding.shown().expect("no step is skipped");
        laggard_explain::sentences::values_text(held)
    };
    let mut values: Vec<String> = chart.holdings[node].iter().map(text).collect();
    values.dedup();
    values
}

#[test]
fn the_chart_is_the_same_from_the_present_and_from_anywhere_in_the_past() {
    let mut timeline = timeline();
    let present = format!("{:?}", chart(&timeline));
    for second in [11, 8, 5, 2, 0] {
        timeline.seek_time(seconds(second));
        assert_eq!(format!("{:?}", chart(&timeline)), present, "at {second} s");
    }
}

#[test]
fn a_chart_that_grows_with_the_run_equals_one_made_at_its_end() {
    let complete = timeline();
    let mut growing = complete.restarted();
    let mut cache = ChartCache::default();
    while growing.replay_step(complete.log(), complete.end()) == Ok(true) {
        cache.of(&growing, KEY, Detail::EveryStep);
    }
    let grown = cache.of(&growing, KEY, Detail::EveryStep);
    assert_eq!(format!("{grown:?}"), format!("{:?}", chart(&complete)));
}

#[test]
fn the_chart_has_values_operations_and_the_partition() {
    let chart = chart(&timeline());
    for node in 0..3 {
        assert_eq!(values(&chart, node), ["blue", "green", "red"]);
    }
    assert_eq!(chart.marks.len(), 4);
    let cut = &chart.cuts[0];
    assert_eq!(cut.from.time, seconds(2));
    assert_eq!(cut.to.map(|end| end.time), Some(seconds(6)));
}

#[test]
fn a_branch_replaces_the_old_future() {
    let mut timeline = timeline();
    let mut cache = ChartCache::default();
    cache.of(&timeline, KEY, Detail::EveryStep);
    timeline.seek_time(SimTime(2_500_000_000));
    let crash = Command::Fault(NodeFault::Crash, NodeId(0));
    timeline
        .apply(crash, CommandSource::Program)
        .expect("accepted");
    timeline.advance_to(seconds(60)).unless_halted();
    let chart = cache.of(&timeline, KEY, Detail::EveryStep);
    assert_eq!(values(&chart, 2), ["blue", "green"]);
}

#[test]
fn a_replica_that_crashes_while_it_is_frozen_is_frozen_no_longer() {
    let mut timeline = timeline();
    let faults = [NodeFault::Freeze, NodeFault::Crash, NodeFault::Restart];
    for (second, fault) in (12..).zip(faults) {
        timeline.advance_to(seconds(second)).unless_halted();
        let command = Command::Fault(fault, NodeId(0));
        timeline
            .apply(command, CommandSource::Program)
            .expect("accepted");
    }
    let chart = chart(&timeline);
    let last = chart.holdings[0]
        .iter()
        .filter(|holding| holding.from.time >= seconds(12));
    let statuses: Vec<NodeStatus> = last.map(|holding| holding.status).collect();
    assert_eq!(
        statuses,
        [NodeStatus::Frozen, NodeStatus::Crashed, NodeStatus::Up]
    );
}

#[test]
fn the_chart_of_a_long_busy_run_stays_small_and_ends_in_the_present_values() {
    let preset =
        "{title: Busy, network: {latency: 5ms}, workload: {rate: 1000/s, reads: 0%, keys: [x]}}";
    let scenario = scenario(preset);
    let mut timeline = Timeline::new(Arc::new(scenario), Seed(1));
    let mut cache = ChartCache::default();
    // The last jumps are too long to follow step by step.
    let looks = (1..20).map(|second| (second, Detail::EveryStep));
    for (second, detail) in looks.chain([(21, Detail::Samples), (120, Detail::EveryStep)]) {
        timeline.advance_to(seconds(second)).unless_halted();
        let chart = cache.of(&timeline, KEY, detail);
        assert!(chart.marks.is_empty() && chart.busy.len() <= 256);
        for (node, holdings) in timeline.simulation().node_ids().zip(&chart.holdings) {
            assert!(holdings.len() <= 1_024);
            let last = holdings.last().and_then(Holding::shown);
            assert_eq!(last, Some(timeline.simulation().held(node, KEY)));
            let is_skipped = holdings.iter().any(|holding| holding.held.is_none());
            assert_eq!(is_skipped, second > 20);
        }
    }
}
