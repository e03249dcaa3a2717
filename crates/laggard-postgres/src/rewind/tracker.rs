//! Follows the statements of one connection, and decides when to set a savepoint and when to rewind.

use std::{
    collections::BTreeSet,
    io, mem,
    sync::{
        Arc, Mutex,
        atomic::{AtomicU64, Ordering},
    },
};

use super::{
    catalog::{Catalog, SearchPaths},
    test::{Test, note_without_race},
};
use crate::{
    connection::Connection,
    error::ServerError,
    findings::{Findings, StaleRead, Standing},
    options::Port,
    repetition::Read,
    report::{Reason, Warning},
    requests::Execution,
    results::{Difference, ResultSummary},
    runtime::lock,
    session_state::{SessionState, Settings},
    sql::{Assignment, Purpose, SessionCommand, Statement},
    wire::{IDLE, IN_TRANSACTION},
};

const UNIT: &str = "laggard.unit";
const REQUEST: &str = "laggard.request";
const FIXTURE: &str = "laggard.fixture";

/// What all connections share.
#[derive(Debug, Default)]
pub(super) struct Shared {
    pub(super) findings: Mutex<Findings>,
    pub(super) keeps_values: bool,
    /// The keys with which our clients can cancel their statements.
    pub(super) cancel_keys: Mutex<BTreeSet<Vec<u8>>>,
    /// A number that grows whenever a connection may have changed the catalog.
    pub(super) schema_version: AtomicU64,
}

#[derive(Debug)]
struct LoadedCatalog {
    /// The value of [`Shared::schema_version`] when the catalog was read.
    schema_version: u64,
    catalog: Catalog,
}

#[derive(Debug)]
pub(super) struct Tracker<'a> {
    shared: &'a Shared,
    port: Port,
    state: SessionState,
    /// The state of the transaction in the server's last `READY` message.
    status: u8,
    test: Option<Test>,
    catalog: Option<LoadedCatalog>,
    search_paths: SearchPaths,
    /// Whether the catalog was up to date when the running statements were sent.
    can_trust_catalog: bool,
    transaction: TransactionFacts,
}

#[derive(Debug, Default)]
struct TransactionFacts {
    has_unit: bool,
    has_changed_schema: bool,
}

impl<'a> Tracker<'a> {
    pub(super) fn new(shared: &'a Shared, port: Port) -> Self {
        Self {
            shared,
            port,
            state: SessionState::default(),
            status: IDLE,
            test: None,
            catalog: None,
            search_paths: SearchPaths::default(),
            can_trust_catalog: false,
            transaction: TransactionFacts::default(),
        }
    }

    /// Sends our own statements before a batch of the client's, while the server owes no answer.
    /// `is_whole` is false if more statements may join the batch.
    pub(super) async fn before_batch(
        &mut self,
        batch: &[Execution],
        is_whole: bool,
        connection: &mut Connection,
    ) -> io::Result<()> {
        self.can_trust_catalog = false;
        let Some(test) = &self.test else {
            return Ok(());
        };
        let ends_test = match batch
            .first()
            .and_then(|first| first.statement.command.as_ref())
        {
            Some(SessionCommand::Rollback) => true,
            Some(SessionCommand::RollbackTo(name)) => self
                .state
                .depth_outside(name)
                .is_some_and(|depth| depth < test.base),
            _ => false,
        };
        if ends_test {
            return self.rewind(connection).await;
        }
        let result = self.prepare_step(batch, is_whole, connection).await;
        self.tolerate(result)
    }

    /// Judges the test's reads. **The client must be about to roll back or to disconnect.**
    pub(super) async fn rewind(&mut self, connection: &mut Connection) -> io::Result<()> {
        let Some(test) = &mut self.test else {
            return Ok(());
        };
        let result = test
            .rewind(
                connection,
                self.status == IN_TRANSACTION,
                &self.search_paths,
                &self.shared.findings,
            )
            .await;
        self.abandon(Reason::NotRepeated);
        self.tolerate(result)
    }

