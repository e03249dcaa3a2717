//! The terminal user interface. It draws snapshots of the simulation and turns keys into actions.
//!
//! ```text
//! terminal ──▶ keys ──▶ Action ──▶ act ──▶ Effect ──▶ app ──▶ session
//!                                   │                             │
//!                                   ▼                             │
//! terminal ◀── frame ◀─────────── state, Snapshot ◀───────────────╯
//! ```
//!
//! | module | responsibility |
//! |-|-|
//! | `app` | Connects the session to the event loop. |
//! | `driver` | Stands in for the event loop in tests. |
//! | `keys` | Lists every action with its keys. |
//! | `act` | Carries out each action. |
//! | `state` | Holds the selection, the open panel and all other state of the screen. |
//! | `frame` | Draws the header, the caption and the key line, and places the widgets. |
//! | `panels`, `views` | Draw the panels and lists, and handle the keys of each tab. |
//! | `settings` | Lists the settings that the user can change. |
//! | `files` | Saves, resumes and watches files. |
//! | `lesson_menu` | Offers to resume the course, or to begin any lesson. |
//! | `preset_index` | Has the groups, the search words and the previews of the built-in presets. |
//! | `phrases`, `vocabulary` | Read everyday words, which are data in `phrases.yaml`. |
//! | `word_search` | Finds the entries of help and of the lists that have the typed words. |
//!
//! `game`, `linear` and `notes` are the other front ends. None of them imports another.

mod act;
pub mod app;
#[cfg(not(target_family = "wasm"))]
pub mod driver;
pub mod files;
pub mod frame;
pub mod game;
pub mod keys;
mod lesson_menu;
pub mod linear;
pub mod notes;
mod panels;
mod phrases;
pub mod preset_index;
mod settings;
pub mod state;
pub(crate) mod views;
mod vocabulary;
pub mod word_search;

#[cfg(test)]
mod tests;
