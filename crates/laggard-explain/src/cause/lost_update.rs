//! A client read a key, and then overwrote a write that its read had not returned.

use laggard_run::check::{Anomaly, AnomalyKind, run_history::RunOperation};

use super::{
    CauseKind, RunWords,
    draft::{Draft, Role},
    retry, stale_read,
    step::Sentence,
    words::found_by,
};
use crate::sentences::{in_prose, mid_sentence, possessive};

pub(super) fn of(run: RunWords<'_>, anomaly: &Anomaly) -> Option<Draft> {
    let history = run.timeline.history();
    let operation = history.operation(anomaly.op?)?;
    let update = run.write(anomaly.key, operation.write()?)?;
    let overwritten = run.write(anomaly.key, anomaly.write?)?;
    let is_basis = |read: &&RunOperation| {
        (read.client, read.key) == (operation.client, operation.key)
            && found_by(read).is_some()
            && read
                .returned
                .is_some_and(|returned| returned < operation.invoked)
    };
    let read = history.operations.iter().rev().find(is_basis)?;
    let found = found_by(read)?;

    let client = run.client(operation.client);
    let noun = overwritten.words.noun();
    let summary = format!(
        "{} had read {} and wrote {} without having seen {noun}",
        mid_sentence(&client),
        run.held_text(anomaly.key, found),
        update.words.noun()
    );
    let mut draft = Draft::new(CauseKind::ReadModifyWrite, summary);
    let was_stale = read
        .staleness
        .as_ref()
        .is_some_and(|staleness| staleness.missing.contains(&overwritten.version.id));
    let opening = if was_stale {
        format!("{} read was stale and returned", possessive(&client))
    } else {
        format!("{client} read")
    };
    let sentence = Sentence::new(opening).parts(run.chips(anomaly.key, found));
    draft.add(Role::Decisive, read.returned?.position, sentence);

    let sentence = Sentence::written(&overwritten.words)
        .text(format!("at {}.", in_prose(&overwritten.words.replica)));
    draft.add(Role::Decisive, overwritten.accepted, sentence);

    let is_retry = update.record.is_some_and(|record| record.is_repetition)
        && operation.invoked.position < overwritten.accepted;
    if is_retry {
        draft.also(CauseKind::Retry);
        retry::add_retry(
            run,
            operation.client,
            &update,
            operation.invoked.position,
            &mut draft,
        );
    }
    if was_stale {
        for kind in kinds_of_stale_read(run, read) {
            draft.also(kind);
        }
    }
    let sentence = Sentence::written(&update.words).text(format!(
        "without having read {}, and so overwrote it.",
        overwritten.words.in_full()
    ));
    draft.add(Role::Trouble, update.accepted, sentence);

    let owner = possessive(&overwritten.words.client);
    draft.question = format!("Why was {} update lost?", mid_sentence(&owner));
    draft.write = Some(overwritten.version.id);
    Some(draft)
}

fn kinds_of_stale_read(run: RunWords<'_>, read: &RunOperation) -> Vec<CauseKind> {
    let step = read.returned.map_or(0, |returned| returned.position.step);
    let mut anomalies = run.ledger().anomalies().in_step(step);
    let stale = anomalies
        .find(|anomaly| anomaly.kind == AnomalyKind::StaleRead && anomaly.op == Some(read.op));
    let draft = stale.and_then(|anomaly| stale_read::of(run, anomaly));
    draft.map(|draft| draft.kinds).unwrap_or_default()
}
