//! A PostgreSQL or MariaDB primary and its standbys, which replicate through the proxy.

mod client;
mod database;
mod host;
mod limits;
mod mariadb;
mod patroni;
mod postgres;
mod session;

use std::{
    cell::RefCell,
    collections::BTreeMap,
    io,
    sync::Arc,
    time::{Duration, Instant},
};

use laggard_sim::{
    ClientId, KeyId, NodeId,
    action::{ClientOperation, Command, KeyOperation, NodeFault, Protocol, SettingChange},
    protocol::sql::policy::{AdminOrder, AdminTask, SqlDialect, SqlPolicy},
    scenario::Scenario,
};

use self::{
    client::{SessionToken, SqlRequest},
    database::{ReplicationActivity, ReplicationStatus, SqlDatabase},
    host::{PORT, SqlHost, wait_until},
    mariadb::Mariadb,
    patroni::Patroni,
    postgres::Postgres,
};
use crate::{
    clock::now,
    model::{self, to_duration},
    network_proxy::NetworkProxy,
    record::{ServerEvent, ServerRole},
    run_environment::RunEnvironment,
    servers::{RealCluster, ServerReply, StepError},
};

#[derive(Debug)]
pub struct SqlCluster<'a> {
    scenario: &'a Scenario,
    /// The settings as the steps have changed them.
    policy: SqlPolicy,
    database: Arc<dyn SqlDatabase>,
    hosts: Vec<SqlHost<'a>>,
    patroni: Option<Patroni<'a>>,
    proxy: Arc<NetworkProxy>,
    /// The data of each frozen server.
    frozen: BTreeMap<NodeId, Vec<Option<String>>>,
    tokens: RefCell<BTreeMap<ClientId, Arc<SessionToken>>>,
    started_at: Instant,
}

fn find_database(dialect: SqlDialect) -> Result<Arc<dyn SqlDatabase>, String> {
    Ok(match dialect {
        SqlDialect::Postgres => Arc::new(Postgres::find()?),
        SqlDialect::Mariadb => Arc::new(Mariadb::find()?),
    })
}

/// The version of the installed server; without one, advice how to install it.
pub fn version(dialect: SqlDialect) -> Result<String, String> {
    find_database(dialect).map(|database| database.version())
}

/// The version of the servers that play this preset beside the database.
pub fn helper_version(scenario: &Scenario) -> Option<String> {
    scenario
        .settings
        .sql()?
        .patroni
        .and_then(|_| patroni::version().ok())
}

impl<'a> SqlCluster<'a> {
    /// Starts the servers. Returns when all standbys are connected and hold the preset's data.
    pub fn start(
        dialect: SqlDialect,
        scenario: &'a Scenario,
        environment: &'a RunEnvironment,
        proxy: &Arc<NetworkProxy>,
    ) -> Result<Self, String> {
        let policy = scenario
            .settings
            .sql()
            .filter(|policy| policy.dialect == dialect);
        let policy = policy.ok_or("it is a preset of another system")?.clone();
        let database = find_database(dialect)?;
        limits::check(scenario, &policy, &*database)?;
        let hosts = Vec::new();
        let proxy = Arc::clone(proxy);
        let frozen = BTreeMap::new();
        let mut cluster = Self {
            scenario,
            policy,
            database,
            hosts,
            patroni: None,
            proxy,
            frozen,
            tokens: RefCell::default(),
            started_at: now(),
        };
        cluster
            .start_cluster(environment)
            .map_err(|error| format!("the servers did not start: {error}"))?;
        Ok(cluster)
    }

    fn start_cluster(&mut self, environment: &'a RunEnvironment) -> io::Result<()> {
        self.proxy
            .listen_by_link(environment, self.scenario.replicas.len(), PORT)?;
        for node in self.nodes() {
            self.hosts
                .push(SqlHost::new(node, environment, |folder, user| {
                    self.database.client(folder, user)
                })?);
        }
        let primary = self.policy.servers.initial_primary;
        let nodes = self.hosts.len();
        let host = &mut self.hosts[primary.index()];
        if let Some(rules) = self.policy.patroni {
            let favourites = model::promoted_servers(self.scenario);
            let patroni = Patroni::new(rules, (environment, &self.proxy), nodes, favourites);
            self.patroni
                .insert(patroni.map_err(io::Error::other)?)
                .start(host, &self.policy)?;
            host.check_running()?;
            host.query(postgres::SCHEMA)?;
        } else {
            self.database.create(host, &self.policy)?;
        }
        for (key, value) in &self.scenario.initial {
            host.query(&client::insert_statement(*key, value))?;
        }
        for node in self.nodes().filter(|node| *node != primary) {
            match &self.patroni {
                Some(patroni) => patroni.start(&mut self.hosts[node.index()], &self.policy)?,
                None => self.replace_data(node, primary, AdminTask::Copy)?,
            }
            self.hosts[node.index()].check_running()?;
        }
        let is_connected = |node| node == primary || self.monitored_lag(node).is_some();
        wait_until(|| self.is_settled() && self.nodes().all(is_connected))?;
        self.started_at = now();
        Ok(())
    }

