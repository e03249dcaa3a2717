//! Passes the bytes of one connection on. The client's messages go out one batch at a time, so that
//! the tracker can use the connection in between.

use std::io;

use tokio::{
    io::{AsyncWrite, AsyncWriteExt as _},
    net::{
        TcpStream,
        tcp::{OwnedReadHalf, OwnedWriteHalf},
    },
};

use super::{
    login::Login,
    tracker::{Shared, Tracker},
};
use crate::{
    connection::Connection,
    options::Port,
    requests::{Needs, Requests},
    results::ResultCollector,
    runtime::lock,
    wire::{IDLE, MAX_PIECE_LENGTH, MessageReader, from_client, from_server},
};

/// Bytes that wait for a socket. Both directions must keep moving, or a pipeline would block.
#[derive(Debug, Default)]
struct Outbox {
    bytes: Vec<u8>,
    needs_flush: bool,
}

impl Outbox {
    fn is_empty(&self) -> bool {
        self.bytes.is_empty() && !self.needs_flush
    }

    /// Sends all bytes. Dropping the future loses nothing.
    async fn send(&mut self, writer: &mut (impl AsyncWrite + Unpin)) -> io::Result<()> {
        while !self.bytes.is_empty() {
            self.needs_flush = true;
            match writer.write(&self.bytes).await? {
                0 => return Err(io::ErrorKind::WriteZero.into()),
                count => drop(self.bytes.drain(..count)),
            }
        }
        writer.flush().await?;
        self.needs_flush = false;
        Ok(())
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Phase {
    /// The server owes no answer.
    Idle,
    /// The server has a part of a batch.
    Sending,
    /// The server has a whole batch. The next one waits for its answer.
    Awaiting,
    /// The server needs the data of a `COPY` before it can answer.
    Copying,
    /// The client has said goodbye.
    Ended,
}

pub(super) struct Relay<'a> {
    shared: &'a Shared,
    client_reader: MessageReader<OwnedReadHalf>,
    client_writer: OwnedWriteHalf,
    server: Connection,
    to_client: Outbox,
    to_server: Outbox,
    phase: Phase,
    /// The messages of the next batch so far, and what they run.
    batch: Vec<u8>,
    needs: Needs,
    requests: Requests,
    results: ResultCollector,
    tracker: Tracker<'a>,
    cancel_key: Vec<u8>,
}

impl<'a> Relay<'a> {
    pub(super) fn new(client: TcpStream, login: Login, port: Port, shared: &'a Shared) -> Self {
        let (reader, client_writer) = client.into_split();
        Self {
            shared,
            client_reader: MessageReader::new(reader),
            client_writer,
            server: login.connection,
            to_client: Outbox {
                bytes: login.greeting,
                needs_flush: false,
            },
            to_server: Outbox::default(),
            phase: Phase::Awaiting,
            batch: Vec::new(),
            needs: Needs::default(),
            requests: Requests::new(shared.keeps_values),
            results: ResultCollector::default(),
            tracker: Tracker::new(shared, port),
            cancel_key: Vec::new(),
        }
    }

    pub(super) async fn run(mut self) -> io::Result<()> {
        loop {
            self.pass_answers()?;
            self.pass_requests().await?;
            if self.phase == Phase::Ended {
                return self.to_server.send(&mut self.server.writer).await;
            }
            let wants_requests = self.phase != Phase::Awaiting && self.to_server.is_empty();
            tokio::select! {
                sent = self.to_server.send(&mut self.server.writer), if !self.to_server.is_empty() => sent?,
                sent = self.to_client.send(&mut self.client_writer), if !self.to_client.is_empty() => sent?,
                filled = self.server.reader.fill(), if self.to_client.is_empty() => filled?,
                filled = self.client_reader.fill(), if wants_requests => {
                    if filled.is_err() {
                        self.on_departure().await?;
                    }
                }
            }
        }
    }

    /// The server rolls back the transaction of a client that leaves.
    async fn on_departure(&mut self) -> io::Result<()> {
        if self.phase == Phase::Idle && self.batch.is_empty() {
            self.tracker.rewind(&mut self.server).await?;
        }
        self.to_server.bytes.append(&mut self.batch);
        self.phase = Phase::Ended;
        Ok(())
    }

    async fn pass_requests(&mut self) -> io::Result<()> {
        while !matches!(self.phase, Phase::Awaiting | Phase::Ended)
            && let Some(piece) = self.client_reader.next_piece()?
        {
            if piece.kind == from_client::TERMINATE {
                let goodbye = piece.bytes.to_vec();
                self.on_departure().await?;
                self.to_server.bytes.extend(goodbye);
                break;
            }
            self.requests.note(piece, &mut self.needs);
            self.batch.extend_from_slice(piece.bytes);
            let is_whole = piece.ends_batch();
            let is_urgent =
                piece.kind == from_client::FLUSH || self.batch.len() >= MAX_PIECE_LENGTH;
            // The rest of a `COPY` that has failed begins no batch, because the server ignores it.
            if self.phase == Phase::Idle && !piece.is_copy_data() {
                if !is_whole && !is_urgent {
                    continue;
                }
                self.to_server.send(&mut self.server.writer).await?;
                self.tracker
                    .before_batch(&self.needs.executions, is_whole, &mut self.server)
                    .await?;
                self.to_client
                    .bytes
                    .extend(self.server.take_reported_settings());
                self.phase = Phase::Sending;
            }
            self.needs = Needs::default();
            self.to_server.bytes.append(&mut self.batch);
            if is_whole && self.phase == Phase::Sending {
                self.phase = Phase::Awaiting;
            }
        }
        Ok(())
    }

    fn pass_answers(&mut self) -> io::Result<()> {
        while let Some(piece) = self.server.reader.next_piece()? {
            self.to_client.bytes.extend_from_slice(piece.bytes);
            match piece.kind {
                from_server::BACKEND_KEY => {
                    self.cancel_key = piece.body().to_vec();
                    lock(&self.shared.cancel_keys).insert(self.cancel_key.clone());
                }
                from_server::COPY_IN | from_server::COPY_BOTH => self.phase = Phase::Copying,
                from_server::READY => {
                    self.requests.finish_batch();
                    self.tracker
                        .after_batch(piece.body().first().copied().unwrap_or(IDLE));
                    // After a `COPY`, the server may already have a part of the next batch.
                    self.phase = match self.phase {
                        Phase::Ended => Phase::Ended,
                        _ if self.requests.is_within_batch() => Phase::Sending,
                        _ if self.requests.is_idle() => Phase::Idle,
                        _ => Phase::Awaiting,
                    };
                }
                _ => {
                    if let Some(result) = self.results.follow(piece) {
                        self.tracker
                            .after_statement(self.requests.finish_statement(), &result);
                    }
                }
            }
        }
        Ok(())
    }
}

impl Drop for Relay<'_> {
    fn drop(&mut self) {
        lock(&self.shared.cancel_keys).remove(&self.cancel_key);
    }
}
