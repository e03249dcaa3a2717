//! The steps and the reads of one test, and the way back through them.
//!
//! A *step* is what would be one commit in production. Steps are numbered from 1, and the savepoint
//! `laggard_N` holds the state after step N.

use std::{
    cell::LazyCell,
    collections::BTreeSet,
    mem,
    sync::{Arc, Mutex},
};

use tokio::time::Instant;

use super::catalog::{Catalog, SearchPaths};
use crate::{
    connection::{Connection, Row},
    error::ServerError,
    findings::{Findings, StaleRead, Standing, Suspect},
    options::Port,
    repetition::{AnswerChange, Read, Repeater, StateAnswer, Trial},
    report::{Need, Reason, Warning},
    requests::Execution,
    results::{Difference, ResultSummary},
    runtime::{lock, now},
};

/// Each savepoint with a write holds a lock in a table that all clients of the server share.
const MAX_STEPS: u64 = 200;
/// Reads at the primary get only the first half of these, so that some remain for the replica's.
const MAX_REPETITIONS: usize = 5_000;
const MAX_READ_BYTES: usize = 16 << 20;
/// Returns the statement that would release each advisory lock of the session.
const UNLOCK_STATEMENTS: &str = "select format('select pg_catalog.pg_advisory_unlock%s(%s)', \
    case mode when 'ShareLock' then '_shared' end, \
    case objsubid when 1 then ((classid::int8 << 32) | objid::int8)::text \
    else concat(classid::int4, ', ', objid::int4) end) \
    from pg_catalog.pg_locks where locktype = 'advisory' and pid = pg_backend_pid()";

/// Returns a statement that makes `random()` unpredictable again after our fixed seed.
const RESEED_STATEMENT: &str =
    "select format('select pg_catalog.setseed(%s)', pg_catalog.random())";

#[derive(Debug)]
struct Step {
    writes: Vec<Execution>,
    ended_at: Instant,
    /// Whether the replica has this step for all later reads, even if it lacks earlier ones.
    is_fixture: bool,
}

/// A read that waits for the test's rollback.
#[derive(Debug)]
struct Case {
    read: Read,
    role: Port,
    /// The answer that the application got, unless it came in parts.
    answer: Option<ResultSummary>,
    /// The state at the read.
    state: u64,
    /// The state at which its request began.
    request_start: u64,
    /// The write of the application's open transaction that the read most likely needs.
    uncommitted: Option<Suspect>,
    /// Whether it may call `random()`, so that only repetitions with one seed can be compared.
    is_seeded: bool,
    /// The steps before the read that are fixtures.
    fixtures: BTreeSet<u64>,
    /// The changes of its answer that those steps have made.
    fixture_changes: Vec<AnswerChange>,
    trial: Trial,
}

#[derive(Debug, Default)]
pub(super) struct Test {
    /// The number of savepoints that belong to the test, and not to the application.
    pub(super) base: usize,
    pub(super) mark: Option<Arc<str>>,
    /// Why new reads cannot be judged until the next unit.
    pub(super) obstacle: Option<Reason>,
    steps: Vec<Step>,
    /// Whether the savepoint after the last step has been set.
    has_savepoint: bool,
    /// A savepoint that no read needs, nor any later one.
    unneeded: Option<u64>,
    /// The state that a replica is sure to have.
    unit_start: u64,
    request_start: u64,
    cases: Vec<Case>,
    read_bytes: usize,
    pub(super) has_changed_schema: bool,
}

fn savepoint(state: u64) -> String {
    format!("laggard_{state}")
}

impl Test {
    fn state(&self) -> u64 {
        self.steps.len() as u64
    }

    fn step(&self, number: u64) -> Option<&Step> {
        self.steps
            .get(usize::try_from(number).ok()?.checked_sub(1)?)
    }

    /// Returns true if the test has nothing to go back to.
    pub(super) fn is_empty(&self) -> bool {
        self.steps.is_empty() && self.cases.is_empty()
    }

    /// Notes that the replica has caught up. Steps after the last read were only fixtures.
    pub(super) fn begin_unit(&mut self) {
        let needed = self.cases.last().map_or(0, |case| case.state + 1);
        if needed < self.state() {
            self.steps
                .truncate(usize::try_from(needed).unwrap_or(usize::MAX));
            self.unneeded = Some(needed);
            self.has_savepoint = false;
        }
        self.obstacle = (self.state() >= MAX_STEPS).then_some(Reason::Limit);
        self.unit_start = self.state();
    }

