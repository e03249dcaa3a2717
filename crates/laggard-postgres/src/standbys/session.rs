//! What the connections to both ports have in common.

use std::{
    collections::BTreeMap,
    io,
    path::{Path, PathBuf},
    sync::{
        Arc, Mutex, MutexGuard,
        atomic::{AtomicU64, Ordering},
    },
};

use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::UnixStream,
};

use super::{
    handling::{Asker, PositionQuestions},
    log::Origin,
    observer::Observer,
    replication::Replication,
    servers::Server,
};
use crate::{
    error::ServerError,
    findings::{Findings, StaleRead, Standing},
    options::ClusterOptions,
    repetition::Read,
    report::Handling,
    requests::Execution,
    results::Difference,
    runtime::lock,
    secret::Secret,
    session_state::Settings,
    sql::PositionUse,
    wire::{self, Startup},
};

/// A server, and the key that cancels the running statement of one session there.
pub(super) type CancelTarget = (Server, Vec<u8>);

/// What all tasks share. A task takes the locks in this order: log, observer, findings.
#[derive(Debug)]
pub(crate) struct Shared {
    pub(super) folder: PathBuf,
    pub(super) options: ClusterOptions,
    pub(super) control_secret: Secret,
    pub(super) replication: Replication,
    /// For each key that a client has been given, the sessions behind that client's connection.
    pub(super) cancel_keys: Mutex<BTreeMap<Vec<u8>, Vec<CancelTarget>>>,
    session_count: AtomicU64,
    observer: Mutex<Observer>,
    findings: Mutex<Findings>,
}

impl Shared {
    pub(super) fn new(folder: &Path, options: &ClusterOptions) -> io::Result<Self> {
        Ok(Self {
            folder: folder.to_owned(),
            options: options.clone(),
            control_secret: Secret::new()?,
            replication: Replication::new(folder, options),
            cancel_keys: Mutex::default(),
            session_count: AtomicU64::new(0),
            observer: Mutex::new(Observer::new(options)),
            findings: Mutex::new(Findings::new(options.proxy.keeps_values)),
        })
    }

    pub(super) fn observer(&self) -> MutexGuard<'_, Observer> {
        lock(&self.observer)
    }

    pub(super) fn findings(&self) -> MutexGuard<'_, Findings> {
        lock(&self.findings)
    }

    /// Notes a failure of our own queries for the report. The application goes on.
    pub(super) fn tolerate<T>(&self, result: Result<T, ServerError>) -> Option<T> {
        result
            .inspect_err(|error| self.findings().note_failure(error))
            .ok()
    }

    /// Opens a connection to `server`, and sends its first packet.
    pub(super) async fn connect(&self, server: Server, packet: &[u8]) -> io::Result<UnixStream> {
        let mut stream = UnixStream::connect(server.socket(&self.folder)).await?;
        stream.write_all(packet).await?;
        Ok(stream)
    }

    pub(super) async fn cancel_at(&self, server: Server, key: &[u8]) -> io::Result<()> {
        let mut stream = self.connect(server, &wire::cancel_request(key)).await?;
        // The server closes the connection when it has passed the request on.
        drop(stream.read_u8().await);
        Ok(())
    }

    /// Returns true if the replica moves only when the proxy lets it.
    pub(super) fn is_held(&self) -> bool {
        self.options.lag.is_none()
    }
}

/// A client that has given the right password.
#[derive(Debug)]
pub(super) struct Session<'a> {
    pub(super) shared: &'a Shared,
    pub(super) number: u64,
    pub(super) startup: Arc<Startup>,
    /// The key with which the client can cancel a statement.
    cancel_key: Mutex<Vec<u8>>,
}

impl<'a> Session<'a> {
    pub(super) fn new(shared: &'a Shared, startup: Startup) -> Self {
        Self {
            shared,
            number: shared.session_count.fetch_add(1, Ordering::Relaxed),
            startup: Arc::new(startup),
            cancel_key: Mutex::default(),
        }
    }

    pub(super) async fn connect(&self, server: Server) -> io::Result<UnixStream> {
        self.shared.connect(server, &self.startup.to_packet()).await
    }

    pub(super) fn mark(&self) -> Option<Arc<str>> {
        self.shared.observer().mark(&self.startup)
    }

    pub(super) fn origin(&self) -> Origin {
        Origin {
            database: self.startup.database().into(),
            mark: self.mark(),
        }
    }

    pub(super) fn register_cancel_key(&self, key: &[u8], targets: Vec<CancelTarget>) {
        lock(&self.shared.cancel_keys).insert(key.to_vec(), targets);
        *lock(&self.cancel_key) = key.to_vec();
    }

    /// Prepares the held standby for a statement that asks how far it has got.
    pub(super) async fn before_question(&self, question: &Execution) {
        let shared = self.shared;
        if !shared.is_held() {
            return;
        }
        let position = *shared.replication.gate_limit().borrow();
        let asker = match question.statement.position_use {
            Some(PositionUse::Waits) => Asker::Waiting,
            _ => shared.observer().questions.on_question(position),
        };
        match asker {
            Asker::Unknown => {}
            Asker::Waiting => self.end_wait(question).await,
            Asker::Satisfied => self.grant_awaited(question),
            Asker::Monitor => {
                let reached = shared.tolerate(shared.replication.replay_all().await);
                shared.observer().questions.moved_for_monitor = reached;
            }
        }
    }

    /// Lets the held standby catch up, because `statement` waits for it.
    pub(super) async fn end_wait(&self, statement: &Execution) {
        self.shared
            .tolerate(self.shared.replication.replay_all().await);
        self.grant_awaited(statement);
        self.shared.observer().questions = PositionQuestions::default();
    }

    fn grant_awaited(&self, statement: &Execution) {
        let read = Read {
            execution: statement.clone(),
            settings: Settings::default(),
            mark: self.mark(),
            number: None,
        };
        let replication = &self.shared.replication;
        let mut log = replication.state();
        let awaited = self.shared.observer().questions.awaited;
        if let Some(awaited) = awaited.filter(|awaited| *awaited > log.granted) {
            replication.grant(&mut log, awaited);
            let standing = Standing::Handled(Handling::Waited);
            self.shared
                .findings()
                .add(StaleRead::new(read, Difference::OldValues, standing));
        }
    }
}

impl Drop for Session<'_> {
    fn drop(&mut self) {
        lock(&self.shared.cancel_keys).remove(&*lock(&self.cancel_key));
    }
}
