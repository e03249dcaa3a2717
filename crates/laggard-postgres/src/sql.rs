//! What can be told from the words of a statement: its purpose, its tables and its shape.
//!
//! This module does not parse SQL, so its answers are good guesses. They name and group stale
//! reads, but the answers of the two standbys decide whether a read is stale.

mod tokens;

use std::{collections::BTreeSet, sync::Arc};

use tokens::{Token, TokenKind, Tokens};

/// Functions and views whose results differ between two servers with the same data.
const VOLATILE_WORDS: [&str; 20] = [
    "clock_timestamp",
    "current_time",
    "current_timestamp",
    "gen_random_uuid",
    "localtime",
    "localtimestamp",
    "now",
    "pg_backend_pid",
    "pg_last_xact_replay_timestamp",
    "pg_locks",
    "pg_postmaster_start_time",
    "pg_settings",
    "random",
    "statement_timestamp",
    "tablesample",
    "timeofday",
    "transaction_timestamp",
    "uuid_generate_v4",
    "uuidv4",
    "uuidv7",
];
/// Functions and views that tell how far a standby has got.
const POSITION_WORDS: [&str; 4] = [
    "pg_last_wal_receive_lsn",
    "pg_last_wal_replay_lsn",
    "pg_stat_replication",
    "pg_stat_wal_receiver",
];
/// Functions that drivers call when they connect, besides those that begin with `pg_`.
const DRIVER_FUNCTIONS: [&str; 10] = [
    "cast",
    "current_database",
    "current_schema",
    "current_schemas",
    "current_setting",
    "now",
    "select",
    "set_config",
    "to_regtype",
    "version",
];
/// A shape is cut after this many bytes.
const MAX_SHAPE_LENGTH: usize = 8_000;

/// What a statement is for, judged by its first words.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// `COMMIT` or `ROLLBACK`.
    EndTransaction,
    /// `ROLLBACK TO` a savepoint.
    PartialRollback,
    /// A statement that touches no rows, such as `BEGIN` or `SET`.
    Session,
    /// A change of tables or their like.
    Schema,
    /// A change of databases or roles, without which a client cannot even connect.
    Cluster,
    /// `DECLARE` or `PREPARE`, which gives a name to a query.
    Declare,
    /// `FETCH` or `EXECUTE`, which runs a query that has a name.
    RunNamed,
    /// Anything else, which may read or write rows.
    Rows,
}

/// One SQL statement.
#[derive(Debug)]
pub(crate) struct Statement {
    text: String,
    pub(crate) purpose: Purpose,
    /// Whether it asks how far a standby has got.
    pub(crate) asks_position: bool,
    /// Whether it names a table or a function of the application, as no driver's own query does.
    pub(crate) is_from_application: bool,
    pub(crate) takes_advisory_lock: bool,
}

impl Statement {
    pub(crate) fn new(text: &str) -> Arc<Self> {
        let mut statement = Self {
            text: text.trim().to_owned(),
            purpose: purpose(text),
            asks_position: false,
            is_from_application: false,
            takes_advisory_lock: false,
        };
        let mut names_catalog = false;
        let mut names_data = false;
        let mut previous = Token::NONE;
        for token in Tokens::new(text) {
            let is_system_word = token.starts_with("pg_");
            if is_system_word {
                statement.asks_position |= token.is_any(&POSITION_WORDS);
                statement.takes_advisory_lock |= token.text.contains("advisory");
            }
            // `WAIT FOR LSN` is a statement of PostgreSQL 19.
            statement.asks_position |= previous.is("for") && token.is("lsn");
            if previous.is_any(&["from", "table", "copy"]) && token.name().is_some() {
                let is_catalog = is_system_word || token.is("information_schema");
                names_catalog |= is_catalog;
                names_data |= !is_catalog;
            }
            let is_call = token.text == "(" && previous.name().is_some();
            if is_call && !previous.starts_with("pg_") && !previous.is_any(&DRIVER_FUNCTIONS) {
                names_data = true;
            }
            previous = token;
        }
        statement.is_from_application = names_data && !names_catalog;
        Arc::new(statement)
    }

