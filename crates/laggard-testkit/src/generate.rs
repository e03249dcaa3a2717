//! The generator of random runs, for every built-in protocol.
//!
//! A general law asks [`for_plans`] for [`Protocols::Any`], and a law that needs one protocol names
//! it. A failing plan shrinks to the turns that the failure needs. The generators
//! match exhaustively on the enums that they cover, so a new variant fails to compile until it is
//! generated too.

pub mod cache;
pub mod chain;
mod command;
mod dice;
mod draws;
mod leaderless;
mod moves;
mod network;
mod plan;
mod preset;
mod recording;
mod regions;
mod replica_set;
mod run_dependent;
pub mod sql;
mod stories;
mod systems;

use std::{ops::RangeInclusive, sync::Arc};

use laggard_sim::{
    Seed, SimDuration,
    action::{Command, ReadConsistency, TrafficLevel},
    scenario::Scenario,
};
use laggard_testkit_core::TestRng;
use proptest::{
    collection::vec,
    prelude::{BoxedStrategy, Strategy, any},
    test_runner::TestCaseResult,
};
use rand::{RngExt, SeedableRng};

pub use self::{
    command::{any_command, any_move, any_value},
    dice::{Dice, node},
    draws::{for_draws, for_seeds},
    leaderless::{any_guest, any_leaderless_cluster},
    moves::Move,
    network::any_delay,
    plan::{Plan, play_move, play_moves, run, run_moves},
    recording::{RecordedRun, record},
    regions::{MAX_VERSIONS_BEHIND, RegionFaults},
    replica_set::FailoverKind,
    sql::SqlFaults,
    stories::racing_updates,
    systems::{INDEXED_TABLE, SYSTEMS},
};
use crate::scenarios::built_in;

/// The runs for which a law is stated.
#[derive(Debug, Clone, Copy)]
pub enum Protocols {
    /// Every protocol, with and without a cache, under every kind of command.
    Any,
    /// Like `Any`, but the runs begin with a cache.
    Cached,
    /// The cluster of this built-in preset, under every kind of command.
    BuiltIn(&'static str),
    /// Every protocol in which a log orders the writes, with many failovers and without a cache.
    Failovers,
    /// One protocol without a cache, under its own commands.
    Only(Family),
}

/// A protocol, with the faults and commands that belong to it.
#[derive(Debug, Clone, Copy)]
pub enum Family {
    /// Quorums, hints and anti-entropy.
    Leaderless,
    /// A primary and its replicas.
    ReplicaSet(FailoverKind),
    /// Regions that share one log at this level, or that merge by last-write-wins without one.
    Regions(Option<ReadConsistency>, RegionFaults),
    /// SQL servers with one of these sections of `replication`.
    Sql(&'static [&'static str], SqlFaults),
    /// Chain replication.
    Chain,
    /// One of [`SYSTEMS`].
    System(&'static str),
}

/// Checks `law` on `cases` random plans. A plan has a number of `turns` in this range, and a turn
/// is one move or a few that belong together.
///
/// # Panics
///
/// Panics with the smallest run that was found to fail, as a preset.
#[track_caller]
pub fn for_plans(
    protocols: impl Into<Protocols>,
    cases: u32,
    turns: RangeInclusive<usize>,
    mut law: impl FnMut(Plan) -> TestCaseResult,
) {
    // With one type for all laws, proptest's runner is compiled only once.
    let law: &mut dyn FnMut(Plan) -> TestCaseResult = &mut law;
    for_draws(cases, &plans(protocols.into(), turns), law);
}

/// Returns the strategy behind [`for_plans`], for a law that draws further values.
pub fn plans(protocols: Protocols, turns: RangeInclusive<usize>) -> BoxedStrategy<Plan> {
    // A smaller seed gives no simpler turn, so a plan shrinks only by losing turns.
    let seed = any::<u64>().no_shrink();
    (seed, vec(seed, turns))
        .prop_map(move |(cluster, turns)| protocols.plan(cluster, &turns))
        .boxed()
}

impl From<Family> for Protocols {
    fn from(family: Family) -> Self {
        Self::Only(family)
    }
}

impl Protocols {
    fn plan(self, cluster: u64, turns: &[u64]) -> Plan {
        let draws = draws_from(cluster, 160);
        let dice = &mut Dice::new(&draws);
        let seed = Seed(dice.below_u64(50_000));
        let (family, scenario) = self.any_cluster(dice);
        let mut moves: Vec<Move> = family
            .any_links(dice)
            .into_iter()
            .map(Move::Apply)
            .collect();
        // Each turn has ten numbers of its own for the values that it writes.
        for (number, turn) in (10..).step_by(10).zip(turns) {
            let draws = draws_from(*turn, 20);
            let dice = &mut Dice::new(&draws);
            moves.extend(match self {
                Self::Any | Self::Cached | Self::BuiltIn(_) => {
                    any_turn(dice, family, &scenario, number)
                }
                Self::Failovers if dice.one_in(5) => stories::failover(dice, &scenario, number),
                Self::Failovers | Self::Only(_) => family.any_moves(dice, &scenario, number),
            });
        }
        Plan {
            scenario,
            seed,
            moves,
        }
    }

