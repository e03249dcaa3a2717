//! Why a replica lacks a write. Stale reads, stale replicas, refills of the cache and writes out of
//! order all ask this.

use laggard_run::check::{AbsenceCause, DiscardKind, first_arrival};
use laggard_sim::{
    DropReason, NodeId, SimDuration,
    action::{ConsistencyLevel, Membership, Quorum},
};

use super::{
    CauseKind, CauseStep, RunWords, StepKind,
    copy::{copy_state, copy_step},
    draft::{Draft, Role},
    failover,
    faults::{Episode, EpisodeKind, episodes},
    loss::loss_of,
    lost_write, members,
    missing_write::MissingWrite,
    origin::add_origin,
    program, standby, tiebreak, tombstone,
};
use crate::sentences::{CopyState, short_duration};

/// Replication may need this long to resume after a partition or an outage has ended.
const RECOVERY_TIME: SimDuration = SimDuration::secs(60);

/// The rules for the events that keep a write from a replica. The first that applies is used.
const RULES: [fn(MissingWrite<'_>) -> Option<Draft>; 7] = [
    tombstone::of_missing_write,
    members::of_missing_write,
    uncommitted,
    waiting_commit,
    failover::of_missing_write,
    standby::of_missing_write,
    missing_hint,
];

/// Returns the steps up to the moment at which the write was found to be missing.
pub(super) fn of(missing: MissingWrite<'_>) -> Draft {
    let MissingWrite { run, write, .. } = missing;
    if run.has_program() {
        return program::of_missing_write(missing);
    }
    let loss = loss_of(run.timeline, write.version.id);
    let of_loss = loss.and_then(|loss| lost_write::of(run, write.version.id, loss.position));
    let mut draft = Draft::default();
    if let Some(mut earlier) = of_loss.or_else(|| tiebreak::of_missing_write(missing)) {
        draft.summary = std::mem::take(&mut earlier.summary);
        draft.include(earlier);
    } else {
        let decided = RULES.iter().find_map(|rule| rule(missing));
        draft = decided.unwrap_or_else(|| delayed(missing));
        add_origin(run, write, &mut draft);
        add_stand_ins(missing, &mut draft);
    }
    draft.write = Some(write.version.id);
    draft
}

/// Adds where the copy is at the playhead of `now`, unless a step of `draft` has explained that.
/// `subject` names the write at the beginning of a sentence.
pub(super) fn add_copy(
    missing: MissingWrite<'_>,
    now: RunWords<'_>,
    subject: &str,
    draft: &mut Draft,
) {
    let MissingWrite { write, replica, .. } = missing;
    let noticed = missing.run.now().time;
    let state = match copy_state(now.timeline, write.version, replica) {
        _ if draft.kinds.contains(&CauseKind::NotCommitted) => return,
        CopyState::CaughtUp(Some(at)) if at < noticed => {
            // A replica that caught up before the read began explains nothing.
            if missing.read.is_none_or(|read| at < read.invoked.time()) {
                return;
            }
            CopyState::TooLate(at)
        }
        // The cause has said where the copy was, and no arrival promises that a program shows it.
        state if now.has_program() && !matches!(state, CopyState::CaughtUp(_)) => return,
        state @ (CopyState::InFlight(_) | CopyState::Gossiped(_) | CopyState::CaughtUp(_)) => state,
        _ if draft.has_decisive_step() => return,
        CopyState::BehindPartition | CopyState::Dropped(DropReason::Partition(_), _)
            if is_behind_cut_link(missing) =>
        {
            CopyState::BehindCutLink
        }
        state => state,
    };
    if let CopyState::InFlight(left) | CopyState::Gossiped(left) = state
        && !now.simulation().workload_running()
        && let Some(at) = first_arrival(write.version, replica, now.simulation())
        && at < now.now().time + left
    {
        let text = format!(
            "Another message will deliver the write sooner, so {} will catch up.",
            now.mention(replica)
        );
        draft.add_step(
            Role::Detail,
            CauseStep::plain(Some(at), StepKind::Future, text),
        );
        return;
    }
    let step = copy_step(
        now.timeline,
        subject,
        &write.words,
        &now.replica(replica),
        state,
    );
    draft.add_step(Role::Detail, step);
}

fn is_behind_cut_link(missing: MissingWrite<'_>) -> bool {
    let mut cuts = missing.obstacles();
    cuts.retain(|episode| matches!(episode.kind, EpisodeKind::Partition(..)));
    !cuts.is_empty()
        && cuts.iter().all(Episode::is_cut_link)
        && cuts.iter().any(|cut| cut.ended.is_none())
}

/// The replica had the write, but a majority read may only return what is known to be committed.
fn uncommitted(missing: MissingWrite<'_>) -> Option<Draft> {
    let MissingWrite { run, write, .. } = missing;
    let read = missing.read?;
    let settings = run.simulation().settings();
    let needs_commit = settings.primary().is_some()
        && (read.level == ConsistencyLevel::Majority || settings.regions().is_some());
    let arrived = write.record?.reflected(missing.replica)?;
    if !needs_commit || arrived > read.invoked.time() {
        return None;
    }
    let replica = run.replica(missing.replica);
    let summary = format!("{replica} did not know that the write had reached a majority");
    let mut draft = Draft::new(CauseKind::NotCommitted, summary);
    let text = CopyState::NotCommitted.text(&write.words, &replica);
    draft.add(Role::Decisive, read.invoked.position, text);
    draft.episodes = episodes(run.timeline);
    let period = write.accepted..=run.now();
    draft.episodes.retain(|episode| episode.overlaps(&period));
    Some(draft)
}

/// The primary hides the write, because its commit has not finished.
fn waiting_commit(missing: MissingWrite<'_>) -> Option<Draft> {
    let MissingWrite { run, write, .. } = missing;
    if copy_state(run.timeline, write.version, missing.replica) != CopyState::Uncommitted {
        return None;
    }
    let replica = run.replica(missing.replica);
    let summary = format!("the commit at {replica} had not finished");
    let mut draft = Draft::new(CauseKind::Lag, summary);
    // A fault of any standby can prolong the wait. The experiment keeps those that did.
    draft.episodes = episodes(run.timeline);
    let period = write.accepted..=run.now();
    draft.episodes.retain(|episode| episode.overlaps(&period));
    Some(draft)
}

/// The replica was out of reach for longer than the others keep hints for it.
fn missing_hint(missing: MissingWrite<'_>) -> Option<Draft> {
    let MissingWrite { run, write, .. } = missing;
    let simulation = run.simulation();
    let window = simulation.settings().protocol.hints()?.window;
    let state = copy_state(run.timeline, write.version, missing.replica);
    if matches!(state, CopyState::InFlight(_) | CopyState::CaughtUp(_))
        || simulation.has_hint_for(missing.replica, write.version.id)
    {
        return None;
    }

    let replica = run.replica(missing.replica);
    let episodes = missing.obstacles();
    let expired = write.record?.discards().iter().find(|discard| {
        discard.node == missing.replica && discard.kind == DiscardKind::HintExpired
    });
    let outlasts_window = |episode: &Episode| {
        let is_outage_elsewhere =
            matches!(episode.kind, EpisodeKind::Outage(..)) && !episode.stops(missing.replica);
        !is_outage_elsewhere && episode.began.time + window < write.accepted.time
    };
    let (at, text) = match expired {
        Some(expired) => (
            expired.position.time,
            format!("The hint for replica {replica} expired."),
        ),
        None if episodes.iter().any(outlasts_window) => {
            let window = short_duration(window);
            let text = format!(
                "Replica {replica} was unreachable for longer than the hint window of {window}, so no \
                 hint was stored for it."
            );
            (write.accepted.time, text)
        }
        None => return None,
    };
    let summary = format!("{replica} was unreachable for longer than hints are kept");
    let mut draft = Draft::new(CauseKind::HintExpired, summary);
    draft.also(CauseKind::MissedWrite);
    draft.add_step(
        Role::Decisive,
        CauseStep::plain(Some(at), StepKind::Past, text),
    );
    draft.episodes = episodes;
    Some(draft)
}

/// No single event decided it: the copy is late, or a fault has stopped it.
fn delayed(missing: MissingWrite<'_>) -> Draft {
    let MissingWrite { run, write, .. } = missing;
    let replica = run.replica(missing.replica);
    let state = copy_state(run.timeline, write.version, missing.replica);
    let mut episodes = missing.obstacles();
    if episodes.is_empty() && awaits_recovery(state) {
        episodes.extend(recent_obstacle(missing));
    }

    let is_dropped = matches!(state, CopyState::Dropped(..) | CopyState::WillBeLost);
    let mut draft = match episodes.first() {
        Some(episode) => {
            let summary = format!("{} kept the write from reaching {replica}", episode.noun());
            Draft::new(CauseKind::MissedWrite, summary)
        }
        None if is_dropped => Draft::new(
            CauseKind::MissedWrite,
            format!("the message to {replica} was lost"),
        ),
        None if state == CopyState::NotApplied => Draft::new(
            CauseKind::Lag,
            format!("{replica} had not applied the write yet"),
        ),
        None => Draft::new(
            CauseKind::Lag,
            format!("the write had not reached {replica} yet"),
        ),
    };
    if !is_dropped {
        draft.also(CauseKind::Lag);
    }
    draft.episodes = episodes;
    draft
}

/// Returns true if no copy is sent, perhaps because the sender has not noticed the end of a fault.
fn awaits_recovery(state: CopyState) -> bool {
    use AbsenceCause::{AwaitsLog, Hinted, NeverSent};
    matches!(
        state,
        CopyState::JobWaits(_) | CopyState::Absent(AwaitsLog | Hinted | NeverSent)
    )
}

/// Returns the latest obstacle that ended shortly before the write.
fn recent_obstacle(missing: MissingWrite<'_>) -> Option<Episode> {
    let from = missing.write.coordinator?;
    episodes(missing.run.timeline).into_iter().rfind(|episode| {
        let is_recent = episode
            .ended
            .is_some_and(|ended| ended.time + RECOVERY_TIME > missing.write.accepted.time);
        is_recent && episode.hinders(from, missing.replica)
    })
}

/// Adds the stand-ins that counted towards the quorum of the read, or else of the write.
fn add_stand_ins(missing: MissingWrite<'_>, draft: &mut Draft) {
    let MissingWrite { run, write, .. } = missing;
    let simulation = run.simulation();
    let key = write.version.key;
    let policy = simulation.settings().leaderless();
    if policy.is_none_or(|policy| policy.quorum != Quorum::Sloppy) {
        return;
    }
    let is_stand_in = |node: &NodeId| {
        !simulation.is_owner(*node, key)
            && simulation.membership(*node) != Membership::Left
            && run.ledger().disowned_at(*node, key).is_none()
    };
    for (operation, noun) in [(missing.read, "read"), (write.operation, "write")] {
        let Some(operation) = operation else { continue };
        let mut stand_ins = run.quorum_of(operation).to_vec();
        stand_ins.retain(is_stand_in);
        if stand_ins.is_empty() {
            continue;
        }
        let predicate = format!("stood in for an owner of the key in the {noun}'s quorum");
        let clause = format!("{} {predicate}", run.replicas(&stand_ins));
        let at = operation.returned.unwrap_or(operation.invoked).position;
        draft.add(
            Role::Decisive,
            at,
            format!("{} {predicate}.", run.subject(&stand_ins)),
        );
        draft.summary = clause;
        draft.lead_with(CauseKind::SloppyQuorum);
        let mut outages = episodes(run.timeline);
        outages.retain(|episode| episode.overlaps(&(at..=at)));
        draft.episodes.extend(outages);
        return;
    }
}
