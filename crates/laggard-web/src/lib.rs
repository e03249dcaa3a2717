//! The functions that the web page calls. They have a crate of their own because exporting a
//! function counts as unsafe code, which the rest of the workspace forbids.

#![cfg(target_family = "wasm")]

/// Runs the command line and returns its exit status. A command that opens a screen returns 0 at
/// once, and continues in [`turn`].
#[unsafe(no_mangle)]
pub extern "C" fn start() -> i32 {
    laggard::cli::run().into()
}

/// Does all work that is due. Returns the exit status, or -1 while the program is still running.
#[unsafe(no_mangle)]
pub extern "C" fn turn() -> i32 {
    laggard_term::platform::run_turn().map_or(-1, i32::from)
}
