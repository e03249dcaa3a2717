//! Finds the help that an error offers for an unknown setting or a value of the wrong kind.
//!
//! [`proposals`] derives candidate corrections from the schema, [`screen_words`] and
//! [`examples`]. [`correction_trial`] then applies each to a copy of the file, and keeps those that cause no new error. [`foreign_names`] has the
//! help for the names that real systems use.

pub(crate) mod correction_trial;
mod draft;
pub(crate) mod examples;
pub(crate) mod foreign_names;
pub(crate) mod known_paths;
pub(crate) mod lightweight_transactions;
pub(crate) mod misplaced_settings;
pub(crate) mod proposals;
pub(crate) mod screen_words;
pub(crate) mod unmodelled_settings;

#[cfg(test)]
mod tests;
