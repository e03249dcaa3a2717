//! Generators of random scenarios, commands and moves.
//!
//! Everything is built from lists of plain numbers, which proptest can shrink. The generators match
//! exhaustively on the enums that they cover, so a new variant fails to compile until it is
//! generated too.

mod command;
mod scenario;

use std::{cell::RefCell, env, fmt::Debug, ops::Div, sync::Arc};

pub(crate) use command::{any_command, any_move, any_value};
use laggard_run::{CommandSource, Timeline};
use laggard_sim::{
    Fact, NodeId, Probability, Seed, SimDuration, Simulation,
    action::{
        AntiEntropy, ClientOperation, Command, Durability, HealTarget, KeyOperation, NodeFault,
        ReplicationFactor, SettingChange, WorkloadSwitch,
    },
    net::{LinkChange, LinkSelector},
    scenario::Scenario,
};
use laggard_testkit::runs;
use proptest::{
    prelude::*,
    test_runner::{Config, RngSeed, TestCaseError, TestRunner},
};
pub(crate) use scenario::{any_delay, any_guest, any_scenario};

/// A source of random choices that reads a list of drawn numbers in order. After the end of the
/// list, every draw is 0.
pub(crate) struct Dice<'a> {
    draws: &'a [u16],
    next: usize,
}

impl<'a> Dice<'a> {
    pub(crate) fn new(draws: &'a [u16]) -> Self {
        Self { draws, next: 0 }
    }

    /// Returns a number in `0..bound`, or 0 if `bound` is 0.
    pub(crate) fn below(&mut self, bound: usize) -> usize {
        let draw = self.draws.get(self.next).copied().unwrap_or(0);
        self.next += 1;
        usize::from(draw) % bound.max(1)
    }

    fn below_u64(&mut self, bound: u64) -> u64 {
        self.below(usize::try_from(bound).expect("a small bound")) as u64
    }

    /// Returns true with a probability of 1 in `chances`.
    fn one_in(&mut self, chances: usize) -> bool {
        self.below(chances) == chances - 1
    }

    pub(crate) fn pick<T: Clone>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len())].clone()
    }

    fn small(&mut self, bound: u16) -> u16 {
        u16::try_from(self.below(usize::from(bound))).expect("below a u16")
    }

    /// Returns a positive or negative number whose magnitude is below `bound`.
    fn signed(&mut self, bound: u64) -> i64 {
        let size = i64::try_from(self.below_u64(bound)).expect("a small number");
        if self.one_in(2) { -size } else { size }
    }
}

/// One action of a test on a simulation.
#[derive(Debug, Clone)]
pub(crate) enum Move {
    /// Lets this much virtual time pass.
    Advance(SimDuration),
    /// Performs this many single events, so that a command can come between two events of one
    /// instant.
    Steps(u64),

    /// Applies a command, which may be refused.
    Apply(Command),
}

/// A complete test run: a scenario, a seed, and the moves to play.
#[derive(Clone)]
pub(crate) struct Plan {
    pub(crate) scenario: Scenario,
    pub(crate) seed: Seed,
    pub(crate) moves: Vec<Move>,
}

impl Debug for Plan {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let scenario = &self.scenario;
        writeln!(f, "{} replicas, {:?}", scenario.replicas.len(), self.seed)?;
        writeln!(
            f,
            "{:?}\n{:?}\n{:?}",
            scenario.settings, scenario.network, scenario.workload
        )?;
        let clocks: Vec<_> = scenario
            .replicas
            .iter()
            .map(|replica| (replica.skew, replica.drift))
            .collect();
        writeln!(
            f,
            "{clocks:?} {:?} {:?} {:?}",
            scenario.clients, scenario.keys, scenario.initial
        )?;
        self.moves
            .iter()
            .try_for_each(|step| writeln!(f, "  {step:?}"))
    }
}

