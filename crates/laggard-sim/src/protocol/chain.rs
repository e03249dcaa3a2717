//! Chain replication (van Renesse and Schneider, OSDI 2004).
//!
//! ```text
//!                 ── Writes ──────►          ── Writes ──────►
//! write ─► HEAD                      MIDDLE                      TAIL ─► answer
//!                 ◄─ Acknowledge ──          ◄─ Acknowledge ──
//!                                                        read ─► TAIL ─► answer
//! ```
//!
//! The head orders all writes and passes them down the chain. A write that the tail has is on every
//! replica, and only such a write is acknowledged. So a read at the tail misses no acknowledged
//! write, and never returns a write that can still be lost.
//!
//! ```text
//! master          decides which replicas are in the chain, and in which order
//! replica         one replica: its writes and reads, and how it joins the chain
//! handlers        the implementation of `ReplicaProtocol`
//! message         the messages between replicas
//! policy          the settings
//! quiescence      whether a message in flight brings new data
//! ```
//!
//! The master removes a replica that fails. The predecessor of that replica then sends its own new
//! successor all writes that the tail has not acknowledged. If the head fails, the next replica
//! continues from its own state. If the tail fails, its predecessor acknowledges all writes that it
//! holds.

pub(super) mod handlers;
mod master;
pub(super) mod message;
pub mod policy;
pub(crate) mod quiescence;
pub(super) mod replica;

pub use master::{ChainMaster, ChainPosition};
use message::{ChainMessage, ChainMessageBody, ChainWrite};
