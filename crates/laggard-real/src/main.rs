//! The `laggard-real` binary. Its code is in the library, which the tests also use.

fn main() -> std::process::ExitCode {
    laggard_real::main()
}
