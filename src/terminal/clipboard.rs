//! Text for the user's clipboard, over ssh too: the escape sequence OSC 52 asks the terminal to take it. The terminal does
//! not answer. Many ask their user first, some refuse.

use base64::{Engine as _, engine::general_purpose::STANDARD};

/// Terminals cut or drop longer texts.
const MAX_BYTES: usize = 65_536;

/// The bytes to write to the terminal.
///
/// # Errors
///
/// A sentence, where the text is empty or too long.
pub(crate) fn copy_sequence(text: &str) -> Result<Vec<u8>, String> {
    if text.is_empty() {
        return Err("there is nothing to copy".into());
    }
    if text.len() > MAX_BYTES {
        return Err(format!(
            "too long for a clipboard: {} bytes, at most {MAX_BYTES}",
            text.len()
        ));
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
        // Nothing of a text reaches the terminal as it is.
        assert!(
            !copy_sequence("\x1b[2J")
                .expect("short")
                .windows(2)
                .skip(2)
                .any(|two| two == b"\x1b[")
        );
    }
}