    fn any_cluster(self, dice: &mut Dice<'_>) -> (Family, Scenario) {
        let family = match self {
            // The other protocols refuse the settings of a leaderless cluster, and take the rest.
            Self::BuiltIn(name) => return (Family::Leaderless, built_in(name)),
            Self::Any | Self::Cached => Family::any(dice),
            Self::Failovers => Family::any_with_log(dice),
            Self::Only(family) => family,
        };
        let scenario = match self {
            Self::Any if dice.one_in(3) => family.any_cached_cluster(dice),
            Self::Cached => family.any_cached_cluster(dice),
            _ => family.any_cluster(dice),
        };
        (family, scenario)
    }
}

fn draws_from(seed: u64, count: usize) -> Vec<u16> {
    let mut draws = vec![0; count];
    TestRng::seed_from_u64(seed).fill(&mut draws[..]);
    draws
}

/// Returns a turn with any kind of command.
fn any_turn(dice: &mut Dice<'_>, family: Family, scenario: &Scenario, number: i64) -> Vec<Move> {
    let has_cache = scenario.settings.cache.is_some();
    // The pauses of a failover would be too long for a workload.
    let can_fail_over = !scenario.settings.protocol.has_no_leader() && scenario.workload.is_none();
    match dice.below(60) {
        0 => turn_under_traffic(dice, family, scenario, number),
        10..=17 => vec![any_move(dice, scenario)],
        18..=26 => vec![Move::Choose(dice.rest().to_vec())],
        27 => racing_updates(scenario, number),
        28 if can_fail_over => stories::failover(dice, scenario, number),
        29 | 30 if can_fail_over => stories::one_way_cuts(dice, scenario),
        31 | 32 if has_cache => vec![Move::Apply(Command::Set(cache::any_cache_change(
            dice, scenario,
        )))],
        33.. if has_cache => vec![cache::any_move_among_caches(dice, scenario)],
        _ => family.any_moves(dice, scenario, number),
    }
}

/// Returns any turn and one further command, during which clients read and write by themselves. The
/// traffic ends with the turn, because many laws wait for minutes until the cluster is quiet.
fn turn_under_traffic(
    dice: &mut Dice<'_>,
    family: Family,
    scenario: &Scenario,
    number: i64,
) -> Vec<Move> {
    let traffic = command::any_traffic(dice, scenario);
    // The longest pause includes a write of heavy traffic, and two of them one of light traffic.
    let mut any_pause = || Move::Advance(SimDuration::millis(dice.pick(&[300, 1_500, 4_500])));
    let pause_before = any_pause();
    let pause_after = any_pause();
    let draws = draws_from(dice.below_u64(65_000), 20);

    let mut moves = vec![Move::Apply(Command::Traffic(traffic.into())), pause_before];
    moves.extend(any_turn(&mut Dice::new(&draws), family, scenario, number));
    moves.extend([
        Move::Choose(dice.rest().to_vec()),
        pause_after,
        Move::Apply(Command::Traffic(Arc::new(TrafficLevel::Off.into()))),
    ]);
    moves
}

impl Family {
    fn any(dice: &mut Dice<'_>) -> Self {
        match dice.below(16) {
            0..=3 => Self::System(dice.pick(&SYSTEMS)),
            4..=8 => Self::Leaderless,
            9 => Self::Regions(None, RegionFaults::All),
            _ => Self::any_with_log(dice),
        }
    }

    fn any_with_log(dice: &mut Dice<'_>) -> Self {
        match dice.below(10) {
            0..=4 => Self::ReplicaSet(dice.pick(&FailoverKind::ALL)),
            5..=7 => Self::Sql(sql::ANY_CLUSTER, SqlFaults::All),
            8 => Self::Chain,
            _ => Self::Regions(Some(dice.pick(&ReadConsistency::ALL)), RegionFaults::All),
        }
    }

    fn any_cluster(self, dice: &mut Dice<'_>) -> Scenario {
        match self {
            Self::Leaderless => any_leaderless_cluster(dice),
            Self::ReplicaSet(kind) => replica_set::any_cluster(dice, kind),
            Self::Regions(level, _) => regions::any_cluster(dice, level),
            Self::Sql(sections, _) => sql::any_cluster(dice, sections),
            Self::Chain => chain::any_cluster(dice),
            Self::System(system) => systems::cluster(system),
        }
    }

    fn any_cached_cluster(self, dice: &mut Dice<'_>) -> Scenario {
        let store = self.any_cluster(dice);
        cache::with_any_cache(dice, store)
    }

    /// Returns the first commands of a run whose preset leaves the network at its default.
    fn any_links(self, dice: &mut Dice<'_>) -> Vec<Command> {
        match self {
            Self::Leaderless | Self::Sql(..) | Self::Chain => Vec::new(),
            Self::ReplicaSet(_) => replica_set::any_links(dice),
            Self::Regions(..) => {
                let delay = any_delay(dice);
                network::any_links(dice, delay)
            }
            Self::System(_) => systems::any_links(dice),
        }
    }

    /// Returns the moves of one turn. A write may use `number` as a value that no other write has.
    fn any_moves(self, dice: &mut Dice<'_>, scenario: &Scenario, number: i64) -> Vec<Move> {
        match self {
            Self::Leaderless => vec![any_move(dice, scenario)],
            Self::ReplicaSet(kind) => replica_set::any_moves(dice, scenario, kind, number),
            Self::Regions(_, faults) => regions::any_moves(dice, scenario, faults, number),
            Self::Sql(_, faults) => sql::any_moves(dice, scenario, faults, number),
            Self::Chain => chain::any_moves(dice, scenario, number),
            Self::System(_) => systems::any_moves(dice, scenario, number),
        }
    }
}
