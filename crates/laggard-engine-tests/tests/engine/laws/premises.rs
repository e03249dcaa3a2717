//! Checks the premises of the law of overlap on random schedules. If all premises hold, no read
//! misses an acknowledged write. If any one premise is dropped, some read misses one.
//!
//! The module `overlap` has a handwritten example for each premise.

use laggard_sim::{
    EventKind, Fact, KeyId, NodeId, SimDuration,
    action::{
        Command, ConsistencyLevel, Durability, HealTarget, HintRules, NodeFault, Quorum,
        ReplicationFactor, SettingChange, TombstoneRules,
    },
    data::{KeyState, Value},
    net::{LatencyDistribution, LinkChange, LinkSelector},
    scenario::Scenario,
};
use laggard_testkit::{
    expect_at_least, for_draws,
    generate::{Dice, Move},
    sampled,
};
use proptest::prelude::*;

use crate::{
    laws::{
        facts::all_facts,
        overlap::{Judged, judge},
        plan_parts::{
            at_default_level, crash, isolate, leaderless_policy, plan_of, read, restart, submit,
            write,
        },
    },
    support::write_action,
};

/// An assumption of the law of overlap, in addition to R + W > N.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Premise {
    /// Only the replicas of a key count towards its quorum.
    StrictQuorums,
    /// Clocks are exact, so timestamps are in real-time order.
    ExactClocks,
    /// An acknowledged write survives a crash.
    DurableWrites,
    /// No disk is lost.
    KeptDisks,

    /// N never changes.
    SameCopies,
    /// R and W never change.
    SameLevels,
    /// Tombstones are never purged.
    KeptTombstones,
}

const PREMISES: [Premise; 7] = [
    Premise::StrictQuorums,
    Premise::ExactClocks,
    Premise::DurableWrites,
    Premise::KeptDisks,
    Premise::SameCopies,
    Premise::SameLevels,
    Premise::KeptTombstones,
];

const REPLICAS: usize = 5;

/// Returns five replicas with N = 3, majority quorums and no repair, configured to break the
/// premise `without`.
fn cluster(without: Option<Premise>) -> Scenario {
    let mut scenario = Scenario::with_replicas(REPLICAS);
    scenario.settings.set_copies(&ReplicationFactor::InAll(3));
    scenario.settings.write_level = ConsistencyLevel::Quorum;
    scenario.settings.read_level = ConsistencyLevel::Quorum;
    scenario.settings.timeout = SimDuration::millis(300);
    scenario.initial = vec![(KeyId(0), Value::text("old"))];
    scenario.network.change(
        LinkSelector::All,
        &LinkChange::Delay(LatencyDistribution::Exponential {
            mean: SimDuration::millis(20),
        }),
    );
    let policy = leaderless_policy(&mut scenario);
    match without {
        Some(Premise::StrictQuorums) => {
            policy.quorum = Quorum::Sloppy;
            policy.hints = Some(HintRules {
                replay_every: SimDuration::millis(700),
                ..HintRules::default()
            });
        }
        Some(Premise::ExactClocks) => {
            for (index, replica) in (0_i64..).zip(&mut scenario.replicas) {
                replica.skew = index * 400_000_000;
            }
        }
        Some(Premise::DurableWrites) => {
            policy.durability = Durability::Snapshot {
                every: SimDuration::secs(3),
            }
        }
        Some(Premise::KeptTombstones) => {
            let grace = SimDuration::millis(500);
            policy.tombstones = Some(TombstoneRules {
                gc_grace: grace,
                compact_every: SimDuration::millis(100),
            });
        }
        Some(Premise::KeptDisks | Premise::SameCopies | Premise::SameLevels) | None => {}
    }
    scenario
}

