//! The systems that presets are played against.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::Arc,
};

use clap::ValueEnum;
use laggard_preset::systems;
use laggard_sim::{
    protocol::primary::policy::NonPrimaryWrites, protocol::sql::policy::SqlDialect,
    scenario::Scenario,
};

use crate::{
    cassandra::{self, Cassandra},
    error::{InstallError, StartError},
    network_proxy::NetworkProxy,
    redis::{self, Redis},
    run_environment::RunEnvironment,
    servers::RealCluster,
    sql::{self, SqlCluster},
};

/// A database system that the tool can run.
#[derive(Debug, Clone, Copy, ValueEnum)]
pub enum RealSystem {
    /// `redis-server`, with a Sentinel for each server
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

    /// Returns the name and version of the installed servers.
    ///
    /// # Errors
    /// Fails with advice on how to install them if they are missing.
    pub fn version(self) -> Result<String, InstallError> {
        match self {
            Self::Redis => redis::version(),
            Self::Cassandra => cassandra::version(),
            Self::Postgres => sql::version(SqlDialect::Postgres),
            Self::Mariadb => sql::version(SqlDialect::Mariadb),
        }
    }

    /// Returns true if the proxy can lose the answer to an operation of this preset. The first
    /// answer must be that of the operation itself, which is not so if a client searches for the
    /// primary, or reads before it writes, as that of MariaDB does.
    pub(crate) fn can_lose_answers(self, scenario: &Scenario) -> bool {
        match self {
            Self::Redis => scenario
                .settings
                .primary()
                .is_some_and(|policy| policy.writes_elsewhere != NonPrimaryWrites::Redirect),
            Self::Postgres => true,
            Self::Cassandra | Self::Mariadb => false,
        }
    }

    /// Starts the servers, and returns once they are in the preset's initial state.
    pub(crate) fn start<'a>(
        self,
        scenario: &'a Scenario,
        environment: &'a RunEnvironment,
        proxy: &Arc<NetworkProxy>,
    ) -> Result<Box<dyn RealCluster + 'a>, StartError> {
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

    /// Returns the built-in presets of this system, followed by those in `tests/cases/SYSTEM`.
    pub(crate) fn presets(self) -> Vec<String> {
        let mut presets = Vec::new();
        if let Some(profile) = systems::find_profile(self.name()) {
            presets.extend(profile.presets.iter().map(ToString::to_string));
        }
        for path in self.test_cases() {
            presets.push(path.display().to_string());
        }
        presets
    }

    fn test_cases(self) -> Vec<PathBuf> {
        let manifest_folder = Path::new(env!("CARGO_MANIFEST_DIR"));
        let workspace = manifest_folder.ancestors().nth(2).unwrap_or(Path::new("."));
        let Ok(entries) = fs::read_dir(workspace.join("tests/cases").join(self.name())) else {
            return Vec::new();
        };

        let mut cases: Vec<PathBuf> = entries
            .flatten()
            .map(|entry| entry.path())
            .filter(|path| path.extension() == Some("yaml".as_ref()))
            .collect();
        cases.sort();
        cases
    }
}
