//! Watches the statements at both ports, and opens a case for each read that lag could change.

use std::{collections::BTreeMap, mem, sync::Arc};

use super::{
    case::{Case, Conclusion, Question},
    gate::Lsn,
    handling::{Attempts, PositionQuestions},
    log::{Commit, LogState},
};
use crate::{
    findings::{Findings, StaleRead, Standing},
    options::{Answer, ClusterOptions},
    repetition::{Read, Trial},
    report::{Reason, Warning},
    requests::Execution,
    results::{Difference, READ_ONLY, ResultSummary},
    sql::PositionUse,
    wire::Startup,
};

const MAX_WORKERS: usize = 1_000;
/// The most bytes in cases that wait for the stepped standby, which allows for up to 16,000 cases.
const MAX_WAITING_BYTES: usize = 32 << 20;
/// The size of a case without its statement.
const CASE_BYTES: usize = 2_000;
const MAX_READS_PER_TRANSACTION: usize = 200;
/// Functions that should not run a second time, even at a server of our own.
const UNREPEATED_FUNCTIONS: [&str; 4] = ["dblink", "dblink_exec", "pg_sleep", "pg_sleep_for"];

/// A statement that the held and the fresh standby have answered.
#[derive(Debug)]
pub(super) struct ComparedRead {
    pub(super) read: Read,
    pub(super) startup: Arc<Startup>,
    pub(super) held: ResultSummary,
    pub(super) fresh: ResultSummary,
    pub(super) view: View,
}

/// The parts of the log that a statement at the replica can see.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct View {
    /// The held standby had replayed at least this much when the statement's transaction began.
    pub(super) oldest: Lsn,
    /// The same when the statement itself began.
    pub(super) held: Lsn,
    /// The application could count on this much.
    pub(super) granted: Lsn,
    /// The number of commits before the statement.
    pub(super) commit_count: u64,
}

/// A transaction at the primary that has written and waits for its client.
#[derive(Debug)]
struct OpenTransaction {
    startup: Arc<Startup>,
    write_count: usize,
    reads: Vec<OverlappingRead>,
}

#[derive(Debug)]
struct OverlappingRead {
    read: Read,
    startup: Arc<Startup>,
    writes_before: usize,
}

#[derive(Debug, Default)]
pub(super) struct Observer {
    answer: Answer,
    /// The current test or request of each worker. Clients of no worker have the name `""`.
    marks: BTreeMap<String, Arc<str>>,
    pub(super) attempts: Attempts,
    pub(super) questions: PositionQuestions,
    /// The open transactions by the numbers of their sessions.
    transactions: BTreeMap<u64, OpenTransaction>,
    /// The cases that wait for the stepped standby, by their first state.
    waiting: BTreeMap<u64, Vec<Case>>,
    waiting_bytes: usize,
}

impl Observer {
    pub(super) fn new(options: &ClusterOptions) -> Self {
        Self {
            answer: options.answer,
            ..Self::default()
        }
    }

    /// Names what the clients whose `application_name` is `worker` do next, or with `""` all others.
    pub(super) fn set_mark(&mut self, worker: &str, name: &str) {
        if self.marks.len() < MAX_WORKERS || self.marks.contains_key(worker) {
            self.marks.insert(worker.to_owned(), name.into());
        }
    }

    pub(super) fn mark(&self, startup: &Startup) -> Option<Arc<str>> {
        let own = self.marks.get(startup.option("application_name"));
        own.or_else(|| self.marks.get("")).cloned()
    }

    pub(super) fn has_parallel_workers(&self) -> bool {
        self.marks
            .keys()
            .filter(|worker| !worker.is_empty())
            .count()
            > 1
    }

