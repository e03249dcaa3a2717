//! Time, identifiers, probabilities, random numbers and a few containers. Nothing here reads a
//! clock or the environment, or depends on the rest of the crate.

mod actor_id;
mod chunked_list;
mod ids;
mod lazy_value;
mod node_set;
mod op_table;
mod percentile;
mod probability;
mod progress;
mod random;
mod shared_set;
mod shared_sort;
mod short_list;
mod time;

pub use actor_id::ActorId;
pub use chunked_list::{ChunkedList, KeyList};
pub use ids::{
    CacheId, ClientId, KeyId, MessageId, NodeId, OperationId, PartitionId, WriteId, ZoneId,
};
pub use lazy_value::LazyValue;
pub use node_set::NodeSet;
pub use op_table::OperationTable;
pub use percentile::percentile;
pub use probability::Probability;
pub(crate) use progress::{Growth, ProgressVisitor};
pub(crate) use random::mix;
pub use random::{RandomPurpose, RandomStream, Seed};
pub use shared_set::SharedSet;
pub use shared_sort::SharedSort;
pub use short_list::ShortList;
pub use time::{LocalTime, RunPosition, SimDuration, SimTime, describe_skew};
