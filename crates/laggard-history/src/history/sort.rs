//! Sorts recorded operations by object, and checks that the model knows each of them.

use super::{
    History, HistoryOutcome, HistoryValue, InitialState, ObjectAction, ObjectHistory, ObjectModel,
    Operation, OutcomeCounts, RecordedOperation, SourceLines, shortened,
};
use HistoryValue::Nil;
use ObjectModel::{CasRegister, Counter, Kv, Register, Set};
use std::mem::take;
use strum::VariantArray;

/// An operation that the model does not know.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{lines}: {message}\n{help}")]
pub struct UnsupportedOperation {
    /// The lines of the operation in its file.
    pub lines: SourceLines,
    /// What is wrong.
    pub message: String,
    /// What to try.
    pub help: String,
}

type ModelResult<T> = Result<T, UnsupportedOperation>;

/// The largest absolute amount that one operation may add to a counter. The sum of millions of such
/// amounts still fits into 64 bits.
const MAX_AMOUNT: i64 = 1_000_000_000_000;

impl History {
    /// Groups `recorded` by object. Failed operations and reads that never returned go to
    /// [`Self::uninformative`].
    ///
    /// # Errors
    ///
    /// Fails at the first operation that `model` does not have.
    pub fn new(
        model: ObjectModel,
        initial: impl Into<InitialState>,
        mut recorded: Vec<RecordedOperation>,
    ) -> Result<Self, UnsupportedOperation> {
        if has_keys_in_values(&recorded) {
            recorded.iter_mut().try_for_each(split_key)?;
        } else if let Some(error) = missing_key(&recorded) {
            return Err(error);
        }
        if let Some(error) = first_error(model, &recorded) {
            return Err(with_fitting_model(error, &recorded));
        }
        let mut counts = OutcomeCounts::default();
        let mut indices = std::collections::BTreeMap::new();
        let mut objects: Vec<ObjectHistory> = Vec::new();
        let mut uninformative = Vec::new();
        for operation in recorded {
            match operation.outcome {
                HistoryOutcome::Ok => counts.ok += 1,
                HistoryOutcome::Fail => counts.failed += 1,
                HistoryOutcome::Unknown => counts.unknown += 1,
            }
            let index = *indices
                .entry(operation.key.clone())
                .or_insert(objects.len());
            if index == objects.len() {
                objects.push(ObjectHistory {
                    key: operation.key.clone(),
                    operations: Vec::new(),
                });
            }
            let operations = &mut objects[index].operations;
            match (action(model, &operation)?, operation.outcome) {
                (Some(action), HistoryOutcome::Ok) => {
                    operations.push(completed(&operation, action));
                }
                (Some(action), HistoryOutcome::Unknown) => operations.push(Operation {
                    returned: None,
                    ..completed(&operation, action)
                }),
                (None, _) | (_, HistoryOutcome::Fail) => uninformative.push(operation),
            }
        }
        for object in &mut objects {
            object.operations.sort_by_key(|operation| operation.invoked);
        }
        Ok(Self {
            model,
            initial: initial.into(),
            objects,
            uninformative,
            counts,
        })
    }

    /// Returns the failed operations on `object`, the latest first, converted as if they had taken
    /// effect.
    pub fn failed<'a>(&'a self, object: &'a ObjectHistory) -> impl Iterator<Item = Operation> + 'a {
        let recorded = self.uninformative.iter().rev();
        let failed = recorded.filter(|operation| {
            operation.outcome == HistoryOutcome::Fail && operation.key == object.key
        });
        failed.filter_map(|operation| {
            Some(completed(operation, action(self.model, operation).ok()??))
        })
    }
}

/// Returns true if each value begins with its key, as in Jepsen's independent tuples. In that form
/// no operation has a key field, and each is invoked with `[key value]`. A read is invoked with
/// `[key nil]`, and a `cas` with `[key [old new]]` or `[key old new]`. A single read that is
/// invoked without a value therefore rules out this form.
fn has_keys_in_values(recorded: &[RecordedOperation]) -> bool {
    recorded.iter().all(has_key_in_value)
}