    /// Notes that the steps since the start of the request were fixtures. Those after the last read
    /// become one step.
    pub(super) fn end_fixtures(&mut self) {
        if self.request_start == self.unit_start {
            return self.begin_unit();
        }
        let index = |state| usize::try_from(state).unwrap_or(usize::MAX);
        let last_read = self.cases.last().map_or(0, |case| case.state);
        let needed = last_read.max(self.request_start) + 1;
        if needed < self.state() {
            let later = self.steps.split_off(index(needed));
            let writes = later.into_iter().flat_map(|step| step.writes);
            self.steps[index(needed) - 1].writes.extend(writes);
            self.unneeded = Some(needed);
            self.has_savepoint = false;
            self.obstacle.take_if(|reason| *reason == Reason::Limit);
        }
        for step in self.steps.iter_mut().skip(index(self.request_start)) {
            step.is_fixture = true;
        }
    }

    pub(super) fn begin_request(&mut self, name: Option<&str>) {
        self.mark = name.map(Arc::from);
        self.request_start = self.state();
    }

    /// Keeps the present state, unless a savepoint does already.
    pub(super) async fn save_state(
        &mut self,
        connection: &mut Connection,
    ) -> Result<(), ServerError> {
        if let Some(state) = self.unneeded.take() {
            connection
                .run(&[&format!("release {}", savepoint(state))])
                .await?;
        }
        if !self.has_savepoint {
            connection
                .run(&[&format!("savepoint {}", savepoint(self.state()))])
                .await?;
            self.has_savepoint = true;
        }
        Ok(())
    }

    /// Removes our savepoints, and keeps all writes.
    pub(super) async fn release_all(&self, connection: &mut Connection) -> Result<(), ServerError> {
        if self.has_savepoint || self.unneeded.is_some() || !self.steps.is_empty() {
            connection
                .run(&[&format!("release {}", savepoint(0))])
                .await?;
        }
        Ok(())
    }

    pub(super) fn end_step(&mut self, writes: Vec<Execution>) {
        if !self.has_savepoint {
            self.obstacle = Some(Reason::NotRepeated);
        } else if self.state() >= MAX_STEPS {
            self.obstacle = Some(Reason::Limit);
        } else {
            self.steps.push(Step {
                writes,
                ended_at: now(),
                is_fixture: false,
            });
            self.has_savepoint = false;
        }
    }

    /// Keeps a read for the rollback. Returns false if no write precedes it, so that it is fresh.
    pub(super) fn add_read(
        &mut self,
        read: &Read,
        role: Port,
        answer: Option<ResultSummary>,
        is_seeded: bool,
        open_writes: &[Execution],
    ) -> Result<bool, Reason> {
        let state = self.state();
        let can_undo_open_writes =
            open_writes.is_empty() || (self.has_savepoint && answer.is_some());
        if let Some(reason) = self.obstacle {
            return Err(reason);
        } else if state == self.unit_start && open_writes.is_empty() {
            return Ok(false);
        } else if !read.is_repeatable() || !can_undo_open_writes {
            return Err(Reason::NotRepeated);
        } else if self.cases.len() >= MAX_REPETITIONS || self.read_bytes > MAX_READ_BYTES {
            return Err(Reason::Limit);
        }

        // For a read at the primary, one look tells enough about the earlier requests.
        let first = if role == Port::Replica {
            self.unit_start
        } else {
            self.request_start
        };
        let numbers: Vec<u64> = (first + 1..=state).collect();
        let names = LazyCell::new(|| read.execution.statement.names());
        let mut trial = Trial::around(&numbers, |number| {
            self.step(number).is_some_and(|step| {
                step.writes
                    .iter()
                    .any(|write| write.statement.writes_any(&names))
            })
        });
        trial.states.extend([self.unit_start, state]);
        let fixtures: BTreeSet<u64> = (self.unit_start + 1..=state)
            .filter(|number| self.step(*number).is_some_and(|step| step.is_fixture))
            .collect();
        trial
            .states
            .extend(fixtures.iter().flat_map(|number| [number - 1, *number]));
        let open_writes: Vec<&Execution> = open_writes.iter().collect();
        self.read_bytes += read.execution.size();
        self.cases.push(Case {
            read: read.clone(),
            role,
            answer,
            state,
            request_start: self.request_start,
            uncommitted: Suspect::among(
                &open_writes,
                &read.execution,
                Difference::UncommittedWrite,
            ),
            is_seeded,
            fixtures,
            fixture_changes: Vec::new(),
            trial,
        });
        Ok(true)
    }

