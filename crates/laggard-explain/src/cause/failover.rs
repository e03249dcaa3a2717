//! A primary that lacks an acknowledged write, and two primaries at the same time.

use laggard_run::{
    Timeline,
    check::{Anomaly, DiscardKind, run_history::RunOperation},
};
use laggard_sim::{
    NodeId, OperationOutcome, RunPosition,
    action::Command,
    protocol::{
        primary::{PromotionCause, ReplicationEvent},
        sql::SqlEvent,
    },
};

use super::{
    CauseKind, RunWords,
    draft::{Draft, Role},
    faults::{Episode, episodes, last_command, obstacles},
    loss::Loss,
    missing_write::MissingWrite,
    origin::add_origin,
    step::Sentence,
    words::Write,
};
use crate::sentences::{possessive, short_duration};

/// The kinds of discard by which a replica loses data without following another.
const STORAGE_FAULTS: [DiscardKind; 2] = [DiscardKind::MemoryLost, DiscardKind::DiskLost];

/// A replica became the leader.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Promotion {
    /// When it happened.
    pub position: RunPosition,
    /// The new leader.
    pub node: NodeId,
    /// How it was chosen. A SQL server does not report that.
    pub cause: Option<PromotionCause>,
}

/// Returns the recent promotions, the oldest first. The restart of a primary is none.
pub fn promotions(timeline: &Timeline) -> impl DoubleEndedIterator<Item = Promotion> {
    let events = timeline.ledger().turning_points();
    events.filter_map(|point| {
        let cause = match point.event {
            ReplicationEvent::BecamePrimary {
                how: PromotionCause::Restarted,
                ..
            } => return None,
            ReplicationEvent::BecamePrimary { how, .. } => Some(how),
            ReplicationEvent::Sql(SqlEvent::Promoted { .. }) => None,
            _ => return None,
        };
        Some(Promotion {
            position: point.position,
            node: point.node,
            cause,
        })
    })
}

impl Promotion {
    /// Returns the command that ordered this promotion, unless the cluster decided it.
    pub(super) fn command(self, timeline: &Timeline) -> Option<RunPosition> {
        if matches!(
            self.cause,
            Some(PromotionCause::Elected | PromotionCause::FailedOver)
        ) {
            return None;
        }
        let command = last_command(
            timeline,
            self.position,
            |command| matches!(command, Command::Promote(node, _) if *node == self.node),
        )?;
        let is_used_up = promotions(timeline).any(|earlier| {
            earlier.node == self.node
                && command < earlier.position
                && earlier.position < self.position
        });
        (!is_used_up).then_some(command)
    }
}

/// Explains a write that replicas discarded in order to follow a primary without it.
pub(super) fn of_rollback(loss: Loss<'_>) -> Draft {
    let Loss { run, write, .. } = loss;
    let role = run.leader_role();
    let promotion = promotion_without(loss);
    let mut draft = match (promotion, emptied_primary(loss, promotion)) {
        (_, Some(primary)) => restarted_primary(loss, primary, promotion),
        (Some(promotion), None) => promoted_without(loss, promotion),
        (None, None) => {
            let summary = format!("it was rolled back, because the {role}'s log lacks it");
            let mut draft = Draft::new(CauseKind::Failover, summary);
            draft.episodes = loss.obstacles();
            add_undone_promotion(loss, &mut draft);
            draft
        }
    };
    if !add_stopped_waiting(run, write, &mut draft) {
        add_origin(run, write, &mut draft);
    }

    let mut followers = Vec::new();
    for discard in loss.discards(&[DiscardKind::RolledBack]) {
        if !followers.contains(&discard.node) {
            followers.push(discard.node);
        }
    }
    let reason = if followers.is_empty() {
        format!("The {role}'s log takes precedence")
    } else {
        format!("{} adopted the {role}'s log", run.subject(&followers))
    };
    draft.add(Role::Trouble, loss.position, loss.conclusion(&reason));
    draft
}

/// Adds the promotion of the write's coordinator, if the old primary has outlasted it.
fn add_undone_promotion(loss: Loss<'_>, draft: &mut Draft) -> Option<()> {
    let Loss { run, write, .. } = loss;
    let promotion = latest_promotion(run, &[write.coordinator?], write.accepted)?;
    let is_latest = promotions(run.timeline).rfind(|latest| latest.position <= loss.position)
        == Some(promotion);
    let command = promotion.command(run.timeline).filter(|_| is_latest)?;
    let text = format!(
        "Replica {} was promoted by hand, but the old {} kept its role.",
        run.replica(promotion.node),
        run.leader_role()
    );
    draft
        .add(Role::Decisive, promotion.position, text)
        .blame([command]);
    draft.lead_with(CauseKind::TwoPrimaries);
    Some(())
}

