//! The words at a client about its place in the network: its cuts, and the losses that the user has
//! ordered.

use laggard_sim::{
    ClientId, ClientView,
    net::{ClientCut, ClientMessage},
};
use laggard_view::MaskedSnapshot;

/// What will happen to the messages of a client.
pub(super) struct ClientNote {
    pub(super) long: String,
    pub(super) short: String,
}

impl ClientNote {
    /// Returns `None` if no cut names `client`, and no loss is ordered for it.
    pub(super) fn of(
        client: ClientId,
        view: &ClientView,
        snapshot: &MaskedSnapshot,
    ) -> Option<Self> {
        let cuts: Vec<ClientCut> = snapshot.cuts_of_client(client).collect();
        let isolation = cuts.iter().find(|cut| matches!(cut, ClientCut::Isolate(_)));
        match (isolation, &cuts[..]) {
            (Some(cut), _) | (None, [cut]) => Some(Self::of_cut(cut, snapshot)),
            (None, []) => Self::of_ordered_loss(view),
            (None, cuts) => Some(Self {
                long: format!("has {} cuts", cuts.len()),
                short: format!("{} cuts", cuts.len()),
            }),
        }
    }

    fn of_cut(cut: &ClientCut, snapshot: &MaskedSnapshot) -> Self {
        let ClientCut::Link { node, only, .. } = cut else {
            return Self {
                long: "cut off from all replicas".into(),
                short: "cut off".into(),
            };
        };
        let replica = snapshot.replica_name(*node);
        let (long, short) = match only {
            None => ("cut off from", "cut from"),
            Some(ClientMessage::Request) => ("no request reaches", "nothing to"),
            Some(ClientMessage::Answer) => ("gets no answer from", "nothing from"),
        };
        Self {
            long: format!("{long} {replica}"),
            short: format!("{short} {replica}"),
        }
    }

    fn of_ordered_loss(view: &ClientView) -> Option<Self> {
        let message = match (view.requests_to_drop, view.answers_to_drop) {
            (0, 0) => return None,
            (0, _) => ClientMessage::Answer.name(),
            _ => ClientMessage::Request.name(),
        };
        Some(Self {
            long: format!("next {message} will be lost"),
            short: format!("will lose {message}"),
        })
    }
}