    /// Takes the steps back, and judges the reads. **The client must be about to roll back all of
    /// the test.** `is_healthy` is false if the transaction has failed.
    pub(super) async fn rewind(
        &mut self,
        connection: &mut Connection,
        is_healthy: bool,
        search_paths: &SearchPaths,
        findings: &Mutex<Findings>,
    ) -> Result<(), ServerError> {
        if self.cases.is_empty() {
            return Ok(());
        }
        if is_healthy && !self.has_savepoint {
            self.save_state(connection).await?;
        }
        let lost_state = (!self.has_savepoint).then(|| self.state());
        for case in &mut self.cases {
            case.start(lost_state);
        }

        let mut locks = None;
        let mut next_seed = Vec::new();
        let mut repetitions = 0;
        while let Some(state) = self
            .cases
            .iter()
            .filter_map(|case| case.trial.states.last().copied())
            .max()
        {
            connection
                .run(&[&format!("rollback to {}", savepoint(state))])
                .await?;
            if locks.is_none() {
                locks = Some(connection.run(&[UNLOCK_STATEMENTS]).await?);
                if self.cases.iter().any(|case| case.is_seeded) {
                    next_seed = connection.run(&[RESEED_STATEMENT]).await?;
                }
            }
            // A name that was harmless at the read may mean something else at an earlier state.
            let catalog = if self.has_changed_schema {
                Some(Catalog::load(connection, search_paths).await?)
            } else {
                None
            };
            let mut repeater = Repeater::new(connection, &savepoint(state), state);
            repeater.count = repetitions;
            for case in &mut self.cases {
                if case.trial.states.remove(&state) {
                    case.observe(&mut repeater, catalog.as_ref()).await?;
                }
            }
            repetitions = repeater.count;
        }
        for reseed in next_seed.iter().flatten().flatten() {
            connection.run(&[reseed]).await?;
        }
        if let Some(locks) = locks {
            release_new_locks(connection, &locks, findings).await?;
        }
        for case in mem::take(&mut self.cases) {
            self.conclude(case, &mut lock(findings));
        }
        Ok(())
    }

    fn conclude(&self, case: Case, findings: &mut Findings) {
        let execution = &case.read.execution;
        let Some(change) = case.trial.changes.first() else {
            return note_without_race(&case.read, case.role, case.trial.doubt, findings);
        };
        if case
            .fixture_changes
            .iter()
            .any(|later| self.may_overwrite(later, change, execution))
        {
            return note_without_race(&case.read, case.role, Some(Reason::Overwritten), findings);
        }
        let mut stale = StaleRead::new(case.read.clone(), change.difference, Standing::Race);
        if *change.commits.end() > case.state {
            stale.difference = Difference::UncommittedWrite;
            stale.suspects.extend(case.uncommitted);
        } else {
            let steps: Vec<&Step> = change
                .commits
                .clone()
                .filter_map(|number| self.step(number))
                .collect();
            let writes: Vec<&Execution> = steps.iter().flat_map(|step| &step.writes).collect();
            stale
                .suspects
                .extend(Suspect::among(&writes, execution, change.difference));
            stale.gap = steps.last().map(|step| execution.sent_at - step.ended_at);
            stale.is_within_mark = *change.commits.end() > case.request_start;
        }
        if case.role == Port::Replica {
            findings.settle(&case.read, None);
            findings.add(stale);
        } else {
            let need = if stale.is_within_mark {
                Need::OwnRequest
            } else {
                Need::EarlierRequest
            };
            findings.add_primary_read(execution, need, stale.suspects.first());
        }
    }

