//! The handout as one self-contained HTML file, with a slider that moves through the run. Without
//! JavaScript, each sentence has its own picture. With JavaScript, one moving picture replaces
//! those pictures.

use std::{collections::BTreeMap, fmt::Write as _};

use laggard_sim::{RunPosition, SimDuration};
use laggard_support::text::escape_xml;
use laggard_term::{
    svg::{FrameSequence, ThemedFrame},
    theme::ThemeKind,
};
use laggard_view::Snapshot;

use super::{
    content::{AnsweredQuestion, HandoutContent, NarrationLine},
    frames::{moment_names, select_moments},
    markup::{Markup, fill_template, illustrator},
    sheet::{repeat_section, terms},
    spoilers::spoiling_pictures,
};
use crate::print::description::describe;

/// The template. `{{name}}` marks the place of a part.
const PAGE: &str = include_str!("page.html");
/// The limits of a page. A run that would exceed them gets fewer frames between its events.
const MAX_FRAMES: usize = 1_000;
const MAX_BYTES: usize = 1_000_000;
/// The shortest time between two frames. It doubles until the page is within its limits.
const MIN_FRAME_INTERVAL: SimDuration = SimDuration::millis(20);
const MAX_DOUBLINGS: u32 = 16;

/// Returns the handout as an HTML page.
pub fn page(content: &HandoutContent) -> String {
    let mut text = String::new();
    for doublings in 0..MAX_DOUBLINGS {
        let moments = select_moments(content, SimDuration(MIN_FRAME_INTERVAL.0 << doublings));
        if moments.len() > MAX_FRAMES {
            continue;
        }
        text = HandoutPage::of(content, moments).render();
        if text.len() <= MAX_BYTES {
            break;
        }
    }
    text
}

struct HandoutPage<'a> {
    content: &'a HandoutContent,
    moments: Vec<RunPosition>,
    /// The name of each moment in URLs.
    names: Vec<String>,
    frames: FrameSequence,
    /// The line below the moving picture, as a paragraph for each frame in which it changes.
    lines: String,
    /// The picture below each sentence, as HTML.
    stills: BTreeMap<RunPosition, String>,
    /// The picture of two runs below a sentence that compares them, as HTML.
    comparisons: Vec<(&'a NarrationLine, String)>,
}

impl<'a> HandoutPage<'a> {
    fn of(content: &'a HandoutContent, moments: Vec<RunPosition>) -> Self {
        let mut frames = FrameSequence::default();
        let mut stills = BTreeMap::new();
        let mut light = illustrator(ThemeKind::Light);
        let mut dark = illustrator(ThemeKind::Dark);
        let mut lines = String::new();
        let mut last_line = String::new();
        let mut index = 0;
        content.replay(&moments, |moment, snapshot| {
            let line = snapshot
                .shown_events()
                .last()
                .map_or_default(|event| escape_xml(&event.text));
            if line != last_line {
                // Writing to a String cannot fail.
                let _ = write!(lines, "<p data-from=\"{index}\">{line}</p>");
                last_line = line;
            }
            index += 1;
            let frame = ThemedFrame {
                light: light.picture(snapshot),
                dark: dark.picture(snapshot),
            };
            frames.add(&frame);
            if content.is_narrated(moment) {
                let description = hidden_description(snapshot);
                let still = frames.still(&frame, "");
                let figure =
                    format!("<figure class=\"still\" aria-hidden=\"true\">{still}</figure>");
                stills.insert(moment, description + &figure);
            }
        });

        let mut comparisons = Vec::new();
        for line in content.narration() {
            if let Some(snapshot) = content.comparison(line) {
                comparisons.push((line, comparison_figure(&snapshot, &mut frames)));
            }
        }

        Self {
            content,
            names: moment_names(&moments),
            moments,
            frames,
            lines,
            stills,
            comparisons,
        }
    }

    /// Returns the comparison that belongs to `line`, or `still` if it has none.
    fn figure<'s>(&'s self, line: &NarrationLine, still: &'s str) -> &'s str {
        let comparison = self
            .comparisons
            .iter()
            .find(|(other, _)| std::ptr::eq(*other, line));
        comparison.map_or(still, |(_, figure)| figure)
    }

