//! The report for people.

use std::{
    fmt::{self, Display, Formatter},
    time::Duration,
};

use laggard_support::text::is_unsafe_to_show;

use super::{
    entries::{MissedWrite, Need, NotJudged, Race, RaceVerdict, Report},
    warning::times,
};
use crate::{results::Difference, sql::Frame};

/// A statement of more characters is shortened. The JSON report has it whole.
const MAX_SQL_LENGTH: usize = 240;
const MAX_LISTED_WRITES: usize = 3;
const MAX_LISTED_TEST_LINES: usize = 10;

const NO_READS: &str = "\
NO READ REACHED THE REPLICA, so this run says nothing about races.
The usual causes are:
  - The application does not use DATABASE_REPLICA_URL. --env NAME=replica
    passes the address under another name.
  - The tests replace the replica's connection with the primary's, as
    transactional tests in Rails do.
  - The library, such as Sequelize, accepts no URL for a replica. Use
    DATABASE_REPLICA_HOST and DATABASE_REPLICA_PORT.";

const NO_COMMITS: &str = "\
NO WRITE WAS COMMITTED, so this run says nothing about races.
A replica never sees a transaction that is rolled back. If each test runs in
such a transaction, use --server URL, which is made for those tests.";

const NOTHING_JUDGED: &str = "\
NO READ FOR A REPLICA WAS JUDGED, so this run says nothing about races.
The usual causes are:
  - The tests do not connect through DATABASE_URL, or PGHOST and PGPORT.
  - The tests commit. Leave out --server, and laggard starts a real replica.
  - The tests do not send `set local laggard.unit = 'NAME'` after their
    fixtures. laggard does that only for Django.
  - The tests make no request, and the application has no replica.";

impl Display for Report {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}", self.summary())?;
        for race in self.failures() {
            write!(f, "\n{race}")?;
        }
        for race in self.doubtful.iter().filter(|race| !race.is_accepted) {
            let doubt = match race.difference {
                Difference::OldOrder => "the rows may be equal under ORDER BY",
                Difference::UncommittedWrite => "the read may not be meant to see that write",
                _ => "the application may expect the error",
            };
            writeln!(
                f,
                "\nwarning: {race}  note    this does not fail the run, because {doubt}"
            )?;
        }
        for race in &self.handled {
            write!(f, "\nhandled: {race}")?;
        }
        if !self.has_replica() {
            self.write_primary_reads(f)?;
        }
        self.write_not_judged(f)?;
        for warning in &self.warnings {
            writeln!(f, "\nwarning: {warning}")?;
        }
        Ok(())
    }
}

impl Report {
    /// Returns the verdict in words.
    fn summary(&self) -> String {
        let failures = self.failures().count();
        let accepted = self.races.len() - failures;
        let other = if accepted + self.handled.len() > 0 {
            "other "
        } else {
            ""
        };
        let is_sure = self.doubtful.is_empty() && self.not_judged.is_empty();
        let finding = match (self.verdict, failures) {
            (RaceVerdict::NoReads, _) => return NO_READS.to_owned(),
            (RaceVerdict::NoCommits, _) => return NO_COMMITS.to_owned(),
            (RaceVerdict::NothingJudged, _) => return NOTHING_JUDGED.to_owned(),
            (RaceVerdict::Incomplete, _) => "The check is incomplete".to_owned(),
            (_, 0) if !self.has_replica() => {
                return "The application sent no read to a replica. Which reads could move to one?"
                    .to_owned();
            }
            (_, 0) if is_sure => format!("No {other}statement read old data"),
            (_, 0) => format!("No {other}statement definitely read old data"),
            (_, 1) => format!("1 {other}statement read old data"),
            (_, count) => format!("{count} {other}statements read old data"),
        };
        let known = |count, state| match count {
            0 => String::new(),
            1 => format!("1 race is {state}. "),
            _ => format!("{count} races are {state}. "),
        };
        let not_judged: u64 = self.not_judged.iter().map(|entry| entry.count).sum();
        let balance = if not_judged == 0 {
            String::new()
        } else {
            format!(
                "\nOf these reads, laggard judged {} and did not judge {not_judged}.",
                self.reads_judged
            )
        };
        format!(
            "{}{}{finding} ({} at the replica, {} while it was behind).{balance}",
            known(accepted, "accepted"),
            known(self.handled.len(), "handled"),
            counted(self.reads, "read"),
            self.reads_while_behind
        )
    }

