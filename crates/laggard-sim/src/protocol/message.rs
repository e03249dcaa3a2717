//! A message between replicas, of any protocol.

use std::{ops::Deref, sync::Arc};

use super::{
    MessageHeader, MessageInfo, MessageKind,
    table::{each_protocol, type_in},
};

macro_rules! protocol_message {
    ($($protocol:ident $folder:ident {
        policy: $($_policy:ident)+, message: $($message:ident)+, $($_rest:tt)*
    })*) => {
        /// A message between two replicas. It dereferences to [`MessageInfo`].
        #[derive(Debug, Clone)]
        pub enum ProtocolMessage {
            $(
                #[doc = concat!("A message of the `", stringify!($folder), "` protocol.")]
                $protocol(type_in!(crate::protocol::$folder::message, $($message)+)),
            )*
            /// A message of the failure detector.
            Heartbeat(Heartbeat),
        }

        $(impl From<type_in!(crate::protocol::$folder::message, $($message)+)> for ProtocolMessage {
            fn from(message: type_in!(crate::protocol::$folder::message, $($message)+)) -> Self {
                Self::$protocol(message)
            }
        })*

        /// Each protocol describes its own messages.
        impl Deref for ProtocolMessage {
            type Target = dyn MessageInfo;

            fn deref(&self) -> &Self::Target {
                match self {
                    $(Self::$protocol(message) => message.as_info(),)*
                    Self::Heartbeat(heartbeat) => heartbeat,
                }
            }
        }
    };
}

each_protocol!(protocol_message);

/// The heartbeat counters of all nodes, as far as the sender knows them.
#[derive(Debug, Clone)]
pub struct Heartbeat {
    /// The id of the sender's round, which is the seed key of the message.
    pub round: u64,
    /// The newest counter of each node.
    pub counters: Arc<[u32]>,
}

impl MessageInfo for Heartbeat {
    fn list_bytes(&self) -> usize {
        size_of_val(&*self.counters)
    }

    fn header(&self) -> MessageHeader {
        MessageHeader {
            own_cause: Some(self.round),
            ..MessageHeader::of(MessageKind::Heartbeat)
        }
    }
}
