//! Turns a lesson into a handout, on paper or as a web page, and its problems into an exam or a quiz.
//!
//! The preset's script is played to its end. The handout then repeats each sentence and question,
//! with a picture of that moment. All pictures, events and answers come from the run.
//!
//! ```text
//! content    sentences, questions with their answers, and a replay of the run
//! frames     the moments of the run that the page shows
//! sheet      the handout for paper, and a separate sheet with the answers
//! spoilers   the pictures that could give an earlier answer away
//! markup     the elements of a sheet, in Markdown and in HTML
//! page       one HTML file with a slider through the run
//! quiz       distinct cases of a practice problem, with their pictures and feedback
//! moodle     those cases as Moodle XML
//! exam       versions of the practice problems for paper, and their answer key
//! ```

mod content;
mod exam;
mod frames;
mod markup;
mod moodle;
mod page;
mod quiz;
mod sheet;
mod spoilers;

pub use content::{HandoutContent, PresetReference};
pub use exam::{Exam, ExamCase, ExamProblem};
pub use markup::Markup;
pub use moodle::{moodle_files, moodle_xml};
pub use page::page;
pub use quiz::{QuizCategory, distinct_cases};
pub use sheet::{answers, handout};
