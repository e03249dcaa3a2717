//! Cassandra nodes that replicate to each other through the proxy. Each has all data of the preset.

mod client;
mod cql;
mod java;
mod settings;

use std::{
    collections::BTreeMap,
    fs,
    io::{self, ErrorKind},
    path::PathBuf,
    sync::{Arc, Mutex, PoisonError, mpsc},
    thread,
    time::{Duration, Instant, SystemTime},
};

use laggard_sim::{
    KeyId, NodeId,
    action::{
        ClientOperation, ClusterSettings, Command, NodeFault, Quorum, ReadRepair, ReadTargets,
        SettingChange,
    },
    scenario::Scenario,
};
use rustix::process::Signal;

use self::{
    client::CassandraRequest,
    cql::{CellValue, CqlConnection, NODE_LOCAL, QueryError},
    java::JavaLauncher,
};
use crate::{
    clock::now,
    network_proxy::NetworkProxy,
    process::Process,
    record::ServerEvent,
    run_environment::RunEnvironment,
    servers::{RealCluster, ServerReply, StepError},
};

/// The ports for other nodes and for clients.
const STORAGE_PORT: u16 = 7_000;
pub const PORT: u16 = 9_042;
/// On an idle machine three nodes need a quarter of a minute.
const START_TIMEOUT: Duration = Duration::from_secs(150);
const MAX_STARTS: usize = 3;
/// What a killed node wrote in its last tenth of a second is gone (`commitlog_sync: periodic`).
const SYNC_DELAY: Duration = Duration::from_millis(500);
const LEVEL_ALL: u16 = 5;

#[derive(Debug)]
pub struct Cassandra<'a> {
    scenario: &'a Scenario,
    /// The settings as the steps have changed them.
    settings: ClusterSettings,
    environment: &'a RunEnvironment,
    java: JavaLauncher,
    /// By node; `None` while it is down.
    processes: Vec<Option<Process>>,
    /// By node: a connection that reads its own data.
    connections: Vec<Mutex<Option<CqlConnection>>>,
    /// The data of each frozen node.
    frozen: BTreeMap<NodeId, Vec<Option<String>>>,
    /// The reason why a node does not start.
    start_error: Arc<Mutex<Option<String>>>,
    started_at: Instant,
    /// The start in microseconds since 1970, as Cassandra stamps writes.
    epoch: i64,
    /// Dropping it ends the thread that makes nodes compact.
    compaction: Option<mpsc::Sender<()>>,
}

pub fn version() -> Result<String, String> {
    JavaLauncher::find().map(|_| format!("Cassandra {}", java::VERSION))
}

/// The reason why Cassandra cannot run the preset's cluster.
fn unsupported_reason(scenario: &Scenario) -> Option<&'static str> {
    let settings = &scenario.settings;
    let Some(policy) = settings.leaderless() else {
        return Some("it has a primary");
    };
    let is_other = policy.asks != ReadTargets::Exactly
        || policy.quorum != Quorum::Strict
        || policy.read_repair == ReadRepair::Async
        || policy.retransmit.is_some();
    let found = [
        (is_other, "its replicas read or write as Cassandra's do not"),
        (
            usize::from(settings.copies) != scenario.replicas.len(),
            "not every replica has every key",
        ),
        (
            scenario
                .replicas
                .iter()
                .any(|it| it.skew != 0 || it.drift != 0),
            "nodes here have one clock",
        ),
        (scenario.workload.is_some(), "it has a workload"),
    ];
    found.into_iter().find_map(|(is, why)| is.then_some(why))
}

impl<'a> Cassandra<'a> {
    /// Starts the nodes. Returns when all know each other and hold the preset's data.
    pub fn start(
        scenario: &'a Scenario,
        environment: &'a RunEnvironment,
        proxy: &Arc<NetworkProxy>,
    ) -> Result<Self, String> {
        if let Some(why) = unsupported_reason(scenario) {
            return Err(format!("{why}, and so it is none of Cassandra"));
        }
        let mut cassandra = Self {
            scenario,
            settings: scenario.settings.clone(),
            environment,
            java: JavaLauncher::find()?,
            processes: scenario.replicas.iter().map(|_| None).collect(),
            connections: scenario.replicas.iter().map(|_| Mutex::default()).collect(),
            frozen: BTreeMap::new(),
            start_error: Arc::default(),
            started_at: now(),
            epoch: 0,
            compaction: None,
        };
        cassandra
            .start_with_retries(proxy)
            .map_err(|error| format!("Cassandra did not start: {error}"))?;
        Ok(cassandra)
    }

    /// On a busy machine a node may miss the creation of the table, and then never gets it. So all start
    /// again.
    fn start_with_retries(&mut self, proxy: &Arc<NetworkProxy>) -> io::Result<()> {
        proxy.listen(self.environment, self.processes.len(), STORAGE_PORT)?;
        for _ in 1..MAX_STARTS {
            if self.start_cluster().is_ok() {
                return Ok(());
            }
            for node in self.nodes() {
                self.processes[node.index()] = None;
                fs::remove_dir_all(self.folder(node))?;
            }
        }
        self.start_cluster()
    }