/// Explains a replica that lacks a write because another primary has it, or had it.
pub(super) fn of_missing_write(missing: MissingWrite<'_>) -> Option<Draft> {
    let MissingWrite { run, write, .. } = missing;
    let simulation = run.simulation();
    let stranded = Loss {
        run,
        write,
        position: run.now(),
    };
    let key = write.version.key;
    let conflicts = simulation.settings().conflict_resolution(key);
    let still_lacks = |node: NodeId| {
        !simulation
            .held(node, key)
            .reflects(write.version, conflicts)
            && simulation.hiding(write.version).all(|other| other != node)
    };
    if let Some(promotion) =
        promotion_without(stranded).filter(|promotion| still_lacks(promotion.node))
    {
        let mut draft = promoted_without(stranded, promotion);
        add_stopped_waiting(run, write, &mut draft);
        return Some(draft);
    }

    let coordinator = write.coordinator?;
    if coordinator == missing.replica
        || !simulation.is_primary(missing.replica)
        || !are_in_one_set(run, coordinator, missing.replica)
    {
        return None;
    }
    let promotion = latest_promotion(run, &[coordinator], write.accepted)?;
    let role = run.leader_role();
    let summary = format!(
        "{} was no longer the only {role}",
        run.replica(missing.replica)
    );
    let mut draft = Draft::new(CauseKind::TwoPrimaries, summary);
    add_rival(run, promotion, missing.replica, &mut draft);
    draft.episodes = missing.obstacles();
    Some(draft)
}

/// Explains two members that both accepted writes as the primary.
pub(super) fn of_split_brain(run: RunWords<'_>, anomaly: &Anomaly) -> Option<Draft> {
    let second = run.write(anomaly.key, anomaly.write?)?;
    // The evidence begins with the write of the other primary.
    let first_at = anomaly.evidence.first()?.position;
    let operations = run.timeline.history().operations.iter().rev();
    let mut attempts = operations.flat_map(RunOperation::all_accepted);
    let first = &attempts
        .find(|attempt| attempt.position == first_at)?
        .version;
    let first = run.write(first.key, first.id)?;

    let role = run.leader_role();
    let primaries = [first.coordinator?, second.coordinator?];
    let names = run.replicas(&primaries);
    let mut draft = Draft::new(
        CauseKind::TwoPrimaries,
        format!("both {names} acted as the {role}"),
    );
    add_second_primary(run, [&first, &second], &mut draft);
    let accepted = |write: &Write<'_>, node: NodeId, ending: String| {
        Sentence::new(format!("Replica {} accepted", run.replica(node)))
            .write(&write.words)
            .text(ending)
    };
    let sentence = accepted(&first, primaries[0], format!("as the {role}."));
    draft.add(Role::Context, first.accepted, sentence);
    let sentence = accepted(&second, primaries[1], format!("as the {role}, too."));
    draft.add(Role::Trouble, anomaly.position, sentence);
    draft.question = format!("Why did both {names} accept writes?");
    Some(draft)
}

/// Adds the promotion after which different primaries accepted the two `writes`.
pub(super) fn add_second_primary(run: RunWords<'_>, writes: [&Write<'_>; 2], draft: &mut Draft) {
    let [earlier, later] = writes;
    let Some((one, other)) = earlier.coordinator.zip(later.coordinator) else {
        return;
    };
    let Some(promotion) = latest_promotion(run, &[one, other], later.accepted) else {
        return;
    };
    let old = if promotion.node == one { other } else { one };
    if promotion.position < earlier.accepted || later.coordinator == Some(old) {
        add_rival(run, promotion, old, draft);
    } else {
        add_promotion(run, promotion, earlier, draft);
    }
    let period = promotion.position.min(earlier.accepted)..=later.accepted;
    draft.episodes = obstacles(run, one, other, &period);
}

/// Adds the step in which a commit that should wait for a replica was acknowledged without one.
/// Returns false if that has not happened to `write`.
pub(super) fn add_stopped_waiting(run: RunWords<'_>, write: &Write<'_>, draft: &mut Draft) -> bool {
    let Some((at, sentence)) = stopped_waiting(run, write) else {
        return false;
    };
    draft.add(Role::Decisive, at, sentence);
    draft.lead_with(CauseKind::StoppedWaiting);
    true
}