    pub(super) fn on_replica_read(
        &mut self,
        mut compared: ComparedRead,
        log: &LogState,
        findings: &mut Findings,
    ) {
        let ComparedRead {
            read, held, fresh, ..
        } = &compared;
        let statement = Arc::clone(&read.execution.statement);
        if statement.takes_advisory_lock {
            findings.warn(Warning::AdvisoryLock);
        }
        if fresh.error.as_deref() == Some(READ_ONLY) {
            return findings.add(StaleRead::new(
                compared.read,
                Difference::RefusedWrite,
                Standing::Doubtful,
            ));
        }
        let seen = held.difference(fresh, &statement);
        let is_query = fresh.is_query || held.is_query || seen == Some(Difference::Error);
        let only_asks_position =
            statement.position_use >= Some(PositionUse::Asks) && !statement.has_word(&["where"]);
        if !is_query || only_asks_position {
            return;
        }

        if statement.is_from_application {
            findings.admit(&mut compared.read);
            self.note_overlaps(&compared, findings);
        }
        let read = &compared.read;
        let mut case = open_case(&compared, seen, log);
        findings.reads_while_behind += u64::from(statement.is_from_application && case.is_some());
        let doubt = case
            .take_if(|_| statement.reads_server_state())
            .map(|_| Reason::ServerState);
        if self.answer == Answer::Stale {
            let seen_case = if seen.is_some() { case.as_mut() } else { None };
            self.note_attempt(&compared, seen_case, log);
        }
        // The two standbys have already shown both sides of a single held commit.
        let has_states_between = |case: &Case| {
            let view = compared.view;
            case.trial.states.len() > 2 || log.state_at(view.held) > log.state_at(view.granted)
        };
        if let Some(case) = case.filter(|case| seen.is_some() || has_states_between(case)) {
            self.submit(case, log, findings);
        } else {
            findings.settle(read, doubt);
        }
    }

    fn note_attempt(&mut self, compared: &ComparedRead, stale: Option<&mut Case>, log: &LogState) {
        let Read {
            execution, mark, ..
        } = &compared.read;
        let Some(case) = stale else {
            return self.attempts.on_fresh_answer(mark.clone(), execution);
        };
        let names = execution.statement.names();
        let missed = log.commits_to(case.startup.database(), case.commits.clone());
        let awaited = missed
            .iter()
            .rfind(|commit| commit.writes_any(&names))
            .map(|commit| commit.end);
        case.reaction =
            Some(
                self.attempts
                    .on_stale_answer(mark.clone(), execution, &compared.held, awaited),
            );
    }

    pub(super) fn on_open_transaction(
        &mut self,
        session: u64,
        startup: &Arc<Startup>,
        write_count: usize,
    ) {
        let open = self
            .transactions
            .entry(session)
            .or_insert_with(|| OpenTransaction {
                startup: Arc::clone(startup),
                write_count,
                reads: Vec::new(),
            });
        open.write_count = write_count;
    }

    fn note_overlaps(&mut self, compared: &ComparedRead, findings: &mut Findings) {
        let ComparedRead { read, startup, .. } = compared;
        for open in self.transactions.values_mut() {
            if open.startup.database() != startup.database()
                || read.execution.statement.reads_server_state()
            {
                continue;
            }
            findings.add_question(read);
            if open.reads.len() == MAX_READS_PER_TRANSACTION {
                findings.settle(read, Some(Reason::Limit));
                continue;
            }
            open.reads.push(OverlappingRead {
                read: read.clone(),
                startup: Arc::clone(startup),
                writes_before: open.write_count,
            });
        }
    }

    /// Opens a case for each read during the session's transaction. A transaction without a commit
    /// leaves no state to repeat them at.
    pub(super) fn on_transaction_end(
        &mut self,
        session: u64,
        commit: Option<&Commit>,
        log: &LogState,
        findings: &mut Findings,
    ) {
        let Some(open) = self.transactions.remove(&session) else {
            return;
        };
        for overlap in open.reads {
            let Some(commit) = commit else {
                findings.settle(&overlap.read, Some(Reason::RolledBack));
                continue;
            };
            match overlap.to_case(commit) {
                Some(case) => self.submit(case, log, findings),
                None => findings.settle(&overlap.read, None),
            }
        }
    }

