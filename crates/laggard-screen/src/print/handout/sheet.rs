//! The handout for paper. The answers, and everything that would give them away, are on a separate
//! sheet.

use std::collections::BTreeMap;

use laggard_preset::terms::TERMS;
use laggard_sim::RunPosition;
use unicode_width::UnicodeWidthStr as _;

use super::{
    content::{HandoutContent, NarrationLine, PresetReference},
    markup::Markup,
    spoilers::spoiling_pictures,
};
use crate::{
    course::parts::{CLOSING, CLOSING_TITLE},
    print::description::describe,
};

/// Returns the sheets for the class. The terms of all lessons come last, on a sheet of their own,
/// because a definition beside a question could answer it.
pub fn handout(title: &str, lessons: &[HandoutContent], markup: Markup) -> String {
    let mut sheets: Vec<String> = lessons
        .iter()
        .map(|content| Sheet { content, markup }.questions())
        .collect();
    let definitions: String = lessons
        .iter()
        .map(|content| terms(content, markup))
        .collect();
    if !definitions.is_empty() {
        let mut sheet = markup.heading("Terms");
        if lessons.iter().any(HandoutContent::has_questions) {
            sheet +=
                &markup.paragraph("Read these definitions after you have answered the questions.");
        }
        sheets.push(sheet + &definitions);
    }
    markup.document(title, &sheets)
}

/// Returns the sheets for the teacher. If `ends_course`, the course's closing words follow them.
pub fn answers(
    title: &str,
    lessons: &[HandoutContent],
    ends_course: bool,
    markup: Markup,
) -> String {
    let mut sheets: Vec<String> = lessons
        .iter()
        .map(|content| Sheet { content, markup }.answers())
        .collect();
    if ends_course {
        let mut sheet = markup.title(CLOSING_TITLE);
        for (heading, paragraph) in CLOSING {
            sheet += &markup.labelled(&format!("{heading}:"), paragraph);
        }
        sheets.push(sheet);
    }
    markup.document(&format!("{title}: answers"), &sheets)
}

/// Returns a paragraph from the glossary for each term that the lesson introduces.
pub(super) fn terms(content: &HandoutContent, markup: Markup) -> String {
    let names = content
        .lesson()
        .into_iter()
        .flat_map(|lesson| &lesson.terms);
    names
        .filter_map(|name| TERMS.iter().find(|term| term.name == name))
        .map(|term| markup.labelled(&format!("{}:", term.name), term.meaning))
        .collect()
}

/// Returns the section that says how to repeat the run. It links to the web page only if the
/// page's address is known.
pub(super) fn repeat_section(content: &HandoutContent, markup: Markup) -> String {
    let PresetReference { page, link, .. } = &content.reference;
    let mut text = String::new();
    if let Some(page) = page {
        text += &markup.link("Play it in your browser", &format!("{page}{link}"));
    }
    let commands = content.commands();
    if let Some(width) = commands.iter().map(|command| command.line.width()).max() {
        let lines: Vec<String> = commands
            .iter()
            .map(|command| format!("{:<width$}  # {}", command.line, command.comment))
            .collect();
        text += &markup.paragraph("These commands repeat the same run in a terminal:");
        text += &markup.commands(&lines);
    }
    if text.is_empty() {
        return text;
    }
    markup.together(markup.heading("Try it yourself") + &text)
}

/// Writes the sheets of one lesson.
struct Sheet<'a> {
    content: &'a HandoutContent,
    markup: Markup,
}

