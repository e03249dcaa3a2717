//! Draws problems with the lines of the file they stand in.

use std::fmt;

use annotate_snippets::{AnnotationKind, Group, Level, Renderer, Snippet};

use super::{DocumentError, DocumentErrors, MAX_PROBLEMS, SourceFile, SourceRange};

/// Problems beyond this many are only counted.
const MAX_SHOWN: usize = 20;

/// Columns that a drawing may take.
const WIDTH: usize = 100;

/// Whether a drawing may hold colour escapes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RenderStyle {
    /// Text only, for files, pipes and tests.
    Plain,
    /// With ANSI colours, for terminals.
    Styled,
}

impl DocumentErrors {
    /// Draws them for a terminal; ends with a newline.
    pub fn render(&self, style: RenderStyle) -> String {
        let Self {
            source,
            list: problems,
        } = self;
        let renderer = match style {
            RenderStyle::Plain => Renderer::plain(),
            RenderStyle::Styled => Renderer::styled(),
        }
        .term_width(WIDTH);
        let shown = problems.iter().take(MAX_SHOWN);
        let mut drawn: Vec<String> = shown
            .map(|problem| {
                renderer
                    .render(&[group(source, problem)])
                    .trim_end()
                    .to_owned()
            })
            .collect();
        if problems.len() > MAX_SHOWN {
            let at_least = if problems.len() < MAX_PROBLEMS {
                ""
            } else {
                "at least "
            };
            drawn.push(format!(
                "and {at_least}{} more problems in {}",
                problems.len() - MAX_SHOWN,
                source.name
            ));
        }
        drawn.join("\n\n") + "\n"
    }
}

fn group<'a>(source: &'a SourceFile, problem: &'a DocumentError) -> Group<'a> {
    Group::with_title(Level::ERROR.primary_title(&problem.message))
        .elements(
            problem
                .range
                .map(|place| snippet(source, place, problem.related.as_ref())),
        )
        .elements(problem.help.as_ref().map(|help| Level::HELP.message(help)))
}

/// The first lines of both places; the lines between them are folded.
fn snippet<'a>(
    source: &'a SourceFile,
    place: SourceRange,
    other: Option<&'a (SourceRange, String)>,
) -> Snippet<'a, annotate_snippets::Annotation<'a>> {
    let second = other.map_or(place, |(place, _)| *place);
    let own = line_around(&source.text, place);
    let others = line_around(&source.text, second);
    let start = own.0.min(others.0);
    let end = own.1.max(others.1);
    let within = |place: SourceRange, line_end: usize| {
        place.start - start..place.end.min(line_end).max(place.start) - start
    };
    let context = AnnotationKind::Context.span(within(second, others.1));
    Snippet::source(&source.text[start..end])
        .path(source.name.as_str())
        .line_start(place.line.min(second.line))
        .annotation(AnnotationKind::Primary.span(within(place, own.1)))
        .annotations(other.map(|(_, why)| context.label(why.as_str())))
}

/// Where the line that `place` starts in begins and ends, its line break excluded.
fn line_around(text: &str, place: SourceRange) -> (usize, usize) {
    let start = text[..place.start]
        .rfind('\n')
        .map_or(0, |newline| newline + 1);
    let end = text[place.start..]
        .find('\n')
        .map_or(text.len(), |newline| place.start + newline);
    (
        start,
        start
            + text[start..end]
                .trim_end_matches('\r')
                .len()
                .max(place.start - start),
    )
}

impl fmt::Display for DocumentErrors {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.render(RenderStyle::Plain).trim_end())
    }
}

impl std::error::Error for DocumentErrors {}
