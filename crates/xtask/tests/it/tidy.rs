//! The code follows the rules that neither the compiler nor Clippy checks.

mod circles;
mod forms;
mod imports;
mod layers;
mod outline;
mod tokens;