    /// Splits the text of a simple query, which may have several statements.
    pub(crate) fn split(text: &str) -> Vec<Arc<Self>> {
        let mut statements = Vec::new();
        let mut start = None;
        let mut depth = 0_usize;
        for token in Tokens::new(text) {
            match token.text {
                ";" if depth == 0 => {
                    if let Some(start) = start.take() {
                        statements.push(Self::new(&text[start..token.offset]));
                    }
                    continue;
                }
                "(" => depth += 1,
                ")" => depth = depth.saturating_sub(1),
                _ => {}
            }
            start.get_or_insert(token.offset);
        }
        if let Some(start) = start {
            statements.push(Self::new(&text[start..]));
        }
        statements
    }

    /// Returns the text as the client sent it, with all its values.
    pub(crate) fn text(&self) -> &str {
        &self.text
    }

    /// Returns the name that this statement declares or runs.
    pub(crate) fn query_name(&self) -> Option<String> {
        let mut tokens = Tokens::new(&self.text);
        let name = if tokens.next()?.is("fetch") {
            tokens.filter_map(Token::name).last()
        } else {
            tokens.next()?.name()
        };
        name.map(str::to_lowercase)
    }

    /// Returns true if the statement uses a clock, a random number or the state of one server.
    pub(crate) fn is_volatile(&self) -> bool {
        Tokens::new(&self.text)
            .any(|token| token.is_any(&VOLATILE_WORDS) || token.starts_with("pg_stat"))
    }

    /// Returns true if the statement calls a procedure or a function of the application.
    pub(crate) fn calls_function(&self) -> bool {
        let has_from = Tokens::new(&self.text).any(|token| token.is("from"));
        let first = Tokens::new(&self.text).next().unwrap_or(Token::NONE);
        first.is("do") || (self.is_from_application && !has_from)
    }

    /// Returns all names in the statement, in lower case.
    pub(crate) fn names(&self) -> BTreeSet<String> {
        let names = Tokens::new(&self.text).filter_map(Token::name);
        names.map(str::to_lowercase).collect()
    }

    /// Returns the tables that the statement says it changes, in lower case and without a schema.
    pub(crate) fn written_tables(&self) -> Vec<String> {
        let tokens: Vec<Token<'_>> = Tokens::new(&self.text).collect();
        let mut tables = Vec::new();
        for (index, token) in tokens.iter().enumerate() {
            let previous = index.checked_sub(1).map_or(Token::NONE, |at| tokens[at]);
            let precedes_table = token.is_any(&["into", "copy", "truncate"])
                || (token.is("update") && !previous.is_any(&["for", "do", "key", "on"]))
                || (token.is("from") && previous.is("delete"))
                || (token.is("table") && self.purpose == Purpose::Schema);
            if precedes_table && let Some(table) = table_name(&tokens[index + 1..]) {
                tables.push(table);
            }
        }
        tables
    }

    /// Returns the statement on one line, without comments, and with `?` for each value. Lists of
    /// values become one `?`, so that all runs of a statement have the same shape.
    pub(crate) fn shape(&self) -> String {
        let mut shape = String::new();
        let mut previous = Token::NONE;
        let mut tokens = Tokens::new(&self.text);
        while let Some(mut token) = tokens.next() {
            if token.offset > previous.offset + previous.text.len() && !shape.is_empty() {
                shape.push(' ');
            }
            // Django invents a new name for each cursor.
            if token.kind == TokenKind::Value || previous.is("declare") {
                shape.push('?');
                // SQLAlchemy gives each value in a list a cast.
                token = tokens.skip_cast().unwrap_or(token);
            } else {
                shape.push_str(token.text);
            }
            for repetition in [", ?", ",?", ", (?)", ",(?)"] {
                let item = repetition.trim_start_matches([',', ' ']);
                if let Some(shorter) = shape.strip_suffix(repetition)
                    && shorter.ends_with(item)
                {
                    shape.truncate(shorter.len());
                }
            }
            if shape.len() > MAX_SHAPE_LENGTH {
                shape.push_str(" …");
                break;
            }
            previous = token;
        }
        shape
    }
}

