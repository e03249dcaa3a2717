//! A proxy in front of the user's own server, for tests that roll back.
//!
//! Inside a test, the proxy sets a savepoint before each write or block that would be one commit in
//! production. When the test rolls back, the proxy first goes back one savepoint at a time, and
//! repeats the test's reads. All state belongs to one connection, so tests can run in parallel.
//!
//! The server is the user's. `docs/detector-reference.md` lists what the proxy may do there.

mod address;
mod catalog;
mod login;
mod relay;
mod server;
mod test;
mod tls;
mod tracker;

pub use server::ExistingServer;
