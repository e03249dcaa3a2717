//! Reads a [`DocumentTree`] into typed values through serde, so that a text is parsed once. A scalar stays as written
//! where a type wants text: `1.50` is not `1.5`.
//!
//! The compiler repeats the generic code for each of some hundred types. So it is short, and a type that wants a map is
//! offered nothing else.

use std::iter::once;

use serde::{
    de::{
        Deserialize, Deserializer, Error as _, Expected, IntoDeserializer, Unexpected, Visitor,
        value::{Error, MapAccessDeserializer, MapDeserializer, SeqDeserializer, StrDeserializer},
    },
    forward_to_deserialize_any,
};
use serde_yaml::Value;

use super::{DocumentTree, LocatedValue, NodeContent, tree::entries_in_order};

/// The name of the enum whose variant is the kind of the value: see `file::either`.
const BY_KIND: &str = "ValueByKind";

impl DocumentTree {
    /// The document as a `T`. Errors name no place: check the document against the schema first.
    pub(crate) fn read<T: for<'de> Deserialize<'de>>(&self) -> Result<T, Error> {
        T::deserialize(ValueDeserializer {
            document: self,
            value: self.root,
            defaults: None,
        })
    }

    /// The value under the top-level `key`. Its maps take each key that they lack from the same map of `defaults`, unless
    /// they have an alternative to it.
    pub(crate) fn read_with_defaults<T: Default + for<'de> Deserialize<'de>>(
        &self,
        key: &str,
        defaults: &Self,
        is_alternative: fn(&str, &str) -> bool,
    ) -> Result<T, Error> {
        let defaults = Some(MapDefaults {
            document: defaults,
            value: defaults.root,
            is_alternative,
        });
        let top = ValueDeserializer {
            document: self,
            value: self.root,
            defaults,
        }
        .entries();
        let value = top.into_iter().flatten().find(|(name, _)| *name == key);
        value.map_or_else(|| Ok(T::default()), |(_, value)| T::deserialize(value))
    }
}

#[derive(Clone, Copy)]
struct ValueDeserializer<'a> {
    document: &'a DocumentTree,
    value: LocatedValue,
    defaults: Option<MapDefaults<'a>>,
}

/// A value of another document, with the keys that a map lacks.
#[derive(Clone, Copy)]
struct MapDefaults<'a> {
    document: &'a DocumentTree,
    value: LocatedValue,
    /// True if a map with the first key takes no default for the second.
    is_alternative: fn(&str, &str) -> bool,
}

impl<'a> MapDefaults<'a> {
    fn entries(self) -> Vec<(&'a str, Self)> {
        let NodeContent::Map(entries) = self.document.content(self.value) else {
            return Vec::new();
        };
        entries_in_order(entries)
            .into_iter()
            .map(|(key, value)| (key, Self { value, ..self }))
            .collect()
    }
}

