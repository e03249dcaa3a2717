//! Sorts the fields of an event in EDN or JSON, and accounts for those that we do not know.
//!
//! An unknown field is usually a remark, which the report names. But if it only ever stands where
//! a needed field is missing, it may be that field under another name, and the file is refused.

use std::{collections::BTreeMap, fmt::Display};

use serde_json::Value;
use strum::{EnumCount, IntoStaticStr};

use super::{
    ignored::IgnoredParts,
    moment::{Moment, Scalar},
    place::{LineColumn, ParseResult, quoted},
};
use crate::history::{HistoryOutcome, HistoryValue, Phase, is_read};

/// Jepsen defines these fields. No verdict needs them, as long as `type` has the outcome.
const ERRORS: [&str; 2] = ["error", "exception"];

#[derive(Debug, Clone, Copy, PartialEq, Eq, EnumCount, IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub(super) enum Field {
    Process,
    Type,
    F,
    Key,
    Value,
    Index,
    Time,
    Result,
    Start,
    End,
}

impl Field {
    pub(super) const OF_EVENT: &[Self] = &[
        Self::Process,
        Self::Type,
        Self::F,
        Self::Key,
        Self::Value,
        Self::Index,
        Self::Time,
    ];
    pub(super) const OF_OPERATION: &[Self] = &[
        Self::Process,
        Self::Type,
        Self::F,
        Self::Key,
        Self::Value,
        Self::Index,
        Self::Time,
        Self::Result,
        Self::Start,
        Self::End,
    ];

    pub(super) fn name(self) -> &'static str {
        self.into()
    }

    /// Returns the optional fields whose absence would change what such an event says.
    pub(super) fn needed_by(phase: Phase, function: &str) -> &'static [Self] {
        match (phase, is_read(function)) {
            (Phase::Invoke, true) => &[Self::Key],
            (Phase::Invoke, false) => &[Self::Key, Self::Value],
            (Phase::Return(HistoryOutcome::Ok), true) => &[Self::Value],
            (Phase::Return(_), _) => &[],
        }
    }
}

pub(super) trait FieldValue: Display {
    fn scalar(&self) -> Scalar<'_>;
}

impl FieldValue for HistoryValue {
    fn scalar(&self) -> Scalar<'_> {
        match self {
            Self::Nil => Scalar::Empty,
            Self::Bool(flag) => Scalar::Flag(*flag),
            Self::Integer(number) => Scalar::Integer((*number).into()),
            Self::Text(text) if text.is_empty() => Scalar::Empty,
            Self::Number(text) | Self::Text(text) => Scalar::Word(text),
            Self::Symbol(word) => Scalar::Word(word.trim_start_matches(':')),
            Self::Tagged(_, inner) => inner.scalar(),
            Self::List(_) | Self::Set(_) | Self::Map(_) => Scalar::Other,
        }
    }
}

impl FieldValue for Value {
    fn scalar(&self) -> Scalar<'_> {
        match self {
            Self::Null => Scalar::Empty,
            Self::Bool(flag) => Scalar::Flag(*flag),
            Self::Number(number) => match number.as_i128() {
                Some(integer) => Scalar::Integer(integer),
                None => number.as_f64().map_or(Scalar::Other, Scalar::Float),
            },
            Self::String(text) if text.is_empty() => Scalar::Empty,
            Self::String(text) => Scalar::Word(text),
            Self::Array(members) if members.is_empty() => Scalar::Empty,
            Self::Object(fields) if fields.is_empty() => Scalar::Empty,
            Self::Array(_) | Self::Object(_) => Scalar::Other,
        }
    }
}

/// The fields of one event, whose values are `V`.
pub(super) struct Fields<V> {
    pub(super) position: LineColumn,
    known: [Option<V>; Field::COUNT],
    pub(super) unknown: Vec<(String, V)>,
}

impl<V> Fields<V> {
    /// Sorts `entries` by their names, which may have any letter case and a leading colon.
    pub(super) fn new(
        position: LineColumn,
        defined: &[Field],
        entries: impl IntoIterator<Item = (String, V)>,
    ) -> ParseResult<Self> {
        let mut known = [const { None }; Field::COUNT];
        let mut unknown = Vec::new();
        for (name, value) in entries {
            let word = name.trim_start_matches(':');
            let mut fields = defined.iter();
            if let Some(field) = fields.find(|field| word.eq_ignore_ascii_case(field.name())) {
                if known[*field as usize].replace(value).is_some() {
                    let message = format!("this has the field {} twice", quoted(&name));
                    return Err(position.error(message, "remove one of them"));
                }
            } else {
                unknown.push((name, value));
            }
        }
        if known[Field::Type as usize].is_some() {
            unknown.retain(|(name, _)| !ERRORS.iter().any(|error| is_called(name, error)));
        }
        Ok(Self {
            position,
            known,
            unknown,
        })
    }