    fn nodes(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.scenario.replicas.len()).map(NodeId::at)
    }

    /// `None` if the server is down or frozen.
    fn answering(&self, node: NodeId) -> Option<&SqlHost<'a>> {
        Some(&self.hosts[node.index()])
            .filter(|host| host.is_running() && !self.frozen.contains_key(&node))
    }

    fn status(&self, node: NodeId) -> Option<ReplicationStatus> {
        self.database.status(self.answering(node)?).ok()
    }

    /// The server that a running standby follows, or that Patroni wants it to follow.
    fn upstream(&self, node: NodeId) -> Option<NodeId> {
        if self.patroni.is_none() {
            return self.answering(node)?.follows;
        }
        self.nodes()
            .find(|other| self.is_primary(*other))
            .filter(|primary| *primary != node)
    }

    fn monitored_lag(&self, node: NodeId) -> Option<Duration> {
        self.database
            .monitored_lag(self.answering(node)?, self.answering(self.upstream(node)?))
    }

    /// True if the server has applied all that it can get.
    fn is_idle(&self, node: NodeId) -> bool {
        let Some(primary) = self.upstream(node) else {
            return true;
        };
        let source = self
            .status(primary)
            .filter(|_| !self.proxy.is_cut(node, primary));
        self.status(node).is_some_and(|own| match own.activity {
            ReplicationActivity::Applying => false,
            ReplicationActivity::Writing
            | ReplicationActivity::Paused
            | ReplicationActivity::Stranded => true,
            ReplicationActivity::Waiting => source.is_none_or(|it| {
                // The positions of a standby say nothing about those who follow it.
                let is_standby = it.activity != ReplicationActivity::Writing;
                is_standby || own.log == it.log && own.position >= it.position
            }),
        })
    }

    /// Rewinds a server, or makes it a new copy. Then it follows `primary`.
    fn replace_data(&mut self, node: NodeId, primary: NodeId, task: AdminTask) -> io::Result<()> {
        let [host, source] = self
            .hosts
            .get_disjoint_mut([node.index(), primary.index()])
            .map_err(io::Error::other)?;
        host.follows = Some(primary);
        if task == AdminTask::Copy {
            host.destroy();
            return self.database.copy(host, source, &self.policy);
        }
        host.stop(self.database.stop_signal())?;
        self.database.rewind(host, source)?;
        self.database.start(host, &self.policy)
    }

    fn restart(&mut self, node: NodeId) -> io::Result<()> {
        let host = &mut self.hosts[node.index()];
        match host.follows {
            _ if host.data_folder().exists() => self.database.start(host, &self.policy),
            Some(primary) => self.replace_data(node, primary, AdminTask::Copy),
            None => Ok(()),
        }
    }

    fn perform_fault(&mut self, fault: NodeFault, node: NodeId) -> io::Result<()> {
        if fault == NodeFault::Freeze {
            let held =
                (0..self.scenario.keys.len()).map(|key| self.local_value(node, KeyId::at(key)));
            self.frozen.insert(node, held.collect());
        } else {
            self.frozen.remove(&node);
        }
        let host = &mut self.hosts[node.index()];
        match fault {
            NodeFault::Crash => host.kill(),
            NodeFault::Destroy => host.destroy(),
            NodeFault::Stop => host.stop(self.database.stop_signal())?,
            NodeFault::Restart => self.restart(node)?,
            NodeFault::Freeze => host.freeze(),
            NodeFault::Thaw => {
                host.thaw();
                // It may have missed a change of the settings.
                self.configure(node)?;
            }
        }
        Ok(())
    }

    fn perform_order(&mut self, node: NodeId, order: AdminOrder) -> io::Result<()> {
        let host = &mut self.hosts[node.index()];
        match (order.task, order.primary) {
            (AdminTask::Follow, primary) => {
                host.follows = primary;
                if host.is_running() {
                    self.database.follow(host, &self.policy)
                } else {
                    Ok(())
                }
            }
            (task @ (AdminTask::Rewind | AdminTask::Copy), Some(primary)) => {
                self.replace_data(node, primary, task)
            }
            (AdminTask::StopDatabase, _) => self.perform_fault(NodeFault::Stop, node),
            (AdminTask::KillDatabase, _) => self.perform_fault(NodeFault::Crash, node),
            (AdminTask::StartDatabase, _) => self.perform_fault(NodeFault::Restart, node),
            (task, _) => {
                let statements = self
                    .database
                    .task_statements(task)
                    .ok_or(io::ErrorKind::Unsupported)?;
                host.query(statements).map(drop)
            }
        }
    }

    fn configure(&self, node: NodeId) -> io::Result<()> {
        self.answering(node)
            .map_or(Ok(()), |host| self.database.configure(host, &self.policy))
    }

    fn change_setting(&mut self, change: &SettingChange) -> io::Result<()> {
        let mut protocol = Protocol::Sql(Box::new(self.policy.clone()));
        protocol.apply_setting(change);
        if let Protocol::Sql(policy) = protocol {
            self.policy = *policy;
        }
        self.nodes().try_for_each(|node| self.configure(node))
    }
}

