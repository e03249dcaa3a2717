//! One piece of advice, and the advice that several topics share.

use laggard_explain::sentences::name_within;
use laggard_sim::{
    NodeId, NodeStatus,
    action::{Command, MemberChange, NodeFault},
    data::KeyState,
};
use laggard_support::text::clip;
use laggard_view::Snapshot;

use crate::tui::keys::{Action, main_key};

/// The most columns of a name or a value, so that each sentence of advice fits a row of 78.
pub(super) const NAME_WIDTH: usize = 9;
/// The number of replicas that a digit key selects.
const NUMBERED_REPLICAS: usize = 9;

/// The next thing to try.
#[derive(Debug, Clone)]
pub(crate) struct Advice {
    /// The replica to select first, or `None` to keep the selection.
    pub(crate) select: Option<NodeId>,
    pub(crate) action: Action,
    pub(crate) purpose: Purpose,
    pub(super) kind: AdviceKind,
}

/// What follows "Press w to".
#[derive(Debug, Clone)]
pub(crate) enum Purpose {
    Words(String),
    /// These replicas will not catch up by themselves, but they will after the key.
    Repair(Vec<NodeId>),
}

/// Why a piece of advice is given, which decides who gets it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum AdviceKind {
    /// An idea for the next experiment. It is only for a user who follows the tour.
    Tour,
    /// Help with a fault, or with a state that does not end by itself.
    Remedy,
}

impl Advice {
    /// Returns a step of the tour that applies to the selected replica.
    pub(super) fn new(action: Action, purpose: impl Into<String>) -> Self {
        Self {
            select: None,
            action,
            purpose: Purpose::Words(purpose.into()),
            kind: AdviceKind::Tour,
        }
    }

    /// Returns the remedy for replicas that stay `behind`.
    pub(super) fn repairing(action: Action, behind: Vec<NodeId>) -> Self {
        Self {
            select: None,
            action,
            purpose: Purpose::Repair(behind),
            kind: AdviceKind::Remedy,
        }
    }

    /// Gives this advice also to a user who has left the tour.
    pub(super) fn remedy(self) -> Self {
        Self {
            kind: AdviceKind::Remedy,
            ..self
        }
    }

    /// Asks the user to select `node` first.
    pub(super) fn at(self, node: NodeId) -> Self {
        Self {
            select: Some(node),
            ..self
        }
    }

    /// Returns the sentence, which begins with the keys to press.
    pub(crate) fn text(&self, snapshot: &Snapshot) -> String {
        let key = main_key(self.action);
        let purpose = match &self.purpose {
            Purpose::Words(words) => words,
            Purpose::Repair(behind) => &repair_words(self.action, behind, snapshot),
        };
        let is_typed = key.starts_with(':');
        match self.select {
            Some(node) if node.index() < NUMBERED_REPLICAS => {
                let verb = if is_typed { "type " } else { "" };
                format!("Press {}, then {verb}{key} to {purpose}.", node.index() + 1)
            }
            Some(node) => {
                let verb = if is_typed { "type" } else { "press" };
                format!("At {}, {verb} {key} to {purpose}.", name(snapshot, node))
            }
            None if is_typed => format!("Type {key} to {purpose}."),
            None => format!("Press {key} to {purpose}."),
        }
    }
}

fn repair_words(action: Action, behind: &[NodeId], snapshot: &Snapshot) -> String {
    let verb = if action == Action::Read {
        "let a read repair"
    } else {
        "repair"
    };
    let replicas = match *behind {
        [only] => return format!("{verb} {}, or it stays behind", name(snapshot, only)),
        [one, other] => format!("{} and {}", name(snapshot, one), name(snapshot, other)),
        _ => format!("the {} replicas", behind.len()),
    };
    format!("{verb} {replicas}, or they stay behind")
}

pub(super) fn name(snapshot: &Snapshot, node: NodeId) -> String {
    name_within(snapshot.view.replica_name(node), NAME_WIDTH)
}

pub(super) fn clip_name(text: &str) -> String {
    clip(text, NAME_WIDTH, "…")
}

/// Returns true if nothing has been written and there is no partition.
pub(super) fn is_untouched(snapshot: &Snapshot) -> bool {
    snapshot.view.partitions.is_empty() && snapshot.findings.tally.writes == 0
}

pub(super) fn heal(snapshot: &Snapshot) -> Advice {
    if snapshot.view.walls().next().is_some() {
        Advice::new(Action::Heal, "heal the partition")
    } else {
        Advice::new(Action::Heal, "restore every cut link").remedy()
    }
}

pub(super) fn run_until_converged() -> Advice {
    Advice::new(Action::RunUntilConverged, "run until all replicas agree")
}

pub(super) fn promote(node: NodeId) -> Advice {
    Advice::new(Action::Promote, "fail over, because no primary is up")
        .at(node)
        .remedy()
}

/// Suggests promoting `node` while `primary` is cut off.
pub(super) fn promote_beyond(node: NodeId, primary: NodeId, snapshot: &Snapshot) -> Advice {
    let primary = name(snapshot, primary);
    let purpose = format!("fail over; {primary} will not know");
    Advice::new(Action::Promote, purpose).at(node)
}

/// Suggests a write at a primary that still reaches a majority, but not the replica `far`.
pub(super) fn write_with_majority(primary: NodeId, far: NodeId, snapshot: &Snapshot) -> Advice {
    let purpose = format!(
        "write at {}; {} will miss it",
        name(snapshot, primary),
        name(snapshot, far)
    );
    Advice::new(Action::Write, purpose).at(primary)
}

