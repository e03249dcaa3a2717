//! Turns a lesson into a handout, on paper or as a web page.
//!
//! The preset's script is played to its end. The handout then repeats each sentence and question,
//! with a picture of that moment. All pictures, events and answers come from the run.
//!
//! ```text
//! content    sentences, questions with their answers, and a replay of the run
//! frames     the moments of the run that the page shows
//! sheet      the handout for paper, and a separate sheet with the answers
//! markup     the elements of a sheet, in Markdown and in HTML
//! page       one HTML file with a slider through the run
//! ```

mod content;
mod frames;
mod markup;
mod page;
mod sheet;

pub use content::{HandoutContent, PresetReference};
pub use markup::Markup;
pub use page::page;
pub use sheet::{answers, handout};
