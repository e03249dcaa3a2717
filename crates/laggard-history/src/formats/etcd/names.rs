//! The names that etcd's reports define. Any other field may change the meaning of its request, as
//! `KeysOnly` does, so it is refused unless it is empty.

use serde_json::{Map, Value};

use crate::formats::{
    ignored::IgnoredParts,
    place::{LineColumn, ParseResult, quoted},
};

/// The fields that hold objects, each with the fields of those. The operation itself has no name.
const FIELDS: [(&str, &str); 11] = [
    ("", "ClientId Input Call Output Return Metadata"),
    (
        "Input",
        "Type Range Txn LeaseGrant LeaseRevoke Defragment Compact",
    ),
    (
        "Output",
        "Range Txn LeaseGrant LeaseRevoke Defragment Compact Revision Error ClientError \
         PartialResponse Persisted PersistedRevision MemberID",
    ),
    ("Range", "Start End Limit Revision KeysOnly KVs Count"),
    (
        "Txn",
        "Conditions OperationsOnSuccess OperationsOnFailure Failure Results",
    ),
    ("Conditions", "Key ExpectedRevision ExpectedVersion"),
    (
        "OperationsOnSuccess OperationsOnFailure",
        "Type Range Put Delete",
    ),
    ("Results", "KVs Count Deleted"),
    ("Put Delete KVs", "Key Value LeaseID ModRevision Version"),
    ("Value", "Value Hash"),
    ("LeaseRevoke", "LeaseID"),
];
const TYPES: &str = "range txn leaseGrant leaseRevoke defragment compact range-operation \
                     put-operation delete-operation";
const UNKNOWN_HELP: &str = "only etcd's requests and responses are known here; remove the field if \
                            it does not matter, or convert the file to the json format";

/// Returns an operation with each name in etcd's own letter case, and without unknown fields.
pub(super) fn known_fields(
    entries: Vec<(String, Value)>,
    position: LineColumn,
    ignored: &mut IgnoredParts,
) -> ParseResult<Value> {
    let (_, names) = FIELDS[0];
    FieldCheck { position, ignored }.object(names, entries)
}

struct FieldCheck<'a> {
    position: LineColumn,
    ignored: &'a mut IgnoredParts,
}

impl FieldCheck<'_> {
    fn object(
        &mut self,
        names: &str,
        entries: impl IntoIterator<Item = (String, Value)>,
    ) -> ParseResult<Value> {
        let mut object = Map::new();
        for (name, value) in entries {
            let (fault, help) = match spelling(names, &name) {
                Some(known) if object.contains_key(known) => ("twice", "remove one of them"),
                Some(known) => {
                    object.insert(known.to_owned(), self.field(known, value)?);
                    continue;
                }
                None if value.is_null() || value == false || value == "" => {
                    self.ignored.add_field(&name, self.position.line);
                    continue;
                }
                None => ("that is unknown", UNKNOWN_HELP),
            };
            let message = format!("this operation has a field {} {fault}", quoted(&name));
            return Err(self.position.error(message, help));
        }
        Ok(Value::Object(object))
    }

    fn field(&mut self, name: &str, value: Value) -> ParseResult<Value> {
        match value {
            Value::String(word) if name == "Type" => {
                Ok(spelling(TYPES, &word).unwrap_or(&word).into())
            }
            Value::Array(items) => items.into_iter().map(|it| self.field(name, it)).collect(),
            Value::Object(entries) => {
                match FIELDS.iter().find(|(of, _)| spelling(of, name).is_some()) {
                    Some((_, names)) => self.object(names, entries),
                    None => Ok(Value::Object(entries)),
                }
            }
            other => Ok(other),
        }
    }
}

/// Returns the one of `names` that is `word` in some letter case.
fn spelling<'a>(names: &'a str, word: &str) -> Option<&'a str> {
    names
        .split(' ')
        .find(|name| name.eq_ignore_ascii_case(word))
}
