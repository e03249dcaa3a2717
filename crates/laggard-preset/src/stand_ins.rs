//! The helps that offer a stand-in for something that the simulation does not model.
//!
//! A stand-in is worth its advice only if it shows the anomaly that the user came for. So each help
//! in [`helps`] needs a case in `tests/cases` that follows it, and a test there fails without one.

/// Defines a constant for each help, and lists them all, so that none can escape the test.
macro_rules! stand_ins {
    ($($name:ident = $help:literal;)*) => {
        $(pub(crate) const $name: &str = $help;)*
        const ALL: &[&str] = &[$($name),*];
    };
}

stand_ins! {
    LIGHTWEIGHT_TRANSACTION = "\
        to see one of two claims win, or a retry fail because of its own first attempt, write `system: dynamodb` without Cassandra's settings, and use `if_absent` and `on_timeout`\n\
        to see a winner in each data centre, as LOCAL_SERIAL allows, open the preset `dynamodb-global`\n\
        to see a plain write lose to an earlier transaction, keep `system: cassandra` and give the earlier write a later `stamp`";
    CONDITION_WITHOUT_LEADER = "use `primary` or `multi_region`: lightweight transactions are not modelled";
    NAMED_CACHES = "name a cache for each process or region at the top of the file, `cache: {instances: [web1, web2], ttl: 60s}`, and give each client its own with `cache: web2`";
    EXPIRY = "write `system: redis`, or let a later step delete the key";
    DATA_TYPE_IN_REGIONS = "write text or a number, or leave `system` out and use `cluster.replication: {primary: {}}`";
    NEW_ZONE = "a new zone during a run is not modelled: list one of its replicas in `cluster.replicas`";
    NEW_ZONE_WITH_COPIES = "a new zone during a run is not modelled: list one of its replicas in `cluster.replicas`, and leave the zone out of `n` until a `set` step gives it copies";
    REPLACEMENT_WITHOUT_RING = "use `destroy` and `restart`: the replica then copies all data";
}

/// The settings that real systems have and the simulation lacks. Each entry has a list of names,
/// separated by spaces, and the help text for them.
pub(crate) const UNMODELLED: &[(&str, &str)] = &[
    (
        "l1 l2 tiers second_level two_level",
        "a read passes at most one cache, so model the level that is stale: `instances` for the local one, or one cache for the shared one",
    ),
    (
        "indexes indices secondary_index global_secondary_index gsi",
        "a table under `system: dynamodb` can have one global index: `index: {lag: 500ms}`",
    ),
    (
        "lsi local_secondary_index",
        "a local index is as consistent as its table, so read the table",
    ),
    (
        "view views materialized_view",
        "a view can differ from its table for good, which nothing here shows",
    ),
    (
        "query scan range select filter search sql",
        "a read gets one key, so read each key in a separate step",
    ),
    (
        "list array queue stream map hash json document append push pop",
        "a key holds text, a whole number, a counter or a set",
    ),
    (
        "table tables collection collections bucket buckets keyspace column columns",
        "all keys share one namespace, and each key holds one value",
    ),
    (
        "transaction transactions txn batch multi begin commit isolation lock unlock",
        "each operation changes one key, and nothing locks it",
    ),
    (
        "shard shards sharding vnodes num_tokens rebalance",
        "each replica has one token on the ring, and a preset does not say which replicas hold a key",
    ),
    (
        "subscribe publish trigger notify",
        "a client learns a value only by reading it",
    ),
    (
        "bandwidth throughput cpu iops",
        "a message takes the latency of its link, whatever the load",
    ),
    (
        "byzantine corrupt corruption",
        "replicas crash and messages get lost, but nobody lies",
    ),
    (
        "auth password tls ssl encryption",
        "every client may read and write every key",
    ),
];

/// Returns each help that a preset can get for something that is not modelled, except those of
/// [`DataFeature`](laggard_sim::scenario::DataFeature).
pub fn helps() -> impl Iterator<Item = &'static str> {
    let of_unknown_settings = UNMODELLED.iter().map(|(_, help)| help);
    ALL.iter().chain(of_unknown_settings).copied()
}
