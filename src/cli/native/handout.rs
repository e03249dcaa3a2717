//! `laggard handout`: a lesson on paper or as a page, and its problems as an exam or a quiz.

mod exam;
mod problems;
mod quiz;
mod title;

use std::{
    io,
    path::{Path, PathBuf},
    slice,
    sync::Arc,
};

use laggard_preset::problem::quoted;
use laggard_screen::{
    course::{lessons::lesson_name, parts::Part},
    link::RunLink,
    presets::{lesson_names, problems_of},
    print::handout::{self, HandoutContent, Markup, PresetReference},
};
use laggard_sim::{Seed, scenario::Scenario};

use self::{exam::exam, quiz::quiz, title::list_title};
use super::args::{HandoutArgs, HandoutFormatArg};
use crate::cli::{
    error::CliResult,
    input::{EmptyLessonList, expand_lesson_lists, find_lesson, load_story, read_file},
    long_run::{warn_of_early_end, with_progress_message},
    output::print,
};

const BUILD_HELP: &str = "help: `cargo xtask package web` builds laggard.html";

/// The reason why the file given to `--playable` cannot be used.
#[derive(Debug, thiserror::Error)]
enum PageError {
    #[error("{} cannot be read: {source}\n{BUILD_HELP}", quoted(&.path.to_string_lossy()))]
    Unreadable { path: PathBuf, source: io::Error },
    #[error("{} is not the single-file version of the web page\n{BUILD_HELP}", quoted(&.0.to_string_lossy()))]
    NotThePage(PathBuf),
}

#[derive(Debug, thiserror::Error)]
#[error(
    "a playable page opens one lesson, but {} has several\n\
     help: specify one of its lessons, or leave out `--playable`",
    quoted(.0)
)]
struct SeveralAsPage(String);

#[derive(Debug, thiserror::Error)]
enum QuizOptionError {
    #[error("a Moodle quiz always includes its answers\nhelp: leave out `--answers`")]
    Answers,
    #[error(
        "`--cases` applies only to a Moodle quiz\nhelp: add `-o quiz.xml`, or leave out `--cases`"
    )]
    CasesWithoutQuiz,
    #[error(
        "a Moodle quiz has no versions\nhelp: use `--cases`, or write an exam with `-o exam.html`"
    )]
    Versions,
}

#[derive(Debug, thiserror::Error)]
enum NothingToPrint {
    #[error(
        "{} has nothing to print, because it has no sentence or question, and nothing happens in its run\n\
         help: add `say` or `predict` steps to its `script`, or print its `lesson.problems` with `--versions 1`",
        quoted(.0)
    )]
    Worksheet(String),
    #[error(
        "{} has no answers to print, because it asks no question\n\
         help: leave out `--answers`, or add a `predict` step to its `script`",
        quoted(.0)
    )]
    Answers(String),
}

/// A lesson or another preset. It is loaded only once, because it may come from standard input.
struct LoadedLesson {
    /// Its full name or its path.
    preset: String,
    scenario: Arc<Scenario>,
}

impl LoadedLesson {
    fn load(name: &str) -> CliResult<Self> {
        let preset = find_lesson(name)?;
        let scenario = load_story(&preset)?;
        Ok(Self { preset, scenario })
    }

    fn name(&self) -> &str {
        lesson_name(&self.preset)
    }

    fn is_silent(&self) -> bool {
        let mut steps = self.scenario.script.iter();
        steps.all(|step| step.prompt().is_none())
    }

    /// A problem that cannot be read counts too, so that its mistake is reported.
    fn has_only_problems(&self) -> bool {
        self.is_silent() && !problems_of(&self.scenario).is_ok_and(|all| all.is_empty())
    }
}

pub(super) fn handout(args: &HandoutArgs, format: HandoutFormatArg) -> CliResult {
    check_quiz_options(args, format)?;
    let names = expand_lesson_lists(slice::from_ref(&args.lesson))?;
    let lessons = names.iter().map(|name| LoadedLesson::load(name));
    let lessons = lessons.collect::<CliResult<Vec<_>>>()?;
    let first = lessons.first().ok_or(EmptyLessonList)?;
    let mut status = 0;
    let text = match (&args.playable, format) {
        (Some(_), _) if names.len() > 1 => return Err(SeveralAsPage(args.lesson.clone()).into()),
        (Some(page), _) => playable(page, &play(first, args).reference.link)?,
        (None, HandoutFormatArg::Markdown) => {
            sheets(args, &lessons, Markup::Markdown, &mut status)?
        }
        (None, HandoutFormatArg::Html) => sheets(args, &lessons, Markup::Html, &mut status)?,
        (None, HandoutFormatArg::Moodle) => quiz(args, &lessons)?,
    };
    print(&text);
    Ok(status)
}

