//! `cargo xtask schema`: the two JSON documents that are derived from Rust types.
//!
//! The crates embed these files, so that an ordinary build does not need `schemars`.

use crate::repository::GeneratedFile;

pub(crate) const PRESET_SCHEMA: &str = "crates/laggard-preset/preset.schema.json";
const OPENAPI: &str = "crates/laggard-http/openapi.json";

pub(crate) fn generate() -> [GeneratedFile; 2] {
    [
        GeneratedFile {
            path: PRESET_SCHEMA.to_owned(),
            text: format!("{:#}\n", laggard_preset::schema::generate_schema()),
        },
        GeneratedFile {
            path: OPENAPI.to_owned(),
            text: format!("{:#}\n", laggard_http::generate_openapi()),
        },
    ]
}
