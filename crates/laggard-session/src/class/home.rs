//! Where a phone is in the network: its home replica, its side of a partition, and the replicas
//! that its load balancer takes in turn.
//!
//! Nothing here is stored. The home is that of the phone's client in the run, so it follows an undo,
//! a rewind and a resumed journal.

use laggard_sim::{
    ClientId, NodeId,
    action::{Membership, OperationKind},
    net::{ClientMessage, ClientRoute},
};
use laggard_view::Snapshot;

use super::participants::Participant;

/// The place of a phone at one instant.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PhonePlace {
    /// The replica beside which the phone is.
    pub home: NodeId,
    /// The sides that the screen shows. There is one if no partition divides the cluster.
    pub sides: Vec<Vec<NodeId>>,
    /// The index of the phone's side, or `None` if a partition keeps the phone from every replica.
    pub side: Option<usize>,
}

impl Participant {
    /// Returns the place of this participant's phone.
    pub fn place(&self, snapshot: &Snapshot) -> PhonePlace {
        let view = &snapshot.view;
        let client = self.client(view);
        let home = self.find_home(client, snapshot);
        // A partition may name a client, but not one that has yet to join.
        let client = client.unwrap_or(ClientId::at(view.clients.len()));
        let is_reached = |side: &Vec<NodeId>| {
            let route = ClientRoute {
                client,
                place: Some(home),
                node: side[0],
            };
            view.walls()
                .all(|wall| !wall.shape.blocks_client(route, ClientMessage::Request))
        };
        let sides = snapshot.sides();
        PhonePlace {
            home,
            side: sides.iter().position(is_reached),
            sides,
        }
    }

    /// Returns the replica of the phone's side whose turn it is to serve an operation on the focused
    /// key. Returns `None` without a partition, because the client's own route then chooses.
    pub fn take_next_replica(&self, snapshot: &Snapshot, kind: OperationKind) -> Option<NodeId> {
        snapshot.view.walls().next()?;
        let PhonePlace { home, sides, side } = self.place(snapshot);
        let contacts = snapshot.best_contacts(&sides[side?], kind);
        let first = contacts.partition_point(|node| *node < home);
        Some(contacts[(first + self.take_turn()) % contacts.len()])
    }

    /// Returns the home of `client`. The members are dealt out in the order of joining to the phones
    /// that have no client yet, or whose home has left. The latter stay on their side if they can.
    fn find_home(&self, client: Option<ClientId>, snapshot: &Snapshot) -> NodeId {
        let view = &snapshot.view;
        let old = client.map(|client| view.clients[client.index()].node);
        if let Some(home) = old
            && view.replica(home).membership != Membership::Left
        {
            return home;
        }

        let mut homes: Vec<NodeId> = snapshot
            .node_ids()
            .filter(|node| view.replica(*node).membership == Membership::Member)
            .filter(|node| !view.settings.is_index(*node))
            .collect();
        if let Some(old) = old
            && homes.iter().any(|node| !view.has_wall(old, *node))
        {
            homes.retain(|node| !view.has_wall(old, *node));
        }
        let turn = (self.number as usize).saturating_sub(1);
        turn.checked_rem(homes.len())
            .map_or(NodeId(0), |index| homes[index])
    }
}
