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

    /// Returns the error for a quantity above the maximum `max`.
    pub(super) fn too_large(text: &str, max: &str) -> Self {
        Self::new(text, format!("is too large: the maximum is {max}"), None)
    }

    /// Returns advice on what to write instead, if there is any.
    pub fn help(&self) -> Option<String> {
        self.help.clone()
    }
}

/// A kind of quantity, with the words for its errors.
#[derive(Debug, Clone, Copy)]
pub(super) struct QuantityKind {
    pub(super) name: &'static str,
    pub(super) example: &'static str,
    /// The unit that the user most likely meant after a bare number.
    pub(super) usual_unit: &'static str,
    pub(super) units: &'static [&'static str],
}

impl QuantityKind {
    /// Returns the error for a text that is not a number followed by a unit.
    pub(super) fn malformed(self, text: &str) -> UnitError {
        let help = format!("write a number and its unit, such as `{}`", self.example);
        UnitError::new(text, format!("is not {}", self.name), Some(help))
    }

    /// Returns the error for a unit that this kind of quantity does not have.
    pub(super) fn unknown_unit(self, text: &str, unit: &str) -> UnitError {
        let help = match nearest(unit, self.units.iter().copied()) {
            Some(near) => format!("did you mean `{near}`?"),
            None => format!("the units are {}", self.units.join(", ")),
        };
        UnitError::new(text, format!("has the unknown unit `{unit}`"), Some(help))
    }
}