fn stopped_waiting(run: RunWords<'_>, write: &Write<'_>) -> Option<(RunPosition, Sentence)> {
    let operation = write.operation?;
    let answered = operation.returned?.position;
    let primary = run.replica(write.coordinator?);
    let opening = match operation.answer.as_ref()? {
        OperationOutcome::Waited {
            replicas, wanted, ..
        } if replicas < wanted => {
            let owner = possessive(&write.words.client);
            format!("{owner} wait ended when {replicas} of {wanted} replicas had confirmed")
        }
        OperationOutcome::Written(_) if end_of_waiting(run, write, answered)? < write.accepted => {
            format!(
                "Replica {primary} was no longer waiting for other replicas when it acknowledged"
            )
        }
        OperationOutcome::Written(_) => {
            let waited = short_duration(answered.time.since(write.accepted.time));
            format!(
                "Replica {primary} gave up waiting for another replica after {waited} and acknowledged"
            )
        }
        _ => return None,
    };
    Some((answered, Sentence::new(opening).write(&write.words)))
}

/// Returns when a SQL primary gave up synchronous commits, if `write` was `answered` without one.
fn end_of_waiting(
    run: RunWords<'_>,
    write: &Write<'_>,
    answered: RunPosition,
) -> Option<RunPosition> {
    for point in run.ledger().turning_points().rev() {
        let ReplicationEvent::Sql(event) = point.event else {
            continue;
        };
        match event {
            _ if Some(point.node) != write.coordinator || point.position > answered => {}
            SqlEvent::CommitCancelled { write: cancelled } if cancelled == write.version.id => {
                return Some(point.position);
            }
            SqlEvent::SemiSyncSuspended | SqlEvent::ChoseStandbys { count: 0, .. } => {
                return Some(point.position);
            }
            SqlEvent::SemiSyncResumed
            | SqlEvent::ChoseStandbys { .. }
            | SqlEvent::Promoted { .. } => {
                return None;
            }
            _ => {}
        }
    }
    None
}

/// Adds the promotion that followed the loss of the primary's only copy, if there was one.
pub(super) fn add_successor(loss: Loss<'_>, draft: &mut Draft) {
    let Loss { run, write, .. } = loss;
    let Some(coordinator) = write.coordinator else {
        return;
    };
    let is_successor = |promotion: &Promotion| {
        promotion.position > write.accepted && are_in_one_set(run, coordinator, promotion.node)
    };
    let Some(promotion) = promotions(run.timeline).find(is_successor) else {
        return;
    };
    let is_away = |episode: &Episode| {
        episode.stops(coordinator) && episode.overlaps(&(promotion.position..=promotion.position))
    };
    if promotion.position < loss.position || episodes(run.timeline).iter().any(is_away) {
        draft.add(
            Role::Context,
            promotion.position,
            promotion_sentence(run, promotion, write),
        );
        draft.also(CauseKind::Failover);
    }
}

/// Returns the promotion that left the write behind. It is the first one after the write whose
/// replica lacked it, or else one before the write that its coordinator had not learned of.
fn promotion_without(loss: Loss<'_>) -> Option<Promotion> {
    let Loss { run, write, .. } = loss;
    let is_relevant = |promotion: &Promotion| {
        promotion.position <= loss.position
            && write
                .coordinator
                .is_none_or(|coordinator| are_in_one_set(run, coordinator, promotion.node))
    };
    let relevant = || promotions(run.timeline).filter(is_relevant);
    let after = relevant().find(|promotion| {
        promotion.position > write.accepted && was_promoted_without(loss, *promotion)
    });
    let before = relevant().rfind(|promotion| promotion.position < write.accepted);
    before
        .filter(|promotion| Some(promotion.node) != write.coordinator)
        .or(after)
}

/// Returns the primary that had the write, and lost it with its memory or its disk.
fn emptied_primary(loss: Loss<'_>, promotion: Option<Promotion>) -> Option<NodeId> {
    let discards = loss.discards(&STORAGE_FAULTS);
    let mut emptied = discards.iter().map(|discard| discard.node);
    match promotion {
        Some(promotion) => emptied.find(|node| *node == promotion.node),
        None => emptied.find(|node| {
            loss.write
                .coordinator
                .is_none_or(|coordinator| coordinator == *node)
                && loss.run.simulation().is_primary(*node)
        }),
    }
}

