//! `cargo xtask docs`: regenerates the parts of the docs that are derived from the program.
//!
//! HTML comments, which readers do not see, mark those parts:
//!
//! - The text between `<!-- NAME -->` and `<!-- /NAME -->` comes from a function in [`parts`].
//! - `<!-- run -->` precedes a code block of commands with their output. See [`examples`].
//! - `<!-- file: NAME -->` precedes a code block that those commands can read as a file.

mod examples;
mod fixes;
mod http;
mod limits;
mod markdown;
mod presets;
mod shell;
mod staleness;
mod systems;
mod tables;

use std::fs;

use anyhow::{Context as _, Result};

use self::{examples::Runner, markdown::Part, shell::Shell};
use crate::repository::{GeneratedFile, read, root};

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
    let mut paths = pages_in(&BOOK_FOLDERS)?;
    paths.push("README.md".to_owned());
    let mut files = refresh(paths, Shell::run)?;

    for part in parts()? {
        let page = files
            .iter_mut()
            .find(|file| file.path == part.page)
            .with_context(|| format!("{} does not exist", part.page))?;
        part.insert_into(&mut page.text)?;
    }

    files.extend(pictures()?);
    Ok(files)
}

/// Returns each transcript of the command line's tests, with the present output of its commands.
pub(crate) fn transcripts() -> Result<Vec<GeneratedFile>> {
    refresh(pages_in(&["tests/transcripts"])?, Shell::transcribe)
}

fn refresh(paths: Vec<String>, run: Runner) -> Result<Vec<GeneratedFile>> {
    let mut files = Vec::new();
    for path in paths {
        let text = examples::refresh(&read(&path)?, run).with_context(|| format!("in {path}"))?;
        files.push(GeneratedFile { path, text });
    }
    Ok(files)
}

fn pages_in(folders: &[&str]) -> Result<Vec<String>> {
    let mut paths = Vec::new();
    for folder in folders {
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
    parts.push(staleness::part());
    Ok(parts)
}

fn pictures() -> Result<Vec<GeneratedFile>> {
    let shell = Shell::new()?;
    for (page, name) in [
        ("docs/retries.md", "like.yaml"),
        ("docs/tutorials/stale-read.md", "profile.yaml"),
    ] {
        shell.add_file(name, examples::file(&read(page)?, name)?)?;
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
