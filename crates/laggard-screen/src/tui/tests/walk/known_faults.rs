//! The faults of the product that a law tolerates until they are mended.
//!
//! A law asks [`Moment::tolerates`](super::Moment::tolerates) before it makes such an exception.
//! Each fault has keys that break the law without the exception. Once the fault is mended, they no
//! longer do, and a test asks for the exception to be removed.

use strum::{IntoStaticStr, VariantArray};

use super::start::Start;

#[derive(Debug, Clone, Copy, PartialEq, Eq, IntoStaticStr, VariantArray)]
pub(crate) enum KnownFault {
    /// The start of traffic sends a client to its home, although it has already acted on another
    /// side of the partition.
    TrafficMovesClientAcrossWall,
}

/// Keys that show a known fault.
pub(super) struct Example {
    /// The name of the law that they break.
    pub(super) law: &'static str,
    pub(super) start: Start,
    pub(super) keys: &'static str,
}

impl KnownFault {
    pub(super) fn example(self) -> Example {
        match self {
            Self::TrafficMovesClientAcrossWall => Example {
                law: "no client crosses a wall",
                start: Start::built_in("favorite-color"),
                keys: r#"3 p w : "traffic light" Enter; 1 r;"#,
            },
        }
    }
}
