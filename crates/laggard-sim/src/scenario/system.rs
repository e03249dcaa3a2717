//! The real systems whose defaults a scenario can have.

use serde::{Deserialize, Serialize};

/// A system with a profile.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum DatabaseSystem {
    /// Amazon's Dynamo, as its paper of 2007 describes it.
    Dynamo,
    /// Apache Cassandra.
    Cassandra,
    /// Riak KV, with a bucket type of one's own.
    Riak,
    /// Redis with replicas and Sentinel.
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
    /// MariaDB with replicas. MySQL was not measured: `mysql` gets MariaDB's figures.
    #[serde(alias = "mysql")]
    Mariadb,
}
