//! The units in which a file may state its latencies.

use thiserror::Error;

use crate::file::LatencyUnit;

/// A unit in which a file may state its latencies.
#[derive(Clone, Copy)]
pub(super) struct UnitInfo {
    pub(super) unit: LatencyUnit,
    pub(super) symbol: &'static str,
    /// The length of the unit in nanoseconds.
    pub(super) nanos: f64,
}

pub(super) const UNITS: [UnitInfo; 4] = [
    UnitInfo {
        unit: LatencyUnit::Ns,
        symbol: "ns",
        nanos: 1.0,
    },
    UnitInfo {
        unit: LatencyUnit::Us,
        symbol: "us",
        nanos: 1e3,
    },
    UnitInfo {
        unit: LatencyUnit::Ms,
        symbol: "ms",
        nanos: 1e6,
    },
    UnitInfo {
        unit: LatencyUnit::S,
        symbol: "s",
        nanos: 1e9,
    },
];

/// The error of [`parse_unit`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
#[error("the unit must be ns, us, ms or s")]
pub struct UnknownUnit;

/// Parses `ns`, `us`, `ms` or `s`, in any letter case.
///
/// # Errors
/// Fails for any other text.
pub fn parse_unit(symbol: &str) -> Result<LatencyUnit, UnknownUnit> {
    let symbol = &symbol.replace(['µ', 'μ'], "u");
    let info = UNITS
        .iter()
        .find(|info| info.symbol.eq_ignore_ascii_case(symbol));
    info.map(|info| info.unit).ok_or(UnknownUnit)
}
