//! The functions that the page calls. They are a crate of their own because an export counts as unsafe code, which the program
//! forbids.

#![cfg(target_family = "wasm")]

unsafe extern "C" {
    fn __wasm_call_ctors();
}

/// The page calls it once, before all others. Without it the linker would initialize the module again at each call.
#[unsafe(no_mangle)]
pub extern "C" fn _initialize() {
    // SAFETY: nothing has run before, and the page calls it only once.
    unsafe { __wasm_call_ctors() }
}

/// Runs the command line and returns its exit status. A screen only begins here, and goes on in [`turn`].
#[unsafe(no_mangle)]
pub extern "C" fn start() -> i32 {
    laggard::cli::run().into()
}

/// Does all work that is due. Returns -1 while the program goes on, else its exit status.
#[unsafe(no_mangle)]
pub extern "C" fn turn() -> i32 {
    laggard::run_turn().map_or(-1, i32::from)
}
