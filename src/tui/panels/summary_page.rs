//! The last page of a lesson: its rule, and a summary of the run. A reader understands the page without the lesson. And the
//! last page of a course: all its rules.

use crate::{
    check::pluralize,
    lab::Snapshot,
    terminal::paint::{ColourRole, Line, Painter, Rect, cells, join, wrap},
    tui::ui::{QuestionResult, SummaryPage, Ui},
};

/// Names of lessons up to this width stand in one column on every screen.
const MIN_NAME_WIDTH: usize = 12;

/// Draws the page over the picture, from the second row on.
pub(crate) fn draw_summary_page(paint: &mut Painter<'_>, area: Rect, ui: &Ui, snapshot: &Snapshot) {
    let lesson = match (&ui.summary_page, &snapshot.scenario.lesson) {
        (SummaryPage::Course(rules), _) => return draw_course_page(paint, area, rules),
        (SummaryPage::Shown, Some(lesson)) => lesson,
        _ => return,
    };
    let page = draw_empty_page(
        paint,
        area,
        &format!("{}: the end", snapshot.scenario.title),
    );
    let rule = wrap(&lesson.rule, page.width).into_iter();
    let mut lines: Vec<Line<'_>> = rule
        .map(|line| paint.bold_span(line, ColourRole::Text).into())
        .collect();
    let asked = ui
        .question
        .results
        .iter()
        .filter(|result| result.has_guesses())
        .map(describe_question);
    let asked = join(asked, ". ");
    let goal = snapshot.scenario.goal.as_ref();
    let words = (!lesson.terms.is_empty())
        .then(|| format!("{} (? explains them)", lesson.terms.join(", ")));
    let about = [
        ("but", lesson.beyond.clone()),
        ("words", words),
        ("seen", Some(describe_run(snapshot))),
        ("asked", Some(asked).filter(|asked| !asked.is_empty())),
        ("now", Some(format!("You can predict {}.", lesson.predict))),
        ("try", goal.map(|goal| goal.text.to_string())),
    ];
    let paragraphs = about.into_iter().filter_map(|(head, text)| {
        let head = paint.span(format!("{head:<6}"), ColourRole::Dim);
        Some(paint.hanging_lines(
            &head,
            wrap(&text?, page.width.saturating_sub(6)),
            ColourRole::Text,
        ))
    });
    let paragraphs: Vec<Vec<Line<'_>>> = paragraphs.collect();
    // Empty lines give way before any text does.
    let mut spare = usize::from(page.height)
        .saturating_sub(2 + lines.len() + paragraphs.iter().map(Vec::len).sum::<usize>());
    for paragraph in paragraphs {
        lines.extend((spare > 0).then(Line::default));
        spare = spare.saturating_sub(1);
        lines.extend(paragraph);
    }
    paint.lines(page, &lines);
    let attempt = if goal.is_some() {
        "Enter: try it   "
    } else {
        ""
    };
    let next = format!("{}   {attempt}N: back   Esc: away", ui.next_lesson_label());
    paint.text(
        page,
        page.height.saturating_sub(1),
        next,
        ColourRole::Accent,
    );
}

/// Clears the screen below its first row and draws the title. Returns the area for the text.
fn draw_empty_page(paint: &mut Painter<'_>, area: Rect, title: &str) -> Rect {
    let area = Rect {
        y: area.y + 1,
        height: area.height.saturating_sub(1),
        ..area
    };
    paint.clear(area);
    paint.rule(area, title);
    Rect::new(
        area.x + 3,
        area.y + 2,
        area.width.saturating_sub(6),
        area.height.saturating_sub(3),
    )
}

/// Each rule in full if all of them fit, else its first sentence.
fn draw_course_page(paint: &mut Painter<'_>, area: Rect, rules: &[(String, String)]) {
    let page = draw_empty_page(paint, area, "The rules of the course");
    let width_of = |name: &str| name.chars().count() + 2;
    // A name that takes more than a sixth of the page indents only its own rule.
    let widths = rules.iter().map(|(name, _)| width_of(name));
    let column = widths
        .filter(|width| *width <= usize::from(page.width / 6).max(MIN_NAME_WIDTH))
        .max();
    let lines_of = |shorten: fn(&str) -> &str| -> Vec<Line<'_>> {
        let lines = |(name, rule): &(String, String)| {
            let name_width = width_of(name).max(column.unwrap_or(0));
            let text_width = page.width.saturating_sub(cells(name_width));
            let head = paint.span(format!("{name:<name_width$}"), ColourRole::Dim);
            paint.hanging_lines(&head, wrap(shorten(rule), text_width), ColourRole::Text)
        };
        rules.iter().flat_map(lines).collect()
    };
    let room = usize::from(page.height.saturating_sub(1));
    let mut lines = lines_of(|rule| rule);
    if lines.len() > room {
        lines = lines_of(|rule| rule.split_inclusive(". ").next().unwrap_or(rule));
    }
    let more = if lines.len() > room {
        "   a larger window shows more"
    } else {
        ""
    };
    paint.lines(
        Rect {
            height: cells(room),
            ..page
        },
        &lines,
    );
    paint.text(
        page,
        cells(room),
        format!("the end of the course   Esc: away{more}"),
        ColourRole::Accent,
    );
}

/// The last sentence of a question, the answer, and the votes.
fn describe_question(result: &QuestionResult) -> String {
    let question = result
        .question
        .rsplit_once(". ")
        .map_or(&*result.question, |(_, question)| question);
    format!("{question} {}: {}", result.answer, result.describe())
}

/// Answers and losses of the run.
fn describe_run(snapshot: &Snapshot) -> String {
    let tally = &snapshot.tally;
    let lost: u64 = snapshot.lost_writes().iter().map(|(_, lost)| lost).sum();
    let failed = tally.refused + tally.timed_out;
    format!(
        "{} answered, {} of them stale; {} confirmed, {lost} of them lost; {} without an answer.",
        pluralize(tally.reads, "read"),
        tally.stale_reads,
        pluralize(tally.writes, "write"),
        pluralize(failed, "request"),
    )
}
