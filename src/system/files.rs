//! Files for one user alone, and their errors in words.

use std::{
    fs::File,
    io::{self, ErrorKind},
    path::Path,
};

/// Creates a file that does not exist yet. On Unix only its owner may read it; Windows gives it the rights of its folder.
pub(crate) fn create_private(path: &Path) -> io::Result<File> {
    let mut options = File::options();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options.write(true).create_new(true).open(path)
}

pub(crate) fn describe_io_error(error: &io::Error) -> String {
    match error.kind() {
        ErrorKind::StorageFull => "the disk is full".into(),
        ErrorKind::QuotaExceeded => "disk quota used up".into(),
        ErrorKind::FileTooLarge => "file size limit reached".into(),
        _ => error.to_string(),
    }
}
