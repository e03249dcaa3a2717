//! The handout as Markdown. The answers, and everything that would give them away, are on a separate sheet.

use std::{collections::BTreeMap, fmt::Write as _};

use laggard_sim::RunPosition;
use ratatui::buffer::{Buffer, Cell};
use unicode_width::UnicodeWidthStr as _;

use super::content::{HandoutContent, NarrationLine, PresetReference};
use crate::{
    classroom::parts::{CLOSING, CLOSING_TITLE},
    tui::plate::Plates,
};

/// Returns the sheet for the class, which has each question with its picture and the sentences that
/// lead to it. If the script has no questions, the sheet has all its sentences and pictures.
pub fn handout(content: &HandoutContent) -> String {
    let pictures = pictures(content, content.items.iter().map(|item| &item.line));
    let has_questions = content.has_questions();
    let mut text = heading(content, "");
    if let Some(lesson) = content.lesson() {
        let _ = writeln!(
            text,
            "After it you can predict {}.\n",
            escape_markdown(&lesson.predict)
        );
    }

    let mut number = 0;
    let mut last = None;
    for (index, item) in content.items.iter().enumerate() {
        if !content.is_before_answers(index) {
            continue;
        }
        let NarrationLine { text: sentence, at } = &item.line;
        // Writing to a String cannot fail.
        if let Some(question) = &item.question {
            number += 1;
            text += &question_text(number, &item.line);
            for choice in &question.choices {
                let _ = writeln!(
                    text,
                    "- [ ] {}: {}",
                    choice.letter,
                    escape_markdown(&choice.text)
                );
            }
            text.extend(["\n", &pictures[at]]);
        } else {
            let _ = writeln!(text, "{}  _{}_\n", escape_markdown(sentence), at.at);
            // If nothing has happened since the last picture, a new picture would look the same.
            let is_new = !has_questions && last.replace(*at) != Some(*at);
            if let Some(comparison) = comparison_picture(content, &item.line) {
                text += &comparison;
            } else if is_new {
                text += &pictures[at];
            }
        }
    }

    if !has_questions {
        text += &rule_section(content);
    }
    text + &rerun_section(content)
}

/// Returns the sheet for the teacher. It has each answer with the event, the sentences and the
/// pictures that explain it, and then the lesson's rule.
pub fn answers(content: &HandoutContent) -> String {
    let pictures = pictures(content, content.narration());
    let mut text = heading(content, ": the answers");
    let mut number = 0;
    let mut drawn = None;
    for (index, item) in content.items.iter().enumerate() {
        let Some(question) = &item.question else {
            if !content.is_before_answers(index) {
                let _ = writeln!(text, "{}\n", escape_markdown(&item.line.text));
                text.extend(comparison_picture(content, &item.line));
                if content.has_drawing(&item.line) && drawn != Some(item.line.at) {
                    drawn = Some(item.line.at);
                    text += &pictures[&item.line.at];
                }
            }
            continue;
        };

        number += 1;
        text += &question_text(number, &item.line);
        if let Some(answer) = question.lettered_answer() {
            let _ = writeln!(text, "**{}**\n", escape_markdown(&answer));
        }
        if let Some(reason) = &question.reason {
            let _ = writeln!(text, "{}\n", escape_markdown(&reason.text));
        }
        if let Some(event) = &question.event {
            let _ = writeln!(
                text,
                "The run, at {}: `{}`\n",
                event.at.at,
                event.text.replace('`', "'")
            );
        }
        if let Some(reason) = &question.reason {
            let comparison = comparison_picture(content, reason);
            text += comparison.as_ref().unwrap_or(&pictures[&reason.at]);
            drawn = Some(reason.at);
        }
    }

    if number == 0 {
        text += "This lesson has no questions.\n\n";
    }
    text + &rule_section(content) + &rerun_section(content)
}

/// Returns the closing words of the course.
pub fn closing() -> String {
    let mut text = format!("# {CLOSING_TITLE}\n");
    for (heading, paragraph) in CLOSING {
        let _ = writeln!(text, "\n**{heading}:** {paragraph}");
    }
    text
}

fn rule_section(content: &HandoutContent) -> String {
    let Some(lesson) = content.lesson() else {
        return String::new();
    };
    let beyond = lesson
        .beyond
        .as_ref()
        .map(|beyond| format!("{}\n\n", escape_markdown(beyond)));
    format!(
        "## To remember\n\n> {}\n\n{}",
        escape_markdown(&lesson.rule),
        beyond.unwrap_or_default()
    )
}

fn heading(content: &HandoutContent, suffix: &str) -> String {
    let scenario = content.scenario();
    let mut text = format!("# {}{suffix}\n\n", escape_markdown(&scenario.title));
    if !scenario.about.is_empty() {
        let _ = writeln!(text, "{}\n", escape_markdown(scenario.about.trim()));
    }
    text
}

fn question_text(number: u32, question: &NarrationLine) -> String {
    format!(
        "**Question {number}.** {}\n\n",
        escape_markdown(&question.text)
    )
}

fn rerun_section(content: &HandoutContent) -> String {
    let PresetReference { page, link, .. } = &content.reference;
    let seed = content.seed.0;
    let mut text = format!(
        "## Do it yourself\n\n[Play it in your browser](<{page}{link}>). The same seed, {seed}, gives the same run.\n"
    );
    let commands = content.commands();
    if !commands.is_empty() {
        text += "\n```sh\n";
        let width = commands
            .iter()
            .map(|(command, _)| command.width())
            .max()
            .unwrap_or(0);
        for (command, comment) in commands {
            let _ = writeln!(text, "{command:<width$}  # {comment}");
        }
        text += "```\n";
    }
    text
}

/// Draws the cluster at the position of each line.
fn pictures<'a>(
    content: &HandoutContent,
    lines: impl Iterator<Item = &'a NarrationLine>,
) -> BTreeMap<RunPosition, String> {
    let moments: Vec<RunPosition> = lines.map(|line| line.at).collect();
    let mut pictures = BTreeMap::new();
    let mut plates = Plates::plain();
    content.replay(&moments, |moment, snapshot| {
        pictures.insert(moment, code_block(&plates.cluster(snapshot)));
    });
    pictures
}

/// Draws two runs side by side, if the script compares them during `line`.
fn comparison_picture(content: &HandoutContent, line: &NarrationLine) -> Option<String> {
    let snapshot = content.comparison(line)?;
    Some(code_block(&Plates::plain().comparison(&snapshot)))
}

/// Returns the picture as a Markdown code block, without empty rows above and below.
fn code_block(picture: &Buffer) -> String {
    let width = usize::from(picture.area.width).max(1);
    let rows: String = picture.content.chunks(width).map(row_text).collect();
    format!("```text\n{}\n```\n\n", rows.trim_matches('\n'))
}

/// Returns the cells as one line of text, without trailing blanks.
fn row_text(cells: &[Cell]) -> String {
    let mut row = String::new();
    let mut column = 0;
    while let Some(cell) = cells.get(column) {
        row += cell.symbol();
        // A wide character also covers the next cell.
        column += cell.symbol().width().max(1);
    }
    row.trim_end().to_owned() + "\n"
}

fn escape_markdown(text: &str) -> String {
    let mut safe = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '\n' => safe.push(' '),
            '\\' | '`' | '*' | '_' | '[' | ']' | '<' | '#' | '|' | '&' => safe.extend(['\\', c]),
            _ => safe.push(c),
        }
    }
    safe
}
