//! The labels that say what each side of a partition can do.

use std::sync::Arc;

use laggard_run::{CommandSource, Timeline};
use laggard_sim::{
    NodeId, SimDuration,
    action::{Command, ConsistencyLevel, HealTarget, SettingChange},
    net::PartitionShape,
};
use laggard_testkit::{UnlessHalted as _, built_in};
use laggard_view::{Snapshot, paused_snapshot};

use super::driver::{Driver, favourite_colour};

const PRESETS: [&str; 22] = [
    "cosmos-levels",
    "couchdb-notes",
    "cart-or-set",
    "sixty-four",
    "dynamodb-stale-read",
    "dynamodb-index",
    "lesson-consensus",
    "chain",
    "favorite-color",
    "quorum",
    "cassandra-multi-dc",
    "cassandra-hints",
    "dynamo-sloppy",
    "lossy-network",
    "counter",
    "redis-failover",
    "redis-wait",
    "mongodb-rollback",
    "mongodb-arbiter",
    "postgres-saved-profile",
    "patroni-follows-nobody",
    "mariadb-lost-order",
];

fn start(preset: &str) -> Timeline {
    let scenario = built_in(preset);
    let seed = scenario.seed;
    Timeline::new(Arc::new(scenario), seed)
}

fn apply(timeline: &mut Timeline, command: Command) {
    timeline
        .apply(command, CommandSource::Program)
        .expect("a valid command");
}

fn wait(timeline: &mut Timeline, duration: SimDuration) {
    timeline
        .advance_to(timeline.position().time + duration)
        .unless_halted();
}

fn cut_off(replicas: &[usize]) -> Command {
    let side = replicas.iter().copied().map(NodeId::at).collect();
    Command::partition(PartitionShape::Groups(vec![side]))
}

fn labels_of(snapshot: &Snapshot) -> Vec<String> {
    let label = |side: &Vec<NodeId>| match snapshot.side_availability(side[0]) {
        Some(availability) => availability.forms().remove(0),
        None => "no label".to_owned(),
    };
    snapshot.view.sides.iter().map(label).collect()
}

fn paused_labels(timeline: &Timeline) -> Vec<String> {
    labels_of(&paused_snapshot(
        timeline,
        timeline.simulation().scenario().focus,
        None,
    ))
}

fn labels(driver: &mut Driver, replicas: &[usize]) -> Vec<String> {
    driver.execute(cut_off(replicas));
    labels_of(&driver.snapshot())
}

/// The first replica is cut off, which is the primary if there is one.
#[test]
fn each_protocol_has_its_labels() {
    let mut lines = Vec::new();
    for preset in PRESETS {
        lines.push(preset.to_owned());
        let mut record = |moment: &str, timeline: &Timeline| {
            let labels = paused_labels(timeline).join(" | ");
            lines.push(format!("  {moment:18}{labels}"));
        };
        let mut timeline = start(preset);
        wait(&mut timeline, SimDuration::secs(1));
        apply(&mut timeline, cut_off(&[0]));
        record("at once", &timeline);
        wait(&mut timeline, SimDuration::secs(60));
        record("after a minute", &timeline);
        let quorum = Command::Set(SettingChange::WriteLevel(ConsistencyLevel::Quorum));
        if timeline.apply(quorum, CommandSource::Program).is_ok() {
            record("writes at QUORUM", &timeline);
        }
    }
    insta::assert_snapshot!(lines.join("\n"));
}

#[test]
fn the_usual_partitions_have_a_label_on_each_side() {
    let at = |write, read| {
        let mut scenario = favourite_colour(5);
        scenario.settings.write_level = write;
        scenario.settings.read_level = read;
        labels(&mut Driver::new(scenario), &[0, 1])
    };
    assert_eq!(
        at(ConsistencyLevel::Quorum, ConsistencyLevel::Quorum),
        ["2 of 5: NO QUORUM", "3 of 5: a quorum"]
    );
    assert_eq!(
        at(ConsistencyLevel::Quorum, ConsistencyLevel::One),
        [
            "2 of 5: can read, NO WRITES",
            "available: can write and read"
        ]
    );
    for preset in ["redis-failover", "postgres-saved-profile"] {
        assert_eq!(
            labels(&mut Driver::built_in(preset), &[0]),
            [
                "available: can write and read",
                "no primary: can read, NO WRITES"
            ]
        );
    }
}

#[test]
fn no_write_is_promised_while_a_connection_recovers_from_a_partition() {
    let mut timeline = start("redis-wait");
    apply(
        &mut timeline,
        Command::Set(SettingChange::WriteLevel(ConsistencyLevel::Two)),
    );
    apply(&mut timeline, cut_off(&[0]));
    wait(&mut timeline, SimDuration::millis(7_293));
    apply(&mut timeline, Command::Heal(HealTarget::All));
    assert_eq!(paused_labels(&timeline), ["can read, NO WRITES"]);
}
