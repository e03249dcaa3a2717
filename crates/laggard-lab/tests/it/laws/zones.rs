//! Quorum overlap across zones (`docs/rules.md#quorum-overlap`,
//! `docs/rules.md#consistency-levels`).
//!
//! Local quorums of one zone overlap, and `each_quorum` overlaps with a local quorum of any zone.
//! Local quorums of different zones need not overlap.

use std::cell::Cell;

use laggard_sim::{
    KeyId, NodeId, OperationOutcome, SimDuration,
    action::{Command, ConsistencyLevel, HealTarget},
    data::{ConflictResolution, Value},
    net::{LinkChange, LinkSelector, PartitionShape},
};
use proptest::prelude::*;

use crate::laws::{
    generate::{Dice, Move, any_delay, for_draws},
    overlap::judge,
    schedule::{
        all_facts, crash, found, isolate, millis, outcomes, plan_of, read, restart, two_zones,
        write,
    },
};

const EAST: [u16; 3] = [0, 1, 2];
const WEST: [u16; 3] = [3, 4, 5];

fn partition() -> Move {
    let zone = |nodes: [u16; 3]| nodes.map(NodeId).to_vec();
    Move::Give(Command::Partition {
        name: None,
        shape: PartitionShape::Groups(vec![zone(EAST), zone(WEST)]),
    })
}

/// Writes in the east and then reads at replica `at`. The zones are partitioned, and one replica of
/// each is down.
fn behind_a_partition(
    written: ConsistencyLevel,
    (at, asked): (u16, ConsistencyLevel),
) -> (Vec<OperationOutcome>, Vec<Vec<String>>) {
    let mut scenario = two_zones();
    scenario.initial = vec![(KeyId(0), Value::text("old"))];
    let moves = vec![
        partition(),
        crash(2),
        crash(5),
        Move::Give(write(0, "new", written)),
        millis(3_000),
        Move::Give(read(at, asked)),
        millis(3_000),
    ];
    let facts = all_facts(&plan_of(scenario, moves));
    (outcomes(&facts), found(&facts))
}

#[test]
fn local_quorums_of_one_zone_overlap_whatever_stands_between_the_zones() {
    let (outcomes, found) = behind_a_partition(
        ConsistencyLevel::LocalQuorum,
        (1, ConsistencyLevel::LocalQuorum),
    );
    assert!(
        matches!(outcomes[0], OperationOutcome::Written(_)),
        "{outcomes:?}"
    );
    assert_eq!(found, [["new"]]);
}

#[test]
fn local_quorums_of_two_zones_need_not_meet() {
    let (outcomes, found) = behind_a_partition(
        ConsistencyLevel::LocalQuorum,
        (3, ConsistencyLevel::LocalQuorum),
    );
    assert!(
        matches!(outcomes[0], OperationOutcome::Written(_)),
        "{outcomes:?}"
    );
    assert_eq!(
        found,
        [["old"]],
        "acknowledged in the east, unknown in the west"
    );
}

#[test]
fn an_each_quorum_is_not_acknowledged_while_a_zone_is_behind_a_partition() {
    let (outcomes, _) = behind_a_partition(
        ConsistencyLevel::EachQuorum,
        (3, ConsistencyLevel::LocalQuorum),
    );
    assert_eq!(
        outcomes[0],
        OperationOutcome::TimedOut {
            received: 2,
            required: 4
        }
    );
}

/// One replica of each zone misses the write.
#[test]
fn an_each_quorum_write_is_seen_by_local_quorums_of_every_zone_and_not_by_single_replicas() {
    let read_at = |at: u16, level| {
        let mut scenario = two_zones();
        scenario.initial = vec![(KeyId(0), Value::text("old"))];
        let moves = vec![
            crash(2),
            crash(5),
            Move::Give(write(0, "new", ConsistencyLevel::EachQuorum)),
            millis(1_000),
            restart(2),
            restart(5),
            Move::Give(read(at, level)),
            millis(1_000),
        ];
        found(&all_facts(&plan_of(scenario, moves)))
    };
    for at in 0..6 {
        assert_eq!(
            read_at(at, ConsistencyLevel::LocalQuorum),
            [["new"]],
            "at {at}"
        );
    }
    for at in [2, 5] {
        assert_eq!(
            read_at(at, ConsistencyLevel::LocalOne),
            [["old"]],
            "one replica is no quorum of its zone"
        );
    }
}

