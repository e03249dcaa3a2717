//! Writes a file completely or not at all, and never over an input. Every output file goes
//! through this module.

use std::{
    fs::{self, File, OpenOptions},
    io::{self, ErrorKind, Write as _},
    path::Path,
};

use super::{check_output, create_private};
use crate::platform::{
    IS_WEB_PAGE, process_id, rename_exclusively, survive_file_size_limit, sync_file,
};

/// What [`write_whole_file`] does if the file already exists.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WriteMode {
    /// Fails with [`ErrorKind::AlreadyExists`] if there is such a file.
    New,
    /// Fails if this process has read the file. Otherwise the file keeps its permissions, and a link
    /// to it stays a link.
    Replace,
    /// Like [`Self::Replace`], for a file that the caller has read and writes back with additions.
    Update,
    /// Replaces any existing file by one that only its owner may read. Creates the folder, and does
    /// not wait for the disk.
    Private,
}

/// Writes `text` to the file at `path`, completely or not at all.
///
/// # Errors
///
/// Fails if the file cannot be written, for example because the disk is full. Any earlier contents
/// are then unchanged.
pub fn write_whole_file(path: &Path, text: &str, mode: WriteMode) -> io::Result<()> {
    survive_file_size_limit();
    match mode {
        // The web page takes a file under the name that it has when it is closed.
        WriteMode::New if IS_WEB_PAGE => begin_new_file(path, text).map(drop),
        WriteMode::Replace | WriteMode::Update if IS_WEB_PAGE => fs::write(path, text),
        WriteMode::New => create(path, text),
        WriteMode::Replace => check_output(path).and_then(|()| replace(path, text)),
        WriteMode::Update => replace(path, text),
        WriteMode::Private => {
            if let Some(folder) = path.parent() {
                fs::create_dir_all(folder)?;
            }
            move_into_place(path, |draft| {
                create_private(draft)?.write_all(text.as_bytes())
            })
        }
    }
}

/// Writes the start of a new file in place, and keeps it open, so that a recording can continue.
///
/// # Errors
///
/// Fails if the file exists or cannot be written. A partly written file is removed.
pub fn begin_new_file(path: &Path, text: &str) -> io::Result<File> {
    // Some file systems report a full disk only when they sync.
    let fill = |mut file: File| {
        file.write_all(text.as_bytes())?;
        sync_file(&file).map(|()| file)
    };
    fill(File::create_new(path)?).inspect_err(|_| drop(fs::remove_file(path)))
}

fn create(path: &Path, text: &str) -> io::Result<()> {
    // A caller may try many names, and a draft for each would wait for the disk.
    if path.symlink_metadata().is_ok() {
        return Err(ErrorKind::AlreadyExists.into());
    }
    with_draft(path, |draft| {
        begin_new_file(draft, text)?;
        rename_exclusively(draft, path).or_else(|_| reserve_and_rename(draft, path))
    })
}

/// Renames `draft` on a file system that has neither hard links nor an exclusive rename. An empty
/// file holds the name until the next call, so that no other file can be replaced.
fn reserve_and_rename(draft: &Path, path: &Path) -> io::Result<()> {
    File::create_new(path)?;
    fs::rename(draft, path).inspect_err(|_| drop(fs::remove_file(path)))
}

fn replace(path: &Path, text: &str) -> io::Result<()> {
    let old = match fs::metadata(path) {
        Ok(old) => old,
        Err(error) if error.kind() != ErrorKind::NotFound => return Err(error),
        // The path may be a symbolic link to a file that does not exist yet.
        Err(_) => {
            return match fs::read_link(path) {
                Ok(target) => replace(&path.with_file_name(target), text),
                Err(_) => move_into_place(path, |draft| begin_new_file(draft, text).map(drop)),
            };
        }
    };
    if !old.is_file() {
        // A device or a pipe has no contents to lose, and must stay what it is.
        return fs::write(path, text);
    }

    // Check the permission to write, because a rename would also replace a read-only file.
    OpenOptions::new().write(true).open(path)?;
    let target = if path.is_symlink() {
        fs::canonicalize(path)?
    } else {
        path.to_owned()
    };
    move_into_place(&target, |draft| {
        begin_new_file(draft, text)?;
        // Some file systems have no permissions.
        drop(fs::set_permissions(draft, old.permissions()));
        Ok(())
    })
}

/// Calls `write` to create a temporary file beside `path`, and then renames that file to `path`.
fn move_into_place(path: &Path, write: impl FnOnce(&Path) -> io::Result<()>) -> io::Result<()> {
    with_draft(path, |draft| {
        write(draft).and_then(|()| fs::rename(draft, path))
    })
}

/// Calls `write` with a free name beside `path`, and removes the file of that name after an error.
fn with_draft(path: &Path, write: impl FnOnce(&Path) -> io::Result<()>) -> io::Result<()> {
    let draft = path.with_file_name(format!(".laggard-draft-{}", process_id()));
    // A process that was killed may have had the same id and left its file behind.
    drop(fs::remove_file(&draft));
    write(&draft).inspect_err(|_| drop(fs::remove_file(&draft)))
}

#[cfg(test)]
mod tests {
    use std::thread;

    use super::*;

    #[test]
    fn a_new_file_has_its_name_only_when_it_is_whole() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("new");
        let text = "x".repeat(20 << 20);
        thread::scope(|scope| {
            let writer = scope.spawn(|| write_whole_file(&path, &text, WriteMode::New));
            while !writer.is_finished() {
                if let Ok(seen) = path.metadata() {
                    assert_eq!(seen.len(), text.len() as u64);
                }
            }
            writer.join().expect("no panic").expect("written");
        });
        assert_eq!(fs::read_dir(&folder).expect("a folder").count(), 1);
    }

    #[test]
    fn neither_way_to_name_a_draft_replaces_a_file() {
        for rename in [rename_exclusively, reserve_and_rename] {
            let folder = tempfile::tempdir().expect("a folder");
            let [draft, taken, free] =
                ["draft", "taken", "free"].map(|name| folder.path().join(name));
            fs::write(&draft, "new").expect("written");
            fs::write(&taken, "old").expect("written");

            let refusal = rename(&draft, &taken).expect_err("the name is taken");
            assert_eq!(refusal.kind(), ErrorKind::AlreadyExists);
            rename(&draft, &free).expect("the name is free");
            let texts = [draft, taken, free].map(|path| fs::read_to_string(path).ok());
            assert_eq!(texts, [None, Some("old".into()), Some("new".into())]);
        }
    }
}