impl<'a> ValueDeserializer<'a> {
    fn content(self) -> &'a NodeContent {
        self.document.content(self.value)
    }

    /// A scalar as written, without its quotes.
    fn text(self) -> Option<&'a str> {
        match self.content() {
            NodeContent::Scalar(Value::String(text)) => Some(text),
            NodeContent::Scalar(_) => Some(self.document.scalar_source(self.value)),
            NodeContent::List(_) | NodeContent::Map(_) => None,
        }
    }

    fn kind(self) -> &'static str {
        match self.content() {
            NodeContent::Scalar(Value::Number(_)) => "Number",
            NodeContent::Scalar(_) => "Text",
            NodeContent::List(_) => "List",
            NodeContent::Map(_) => "Map",
        }
    }

    fn invalid_type(self, expected: &dyn Expected) -> Error {
        Error::invalid_type(Unexpected::Other(self.kind()), expected)
    }

    fn items(self) -> Option<Vec<Self>> {
        let NodeContent::List(items) = self.content() else {
            return None;
        };
        Some(
            items
                .iter()
                .map(|value| Self {
                    value: *value,
                    defaults: None,
                    ..self
                })
                .collect(),
        )
    }

    /// The entries of a map in the order of the file, then those that come from the defaults.
    fn entries(self) -> Option<Vec<(&'a str, Self)>> {
        let NodeContent::Map(own) = self.content() else {
            return None;
        };
        let mut defaults = self.defaults.map_or_else(Vec::new, MapDefaults::entries);
        let mut entries = Vec::new();
        for (key, value) in entries_in_order(own) {
            let default = defaults.iter().position(|(other, _)| *other == key);
            let defaults = default.map(|index| defaults.remove(index).1);
            entries.push((
                key,
                Self {
                    value,
                    defaults,
                    ..self
                },
            ));
        }
        for (
            key,
            MapDefaults {
                document,
                value,
                is_alternative,
            },
        ) in defaults
        {
            if !own.keys().any(|other| is_alternative(other, key)) {
                entries.push((
                    key,
                    Self {
                        document,
                        value,
                        defaults: None,
                    },
                ));
            }
        }
        Some(entries)
    }

    fn visit_scalar<'de, V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.content() {
            NodeContent::Scalar(Value::String(text)) => visitor.visit_str(text),
            NodeContent::Scalar(Value::Bool(truth)) => visitor.visit_bool(*truth),
            NodeContent::Scalar(Value::Number(number)) => {
                match (number.as_u64(), number.as_i64()) {
                    (Some(number), _) => visitor.visit_u64(number),
                    (None, Some(number)) => visitor.visit_i64(number),
                    (None, None) => visitor.visit_f64(number.as_f64().unwrap_or(f64::NAN)),
                }
            }
            NodeContent::Scalar(_) => visitor.visit_unit(),
            NodeContent::List(_) | NodeContent::Map(_) => Err(self.invalid_type(&visitor)),
        }
    }
}

impl IntoDeserializer<'_, Error> for ValueDeserializer<'_> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

macro_rules! scalars {
    ($($read:ident)*) => {
        $(fn $read<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
            self.visit_scalar(visitor)
        })*
    };
}

impl<'de> Deserializer<'de> for ValueDeserializer<'_> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.content() {
            NodeContent::Scalar(_) => self.visit_scalar(visitor),
            NodeContent::List(_) => self.deserialize_seq(visitor),
            NodeContent::Map(_) => self.deserialize_map(visitor),
        }
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        let items = self.items().ok_or_else(|| self.invalid_type(&visitor))?;
        visitor.visit_seq(SeqDeserializer::new(items.into_iter()))
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        let entries = self.entries().ok_or_else(|| self.invalid_type(&visitor))?;
        visitor.visit_map(MapDeserializer::new(entries.into_iter()))
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.deserialize_map(visitor)
    }

    fn deserialize_str<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        let text = self.text().ok_or_else(|| self.invalid_type(&visitor))?;
        visitor.visit_str(text)
    }

    fn deserialize_string<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_str(visitor)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.content() {
            NodeContent::Scalar(Value::Null) => visitor.visit_none(),
            _ => visitor.visit_some(self),
        }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        name: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        if name == BY_KIND {
            let variant = MapDeserializer::new(once((self.kind(), self)));
            visitor.visit_enum(MapAccessDeserializer::new(variant))
        } else {
            visitor.visit_enum(StrDeserializer::new(self.text().unwrap_or_default()))
        }
    }

    scalars! {
        deserialize_bool deserialize_i8 deserialize_i16 deserialize_i32 deserialize_i64 deserialize_u8 deserialize_u16
        deserialize_u32 deserialize_u64 deserialize_f32 deserialize_f64 deserialize_unit
    }

    forward_to_deserialize_any! {
        i128 u128 char bytes byte_buf unit_struct tuple tuple_struct identifier ignored_any
    }
}
