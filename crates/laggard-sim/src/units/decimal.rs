//! A decimal number as it was written: digits, not a float.

use super::{QuantityKind, UnitError};

/// A unit's name and how many of the smallest unit it holds.
pub(super) type UnitScale = (&'static str, u64);

/// Longer fractions are too fine for every unit.
const MAX_FRACTION_DIGITS: usize = 24;

/// `[+-]digits[.digits] unit`, taken apart.
#[derive(Debug)]
pub(super) struct Decimal<'a> {
    quantity: QuantityKind,
    text: &'a str,
    /// Without leading zeros.
    whole: &'a str,
    /// Without trailing zeros.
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

    /// The factor of this number's unit. Zero needs no unit.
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

    /// The exact number in the smallest of the `units`, without its sign, up to `max`. Errors name `most` as the maximum and
    /// `finest` as the smallest step.
    pub(super) fn to_integer<T: TryFrom<u128> + Ord + Copy>(
        &self,
        units: &[UnitScale],
        (max, most): (T, &str),
        finest: &str,
    ) -> Result<T, UnitError> {
        let factor = u128::from(self.factor(units)?);
        let too_large = || UnitError::too_large(self.text, most);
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
            .and_then(|it| it.checked_mul(factor))
            .ok_or_else(too_large)?;
        if product % denominator != 0 {
            return Err(too_fine());
        }
        T::try_from(product / denominator)
            .ok()
            .filter(|number| *number <= max)
            .ok_or_else(too_large)
    }

    /// All digits as one number; `None` if they are too many.
    pub(super) fn numerator(&self) -> Option<u128> {
        let mut digits = self.whole.bytes().chain(self.fraction.bytes());
        digits.try_fold(0_u128, |sum, digit| {
            sum.checked_mul(10)?.checked_add(u128::from(digit - b'0'))
        })
    }

    /// A power of ten; `None` if the fraction is too long.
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

/// `value` counted in `unit`s, as a decimal, if its digits end and it is at least one unit.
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
    // A power-of-ten-smooth unit ends within this many digits, every other never does.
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

/// The shortest of the decimals `value` has in `units`; of equals, the one listed first.
pub(super) fn shortest(value: u64, units: &[UnitScale]) -> String {
    let literals = units
        .iter()
        .filter_map(|(name, factor)| Some(in_unit(value, *factor)? + name));
    // Zero is less than every unit, and needs none.
    literals
        .min_by_key(String::len)
        .unwrap_or_else(|| value.to_string())
}
