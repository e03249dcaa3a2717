//! The report for people.

use std::{
    fmt::{self, Display, Formatter},
    time::Duration,
};

use super::{Difference, Race, Report, Verdict};
use crate::Answer;

/// A statement of more characters is shortened. The JSON report has it whole.
const MAX_SQL_LENGTH: usize = 240;
const MAX_LISTED_WRITES: usize = 3;

const NO_READS: &str = "\
NO READ REACHED THE REPLICA, so this run says nothing about races.
The usual causes are:
  - The application does not use DATABASE_REPLICA_URL. --env NAME=replica
    passes the address under another name.
  - The tests replace the replica's connection with the primary's, as
    transactional tests in Rails do.
  - The library takes no URL for a replica, as Sequelize does not. Use
    DATABASE_REPLICA_HOST and DATABASE_REPLICA_PORT.";

const NO_COMMITS: &str = "\
NO WRITE WAS COMMITTED, so this run says nothing about races.
A replica never sees a transaction that is rolled back. If each test runs in
such a transaction, let the tests commit instead.";

impl Display for Report {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}", self.summary())?;
        for race in self.races.iter().filter(|race| !race.is_accepted) {
            write!(f, "\n{race}")?;
        }
        for warning in &self.warnings {
            writeln!(f, "\nwarning: {warning}")?;
        }
        if self.verdict == Verdict::Races && self.answer == Answer::Fresh {
            writeln!(
                f,
                "\nThe application got fresh answers. To see what the stale ones do to it,\n\
                 run it again with --answer stale."
            )?;
        }
        Ok(())
    }
}

impl Report {
    /// Returns the verdict in words.
    pub(super) fn summary(&self) -> String {
        let failures = self.races.iter().filter(|race| race.is_failure()).count();
        let accepted = self.races.iter().filter(|race| race.is_accepted).count();
        let other = if accepted > 0 { "other " } else { "" };
        let finding = match (self.verdict, failures) {
            (Verdict::NoReads, _) => return NO_READS.to_owned(),
            (Verdict::NoCommits, _) => return NO_COMMITS.to_owned(),
            (Verdict::Incomplete, _) => "The check is incomplete".to_owned(),
            (_, 0) if self.races.len() > accepted => "No statement surely read old data".to_owned(),
            (_, 0) => format!("No {other}statement read old data"),
            (_, 1) => format!("1 {other}statement read old data"),
            (_, count) => format!("{count} {other}statements read old data"),
        };
        let known = match accepted {
            0 => String::new(),
            1 => "1 race is accepted. ".to_owned(),
            count => format!("{count} races are accepted. "),
        };
        let reads = if self.reads == 1 { "read" } else { "reads" };
        format!(
            "{known}{finding} ({} {reads} at the replica, {} while it was behind).",
            self.reads, self.reads_while_behind
        )
    }
}

impl Race {
    /// Returns one line that says what happened, how often, how soon and where.
    pub(super) fn headline(&self) -> String {
        let gap = milliseconds(self.shortest_gap);
        let when = match self.count {
            1 => format!("once, {gap}"),
            count => format!("{count} times, from {gap}"),
        };
        let place = match self.marks.as_slice() {
            [] => String::new(),
            [only] => format!(", in {only}"),
            [first, second] => format!(", in {first} and {second}"),
            [first, ..] => format!(", in {first} and others"),
        };
        printable(&format!(
            "{}, {when} after the write{place}",
            self.difference
        ))
    }
}

impl Display for Race {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}", self.headline())?;
        let read = self.example.as_ref().unwrap_or(&self.read);
        writeln!(f, "  read    {}", shorten(read))?;
        for write in self.missed.iter().take(MAX_LISTED_WRITES) {
            let doubt = if write.is_guess { "probably " } else { "" };
            let sql = write.example.as_ref().unwrap_or(&write.sql);
            writeln!(f, "  missed  {doubt}{}", shorten(sql))?;
        }
        if self.difference == Difference::Unsure {
            return writeln!(
                f,
                "  note    a clock or a random number may explain the difference"
            );
        }
        writeln!(f, "  fix     {}", self.fixes.join("\n  or      "))?;
        writeln!(f, "  accept  {}", self.fingerprint)
    }
}

fn milliseconds(time: Duration) -> String {
    match time.as_millis() {
        0 => "under 1 ms".to_owned(),
        count => format!("{count} ms"),
    }
}

/// Replaces control characters, with which a name or a value could command the terminal.
pub(super) fn printable(text: &str) -> String {
    text.replace(char::is_control, " ")
}

/// Shortens a long statement. The list of columns goes first, because the tables and conditions
/// say more.
pub(super) fn shorten(sql: &str) -> String {
    let mut sql = printable(sql);
    if sql.len() > MAX_SQL_LENGTH
        && let Some(from) = sql.to_ascii_lowercase().find(" from ")
        && let Some(first_comma) = sql[..from].find(',')
    {
        sql.replace_range(first_comma..from, ", …");
    }
    if let Some((end, _)) = sql.char_indices().nth(MAX_SQL_LENGTH) {
        sql.replace_range(end.., "…");
    }
    sql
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
        assert_eq!(shorten(&"ä".repeat(300)).chars().count(), 241);
    }
}
