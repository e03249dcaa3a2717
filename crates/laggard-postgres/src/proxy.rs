//! The two ports of the application. This module logs clients in and passes on requests to cancel.

mod primary;
mod replica;

use std::{
    collections::BTreeMap,
    io,
    sync::{Arc, Mutex},
    time::Duration,
};

use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::{TcpListener, TcpStream, UnixStream},
    time::{sleep, timeout},
};

use crate::{
    Port, ServerError,
    cluster::Shared,
    lock,
    replication::Origin,
    servers::Server,
    wire::{self, Fields, from_client, from_server},
};

const LOGIN_TIMEOUT: Duration = Duration::from_secs(10);
/// The code with which a server asks for a password in plain text. That is safe here, because the
/// proxy listens only on the loopback interface.
const ASK_FOR_PASSWORD: u32 = 3;
/// The SQLSTATE of a failed login.
const INVALID_PASSWORD: &str = "28P01";

/// A server, and the key that cancels the running statement of one session there.
type CancelTarget = (Server, Vec<u8>);

/// For each key that a client has been given, the sessions behind that client's connection.
#[derive(Debug, Default)]
pub(crate) struct CancelKeys(Mutex<BTreeMap<Vec<u8>, Vec<CancelTarget>>>);

/// A client that has given the right password.
#[derive(Debug)]
struct Session {
    shared: Arc<Shared>,
    /// The client's first packet, which goes to the servers unchanged.
    startup: Vec<u8>,
    database: Arc<str>,
    application_name: Arc<str>,
    /// The key with which the client can cancel a statement.
    cancel_key: Mutex<Vec<u8>>,
}

impl Session {
    fn new(shared: Arc<Shared>, startup: Vec<u8>) -> Self {
        let mut options = BTreeMap::new();
        let mut fields = Fields(&startup);
        let _version = fields.u32();
        while !fields.0.is_empty() {
            let name = fields.string();
            options.insert(name, String::from_utf8_lossy(fields.string()));
        }
        let option = |name: &str| options.get(name.as_bytes()).map(AsRef::as_ref);
        Self {
            shared,
            database: option("database").or(option("user")).unwrap_or("").into(),
            application_name: option("application_name").unwrap_or("").into(),
            cancel_key: Mutex::default(),
            startup,
        }
    }

    async fn connect(&self, server: Server) -> io::Result<UnixStream> {
        let mut stream = UnixStream::connect(server.socket(&self.shared.folder)).await?;
        stream.write_all(&wire::packet(&self.startup)).await?;
        Ok(stream)
    }

    fn origin(&self) -> Origin {
        Origin {
            database: Arc::clone(&self.database),
            client: Arc::clone(&self.application_name),
            mark: self.shared.findings().mark(&self.application_name),
        }
    }

    fn register_cancel_key(&self, key: &[u8], targets: Vec<CancelTarget>) {
        lock(&self.shared.cancel_keys.0).insert(key.to_vec(), targets);
        *lock(&self.cancel_key) = key.to_vec();
    }

    /// Lets the held standby catch up, because the application waits for it correctly.
    async fn catch_up_when_asked(&self) {
        let replication = &self.shared.replication;
        let is_needed = {
            let state = replication.state();
            // A lagging standby gets there by itself, but a client with fresh answers is told that
            // it is there already.
            let sees_true_position = self.shared.answer == crate::Answer::Stale;
            !(state.is_paused || state.lag.is_some() && sees_true_position)
        };
        if is_needed {
            self.tolerate(replication.catch_up().await);
        }
    }

    /// Notes a failure of our own queries for the report. The application goes on.
    fn tolerate<T>(&self, result: Result<T, ServerError>) -> Option<T> {
        match result {
            Ok(value) => Some(value),
            Err(error) => {
                self.shared.findings().note_failure(&error);
                None
            }
        }
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        lock(&self.shared.cancel_keys.0).remove(&*lock(&self.cancel_key));
    }
}

/// Serves the clients of one port. It never returns.
pub(crate) async fn serve(listener: TcpListener, port: Port, shared: Arc<Shared>) {
    loop {
        let Ok((client, _)) = listener.accept().await else {
            // The process has no free file descriptor, which changes when a client leaves.
            sleep(Duration::from_millis(100)).await;
            continue;
        };
        let shared = Arc::clone(&shared);
        tokio::spawn(async move {
            if let Err(error) = serve_client(client, port, shared).await {
                tracing::debug!(?port, %error, "a connection has ended");
            }
        });
    }
}

async fn serve_client(mut client: TcpStream, port: Port, shared: Arc<Shared>) -> io::Result<()> {
    client.set_nodelay(true)?;
    let Some(startup) = timeout(LOGIN_TIMEOUT, log_in(&mut client, &shared)).await?? else {
        return Ok(());
    };
    let session = Session::new(shared, startup);
    match port {
        Port::Primary => primary::serve(client, &session).await,
        Port::Replica => replica::serve(client, &session).await,
    }
}

/// Checks the client's password, and returns its first packet. Returns `None` for a client that
/// only wanted to cancel a statement or had the wrong password.
async fn log_in(client: &mut TcpStream, shared: &Shared) -> io::Result<Option<Vec<u8>>> {
    let startup = loop {
        let packet = wire::read_packet(client).await?;
        let mut fields = Fields(&packet);
        match fields.u32() {
            wire::SSL_REQUEST | wire::GSS_REQUEST => client.write_all(b"N").await?,
            wire::CANCEL_REQUEST => {
                cancel(fields.0, shared).await?;
                return Ok(None);
            }
            version if version >> 16 == wire::PROTOCOL_3_0 >> 16 => break packet,
            _ => return Err(wire::protocol_error("an unknown version of the protocol")),
        }
    };

    let request = wire::message(from_server::AUTHENTICATION, &ASK_FOR_PASSWORD.to_be_bytes());
    client.write_all(&request).await?;
    if client.read_u8().await? != from_client::PASSWORD {
        return Err(wire::protocol_error("the client sent no password"));
    }
    let answer = wire::read_packet(client).await?;
    if shared.password.matches(Fields(&answer).string()) {
        return Ok(Some(startup));
    }
    let text = "password authentication failed: use the password that laggard puts into \
        PGPASSWORD and DATABASE_URL";
    client
        .write_all(&wire::fatal_error(INVALID_PASSWORD, text))
        .await?;
    Ok(None)
}

async fn cancel(key: &[u8], shared: &Shared) -> io::Result<()> {
    let targets = lock(&shared.cancel_keys.0).get(key).cloned();
    for (server, key) in targets.unwrap_or_default() {
        let mut stream = UnixStream::connect(server.socket(&shared.folder)).await?;
        let request = [&wire::CANCEL_REQUEST.to_be_bytes(), key.as_slice()].concat();
        stream.write_all(&wire::packet(&request)).await?;
        // The server closes the connection when it has passed the request on.
        drop(stream.read_u8().await);
    }
    Ok(())
}