    fn start_cluster(&mut self) -> io::Result<()> {
        for node in self.nodes() {
            settings::write(&self.folder(node), node, self.scenario, self.environment)?;
            self.start_node(node)?;
        }
        for node in self.nodes() {
            self.retry_query(node, "SELECT key FROM system.local", NODE_LOCAL)?;
        }
        // A node that the others do not know yet does not hear of the table, and may not ask for it for
        // minutes.
        let others = i64::try_from(self.processes.len()).unwrap_or(0) - 1;
        let know = "SELECT count(schema_version) FROM system.peers";
        for node in self.nodes() {
            self.retry_query_until(node, know, NODE_LOCAL, |known| {
                *known == Some(others.to_be_bytes().to_vec())
            })?;
        }
        let policy = self
            .scenario
            .settings
            .leaderless()
            .cloned()
            .unwrap_or_default();
        self.retry_query(
            NodeId(0),
            &settings::create_keyspace(self.scenario),
            LEVEL_ALL,
        )?;
        self.retry_query(NodeId(0), &settings::create_table(&policy), LEVEL_ALL)?;
        for (key, value) in &self.scenario.initial {
            self.retry_query(
                NodeId(0),
                &client::write(self.scenario, *key, value, Some(1)),
                LEVEL_ALL,
            )?;
        }
        for node in self.nodes() {
            self.retry_query(node, "SELECT key FROM lab.data", LEVEL_ALL)?;
        }
        if let Some(every) = settings::compaction_interval(&policy) {
            self.compaction = Some(self.start_compaction(every));
        }
        thread::sleep(SYNC_DELAY);
        self.started_at = now();
        self.epoch = unix_micros();
        Ok(())
    }

    fn nodes(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.processes.len()).map(NodeId::at)
    }

    /// Repeats a query until it succeeds.
    fn retry_query(&self, node: NodeId, cql: &str, level: u16) -> io::Result<()> {
        self.retry_query_until(node, cql, level, |_| true)
    }

    /// Repeats a query until its answer fits.
    fn retry_query_until(
        &self,
        node: NodeId,
        cql: &str,
        level: u16,
        will_do: impl Fn(&CellValue) -> bool,
    ) -> io::Result<()> {
        let since = now();
        loop {
            let open = CqlConnection::open(
                self.environment.server_address(node, PORT),
                Duration::from_secs(10),
            );
            let why = match open.and_then(|mut it| it.query(cql, level)) {
                Ok(cell) if will_do(&cell) => return Ok(()),
                Ok(_) => "the nodes do not know each other".to_owned(),
                Err(QueryError::Server(why)) => why,
                Err(_) => "it does not answer".to_owned(),
            };
            let trouble = self
                .start_error
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .take();
            if let Some(why) = trouble.or_else(|| (since.elapsed() > START_TIMEOUT).then_some(why))
            {
                return Err(io::Error::other(why));
            }
            thread::sleep(Duration::from_millis(100));
        }
    }

    fn folder(&self, node: NodeId) -> PathBuf {
        self.environment.folder.join(node.index().to_string())
    }

    fn start_node(&mut self, node: NodeId) -> io::Result<()> {
        let trouble = Arc::clone(&self.start_error);
        let listen = move |line: &str| {
            // The node survives any other error.
            if line.starts_with("ERROR Exception encountered during startup")
                || line.starts_with("ERROR Fatal")
            {
                *trouble.lock().unwrap_or_else(PoisonError::into_inner) = Some(line.to_owned());
            }
        };
        let program = self.java.node(&self.folder(node), self.jmx_port(node));
        self.processes[node.index()] = Some(Process::spawn_server(&program, listen)?);
        Ok(())
    }

    /// The port of Java's management interface, which is on 127.0.0.1 in every run.
    fn jmx_port(&self, node: NodeId) -> u16 {
        21_000 + u16::from(self.environment.number) * 100 + node.0
    }

    /// Writes a row to each node alone, again and again. A node compacts after it has written a file, and it
    /// writes one only if it has new data.
    fn start_compaction(&self, every: Duration) -> mpsc::Sender<()> {
        let nodes: Vec<_> = self
            .nodes()
            .map(|node| self.environment.server_address(node, PORT))
            .collect();
        let (sender, over) = mpsc::channel();
        thread::spawn(move || {
            while over.recv_timeout(every) == Err(mpsc::RecvTimeoutError::Timeout) {
                for node in &nodes {
                    let open = CqlConnection::open(*node, Duration::from_secs(1));
                    let write = "INSERT INTO lab.data (key, number) VALUES (' ', 0)";
                    drop(open.and_then(|mut it| it.query(write, NODE_LOCAL)));
                }
            }
        });
        sender
    }

    fn repair(&self) -> Result<(), StepError> {
        let lives = |node: &NodeId| {
            self.processes[node.index()].is_some() && !self.frozen.contains_key(node)
        };
        let node = self
            .nodes()
            .find(lives)
            .ok_or(StepError::Unsupported("nobody is there to repair"))?;
        let repair = || {
            let mut program = self.java.nodetool(&self.folder(node), self.jmx_port(node));
            program
                .args(["repair", "-full", "lab"])
                .output()
                .is_ok_and(|output| output.status.success())
        };
        // The others may not know a node that has just come back.
        if (0..5).any(|_| repair()) {
            Ok(())
        } else {
            Err(StepError::Unsupported("`nodetool repair` failed"))
        }
    }

    /// The node's own value.
    fn read(&self, node: NodeId, key: KeyId) -> Option<String> {
        let mut place = self.connections[node.index()]
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        // A node that is down refuses at once.
        let open = || {
            CqlConnection::open(
                self.environment.server_address(node, PORT),
                Duration::from_secs(10),
            )
        };
        let mut connection = place.take().map_or_else(open, Ok).ok()?;
        let cell = connection
            .query(&client::select(self.scenario, key), NODE_LOCAL)
            .ok()?;
        *place = Some(connection);
        Some(client::model_value(
            client::column(self.scenario, key),
            &cell,
        ))
    }
}