/// The zone in which the client reads. The writer is always in the east.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Reader {
    InTheEast,
    InTheWest,
    Anywhere,
}

/// Plays random schedules of one key with partitions and crashes, and compares every acknowledged
/// write with the later reads.
fn tried(
    (written, asked): (ConsistencyLevel, ConsistencyLevel),
    reader: Reader,
    seed: u64,
) -> (usize, bool, usize) {
    let (pairs, overlap, missed) = (Cell::new(0), Cell::new(true), Cell::new(0));
    for_draws(
        40,
        seed,
        &prop::collection::vec(any::<u16>(), 160),
        |draws| {
            let mut dice = Dice::new(&draws);
            let mut scenario = two_zones();
            scenario.settings.conflicts = [
                ConflictResolution::LastWriteWins,
                ConflictResolution::Siblings,
            ][dice.below(2)];
            scenario.settings.timeout = SimDuration::millis(400);
            scenario.initial = vec![(KeyId(0), Value::text("old"))];
            scenario
                .network
                .change(LinkSelector::All, &LinkChange::Delay(any_delay(&mut dice)));
            let mut moves = Vec::new();
            for number in 0..30 {
                moves.push(Move::Advance(SimDuration::micros(
                    1 + 1_000 * dice.below(300) as u64,
                )));
                let writer = EAST[dice.below(3)];
                let east = EAST[dice.below(3)];
                let west = WEST[dice.below(3)];
                let either = [east, west][dice.below(2)];
                let reader = match reader {
                    Reader::InTheEast => east,
                    Reader::InTheWest => west,
                    Reader::Anywhere => either,
                };
                moves.push(match dice.below(12) {
                    0..=2 => Move::Give(write(writer, &format!("v{number}"), written)),
                    3..=5 => Move::Give(read(reader, asked)),
                    6 => partition(),
                    7 => crash(either),
                    8 => restart(either),
                    9 | 10 => isolate(either),
                    _ => Move::Give(Command::Heal(HealTarget::All)),
                });
            }
            moves.push(millis(2_000));
            let facts = all_facts(&plan_of(scenario.clone(), moves));
            let judged = judge(&facts, &scenario, |write, read| {
                overlap.set(
                    overlap.get()
                        && scenario
                            .settings
                            .quorums_overlap(write.block_for, read.block_for),
                );
                true
            });
            pairs.set(pairs.get() + judged.pairs);
            missed.set(missed.get() + judged.missed.len());
            Ok(())
        },
    );
    (pairs.get(), overlap.get(), missed.get())
}

#[test]
fn levels_that_overlap_over_zones_miss_nothing() {
    use ConsistencyLevel::{All, EachQuorum, LocalOne, LocalQuorum, Quorum};
    for (seed, (levels, reader)) in (300..).zip([
        ((LocalQuorum, LocalQuorum), Reader::InTheEast),
        ((EachQuorum, LocalQuorum), Reader::Anywhere),
        ((LocalQuorum, EachQuorum), Reader::Anywhere),
        ((EachQuorum, EachQuorum), Reader::Anywhere),
        ((Quorum, Quorum), Reader::Anywhere),
        ((EachQuorum, Quorum), Reader::Anywhere),
        ((All, LocalOne), Reader::Anywhere),
    ]) {
        let (pairs, overlap, missed) = tried(levels, reader, seed);
        assert!(overlap && pairs > 20, "{levels:?}: {pairs} pairs");
        assert_eq!(missed, 0, "{levels:?}, the reader {reader:?}");
    }
}

#[test]
fn levels_that_do_not_overlap_over_zones_miss_something() {
    use ConsistencyLevel::{EachQuorum, LocalOne, LocalQuorum};
    for (seed, (levels, reader)) in (320..).zip([
        ((LocalQuorum, LocalQuorum), Reader::InTheWest),
        ((EachQuorum, LocalOne), Reader::Anywhere),
        ((LocalOne, LocalQuorum), Reader::InTheEast),
    ]) {
        let (pairs, overlap, missed) = tried(levels, reader, seed);
        assert!(!overlap && pairs > 20, "{levels:?}: {pairs} pairs");
        assert!(
            missed > 0,
            "{levels:?}, the reader {reader:?}: none of {pairs}"
        );
    }
}
