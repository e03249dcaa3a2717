//! A law of the screen is a named function of a moment.

use super::moment::Moment;

/// The result of a check. An error says what is wrong.
pub(crate) type LawResult = Result<(), String>;

pub(crate) fn require(holds: bool, why: impl FnOnce() -> String) -> LawResult {
    if holds { Ok(()) } else { Err(why()) }
}

#[derive(Clone, Copy)]
pub(crate) struct Law {
    /// The claim, as a sentence.
    pub(super) name: &'static str,
    /// Returns true if the moment has the situation that the law is about.
    pub(super) applies: fn(&Moment) -> bool,
    pub(super) check: fn(&Moment) -> LawResult,
    /// The number of moments of the fixed stories to which the law must apply.
    pub(super) minimum: usize,
}

impl Law {
    pub(crate) const fn always(name: &'static str, check: fn(&Moment) -> LawResult) -> Self {
        Self::when(name, |_| true, check)
    }

    pub(crate) const fn when(
        name: &'static str,
        applies: fn(&Moment) -> bool,
        check: fn(&Moment) -> LawResult,
    ) -> Self {
        Self {
            name,
            applies,
            check,
            minimum: 10,
        }
    }

    /// Replaces the usual minimum of ten moments, for a situation that is rare.
    pub(crate) const fn at_least(self, minimum: usize) -> Self {
        Self { minimum, ..self }
    }
}
