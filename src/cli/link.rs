//! Links on the command line: `laggard link` prints one, `laggard LINK` opens one. The web page passes its own address in the
//! same way.

use std::{env, ffi::OsString, path::PathBuf};

use laggard_lab::VERSION;
use percent_encoding::{AsciiSet, CONTROLS, utf8_percent_encode};

use super::{
    args::{Args, CliCommand, PageArgs, PresentationArgs},
    given::{is_journal, load_with_seed},
    output::{CliResult, print, print_error},
};
use crate::{
    link::{LinkError, RunLink},
    presets::builtin_text,
};

/// The page in one file, as `cargo xtask package web` names it.
const PAGE_FILE: &str = "laggard.html";

const ESCAPED_IN_PATH: &AsciiSet = &CONTROLS.add(b' ').add(b'#').add(b'%').add(b'?');

pub(super) fn print_link(preset: &str, seed: Option<u64>, page: &PageArgs) -> CliResult {
    if is_journal(preset) {
        return Err("error: a link cannot carry a journal\nhelp: open it on the screen; there :copy-command copies a link to a moment".into());
    }
    let (scenario, seed) = load_with_seed(preset, seed)?;
    let address = page.local_address();
    let link = RunLink::to_preset(&scenario, seed);
    print(&format!("{address}{link}\n"));
    if address == PAGE_FILE {
        let note = format!("`cargo xtask package web` builds {PAGE_FILE}");
        print_error(&format!("note: {note}; --page URL names a page on the web"));
    }
    Ok(0)
}

/// The command line that a link stands for, without the program's name, and the link's version if it is another one.
pub(super) fn expand(link: &str) -> Result<(Vec<OsString>, Option<String>), LinkError> {
    let parsed = RunLink::parse(link)?;
    let has_text = parsed.preset_text()?.is_some();
    let mut words = parsed.words;
    if has_text {
        // The link itself is the preset.
        words.retain(|word| builtin_text(word).is_none());
        words.push(link.to_owned());
    }
    Ok((
        words.into_iter().map(OsString::from).collect(),
        parsed.version.filter(|version| version != VERSION),
    ))
}

impl Args {
    /// The options of the screen or of `--linear`; `None` for a command that opens neither.
    pub(super) fn presentation(&mut self) -> Option<&mut PresentationArgs> {
        match &mut self.command {
            None => Some(&mut self.screen.presentation),
            Some(CliCommand::Lesson { presentation, .. }) => Some(presentation),
            Some(_) => None,
        }
    }
}

impl PresentationArgs {
    pub(super) fn version_warning(&self) -> Option<String> {
        let version = self.link_version.as_ref()?;
        Some(format!(
            "this link is from version {version}, and this is {VERSION}: the run may differ"
        ))
    }
}

impl PageArgs {
    /// The page's address from the flag, the environment or the build. Else its file, beside the document with the link.
    pub(super) fn address(&self) -> String {
        let built_in = option_env!("LAGGARD_PAGE").map(str::to_owned);
        let address = self
            .page
            .clone()
            .or_else(|| env::var("LAGGARD_PAGE").ok())
            .or(built_in);
        let address = address
            .as_deref()
            .and_then(|address| address.split('#').next());
        address
            .filter(|address| !address.is_empty())
            .unwrap_or(PAGE_FILE)
            .to_owned()
    }

    /// As [`Self::address`], but the file is looked for: in the working directory, and where the build puts it.
    pub(super) fn local_address(&self) -> String {
        let address = self.address();
        if address != PAGE_FILE {
            return address;
        }
        let built = || {
            Some(
                env::current_exe()
                    .ok()?
                    .parent()?
                    .parent()?
                    .join("packages")
                    .join("web"),
            )
        };
        let folders = env::current_dir().ok().into_iter().chain(built());
        let file = folders
            .map(|folder| folder.join(PAGE_FILE))
            .find(|file: &PathBuf| file.is_file());
        file.map_or(address, |file| {
            let path = file.to_string_lossy().replace('\\', "/");
            format!(
                "file:///{}",
                utf8_percent_encode(path.trim_start_matches('/'), ESCAPED_IN_PATH)
            )
        })
    }
}
