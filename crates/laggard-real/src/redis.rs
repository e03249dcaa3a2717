//! Three Redis servers, each with a Sentinel that shares its faults.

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

use laggard_sim::{
    KeyId, NodeId,
    action::{ClientOperation, Command, Durability, NodeFault, PromotionMethod, SettingChange},
    protocol::primary::policy::{NonPrimaryWrites, PrimaryPolicy},
    scenario::Scenario,
};
use rustix::process::Signal;

use self::{
    client::{RedisRequest, model_value},
    resp::{RedisReply, send_command},
};
use crate::{
    clock::now,
    model::to_duration,
    network_proxy::NetworkProxy,
    process::Process,
    record::{ServerEvent, ServerEventKind},
    run_environment::RunEnvironment,
    servers::{RealCluster, ServerReply, StepError},
};

pub const PORT: u16 = 7_379;
const SENTINEL_PORT: u16 = 27_379;
/// Servers on a busy machine need this long; the usual time is five seconds.
const START_TIMEOUT: Duration = Duration::from_secs(120);

#[derive(Debug)]
pub struct Redis<'a> {
    scenario: &'a Scenario,
    policy: &'a PrimaryPolicy,
    environment: &'a RunEnvironment,
    /// By server: its processes; `None` while it is down.
    processes: Vec<Vec<Process>>,
    /// Servers that lost their data when they died: it was in memory only, in an older snapshot, or on a lost
    /// disk.
    lost_data: BTreeSet<NodeId>,
    /// The data of each frozen server.
    frozen: BTreeMap<NodeId, Vec<Option<String>>>,
    events: Arc<Mutex<Vec<(Instant, NodeId, ServerEventKind)>>>,
    failure: Arc<OnceLock<&'static str>>,
    started_at: Instant,
}

/// The version of the installed `redis-server`; without one, advice how to install it.
pub fn version() -> Result<String, String> {
    let told = Program::new("redis-server").arg("--version").output();
    let told = told.map_err(|_| {
        "no redis-server here: on Debian and Ubuntu, apt-get install redis-server".to_owned()
    })?;
    let told = String::from_utf8_lossy(&told.stdout).into_owned();
    let version = told
        .split_whitespace()
        .find_map(|word| word.strip_prefix("v="));
    Ok(format!("Redis {}", version.unwrap_or("of unknown version")))
}

impl<'a> Redis<'a> {
    /// Starts the servers. Returns when all know each other and hold the preset's data.
    pub fn start(
        scenario: &'a Scenario,
        environment: &'a RunEnvironment,
        proxy: &Arc<NetworkProxy>,
    ) -> Result<Self, String> {
        let policy = scenario
            .settings
            .primary()
            .filter(|policy| policy.regions.is_none());
        let policy = policy.ok_or("it has no primary, as Redis has")?;
        let processes = scenario.replicas.iter().map(|_| Vec::new()).collect();
        let frozen = BTreeMap::new();
        let events = Arc::default();
        let failure = Arc::default();
        let lost_data = BTreeSet::new();
        let mut redis = Self {
            scenario,
            policy,
            environment,
            processes,
            lost_data,
            frozen,
            events,
            failure,
            started_at: now(),
        };
        redis
            .start_cluster(proxy)
            .map_err(|error| format!("Redis did not start: {error}"))?;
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
        // The first full resyncs need not wait for others.
        self.command_all(&["CONFIG", "SET", "repl-diskless-sync-delay", "0"])?;
        for (key, value) in &self.scenario.initial {
            send_command(
                self.address(primary),
                &["SET", &self.scenario.keys[key.index()], &value.to_string()],
            );
        }
        while !(self.is_settled() && self.sentinels_ready()) {
            self.wait_or_time_out()?;
        }
        let delay = to_duration(self.policy.sync_delay).as_secs().to_string();
        self.command_all(&["CONFIG", "SET", "repl-diskless-sync-delay", &delay])?;
        self.command_all(&["SAVE"])?;
        self.started_at = now();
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
        let start = |file: &str, mode: &[&str], line: Box<dyn FnMut(&str) + Send>| {
            let mut program = Program::new("redis-server");
            program.arg(self.folder(node).join(file)).args(mode);
            Process::spawn_server(&program, line)
        };
        let listen = || {
            let news = Arc::clone(&self.events);
            let trouble = Arc::clone(&self.failure);
            Box::new(move |line: &str| {
                let _ = parse_failure(line).map(|why| trouble.set(why));
                let change = parse_event(line).map(|change| (now(), node, change));
                news.lock()
                    .unwrap_or_else(PoisonError::into_inner)
                    .extend(change);
            })
        };
        let mut running = vec![start("redis.conf", &[], listen())?];
        if self
            .policy
            .monitors()
            .is_some_and(|monitors| monitors.nodes.contains(&node))
        {
            running.push(start("sentinel.conf", &["--sentinel"], listen())?);
        }
        self.processes[node.index()] = running;
        Ok(())
    }

    /// True if every Sentinel has heard from every server and every other Sentinel. Before that it gives up
    /// the first failover, and tries none for six minutes.
    fn sentinels_ready(&self) -> bool {
        let Some(monitors) = self.policy.monitors() else {
            return true;
        };
        let others = monitors.nodes.len() - 1;
        monitors.nodes.iter().all(|node| {
            let at = self.environment.server_address(*node, SENTINEL_PORT);
            let told = |what: &str| {
                send_command(at, &["SENTINEL", what, "lab"]).map_or(String::new(), |it| it.text())
            };
            let replicas = told("REPLICAS");
            let sentinels = told("SENTINELS");
            let known = |text: &str, sign: &str| text.matches(sign).count();
            known(&replicas, "master-link-status\nok\n") == self.processes.len() - 1
                && known(&sentinels, "flags\nsentinel\n") == others
        })
    }

