//! The pictures of laggard. Each widget draws a [`laggard_view::MaskedSnapshot`] into a ratatui
//! buffer. It knows no keys and no state of the screen, and it gives no verdict of its own.
//!
//! | picture | widget |
//! |-|-|
//! | the cards of the replicas, with their clients and links | [`cluster::ClusterPicture`] |
//! | the Timeline tab | [`diagram::DiagramPicture`] |
//! | the strip below the cards | [`ribbons::Ribbons`] |
//! | the Events tab | [`events::EventTable`] |
//! | the Metrics tab | [`metrics::Metrics`] |
//! | what a lesson asks for with `show` | [`drawings::ScriptDrawing`] |
//!
//! Each picture reports what it has [drawn](drawn::Drawn), and [`cluster::OverflowRow`] names the rest.
//!
//! The other modules have the labels and the layout helpers that these pictures share with the
//! program's panels.

#![warn(missing_docs)]

pub mod absence;
mod clipping;
pub mod cluster;
pub mod diagram;
pub mod drawings;
pub mod drawn;
pub mod events;
pub mod flow;
mod junction;
pub mod lanes;
pub mod list_window;
pub mod members;
pub mod metrics;
pub mod outage_label;
pub mod qr_code;
pub mod ribbons;
pub mod role_label;
pub mod scale;
pub mod spacing;
mod waiting_time;
