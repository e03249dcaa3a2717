//! `laggard handout`: a lesson on paper or as a page.

use std::{fs, path::Path};

use laggard_preset::problem::quoted;

use super::{
    args::{HandoutArgs, HandoutFormatArg, PageArgs},
    given::{find_lesson, load_with_seed},
    long_run::with_progress_message,
    output::{CliResult, write_output},
};
use crate::{
    classroom::{
        handout,
        handout::{HandoutContent, PresetReference},
    },
    link::RunLink,
    presets::lesson_names,
};

pub(super) fn handout(args: &HandoutArgs) -> CliResult {
    let name = find_lesson(&args.lesson)?;
    let content = load_content(&name, args.seed, &args.page)?;
    let text = match (&args.playable, args.format) {
        (Some(page), _) => playable(page, &content.reference.link).map_err(|why| {
            let page = quoted(&page.to_string_lossy());
            format!(
                "error: {page} {why}\nhelp: `crates/xtask/packages/make web` builds laggard.html"
            )
        })?,
        _ if args.answers => handout::answers(&content),
        (None, HandoutFormatArg::Markdown) => handout::handout(&content),
        (None, HandoutFormatArg::Html) => handout::page(&content),
    };
    write_output(&text, args.output.as_deref())
}

/// A copy of the web page that opens this link if its address has none.
fn playable(page: &Path, link: &RunLink) -> Result<String, String> {
    const MARK: &str = "<meta name=\"laggard-run\" content=\"";
    let text = fs::read_to_string(page).map_err(|error| format!("cannot be read: {error}"))?;
    let parts = text
        .split_once(MARK)
        .and_then(|(before, rest)| Some((before, rest.split_once('"')?.1)));
    let (before, after) = parts
        .filter(|_| text.contains("id=\"program\""))
        .ok_or("is not the web page in one file")?;
    Ok(format!(
        "{before}{MARK}{}\"{after}",
        link.to_string().replace('&', "&amp;")
    ))
}

/// Plays a preset.
pub(super) fn load_content(
    preset: &str,
    seed: Option<u64>,
    page: &PageArgs,
) -> CliResult<HandoutContent> {
    let (scenario, seed) = load_with_seed(preset, seed)?;
    let reference = PresetReference {
        preset: Some(preset.to_owned()).filter(|preset| preset != "-"),
        lesson: lesson_names()
            .position(|lesson| lesson == preset)
            .map(|place| place + 1),
        page: page.address(),
        link: RunLink::to_preset(&scenario, seed),
    };
    Ok(with_progress_message(preset, &scenario, || {
        HandoutContent::of(&scenario, seed, reference)
    }))
}
