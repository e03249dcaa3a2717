//! A level of the game.

use std::sync::Arc;

use laggard_sim::scenario::Scenario;

/// A level, and the name under which its progress is kept.
#[derive(Debug, Clone)]
pub struct NamedLevel {
    pub name: String,
    pub scenario: Arc<Scenario>,
}