    /// Returns true if a fixture's change of the answer to `read` may have undone an earlier one.
    fn may_overwrite(
        &self,
        fixture: &AnswerChange,
        earlier: &AnswerChange,
        read: &Execution,
    ) -> bool {
        // A row must exist before a fixture can update it.
        if (earlier.difference, fixture.difference)
            == (Difference::MissingRows, Difference::OldValues)
        {
            return false;
        }
        let names = read.statement.names();
        let steps = fixture
            .commits
            .clone()
            .filter_map(|number| self.step(number));
        steps.flat_map(|step| &step.writes).any(|write| {
            write.statement.writes_any(&names)
                && write.statement.has_word(&["update", "delete", "truncate"])
        })
    }

    /// Counts the reads that are left as not judged.
    pub(super) fn abandon(self, reason: Reason, findings: &mut Findings) {
        for case in self.cases {
            note_without_race(&case.read, case.role, Some(reason), findings);
        }
    }
}

impl Case {
    /// Lets the application's own answer stand in if no savepoint has the data that the read saw.
    /// For a read at the primary, which cannot fail the run, it also saves a repetition.
    fn start(&mut self, lost_state: Option<u64>) {
        let trusts_answer = self.role == Port::Primary && self.answer.is_some();
        if self.uncommitted.is_some() {
            self.trial.last = self.answer.take().map(|answer| StateAnswer {
                state: self.state + 1,
                answer,
            });
        } else if trusts_answer || lost_state == Some(self.state) {
            self.trial.states.remove(&self.state);
            self.trial.last = self.answer.take().map(|answer| StateAnswer {
                state: self.state,
                answer,
            });
            if self.trial.last.is_none() {
                self.give_up(Reason::NotRepeated);
            }
        }
    }

    async fn observe(
        &mut self,
        repeater: &mut Repeater<'_>,
        catalog: Option<&Catalog>,
    ) -> Result<(), ServerError> {
        let limit = if self.role == Port::Replica {
            MAX_REPETITIONS
        } else {
            MAX_REPETITIONS / 2
        };
        if repeater.count >= limit {
            self.give_up(Reason::Limit);
        } else if catalog.is_some_and(|catalog| {
            self.read
                .statements()
                .any(|execution| catalog.may_have_effect(&execution.statement))
        }) {
            self.give_up(Reason::Volatile);
        } else {
            repeater.seed = self.is_seeded.then_some(0.0);
            self.trial.observe(&self.read, repeater).await?;
            let by_fixtures = self.trial.changes.extract_if(.., |change| {
                change
                    .commits
                    .clone()
                    .all(|number| self.fixtures.contains(&number))
            });
            self.fixture_changes.extend(by_fixtures);
            // The first repetition is at the read's own state, and should give the same answer.
            let statement = &self.read.execution.statement;
            match (self.answer.take(), &self.trial.last) {
                (_, None) => self.give_up(Reason::NotRepeated),
                (Some(own), Some(again)) if own.difference(&again.answer, statement).is_some() => {
                    self.trial.doubt = Some(Reason::VaryingAnswer);
                }
                _ => {}
            }
            if !self.trial.changes.is_empty() || self.trial.doubt == Some(Reason::NotRepeated) {
                self.trial.states.clear();
            }
        }
        Ok(())
    }

    fn give_up(&mut self, reason: Reason) {
        self.trial.doubt = Some(reason);
        self.trial.states.clear();
    }
}

/// Notes a read that is fresh, or that was not judged because of `doubt`.
pub(super) fn note_without_race(
    read: &Read,
    role: Port,
    doubt: Option<Reason>,
    findings: &mut Findings,
) {
    let execution = &read.execution;
    match (role, doubt) {
        (Port::Replica, _) => findings.settle(read, doubt),
        (Port::Primary, Some(Reason::NoUnit)) => {}
        (Port::Primary, None) => findings.add_primary_read(execution, Need::Nothing, None),
        (Port::Primary, Some(_)) => findings.add_primary_read(execution, Need::Unknown, None),
    }
}

/// An advisory lock outlasts a rollback. The catalog should have kept any from being taken.
async fn release_new_locks(
    connection: &mut Connection,
    before: &[Row],
    findings: &Mutex<Findings>,
) -> Result<(), ServerError> {
    let mut locks = connection.run(&[UNLOCK_STATEMENTS]).await?;
    locks.retain(|row| !before.contains(row));
    let was_held = [vec![Some("t".to_owned())]];
    for unlock in locks.iter().flatten().flatten() {
        while connection.run(&[unlock]).await? == was_held {
            lock(findings).warn(Warning::LockReleased);
        }
    }
    Ok(())
}
