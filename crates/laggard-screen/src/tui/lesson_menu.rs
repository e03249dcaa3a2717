//! The opening menu of `laggard lesson`. It offers to resume an interrupted class, to go on at the
//! bookmark, or to begin any lesson. A wrong address of the web page opens the list of presets
//! instead.

use std::path::Path;

use laggard_support::text::pluralize;

use super::{
    keys::Action,
    state::{ListChoice, ListEntry, ListKind, Ui, preset_entries},
};
use crate::{
    course::{
        bookmark::{Bookmark, BookmarkError},
        lessons::{lesson_name, minutes},
        parts::Part,
    },
    presets::{builtin_presets, find_preset},
};

impl Ui {
    /// Opens the list of all presets, with the reason why the requested one did not open.
    #[must_use]
    pub fn with_preset_list(mut self, reason: &str) -> Self {
        self.open_list(ListKind::Preset, preset_entries(|_| true));
        self.status.refuse(reason.to_owned());
        self
    }

    /// Opens the menu of the course that `bookmark` belongs to.
    #[must_use]
    pub fn with_lesson_menu(mut self, bookmark: &Bookmark) -> Self {
        let mut entries = vec![bookmark_entry(bookmark)];
        for (index, lesson) in bookmark.course.iter().enumerate() {
            if let Some(part) = Part::of(lesson, &bookmark.course)
                && part.lessons.first() == Some(lesson)
            {
                let heading = format!("{}, {} min", part.heading(), minutes(&part.lessons));
                entries.push(ListEntry::heading(&heading));
            }
            let label = format!("{} {}", index + 1, lesson_name(lesson));
            let mut text = title(lesson);
            if bookmark.has_finished(lesson) {
                text += " (finished)";
            }
            entries.push(ListEntry::new(
                ListChoice::Lesson(lesson.clone()),
                label,
                text,
            ));
        }
        self.open_list(ListKind::Course, entries);
        self
    }

    /// Puts an interrupted class at the top of the menu of the course, if that is open.
    pub(super) fn offer_class(&mut self, phones: u64, title: &str) {
        if let Some(menu) = self.overlay.list_of(ListKind::Course) {
            let text = format!("the class of {}: {title}", pluralize(phones, "phone"));
            let entry = ListEntry::new(ListChoice::Action(Action::Resume), "resume", text);
            menu.entries.insert(0, entry);
        }
    }
}

/// Returns the entry that resumes the bookmarked lesson, or that says why it cannot be resumed.
fn bookmark_entry(bookmark: &Bookmark) -> ListEntry {
    let lesson = &bookmark.lesson;
    match bookmark.scenario() {
        Ok(scenario) => {
            let position = match &bookmark.said {
                Some(said) => format!("\u{201c}{said}\u{201d}"),
                None => "from its beginning".to_owned(),
            };
            let choice = ListChoice::ResumeLesson {
                lesson: lesson.clone(),
                next_step: bookmark.step,
            };
            ListEntry::new(choice, "go on", format!("{}: {position}", scenario.title))
        }
        Err(BookmarkError::Changed) => {
            let text = format!("it has changed since you left it: {}", title(lesson));
            ListEntry::new(ListChoice::Lesson(lesson.clone()), "begin", text)
        }
        Err(BookmarkError::Unreadable) => {
            let name = Path::new(lesson)
                .file_name()
                .map_or(lesson.into(), |name| name.to_string_lossy());
            let text = format!("{name} can no longer be read: Enter shows why");
            ListEntry::new(ListChoice::Lesson(lesson.clone()), "lost", text)
        }
    }
}

/// Returns the title of a lesson, or its name if it cannot be loaded.
fn title(lesson: &str) -> String {
    if let Some((_, title)) = builtin_presets().find(|(name, _)| *name == lesson) {
        return title;
    }
    find_preset(lesson).map_or_else(|_| lesson.to_owned(), |scenario| scenario.title)
}
