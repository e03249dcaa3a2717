//! Finds the row of the class list to which a submission belongs. In doubt it returns several rows,
//! so that nobody gets another student's mark.

use super::{ClassList, Layout, Student};
use crate::cli::native::grade::sender::{
    Account, Sender, given_name_first, spelling, split_number,
};

/// A shorter number in the name of a file is more likely a version than a student's ID.
const MIN_ID_DIGITS: usize = 4;

#[derive(Debug, Clone, Copy)]
pub(in crate::cli::native::grade) struct Matcher<'a> {
    class: &'a ClassList,
    /// True if the order of the words can tell Ann Lee from Lee Ann.
    trusts_order: bool,
}

impl<'a> Matcher<'a> {
    /// Prepares to match the `senders`. A Moodle site can be set to put the family name first, which
    /// shows in accounts that match the list only in another order.
    pub(in crate::cli::native::grade) fn new<'s>(
        class: &'a ClassList,
        mut senders: impl Iterator<Item = &'s Sender>,
    ) -> Self {
        let is_rotated = |sender: &Sender| {
            let Some(Account::Moodle { name, .. }) = &sender.account else {
                return false;
            };
            !class.rows_in_any_order(name).is_empty() && class.rows_in_order(name).is_empty()
        };
        Self {
            class,
            trusts_order: !senders.any(is_rotated),
        }
    }

    /// Returns the rows that have this name, e-mail address or ID number. Similar spellings count
    /// only if no row has exactly this text, and other orders only if no row has this order.
    pub(in crate::cli::native::grade) fn rows_named(self, name: &str) -> Vec<usize> {
        let similar = self.class.rows_in_any_order(name);
        let text = given_name_first(name);
        if !self.trusts_order && text.contains(' ') {
            return similar;
        }
        let exact = self
            .class
            .rows_where(|student| student.identifiers.contains(&text));
        if !exact.is_empty() {
            return exact;
        }
        if !self.trusts_order {
            return similar;
        }
        narrow(similar, &[self.class.rows_in_order(name)])
    }

    /// Returns the rows with the number of the sender's account, or `None` if the list has no such
    /// numbers. Nothing that a student has typed can overrule this.
    pub(in crate::cli::native::grade) fn rows_by_number(
        self,
        sender: &Sender,
    ) -> Option<Vec<usize>> {
        let class = self.class;
        let cell = |student: &Student, column: usize| class.rows[student.row][column].trim();
        match (sender.account.as_ref()?, class.layout) {
            (Account::Moodle { participant, .. }, Layout::Worksheet { .. }) => {
                Some(class.rows_where(|student| split_number(cell(student, 0)).1 == participant))
            }
            (Account::Canvas { user, .. }, Layout::Canvas { id, .. }) => {
                Some(class.rows_where(|student| cell(student, id) == user))
            }
            _ => None,
        }
    }

    /// Returns the rows to which the path of a submission points. The names of the student's `files`
    /// decide among namesakes.
    pub(in crate::cli::native::grade) fn rows_of(
        self,
        sender: &Sender,
        files: &[&Sender],
    ) -> Vec<usize> {
        if let Some(rows) = self.rows_by_number(sender) {
            return rows;
        }
        let rows = match &sender.account {
            Some(Account::Moodle { name, .. }) => self.rows_named(name),
            Some(Account::Canvas { name, .. }) => self.class.rows_in_any_order(name),
            Some(Account::AnonymousCanvas { .. }) | None => match self.rows_named(&sender.folder) {
                rows if rows.is_empty() => self.rows_of_file_name(sender),
                rows => rows,
            },
        };
        let mut hints = Vec::new();
        for file in files {
            hints.push(self.rows_of_file_name(file));
            let words = file.stem().split(['-', '_', ' ', '.']);
            let ids = words.filter(|word| split_number(word).1.len() >= MIN_ID_DIGITS);
            hints.extend(ids.map(|id| self.rows_named(id)));
        }
        narrow(rows, &hints)
    }

    /// Returns the [`rows_of`](Self::rows_of) a program. Its text names nobody, so if its folder and
    /// its file name different students, either may be the author.
    pub(in crate::cli::native::grade) fn rows_of_program(
        self,
        sender: &Sender,
        files: &[&Sender],
    ) -> Vec<usize> {
        let mut rows = self.rows_of(sender, files);
        let named = self.rows_of_file_name(sender);
        let has_account_name = sender.account.as_ref().and_then(Account::name).is_some();
        if !has_account_name && !named.iter().any(|row| rows.contains(row)) {
            rows.extend(named);
        }
        rows
    }

    fn rows_of_file_name(self, sender: &Sender) -> Vec<usize> {
        let mut matches = sender
            .possible_names()
            .into_iter()
            .map(|name| self.rows_named(name));
        matches.find(|rows| !rows.is_empty()).unwrap_or_default()
    }
}

