//! Links on the command line, as in `laggard LINK`. The web page passes its own address in the same
//! way.

use std::{env, ffi::OsString, path::PathBuf};

use laggard_preset::migrations::StoredVersion;
use laggard_screen::{
    link::{LinkError, RunLink},
    presets::builtin_text,
};
use percent_encoding::{AsciiSet, CONTROLS, utf8_percent_encode};

use super::args::PageArgs;

/// The name of the self-contained web page that `cargo xtask package web` builds.
pub(super) const PAGE_FILE: &str = "laggard.html";

const ESCAPED_IN_PATH: &AsciiSet = &CONTROLS.add(b' ').add(b'#').add(b'%').add(b'?');

/// If the first argument among `words` is a link, replaces it by the arguments that it stands for,
/// and returns true.
pub(super) fn expand_first_argument(words: &mut Vec<OsString>) -> Result<bool, LinkError> {
    let expanded = match words.get(1).and_then(|word| word.to_str()) {
        Some(word) if RunLink::is_link(word) => expand(word)?,
        _ => return Ok(false),
    };
    words.splice(1..2, expanded.iter().map(OsString::from));
    Ok(true)
}

/// Returns the arguments that a link stands for, without the program's name.
fn expand(link: &str) -> Result<Vec<String>, LinkError> {
    let parsed = RunLink::parse(link)?;
    let has_own_preset =
        parsed.preset_text()?.is_some() || parsed.file.is_some() || !parsed.overrides.is_empty();
    let passes_link = has_own_preset || names_preset_under_earlier_rules(&parsed);
    let mut words = parsed.words;
    if passes_link {
        // The name of a preset would not say all, so the link itself is the preset argument.
        words.retain(|word| builtin_text(word).is_none());
        words.push(link.to_owned());
    }
    Ok(words)
}

/// Lessons and levels do not count, because what they say is checked against today's rules.
fn names_preset_under_earlier_rules(link: &RunLink) -> bool {
    let is_earlier = link
        .version
        .is_some_and(|one| one < StoredVersion::current());
    let mut words = link.words.iter();
    is_earlier
        && words.clone().any(|word| builtin_text(word).is_some())
        && !words.any(|word| word == "lesson" || word == "play")
}

impl PageArgs {
    /// Returns the page's address from `--page`, or from `LAGGARD_PAGE` at run time or at build
    /// time.
    pub(super) fn known_address(&self) -> Option<String> {
        let variable = env::var("LAGGARD_PAGE").ok();
        let given = self
            .page
            .as_deref()
            .or(variable.as_deref())
            .or(option_env!("LAGGARD_PAGE"))?;
        let address = given.split('#').next()?;
        (!address.is_empty()).then(|| address.to_owned())
    }

    /// Like [`Self::known_address`], but falls back on the page's file name, which becomes a `file:`
    /// URL if the file can be found.
    pub(super) fn local_address(&self) -> String {
        let address = self.known_address().unwrap_or_else(|| PAGE_FILE.to_owned());
        if address == PAGE_FILE
            && let Some(file) = find_page_file()
        {
            let path = file.to_string_lossy().replace('\\', "/");
            let escaped = utf8_percent_encode(path.trim_start_matches('/'), ESCAPED_IN_PATH);
            return format!("file:///{escaped}");
        }
        address
    }
}

/// Looks for the page in the working directory, and then where the build puts it.
fn find_page_file() -> Option<PathBuf> {
    if let Ok(folder) = env::current_dir()
        && folder.join(PAGE_FILE).is_file()
    {
        return Some(folder.join(PAGE_FILE));
    }
    let program = env::current_exe().ok()?;
    let target_folder = program.parent()?.parent()?;
    let built = target_folder.join("packages").join("web").join(PAGE_FILE);
    built.is_file().then_some(built)
}
