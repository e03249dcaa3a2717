//! The replicas that belong to the cluster, and words for those that join or leave.

use laggard_sim::{NodeId, TransferKind, action::Membership};
use laggard_view::{MaskedSnapshot, sentences::Refusal};

/// Returns the replica that the screen shows with this number, which counts from 1.
///
/// # Errors
///
/// Refuses if no replica has this number, or if the replica has left the cluster.
pub fn numbered_replica(number: u8, snapshot: &MaskedSnapshot) -> Result<NodeId, Refusal> {
    let number = usize::from(number);
    let count = snapshot.replicas().len();
    if !(1..=count).contains(&number) {
        return Err(Refusal::NoSuchReplica { count, number });
    }
    let node = NodeId::at(number - 1);
    if snapshot.is_gone(node) {
        let name = snapshot.replica_name(node);
        return Err(format!("{name} has left the cluster").into());
    }
    Ok(node)
}

/// Returns the replicas that will be members once the present change has ended, sorted by id.
pub fn staying_replicas(snapshot: &MaskedSnapshot) -> Vec<NodeId> {
    let nodes = snapshot.node_ids();
    nodes
        .filter(|node| is_staying(snapshot.replica(*node).membership))
        .collect()
}

fn is_staying(membership: Membership) -> bool {
    matches!(membership, Membership::Member | Membership::Joining)
}

/// Returns true if a replica gets the writes of the shown key, but does not own that key yet.
pub fn is_future_owner(snapshot: &MaskedSnapshot, node: NodeId) -> bool {
    let replica = snapshot.replica(node);
    let key = snapshot.key().index();
    replica.will_own[key] && !replica.owns[key]
}

/// Returns the forms of the word for a replica's membership, the longest first. An ordinary member
/// has none.
pub fn membership_words(snapshot: &MaskedSnapshot, node: NodeId) -> &'static [&'static str] {
    let is_replaced = snapshot
        .transfer()
        .is_some_and(|transfer| transfer.kind == TransferKind::Replacement);
    match snapshot.replica(node).membership {
        Membership::Member => &[],
        Membership::Joining if is_replaced => &["REPLACEMENT", "JOINING", "NEW"],
        Membership::Joining => &["JOINING", "JOINS", "NEW"],
        Membership::Leaving => &["LEAVING", "GOES"],
        Membership::Left => &["HAS LEFT", "LEFT"],
    }
}