/// Checks `property` on `cases` random plans with up to `moves` moves each. `seed` fixes the plans.
pub(crate) fn for_plans(
    cases: u32,
    seed: u64,
    moves: usize,
    property: impl FnMut(Plan) -> Result<(), TestCaseError>,
) {
    let draws = (
        prop::collection::vec(any::<u16>(), 112),
        prop::collection::vec(prop::collection::vec(any::<u16>(), 18), 0..=moves),
    );
    let plans = draws.prop_map(|(scenario, moves)| {
        let mut dice = Dice::new(&scenario);
        let seed = Seed(dice.below_u64(50_000));
        let scenario = any_scenario(&mut dice);
        let moves = moves
            .iter()
            .map(|draws| any_move(&mut Dice::new(draws), &scenario))
            .collect();
        Plan {
            scenario,
            seed,
            moves,
        }
    });
    for_draws(cases, seed, &plans, property);
}

/// Returns the value of `LAWS_SEED`, or 0 for the usual cases.
fn laws_seed() -> u64 {
    env::var("LAWS_SEED")
        .ok()
        .and_then(|seed| seed.parse().ok())
        .unwrap_or(0)
}

/// Returns how often the random plans must have hit a rare situation: `usual` for the default
/// cases, or the smaller `with_other_seed` if `LAWS_SEED` selects other cases.
pub(crate) fn min_coverage<N>(usual: N, with_other_seed: N) -> N {
    if laws_seed() == 0 {
        usual
    } else {
        with_other_seed
    }
}

/// Returns the number of cases to try: a sixth of `all` by default, and `all` with `RUNS=all`.
pub(crate) fn sampled(all: u32) -> u32 {
    runs(all.div_ceil(6), all)
}

/// Returns how often the random plans must have hit a situation, if a full run must hit it `all`
/// times. The default cases are few, so chance weighs more, and a twelfth is enough, but at least 1.
pub(crate) fn coverage<N: Div<Output = N> + From<u8> + Ord>(all: N) -> N {
    if env::var_os("RUNS").is_some() {
        all
    } else {
        (all / N::from(12)).max(N::from(1))
    }
}

/// Checks `property` on `cases` values of `strategy`. `seed` fixes the values.
///
/// The property may update counters. Shrinking calls it again, but only after it has failed.
pub(crate) fn for_draws<S: Strategy>(
    cases: u32,
    seed: u64,
    strategy: &S,
    property: impl FnMut(S::Value) -> Result<(), TestCaseError>,
) {
    let other = laws_seed();
    let config = Config {
        cases,
        rng_seed: RngSeed::Fixed(seed + other * 1000),
        failure_persistence: None,
        max_shrink_iters: 400,
        ..Config::default()
    };

    // The runner accepts only `Fn`.
    let property = RefCell::new(property);
    let result = TestRunner::new(config).run(strategy, |value| property.borrow_mut()(value));
    if let Err(failure) = result {
        panic!("{failure}");
    }
}

/// Returns a random replica.
pub(crate) fn node(dice: &mut Dice<'_>, scenario: &Scenario) -> NodeId {
    NodeId::at(dice.below(scenario.replicas.len()))
}

/// Returns two different random replicas.
fn two_nodes(dice: &mut Dice<'_>, scenario: &Scenario) -> (NodeId, NodeId) {
    let first = node(dice, scenario);
    let step = 1 + dice.below(scenario.replicas.len() - 1);
    (
        first,
        NodeId::at((first.index() + step) % scenario.replicas.len()),
    )
}

/// Plays the moves on a timeline. Refused commands are skipped.
pub(crate) fn play(timeline: &mut Timeline, moves: &[Move]) {
    for step in moves {
        play_move(timeline, step);
    }
}

/// Plays one move on a timeline, and asserts that a refused command takes no step.
pub(crate) fn play_move(timeline: &mut Timeline, step: &Move) {
    match step {
        Move::Advance(span) => {
            let until = timeline.position().time + *span;
            timeline.advance_to(until);
        }
        Move::Steps(count) => {
            let within = timeline.position().time + SimDuration::secs(5);
            for _ in 0..*count {
                timeline.step_within(within);
            }
        }
        Move::Apply(command) => {
            let before = timeline.simulation().position();
            let result = timeline.apply(command.clone(), CommandSource::Program);
            if result.is_err() {
                let after = timeline.simulation().position();
                assert_eq!(before, after, "a refused command took a step");
            }
        }
    }
}

