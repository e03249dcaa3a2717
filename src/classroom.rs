//! What teaches a class: lessons in their order, notes for the speaker, phones that take part, and handouts.
//!
//! ```text
//! participants     the students: names, votes, the question on the screen, what phones may know
//! phones           the page on a phone and its HTTP endpoints
//! speaker_notes    the speaker's text and the right answer at each step of a lesson
//! speaker_screen   `laggard notes`: these notes in a second terminal
//! bookmark         the file with the lesson and step where the speaker left the course
//! course           checks that no lesson uses a term that a later one introduces
//! handout          a lesson as Markdown or as an HTML page
//! ```

pub mod bookmark;
pub mod course;
pub mod handout;
pub mod participants;
#[cfg(not(target_family = "wasm"))]
pub(crate) mod phones;
pub mod speaker_notes;
pub mod speaker_screen;
