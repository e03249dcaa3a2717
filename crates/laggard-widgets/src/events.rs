//! The Events tab: the operations of a run with their verdicts, and the other events between them.
//!
//! ```text
//! row       one operation or event as cells, and the trait for a source of rows
//! browser   filter and selection
//! live      the rows of a run, and the description of one of them
//! sentence  the words and chips of an event
//! table     the widget
//! ```

mod browser;
mod live;
mod row;
mod sentence;
mod table;

pub use browser::TableState;
pub use live::RunRows;
pub use table::EventTable;
