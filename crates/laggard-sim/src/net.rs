//! Floor 1: the network. Link profiles, delay distributions and partitions decide the fate of each message.
//! That fate is a pure function of the seed and the message's identity.

mod delay;
mod link;
mod partition;

pub use delay::LatencyDistribution;
pub use link::{
    DeliveryOrder, DeliveryPlan, LinkChange, LinkProfile, LinkSelector, MessageSeedKey, Network,
};
pub(crate) use partition::MAX_PARTITIONS;
pub use partition::{ActivePartitions, Partition, PartitionShape};
