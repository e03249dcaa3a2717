//! A connection to the replica port. The proxy sends each message to both standbys, passes one
//! standby's answers on, and compares the two.
//!
//! Both standbys get the same bytes, so prepared statements, cursors, pipelines and transactions
//! need no special care. Answers are passed on as they come. Only the message that makes the client
//! go on waits until both standbys have sent theirs.

use std::{collections::VecDeque, io, mem, sync::Mutex, time::Duration};

use tokio::{
    io::{AsyncRead, AsyncWrite, AsyncWriteExt as _},
    net::TcpStream,
    time::{sleep, timeout},
};

use super::{
    handling::PATIENCE,
    observer::{ComparedRead, View},
    servers::Server,
    session::Session,
};
use crate::{
    options::Answer,
    repetition::Read,
    requests::{Execution, Requests},
    results::{CANCELLED, ResultCollector, ResultSummary},
    runtime::lock,
    session_state::SessionState,
    sql::PositionUse,
    wire::{self, CONNECTION_FAILURE, IDLE, MessageReader, from_server},
};

const LAST_WORDS_TIMEOUT: Duration = Duration::from_secs(1);

/// What the two directions of one connection share.
#[derive(Debug)]
struct Conversation {
    requests: Requests,
    view: View,
    is_in_transaction: bool,
    /// Whose answers the client gets. It changes only while no answer is owed.
    answer: Answer,
    /// The running statement, if it may be a function that waits for a position.
    possible_wait: Option<Execution>,
}

pub(super) async fn serve(mut client: TcpStream, session: &Session<'_>) -> io::Result<()> {
    let shared = session.shared;
    // The client's database or role may be so new that a standby lacks it.
    shared.tolerate(shared.replication.prepare_read().await);
    let mut held = session.connect(Server::Held).await?;
    let mut fresh = session.connect(Server::Fresh).await?;

    let (from_client, to_client) = client.split();
    let (from_held, to_held) = held.split();
    let (from_fresh, to_fresh) = fresh.split();
    let conversation = Mutex::new(Conversation {
        requests: Requests::new(shared.options.proxy.keeps_values),
        view: View::default(),
        is_in_transaction: false,
        answer: shared.options.answer,
        possible_wait: None,
    });
    let comparison = Comparison {
        held: Standby::new(from_held, Server::Held),
        fresh: Standby::new(from_fresh, Server::Fresh),
        session,
        conversation: &conversation,
        state: SessionState::default(),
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
    session: &Session<'_>,
    conversation: &Mutex<Conversation>,
) -> io::Result<()> {
    let shared = session.shared;
    let mut client = MessageReader::new(client);
    let mut bytes = Vec::new();
    loop {
        client.fill().await?;
        let was_idle = lock(conversation).requests.is_idle();
        let was_within_batch = lock(conversation).requests.is_within_batch();
        let mut needs = lock(conversation)
            .requests
            .note_all(&mut client, &mut bytes)?;
        for execution in &needs.executions {
            if execution.statement.position_use >= Some(PositionUse::Asks) {
                session.before_question(execution).await;
            } else if shared.options.answer == Answer::Stale {
                end_retries(execution, session);
            }
        }
        // A COMMIT must not wait for the replay, because the replay may be waiting for its locks.
        let view = if needs.data {
            prepare_view(session).await
        } else {
            None
        };
        {
            let mut conversation = lock(conversation);
            if was_idle && !was_within_batch {
                // With the true position, a client that waits shows that by asking again.
                conversation.answer = if needs.position {
                    Answer::Stale
                } else {
                    shared.options.answer
                };
            }
            if let Some(mut view) = view {
                if !was_idle || conversation.is_in_transaction {
                    view.oldest = conversation.view.oldest;
                }
                conversation.view = view;
            }
            let has_position = shared.observer().questions.awaited.is_some();
            conversation.possible_wait = needs
                .executions
                .pop()
                .filter(|execution| has_position && execution.statement.calls_function());
        }
        for standby in &mut standbys {
            standby.write_all(&bytes).await?;
        }
    }
}

/// Lets the held standby move if `execution` has had enough stale answers.
fn end_retries(execution: &Execution, session: &Session<'_>) {
    let shared = session.shared;
    let mark = session.mark();
    if !shared.is_held() {
        return;
    }
    let mut log = shared.replication.state();
    let end = log.position_of(log.commit_count);
    if let Some(proven) = shared.observer().attempts.last_retry(mark, execution, end) {
        shared.replication.pass(&mut log, end);
        shared.replication.grant(&mut log, proven);
    }
}

/// Waits until both standbys are where they must be before a statement.
async fn prepare_view(session: &Session<'_>) -> Option<View> {
    let shared = session.shared;
    let replication = &shared.replication;
    if replication.state().busy_clients > 0 {
        shared.tolerate(replication.await_records(session.origin()).await);
    }
    let commit_count = replication.state().commit_count;
    let held = shared.tolerate(replication.prepare_read().await)?;
    Some(View {
        oldest: held,
        held,
        granted: held.min(replication.state().granted),
        commit_count,
    })
}

/// The answers of one standby.
struct Standby<R> {
    server: Server,
    reader: MessageReader<R>,
    /// Whether the client gets this standby's answers.
    is_answering: bool,
    results: ResultCollector,
    /// The results that the other standby has not finished yet.
    finished: VecDeque<ResultSummary>,
    /// The state of the transaction, if the standby is ready and waits for the other one.
    ready: Option<u8>,
    cancel_key: Vec<u8>,
    /// Whether the key has come since the client's keys were last registered.
    has_new_key: bool,
}

impl<R: AsyncRead + Unpin> Standby<R> {
    fn new(stream: R, server: Server) -> Self {
        Self {
            server,
            reader: MessageReader::new(stream),
            is_answering: false,
            results: ResultCollector::default(),
            finished: VecDeque::new(),
            ready: None,
            cancel_key: Vec::new(),
            has_new_key: false,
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
                from_server::BACKEND_KEY => {
                    self.cancel_key = piece.body().to_vec();
                    self.has_new_key = true;
                }
                _ => self.finished.extend(self.results.follow(piece)),
            }
            if self.is_answering {
                output.extend_from_slice(piece.bytes);
            }
        }
        Ok(())
    }

    /// Returns true if a statement was cancelled here that the other standby is still running.
    fn was_cancelled_alone(&self) -> bool {
        self.finished
            .back()
            .is_some_and(|result| result.error.as_deref() == Some(CANCELLED))
    }
}