    fn write_primary_reads(&self, f: &mut Formatter<'_>) -> fmt::Result {
        for (need, heading) in [
            (
                Need::OwnRequest,
                "Keep these on the primary, because they need a write from the same request:",
            ),
            (
                Need::EarlierRequest,
                "Keep these on the primary after a write, as they need an earlier request's \
                 write:",
            ),
            (
                Need::Unknown,
                "Unknown, because some of their reads were not judged:",
            ),
            (
                Need::Nothing,
                "Could move, but only as far as these tests go. Do not move a read whose rows are\n\
                 written back, or whose write the tests replace with a fixture, as for a login:",
            ),
        ] {
            let mut lines = self
                .primary_reads
                .iter()
                .filter(|line| line.needs == need)
                .peekable();
            if lines.peek().is_some() {
                writeln!(f, "\n{heading}")?;
            }
            for line in lines {
                let name = line
                    .place
                    .as_ref()
                    .map_or_else(|| shorten(&line.read), Frame::to_string);
                let reads = counted(line.count, "read");
                if let Some(write) = line.missed.first() {
                    writeln!(f, "\n{name} ({} of {reads})", line.stale_count)?;
                    write_statement(f, "read", &line.read, &[])?;
                    write_missed(f, "needs", write)?;
                } else {
                    writeln!(f, "  {name} ({reads})")?;
                }
            }
        }
        Ok(())
    }

    fn write_not_judged(&self, f: &mut Formatter<'_>) -> fmt::Result {
        for entry in self.gaps() {
            write!(f, "\nnot judged: {entry}")?;
        }
        let by_tests: u64 = self.test_code().map(|entry| entry.count).sum();
        if by_tests > 0 {
            let reads = counted(by_tests, "read");
            writeln!(
                f,
                "\nnot judged: {reads} in the tests' own checks and fixtures"
            )?;
            for entry in self.test_code().take(MAX_LISTED_TEST_LINES) {
                match Frame::nearest_in_project(&entry.place) {
                    Some(frame) => writeln!(f, "          at {frame}")?,
                    None => write_statement(f, "read", &entry.read, &[])?,
                }
            }
            if self.test_code().count() > MAX_LISTED_TEST_LINES {
                writeln!(
                    f,
                    "          and at other lines, which -o report.json lists"
                )?;
            }
            writeln!(f, "  note    this does not fail the run")?;
        }
        if self.transactions_without_unit > 0 {
            let count = counted(self.transactions_without_unit, "transaction");
            writeln!(
                f,
                "\nnot judged: {count} without laggard.unit, as in migrations and tests that commit"
            )?;
        }
        Ok(())
    }
}

impl Race {
    /// Returns one line that says what happened, how often, how soon and in which test.
    pub(super) fn headline(&self) -> String {
        let what = self.handling.map_or_else(
            || self.difference.to_string(),
            |handling| handling.to_string(),
        );
        let gap = match self.shortest_gap.map(milliseconds) {
            Some(gap) if self.count == 1 => format!(", {gap} after the write"),
            Some(gap) => format!(", from {gap} after the write"),
            None => String::new(),
        };
        let tests = in_tests(&self.marks);
        printable(&format!("{what}, {}{gap}{tests}", times(self.count)))
    }
}

fn in_tests(marks: &[String]) -> String {
    match marks {
        [] => String::new(),
        [only] => format!(", in {only}"),
        [first, second] => format!(", in {first} and {second}"),
        [first, ..] => format!(", in {first} and others"),
    }
}

