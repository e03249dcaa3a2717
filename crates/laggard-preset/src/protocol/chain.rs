//! The section `chain` of a preset.

use laggard_sim::{
    SimDuration,
    action::{ChainPolicy, ErrorText, Protocol},
};
use serde::Deserialize;

use crate::{
    document::PathRef,
    resolve::{PresetResolver, ProtocolConfig},
};

/// Chain replication (van Renesse and Schneider, 2004). The chain has the replicas in the order in
/// which they are listed.
///
/// A master decides which replicas are in the chain. The master watches all replicas and is never
/// isolated itself. It removes a replica that crashes or freezes, and adds it at the end of the
/// chain when it returns. A replica that is only partitioned from its neighbour stays in the chain,
/// and writes wait until the partition heals.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Chain"))]
#[serde(deny_unknown_fields)]
pub struct ChainConfig {
    /// How long a replica must be silent before the master removes it from the chain. Default: 2s.
    pub timeout: Option<SimDuration>,
    /// How long a client waits for its answer. After a timeout, the client does not know whether
    /// its write took effect. Default: 2s.
    pub client_timeout: Option<SimDuration>,
}

impl ProtocolConfig for ChainConfig {
    fn apply_to(&self, resolver: &mut PresetResolver, at: PathRef) -> Option<ErrorText> {
        let timeout = self.timeout.unwrap_or(ChainPolicy::default().timeout);
        let timeout = resolver.period(timeout, "a timeout", &at.key("timeout"));
        resolver.settings.protocol = Protocol::Chain(ChainPolicy { timeout });
        if let Some(timeout) = self.client_timeout {
            resolver.settings.timeout =
                resolver.nonzero_span(timeout, "a timeout", &at.key("client_timeout"));
        }
        let help = "remove it: the head puts all writes in one order, so none conflict";
        Some(("writes are never concurrent in a chain", help))
    }
}