    /// Gives up the test if one of our statements has failed. Only a broken connection is an error.
    fn tolerate(&mut self, result: Result<(), ServerError>) -> io::Result<()> {
        let Err(error) = result else {
            return Ok(());
        };
        lock(&self.shared.findings).note_failure(&error);
        self.abandon(Reason::NotRepeated);
        match error {
            ServerError::Io(error) => Err(error),
            _ => Ok(()),
        }
    }

    fn abandon(&mut self, reason: Reason) {
        if let Some(test) = self.test.take() {
            test.abandon(reason, &mut lock(&self.shared.findings));
        }
        self.state.take_writes();
    }

    async fn prepare_step(
        &mut self,
        batch: &[Execution],
        is_whole: bool,
        connection: &mut Connection,
    ) -> Result<(), ServerError> {
        if self.status != IN_TRANSACTION {
            return Ok(());
        }
        let statements = || batch.iter().map(|execution| &*execution.statement);
        let needs_top_level = statements().any(needs_top_level);
        let may_query = !is_whole || statements().any(|statement| statement.query().is_some());
        if may_query && !needs_top_level {
            let schema_version = self.shared.schema_version.load(Ordering::Relaxed);
            if self
                .catalog
                .as_ref()
                .is_none_or(|loaded| loaded.schema_version != schema_version)
            {
                let catalog = Catalog::load(connection, &self.search_paths).await?;
                self.catalog = Some(LoadedCatalog {
                    schema_version,
                    catalog,
                });
            }
            self.can_trust_catalog = true;
        }

        let may_change_state =
            !is_whole || statements().any(|statement| self.may_change_state(statement));
        let Some(test) = self
            .test
            .as_mut()
            .filter(|test| test.base == self.state.depth())
        else {
            return Ok(());
        };
        if needs_top_level {
            test.release_all(connection).await?;
            let mut rest = Test::default();
            rest.base = test.base;
            rest.mark = test.mark.take();
            rest.obstacle = if test.is_empty() {
                test.obstacle
            } else {
                Some(Reason::NotRepeated)
            };
            self.abandon(Reason::NotRepeated);
            self.test = Some(rest);
        } else if may_change_state {
            test.save_state(connection).await?;
        }
        Ok(())
    }

    fn is_volatile(&self, statement: &Statement) -> bool {
        match &self.catalog {
            Some(loaded) if self.can_trust_catalog => loaded.catalog.may_have_effect(statement),
            _ => true,
        }
    }

    fn may_change_state(&self, statement: &Statement) -> bool {
        match &statement.command {
            Some(SessionCommand::Savepoint(_)) => true,
            Some(SessionCommand::Set(assignment)) => !assignment.name.starts_with("laggard."),
            Some(_) => false,
            None if statement.query().is_some() => self.is_volatile(statement),
            None => !statement.begins_with(&["close", "deallocate", "show"]),
        }
    }

    pub(super) fn after_statement(&mut self, execution: Execution, result: &ResultSummary) {
        if result.error.is_some() {
            return self.list_if_for_replica(execution, Reason::Failed);
        }
        let statement = &execution.statement;
        self.note_schema_change(statement);
        let leaves_test = self
            .test
            .as_ref()
            .is_some_and(|test| match &statement.command {
                Some(SessionCommand::Release(name) | SessionCommand::RollbackTo(name)) => self
                    .state
                    .depth_outside(name)
                    .is_none_or(|depth| depth < test.base),
                Some(SessionCommand::Savepoint(_)) => false,
                _ => matches!(
                    result.tag.as_str(),
                    "COMMIT" | "RELEASE" | "ROLLBACK" | "SAVEPOINT"
                ),
            });
        if leaves_test {
            self.abandon(Reason::NoRollback);
        }
        self.state.follow(&execution, result);
        match &statement.command {
            Some(SessionCommand::Set(assignment)) => {
                let sets_path = assignment.name.contains("search_path")
                    || assignment.name.contains('$')
                    || assignment.name == "schema";
                if sets_path && self.search_paths.add(statement) {
                    self.catalog = None;
                    self.can_trust_catalog = false;
                }
                self.on_setting(assignment);
                self.list_if_for_replica(execution, Reason::NotRepeated);
            }
            Some(_) => {}
            None => self.on_rows(execution, result),
        }
    }

