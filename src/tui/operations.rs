//! The operations of a run as a table.
//!
//! ```text
//! row       one operation as cells, and the trait for a source of rows
//! browser   filter and selection
//! live      the rows of a run, and the description of one operation
//! table     the widget
//! ```

mod browser;
mod live;
mod row;
mod table;

pub(super) use browser::TableState;
pub(super) use live::RunRows;
pub(super) use table::OperationsTable;
