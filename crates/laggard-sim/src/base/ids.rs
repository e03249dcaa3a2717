//! Dense identifiers. Each is an index into the vector that owns the thing, or a running number.

use std::{fmt, sync::Arc};

use serde::{Deserialize, Serialize};

macro_rules! id {
    ($(#[$doc:meta])* $name:ident($inner:ty), $prefix:literal) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
        pub struct $name(pub $inner);

        impl $name {
            /// Returns the identifier at `index`, or the largest identifier if it does not fit.
            pub fn at(index: usize) -> Self {
                Self(<$inner>::try_from(index).unwrap_or(<$inner>::MAX))
            }

            /// Returns the identifier as an index.
            pub const fn index(self) -> usize {
                self.0 as usize
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, concat!($prefix, "{}"), self.0)
            }
        }
    };
}

id!(
    /// A replica, by its position in the scenario.
    NodeId(u16),
    "n"
);
id!(
    /// A zone of replicas (a data centre), in the order of zone names.
    ZoneId(u16),
    "z"
);
id!(
    /// A cache, by its position in the scenario.
    CacheId(u8),
    "cache"
);
id!(
    /// A client, by its position in the scenario.
    ClientId(u16),
    "c"
);
id!(
    /// A key, in the order in which keys first appeared.
    KeyId(u32),
    "k"
);
id!(
    /// A write, in the order of acceptance. JSON and ETags show it as `w17`. The screen shows the
    /// number of its version instead, such as `v2`.
    WriteId(u32),
    "w"
);
id!(
    /// An operation of a client, in the order of submission.
    OperationId(u32),
    "op"
);
id!(
    /// A message, in the order of sending.
    MessageId(u32),
    "m"
);
id!(
    /// A partition, in the order in which partitions began.
    PartitionId(u32),
    "partition"
);

impl KeyId {
    /// Returns the id of the next key that is added to `keys`.
    pub fn next_free(keys: &[Arc<str>]) -> Self {
        Self::at(keys.len())
    }
}
