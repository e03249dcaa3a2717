//! Output for paper and for web pages, which is drawn without a terminal: a [`handout`] of a lesson,
//! and the figures and animations of a run.

pub mod animation;
pub(crate) mod description;
#[cfg(feature = "native")]
pub mod handout;
pub mod illustration;
pub mod replay;
