//! The addresses and access codes of the server, which do not affect the simulation.

use serde::{Deserialize, Serialize};

/// How the HTTP server can be reached.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServerInfo {
    /// The addresses as `host:port`, with the most likely one first. There is at least one, and
    /// none is 0.0.0.0.
    pub addresses: Vec<String>,
    /// The access codes, or `None` if only this machine can connect and every request is allowed.
    pub codes: Option<AccessCodes>,
    /// What makes virtual time pass.
    pub clock: ClockMode,
}

/// What makes virtual time pass while a cluster is served.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ClockMode {
    /// Virtual time follows the wall clock.
    #[default]
    WallClock,
    /// Time passes only while a request waits for its answer, so the same requests always get the
    /// same answers.
    OnRequest,
}

/// The access codes. A request from the network needs one of them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccessCodes {
    /// The short, public code that lets a class read and write.
    pub join: String,
    /// The code that lets the teacher do everything. It must not appear on the projector.
    pub admin: String,
}

impl ServerInfo {
    /// Returns the URL of the speaker's notes. It contains the admin code, so it must not be
    /// projected.
    pub fn notes_url(&self) -> String {
        let code = self
            .codes
            .as_ref()
            .map(|codes| format!("?code={}", codes.admin));
        format!(
            "http://{}/notes{}",
            self.addresses[0],
            code.unwrap_or_default()
        )
    }

    /// Returns the URL of the page for phones. `index` selects one of the addresses, and wraps
    /// around.
    pub fn join_url(&self, index: usize) -> String {
        let code = self
            .codes
            .as_ref()
            .map(|codes| format!("/?code={}", codes.join));
        format!(
            "http://{}{}",
            self.addresses[index % self.addresses.len()],
            code.unwrap_or_default()
        )
    }
}
