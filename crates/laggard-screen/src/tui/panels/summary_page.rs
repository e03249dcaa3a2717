//! The closing card of a lesson, the last page of a course with all its rules, and the last page of
//! a homework.

use laggard_practice::PASS_PERCENT;
use laggard_sim::scenario::Lesson;
use laggard_support::{
    text::{join, pluralize},
    text_layout::{cells, wrap},
};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::Snapshot;
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect,
    },
    text::{Line, Span},
    widgets::{Paragraph, Widget},
};

use super::parts::{spaced, titled_rule, wrapped};
use crate::{
    course::{
        lessons::LessonRule,
        parts::{CLOSING, CLOSING_TITLE},
    },
    tui::state::{Assignment, Exercise, SummaryPage, Ui},
};

/// Lesson names up to this width are aligned in one column, however narrow the screen is.
const MIN_NAME_WIDTH: usize = 12;
/// The width of the heading before each paragraph of a lesson's page.
const HEADING_WIDTH: usize = 6;
/// A card that leaves fewer rows than this has no picture.
const MIN_PICTURE_HEIGHT: u16 = 6;
/// The maximum width of text, because longer lines are hard to read.
const MAX_TEXT_WIDTH: u16 = 110;
/// The note beside the title of the last pages of the course.
const END_OF_COURSE: &str = "the end of the course";

/// The page that [`Ui::summary_page`] asks for.
pub(crate) struct SummaryWidget<'a> {
    ui: &'a Ui,
    snapshot: &'a Snapshot,
    styles: Styles<'a>,
}

impl<'a> SummaryWidget<'a> {
    pub(crate) fn new(ui: &'a Ui, snapshot: &'a Snapshot) -> Self {
        Self {
            ui,
            snapshot,
            styles: ui.styles(),
        }
    }

    /// Draws the page. Returns the area that a lesson's card leaves free for its last picture.
    pub(crate) fn draw(self, area: Rect, buffer: &mut Buffer) -> Option<Rect> {
        match (
            &self.ui.summary_page,
            &self.snapshot.scenario.lesson,
            &self.ui.exercise,
        ) {
            (SummaryPage::Course(rules), ..) => self.render_course(rules, area, buffer),
            (SummaryPage::Closing, ..) => self.render_closing(area, buffer),
            (SummaryPage::Lesson, Some(lesson), _) => {
                return self.render_lesson(lesson, area, buffer);
            }
            (SummaryPage::Homework, _, Exercise::Homework(assignment)) => {
                self.render_homework(assignment, area, buffer);
            }
            _ => {}
        }
        None
    }

    fn render_lesson(&self, lesson: &Lesson, area: Rect, buffer: &mut Buffer) -> Option<Rect> {
        let title = &self.snapshot.scenario.title;
        titled_rule(title, "what to remember", area.width, self.styles).render(area, buffer);
        let page = text_area(area);

        let mut paragraphs = vec![wrapped(
            &lesson.rule,
            page.width,
            ColourRole::Title,
            self.styles,
        )];
        for (heading, text) in [("But", lesson.beyond.clone()), ("Try", self.invitation())] {
            if let Some(text) = text {
                paragraphs.push(self.paragraph(heading, HEADING_WIDTH, &text, page.width));
            }
        }
        let lines = spaced(paragraphs, page.height);
        let [_, picture, text] = Layout::vertical([Length(1), Fill(1), Length(cells(lines.len()))])
            .spacing(1)
            .areas(area);
        let has_script = !self.snapshot.scenario.script.is_empty();
        let has_picture = has_script && picture.height >= MIN_PICTURE_HEIGHT;
        Paragraph::new(lines).render(if has_picture { text } else { page }, buffer);
        has_picture.then_some(picture)
    }

    /// Says how the last round of practice went, and what Enter begins.
    fn invitation(&self) -> Option<String> {
        let record = &self.ui.practice_record;
        let scenario = &self.snapshot.scenario;
        let mut sentences = Vec::new();
        if !record.results.is_empty() {
            let right = record.results.iter().filter(|is_right| **is_right).count();
            sentences.push(format!("You solved {right} of {}.", record.results.len()));
        }
        match &scenario.goal {
            Some(goal) if record.offers_goal(scenario) => {
                if record.problems > 0 {
                    sentences
                        .push("Type :practice for new cases, or press Enter for this task.".into());
                }
                sentences.push(goal.text.to_string());
            }
            _ if record.problems == 0 => return None,
            _ if record.rounds > 0 => sentences.push("Press Enter for new cases.".into()),
            _ => {
                let problems = pluralize(record.problems as u64, "problem");
                sentences.push(format!(
                    "Press Enter for {problems} with other numbers and events."
                ));
            }
        }
        Some(sentences.join(" "))
    }

