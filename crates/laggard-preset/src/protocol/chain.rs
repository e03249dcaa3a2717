//! The section `chain` of a preset. It is deserialized directly into the simulation's policy.

pub(crate) use laggard_sim::action::ChainPolicy;
use laggard_sim::action::{ErrorText, Protocol};

use crate::{
    document::PathRef,
    resolve::{PresetResolver, ProtocolConfig},
};

impl ProtocolConfig for ChainPolicy {
    fn apply_to(&self, resolver: &mut PresetResolver, at: PathRef) -> Option<ErrorText> {
        let timeout = resolver.period(self.timeout, "a timeout", &at.key("timeout"));
        resolver.settings.protocol = Protocol::Chain(Self { timeout });
        let help = "remove it: the head puts all writes in one order, so none conflict";
        Some(("writes are never concurrent in a chain", help))
    }
}
