//! Splits Rust code into tokens. It must never mistake the text of a comment or a string for code.
//!
//! A full parser is not used, because `syn` is compiled only for macros. A test that depended on it
//! would compile it a second time.

/// Returns the words and the punctuation of `code`, without comments and quoted literals. `::` is one
/// token, and so is each other sign.
pub(super) fn tokenize(code: &str) -> Vec<&str> {
    let bytes = code.as_bytes();
    let mut tokens = Vec::new();
    let mut start = 0;
    while start < bytes.len() {
        if matches!(bytes[start], b' ' | b'\t' | b'\r' | b'\n') {
            start += 1;
            continue;
        }
        let rest = &code[start..];
        if let Some(length) = comment_or_literal_length(rest) {
            start += length;
            continue;
        }
        let length = match rest.as_bytes() {
            [b':', b':', ..] => 2,
            other => word_length(other).max(1),
        };
        tokens.push(&rest[..length]);
        start += length;
    }
    tokens
}

/// Returns true for a name, a keyword or a number.
pub(super) fn is_word(token: &str) -> bool {
    word_length(token.as_bytes()) > 0
}

fn word_length(bytes: &[u8]) -> usize {
    let mut length = 0;
    while length < bytes.len()
        && matches!(bytes[length], b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'_' | 0x80..)
    {
        length += 1;
    }
    length
}

/// Returns the length in bytes of the comment, string or character with which `code` begins.
fn comment_or_literal_length(code: &str) -> Option<usize> {
    match code.as_bytes() {
        [b'/', b'/', ..] => Some(code.find('\n').unwrap_or(code.len())),
        [b'/', b'*', ..] => Some(code.find("*/")? + "*/".len()),
        [b'r', b'"' | b'#', ..] | [b'b' | b'c', b'r', b'"' | b'#', ..] => raw_string_length(code),
        [b'"', ..] | [b'\'', b'\\', ..] => Some(quoted_length(code.as_bytes())),
        // A lifetime has no closing quote.
        [b'\'', ..] if code.chars().nth(2) == Some('\'') => Some(quoted_length(code.as_bytes())),
        _ => None,
    }
}

/// Returns the length of a literal that ends with the same quote as it begins with.
fn quoted_length(bytes: &[u8]) -> usize {
    let mut end = 1;
    while bytes[end] != bytes[0] {
        end += if bytes[end] == b'\\' { 2 } else { 1 };
    }
    end + 1
}

/// Returns `None` if `code` begins with a raw identifier, such as `r#type`.
fn raw_string_length(code: &str) -> Option<usize> {
    let after_prefix = code.trim_start_matches(['b', 'c', 'r']);
    let after_hashes = after_prefix.trim_start_matches('#');
    let closing = format!("\"{}", "#".repeat(after_prefix.len() - after_hashes.len()));
    let (_, after_string) = after_hashes.strip_prefix('"')?.split_once(&closing)?;
    Some(code.len() - after_string.len())
}

#[test]
fn comments_and_literals_have_no_tokens() {
    let code = r##"a::b // c
        /* d */ "e\"f" r#"g"h"# '"' '\'' '►' &'i j"##;
    assert_eq!(tokenize(code), ["a", "::", "b", "&", "'", "i", "j"]);
}
