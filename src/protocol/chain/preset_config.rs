//! The section `chain` of a preset: it is the policy itself.

pub use crate::action::ChainPolicy;
use crate::{
    action::{ClusterSettings, Protocol},
    scenario::{
        path::PathRef,
        resolve::{ErrorText, PresetResolver, ProtocolConfig},
    },
};

impl ProtocolConfig for ChainPolicy {
    fn apply_to(&self, resolver: &mut PresetResolver, at: PathRef) -> Option<ErrorText> {
        let timeout = resolver.period(self.timeout, "a timeout", &at.key("timeout"));
        let protocol = Protocol::Chain(Self { timeout });
        resolver.settings = ClusterSettings { protocol, ..ClusterSettings::plain(resolver.replica_count()) };
        let help = "remove it: the head puts all writes in one order, so none conflict";
        Some(("in a chain nothing is concurrent", help))
    }
}