    /// Creates the fields of an event that gives them by position.
    pub(super) fn of_known(
        position: LineColumn,
        entries: impl IntoIterator<Item = (Field, V)>,
    ) -> Self {
        let mut known = [const { None }; Field::COUNT];
        for (field, value) in entries {
            known[field as usize] = Some(value);
        }
        Self {
            position,
            known,
            unknown: Vec::new(),
        }
    }

    pub(super) fn get(&self, field: Field) -> Option<&V> {
        self.known[field as usize].as_ref()
    }

    pub(super) fn take(&mut self, field: Field) -> Option<V> {
        self.known[field as usize].take()
    }

    fn has(&self, field: Field) -> bool {
        self.get(field).is_some() || (field == Field::Value && self.get(Field::Result).is_some())
    }
}

impl<V: FieldValue> Fields<V> {
    /// Returns the time in `field`, or `None` if it is missing or empty.
    pub(super) fn moment(&self, field: Field) -> ParseResult<Option<Moment>> {
        self.get(field).map_or(Ok(None), |value| {
            Moment::read(field.name(), value.scalar(), self.position)
        })
    }

    /// Returns the time of an event. Without `time`, a `timestamp` that holds a time is used.
    pub(super) fn take_time(&mut self) -> ParseResult<Option<Moment>> {
        if self.get(Field::Time).is_none()
            && let Some(index) = self.unknown.iter().position(|(name, value)| {
                is_called(name, "timestamp") && Moment::parse(value.scalar()).is_some()
            })
        {
            self.known[Field::Time as usize] = Some(self.unknown.remove(index).1);
        }
        self.moment(Field::Time)
    }
}

fn is_called(name: &str, wanted: &str) -> bool {
    name.trim_start_matches(':').eq_ignore_ascii_case(wanted)
}

/// The fields that the events of a file have had so far.
#[derive(Debug, Default)]
pub(super) struct FieldCensus {
    /// The first line that has each known field.
    first_lines: [Option<usize>; Field::COUNT],
    unknown: BTreeMap<String, UnknownField>,
}

#[derive(Debug)]
struct UnknownField {
    first: LineColumn,
    /// The fields that all events with this one need and lack.
    may_replace: Vec<Field>,
}

impl FieldCensus {
    /// Counts the `fields` of an event that says something else without one of the `needed` ones.
    pub(super) fn count<V>(&mut self, fields: &Fields<V>, needed: &[Field]) {
        for field in [Field::Key, Field::Value, Field::End] {
            if fields.has(field) {
                self.first_lines[field as usize].get_or_insert(fields.position.line);
            }
        }
        let is_missing = |field: &Field| needed.contains(field) && !fields.has(*field);
        for (name, _) in &fields.unknown {
            if let Some(earlier) = self.unknown.get_mut(name) {
                earlier.may_replace.retain(is_missing);
            } else {
                let field = UnknownField {
                    first: fields.position,
                    may_replace: needed.iter().copied().filter(is_missing).collect(),
                };
                self.unknown.insert(name.clone(), field);
            }
        }
    }

    /// Adds the unknown fields to `ignored`, or fails at one that may be a needed field.
    pub(super) fn finish(self, ignored: &mut IgnoredParts) -> ParseResult<()> {
        let has_values = self.first_lines[Field::Value as usize].is_some();
        for (name, UnknownField { first, may_replace }) in &self.unknown {
            let replaced = may_replace.iter().find_map(|field| {
                let line = self.first_lines[*field as usize]?;
                Some((*field, format!("unlike line {line}, this has no")))
            });
            // A history may do without keys, but not without values.
            let value = (!has_values).then(|| (Field::Value, "nothing in this file has a".into()));
            if let Some((field, lack)) = replaced.or(value) {
                let [name, field] = [name, field.name()].map(quoted);
                let message = format!("the field {name} is unknown, and {lack} field {field}");
                let help = format!("if {name} means {field}, rename it; otherwise add {field}");
                return Err(first.error(message, &help));
            }
            ignored.add_field(name, first.line);
        }
        Ok(())
    }
}
