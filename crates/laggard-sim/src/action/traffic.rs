//! Traffic: a workload that a command starts, and that people can watch.

use serde::{Deserialize, Serialize};

use crate::{
    base::{ClientId, KeyId, SimDuration},
    data::Value,
};

/// Clients that read in turn, each at its own replica, and take turns at a rare write.
///
/// The writes are seconds apart, so they conflict only if a fault or a very slow link delays one
/// until the next.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Traffic {
    /// How often the clients read and write.
    pub level: TrafficLevel,
    /// The clients that take part. If the list is empty, all do.
    pub clients: Vec<ClientId>,
    /// The keys that they use. If the list is empty, they use all, including those added later.
    pub keys: Vec<KeyId>,
    /// The values that they write in turn. They write rising numbers if the list is empty, and to a
    /// key whose initial value is a number.
    pub values: Vec<Value>,
}

impl From<TrafficLevel> for Traffic {
    fn from(level: TrafficLevel) -> Self {
        Self {
            level,
            clients: Vec::new(),
            keys: Vec::new(),
            values: Vec::new(),
        }
    }
}

/// How often the clients read and write.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum TrafficLevel {
    /// No further operation begins.
    Off,
    /// One operation a second, with a write about every 8 s.
    Light,
    /// Twenty operations a second, with a write about every 4 s.
    Heavy,
}

/// The rates of a [`TrafficLevel`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TrafficPace {
    /// The mean time between two operations.
    pub interval: SimDuration,
    /// The least time between two writes.
    pub write_interval: SimDuration,
}

impl TrafficLevel {
    /// All levels in ascending order.
    pub const ALL: [Self; 3] = [Self::Off, Self::Light, Self::Heavy];

    /// Returns the word for the level in presets and on the screen.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Off => "off",
            Self::Light => "light",
            Self::Heavy => "heavy",
        }
    }

    /// Returns the rates, or `None` if the traffic is off.
    pub const fn pace(self) -> Option<TrafficPace> {
        match self {
            Self::Off => None,
            Self::Light => Some(TrafficPace {
                interval: SimDuration::secs(1),
                write_interval: SimDuration::secs(8),
            }),
            Self::Heavy => Some(TrafficPace {
                interval: SimDuration::millis(50),
                write_interval: SimDuration::secs(4),
            }),
        }
    }
}
