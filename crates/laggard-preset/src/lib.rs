//! Reads the YAML presets of laggard.
//!
//! A preset describes a cluster, its network, its clients and a script. [`parse`] turns the text of
//! a preset into a [`Scenario`](laggard_sim::scenario::Scenario) that the simulation can run, and
//! [`load`] does the same for a file. [`WithChanges`] derives a variant with other settings.
//!
//! ```
//! use laggard_preset::WithChanges as _;
//!
//! let text = "
//! title: Quorum writes
//! cluster:
//!   replicas: 5
//!   replication: {leaderless: {n: 3, write: quorum}}
//! ";
//! let scenario = laggard_preset::parse("quorum.yaml", text.as_bytes())?;
//! assert_eq!(scenario.replicas.len(), 5);
//!
//! let larger = scenario.with_changes(&["cluster.replicas=7".to_owned()])?;
//! assert_eq!(larger.replicas.len(), 7);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Errors in a preset
//!
//! An invalid preset yields [`DocumentErrors`]. Each error has a message and usually a position and
//! a suggestion. `Display` prints them with the offending lines, as a compiler does.
//!
//! ```
//! let text = "title: Typo\nnetwork: {latncy: 80ms}\n";
//! let errors = laggard_preset::parse("typo.yaml", text.as_bytes()).unwrap_err();
//!
//! let error = &errors.list()[0];
//! assert_eq!(error.message, "unknown setting `latncy`");
//! assert_eq!(error.help.as_deref(), Some("did you mean `latency`?"));
//! ```
//!
//! # How a preset is read
//!
//! 1. The text is parsed into a [`document::DocumentTree`], which keeps the position of each value.
//! 2. Names, types and units are validated against the JSON [`schema`].
//! 3. Serde reads the tree into the types of [`file`](mod@file).
//! 4. If the preset names a `system`, its defaults from [`systems`] fill the gaps.
//! 5. Names are resolved to ids, and settings are checked against each other.
//!
//! [`settings`] is the table of the settings that a user can choose on the screen.
//! [`latencies`] imports measured latencies into a preset, and [`terms`] is the glossary of the
//! lessons. [`document`] and [`problem`] also help to read other YAML files with the same
//! kind of error messages.

#![warn(missing_docs)]

mod base;
mod change;
pub mod document;
pub mod file;
pub mod latencies;
pub mod migrations;
pub mod new_clients;
pub mod problem;
mod protocol;
mod read;
mod resolve;
pub mod schema;
mod script_encoder;
pub mod settings;
mod span_rule;
pub mod square;
pub mod stand_ins;
mod suggest;
pub mod systems;
pub mod terms;
mod validate;

pub use base::base_preset;
pub use change::{
    ChangeError, ChangeProblem, CommandChange, Placement, WithChanges, needs_own_script,
    similar_path::similar_path, steps_before_read, written_entries,
};
pub use problem::{
    DocumentError, DocumentErrors, RenderStyle, ReportLine, SourceFile, SourceRange,
};
pub use protocol::protocol_section;
pub use resolve::{
    load, load_with_latencies, network::DEFAULT_LATENCY, parse, script::HINT_PREFIX,
};
pub use script_encoder::ScriptEncoder;
