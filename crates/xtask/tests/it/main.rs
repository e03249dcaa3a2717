//! Tests that the generated files are up to date, and that the docs tell the truth.

mod examples;
mod generated;
mod links;
mod support;
mod systems;
