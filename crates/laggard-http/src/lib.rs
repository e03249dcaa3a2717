//! The cluster answers HTTP, beside the screen or without one. Each request for a key is a client's operation, and takes as long
//! as that takes at the speed of the simulation. `docs/http.md` describes the interface for users.
//!
//! ```text
//! address       the port to listen at, and the addresses for others
//! server        every address with its handler; openapi describes them
//!   connections   limits in time, number and size; peer_limits: for one IP address
//!   request_log   one line of the diagnostic log for each request
//!   access        codes, and the role that an address needs
//!     origin        the host that a request names, and the site that it comes from
//!   admission     places for participants and sessions; place_limits: who gets one, and when it ends
//!   routes        GET, PUT, PATCH and DELETE of a key
//!     resource      /users/{id}/profile, /kv/{key}: the key and the format of its value
//!     context       the header with which a write says what it overwrites
//!   cluster       the state of the cluster; faults and settings
//!   events        the log as it grows; news: its text, shared between listeners
//!   history       the whole run, in the formats of exports
//!   metrics       the run in numbers
//!     service       runs the operations of all these in the laboratory
//!       story         what a class may do while the screen tells a story; each participant's own key
//!       answer        an operation as headers, or as an error
//!       problem       the shape of every error
//! ```
//!
//! Phones of a class have their handlers in `src/classroom/phones`.

pub(crate) mod access;
mod address;
pub(crate) mod admission;
pub(crate) mod answer;
mod cluster;
mod connections;
mod context;
mod events;
mod history;
mod metrics;
mod news;
mod openapi;
mod origin;
mod peer_limits;
mod phones;
mod place_limits;
pub(crate) mod problem;
mod request_log;
pub(crate) mod resource;
mod routes;
mod server;
pub(crate) mod service;
mod sockets;
mod story;

pub use access::parse_join_code;
pub use address::{listen, parse_address};
#[cfg(feature = "schema")]
pub use openapi::generate::generate_openapi;
pub use origin::parse_host_name;
pub use server::run;
