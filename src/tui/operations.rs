//! Operations as a table: a row for each, and on wide screens its interval as a bar on a time axis. The rows come from a
//! [`RowSource`]: a run or an imported history.
//!
//! ```text
//! row       one operation as cells, and the trait of their source
//! browser   filter, selection and scrolling
//! live      the operations of the run, and one of them in sentences
//! table     cells in columns, intervals as bars, faults as marks
//! ```

mod browser;
mod live;
mod row;
mod table;

pub(super) use browser::{FILTER_BATCH, TableState};
pub(super) use live::RunRows;
pub(super) use row::RowSource;
pub(super) use table::{RowAreas, draw};
