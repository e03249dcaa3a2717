//! The captions for the state of the cluster: convergence, conflicts, leaders, and replicas that
//! fail, join or leave.

use laggard_explain::{
    Promotion, promotions,
    sentences::{
        Failure, count_word, member_consequence, member_headline, mid_sentence, short_duration,
        short_name,
    },
};
use laggard_run::check::{
    AnomalyKind,
    run_history::{Fault, FaultKind, RunOperation},
};
use laggard_sim::{
    NodeId, SimTime,
    action::{NodeFault, NodeStatus},
    data::{CausalOrder, KeyState, Version},
    protocol::{ReplicaRole, primary::PromotionCause, sql::ProcessState},
};
use laggard_support::{distinct, text::capitalize};

use super::{
    Caption, CaptionKind, Captions,
    words::{MAX_LOOKBACK, first_fitting, is_acknowledged_write, written_version},
};
use crate::snapshot::freshness::ReplicaFreshness;
use laggard_sim::protocol::MessageKind;

/// A search for a conflict compares every pair of states, so it takes at most this many.
const MAX_COMPARED_STATES: usize = 8;

impl Captions<'_> {
    pub(super) fn start_caption(&self) -> Caption {
        let copies = self.snapshot.focus.convergence.copies;
        let lead = match self.snapshot.focus.convergence.groups.as_slice() {
            [(held, _)] => {
                let has_non_owners = copies < self.snapshot.view.replicas.len();
                let noun = if has_non_owners {
                    " owners"
                } else if self.snapshot.view.settings.index().is_some() {
                    " copies"
                } else {
                    " replicas"
                };
                let value = self.run_words().held_text(self.snapshot.focus.key, held);
                format!("{} {value}.", capitalize(&all_hold_text(copies, noun)))
            }
            _ => "The replicas hold different values.".into(),
        };
        Caption::new(CaptionKind::Start, lead, "")
    }

    /// Returns `None` unless the replicas have converged later than `after`.
    pub(super) fn convergence_caption(&self, after: SimTime) -> Option<Caption> {
        let ledger = self.snapshot.run.ledger();
        let since = ledger.converged_since?;
        let [(held, _)] = self.snapshot.focus.convergence.groups.as_slice() else {
            return None;
        };
        // `disturbed` is the time of the last write or the end of the last fault. If the replicas
        // already agreed by then, their agreement is not a new event.
        if since <= after || since <= ledger.disturbed {
            return None;
        }
        let contents = self.agreed_state_text(held);
        let all_hold = all_hold_text(self.snapshot.focus.convergence.copies, "");
        let gossip = self
            .last_gossip_update()
            .filter(|update| update.position.time == since);
        let mut lead = format!("The replicas have converged: {all_hold} {contents}.");
        if let Some(last) = self.snapshot.recent.last_stored(self.snapshot.focus.key)
            && last.position.time == since
            && let Some(mechanism) = last.mechanism()
        {
            let mechanism = mechanism.name();
            lead = first_fitting(
                format!("The replicas have converged by {mechanism}: {all_hold} {contents}."),
                lead,
            );
        }
        let mechanism = self
            .add_wins_text(held)
            .or_else(|| self.ignored_copy_text())
            .or_else(|| self.detour_text(gossip?));
        let rest = mechanism.unwrap_or_else(|| self.divergence_length_text(since));
        Some(Caption::new(CaptionKind::Converged, lead, rest))
    }

    /// Names the state on which the replicas agree, such as `version 3` or `the same 2 siblings`.
    fn agreed_state_text(&self, held: &KeyState) -> String {
        let value = || self.run_words().held_text(self.snapshot.focus.key, held);
        // The value of a CRDT combines many updates, so no single version stands for it.
        if self.snapshot.view.settings.is_crdt(self.snapshot.focus.key) {
            return value();
        }
        match held.versions() {
            [] => value(),
            [version] => match self.snapshot.version_number(version.id) {
                // Each key numbers its own versions, so a number is ambiguous with several keys.
                Some(number) if self.snapshot.view.keys.len() == 1 => format!("version {number}"),
                _ => value(),
            },
            siblings => format!("the same {} siblings", siblings.len()),
        }
    }

    /// Says how long the replicas differed until `agreed`, and how much of that followed a heal.
    fn divergence_length_text(&self, agreed: SimTime) -> String {
        let ledger = self.snapshot.run.ledger();
        let differed = format!(
            "They differed for {}",
            short_duration(ledger.divergence.last)
        );
        let recovery = agreed.since(ledger.disturbed);
        let mut faults = self.recent_faults();
        let was_healed = faults.any(|fault| {
            matches!(fault.kind, FaultKind::Healed { .. })
                && fault.position.time() == ledger.disturbed
        });
        if was_healed && recovery < ledger.divergence.last {
            format!(
                "{differed}, and agreed {} after the heal.",
                short_duration(recovery)
            )
        } else {
            format!("{differed}.")
        }
    }

    pub(super) fn fault_caption(&self, fault: &Fault) -> Caption {
        match &fault.kind {
            FaultKind::Node { node, fault, .. } => self.node_fault_caption(*node, *fault),
            FaultKind::Partition { shape, .. } => self.partition_caption(shape),
            FaultKind::Healed { .. } => self.heal_caption(fault),
            FaultKind::Membership {
                node,
                event: change,
            } => Caption::new(
                CaptionKind::Membership(*node, *change),
                member_headline(&self.short_replica_name(*node), *change),
                member_consequence(
                    *change,
                    self.snapshot.view.settings.protocol.has_no_leader(),
                ),
            ),
            FaultKind::Turned(command) => self.command_caption(command),
        }
    }

    fn node_fault_caption(&self, node: NodeId, fault: NodeFault) -> Caption {
        const DOWN: &str = "It does not respond until it restarts.";
        let (event, rest) = match fault {
            NodeFault::Crash if self.snapshot.view.runs_program() => (
                "has crashed",
                "Its program has lost all its data, and starts empty after a restart.",
            ),
            NodeFault::Crash if self.has_copies_in_flight(node) => {
                ("has crashed", "What it has sent is still in flight.")
            }
            NodeFault::Crash => ("has crashed", DOWN),
            NodeFault::Stop => ("was shut down", DOWN),
            NodeFault::Destroy => ("has lost its disk", DOWN),
            NodeFault::Restart => ("is up again", ""),
            NodeFault::Freeze => ("is frozen", "It keeps its data, and messages to it wait."),
            NodeFault::Thaw => ("has thawed", ""),
        };
        let lead = format!("{} {event}.", self.short_replica_name(node));
        // An old primary that comes back does not know that it has been replaced.
        let is_back = matches!(fault, NodeFault::Restart | NodeFault::Thaw);
        let rest = match self.two_leaders_caption() {
            Some(split_brain) if is_back => split_brain.lead,
            _ => self
                .zone_outage_text(node)
                .unwrap_or_else(|| rest.to_owned()),
        };
        Caption::new(CaptionKind::Fault(node, fault), lead, rest)
    }

    fn has_copies_in_flight(&self, sender: NodeId) -> bool {
        let mut messages = self.snapshot.view.messages.iter();
        messages.any(|message| message.from == sender && message.kind == MessageKind::Write)
    }

    /// Returns `None` unless every replica in the zone of `node` is down.
    fn zone_outage_text(&self, node: NodeId) -> Option<String> {
        let zone = self.snapshot.view.zone_of(node)?;
        let simulation = self.snapshot.run.simulation();
        let members = || {
            simulation
                .member_ids()
                .filter(|other| self.snapshot.view.zone_of(*other) == Some(zone))
        };
        if !members().all(|member| simulation.status(member) == NodeStatus::Crashed) {
            return None;
        }
        let is_wiped = |member| {
            self.snapshot.run.ledger().lost_its_disk(member)
                && self
                    .snapshot
                    .view
                    .replica(member)
                    .held
                    .iter()
                    .all(KeyState::is_empty)
        };
        let name = short_name(simulation.topology().zones().get(zone.index())?);
        Some(if members().all(is_wiped) {
            format!("The whole zone {name} is destroyed, with all its data.")
        } else {
            format!("The whole zone {name} is down.")
        })
    }

    pub(super) fn promotion_caption(&self, promotion: Promotion) -> Caption {
        let replica = self.short_replica_name(promotion.node);
        Caption::new(
            CaptionKind::Promoted(promotion.node),
            format!("{replica} is the new {}.", self.run_words().leader_role()),
            match promotion.cause {
                Some(PromotionCause::FailedOver) => "The monitors promoted it.",
                Some(PromotionCause::Elected) => "The members elected it.",
                _ => "",
            },
        )
    }

    pub(super) fn two_leaders_caption(&self) -> Option<Caption> {
        let leaders = self.rival_leaders()?;
        let [first, second] = leaders.map(|node| self.short_replica_name(node));
        let role = self.run_words().leader_role();
        if self.snapshot.view.split_brain_primaries().is_empty() {
            return Some(Caption::new(
                CaptionKind::TwoLeaders(leaders),
                format!("{first} and {second} both act as the {role}, in different terms."),
                "The older one can no longer get a majority for a new write.",
            ));
        }
        let lead = format!("Split brain: {first} and {second} both act as the {role}.");
        Some(if self.has_split_brain_since_promotion() {
            let rest = "Both have taken writes, so their logs have diverged.";
            Caption::new(CaptionKind::SplitBrain(leaders), lead, rest)
        } else {
            let rest = "If both take writes, their logs diverge.";
            Caption::new(CaptionKind::TwoLeaders(leaders), lead, rest)
        })
    }

    /// Returns two leaders of the same group. Leaders of different regions are normal.
    pub(super) fn rival_leaders(&self) -> Option<[NodeId; 2]> {
        let policy = self.snapshot.view.settings.primary();
        let group_of = |node| policy.and_then(|policy| policy.group_of(node));
        let rivals = self.snapshot.view.rival_primaries().into_iter();
        let mut rivals = rivals.filter(|node| self.is_leader(*node));
        let first = rivals.next()?;
        let second = rivals.find(|second| group_of(*second) == group_of(first))?;
        Some([first, second])
    }

    fn has_split_brain_since_promotion(&self) -> bool {
        let promoted = promotions(&self.snapshot.run)
            .next_back()
            .map(|promotion| promotion.position);
        let anomalies = self.snapshot.run.ledger().anomalies().iter().rev();
        anomalies.take(MAX_LOOKBACK).any(|anomaly| {
            anomaly.kind == AnomalyKind::SplitBrain && Some(anomaly.position) >= promoted
        })
    }

    /// Returns true if `node` has the role of a leader, is running, and has not left the cluster.
    pub(super) fn is_leader(&self, node: NodeId) -> bool {
        let replica = self.snapshot.view.replica(node);
        replica.status == NodeStatus::Up
            && !self.snapshot.run.simulation().topology().has_left(node)
            && replica.role.is_some_and(ReplicaRole::is_leader)
            && replica
                .sql
                .as_ref()
                .is_none_or(|sql| sql.process == ProcessState::Running)
    }

    /// Returns `None` unless the acknowledged write `latest` conflicts with another write.
    pub(super) fn conflict_caption(&self, latest: &RunOperation) -> Option<Caption> {
        if latest.key != self.snapshot.focus.key {
            return None;
        }
        // A client's later write is meant to replace its earlier one, so the two are no conflict.
        // The keyboard client is the exception, because it counts as a different client at each
        // replica.
        let rule = self
            .snapshot
            .view
            .settings
            .conflict_resolution(self.snapshot.focus.key);
        let replaces_earlier_write =
            rule.uses_timestamps() && !self.snapshot.run.simulation().is_keyboard(latest.client);
        let [first, second] = self.conflicting_writes_where(|[first, second]| {
            let is_replacement = replaces_earlier_write && first.client == second.client;
            [first.op, second.op].contains(&latest.op) && !is_replacement
        })?;
        let other = if first.op == latest.op { second } else { first };
        if !is_acknowledged_write(other) {
            return self.one_acknowledged_caption(latest, other);
        }
        self.both_acknowledged_caption(first, second)
    }

    /// Describes two concurrent, acknowledged writes, and the rule that resolves their conflict.
    fn both_acknowledged_caption(
        &self,
        first: &RunOperation,
        second: &RunOperation,
    ) -> Option<Caption> {
        let run_words = self.run_words();
        let earlier = run_words.write_words(first)?;
        let later = run_words.write_words(second)?;
        let lead = format!(
            "{} {} at {}, and {} {} at {}.",
            earlier.client,
            earlier.wrote(),
            earlier.replica,
            mid_sentence(&later.client),
            later.wrote(),
            later.replica
        );
        let lead = first_fitting(
            lead,
            format!(
                "{} wrote at {}, and {} wrote at {}.",
                earlier.client,
                earlier.replica,
                mid_sentence(&later.client),
                later.replica
            ),
        );
        let pair = [written_version(first)?, written_version(second)?];
        let more = self.count_further_conflicts(pair);
        let outlook = match more {
            0 => run_words.conflict_outlook(pair[0], pair[1]),
            _ => run_words.outlook_of_many(pair[0].key),
        };
        let extent = if more > 0 {
            &format!(
                "{} writes conflict in all.",
                capitalize(&count_word(more + 2))
            )
        } else if self.rival_leaders().is_some()
            && !self.snapshot.view.split_brain_primaries().is_empty()
        {
            "This is split brain."
        } else {
            "Neither write saw the other."
        };
        let rest = format!("{extent} {outlook}");
        Some(Caption::new(
            CaptionKind::Conflict([first.op, second.op]),
            lead,
            rest,
        ))
    }

    fn one_acknowledged_caption(
        &self,
        acknowledged: &RunOperation,
        other: &RunOperation,
    ) -> Option<Caption> {
        let saved = self.run_words().write_words(acknowledged)?;
        let stored = self.run_words().write_words(other)?;
        let opening = format!("{} {}", saved.client, saved.saved());
        let other_client = mid_sentence(&stored.client);
        let failure = other.answer.as_ref().and_then(Failure::of);
        let answer = failure.map_or("no answer yet", Failure::noun);
        let lead = first_fitting(
            format!(
                "{opening} at {}, but {other_client} got {answer} for {}.",
                saved.replica,
                stored.noun()
            ),
            format!("{opening}, but {other_client} got {answer}."),
        );
        let rest = self
            .writable_sides_text()
            .unwrap_or_else(|| format!("That write was stored anyway, as {}.", stored.version()));
        let kind = CaptionKind::OneAcknowledged {
            acknowledged: acknowledged.op,
            other: other.op,
        };
        Some(Caption::new(kind, lead, rest))
    }

    /// Returns the number of other writes that replicas hold, and that conflict with both of `pair`.
    fn count_further_conflicts(&self, pair: [&Version; 2]) -> usize {
        let states = self.snapshot.focus.convergence.groups.iter();
        let others = states
            .flat_map(|(held, _)| held.versions())
            .filter(|other| {
                pair.iter().all(|version| {
                    version.id != other.id && version.relation(other) == CausalOrder::Concurrent
                })
            });
        distinct(others.map(|other| other.id)).len()
    }

    /// Returns two concurrent writes of the focused key that different replicas hold and that
    /// `is_wanted` accepts, the earlier one first.
    pub(super) fn conflicting_writes_where(
        &self,
        is_wanted: impl Fn([&RunOperation; 2]) -> bool,
    ) -> Option<[&RunOperation; 2]> {
        let in_conflict =
            |node: &NodeId| matches!(self.snapshot.freshness(*node), ReplicaFreshness::InConflict);
        let states: Vec<&KeyState> = self
            .snapshot
            .focus
            .convergence
            .groups
            .iter()
            .filter(|(_, nodes)| nodes.iter().any(in_conflict))
            .map(|(held, _)| held)
            .take(MAX_COMPARED_STATES)
            .collect();
        for here in &states {
            for there in &states {
                for [first, second] in concurrent_versions(here, there) {
                    let pair = [
                        self.writing_operation(first.id)?,
                        self.writing_operation(second.id)?,
                    ];
                    if is_wanted(pair) {
                        return Some(pair);
                    }
                }
            }
        }
        None
    }
}

/// Pairs each version that only `here` holds with a later, concurrent one that only `there` holds.
fn concurrent_versions<'a>(
    here: &'a KeyState,
    there: &'a KeyState,
) -> impl Iterator<Item = [&'a Version; 2]> {
    let only_here = here
        .all_versions()
        .iter()
        .filter(|version| !there.contains(version));
    only_here.filter_map(|first| {
        let second = there.all_versions().iter().find(|second| {
            second.id > first.id
                && !here.contains(second)
                && first.relation(second) == CausalOrder::Concurrent
        })?;
        Some([&**first, &**second])
    })
}

/// Returns words such as `all three hold`, with `noun` after the number.
fn all_hold_text(copies: usize, noun: &str) -> String {
    match copies {
        0 | 1 => "the only copy holds".into(),
        2 => format!("both{noun} hold"),
        _ => format!("all {}{noun} hold", count_word(copies)),
    }
}
