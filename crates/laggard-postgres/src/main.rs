//! The entry point of the race detector, whose code is in the library.

use std::process::ExitCode;

#[cfg(unix)]
fn main() -> ExitCode {
    laggard_postgres::cli::run().into()
}

#[cfg(not(unix))]
#[expect(clippy::print_stderr, reason = "this message is the only output")]
fn main() -> ExitCode {
    eprintln!(
        "error: laggard-postgres needs Linux or macOS\n\
         help: on Windows, install it and PostgreSQL inside WSL, and run your command there"
    );
    ExitCode::from(2)
}
