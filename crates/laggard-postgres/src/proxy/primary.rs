//! A connection to the primary port. The proxy passes all bytes on, and records each commit before
//! the client learns of it.

use std::{io, mem, sync::Mutex};

use tokio::{
    io::{AsyncRead, AsyncWrite, AsyncWriteExt as _},
    net::TcpStream,
};

use super::Session;
use crate::{
    lock,
    replication::{Change, Transaction},
    requests::{Execution, Needs, Requests},
    servers::Server,
    sql::Purpose,
    wire::{Fields, IDLE, MessageReader, Piece, from_server},
};

/// The most statements of one transaction that are remembered.
const MAX_STATEMENTS: usize = 100;

pub(super) async fn serve(mut client: TcpStream, session: &Session) -> io::Result<()> {
    let mut server = session.connect(Server::Primary).await?;
    let (from_client, to_client) = client.split();
    let (from_server, to_server) = server.split();
    let requests = Mutex::new(Requests::new(session.shared.keeps_values));
    let answers = pass_answers(from_server, to_client, session, &requests);
    tokio::pin!(answers);
    tokio::select! {
        result = &mut answers => result,
        // A client may leave without waiting for the answer to its commit, which still counts.
        _ = pass_requests(from_client, to_server, session, &requests) => answers.await,
    }
}

async fn pass_requests(
    client: impl AsyncRead + Unpin,
    mut server: impl AsyncWrite + Unpin,
    session: &Session,
    requests: &Mutex<Requests>,
) -> io::Result<()> {
    let mut client = MessageReader::new(client);
    let mut bytes = Vec::new();
    while let Ok(needs) = read_requests(&mut client, requests, &mut bytes).await {
        if needs.position {
            session.catch_up_when_asked().await;
        }
        server.write_all(&bytes).await?;
    }
    server.shutdown().await
}

/// Waits for messages of the client, notes them, and replaces the content of `bytes` with them.
async fn read_requests(
    client: &mut MessageReader<impl AsyncRead + Unpin>,
    requests: &Mutex<Requests>,
    bytes: &mut Vec<u8>,
) -> io::Result<Needs> {
    client.fill().await?;
    lock(requests).note_all(client, bytes)
}

async fn pass_answers(
    server: impl AsyncRead + Unpin,
    mut client: impl AsyncWrite + Unpin,
    session: &Session,
    requests: &Mutex<Requests>,
) -> io::Result<()> {
    let mut server = MessageReader::new(server);
    let mut transactions = Transactions::default();
    let mut bytes = Vec::new();
    loop {
        server.fill().await?;
        while let Some(piece) = server.next_piece()? {
            bytes.extend_from_slice(piece.bytes);
            if piece.kind == from_server::BACKEND_KEY {
                let target = (Server::Primary, piece.body().to_vec());
                session.register_cancel_key(piece.body(), vec![target]);
            }
            if let Some(ended) = transactions.follow(piece, requests) {
                let replication = &session.shared.replication;
                session.tolerate(replication.record(ended, session.origin()).await);
            }
        }
        client.write_all(&bytes).await?;
        bytes.clear();
    }
}

/// Finds the transactions in the answers of the primary.
#[derive(Debug, Default)]
struct Transactions {
    open: Transaction,
    /// Whether a statement has failed since the server was last ready.
    has_failed: bool,
}

impl Transactions {
    /// Returns the transaction that this message ends, if it may have written. One that was rolled
    /// back is returned without its changes.
    fn follow(&mut self, piece: Piece<'_>, requests: &Mutex<Requests>) -> Option<Transaction> {
        if !piece.is_first {
            return None;
        }
        match piece.kind {
            from_server::COMMAND_COMPLETE | from_server::PORTAL_SUSPENDED => {
                let execution = lock(requests).finish_statement();
                let tag = String::from_utf8_lossy(Fields(piece.body()).string());
                self.finish_statement(execution, &tag)
            }
            from_server::EMPTY_QUERY => {
                lock(requests).finish_statement();
                None
            }
            from_server::ERROR => {
                self.has_failed = true;
                // The failed statement may have written something, which is now rolled back.
                self.open.change = self.open.change.max(Change::Unknown);
                None
            }
            from_server::READY => {
                lock(requests).finish_batch();
                let has_failed = mem::take(&mut self.has_failed);
                if piece.body() == [IDLE] {
                    self.end(!has_failed)
                } else {
                    None
                }
            }
            _ => None,
        }
    }

    fn finish_statement(&mut self, execution: Execution, tag: &str) -> Option<Transaction> {
        let statement = &execution.statement;
        let change = match statement.purpose {
            _ if tag == "COMMIT PREPARED" => Change::Rows,
            // The tag of a COMMIT is ROLLBACK if the transaction has failed.
            Purpose::EndTransaction => return self.end(tag == "COMMIT"),
            Purpose::Session | Purpose::PartialRollback => return None,
            Purpose::Schema => Change::Schema,
            Purpose::Cluster => Change::Cluster,
            _ if reports_written_rows(tag) => Change::Rows,
            _ => Change::Unknown,
        };

        let statements = &mut self.open.statements;
        let may_have_written = change > Change::Unknown
            || statements.is_empty()
            || statement.calls_function()
            || (!tag.ends_with(" 0") && !statement.written_tables().is_empty());
        if may_have_written {
            if statements.len() == MAX_STATEMENTS {
                statements.pop_front();
            }
            statements.push_back(execution);
        }
        self.open.change = self.open.change.max(change);
        None
    }

    fn end(&mut self, is_committed: bool) -> Option<Transaction> {
        let transaction = mem::take(&mut self.open);
        if transaction.change == Change::Nothing {
            None
        } else if is_committed {
            Some(transaction)
        } else {
            Some(Transaction::default())
        }
    }
}

/// Returns true for a tag such as `UPDATE 3` or `INSERT 0 1`.
fn reports_written_rows(tag: &str) -> bool {
    let verb = tag.split(' ').next().unwrap_or_default();
    matches!(verb, "INSERT" | "UPDATE" | "DELETE" | "MERGE") && !tag.ends_with(" 0")
}
