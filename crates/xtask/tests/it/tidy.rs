//! The code follows the rules that neither the compiler nor Clippy checks.

mod circles;
mod imports;
mod outline;
mod tokens;