    fn render(mut self) -> String {
        let title = &self.content.scenario().title;
        let items = self.items();
        let run = self.frames.render(&format!(
            "{title}: the replicas at the time selected with the slider"
        ));
        // Times are formatted as everywhere else in the program.
        let times: Vec<String> = self
            .moments
            .iter()
            .map(|moment| moment.time.to_string())
            .collect();
        let parts = [
            ("title", escape_xml(title)),
            ("dark", self.frames.dark_style_sheet()),
            ("lesson", self.lesson()),
            ("about", self.about()),
            ("run", run),
            ("lines", self.lines.clone()),
            ("names", self.names.join(" ")),
            ("clocks", times.join(",")),
            ("marks", self.marks()),
            ("story", items),
            ("rule", self.rule()),
            ("events", self.events()),
            ("footer", repeat_section(self.content, Markup::Html)),
        ];
        fill_template(PAGE, &parts)
    }

    /// Returns the index of the first frame that shows this position.
    fn frame_index(&self, at: RunPosition) -> usize {
        let first = self
            .moments
            .partition_point(|moment| moment.by_time() < at.by_time());
        first.min(self.moments.len().saturating_sub(1))
    }

    fn lesson(&self) -> String {
        let Some(lesson) = self.content.lesson() else {
            return String::new();
        };
        let number = self
            .content
            .reference
            .lesson
            .map(|number| format!("Lesson {number} · "));
        format!(
            "<p class=\"soft\">{}{} minutes</p>\n  ",
            number.unwrap_or_default(),
            lesson.minutes
        )
    }

    fn about(&self) -> String {
        let mut text = String::new();
        let about = self.content.scenario().about.trim();
        // Writing to a String cannot fail.
        if !about.is_empty() {
            let _ = write!(text, "<p class=\"about\">{}</p>", escape_xml(about));
        }
        if let Some(objective) = self.content.objective() {
            let _ = write!(text, "<p>{}</p>", escape_xml(&objective));
        }
        text
    }

    fn items(&self) -> String {
        let mut text = String::new();
        let mut number = 0;
        let mut previous_position = None;
        let spoils = spoiling_pictures(self.content);
        for (index, item) in self.content.items.iter().enumerate() {
            let at = item.line.position;
            let frame = self.frame_index(at);

            // If nothing has happened since the last picture, only a slide needs to repeat it.
            let mut anchor = String::new();
            let mut still = self.stills[&at].clone();
            if previous_position == Some(at) {
                let is_last_hidden = spoils[index - 1] && !spoils[index];
                if !is_last_hidden {
                    still = Markup::Html.only_on_slides(&still);
                }
            } else {
                // The link points to its own anchor, so it works without JavaScript.
                let name = &self.names[frame];
                anchor = format!(
                    "<a class=\"when\" id=\"t={name}\" href=\"#t={name}\">{}</a>",
                    at.time
                );
            }

            previous_position = Some(at);
            let still = self.figure(&item.line, &still);
            let words = escape_xml(&item.line.text);
            let (class, body) = match &item.question {
                None if self.content.is_before_answers(index) => {
                    ("", format!("<p>{words}</p>{still}"))
                }
                None => ("", spoiler(&format!("<p>{words}</p>{still}"))),
                Some(question) => {
                    number += 1;
                    (
                        " class=\"asks\"",
                        self.question(number, &words, question, still),
                    )
                }
            };
            let mark = if spoils[index] { " data-spoils" } else { "" };
            let _ = write!(
                text,
                "\n<li{class}{mark} data-at=\"{frame}\">{anchor}{body}</li>"
            );
        }
        text
    }