    fn read_of(&self, execution: Execution) -> Read {
        Read {
            execution,
            settings: self.state.settings.clone(),
            mark: self.test.as_ref().and_then(|test| test.mark.clone()),
            number: None,
        }
    }

    /// Returns where the application meant to send a statement, if it has said so.
    fn role_of(&self, statement: &Statement) -> Option<Port> {
        let at_port = (self.port == Port::Replica).then_some(Port::Replica);
        statement.tags().role.or(at_port)
    }

    /// Lists a statement that cannot be judged, if it is a query for the replica.
    fn list_if_for_replica(&self, execution: Execution, reason: Reason) {
        let statement = &execution.statement;
        if self.role_of(statement) == Some(Port::Replica)
            && statement.is_from_application
            && statement.query().is_some()
        {
            let reason = if statement.tags().is_test_code {
                Reason::TestCode
            } else {
                reason
            };
            let mut read = self.read_of(execution);
            let mut findings = lock(&self.shared.findings);
            findings.admit(&mut read);
            findings.settle(&read, Some(reason));
        }
    }

    fn note_schema_change(&mut self, statement: &Statement) {
        let is_change = statement.begins_with(&["alter", "call", "create", "do", "drop", "import"]);
        let undoes_change =
            self.transaction.has_changed_schema && statement.begins_with(&["abort", "rollback"]);
        if is_change || undoes_change {
            self.shared.schema_version.fetch_add(1, Ordering::Relaxed);
            self.transaction.has_changed_schema = true;
            self.can_trust_catalog = false;
            if let Some(test) = &mut self.test {
                test.has_changed_schema = true;
            }
        }
    }

    fn on_setting(&mut self, assignment: &Assignment) {
        let depth = self.state.depth();
        if assignment.name == UNIT {
            self.transaction.has_unit = true;
            if self
                .test
                .as_ref()
                .is_none_or(|test| test.base < depth && test.is_empty())
            {
                self.abandon(Reason::NoRollback);
                // The server keeps the earlier settings during a rewind.
                self.state.settings = Settings::default();
                self.test.insert(Test::default()).base = depth;
            }
        }
        let Some(test) = &mut self.test else {
            return;
        };
        let is_within_step = test.base != depth || !self.state.writes().is_empty();
        match assignment.name.as_str() {
            // No savepoint can hold a state in the middle of a step.
            UNIT | FIXTURE if is_within_step => test.obstacle = Some(Reason::NotRepeated),
            UNIT => test.begin_unit(),
            FIXTURE => test.end_fixtures(),
            REQUEST => {}
            _ => return,
        }
        test.begin_request(assignment.value.as_deref());
    }

