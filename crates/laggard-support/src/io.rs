//! Reads input of limited size, and describes I/O errors to the user.

use std::{
    io::{self, ErrorKind, Read},
    path::Path,
};

use crate::files::{is_pattern, open_input};

/// The advice for a wildcard in an argument that names a single file.
pub const ONE_FILE_HELP: &str = "name one file, without a wildcard";

/// Reads the file at `path`, or standard input if `path` is `-`.
///
/// It reads at most `limit + 1` bytes, so that the caller can tell that a file is too long.
///
/// # Errors
/// Fails if the file cannot be opened or read.
pub fn read_input(path: &Path, limit: usize) -> io::Result<Vec<u8>> {
    if path == Path::new("-") {
        read_limited(io::stdin(), limit)
    } else if is_pattern(path) {
        let message = format!("there is no such file; {ONE_FILE_HELP}");
        Err(io::Error::new(ErrorKind::NotFound, message))
    } else if path.is_dir() {
        let message = "it is a directory; name one of its files";
        Err(io::Error::new(ErrorKind::IsADirectory, message))
    } else {
        read_limited(open_input(path)?, limit)
    }
}

/// Reads `source` to its end, but at most one byte beyond `limit`.
///
/// # Errors
/// Fails if `source` cannot be read.
pub fn read_limited(source: impl Read, limit: usize) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    source.take(limit as u64 + 1).read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// Returns a short description of `error`, with plain wording for a full disk and similar limits.
pub fn describe_io_error(error: &io::Error) -> String {
    match error.kind() {
        ErrorKind::StorageFull => "the disk is full".into(),
        ErrorKind::QuotaExceeded => "disk quota exceeded".into(),
        ErrorKind::FileTooLarge => "file size limit reached".into(),
        _ => error.to_string(),
    }
}
