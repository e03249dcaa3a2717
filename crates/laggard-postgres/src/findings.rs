//! Collects what the experiments have shown, and groups it for the report.

use std::{cmp::Reverse, collections::BTreeMap, hash::Hasher as _, mem, time::Duration};

use fnv::FnvHasher;

use crate::{
    error::ServerError,
    options::Answer,
    repetition::Read,
    report::{
        AcceptList, Design, Handling, MissedWrite, Need, NotJudged, PrimaryRead, Race, RaceVerdict,
        Reason, Report, Warning,
    },
    requests::Execution,
    results::Difference,
    session_state::MAX_WRITES,
    sql::Frame,
};

/// The most entries of one list. A report that would need more is incomplete.
const MAX_ENTRIES: usize = 5_000;
const MAX_WRITES_PER_RACE: usize = 10;
const MAX_MARKS_PER_RACE: usize = 100;

/// The write that a stale read has missed, or has most likely missed.
#[derive(Debug, Clone)]
pub(crate) struct Suspect {
    pub(crate) write: Execution,
    pub(crate) is_guess: bool,
}

impl Suspect {
    /// Picks one of `writes`, which come oldest first. It is certain if they are all alike.
    pub(crate) fn among(
        writes: &[&Execution],
        read: &Execution,
        difference: Difference,
    ) -> Option<Self> {
        let names = read.statement.names();
        // A row that is missing was more likely inserted than updated.
        let likely_verb = match difference {
            Difference::MissingRows => "insert",
            Difference::DeletedRows => "delete",
            _ => "update",
        };
        let write = *writes.iter().max_by_key(|write| {
            let is_related = write.statement.writes_any(&names);
            let has_likely_verb = is_related && write.statement.begins_with(&[likely_verb]);
            (
                is_related,
                has_likely_verb,
                !write.statement.written_tables().is_empty(),
            )
        })?;
        let shape = write.statement.shape();
        let is_alike = |other: &&Execution| {
            other.statement.tags() == write.statement.tags() && other.statement.shape() == shape
        };
        let is_guess = writes.len() >= MAX_WRITES || !writes.iter().all(is_alike);
        Some(Self {
            write: write.clone(),
            is_guess,
        })
    }
}

/// The list of the report to which a stale read belongs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Standing {
    Race,
    /// It may be a fault, but the run cannot show that.
    Doubtful,
    Handled(Handling),
}

/// A read whose answer lag can change.
#[derive(Debug)]
pub(crate) struct StaleRead {
    pub(crate) read: Read,
    pub(crate) difference: Difference,
    pub(crate) standing: Standing,
    /// A write for each commit that changes the answer, the decisive one first.
    pub(crate) suspects: Vec<Suspect>,
    /// The time from the missed commit to the read.
    pub(crate) gap: Option<Duration>,
    /// Whether the missed write belongs to the same test or request.
    pub(crate) is_within_mark: bool,
}

impl StaleRead {
    pub(crate) fn new(read: Read, difference: Difference, standing: Standing) -> Self {
        Self {
            read,
            difference,
            standing,
            suspects: Vec::new(),
            gap: None,
            is_within_mark: true,
        }
    }

    /// An update moves its row, which changes the order of rows that are equal under `ORDER BY`.
    fn may_be_tie(&self) -> bool {
        if self.difference != Difference::OldOrder {
            return false;
        }
        let columns = self
            .read
            .execution
            .statement
            .sort_columns()
            .unwrap_or_default();
        self.suspects
            .iter()
            .all(|suspect| suspect.write.statement.updates_none_of(&columns))
    }

    /// Identifies one use of a statement. Without a place, the missed write tells the uses apart.
    fn fingerprint(&self) -> String {
        let stand_in = || Some(self.suspects.first()?.write.statement.shape());
        fingerprint(&self.read, self.difference.to_string(), stand_in)
    }
}

/// Hashes a statement, what happened to it, and its functions, or `stand_in` if it has no place.
fn fingerprint(read: &Read, event: String, stand_in: impl Fn() -> Option<String>) -> String {
    let statement = &read.execution.statement;
    let mut parts = vec![statement.shape(), event];
    parts.extend(statement.tags().functions().flatten().map(str::to_owned));
    if statement.tags().frames.is_empty() {
        parts.extend(stand_in());
    }
    let mut hasher = FnvHasher::default();
    hasher.write(parts.join("\n").as_bytes());
    let hash = hasher.finish();
    format!("{:012x}", (hash ^ hash >> 48) & 0xffff_ffff_ffff)
}

/// A read at the replica that is neither judged nor listed as not judged yet.
#[derive(Debug)]
struct OpenRead {
    read: Read,
    /// The number of experiments that have not ended.
    questions: usize,
    doubt: Option<Reason>,
}

