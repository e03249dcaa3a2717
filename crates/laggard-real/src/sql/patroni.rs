//! Runs Patroni beside each PostgreSQL server, and a single etcd.
//!
//! Only the connections to etcd go through the proxy, because Patroni gives all standbys the same
//! address for the primary.

use std::{
    fs::{self, File},
    io::{self, Read as _, Write as _},
    net::TcpStream,
    path::PathBuf,
    process::Command,
    sync::Arc,
    time::Duration,
};

use laggard_process::{Process, find_programs, give_to_unprivileged_user};
use laggard_sim::{
    NodeId, SimDuration,
    protocol::sql::policy::{PatroniRules, PatroniSyncMode, SqlPolicy},
};
use rustix::process::Signal;

use super::{
    database::{apply_delay, version_number},
    host::SqlHost,
    postgres::{self, Postgres},
};
use crate::{
    error::{InstallError, StartError},
    model::to_duration,
    network_proxy::NetworkProxy,
    run_environment::RunEnvironment,
};

const ETCD_PORT: u16 = 7_479;
const ETCD_PEER_PORT: u16 = 7_480;
const REST_PORT: u16 = 7_408;

#[derive(Debug)]
pub(super) struct Patroni<'a> {
    program: PathBuf,
    postgres: Postgres,
    rules: PatroniRules,
    environment: &'a RunEnvironment,
    /// The servers that the model has promoted. Among equal standbys Patroni prefers these.
    favourites: Vec<NodeId>,
    _etcd: Process,
}

fn find_program(name: &str) -> Result<PathBuf, InstallError> {
    let folder = find_programs(&[name], []).ok_or(InstallError::NoPatroni)?;
    Ok(folder.join(name))
}

pub(super) fn version() -> Result<String, InstallError> {
    Ok(format!(
        "Patroni {}",
        version_number(&find_program("patroni")?)
    ))
}

/// Starts etcd so that it listens at the address of every server. The proxy can then treat a
/// server's link to itself as its link to etcd.
fn start_etcd(
    mut etcd: Command,
    environment: &RunEnvironment,
    nodes: usize,
) -> io::Result<Process> {
    let url = |node: usize, port: u16| {
        format!(
            "http://{}",
            environment.server_address(NodeId::at(node), port)
        )
    };
    let clients = (0..nodes)
        .map(|node| url(node, ETCD_PORT))
        .collect::<Vec<_>>()
        .join(",");
    etcd.args([
        "--listen-client-urls",
        &clients,
        "--advertise-client-urls",
        &clients,
    ]);
    etcd.args([
        "--listen-peer-urls",
        &url(0, ETCD_PEER_PORT),
        "--unsafe-no-fsync",
    ]);
    etcd.arg("--data-dir").arg(environment.folder.join("etcd"));
    let log = File::create(environment.folder.join("etcd.log"))?;
    Process::spawn_unprivileged(&etcd, log, Signal::KILL)
}

impl<'a> Patroni<'a> {
    /// Starts etcd.
    pub(super) fn new(
        rules: PatroniRules,
        environment: &'a RunEnvironment,
        proxy: &Arc<NetworkProxy>,
        nodes: usize,
        favourites: Vec<NodeId>,
    ) -> Result<Self, StartError> {
        let program = find_program("patroni")?;
        let postgres = Postgres::find()?;
        let etcd = Command::new(find_program("etcd")?);
        let started = proxy
            .listen_by_link(environment, nodes, ETCD_PORT)
            .and_then(|()| start_etcd(etcd, environment, nodes));
        let etcd = started.map_err(|error| StartError::Failed {
            servers: "etcd",
            error,
        })?;
        Ok(Self {
            program,
            postgres,
            rules,
            environment,
            favourites,
            _etcd: etcd,
        })
    }

