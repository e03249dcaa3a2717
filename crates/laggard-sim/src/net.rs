//! The network: links, their delays, and partitions.
//!
//! The delay, loss and duplication of a message are a pure function of the seed and the message's
//! identity.

mod client_cut;
mod delay;
mod link;
mod partition;

pub use client_cut::{ClientCut, ClientMessage, ClientRoute};
pub use delay::LatencyDistribution;
pub use link::{
    Connection, DeliveryOrder, DeliveryPlan, LinkChange, LinkProfile, LinkSelector, MessageSeedKey,
    Network,
};
pub(crate) use partition::MAX_PARTITIONS;
pub use partition::{ActivePartitions, Partition, PartitionShape};
