//! Which reads are safe to repeat. Even in a read-only transaction, a volatile function can take a
//! lock or call another server, and a view or another function can hide it.
//!
//! Objects are known by their names alone, so a harmless one counts as volatile if a volatile one
//! has the same name.

use std::collections::BTreeSet;

use crate::{connection::Connection, error::ServerError, sql::Statement};

const QUERY: &str = include_str!("catalog.sql");
/// A volatile function whose effect a rollback undoes.
const SET_CONFIG: &str = "set_config";

/// The names through which a statement can reach a volatile function, in lower case.
#[derive(Debug, Default)]
pub(super) struct Catalog {
    functions: BTreeSet<String>,
    /// Views, tables and types.
    names: BTreeSet<String>,
    operators: BTreeSet<String>,
}

impl Catalog {
    /// Reads the catalog inside the open transaction, which sees the test's own objects. A savepoint
    /// keeps an error from ending that transaction.
    pub(super) async fn load(connection: &mut Connection) -> Result<Self, ServerError> {
        let statements = [
            "savepoint laggard_catalog",
            "set local statement_timeout = '10s'",
            QUERY,
        ];
        let rows = connection.run(&statements).await;
        connection
            .run(&["rollback to laggard_catalog", "release laggard_catalog"])
            .await?;

        let rows = rows?;
        let mut catalog = Self::default();
        let mut undecided = Vec::new();
        for row in &rows {
            if let [Some(kind), Some(name), Some(has_effect), Some(code)] = row.as_slice() {
                let code = Statement::new(code);
                // PL/pgSQL's EXECUTE runs a string, which may call anything.
                if has_effect == "t" || code.has_word(&["execute", SET_CONFIG]) {
                    catalog.add(kind, name);
                } else {
                    undecided.push((kind, name, code));
                }
            }
        }
        catalog.functions.remove(SET_CONFIG);
        loop {
            let found: Vec<_> = undecided
                .extract_if(.., |(_, _, code)| catalog.is_volatile(code))
                .collect();
            if found.is_empty() {
                return Ok(catalog);
            }
            for (kind, name, _) in found {
                catalog.add(kind, name);
            }
        }
    }

    fn add(&mut self, kind: &str, name: &str) {
        let names = match kind {
            "call" => &mut self.functions,
            "operator" => &mut self.operators,
            _ => &mut self.names,
        };
        names.insert(name.to_lowercase());
    }

    pub(super) fn is_volatile(&self, statement: &Statement) -> bool {
        if !statement.called_names().is_disjoint(&self.functions) {
            return true;
        }
        if !self.names.is_empty() && !statement.names().is_disjoint(&self.names) {
            return true;
        }
        let text = statement.text();
        self.operators
            .iter()
            .any(|operator| text.contains(operator))
    }
}
