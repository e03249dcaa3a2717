//! Copies text to the user's clipboard with the escape sequence OSC 52, which also works over ssh.
//! The terminal does not confirm it. Many terminals ask their user first, and some refuse.

use base64::{Engine as _, engine::general_purpose::STANDARD};

/// The longest text that is copied, because terminals cut or drop longer texts.
const MAX_BYTES: usize = 65_536;

/// The reason why a text is not copied.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum CopyError {
    /// The text is empty.
    #[error("there is nothing to copy")]
    Empty,
    /// The text is longer than a terminal accepts.
    #[error("too long for a clipboard: {bytes} bytes, at most {MAX_BYTES}")]
    TooLong {
        /// The length of the text.
        bytes: usize,
    },
}

/// Returns the bytes that make the terminal copy `text`.
///
/// # Errors
///
/// Fails if `text` is empty, or longer than terminals accept.
pub fn copy_sequence(text: &str) -> Result<Vec<u8>, CopyError> {
    if text.is_empty() {
        return Err(CopyError::Empty);
    }
    if text.len() > MAX_BYTES {
        return Err(CopyError::TooLong { bytes: text.len() });
    }
    Ok([b"\x1b]52;c;", STANDARD.encode(text).as_bytes(), b"\x07"].concat())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_a_terminal_takes_is_sent() {
        assert_eq!(
            copy_sequence("foo").as_deref(),
            Ok(&b"\x1b]52;c;Zm9v\x07"[..])
        );
        assert!(copy_sequence("").is_err());
        assert!(copy_sequence(&"x".repeat(MAX_BYTES)).is_ok());
        assert!(copy_sequence(&"x".repeat(MAX_BYTES + 1)).is_err());
        // Escape sequences in the text must not reach the terminal.
        assert!(
            !copy_sequence("\x1b[2J")
                .expect("short")
                .windows(2)
                .skip(2)
                .any(|two| two == b"\x1b[")
        );
    }
}