    fn on_rows(&mut self, execution: Execution, result: &ResultSummary) {
        let statement = Arc::clone(&execution.statement);
        // A cursor is judged as a whole, where it is declared.
        if matches!(result.verb(), "FETCH" | "MOVE" | "PREPARE") {
            return;
        }
        let mut read = self.read_of(execution);
        let tags = statement.tags();
        if tags.has_unknown_role {
            lock(&self.shared.findings).warn(Warning::UnknownRole);
        }
        if tags.has_other_user {
            lock(&self.shared.findings).warn(Warning::OtherUser);
        }
        let is_query = statement.query().is_some();
        let needs_primary = !statement.written_tables().is_empty() || statement.locks_rows();
        let role = self.role_of(&statement);
        let is_in_block = self
            .test
            .as_ref()
            .is_some_and(|test| self.state.depth() > test.base);
        let returns_rows = is_query || result.is_query;
        let is_read = returns_rows && statement.is_from_application && !needs_primary;
        // No driver tags its own queries, so a tagged one counts whatever it names.
        let is_tagged_in_test = tags.role.is_some() && self.test.is_some();
        let is_replica_read =
            is_read || returns_rows && is_tagged_in_test || statement.begins_with(&["call", "do"]);
        match role {
            Some(Port::Replica) if needs_primary => {
                let refused =
                    StaleRead::new(read.clone(), Difference::RefusedWrite, Standing::Doubtful);
                lock(&self.shared.findings).add(refused);
            }
            Some(Port::Replica) if is_replica_read => {
                self.on_read(&mut read, Port::Replica, result);
            }
            None if is_read && !is_in_block => self.on_read(&mut read, Port::Primary, result),
            _ => {}
        }

        let has_written = match result.written_rows() {
            Some(rows) => rows > 0 || statement.written_tables().len() > 1,
            None if is_query => self.is_volatile(&statement),
            None => statement.purpose != Purpose::Session || statement.begins_with(&["create"]),
        };
        if has_written && self.test.is_some() {
            self.state.add_write(read.execution);
        }
    }

    fn on_read(&mut self, read: &mut Read, role: Port, result: &ResultSummary) {
        if role == Port::Replica {
            lock(&self.shared.findings).admit(read);
        }
        let statement = &read.execution.statement;
        let is_seeded = self
            .catalog
            .as_ref()
            .is_some_and(|loaded| loaded.catalog.is_seeded(statement));
        let is_volatile = read
            .statements()
            .any(|execution| self.is_volatile(&execution.statement));
        let answer =
            (matches!(result.verb(), "SELECT" | "COPY") && !is_seeded).then(|| result.clone());
        let is_kept = match &mut self.test {
            _ if statement.tags().is_test_code => Err(Reason::TestCode),
            None => Err(Reason::NoUnit),
            Some(_) if !self.can_trust_catalog => Err(Reason::NotRepeated),
            Some(_) if is_volatile => Err(Reason::Volatile),
            Some(_) if statement.reads_server_state() => Err(Reason::ServerState),
            Some(test) => test.add_read(read, role, answer, is_seeded, self.state.writes()),
        };
        let mut findings = lock(&self.shared.findings);
        if role == Port::Replica {
            findings.reads_while_behind += u64::from(is_kept == Ok(true));
        }
        if is_kept != Ok(true) {
            note_without_race(read, role, is_kept.err(), &mut findings);
        }
    }

    /// Notes that the server is ready, with this state of the transaction.
    pub(super) fn after_batch(&mut self, status: u8) {
        let was_open = mem::replace(&mut self.status, status) != IDLE;
        if status == IDLE {
            self.abandon(Reason::NoRollback);
            self.state = SessionState::default();
            let ended = mem::take(&mut self.transaction);
            if ended.has_changed_schema {
                self.shared.schema_version.fetch_add(1, Ordering::Relaxed);
            }
            if was_open && !ended.has_unit {
                lock(&self.shared.findings).transactions_without_unit += 1;
            }
        } else if let Some(test) = &mut self.test
            && test.base == self.state.depth()
            && !self.state.writes().is_empty()
        {
            test.end_step(self.state.take_writes());
            lock(&self.shared.findings).commits += 1;
        }
    }
}

impl Drop for Tracker<'_> {
    fn drop(&mut self) {
        self.abandon(Reason::NoRollback);
    }
}

/// Returns true for a statement that the server refuses inside a savepoint.
fn needs_top_level(statement: &Statement) -> bool {
    match &statement.command {
        Some(SessionCommand::Set(assignment)) => assignment.name.starts_with("transaction"),
        _ => statement.has_word(&["pg_export_snapshot"]),
    }
}
