//! An HTTP interface to a simulated cluster, and the page through which a class takes part by phone.
//!
//! Each request for a key becomes an operation of a client in the simulation, and takes as long as
//! that operation does. The server describes its own endpoints at `/openapi.json`.
//!
//! # Example
//!
//! Start the network actor, open a port with [`listen`], and serve it with [`run`].
//!
//! ```
//! use std::sync::Arc;
//!
//! use laggard_session::{AutoPause, SessionOptions};
//! use laggard_view::ClockState;
//! use tokio::io::{AsyncReadExt, AsyncWriteExt};
//!
//! # #[tokio::main(flavor = "current_thread")]
//! # async fn main() -> Result<(), Box<dyn std::error::Error>> {
//! let preset = "{title: Colors, cluster: {replicas: [oslo, lima]}, data: {color: blue}}";
//! let scenario = laggard_preset::parse("example", preset.as_bytes()).expect("a valid preset");
//! let options = SessionOptions {
//!     seed: scenario.seed,
//!     auto_pause: AutoPause::Never,
//!     clock: ClockState::Running,
//! };
//! let (actor, _task) = laggard_session::spawn(Arc::new(scenario), options);
//!
//! let (listener, server) = laggard_http::listen("127.0.0.1:0".parse()?, None, &[])?;
//! let address = listener.local_addr()?;
//! tokio::spawn(laggard_http::run(listener, Arc::new(server), actor, Arc::default()));
//!
//! let mut stream = tokio::net::TcpStream::connect(address).await?;
//! let request = "GET /kv/color HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
//! stream.write_all(request.as_bytes()).await?;
//! let mut response = String::new();
//! stream.read_to_string(&mut response).await?;
//! assert!(response.ends_with("blue\n"));
//! # Ok(())
//! # }
//! ```
//!
//! # Access
//!
//! A server on a loopback address allows every request. Any other server requires a code: the join
//! code lets students read and write, and the admin code also lets the teacher inject faults.
//!
//! # Modules
//!
//! All modules are private. A request passes through them from top to bottom.
//!
//! ```text
//! address       opens the port, and finds the addresses that other machines can use
//! server        maps each path to its handler; openapi describes them
//!   connections   limits time, number and size; peer_limits does so for each IP address
//!   request_log   logs one line for each request
//!   access        checks codes and roles
//!     origin        checks the Host header, and refuses cross-site requests
//!   admission     admits participants and sessions; slot_limits decides who gets a slot
//!   routes        GET, PUT, PATCH and DELETE of a key
//!     resource      maps /users/{id}/profile and /kv/{key} to a key and a value format
//!     context       the header with which a write names the versions that it overwrites
//!   cluster       the state of the cluster, faults and settings
//!   events        the event stream; event_batches formats it once for all listeners
//!   history       exports the whole run
//!   metrics       counters for Prometheus
//!   phones        the page for phones, and its endpoints
//!     service       performs the operations of all handlers in the session
//!       class_guard   decides what a class may write; offers lists the values to choose from
//!       answer        turns an operation into response headers or an error
//!       problem       the format of every error
//! ```

#![warn(missing_docs)]

mod access;
mod address;
mod admission;
mod answer;
mod class_guard;
mod cluster;
mod connections;
mod context;
mod copy_operations;
mod etag;
mod event_batches;
mod events;
mod history;
mod metrics;
mod offers;
mod openapi;
mod origin;
mod peer_limits;
mod phone_identity;
mod phones;
mod problem;
mod request_log;
mod resource;
mod routes;
mod server;
mod service;
mod slot_limits;
mod sockets;

pub use access::{InvalidJoinCode, parse_join_code};
pub use address::{InvalidAddress, ListenError, listen, parse_address};
#[cfg(feature = "schema")]
pub use openapi::generate::generate_openapi;
pub use origin::{InvalidHostName, parse_host_name};
pub use server::run;
