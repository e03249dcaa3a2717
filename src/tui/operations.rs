//! The operations of a run as a table.
//!
//! ```text
//! row       one operation as cells, and the trait of their source
//! browser   filter and selection
//! live      the operations of the run, and one of them in sentences
//! table     the widget
//! ```

mod browser;
mod live;
mod row;
mod table;

pub(super) use browser::TableState;
pub(super) use live::RunRows;
pub(super) use table::OperationsTable;
