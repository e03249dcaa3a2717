//! `laggard handout`: a lesson on paper or as a page.

use std::{
    fs, io,
    path::{Path, PathBuf},
};

use laggard_preset::problem::quoted;

use super::{
    args::{HandoutArgs, HandoutFormatArg, PageArgs},
    error::CliResult,
    given::{find_lesson, load_with_seed},
    long_run::with_progress_message,
    output::write_output,
};
use crate::{
    classroom::{
        handout,
        handout::{HandoutContent, PresetReference},
        parts::Part,
    },
    link::RunLink,
    presets::lesson_names,
};

const BUILD_HELP: &str = "help: `cargo xtask package web` builds laggard.html";

/// The reason why the file given to `--playable` cannot be used.
#[derive(Debug, thiserror::Error)]
enum PageError {
    #[error("{} cannot be read: {source}\n{BUILD_HELP}", quoted(&.path.to_string_lossy()))]
    Unreadable { path: PathBuf, source: io::Error },
    #[error("{} is not the web page in one file\n{BUILD_HELP}", quoted(&.0.to_string_lossy()))]
    NotThePage(PathBuf),
}

#[derive(Debug, thiserror::Error)]
#[error(
    "a web page holds one lesson, and {} is a part of the course\n\
     help: name one of its lessons, or leave out `--format html` and `--playable`",
    quoted(.0)
)]
struct PartAsPage(String);

pub(super) fn handout(args: &HandoutArgs) -> CliResult {
    if let Some(part) = Part::named(&args.lesson) {
        return write_output(&part_handout(&part, args)?, args.output.as_deref());
    }
    let name = find_lesson(&args.lesson)?;
    let content = load_content(&name, args.seed, &args.page)?;
    let text = match (&args.playable, args.format) {
        (Some(page), _) => playable(page, &content.reference.link)?,
        _ if args.answers => handout::answers(&content),
        (None, HandoutFormatArg::Markdown) => handout::handout(&content),
        (None, HandoutFormatArg::Html) => handout::page(&content),
    };
    write_output(&text, args.output.as_deref())
}

/// Returns the sheets of all lessons of a part. The answers of the final part end with the closing
/// words of the course.
fn part_handout(part: &Part, args: &HandoutArgs) -> CliResult<String> {
    if args.playable.is_some() || matches!(args.format, HandoutFormatArg::Html) {
        return Err(PartAsPage(part.name()).into());
    }
    let mut sheets = Vec::new();
    for lesson in &part.lessons {
        let content = load_content(lesson, args.seed, &args.page)?;
        sheets.push(if args.answers {
            handout::answers(&content)
        } else {
            handout::handout(&content)
        });
    }
    if args.answers && part.is_final() {
        sheets.push(handout::closing());
    }
    Ok(sheets.join("\n"))
}

/// Returns a copy of the web page that opens `link` by default. A link in the page's URL takes
/// precedence.
fn playable(page: &Path, link: &RunLink) -> Result<String, PageError> {
    const MARK: &str = "<meta name=\"laggard-run\" content=\"";
    let text = fs::read_to_string(page).map_err(|source| PageError::Unreadable {
        path: page.to_owned(),
        source,
    })?;
    if text.contains("id=\"program\"")
        && let Some((before, rest)) = text.split_once(MARK)
        && let Some((_, after)) = rest.split_once('"')
    {
        let link = link.to_string().replace('&', "&amp;");
        return Ok(format!("{before}{MARK}{link}\"{after}"));
    }
    Err(PageError::NotThePage(page.to_owned()))
}

/// Plays a preset and collects the content of its handout.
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