/// Plays the plan on a new simulation. `after` receives the simulation and the new facts after
/// every step.
pub(crate) fn run(plan: &Plan, after: impl FnMut(&Simulation, &[Fact])) -> Simulation {
    let mut simulation = Simulation::new(Arc::new(plan.scenario.clone()), plan.seed);
    run_moves(&mut simulation, &plan.moves, after);
    simulation
}

/// Plays more moves on an existing simulation, like [`run`].
pub(crate) fn run_moves(
    simulation: &mut Simulation,
    moves: &[Move],
    mut after: impl FnMut(&Simulation, &[Fact]),
) {
    let mut facts = Vec::new();
    for step in moves {
        let (limit, count) = match step {
            Move::Advance(span) => (simulation.position().time + *span, u64::MAX),
            Move::Steps(count) => (simulation.position().time + SimDuration::secs(5), *count),
            Move::Apply(command) => {
                if simulation.apply(command, &mut facts).is_ok() {
                    after(simulation, &facts);
                    facts.clear();
                }
                continue;
            }
        };
        let mut left = count;
        while left > 0 && simulation.next_at().is_some_and(|at| at <= limit) {
            simulation.step(&mut facts);
            after(simulation, &facts);
            facts.clear();
            left -= 1;
        }

        if matches!(step, Move::Advance(_)) {
            simulation.advance_clock(limit);
        }
    }
}

/// Returns the plan changed so that replicas never lose data, which several of the laws in
/// `docs/rules.md#laws` assume. Writes go to a journal, tombstones are kept, and no disk is
/// destroyed.
pub(crate) fn durable(mut plan: Plan) -> Plan {
    if let Some(rules) = plan.scenario.settings.leaderless_mut() {
        rules.tombstones = None;
        rules.durability = Durability::Journal;
    }
    plan.moves
        .retain(|step| !matches!(step, Move::Apply(Command::Fault(NodeFault::Destroy, _))));
    plan
}

/// Returns the plan with exact clocks and without explicit timestamps.
///
/// Otherwise last-write-wins can drop a client's later write in favour of its earlier one, which no
/// session guarantee prevents (`docs/rules.md#session-guarantees`).
pub(crate) fn with_exact_clocks(mut plan: Plan) -> Plan {
    for replica in &mut plan.scenario.replicas {
        replica.skew = 0;
        replica.drift = 0;
    }
    plan.moves
        .retain(|step| !matches!(step, Move::Apply(Command::Skew { .. })));
    for step in &mut plan.moves {
        if let Move::Apply(Command::Submit(ClientOperation {
            action: KeyOperation::Write { stamp, .. },
            ..
        })) = step
        {
            *stamp = None;
        }
    }
    plan
}

/// Returns the plan with a copy of every key on every replica, and without changes of N.
pub(crate) fn fully_replicated(mut plan: Plan) -> Plan {
    let copies = u16::try_from(plan.scenario.replicas.len()).expect("a small number");
    plan.scenario
        .settings
        .set_copies(&ReplicationFactor::InAll(copies));
    plan.moves
        .retain(|step| !matches!(step, Move::Apply(Command::Set(SettingChange::Copies(_)))));
    plan
}

/// Returns moves that stop the workload, end all faults, set the loss of all links, and enable
/// `anti_entropy`.
pub(crate) fn quiesce_with_gossip(
    scenario: &Scenario,
    anti_entropy: AntiEntropy,
    loss: Probability,
) -> Vec<Move> {
    let mut commands = vec![
        Command::Workload(WorkloadSwitch::Stop),
        Command::Heal(HealTarget::All),
    ];
    for index in 0..scenario.replicas.len() {
        commands.push(Command::Fault(NodeFault::Restart, NodeId::at(index)));
        commands.push(Command::Fault(NodeFault::Thaw, NodeId::at(index)));
    }
    commands.push(Command::SetLink {
        scope: LinkSelector::All,
        change: LinkChange::Loss(loss),
    });
    commands.push(Command::Set(SettingChange::AntiEntropy(Some(anti_entropy))));
    commands.into_iter().map(Move::Apply).collect()
}
