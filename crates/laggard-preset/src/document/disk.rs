//! Reads the bytes of a document from a file, and explains why a file cannot be read.

use std::{io::ErrorKind, path::Path};

use laggard_support::{
    files::{is_hidden, is_pattern, open_input},
    io::{ONE_FILE_HELP, read_limited},
};

use super::tree::MAX_BYTES;
use crate::problem::{DocumentError, DocumentErrors, nearest};

/// Reads the file at `path`. It stops one byte after [`MAX_BYTES`], which is enough for
/// [`DocumentTree::new`](super::DocumentTree::new) to reject the file.
///
/// # Errors
/// Fails if the file cannot be read. If it does not exist, the help suggests a similar name.
pub fn read_bytes(path: &Path) -> Result<Vec<u8>, DocumentErrors> {
    read_file(path).map_err(|error| read_error(&path.display().to_string(), path, &error))
}

fn read_file(path: &Path) -> std::io::Result<Vec<u8>> {
    // Some systems can open a directory like a file, so this is checked first.
    if std::fs::metadata(path)?.is_dir() {
        return Err(ErrorKind::IsADirectory.into());
    }
    read_limited(open_input(path)?, MAX_BYTES)
}

/// Explains why the file at `path`, which is called `name`, could not be read.
pub(crate) fn read_error(name: &str, path: &Path, error: &std::io::Error) -> DocumentErrors {
    let (message, help) = match error.kind() {
        _ if is_pattern(path) => (
            format!("there is no file `{name}`"),
            Some(ONE_FILE_HELP.to_owned()),
        ),
        ErrorKind::NotFound => {
            let help = nearest_file(path).map(|near| format!("did you mean `{near}`?"));
            (format!("there is no file `{name}`"), help)
        }
        ErrorKind::IsADirectory => {
            let help = "expected a file, such as `split-brain.yaml`";
            (format!("`{name}` is a directory"), Some(help.to_owned()))
        }
        ErrorKind::PermissionDenied => {
            (format!("`{name}` cannot be read: permission denied"), None)
        }
        _ => (format!("`{name}` could not be read: {error}"), None),
    };
    DocumentErrors::unreadable(
        name,
        DocumentError {
            help,
            ..DocumentError::general(message)
        },
    )
}

/// Returns the path of the file in the same folder whose name is most similar.
fn nearest_file(path: &Path) -> Option<String> {
    let wanted = path.file_name()?.to_str()?;
    let folder = path.parent()?;
    let here = if folder.as_os_str().is_empty() {
        Path::new(".")
    } else {
        folder
    };
    let entries = std::fs::read_dir(here).ok()?.take(1000);
    let mut names: Vec<String> = entries
        .filter_map(|entry| entry.ok()?.file_name().into_string().ok())
        .filter(|name| !is_hidden(name.as_ref()))
        .collect();
    names.sort();
    let near = nearest(wanted, names.iter().map(String::as_str))?;
    // The folder keeps the user's spelling. `join` would put a `\` after `presets/` on Windows.
    let as_written = path.to_str()?.strip_suffix(wanted)?;
    Some(format!("{as_written}{near}"))
}
