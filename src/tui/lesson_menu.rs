//! The list that `laggard lesson` opens with: go on where the speaker left the course, or begin one of its lessons.

use std::path::Path;

use super::ui::{ListChoice, ListEntry, ListKind, Ui};
use crate::{
    classroom::{
        bookmark::{Bookmark, BookmarkError},
        course::lesson_name,
    },
    presets::{builtin_presets, find_preset},
};

impl Ui {
    #[must_use]
    pub fn with_lesson_menu(mut self, bookmark: &Bookmark) -> Self {
        let Bookmark {
            lesson,
            step,
            said,
            course,
            ..
        } = bookmark;
        let begin = || ListChoice::Name(lesson.clone());
        let (choice, label, text) = match bookmark.scenario() {
            Ok(scenario) => {
                let said = said.as_ref().map(|said| format!("\u{201c}{said}\u{201d}"));
                let place = said.unwrap_or_else(|| "from its beginning".to_owned());
                let choice = ListChoice::ResumeLesson(lesson.clone(), *step);
                (choice, "go on", format!("{}: {place}", scenario.title))
            }
            Err(BookmarkError::Changed) => (
                begin(),
                "begin",
                format!("it has changed since it was left: {}", title(lesson)),
            ),
            Err(BookmarkError::Unreadable) => {
                let name = Path::new(lesson)
                    .file_name()
                    .map_or(lesson.into(), |name| name.to_string_lossy());
                (
                    begin(),
                    "lost",
                    format!("{name} cannot be read any more: Enter says why"),
                )
            }
        };
        let lessons = (1..).zip(course).map(|(number, lesson): (u32, _)| {
            let label = format!("{number} {}", lesson_name(lesson));
            ListEntry::new(ListChoice::Name(lesson.clone()), label, title(lesson))
        });
        let first = ListEntry::new(choice, label, text);
        self.open_list(
            ListKind::Preset,
            std::iter::once(first).chain(lessons).collect(),
        );
        self
    }
}

fn title(lesson: &str) -> String {
    let builtin = builtin_presets()
        .find(|(name, _)| *name == lesson)
        .map(|(_, title)| title);
    builtin
        .or_else(|| Some(find_preset(lesson).ok()?.title))
        .unwrap_or_else(|| lesson.to_owned())
}
