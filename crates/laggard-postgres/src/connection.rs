//! A minimal client for our own statements.

use std::{collections::BTreeMap, fmt::Debug, io, mem};

use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt as _, ReadHalf, WriteHalf, split};

use crate::{
    error::ServerError,
    requests::Binding,
    results::{ResultCollector, ResultSummary},
    wire::{self, Fields, MessageReader, Piece, Startup, from_client, from_server},
};

/// The name of our prepared statement and of our portal, with its terminator.
const OWN_NAME: &[u8] = b"laggard\0";

/// The columns of a row, where NULL is `None`. A query without rows yields no columns.
pub(crate) type Row = Vec<Option<String>>;

/// A socket, with or without TLS.
pub(crate) trait Stream:
    AsyncRead + AsyncWrite + Debug + Unpin + Send + Sync + 'static
{
}

impl<S: AsyncRead + AsyncWrite + Debug + Unpin + Send + Sync + 'static> Stream for S {}

/// Statements that are sent at once. They have a name of their own, so that they leave a client's
/// unnamed statement alone when they share its session. The server skips those after an error.
#[derive(Debug, Default)]
pub(crate) struct Batch(Vec<u8>);

impl Batch {
    pub(crate) fn of(statements: &[&str]) -> Self {
        let mut batch = Self::default();
        for sql in statements {
            batch.add(sql, &Binding::default());
        }
        batch
    }

    pub(crate) fn add(&mut self, sql: &str, binding: &Binding) {
        let types = binding.types.as_deref().unwrap_or(&[0; 2]);
        let values = binding.values.as_deref().unwrap_or(&[0; 6]);
        self.close();
        self.push(
            from_client::PARSE,
            &[OWN_NAME, sql.as_bytes(), b"\0", types],
        );
        self.push(from_client::BIND, &[OWN_NAME, OWN_NAME, values]);
        self.push(from_client::EXECUTE, &[OWN_NAME, &[0; 4]]);
    }

    pub(crate) fn into_bytes(mut self) -> Vec<u8> {
        self.close();
        self.push(from_client::SYNC, &[]);
        self.0
    }

    fn close(&mut self) {
        self.push(from_client::CLOSE, &[b"P", OWN_NAME]);
        self.push(from_client::CLOSE, &[b"S", OWN_NAME]);
    }

    fn push(&mut self, kind: u8, fields: &[&[u8]]) {
        self.0.extend(wire::message(kind, &fields.concat()));
    }
}

#[derive(Debug)]
pub(crate) struct Connection {
    pub(crate) reader: MessageReader<ReadHalf<Box<dyn Stream>>>,
    pub(crate) writer: WriteHalf<Box<dyn Stream>>,
    /// The last message in which the server has reported each setting during our own statements.
    reported_settings: BTreeMap<Vec<u8>, Vec<u8>>,
}

impl Connection {
    pub(crate) fn new(stream: Box<dyn Stream>) -> Self {
        let (reader, writer) = split(stream);
        Self {
            reader: MessageReader::new(reader),
            writer,
            reported_settings: BTreeMap::new(),
        }
    }

    /// Logs in at one of our servers, which need no password.
    pub(crate) async fn open(stream: impl Stream, startup: &Startup) -> Result<Self, ServerError> {
        let mut connection = Self::new(Box::new(stream));
        connection.send(&startup.to_packet()).await?;
        connection.receive_rows().await?;
        Ok(connection)
    }

    /// Runs `sql` as a simple query, and returns the last row of its results.
    pub(crate) async fn query(&mut self, sql: &str) -> Result<Row, ServerError> {
        let body = format!("{sql}\0");
        self.send(&wire::message(from_client::QUERY, body.as_bytes()))
            .await?;
        Ok(self.receive_rows().await?.pop().unwrap_or_default())
    }

    /// Runs `statements` as a [`Batch`], and returns the rows of all of them.
    pub(crate) async fn run(&mut self, statements: &[&str]) -> Result<Vec<Row>, ServerError> {
        self.send(&Batch::of(statements).into_bytes()).await?;
        self.receive_rows().await
    }

    pub(crate) async fn send(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.writer.write_all(bytes).await?;
        self.writer.flush().await
    }

    /// Returns the rows in the answer to one batch.
    pub(crate) async fn receive_rows(&mut self) -> Result<Vec<Row>, ServerError> {
        let mut rows = Vec::new();
        let mut refusal = None;
        self.receive(|piece| match piece.kind {
            from_server::DATA_ROW if piece.is_first => rows.push(parse_row(piece.body())),
            from_server::ERROR => refusal = Some(wire::error_field(piece.body(), b'M')),
            _ => {}
        })
        .await?;
        refusal.map_or(Ok(rows), |text| Err(ServerError::Refused(text)))
    }

    /// Returns the last result in the answer to one batch.
    pub(crate) async fn receive_result(&mut self) -> io::Result<ResultSummary> {
        let mut collector = ResultCollector::default();
        let mut last = ResultSummary::default();
        self.receive(|piece| {
            if let Some(result) = collector.follow(piece) {
                last = result;
            }
        })
        .await?;
        Ok(last)
    }

    /// Returns the messages about settings that a client has missed while we used its session.
    pub(crate) fn take_reported_settings(&mut self) -> Vec<u8> {
        mem::take(&mut self.reported_settings)
            .into_values()
            .flatten()
            .collect()
    }

    async fn receive(&mut self, mut on_piece: impl FnMut(Piece<'_>)) -> io::Result<()> {
        loop {
            while let Some(piece) = self.reader.next_piece()? {
                match piece.kind {
                    from_server::READY => return Ok(()),
                    from_server::PARAMETER_STATUS => {
                        let name = Fields::new(piece.body()).string().to_vec();
                        self.reported_settings.insert(name, piece.bytes.to_vec());
                    }
                    _ => on_piece(piece),
                }
            }
            self.reader.fill().await?;
        }
    }
}

fn parse_row(body: &[u8]) -> Row {
    let mut fields = Fields::new(body);
    let mut row = Row::new();
    for _ in 0..fields.u16() {
        let value = fields.value();
        row.push(value.map(|text| String::from_utf8_lossy(text).into_owned()));
    }
    row
}
