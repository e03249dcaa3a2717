//! Integration tests for the errors of invalid presets.

mod bad_presets;
