//! A minimal client for our own queries. It sends plain SQL and receives one row of text.

use std::path::PathBuf;

use tokio::{
    io::{AsyncRead, AsyncWrite, AsyncWriteExt as _, ReadHalf, WriteHalf, split},
    net::UnixStream,
    sync::Mutex,
};

use crate::{
    OWN_CLIENT, ServerError,
    servers::SUPERUSER,
    wire::{self, Fields, MessageReader, from_client, from_server},
};

/// The settings of our own sessions. They override what the application may set for the database or
/// the role. The short `lock_timeout` keeps a lock of the application from stalling the proxy.
const SESSION_OPTIONS: &str = "-c synchronous_commit=local -c statement_timeout=0 \
    -c idle_session_timeout=0 -c default_transaction_read_only=off -c lock_timeout=200ms";

/// The columns of a row, where NULL is `None`. A query without rows yields no columns.
pub(crate) type Row = Vec<Option<String>>;

#[derive(Debug)]
pub(crate) struct Connection<S> {
    reader: MessageReader<ReadHalf<S>>,
    writer: WriteHalf<S>,
}

impl<S: AsyncRead + AsyncWrite> Connection<S> {
    /// Logs in as the superuser. The proxy needs a `password`, and the servers themselves do not.
    pub(crate) async fn open(stream: S, password: Option<&str>) -> Result<Self, ServerError> {
        let (reader, writer) = split(stream);
        let mut connection = Self {
            reader: MessageReader::new(reader),
            writer,
        };
        let options = format!(
            "user\0{SUPERUSER}\0application_name\0{OWN_CLIENT}\0options\0{SESSION_OPTIONS}\0\0"
        );
        let mut request =
            wire::packet(&[&wire::PROTOCOL_3_0.to_be_bytes(), options.as_bytes()].concat());
        if let Some(password) = password {
            let body = format!("{password}\0");
            request.extend(wire::message(from_client::PASSWORD, body.as_bytes()));
        }
        connection.exchange(&request).await?;
        Ok(connection)
    }

    /// Runs `sql`, and returns the last row of its results.
    pub(crate) async fn query(&mut self, sql: &str) -> Result<Row, ServerError> {
        let body = format!("{sql}\0");
        self.exchange(&wire::message(from_client::QUERY, body.as_bytes()))
            .await
    }

    async fn exchange(&mut self, request: &[u8]) -> Result<Row, ServerError> {
        self.writer.write_all(request).await?;
        let mut result = Ok(Row::new());
        loop {
            let (kind, body) = self.reader.next_message().await?;
            match kind {
                from_server::DATA_ROW => result = Ok(parse_row(&body)),
                from_server::ERROR => {
                    result = Err(ServerError::Refused(wire::error_field(&body, b'M')));
                }
                from_server::READY => return result,
                _ => {}
            }
        }
    }
}

fn parse_row(body: &[u8]) -> Row {
    let mut fields = Fields(body);
    let mut row = Row::new();
    for _ in 0..fields.u16() {
        let value = fields.value();
        row.push(value.map(|text| String::from_utf8_lossy(text).into_owned()));
    }
    row
}

/// A connection to one of the servers that all tasks share. It connects when it is needed.
#[derive(Debug)]
pub(crate) struct SharedConnection {
    socket: PathBuf,
    connection: Mutex<Option<Connection<UnixStream>>>,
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
        let mut connection = Connection::open(stream, None).await?;
        let result = connection.query(sql).await;
        *slot = Some(connection);
        result
    }

    /// Like [`Self::query`], but returns only the first column.
    pub(crate) async fn value(&self, sql: &str) -> Result<Option<String>, ServerError> {
        Ok(self.query(sql).await?.into_iter().next().flatten())
    }
}
