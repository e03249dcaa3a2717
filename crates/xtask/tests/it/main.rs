//! Tests that the generated files are up to date, that the docs tell the truth, and that the code
//! follows the rules that no lint checks.

mod examples;
mod generated;
mod links;
mod support;
mod systems;
mod tidy;
