//! How much is tried of what could go on for ever: `cargo test` tries few cases; `RUNS=all cargo test`, as `.ci/long`
//! has it, all that ever found a mistake; and `RUNS=20000` that many wherever cases are counted.

use std::env;

/// So many cases: few every time, all where there is time.
pub fn runs(few: u32, all: u32) -> u32 {
    match env::var("RUNS").as_deref() {
        Err(_) => few,
        Ok("all") => all,
        Ok(number) => number.parse().expect("RUNS is `all` or a number"),
    }
}