impl NotJudged {
    /// Returns one line that says how often, in which test and why.
    pub(super) fn headline(&self) -> String {
        let tests = in_tests(&self.marks);
        printable(&format!(
            "a read, {}{tests}, because {}",
            times(self.count),
            self.reason
        ))
    }
}

impl Display for NotJudged {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}", self.headline())?;
        write_statement(f, "read", &self.read, &self.place)?;
        writeln!(f, "  accept  {}", self.fingerprint)
    }
}

impl Display for Race {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}", self.headline())?;
        let label = if self.difference == Difference::RefusedWrite {
            "write"
        } else {
            "read"
        };
        write_statement(
            f,
            label,
            self.example.as_ref().unwrap_or(&self.read),
            &self.place,
        )?;
        if self.handling.is_some() {
            return Ok(());
        }
        for write in self.missed.iter().take(MAX_LISTED_WRITES) {
            write_missed(f, "missed", write)?;
        }
        writeln!(f, "  fix     {}", self.fixes.join("\n  or      "))?;
        writeln!(f, "  accept  {}", self.fingerprint)
    }
}

fn write_missed(f: &mut Formatter<'_>, label: &str, write: &MissedWrite) -> fmt::Result {
    let doubt = if write.is_guess { "probably " } else { "" };
    let sql = write.example.as_ref().unwrap_or(&write.sql);
    write_statement(f, label, &format!("{doubt}{sql}"), &write.place)
}

fn write_statement(f: &mut Formatter<'_>, label: &str, sql: &str, place: &[Frame]) -> fmt::Result {
    writeln!(f, "  {label:8}{}", shorten(sql))?;
    for (index, frame) in place.iter().enumerate() {
        let link = if index == 0 { "at" } else { "from" };
        writeln!(f, "          {link} {frame}")?;
    }
    Ok(())
}

fn counted(count: u64, noun: &str) -> String {
    let ending = if count == 1 { "" } else { "s" };
    format!("{count} {noun}{ending}")
}

fn milliseconds(time: Duration) -> String {
    match time.as_millis() {
        0 => "under 1 ms".to_owned(),
        count => format!("{count} ms"),
    }
}

/// Replaces control characters, with which a name or a value could command the terminal.
pub(super) fn printable(text: &str) -> String {
    text.replace(is_unsafe_to_show, " ")
}

/// Shortens a long statement. The lists of columns go first and then the middle, because the first
/// table and the conditions say more.
pub(super) fn shorten(sql: &str) -> String {
    let mut sql = printable(sql);
    let mut done = 0;
    while sql.len() > MAX_SQL_LENGTH {
        let rest = sql[done..].to_ascii_lowercase();
        let Some(from) = rest.find(" from ") else {
            break;
        };
        let select = rest[..from].rfind("select ").unwrap_or(from);
        if let Some(comma) = rest[select..from].find(',') {
            sql.replace_range(done + select + comma..done + from, ", …");
            done += select + comma + ", … ".len();
        } else {
            done += from + 1;
        }
    }
    let letters: Vec<char> = sql.chars().collect();
    if letters.len() <= MAX_SQL_LENGTH {
        return sql;
    }
    let end_length = MAX_SQL_LENGTH / 3;
    let start = &letters[..MAX_SQL_LENGTH - end_length];
    let end = &letters[letters.len() - end_length..];
    start.iter().chain(&['…']).chain(end).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_statement_loses_its_columns_and_keeps_its_condition() {
        let sql = format!(
            "SELECT t.id{} FROM t WHERE t.id = ?",
            ", t.größe".repeat(50)
        );
        assert_eq!(shorten(&sql), "SELECT t.id, … FROM t WHERE t.id = ?");
        let nested = format!("SELECT DISTINCT a FROM ({sql}) b");
        assert_eq!(
            shorten(&nested),
            "SELECT DISTINCT a FROM (SELECT t.id, … FROM t WHERE t.id = ?) b"
        );
        assert_eq!(shorten(&"ä".repeat(300)).chars().count(), 241);
    }
}
