//! Output for paper and for web pages, which is drawn without a terminal: a [`handout`] of a lesson,
//! its illustrations, and single pictures or animations of a run.

pub(crate) mod description;
#[cfg(feature = "native")]
pub mod handout;
#[cfg(feature = "native")]
pub(crate) mod illustration;
pub(crate) mod picture;
