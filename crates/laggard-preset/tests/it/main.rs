//! The tests of presets that are wrong.

mod bad_presets;
