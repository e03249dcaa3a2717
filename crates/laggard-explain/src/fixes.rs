//! What would have prevented a problem. The cause chooses the fixes from [one table](FIX_TABLE),
//! and the simulation confirms and prices them.
//!
//! ```text
//! cause ──► the table ──► a change, sized from the run ──► the run again ──► is the problem gone?
//!                                                                       └──► what do last reads return?
//!                                                                       └──► and with shifted faults?
//! ```
//!
//! `laggard cures`, `laggard run --why` and the screen all use one [`FixSearch`].

mod baseline;
mod caveats;
mod change;
mod circumstances;
mod failure;
mod faulted;
mod figures;
mod judge;
mod last_look;
mod playback;
mod price;
mod problem;
mod readers;
mod report;
mod schedule;
mod search;
mod shift;
mod table;
mod timers;
mod trial;

pub use caveats::Caveats;
pub use figures::FixFigures;
pub use price::Price;
pub use report::{Fix, FixGroup, FixOutcome, FixRemark, FixReport, SearchState, TestedFix};
pub use search::{FixSearch, possible_changes};
pub use table::{FIX_TABLE, FixTable, Platform, Practice, UnsimulatedPractice, Wording};