#[expect(
    clippy::disallowed_methods,
    reason = "Cassandra stamps by the wall clock"
)]
fn unix_micros() -> i64 {
    let since = SystemTime::now()
        .duration_since(SystemTime::UNIX_EPOCH)
        .unwrap_or_default();
    i64::try_from(since.as_micros()).unwrap_or(i64::MAX)
}

impl RealCluster for Cassandra<'_> {
    fn started_at(&self) -> Instant {
        self.started_at
    }

    fn prepare_request(
        &self,
        operation: &ClientOperation,
        at: NodeId,
    ) -> Result<Box<dyn FnOnce() -> ServerReply + Send>, StepError> {
        let request = CassandraRequest::new(operation, self.scenario, &self.settings, self.epoch)?;
        let at = self.environment.server_address(at, PORT);
        Ok(Box::new(move || request.send(at)))
    }

    fn local_value(&self, node: NodeId, key: KeyId) -> Option<String> {
        match self.frozen.get(&node) {
            Some(held) => held[key.index()].clone(),
            None => self.read(node, key),
        }
    }

    /// Cassandra writes all data to disk.
    fn has_lost_data(&self, _: NodeId) -> bool {
        false
    }

    fn is_primary(&self, _: NodeId) -> bool {
        false
    }

    /// Once all nodes agree, no message on its way changes that.
    fn is_settled(&self) -> bool {
        let same = |key: KeyId| {
            let held: Vec<_> = self
                .nodes()
                .map(|node| self.local_value(node, key))
                .collect();
            held[0].is_some() && held.iter().all(|it| *it == held[0])
        };
        self.frozen.is_empty() && (0..self.scenario.keys.len()).map(KeyId::at).all(same)
    }

    fn apply_fault(&mut self, fault: NodeFault, node: NodeId) -> Result<(), StepError> {
        let failed = |_: io::Error| StepError::Unsupported("it did not start again");
        let signal = |process: &Option<Process>, signal: Signal| {
            process
                .as_ref()
                .map_or(Err(ErrorKind::NotFound.into()), |process| {
                    process.signal(signal)
                })
        };
        match fault {
            NodeFault::Crash => self.processes[node.index()] = None,
            NodeFault::Destroy => {
                return Err(StepError::Unsupported(
                    "a new machine would have to bootstrap first",
                ));
            }
            NodeFault::Stop => {
                drop(signal(&self.processes[node.index()], Signal::TERM));
                self.processes[node.index()]
                    .take()
                    .iter_mut()
                    .for_each(Process::wait);
            }
            NodeFault::Restart => {
                self.start_node(node).map_err(failed)?;
                self.retry_query(node, "SELECT key FROM lab.data LIMIT 1", NODE_LOCAL)
                    .map_err(failed)?;
            }
            NodeFault::Freeze => {
                let held = (0..self.scenario.keys.len())
                    .map(|key| self.read(node, KeyId::at(key)))
                    .collect();
                self.frozen.insert(node, held);
                return signal(&self.processes[node.index()], Signal::STOP).map_err(failed);
            }
            NodeFault::Thaw => {
                signal(&self.processes[node.index()], Signal::CONT).map_err(failed)?;
            }
        }
        self.frozen.remove(&node);
        Ok(())
    }

    fn apply_command(&mut self, command: &Command) -> Result<(), StepError> {
        match command {
            Command::Repair(_) | Command::Set(SettingChange::AntiEntropy(Some(_))) => {
                return self.repair();
            }
            Command::Set(SettingChange::AntiEntropy(None)) => {}
            Command::Set(SettingChange::WriteLevel(level)) => self.settings.write_level = *level,
            Command::Set(SettingChange::ReadLevel(level)) => self.settings.read_level = *level,
            _ => {
                return Err(StepError::Unsupported(
                    "Cassandra has no such thing, or not while it runs",
                ));
            }
        }
        Ok(())
    }

    fn invalid_run_reason(&self) -> Option<&'static str> {
        None
    }

    fn events(&self) -> Vec<ServerEvent> {
        Vec::new()
    }
}
