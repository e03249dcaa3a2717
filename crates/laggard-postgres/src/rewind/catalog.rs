//! Which reads are safe to repeat. Even in a read-only transaction, a volatile function can take a
//! lock or call another server, and a view or another function can hide it.
//!
//! A function in SQL or PL/pgSQL is judged by its body, because few authors declare a volatility.
//! Functions of the same name are told apart by their schemas, but not by their arguments.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use crate::{connection::Connection, error::ServerError, sql::Statement};

const QUERY: &str = include_str!("catalog.sql");
/// A volatile function whose effect a rollback undoes.
const SET_CONFIG: &str = "set_config";
/// The functions that follow the session's seed.
const SEEDED_FUNCTIONS: [&str; 2] = ["random", "random_normal"];
/// The commands with which the body of a volatile function can change rows or the session.
const COMMANDS_WITH_EFFECT: &[&str] = &[
    "alter",
    "analyze",
    "call",
    "checkpoint",
    "close",
    "copy",
    "create",
    "deallocate",
    "delete",
    "discard",
    "do",
    "drop",
    "fetch",
    "grant",
    "insert",
    "listen",
    "load",
    "lock",
    "merge",
    "move",
    "notify",
    "open",
    "prepare",
    "refresh",
    "reindex",
    "reset",
    "revoke",
    "set",
    "share",
    "truncate",
    "unlisten",
    "update",
];

/// How a statement uses an object.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, strum::EnumString)]
#[strum(serialize_all = "lowercase")]
enum Usage {
    Call,
    Relation,
    /// A type, or a function that can be written like a column.
    Name,
    Operator,
}

#[derive(Debug)]
struct Object {
    usage: Usage,
    name: String,
    /// The schema, if a statement must name it to reach the object.
    schema: Option<String>,
    code: Arc<Statement>,
}

/// The objects that have some property, as the schemas of each name. All are in lower case.
#[derive(Debug, Default)]
struct Objects(BTreeMap<Usage, BTreeMap<String, BTreeSet<Option<String>>>>);

impl Objects {
    fn add(&mut self, usage: Usage, name: &str, schema: Option<&str>) {
        let schemas = self.0.entry(usage).or_default().entry(name.to_owned());
        schemas.or_default().insert(schema.map(str::to_owned));
    }

    /// Adds each of `others` whose code leads to one of these objects.
    fn add_users(&mut self, others: &[Object]) {
        let mut others: Vec<&Object> = others.iter().collect();
        loop {
            let found: Vec<_> = others
                .extract_if(.., |object| self.is_used_by(&object.code))
                .collect();
            if found.is_empty() {
                return;
            }
            for object in found {
                self.add(object.usage, &object.name, object.schema.as_deref());
            }
        }
    }

    fn is_used_by(&self, statement: &Statement) -> bool {
        self.0.iter().any(|(usage, objects)| {
            let used = match usage {
                Usage::Call => statement.called_names(),
                Usage::Relation => statement.source_names(),
                Usage::Name => statement.names(),
                Usage::Operator => {
                    let signs = statement.signs();
                    let operators = objects.keys().filter(|name| signs.contains(*name));
                    operators.cloned().collect()
                }
            };
            let mut schemas = used.iter().filter_map(|name| objects.get(name)).flatten();
            schemas.any(|schema| {
                schema
                    .as_ref()
                    .is_none_or(|schema| statement.names().contains(schema))
            })
        })
    }
}

/// The statements with which a connection has set its search path, in lower case.
#[derive(Debug, Default)]
pub(super) struct SearchPaths(BTreeSet<String>);

impl SearchPaths {
    /// Returns true if the statement is new.
    pub(super) fn add(&mut self, statement: &Statement) -> bool {
        self.0.insert(statement.text().to_lowercase())
    }

    /// A parameter, or a subquery, can stand for any schema.
    fn may_include(&self, schema: &str) -> bool {
        self.0
            .iter()
            .any(|text| text.contains(schema) || text.starts_with("select"))
    }
}

#[derive(Debug, Default)]
pub(super) struct Catalog {
    with_effect: Objects,
    seeded: Objects,
}

impl Catalog {
    /// Reads the catalog inside the open transaction, which sees the test's own objects. A savepoint
    /// keeps an error from ending that transaction.
    pub(super) async fn load(
        connection: &mut Connection,
        paths: &SearchPaths,
    ) -> Result<Self, ServerError> {
        let statements = [
            "savepoint laggard_catalog",
            "set local statement_timeout = '10s'",
            QUERY,
        ];
        let rows = connection.run(&statements).await;
        connection
            .run(&["rollback to laggard_catalog", "release laggard_catalog"])
            .await?;

        let mut catalog = Self::default();
        let mut undecided = Vec::new();
        for row in rows? {
            let [
                Some(usage),
                Some(name),
                Some(schema),
                Some(effect),
                Some(code),
            ] = row.as_slice()
            else {
                continue;
            };
            let object = Object {
                usage: usage.parse().unwrap_or(Usage::Name),
                name: name.to_lowercase(),
                schema: Some(schema.to_lowercase())
                    .filter(|schema| !schema.is_empty() && !paths.may_include(schema)),
                code: Statement::new(code),
            };
            // PL/pgSQL's EXECUTE runs a string, which may call anything.
            let has_effect = effect == "yes"
                || object.code.has_word(&["execute", SET_CONFIG])
                || effect == "if it writes" && object.code.has_word(COMMANDS_WITH_EFFECT);
            if !has_effect {
                undecided.push(object);
            } else if object.name != SET_CONFIG {
                catalog
                    .with_effect
                    .add(object.usage, &object.name, object.schema.as_deref());
            }
        }
        for name in SEEDED_FUNCTIONS {
            catalog.seeded.add(Usage::Call, name, None);
        }
        catalog.with_effect.add_users(&undecided);
        catalog.seeded.add_users(&undecided);
        Ok(catalog)
    }

    pub(super) fn may_have_effect(&self, statement: &Statement) -> bool {
        self.with_effect.is_used_by(statement)
    }

    /// Returns true if the statement may call `random()`.
    pub(super) fn is_seeded(&self, statement: &Statement) -> bool {
        self.seeded.is_used_by(statement)
    }
}
