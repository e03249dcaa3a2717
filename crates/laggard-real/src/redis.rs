//! Runs Redis servers. Each server may have a Sentinel, which suffers the same faults as that
//! server.

mod advised;
mod client;
mod resp;
mod settings;

use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    io::ErrorKind,
    net::SocketAddr,
    path::PathBuf,
    process::Command as Program,
    sync::{Arc, Mutex, OnceLock, PoisonError},
    thread,
    time::{Duration, Instant},
};

use laggard_process::Process;
use laggard_sim::{
    KeyId, NodeId,
    action::{
        ClientOperation, Command, Durability, NodeFault, PromotionMethod, ProtocolOption,
        SettingChange,
    },
    protocol::primary::policy::{NonPrimaryWrites, PrimaryPolicy},
    scenario::Scenario,
};
use rustix::process::Signal;

use self::{
    client::{RedisRequest, model_value},
    resp::{RedisReply, send_command},
};
use crate::{
    client_proxy::OrderedLosses,
    clock::now,
    error::{InconclusiveRun, InstallError, StartError},
    model::to_duration,
    network_proxy::NetworkProxy,
    record::{ServerEvent, ServerEventKind},
    run_environment::RunEnvironment,
    servers::{RealCluster, SendRequest, StepError},
};

/// The port on which the Redis servers of a run listen.
pub const PORT: u16 = 7_379;
const SENTINEL_PORT: u16 = 27_379;
/// How long the servers may take to start on a busy machine. They usually need five seconds.
const START_TIMEOUT: Duration = Duration::from_secs(120);
/// The time within which a server ends if no replica lags. It looks for a signal, and then for the
/// acknowledgements of its replicas, ten times a second.
const USUAL_STOP: Duration = Duration::from_millis(400);

#[derive(Debug)]
pub(crate) struct Redis<'a> {
    scenario: &'a Scenario,
    policy: &'a PrimaryPolicy,
    environment: &'a RunEnvironment,
    /// The processes of each server and its Sentinel. The list is empty while the server is down.
    processes: Vec<Vec<Process>>,
    /// The servers that lost data, because they crashed without a journal, stopped without
    /// persistence or lost their disk.
    lost_data: BTreeSet<NodeId>,
    /// The values that each frozen server held when it was frozen.
    frozen: BTreeMap<NodeId, Vec<Option<String>>>,
    events: Arc<Mutex<Vec<LoggedEvent>>>,
    failure: Arc<OnceLock<InconclusiveRun>>,
    started_at: Instant,
}

/// An event from a server's log, and the time at which the line was read.
#[derive(Debug)]
struct LoggedEvent {
    at: Instant,
    node: NodeId,
    kind: ServerEventKind,
}

/// Returns the name and version of the installed `redis-server`.
pub(crate) fn version() -> Result<String, InstallError> {
    let output = Program::new("redis-server").arg("--version").output();
    let output = output.map_err(|_| InstallError::NoRedis)?;
    let text = String::from_utf8_lossy(&output.stdout);
    let version = text
        .split_whitespace()
        .find_map(|word| word.strip_prefix("v="));
    Ok(format!("Redis {}", version.unwrap_or("of unknown version")))
}

impl<'a> Redis<'a> {
    /// Starts the servers, and returns once all of them know each other and hold the preset's data.
    pub(crate) fn start(
        scenario: &'a Scenario,
        environment: &'a RunEnvironment,
        proxy: &Arc<NetworkProxy>,
    ) -> Result<Self, StartError> {
        let policy = scenario
            .settings
            .primary()
            .filter(|policy| policy.regions.is_none());
        let mut redis = Self {
            scenario,
            policy: policy.ok_or(StartError::NoPrimary)?,
            environment,
            processes: scenario.replicas.iter().map(|_| Vec::new()).collect(),
            lost_data: BTreeSet::new(),
            frozen: BTreeMap::new(),
            events: Arc::default(),
            failure: Arc::default(),
            started_at: now(),
        };
        redis
            .start_cluster(proxy)
            .map_err(|error| StartError::Failed {
                servers: "Redis",
                error,
            })?;
        Ok(redis)
    }

    fn start_cluster(&mut self, proxy: &Arc<NetworkProxy>) -> io::Result<()> {
        let nodes = self.processes.len();
        proxy.listen(self.environment, nodes, PORT)?;
        proxy.listen(self.environment, nodes, SENTINEL_PORT)?;
        let primary = self.policy.groups[0].initial_primary;
        for node in (0..nodes).map(NodeId::at) {
            self.configure(node)?;
            self.start_server(node)?;
        }

        // The initial full resyncs start at once. The preset's delay is set afterwards.
        self.command_all(&["CONFIG", "SET", "repl-diskless-sync-delay", "0"])?;
        for (key, value) in &self.scenario.initial {
            send_command(
                self.address(primary),
                &["SET", &self.scenario.keys[key.index()], &value.to_string()],
            );
        }
        self.wait_for_replicas()?;

        let delay = to_duration(self.policy.sync_delay).as_secs().to_string();
        self.command_all(&["CONFIG", "SET", "repl-diskless-sync-delay", &delay])?;
        self.command_all(&["SAVE"])?;
        self.started_at = now();
        Ok(())
    }

