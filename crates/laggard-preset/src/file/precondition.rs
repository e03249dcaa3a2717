//! `if_version`: the version that a conditional write expects.

use laggard_sim::{WriteId, action::WritePrecondition};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error as _};

use super::either::schema;

/// Which version a key must still have: any precondition but [`WritePrecondition::Absent`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct VersionPrecondition(pub(crate) WritePrecondition);

impl VersionPrecondition {
    pub(crate) fn parse(text: &str) -> Option<Self> {
        if text == "last" {
            return Some(Self(WritePrecondition::LastRead));
        }
        let number = text.strip_prefix('w')?.parse().ok()?;
        Some(Self(WritePrecondition::Version(WriteId(number))))
    }

    /// Wraps `precondition`. Returns `None` for [`WritePrecondition::Absent`], which names no
    /// version.
    pub fn of(precondition: WritePrecondition) -> Option<Self> {
        (precondition != WritePrecondition::Absent).then_some(Self(precondition))
    }
}

impl<'de> Deserialize<'de> for VersionPrecondition {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Self::parse(&String::deserialize(deserializer)?)
            .ok_or_else(|| D::Error::custom("expected a version"))
    }
}

impl Serialize for VersionPrecondition {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let WritePrecondition::Version(write) = self.0 else {
            return serializer.serialize_str("last");
        };
        serializer.collect_str(&write)
    }
}

schema!(VersionPrecondition, "VersionPrecondition", _generator => {
    "description": "Which version a key must still have.",
    "pattern": "^(last|w[0-9]+)$",
    "type": "string",
    "x-unit": "version",
});
