//! The causes under a user's own program. Its rules are unknown, so these say only what was seen:
//! which messages arrived, and what each replica showed afterwards.

use laggard_run::check::{Anomaly, Discard, DiscardKind};
use laggard_sim::{OperationOutcome, data::CausalOrder};

use super::{
    CauseKind, CauseStep, RunWords, StepKind,
    copy::copy_state,
    draft::{Draft, Role},
    faults::episodes,
    loss::{Loss, loss_of},
    lost_write,
    missing_write::MissingWrite,
    origin::add_origin,
    step::Sentence,
};
use crate::sentences::{CopyState, mid_sentence, possessive};

/// Returns the steps up to the moment at which a replica was found to lack a write.
pub(super) fn of_missing_write(missing: MissingWrite<'_>) -> Draft {
    let MissingWrite { run, write, .. } = missing;
    let id = write.version.id;
    let loss = loss_of(run.timeline, id).and_then(|loss| lost_write::of(run, id, loss.position));
    let mut draft = Draft::default();
    if let Some(mut earlier) = loss {
        draft.summary = std::mem::take(&mut earlier.summary);
        draft.include(earlier);
    } else {
        draft = of_copy(missing);
        add_origin(run, write, &mut draft);
    }
    draft.write = Some(id);
    draft
}

fn of_copy(missing: MissingWrite<'_>) -> Draft {
    let MissingWrite { run, write, .. } = missing;
    let replica = run.replica(missing.replica);
    let state = copy_state(run.timeline, write.version, missing.replica);
    let mut draft = match state {
        CopyState::NotShown | CopyState::Overridden => Draft::new(
            CauseKind::MissedWrite,
            format!("{replica} received the write, but its program does not show it"),
        ),
        CopyState::CaughtUp(_) => Draft::new(
            CauseKind::Lag,
            format!("the program at {replica} answered without the write"),
        ),
        CopyState::InFlight(_) => Draft::new(
            CauseKind::Lag,
            format!("the write had not reached {replica} yet"),
        ),
        _ => Draft::new(
            CauseKind::MissedWrite,
            format!("no message had brought the write to {replica}"),
        ),
    };
    if !run
        .simulation()
        .program_has_received(missing.replica, write.version)
    {
        draft.episodes = missing.obstacles();
    }
    let (at, kind) = match state.since() {
        Some(at) => (Some(at), StepKind::Past),
        None => (None, StepKind::Future),
    };
    if !matches!(state, CopyState::CaughtUp(_)) {
        let text = state.text(&write.words, &replica);
        draft.add_step(Role::Detail, CauseStep::plain(at, kind, text));
    }
    draft
}

/// Explains a write that is in no state and no message any more.
pub(super) fn of_loss(loss: Loss<'_>) -> Draft {
    let Loss { run, write, .. } = loss;
    let summary = "no replica or message still contains it";
    let mut draft = Draft::new(CauseKind::StorageLost, summary);
    add_origin(run, write, &mut draft);
    if let Some(discard) = loss.discards(&[DiscardKind::MemoryLost]).last() {
        add_discard(run, *discard, &mut draft);
    }
    add_replacement(loss, &mut draft);
    let conclusion = loss.conclusion("No replica or message contained the write any more");
    draft.add(Role::Trouble, loss.position, conclusion);
    draft
}

fn add_discard(run: RunWords<'_>, discard: Discard, draft: &mut Draft) {
    let replica = run.replica(discard.node);
    let crash = episodes(run.timeline)
        .into_iter()
        .find(|outage| outage.stops(discard.node) && outage.began == discard.position);
    if let Some(crash) = crash {
        draft.summary = format!("no copy was left after {replica} went down");
        let text = format!("{replica} went down, which erased its data.");
        draft
            .add(Role::Decisive, discard.position, text)
            .blame(crash.command);
    } else {
        let text = format!("The program at {replica} stopped showing the write.");
        draft.add(Role::Decisive, discard.position, text);
    }
}

/// Adds the write for which a replica first gave up the lost one, if any did.
fn add_replacement(loss: Loss<'_>, draft: &mut Draft) -> Option<()> {
    let Loss { run, write, .. } = loss;
    let dropped = write.record?.dropped_for?;
    let winner = run.write(write.version.key, dropped.winner)?;
    let relation = match dropped.order {
        CausalOrder::Concurrent if winner.accepted.time < write.accepted.time => {
            "which was written earlier."
        }
        CausalOrder::Concurrent => "which was written concurrently.",
        CausalOrder::Before => "although that is the older write.",
        CausalOrder::After | CausalOrder::Same => return None,
    };
    draft.lead_with(CauseKind::ConcurrentWrites);
    draft.summary = format!("the program kept {} instead", winner.words.noun());
    add_origin(run, &winner, draft);
    let sentence = Sentence::new("A replica that had both writes kept")
        .write(&winner.words)
        .text(format!("instead, {relation}"));
    draft.add(Role::Decisive, dropped.position, sentence);
    Some(())
}

/// Explains a timeout at a replica that was running. Returns `None` for any other failure.
pub(super) fn of_timeout(run: RunWords<'_>, anomaly: &Anomaly) -> Option<Draft> {
    let operation = run.timeline.history().operation(anomaly.op?)?;
    let node = *operation.contacts.last()?;
    let period = operation.invoked.position..=anomaly.position;
    let has_stopped = episodes(run.timeline)
        .iter()
        .any(|outage| outage.stops(node) && outage.overlaps(&period));
    let is_unanswered = matches!(
        operation.answer,
        Some(OperationOutcome::TimedOut { lost: None, .. })
    );
    if has_stopped || !is_unanswered {
        return None;
    }

    let replica = run.replica(node);
    let client = run.client(operation.client);
    let verb = operation.act.verb();
    let summary = format!("the program at {replica} did not reply in time");
    let mut draft = Draft::new(CauseKind::Failure, summary);
    let text = format!(
        "{replica} received a {verb} from {}.",
        mid_sentence(&client)
    );
    draft.add(Role::Context, operation.invoked.position, text);
    let text = format!("The {verb} timed out, because the program had not replied to it.");
    draft.add(Role::Trouble, anomaly.position, text);
    let owner = possessive(&client);
    draft.question = format!("Why did {} {verb} fail?", mid_sentence(&owner));
    Some(draft)
}
