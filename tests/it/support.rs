//! What several tests of the program share.

pub(crate) mod probe;
pub(crate) mod pty;
