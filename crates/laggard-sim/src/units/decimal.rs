//! A decimal number as it was written: digits, not a float.

use super::{QuantityKind, UnitError};

/// A unit's name and how many of the smallest unit it holds.
pub(super) type UnitScale = (&'static str, u64);

/// The most digits after the decimal point. A longer fraction is more precise than any unit can
/// hold.
const MAX_FRACTION_DIGITS: usize = 24;

/// The parts of a text of the form `[+-]digits[.digits] unit`.
#[derive(Debug)]
pub(super) struct Decimal<'a> {
    quantity: QuantityKind,
    text: &'a str,
    /// The digits before the point, without leading zeros.
    whole: &'a str,
    /// The digits after the point, without trailing zeros.
    fraction: &'a str,
    pub(super) unit: &'a str,
}

impl<'a> Decimal<'a> {
    /// Takes `text` apart; refuses what does not begin with a number.
    pub(super) fn parse(quantity: QuantityKind, text: &'a str) -> Result<Self, UnitError> {
        let text = text.trim();
        let (whole, rest) = digits(text.strip_prefix(['+', '-']).unwrap_or(text));
        let (fraction, unit) = rest.strip_prefix('.').map_or(("0", rest), digits);
        if whole.is_empty() || fraction.is_empty() {
            return Err(quantity.malformed(text));
        }
        let whole = whole.trim_start_matches('0');
        let fraction = fraction.trim_end_matches('0');
        Ok(Self {
            quantity,
            text,
            whole,
            fraction,
            unit: unit.trim_start(),
        })
    }

    /// Refuses a number below zero; `-0` passes.
    pub(super) fn not_negative(self) -> Result<Self, UnitError> {
        if self.is_negative() {
            let complaint = format!("is negative, and {} cannot be", self.quantity.name);
            let help = format!("write `{}`", self.text.trim_start_matches('-'));
            return Err(UnitError::new(self.text, complaint, Some(help)));
        }
        Ok(self)
    }

    pub(super) fn is_negative(&self) -> bool {
        self.text.starts_with('-') && !self.is_zero()
    }

    pub(super) const fn is_zero(&self) -> bool {
        self.whole.is_empty() && self.fraction.is_empty()
    }

    /// Returns the factor of this number's unit. Zero needs no unit.
    fn factor(&self, units: &[UnitScale]) -> Result<u64, UnitError> {
        match units.iter().find(|(name, _)| *name == self.unit) {
            Some((_, factor)) => Ok(*factor),
            None if self.unit.is_empty() && self.is_zero() => Ok(1),
            None if self.unit.is_empty() => Err(self.missing_unit()),
            None if self.unit.chars().all(|c| c.is_alphabetic() || c == '%') => {
                Err(self.quantity.unknown_unit(self.text, self.unit))
            }
            None => Err(self.quantity.malformed(self.text)),
        }
    }

    /// Returns the exact number in the smallest of the `units`, without its sign. It may be at most
    /// `max`. For error messages, `max_text` spells that maximum and `finest` the smallest step.
    pub(super) fn to_integer<T: TryFrom<u128> + Ord + Copy>(
        &self,
        units: &[UnitScale],
        max: T,
        max_text: &str,
        finest: &str,
    ) -> Result<T, UnitError> {
        let factor = u128::from(self.factor(units)?);
        let too_large = || UnitError::too_large(self.text, max_text);
        let too_fine = || {
            UnitError::new(
                self.text,
                format!("is too fine: {finest} is the smallest difference"),
                None,
            )
        };
        let denominator = self.denominator().ok_or_else(too_fine)?;
        let product = self
            .numerator()
            .and_then(|digits| digits.checked_mul(factor))
            .ok_or_else(too_large)?;
        if product % denominator != 0 {
            return Err(too_fine());
        }
        T::try_from(product / denominator)
            .ok()
            .filter(|number| *number <= max)
            .ok_or_else(too_large)
    }

    /// Returns all digits as one number, or `None` if that overflows.
    pub(super) fn numerator(&self) -> Option<u128> {
        let mut digits = self.whole.bytes().chain(self.fraction.bytes());
        digits.try_fold(0_u128, |sum, digit| {
            sum.checked_mul(10)?.checked_add(u128::from(digit - b'0'))
        })
    }

    /// Returns the power of ten that divides the numerator, or `None` if the fraction is too long.
    pub(super) fn denominator(&self) -> Option<u128> {
        (self.fraction.len() <= MAX_FRACTION_DIGITS)
            .then(|| self.fraction.bytes().map(|_| 10_u128).product())
    }

    pub(super) fn missing_unit(&self) -> UnitError {
        let help = format!(
            "write `{}{}` if you mean that",
            self.text, self.quantity.usual_unit
        );
        UnitError::new(self.text, "has no unit".to_owned(), Some(help))
    }
}

fn digits(text: &str) -> (&str, &str) {
    text.split_at(
        text.find(|c: char| !c.is_ascii_digit())
            .unwrap_or(text.len()),
    )
}

/// Writes `value / unit` as a decimal. Returns `None` if it is below 1 or its digits never end.
pub(super) fn in_unit(value: u64, unit: u64) -> Option<String> {
    if value < unit {
        return None;
    }
    let whole = value / unit;
    let mut rest = u128::from(value % unit);
    let mut text = whole.to_string();
    if rest > 0 {
        text.push('.');
    }
    // If the decimal expansion is finite, it has at most `MAX_FRACTION_DIGITS` digits after the
    // point.
    for _ in 0..MAX_FRACTION_DIGITS {
        if rest == 0 {
            return Some(text);
        }
        rest *= 10;
        text.push(char::from(
            b'0' + u8::try_from(rest / u128::from(unit)).unwrap_or(0),
        ));
        rest %= u128::from(unit);
    }
    None
}

/// Writes `value` in whichever of the `units` gives the shortest text. The earlier unit wins a tie.
pub(super) fn shortest(value: u64, units: &[UnitScale]) -> String {
    let literals = units
        .iter()
        .filter_map(|(name, factor)| Some(in_unit(value, *factor)? + name));
    // Zero is smaller than every unit, so it is written without one.
    literals
        .min_by_key(String::len)
        .unwrap_or_else(|| value.to_string())
}