    /// Starts Patroni on `host`, and returns once its database answers. The first host to start
    /// becomes the primary.
    pub(super) fn start(&self, host: &mut SqlHost, policy: &SqlPolicy) -> io::Result<()> {
        let files = [
            ("base.conf", postgres::all_settings(host, policy)),
            ("patroni.yaml", self.settings(host, policy)),
        ];
        for (name, text) in files {
            fs::write(host.folder.join(name), text)?;
            give_to_unprivileged_user(&host.folder.join(name))?;
        }
        host.start(Command::new(&self.program).arg(host.folder.join("patroni.yaml")))
    }

    fn settings(&self, host: &SqlHost, policy: &SqlPolicy) -> String {
        let rules = self.rules;
        let seconds = |span: SimDuration| to_duration(span).as_secs();
        let priority = if self.favourites.contains(&host.node) {
            2
        } else {
            1
        };
        let mode = match rules.synchronous_mode {
            PatroniSyncMode::Off => "false",
            PatroniSyncMode::On => "true",
            PatroniSyncMode::Quorum => "quorum",
        };
        let is_strict = rules.synchronous_mode_strict;
        // Patroni's parser of YAML takes the last value of a key.
        let advice = host.advice().setting_lines(": ").replace('\n', ", ");
        format!(
            "scope: lab
name: {name}
tags: {{failover_priority: {priority}}}
restapi: {{listen: '{rest}', connect_address: '{rest}'}}
etcd3: {{hosts: '{etcd}', use_proxies: true}}
watchdog: {{mode: 'off'}}
bootstrap:
  initdb: [data-checksums, no-locale, no-sync, encoding: UTF8]
  dcs: {{ttl: {ttl}, loop_wait: {loop_wait}, retry_timeout: {retry}, maximum_lag_on_failover: {max_lag},
    synchronous_mode: {mode}, synchronous_mode_strict: {is_strict}, failsafe_mode: {failsafe},
    {advice}postgresql: {{use_pg_rewind: {rewinds}}}}}
postgresql:
  listen: '{address}'
  connect_address: '{address}'
  bin_dir: '{programs}'
  data_dir: '{data}'
  custom_conf: '{folder}/base.conf'
  pgpass: '{folder}/pgpass'
  authentication: {{superuser: {{username: lab}}, replication: {{username: lab}}}}
  pg_hba: [local all all trust, 'host all,replication all 127.0.0.0/8 trust']
  basebackup: [no-sync, checkpoint: fast]
  recovery_conf: {{recovery_min_apply_delay: {delay}}}
",
            name = postgres::standby_name(host.node),
            rest = self.environment.server_address(host.node, REST_PORT),
            etcd = self.environment.link_address(host.node, host.node, ETCD_PORT),
            ttl = seconds(rules.ttl),
            loop_wait = seconds(rules.loop_wait),
            retry = seconds(rules.retry_timeout),
            max_lag = rules.max_failover_lag,
            failsafe = rules.failsafe_mode,
            rewinds = rules.rewind_time.is_some(),
            address = host.address(),
            programs = self.postgres.programs.display(),
            data = host.data_folder().display(),
            folder = host.folder.display(),
            delay = apply_delay(host, policy).as_millis(),
        )
    }

    /// Returns true if Patroni answers the load balancer's health check `/replica` with status 200.
    pub(super) fn is_healthy_replica(&self, node: NodeId) -> bool {
        let lag = self
            .rules
            .replica_lag
            .map_or_else(String::new, |bytes| format!("?lag={bytes}"));
        self.answers_ok(node, &format!("/replica{lag}"))
            .unwrap_or(false)
    }

    /// Returns true if the REST API of `node` answers a request for `path` with the status 200.
    fn answers_ok(&self, node: NodeId, path: &str) -> io::Result<bool> {
        let mut stream = TcpStream::connect(self.environment.server_address(node, REST_PORT))?;
        stream.set_read_timeout(Some(Duration::from_secs(3)))?;
        stream.write_all(format!("GET {path} HTTP/1.0\r\n\r\n").as_bytes())?;
        let mut answer = String::new();
        stream.read_to_string(&mut answer)?;
        Ok(answer.split_whitespace().nth(1) == Some("200"))
    }
}
