//! Settings that can be written in several forms, such as a number or a map.
//!
//! An untagged serde enum tries every form and cannot say why the intended one failed. The enums
//! defined here look at the kind of the YAML value first, and then read only the matching form.

use serde::Deserialize;

/// A value tagged with its YAML kind. `Text` is any scalar that is not a number. The deserializer
/// in `document` recognises this enum by its name and selects the variant.
#[derive(Deserialize)]
pub(crate) enum ValueByKind<N, T, L, M> {
    Number(N),
    Text(T),
    List(L),
    Map(M),
}

/// Defines an enum with one variant for each form, and implements `Deserialize` and `JsonSchema`.
///
/// Each variant lists the kinds of YAML value that it is read from. Together the variants must
/// cover all four kinds, although validation has already rejected the kinds that are not allowed.
/// The doc comment of the enum becomes its description in the schema.
macro_rules! either {
    (
        $(#[doc = $doc:literal])+ #[derive $derives:tt] $(#[serde $serde:tt])?
        pub enum $name:ident { $($(#[$variant_doc:meta])* $($kind:ident)|+ => $variant:ident($form:ty),)+ }
    ) => {
        $(#[doc = $doc])+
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

/// Implements `JsonSchema` with the given name and schema, for a type whose schema cannot be
/// derived.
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
