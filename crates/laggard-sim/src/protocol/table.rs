//! The protocols. Code that must work with any of them builds its `match` from this table.

/// One row for each protocol: its name, its folder, and the types that the folder defines.
///
/// ```text
/// row       file                trait                floor
/// policy    policy.rs           ProtocolPolicy       1       its rules during a run
/// message   message.rs          MessageInfo          2       the messages between its replicas
/// replica   replica.rs          ReplicaProtocol      2       one replica; `new(me, &policy, seed)`
/// ```
///
/// Besides, `quiescence.rs` (floor 3) has the function `brings_new_data`. If a folder lacks any of this, the program
/// does not compile. The sections of a preset that choose a protocol are listed in `laggard-preset`.
macro_rules! each_protocol {
    ($make:ident) => {
        $make! {
            Leaderless leaderless {
                policy: LeaderlessPolicy,
                message: LeaderlessMessage,
                replica: LeaderlessReplica,
            }
            Primary primary {
                policy: boxed PrimaryPolicy,
                message: boxed ReplicaSetMessage,
                replica: ReplicaSetMember,
            }
            Chain chain {
                policy: ChainPolicy,
                message: boxed ChainMessage,
                replica: ChainReplica,
            }
            Sql sql {
                policy: boxed SqlPolicy,
                message: boxed SqlMessage,
                replica: SqlServer,
            }
        }
    };
}

/// The type that a row names, in the file with this path. `boxed` keeps the enum small that contains it.
macro_rules! type_in {
    ($($file:ident)::+, boxed $name:ident) => { Box<$($file)::+::$name> };
    ($($file:ident)::+, $name:ident) => { $($file)::+::$name };
}
pub(crate) use each_protocol;
pub(crate) use type_in;
