//! Recognises an application that deals with lag: it asks the primary after a miss, retries, or
//! waits for a position.

use std::{
    collections::{BTreeMap, VecDeque},
    sync::{Arc, Mutex},
    time::Duration,
};

use tokio::time::Instant;

use super::gate::Lsn;
use crate::{
    findings::{Findings, StaleRead, Standing},
    report::Handling,
    requests::Execution,
    results::ResultSummary,
    runtime::{lock, now},
};

/// The replica catches up after this many stale answers to one question, so that a loop ends, and
/// "twice, then the primary" still takes its fallback.
const STALE_ATTEMPTS: u32 = 2;
const MAX_OPEN_READS: usize = 1_000;
/// A client that has asked for the replica's position for this long may be unable to go on.
pub(super) const PATIENCE: Duration = Duration::from_secs(1);

/// How the application has dealt with a stale answer so far.
pub(super) type Reaction = Arc<Mutex<Option<Handling>>>;
type Mark = Option<Arc<str>>;

/// The stale answers to one statement with the same values, for the same functions.
#[derive(Debug)]
struct Series {
    execution: Execution,
    answer: ResultSummary,
    count: u32,
    /// The end of the last held commit that names a table of the read.
    awaited: Option<Lsn>,
    reaction: Reaction,
}

impl Series {
    fn is_continued_by(&self, execution: &Execution) -> bool {
        let own = self.execution.statement.tags();
        let other = execution.statement.tags();
        own.functions().eq(other.functions()) && own.may_share_call_with(other)
    }

    fn is_open(&self) -> bool {
        lock(&self.reaction).is_none()
    }
}

/// The stale answers that the application has received and may still react to.
#[derive(Debug, Default)]
pub(super) struct Attempts {
    series: BTreeMap<(Mark, u64), Series>,
    /// The confirmed stale reads that wait for a reaction before they go into the report.
    unsettled: VecDeque<(StaleRead, Reaction)>,
}

impl Attempts {
    fn series_of(&self, mark: Mark, execution: &Execution) -> Option<&Series> {
        if self.series.is_empty() {
            return None;
        }
        self.series.get(&(mark, execution.identity()))
    }

    pub(super) fn on_stale_answer(
        &mut self,
        mark: Mark,
        execution: &Execution,
        answer: &ResultSummary,
        awaited: Option<Lsn>,
    ) -> Reaction {
        let key = (mark, execution.identity());
        if let Some(series) = self.series.get_mut(&key)
            && series.is_open()
            && series.is_continued_by(execution)
        {
            // An answer that changes by itself, as a clock does, needs no help.
            if awaited.is_some()
                || series
                    .answer
                    .difference(answer, &execution.statement)
                    .is_none()
            {
                series.count += 1;
            }
            return Arc::clone(&series.reaction);
        }
        if self.series.len() >= MAX_OPEN_READS {
            self.forget_all();
        }
        let reaction = Reaction::default();
        let series = Series {
            execution: execution.clone(),
            answer: answer.clone(),
            count: 1,
            awaited,
            reaction: Arc::clone(&reaction),
        };
        self.series.insert(key, series);
        reaction
    }

    /// If `execution` is the retry that should succeed, returns the position that it then proves.
    pub(super) fn last_retry(
        &self,
        mark: Mark,
        execution: &Execution,
        end_of_log: Lsn,
    ) -> Option<Lsn> {
        let series = self.series_of(mark, execution)?;
        let is_loop = series.execution.statement.tags().frames == execution.statement.tags().frames;
        let is_due = series.is_open() && series.count >= STALE_ATTEMPTS;
        (is_loop && is_due && series.is_continued_by(execution))
            .then(|| series.awaited.unwrap_or(end_of_log))
    }

    pub(super) fn on_fresh_answer(&mut self, mark: Mark, execution: &Execution) {
        let series = self.series_of(mark.clone(), execution);
        let Some(series) = series.filter(|series| series.is_continued_by(execution)) else {
            return;
        };
        let tags = execution.statement.tags();
        let is_same_line = !tags.frames.is_empty() && series.execution.statement.tags() == tags;
        let reaction = *lock(&series.reaction);
        match reaction {
            None => *lock(&series.reaction) = Some(Handling::Retried),
            // A loop that goes on after the fresh answer was not waiting for it.
            Some(Handling::Retried) if is_same_line => {
                *lock(&series.reaction) = None;
                self.series.remove(&(mark, execution.identity()));
            }
            Some(_) => {}
        }
    }

