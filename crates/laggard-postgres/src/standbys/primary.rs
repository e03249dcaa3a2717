//! A connection to the primary port. The proxy passes all bytes on, and records each commit before
//! the client learns of it.

use std::{
    io, mem,
    sync::{
        Mutex,
        atomic::{AtomicBool, Ordering},
    },
};

use tokio::{
    io::{AsyncRead, AsyncWrite, AsyncWriteExt as _},
    net::TcpStream,
};

use super::{
    log::{Change, Transaction},
    servers::Server,
    session::Session,
};
use crate::{
    report::Warning,
    requests::{Execution, Requests},
    results::{ResultCollector, ResultSummary},
    runtime::lock,
    session_state::SessionState,
    sql::{PositionUse, Purpose},
    wire::{IDLE, MessageReader, from_server},
};

const REMOTE_APPLY: &str = "remote_apply";

/// What the two directions of one connection share.
#[derive(Debug)]
struct Conversation<'a> {
    session: &'a Session<'a>,
    requests: Mutex<Requests>,
    /// Whether the primary may have committed something for this client that is not recorded yet.
    is_busy: AtomicBool,
}

impl Conversation<'_> {
    fn set_busy(&self, is_busy: bool) {
        let was_busy = self.is_busy.swap(is_busy, Ordering::Relaxed);
        let mut log = self.session.shared.replication.state();
        log.busy_clients += usize::from(is_busy);
        log.busy_clients -= usize::from(was_busy);
    }
}

pub(super) async fn serve(mut client: TcpStream, session: &Session<'_>) -> io::Result<()> {
    let mut transactions = Transactions {
        session,
        has_remote_apply_by_default: has_remote_apply_by_default(session).await,
        state: SessionState::default(),
        open: OpenTransaction::default(),
    };
    let mut server = session.connect(Server::Primary).await?;
    let (from_client, to_client) = client.split();
    let (from_server, to_server) = server.split();
    let conversation = Conversation {
        session,
        requests: Mutex::new(Requests::new(session.shared.options.proxy.keeps_values)),
        is_busy: AtomicBool::new(false),
    };
    let result = {
        let answers = pass_answers(from_server, to_client, &conversation, &mut transactions);
        tokio::pin!(answers);
        tokio::select! {
            result = &mut answers => result,
            // A client may leave without waiting for the answer to its commit, which still counts.
            _ = pass_requests(from_client, to_server, &conversation) => answers.await,
        }
    };
    transactions.end(false).await;
    conversation.set_busy(false);
    result
}

/// Looks at the client's options, at the settings of its role and database, and at the user's.
async fn has_remote_apply_by_default(session: &Session<'_>) -> bool {
    let Session {
        shared, startup, ..
    } = session;
    let quoted = |name: &str| format!("E'{}'", name.replace('\\', r"\\").replace('\'', "''"));
    let question = format!(
        "select entry from pg_db_role_setting, unnest(setconfig) entry \
         where entry like 'synchronous_commit=%' \
         and setrole in (0, (select oid from pg_roles where rolname = {})) \
         and setdatabase in (0, (select oid from pg_database where datname = {})) \
         order by setrole, setdatabase",
        quoted(startup.option("user")),
        quoted(startup.database()),
    );
    let stored = shared
        .replication
        .connection(Server::Primary)
        .value(&question)
        .await;
    let stored = shared.tolerate(stored).flatten();
    let of_server = shared.options.settings.iter().rev().map(String::as_str);
    let mut sources = [startup.option("options")]
        .into_iter()
        .chain(stored.as_deref())
        .chain(of_server);
    let decisive = sources.find(|source| source.contains("synchronous_commit"));
    decisive
        .unwrap_or(startup.option("synchronous_commit"))
        .contains(REMOTE_APPLY)
}

async fn pass_requests(
    client: impl AsyncRead + Unpin,
    mut server: impl AsyncWrite + Unpin,
    conversation: &Conversation<'_>,
) -> io::Result<()> {
    let mut client = MessageReader::new(client);
    let mut bytes = Vec::new();
    while client.fill().await.is_ok() {
        let Ok(needs) = lock(&conversation.requests).note_all(&mut client, &mut bytes) else {
            break;
        };
        for execution in &needs.executions {
            let statement = &execution.statement;
            if statement.position_use.is_some() && statement.has_word(&["pg_stat_replication"]) {
                conversation.session.before_question(execution).await;
            }
        }
        if !needs.executions.is_empty() {
            conversation.set_busy(true);
        }
        server.write_all(&bytes).await?;
    }
    server.shutdown().await
}