#[derive(Debug, Default)]
pub(crate) struct Findings {
    keeps_values: bool,
    /// The number of reads that the application has sent to its replica.
    pub(crate) reads: u64,
    pub(crate) reads_while_behind: u64,
    reads_judged: u64,
    /// A read stays here until it is settled, so the report can list any that never was.
    open_reads: BTreeMap<u64, OpenRead>,
    pub(crate) commits: u64,
    pub(crate) transactions_without_unit: u64,
    entries: BTreeMap<(Standing, String), Race>,
    /// The reads at the primary, by their line or else by their shape.
    primary_reads: BTreeMap<String, PrimaryRead>,
    not_judged: BTreeMap<(Reason, String), NotJudged>,
    warnings: BTreeMap<Warning, u64>,
    /// The first of our own queries that has failed.
    failure: Option<String>,
}

impl Findings {
    pub(crate) fn new(keeps_values: bool) -> Self {
        Self {
            keeps_values,
            ..Self::default()
        }
    }

    pub(crate) fn note_failure(&mut self, error: &ServerError) {
        self.failure.get_or_insert_with(|| error.to_string());
    }

    pub(crate) fn warn(&mut self, warning: Warning) {
        *self.warnings.entry(warning).or_default() += 1;
    }

    /// Counts a read at the replica, and opens the question whether lag can change its answer.
    pub(crate) fn admit(&mut self, read: &mut Read) {
        self.reads += 1;
        read.number = Some(self.reads);
        let open = OpenRead {
            read: read.clone(),
            questions: 1,
            doubt: None,
        };
        self.open_reads.insert(self.reads, open);
    }

    fn open_read(&mut self, read: &Read) -> Option<&mut OpenRead> {
        self.open_reads.get_mut(&read.number?)
    }

    /// Opens a further question about a read, which must be settled too.
    pub(crate) fn add_question(&mut self, read: &Read) {
        if let Some(open) = self.open_read(read) {
            open.questions += 1;
        }
    }

    /// Closes one question about a read. The read is judged if none has left a `doubt`.
    pub(crate) fn settle(&mut self, read: &Read, doubt: Option<Reason>) {
        let Some(open) = self.open_read(read) else {
            return;
        };
        open.doubt = open.doubt.or(doubt);
        open.questions -= 1;
        if open.questions > 0 {
            return;
        }
        match open.doubt {
            Some(reason) => self.list_as_not_judged(read, reason),
            None => self.reads_judged += 1,
        }
        self.open_reads.remove(&read.number.unwrap_or_default());
    }

    fn list_as_not_judged(&mut self, read: &Read, reason: Reason) {
        let mut key = (reason, fingerprint(read, format!("{reason:?}"), || None));
        if self.not_judged.len() >= MAX_ENTRIES && !self.not_judged.contains_key(&key) {
            // The read joins another entry of its reason, so that the counts still add up.
            let mut known = self.not_judged.range((reason, String::new())..);
            if let Some((other, _)) = known.next().filter(|(other, _)| other.0 == reason) {
                key = other.clone();
            }
            if reason != Reason::TestCode {
                self.warn(Warning::TooManyEntries);
            }
        }
        let statement = &read.execution.statement;
        let entry = self
            .not_judged
            .entry(key)
            .or_insert_with_key(|(_, fingerprint)| NotJudged {
                fingerprint: fingerprint.clone(),
                reason,
                count: 0,
                read: statement.shape(),
                place: statement.tags().frames.clone(),
                marks: Vec::new(),
                is_accepted: false,
            });
        entry.count += 1;
        add_mark(&mut entry.marks, read);
    }

    pub(crate) fn add(&mut self, mut stale: StaleRead) {
        if stale.standing == Standing::Race && stale.may_be_tie() {
            stale.standing = Standing::Doubtful;
        }
        let fingerprint = stale.fingerprint();
        let key = (stale.standing, fingerprint.clone());
        if self.entries.len() >= MAX_ENTRIES && !self.entries.contains_key(&key) {
            return self.warn(Warning::TooManyEntries);
        }
        let read = &stale.read.execution;
        let race = self.entries.entry(key).or_insert_with(|| {
            let mut race = Race::new(fingerprint, read.statement.shape(), stale.difference);
            race.place.clone_from(&read.statement.tags().frames);
            race.example = self.keeps_values.then(|| read.with_values());
            race
        });

        race.count += 1;
        race.count_within_one_mark += u64::from(stale.is_within_mark);
        race.shortest_gap = race.shortest_gap.into_iter().chain(stale.gap).min();
        add_mark(&mut race.marks, &stale.read);
        for suspect in &stale.suspects {
            add_write(&mut race.missed, suspect, self.keeps_values);
        }
    }

