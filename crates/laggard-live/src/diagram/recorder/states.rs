//! Notes what changes at the replicas and the caches, and in the network between them.

use std::sync::Arc;

use laggard_explain::sentences::fault_label;
use laggard_sim::{
    EventKind, Fact, KeyId, NodeId, Simulation,
    action::{Command, Membership, NodeFault, NodeStatus, Protocol},
    cache::CacheEventKind,
    net::PartitionShape,
    protocol::{MembershipEvent, ReplicaRole, RoleKind, primary::ReplicationEvent},
};
use laggard_support::text::join;

use super::{Recorder, Step};
use crate::diagram::{
    Selection,
    model::{Actor, ActorState, Banner, Content, Presence, Sign},
};

impl Recorder {
    /// Takes over the present state, without a row for any change.
    pub(super) fn adopt_state(&mut self) {
        self.state = Arc::default();
        self.update_actors(true);
        Arc::make_mut(&mut self.state).walls = walls(self.simulation()).unwrap_or_default();
        self.changes.clear();
    }

    /// Brings the state up to date, and notes each change.
    pub(super) fn find_changes(&mut self, step: Step<'_>) {
        // What a region shows depends on its commit point, which moves without a fact.
        let settings = self.simulation().settings();
        // Nor has a new position in a chain a fact.
        let is_chain = matches!(settings.protocol, Protocol::Chain(_));
        if settings.regions().is_none() && !is_chain && step.facts.iter().all(is_about_message) {
            return;
        }
        let may_change_roles = step.facts.iter().any(|fact| {
            use EventKind::{Membership, NodeFault, ProgramStatusChanged, Replication};
            matches!(
                fact.kind,
                Replication { .. }
                    | NodeFault { .. }
                    | Membership { .. }
                    | ProgramStatusChanged { .. }
            )
        });
        self.update_actors(may_change_roles || is_chain);
    }

    fn update_actors(&mut self, may_change_roles: bool) {
        let simulation = self.simulation();
        let view = may_change_roles.then(|| simulation.view());
        let mut states = Vec::new();
        for node in simulation.node_ids() {
            let actor = Actor::Replica(node);
            let mut state = replica_state(simulation, node, &self.keys);
            let hints = simulation.hints(node);
            let hints = hints.filter_map(|hint| self.shown_version(Some(hint.write)));
            state.hint = hints.max_by_key(|it| it.id).map(|it| it.value.clone());
            if let Some(view) = &view {
                state.role = view.replica(node).role;
                let program = view.replica(node).program.as_ref();
                state.status = program.and_then(|program| program.status.clone());
            } else if let Some(known) = self.state.actors.get(&actor) {
                state.role = known.role;
                state.status.clone_from(&known.status);
            }
            states.push((actor, state));
        }
        if self.selection != Selection::Copies {
            states.extend(self.cache_states());
        }
        for (actor, state) in states {
            let before = self.state.actors.get(&actor);
            if before == Some(&state) {
                continue;
            }
            if let Some(before) = before {
                self.changes
                    .extend(signs_of_change(before, &state).map(|sign| (actor, sign)));
            }
            Arc::make_mut(&mut self.state).actors.insert(actor, state);
        }
    }

    pub(super) fn record_faults(&mut self, step: Step<'_>) {
        let has_arrivals = step
            .facts
            .iter()
            .any(|fact| matches!(fact.kind, EventKind::Delivered { .. }));
        let mut signs = Vec::new();
        let mut has_new_network = false;
        for fact in step.facts {
            match &fact.kind {
                EventKind::NodeFault { node, fault, .. } => {
                    signs.push((Actor::Replica(*node), fault_sign(*fault)));
                }
                EventKind::Membership { node, event } => {
                    let words = membership_words(*event);
                    signs.extend(
                        words.map(|words| (Actor::Replica(*node), Sign::Status(words.to_owned()))),
                    );
                }
                EventKind::Cache(event) if self.selection != Selection::Copies => {
                    let sign = match event.kind {
                        CacheEventKind::WentDown => Sign::Fault("down"),
                        CacheEventKind::FailedOver => Sign::Fault("failover"),
                        CacheEventKind::CameBack { .. } => Sign::Status("back".to_owned()),
                        _ => continue,
                    };
                    signs.push((Actor::Cache(event.cache), sign));
                }
                EventKind::PartitionStarted { .. } | EventKind::PartitionHealed { .. } => {
                    has_new_network = true;
                }
                _ => {}
            }
        }
        if has_new_network {
            self.record_network(step);
        }
        for (actor, sign) in signs {
            self.flights.allow_repeats();
            let mut signs = vec![(actor, sign)];
            // What a thawed replica finds in its inbox belongs to those messages.
            if !has_arrivals {
                signs.extend(self.take_changes(actor));
            }
            self.add_mark(signs);
        }
    }

