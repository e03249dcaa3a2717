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

/// What a read returns or a replica holds: one value, several concurrently written values, or
/// nothing (`null`, if the key was never written or was deleted).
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
    "description": "A value (text or a whole number), a list of values written concurrently, or \
                    null if the key was never written or was deleted.",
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

/// The initial value of a key and its type, which cannot change. Exactly one type is required.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct TypedInitialValue {
    /// The initial value of a counter that any replica can increment and decrement, and that merges
    /// automatically (a PN-counter).
    pub counter: Option<u64>,
    /// The initial value of a counter that only grows and merges automatically (a G-counter).
    pub g_counter: Option<u64>,
    /// The initial elements of a set that merges automatically (an OR-set). If an add and a remove
    /// are concurrent, the add wins.
    pub set: Option<Vec<Literal>>,
    /// The initial value of a plain key that has a `policy` of its own.
    pub register: Option<Literal>,
    /// How concurrent writes are resolved. Used together with `register`. Default: the cluster's
    /// setting.
    pub policy: Option<ConflictResolution>,
    /// How the siblings of this key are versioned: with a dot and a context for each sibling, or
    /// with one vector for all. Used together with `policy`. Default: the cluster's setting.
    pub versions: Option<VersionVectorKind>,
}

/// The length of a pause. `None` stands for the default of one second.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
pub struct PauseDuration(pub Option<SimDuration>);

schema!(PauseDuration, "PauseDuration", generator => {
    "description": "A duration with its unit, or nothing for 1s.",
    "anyOf": [generator.subschema_for::<SimDuration>(), { "type": "null", "x-unit": "nothing" }],
});
