//! The words for what orders the writes of a protocol.

use laggard_sim::action::Protocol;

/// Returns a clause that says what decides which of two writes survives a rollback.
pub(crate) fn write_order_text(protocol: &Protocol) -> &'static str {
    match protocol {
        Protocol::Leaderless(_) => "the order decides",
        Protocol::Primary(policy) if policy.regions.is_some() => "the log decides",
        Protocol::Primary(_) | Protocol::Sql(_) => "the primary's log decides",
        Protocol::Chain(_) => "the chain's order decides",
        Protocol::Program(_) => "the program decides",
    }
}

/// Returns the words for the replicas that never had a write which is rolled back.
pub(crate) fn rollback_source_text(protocol: &Protocol) -> &'static str {
    match protocol {
        Protocol::Leaderless(_) | Protocol::Program(_) => "nobody else",
        Protocol::Primary(_) | Protocol::Sql(_) => "its primary",
        Protocol::Chain(_) => "the chain",
    }
}
