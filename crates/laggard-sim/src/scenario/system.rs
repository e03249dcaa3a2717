//! The real systems whose defaults a scenario can have.

use serde::{Deserialize, Serialize};

/// A real system for which laggard has a profile of default settings.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum DatabaseSystem {
    /// Amazon's Dynamo, as its paper of 2007 describes it.
    Dynamo,
    /// Apache Cassandra.
    Cassandra,
    /// Riak KV, with a user-defined bucket type.
    Riak,
    /// Redis with replicas and Sentinel.
    #[serde(alias = "valkey")]
    Redis,
    /// A MongoDB replica set.
    Mongodb,
    /// Amazon DynamoDB, a table in one region.
    Dynamodb,
    /// Amazon DynamoDB global tables: a table in several regions.
    DynamodbGlobal,
    /// `CouchDB` and `PouchDB`: a database on each device.
    Couchdb,
    /// Azure Cosmos DB.
    Cosmos,
    /// PostgreSQL with standbys.
    #[serde(alias = "postgresql")]
    Postgres,
    /// MariaDB with replicas.
    Mariadb,
    /// MySQL with replicas and GTIDs.
    Mysql,
}
