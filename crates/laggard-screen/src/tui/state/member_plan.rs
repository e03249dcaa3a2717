//! Turns actions on the members of the cluster into commands. The simulation refuses those that are
//! impossible, and says why.

use std::sync::Arc;

use laggard_preset::settings::new_replica_name;
use laggard_sim::{
    NodeId,
    action::{Command, MemberChange, Membership, NewReplica},
};
use laggard_view::Snapshot;

use super::{CommandPlan, Selection};
use crate::tui::keys::Action;

impl CommandPlan {
    /// Plans a new replica in the zone of the selected one. If the selected one has left the
    /// cluster, it is added again instead.
    pub(crate) fn add_replica(action: Action, selection: &Selection, snapshot: &Snapshot) -> Self {
        let selected = snapshot.view.replica(selection.replica);
        if selected.membership == Membership::Left && action == Action::AddReplica {
            let change = MemberChange::Rejoin(selection.replica);
            let confirmation = format!("{} joins the cluster again", selected.name);
            return Self::new(Command::Members(change), confirmation);
        }

        let taken: Vec<String> = snapshot
            .view
            .replicas
            .iter()
            .map(|replica| replica.name.to_string())
            .collect();
        let name = new_replica_name(&taken);
        let bootstrap = action != Action::AddEmptyReplica;
        let confirmation = if bootstrap {
            format!("{name} joins the cluster")
        } else {
            format!("{name} joins the cluster without any data")
        };
        let replica = NewReplica {
            zone: selected.zone.clone(),
            bootstrap,
            ..NewReplica::named(&name)
        };
        let change = MemberChange::Add(Arc::new(replica));
        Self::new(Command::Members(change), confirmation)
    }

    pub(crate) fn remove_replica(node: NodeId, snapshot: &Snapshot) -> Self {
        let change = MemberChange::Remove { node, force: false };
        let confirmation = format!("{} leaves the cluster", snapshot.view.replica_name(node));
        Self::new(Command::Members(change), confirmation)
    }

    pub(crate) fn replace_replica(node: NodeId, snapshot: &Snapshot) -> Self {
        let name = snapshot.view.replica_name(node);
        Self::new(
            Command::Members(MemberChange::Replace(node)),
            format!("a new machine takes the place of {name}"),
        )
    }

    pub(crate) fn cleanup() -> Self {
        Self::new(
            Command::Members(MemberChange::Cleanup(None)),
            "the replicas drop the keys that they no longer own",
        )
    }
}
