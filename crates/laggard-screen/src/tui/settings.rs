//! Carries out the changes of settings that take more than one command. The table of settings is
//! [`laggard_preset::settings`].

mod restart;
mod traffic;

pub(super) use restart::{RestartPlan, fewest_replicas};
pub(super) use traffic::with_clients;

/// The direction in which a key moves a value along its scale.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum TurnDirection {
    Down,
    Up,
}

#[cfg(test)]
mod tests;
