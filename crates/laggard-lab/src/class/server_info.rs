//! The addresses and access codes of the server. They are no part of the simulation.

use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServerInfo {
    /// As `host:port`. At least one, and never 0.0.0.0. The address that phones most likely reach comes first.
    pub addresses: Vec<String>,
    /// `None` if only this machine can connect. Then every request may do everything.
    pub codes: Option<AccessCodes>,
    pub clock: ClockMode,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum ClockMode {
    #[default]
    WallClock,
    /// Time passes only while a request waits for its answer. So the same requests always have the same answers.
    OnRequest,
}

/// Requests from the network need one of these codes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccessCodes {
    /// Lets a class read and write. It is short, and everybody may see it.
    pub join: String,
    /// Lets a teacher do everything. No projector should show it.
    pub admin: String,
}

impl ServerInfo {
    /// The speaker's notes for the speaker's own phone. No projector should show it.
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

    /// The page for phones, also behind the QR code. `index` counts around the addresses.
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
