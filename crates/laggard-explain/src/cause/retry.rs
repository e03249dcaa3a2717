//! A write that its client sent again, although an earlier attempt had taken effect.

use laggard_run::{
    check::Anomaly,
    number_words::{count_word, times_text},
};
use laggard_sim::{ClientId, RunPosition, action::NodeFault};
use laggard_support::text::capitalize;

use super::{
    CauseKind, RunWords,
    draft::{Draft, Role},
    faults::{Episode, EpisodeKind, episodes},
    lost_message::{drop_clause, lost_answer, order_of},
    step::Sentence,
    words::Write,
};
use crate::sentences::{in_prose, mid_sentence, possessive, short_duration};

/// Adds the step in which `client` repeated a write that it `began` earlier, and the faults that
/// kept the answer from it.
pub(super) fn add_retry(
    run: RunWords<'_>,
    client: ClientId,
    attempt: &Write<'_>,
    began: RunPosition,
    draft: &mut Draft,
) {
    let waited = short_duration(attempt.accepted.time.since(began.time));
    let name = run.client(client);
    let lost = attempt.operation.and_then(|operation| {
        let mut attempts = operation.all_accepted().iter();
        let earlier = attempts.rfind(|other| other.position < attempt.accepted)?;
        lost_answer(run, operation, earlier.position)
    });
    let opening = match lost {
        Some(lost) => format!(
            "{}, so {} retried {waited} later with",
            capitalize(&drop_clause("a response", lost.partition)),
            mid_sentence(&name)
        ),
        None => format!(
            "After {waited} without an acknowledgement, {} retried the write of",
            mid_sentence(&name)
        ),
    };
    let sentence = Sentence::new(opening).write(&attempt.words);
    let entry = draft.add(Role::Decisive, attempt.accepted, sentence);
    entry.blame(lost.and_then(|lost| order_of(run, lost)));
    blame_retry(run, client, began, attempt.accepted, draft);
}

fn blame_retry(
    run: RunWords<'_>,
    client: ClientId,
    began: RunPosition,
    repeated: RunPosition,
    draft: &mut Draft,
) {
    draft.retries.push(client);
    let episodes = episodes(run.timeline).into_iter();
    let period = began..=repeated;
    draft
        .episodes
        .extend(episodes.filter(|episode| episode.overlaps(&period)));
}

/// Explains a write that was refused because its own earlier attempt had taken effect.
pub(super) fn of_refusal(run: RunWords<'_>, anomaly: &Anomaly) -> Option<Draft> {
    let operation = run.timeline.history().operation(anomaly.op?)?;
    let accepted = operation.all_accepted().last()?;
    let attempt = run.write(anomaly.key, accepted.version.id)?;
    let client = run.client(operation.client);
    let summary = "the retry was refused because of its own earlier attempt".to_owned();
    let mut draft = Draft::new(CauseKind::Retry, summary);

    let began = operation.invoked.position;
    let sentence = Sentence::new(format!("{client} sent"))
        .write(&attempt.words)
        .text("and sent it again when no acknowledgement arrived.");
    draft.add(Role::Decisive, began, sentence);
    let replica = &attempt.words.replica;
    let lost = lost_answer(run, operation, attempt.accepted);
    let text = match lost {
        Some(lost) => format!(
            "An attempt took effect at replica {replica}, but {}.",
            drop_clause("the response", lost.partition)
        ),
        None => format!("An earlier attempt took effect at replica {replica}."),
    };
    let entry = draft.add(Role::Decisive, attempt.accepted, text);
    entry.blame(lost.and_then(|lost| order_of(run, lost)));
    let key = run.key_name(anomaly.key);
    let text =
        format!("The retry was refused because the earlier attempt had already changed {key}.");
    draft.add(Role::Trouble, anomaly.position, text);
    blame_retry(run, operation.client, began, anomaly.position, &mut draft);

    let owner = possessive(&client);
    draft.question = format!(
        "Why was {} {} refused?",
        mid_sentence(&owner),
        operation.act.verb()
    );
    Some(draft)
}

/// Explains a counter that includes several attempts of one update.
pub(super) fn of_double_count(run: RunWords<'_>, anomaly: &Anomaly) -> Option<Draft> {
    let operation = run.timeline.history().operation(anomaly.op?)?;
    // The evidence begins with the attempts that the counter includes.
    let [first, second] = [0, 1].map(|index| {
        let at = anomaly.evidence.get(index)?.position;
        let attempt = operation
            .all_accepted()
            .iter()
            .find(|candidate| candidate.position == at)?;
        run.write(anomaly.key, attempt.version.id)
    });
    let (first, second) = first.zip(second)?;

    let client = run.client(operation.client);
    let at_first = anomaly.times_counted()?;
    let in_all = run.timeline.ledger().times_counted(operation.op);
    let in_all = in_all.unwrap_or(at_first);
    // A summary must stay true when further attempts take effect.
    let summary = format!(
        "{} retried it, and more than one attempt took effect",
        mid_sentence(&client)
    );
    let mut draft = Draft::new(CauseKind::Retry, summary);
    let replica = &second.words.replica;
    let has_key = operation.attempts.as_ref()?.has_key;
    let is_thaw = |episode: &Episode| {
        matches!(episode.kind, EpisodeKind::Outage(_, NodeFault::Freeze))
            && episode.ended == Some(second.accepted)
    };
    if episodes(run.timeline).iter().any(is_thaw) {
        let sentence = Sentence::new(format!("{client} sent"))
            .write(&first.words)
            .text("and sent it again when no response arrived.");
        draft.add(Role::Decisive, operation.invoked.position, sentence);
        let text = format!(
            "Replica {replica} thawed and executed the requests that were waiting in its connections."
        );
        draft.add(Role::Decisive, second.accepted, text);
    } else {
        let lost = lost_answer(run, operation, first.accepted);
        let ending = match lost {
            Some(lost) => format!("but {}", drop_clause("the response", lost.partition)),
            None => "who got no acknowledgement".to_owned(),
        };
        let sentence = Sentence::new(format!("Replica {} counted", first.words.replica))
            .write(&first.words)
            .text(format!("for {}, {ending}.", mid_sentence(&client)));
        let entry = draft.add(Role::Decisive, first.accepted, sentence);
        entry.blame(lost.and_then(|lost| order_of(run, lost)));
        let text = if has_key {
            format!(
                "{client} retried at replica {replica}, which had not seen the idempotency key."
            )
        } else {
            format!("{client} retried at replica {replica} without an idempotency key.")
        };
        draft.add(Role::Decisive, second.accepted, text);
    }
    blame_retry(
        run,
        operation.client,
        operation.invoked.position,
        second.accepted,
        &mut draft,
    );

    let node = run.replica(anomaly.node);
    let key = run.key_name(anomaly.key);
    let included = count_word(at_first);
    let included = if in_all > at_first {
        format!(
            "{included} attempts. Later, {} were counted",
            count_word(in_all)
        )
    } else if operation.all_accepted().len() > at_first {
        format!("{included} attempts")
    } else if at_first == 2 {
        "both attempts".to_owned()
    } else {
        format!("all {included} attempts")
    };
    let text = format!(
        "The value of {key} at {} includes {included}.",
        in_prose(&node)
    );
    draft.add(Role::Trouble, anomaly.position, text);
    let owner = possessive(&client);
    draft.question = format!(
        "Why was {} {} counted {}?",
        mid_sentence(&owner),
        first.words.text,
        times_text(in_all)
    );
    Some(draft)
}
