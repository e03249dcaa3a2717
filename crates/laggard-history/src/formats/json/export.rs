//! Reads the history that `laggard export --format json` writes, with the meaning that the export
//! in EDN gives to the same run.

use std::collections::BTreeMap;

use serde::{Deserialize, de::DeserializeOwned};
use serde_json::Value;

use super::{objects::member_positions, to_history_value};
use crate::{
    formats::place::{LineColumn, ParseResult, quoted},
    history::{HistoryOutcome, HistoryValue, RecordedOperation, SourceLines},
};

const SCHEMA: &str = "laggard-history/2";
const HELP: &str = "export the run again with `laggard export --format json`";
/// The client of a preset that declares none. It counts as a different writer at each replica.
const KEYBOARD: &str = "you";

#[derive(Deserialize)]
struct ExportedOperation {
    client: String,
    key: String,
    action: String,
    value: Value,
    contacts: Vec<String>,
    invoked: Point,
    returned: Option<Point>,
    outcome: Outcome,
    /// The values that a read returned.
    result: Option<Vec<Value>>,
    accepted: Option<Accepted>,
}

#[derive(Clone, Copy, Deserialize)]
struct Point {
    order: u32,
    at_ns: u64,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Outcome {
    Ok,
    Fail,
    Unknown,
}

#[derive(Deserialize)]
struct Accepted {
    version: Version,
}

#[derive(Deserialize)]
struct Version {
    expires_ns: Option<i64>,
}

/// Returns the schema that an object names, if it is one of laggard's.
pub(super) fn schema(object: &[(String, Value)]) -> Option<&str> {
    let (_, schema) = object.iter().find(|(name, _)| name == "schema")?;
    schema.as_str().filter(|name| name.starts_with("laggard-"))
}

/// Returns the operations of the export `object`, which is all of `text` and begins at `position`.
pub(super) fn read(
    text: &str,
    position: LineColumn,
    object: Vec<(String, Value)>,
) -> ParseResult<Vec<RecordedOperation>> {
    if let Some(other) = schema(&object).filter(|name| *name != SCHEMA) {
        let message = format!("this file has the schema {}, not `{SCHEMA}`", quoted(other));
        return Err(position.error(message, HELP));
    }
    let mut object: BTreeMap<String, Value> = object.into_iter().collect();
    let mut field = |name| object.remove(name).unwrap_or_default();
    let initial: BTreeMap<String, Value> = parse(field("initial"), position)?;
    let members: Vec<Value> = parse(field("operations"), position)?;
    let positions = member_positions(text, "operations")
        .filter(|positions| positions.len() == members.len())
        .ok_or_else(|| position.error("the operations of this export cannot be found", HELP))?;
    let exported = members.into_iter().zip(&positions);
    let exported = exported.map(|(member, position)| parse(member, *position));
    let exported: Vec<ExportedOperation> = exported.collect::<ParseResult<_>>()?;

    let mut operations = initial_writes(&initial, &exported, position)?;
    let first_time = 2 * operations.len() as u64;
    let mut lanes = Lanes::default();
    for ((one, position), invoked) in exported.iter().zip(positions).zip(invocations(&exported)) {
        let (function, argument, result) = one.meaning(position)?;
        let outcome = match one.outcome {
            Outcome::Ok => HistoryOutcome::Ok,
            Outcome::Unknown if function != "read" => HistoryOutcome::Unknown,
            Outcome::Unknown | Outcome::Fail => HistoryOutcome::Fail,
        };
        let returned = if outcome == HistoryOutcome::Unknown {
            None
        } else {
            one.returned.map(|point| point.order)
        };
        operations.push(RecordedOperation {
            process: lanes.assign(&one.client, invoked, returned),
            function: function.to_owned(),
            key: Some(HistoryValue::text(&one.key)),
            argument,
            result,
            outcome,
            invoked: first_time + u64::from(invoked),
            returned: returned.map(|order| first_time + u64::from(order)),
            lines: lines_at(position),
        });
    }
    Ok(operations)
}

fn parse<T: DeserializeOwned>(value: Value, position: LineColumn) -> ParseResult<T> {
    serde_json::from_value(value)
        .map_err(|error| position.error(format!("this export is damaged: {error}"), HELP))
}

fn lines_at(position: LineColumn) -> SourceLines {
    SourceLines {
        invoked: position.line,
        returned: None,
    }
}

impl ExportedOperation {
    /// Returns the function, the argument and the result that a model knows.
    fn meaning(&self, position: LineColumn) -> ParseResult<(&str, HistoryValue, HistoryValue)> {
        let refuse = |message: &str| {
            let help = "export another key with `--key`, or see the verdicts of `laggard run`";
            Err(position.error(message, help))
        };
        let version = self.accepted.as_ref().map(|accepted| &accepted.version);
        if version.is_some_and(|version| version.expires_ns.is_some()) {
            return refuse("this write expires, which no model can express");
        }
        let result = match self.result.as_deref() {
            None | Some([]) => HistoryValue::Nil,
            Some([value]) => to_history_value(value, position)?,
            Some(_) => {
                return refuse("this read returned siblings, but a register holds one value");
            }
        };
        let (function, argument) = match (&*self.action, to_history_value(&self.value, position)?) {
            ("delete", nil) => ("write", nil),
            ("increment", amount) => ("add", amount),
            ("decrement", HistoryValue::Integer(amount)) => {
                ("add", HistoryValue::Integer(amount.saturating_neg()))
            }
            other => other,
        };
        Ok((function, argument, result))
    }

