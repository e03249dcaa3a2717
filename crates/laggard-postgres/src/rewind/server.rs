//! Starts the proxy in front of the user's server.

use std::{
    collections::BTreeMap,
    env, io,
    sync::{Arc, Mutex, MutexGuard},
    time::Duration,
};

use tokio::{
    io::AsyncWriteExt as _,
    net::TcpStream,
    runtime::{Builder, Handle},
    sync::RwLock,
    time::timeout,
};

use super::{
    address::{Address, Password},
    login::Upstream,
    relay::Relay,
    tracker::Shared,
};
use crate::{
    error::StartError,
    findings::Findings,
    folder::RunFolder,
    options::{Answer, Port, ProxyOptions},
    proxy::{Backend, Proxy},
    report::{AcceptList, Design, Report},
    runtime::{ProxyThread, lock},
    wire::{self, CONNECTION_FAILURE, OwnedMessage, Startup, from_client, from_server},
};

/// How long the report waits for connections that are still open or being rewound.
const FINISH_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Debug)]
struct Rewinder {
    upstream: Upstream,
    shared: Shared,
    /// The passwords of other users than the URL's, which the server has accepted.
    passwords: Mutex<BTreeMap<String, Password>>,
    /// Each open connection holds this lock for reading.
    connections: RwLock<()>,
}

/// A proxy in front of a server that is already running. Dropping this value ends its connections.
#[derive(Debug)]
pub struct ExistingServer {
    proxy: Proxy,
    rewinder: Arc<Rewinder>,
    runtime: Handle,
    thread: ProxyThread,
    _folder: RunFolder,
}

impl ExistingServer {
    /// Tries the login at the server with this connection string, and starts the proxy. What `url`
    /// leaves out comes from libpq's variables, such as `PGPASSWORD`.
    ///
    /// The program must have called [`run_child_role`](crate::run_child_role). Call this outside of
    /// any async runtime.
    ///
    /// # Errors
    ///
    /// Fails if the URL is malformed, if the server cannot be reached or refuses the login, or if
    /// the operating system refuses a file or a port. No error contains the password.
    pub fn connect(url: &str, options: ProxyOptions) -> Result<Self, StartError> {
        let address = Address::parse(url, |name| env::var(name).ok())?;
        let login = Startup::new(&address.user).with("database", &address.database);
        let upstream = Upstream::new(address).map_err(StartError::Login)?;
        let runtime = Builder::new_current_thread().enable_all().build()?;
        runtime
            .block_on(try_login(&upstream, &login))
            .map_err(StartError::Login)?;

        let rewinder = Arc::new(Rewinder {
            upstream,
            shared: Shared {
                findings: Mutex::new(Findings::new(options.keeps_values)),
                keeps_values: options.keeps_values,
                ..Shared::default()
            },
            passwords: Mutex::default(),
            connections: RwLock::default(),
        });
        let folder = RunFolder::create()?;
        let mut proxy = runtime.block_on(Proxy::open(&rewinder, options, &login, folder.path()))?;
        proxy.variables.push(("LAGGARD_SERVER", "1".to_owned()));
        Ok(Self {
            proxy,
            rewinder,
            runtime: runtime.handle().clone(),
            thread: ProxyThread::spawn(runtime)?,
            _folder: folder,
        })
    }

    /// Returns the addresses for the application. Both lead to the same server.
    pub fn proxy(&self) -> &Proxy {
        &self.proxy
    }

    /// Waits up to 10 s for the connections to end, and returns the report. Call this outside of any
    /// async runtime.
    pub fn finish(self, accepted: &AcceptList) -> Report {
        self.runtime.block_on(async {
            drop(timeout(FINISH_TIMEOUT, self.rewinder.connections.write()).await);
        });
        drop(self.thread);
        self.rewinder
            .findings()
            .take_report(Design::Rewind, Answer::Fresh, accepted)
    }
}

async fn try_login(upstream: &Upstream, login: &Startup) -> io::Result<()> {
    /// The SQLSTATE of a missing database, which the tests may be about to create.
    const NO_DATABASE: &str = "3D000";

    let mut connection = upstream.log_in(login, None).await?.connection;
    loop {
        let OwnedMessage { kind, body } = connection.reader.next_message().await?;
        match kind {
            from_server::READY => {
                return connection
                    .send(&wire::message(from_client::TERMINATE, &[]))
                    .await;
            }
            from_server::ERROR if wire::error_field(&body, b'C') == NO_DATABASE => {
                return Ok(());
            }
            from_server::ERROR => {
                return Err(io::Error::other(wire::error_field(&body, b'M')));
            }
            _ => {}
        }
    }
}

impl Backend for Rewinder {
    async fn serve(&self, mut client: TcpStream, startup: Startup, port: Port) -> io::Result<()> {
        let _open = self.connections.read().await;
        let user = startup.option("user");
        let password = lock(&self.passwords).get(user).cloned();
        match self.upstream.log_in(&startup, password.as_ref()).await {
            Ok(login) => Relay::new(client, login, port, &self.shared).run().await,
            Err(error) => {
                let text = format!("laggard cannot log in to the server as {user}: {error}");
                client
                    .write_all(&wire::fatal_error(CONNECTION_FAILURE, &text))
                    .await
            }
        }
    }

    async fn cancel(&self, key: &[u8]) -> io::Result<()> {
        if lock(&self.shared.cancel_keys).contains(key) {
            self.upstream.cancel(key).await?;
        }
        Ok(())
    }

    /// The server must really check the password. Otherwise, every user of this machine could reach
    /// a server that trusts ours.
    async fn accepts(&self, user: &str, password: &[u8]) -> bool {
        let address = &self.upstream.address;
        if user == address.user {
            return false;
        }
        let password = Password(String::from_utf8_lossy(password).into_owned());
        let startup = Startup::new(user).with("database", &address.database);
        let Ok(mut login) = self.upstream.log_in(&startup, Some(&password)).await else {
            return false;
        };
        let goodbye = wire::message(from_client::TERMINATE, &[]);
        drop(login.connection.send(&goodbye).await);
        if login.has_checked_password {
            lock(&self.passwords).insert(user.to_owned(), password);
        }
        login.has_checked_password
    }

    fn findings(&self) -> MutexGuard<'_, Findings> {
        lock(&self.shared.findings)
    }
}
