//! Random words that other users of the machine cannot guess.

use std::{fmt, hint::black_box, io};

use rand::{TryRng as _, rngs::SysRng};

/// 96 random bits, written as hexadecimal digits. With more, the line that opens `psql` would not fit
/// into 80 columns.
#[derive(Clone)]
pub(crate) struct Secret(String);

impl Secret {
    pub(crate) fn new() -> io::Result<Self> {
        let mut bytes = [0; 16];
        SysRng
            .try_fill_bytes(&mut bytes[4..])
            .map_err(io::Error::other)?;
        Ok(Self(format!("{:024x}", u128::from_be_bytes(bytes))))
    }

    pub(crate) fn as_str(&self) -> &str {
        &self.0
    }

    /// Compares all bytes, so that the time taken does not reveal how many were right.
    pub(crate) fn matches(&self, guess: &[u8]) -> bool {
        let mut difference = 0;
        for (expected, given) in self.0.bytes().zip(guess) {
            difference |= black_box(expected ^ given);
        }
        difference == 0 && guess.len() == self.0.len()
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Secret")
    }
}