fn restarted_primary(loss: Loss<'_>, primary: NodeId, promotion: Option<Promotion>) -> Draft {
    let Loss { run, write, .. } = loss;
    let role = run.leader_role();
    let name = run.replica(primary);
    let summary =
        format!("the {role} {name} restarted without it, and its replicas copied that state");
    let mut draft = Draft::new(CauseKind::RestartedPrimary, summary);
    draft.also(CauseKind::StorageLost);
    if let Some(removal) = loss.storage_faults() {
        removal.add_to(&mut draft);
    }
    if let Some(promotion) = promotion {
        draft.also(CauseKind::Failover);
        add_promotion(run, promotion, write, &mut draft);
        return draft;
    }
    let outages = episodes(run.timeline);
    let outage = outages
        .iter()
        .rfind(|outage| outage.stops(primary) && outage.began <= loss.position);
    if let Some(restarted) = outage.and_then(|outage| outage.ended) {
        let sentence = Sentence::new(format!(
            "Replica {name} restarted as the {role}, but no longer had"
        ));
        draft.add(Role::Decisive, restarted, sentence.write(&write.words));
    }
    draft
}

fn promoted_without(loss: Loss<'_>, promotion: Promotion) -> Draft {
    let Loss { run, write, .. } = loss;
    let role = run.leader_role();
    let name = run.replica(promotion.node);
    let old = write.coordinator.unwrap_or(promotion.node);
    let mut draft;
    if promotion.position < write.accepted {
        let summary = format!(
            "the old {role} {} accepted it after {name} had taken over",
            run.replica(old)
        );
        draft = Draft::new(CauseKind::TwoPrimaries, summary);
        draft.also(CauseKind::Failover);
        add_rival(run, promotion, old, &mut draft);
    } else {
        draft = Draft::new(
            CauseKind::Failover,
            format!("the new {role} {name} had not received it"),
        );
        add_promotion(run, promotion, write, &mut draft);
    }
    let period = promotion.position.min(write.accepted)..=promotion.position.max(write.accepted);
    draft.episodes = obstacles(run, old, promotion.node, &period);
    let mut cuts = draft.episodes.iter();
    if let Some(cut) = cuts.find(|episode| episode.separates(old, promotion.node))
        && promotion.position > write.accepted
    {
        draft.summary = format!(
            "{} kept it from reaching {name}, which became the {role}",
            cut.noun()
        );
    }
    draft
}

fn add_promotion(run: RunWords<'_>, promotion: Promotion, lacked: &Write<'_>, draft: &mut Draft) {
    let sentence = promotion_sentence(run, promotion, lacked);
    let command = promotion.command(run.timeline);
    draft
        .add(Role::Decisive, promotion.position, sentence)
        .blame(command);
}

fn promotion_sentence(run: RunWords<'_>, promotion: Promotion, lacked: &Write<'_>) -> Sentence {
    let name = run.replica(promotion.node);
    Sentence::new(format!(
        "Replica {name} became the {} without having received",
        run.leader_role()
    ))
    .write(&lacked.words)
}

/// Adds a promotion after which `old` went on as a primary.
fn add_rival(run: RunWords<'_>, promotion: Promotion, old: NodeId, draft: &mut Draft) {
    let state = if run.simulation().settings().needs_replicaof() {
        "keeps that role until it receives REPLICAOF"
    } else {
        "continued to act in that role too"
    };
    let text = format!(
        "Replica {} became the {}, but {} {state}.",
        run.replica(promotion.node),
        run.leader_role(),
        run.mention(old)
    );
    let command = promotion.command(run.timeline);
    draft
        .add(Role::Decisive, promotion.position, text)
        .blame(command);
}

/// Returns the latest promotion of one of `nodes` before `at`.
pub(super) fn latest_promotion(
    run: RunWords<'_>,
    nodes: &[NodeId],
    at: RunPosition,
) -> Option<Promotion> {
    promotions(run.timeline)
        .rfind(|promotion| promotion.position < at && nodes.contains(&promotion.node))
}

/// Returns false for members of different regions, each of which has its own leader.
fn are_in_one_set(run: RunWords<'_>, one: NodeId, other: NodeId) -> bool {
    let set = run.simulation().settings().protocol.group_of(one);
    set.is_none_or(|set| set.members.contains(&other))
}

/// Returns true if the replica of `promotion` lacked the lost write when it was promoted.
fn was_promoted_without(loss: Loss<'_>, promotion: Promotion) -> bool {
    let Promotion { node, position, .. } = promotion;
    let Some(record) = loss.write.record else {
        let gap = loss.run.ledger().last_gap(node, loss.write.version.key);
        return gap.is_some_and(|gap| gap.position < position);
    };
    let had_received = record.reflected(node).is_some_and(|at| at <= position.time);
    let mut discards = record.discards().iter();
    let discarded_later =
        discards.any(|discard| discard.node == node && discard.position > position);
    !had_received && !discarded_later
}