fn check_quiz_options(args: &HandoutArgs, format: HandoutFormatArg) -> Result<(), QuizOptionError> {
    match format {
        HandoutFormatArg::Moodle if args.answers => Err(QuizOptionError::Answers),
        HandoutFormatArg::Moodle if args.versions.is_some() => Err(QuizOptionError::Versions),
        HandoutFormatArg::Markdown | HandoutFormatArg::Html if args.cases.is_some() => {
            Err(QuizOptionError::CasesWithoutQuiz)
        }
        _ => Ok(()),
    }
}

/// Returns the worksheet or the exam for the `loaded` lessons, of which there is at least one.
/// Raises the exit `status` if a run is cut off.
fn sheets(
    args: &HandoutArgs,
    loaded: &[LoadedLesson],
    markup: Markup,
    status: &mut u8,
) -> CliResult<String> {
    if args.versions.is_some() || loaded.iter().all(LoadedLesson::has_only_problems) {
        return exam(args, loaded, markup);
    }
    let mut lessons = Vec::new();
    for lesson in loaded {
        let content = play(lesson, args);
        *status = warn_of_early_end(&content.report.timeline).max(*status);
        if content.event_times.is_empty() && lesson.is_silent() {
            return Err(NothingToPrint::Worksheet(lesson.preset.clone()).into());
        }
        lessons.push(content);
    }
    if args.answers && !lessons.iter().any(HandoutContent::has_questions) {
        return Err(NothingToPrint::Answers(args.lesson.clone()).into());
    }
    let title = list_title(&args.lesson);
    let is_single = title.is_none() && lessons.len() == 1;
    let title = title.unwrap_or_else(|| lessons[0].scenario().title.clone());
    Ok(if args.answers {
        let ends_course = Part::named(&args.lesson).is_some_and(|part| part.is_final());
        handout::answers(&title, &lessons, ends_course, markup)
    } else if markup == Markup::Html && is_single {
        handout::page(&lessons[0])
    } else {
        handout::handout(&title, &lessons, markup)
    })
}

/// Returns a copy of the web page that opens `link` by default. A link in the page's URL takes
/// precedence.
fn playable(page: &Path, link: &RunLink) -> Result<String, PageError> {
    const MARK: &str = "<meta name=\"laggard-run\" content=\"";
    const MAX_MIB: usize = 64;
    let text = read_file(page, MAX_MIB)
        .and_then(|bytes| io::read_to_string(bytes.as_slice()))
        .map_err(|source| PageError::Unreadable {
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

/// Plays a lesson and collects the content of its handout.
fn play(lesson: &LoadedLesson, args: &HandoutArgs) -> HandoutContent {
    let LoadedLesson { preset, scenario } = lesson;
    let seed = args.seed.value.map_or(scenario.seed, Seed);
    let reference = PresetReference {
        preset: Some(preset.clone()).filter(|preset| preset != "-"),
        lesson: lesson_names()
            .position(|lesson| lesson == *preset)
            .map(|place| place + 1),
        page: args.page.known_address(),
        link: RunLink::to_preset(scenario, seed),
    };
    with_progress_message(preset, scenario, || {
        HandoutContent::of(scenario, seed, reference)
    })
}

#[cfg(test)]
mod tests {
    use clap::Parser as _;

    use super::*;
    use crate::cli::native::args::{Args, CliCommand};

    #[test]
    fn the_format_follows_the_name_of_the_file_unless_it_is_given() {
        use HandoutFormatArg::{Html, Markdown, Moodle};
        for (options, format) in [
            ("-o p.html", Html),
            ("-o P.HTM", Html),
            ("-o html.md", Markdown),
            ("-o quiz.xml", Moodle),
            ("--format markdown -o p.html", Markdown),
            ("--format html -o p.md", Html),
        ] {
            let line = format!("laggard handout lag {options}");
            let Some(CliCommand::Handout(args)) = Args::parse_from(line.split(' ')).command else {
                panic!("{line}")
            };
            assert_eq!(args.output.chosen_format().unwrap(), Some(format), "{line}");
        }
    }
}