    fn record_network(&mut self, step: Step<'_>) {
        // A replica changes sides by a heal and a new partition, which are one action.
        let next = step.judged.logged_at(self.position().step + 1);
        if next.is_some_and(|it| {
            it.continues_action && matches!(it.command, Command::Partition { .. })
        }) {
            return;
        }
        let simulation = self.simulation();
        let walls = walls(simulation);
        let active = simulation.partitions().active();
        let cuts = join(
            active.iter().map(|cut| cut_text(&cut.shape, simulation)),
            "; ",
        );
        let has_begun = step
            .facts
            .iter()
            .any(|fact| matches!(fact.kind, EventKind::PartitionStarted { .. }));
        let banner = match &walls {
            _ if active.is_empty() => Banner::Healed("healed".to_owned()),
            Some(_) if !has_begun => Banner::Healed("healed in part".to_owned()),
            Some(walls) if self.state.walls.iter().all(|old| walls.contains(old)) => Banner::Wall,
            Some(_) => Banner::MovedWall,
            None if has_begun => Banner::Cut(cuts),
            None => Banner::Healed(format!("healed, except {cuts}")),
        };
        Arc::make_mut(&mut self.state).walls = walls.unwrap_or_default();
        self.flights.allow_repeats();
        self.add_banner(banner);
    }

    /// Gives a row to each change that no message has brought, and to what a replica has decided.
    pub(super) fn record_other_changes(&mut self, step: Step<'_>) {
        for fact in step.facts {
            if let Some((node, sign)) = self.decision(fact) {
                self.changes.push((Actor::Replica(node), sign));
            }
        }
        while let Some(&(actor, _)) = self.changes.first() {
            let mut signs = self.take_changes(actor);
            if signs.iter().any(|(_, sign)| matches!(sign, Sign::Value(_))) {
                let cause = step
                    .facts
                    .iter()
                    .find_map(|fact| cause_of_change(&fact.kind));
                signs.push((actor, Sign::note(cause.unwrap_or("now visible"))));
            }
            self.add_mark(signs);
        }
    }
}

fn is_about_message(fact: &Fact) -> bool {
    use EventKind::{Delivered, Dropped, Queued, Sent};
    matches!(
        fact.kind,
        Sent { .. } | Delivered { .. } | Dropped { .. } | Queued { .. }
    )
}

/// Returns what the card of `node` shows, without its role, its status and its hints.
fn replica_state(simulation: &Simulation, node: NodeId, keys: &[KeyId]) -> ActorState {
    let content = |&key: &KeyId| {
        if key.index() >= simulation.keys().len() {
            return Content {
                key,
                values: Some(Vec::new()),
            };
        }
        let held = simulation.held(node, key);
        match simulation.committed_state(node, key) {
            Some(committed) => Content::of(key, &committed),
            None if held.is_empty() && !simulation.is_owner(node, key) => {
                Content { key, values: None }
            }
            None => Content::of(key, held),
        }
    };
    let presence = match simulation.status(node) {
        _ if simulation.membership(node) == Membership::Left => Presence::Absent,
        NodeStatus::Up => Presence::Up,
        NodeStatus::Crashed | NodeStatus::Frozen => Presence::Down,
    };
    ActorState {
        contents: keys.iter().map(content).collect(),
        presence,
        ..ActorState::default()
    }
}

fn signs_of_change<'a>(
    before: &'a ActorState,
    after: &'a ActorState,
) -> impl Iterator<Item = Sign> + 'a {
    let contents = before.contents.iter().zip(&after.contents);
    let new_values = contents
        .filter(|(old, new)| old.held() != new.held())
        .map(|(_, new)| Sign::Value(new.clone()));
    // A follower has many states of its connection, none of which is worth a row.
    let rank = |role: Option<ReplicaRole>| {
        let kind = role?.kind;
        (kind.takes_writes() || matches!(kind, RoleKind::InChain(_))).then_some(kind)
    };
    let has_new_rank = after.presence == Presence::Up && rank(before.role) != rank(after.role);
    let new_role = if has_new_rank { after.role } else { None };
    let new_status = if before.status == after.status {
        None
    } else {
        after.status.as_ref()
    };
    new_values
        .chain(new_role.map(Sign::Role))
        .chain(new_status.map(|status| Sign::Status(status.to_string())))
}

