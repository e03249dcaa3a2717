//! A read that missed a write, and a replica that is behind.

use laggard_run::{
    Timeline,
    check::{Anomaly, run_history::RunOperation},
};
use laggard_sim::{NodeId, OperationId, WriteId};

use super::{
    RunWords, absence, cache,
    draft::{Draft, Role},
    earlier_read::EarlierRead,
    missing_write::MissingWrite,
    rewound,
    step::Sentence,
    tiebreak,
    words::found_by,
};
use crate::sentences::in_prose;
use crate::{
    conflicts::find_conflicts,
    lagging_replica,
    sentences::{mid_sentence, possessive},
};

/// Explains a stale read, or a read that broke a session guarantee.
pub(super) fn of(now: RunWords<'_>, anomaly: &Anomaly) -> Option<Draft> {
    let earlier = rewound(now.timeline, anomaly.position);
    let run = RunWords::new(earlier.as_ref().unwrap_or(now.timeline), anomaly.key);
    let read = run.timeline.history().operation(anomaly.op?)?;
    let found = found_by(read)?;
    let write = run.write(anomaly.key, missed_write(run, read).or(anomaly.write)?)?;

    let earlier_read = EarlierRead::before(run, anomaly, read);
    let mut draft = if read.cached.is_some() {
        cache::of_hit(now, anomaly, read, &write)?
    } else {
        let missing = MissingWrite {
            run,
            write: &write,
            replica: lagging_replica(run.timeline, anomaly),
            shown: found,
            read: Some(read),
        };
        let mut draft = absence::of(missing);
        let is_unchanged = !draft.has_decisive_step() && earlier_read.is_none();
        let opening = read_text(run, read, anomaly.node, is_unchanged);
        absence::add_copy(missing, now, "The write", &mut draft);
        let sentence = Sentence::new(opening).parts(run.chips(read.key, found));
        draft.add(Role::Trouble, anomaly.position, sentence);
        draft
    };
    if let Some(earlier_read) = earlier_read {
        earlier_read.add_to(anomaly, &mut draft);
    }
    draft.question = question(run.timeline, read.op)?;
    Some(draft)
}

/// Explains why `node` is behind on the key of `run`, or in conflict with another replica. Returns
/// `None` if it is neither.
pub(super) fn of_replica(run: RunWords<'_>, node: NodeId) -> Option<Draft> {
    let simulation = run.simulation();
    if !simulation.is_owner(node, run.key) {
        return None;
    }
    if let Some(conflict) = find_conflicts(run.timeline, run.key).swap_remove(node.index()) {
        let here = run.write(run.key, conflict.here.id)?;
        let there = run.write(run.key, conflict.there.id)?;
        return Some(tiebreak::of_conflict(run, &here, &there));
    }

    let held = simulation.held(node, run.key);
    let Some(staleness) = run.ledger().staleness(run.key, held, simulation) else {
        return tiebreak::of_half_decided_conflict(run, node);
    };
    let write = run.write(run.key, *staleness.missing.first()?)?;
    let missing = MissingWrite {
        run,
        write: &write,
        replica: node,
        shown: held,
        read: None,
    };
    let mut draft = absence::of(missing);
    let replica = run.replica(node);
    let has = if draft.has_decisive_step() {
        "has"
    } else {
        "still has"
    };
    absence::add_copy(missing, run, "The write", &mut draft);
    let sentence =
        Sentence::new(format!("Replica {replica} {has}")).parts(run.chips(run.key, held));
    draft.add(Role::Trouble, run.now(), sentence);
    draft.question = format!("Why is {} behind?", in_prose(&replica));
    Some(draft)
}

/// Returns the question about the answer to a read, or `None` if the run has no such answer.
pub(crate) fn question(timeline: &Timeline, read: OperationId) -> Option<String> {
    let read = timeline.history().operation(read)?;
    let run = RunWords::new(timeline, read.key);
    let found = found_by(read)?;
    let value = run.quoted_values(read.key, found);
    let value = match run.simulation().keys().len() {
        _ if !found.shows_nothing() => value,
        1 => value,
        _ => format!("{value} for {}", run.key_name(read.key)),
    };
    let client = run.client(read.client);
    Some(format!("Why did {} read {value}?", mid_sentence(&client)))
}

/// Returns the write to explain among those that a stale read missed. It is the newest, unless a
/// replica has answered and the reader has missed a write of its own.
fn missed_write(run: RunWords<'_>, read: &RunOperation) -> Option<WriteId> {
    let missing = &read.staleness.as_ref()?.missing;
    let is_own = |write: &&WriteId| {
        let record = run.ledger().record(read.key, **write);
        read.cached.is_none() && record.is_some_and(|record| record.writer() == Some(read.client))
    };
    missing.iter().rfind(is_own).or(missing.last()).copied()
}

/// Says who answered `read`, up to the values of the answer. `is_unchanged` is true if the replica
/// has only failed to receive the write, and false if it may have lost or regained data.
fn read_text(run: RunWords<'_>, read: &RunOperation, source: NodeId, is_unchanged: bool) -> String {
    let client = run.client(read.client);
    let contact = in_prose(&run.contact(read));
    let still = if is_unchanged { "still " } else { "" };
    match run.quorum_of(read) {
        [] if read.contacts.last() != Some(&source) => {
            let source = run.mention(source);
            format!("{client} contacted {contact}, but {source} served the read and returned")
        }
        [] => format!("{} read at {contact} {still}returned", possessive(&client)),
        [only] if read.asked.len() == 1 => {
            format!(
                "{client} read only from {}, which {still}had",
                run.mention(*only)
            )
        }
        several => {
            let replicas = run.mentions(several);
            format!(
                "{} read waited for {replicas} and returned",
                possessive(&client)
            )
        }
    }
}