fn purpose(text: &str) -> Purpose {
    const CHANGES: [&str; 6] = ["alter", "create", "drop", "grant", "revoke", "truncate"];
    const SESSION_WORDS: [&str; 13] = [
        "begin",
        "close",
        "deallocate",
        "discard",
        "listen",
        "lock",
        "release",
        "reset",
        "savepoint",
        "set",
        "show",
        "start",
        "unlisten",
    ];

    let mut tokens = Tokens::new(text);
    let first = tokens.next().unwrap_or(Token::NONE);
    let second = tokens.next().unwrap_or(Token::NONE);
    if first.is("rollback") && (second.is("to") || tokens.any(|token| token.is("to"))) {
        Purpose::PartialRollback
    } else if first.is_any(&["commit", "end", "rollback", "abort"]) {
        Purpose::EndTransaction
    } else if first.is_any(&SESSION_WORDS) || second.is_any(&["temp", "temporary"]) {
        Purpose::Session
    } else if first.is_any(&CHANGES) && second.is_any(&["database", "role", "user"]) {
        Purpose::Cluster
    } else if first.is_any(&CHANGES) {
        Purpose::Schema
    } else if first.is_any(&["declare", "prepare"]) {
        Purpose::Declare
    } else if first.is_any(&["fetch", "execute"]) {
        Purpose::RunNamed
    } else {
        Purpose::Rows
    }
}

/// Returns the table whose name, perhaps after a schema, begins `tokens`.
fn table_name(tokens: &[Token<'_>]) -> Option<String> {
    let is_filler = |token: &Token<'_>| token.is_any(&["only", "table", "if", "not", "exists"]);
    let start = tokens.iter().position(|token| !is_filler(token))?;
    let table = match &tokens[start..] {
        [_schema, dot, table, ..] if dot.text == "." => table,
        [table, ..] => table,
        [] => return None,
    };
    table.name().map(str::to_lowercase)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn shape(text: &str) -> String {
        Statement::new(text).shape()
    }

    #[test]
    fn a_shape_has_no_values_and_no_comments() {
        let text = r"select t1.a /* user /* nested */ 'ann' */ from t1 -- secret
            where b = 'it''s' and c = E'a\'b' and d = $x$ '$$ $x$ and e > 1.5e3 and f = $12";
        assert_eq!(
            shape(text),
            "select t1.a from t1 where b = ? and c = ? and d = ? and e > ? and f = ?"
        );
        assert_eq!(shape("select 'cut in the midd"), "select ?");
    }

    #[test]
    fn lists_of_any_length_have_one_shape() {
        assert_eq!(shape("a in ($1, $2,$3)"), "a in (?)");
        assert_eq!(shape("in ($1::TEXT, $2::TEXT) or b"), "in (?) or b");
        assert_eq!(shape("values (1, 'a'), (2, 'b')"), "values (?)");
        assert_eq!(shape(r#"DECLARE "c_17" CURSOR"#), "DECLARE ? CURSOR");
    }

    #[test]
    fn a_query_is_split_only_at_its_own_semicolons() {
        let statements = Statement::split("begin; select ';';; do $$ a; b $$; -- end;");
        let texts: Vec<&str> = statements.iter().map(|part| part.text()).collect();
        assert_eq!(texts, ["begin", "select ';'", "do $$ a; b $$"]);
    }

    #[test]
    fn written_tables_are_found() {
        let tables = |text| Statement::new(text).written_tables();
        let upsert = r#"INSERT INTO "public"."Item" VALUES (1) ON CONFLICT DO UPDATE SET a = 1"#;
        assert_eq!(tables(upsert), ["item"]);
        assert_eq!(
            tables("with d as (delete from a) update only b set c = 1"),
            ["a", "b"]
        );
        assert_eq!(tables("create table if not exists a (b int)"), ["a"]);
        assert!(tables("select a from b for update nowait").is_empty());
    }

    #[test]
    fn the_queries_of_drivers_are_not_those_of_the_application() {
        let is_own = |text| Statement::new(text).is_from_application;
        assert!(is_own("select count(*) from item"));
        assert!(is_own("select price_of(7)"));
        assert!(is_own("copy item to stdout"));
        assert!(!is_own("select 1"));
        assert!(!is_own("select pg_catalog.version()"));
        assert!(!is_own("select max(oid) from pg_catalog.pg_type t"));
    }

    proptest! {
        #[test]
        fn any_text_can_be_examined(text in r#"(['"$;()*/\\\-. \néE1]|into |fetch |\PC){0,30}"#) {
            for statement in Statement::split(&text) {
                statement.shape();
                statement.written_tables();
                statement.query_name();
            }
        }

        #[test]
        fn a_quoted_value_never_reaches_the_shape(value in r#"(['"$;*/\\\- \n]|\PC){0,20}"#) {
            let text = format!("select a where b = '{}' and c", value.replace('\'', "''"));
            prop_assert_eq!(shape(&text), "select a where b = ? and c");
        }
    }
}