fn has_key_in_value(operation: &RecordedOperation) -> bool {
    let is_tuple = match (&*operation.function, &operation.argument) {
        ("cas", HistoryValue::List(tuple)) => match &**tuple {
            [_, HistoryValue::List(pair)] => pair.len() == 2,
            other => other.len() == 3,
        },
        (_, HistoryValue::List(tuple)) => tuple.len() == 2,
        _ => false,
    };
    is_tuple && operation.key.is_none()
}

/// Returns an error if a read names its key as `[key nil]`, and another operation does not. All keys
/// would then be taken for parts of the values of one object.
fn missing_key(recorded: &[RecordedOperation]) -> Option<UnsupportedOperation> {
    let keyed = recorded.iter().find(|operation| {
        operation.is_read() && operation.key.is_none() && operation.argument.is_key_without_value()
    })?;
    let other = recorded.iter().find(|one| !has_key_in_value(one))?;
    let message = format!(
        "this operation is invoked with {}, which is no pair [key value] as on line {}",
        other.argument.short(),
        keyed.lines.invoked
    );
    let help = "give all operations their keys in the same way".to_owned();
    Some(unsupported(other, message, help))
}

fn first_error(model: ObjectModel, recorded: &[RecordedOperation]) -> Option<UnsupportedOperation> {
    recorded
        .iter()
        .find_map(|operation| action(model, operation).err())
}

/// Extends the error's help text with a model that accepts the whole history, or with a note that
/// no model does.
fn with_fitting_model(
    error: UnsupportedOperation,
    recorded: &[RecordedOperation],
) -> UnsupportedOperation {
    let help = match ObjectModel::VARIANTS
        .iter()
        .copied()
        .find(|other| first_error(*other, recorded).is_none())
    {
        Some(other) => format!(
            "`--model {}` reads this history; {}",
            other.name(),
            error.help
        ),
        None => format!("{}; no other model reads this history", error.help),
    };
    UnsupportedOperation { help, ..error }
}

/// Moves the key of an operation from its value to its own field.
fn split_key(operation: &mut RecordedOperation) -> ModelResult<()> {
    (operation.key, operation.argument) = split_tuple(take(&mut operation.argument));
    if operation.outcome == HistoryOutcome::Ok {
        if !result_has_key(operation) {
            return Err(key_mismatch(
                operation,
                operation.key.as_ref().unwrap_or(&Nil),
            ));
        }
        (_, operation.result) = split_tuple(take(&mut operation.result));
    }
    Ok(())
}

/// Returns true if the result is `[key value]`, or `[key old new]` for a compare-and-set.
fn result_has_key(operation: &RecordedOperation) -> bool {
    let HistoryValue::List(tuple) = &operation.result else {
        return false;
    };
    let has_right_length = match tuple.len() {
        2 => true,
        3 => operation.function == "cas",
        _ => false,
    };
    has_right_length && tuple.first() == operation.key.as_ref()
}

/// Splits `[key value]` into the key and the value. `[key old new]` is treated like `[key [old
/// new]]`.
fn split_tuple(tuple: HistoryValue) -> (Option<HistoryValue>, HistoryValue) {
    match tuple {
        HistoryValue::List(mut tuple) if tuple.len() == 2 || tuple.len() == 3 => {
            let key = tuple.remove(0);
            let value = if tuple.len() == 1 {
                tuple.remove(0)
            } else {
                HistoryValue::List(tuple)
            };
            (Some(key), value)
        }
        other => (None, other),
    }
}

fn key_mismatch(operation: &RecordedOperation, key: &HistoryValue) -> UnsupportedOperation {
    let shown = key.short();
    let returned = operation.result.short();
    let line = operation.lines.returned.unwrap_or(operation.lines.invoked);
    let message = format!(
        "this operation was invoked with the key {shown} and returned {returned} on line {line}"
    );
    let help = match &operation.result {
        HistoryValue::List(tuple)
            if tuple.first().is_some_and(|other| other.is_same_number(key)) =>
        {
            let other = tuple[0].short();
            format!(
                "{shown} and {other} are two keys, even if they mean one number: write both alike"
            )
        }
        _ => "every value of this history is a pair [key value], so a return has the same key"
            .to_owned(),
    };
    unsupported(operation, message, help)
}

