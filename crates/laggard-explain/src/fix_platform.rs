//! The systems and protocols for which a fix or a precaution has words of its own.

use laggard_sim::{
    action::{Protocol, SqlDialect},
    scenario::{DatabaseSystem, Scenario},
};
use serde::Deserialize;
use strum::{EnumIter, IntoStaticStr};

/// What a preset simulates, as far as its fixes are concerned: a real system, or a protocol if the
/// preset names no system.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize, EnumIter, IntoStaticStr,
)]
#[serde(rename_all = "kebab-case")]
#[expect(missing_docs, reason = "the title of each variant describes it")]
pub enum FixPlatform {
    #[strum(serialize = "Any system")]
    Application,
    #[strum(serialize = "Systems other than Redis, Cassandra and DynamoDB")]
    Other,
    #[strum(serialize = "PostgreSQL")]
    Postgres,
    Patroni,
    #[strum(serialize = "MariaDB")]
    Mariadb,
    #[strum(serialize = "MySQL")]
    Mysql,
    #[strum(serialize = "MongoDB")]
    Mongodb,
    Redis,
    Cassandra,
    Riak,
    Dynamo,
    #[strum(serialize = "DynamoDB")]
    Dynamodb,
    #[strum(serialize = "DynamoDB global tables")]
    DynamodbGlobal,
    #[strum(serialize = "Cosmos DB")]
    Cosmos,
    #[strum(serialize = "CouchDB")]
    Couchdb,
    #[strum(serialize = "Any protocol without a system")]
    Generic,
    #[strum(serialize = "The leaderless protocol")]
    Leaderless,
    #[strum(serialize = "The protocol with a primary")]
    Primary,
    #[strum(serialize = "The multi-region protocol")]
    Regions,
}

impl FixPlatform {
    /// The systems for which the table records an answer and its source for every general fix.
    pub(crate) const LOOKED_UP: [Self; 4] = [
        Self::Redis,
        Self::Cassandra,
        Self::Dynamodb,
        Self::DynamodbGlobal,
    ];

    /// Returns the platform of a preset.
    pub fn of(scenario: &Scenario) -> Self {
        match (&scenario.settings.protocol, scenario.system) {
            (Protocol::Sql(policy), _) => match policy.dialect {
                SqlDialect::Postgres if policy.patroni.is_some() => Self::Patroni,
                SqlDialect::Postgres => Self::Postgres,
                SqlDialect::Mariadb => Self::Mariadb,
                SqlDialect::Mysql => Self::Mysql,
            },
            (_, Some(system)) => Self::of_system(system),
            (Protocol::Leaderless(policy), None) if policy.has_separate_databases => Self::Couchdb,
            (Protocol::Leaderless(_), None) => Self::Leaderless,
            (Protocol::Primary(policy), None) if policy.regions.is_some() => Self::Regions,
            (Protocol::Primary(policy), None) if policy.mongodb.is_some() => Self::Mongodb,
            (Protocol::Primary(_), None) => Self::Primary,
            (Protocol::Chain(_) | Protocol::Program(_), None) => Self::Generic,
        }
    }

    /// Returns the name of the platform for display.
    pub fn title(self) -> &'static str {
        self.into()
    }

    /// Returns true for a real system, and false for a protocol or a group of systems.
    pub fn is_real_system(self) -> bool {
        !matches!(
            self,
            Self::Application
                | Self::Other
                | Self::Generic
                | Self::Leaderless
                | Self::Primary
                | Self::Regions
        )
    }

    fn of_system(system: DatabaseSystem) -> Self {
        match system {
            DatabaseSystem::Dynamo => Self::Dynamo,
            DatabaseSystem::Cassandra => Self::Cassandra,
            DatabaseSystem::Riak => Self::Riak,
            DatabaseSystem::Redis => Self::Redis,
            DatabaseSystem::Mongodb => Self::Mongodb,
            DatabaseSystem::Dynamodb => Self::Dynamodb,
            DatabaseSystem::DynamodbGlobal => Self::DynamodbGlobal,
            DatabaseSystem::Couchdb => Self::Couchdb,
            DatabaseSystem::Cosmos => Self::Cosmos,
            DatabaseSystem::Postgres => Self::Postgres,
            DatabaseSystem::Mariadb => Self::Mariadb,
            DatabaseSystem::Mysql => Self::Mysql,
        }
    }

    /// Returns the platform whose fixes this one also has.
    pub(crate) fn parent(self) -> Option<Self> {
        match self {
            Self::Application => None,
            Self::Other => Some(Self::Application),
            Self::Patroni => Some(Self::Postgres),
            Self::Leaderless | Self::Primary | Self::Regions => Some(Self::Generic),
            _ if Self::LOOKED_UP.contains(&self) => Some(Self::Application),
            _ => Some(Self::Other),
        }
    }
}
