//! Why a quantity was refused, in words for the person who wrote it.

use super::nearest;

/// An error in a quantity.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{text}` {complaint}")]
pub struct UnitError {
    /// The quantity as it was written.
    text: String,
    complaint: String,
    help: Option<String>,
}

impl UnitError {
    pub(super) fn new(text: &str, complaint: String, help: Option<String>) -> Self {
        Self {
            text: text.trim().to_owned(),
            complaint,
            help,
        }
    }

    /// More than the simulation can hold, or more than all.
    pub(super) fn too_large(text: &str, most: &str) -> Self {
        Self::new(text, format!("is too large: the maximum is {most}"), None)
    }

    /// The next thing to try.
    pub fn help(&self) -> Option<String> {
        self.help.clone()
    }
}

/// A kind of quantity, with the words for its errors.
#[derive(Debug, Clone, Copy)]
pub(super) struct QuantityKind {
    pub(super) name: &'static str,
    pub(super) example: &'static str,
    /// The unit that a bare number most likely lacks.
    pub(super) usual_unit: &'static str,
    pub(super) units: &'static [&'static str],
}

impl QuantityKind {
    /// Not a number followed by a unit.
    pub(super) fn malformed(self, text: &str) -> UnitError {
        let help = format!("write a number and its unit, such as `{}`", self.example);
        UnitError::new(text, format!("is not {}", self.name), Some(help))
    }

    /// A number followed by letters that name no unit of this quantity.
    pub(super) fn unknown_unit(self, text: &str, unit: &str) -> UnitError {
        let help = match nearest(unit, self.units.iter().copied()) {
            Some(near) => format!("did you mean `{near}`?"),
            None => format!("the units are {}", self.units.join(", ")),
        };
        UnitError::new(text, format!("has the unknown unit `{unit}`"), Some(help))
    }
}