struct Comparison<'a, R> {
    held: Standby<R>,
    fresh: Standby<R>,
    session: &'a Session<'a>,
    conversation: &'a Mutex<Conversation>,
    state: SessionState,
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
            let may_be_waiting =
                self.fresh.ready.is_some() && lock(self.conversation).possible_wait.is_some();
            // A standby that is ready is not read, so neither gets far ahead of the other.
            let (server, filled) = tokio::select! {
                filled = self.held.reader.fill(), if self.held.ready.is_none() => {
                    (Server::Held, filled)
                }
                filled = self.fresh.reader.fill(), if self.fresh.ready.is_none() => {
                    (Server::Fresh, filled)
                }
                () = async { sleep(PATIENCE).await }, if may_be_waiting => {
                    self.end_wait().await;
                    continue;
                }
            };
            self.held.is_answering = lock(self.conversation).answer == Answer::Stale;
            self.fresh.is_answering = !self.held.is_answering;
            if filled.is_err() {
                let is_answering = self.answering().server == server;
                return self.say_goodbye(client, is_answering).await;
            }

            self.advance()?;
            // The client knows the process id of only one standby.
            for (one, other) in [(&self.held, &self.fresh), (&self.fresh, &self.held)] {
                if one.server == server && one.was_cancelled_alone() {
                    self.session
                        .shared
                        .cancel_at(other.server, &other.cancel_key)
                        .await?;
                }
            }
            // The end of an answer waits for the other standby, which saves the client a wake-up.
            if self.answering().ready.is_none() && !self.output.is_empty() {
                client.write_all(&self.output).await?;
                self.output.clear();
            }
        }
    }

    /// Frees a function that has long returned at the fresh standby, and not at the held one.
    async fn end_wait(&self) {
        let wait = lock(self.conversation).possible_wait.take();
        if let Some(statement) = wait
            && self.session.shared.is_held()
        {
            self.session.end_wait(&statement).await;
            // The stepped standby must not run the function, which would wait there too.
            lock(self.conversation).view = View::default();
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
            if state == IDLE {
                self.state.end_transaction(true);
            }
            let mut conversation = lock(self.conversation);
            conversation.requests.finish_batch();
            conversation.is_in_transaction = state != IDLE;
            self.output
                .extend(wire::message(from_server::READY, &[state]));
        }
    }

    fn compare_next(&mut self) {
        let mut conversation = lock(self.conversation);
        let compared = ComparedRead {
            read: Read {
                execution: conversation.requests.finish_statement(),
                settings: self.state.settings.clone(),
                mark: self.session.mark(),
                number: None,
            },
            startup: self.session.startup.clone(),
            held: self.held.finished.pop_front().unwrap_or_default(),
            fresh: self.fresh.finished.pop_front().unwrap_or_default(),
            view: conversation.view,
        };
        self.state.follow(&compared.read.execution, &compared.fresh);
        let shared = self.session.shared;
        let log = shared.replication.state();
        shared
            .observer()
            .on_replica_read(compared, &log, &mut shared.findings());
    }

    fn register_cancel_keys(&mut self) {
        if self.held.has_new_key && self.fresh.has_new_key {
            let targets = [&self.held, &self.fresh]
                .map(|standby| (standby.server, standby.cancel_key.clone()));
            self.session
                .register_cancel_key(&self.answering().cancel_key, targets.into());
            self.held.has_new_key = false;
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
