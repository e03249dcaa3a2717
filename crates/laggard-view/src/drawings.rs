//! The data behind the drawings that a script can ask for with `show`.
//!
//! ```text
//! merge      the latest merge of two states of a key
//! rounds     the rounds of gossip in this cluster and in others
//! exchange   the messages of the next exchange of anti-entropy
//! ```

mod exchange;
mod merge;
mod rounds;

pub use exchange::Exchange;
pub use merge::Merge;
pub use rounds::Spread;

pub use crate::snapshot::gossip_scaling::ClusterRounds;
