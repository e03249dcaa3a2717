//! The session rules of a client: its guarantees, and the choice of a replica for its requests.

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use super::SessionGuarantee;
use crate::base::NodeId;

/// A client's session rules: what a preset states and a command may change while it runs.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClientPolicy {
    /// In the order of the enumeration, each once.
    pub guarantees: Vec<SessionGuarantee>,
    pub mechanism: SessionMechanism,
    pub when_unable: GuaranteeFallback,
    pub route: RoutingPolicy,
}

/// By what a client gets its guarantees.
// Terry et al. 1994, §4; see `docs/rules.md#session-guarantees`. Only a token is checked.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, IntoStaticStr)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum SessionMechanism {
    /// It stays with one server, which remembers its session; when that is down, another one begins anew.
    Sticky,
    /// It carries what it must see, and a replica that does not reflect that may not serve it.
    #[default]
    Token,
    /// It reads and writes at `quorum` where it has no level of its own.
    Quorum,
}

impl SessionMechanism {
    /// Returns the name in presets.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// What becomes of an operation at a replica that may not serve it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, IntoStaticStr)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum GuaranteeFallback {
    /// It fails.
    #[default]
    Fail,
    /// The other replicas are asked, the nearest first.
    Redirect,
    /// It waits until the replica has caught up, or its time is over.
    Wait,
}

impl GuaranteeFallback {
    /// Returns the name in presets.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// Which replica operations go to. A crashed one is known to be down; a partitioned or frozen one is not.
// A client reaches every replica without delay: which one serves it is a matter of where the data is, not of the way
// there.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, IntoStaticStr)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum RoutingPolicy {
    /// The client's own, up or down.
    #[default]
    Fixed,
    /// The one that it went to before, at first its own; when that is down, the nearest, from then on.
    // As a load balancer's sticky session.
    Sticky,
    /// Its own; while that is down, the nearest by latency.
    Nearest,
    /// One after the other, beginning with its own.
    // Those that are down are passed over.
    RoundRobin,
    /// Any.
    // Of those that are up, each as likely as the next.
    Random,
}

/// New session rules for a client. `None` leaves a rule as it is.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClientChange {
    /// Its own replica. A sticky session moves to it.
    pub node: Option<NodeId>,
    pub guarantees: Option<Vec<SessionGuarantee>>,
    pub mechanism: Option<SessionMechanism>,
    pub when_unable: Option<GuaranteeFallback>,
    pub route: Option<RoutingPolicy>,
}

impl ClientPolicy {
    pub fn promises(&self, guarantee: SessionGuarantee) -> bool {
        self.guarantees.contains(&guarantee)
    }

    /// Applies `change`, except for the client's replica.
    pub fn apply(&mut self, change: &ClientChange) {
        if let Some(guarantees) = &change.guarantees {
            self.guarantees.clone_from(guarantees);
        }
        self.mechanism = change.mechanism.unwrap_or(self.mechanism);
        self.when_unable = change.when_unable.unwrap_or(self.when_unable);
        self.route = change.route.unwrap_or(self.route);
    }

    /// A session that one server remembers is bound to that server.
    pub fn effective_route(&self) -> RoutingPolicy {
        let has_sticky_session =
            self.mechanism == SessionMechanism::Sticky && !self.guarantees.is_empty();
        match self.route {
            RoutingPolicy::Fixed if has_sticky_session => RoutingPolicy::Sticky,
            route => route,
        }
    }
}

impl RoutingPolicy {
    /// Returns the name in presets.
    pub fn name(self) -> &'static str {
        self.into()
    }

    pub const ALL: [Self; 5] = [
        Self::Fixed,
        Self::Sticky,
        Self::Nearest,
        Self::RoundRobin,
        Self::Random,
    ];
}
