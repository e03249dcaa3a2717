//! Notes what changes at the replicas and the caches.

use std::sync::Arc;

use laggard_explain::sentences::fault_label;
use laggard_sim::{
    EventKind, Fact, KeyId, NodeId, Simulation,
    action::{Membership, NodeFault, NodeStatus, Protocol},
    cache::CacheEventKind,
    protocol::{MembershipEvent, ReplicaRole, RoleKind, primary::ReplicationEvent},
};

use super::{Recorder, Step};
use crate::diagram::{
    Selection,
    model::{Actor, ActorState, Content, Presence, Sign, Values},
};

impl Recorder {
    /// Takes over the present state, without a row for any change.
    pub(super) fn adopt_state(&mut self) {
        self.state = Arc::default();
        self.update_actors(true);
        self.update_sides();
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
        // A replica may have come or gone.
        if may_change_roles && !self.simulation().partitions().active().is_empty() {
            self.update_sides();
        }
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
                values: Values::Held(Vec::new()),
            };
        }
        let held = simulation.held(node, key);
        match simulation.committed_state(node, key) {
            Some(committed) => Content::of(key, &committed),
            None if held.is_empty() && !simulation.is_owner(node, key) => Content {
                key,
                values: Values::Absent,
            },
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
