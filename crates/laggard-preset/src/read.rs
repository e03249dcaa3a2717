//! Reads the text of a preset into a [`Preset`], after validating it against the schema.

use std::path::Path as FilePath;

use laggard_support::io::read_limited;

use crate::{
    document::{DocumentPath, DocumentTree, MAX_BYTES, read_bytes, read_error},
    file::Preset,
    migrations::upgrade_preset,
    problem::{DocumentError, DocumentErrors, ErrorCollector},
    protocol::PROTOCOLS,
    systems::{SystemProfile, profile_of},
    validate,
};

/// A preset, with the document that locates its parts in the text.
#[derive(Debug)]
pub(crate) struct ParsedPreset {
    pub(crate) preset: Preset,
    pub(crate) document: DocumentTree,
}

/// Reads a preset from `text`, which is called `name` in errors.
pub(crate) fn read_text(name: &str, text: &[u8]) -> Result<ParsedPreset, DocumentErrors> {
    let mut document = read_document(name, text)?;
    let mut report = ErrorCollector::new(&document);
    validate::check(&mut report);
    report.finish()?;
    let mut preset: Preset = document.read().map_err(|error| {
        let problem = DocumentError::general(format!("this cannot be read: {error}"));
        DocumentErrors::one(document.source().clone(), problem)
    })?;
    if let Some(system) = preset.system {
        apply_profile(profile_of(system), &mut preset, &mut document)?;
    }
    Ok(ParsedPreset { preset, document })
}

/// Reads the document of a preset, in its long form and with the spellings of this version.
pub(crate) fn read_document(name: &str, text: &[u8]) -> Result<DocumentTree, DocumentErrors> {
    let mut document = DocumentTree::new(name, text)?;
    document.expand_short_forms();
    upgrade_preset(&mut document)?;
    validate::spelling::respell(&mut document);
    Ok(document)
}

/// Fills the gaps in `cluster` with the defaults of the preset's system. Maps are merged key by
/// key, and any other value of the preset replaces the default.
fn apply_profile(
    profile: &'static SystemProfile,
    preset: &mut Preset,
    document: &mut DocumentTree,
) -> Result<(), DocumentErrors> {
    let defaults = profile.document();
    preset.cluster = document
        .read_with_defaults("cluster", defaults, is_alternative)
        .map_err(|error| {
            let path = DocumentPath::root().key("system");
            let range = document.value_range(&path);
            let problem =
                DocumentError::new(path, format!("this cannot be merged: {error}")).at(range);
            DocumentErrors::one(document.source().clone(), problem)
        })?;
    document.set_implied("system", defaults);
    Ok(())
}

/// Returns true if the preset's `key` replaces the profile's `other` key. That is so if the two
/// exclude each other, and for a `timeout`, which applies to reads too.
fn is_alternative(key: &str, other: &str) -> bool {
    (key, other) == ("timeout", "read_timeout")
        || [PROTOCOLS, &["failover", "election"]]
            .iter()
            .any(|keys| keys.contains(&key) && keys.contains(&other))
}

/// Reads a preset from the file at `path`; `-` is standard input. Reads at most one byte more than [`MAX_BYTES`].
pub(crate) fn read_path(path: &FilePath) -> Result<ParsedPreset, DocumentErrors> {
    let name = path.display().to_string();
    if name == "-" {
        let name = "standard input";
        let text = read_limited(std::io::stdin(), MAX_BYTES)
            .map_err(|error| read_error(name, path, &error))?;
        return read_text(name, &text);
    }
    read_text(&name, &read_bytes(path)?)
}

#[cfg(test)]
mod tests;