    /// Notes what a read at the primary would need from a replica.
    pub(crate) fn add_primary_read(
        &mut self,
        read: &Execution,
        need: Need,
        suspect: Option<&Suspect>,
    ) {
        let place = Frame::nearest_in_project(&read.statement.tags().frames);
        let key = place.map_or_else(|| read.statement.shape(), Frame::to_string);
        if self.primary_reads.len() >= MAX_ENTRIES && !self.primary_reads.contains_key(&key) {
            return self.warn(Warning::TooManyEntries);
        }
        let entry = self.primary_reads.entry(key).or_default();
        if entry.count == 0 || need > entry.needs {
            *entry = PrimaryRead {
                place: place.cloned(),
                read: read.statement.shape(),
                needs: need,
                count: entry.count,
                ..PrimaryRead::default()
            };
        }
        entry.count += 1;
        if need == entry.needs
            && let Some(suspect) = suspect
        {
            entry.stale_count += 1;
            add_write(&mut entry.missed, suspect, self.keeps_values);
        }
    }

    /// Moves all entries into a report.
    pub(crate) fn take_report(
        &mut self,
        design: Design,
        answer: Answer,
        accepted: &AcceptList,
    ) -> Report {
        for open in mem::take(&mut self.open_reads).into_values() {
            self.list_as_not_judged(&open.read, open.doubt.unwrap_or(Reason::Unfinished));
        }
        for entry in self.not_judged.values_mut() {
            entry.is_accepted = accepted.contains(&entry.fingerprint);
        }
        let failure = self
            .failure
            .iter()
            .map(|text| format!("Some reads could not be judged: {text}."));
        let warnings = self
            .warnings
            .iter()
            .map(|(warning, count)| warning.text(*count));
        let mut report = Report {
            verdict: RaceVerdict::Races,
            design,
            answer,
            reads: self.reads,
            reads_judged: self.reads_judged,
            reads_while_behind: self.reads_while_behind,
            commits: self.commits,
            races: Vec::new(),
            handled: Vec::new(),
            doubtful: Vec::new(),
            primary_reads: mem::take(&mut self.primary_reads).into_values().collect(),
            not_judged: mem::take(&mut self.not_judged).into_values().collect(),
            transactions_without_unit: self.transactions_without_unit,
            warnings: failure.chain(warnings).collect(),
        };
        for ((standing, _), mut race) in mem::take(&mut self.entries) {
            race.is_accepted = accepted.contains(&race.fingerprint);
            race.missed.sort_by_key(|write| write.is_guess);
            match standing {
                Standing::Race => report.races.push(race),
                Standing::Doubtful => report.doubtful.push(race),
                Standing::Handled(handling) => {
                    race.handling = Some(handling);
                    report.handled.push(race);
                }
            }
        }
        report
            .primary_reads
            .sort_by(|one, other| one.place.cmp(&other.place));
        report.races.sort_by_key(|race| {
            let is_between_marks = race.count_within_one_mark == 0;
            (race.is_accepted, is_between_marks, Reverse(race.count))
        });
        report
            .not_judged
            .sort_by(|one, other| (one.reason, &one.place).cmp(&(other.reason, &other.place)));
        report.verdict = self.verdict(&report);
        report
    }

    fn verdict(&self, report: &Report) -> RaceVerdict {
        let has_judged_primary = report
            .primary_reads
            .iter()
            .any(|read| read.needs != Need::Unknown);
        let lacks_units =
            |entry: &NotJudged| matches!(entry.reason, Reason::NoUnit | Reason::NoRollback);
        let is_set_up_wrongly = if report.has_replica() {
            self.reads_judged == 0 && report.gaps().any(lacks_units)
        } else {
            !has_judged_primary
        };
        match report.design {
            _ if report.failures().next().is_some() => RaceVerdict::Races,
            _ if self.failure.is_some() || self.warnings.contains_key(&Warning::TooManyEntries) => {
                RaceVerdict::Incomplete
            }
            Design::Rewind if is_set_up_wrongly => RaceVerdict::NothingJudged,
            Design::Standbys if self.reads == 0 => RaceVerdict::NoReads,
            Design::Standbys if self.commits == 0 && report.races.is_empty() => {
                RaceVerdict::NoCommits
            }
            _ if report.gaps().next().is_some() => RaceVerdict::Incomplete,
            _ => RaceVerdict::NoRaces,
        }
    }
}

fn add_mark(marks: &mut Vec<String>, read: &Read) {
    if let Some(mark) = &read.mark
        && marks.len() < MAX_MARKS_PER_RACE
        && !marks.iter().any(|known| **known == **mark)
    {
        marks.push(mark.to_string());
    }
}

fn add_write(missed: &mut Vec<MissedWrite>, suspect: &Suspect, keeps_values: bool) {
    let sql = suspect.write.statement.shape();
    let place = &suspect.write.statement.tags().frames;
    if let Some(known) = missed
        .iter_mut()
        .find(|known| known.sql == sql && known.place == *place)
    {
        known.count += 1;
        known.is_guess &= suspect.is_guess;
    } else if missed.len() < MAX_WRITES_PER_RACE {
        missed.push(MissedWrite {
            sql,
            place: place.clone(),
            example: keeps_values.then(|| suspect.write.with_values()),
            is_guess: suspect.is_guess,
            count: 1,
        });
    }
}
