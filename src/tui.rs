//! The screen of the laboratory. It draws snapshots of the simulation and turns keys into actions.
//!
//! ```text
//! terminal::input ──▶ registry::lookup ──▶ Action ──▶ act ──▶ Effect ──▶ app ──▶ laboratory
//! terminal::screen ◀── draw ◀── Snapshot ◀──────────────────────────────────────────┘
//!
//! app      the laboratory in the event loop
//! act      what each action does       draw      divides one frame among the widgets
//! widgets  cluster, ribbons, caption, header, panels, event_list, operations, metrics
//! ui       the state of the screen     registry  the actions with their keys
//! ```
//!
//! Each row imports only from the rows below. `views` has the state and the keys of each tab.

mod act;
pub mod app;
mod caption;
mod cluster;
mod coach;
pub mod draw;
mod event_list;
pub mod find;
mod flow;
mod fog;
pub mod game;
mod header;
mod key_line;
mod lesson_menu;
pub mod linear;
mod list_window;
mod metrics;
mod operations;
mod outage_label;
mod panels;
pub mod picture;
pub mod plate;
mod qr_code;
pub mod registry;
mod replica_fields;
mod resume;
mod ribbons;
mod role_label;
mod save;
mod scale;
mod settings;
mod sql_status;
mod tab_bar;
pub mod ui;
mod views;
pub mod watch;

pub(crate) use qr_code::QrCodeWidget;

#[cfg(test)]
mod tests;
