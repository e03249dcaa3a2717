//! Support for teaching a class: the order of the lessons, the speaker's notes, and handouts.
//!
//! ```text
//! speaker_screen   `laggard notes`: these notes in a second terminal
//! bookmark         the file with the lesson and step where the speaker left the course
//! course           checks that no lesson uses a term that a later one introduces
//! parts            the parts of the built-in course, and its closing words
//! handout          a lesson as Markdown or as an HTML page
//! ```

pub mod bookmark;
pub mod course;
pub mod handout;
pub mod parts;
pub mod speaker_screen;