    fn wait_for_replicas(&self) -> io::Result<()> {
        while !(self.is_settled() && self.sentinels_ready()) {
            self.wait_or_time_out()?;
        }
        Ok(())
    }

    fn wait_or_time_out(&self) -> io::Result<()> {
        thread::sleep(Duration::from_millis(50));
        if self.started_at.elapsed() < START_TIMEOUT {
            Ok(())
        } else {
            Err(ErrorKind::TimedOut.into())
        }
    }

    fn command_all(&self, words: &[&str]) -> io::Result<()> {
        for node in (0..self.processes.len()).map(NodeId::at) {
            while send_command(self.address(node), words) != Some(RedisReply::Text("OK".into())) {
                self.wait_or_time_out()?;
            }
        }
        Ok(())
    }

    fn address(&self, node: NodeId) -> SocketAddr {
        self.environment.server_address(node, PORT)
    }

    fn folder(&self, node: NodeId) -> PathBuf {
        self.environment.folder.join(node.index().to_string())
    }

    fn configure(&self, node: NodeId) -> io::Result<()> {
        settings::write(&self.folder(node), node, self.policy, self.environment)
    }

    fn start_server(&mut self, node: NodeId) -> io::Result<()> {
        let mut running = vec![self.spawn(node, "redis.conf", &[])?];
        if self
            .policy
            .monitors()
            .is_some_and(|monitors| monitors.nodes.contains(&node))
        {
            running.push(self.spawn(node, "sentinel.conf", &["--sentinel"])?);
        }
        self.processes[node.index()] = running;
        Ok(())
    }

    /// Starts one `redis-server` process, and watches its log for events and failures.
    fn spawn(&self, node: NodeId, config_file: &str, flags: &[&str]) -> io::Result<Process> {
        let mut program = Program::new(if self.environment.advice.needs_valkey {
            "valkey-server"
        } else {
            "redis-server"
        });
        program.arg(self.folder(node).join(config_file)).args(flags);

        let events = Arc::clone(&self.events);
        let failure = Arc::clone(&self.failure);
        Process::spawn_server(&program, move |line| {
            if let Some(reason) = parse_failure(line) {
                failure.get_or_init(|| reason);
            }
            if let Some(kind) = parse_event(line) {
                let event = LoggedEvent {
                    at: now(),
                    node,
                    kind,
                };
                events
                    .lock()
                    .unwrap_or_else(PoisonError::into_inner)
                    .push(event);
            }
        })
    }

    /// Returns true if every Sentinel has discovered all servers and all other Sentinels. A failover
    /// that starts earlier is aborted, and is not retried for six minutes.
    fn sentinels_ready(&self) -> bool {
        let Some(monitors) = self.policy.monitors() else {
            return true;
        };
        let others = monitors.nodes.len() - 1;
        monitors.nodes.iter().all(|node| {
            let at = self.environment.server_address(*node, SENTINEL_PORT);
            let count = |list: &str, pattern: &str| {
                let reply = send_command(at, &["SENTINEL", list, "lab"]);
                reply.map_or(0, |reply| reply.text().matches(pattern).count())
            };
            count("REPLICAS", "master-link-status\nok\n") == self.processes.len() - 1
                && count("SENTINELS", "flags\nsentinel\n") == others
        })
    }

    fn info(&self, node: NodeId) -> BTreeMap<String, String> {
        let text = send_command(self.address(node), &["INFO", "replication"])
            .map_or(String::new(), |reply| reply.text());
        let pair = |line: &str| {
            line.split_once(':')
                .map(|(name, value)| (name.to_owned(), value.to_owned()))
        };
        text.lines().filter_map(pair).collect()
    }

    fn follow(&self, node: NodeId, primary: Option<NodeId>) -> Result<(), StepError> {
        let primary = primary.ok_or(StepError::Unsupported("Redis has no such thing"))?;
        let announced = self.environment.proxy_address(primary, PORT);
        let ip = announced.ip().to_string();
        let port = announced.port().to_string();
        send_command(self.address(node), &["REPLICAOF", &ip, &port]);
        Ok(())
    }

