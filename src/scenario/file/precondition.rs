//! `if_version`: the version that a conditional write expects.

use serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error as _};

use super::either::schema;
use crate::{action::WritePrecondition, base::WriteId};

/// Which version a key must still have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum VersionPrecondition {
    /// The one that the client read or wrote last.
    Last,
    Write(WriteId),
}

impl VersionPrecondition {
    pub(crate) fn parse(text: &str) -> Option<Self> {
        if text == "last" {
            return Some(Self::Last);
        }
        Some(Self::Write(WriteId(text.strip_prefix('w')?.parse().ok()?)))
    }

    /// `None` for a precondition that names no version.
    pub fn of(precondition: WritePrecondition) -> Option<Self> {
        match precondition {
            WritePrecondition::Absent => None,
            WritePrecondition::LastRead => Some(Self::Last),
            WritePrecondition::Version(write) => Some(Self::Write(write)),
        }
    }
}

impl From<VersionPrecondition> for WritePrecondition {
    fn from(version: VersionPrecondition) -> Self {
        match version {
            VersionPrecondition::Last => Self::LastRead,
            VersionPrecondition::Write(write) => Self::Version(write),
        }
    }
}

impl<'de> Deserialize<'de> for VersionPrecondition {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Self::parse(&String::deserialize(deserializer)?).ok_or_else(|| D::Error::custom("expected a version"))
    }
}

impl Serialize for VersionPrecondition {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Last => serializer.serialize_str("last"),
            Self::Write(write) => serializer.serialize_str(&write.to_string()),
        }
    }
}

schema!(VersionPrecondition, "VersionPrecondition", _generator => {
    "description": "Which version a key must still have.",
    "pattern": "^(last|w[0-9]+)$",
    "type": "string",
    "x-unit": "version",
});
