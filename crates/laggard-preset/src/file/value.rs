//! The values that keys hold at the start, that steps write, and that conditions expect.

use laggard_sim::{SimDuration, data::ConflictResolution};
use serde::{Deserialize, Deserializer, Serialize};

use super::{
    either::{ValueByKind, either, schema},
    settings::VersionVectorKind,
};

/// What a key holds: text or a whole number.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize)]
#[serde(untagged)]
pub enum Literal {
    /// Text; a number in quotes is text, too.
    Text(String),
    /// A whole number.
    Number(i64),
}

schema!(Literal, "Value", _generator => {
    "description": "What a key holds: text or a whole number.",
    "type": ["string", "integer"],
    "x-unit": "value",
});

/// What a read gives or a replica holds: a value, several that were written at the same time, or nothing (`null`:
/// never written, or deleted).
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(untagged)]
pub enum ExpectedValues {
    /// No value.
    Nothing,
    /// A value.
    Value(Literal),
    /// Siblings, in any order.
    Several(Vec<Literal>),
}

/// Deserializes an optional field so that an explicit `null` is a value, and only a missing field
/// is `None`.
pub(super) fn present<'de, D: Deserializer<'de>, T: Deserialize<'de>>(
    value: D,
) -> Result<Option<T>, D::Error> {
    T::deserialize(value).map(Some)
}

impl<'de> Deserialize<'de> for ExpectedValues {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Option::deserialize(deserializer).map(|value| match value {
            None => Self::Nothing,
            Some(ValueByKind::Number(value) | ValueByKind::Text(value)) => Self::Value(value),
            Some(ValueByKind::List(values) | ValueByKind::Map(values)) => Self::Several(values),
        })
    }
}

schema!(ExpectedValues, "ExpectedValues", generator => {
    "description": "A value (text or a whole number), a list of values written at the same time, or null for no value: never written, or deleted.",
    "anyOf": [
        { "type": ["string", "integer", "null"], "x-unit": "outcome" },
        { "type": "array", "items": generator.subschema_for::<Literal>() },
    ],
});

either! {
    /// What a key holds at the start: text or a whole number; or a counter, a set or a register, such as {set: [book,
    /// pen]}.
    #[derive(Debug, Clone, PartialEq, Eq)]
    pub enum InitialValue {
        /// A plain value.
        Number | Text => Plain(Literal),
        /// A counter, a set, or a register with its own conflict policy.
        List | Map => OfKind(Box<TypedInitialValue>),
    }
}

/// The initial value of a key and its permanent kind. Exactly one kind is required.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct TypedInitialValue {
    /// A counter that can be incremented and decremented on any replica and merges by itself (a PN-counter); it starts at
    /// this.
    pub counter: Option<u64>,
    /// A counter that only grows and merges by itself (a G-counter); it starts at this.
    pub g_counter: Option<u64>,
    /// A set that merges by itself (an OR-set): of an add and a remove at the same time, the add wins. It starts with
    /// these elements.
    pub set: Option<Vec<Literal>>,
    /// A plain value with a `policy` of its own; it starts with this.
    pub register: Option<Literal>,
    /// How values written at the same time are resolved. Stands beside `register`. Default: as in the cluster.
    pub policy: Option<ConflictResolution>,
    /// The versions of its siblings: a dot and a context for each, or one vector for all. Stands beside `policy`. Default: as
    /// in the cluster.
    pub versions: Option<VersionVectorKind>,
}

/// The length of a pause. `None` stands for the default of one second.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
pub struct PauseDuration(pub Option<SimDuration>);

schema!(PauseDuration, "PauseDuration", generator => {
    "description": "A span of time with its unit, or nothing for 1s.",
    "anyOf": [generator.subschema_for::<SimDuration>(), { "type": "null", "x-unit": "nothing" }],
});
