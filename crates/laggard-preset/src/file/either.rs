//! Values that may be written in several forms. The kind of the value decides which.
//!
//! Serde's untagged enums forget which form failed and where. This reader looks at the kind once and then reads only one
//! form, so that an error names its own place.

use serde::Deserialize;

/// A value by its kind: a number, any other scalar, a list, a map. `locate::deserializer` knows this enum by its name.
#[derive(Deserialize)]
pub(crate) enum ValueByKind<N, T, L, M> {
    Number(N),
    Text(T),
    List(L),
    Map(M),
}

/// An enum with a variant for each form, its reader and its schema. Each variant names the kinds of values that it is read
/// from; the check against the schema has refused those that cannot stand there. Editors show the comment of the enum.
macro_rules! either {
    (
        $(#[doc = $doc:literal])+ #[derive $derives:tt] $(#[serde $serde:tt])?
        pub enum $name:ident { $($(#[$variant_doc:meta])* $($kind:ident)|+ => $variant:ident($form:ty),)+ }
    ) => {
        #[derive $derives]
        $(#[serde $serde])?
        pub enum $name { $($(#[$variant_doc])* $variant($form),)+ }

        impl<'de> serde::Deserialize<'de> for $name {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                use crate::file::either::ValueByKind;
                ValueByKind::deserialize(deserializer).map(|value| match value {
                    $($(ValueByKind::$kind(value))|+ => Self::$variant(value),)+
                })
            }
        }

        crate::file::either::schema!($name, stringify!($name), generator => {
            "description": concat!($($doc),+).trim(),
            "anyOf": [$(generator.subschema_for::<$form>()),+],
        });
    };
}

/// The JSON Schema of a type that reads itself, and its name there.
macro_rules! schema {
    ($type:ty, $name:expr, $generator:ident => $schema:tt) => {
        #[cfg(feature = "schema")]
        impl schemars::JsonSchema for $type {
            fn schema_name() -> std::borrow::Cow<'static, str> {
                $name.into()
            }

            fn json_schema($generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
                schemars::json_schema!($schema)
            }
        }
    };
}

pub(crate) use either;
pub(crate) use schema;
