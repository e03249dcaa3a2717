//! `laggard export --format link`: prints a link that opens a preset in the web page.

use laggard_screen::link::RunLink;
use laggard_sim::protocol::program::NotForPrograms;

use crate::cli::{
    args::ExportArgs,
    edition::expand_changes,
    error::CliResult,
    input::{apply_overrides, is_journal, load_with_seed},
    link::PAGE_FILE,
    output::{print, print_error},
};

#[derive(Debug, thiserror::Error)]
#[error(
    "a link cannot carry a journal\n\
     help: open it on the screen; there :copy-command copies a link to a moment"
)]
struct JournalInLink;

pub(super) fn print_link(args: &ExportArgs) -> CliResult {
    let preset = &args.preset;
    let set = &args.set.values;
    if args.program.path().is_some() {
        return Err(NotForPrograms::Records.into());
    }
    if is_journal(preset) {
        return Err(JournalInLink.into());
    }
    let (scenario, seed) = load_with_seed(preset, args.seed.value)?;
    let address = args.page.local_address();
    let link = RunLink::to_changed_preset(&scenario, seed, expand_changes("--set", set)?);
    // A mistake must show now, and not when someone opens the link.
    apply_overrides(scenario, set)?;
    print(&format!("{address}{link}\n"));
    if address == PAGE_FILE {
        let note = format!("`cargo xtask package web` builds {PAGE_FILE}");
        print_error(&format!("note: {note}; --page URL names a page on the web"));
    }
    Ok(0)
}