    fn info(&self, node: NodeId) -> BTreeMap<String, String> {
        let told = send_command(self.address(node), &["INFO", "replication"])
            .map_or(String::new(), |reply| reply.text());
        let pair = |line: &str| {
            line.split_once(':')
                .map(|(name, value)| (name.to_owned(), value.to_owned()))
        };
        told.lines().filter_map(pair).collect()
    }

    fn promote(&self, node: NodeId, how: PromotionMethod) {
        let nodes = || (0..self.processes.len()).map(NodeId::at);
        let told = self.environment.proxy_address(node, PORT);
        let ip = told.ip().to_string();
        let port = told.port().to_string();
        match how {
            PromotionMethod::Hand => {
                send_command(self.address(node), &["REPLICAOF", "NO", "ONE"]);
                // If no Sentinel does it, the administrator tells the others.
                let others =
                    nodes().filter(|other| *other != node && self.policy.monitors().is_none());
                others.for_each(|other| {
                    drop(send_command(
                        self.address(other),
                        &["REPLICAOF", &ip, &port],
                    ));
                });
            }
            // The Sentinel chooses the replica. The preset's priorities tell it which one to take.
            PromotionMethod::Sentinel => {
                drop(send_command(
                    self.environment.server_address(node, SENTINEL_PORT),
                    &["SENTINEL", "FAILOVER", "lab"],
                ));
            }
            PromotionMethod::Failover => {
                let primary = nodes().find(|node| self.is_primary(*node));
                // Without a timeout pings go on. One that is always on its way when the replica reports its
                // offset keeps it up.
                let order = ["FAILOVER", "TO", &ip, &port, "TIMEOUT", "60000"];
                primary.map(|primary| send_command(self.address(primary), &order));
            }
        }
    }

    fn signal(&self, node: NodeId, signal: Signal) {
        self.processes[node.index()]
            .iter()
            .for_each(|process| drop(process.signal(signal)));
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

/// The event in a line of a server's log.
fn parse_event(line: &str) -> Option<ServerEventKind> {
    let signs = [
        ("MASTER MODE enabled", ServerEventKind::BecamePrimary),
        (
            "Successful partial resynchronization with master",
            ServerEventKind::PartialResync,
        ),
        (
            "MASTER <-> REPLICA sync: Finished with success",
            ServerEventKind::FullResync,
        ),
    ];
    signs
        .into_iter()
        .find_map(|(sign, change)| line.contains(sign).then_some(change))
}

/// The reason why a run means nothing, if a line of a Sentinel's log gives one.
fn parse_failure(line: &str) -> Option<&'static str> {
    let signs = [
        (
            "-failover-abort-not-elected",
            "each Sentinel voted for itself, and nobody is promoted for six minutes",
        ),
        (
            "+tilt",
            "a Sentinel found itself asleep, and does nothing for half a minute",
        ),
    ];
    signs
        .into_iter()
        .find_map(|(sign, why)| line.contains(sign).then_some(why))
}

impl RealCluster for Redis<'_> {
    fn started_at(&self) -> Instant {
        self.started_at
    }

    fn prepare_request(
        &self,
        operation: &ClientOperation,
        at: NodeId,
    ) -> Result<Box<dyn FnOnce() -> ServerReply + Send>, StepError> {
        let request = RedisRequest::new(operation, self.scenario)?;
        let mut places = vec![self.address(at)];
        if self.policy.writes_elsewhere == NonPrimaryWrites::Redirect {
            // The client finds the primary itself.
            places.extend((0..self.processes.len()).map(|node| self.address(NodeId::at(node))));
        }
        Ok(Box::new(move || request.send(&places)))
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
        let is = |info: &BTreeMap<_, _>, name: &str, value: &str| {
            info.get(name).is_some_and(|it| it == value)
        };
        let follow = all
            .iter()
            .filter(|info| is(info, "master_link_status", "up"))
            .count();
        self.frozen.is_empty()
            && follow == all.len() - 1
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
                self.signal(node, Signal::TERM);
                self.processes[node.index()]
                    .iter_mut()
                    .for_each(Process::wait);
                self.processes[node.index()].clear();
            }
            NodeFault::Restart => {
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
        let (name, value) = match command {
            Command::Promote(node, how) => {
                self.promote(*node, *how);
                return Ok(());
            }
            Command::Set(SettingChange::MinReplicas(count)) => {
                ("min-replicas-to-write", count.to_string())
            }
            Command::Set(SettingChange::MaxLag(lag)) => (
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

    fn invalid_run_reason(&self) -> Option<&'static str> {
        self.failure.get().copied()
    }

    fn events(&self) -> Vec<ServerEvent> {
        let news = self.events.lock().unwrap_or_else(PoisonError::into_inner);
        let since = |(at, node, what): &(Instant, NodeId, ServerEventKind)| {
            Some(ServerEvent {
                at: at.checked_duration_since(self.started_at)?,
                after_step: None,
                node: *node,
                kind: *what,
            })
        };
        news.iter().filter_map(since).collect()
    }
}
