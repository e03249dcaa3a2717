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

mod act;
pub(crate) mod app;
mod caption;
mod coach;
pub mod draw;
pub(crate) mod find;
mod footer;
pub mod game;
mod header;
mod key_line;
mod lesson_menu;
pub mod linear;
mod notice;
mod panels;
pub(crate) mod picture;
pub(crate) mod plate;
#[cfg(all(feature = "native", unix))]
pub(crate) mod real;
pub mod registry;
mod replica_fields;
mod resume;
mod save;
mod settings;
mod still;
mod tab_bar;
pub mod ui;
mod views;
pub mod watch;

#[cfg(test)]
mod tests;