    fn question(
        &self,
        number: u32,
        legend: &str,
        question: &AnsweredQuestion,
        still: &str,
    ) -> String {
        let mut text = format!("<fieldset><legend>{legend}</legend>");
        let correct = question.correct_choice().map(|choice| choice.letter);
        for choice in &question.choices {
            let class = if correct == Some(choice.letter) {
                " class=\"right\""
            } else {
                ""
            };
            let words = format!(
                "<span>{}: {}</span>",
                choice.letter,
                escape_xml(&choice.text)
            );
            let _ = write!(
                text,
                "<label{class}><input type=\"radio\" name=\"q{number}\">{words}</label>"
            );
        }
        text.extend(["</fieldset>", still]);

        let reason_at = question.reason.as_ref().map(|reason| reason.position);
        let Some(at) = reason_at.or(question.event.as_ref().map(|event| event.position)) else {
            return text;
        };
        let frame = self.frame_index(at);
        let _ = write!(
            text,
            "<details data-at=\"{frame}\"><summary>Show the answer</summary>"
        );
        if let Some(answer) = question.lettered_answer() {
            let _ = write!(text, "<p class=\"answer\">{}</p>", escape_xml(&answer));
        }
        if let Some(reason) = &question.reason {
            let still = self.figure(reason, &self.stills[&reason.position]);
            let _ = write!(text, "<p>{}</p>{still}", escape_xml(&reason.text));
        }
        text + "</details>"
    }

    /// Returns the marks on the slider. If a sentence and the question after it share a frame, only
    /// the question is marked.
    fn marks(&self) -> String {
        let last = self.moments.len().saturating_sub(1).max(1);
        let mut marks = BTreeMap::new();
        for item in &self.content.items {
            let (class, sign) = if item.question.is_some() {
                (" class=\"q\"", "?")
            } else {
                ("", "")
            };
            let thousandths = self.frame_index(item.line.position) * 1_000 / last;
            let mark = format!(
                "<i{class} aria-hidden=\"true\" style=\"--at:{thousandths}e-3\">{sign}</i>"
            );
            marks.insert(thousandths, mark);
        }
        marks.into_values().collect()
    }

    fn rule(&self) -> String {
        let Some(lesson) = self.content.lesson() else {
            return String::new();
        };
        let beyond = lesson
            .beyond
            .as_ref()
            .map(|beyond| format!("<p>{}</p>", escape_xml(beyond)));
        let rule = format!(
            "<blockquote>{}</blockquote>{}{}",
            escape_xml(&lesson.rule),
            beyond.unwrap_or_default(),
            terms(self.content, Markup::Html)
        );
        let rule = if self.content.has_questions() {
            spoiler(&rule)
        } else {
            rule
        };
        format!("<section class=\"rule\"><h2>What to remember</h2>{rule}</section>")
    }

    fn events(&self) -> String {
        let mut text =
            String::from("<details id=\"events\"><summary>All events of the run</summary><table>");
        for event in &self.content.first_events {
            let frame = self.frame_index(event.position);
            let link = format!(
                "<a class=\"when\" href=\"#t={}\">{}</a>",
                self.names[frame], event.position.time
            );
            let words = escape_xml(&event.text);
            let _ = write!(text, "\n<tr><td>{link}</td><td>{words}</td></tr>");
        }
        text += "</table>";
        let hidden = self.content.event_times.len() - self.content.first_events.len();
        if hidden > 0 {
            let _ = write!(
                text,
                "<p>The table leaves out the last {hidden} of the events. <code>laggard run</code> prints them all.</p>"
            );
        }
        text + "</details>"
    }
}

/// Returns a description of the cluster that is hidden visually and read only by screen readers.
fn hidden_description(snapshot: &Snapshot) -> String {
    let paragraph = escape_xml(&describe(snapshot));
    format!("<p class=\"heard\">{paragraph}</p>")
}

/// Draws two runs side by side. This figure stays visible with JavaScript, because the moving
/// picture shows only one run.
fn comparison_figure(snapshot: &Snapshot, frames: &mut FrameSequence) -> String {
    let draw = |kind| illustrator(kind).picture(snapshot);
    let frame = ThemedFrame {
        light: draw(ThemeKind::Light),
        dark: draw(ThemeKind::Dark),
    };
    format!(
        "<figure class=\"compared\">{}</figure>",
        frames.still(&frame, &describe(snapshot))
    )
}

/// Hides text that gives away an answer until the reader opens it.
fn spoiler(html: &str) -> String {
    format!(
        "<details class=\"later\"><summary>Read this after you have chosen your answer</summary>{html}</details>"
    )
}