    fn promote(&self, node: NodeId, how: PromotionMethod) {
        let nodes = || (0..self.processes.len()).map(NodeId::at);
        let announced = self.environment.proxy_address(node, PORT);
        let ip = announced.ip().to_string();
        let port = announced.port().to_string();
        match how {
            PromotionMethod::Hand => {
                send_command(self.address(node), &["REPLICAOF", "NO", "ONE"]);
                // Under the generic rules, a promotion includes pointing the others at the new primary.
                if self.policy.monitors().is_none() && !self.policy.needs_replicaof() {
                    for other in nodes().filter(|other| *other != node) {
                        send_command(self.address(other), &["REPLICAOF", &ip, &port]);
                    }
                }
            }
            // Sentinel chooses the replica itself, according to the priorities of the preset.
            PromotionMethod::Sentinel => {
                let sentinel = self.environment.server_address(node, SENTINEL_PORT);
                send_command(sentinel, &["SENTINEL", "FAILOVER", "lab"]);
            }
            PromotionMethod::Failover => {
                // Without a timeout, the primary keeps sending pings. If a ping is always in flight
                // when the replica reports its offset, the failover never finishes.
                let command = ["FAILOVER", "TO", &ip, &port, "TIMEOUT", "60000"];
                if let Some(primary) = nodes().find(|node| self.is_primary(*node)) {
                    send_command(self.address(primary), &command);
                }
            }
        }
    }

    fn signal(&self, node: NodeId, signal: Signal) {
        for process in &self.processes[node.index()] {
            drop(process.signal(signal));
        }
    }

    /// Tells a server to shut down. Returns once it has ended, or is found to wait for a replica
    /// that lags. The script goes on during that wait, as it does in the model.
    fn stop(&mut self, node: NodeId) {
        self.signal(node, Signal::TERM);
        let mut since = now();
        loop {
            let running = &mut self.processes[node.index()];
            running.retain_mut(|process| !process.has_ended());
            if running.is_empty() || (since.elapsed() > USUAL_STOP && self.delays_shutdown(node)) {
                return;
            }
            // A server refuses to end while it writes its first append-only file.
            if since.elapsed() > USUAL_STOP * 5 {
                self.signal(node, Signal::TERM);
                since = now();
            }
            thread::sleep(Duration::from_millis(10));
        }
    }

    fn delays_shutdown(&self, node: NodeId) -> bool {
        send_command(self.address(node), &["INFO", "server"])
            .is_some_and(|reply| reply.text().contains("shutdown_in_milliseconds"))
    }

    fn read(&self, node: NodeId, key: KeyId) -> Option<String> {
        match send_command(
            self.address(node),
            &["GET", &self.scenario.keys[key.index()]],
        )? {
            RedisReply::Error(_) => None,
            reply => Some(model_value(&reply)),
        }
    }
}

/// Returns the event that a line of a server's log reports, if any.
fn parse_event(line: &str) -> Option<ServerEventKind> {
    if line.contains("MASTER MODE enabled") {
        Some(ServerEventKind::BecamePrimary)
    } else if line.contains("Successful partial resynchronization with master") {
        Some(ServerEventKind::PartialResync)
    } else if line.contains("MASTER <-> REPLICA sync: Finished with success") {
        Some(ServerEventKind::FullResync)
    } else {
        None
    }
}

/// Returns the reason why the run is inconclusive, if a line of a Sentinel's log gives one.
fn parse_failure(line: &str) -> Option<InconclusiveRun> {
    if line.contains("-failover-abort-not-elected") {
        Some(InconclusiveRun::SentinelSplitVote)
    } else if line.contains("+tilt") {
        Some(InconclusiveRun::SentinelTilt)
    } else {
        None
    }
}

