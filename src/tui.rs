//! The terminal user interface. It draws snapshots of the simulation and turns keys into actions.
//!
//! ```text
//! terminal::input ──▶ registry::lookup ──▶ Action ──▶ act ──▶ Effect ──▶ app ──▶ laboratory
//! terminal::screen ◀── draw ◀── Snapshot ◀──────────────────────────────────────────┘
//!
//! app      connects the laboratory to the event loop
//! act      what each action does       draw      divides one frame among the widgets
//! widgets  cluster, ribbons, footer, header, panels, events, metrics
//! ui       the state of the screen     registry  the actions with their keys
//! ```
//!
//! In the table of modules above, each row imports only from the rows below it. `views` holds the
//! state of each tab and handles its keys.

mod absence;
mod act;
pub(crate) mod app;
mod caption;
mod cluster;
mod coach;
pub mod draw;
mod drawings;
mod events;
pub(crate) mod find;
mod flow;
mod footer;
pub mod game;
mod header;
mod junction;
mod key_line;
mod latency_range;
mod lesson_menu;
pub mod linear;
mod list_window;
mod members;
mod metrics;
mod notice;
mod outage_label;
mod panels;
pub(crate) mod picture;
pub(crate) mod plate;
mod qr_code;
#[cfg(all(feature = "native", unix))]
pub(crate) mod real;
pub mod registry;
mod replica_fields;
mod resume;
mod ribbons;
mod role_label;
mod save;
mod scale;
mod settings;
mod spacing;
mod sql_status;
mod tab_bar;
pub mod ui;
mod views;
pub mod watch;

pub(crate) use qr_code::QrCodeWidget;

#[cfg(test)]
mod tests;
