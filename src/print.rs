//! Output for paper and for web pages, which is drawn without a terminal: a [`handout`] of a lesson,
//! the plates that illustrate it, and single pictures or animations of a run.

#[cfg(feature = "native")]
pub mod handout;
pub(crate) mod picture;
#[cfg(feature = "native")]
pub(crate) mod plate;