impl RealCluster for SqlCluster<'_> {
    fn started_at(&self) -> Instant {
        self.started_at
    }

    fn prepare_request(
        &self,
        operation: &ClientOperation,
        at: NodeId,
    ) -> Result<Box<dyn FnOnce() -> ServerReply + Send>, StepError> {
        let mut request = SqlRequest::new(operation, self.scenario)?;
        let is_read = operation.action == KeyOperation::Read;
        // A primary has all its own writes.
        if self.policy.routing.wait_for_own_write && !(is_read && self.is_primary(at)) {
            request.token = Some(Arc::clone(
                self.tokens
                    .borrow_mut()
                    .entry(operation.client)
                    .or_default(),
            ));
        }
        let database = Arc::clone(&self.database);
        let sessions = Arc::clone(&self.hosts[at.index()].application);
        if self.patroni.is_some() {
            // Patroni may have restarted the server. The request's time must not include the start of a new client.
            sessions.close_idle();
            drop(sessions.query("SELECT 1", Duration::from_secs(5)));
        }
        Ok(Box::new(move || request.send(&*database, &sessions)))
    }

    fn local_value(&self, node: NodeId, key: KeyId) -> Option<String> {
        if let Some(held) = self.frozen.get(&node) {
            return held[key.index()].clone();
        }
        let row = self
            .answering(node)?
            .query(&client::select_statement(key))
            .ok()?;
        Some(client::model_value(row.get("value")))
    }

    fn has_lost_data(&self, node: NodeId) -> bool {
        !self.hosts[node.index()].data_folder().exists()
    }

    fn is_primary(&self, node: NodeId) -> bool {
        self.role(node) == Some(ServerRole::Primary)
    }

    fn role(&self, node: NodeId) -> Option<ServerRole> {
        Some(match self.status(node).map(|status| status.activity) {
            None => ServerRole::Away,
            Some(ReplicationActivity::Writing) => ServerRole::Primary,
            Some(ReplicationActivity::Stranded) => ServerRole::Stranded,
            Some(_) => ServerRole::Standby,
        })
    }

    fn offered_standbys(&self) -> Option<Vec<NodeId>> {
        if let Some(patroni) = &self.patroni {
            return Some(
                self.nodes()
                    .filter(|node| patroni.is_healthy_replica(*node))
                    .collect(),
            );
        }
        let max_lag = to_duration(self.policy.routing.max_lag?);
        Some(
            self.nodes()
                .filter(|node| self.monitored_lag(*node).is_some_and(|lag| lag <= max_lag))
                .collect(),
        )
    }

    fn is_settled(&self) -> bool {
        self.nodes().all(|node| self.is_idle(node))
    }

    fn apply_fault(&mut self, fault: NodeFault, node: NodeId) -> Result<(), StepError> {
        Ok(self.perform_fault(fault, node)?)
    }

    fn apply_command(&mut self, command: &Command) -> Result<(), StepError> {
        Ok(match command {
            Command::Promote(node, _) => {
                let host = &mut self.hosts[node.index()];
                host.follows = None;
                self.database.promote(host, &self.policy)
            }
            Command::Admin(node, order) => self.perform_order(*node, *order),
            Command::Set(change) => self.change_setting(change),
            // The model's balancer has chosen the server of each request.
            Command::SetClient { .. } => Ok(()),
            _ => Err(io::ErrorKind::Unsupported.into()),
        }?)
    }

    fn invalid_run_reason(&self) -> Option<&'static str> {
        None
    }

    fn events(&self) -> Vec<ServerEvent> {
        Vec::new()
    }
}