impl RealCluster for Redis<'_> {
    fn started_at(&self) -> Instant {
        self.started_at
    }

    fn prepare_request(
        &self,
        operation: &ClientOperation,
        at: NodeId,
        lost_answers: OrderedLosses,
    ) -> Result<SendRequest, StepError> {
        let request = RedisRequest::new(operation, self.scenario, &self.environment.advice)?;
        let mut addresses = vec![self.address(at)];
        if self.policy.writes_elsewhere == NonPrimaryWrites::Redirect {
            // Redis does not redirect, so the client tries each server until it finds the primary.
            addresses.extend((0..self.processes.len()).map(|node| self.address(NodeId::at(node))));
        }
        Ok(Box::new(move || request.send(&addresses, &lost_answers)))
    }

    fn local_value(&self, node: NodeId, key: KeyId) -> Option<String> {
        match self.frozen.get(&node) {
            Some(held) => held[key.index()].clone(),
            None => self.read(node, key),
        }
    }

    fn has_lost_data(&self, node: NodeId) -> bool {
        self.lost_data.contains(&node)
    }

    fn is_primary(&self, node: NodeId) -> bool {
        !self.frozen.contains_key(&node)
            && self
                .info(node)
                .get("role")
                .is_some_and(|role| role == "master")
    }

    fn is_settled(&self) -> bool {
        let all: Vec<_> = (0..self.processes.len())
            .map(|node| self.info(NodeId::at(node)))
            .collect();
        let same = |name: &str| {
            all.iter()
                .all(|info| info.contains_key(name) && info.get(name) == all[0].get(name))
        };
        let connected_replicas = all
            .iter()
            .filter_map(|info| info.get("master_link_status"))
            .filter(|status| *status == "up")
            .count();
        self.frozen.is_empty()
            && connected_replicas == all.len() - 1
            && same("master_replid")
            && same("master_repl_offset")
    }

    fn apply_fault(&mut self, fault: NodeFault, node: NodeId) -> Result<(), StepError> {
        let failed = |_| StepError::Unsupported("it did not start again");
        match fault {
            NodeFault::Crash => {
                self.processes[node.index()].clear();
                if self.policy.durability != Durability::Journal {
                    self.lost_data.insert(node);
                }
            }
            NodeFault::Destroy => {
                self.processes[node.index()].clear();
                self.lost_data.insert(node);
                self.configure(node).map_err(failed)?;
            }
            NodeFault::Stop => {
                self.stop(node);
                if self.policy.durability == Durability::Off {
                    self.lost_data.insert(node);
                }
            }
            NodeFault::Restart => {
                if !self.processes[node.index()].is_empty() {
                    // As in the model, a restart cuts the wait for the replicas short.
                    // In Redis 8.8.0, `SHUTDOWN NOW` would only join that wait.
                    if self.policy.durability != Durability::Off {
                        send_command(self.address(node), &["SAVE"]);
                    }
                    self.processes[node.index()].clear();
                }
                self.lost_data.remove(&node);
                self.start_server(node).map_err(failed)?;
            }
            NodeFault::Freeze => {
                let keys = (0..self.scenario.keys.len()).map(KeyId::at);
                let held = keys.map(|key| self.read(node, key)).collect();
                self.signal(node, Signal::STOP);
                self.frozen.insert(node, held);
                return Ok(());
            }
            NodeFault::Thaw => self.signal(node, Signal::CONT),
        }
        self.frozen.remove(&node);
        Ok(())
    }

    fn apply_command(&mut self, command: &Command) -> Result<(), StepError> {
        let advice = &self.environment.advice;
        let (name, value) = match command {
            Command::Promote(node, _) if let Some(command) = &advice.promotion => {
                return self.promote_as_advised(command, *node);
            }
            Command::Promote(node, how) => {
                self.promote(*node, *how);
                return Ok(());
            }
            Command::Admin(node, _) if !advice.repointing.is_empty() => {
                self.repoint_as_advised(*node)?;
                return self.rewrite_as_advised();
            }
            Command::Admin(node, order) => return self.follow(*node, order.primary),
            Command::Set(SettingChange::Protocol(ProtocolOption::MinReplicas(count))) => {
                ("min-replicas-to-write", count.to_string())
            }
            Command::Set(SettingChange::Protocol(ProtocolOption::MaxLag(lag))) => (
                "min-replicas-max-lag",
                to_duration(*lag).as_secs().to_string(),
            ),
            _ => return Err(StepError::Unsupported("Redis has no such thing")),
        };
        for node in (0..self.processes.len()).map(NodeId::at) {
            send_command(self.address(node), &["CONFIG", "SET", name, &value]);
        }
        Ok(())
    }

    fn apply_advice(&mut self) -> Result<(), StepError> {
        self.configure_as_advised()
    }

    fn wait_until_ready(&mut self) -> Result<(), StepError> {
        self.started_at = now();
        self.wait_for_replicas()?;
        self.started_at = now();
        Ok(())
    }

    fn finish_failover(&mut self, primary: NodeId) -> Result<(), StepError> {
        if self.policy.monitors().is_some() {
            return Ok(());
        }
        for node in self.running() {
            if node != primary {
                self.follow(node, Some(primary))?;
            }
            self.order(self.address(node), "CONFIG REWRITE")?;
        }
        Ok(())
    }

    fn invalid_run_reason(&self) -> Option<InconclusiveRun> {
        self.failure.get().copied()
    }

    fn events(&self) -> Vec<ServerEvent> {
        let logged = self.events.lock().unwrap_or_else(PoisonError::into_inner);
        logged
            .iter()
            .filter(|event| event.at >= self.started_at)
            .map(|event| ServerEvent {
                at: event.at.duration_since(self.started_at),
                after_step: None,
                node: event.node,
                kind: event.kind,
            })
            .collect()
    }
}
