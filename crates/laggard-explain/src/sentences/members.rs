//! Describes replicas that join and leave.

use laggard_sim::{in_prose, protocol::MembershipEvent};

/// Returns the sentence for `event` about the replica called `node`.
pub(crate) fn membership_event_text(node: &str, event: MembershipEvent) -> String {
    let name = in_prose(node);
    match event {
        MembershipEvent::BeganJoining => format!("Replica {node} began to join the cluster"),
        MembershipEvent::BeganRejoining => {
            format!("Replica {node} began to rejoin the cluster with data of its own")
        }
        MembershipEvent::JoinedEmpty => {
            format!("Replica {node} skipped its bootstrap and joined the cluster empty")
        }
        MembershipEvent::BeganReplacing => format!("An empty machine began to replace {name}"),
        MembershipEvent::BeganLeaving => format!("Replica {node} began to leave the cluster"),
        MembershipEvent::BeganRemoval => {
            format!("An operator began to remove {name} while it was down")
        }
        MembershipEvent::CopyBegan => format!("The cluster began to copy the keys of {name}"),
        MembershipEvent::Joined => format!("Replica {node} became a full member of the cluster"),
        MembershipEvent::Replaced => format!("The replacement of {name} finished copying its keys"),
        MembershipEvent::HandedOver => {
            format!("Replica {node} handed its keys over to other replicas")
        }
        MembershipEvent::Left => format!("Replica {node} left the cluster and gave up its data"),
        MembershipEvent::Detached => format!("Replica {node} left the cluster but kept its data"),
        MembershipEvent::ReplacementFailed => {
            format!("The replacement of {name} went down before it had its copy")
        }
        MembershipEvent::CleanedUp => {
            format!("Replica {node} cleaned up any keys that it no longer replicated")
        }
    }
}

/// Returns the first line of the caption for `event` about the replica called `node`.
pub fn member_headline(node: &str, event: MembershipEvent) -> String {
    match event {
        MembershipEvent::BeganJoining => format!("{node} is joining the cluster."),
        MembershipEvent::BeganRejoining => format!("{node} is joining the cluster again."),
        MembershipEvent::JoinedEmpty => format!("{node} has joined without copying any data."),
        MembershipEvent::BeganReplacing => format!("An empty machine takes the place of {node}."),
        MembershipEvent::BeganLeaving => format!("{node} is leaving the cluster."),
        MembershipEvent::BeganRemoval => format!("{node} is down, and is being removed."),
        MembershipEvent::CopyBegan => format!("The keys of {node} are being copied."),
        MembershipEvent::Joined => format!("{node} has joined the cluster."),
        MembershipEvent::Replaced => format!("{node} has been replaced."),
        MembershipEvent::HandedOver => format!("{node} owns no keys any more."),
        MembershipEvent::Left | MembershipEvent::Detached => {
            format!("{node} has left the cluster.")
        }
        MembershipEvent::ReplacementFailed => format!("The replacement of {node} has failed."),
        MembershipEvent::CleanedUp => format!("{node} has run a cleanup."),
    }
}

/// Returns the second line of that caption.
pub fn member_consequence(event: MembershipEvent, has_ring: bool) -> &'static str {
    match event {
        MembershipEvent::BeganJoining if has_ring => {
            "It gets the writes of its future keys at once, and no reads yet."
        }
        MembershipEvent::BeganJoining => "It starts empty, and must copy all data.",
        MembershipEvent::BeganRejoining => "It keeps its own data until a full copy replaces it.",
        MembershipEvent::JoinedEmpty => "It owns its keys at once, and answers reads of them.",
        MembershipEvent::BeganReplacing => {
            "It copies its keys from the survivors before it serves."
        }
        MembershipEvent::BeganLeaving => {
            "It goes on serving until others have taken over its keys."
        }
        MembershipEvent::BeganRemoval => "Its keys can be copied only from the survivors.",
        MembershipEvent::CopyBegan => {
            "Each key comes from one replica, with whatever that one holds."
        }
        MembershipEvent::Joined if has_ring => "It answers reads of its keys from now on.",
        MembershipEvent::Joined => "It has its copy, and receives new writes as the others do.",
        MembershipEvent::Replaced => "It serves again, with what it could copy.",
        MembershipEvent::HandedOver => "It shuts down once the requests in flight have ended.",
        MembershipEvent::Left => "Its data is gone with it.",
        MembershipEvent::Detached => {
            "It keeps its data and accepts writes, which reach nobody else."
        }
        MembershipEvent::ReplacementFailed => "It went down before it had its copy.",
        MembershipEvent::CleanedUp => "It keeps only the keys that it replicates.",
    }
}