    fn render_homework(&self, assignment: &Assignment, area: Rect, buffer: &mut Buffer) {
        let homework = &assignment.homework;
        let title = format!("The homework of {}", homework.student);
        let seed = format!("seed {}", homework.seed.0);
        titled_rule(&title, &seed, area.width, self.styles).render(area, buffer);
        let page = text_area(area);

        let open = homework.score().open;
        let total = homework.questions.len();
        let progress = format!(
            "You have answered {} of {total} questions.",
            total - open.len()
        );
        let mut paragraphs = vec![wrapped(
            &progress,
            page.width,
            ColourRole::Title,
            self.styles,
        )];
        let mut add = |heading, text: String| {
            paragraphs.push(self.paragraph(heading, HEADING_WIDTH, &text, page.width));
        };
        if !open.is_empty() {
            add("Open", join(open.iter().map(ToString::to_string), ", "));
        }
        add("File", file_advice(assignment));
        add(
            "Pass",
            format!("At least {PASS_PERCENT} % of the answers must be right."),
        );
        Paragraph::new(spaced(paragraphs, page.height)).render(page, buffer);
    }

    /// Draws the rules of a course. If they do not all fit, only the first sentence of each is
    /// drawn.
    fn render_course(&self, rules: &[LessonRule], area: Rect, buffer: &mut Buffer) {
        let page = text_area(area);
        // A name that is wider than a sixth of the page does not widen the column of names. Only
        // its own rule is indented further.
        let limit = usize::from(page.width / 6).max(MIN_NAME_WIDTH);
        let widths = rules.iter().map(|lesson| heading_width(&lesson.name));
        let column = widths.filter(|width| *width <= limit).max().unwrap_or(0);
        let lines_of = |shorten: fn(&str) -> &str| -> Vec<Line<'static>> {
            let paragraphs = rules.iter().map(|LessonRule { name, rule }| {
                self.paragraph(
                    name,
                    heading_width(name).max(column),
                    shorten(rule),
                    page.width,
                )
            });
            paragraphs.flatten().collect()
        };
        let room = usize::from(page.height);
        let mut lines = lines_of(|rule| rule);
        if lines.len() > room {
            lines = lines_of(first_sentence);
        }
        let (title, end) = match self.ui.finished_part() {
            Some(part) => (format!("The rules of part {}", part.number), part.title),
            None => ("The rules of the course".to_owned(), END_OF_COURSE),
        };
        let note = if lines.len() > room {
            "a larger window shows more"
        } else {
            end
        };
        titled_rule(&title, note, area.width, self.styles).render(area, buffer);
        Paragraph::new(lines).render(page, buffer);
    }

    fn render_closing(&self, area: Rect, buffer: &mut Buffer) {
        titled_rule(CLOSING_TITLE, END_OF_COURSE, area.width, self.styles).render(area, buffer);
        let page = text_area(area);
        let widths = CLOSING.iter().map(|(heading, _)| heading_width(heading));
        let indent = widths.max().unwrap_or(0);
        let paragraphs =
            CLOSING.map(|(heading, text)| self.paragraph(heading, indent, text, page.width));
        Paragraph::new(spaced(paragraphs.into(), page.height)).render(page, buffer);
    }

    /// Returns `text` indented by `indent` columns, with `heading` before its first line.
    fn paragraph(
        &self,
        heading: &str,
        indent: usize,
        text: &str,
        width: u16,
    ) -> Vec<Line<'static>> {
        let mut heading = heading;
        let mut lines = Vec::new();
        for line in wrap(text, width.saturating_sub(cells(indent))) {
            let head = format!("{heading:<indent$}");
            lines.push(self.styles.span(head, ColourRole::Dim) + Span::raw(line));
            heading = "";
        }
        lines
    }
}

/// Returns the width of a heading together with the gap after it.
fn heading_width(heading: &str) -> usize {
    heading.chars().count() + 2
}

/// Returns the first sentence of a rule. A preset gives its rule as one text, without a short form.
fn first_sentence(rule: &str) -> &str {
    rule.split_inclusive(". ").next().unwrap_or(rule)
}

/// Returns the part of a page below its title.
fn text_area(page: Rect) -> Rect {
    let [_, below] = Layout::vertical([Length(2), Fill(1)]).areas(page);
    let [text] = Layout::horizontal([Length(MAX_TEXT_WIDTH)]).areas(below);
    text
}

/// Says which file has the answers of a homework, and what to do with it.
fn file_advice(assignment: &Assignment) -> String {
    let file = assignment.delivered_name();
    if !assignment.is_saved() || assignment.has_undelivered() {
        return format!("{file} could not be written. Type :save to try again.");
    }
    let mut advice = if assignment.is_complete() {
        format!("Your answers are in {file}. Hand in this file.")
    } else {
        format!("Your answers so far are in {file}. Answer the rest before you hand it in.")
    };
    if assignment.is_in_page() {
        advice += " To download it again, type :save or tap \"file\".";
    }
    advice
}
