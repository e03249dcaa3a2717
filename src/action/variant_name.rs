//! The names of enum variants, as serde writes them.

use serde::Serialize;

use super::{
    AdminTask, GuaranteeFallback, ReadConsistency, RoutingPolicy, SessionGuarantee,
    SessionMechanism,
};

/// The name of a variant without fields in presets, saved sessions and JSON.
pub(super) fn variant_name(value: &impl Serialize) -> &'static str {
    serde_variant::to_variant_name(value).expect("a value without contents")
}

/// Gives each enum a `name` method.
macro_rules! named {
    ($($word:ty),*) => {$(
        impl $word {
            /// As presets spell it.
            pub fn name(self) -> &'static str {
                variant_name(&self)
            }
        }
    )*};
}

named!(
    ReadConsistency,
    SessionGuarantee,
    SessionMechanism,
    RoutingPolicy,
    GuaranteeFallback,
    AdminTask
);
