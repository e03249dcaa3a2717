//! The protocols. Code that must work with any of them builds its `match` from this table.

/// One row for each protocol: its name, its folder, and the types that the folder defines.
///
/// ```text
/// row       file                trait                floor
/// policy    policy.rs           ProtocolPolicy       1       its rules during a run
/// message   message.rs          MessageInfo          2       the messages between its replicas
/// replica   replica.rs          ReplicaProtocol      2       one replica; `new(me, &policy, seed)`
/// sections  preset_config.rs    ProtocolConfig       2       the keys of a preset that choose it, each with its rules
/// ```
///
/// Besides, `quiescence.rs` (floor 3) has the function `brings_new_data`. If a folder lacks any of this, the program
/// does not compile. The doc comments are shown to the authors of presets.
macro_rules! each_protocol {
    ($make:ident) => {
        $make! {
            Leaderless leaderless {
                policy: LeaderlessPolicy,
                message: LeaderlessMessage,
                replica: LeaderlessReplica,
                /// Any replica takes writes and reads, and asks as many others as the level says.
                leaderless: LeaderlessConfig,
            }
            Primary primary {
                policy: boxed PrimaryPolicy,
                message: boxed ReplicaSetMessage,
                replica: ReplicaSetMember,
                /// One replica takes the writes and streams them to the others.
                primary: PrimaryConfig,
                /// One table in several regions, each with a leader of its own.
                multi_region: MultiRegionConfig,
            }
            Chain chain {
                policy: ChainPolicy,
                message: boxed ChainMessage,
                replica: ChainReplica,
                /// The first replica takes the writes, which go from each to the next; the last answers.
                chain: ChainPolicy,
            }
            Sql sql {
                policy: boxed SqlPolicy,
                message: boxed SqlMessage,
                replica: SqlServer,
                /// PostgreSQL: standbys receive the primary's log at once, and apply it later.
                postgres: PostgresConfig,
                /// MariaDB: replicas receive the primary's binary log at once, and apply it later.
                mariadb: MariadbConfig,
            }
        }
    };
}

/// The type that a row names, in the file with this path. `boxed` keeps the enum small that contains it.
macro_rules! type_in {
    ($($file:ident)::+, boxed $name:ident) => { Box<$($file)::+::$name> };
    ($($file:ident)::+, $name:ident) => { $($file)::+::$name };
}
pub(crate) use {each_protocol, type_in};
