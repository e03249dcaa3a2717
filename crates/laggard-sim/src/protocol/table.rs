//! The table of protocols. Code that must handle every protocol builds its `match` from this table.

/// Calls the macro `$make` with one row for each protocol: its name, its module, and the types that
/// the module defines.
///
/// ```text
/// column    file          trait              purpose
/// policy    policy.rs     ProtocolPolicy     the settings
/// message   message.rs    MessageInfo        the messages between replicas
/// replica   replica.rs    ReplicaProtocol    one replica, made by `new(me, &policy, seed)`
/// ```
///
/// Each module also has the function `quiescence::brings_new_data`. The crate does not compile if
/// any of this is missing. The sections of a preset that choose a protocol are listed in
/// `laggard-preset`.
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
            Program program {
                policy: ProgramPolicy,
                message: boxed ProgramMessage,
                replica: ProgramReplica,
            }
        }
    };
}

/// Expands to the type that a row of the table names, in the module with the given path. A type
/// marked `boxed` is put in a `Box`, which keeps the enum that contains it small.
macro_rules! type_in {
    ($($file:ident)::+, boxed $name:ident) => { Box<$($file)::+::$name> };
    ($($file:ident)::+, $name:ident) => { $($file)::+::$name };
}
pub(crate) use each_protocol;
pub(crate) use type_in;