    fn submit(&mut self, mut case: Case, log: &LogState, findings: &mut Findings) {
        let statement = &case.read.execution.statement;
        let has_effect = statement.takes_advisory_lock || statement.has_word(&UNREPEATED_FUNCTIONS);
        if has_effect || !case.read.is_repeatable() {
            self.close(case, log, findings);
        } else if self.waiting_bytes > MAX_WAITING_BYTES {
            case.trial.doubt = Some(Reason::Limit);
            self.close(case, log, findings);
        } else {
            self.waiting_bytes += CASE_BYTES + case.read.execution.size();
            let first = case.trial.states.first().copied().unwrap_or_default();
            self.waiting.entry(first).or_default().push(case);
        }
    }

    /// Returns the waiting cases that begin before `state`.
    pub(super) fn take_cases_before(&mut self, state: u64) -> Vec<Case> {
        let later = self.waiting.split_off(&state);
        let cases: Vec<Case> = mem::replace(&mut self.waiting, later)
            .into_values()
            .flatten()
            .collect();
        for case in &cases {
            self.waiting_bytes -= CASE_BYTES + case.read.execution.size();
        }
        cases
    }

    /// Puts the conclusion of a case into the findings.
    pub(super) fn close(&mut self, mut case: Case, log: &LogState, findings: &mut Findings) {
        let stale = match case.conclude(log) {
            Conclusion::Stale(stale) => stale,
            Conclusion::NotJudged(reason) => return findings.settle(&case.read, Some(reason)),
            Conclusion::Fresh => return findings.settle(&case.read, None),
        };
        // A query that looked like a driver's has turned out to read the application's rows.
        if case.read.number.is_none() {
            findings.admit(&mut case.read);
            findings.reads_while_behind += 1;
        }
        findings.settle(&case.read, None);
        if let Some(reaction) = case.reaction {
            return self.attempts.defer(stale, reaction, findings);
        }
        if self.answer == Answer::Stale && matches!(case.question, Question::Lag { .. }) {
            findings.warn(Warning::EarlyReplay);
        }
        findings.add(stale);
    }
}

/// Returns `None` if a replica must have had each commit to the read's database.
fn open_case(compared: &ComparedRead, seen: Option<Difference>, log: &LogState) -> Option<Case> {
    let ComparedRead {
        read,
        startup,
        view,
        ..
    } = compared;
    // An old snapshot counts only if it has shown itself, because most transactions keep none.
    let oldest = if seen.is_some() {
        view.oldest.min(view.granted)
    } else {
        view.granted
    };
    let missed = log.commits_to(
        startup.database(),
        log.state_at(oldest) + 1..=view.commit_count,
    );
    let commits = missed.first()?.number..=missed.last()?.number;

    let names = read.execution.statement.names();
    let numbers: Vec<u64> = missed.iter().map(|commit| commit.number).collect();
    let trial = Trial::around(&numbers, |number| {
        log.commit(number)
            .is_some_and(|commit| commit.writes_any(&names))
    });
    Some(Case {
        read: read.clone(),
        startup: Arc::clone(startup),
        question: Question::Lag {
            fresh: compared.fresh.clone(),
            seen,
        },
        commits,
        trial,
        is_noisy: false,
        reaction: None,
    })
}

impl OverlappingRead {
    /// Returns `None` if the transaction wrote to the read's tables only after the read.
    fn to_case(&self, commit: &Commit) -> Option<Case> {
        let statement = &self.read.execution.statement;
        let names = statement.names();
        let writes = &commit.transaction.statements;
        let (before, after) = writes.split_at(self.writes_before.min(writes.len()));
        let is_related = |write: &Execution| write.statement.writes_any(&names);
        if !after.is_empty() && !before.iter().any(is_related) {
            return None;
        }

        // Only the places can show that the reader is the writer, and not a concurrent request.
        let tags = statement.tags();
        let is_own = before
            .iter()
            .map(|write| write.statement.tags())
            .any(|writer| {
                tags.test_line.is_some()
                    && writer.test_line.is_some()
                    && tags.may_share_call_with(writer)
            });
        let standing = if is_own && !after.iter().any(is_related) {
            Standing::Race
        } else {
            Standing::Doubtful
        };
        Some(Case {
            read: self.read.clone(),
            startup: Arc::clone(&self.startup),
            question: Question::Overlap(standing),
            commits: commit.number..=commit.number,
            trial: Trial::around(&[commit.number], |_| true),
            is_noisy: false,
            reaction: None,
        })
    }
}