impl ClassList {
    fn rows_in_any_order(&self, name: &str) -> Vec<usize> {
        let spelling = spelling(name);
        self.rows_where(|student| student.rotations.contains(&spelling))
    }

    fn rows_in_order(&self, name: &str) -> Vec<usize> {
        let spelling = spelling(&given_name_first(name));
        self.rows_where(|student| student.spellings.contains(&spelling))
    }
}

/// Returns the `rows` on which the `hints` agree, or all of them if the hints contradict each other.
/// A hint that has none of the rows is ignored.
fn narrow(rows: Vec<usize>, hints: &[Vec<usize>]) -> Vec<usize> {
    let mut agreed = rows.clone();
    for hint in hints {
        if hint.iter().any(|row| rows.contains(row)) {
            agreed.retain(|row| hint.contains(row));
        }
    }
    if agreed.is_empty() { rows } else { agreed }
}

#[cfg(test)]
mod tests {
    use laggard_testkit::{for_draws, runs};
    use proptest::{collection::vec, prelude::any, prop_assert, prop_assert_eq, sample::select};

    use super::*;

    #[test]
    fn a_submission_is_never_matched_to_another_student() {
        let name = || select(vec!["Ann", "Lee", "Zoë", "Zoe", "de la Peña"]);
        let file = select(vec!["replica", "3", "s#@example.org", "lab_0012#"]);
        let table = select(vec![
            ("First name,Last name", "GIVEN,FAMILY"),
            ("Surname,First name", "FAMILY,GIVEN"),
            ("Name", "GIVEN FAMILY"),
            ("Name", "\"FAMILY, GIVEN\""),
        ]);
        let draws = (vec((name(), name(), file), 1..9), table, any::<bool>());
        for_draws(
            runs(40, 1_700),
            &draws,
            |(mut people, (headings, cells), is_family_first)| {
                people.push(("Ben", "Okafor", "replica"));
                let mut lines = vec![format!("{headings},ID,Email,laggard lab")];
                let mut senders = Vec::new();
                for (row, (given, family, file)) in (1..).zip(&people) {
                    let spell = |form: &str| form.replace("GIVEN", given).replace("FAMILY", family);
                    lines.push(format!(
                        "{},0012{row},s{row}@example.org,{row}",
                        spell(cells)
                    ));
                    let name = spell(if is_family_first {
                        "FAMILY GIVEN"
                    } else {
                        "GIVEN FAMILY"
                    });
                    let file = file.replace('#', &format!("{row}"));
                    senders.push(Sender::of(
                        format!("{name}_{row}_assignsubmission_file/{file}.py").as_ref(),
                    ));
                }
                let class = ClassList::parse(&lines.join("\n")).unwrap();
                let matcher = Matcher::new(&class, senders.iter());
                for ((row, sender), &(given, family, file)) in (1..).zip(&senders).zip(&people) {
                    let rows = matcher.rows_of_program(sender, &[sender]);
                    prop_assert!(rows.contains(&row), "{sender:?}: {rows:?}");
                    let namesakes = people
                        .iter()
                        .filter(|other| (other.0, other.1) == (given, family));
                    if file.contains('#') || (namesakes.count() == 1 && !is_family_first) {
                        prop_assert_eq!(rows, [row]);
                    }
                }
                Ok(())
            },
        );
    }
}
