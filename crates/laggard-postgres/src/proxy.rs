//! The two ports of the application. This module logs clients in, and hands them to a [`Backend`].

use std::{
    io,
    net::{Ipv4Addr, SocketAddr},
    path::Path,
    process::Command,
    sync::{Arc, MutexGuard},
    time::Duration,
};

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::{TcpListener, TcpStream},
    time::{sleep, timeout},
};

use crate::{
    error::StartError,
    findings::Findings,
    hooks::Hooks,
    options::{Port, ProxyOptions},
    report::Warning,
    secret::Secret,
    wire::{self, Fields, Startup, authentication, from_client, from_server},
};

const LOGIN_TIMEOUT: Duration = Duration::from_secs(10);
/// The SQLSTATE of a failed login.
const INVALID_PASSWORD: &str = "28P01";
/// The first byte of a client that begins with TLS instead of asking for it.
const TLS_HANDSHAKE: u8 = 0x16;
const ESCAPED_IN_URL: &AsciiSet = &NON_ALPHANUMERIC.remove(b'_').remove(b'-').remove(b'.');
/// Variables that could send a client to another server, or make it insist on encryption.
const MISLEADING_VARIABLES: [&str; 9] = [
    "LAGGARD_SERVER",
    "LAGGARD_URL",
    "PGCHANNELBINDING",
    "PGHOSTADDR",
    "PGREQUIREAUTH",
    "PGSERVICE",
    "PGSSLNEGOTIATION",
    "PGSSLROOTCERT",
    "PGTARGETSESSIONATTRS",
];

/// What stands behind the ports.
pub(crate) trait Backend: Send + Sync + 'static {
    /// Serves a client that has given the right password.
    fn serve(
        &self,
        client: TcpStream,
        startup: Startup,
        port: Port,
    ) -> impl Future<Output = io::Result<()>> + Send;

    /// Cancels the running statement of the client that was given this key.
    fn cancel(&self, key: &[u8]) -> impl Future<Output = io::Result<()>> + Send;

    /// Returns true if `user` may log in with this password, although it is not the proxy's.
    fn accepts(&self, user: &str, password: &[u8]) -> impl Future<Output = bool> + Send;

    fn findings(&self) -> MutexGuard<'_, Findings>;
}

/// The address and the login of one [`Port`].
#[derive(Debug, Clone)]
pub struct Endpoint {
    address: SocketAddr,
    login: Startup,
    password: Secret,
}

impl Endpoint {
    /// Returns the random password, which is the same for every role.
    fn password(&self) -> &str {
        self.password.as_str()
    }

    /// Returns a connection string.
    pub fn url(&self) -> String {
        let user = utf8_percent_encode(self.login.option("user"), ESCAPED_IN_URL);
        let database = utf8_percent_encode(self.login.database(), ESCAPED_IN_URL);
        format!(
            "postgresql://{user}:{}@{}/{database}",
            self.password(),
            self.address
        )
    }
}

/// The addresses through which an application reaches its primary and its replica.
#[derive(Debug)]
pub struct Proxy {
    primary: Endpoint,
    replica: Endpoint,
    hooks: Hooks,
    /// Further variables for the command.
    pub(crate) variables: Vec<(&'static str, String)>,
}

impl Proxy {
    /// Listens on both ports. `login` has the user and the database that the command is told.
    pub(crate) async fn open(
        backend: &Arc<impl Backend>,
        options: ProxyOptions,
        login: &Startup,
        run_folder: &Path,
    ) -> Result<Self, StartError> {
        let password = Secret::new()?;
        let open_port = async |port, number| -> Result<Endpoint, StartError> {
            let listener = listen(number).await?;
            let address = listener.local_addr()?;
            tokio::spawn(serve(listener, port, password.clone(), Arc::clone(backend)));
            Ok(Endpoint {
                address,
                login: login.clone(),
                password: password.clone(),
            })
        };
        Ok(Self {
            primary: open_port(Port::Primary, options.primary_port).await?,
            replica: open_port(Port::Replica, options.replica_port).await?,
            hooks: Hooks::install(run_folder)?,
            variables: Vec::new(),
        })
    }

    /// Returns the address and the login of a port.
    pub fn endpoint(&self, port: Port) -> &Endpoint {
        match port {
            Port::Primary => &self.primary,
            Port::Replica => &self.replica,
        }
    }

