//! A SQL primary and its read replicas: PostgreSQL's streaming replication, with or without Patroni, and MariaDB's
//! binary log. Comments cite measured rules by number, such as "PostgreSQL rule 17". The rules are in
//! `docs/rules.md#postgresql`, `docs/rules.md#patroni` and `docs/rules.md#mariadb`.
//!
//! ```text
//! a write ─► primary: log ── Entries ──► standby: received ─► stored ─► applied ─► a read
//!               commit waits ◄── Status ─────────────┴───────────┴─────────┘
//! ```
//!
//! ```text
//! handlers         the trait `ReplicaProtocol`
//! replica          the state of one server; `context`: what it has at hand
//! commit           clients' requests: row locks, commits that wait, reads that wait
//! sender           a primary's connections to its standbys, with TCP's retransmissions
//! receiver         a standby's connection to its primary
//! apply            a standby applies what it has received, or cannot
//! lifecycle        start, stop, promotion, rewind; `admin`: the tasks of an administrator
//! patroni          managed failover; `lock_store`: etcd
//! log, message     the log; the messages between servers
//! event            events, errors and timers
//! policy           the rules during a run; `preset_config`: in a preset
//! quiescence       the servers seen from outside
//! ```
//!
//! The load balancer is `sim/clients/balancer.rs`.

mod admin;
mod apply;
mod commit;
mod context;
mod event;
pub(super) mod handlers;
mod lifecycle;
mod lock_store;
mod log;
pub(super) mod message;
mod patroni;
pub mod policy;
pub mod quiescence;
mod receiver;
pub(super) mod replica;
mod sender;

pub use event::{DemotionCause, ReplicationFault, ServerPool, SqlError, SqlEvent, SqlTimer};
pub use lock_store::LockStore;
pub use message::SqlMessage;
pub use replica::{ApplyState, ProcessState, ReceiverState, SqlRole, SqlServer};
