//! The superuser's connections, with which laggard steers its servers.

use std::path::PathBuf;

use tokio::{net::UnixStream, sync::Mutex};

use super::servers::SUPERUSER;
use crate::{
    connection::{Connection, Row},
    error::ServerError,
    wire::Startup,
};

/// The `application_name` of laggard's own connections.
const OWN_CLIENT: &str = "laggard";
/// The settings of our own sessions. They override what the application may set for the database or
/// the role. The short `lock_timeout` keeps a lock of the application from stalling the proxy.
const SESSION_OPTIONS: &str = "-c synchronous_commit=local -c statement_timeout=0 \
    -c idle_session_timeout=0 -c default_transaction_read_only=off -c lock_timeout=200ms";

fn own_startup() -> Startup {
    Startup::new(SUPERUSER)
        .with("application_name", OWN_CLIENT)
        .with("options", SESSION_OPTIONS)
}

/// A connection to one of the servers that all tasks share. It connects when it is needed.
#[derive(Debug)]
pub(crate) struct SharedConnection {
    socket: PathBuf,
    connection: Mutex<Option<Connection>>,
}

impl SharedConnection {
    pub(crate) fn new(socket: PathBuf) -> Self {
        Self {
            socket,
            connection: Mutex::new(None),
        }
    }

    /// Runs `sql`, which must be harmless to repeat, and returns the last row of its results.
    pub(crate) async fn query(&self, sql: &str) -> Result<Row, ServerError> {
        let mut slot = self.connection.lock().await;
        // The connection leaves its slot during the query. If this future is dropped, the next
        // query thus gets a new connection, and not the rest of this one's answer.
        if let Some(mut connection) = slot.take() {
            let result = connection.query(sql).await;
            // Test suites end all other sessions before they drop a database, and so also ours.
            if !matches!(result, Err(ServerError::Io(_))) {
                *slot = Some(connection);
                return result;
            }
        }

        let stream = UnixStream::connect(&self.socket).await?;
        let mut connection = Connection::open(stream, &own_startup()).await?;
        let result = connection.query(sql).await;
        *slot = Some(connection);
        result
    }

    /// Like [`Self::query`], but returns only the first column.
    pub(crate) async fn value(&self, sql: &str) -> Result<Option<String>, ServerError> {
        Ok(self.query(sql).await?.into_iter().next().flatten())
    }
}
