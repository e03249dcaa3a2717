//! Comments cite documents as `docs/rules.md#laws`. These tests keep such citations valid when a document changes.

use std::{
    fs,
    path::{Path, PathBuf},
};

use super::root;

/// Returns the Rust files in `folder` and in all folders below it.
fn rust_files(folder: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).expect("the folder is readable") {
        let path = entry.expect("the entry is readable").path();
        if path.is_dir() {
            files.extend(rust_files(&path));
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            files.push(path);
        }
    }
    files
}

/// Returns the anchor that GitHub gives to a Markdown heading, or `None` if `line` is no heading.
fn anchor(line: &str) -> Option<String> {
    let title = line.strip_prefix('#')?.trim_start_matches('#').trim();
    let mut anchor = title.to_lowercase().replace(' ', "-");
    anchor.retain(|letter| letter.is_alphanumeric() || letter == '-' || letter == '_');
    Some(anchor)
}

/// Returns the document and the anchor of each citation in the comments of `source`.
fn citations(source: &str) -> impl Iterator<Item = (&str, &str)> {
    source
        .lines()
        .filter(|line| line.trim_start().starts_with("//"))
        .flat_map(|line| line.split(['`', ' ']))
        .filter(|word| word.starts_with("docs/"))
        .filter_map(|word| word.split_once('#'))
}

#[test]
fn every_heading_that_a_comment_cites_exists() {
    let mut checked = 0;
    for folder in ["src", "crates", "tests"] {
        for file in rust_files(&root().join(folder)) {
            let source = fs::read_to_string(&file).expect("the source is readable");
            for (document, cited) in citations(&source) {
                let text = fs::read_to_string(root().join(document)).unwrap_or_default();
                assert!(
                    text.lines().filter_map(anchor).any(|found| found == cited),
                    "{} cites {document}#{cited}, which does not exist",
                    file.display()
                );
                checked += 1;
            }
        }
    }
    assert!(checked > 0, "no citation was found");
}