    fn is_write(&self) -> bool {
        matches!(&*self.action, "write" | "delete")
    }

    /// Returns the replica at which the keyboard wrote.
    fn keyboard_replica(&self) -> Option<&String> {
        if self.is_write() && self.client == KEYBOARD {
            self.contacts.last()
        } else {
            None
        }
    }
}

/// Returns operations that give each key in use its initial value, one after another from time 0.
fn initial_writes(
    initial: &BTreeMap<String, Value>,
    exported: &[ExportedOperation],
    position: LineColumn,
) -> ParseResult<Vec<RecordedOperation>> {
    let is_counter = exported
        .iter()
        .any(|one| matches!(&*one.action, "increment" | "decrement"));
    let mut operations = Vec::new();
    for (key, value) in initial {
        if !exported.iter().any(|one| one.key == *key) {
            continue;
        }
        let (function, values) = match to_history_value(value, position)? {
            HistoryValue::List(members) => ("add", members),
            amount @ HistoryValue::Integer(_) if is_counter => ("add", vec![amount]),
            value => ("write", vec![value]),
        };
        for argument in values {
            let invoked = 2 * operations.len() as u64;
            operations.push(RecordedOperation {
                process: "(initial)".to_owned(),
                function: function.to_owned(),
                key: Some(HistoryValue::text(key)),
                argument,
                result: HistoryValue::Nil,
                outcome: HistoryOutcome::Ok,
                invoked,
                returned: Some(invoked + 1),
                lines: lines_at(position),
            });
        }
    }
    Ok(operations)
}

/// Returns when each operation counts as invoked. A write overlaps the operations that return at
/// the instant of its request, except those of its own writer.
fn invocations(exported: &[ExportedOperation]) -> Vec<u32> {
    let mut first_returns: BTreeMap<u64, u32> = BTreeMap::new();
    let mut returns = BTreeMap::new();
    for one in exported {
        if let Some(Point { order, at_ns }) = one.returned {
            let first = first_returns.entry(at_ns).or_insert(order);
            *first = order.min(*first);
            returns.insert((&one.client, order), one.keyboard_replica());
        }
    }
    let mut invocations = Vec::new();
    for one in exported {
        let Point { order, at_ns } = one.invoked;
        let earliest = match first_returns.get(&at_ns) {
            Some(first) if one.is_write() => order.min(*first),
            _ => order,
        };
        let mut own = returns.range((&one.client, earliest)..(&one.client, order));
        let last = own.rfind(|(_, at)| at.is_none() || **at == one.keyboard_replica());
        invocations.push(last.map_or(earliest, |((_, returned), _)| returned + 1));
    }
    invocations
}

/// Splits each client into processes that do one thing at a time. Holds the last return of each, or
/// `None` once it has an operation of unknown outcome.
#[derive(Default)]
struct Lanes<'a>(BTreeMap<&'a str, Vec<Option<u32>>>);

impl<'a> Lanes<'a> {
    /// Returns the process of an operation: `ann`, or `ann/2` if `ann` is busy.
    fn assign(&mut self, client: &'a str, invoked: u32, returned: Option<u32>) -> String {
        let lanes = self.0.entry(client).or_default();
        let idle = lanes
            .iter()
            .position(|last| last.is_some_and(|last| last < invoked));
        let lane = idle.unwrap_or_else(|| {
            lanes.push(None);
            lanes.len() - 1
        });
        lanes[lane] = returned;
        match lane {
            0 => client.to_owned(),
            _ => format!("{client}/{}", lane + 1),
        }
    }
}
