//! Files for one user alone, input of a limited size, and errors in words.

use std::{
    fs::File,
    io::{self, ErrorKind, Read},
    path::Path,
};

/// Creates a file that does not exist yet. On Unix only its owner may read it; Windows gives it the rights of its folder.
pub(crate) fn create_private(path: &Path) -> io::Result<File> {
    let mut options = File::options();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options.write(true).create_new(true).open(path)
}

/// Reads a file, or standard input for `-`. It stops one byte beyond `limit`, so that the caller can refuse a longer one.
pub(crate) fn read_limited(path: &Path, limit: usize) -> io::Result<Vec<u8>> {
    let source: Box<dyn Read> = if path == Path::new("-") {
        Box::new(io::stdin())
    } else {
        Box::new(File::open(path)?)
    };
    let mut bytes = Vec::new();
    source.take(limit as u64 + 1).read_to_end(&mut bytes)?;
    Ok(bytes)
}

pub(crate) fn describe_io_error(error: &io::Error) -> String {
    match error.kind() {
        ErrorKind::StorageFull => "the disk is full".into(),
        ErrorKind::QuotaExceeded => "disk quota used up".into(),
        ErrorKind::FileTooLarge => "file size limit reached".into(),
        _ => error.to_string(),
    }
}
