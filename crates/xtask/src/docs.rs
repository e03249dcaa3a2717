//! `cargo xtask docs`: regenerates the parts of the docs that are derived from the program.
//!
//! HTML comments, which readers do not see, mark those parts:
//!
//! - The text between `<!-- NAME -->` and `<!-- /NAME -->` comes from a function in [`parts`].
//! - `<!-- run -->` precedes a code block of commands with their output. See [`laggard_transcript`].
//! - `<!-- file: NAME -->` precedes a code block that those commands can read as a file.

mod fixes;
mod glossary;
mod http;
mod limits;
mod markdown;
mod presets;
mod staleness;
mod systems;
mod tables;

use std::{fs, path::Path};

use anyhow::{Context as _, Result};
use laggard_transcript::{Shell, quoted_file, refresh};

use self::markdown::Part;
use crate::{
    repository::{GeneratedFile, read, root},
    stand_in,
};

/// The folders whose Markdown files are pages of the book.
const BOOK_FOLDERS: [&str; 2] = ["docs", "docs/tutorials"];

/// The name of each picture that `laggard export` draws, and its arguments. Pictures that need key
/// presses are drawn by the tests of the screen.
const PICTURES: [(&str, &str); 7] = [
    ("cache", "cache-old-price --at 4s --size 80x24"),
    ("new-replica", "cassandra-new-node --at 7s --size 80x24"),
    ("read-repair", "read-repair --view timeline"),
    ("read-replica", "profile.yaml --at 130ms --size 80x24"),
    ("retry", "like.yaml --at 3s --size 80x24"),
    (
        "slide",
        "quorum-goes-back --view timeline --act 1 --bare --theme light",
    ),
    ("timeline", "favorite-color --at 4s --view timeline"),
];

/// Returns every page as it should be, and the pictures that `laggard export` draws.
pub(crate) fn generate() -> Result<Vec<GeneratedFile>> {
    let (_link_folder, program) = stand_in::link()?;
    let mut paths = book_pages()?;
    paths.push("README.md".to_owned());

    let mut files = Vec::new();
    for path in paths {
        let shell = Shell::new(&program, &root())?;
        let text =
            refresh(&read(&path)?, &shell, Shell::run).with_context(|| format!("in {path}"))?;
        files.push(GeneratedFile { path, text });
    }

    for part in parts()? {
        let page = files
            .iter_mut()
            .find(|file| file.path == part.page)
            .with_context(|| format!("{} does not exist", part.page))?;
        part.insert_into(&mut page.text)?;
    }

    files.extend(pictures(&program)?);
    Ok(files)
}

fn book_pages() -> Result<Vec<String>> {
    let mut paths = Vec::new();
    for folder in BOOK_FOLDERS {
        for entry in fs::read_dir(root().join(folder))? {
            let entry = entry?;
            if entry.path().extension().is_some_and(|end| end == "md") {
                paths.push(format!("{folder}/{}", entry.file_name().display()));
            }
        }
    }
    paths.sort();
    Ok(paths)
}

fn parts() -> Result<Vec<Part>> {
    let mut parts = tables::parts()?;
    parts.extend(presets::parts()?);
    parts.push(limits::part()?);
    parts.extend(systems::parts());
    parts.extend(fixes::parts());
    parts.extend(http::parts()?);
    parts.push(glossary::part());
    parts.push(staleness::part());
    Ok(parts)
}

fn pictures(program: &Path) -> Result<Vec<GeneratedFile>> {
    let shell = Shell::new(program, &root())?;
    for (page, name) in [
        ("docs/retries.md", "like.yaml"),
        ("docs/tutorials/stale-read.md", "profile.yaml"),
    ] {
        shell.add_file(name, quoted_file(&read(page)?, name)?)?;
    }

    let mut files = Vec::new();
    for (name, arguments) in PICTURES {
        let command = format!("laggard export {arguments} --format svg");
        files.push(GeneratedFile {
            path: format!("docs/pictures/{name}.svg"),
            text: shell.run(&command)?,
        });
    }
    Ok(files)
}
