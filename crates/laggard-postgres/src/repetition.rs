//! The experiment that judges a read: repeat it at earlier states of the data, and see which commit
//! changes its answer. State `n` is the data after commit `n`.
//!
//! All repetitions of a read happen in one transaction, so `now()` stands still.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::RangeInclusive,
    sync::Arc,
};

use crate::{
    connection::{Batch, Connection},
    error::ServerError,
    report::Reason,
    requests::{Binding, Execution},
    results::{Difference, ResultSummary},
    session_state::Settings,
};

/// Makes a repetition read-only, and limits its time. The next `ROLLBACK TO` undoes it.
const GUARD: &str = "select pg_catalog.set_config('transaction_read_only', 'on', true), \
    pg_catalog.set_config('statement_timeout', '5s', true), \
    pg_catalog.set_config('lock_timeout', '50ms', true)";
/// A read that follows more commits is repeated only around some of them.
const MAX_COMMITS_PER_READ: usize = 50;
const SAMPLED_COMMITS: usize = 16;
/// How often a changed answer must come again before a commit is blamed for it.
const CONFIRMATIONS: usize = 2;
/// The classes of SQLSTATEs that mean that a table, a right or a schema does not exist yet.
const SCHEMA_ERRORS: [&str; 2] = ["42", "3F"];

/// A read of the application.
#[derive(Debug, Clone)]
pub(crate) struct Read {
    pub(crate) execution: Execution,
    pub(crate) settings: Settings,
    /// The name of the test or request that was running.
    pub(crate) mark: Option<Arc<str>>,
    /// Its number among the reads at the replica, once it has been counted.
    pub(crate) number: Option<u64>,
}

impl Read {
    /// Returns true if the proxy knows all that it needs to send the read again.
    pub(crate) fn is_repeatable(&self) -> bool {
        self.execution.statement.query().is_some()
            && !self.settings.is_partial
            && self
                .statements()
                .all(|execution| execution.binding.is_some())
    }

    /// Returns the changes of settings, and then the read itself.
    pub(crate) fn statements(&self) -> impl Iterator<Item = &Execution> {
        self.settings.statements().chain([&self.execution])
    }
}

/// Repeats reads at one state of the data.
#[derive(Debug)]
pub(crate) struct Repeater<'a> {
    connection: &'a mut Connection,
    state: u64,
    /// The statement that undoes a repetition.
    rollback: String,
    /// The seed for `random()`, from -1 to 1. It outlasts a rollback.
    pub(crate) seed: Option<f32>,
    /// The answers so far, by the identities of a read's statements.
    answers: BTreeMap<Vec<u64>, ResultSummary>,
    /// The number of repetitions so far.
    pub(crate) count: usize,
}

impl<'a> Repeater<'a> {
    /// The connection must be at the start of `savepoint`.
    pub(crate) fn new(connection: &'a mut Connection, savepoint: &str, state: u64) -> Self {
        Self {
            connection,
            state,
            rollback: format!("rollback to {savepoint}"),
            seed: None,
            answers: BTreeMap::new(),
            count: 0,
        }
    }

    /// Runs a read that [is repeatable](Read::is_repeatable).
    pub(crate) async fn repeat(&mut self, read: &Read) -> Result<ResultSummary, ServerError> {
        let mut batch = Batch::default();
        if let Some(seed) = self.seed {
            batch.add(&format!("select setseed({seed})"), &Binding::default());
        }
        for Execution {
            statement, binding, ..
        } in read.statements()
        {
            // A setting of the application may lift the limits of time.
            batch.add(GUARD, &Binding::default());
            batch.add(
                statement.query().unwrap_or(statement.text()),
                &binding.clone().unwrap_or_default(),
            );
        }
        let request = [batch, Batch::of(&[&self.rollback])].map(Batch::into_bytes);
        self.count += 1;
        self.connection.send(&request.concat()).await?;
        let result = self.connection.receive_result().await?;
        self.connection.receive_rows().await?;
        Ok(result)
    }