    /// Sets the variables with which `command` finds the ports, and with which Python and Node.js
    /// load the hooks that name the place of each statement.
    pub fn configure(&self, command: &mut Command) {
        for variable in MISLEADING_VARIABLES {
            command.env_remove(variable);
        }
        for (prefix, endpoint) in [
            ("DATABASE", &self.primary),
            ("DATABASE_REPLICA", &self.replica),
        ] {
            command
                .env(format!("{prefix}_URL"), endpoint.url())
                .env(format!("{prefix}_HOST"), endpoint.address.ip().to_string())
                .env(
                    format!("{prefix}_PORT"),
                    endpoint.address.port().to_string(),
                );
        }
        let primary = &self.primary;
        command
            .env("PGHOST", primary.address.ip().to_string())
            .env("PGPORT", primary.address.port().to_string())
            .env("PGUSER", primary.login.option("user"))
            .env("PGDATABASE", primary.login.database())
            .env("PGPASSWORD", primary.password())
            .env("PGSSLMODE", "disable")
            .envs(self.variables.clone());
        self.hooks.configure(command);
    }
}

/// Listens on the loopback interface, at this port or at any free one.
pub(crate) async fn listen(port: Option<u16>) -> Result<TcpListener, StartError> {
    let port = port.unwrap_or(0);
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port)).await;
    listener.map_err(|source| StartError::Listen { port, source })
}

/// Serves the clients of one port. It never returns.
async fn serve(listener: TcpListener, port: Port, password: Secret, backend: Arc<impl Backend>) {
    loop {
        let Ok((client, _)) = listener.accept().await else {
            // The process has no free file descriptor, which changes when a client leaves.
            sleep(Duration::from_millis(100)).await;
            continue;
        };
        let backend = Arc::clone(&backend);
        let password = password.clone();
        tokio::spawn(async move {
            if let Err(error) = serve_client(client, port, &password, &*backend).await {
                tracing::debug!(?port, %error, "a connection has ended");
            }
        });
    }
}

async fn serve_client(
    mut client: TcpStream,
    port: Port,
    password: &Secret,
    backend: &impl Backend,
) -> io::Result<()> {
    client.set_nodelay(true)?;
    match timeout(LOGIN_TIMEOUT, log_in(&mut client, password, backend)).await?? {
        Some(startup) => backend.serve(client, startup, port).await,
        None => Ok(()),
    }
}

/// Checks the client's password, and returns its first packet. Returns `None` for a client that
/// only wanted to cancel a statement, insisted on TLS or had the wrong password.
async fn log_in(
    client: &mut TcpStream,
    password: &Secret,
    backend: &impl Backend,
) -> io::Result<Option<Startup>> {
    let mut was_refused_tls = false;
    let startup = loop {
        let mut next = [0];
        let has_left =
            client.peek(&mut next).await.unwrap_or(0) == 0 || next == [from_client::TERMINATE];
        let insists_on_tls = was_refused_tls && has_left;
        if next == [TLS_HANDSHAKE] || insists_on_tls {
            backend.findings().warn(Warning::TlsDemanded);
            return Ok(None);
        }
        let packet = wire::read_packet(client).await?;
        let mut fields = Fields::new(&packet);
        match fields.u32() {
            wire::SSL_REQUEST | wire::GSS_REQUEST => {
                was_refused_tls = true;
                client.write_all(b"N").await?;
            }
            wire::CANCEL_REQUEST => {
                backend.cancel(fields.rest()).await?;
                return Ok(None);
            }
            version if version >> 16 == wire::PROTOCOL_3_0 >> 16 => break Startup::parse(&packet),
            _ => return Err(wire::protocol_error("an unknown version of the protocol")),
        }
    };

    // A password in plain text is safe here, because the proxy listens only on loopback.
    let request = wire::message(
        from_server::AUTHENTICATION,
        &authentication::PLAIN_PASSWORD.to_be_bytes(),
    );
    client.write_all(&request).await?;
    if client.read_u8().await? != from_client::PASSWORD {
        return Err(wire::protocol_error("the client sent no password"));
    }
    let answer = wire::read_packet(client).await?;
    let given = Fields::new(&answer).string();
    if password.matches(given) || backend.accepts(startup.option("user"), given).await {
        return Ok(Some(startup));
    }
    let text = "password authentication failed: use the password that laggard puts into \
        PGPASSWORD and DATABASE_URL";
    client
        .write_all(&wire::fatal_error(INVALID_PASSWORD, text))
        .await?;
    Ok(None)
}
