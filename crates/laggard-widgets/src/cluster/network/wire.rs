//! A wire, which is a link together with its route.

use laggard_explain::sentences::LatencyRange;
use laggard_sim::NodeId;

use super::{links::Link, route::Route};

/// A link with its way across the screen.
pub(crate) struct Wire<'a> {
    pub(crate) link: &'a Link,
    /// Leads from the link's first end to its second.
    pub(crate) route: Route,
    /// The latency that the wire is labelled with. Links that share a line have one label.
    pub(crate) latency: Option<LatencyRange>,
}

impl Wire<'_> {
    /// Returns the route in the direction that leaves `node`.
    pub(super) fn route_from(&self, node: NodeId) -> Route {
        if node == self.link.ends[0] {
            self.route.clone()
        } else {
            self.route.reversed()
        }
    }
}
