//! Turns a lesson into a handout, on paper or as a web page.
//!
//! The preset's script is played to its end. The handout then repeats each sentence and question,
//! with a picture of that moment. All pictures, events and answers come from the run.
//!
//! ```text
//! content    sentences, questions with their answers, and a replay of the run
//! frames     the moments of the run that the page shows
//! markdown   the handout, and a separate sheet with the answers
//! page       one HTML file with a slider through the run
//! ```

mod content;
mod frames;
mod markdown;
mod page;

pub use content::{HandoutContent, PresetReference};
pub use markdown::{answers, closing, handout};
pub use page::page;
