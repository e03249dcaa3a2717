//! Makes text that was saved on any platform look the same to our parsers.
//!
//! Editors and shells on Windows may begin a file with a byte order mark, end its lines with CRLF,
//! or write UTF-16. Everything that reads the user's text gets it from this module.

use std::{borrow::Cow, error::Error, fmt};

/// Some bytes are not text in UTF-8, or in the encoding that their byte order mark names.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EncodingError {
    /// The text before the first byte that is not valid.
    pub before: String,
}

impl EncodingError {
    /// What the user can do about it.
    pub const HELP: &str = "save it as UTF-8";
}

impl fmt::Display for EncodingError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "it is not UTF-8 text; {}", Self::HELP)
    }
}

impl Error for EncodingError {}

/// Returns the text without its byte order mark, and without the carriage return at the end of each
/// line.
///
/// # Errors
///
/// Fails if a byte is not valid.
pub fn decode(bytes: &[u8]) -> Result<Cow<'_, str>, EncodingError> {
    match decode_and_check(bytes) {
        (text, false) => Ok(text),
        (text, true) => {
            let mut parts = text.split(char::REPLACEMENT_CHARACTER);
            let before = parts.next().unwrap_or_default().to_owned();
            Err(EncodingError { before })
        }
    }
}

/// Like [`decode`], for input whose words do not matter. An invalid byte becomes U+FFFD.
pub fn decode_lossy(bytes: &[u8]) -> Cow<'_, str> {
    decode_and_check(bytes).0
}

/// Returns the text, and true if a byte was not valid.
fn decode_and_check(bytes: &[u8]) -> (Cow<'_, str>, bool) {
    #[cfg(not(target_family = "wasm"))]
    let (text, _, has_errors) = encoding_rs::UTF_8.decode(bytes);
    // The library's tables would add 100 kB to the download of the web page.
    #[cfg(target_family = "wasm")]
    let (text, has_errors) = (
        String::from_utf8_lossy(bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes)),
        str::from_utf8(bytes).is_err(),
    );
    if !text.contains('\r') {
        return (text, has_errors);
    }
    // A single line may come without its line feed.
    let text = text.strip_suffix('\r').unwrap_or(&text);
    (text.replace("\r\n", "\n").into(), has_errors)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_mark_and_the_ends_of_lines_change() {
        for text in ["", "\n", "a", "a\n\nb\n", "a\rb\né\u{feff}😀"] {
            let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
            let [little, big] = [u16::to_le_bytes, u16::to_be_bytes].map(|to_bytes| {
                windows
                    .encode_utf16()
                    .flat_map(to_bytes)
                    .collect::<Vec<_>>()
            });
            for bytes in [text.as_bytes(), windows.as_bytes(), &little, &big] {
                assert_eq!(decode(bytes).as_deref(), Ok(text));
            }
        }
    }

    #[test]
    fn an_invalid_byte_is_refused_with_its_place() {
        let before = "a\ncaf".to_owned();
        assert_eq!(decode(b"a\r\ncaf\xe9 b"), Err(EncodingError { before }));
        assert_eq!(decode_lossy(b"caf\xe9"), "caf\u{fffd}");
    }
}