/// Returns the moves for one random action. They break no premise except `without`, and may be
/// empty.
fn any_move(dice: &mut Dice<'_>, number: usize, without: Option<Premise>) -> Vec<Move> {
    let at = u16::try_from(dice.below(REPLICAS)).expect("a small number");
    let choice = dice.below(3);
    let commands = match dice.below(20) {
        0..=4 => vec![at_default_level(write(
            at,
            &format!("v{number}"),
            ConsistencyLevel::One,
        ))],
        5..=9 => vec![at_default_level(read(at, ConsistencyLevel::One))],
        10 => {
            let delete = write_action(Value::Tombstone);
            vec![at_default_level(submit(at, delete, ConsistencyLevel::One))]
        }
        11 => return vec![isolate(at)],
        12 | 13 => vec![Command::Heal(HealTarget::All)],
        14 | 15 => return vec![crash(at)],
        16 | 17 => return (0..5).map(restart).collect(),
        18 | 19 if without == Some(Premise::KeptDisks) => {
            vec![
                Command::Fault(NodeFault::Destroy, NodeId(at)),
                Command::Fault(NodeFault::Restart, NodeId(at)),
            ]
        }
        19 if without == Some(Premise::SameCopies) => {
            vec![Command::Set(SettingChange::Copies(
                ReplicationFactor::InAll([1, 3, 5][choice]),
            ))]
        }
        19 if without == Some(Premise::SameLevels) => {
            // Each pair of levels overlaps for N = 3.
            let (written, asked) = [
                (ConsistencyLevel::One, ConsistencyLevel::All),
                (ConsistencyLevel::All, ConsistencyLevel::One),
                (ConsistencyLevel::Quorum, ConsistencyLevel::Quorum),
            ][choice];
            vec![
                Command::Set(SettingChange::WriteLevel(written)),
                Command::Set(SettingChange::ReadLevel(asked)),
            ]
        }
        _ => Vec::new(),
    };
    commands.into_iter().map(Move::Apply).collect()
}

fn schedule(draws: &[Vec<u16>], without: Option<Premise>) -> Vec<Move> {
    let mut moves = Vec::new();
    for (number, draws) in draws.iter().enumerate() {
        let mut dice = Dice::new(draws);
        // Wait at least a microsecond, so that no two writes have the same timestamp.
        moves.push(Move::Advance(SimDuration::micros(
            1 + 5_000 * dice.below(40) as u64,
        )));
        moves.extend(any_move(&mut dice, number, without));
    }
    moves.push(Move::Advance(SimDuration::secs(1)));
    moves
}

/// Compares the writes with later reads. Empty results are skipped if the run has a delete, because
/// they may be correct after a purge.
fn judge_reads(facts: &[Fact], scenario: &Scenario) -> Judged {
    let is_delete = |fact: &Fact| match &fact.kind {
        EventKind::Accepted { version, .. } => version.value.is_tombstone(),
        _ => false,
    };
    let deleted = facts.iter().any(is_delete);
    judge(facts, scenario, |_, read| {
        !(deleted && read.found == Some(KeyState::Empty))
    })
}

/// Plays `cases` random schedules that break the premise `without`.
fn play_schedules(without: Option<Premise>, cases: u32) -> Totals {
    let mut totals = Totals::default();
    let draws = prop::collection::vec(prop::collection::vec(any::<u16>(), 5), 60);
    for_draws(cases, &draws, |draws| {
        let scenario = cluster(without);
        let facts = all_facts(&plan_of(scenario.clone(), schedule(&draws, without)));
        let judged = judge_reads(&facts, &scenario);
        totals.pairs += judged.pairs;
        totals.missed += judged.missed.len();
        Ok(())
    });
    totals
}

#[derive(Default)]
struct Totals {
    /// The number of pairs of an acknowledged write and a later read.
    pairs: usize,
    /// The number of pairs in which the read missed the write.
    missed: usize,
}

#[test]
fn with_every_premise_of_overlap_nothing_is_missed() {
    let Totals { pairs, missed } = play_schedules(None, sampled(200));
    expect_at_least(pairs, 3_000, "pairs of a write and a later read");
    assert_eq!(missed, 0);
}

#[test]
#[ignore = "checks the generator"]
fn without_any_one_premise_of_overlap_something_is_missed() {
    for premise in PREMISES {
        let Totals { pairs, missed } = play_schedules(Some(premise), 60);
        expect_at_least(
            missed,
            1,
            &format!("misses in {pairs} pairs without {premise:?}"),
        );
    }
}