    pub(super) fn on_read_at_primary(&self, mark: Mark, execution: &Execution) {
        if let Some(series) = self.series_of(mark, execution)
            && series
                .execution
                .statement
                .tags()
                .may_share_call_with(execution.statement.tags())
        {
            lock(&series.reaction).get_or_insert(Handling::AskedPrimary);
        }
    }

    /// A write may have used an old value, so nothing after it counts as a reaction.
    pub(super) fn on_write(&mut self, mark: Option<&Arc<str>>) {
        self.series.retain(|(other, _), _| other.as_ref() != mark);
    }

    pub(super) fn forget_all(&mut self) {
        self.series.clear();
    }

    pub(super) fn defer(&mut self, stale: StaleRead, reaction: Reaction, findings: &mut Findings) {
        self.unsettled.push_back((stale, reaction));
        self.settle(MAX_OPEN_READS, findings);
    }

    /// Moves all stale reads into the report, except for the newest `kept`.
    pub(super) fn settle(&mut self, kept: usize, findings: &mut Findings) {
        let count = self.unsettled.len().saturating_sub(kept);
        for (mut stale, reaction) in self.unsettled.drain(..count) {
            if let Some(handling) = *lock(&reaction) {
                stale.standing = Standing::Handled(handling);
            }
            findings.add(stale);
        }
    }
}

/// Who asks for the replica's position.
#[derive(Debug, Clone, Copy)]
pub(super) enum Asker {
    Unknown,
    /// A client that waits for the position that was taken.
    Waiting,
    /// A client whose wait ends at once, because a change of the schema has moved the replica.
    Satisfied,
    /// A client that keeps asking without a fixed goal. It must not hang, but it proves nothing.
    Monitor,
}

/// Tells a client that waits for the replica from one that only measures its lag. The first takes a
/// position at the primary and then keeps asking. The second takes none, or one for each question.
#[derive(Debug, Default)]
pub(super) struct PositionQuestions {
    /// The end of the last commit before the primary's position was last taken.
    pub(super) awaited: Option<Lsn>,
    /// By how many the questions outnumber the positions that were taken.
    surplus: u32,
    standstill: Option<Standstill>,
    /// The position to which the replica has moved only because a monitor kept asking.
    pub(super) moved_for_monitor: Option<Lsn>,
}

/// The replica's position at the last question, and when it was first reported.
#[derive(Debug, Clone, Copy)]
struct Standstill {
    position: Lsn,
    since: Instant,
}

impl PositionQuestions {
    pub(super) fn on_position_taken(&mut self, last_commit: Lsn) {
        let previous = self.awaited.replace(last_commit);
        if previous.is_none() {
            self.surplus = 0;
        }
        if previous != Some(last_commit) {
            self.standstill = None;
        }
        self.surplus = self.surplus.saturating_sub(1);
    }

    /// Notes a question to the replica, which is at `position`, and says who seems to be asking.
    pub(super) fn on_question(&mut self, position: Lsn) -> Asker {
        self.surplus = self.surplus.saturating_add(1);
        self.standstill
            .take_if(|standstill| standstill.position != position);
        let standstill = self.standstill.get_or_insert(Standstill {
            position,
            since: now(),
        });
        let is_overdue = now() - standstill.since > PATIENCE;
        let keeps_asking = self.surplus > STALE_ATTEMPTS || (is_overdue && self.surplus > 1);
        let has_moved_for_monitor = self.moved_for_monitor == Some(position);
        match self.awaited {
            Some(_) if keeps_asking => Asker::Waiting,
            _ if is_overdue => Asker::Monitor,
            Some(awaited) if awaited <= position && !has_moved_for_monitor => Asker::Satisfied,
            _ => Asker::Unknown,
        }
    }
}
