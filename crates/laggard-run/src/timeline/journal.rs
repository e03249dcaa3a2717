//! The journal has the newest records of a run, up to the playhead. A keyframe keeps the last of them; after a seek
//! the timeline derives the rest again.
//!
//! ```text
//!   ████ │ ████ │ ████ │ … │ ██░░    records are written straight into the newest page; when it is full, the oldest
//!                                    is emptied and written next. A page makes its facts when somebody reads them
//! ```

use std::{
    collections::VecDeque,
    fmt,
    sync::{Arc, OnceLock},
};

use laggard_sim::{Fact, Prefetch, RunPosition, StepRecord, data::KeyState};

#[derive(Debug, Clone, Default)]
pub struct FactJournal {
    /// The full pages, oldest first. Clones share them.
    pages: VecDeque<Arc<JournalPage>>,
    newest: JournalPage,
    /// Every fact from there on is here.
    complete_since: RunPosition,
}

/// The records of whole steps.
#[derive(Clone, Default)]
struct JournalPage {
    records: Vec<StepRecord>,
    fact_count: usize,
    facts: OnceLock<Vec<Fact>>,
}

/// A page with this many facts is full.
const PAGE_SIZE: usize = 256;
const MAX_PAGES: usize = 192;

impl JournalPage {
    fn facts(&self) -> &[Fact] {
        self.facts.get_or_init(|| {
            let mut facts = Vec::with_capacity(self.fact_count);
            self.records
                .iter()
                .for_each(|record| record.push_facts(&mut facts));
            facts
        })
    }

    /// Keeps the first records.
    fn truncate(&mut self, records: usize) {
        self.records.truncate(records);
        self.facts.take();
        self.fact_count = if records == 0 { 0 } else { self.facts().len() };
    }

    /// True if none of its records comes after `step`.
    fn ends_by(&self, step: u64) -> bool {
        self.records
            .last()
            .is_none_or(|last| last.at().step <= step)
    }

    fn begins_by(&self, step: u64) -> bool {
        self.records
            .first()
            .is_some_and(|first| first.at().step <= step)
    }
}

impl fmt::Debug for JournalPage {
    /// Prints the same before and after the first look.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.records.fmt(f)
    }
}

impl FactJournal {
    /// The records of the newest page; the next step appends its own.
    #[inline]
    pub(super) fn page(&mut self) -> &mut Vec<StepRecord> {
        if self.newest.fact_count >= PAGE_SIZE {
            self.start_page();
        }
        &mut self.newest.records
    }

    #[inline(never)]
    fn start_page(&mut self) {
        let length = self.newest.records.len();
        self.pages
            .push_back(Arc::new(std::mem::take(&mut self.newest)));
        if self.pages.len() == MAX_PAGES {
            self.newest = self
                .pages
                .pop_front()
                .and_then(Arc::into_inner)
                .unwrap_or_default();
            for record in &self.newest.records {
                if let StepRecord::Read(_, KeyState::One(version))
                | StepRecord::Write(_, version, _) = record
                {
                    version.prefetch();
                }
            }
            self.newest.truncate(0);
            self.complete_since = self.pages[0].records[0].at();
        }
        self.newest
            .records
            .reserve_exact(length.next_multiple_of(32));
    }

    /// A step has appended its records from the index `start` on. `observe` follows them, and returns the number of facts.
    #[expect(
        clippy::inline_always,
        reason = "most steps are hardly longer than a call"
    )]
    #[inline(always)]
    pub(super) fn end_step(&mut self, start: usize, observe: impl FnOnce(&[StepRecord]) -> usize) {
        let JournalPage {
            records,
            fact_count,
            facts,
        } = &mut self.newest;
        *fact_count += observe(&records[start..]);
        if let Some(facts) = facts.get_mut() {
            records[start..]
                .iter()
                .for_each(|record| record.push_facts(facts));
        }
    }

    /// Visits the facts after `step`, oldest first.
    #[inline]
    pub fn visit_after(&self, step: u64, mut visit: impl FnMut(&Fact)) {
        let is_new = |record: &&StepRecord| record.at().step > step;
        let records = &self.newest.records;
        let (old, new) =
            records.split_at(records.len() - records.iter().rev().take_while(is_new).count());
        if old.is_empty() {
            let pages = self
                .pages
                .range(self.pages.partition_point(|page| page.ends_by(step))..);
            pages
                .flat_map(|page| &page.records)
                .filter(is_new)
                .for_each(|record| record.visit_facts(&mut visit));
        }
        for record in new {
            record.visit_facts(&mut visit);
        }
    }

    fn all_pages(&self) -> impl DoubleEndedIterator<Item = &JournalPage> {
        self.pages.iter().map(|page| &**page).chain([&self.newest])
    }

    /// The number of facts.
    pub fn len(&self) -> usize {
        self.all_pages().map(|page| page.fact_count).sum()
    }

    pub fn is_empty(&self) -> bool {
        self.pages.is_empty() && self.newest.records.is_empty()
    }

    /// The window's facts, oldest first.
    pub fn facts(&self) -> impl DoubleEndedIterator<Item = &Fact> {
        self.all_pages().flat_map(JournalPage::facts)
    }

    /// As [`Self::facts`], but quicker. It may leave out the facts of operations and messages that met no obstacle.
    pub fn unusual_facts(&self) -> impl DoubleEndedIterator<Item = &Fact> {
        let records = self.all_pages().flat_map(|page| &page.records);
        records.filter_map(|record| {
            if let StepRecord::Fact(fact) = record {
                Some(fact)
            } else {
                None
            }
        })
    }

    /// The position from which on no fact is missing.
    pub fn complete_since(&self) -> RunPosition {
        self.complete_since
    }

    /// Forgets everything after `step`.
    pub fn truncate_after(&mut self, step: u64) {
        if !self.newest.begins_by(step) {
            self.pages.retain(|page| page.begins_by(step));
            self.newest = self
                .pages
                .pop_back()
                .map(Arc::unwrap_or_clone)
                .unwrap_or_default();
        }
        self.newest.truncate(
            self.newest
                .records
                .partition_point(|record| record.at().step <= step),
        );
    }

    /// An empty journal whose facts come after `from`.
    pub(super) fn starting_at(from: RunPosition) -> Self {
        let newest = JournalPage {
            records: Vec::with_capacity(PAGE_SIZE),
            ..JournalPage::default()
        };
        Self {
            pages: VecDeque::new(),
            newest,
            complete_since: from,
        }
    }

    /// A copy without the pages that end before `step`.
    pub(super) fn since_step(&self, step: u64) -> Self {
        let first = self
            .pages
            .partition_point(|page| page.begins_by(step))
            .saturating_sub(1);
        let complete_since = if first == 0 {
            self.complete_since
        } else {
            self.pages[first].records[0].at()
        };
        Self {
            pages: self.pages.range(first..).cloned().collect(),
            newest: self.newest.clone(),
            complete_since,
        }
    }
}
