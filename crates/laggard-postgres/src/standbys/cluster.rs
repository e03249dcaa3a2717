//! Starts the servers and the proxy in front of them.

use std::{
    io,
    sync::{Arc, MutexGuard},
    time::Duration,
};

use laggard_process::give_to_unprivileged_user;
use tokio::{
    net::{TcpStream, UnixListener},
    runtime::{Builder, Handle},
    sync::oneshot,
    task::JoinHandle,
    time::sleep,
};

use super::{
    examiner::examine,
    gate, http, primary,
    programs::Programs,
    replica,
    replication::Replication,
    servers::{PASSWORD_CHECK_DATABASE, SUPERUSER, Server, Servers, check_setting},
    session::{Session, Shared},
};
use crate::{
    error::StartError,
    findings::Findings,
    options::{ClusterOptions, Port},
    proxy::{Backend, Proxy, listen},
    report::{AcceptList, Design, Report, Warning},
    runtime::{ProxyThread, lock, now},
    wire::{self, MessageReader, OwnedMessage, Startup, authentication, from_server},
};

const START_TIMEOUT: Duration = Duration::from_secs(60);

/// A primary and its lagging replica. Dropping this value stops them and removes their data.
#[derive(Debug)]
pub struct Cluster {
    proxy: Proxy,
    shared: Arc<Shared>,
    runtime: Handle,
    examiner: JoinHandle<()>,
    _thread: ProxyThread,
    finish: oneshot::Sender<()>,
    _servers: Servers,
}

impl Cluster {
    /// Starts the servers in a temporary folder, and returns when they accept connections.
    ///
    /// The program must have called [`run_child_role`](crate::run_child_role). Call this outside of
    /// any async runtime, on a thread that outlives the result, because the servers stop with it.
    ///
    /// # Errors
    ///
    /// Fails if a setting is malformed or reserved, if no usable PostgreSQL is found, if a server
    /// cannot be started or set up, or if the operating system refuses a file or a port.
    pub fn start(options: &ClusterOptions) -> Result<Self, StartError> {
        for setting in &options.settings {
            check_setting(setting)?;
        }
        let programs = match &options.programs {
            Some(folder) => Programs::in_folder(folder)?,
            None => Programs::find()?,
        };
        let mut servers = Servers::create(programs)?;
        let shared = Arc::new(Shared::new(servers.folder(), options)?);

        let runtime = Builder::new_current_thread().enable_all().build()?;
        runtime.block_on(start_servers(&mut servers, &shared))?;
        let login = Startup::new(SUPERUSER);
        let mut proxy = runtime.block_on(Proxy::open(
            &shared,
            options.proxy,
            &login,
            servers.folder(),
        ))?;
        let listener = runtime.block_on(listen(None))?;
        let control_url = format!(
            "http://{}/{}",
            listener.local_addr()?,
            shared.control_secret.as_str()
        );
        proxy.variables.push(("LAGGARD_URL", control_url));
        runtime.spawn(http::serve(listener, Arc::clone(&shared)));
        let (finish, finished) = oneshot::channel();
        Ok(Self {
            examiner: runtime.spawn(examine(Arc::clone(&shared), finished)),
            shared,
            runtime: runtime.handle().clone(),
            proxy,
            _thread: ProxyThread::spawn(runtime)?,
            finish,
            _servers: servers,
        })
    }

    /// Returns the addresses for the application.
    pub fn proxy(&self) -> &Proxy {
        &self.proxy
    }

    /// Judges the remaining reads, stops the servers, and returns the report. Call this outside of
    /// any async runtime.
    pub fn finish(self, accepted: &AcceptList) -> Report {
        let shared = &self.shared;
        drop(self.finish);
        let examined = self.runtime.block_on(self.examiner);
        shared.tolerate(examined.map_err(|error| io::Error::other(error).into()));

        let log = shared.replication.state();
        let mut observer = shared.observer();
        let mut findings = shared.findings();
        observer.attempts.settle(0, &mut findings);
        findings.commits = log.row_commit_count;
        for _ in 0..log.overflows {
            findings.warn(Warning::Overflow);
        }
        findings.take_report(Design::Standbys, shared.options.answer, accepted)
    }
}

impl Backend for Shared {
    async fn serve(&self, client: TcpStream, startup: Startup, port: Port) -> io::Result<()> {
        let session = Session::new(self, startup);
        match port {
            Port::Primary => primary::serve(client, &session).await,
            Port::Replica => replica::serve(client, &session).await,
        }
    }

    async fn cancel(&self, key: &[u8]) -> io::Result<()> {
        let targets = lock(&self.cancel_keys).get(key).cloned();
        for (server, key) in targets.unwrap_or_default() {
            self.cancel_at(server, &key).await?;
        }
        Ok(())
    }

    /// The primary checks the password before it notices that the database is missing.
    async fn accepts(&self, user: &str, password: &[u8]) -> bool {
        let startup = Startup::new(user).with("database", PASSWORD_CHECK_DATABASE);
        let login = [startup.to_packet(), wire::password_message(password)].concat();
        let Ok(stream) = self.connect(Server::Primary, &login).await else {
            return false;
        };
        let mut answers = MessageReader::new(stream);
        for code in [authentication::PLAIN_PASSWORD, authentication::OK] {
            let expected = OwnedMessage {
                kind: from_server::AUTHENTICATION,
                body: code.to_be_bytes().to_vec(),
            };
            if answers.next_message().await.ok() != Some(expected) {
                return false;
            }
        }
        true
    }

    fn findings(&self) -> MutexGuard<'_, Findings> {
        self.findings()
    }
}

async fn start_servers(servers: &mut Servers, shared: &Arc<Shared>) -> Result<(), StartError> {
    let Shared {
        replication,
        options,
        folder,
        ..
    } = &**shared;
    servers.spawn(Server::Primary, &options.settings)?;
    for standby in Server::STANDBYS {
        let upstream = standby.upstream();
        if let Some(socket) = standby.gate_socket(folder) {
            let listener = UnixListener::bind(&socket)?;
            give_to_unprivileged_user(&socket)?;
            let limit = match standby {
                Server::Stepped => replication.stepped_limit(),
                _ => replication.gate_limit(),
            };
            tokio::spawn(gate::serve(listener, upstream.socket(folder), limit));
        }
        await_server(servers, replication, upstream).await?;
        let name = standby.name();
        let create_slot = format!("select pg_create_physical_replication_slot('{name}', true)");
        replication.connection(upstream).query(&create_slot).await?;
        // A standby that started before its slot exists would fail to connect and have to retry.
        servers.spawn(standby, &options.settings)?;
    }
    if let Some(file) = &options.init {
        servers.run_file(file)?;
    }
    for standby in Server::STANDBYS {
        await_server(servers, replication, standby).await?;
    }
    replication.catch_up().await?;
    let mut log = replication.state();
    log.start = log.granted;

    let shared = Arc::clone(shared);
    tokio::spawn(async move {
        let replication = &shared.replication;
        tokio::join!(replication.release_after_lag(), replication.watch());
    });
    Ok(())
}

/// Waits until a server answers queries.
async fn await_server(
    servers: &mut Servers,
    replication: &Replication,
    server: Server,
) -> Result<(), StartError> {
    let deadline = now() + START_TIMEOUT;
    while replication.connection(server).query("").await.is_err() {
        if let Some(ended) = servers.first_ended() {
            return Err(servers.failure(ended));
        }
        if now() > deadline {
            return Err(servers.failure(server));
        }
        sleep(Duration::from_millis(5)).await;
    }
    Ok(())
}