impl Sheet<'_> {
    /// Returns each question with its picture and the sentences that lead to it. If the script has
    /// no questions, the sheet has all its sentences and pictures. A picture that could give an
    /// earlier answer away is only on its slide, which comes after the vote.
    fn questions(&self) -> String {
        let Self { content, markup } = *self;
        let pictures = self.pictures(content.items.iter().map(|item| &item.line));
        let has_questions = content.has_questions();
        let objective = content.objective().map(|text| markup.paragraph(&text));
        let mut text = markup.together(self.heading("") + &objective.unwrap_or_default());

        let mut number = 0;
        let mut last = None;
        let spoils = spoiling_pictures(content);
        for (index, item) in content.items.iter().enumerate() {
            if !content.is_before_answers(index) {
                continue;
            }
            let at = item.line.position;
            if let Some(question) = &item.question {
                number += 1;
                let choices = question.choices.iter().map(|it| (it.letter, &*it.text));
                let asked = self.question(number, &item.line) + &markup.choices(choices);
                let picture = if spoils[index] {
                    markup.only_on_slides(&pictures[&at])
                } else {
                    pictures[&at].clone()
                };
                text += &markup.together(asked + &picture);
            } else if spoils[index] {
                let comparison = self.comparison(&item.line);
                let figure = markup.only_on_slides(comparison.as_ref().unwrap_or(&pictures[&at]));
                text += &markup.together(markup.paragraph(&item.line.text) + &figure);
            } else {
                let sentence = if has_questions {
                    markup.paragraph(&item.line.text)
                } else {
                    markup.sentence(&item.line)
                };
                // If nothing has happened since the last picture, a new picture would look the same.
                let is_new = !has_questions && last != Some(at);
                last = Some(at);
                text += &self.step(sentence, &item.line, &pictures[&at], is_new);
            }
        }

        if !has_questions {
            text += &self.rule();
        }
        text + &repeat_section(content, markup)
    }

    /// Returns each answer with the event, the sentences and the pictures that explain it, and then
    /// the lesson's rule.
    fn answers(&self) -> String {
        let Self { content, markup } = *self;
        let pictures = self.pictures(content.narration());
        let mut text = markup.together(self.heading(": answers"));
        let mut number = 0;
        let mut drawn = None;
        for (index, item) in content.items.iter().enumerate() {
            let Some(question) = &item.question else {
                if !content.is_before_answers(index) {
                    let at = item.line.position;
                    let is_new = content.has_drawing(&item.line) && drawn != Some(at);
                    if is_new {
                        drawn = Some(at);
                    }
                    let sentence = markup.paragraph(&item.line.text);
                    text += &self.step(sentence, &item.line, &pictures[&at], is_new);
                }
                continue;
            };

            number += 1;
            let mut answered = self.question(number, &item.line);
            if let Some(answer) = question.lettered_answer() {
                answered += &markup.labelled(&answer, "");
            }
            if let Some(reason) = &question.reason {
                answered += &markup.paragraph(&reason.text);
            }
            if let Some(event) = &question.event {
                answered += &markup.event(event);
            }
            if let Some(reason) = &question.reason {
                let comparison = self.comparison(reason);
                answered += comparison.as_ref().unwrap_or(&pictures[&reason.position]);
                drawn = Some(reason.position);
            }
            text += &markup.together(answered);
        }

        if number == 0 {
            text += &markup.paragraph("This lesson has no questions.");
        }
        text + &self.rule() + &repeat_section(content, markup)
    }

    /// Returns a sentence with its comparison or its picture. A slide always has the picture, but
    /// paper has it only if it `is_new`.
    fn step(&self, sentence: String, line: &NarrationLine, picture: &str, is_new: bool) -> String {
        let figure = match self.comparison(line) {
            Some(comparison) => comparison,
            None if is_new => picture.to_owned(),
            None => self.markup.only_on_slides(picture),
        };
        self.markup.together(sentence + &figure)
    }

    fn rule(&self) -> String {
        let Some(lesson) = self.content.lesson() else {
            return String::new();
        };
        let mut text =
            self.markup.heading("What to remember") + &self.markup.quotation(&lesson.rule);
        if let Some(beyond) = &lesson.beyond {
            text += &self.markup.paragraph(beyond);
        }
        self.markup.together(text)
    }

    fn heading(&self, suffix: &str) -> String {
        let scenario = self.content.scenario();
        let mut text = self.markup.title(&format!("{}{suffix}", scenario.title));
        if !scenario.about.is_empty() {
            text += &self.markup.paragraph(scenario.about.trim());
        }
        text
    }

    fn question(&self, number: u32, line: &NarrationLine) -> String {
        self.markup
            .labelled(&format!("Question {number}."), &line.text)
    }

    /// Draws the cluster at the position of each line.
    fn pictures<'a>(
        &self,
        lines: impl Iterator<Item = &'a NarrationLine>,
    ) -> BTreeMap<RunPosition, String> {
        let moments: Vec<RunPosition> = lines.map(|line| line.position).collect();
        let mut pictures = BTreeMap::new();
        let mut illustrator = self.markup.illustrator();
        self.content.replay(&moments, |moment, snapshot| {
            let cells = illustrator.picture(snapshot);
            pictures.insert(moment, self.markup.picture(&cells, &describe(snapshot)));
        });
        pictures
    }

    /// Draws two runs side by side, if the script compares them during `line`.
    fn comparison(&self, line: &NarrationLine) -> Option<String> {
        let snapshot = self.content.comparison(line)?;
        let cells = self.markup.illustrator().picture(&snapshot);
        Some(self.markup.picture(&cells, &describe(&snapshot)))
    }
}
