//! Makes text that was saved on any platform look the same to our parsers.
//!
//! Editors and shells on Windows may begin a file with a byte order mark, end its lines with CRLF,
//! or write UTF-16. Everything that reads the user's text passes it through [`normalize`] first.

use std::{borrow::Cow, error::Error, fmt};

const UTF8_MARK: &[u8] = "\u{feff}".as_bytes();
const UTF16_MARKS: [&[u8]; 2] = [b"\xff\xfe", b"\xfe\xff"];

/// The reason why some bytes cannot be read as text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EncodingError {
    /// The bytes begin with a byte order mark of UTF-16.
    Utf16,
    /// The bytes are not valid UTF-8.
    NotUtf8,
}

impl EncodingError {
    /// What the user can do about any of these errors.
    pub const HELP: &str = "save it as UTF-8";

    /// Returns what the input is, in words that can follow "it is".
    pub fn input_kind(self) -> &'static str {
        match self {
            Self::Utf16 => "UTF-16 text",
            Self::NotUtf8 => "not UTF-8 text",
        }
    }
}

impl fmt::Display for EncodingError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "it is {}; {}", self.input_kind(), Self::HELP)
    }
}

impl Error for EncodingError {}

/// Removes the byte order mark, and the carriage return at the end of each line. `bytes` may be a
/// whole file or a single line.
///
/// The result need not be valid UTF-8, so a parser can tolerate a bad byte or report its position.
///
/// # Errors
///
/// Fails if the text is UTF-16.
pub fn normalize(bytes: &[u8]) -> Result<Cow<'_, [u8]>, EncodingError> {
    if UTF16_MARKS.iter().any(|mark| bytes.starts_with(mark)) {
        return Err(EncodingError::Utf16);
    }
    let bytes = bytes.strip_prefix(UTF8_MARK).unwrap_or(bytes);
    if !bytes.contains(&b'\r') {
        return Ok(bytes.into());
    }
    let mut plain = Vec::with_capacity(bytes.len());
    for line in bytes.split(|byte| *byte == b'\n') {
        plain.extend_from_slice(line.strip_suffix(b"\r").unwrap_or(line));
        plain.push(b'\n');
    }
    // No line feed followed the last piece.
    plain.pop();
    Ok(plain.into())
}

/// Returns the result of [`normalize`] as a string.
///
/// # Errors
///
/// Fails if the text is not UTF-8.
pub fn decode(bytes: &[u8]) -> Result<String, EncodingError> {
    String::from_utf8(normalize(bytes)?.into_owned()).map_err(|_| EncodingError::NotUtf8)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_mark_and_the_ends_of_lines_change() {
        for text in ["", "\n", "a", "a\n\nb\n", "a\rb\né\u{feff}"] {
            let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
            assert_eq!(decode(text.as_bytes()).as_deref(), Ok(text));
            assert_eq!(decode(windows.as_bytes()).as_deref(), Ok(text));
        }
    }

    #[test]
    fn other_encodings_are_refused() {
        assert_eq!(decode(b"\xff\xfea\0"), Err(EncodingError::Utf16));
        assert_eq!(decode(b"\xfe\xff\0a"), Err(EncodingError::Utf16));
        assert_eq!(decode(b"caf\xe9"), Err(EncodingError::NotUtf8));
    }
}
