//! What several tests of the program share on Unix.

pub(crate) mod chromium;
pub(crate) mod namespace;
pub(crate) mod probe;
pub(crate) mod pty;
pub(crate) mod relay;