fn cause_of_change(fact: &EventKind) -> Option<&'static str> {
    Some(match fact {
        EventKind::Accepted { .. } => "written",
        EventKind::Stored { .. } => "applied",
        EventKind::Discarded { .. } => "rolled back",
        EventKind::Purged { .. } => "purged",
        EventKind::Replication {
            event: ReplicationEvent::Expired { .. },
            ..
        } => "expired",
        EventKind::ConfigChanged(_) => "new setting",
        EventKind::Membership { .. } => "handed over",
        EventKind::Cache(event) => match event.kind {
            CacheEventKind::Expired(_) => "expired",
            CacheEventKind::Evicted(_) => "evicted",
            _ => return None,
        },
        _ => return None,
    })
}

fn fault_sign(fault: NodeFault) -> Sign {
    match fault {
        NodeFault::Crash | NodeFault::Stop | NodeFault::Destroy | NodeFault::Freeze => {
            Sign::Fault(fault_label(fault))
        }
        NodeFault::Restart | NodeFault::Thaw => Sign::Status(fault_label(fault).to_owned()),
    }
}

fn membership_words(event: MembershipEvent) -> Option<&'static str> {
    use MembershipEvent as Event;
    Some(match event {
        Event::BeganJoining | Event::BeganRejoining => "joining",
        Event::JoinedEmpty | Event::Joined => "joined",
        Event::BeganReplacing => "new machine",
        Event::Replaced => "replaced",
        Event::BeganLeaving | Event::BeganRemoval => "leaving",
        Event::HandedOver => "handed over",
        Event::Left | Event::Detached => "left",
        Event::CleanedUp => "cleaned up",
        Event::CopyBegan | Event::ReplacementFailed => return None,
    })
}

/// Returns the replicas that have a wall on their right, or `None` if walls between neighbours would
/// not show exactly the links that are cut.
fn walls(simulation: &Simulation) -> Option<Vec<NodeId>> {
    let partitions = simulation.partitions();
    if !partitions.active().iter().all(|cut| cut.shape.is_wall()) {
        return None;
    }
    let nodes: Vec<NodeId> = simulation.node_ids().collect();
    let pairs = nodes
        .windows(2)
        .filter(|pair| partitions.blocks(pair[0], pair[1]));
    let walls: Vec<NodeId> = pairs.map(|pair| pair[0]).collect();
    let side = |node: NodeId| walls.partition_point(|wall| *wall < node);
    let is_shown =
        |from: NodeId, to: NodeId| partitions.blocks(from, to) == (side(from) != side(to));
    let is_exact = nodes
        .iter()
        .all(|from| nodes.iter().all(|to| is_shown(*from, *to)));
    (is_exact && walls.is_empty() == partitions.active().is_empty()).then_some(walls)
}

fn cut_text(shape: &PartitionShape, simulation: &Simulation) -> String {
    let names = simulation.names();
    let list = |nodes: &[NodeId]| join(names.nodes(nodes), " ");
    match shape {
        PartitionShape::Isolate(node) => format!("{} cut off", names.node(*node)),
        PartitionShape::Link(from, to) => {
            format!("cut {} ↔ {}", names.node(*from), names.node(*to))
        }
        PartitionShape::OneWay { from, to } => {
            format!("cut {} → {}", names.node(*from), names.node(*to))
        }
        PartitionShape::Clients(_) => "a client's link is cut".to_owned(),
        PartitionShape::Groups(_) | PartitionShape::GroupsWithClients { .. } => {
            let mut sides: Vec<Vec<NodeId>> = Vec::new();
            for node in simulation.node_ids() {
                match sides.iter_mut().find(|side| !shape.blocks(side[0], node)) {
                    Some(side) => side.push(node),
                    None => sides.push(vec![node]),
                }
            }
            match &sides[..] {
                [_] => "clients cut off".to_owned(),
                _ => format!(
                    "partition: {}",
                    join(sides.iter().map(|side| list(side)), " | ")
                ),
            }
        }
    }
}
