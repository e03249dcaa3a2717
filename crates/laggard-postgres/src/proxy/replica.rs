//! A connection to the replica port. The proxy sends each message to both standbys, passes one
//! standby's answers on, and compares the two.
//!
//! Both standbys get the same bytes, so prepared statements, cursors, pipelines and transactions
//! need no special care. Answers are passed on as they come. Only the message that makes the client
//! go on waits until both standbys have sent theirs.

use std::{collections::VecDeque, hash::Hasher as _, io, mem, sync::Mutex, time::Duration};

use fnv::FnvHasher;
use tokio::{
    io::{AsyncRead, AsyncWrite, AsyncWriteExt as _},
    net::TcpStream,
    time::timeout,
};

use super::Session;
use crate::{
    Answer,
    findings::{ComparedRead, ResultSummary},
    gate::Lsn,
    lock,
    requests::Requests,
    servers::Server,
    wire::{self, Fields, IDLE, MessageReader, Piece, from_server},
};

/// The SQLSTATE of a broken connection.
const CONNECTION_FAILURE: &str = "08006";
const LAST_WORDS_TIMEOUT: Duration = Duration::from_secs(1);

/// What the two directions of one connection share.
#[derive(Debug)]
struct Conversation {
    requests: Mutex<Requests>,
    snapshot: Mutex<Snapshot>,
}

/// The oldest state of the held standby that the client may be seeing.
#[derive(Debug, Default)]
struct Snapshot {
    position: Lsn,
    is_in_transaction: bool,
}

pub(super) async fn serve(mut client: TcpStream, session: &Session) -> io::Result<()> {
    // The client's database or role may be so new that a standby lacks it.
    session.tolerate(session.shared.replication.prepare_read().await);
    let mut held = session.connect(Server::Held).await?;
    let mut fresh = session.connect(Server::Fresh).await?;

    let (from_client, to_client) = client.split();
    let (from_held, to_held) = held.split();
    let (from_fresh, to_fresh) = fresh.split();
    let conversation = Conversation {
        requests: Mutex::new(Requests::new(session.shared.keeps_values)),
        snapshot: Mutex::default(),
    };
    let answer = session.shared.answer;
    let comparison = Comparison {
        held: Standby::new(from_held, answer == Answer::Stale),
        fresh: Standby::new(from_fresh, answer == Answer::Fresh),
        session,
        conversation: &conversation,
        output: Vec::new(),
    };
    tokio::select! {
        result = pass_requests(from_client, [to_held, to_fresh], session, &conversation) => result,
        result = comparison.pass_answers(to_client) => result,
    }
}

async fn pass_requests(
    client: impl AsyncRead + Unpin,
    mut standbys: [impl AsyncWrite + Unpin; 2],
    session: &Session,
    conversation: &Conversation,
) -> io::Result<()> {
    let mut client = MessageReader::new(client);
    let mut bytes = Vec::new();
    loop {
        client.fill().await?;
        let was_idle = lock(&conversation.requests).is_idle();
        let needs = lock(&conversation.requests).note_all(&mut client, &mut bytes)?;
        if needs.position {
            session.catch_up_when_asked().await;
        }
        // A COMMIT must not wait for the replay, because the replay may be waiting for its locks.
        if needs.data {
            let position = session.tolerate(session.shared.replication.prepare_read().await);
            let mut snapshot = lock(&conversation.snapshot);
            if was_idle && !snapshot.is_in_transaction {
                snapshot.position = position.unwrap_or(snapshot.position);
            }
        }
        for standby in &mut standbys {
            standby.write_all(&bytes).await?;
        }
    }
}

/// The answers of one standby.
struct Standby<R> {
    reader: MessageReader<R>,
    /// Whether the client gets this standby's answers.
    is_answering: bool,
    row_hash: FnvHasher,
    result: ResultSummary,
    /// The results that the other standby has not finished yet.
    finished: VecDeque<ResultSummary>,
    /// The state of the transaction, if the standby is ready and waits for the other one.
    ready: Option<u8>,
    cancel_key: Option<Vec<u8>>,
}

impl<R: AsyncRead + Unpin> Standby<R> {
    fn new(stream: R, is_answering: bool) -> Self {
        Self {
            reader: MessageReader::new(stream),
            is_answering,
            row_hash: FnvHasher::default(),
            result: ResultSummary::default(),
            finished: VecDeque::new(),
            ready: None,
            cancel_key: None,
        }
    }

    /// Works through the messages that have arrived, until the standby is ready. Those for the
    /// client are added to `output`.
    fn digest(&mut self, output: &mut Vec<u8>) -> io::Result<()> {
        while self.ready.is_none()
            && let Some(piece) = self.reader.next_piece()?
        {
            match piece.kind {
                from_server::READY => {
                    self.ready = Some(piece.body().first().copied().unwrap_or(IDLE));
                    continue;
                }
                from_server::DATA_ROW | from_server::COPY_DATA => {
                    self.row_hash.write(piece.body());
                    if piece.is_last {
                        self.result.add_row(mem::take(&mut self.row_hash).finish());
                    }
                }
                from_server::BACKEND_KEY => self.cancel_key = Some(piece.body().to_vec()),
                _ => {
                    if finish_result(&mut self.result, piece) {
                        self.finished.push_back(mem::take(&mut self.result));
                    }
                }
            }
            if self.is_answering {
                output.extend_from_slice(piece.bytes);
            }
        }
        Ok(())
    }
}