fn completed(operation: &RecordedOperation, action: ObjectAction) -> Operation {
    let RecordedOperation {
        process,
        function,
        invoked,
        returned,
        lines,
        ..
    } = operation;
    let process = process.clone();
    let function = function.clone();
    Operation {
        process,
        function,
        action,
        invoked: *invoked,
        returned: *returned,
        lines: *lines,
    }
}

/// The action of an operation, even of a failed one; `None` for a read that never returned.
fn action(model: ObjectModel, operation: &RecordedOperation) -> ModelResult<Option<ObjectAction>> {
    let value = || match (&operation.argument, operation.outcome) {
        // If the invocation has no value, take the value from the result.
        (Nil, HistoryOutcome::Ok) => operation.result.clone(),
        (argument, _) => argument.clone(),
    };
    Ok(Some(match (model, &*operation.function) {
        (_, "read") | (Kv, "get") if operation.outcome != HistoryOutcome::Ok => return Ok(None),
        (_, "read") | (Kv, "get") => ObjectAction::Read(parse_read_result(model, operation)?),
        (Register | CasRegister, "write") => ObjectAction::Write(value()),
        (Kv, "put" | "write") => ObjectAction::Write(string(operation, &value())?),
        (Kv, "append") => ObjectAction::Append(string(operation, &value())?),
        (CasRegister, "cas") => match value() {
            HistoryValue::List(mut pair) if pair.len() == 2 => {
                let to = pair.remove(1);
                ObjectAction::Cas(pair.remove(0), to)
            }
            other => {
                let message = format!(
                    "a cas is invoked with [old new], and this one with {}",
                    other.short()
                );
                return Err(unsupported(
                    operation,
                    message,
                    "write the value as [1 2]".to_owned(),
                ));
            }
        },
        (Set, "add") => ObjectAction::Add(value()),
        (Set, "remove") => ObjectAction::Remove(value()),
        (Counter, "add") => match value() {
            amount @ HistoryValue::Integer(number)
                if (-MAX_AMOUNT..=MAX_AMOUNT).contains(&number) =>
            {
                ObjectAction::Add(amount)
            }
            other => {
                let message = format!("a counter cannot add {}", other.short());
                let help =
                    format!("an amount is a whole number from -{MAX_AMOUNT} to {MAX_AMOUNT}");
                return Err(unsupported(operation, message, help));
            }
        },
        (_, other) => {
            let name = model.name();
            let other = shortened(&other.escape_debug().to_string());
            let help = format!("{name} has {}", model.functions().join(", "));
            return Err(unsupported(
                operation,
                format!("the model {name} has no operation `{other}`"),
                help,
            ));
        }
    }))
}

/// The value that a read returned, in the form that the model expects.
fn parse_read_result(
    model: ObjectModel,
    operation: &RecordedOperation,
) -> ModelResult<HistoryValue> {
    match (model, operation.result.clone()) {
        (Register | CasRegister, result) => Ok(result),
        (Kv, result) => string(operation, &result),
        (Counter, Nil) => Ok(HistoryValue::Integer(0)),
        (Counter, sum @ HistoryValue::Integer(_)) => Ok(sum),
        (Counter, other) => {
            let message = format!(
                "a read of a counter returns its sum, and this one {}",
                other.short()
            );
            Err(unsupported(
                operation,
                message,
                "a sum is a whole number".to_owned(),
            ))
        }
        (Set, Nil) => Ok(HistoryValue::Set(Vec::new())),
        (Set, HistoryValue::List(members) | HistoryValue::Set(members)) => {
            Ok(HistoryValue::set(members))
        }
        (Set, other) => {
            let message = format!(
                "a read of a set returns its members, and this one {}",
                other.short()
            );
            Err(unsupported(
                operation,
                message,
                "members are written as #{1 2} or [1 2]".to_owned(),
            ))
        }
    }
}