async fn pass_answers(
    server: impl AsyncRead + Unpin,
    mut client: impl AsyncWrite + Unpin,
    conversation: &Conversation<'_>,
    transactions: &mut Transactions<'_>,
) -> io::Result<()> {
    let requests = &conversation.requests;
    let mut server = MessageReader::new(server);
    let mut results = ResultCollector::default();
    let mut bytes = Vec::new();
    loop {
        server.fill().await?;
        while let Some(piece) = server.next_piece()? {
            bytes.extend_from_slice(piece.bytes);
            match piece.kind {
                // The primary's rows are compared with nothing.
                from_server::DATA_ROW | from_server::COPY_DATA => {}
                from_server::BACKEND_KEY => {
                    let target = (Server::Primary, piece.body().to_vec());
                    conversation
                        .session
                        .register_cancel_key(piece.body(), vec![target]);
                }
                from_server::READY => {
                    lock(requests).finish_batch();
                    transactions.finish_batch(piece.body() == [IDLE]).await;
                    conversation.set_busy(!lock(requests).is_idle());
                }
                _ => {
                    if let Some(result) = results.follow(piece) {
                        let execution = lock(requests).finish_statement();
                        transactions.finish_statement(execution, &result).await;
                    }
                }
            }
        }
        client.write_all(&bytes).await?;
        bytes.clear();
    }
}

#[derive(Debug, Default)]
struct OpenTransaction {
    change: Change,
    /// The last statement that shows no sign of a write. It is blamed if no other one can be.
    last_query: Option<Execution>,
    /// Whether a statement has failed since the server was last ready.
    has_failed: bool,
    /// Whether the client knows the transaction's id, for which it can wait at the replica.
    has_given_id: bool,
}

/// Finds the transactions in the answers of the primary.
#[derive(Debug)]
struct Transactions<'a> {
    session: &'a Session<'a>,
    has_remote_apply_by_default: bool,
    state: SessionState,
    open: OpenTransaction,
}

impl Transactions<'_> {
    async fn finish_batch(&mut self, is_idle: bool) {
        let has_failed = mem::take(&mut self.open.has_failed);
        if is_idle {
            self.end(!has_failed).await;
        } else if self.open.change > Change::Unknown {
            let Session {
                shared,
                number,
                startup,
                ..
            } = self.session;
            shared
                .observer()
                .on_open_transaction(*number, startup, self.state.writes().len());
        }
    }

    async fn finish_statement(&mut self, execution: Execution, result: &ResultSummary) {
        let statement = &execution.statement;
        // A procedure or a block that fails may have committed before.
        if result.error.is_some() && !statement.begins_with(&["call", "do"]) {
            self.open.has_failed = true;
            // The statement may have written something, which is now rolled back.
            self.open.change = self.open.change.max(Change::Unknown);
            return;
        }
        let change = match statement.purpose {
            _ if result.tag == "COMMIT PREPARED" => Change::Rows,
            // The tag of a COMMIT is ROLLBACK if the transaction has failed.
            Purpose::EndTransaction => return self.end(result.tag == "COMMIT").await,
            Purpose::Session | Purpose::PartialRollback => {
                return self.state.follow(&execution, result);
            }
            Purpose::Schema => Change::Schema,
            Purpose::Cluster => Change::Cluster,
            _ if result.written_rows() > Some(0) => Change::Rows,
            _ => Change::Unknown,
        };
        self.state.follow(&execution, result);
        self.open.change = self.open.change.max(change);
        match statement.position_use {
            Some(PositionUse::TakesId) => self.open.has_given_id = true,
            Some(PositionUse::TakesPosition) => self.note_position_taken(),
            _ => {}
        }

        let names_write = !result.tag.ends_with(" 0") && !statement.written_tables().is_empty();
        let has_written = change > Change::Unknown || names_write;
        let mark = self.session.mark();
        let attempts = &mut self.session.shared.observer().attempts;
        if has_written {
            attempts.on_write(mark.as_ref());
        } else {
            attempts.on_read_at_primary(mark, &execution);
        }
        if has_written || statement.calls_function() {
            self.state.add_write(execution);
        } else {
            self.open.last_query = Some(execution);
        }
    }

    fn note_position_taken(&self) {
        let shared = self.session.shared;
        let log = shared.replication.state();
        shared
            .observer()
            .questions
            .on_position_taken(log.position_of(log.commit_count));
    }

    async fn end(&mut self, is_committed: bool) {
        let open = mem::take(&mut self.open);
        let mut statements = self.state.take_writes();
        let setting = self.state.settings.value("synchronous_commit");
        let has_remote_apply = setting.map_or(self.has_remote_apply_by_default, |value| {
            value.eq_ignore_ascii_case(REMOTE_APPLY)
        });
        self.state.end_transaction(is_committed);
        if open.change == Change::Nothing {
            return;
        }
        let has_query = open.last_query.is_some();
        if statements.is_empty() {
            statements.extend(open.last_query);
        }

        let shared = self.session.shared;
        let change = if is_committed {
            open.change
        } else {
            Change::Nothing
        };
        let recorded = shared
            .replication
            .record(
                Transaction {
                    change,
                    statements,
                    has_query,
                },
                self.session.origin(),
            )
            .await;
        if open.has_given_id {
            self.note_position_taken();
        }
        let mut log = shared.replication.state();
        let commit = shared
            .tolerate(recorded)
            .flatten()
            .and_then(|number| log.commit(number));
        shared.observer().on_transaction_end(
            self.session.number,
            commit,
            &log,
            &mut shared.findings(),
        );
        if has_remote_apply && let Some(end) = commit.map(|commit| commit.end) {
            shared.replication.grant(&mut log, end);
            shared.findings().warn(Warning::RemoteApply);
        }
    }
}
