//! The title of a handout or a quiz that covers several lessons.

use laggard_screen::course::{lessons::lesson_name, parts::Part};

use crate::cli::input::is_list;

/// Returns the title of a part or of a list of lessons, or `None` if `argument` is a single lesson.
pub(super) fn list_title(argument: &str) -> Option<String> {
    match Part::named(argument) {
        Some(part) => Some(part.heading()),
        None => is_list(argument).then(|| lesson_name(argument).to_owned()),
    }
}