/// Suggests a write at a primary that is cut off.
pub(super) fn write_at_isolated(primary: NodeId, snapshot: &Snapshot) -> Advice {
    let purpose = format!(
        "write at {}, then wait for a failover",
        name(snapshot, primary)
    );
    Advice::new(Action::Write, purpose).at(primary)
}

/// Suggests `command`, which is the first of a plan that makes all replicas agree.
pub(super) fn repair(command: &Command, snapshot: &Snapshot) -> Advice {
    let advice = match *command {
        Command::Fault(fault, node) => recover(fault, node, snapshot),
        Command::Repair(node) => exchange(node, snapshot),
        Command::Admin(node, _) => {
            let purpose = format!(
                "list what an administrator can do at {}",
                name(snapshot, node)
            );
            Advice::new(Action::RepairNow, purpose).at(node)
        }
        Command::Members(MemberChange::Replace(node)) => {
            let purpose = format!("give {} a new machine", name(snapshot, node));
            Advice::new(Action::ReplaceReplica, purpose).at(node)
        }
        Command::Promote(node, _) => promote(node),
        Command::Message { .. } | Command::Copy(_) => {
            Advice::new(Action::Messages, "deliver the message you are holding")
        }
        Command::SetLink { .. } => Advice::new(Action::Settings, "set the message loss to 0%"),
        _ => heal(snapshot),
    };
    advice.remedy()
}

/// Suggests that `node` exchanges its keys with the others. If every replica must do so, suggests
/// the first that stays behind.
fn exchange(node: Option<NodeId>, snapshot: &Snapshot) -> Advice {
    let mut behind = snapshot.replicas_left_behind();
    if node.is_none() {
        behind.truncate(1);
    }
    let node = node.or(behind.first().copied()).unwrap_or(NodeId(0));
    // An exchange repairs nothing while the write is only in flight to the key's replicas.
    let mut owners = snapshot.run().simulation().owners(snapshot.focus.key);
    if behind.is_empty() || owners.all(|owner| snapshot.focus.convergence.is_stale(owner)) {
        let purpose = format!(
            "let {} exchange its keys with the others",
            name(snapshot, node)
        );
        return Advice::new(Action::RepairNow, purpose).at(node);
    }
    Advice::repairing(Action::RepairNow, behind).at(node)
}

/// Suggests bringing a replica up again, and says what it will hold then.
fn recover(fault: NodeFault, node: NodeId, snapshot: &Snapshot) -> Advice {
    let replica = snapshot.view.replica(node);
    let hint_count = |holder| deliverable_hints(holder, node, snapshot);
    let outlook = if replica.status != NodeStatus::Crashed {
        String::new()
    } else if let Some(holder) = snapshot.node_ids().find(|holder| hint_count(*holder) > 0) {
        let hints = if hint_count(holder) == 1 {
            "a hint"
        } else {
            "hints"
        };
        format!("; {} keeps {hints} for it", name(snapshot, holder))
    } else if replica.held.iter().all(KeyState::is_empty) {
        "; it comes back empty".to_owned()
    } else {
        " from its disk".to_owned()
    };
    let action = match fault {
        NodeFault::Crash => Action::Crash,
        NodeFault::Stop => Action::Stop,
        NodeFault::Restart | NodeFault::Thaw => Action::Restart,
        NodeFault::Destroy => Action::Destroy,
        NodeFault::Freeze => Action::Freeze,
    };
    let purpose = format!("{} {}{outlook}", fault.info().name, name(snapshot, node));
    Advice::new(action, purpose).at(node)
}

/// Returns the number of hints that `holder` keeps for `target` and can send to it.
fn deliverable_hints(holder: NodeId, target: NodeId, snapshot: &Snapshot) -> usize {
    if !snapshot.view.is_up(holder) || snapshot.blocks(holder, target) {
        return 0;
    }
    snapshot
        .view
        .replica(holder)
        .hints
        .iter()
        .filter(|hint| hint.target == target)
        .count()
}

#[cfg(test)]
mod tests {
    use laggard_sim::net::{DeliveryOrder, LinkChange, LinkSelector};

    use super::*;
    use crate::tui::tests::driver::{Driver, favourite_colour};

    #[test]
    fn the_advice_that_several_topics_share() {
        let mut scenario = favourite_colour(12);
        scenario.replicas[11].name = "rio".into();
        let snapshot = Driver::played(scenario, "p").snapshot();
        let [ams, lon, nyc, rio] = [0, 1, 2, 11].map(NodeId::at);
        let mend_links = Command::SetLink {
            scope: LinkSelector::All,
            change: LinkChange::Order(DeliveryOrder::Fifo),
        };
        let advice = [
            heal(&snapshot),
            promote(lon),
            promote_beyond(lon, ams, &snapshot),
            write_with_majority(ams, nyc, &snapshot),
            write_at_isolated(lon, &snapshot),
            repair(&Command::Fault(NodeFault::Thaw, nyc), &snapshot),
            repair(&Command::Repair(Some(rio)), &snapshot),
            repair(&Command::Members(MemberChange::Replace(nyc)), &snapshot),
            repair(&mend_links, &snapshot),
        ];
        let lines = advice.map(|advice| advice.text(&snapshot));
        insta::assert_snapshot!(lines.join("\n"), @r"
        Press P to heal the partition.
        Press 2, then type :promote to fail over, because no primary is up.
        Press 2, then type :promote to fail over; ams will not know.
        Press 1, then w to write at ams; nyc will miss it.
        Press 2, then w to write at lon, then wait for a failover.
        Press 3, then C to thaw nyc.
        At rio, press f to let rio exchange its keys with the others.
        Press 3, then type :replace-replica to give nyc a new machine.
        Press K to set the message loss to 0%.
        ");
    }
}
