//! Leaderless replication: all replicas are equals, and the one that a client asks coordinates the request.
//!
//! For a write the coordinator makes a version, stores it, sends it to the other replicas of the key, and
//! answers after W acknowledgements. For a read it asks the replicas of the key and answers after R replies.
//! If its own data is enough and it need not repair others, it asks nobody.
//!
//! ```text
//! handlers         the trait `ReplicaProtocol`
//! coordinate       clients' requests, and requests that another replica must coordinate
//! quorum           which replicas it asks, which ones stand in for others, which answers count
//! read             digests, read repair, late answers
//! causal           received versions: merged, rejected, or hidden until their dependencies have come
//! replica          the state of a replica: pending reads, and writes to send again
//! hints            writes kept for replicas that could not receive them
//! anti_entropy     background exchange of missing data, in full or by digests first
//! tombstones       purging old tombstones, and what a crash leaves
//! message          the messages between replicas
//! policy           the rules during a run; `preset_config`: in a preset
//! quiescence       does a message bring new data? can a write still spread?
//! ```

mod anti_entropy;
mod causal;
mod coordinate;
pub(super) mod handlers;
mod hints;
pub(super) mod message;
pub mod policy;
pub(crate) mod quiescence;
mod quorum;
mod read;
pub(super) mod replica;
mod tombstones;

pub use coordinate::needs_replica_coordinator;
pub use message::{DigestComparison, Digests, KeySubset, LeaderlessMessage, ReadKind};
pub use quorum::{is_met, minimal_quorum};
pub use replica::LeaderlessReplica;

use super::{
    ClientRequest, CoordinatorAction, EventKind, OperationOutcome, Placement, ReplicaInputs, Timer,
    owners, primary, replica_of, replica_protocol::ReplicaContext, store::Store,
};