/// Returns true if this message ends the result of a statement, and notes in `result` how it ended.
fn finish_result(result: &mut ResultSummary, piece: Piece<'_>) -> bool {
    if !piece.is_first {
        return false;
    }
    match piece.kind {
        from_server::COMMAND_COMPLETE => {
            let tag = Fields(piece.body()).string();
            let verb = tag.split(|byte| *byte == b' ').next().unwrap_or_default();
            result.is_query = matches!(verb, b"SELECT" | b"FETCH" | b"COPY");
        }
        from_server::PORTAL_SUSPENDED => result.is_query = true,
        from_server::ERROR => result.error = Some(wire::error_field(piece.body(), b'C')),
        from_server::EMPTY_QUERY => {}
        _ => return false,
    }
    true
}

struct Comparison<'a, R> {
    held: Standby<R>,
    fresh: Standby<R>,
    session: &'a Session,
    conversation: &'a Conversation,
    /// The bytes that the client gets next.
    output: Vec<u8>,
}

impl<R: AsyncRead + Unpin> Comparison<'_, R> {
    fn answering(&self) -> &Standby<R> {
        if self.held.is_answering {
            &self.held
        } else {
            &self.fresh
        }
    }

    async fn pass_answers(mut self, mut client: impl AsyncWrite + Unpin) -> io::Result<()> {
        loop {
            // A standby that is ready is not read, so neither gets far ahead of the other.
            let (standby, filled) = tokio::select! {
                filled = self.held.reader.fill(), if self.held.ready.is_none() => {
                    (&self.held, filled)
                }
                filled = self.fresh.reader.fill(), if self.fresh.ready.is_none() => {
                    (&self.fresh, filled)
                }
            };
            if filled.is_err() {
                let is_answering = standby.is_answering;
                return self.say_goodbye(client, is_answering).await;
            }

            self.advance()?;
            // The end of an answer waits for the other standby, which saves the client a wake-up.
            if self.answering().ready.is_none() && !self.output.is_empty() {
                client.write_all(&self.output).await?;
                self.output.clear();
            }
        }
    }

    /// Compares all results that both standbys have finished.
    fn advance(&mut self) -> io::Result<()> {
        loop {
            self.held.digest(&mut self.output)?;
            self.fresh.digest(&mut self.output)?;
            self.register_cancel_keys();
            while !self.held.finished.is_empty() && !self.fresh.finished.is_empty() {
                self.compare_next();
            }
            let (Some(_), Some(_), Some(state)) =
                (self.held.ready, self.fresh.ready, self.answering().ready)
            else {
                return Ok(());
            };

            // A statement that only the held standby cannot parse has a result only there.
            let first_unmatched = self.held.finished.front();
            if first_unmatched.is_some_and(|result| result.error.is_some()) {
                self.compare_next();
            }
            for standby in [&mut self.held, &mut self.fresh] {
                standby.finished.clear();
                standby.ready = None;
            }
            lock(&self.conversation.requests).finish_batch();
            lock(&self.conversation.snapshot).is_in_transaction = state != IDLE;
            self.output
                .extend(wire::message(from_server::READY, &[state]));
        }
    }

    fn compare_next(&mut self) {
        let read = ComparedRead {
            execution: lock(&self.conversation.requests).finish_statement(),
            held: self.held.finished.pop_front().unwrap_or_default(),
            fresh: self.fresh.finished.pop_front().unwrap_or_default(),
            held_position: lock(&self.conversation.snapshot).position,
            origin: self.session.origin(),
        };
        let shared = &self.session.shared;
        let log = shared.replication.state();
        shared.findings().judge(&read, &log);
    }

    fn register_cancel_keys(&mut self) {
        if let (Some(held), Some(fresh)) = (&self.held.cancel_key, &self.fresh.cancel_key) {
            let given = if self.held.is_answering { held } else { fresh };
            let targets = vec![(Server::Held, held.clone()), (Server::Fresh, fresh.clone())];
            self.session.register_cancel_key(given, targets);
            self.held.cancel_key = None;
        }
    }

    /// Ends the connection after a standby has ended its own, and tells the client why.
    async fn say_goodbye(
        mut self,
        mut client: impl AsyncWrite + Unpin,
        answering_has_ended: bool,
    ) -> io::Result<()> {
        if !answering_has_ended {
            // The answering standby usually has the same reason, such as an unknown database.
            let last_words = async {
                let standby = if self.held.is_answering {
                    &mut self.held
                } else {
                    &mut self.fresh
                };
                while standby.ready.is_none() && standby.reader.fill().await.is_ok() {
                    standby.digest(&mut self.output)?;
                    client.write_all(&mem::take(&mut self.output)).await?;
                }
                io::Result::Ok(())
            };
            drop(timeout(LAST_WORDS_TIMEOUT, last_words).await);
        }
        if self.answering().ready.is_some() {
            let text = "one of the two standbys behind this port has closed the connection";
            self.output
                .extend(wire::fatal_error(CONNECTION_FAILURE, text));
        }
        client.write_all(&self.output).await
    }
}
