//! Turns a list of drawn numbers into choices.

use laggard_sim::{NodeId, scenario::Scenario};

/// A source of random choices that reads a list of drawn numbers in order. After the end of the
/// list, every draw is 0.
pub struct Dice<'a> {
    draws: &'a [u16],
    next: usize,
}

impl<'a> Dice<'a> {
    /// Starts at the first of `draws`.
    pub fn new(draws: &'a [u16]) -> Self {
        Self { draws, next: 0 }
    }

    /// Returns a number in `0..bound`, or 0 if `bound` is 0.
    pub fn below(&mut self, bound: usize) -> usize {
        let draw = self.draws.get(self.next).copied().unwrap_or(0);
        self.next += 1;
        usize::from(draw) % bound.max(1)
    }

    /// Returns the numbers that have not been read yet.
    pub(super) fn rest(&self) -> &'a [u16] {
        self.draws.get(self.next..).unwrap_or_default()
    }

    pub(super) fn below_u64(&mut self, bound: u64) -> u64 {
        self.below(usize::try_from(bound).expect("a small bound")) as u64
    }

    /// Returns true with a probability of 1 in `chances`.
    pub fn one_in(&mut self, chances: usize) -> bool {
        self.below(chances) == chances - 1
    }

    /// Returns one of `choices`, which must not be empty.
    pub fn pick<T: Clone>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len())].clone()
    }

    pub(super) fn small(&mut self, bound: u16) -> u16 {
        u16::try_from(self.below(usize::from(bound))).expect("below a u16")
    }

    /// Returns a positive or negative number whose magnitude is below `bound`.
    pub(super) fn signed(&mut self, bound: u64) -> i64 {
        let size = i64::try_from(self.below_u64(bound)).expect("a small number");
        if self.one_in(2) { -size } else { size }
    }
}

/// Returns a random replica.
pub fn node(dice: &mut Dice<'_>, scenario: &Scenario) -> NodeId {
    NodeId::at(dice.below(scenario.replicas.len()))
}

/// Returns two different random replicas.
pub(super) fn two_nodes(dice: &mut Dice<'_>, scenario: &Scenario) -> (NodeId, NodeId) {
    let first = node(dice, scenario);
    let step = 1 + dice.below(scenario.replicas.len() - 1);
    (
        first,
        NodeId::at((first.index() + step) % scenario.replicas.len()),
    )
}
