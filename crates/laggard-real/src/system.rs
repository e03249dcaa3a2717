//! The systems that presets are played against.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::Arc,
};

use clap::ValueEnum;
use laggard_preset::systems;
use laggard_sim::{protocol::sql::policy::SqlDialect, scenario::Scenario};

use crate::{
    cassandra::{self, Cassandra},
    network_proxy::NetworkProxy,
    redis::{self, Redis},
    run_environment::RunEnvironment,
    servers::RealCluster,
    sql::{self, SqlCluster},
};

#[derive(Debug, Clone, Copy, ValueEnum)]
pub enum RealSystem {
    /// `redis-server`, a Sentinel beside each
    Redis,
    /// Apache Cassandra, which Maven fetches the first time
    Cassandra,
    /// PostgreSQL with streaming replication, and Patroni if the preset has it
    #[value(alias = "postgresql")]
    Postgres,
    /// MariaDB with GTID replication
    Mariadb,
}

impl RealSystem {
    pub fn name(self) -> &'static str {
        match self {
            Self::Redis => "redis",
            Self::Cassandra => "cassandra",
            Self::Postgres => "postgres",
            Self::Mariadb => "mariadb",
        }
    }

    /// The version of the installed servers; without them, advice how to install them.
    pub fn version(self) -> Result<String, String> {
        match self {
            Self::Redis => redis::version(),
            Self::Cassandra => cassandra::version(),
            Self::Postgres => sql::version(SqlDialect::Postgres),
            Self::Mariadb => sql::version(SqlDialect::Mariadb),
        }
    }

    /// Starts the servers. Returns when they are in the preset's first state.
    pub fn start<'a>(
        self,
        scenario: &'a Scenario,
        environment: &'a RunEnvironment,
        proxy: &Arc<NetworkProxy>,
    ) -> Result<Box<dyn RealCluster + 'a>, String> {
        Ok(match self {
            Self::Redis => Box::new(Redis::start(scenario, environment, proxy)?),
            Self::Cassandra => Box::new(Cassandra::start(scenario, environment, proxy)?),
            Self::Postgres => Box::new(SqlCluster::start(
                SqlDialect::Postgres,
                scenario,
                environment,
                proxy,
            )?),
            Self::Mariadb => Box::new(SqlCluster::start(
                SqlDialect::Mariadb,
                scenario,
                environment,
                proxy,
            )?),
        })
    }

    /// The built-in presets of the system, and the test cases of the model.
    pub fn presets(self) -> Vec<String> {
        let shipped =
            systems::find_profile(self.name()).map_or(&[][..], |profile| &profile.presets[..]);
        let project = Path::new(env!("CARGO_MANIFEST_DIR"))
            .ancestors()
            .nth(2)
            .unwrap_or(Path::new("."));
        let cases = fs::read_dir(project.join("tests/cases"))
            .into_iter()
            .flatten();
        let line = format!("system: {}", self.name());
        let is_its = |path: &PathBuf| {
            fs::read_to_string(path).is_ok_and(|text| text.lines().any(|other| other == line))
        };
        let mut cases: Vec<PathBuf> = cases
            .flatten()
            .map(|entry| entry.path())
            .filter(is_its)
            .collect();
        cases.sort();
        let cases = cases.iter().map(|path| path.display().to_string());
        shipped
            .iter()
            .map(|name| (*name).to_owned())
            .chain(cases)
            .collect()
    }
}
