//! The evidence on one read at the replica, and what follows from it.

use std::{ops::RangeInclusive, sync::Arc};

use super::{
    handling::Reaction,
    log::{Commit, LogState},
};
use crate::{
    findings::{StaleRead, Standing, Suspect},
    repetition::{Read, Trial},
    report::Reason,
    results::{Difference, ResultSummary},
    wire::Startup,
};

/// The most later commits that are taken to have run beside a commit.
const MAX_CONCURRENT_COMMITS: u64 = 8;

#[derive(Debug)]
pub(super) struct Case {
    pub(super) read: Read,
    pub(super) startup: Arc<Startup>,
    pub(super) question: Question,
    /// The commits that the read may have missed.
    pub(super) commits: RangeInclusive<u64>,
    pub(super) trial: Trial,
    /// Whether the answer differs between transactions that see the same data.
    pub(super) is_noisy: bool,
    /// Only a stale answer that the application has received can have a reaction.
    pub(super) reaction: Option<Reaction>,
}

#[derive(Debug)]
pub(super) enum Question {
    /// Does the read need an earlier commit?
    Lag {
        fresh: ResultSummary,
        /// How the held standby's answer differed from the fresh one.
        seen: Option<Difference>,
    },
    /// Does it need a write of a transaction that was open at the time?
    Overlap(Standing),
}

#[derive(Debug)]
pub(super) enum Conclusion {
    Fresh,
    Stale(StaleRead),
    NotJudged(Reason),
}

impl Case {
    /// Returns true if two answers differ, although no commit has changed the repeated answer.
    pub(super) fn is_unexplained(&self) -> bool {
        self.trial.changes.is_empty() && self.disagreement().is_some()
    }

    /// Returns how the held standby's answer, or else the repeated one, differs from the fresh one.
    /// Both standbys can read the same time from their clocks, so that only the repetition differs.
    fn disagreement(&self) -> Option<Difference> {
        let Question::Lag { fresh, seen } = &self.question else {
            return None;
        };
        seen.or_else(|| {
            let repeated = self.trial.answer_at(*self.commits.end())?;
            repeated.difference(fresh, &self.read.execution.statement)
        })
    }

    pub(super) fn conclude(&self, log: &LogState) -> Conclusion {
        let statement = &self.read.execution.statement;
        let doubt = self.trial.doubt;
        let repeated = self.trial.answer_at(*self.commits.end());
        let mut causes: Vec<_> = self
            .trial
            .changes
            .iter()
            .map(|change| change.commits.clone())
            .collect();
        let not_judged = Conclusion::NotJudged(doubt.unwrap_or(Reason::NotRepeated));
        let fresh_unless_in_doubt = doubt.map_or(Conclusion::Fresh, Conclusion::NotJudged);

        let (fresh, seen) = match &self.question {
            Question::Lag { fresh, seen } => (fresh, *seen),
            Question::Overlap(_) if repeated.is_none() => return not_judged,
            Question::Overlap(_) if causes.is_empty() => return fresh_unless_in_doubt,
            Question::Overlap(standing) => {
                let stale = self.stale_read(Difference::UncommittedWrite, &causes, log);
                return Conclusion::Stale(StaleRead {
                    standing: *standing,
                    gap: None,
                    ..stale
                });
            }
        };
        let has_same_rows = matches!(
            self.disagreement(),
            Some(Difference::OldValues | Difference::OldOrder)
        );
        let is_only_noise = self.is_noisy
            && causes.is_empty()
            && has_same_rows
            && repeated.is_some_and(|answer| answer.rows == fresh.rows);
        if is_only_noise {
            return fresh_unless_in_doubt;
        }

        let Some(seen) = seen else {
            // The repetitions count only if they end with the answer that the application got.
            if repeated.is_none_or(|answer| answer.difference(fresh, statement).is_some()) {
                return not_judged;
            }
            let Some(last) = self.trial.changes.last() else {
                return fresh_unless_in_doubt;
            };
            causes.reverse();
            return Conclusion::Stale(self.stale_read(last.difference, &causes, log));
        };

        if causes.is_empty() && seen != Difference::Error {
            let varies_with_time = has_same_rows && statement.names_clock();
            if self.is_noisy || statement.names_random_function() || varies_with_time {
                return Conclusion::NotJudged(Reason::VaryingAnswer);
            }
        }
        if causes.is_empty() {
            causes.push(self.commits.clone());
        }
        Conclusion::Stale(self.stale_read(seen, &causes, log))
    }

    fn stale_read(
        &self,
        difference: Difference,
        causes: &[RangeInclusive<u64>],
        log: &LogState,
    ) -> StaleRead {
        let mut stale = StaleRead::new(self.read.clone(), difference, Standing::Race);
        stale.is_within_mark = false;
        for cause in causes {
            if let Some((commit, suspect)) = self.blame(cause, difference, log) {
                let gap = self.read.execution.sent_at - commit.at;
                stale.gap = Some(stale.gap.map_or(gap, |shortest| shortest.min(gap)));
                stale.is_within_mark |= commit.origin.mark == self.read.mark;
                stale.suspects.push(suspect);
            }
        }
        stale
    }

    /// Returns the write in the commits with these numbers that has most likely changed the answer.
    fn blame<'a>(
        &self,
        numbers: &RangeInclusive<u64>,
        difference: Difference,
        log: &'a LogState,
    ) -> Option<(&'a Commit, Suspect)> {
        let mut last = *numbers.end();
        while last < numbers.end() + MAX_CONCURRENT_COMMITS
            && log.commit(last).is_some_and(|commit| !commit.is_alone)
        {
            last += 1;
        }
        let commits = log.commits_to(self.startup.database(), *numbers.start()..=last);
        let writes: Vec<_> = commits
            .iter()
            .flat_map(|commit| &commit.transaction.statements)
            .collect();
        let mut suspect = Suspect::among(&writes, &self.read.execution, difference)?;
        suspect.is_guess |= last > *numbers.end() || log.commit(*numbers.start()).is_none();
        if !suspect
            .write
            .statement
            .writes_any(&self.read.execution.statement.names())
        {
            suspect.is_guess |= commits.iter().any(|commit| commit.transaction.has_query);
        }
        let has_write = |commit: &&Commit| {
            let mut writes = commit.transaction.statements.iter();
            writes.any(|write| Arc::ptr_eq(&write.statement, &suspect.write.statement))
        };
        Some((commits.into_iter().rfind(has_write)?, suspect))
    }
}
