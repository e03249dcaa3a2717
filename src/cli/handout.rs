//! `laggard handout`: a lesson on paper or as a page.

use std::{
    fs, io,
    path::{Path, PathBuf},
    slice,
};

use laggard_preset::problem::quoted;

use super::{
    args::{HandoutArgs, HandoutFormatArg, PageArgs},
    error::CliResult,
    given::{EmptyLessonList, expand_lesson_lists, find_lesson, load_with_seed},
    long_run::with_progress_message,
    output::write_output,
};
use crate::{
    course::{lessons::lesson_name, parts::Part},
    link::RunLink,
    presets::lesson_names,
    print::handout::{self, HandoutContent, Markup, PresetReference},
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
    "a playable page opens one lesson, and {} has several\n\
     help: name one of its lessons, or leave out `--playable`",
    quoted(.0)
)]
struct SeveralAsPage(String);

pub(super) fn handout(args: &HandoutArgs) -> CliResult {
    let names = expand_lesson_lists(slice::from_ref(&args.lesson));
    if names.len() > 1 && args.playable.is_some() {
        return Err(SeveralAsPage(args.lesson.clone()).into());
    }
    let mut lessons = Vec::new();
    for name in &names {
        lessons.push(load_content(&find_lesson(name)?, args.seed, &args.page)?);
    }

    let first = lessons.first().ok_or(EmptyLessonList)?;
    let is_list = names[0] != args.lesson;
    let part = Part::named(&args.lesson);
    let title = match &part {
        Some(part) => part.heading(),
        None if is_list => lesson_name(&args.lesson).to_owned(),
        None => first.scenario().title.clone(),
    };
    let markup = choose_markup(args.format, args.output.as_deref());
    let text = if let Some(page) = &args.playable {
        playable(page, &first.reference.link)?
    } else if args.answers {
        let ends_course = part.as_ref().is_some_and(Part::is_final);
        handout::answers(&title, &lessons, ends_course, markup)
    } else if markup == Markup::Html && !is_list {
        handout::page(first)
    } else {
        handout::handout(&title, &lessons, markup)
    };
    write_output(&text, args.output.as_deref())
}

/// Returns the format that `--format` names, or else the one that the name of the file implies.
fn choose_markup(format: Option<HandoutFormatArg>, output: Option<&Path>) -> Markup {
    let ending = output.and_then(Path::extension).unwrap_or_default();
    let is_html = ending.eq_ignore_ascii_case("html") || ending.eq_ignore_ascii_case("htm");
    match (format, is_html) {
        (Some(HandoutFormatArg::Html), _) | (None, true) => Markup::Html,
        (Some(HandoutFormatArg::Markdown), _) | (None, false) => Markup::Markdown,
    }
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
        page: page.known_address(),
        link: RunLink::to_preset(&scenario, seed),
    };
    Ok(with_progress_message(preset, &scenario, || {
        HandoutContent::of(&scenario, seed, reference)
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_format_follows_the_name_of_the_file_unless_it_is_given() {
        for (format, file, markup) in [
            (None, "p.html", Markup::Html),
            (None, "P.HTM", Markup::Html),
            (None, "html.md", Markup::Markdown),
            (Some(HandoutFormatArg::Markdown), "p.html", Markup::Markdown),
            (Some(HandoutFormatArg::Html), "p.md", Markup::Html),
        ] {
            assert_eq!(
                choose_markup(format, Some(Path::new(file))),
                markup,
                "{file}"
            );
        }
    }
}
