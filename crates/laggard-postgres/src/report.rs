//! The result of a run, and the forms in which it is written.

mod accept;
mod entries;
mod github;
mod junit;
mod preset;
mod text;
mod warning;

pub use accept::{AcceptError, AcceptList};
pub use entries::{
    Design, Handling, MissedWrite, Need, NotJudged, PrimaryRead, Race, RaceVerdict, Reason, Report,
};
pub(crate) use warning::Warning;