    async fn answer(&mut self, read: &Read) -> Result<ResultSummary, ServerError> {
        let key: Vec<u64> = read.statements().map(Execution::identity).collect();
        if let Some(known) = self.answers.get(&key) {
            return Ok(known.clone());
        }
        let answer = self.repeat(read).await?;
        self.answers.insert(key, answer.clone());
        Ok(answer)
    }
}

/// A change in the answer to a read.
#[derive(Debug, Clone)]
pub(crate) struct AnswerChange {
    /// One of these commits has made it.
    pub(crate) commits: RangeInclusive<u64>,
    pub(crate) difference: Difference,
}

/// The answer that a read gave at one state of the database.
#[derive(Debug)]
pub(crate) struct StateAnswer {
    pub(crate) state: u64,
    pub(crate) answer: ResultSummary,
}

/// The answers to one read at a series of states, which may go forwards or backwards.
#[derive(Debug, Default)]
pub(crate) struct Trial {
    /// The states that are still to be tried.
    pub(crate) states: BTreeSet<u64>,
    /// The last state that gave an answer, and that answer.
    pub(crate) last: Option<StateAnswer>,
    pub(crate) changes: Vec<AnswerChange>,
    /// Why the trial may have overlooked a change.
    pub(crate) doubt: Option<Reason>,
}

impl Trial {
    /// Plans to try the states around `commits`, which ascend. Of many commits, it takes the two
    /// ends and the last ones that `is_related` picks.
    pub(crate) fn around(commits: &[u64], is_related: impl Fn(u64) -> bool) -> Self {
        let mut trial = Self::default();
        let mut chosen = commits.to_vec();
        if commits.len() > MAX_COMMITS_PER_READ {
            trial.doubt = Some(Reason::ManyCommits);
            let related = commits
                .iter()
                .copied()
                .rev()
                .filter(|commit| is_related(*commit));
            chosen = related.take(SAMPLED_COMMITS).collect();
        }
        trial.states.extend(commits.first().map(|first| first - 1));
        trial.states.extend(commits.last());
        trial
            .states
            .extend(chosen.iter().flat_map(|commit| [commit - 1, *commit]));
        trial
    }

    /// Returns the answer at `state`, if that was the last state to give one.
    pub(crate) fn answer_at(&self, state: u64) -> Option<&ResultSummary> {
        let last = self.last.as_ref()?;
        (last.state == state).then_some(&last.answer)
    }

    /// Repeats `read` at the repeater's state, and compares the answer with the last one.
    pub(crate) async fn observe(
        &mut self,
        read: &Read,
        repeater: &mut Repeater<'_>,
    ) -> Result<(), ServerError> {
        let statement = &read.execution.statement;
        let state = repeater.state;
        let answer = repeater.answer(read).await?;
        if let Some(code) = &answer.error {
            // A migration comes long before the code that needs it, so its absence is no race.
            if !SCHEMA_ERRORS.iter().any(|class| code.starts_with(class)) {
                self.doubt = Some(Reason::NotRepeated);
            }
            return Ok(());
        }
        let latest = StateAnswer {
            state,
            answer: answer.clone(),
        };
        let Some(StateAnswer {
            state: last_state,
            answer: last,
        }) = self.last.replace(latest)
        else {
            return Ok(());
        };
        let (older, newer) = if last_state < state {
            (&last, &answer)
        } else {
            (&answer, &last)
        };
        let Some(difference) = older.difference(newer, statement) else {
            return Ok(());
        };

        for _ in 0..CONFIRMATIONS {
            let again = repeater.repeat(read).await?;
            // A missing row is missing even if a column of the other rows is random.
            let is_confirmed = if older.rows == newer.rows {
                again.difference(&answer, statement).is_none()
            } else {
                again.rows == answer.rows
            };
            if !is_confirmed {
                self.doubt = Some(Reason::VaryingAnswer);
                return Ok(());
            }
        }
        let commits = state.min(last_state) + 1..=state.max(last_state);
        self.changes.push(AnswerChange {
            commits,
            difference,
        });
        Ok(())
    }
}
