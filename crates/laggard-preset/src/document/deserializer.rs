//! A serde deserializer for [`DocumentTree`], so that a text needs to be parsed only once.
//!
//! Where a type expects a string, a scalar keeps its spelling: `1.50` does not become `1.5`.
//!
//! The generic methods are compiled once for each of several hundred types. To limit the code size
//! they are kept short, and a type that expects a map is never offered another kind of value.

use std::iter::once;

use serde::{
    de::{
        Deserialize, Deserializer, Error as _, Expected, IntoDeserializer, Unexpected, Visitor,
        value::{Error, MapAccessDeserializer, MapDeserializer, SeqDeserializer, StrDeserializer},
    },
    forward_to_deserialize_any,
};
use serde_yaml::Value;

use super::{DocumentPath, DocumentTree, LocatedValue, NodeContent, tree::entries_in_order};

/// The name of the enum in `file::either` whose variant is selected by the kind of the value.
const BY_KIND: &str = "ValueByKind";

impl DocumentTree {
    /// Deserializes the whole document. Its errors have no position, so validate the document
    /// against the schema first.
    pub(crate) fn read<T: for<'de> Deserialize<'de>>(&self) -> Result<T, Error> {
        T::deserialize(ValueDeserializer {
            document: self,
            value: self.root,
            defaults: None,
        })
    }

    /// Deserializes the value at `path`. Returns `None` if the document has no such value.
    ///
    /// # Errors
    /// Fails if the value does not have the form of `T`. The error has no position.
    pub fn read_at<T: for<'de> Deserialize<'de>>(
        &self,
        path: &DocumentPath,
    ) -> Result<Option<T>, Error> {
        let read = |value| {
            T::deserialize(ValueDeserializer {
                document: self,
                value,
                defaults: None,
            })
        };
        self.find_exact(path).map(read).transpose()
    }

    /// Deserializes the value under the top-level `key`, merged with the same value of `defaults`.
    ///
    /// A map takes each key that it lacks from the defaults, unless `is_alternative` says that one
    /// of the map's own keys replaces that key.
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
        let root = ValueDeserializer {
            document: self,
            value: self.root,
            defaults,
        };
        let entries = root.entries().unwrap_or_default();
        match entries.into_iter().find(|(name, _)| *name == key) {
            Some((_, value)) => T::deserialize(value),
            None => Ok(T::default()),
        }
    }
}

#[derive(Clone, Copy)]
struct ValueDeserializer<'a> {
    document: &'a DocumentTree,
    value: LocatedValue,
    defaults: Option<MapDefaults<'a>>,
}

/// A value in another document that provides the keys which a map lacks.
#[derive(Clone, Copy)]
struct MapDefaults<'a> {
    document: &'a DocumentTree,
    value: LocatedValue,
    /// Returns true if a map that has the first key must not get a default for the second.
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

    /// Returns a scalar as it is spelled, without its quotes.
    fn text(self) -> Option<&'a str> {
        match self.content() {
            NodeContent::Scalar(Value::String(text)) => Some(text),
            NodeContent::Scalar(_) => Some(self.document.scalar_source(self.value)),
            NodeContent::List(_) | NodeContent::Map(_) => None,
        }
    }

    /// Returns the name of the variant of `ValueByKind` for this value.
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

    /// Returns the entries of a map in the order of the file, followed by the defaults that it
    /// lacks.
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
        for (key, default) in defaults {
            if own
                .keys()
                .any(|own_key| (default.is_alternative)(own_key, key))
            {
                continue;
            }
            let value = Self {
                document: default.document,
                value: default.value,
                defaults: None,
            };
            entries.push((key, value));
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

/// Implements each of the given `Deserializer` methods with `visit_scalar`.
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
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        if name == BY_KIND {
            let variant = MapDeserializer::new(once((self.kind(), self)));
            visitor.visit_enum(MapAccessDeserializer::new(variant))
        } else {
            let word = self.text().unwrap_or_default();
            let variant = variants.iter().find(|one| one.eq_ignore_ascii_case(word));
            visitor.visit_enum(StrDeserializer::new(variant.copied().unwrap_or(word)))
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
