//! The warnings that belong above the table of a sweep. They have a file of their own beside the
//! shards, because every line of a shard must be a row.

use std::{
    fs,
    hash::{BuildHasher as _, RandomState},
    io::{self, ErrorKind, Read as _},
    path::{Path, PathBuf},
};

use laggard_support::{encoding::decode, files::open_input, text::is_unsafe_to_show};

use super::shard_file::{MAX_LINE, ShardName};

pub(super) const EXTENSION: &str = "notes";

/// Returns the path of the notes for the sweep of `shard`, or `None` if that is not a shard's name.
fn notes_path(shard: &Path) -> Option<PathBuf> {
    let digest = ShardName::parse(shard.file_name()?.to_str()?)?.digest;
    Some(shard.with_file_name(format!("sweep-{digest:016x}.{EXTENSION}")))
}

/// Saves `notes`, one on each line, beside the file `shard`. Writes nothing if they are there
/// already.
///
/// # Errors
///
/// Fails if the folder or the file cannot be written.
pub fn save_notes(shard: &Path, notes: &[String]) -> io::Result<()> {
    let path = notes_path(shard).ok_or(ErrorKind::InvalidInput)?;
    if read_notes(shard)? == notes {
        return Ok(());
    }
    if let Some(folder) = path.parent() {
        fs::create_dir_all(folder)?;
    }
    // Other shards may save the same notes meanwhile, so no reader may see a half-written file.
    let part = path.with_extension(format!("{:016x}.part", RandomState::new().hash_one(0)));
    fs::write(&part, notes.join("\n"))?;
    fs::rename(part, path)
}

/// Reads the notes beside the file `shard`. Most sweeps have none.
pub(super) fn read_notes(shard: &Path) -> io::Result<Vec<String>> {
    let path = notes_path(shard).ok_or(ErrorKind::InvalidInput)?;
    let file = match open_input(&path) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        other => other?,
    };
    let mut bytes = Vec::new();
    file.take(MAX_LINE).read_to_end(&mut bytes)?;
    let text = decode(&bytes).map_err(io::Error::other)?;
    Ok(text
        .lines()
        .map(|line| line.replace(is_unsafe_to_show, ""))
        .collect())
}
