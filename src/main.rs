//! The entry point of the program, whose code is in the library.

fn main() -> std::process::ExitCode {
    laggard::cli::run().into()
}
