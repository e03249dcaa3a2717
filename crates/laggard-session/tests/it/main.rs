//! The integration tests of `laggard-session`. The tests of the engine are in `laggard-engine-tests`.

mod actor;
mod cost;
mod headless;
mod narration;
mod reload;
