//! The statements of all clients: the last one above each card, and a list with their SQL.

use laggard_postgres::{Answer, Port};
use laggard_support::text::clip;
use laggard_term::{
    paint::cells,
    theme::{ColourRole, Styles},
};
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Rect,
    },
    text::{Line, Span},
    widgets::{Row, Table, Widget},
};

use super::{
    caption::word,
    state::{News, Read, State, Statement},
};

/// The columns between a label and its SQL.
const GAP: u16 = 2;
/// The usual width of the labels, which keeps the SQL from moving.
const MIN_LABEL_WIDTH: usize = 9;

/// Returns the word that marks a read of old rows.
fn stale_word(state: &State) -> &'static str {
    match state.servers.answer {
        Answer::Stale => "STALE",
        Answer::Fresh => "RACE",
    }
}

/// Returns the statement that stands above the card of `port`.
fn shown_statement(state: &State, port: Port) -> Option<&Statement> {
    let kept = match &state.news {
        News::Statement(statement) if state.is_stale_read_kept() => Some(statement),
        _ => None,
    };
    let mut newest_first = kept.into_iter().chain(state.statements.iter().rev());
    newest_first.find(|statement| statement.port() == port)
}

fn is_faded(statement: &Statement, state: &State) -> bool {
    matches!(statement, Statement::Read(read) if read.port == Port::Replica && is_outdated(read, state))
}

/// Returns the word for the band on a card, if the last statement at that port read old data.
pub(super) fn verdict(state: &State, port: Port) -> Option<&'static str> {
    let statement = shown_statement(state, port)?;
    (statement.is_stale() && !is_faded(statement, state)).then(|| stale_word(state))
}

/// Returns the forms of the line above a card, which has the last statement at that port.
pub(super) fn client_line(state: &State, port: Port, styles: Styles<'_>) -> Vec<Line<'static>> {
    let Some(statement) = shown_statement(state, port) else {
        return Vec::new();
    };
    let is_faded = is_faded(statement, state);
    let span = |text: &str, role| styles.span(text, if is_faded { ColourRole::Dim } else { role });
    let chip = |value: &str| {
        if is_faded {
            styles.faded_chip(value, word(value))
        } else {
            styles.chip(value, word(value))
        }
    };

    let mut parts = vec![span(&word(statement.subject()), ColourRole::Title)];
    match statement {
        Statement::Commit(commit) => {
            parts.push(span("wrote", ColourRole::Text));
            parts.push(match (&commit.demo_value, &commit.table) {
                (Some(value), _) => chip(value),
                (None, Some(table)) => styles.grey_chip(word(table)),
                (None, None) => styles.grey_chip(format!("#{}", commit.number)),
            });
            parts.push(span("OK", ColourRole::Text));
        }
        Statement::Read(read) => {
            let verb = if is_faded { "had read" } else { "read" };
            parts.push(span(verb, ColourRole::Text));
            if let Some(answer) = &read.answer {
                let value = answer.value.as_deref();
                parts.push(value.map_or_else(|| styles.grey_chip("nothing"), chip));
            }
            parts.extend(verdict(state, port).map(|word| span(word, ColourRole::Trouble)));
        }
    }
    vec![spaced(&parts), spaced(&parts[1..]), spaced(&parts[2..])]
}

/// Returns true if the replica has changed since it answered one of the user's reads.
fn is_outdated(read: &Read, state: &State) -> bool {
    match (&read.answer, &read.status.missed) {
        (None, _) => false,
        (Some(_), Some(missed)) if state.servers.answer == Answer::Fresh => {
            missed.number <= state.status.replayed
        }
        (Some(answer), _) => answer.value != state.status.replica.value,
    }
}

fn spaced(parts: &[Span<'static>]) -> Line<'static> {
    let mut line = Line::default();
    for part in parts {
        if !line.spans.is_empty() {
            line.push_span(" ");
        }
        line.push_span(part.clone());
    }
    line
}

/// The SQL of as many of the last statements as fit, the oldest first. A stale read that the
/// caption speaks of stays in the list, and so does the write that it has missed.
pub(super) struct StatementList<'a> {
    pub(super) state: &'a State,
    pub(super) styles: Styles<'a>,
}

struct ListRow<'a> {
    label: Span<'static>,
    sql: &'a str,
    role: ColourRole,
}

impl<'a> StatementList<'a> {
    fn row(&self, statement: &'a Statement) -> ListRow<'a> {
        let (label, sql) = match statement {
            Statement::Commit(commit) if commit.number > self.state.status.replayed => {
                (format!("held #{}", commit.number), &commit.sql)
            }
            Statement::Commit(commit) => (format!("commit #{}", commit.number), &commit.sql),
            Statement::Read(read) if statement.is_stale() => {
                return ListRow {
                    label: self
                        .styles
                        .span(stale_word(self.state), ColourRole::Trouble),
                    sql: &read.status.sql,
                    role: ColourRole::Trouble,
                };
            }
            Statement::Read(read) if read.port == Port::Primary => {
                ("primary".to_owned(), &read.status.sql)
            }
            Statement::Read(read) => ("replica".to_owned(), &read.status.sql),
        };
        ListRow {
            label: self.styles.span(label, ColourRole::Dim),
            sql,
            role: ColourRole::Text,
        }
    }

    /// Returns at most `height` rows.
    fn rows(&self, height: usize) -> Vec<ListRow<'a>> {
        let statements = &self.state.statements;
        let last = |count: usize| statements.range(statements.len().saturating_sub(count)..);
        let mut rows: Vec<_> = last(height).map(|statement| self.row(statement)).collect();
        let News::Statement(stale @ Statement::Read(read)) = &self.state.news else {
            return rows;
        };
        let Some(missed) = &read.status.missed else {
            return rows;
        };

        let missed_row = ListRow {
            label: self
                .styles
                .span(format!("missed #{}", missed.number), ColourRole::Trouble),
            sql: &missed.sql,
            role: ColourRole::Text,
        };
        let is_write = |statement: &Statement| matches!(statement, Statement::Commit(commit) if commit.number == missed.number);
        let is_read = |statement: &Statement| matches!(statement, Statement::Read(other) if other.status.number == read.status.number);
        // The read is newer than the write, so it is among the rows if the write is.
        if let Some(index) = last(height).position(is_write) {
            rows[index] = missed_row;
            return rows;
        }
        let mut rows = vec![missed_row];
        if !last(height.saturating_sub(1)).any(is_read) {
            rows.push(self.row(stale));
        }
        let others = last(height.saturating_sub(rows.len()));
        rows.extend(others.map(|statement| self.row(statement)));
        rows
    }
}

impl Widget for StatementList<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        let rows = self.rows(area.height.into());
        if rows.is_empty() {
            let text = "The SQL of each commit, and of each read at the replica, appears here.";
            let text = clip(text, area.width.into(), "…");
            return self.styles.span(text, ColourRole::Dim).render(area, buffer);
        }
        let widths = rows.iter().map(|row| row.label.width());
        let label_width = cells(widths.fold(MIN_LABEL_WIDTH, usize::max));
        let sql_width = area.width.saturating_sub(label_width + GAP);
        let rows = rows.iter().map(|row| {
            let sql = clip(row.sql, sql_width.into(), "…");
            Row::new([row.label.clone(), self.styles.span(sql, row.role)])
        });
        Table::new(rows, [Length(label_width), Fill(1)])
            .column_spacing(GAP)
            .render(area, buffer);
    }
}