/// Converts a value to a string for the key-value model. A number becomes its digits, and nil
/// becomes the empty string.
fn string(operation: &RecordedOperation, value: &HistoryValue) -> ModelResult<HistoryValue> {
    match value {
        Nil => Ok(HistoryValue::text("")),
        HistoryValue::Text(text) | HistoryValue::Number(text) => Ok(HistoryValue::text(text)),
        HistoryValue::Integer(number) => Ok(HistoryValue::Text(number.to_string())),
        other => {
            let message = format!(
                "the values of the kv model are strings, and this is {}",
                other.short()
            );
            Err(unsupported(
                operation,
                message,
                "a string stands in quotes".to_owned(),
            ))
        }
    }
}

fn unsupported(
    operation: &RecordedOperation,
    message: String,
    help: String,
) -> UnsupportedOperation {
    UnsupportedOperation {
        lines: operation.lines,
        message,
        help,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn recorded(function: &str, argument: HistoryValue, result: HistoryValue) -> RecordedOperation {
        RecordedOperation {
            process: "0".to_owned(),
            function: function.to_owned(),
            key: None,
            argument,
            result,
            outcome: HistoryOutcome::Ok,
            invoked: 0,
            returned: Some(1),
            lines: SourceLines {
                invoked: 1,
                returned: Some(2),
            },
        }
    }

    fn pair(a: HistoryValue, b: HistoryValue) -> HistoryValue {
        HistoryValue::List(vec![a, b])
    }

    #[test]
    fn tuples_are_keys_only_if_every_operation_has_one() {
        let one = || HistoryValue::Integer(1);
        let seven = || HistoryValue::Integer(7);
        let read = recorded("read", pair(one(), Nil), pair(one(), seven()));
        let write = recorded("write", pair(one(), seven()), pair(one(), seven()));
        assert!(has_keys_in_values(&[read.clone(), write.clone()]));
        let plain = recorded("read", Nil, pair(one(), seven()));
        assert!(!has_keys_in_values(&[plain, write.clone()]));
        let cas = recorded("cas", pair(one(), one()), Nil);
        assert!(!has_keys_in_values(&[cas]));

        let history = History::new(Register, Nil, vec![read, write]).expect("known operations");
        assert_eq!(history.objects.len(), 1);
        assert_eq!(history.objects[0].key, Some(one()));
        assert_eq!(
            history.objects[0].operations[0].action,
            ObjectAction::Read(seven())
        );
    }

    #[test]
    fn a_model_says_which_other_model_knows_an_operation() {
        let cas = recorded(
            "cas",
            pair(HistoryValue::Integer(1), HistoryValue::Integer(2)),
            Nil,
        );
        let error = History::new(Register, Nil, vec![cas]).expect_err("a register has no cas");
        assert!(error.help.contains("--model cas-register"), "{error:?}");
        let odd = recorded("dequeue", Nil, Nil);
        let error = History::new(Kv, Nil, vec![odd]).expect_err("no such operation");
        assert!(
            error.message.contains("`dequeue`") && error.help.contains("get, put, append"),
            "{error:?}"
        );
    }

    #[test]
    fn failed_operations_and_reads_without_an_answer_are_put_aside() {
        let mut failed = recorded("write", HistoryValue::Integer(1), Nil);
        failed.outcome = HistoryOutcome::Fail;
        let mut lost = recorded("read", Nil, Nil);
        lost.outcome = HistoryOutcome::Unknown;
        lost.returned = None;
        let history = History::new(Register, Nil, vec![failed, lost]).expect("known operations");
        assert!(history.objects[0].operations.is_empty());
        assert_eq!(history.uninformative.len(), 2);
        assert_eq!(
            history.counts,
            OutcomeCounts {
                ok: 0,
                failed: 1,
                unknown: 1
            }
        );
    }
}
